"""Bundle a script with everything it imports.

A phone with a bad connection then requests one file instead of twenty. Only the few plain forms of import and export in
our own scripts are supported. Each imported script becomes a function that returns its exports. Scripts from `vendor/`
stay separate files, as do those that are loaded later with `import()`. The latter contain their own copies of shared
scripts, which therefore must not keep any state in variables.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Final

_IMPORT: Final = re.compile(r'^import (?:(?:\* as )?(\w+|\{[^}]+\}) from )?"\./(\w+\.js)";.*$', re.MULTILINE)
_EXPORT_ALL: Final = re.compile(r'^export \* from "\./(\w+\.js)";$', re.MULTILINE)
_EXPORT: Final = re.compile(r"^export (?=(?:async )?(?:class|const|function) (\w+))", re.MULTILINE)
_DYNAMIC_IMPORT: Final = re.compile(r'import\("\./(\w+\.js)"\)')


def bundle_script(name: str, scripts: Mapping[str, str]) -> str:
    """Return the source of the JavaScript file `name`, combined with the scripts that it imports into a single file.

    scripts: file name -> source of all scripts.
    """
    order: list[str] = []
    _add_with_imports(name, scripts, order)
    parts = [_wrap_script(module, _bind_imports(scripts[module], order)) for module in order[:-1]]
    return "\n".join([*parts, _bind_imports(scripts[name], order)])


def _add_with_imports(name: str, scripts: Mapping[str, str], order: list[str]) -> None:
    """Append a script to `order`, after all scripts that it imports."""
    for imported in [imported for _, imported in _IMPORT.findall(scripts[name])] + _EXPORT_ALL.findall(scripts[name]):
        if imported not in order:
            _add_with_imports(imported, scripts, order)
    order.append(name)


def _bind_imports(source: str, order: Sequence[str]) -> str:
    """Return a script in which imports are replaced by references to the bundled modules (`order`) before it."""
    source = _IMPORT.sub(
        lambda match: f"const {match[1].replace(' as ', ': ')} = {_get_variable_name(match[2])};" if match[1] else "",
        source,
    )
    return _DYNAMIC_IMPORT.sub(lambda match: _get_variable_name(match[1]) if match[1] in order else match[0], source)


def _wrap_script(name: str, source: str) -> str:
    exports = [f"...{_get_variable_name(other)}" for other in _EXPORT_ALL.findall(source)] + _EXPORT.findall(source)
    body = _EXPORT.sub("", _EXPORT_ALL.sub("", source))
    return f"const {_get_variable_name(name)} = (() => {{\n{body}\nreturn {{ {', '.join(exports)} }};\n}})();"


def _get_variable_name(name: str) -> str:
    return f"${name.removesuffix('.js')}"
