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
_DYNAMIC_VENDOR_IMPORT: Final = re.compile(r'import\((?:"\./vendor/[\w-]+\.js"|partAddress)\)')
_COMMENT_LINE: Final = re.compile(r"^ *(?://(?!.*\*/).*|/\*\*(?:(?!\*/).)*\*/)$", re.MULTILINE)
_COMMENT_BLOCK: Final = re.compile(r"^ */\*\*\n(?: *\*(?!/)(?!.*\*/).*\n)* *\*/$", re.MULTILINE)
_TYPE_CAST: Final = re.compile(r"/\*\* @type \{[^*\n]*\} \*/ (?=\()")
_INDENT_OR_END_COMMENT: Final = re.compile(r"""^ +|(?<=[;,{])  // (?:[\w ,.:;()-]|\b'\b)*$""", re.MULTILINE)
_SHARED: Final = 'globalThis[Symbol.for("modules")]'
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
    order = _list_modules(name, scripts)
    for module in order[:-1]:
        if _VENDOR_IMPORT.search(scripts[module]):
            raise ValueError(f'{module} imports from vendor/, so {name} has to load it with import("./{module}").')
    *parts, own = (
        _bind_imports(scripts[module], frozenset(list_imports(scripts[module])[1]).intersection(order))
        for module in order
    )
    return "\n".join([*map(_wrap_script, order, parts), own])


class PageScript:
    """`page.js` without the actions that only some pages have. Each script of those is a part, which loads separately.

    A part uses the modules of `page.js` and of earlier parts, so each module runs once.

    later: further scripts that become parts. Parts are named without `.js`.
    """

    def __init__(self, scripts: Mapping[str, str], later: Sequence[str]) -> None:
        listed = _EXPORT_ALL.findall(scripts["form_actions.js"])
        self._scripts = {**scripts, "form_actions.js": _EXPORT_ALL.sub("", scripts["form_actions.js"])}
        self._core = _list_modules("page.js", self._scripts)
        self._scripts["form_actions.js"] += "".join(
            f'export * from "./{name}";\n' for name in listed if name in self._core
        )
        self.actions = {
            action: name.removesuffix(".js")
            for name in listed
            if name not in self._core
            for action in _EXPORT.findall(scripts[name])
        }
        """Each action that is not in `page.js` -> its part."""
        self.parts = {*self.actions.values(), *later}

    def list_sources(self, part: str | None = None) -> list[str]:
        """Return the scripts that `page.js` contains or can load with `import()`, or those that a part adds to them."""
        common = list_reachable("page.js", self._scripts)
        return common if part is None else sorted(set(list_reachable(f"{part}.js", self._scripts)).difference(common))

    def bundle(self) -> str:
        """Return the source of `page.js`, which shares its modules with the parts."""
        modules = ", ".join(map(_get_variable_name, self._core[:-1]))
        page = f"{_SHARED} = {{ {modules} }};\n{self._scripts['page.js']}"
        return bundle_script("page.js", {**self._scripts, "page.js": page})

    def bundle_part(self, part: str) -> str:
        """Return the source of a part. Its default export has the exports of its script."""
        order = _list_modules(f"{part}.js", self._scripts)
        lines = [f"const $ = {_SHARED};"]
        for module in order:
            variable = _get_variable_name(module)
            if module in self._core:
                lines.append(f"const {{ {variable} }} = $;")
            else:
                source = _wrap_script(module, _bind_imports(self._scripts[module], frozenset(order)))
                lines.append(source.replace(" = ", f" = $.{variable} ??= ", 1))
        return "\n".join([*lines, f"export default {_get_variable_name(part)};"])


def shrink_script(source: str) -> str:
    """Return a script without indentation, empty lines and most comments.

    A script in which a string may span several lines is returned as it is, since those lines could look like comments.
    """
    code = _COMMENT_LINE.sub("", _COMMENT_BLOCK.sub("", source))
    shrunk = _INDENT_OR_END_COMMENT.sub("", _TYPE_CAST.sub("", code))
    has_open_string = any(line.replace("\\`", "").count("`") % 2 or line.endswith("\\") for line in shrunk.splitlines())
    return source if has_open_string else re.sub(r"(?m)^\n", "", shrunk)


def list_reachable(name: str, scripts: Mapping[str, str]) -> list[str]:
    """Return the names of a script and of all that it imports, directly or not, at its start or later."""
    names = [name]
    for one in names:
        imports, dynamic = list_imports(scripts[one])
        names += sorted({*imports, *dynamic}.difference(names))
    return names


def _list_modules(name: str, scripts: Mapping[str, str]) -> list[str]:
    order: list[str] = []
    _add_with_imports((name,), scripts, order)
    return order


def _add_with_imports(chain: Sequence[str], scripts: Mapping[str, str], order: list[str]) -> None:
    """Append a script to `order`, after all scripts that it imports.

    chain: the scripts that import one another on the way to it, and the script itself at the end.
    """
    name = chain[-1]
    source = scripts[name]
    if (unknown := _find_unknown_form(source)) is not None:
        raise ValueError(f"{name} has a form of import or export that cannot be bundled: {unknown}")
    imports, dynamic = list_imports(source)
    if missing := sorted(imported for imported in (*imports, *dynamic) if imported not in scripts):
        raise ValueError(f"{name} imports {missing[0]}, which does not exist.")
    for imported in imports:
        if imported in chain:
            raise ValueError(f"These scripts import each other: {', '.join(chain[chain.index(imported) :])}.")
        if imported not in order:
            _add_with_imports((*chain, imported), scripts, order)
    order.append(name)


@cache
def list_imports(source: str) -> tuple[Sequence[str], Sequence[str]]:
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
