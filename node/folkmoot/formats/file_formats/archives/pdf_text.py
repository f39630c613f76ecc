"""Read the text of PDFs with `pdftotext` from Poppler, which runs as a process of its own within limits."""

import re
import shutil
import subprocess
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Timer
from typing import Final

from folkmoot.support.white_space import collapse_spaces

_PROGRAM: Final = "pdftotext"
_MAX_SECONDS: Final = 30
_MAX_TEXT_BYTES: Final = 8 << 20
_CHARACTERS: Final = str.maketrans(
    {"\f": "\n\n", **dict(zip("\uf0b7\uf0a7\uf0fb\uf0fc\uf0fd\uf0fe", "•▪✗✓☒☑", strict=True))}
)
"""Replaces page breaks, and the private characters that office programs use for bullets and ticks."""
_COLUMN_GAP: Final = re.compile(r"\S {3,}\S")
_LIST_LABEL: Final = re.compile(r"^( *(?:[^\w\s]|§ ?\d+|\(?\w{1,4}[.)]|\d+(?:\.\w{1,3})+\.?)) +")
_DIVIDED_WORD: Final = re.compile(r"(?<=[a-zà-ÿ])-\n(?=[a-zà-ÿ])")


def read_pdf(data: bytes) -> str | None:
    """Return the text of a PDF. None if `pdftotext` cannot be run, or needs more than 30 seconds.

    Tables keep the spaces that align their columns, since a PDF does not say which cell a word belongs to.
    Empty if the PDF is damaged, or only has pictures. Text beyond the first 8 MiB is left out.
    """
    program = shutil.which(_PROGRAM)
    if program is None:
        return None
    with TemporaryDirectory(prefix="folkmoot-") as folder:
        file = Path(folder, "text.pdf")
        file.write_bytes(data)
        arguments = [program, "-enc", "UTF-8", "-layout", "-q", str(file), "-"]
        try:
            process = subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        except OSError:
            return None  # This process may not be allowed to start subprocesses.
        with process:
            timer = Timer(_MAX_SECONDS, process.kill)
            timer.start()
            try:
                assert process.stdout is not None
                text = process.stdout.read(_MAX_TEXT_BYTES)
            finally:
                timed_out = not timer.is_alive()
                timer.cancel()
                process.kill()
    return None if timed_out else _tidy_layout(text.decode("utf-8", "replace"))


def split_aligned(text: str) -> list[tuple[bool, str]]:
    """Divide the text of a PDF into blocks of paragraphs: `(whether spaces align columns in it, its text)`."""
    blocks = groupby(text.split("\n\n"), lambda paragraph: bool(_COLUMN_GAP.search(paragraph)))
    return [(is_aligned, "\n\n".join(paragraphs)) for is_aligned, paragraphs in blocks]


def _narrow_columns(rows: list[str]) -> str:
    """Join the rows of a table, without indentation and with at most three spaces between columns that never touch."""
    used = {index for row in rows for index, character in enumerate(row) if character != " "}
    kept = {index + offset for index in used for offset in range(4)}
    return "\n".join("".join(character for index, character in enumerate(row) if index in kept) for row in rows)


def _tidy_layout(text: str) -> str:
    """Remove the spaces that only imitate the page, and keep those between the columns of a table."""
    lines = [line.rstrip() for line in text.translate(_CHARACTERS).split("\n")]
    items = [_LIST_LABEL.sub(r"\1 ", line) for line in lines]
    text = "\n".join(line if _COLUMN_GAP.search(item) else item for line, item in zip(lines, items, strict=True))
    blocks = []
    for _, block in split_aligned(re.sub(r"\n{3,}", "\n\n", text)):
        rows = block.split("\n")
        is_table = sum(bool(_COLUMN_GAP.search(row)) for row in rows) > 1
        prose = "\n".join(collapse_spaces(row) for row in rows)
        blocks.append(_narrow_columns(rows) if is_table else _DIVIDED_WORD.sub("", prose))
    return "\n\n".join(blocks)
