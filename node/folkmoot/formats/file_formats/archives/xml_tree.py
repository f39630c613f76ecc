"""Parse the XML in a .docx or .odt file into a tree of limited size, with names that have no namespace prefix."""

from collections.abc import Iterator
from typing import Final, NoReturn
from xml.parsers import expat

from folkmoot_protocol.errors import Malformed

_MAX_NODES: Final = 1_000_000
"""The most elements and attributes in one part. A page of Word's has a few thousand."""
_MAX_DEPTH: Final = 100
_MAX_VALUE: Final = 200
"""Attributes are cut to this length, since those of a style are read again for every use."""


class Element:
    """An XML element. Its children are elements and texts."""

    __slots__ = ("attributes", "children", "name")

    def __init__(self, name: str = "", attributes: dict[str, str] | None = None) -> None:
        self.name = name
        self.attributes = attributes or {}
        self.children: list[Element | str] = []

    def get(self, attribute: str, default: str = "") -> str:
        """Return the value of an attribute."""
        return self.attributes.get(attribute, default)

    def get_number(self, attribute: str, default: int = 0) -> int:
        """Return the value of an attribute if it is a whole number below a million, otherwise `default`."""
        value = self.get(attribute)
        return int(value) if value.isascii() and value.isdigit() and len(value) < 7 else default

    def list_children(self, *names: str) -> list["Element"]:
        """Return the child elements with one of these names, or all of them if no name is given."""
        return [child for child in self.children if isinstance(child, Element) and (not names or child.name in names)]

    def find(self, *path: str) -> "Element":
        """Return the first element at this path of names. If there is none, an empty element without a name."""
        element = self
        for name in path:
            element = next(
                (item for item in element.children if isinstance(item, Element) and item.name == name), _NONE
            )
        return element

    def walk(self, name: str) -> Iterator["Element"]:
        """Yield the outermost elements with this name below this one."""
        for child in self.list_children():
            yield from [child] if child.name == name else child.walk(name)


_NONE: Final = Element()


def parse_xml(content: bytes) -> Element:
    """Return an element whose only child is the document's root, or which has none if `content` is empty.

    Raises `Malformed` if the XML is damaged, declares entities, or is too large or too deep.
    """
    stack = [Element()]
    nodes = 0
    names = dict[str, str]()

    def shorten(name: str) -> str:
        return names.get(name) or names.setdefault(name, name.rpartition(":")[2])

    def start(name: str, attributes: dict[str, str]) -> None:
        nonlocal nodes
        nodes += 1 + len(attributes)
        if nodes > _MAX_NODES or len(stack) > _MAX_DEPTH:
            raise_too_long()
        element = Element(shorten(name), {shorten(key): value[:_MAX_VALUE] for key, value in attributes.items()})
        stack[-1].children.append(element)
        stack.append(element)

    def write(text: str) -> None:
        stack[-1].children.append(text)

    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartElementHandler = start
    parser.EndElementHandler = lambda _: stack.pop()
    parser.CharacterDataHandler = write
    parser.StartDoctypeDeclHandler = raise_damaged
    try:
        if content:
            parser.Parse(content, True)
    except (expat.ExpatError, LookupError, ValueError):  # The last two are for encodings that expat does not have.
        raise_damaged()
    return stack[0]


def raise_damaged(*_: object) -> NoReturn:
    """Raise `Malformed` for a damaged document."""
    raise Malformed("archive.damaged", "The document is damaged.")


def raise_too_long() -> NoReturn:
    """Raise `Malformed` for a document beyond the limits."""
    raise Malformed("archive.long", "The document is too long. Divide it, or save it as a PDF.")
