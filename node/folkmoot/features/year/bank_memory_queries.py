"""Remember users' answers about bank statement files, on this computer only.

This covers how each bank's files are parsed, the numbers of bank accounts, and the accounts of payers whose names are
kept out of the council's books.
"""

import json
from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from typing import Final

import msgspec

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.import_answers import BANKS_FILE, MAX_ANSWERS, PAYERS_FILE
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.schemas import BankLineAnswer
from folkmoot.features.year.bank_numbers_queries import KnownNumber
from folkmoot.support import private_files
from folkmoot.support.text_decoding import find_other_reading, split_encodings
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT, Account
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

_NUMBERS: Final = "account numbers"
_CLOSINGS: Final = "closing balances"
"""These have a key of their own, since 0.7.0 would drop all numbers if one of them had a balance."""


def load_file_meaning(config: Config, council: Council, signature: str) -> str | None:
    """Return the layout that a user chose earlier for a bank's ambiguous statement files, or None if there is none.

    signature: identifies the files of that bank by their column headings.
    """
    return _load_answers(config, BANKS_FILE).get(_build_key(council, signature))


def save_file_meaning(config: Config, council: Council, signature: str, layout: str) -> None:
    """Store the layout that a user chose for an ambiguous bank statement, to reuse it for that bank's next file.

    signature: identifies the files of that bank by their column headings.
    layout: the chosen layout (`TableInterpretation.layout_text`).
    """
    _save_answers(config, BANKS_FILE, {_build_key(council, signature): layout})


def load_encoding(config: Config, council: Council, place: str) -> str | None:
    """Return the text encoding that a user chose for the files of the bank account `place`, or None."""
    return _load_answers(config, BANKS_FILE).get(_build_encoding_key(council, place)) or None


def save_encoding(config: Config, council: Council, place: str, encoding: str) -> None:
    """Remember the text encoding of a bank account's files.

    A choice can name several encodings, in which a file read alike. Those that an earlier choice ruled out stay out.
    """
    names = split_encodings(encoding)
    earlier = (load_encoding(config, council, place) or "").split(",")
    remaining = [name for name in names if name in earlier] or names
    _save_answers(config, BANKS_FILE, {_build_encoding_key(council, place): ",".join(remaining)})


def forget_encoding(config: Config, council: Council, place: str) -> None:
    """Forget the text encoding of a bank account's files, so that the next one asks again."""
    if load_encoding(config, council, place) is not None:
        _save_answers(config, BANKS_FILE, {_build_encoding_key(council, place): ""})


def has_misread_letters(service: CouncilSource, council: Council, lines: Iterable[BankLineAnswer]) -> bool:
    """Return whether a new line has the payer or the purpose of a recorded one, but read in another encoding."""
    new = {text for line in lines if line.entry is None for text in (line.who, line.text) if not text.isascii()}
    if not new:
        return False
    corrected = list_corrected_entries(council)
    recorded = set[str]()
    for entry in council.book.entries():
        if entry.body.mark is not None and entry.id not in corrected and council.book.counts(entry.id):
            text = attachment_text(service, council, entry.id, entry.body.text) or ""
            recorded.update(text.splitlines())
    return find_other_reading(new, recorded) is not None


def _build_encoding_key(council: Council, place: str) -> str:
    return _build_key(council, f"encoding of {Account.of(PLACE_ACCOUNT, place.encode()).name.hex()}")


def load_numbers(config: Config, council: Council) -> list[KnownNumber]:
    """Return the numbers and closing balances that this computer knows for the council's bank accounts.

    Empty if they are damaged.
    """
    saved = _load_answers(config, BANKS_FILE)
    lists = [saved.get(_build_key(council, name), "[]") for name in (_NUMBERS, _CLOSINGS)]
    try:
        return [one for text in lists for one in msgspec.json.decode(text, type=list[KnownNumber])]
    except msgspec.DecodeError:
        return []


def save_numbers(config: Config, council: Council, numbers: Sequence[KnownNumber]) -> None:
    """Replace the numbers and closing balances of the council's bank accounts."""
    lists = {
        _NUMBERS: [(one.place, one.number, one.entry) for one in numbers if one.number],
        _CLOSINGS: [one for one in numbers if not one.number],
    }
    saved = {_build_key(council, name): msgspec.json.encode(items).decode() for name, items in lists.items()}
    _save_answers(config, BANKS_FILE, saved)


def load_payers(config: Config, council: Council, names: Iterable[str]) -> Mapping[str, str]:
    """Map payers' `names` from a bank statement to the account to which each one's last payment was booked.

    This covers only payers whose names are kept out of the council's accounts, and so are stored on this computer
    alone. Other names are left out of the result.
    """
    saved = _load_answers(config, PAYERS_FILE)
    return {name: saved[key] for name in names if (key := _build_key(council, name)) in saved}


def save_payers(config: Config, council: Council, accounts: Mapping[str, str]) -> None:
    """Remember to which of the council's accounts each payer's bank transfers are booked, for the next bank statement.

    This is stored on this computer only, since these payers' names have to stay out of the council's accounts.

    accounts: a payer's name in the bank statement -> the name of the account that they pay for.
    """
    if accounts:
        _save_answers(config, PAYERS_FILE, {_build_key(council, name): account for name, account in accounts.items()})


def _build_key(council: Council, identifier: str) -> str:
    return f"{format_operation_id(council.id)} {sha256(identifier.encode()).hexdigest()[:32]}"


def _save_answers(config: Config, file: str, updates: Mapping[str, str]) -> None:
    saved = _load_answers(config, file)
    if any(saved.get(key) != value for key, value in updates.items()):
        merged = {**{key: value for key, value in saved.items() if key not in updates}, **updates}
        private_files.write(config.home / file, json.dumps(dict([*merged.items()][-MAX_ANSWERS[file] :])).encode())


def _load_answers(config: Config, file: str) -> dict[str, str]:
    """Return the saved answers about bank statements in a JSON file of the node's data folder.

    If that file is missing or damaged, the result is empty, and people are asked again.

    file: `banks.json` for the layout and encoding of statements, or `payers.json` for the account of each payer.
    """
    try:
        saved = json.loads(private_files.read(config.home / file))
    except (FileNotFoundError, ValueError):
        return {}
    return {str(key): str(value) for key, value in saved.items()} if isinstance(saved, dict) else {}
