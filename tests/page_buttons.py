"""Read the buttons of a council's web pages without a browser: which operations each one signs, and what they refer to.
Tests use this.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cache
from html import unescape
from html.parser import HTMLParser
from pathlib import Path
from typing import NamedTuple

from node import features as node_features
from node.web import static_files
from protocol.council.operations.kinds import OPERATION_KINDS

__all__ = ["Button", "buttons", "links", "signs"]

_PART = re.compile(r"^(?:export )?(?:async )?(?:const|let|function)\*? (\w+)", re.MULTILINE)
_IMPORT = re.compile(r'^import \{([^}]*)\} from "\./(\w+)\.js"', re.MULTILINE)
_PASSED = re.compile(r'^export \* from "\./(\w+)\.js"', re.MULTILINE)
_COMMENT = re.compile(r"(^|\s)//.*")
_WORDS = re.compile(r"""(?<![/"\w.-])\w+""")
"""Matches the names in the code of a script, but not words in texts and addresses."""
_KIND = re.compile(r'"([a-z]+\.[a-z-]+)"')
_ID = re.compile(r"bafyrei[a-z2-7]{52}")


class Button(NamedTuple):
    """A button of a web page, with the form that it submits.

    act: the name of the function that signs. about: the ids in the data that the form sends. page: the ids in the
    address of its page.
    """

    act: str
    about: frozenset[str]
    page: frozenset[str]


class _Forms(HTMLParser):
    def __init__(self, address: str) -> None:
        super().__init__()
        self._page, self.found = frozenset(_ID.findall(address)), list[Button]()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = dict(attrs)
        given.pop("data-sources", None)  # what the form was filled in from, which its button does not act on
        about = frozenset(_ID.findall(" ".join(value or "" for value in given.values())))
        if tag == "form" and given.get("data-act"):
            self.found.append(Button(given["data-act"] or "", about, self._page))
        elif tag == "input" and self.found:
            last = self.found.pop()
            self.found.append(last._replace(about=last.about | about))


def buttons(html: str, address: str) -> list[Button]:
    """Return the buttons of a page. address: that of the page."""
    read = _Forms(address)
    read.feed(html)
    return read.found


@cache
def signs() -> Mapping[str, frozenset[str]]:
    """Return the kinds of operations that each action of a page's form (`data-act`) signs, according to the scripts."""
    static, said, calls = Path(static_files.__file__).parent / "static", dict[str, set[str]](), dict[str, set[str]]()
    features, ours = node_features.feature_files("*.js"), static / "form_actions.js"
    for path in [*static.glob("*.js"), *features]:
        text = _COMMENT.sub("", path.read_text("utf-8"))
        taken = {name: f"{module}.{name}" for some, module in _IMPORT.findall(text) for name in _WORDS.findall(some)}
        begins = [*_PART.finditer(text)]
        for one, after in zip(begins, [*begins[1:], None], strict=False):
            words = text[one.start() : None if after is None else after.start()]
            name, named = f"{path.stem}.{one[1]}", set(_WORDS.findall(words))
            said[name] = {kind for kind in _KIND.findall(words) if kind in OPERATION_KINDS}
            calls[name] = {f"{path.stem}.{word}" for word in named} | {taken[word] for word in named & taken.keys()}
    acts = {"form_actions", *_PASSED.findall(ours.read_text("utf-8")), *(path.stem for path in features)}
    found = defaultdict[str, frozenset[str]](frozenset)
    for module, _, name in (one.partition(".") for one in said):
        if module in acts:
            found[name] |= _reached(f"{module}.{name}", said, calls)
    return found


def _reached(name: str, said: Mapping[str, Iterable[str]], calls: Mapping[str, Iterable[str]]) -> set[str]:
    known, todo = {name}, [name]
    while todo:
        more = {one for one in calls[todo.pop()] if one in said} - known
        known |= more
        todo += more
    return {kind for one in known for kind in said[one]}


def links(html: str, path: str) -> set[str]:
    """Return the links of a page to other pages of the same council, without `path`, the address at which they all
    begin.
    """
    return {unescape(one) for one in re.findall(rf'href="{re.escape(path)}([^"#]*)', html)}
