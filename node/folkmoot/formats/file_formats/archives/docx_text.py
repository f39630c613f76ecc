"""Extract the text of a .docx file, with the numbers that Word counts itself (ECMA-376, part 1, chapter 17)."""

import re
from collections.abc import Mapping
from typing import Final

from .text_styles import MAX_LABEL, TextStyle, finish_text, format_number, format_row
from .xml_tree import Element, parse_xml

DOCX_PARTS: Final = tuple(f"word/{name}.xml" for name in ("document", "styles", "numbering", "footnotes", "endnotes"))
_SKIPPED: Final = frozenset(("del", "moveFrom", "Fallback", "pPr", "rPr", "sdtPr", "rt"))
"""Elements with deleted text, with a second copy of a text box, or with settings."""
_CHARACTERS: Final = {"br": "\n", "cr": "\n", "tab": " ", "ptab": " ", "noBreakHyphen": "-"}
_FORMULA_PARTS: Final = {"f": "({})", "den": "/{}", "sup": "^{}", "sub": "_{}"}
_NUMBER_STYLES: Final = {
    "lowerLetter": "a",
    "upperLetter": "A",
    "lowerRoman": "i",
    "upperRoman": "I",
    "decimalZero": "01",
}
_LEVELS: Final = 9
_MAX_ANCESTORS: Final = 20
_MAX_SPAN: Final = 20
_Properties = dict[str, Element]
"""The settings of a paragraph or a run, by the names of their elements."""


def read_docx(parts: Mapping[str, bytes]) -> str:
    """Return the text of a document: a line for each paragraph or row of a table, and the footnotes at the end.

    parts: the content of those `DOCX_PARTS` that the file has.
    """
    document, styles, numbering, footnotes, endnotes = (parse_xml(parts.get(name, b"")) for name in DOCX_PARTS)
    reader = _DocxReader(styles, numbering)
    text = reader.read_children(document, TextStyle()) + "\n"
    note_parts = {"footnote": footnotes, "endnote": endnotes}
    notes = {(kind, note.get("id")): note for kind, part in note_parts.items() for note in part.walk(kind)}
    for key, number in list(reader.notes.items()):
        text += f"[{number}] {reader.read_children(notes.get(key, Element()), TextStyle()).strip()}\n"
    return finish_text(text)


def _is_on(setting: Element | None) -> bool:
    return setting is not None and bool(setting.name) and setting.get("val") not in ("0", "false", "off")


def _read_properties(element: Element) -> _Properties:
    """Return the settings in an `rPr` or a `pPr` element that matter for the text."""
    names = ("strike", "dstrike", "vanish", "vertAlign", "rFonts", "rStyle", "pStyle")
    settings = [*element.list_children(*names), *element.find("numPr").list_children("numId", "ilvl")]
    return {setting.name: setting for setting in settings}


def _get_value(properties: _Properties, name: str) -> str:
    return properties[name].get("val") if name in properties else ""


def _apply_properties(style: TextStyle, properties: _Properties) -> TextStyle:
    strikes = [properties[name] for name in ("strike", "dstrike") if name in properties]
    return TextStyle(
        is_struck=any(map(_is_on, strikes)) if strikes else style.is_struck,
        is_hidden=_is_on(properties["vanish"]) if "vanish" in properties else style.is_hidden,
        position=_get_value(properties, "vertAlign").removesuffix("script") or style.position,
        font=properties["rFonts"].get("ascii", style.font) if "rFonts" in properties else style.font,
    )


class _Level:
    """The definition of one level of a list."""

    def __init__(self, element: Element) -> None:
        self.format = element.find("numFmt").get("val") or next(
            (item.get("val") for item in element.walk("numFmt")), ""
        )
        self.pattern = element.find("lvlText").get("val")[:MAX_LABEL]
        self.start = element.find("start").get_number("val")
        self.restart_after = element.find("lvlRestart").get_number("val", _LEVELS)
        self.is_legal = _is_on(element.find("isLgl"))
        self.style = element.find("pStyle").get("val")


class _Numbering:
    """Counts the items of a document's lists. Lists with the same abstract definition share their counters."""

    def __init__(self, numbering: Element) -> None:
        abstracts = {item.get("abstractNumId"): item for item in numbering.walk("abstractNum")}
        by_style = {item.find("styleLink").get("val"): id for id, item in abstracts.items()}
        links = {id: item.find("numStyleLink").get("val") for id, item in abstracts.items()}
        levels = {
            id: {level.get_number("ilvl"): _Level(level) for level in item.list_children("lvl")[:_LEVELS]}
            for id, item in abstracts.items()
        }
        self._lists: dict[str, tuple[str, dict[int, _Level]]] = {}
        self._restarts: dict[tuple[str, int], int] = {}
        self._counters: dict[str, dict[int, int]] = {}
        for item in numbering.walk("num"):
            abstract = item.find("abstractNumId").get("val")
            abstract = by_style.get(links[abstract], abstract) if links.get(abstract) else abstract
            own = dict(levels.get(abstract, {}))
            for override in item.list_children("lvlOverride")[:_LEVELS]:
                if override.find("lvl").name:
                    own[override.get_number("ilvl")] = _Level(override.find("lvl"))
                if (start := override.find("startOverride")).name:
                    self._restarts[item.get("numId"), override.get_number("ilvl")] = start.get_number("val")
            self._lists[item.get("numId")] = (abstract, own)

    def count_item(self, properties: _Properties, style: str) -> str:
        """Count a paragraph, and return its label with indentation, such as `  b) `. Empty if it is in no list."""
        id = _get_value(properties, "numId")
        if id not in self._lists:
            return "" if id in ("", "0") else "- "
        abstract, levels = self._lists[id]
        styled = next((depth for depth, level in levels.items() if style and level.style == style), 0)
        depth = min(properties["ilvl"].get_number("val") if "ilvl" in properties else styled, _LEVELS - 1)
        if depth not in levels:
            return "- "
        level = levels[depth]
        counters = self._counters.setdefault(abstract, {})
        counters[depth] = self._restarts.pop((id, depth), counters[depth] + 1 if depth in counters else level.start)
        for other, definition in levels.items():
            if other < depth:
                counters.setdefault(other, definition.start)
            elif depth < other and depth < definition.restart_after:
                counters.pop(other, None)

        def format_level(match: re.Match[str]) -> str:
            shown = int(match[1]) - 1
            if shown not in counters or shown not in levels or levels[shown].format == "none":
                return ""
            return format_number(
                counters[shown], "" if level.is_legal else _NUMBER_STYLES.get(levels[shown].format, "")
            )

        label = "-" if level.format == "bullet" else re.sub("%([1-9])", format_level, level.pattern).strip()
        return f"{'  ' * depth}{label[:MAX_LABEL]} " if label else ""


