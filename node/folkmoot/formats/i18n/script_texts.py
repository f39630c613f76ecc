"""Find the texts that the pages' scripts translate, and build their translations for `static/base/phone_words.js`."""

import json
import re
from collections.abc import Iterable, Iterator
from typing import Final

from folkmoot.formats.i18n.english import Language

ScriptText = str | tuple[str, str]
"""An English text, or the singular and plural of one."""

_STRING: Final = r'\s*("(?:[^"\\\n]|\\.)*")'
_CALL: Final = re.compile(rf"\bgettext\({_STRING}|\bngettext\({_STRING},{_STRING}")
_TABLE: Final = re.compile(r"^const \w+ = /\* texts \*/ (.*);$", re.MULTILINE)
_COUNTS: Final = range(200)
"""The numbers whose plural forms are listed. Larger ones take the form of 100 plus their last two digits."""


def list_script_texts(source: str) -> list[ScriptText]:
    """Return the texts in a script's calls of `gettext` and `ngettext`, and in its embedded tables."""
    called = [
        json.loads(text) if text else (json.loads(one), json.loads(many)) for text, one, many in _CALL.findall(source)
    ]
    return [*called, *(text for table in _TABLE.findall(source) for text in _list_table_texts(json.loads(table)))]


def embed_table(name: str, table: bytes) -> str:
    """Return a line of JavaScript that declares a table of texts, given as JSON.

    Each string value in it is a text, except under the key `unsaid`. Two strings in a list are a singular and a plural.
    """
    return f"const {name} = /* texts */ {json.dumps(json.loads(table), ensure_ascii=False, separators=(',', ':'))};"


def _list_table_texts(part: object) -> Iterator[ScriptText]:
    match part:
        case str():
            yield part
        case [*_, str(one), str(many)]:
            yield one, many
        case list():
            yield from (text for item in part for text in _list_table_texts(item))
        case dict():
            yield from (text for key, item in part.items() if key != "unsaid" for text in _list_table_texts(item))


def build_words_script(texts: Iterable[ScriptText], language: Language, *, adds: bool = False) -> str:
    """Return a line of JavaScript that provides the translations of `texts` to the scripts that run after it.

    adds: whether an earlier script of the page has such a line, to whose translations these are added.
    """
    plain = {}
    plurals = {}
    for text in texts:
        if isinstance(text, str):
            plain[text] = language.gettext(text)
        else:
            by_count = [language.ngettext(*text, count) for count in _COUNTS]
            forms = list(dict.fromkeys(by_count))
            plurals[text[0]] = ["".join(str(forms.index(form)) for form in by_count), *forms]
    words = {
        "language": language.code.replace("_", "-"),
        "isRightToLeft": language.direction == "rtl",
        "texts": plain,
        "plurals": plurals,
    }
    table = json.dumps(words, ensure_ascii=False).replace("<", "\\u003c")
    # An element's id can define a global name, but not a symbol.
    shared = 'globalThis[Symbol.for("words")]'
    if adds:
        return f'for (const key of ["texts", "plurals"]) Object.assign({shared}[key], {table}[key]);\n'
    return f"{shared} = {table};\n"
