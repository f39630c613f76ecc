"""Make the nonces for which other nodes offer to count a new council, and recognize those of other computers.

A teller takes only one council for an offer, and only the computer that founded the first one knows of it. So a nonce
works only where it was made. Nonces that programs choose themselves have no mark, and are not checked here.
"""

import secrets
from pathlib import Path
from typing import Final

from folkmoot.support import private_files

_MARK: Final = b"one home"
_FOLDER: Final = "nonces"


def create_nonce(home: Path) -> bytes:
    """Return a new nonce, and note in the data folder `home` that it was made there."""
    nonce = secrets.token_bytes(32 - len(_MARK)) + _MARK
    private_files.write(home / _FOLDER / nonce.hex(), b"")
    return nonce


def is_foreign_nonce(home: Path, nonce: bytes) -> bool:
    """Return whether `create_nonce` made a nonce for another data folder than `home`."""
    return nonce.endswith(_MARK) and not (home / _FOLDER / nonce.hex()).exists()