class _DocxReader:
    """Turns the elements of a document into text.

    notes: the kind and the id of each note that the text has referred to so far -> its number.
    """

    def __init__(self, styles: Element, numbering: Element) -> None:
        self._numbering = _Numbering(numbering)
        self._styles = {
            style.get("styleId"): (
                style.find("basedOn").get("val"),
                _read_properties(style.find("pPr")) | _read_properties(style.find("rPr")),
            )
            for style in styles.walk("style")
        }
        self.notes: dict[tuple[str, str], int] = {}

    def read_children(self, element: Element, style: TextStyle) -> str:
        """Return the text inside an element, for `finish_text`."""
        return "".join([self._read(child, style) for child in element.list_children() if child.name not in _SKIPPED])

    def _read(self, element: Element, style: TextStyle) -> str:
        match element.name:
            case "t":
                return style.apply("".join(child for child in element.children if isinstance(child, str)))
            case "r":
                own = _read_properties(element.find("rPr"))
                inherited = self._resolve_style(_get_value(own, "rStyle"))
                return self.read_children(element, _apply_properties(_apply_properties(style, inherited), own))
            case "p":
                return self._read_paragraph(element)
            case "tr":
                return self._read_row(element)
            case "tbl":
                return self.read_children(element, style) + "\n"
            case "txbxContent":
                return "\n" + self.read_children(element, style)
            case _:
                return self._read_special(element, style)

    def _read_special(self, element: Element, style: TextStyle) -> str:
        """Return the character that an element stands for, such as a tick, or otherwise the text inside it."""
        if element.name == "sym":
            code = int(element.get("char"), 16) if re.fullmatch("[0-9A-Fa-f]{1,4}", element.get("char")) else 0xFFFD
            character = chr(code) if code >= 0x20 and not 0xD800 <= code < 0xE000 else "\ufffd"
            return style._replace(font=element.get("font")).apply(character)
        if element.name in ("footnoteReference", "endnoteReference") and not style.is_hidden:
            key = (element.name.removesuffix("Reference"), element.get("id"))
            return f"[{self.notes.setdefault(key, len(self.notes) + 1)}]"
        if element.name == "checkBox":
            state = element.find("checked") if element.find("checked").name else element.find("default")
            return style.apply("☒" if _is_on(state) else "☐")
        if element.name == "ddList":
            chosen = element.find("result").get_number("val", element.find("default").get_number("val"))
            entries = element.list_children("listEntry")[chosen : chosen + 1]
            return style.apply("".join(entry.get("val") for entry in entries))
        if element.name in _CHARACTERS:
            return style._replace(font="").apply(_CHARACTERS[element.name])
        text = self.read_children(element, style)
        return _FORMULA_PARTS.get(element.name, "{}").format(text) if text else ""

    def _read_paragraph(self, paragraph: Element) -> str:
        settings = paragraph.find("pPr")
        own = _read_properties(settings)
        name = _get_value(own, "pStyle")
        inherited = self._resolve_style(name)
        text = self.read_children(paragraph, _apply_properties(TextStyle(), inherited))
        mark = settings.find("rPr")
        if not text and (mark.list_children("del", "moveFrom") or _is_on(mark.find("vanish"))):
            return ""  # The whole paragraph was deleted or hidden, so it has no number.
        return f"{self._numbering.count_item(inherited | own, name)}{text}\n"

    def _read_row(self, row: Element) -> str:
        if row.find("trPr", "del").name:
            return ""
        cells = [""] * min(row.find("trPr", "gridBefore").get_number("val"), _MAX_SPAN)
        for cell in row.walk("tc"):
            span = min(cell.find("tcPr", "gridSpan").get_number("val", 1), _MAX_SPAN)
            cells += [self.read_children(cell, TextStyle()), *[""] * (span - 1)]
        return format_row(cells)

    def _resolve_style(self, name: str) -> _Properties:
        """Return the settings of a style, including those that it inherits."""
        properties: _Properties = {}
        for _ in range(_MAX_ANCESTORS):
            if not name or name not in self._styles:
                break
            name, own = self._styles[name]
            properties = own | properties
        return properties
