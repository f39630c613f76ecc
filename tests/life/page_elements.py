"""The HTML of a page as a tree, from which the laws read what a member sees."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from html.parser import HTMLParser
from typing import Final

__all__ = ["Element", "parse_page"]

_EMPTY_TAGS: Final = frozenset({"br", "hr", "img", "input", "link", "meta", "source", "wbr"})
_ADDED_CLASSES: Final = frozenset({"beneath", "blank"})
"""The classes of what pages put into a text: the counts below a paragraph, and the sign for changed white space."""


@dataclass(eq=False)
class Element:
    """An HTML element, with its children in order."""

    tag: str
    attributes: dict[str, str]
    parent: "Element | None" = field(default=None, repr=False)
    children: "list[Element | str]" = field(default_factory=list, repr=False)

    @property
    def classes(self) -> list[str]:
        return self.attributes.get("class", "").split()

    def select(self, selector: str) -> "list[Element]":
        """List the elements within this one that match a `tag`, `.class` or `#id`."""
        return [one for one in self._walk() if one._matches(selector)]

    def closest(self, selector: str) -> "Element | None":
        """Return the nearest element around this one that matches a selector, as in `select`."""
        return self.parent if self.parent is None or self.parent._matches(selector) else self.parent.closest(selector)

    def read(self) -> list[str]:
        """Return the lines of text that are not blank, without what a comparison shows as removed."""
        return [line for line in self._join().split("\n") if line.strip()]

    def _join(self) -> str:
        if self.tag == "del" or _ADDED_CLASSES.intersection(self.classes):
            return ""
        text = "".join(child if isinstance(child, str) else child._join() for child in self.children)
        if self.tag == "span" and "hidden" in self.attributes and not self._is_formatting(text):
            return ""
        return f"\n{text}\n" if self.tag in ("p", "br") else text

    def _is_formatting(self, sign: str) -> bool:
        """Return whether a hidden sign is one that a member reads from the style, so that it counts as shown."""
        assert self.parent is not None
        words = "".join(
            text for one in (self.parent, *self.parent._walk()) for text in one.children if isinstance(text, str)
        )
        if sign in ("*", "**"):
            return self.parent.tag in ("em", "strong") and any(map(str.isalpha, words))
        if re.fullmatch(r"#{1,3}\s", sign):
            return (words[0].isalpha() and not words[0].islower()) or bool(re.match(r"\d+\.[\d.]* [^\W\d]", words))
        return sign == "> " and words[0] in '"“„«'

    def _matches(self, selector: str) -> bool:
        if selector[0] == ".":
            return selector[1:] in self.classes
        if selector[0] == "#":
            return selector[1:] == self.attributes.get("id")
        return selector == self.tag

    def _walk(self) -> "Iterator[Element]":
        stack = self.children[::-1]
        while stack:
            child = stack.pop()
            if isinstance(child, Element):
                yield child
                stack += child.children[::-1]


class _TreeBuilder(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.root = self._open = Element("", {})

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        element = Element(tag, {name: value or "" for name, value in attrs}, self._open)
        self._open.children.append(element)
        if tag not in _EMPTY_TAGS:
            self._open = element

    def handle_endtag(self, tag: str) -> None:
        closed = self._open if self._open.tag == tag else self._open.closest(tag)
        if closed is not None and closed.parent is not None:
            self._open = closed.parent

    def handle_data(self, data: str) -> None:
        self._open.children.append(data)


def parse_page(html: str) -> Element:
    """Return an element that contains the whole page."""
    builder = _TreeBuilder()
    builder.feed(html)
    return builder.root
