"""Extract the text of an .odt file, with the numbers that the program counts itself (OpenDocument 1.3, part 3)."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from .text_styles import MAX_LABEL, TextStyle, finish_text, format_number, format_row
from .xml_tree import Element, parse_xml

ODT_PARTS: Final = ("content.xml", "styles.xml")
_SKIPPED: Final = frozenset(
    [
        "annotation",
        "automatic-styles",
        "binary-data",
        "desc",
        "hidden-text",
        "notes-configuration",
        "number",
        "ruby-text",
        "scripts",
        "title",
        "tracked-changes",
    ]
)
"""Elements with text that the reader of a document does not see, or that was deleted from it."""
_CHARACTERS: Final = {"line-break": "\n", "tab": " "}
_PROPERTIES: Final = ("text-line-through-style", "display", "text-position", "font-name", "font-family")
_LEVELS: Final = 10
_MAX_ANCESTORS: Final = 20
_MAX_REPEATS: Final = 20


def read_odt(parts: Mapping[str, bytes]) -> str:
    """Return the text of a document: a line for each paragraph or row of a table, and the footnotes at the end.

    parts: the content of those `ODT_PARTS` that the file has.
    """
    content, styles = (parse_xml(parts.get(name, b"")) for name in ODT_PARTS)
    reader = _OdtReader(content, styles)
    text = reader.read_children(content, None)
    return finish_text("\n".join([text, *reader.notes]))


@dataclass(slots=True)
class _List:
    """A list with its sublists, or the numbering of the headings.

    levels: the definition of each level, from 1.
    counters: the current number on each level.
    """

    levels: Mapping[int, Element]
    counters: dict[int, int] = field(default_factory=dict)

    def count_item(self, depth: int, start: int) -> str:
        """Count an item, and return its label, such as `b) `.

        start: the item's own number, or -1 if it follows the one before.
        """
        level = self.levels.get(depth)
        if level is None:
            return "- "
        following = self.counters[depth] + 1 if depth in self.counters else level.get_number("start-value", 1)
        self.counters = {  # A level that was skipped counts as having had its first item.
            other: self.counters.get(other, definition.get_number("start-value", 1))
            for other, definition in self.levels.items()
            if other < depth
        }
        self.counters[depth] = following if start < 0 else start
        if level.name in ("list-level-style-bullet", "list-level-style-image"):
            return "- "
        if pattern := level.get("num-list-format")[:MAX_LABEL]:  # LibreOffice's extension, such as `%1%.%2%)`.
            label = re.sub(r"%([0-9]{1,2})%", lambda match: self._format_level(int(match[1])), pattern)
        else:
            shown = range(max(1, depth + 1 - level.get_number("display-levels", 1)), depth + 1)
            numbers = ".".join(filter(None, map(self._format_level, shown))) if level.get("num-format") else ""
            label = level.get("num-prefix")[:MAX_LABEL] + numbers + level.get("num-suffix")[:MAX_LABEL]
        return f"{label.strip()[:MAX_LABEL]} " if label.strip() else ""

    def _format_level(self, depth: int) -> str:
        level = self.levels.get(depth, Element())
        style = level.get("num-format").partition(",")[0]
        return format_number(self.counters.get(depth, 1), style) if style else ""


def _is_hidden(element: Element) -> bool:
    """Return whether a section or a paragraph is hidden, always or by a condition that was true when it was saved."""
    return element.get("display") == "none" or element.get("is-hidden") == "true"


def _read_levels(style: Element) -> dict[int, Element]:
    return {level.get_number("level"): level for level in style.list_children()[:_LEVELS]}


class _OdtReader:
    """Turns the elements of a document into text.

    notes: the footnotes and endnotes so far, each on a line.
    """

    def __init__(self, content: Element, styles: Element) -> None:
        shared = styles.find("document-styles", "styles")
        self._styles: dict[tuple[str, str], dict[str, str]] = {}
        for style in (*shared.walk("style"), *content.walk("style")):
            own = {
                name: value for name, value in style.find("text-properties").attributes.items() if name in _PROPERTIES
            }
            links = {
                name: style.get(name) for name in ("parent-style-name", "list-style-name") if name in style.attributes
            }
            self._styles[style.get("family"), style.get("name")] = own | links
        self._list_styles = {
            style.get("name"): _read_levels(style)
            for style in (*shared.walk("list-style"), *content.walk("list-style"))
        }
        self._outline = _List(_read_levels(shared.find("outline-style")))
        self._list_styles.setdefault(shared.find("outline-style").get("name", "Outline"), dict(self._outline.levels))
        self._lists_by_id: dict[str, _List] = {}
        self._lists_by_style: dict[str, _List] = {}
        self._open_list: _List | None = None
        self._depth = 0
        self._controls = {
            box.get(
                "id"
            ): f"{'☒' if box.get('current-state', box.get('state')) == 'checked' else '☐'} {box.get('label')}".strip()
            for box in content.walk("checkbox")
        }
        self.notes: list[str] = []

    def read_children(self, element: Element, style: TextStyle | None) -> str:
        """Return the text inside an element, for `finish_text`.

        style: None outside paragraphs, where white space is not text.
        """
        parts = []
        for child in element.children:
            if isinstance(child, str):
                parts.append("" if style is None else style.apply(re.sub(r"[ \t\r\n]+", " ", child)))
            elif child.name not in _SKIPPED or (child.name == "title" and element.name in ("p", "h", "span")):
                parts.append(self._read(child, style))
        return "".join(parts)

    def _read(self, element: Element, style: TextStyle | None) -> str:
        match element.name:
            case "p" | "h":
                return self._read_paragraph(element)
            case "span" if style is not None:
                return self.read_children(element, _apply_properties(style, self._resolve_style("text", element)))
            case "list":
                return self._read_list(element)
            case "table-row":
                return self._read_row(element)
            case "table":
                return self._read_separately(element) + "\n"
            case "text-box":
                return "\n" + self._read_separately(element)
            case _:
                return self._read_special(element, style)

    def _read_special(self, element: Element, style: TextStyle | None) -> str:
        """Return the characters that an element stands for, such as spaces, or otherwise the text inside it."""
        if element.name == "s":
            return (style or TextStyle()).apply(" " * min(element.get_number("c", 1), _MAX_REPEATS))
        if element.name == "note" and not (style and style.is_hidden):
            mark = f"[{self.read_children(element.find('note-citation'), TextStyle())}]"
            self.notes.append(f"{mark} {self._read_separately(element.find('note-body')).strip()}")
            return mark
        if element.name == "note" or (element.name == "section" and _is_hidden(element)):
            return ""
        if element.name == "control":
            return (style or TextStyle()).apply(self._controls.get(element.get("control"), ""))
        return _CHARACTERS.get(element.name) or self.read_children(element, style)

    def _read_separately(self, element: Element) -> str:
        """Return the text of an element whose lists are not part of the list around it."""
        outer = (self._open_list, self._depth)
        self._open_list = None
        self._depth = 0
        text = self.read_children(element, None)
        self._open_list, self._depth = outer
        return text

    def _read_paragraph(self, paragraph: Element) -> str:
        if any(map(_is_hidden, paragraph.walk("hidden-paragraph"))):
            return ""
        properties = self._resolve_style("paragraph", paragraph)
        label = ""
        depth = paragraph.get_number("outline-level", 1)
        is_numbered = paragraph.get("is-list-header") != "true" and properties.get("list-style-name") != ""
        if paragraph.name == "h" and is_numbered and not self._depth and depth in self._outline.levels:
            start = paragraph.get_number("start-value", 1) if paragraph.get("restart-numbering") == "true" else -1
            label = self._outline.count_item(depth, start)
        return f"{label}{self.read_children(paragraph, _apply_properties(TextStyle(), properties))}\n"

    def _read_list(self, element: Element) -> str:
        outer = self._open_list
        parts = []
        current = self._open_list = outer or self._find_list(element)
        self._depth += 1
        depth = min(self._depth, _LEVELS)
        for item in element.list_children():
            first = next(iter(item.list_children("p", "h", "list")), None)
            if item.name == "list-item" and first is not None and first.name != "list":
                parts.append("  " * (depth - 1) + current.count_item(depth, item.get_number("start-value", -1)))
            parts.append(self.read_children(item, None))
        self._depth -= 1
        self._open_list = outer
        return "".join(parts)

    def _find_list(self, element: Element) -> _List:
        """Return the counters of an outermost list: new ones, or those of the list that it continues."""
        name = element.get("style-name")
        if not name:
            first_paragraph = next(element.walk("p"), Element())
            name = self._resolve_style("paragraph", first_paragraph).get("list-style-name", "")
        earlier = self._lists_by_id.get(element.get("continue-list")) if element.get("continue-list") else None
        if earlier is None and element.get("continue-numbering") == "true":
            earlier = self._lists_by_style.get(name)
        current = earlier or _List({})
        current.levels = self._list_styles.get(name, current.levels)
        self._lists_by_id[element.get("id")] = self._lists_by_style[name] = current
        return current

    def _read_row(self, row: Element) -> str:
        cells = list[str]()
        for cell in row.list_children("table-cell", "covered-table-cell"):
            text = self._read_separately(cell) if cell.name == "table-cell" else ""
            # Only short texts are repeated, or nested tables could multiply a text without limit.
            cells += [text] * min(cell.get_number("number-columns-repeated", 1), _MAX_REPEATS if len(text) < 10 else 1)
        return format_row(cells)

    def _resolve_style(self, family: str, element: Element) -> dict[str, str]:
        """Return the properties of an element's style, including those that it inherits."""
        name = element.get("style-name")
        properties = dict[str, str]()
        for _ in range(_MAX_ANCESTORS):
            if (own := self._styles.get((family, name))) is None:
                break
            name = own.get("parent-style-name", "")
            properties = own | properties
        return properties


def _apply_properties(style: TextStyle, properties: Mapping[str, str]) -> TextStyle:
    position = style.position
    if shift := properties.get("text-position", "").partition(" ")[0]:  # `super`, `sub` or a percentage.
        if shift == "0%":
            position = ""
        elif shift.startswith(("sub", "-")):
            position = "sub"
        else:
            position = "super"
    font = (properties.get("font-name") or properties.get("font-family") or style.font).strip("'")
    return TextStyle(
        properties["text-line-through-style"] != "none" if "text-line-through-style" in properties else style.is_struck,
        properties["display"] == "none" if "display" in properties else style.is_hidden,
        position,
        re.sub(r"(?<=[a-z])[0-9]$", "", font),  # A second declaration of a font is named like `Wingdings1`.
    )
