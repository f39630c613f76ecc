"""The exceptions that `zipfile` raises for a file that is damaged, incomplete or encrypted."""

import zlib
from importlib import import_module
from typing import Final
from zipfile import BadZipFile


def _list_optional_error(module: str, name: str) -> list[type[Exception]]:
    try:
        return [getattr(import_module(module), name)]
    except ImportError:  # Python can be built without it, and `zipfile` then raises `RuntimeError`.
        return []


ZIP_ERRORS: Final[tuple[type[Exception], ...]] = (
    BadZipFile,
    EOFError,
    RuntimeError,
    # `zipfile` also passes on the errors of `seek` and of its decompressors.
    OSError,
    OverflowError,
    ValueError,
    zlib.error,
    *_list_optional_error("lzma", "LZMAError"),
    *_list_optional_error("compression.zstd", "ZstdError"),  # From Python 3.14 on.
)
