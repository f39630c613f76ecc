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
    parts = [_wrap_script(one, _bind_imports(scripts[one], order)) for one in order[:-1]]
    return "\n".join([*parts, _bind_imports(scripts[name], order)])


def _add_with_imports(name: str, scripts: Mapping[str, str], order: list[str]) -> None:
    """Append a script to `order`, after all scripts that it imports."""
    for used in [used for _, used in _IMPORT.findall(scripts[name])] + _EXPORT_ALL.findall(scripts[name]):
        if used not in order:
            _add_with_imports(used, scripts, order)
    order.append(name)


def _bind_imports(text: str, order: Sequence[str]) -> str:
    """Return a script in which imports are replaced by references to the bundled modules (`order`) before it."""
    text = _IMPORT.sub(
        lambda found: f"const {found[1].replace(' as ', ': ')} = {_get_variable_name(found[2])};" if found[1] else "",
        text,
    )
    return _DYNAMIC_IMPORT.sub(lambda found: _get_variable_name(found[1]) if found[1] in order else found[0], text)


def _wrap_script(name: str, text: str) -> str:
    exports = [f"...{_get_variable_name(other)}" for other in _EXPORT_ALL.findall(text)] + _EXPORT.findall(text)
    body = _EXPORT.sub("", _EXPORT_ALL.sub("", text))
    return f"const {_get_variable_name(name)} = (() => {{\n{body}\nreturn {{ {', '.join(exports)} }};\n}})();"


def _get_variable_name(name: str) -> str:
    return f"${name.removesuffix('.js')}"
