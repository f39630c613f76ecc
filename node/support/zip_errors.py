"""The exceptions that `zipfile` raises for a file that is damaged, incomplete or encrypted."""

import zlib
from typing import Final
from zipfile import BadZipFile


def _list_lzma_errors() -> list[type[Exception]]:
    try:
        from lzma import LZMAError
    except ImportError:  # Python can be built without it, and `zipfile` then raises `RuntimeError`.
        return []
    return [LZMAError]


ZIP_ERRORS: Final[tuple[type[Exception], ...]] = (
    BadZipFile,
    EOFError,
    RuntimeError,
    # `zipfile` also passes on the errors of `seek` and of its decompressors.
    OSError,
    OverflowError,
    ValueError,
    zlib.error,
    *_list_lzma_errors(),
)
