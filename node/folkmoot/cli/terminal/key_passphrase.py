"""Get the passphrase that creates or unlocks a person's key: from a descriptor, `MOOT_PASSPHRASE_FILE` or the terminal.

Backups, recovery words and changes of passphrase never use that file, since a script can inherit the variable unawares.
"""

import os
from pathlib import Path
from typing import Final

from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.passphrase import ask_passphrase, choose_passphrase, read_passphrase
from folkmoot.errors import Refused
from folkmoot.support.system import IS_WINDOWS

if IS_WINDOWS:
    _PASTE = "paste this line into PowerShell"
    _FILE_LINE = '$env:MOOT_PASSPHRASE_FILE="$PWD\\passphrase.txt"'
    _TRIAL_LINE = (
        "$env:MOOT_PASSPHRASE_FILE=(New-TemporaryFile).FullName; Set-Content $env:MOOT_PASSPHRASE_FILE 'only a trial'"
    )
else:
    _PASTE = "paste this line"
    _FILE_LINE = 'export MOOT_PASSPHRASE_FILE="$PWD/passphrase.txt"'
    _TRIAL_LINE = 'export MOOT_PASSPHRASE_FILE="$(mktemp)" && echo "only a trial" >"$MOOT_PASSPHRASE_FILE"'

_UNLOCK_ADVICE: Final = f"Save it in the file passphrase.txt. Then {_PASTE}, and repeat the command:\n  {_FILE_LINE}"
_CREATE_ADVICE: Final = f"Save one in a file, and set MOOT_PASSPHRASE_FILE to that file's name. For a trial, {_PASTE}, and repeat the command:\n  {_TRIAL_LINE}"


def find_passphrase_file(descriptor: int | None) -> Path | None:
    """Return the file that `MOOT_PASSPHRASE_FILE` names, or None if there is a descriptor, or a person to ask."""
    name = os.environ.get("MOOT_PASSPHRASE_FILE")
    if not name or descriptor is not None or is_typed_by_person():
        return None
    return Path(name)


def ask_key_passphrase(prompt: str, descriptor: int | None) -> bytes:
    """Return the passphrase of an existing key. Raise `Refused` if none can be read."""
    if file := find_passphrase_file(descriptor):
        return _read_first_line(file, is_new=False)
    return ask_passphrase(prompt, descriptor, advice=_UNLOCK_ADVICE)


def choose_key_passphrase(prompt: str, descriptor: int | None) -> bytes:
    """Return the passphrase for a new key. Raise `Refused` if none can be read."""
    if file := find_passphrase_file(descriptor):
        return _read_first_line(file, is_new=True)
    return choose_passphrase(prompt, descriptor, advice=_CREATE_ADVICE)


def _read_first_line(file: Path, *, is_new: bool) -> bytes:
    # No message has the variable's value, which may be the passphrase itself by mistake.
    try:
        with file.open("rb") as stream:
            return read_passphrase(stream.fileno(), is_new=is_new)
    except OSError as fault:
        raise Refused(
            "passphrase-file",
            f"The file that MOOT_PASSPHRASE_FILE names cannot be read ({fault.strerror}). Set the variable to the name of a file that has the passphrase in its first line.",
        ) from None
    except Refused as refused:
        raise Refused(
            "passphrase-file",
            f"The first line of the file that MOOT_PASSPHRASE_FILE names cannot be used. {refused.message}",
        ) from refused
