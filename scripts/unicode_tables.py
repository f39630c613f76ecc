"""Write `protocol/folkmoot_protocol/unicode_tables.py`: `python -m scripts.unicode_tables`, with Python 3.11, which has
Unicode 14.0.

The tables never change, since nodes must agree on them. This script shows where they come from, and a test compares
them with its output.
"""

import argparse
import sys
import textwrap
import unicodedata
from collections.abc import Iterable
from itertools import groupby
from pathlib import Path
from typing import Final

__all__ = ["TARGET", "VERSION", "build_module", "main"]

VERSION: Final = "14.0.0"
TARGET: Final = Path(__file__).parents[1] / "protocol" / "folkmoot_protocol" / "unicode_tables.py"
_HEAD: Final = f'''"""Properties of characters from the Unicode Character Database {VERSION}, written by `scripts/unicode_tables.py`.

Each table has entries with spaces between them. An entry has hexadecimal numbers with colons between them.
"""

from typing import Final

__all__ = ["CASE_FOLDINGS", "COMBINING_CLASSES", "COMPOSITES", "OTHER_DECOMPOSITIONS", "PRINTABLE"]
'''


def _format_table(name: str, meaning: str, entries: Iterable[Iterable[int]]) -> str:
    text = " ".join(":".join(f"{number:X}" for number in entry) for entry in entries)
    return f'\n{name}: Final = """\n{textwrap.fill(text, 120)}\n"""\n"""{meaning}"""\n'


def build_module() -> str:
    """Return the source of the module, with the tables of the running Python."""
    characters = list(map(chr, range(sys.maxunicode + 1)))
    foldings = [map(ord, char + char.casefold()) for char in characters if char.casefold() != char]
    classes = [(ord(char), unicodedata.combining(char)) for char in characters if unicodedata.combining(char)]
    composites, others = list[list[int]](), list[list[int]]()
    for char in characters:
        parts = unicodedata.decomposition(char).split()
        if parts and not parts[0].startswith("<"):
            table = composites if unicodedata.is_normalized("NFC", char) else others
            table.append([ord(char), *(int(part, 16) for part in parts)])
    runs = [list(map(ord, run)) for is_printable, run in groupby(characters, str.isprintable) if is_printable]
    return "".join(
        [
            _HEAD,
            _format_table("CASE_FOLDINGS", "A character, and the characters of its full case folding.", foldings),
            _format_table("COMBINING_CLASSES", "A character, and its canonical combining class if not 0.", classes),
            _format_table("COMPOSITES", "A character, and the two that form C composes into it.", composites),
            _format_table(
                "OTHER_DECOMPOSITIONS", "A character that form C never has, and its canonical decomposition.", others
            ),
            _format_table(
                "PRINTABLE",
                "A range of characters outside the categories C and Z, or the space: its first, and the one after its last.",
                [(run[0], run[-1] + 1) for run in runs],
            ),
        ]
    )


def main() -> None:
    """Write the module, or exit with a message if this Python has another version of Unicode."""
    argparse.ArgumentParser(description=__doc__).parse_args()
    if unicodedata.unidata_version != VERSION:
        sys.exit(f"This Python has Unicode {unicodedata.unidata_version}. Run the script with Python 3.11.")
    TARGET.write_text(build_module())


if __name__ == "__main__":
    main()
