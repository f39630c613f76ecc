"""Read the files in a ZIP with a size limit, since a few bytes can expand to gigabytes."""

import zlib
from collections.abc import Iterable, Iterator
from typing import Final
from zipfile import BadZipFile, ZipFile, ZipInfo

from protocol.errors import Malformed

ZIP_ERRORS: Final = (BadZipFile, zlib.error, EOFError, NotImplementedError, RuntimeError, OSError, ValueError)
"""The exceptions that `zipfile` raises for a file that is damaged, incomplete or encrypted."""


def read_parts(given: ZipFile, parts: Iterable[ZipInfo], most: int, large: Malformed) -> Iterator[bytes]:
    """Yield the content of each of the files `parts` in the ZIP archive `given`.

    Raises the error `large` if they have more than `most` bytes together.
    """
    left = most
    for part in parts:
        with given.open(part) as stream:
            found = stream.read(left + 1)  # the size in the header may be wrong
        left -= len(found)
        if left < 0:
            raise large
        yield found
