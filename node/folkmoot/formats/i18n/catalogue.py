"""Load the translations of the program's texts into one language from a gettext catalogue (a `.po` file).

The catalogue is compiled once and kept in `__pycache__`, as Python does with modules.
"""

import sys
from contextlib import suppress
from hashlib import sha256
from io import BytesIO
from os import getpid
from pathlib import Path
from typing import TYPE_CHECKING

from folkmoot.support.own_files import read_own_bytes

if TYPE_CHECKING:
    from babel.support import Translations

_DIGEST_SIZE = sha256().digest_size


def load_catalogue(file: Path) -> tuple["Translations", str]:
    """Load the translations in a `.po` file, and the name of the team that translated them."""
    from babel import __version__
    from babel.support import Translations

    source = read_own_bytes(file)
    cache_path = file.parent / "__pycache__" / f"{file.stem}.mo"
    cache_key = __version__.encode() + source
    compiled = b""
    with suppress(OSError):
        cached = cache_path.read_bytes()
        if cached[:_DIGEST_SIZE] == sha256(cache_key + cached[_DIGEST_SIZE:]).digest():
            compiled = cached[_DIGEST_SIZE:]
    if not compiled:
        compiled = _compile_catalogue(source, file.stem)
        _save_compiled(cache_path, sha256(cache_key + compiled).digest() + compiled)
    translations = Translations(BytesIO(compiled))
    return translations, str(translations.info().get("language-team", ""))


def _compile_catalogue(source: bytes, code: str) -> bytes:
    from babel.messages.mofile import write_mo
    from babel.messages.pofile import read_po

    buffer = BytesIO()
    write_mo(buffer, read_po(BytesIO(source), locale=code))
    return buffer.getvalue()


def _save_compiled(path: Path, data: bytes) -> None:
    """Cache a language's compiled translations (`data`) in the file `path`, for the next start.

    Do nothing if `path` is not writable, or if Python is set not to write bytecode.
    """
    if not sys.dont_write_bytecode:
        temporary = path.with_suffix(f".{getpid()}")
        with suppress(OSError):
            path.parent.mkdir(exist_ok=True)
            temporary.write_bytes(data)
            temporary.replace(path)
