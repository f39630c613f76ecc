"""Ask a person before she signs what may already be recorded. Warn a script on stderr afterwards."""

from collections.abc import Sequence
from typing import Final

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import name_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.formatting import clean_text, join_clean, one_line, print_notes, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.errors import Refused
from folkmoot.features.accounts.repeats_messages import SECOND_TIME_QUESTION, describe_earlier_entry, describe_remedy
from folkmoot.features.accounts.repeats_schemas import EarlierEntryAnswer, RepeatAnswer, TypedEntry
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.council.operations.accounts import Entry

TWICE_NOTE: Final = "This is here twice. If it only happened once, answer no."
"""For the member who has to confirm one of the two."""


def confirm_repeats(signer: Signer, bodies: Sequence[Entry], *, is_gift: bool = False) -> None:
    """Ask a person if any of these entries may already be recorded. Raise `Refused` if it only happened once."""
    if not is_typed_by_person():
        return
    typed = [
        TypedEntry(
            day=body.day,
            unit=body.unit,
            lines=[(kind, name.hex(), amount) for kind, name, amount in body.lines],
            heading=body.heading,
            on=None if body.on is None else body.on.hex(),
            gift=is_gift,
        )
        for body in bodies
    ]
    recorded = signer.client.post(f"{signer.path}/recorded/{signer.me.membership}", typed, list[EarlierEntryAnswer])
    if recorded:
        reader = terminal_reader(signer.me.membership)
        lines = [_describe_with_text(earlier, reader) for earlier in recorded]
        confirm(lines, SECOND_TIME_QUESTION, refusal="Nothing new was recorded.")
        get_consent().answered.add(SECOND_TIME_QUESTION)


def _describe_with_text(earlier: EarlierEntryAnswer, reader: Reader) -> str:
    text = f"'{one_line(earlier.text, 60)}'" if earlier.text else ""
    return join_clean(describe_earlier_entry(earlier, reader), text)


def warn_of_repeats(signer: Signer, *ids: str) -> None:
    """Print a warning, and the command that undoes it, for each of these entries or bills that repeats another."""
    if SECOND_TIME_QUESTION in get_consent().answered:
        return
    reader = terminal_reader(signer.me.membership)
    try:
        repeats = [one for id in ids for one in signer.client.get(f"{signer.path}/repeats/{id}", list[RepeatAnswer])]
    except Refused as refused:  # If the command failed now, people would type the entry again.
        print_notes(clean_text(f"Warning: this is recorded, but was not compared with earlier entries. {refused}"))
        return
    for repeat in repeats:
        print_notes(join_clean("Warning: this may be recorded twice.", _describe_with_text(repeat.earlier, reader)))
        if repeat.withdraw or repeat.reverse:
            print_notes(name_council(f"If it only happened once, undo your new entry: {_format_undo(repeat)}"))
        else:
            print_notes(describe_remedy(repeat, reader.language))


def _format_undo(repeat: RepeatAnswer) -> str:
    entry = short_id(repeat.entry)
    if repeat.book == "money":
        return f"moot money undo {entry}"
    if repeat.book == "hours":
        return f"moot hours undo {entry}" if repeat.reverse else f"moot hours no {entry}"
    return f"moot year undo {entry}" if repeat.reverse else f"moot till no {entry}"
