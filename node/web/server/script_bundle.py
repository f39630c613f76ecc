"""Bundle a script with everything it imports.

A phone with a bad connection then requests one file instead of twenty. Only the few plain forms of import and export in
our own scripts are supported. Each imported script becomes a function that returns its exports. Scripts from `vendor/`
stay separate files, as do those that are loaded later with `import()`. The latter contain their own copies of shared
scripts, which therefore must not keep any state in variables.
"""

import re
from collections.abc import Mapping, Sequence
from functools import cache
from typing import Final

_IMPORT: Final = re.compile(r'^import (?:(\* as \w+|\{[^}]+\}) from )?"\./(\w+\.js)"; *(?://.*)?$', re.MULTILINE)
_VENDOR_IMPORT: Final = re.compile(r'^import \{[^}]+\} from "\./vendor/[\w-]+\.js";$', re.MULTILINE)
_EXPORT_ALL: Final = re.compile(r'^export \* from "\./(\w+\.js)";$', re.MULTILINE)
_EXPORT: Final = re.compile(r"^export (?=(?:async )?(?:class|const|function) (\w+))", re.MULTILINE)
_DYNAMIC_IMPORT: Final = re.compile(r'import\("\./(\w+\.js)"\)')
_DYNAMIC_VENDOR_IMPORT: Final = re.compile(r'import\("\./vendor/[\w-]+\.js"\)')
_COMMENT: Final = re.compile(r"^\s*(?://|/?\*).*", re.MULTILINE)
_ANY_IMPORT_OR_EXPORT: Final = re.compile(
    r"""(?:^|;) *(?:import|export)(?:\s+[\w{*"']|[{*"']).*|(?<![\w.$])import\s*\(.*""", re.MULTILINE
)


def bundle_script(name: str, scripts: Mapping[str, str]) -> str:
    """Return the source of the JavaScript file `name`, combined with the scripts that it imports into a single file.

    Raise `ValueError` for any other form of import or export, for a script that does not exist, and for scripts that
    import each other: the bundle would only fail in the browser.

    scripts: file name -> source of all scripts.
    """
    order: list[str] = []
    _add_with_imports((name,), scripts, order)
    for module in order[:-1]:
        if _VENDOR_IMPORT.search(scripts[module]):
            raise ValueError(f'{module} imports from vendor/, so {name} has to load it with import("./{module}").')
    *parts, own = (
        _bind_imports(scripts[module], frozenset(_list_imports(scripts[module])[1]).intersection(order))
        for module in order
    )
    return "\n".join([*map(_wrap_script, order, parts), own])


def _add_with_imports(chain: Sequence[str], scripts: Mapping[str, str], order: list[str]) -> None:
    """Append a script to `order`, after all scripts that it imports.

    chain: the scripts that import one another on the way to it, and the script itself at the end.
    """
    name = chain[-1]
    source = scripts[name]
    if (unknown := _find_unknown_form(source)) is not None:
        raise ValueError(f"{name} has a form of import or export that cannot be bundled: {unknown}")
    imports, dynamic = _list_imports(source)
    if missing := sorted(imported for imported in (*imports, *dynamic) if imported not in scripts):
        raise ValueError(f"{name} imports {missing[0]}, which does not exist.")
    for imported in imports:
        if imported in chain:
            raise ValueError(f"These scripts import each other: {', '.join(chain[chain.index(imported) :])}.")
        if imported not in order:
            _add_with_imports((*chain, imported), scripts, order)
    order.append(name)


@cache
def _list_imports(source: str) -> tuple[Sequence[str], Sequence[str]]:
    """Return the scripts that a script imports at its start, and those that it loads later with `import()`."""
    imports = [imported for _, imported in _IMPORT.findall(source)] + _EXPORT_ALL.findall(source)
    return imports, _DYNAMIC_IMPORT.findall(source)


@cache
def _find_unknown_form(source: str) -> str | None:
    """Return the first import or export of a script that the bundler does not support, or None."""
    for known in (_COMMENT, _IMPORT, _VENDOR_IMPORT, _EXPORT_ALL, _EXPORT, _DYNAMIC_IMPORT, _DYNAMIC_VENDOR_IMPORT):
        source = known.sub("", source)
    found = _ANY_IMPORT_OR_EXPORT.search(source)
    return found[0].lstrip("; ") if found else None


@cache
def _bind_imports(source: str, bundled: frozenset[str]) -> str:
    """Return a script in which imports are replaced by references to the bundled modules before it.

    bundled: those of the scripts that it loads with `import()` that the bundle contains anyway.
    """
    source = _IMPORT.sub(
        lambda match: f"const {_get_pattern(match[1])} = {_get_variable_name(match[2])};" if match[1] else "", source
    )
    return _DYNAMIC_IMPORT.sub(lambda match: _get_variable_name(match[1]) if match[1] in bundled else match[0], source)


@cache
def _wrap_script(name: str, source: str) -> str:
    exports = [f"...{_get_variable_name(other)}" for other in _EXPORT_ALL.findall(source)] + _EXPORT.findall(source)
    body = _EXPORT.sub("", _EXPORT_ALL.sub("", source))
    return f"const {_get_variable_name(name)} = (() => {{\n{body}\nreturn {{ {', '.join(exports)} }};\n}})();"


def _get_pattern(imported: str) -> str:
    """Return the left side of the declaration that replaces `import IMPORTED from`."""
    return imported.removeprefix("* as ").replace(" as ", ": ")


def _get_variable_name(name: str) -> str:
    return f"${name.removesuffix('.js')}"
