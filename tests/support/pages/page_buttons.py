"""Test helpers that read the buttons of a page without a browser: which operations they sign, and about what."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cache
from html import unescape
from html.parser import HTMLParser
from pathlib import Path
from typing import NamedTuple

from folkmoot.support.hook_registry import feature_files
from folkmoot.web import static_files
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS

__all__ = ["Button", "find_buttons", "find_links", "signs"]

_DEFINITION = re.compile(r"^(?:export )?(?:async )?(?:const|let|function)\*? (\w+)", re.MULTILINE)
_IMPORT = re.compile(r'^import \{([^}]*)\} from "\./(\w+)\.js"', re.MULTILINE)
_REEXPORT = re.compile(r'^export \* from "\./(\w+)\.js"', re.MULTILINE)
_COMMENT = re.compile(r"(^|\s)//.*")
_TASK = re.compile(r'"(publish\w+)"')  # The outbox calls these functions by their names.
_IDENTIFIER = re.compile(r"""(?<![/"\w.-])\w+""")
"""Matches the names in the code of a script, but not words in texts and addresses."""
_KIND = re.compile(r'"([a-z]+\.[a-z-]+)"')
_FORM_TAG = re.compile(r"""<(?:form|input)\b(?:[^>"']|"[^"]*"|'[^']*')*>""")
_ID = re.compile(r"bafyrei[a-z2-7]{52}")


class Button(NamedTuple):
    """A button of a web page, with the form that it submits.

    act: the name of the script function that signs.
    about: the ids in the data that the form sends.
    page: the ids in the address of its page.
    """

    act: str
    about: frozenset[str]
    page: frozenset[str]


class _FormParser(HTMLParser):
    def __init__(self, address: str) -> None:
        super().__init__()
        self._page, self.found = frozenset(_ID.findall(address)), list[Button]()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        attributes.pop("data-sources", None)  # these ids only prefill the form; the button does not act on them
        about = frozenset(_ID.findall(" ".join(value or "" for value in attributes.values())))
        if tag == "form" and attributes.get("data-act"):
            self.found.append(Button(attributes["data-act"] or "", about, self._page))
        elif tag == "input" and self.found:
            last = self.found.pop()
            self.found.append(last._replace(about=last.about | about))


def find_buttons(html: str, address: str) -> list[Button]:
    """Return the buttons in the HTML of the page at `address`."""
    parser = _FormParser(address)
    parser.feed("".join(_FORM_TAG.findall(html)))  # Parsing all the other tags would be slow.
    return parser.found


@cache
def signs() -> Mapping[str, frozenset[str]]:
    """Return the kinds of operations that each action of a page's form (`data-act`) signs, according to the scripts."""
    static, kinds, calls = Path(static_files.__file__).parent / "static", dict[str, set[str]](), dict[str, set[str]]()
    features, actions_file = feature_files("*.js"), static / "pages" / "form_actions.js"
    for path in static_files.list_scripts():
        text = _COMMENT.sub("", static_files.read_script(path))
        imported = {
            name: f"{module}.{name}" for names, module in _IMPORT.findall(text) for name in _IDENTIFIER.findall(names)
        }
        definitions = [*_DEFINITION.finditer(text)]
        for match, next_match in zip(definitions, [*definitions[1:], None], strict=False):
            source = text[match.start() : None if next_match is None else next_match.start()]
            name, identifiers = f"{path.stem}.{match[1]}", {*_IDENTIFIER.findall(source), *_TASK.findall(source)}
            kinds[name] = {kind for kind in _KIND.findall(source) if kind in OPERATION_KINDS}
            calls[name] = {f"{path.stem}.{word}" for word in identifiers} | {
                imported[word] for word in identifiers & imported.keys()
            }
    del kinds["deciding_kinds.isDeciding"], kinds["sent_operations.SUBJECTS"]  # These only classify kinds.
    calls["messages.writeComment"].add("outbox.publishOperation")
    action_modules = {
        "form_actions",
        *_REEXPORT.findall(static_files.read_script(actions_file)),
        *(path.stem for path in features),
    }
    kinds_by_action = defaultdict[str, frozenset[str]](frozenset)
    for module, _, name in (qualified.partition(".") for qualified in kinds):
        if module in action_modules:
            kinds_by_action[name] |= _collect_reachable_kinds(f"{module}.{name}", kinds, calls)
    return kinds_by_action


def _collect_reachable_kinds(
    name: str, kinds: Mapping[str, Iterable[str]], calls: Mapping[str, Iterable[str]]
) -> set[str]:
    visited, todo = {name}, [name]
    while todo:
        callees = {callee for callee in calls[todo.pop()] if callee in kinds} - visited
        visited |= callees
        todo += callees
    return {kind for function in visited for kind in kinds[function]}


def find_links(html: str, path: str) -> set[str]:
    """Return a page's links to other pages of the same council, without their common prefix `path`."""
    return {unescape(one) for one in re.findall(rf'href="{re.escape(path)}([^"#]*)', html)}
