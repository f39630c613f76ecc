"""Remember users' answers about bank statement files, on this computer only.

This covers how each bank's files are parsed, and the accounts of payers whose names are kept out of the council's
books.
"""

import json
from collections.abc import Iterable, Mapping
from hashlib import sha256
from typing import Final

from node import private_files
from node.home.config import Config
from protocol.council.council import Council
from protocol.ids import format_operation_id

_MEANINGS_FILE: Final = "banks.json"
_PAYERS_FILE: Final = "payers.json"
_MAX_MEANINGS: Final = 200
"""The maximum number of banks' file formats to remember, for all councils together.

The oldest ones are asked about again.
"""
_MAX_PAYERS: Final = 2000


def load_file_meaning(config: Config, council: Council, known_by: str) -> str | None:
    """Return the layout that a user chose earlier for a bank's ambiguous statement files, or None if there is none.

    known_by: identifies the files of that bank by their column headings.
    """
    return _read(config, _MEANINGS_FILE).get(_build_key(council, known_by))


def save_file_meaning(config: Config, council: Council, known_by: str, meant: str) -> None:
    """Store the layout that a user chose for an ambiguous bank statement, to reuse it for that bank's next file.

    known_by: identifies the files of that bank by their column headings.
    meant: the chosen layout (`Reading.layout_text`).
    """
    _write(config, _MEANINGS_FILE, {_build_key(council, known_by): meant}, _MAX_MEANINGS)


def load_payers(config: Config, council: Council, names: Iterable[str]) -> Mapping[str, str]:
    """Map payers' `names` from a bank statement to the account to which each one's last payment was booked.

    This covers only payers whose names are kept out of the council's accounts, and so are stored on this computer
    alone. Other names are left out of the result.
    """
    found = _read(config, _PAYERS_FILE)
    return {name: found[key] for name in names if (key := _build_key(council, name)) in found}


def save_payers(config: Config, council: Council, accounts: Mapping[str, str]) -> None:
    """Remember to which of the council's accounts each payer's bank transfers are booked, for the next bank statement.

    This is stored on this computer only, since these payers' names have to stay out of the council's accounts.

    accounts: a payer's name in the bank statement -> the name of the account that they pay for.
    """
    if accounts:
        _write(
            config,
            _PAYERS_FILE,
            {_build_key(council, name): account for name, account in accounts.items()},
            _MAX_PAYERS,
        )


def _build_key(council: Council, known_by: str) -> str:
    return f"{format_operation_id(council.id)} {sha256(known_by.encode()).hexdigest()[:32]}"


def _write(config: Config, file: str, said: Mapping[str, str], most: int) -> None:
    found = _read(config, file)
    if any(found.get(key) != one for key, one in said.items()):
        kept = {**{key: one for key, one in found.items() if key not in said}, **said}
        private_files.write(config.home / file, json.dumps(dict([*kept.items()][-most:])).encode())


def _read(config: Config, file: str) -> dict[str, str]:
    """Return the saved answers about bank statements in a JSON file of the node's data folder.

    If that file is missing or damaged, the result is empty, and people are asked again.

    file: `banks.json` for the layout of each bank's statements, or `payers.json` for the account of each payer.
    """
    try:
        found = json.loads(private_files.read(config.home / file))
    except (FileNotFoundError, ValueError):
        return {}
    return {str(key): str(said) for key, said in found.items()} if isinstance(found, dict) else {}
