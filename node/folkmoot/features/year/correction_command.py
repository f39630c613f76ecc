"""`moot year undo`: cancel a wrong entry about money that is already in the balances, by recording its reversal."""

from typing import Final

import click

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import now_ms, pluralize, print_json, print_lines, print_notes
from folkmoot.cli.terminal.selection import pick_operation
from folkmoot.errors import Refused
from folkmoot.features.accounts.entries_command import sign_entries
from folkmoot.features.accounts.schemas import ClosingAnswer
from folkmoot.features.till.count_question_command import ask_about_count, check_treasurer, count_option, sign_offsets
from folkmoot.features.year.schemas import UndoAnswer
from folkmoot.formats.parsing.dates import today

_WAITS: Final = "The correction is recorded, but someone else still has to confirm it."
_LINKED: Final = "What a bank import had tied to this entry is undone too. Import that statement again."


def sign_reversal(signer: Signer, entry: str, is_before: bool | None = None) -> str:
    """Undo an accounting entry, with those that a bank import has tied to it, and return the id of its reversal.

    is_before: whether the entry was already wrong when the cash was counted, or None to ask if that matters.
    """
    original = _fetch_reversal(signer, entry)
    if is_before and original.undone is not None and original.waits_for is None:
        # The answer comes late, or the command was interrupted before its offset.
        check_treasurer(signer)
        sign_offsets(signer, original.undone, is_before)
        return original.undone
    if original.undoes is None and (original.undone is None or original.waits_for is not None):
        is_before = ask_about_count(signer, is_before, entry=entry, undo=True)
    for other in original.linked:
        _sign_one_reversal(signer, _fetch_reversal(signer, other))
    reversal = _sign_one_reversal(signer, original)
    sign_offsets(signer, reversal, is_before)
    print_notes([_LINKED] if original.reimport else [])
    return reversal


def _fetch_reversal(signer: Signer, entry: str) -> UndoAnswer:
    return signer.client.get(f"{signer.path}/year/undo/{entry}", UndoAnswer)


def _sign_one_reversal(signer: Signer, original: UndoAnswer) -> str:
    """Sign the reversal of an accounting entry, or confirm the one that waits for the signer, and return its id."""
    if original.undone is not None and original.waits_for is not None:
        if signer.me.membership not in original.waits_for:
            raise Refused("year-undone", _WAITS)
        _reject_surplus(signer, original)
        sign_entries(signer, [original.undone], no=False)
        return original.undone
    if original.undone is not None:
        raise Refused("year-undone", "This entry has already been undone. Now record the right details.")
    if original.undoes is not None:
        raise Refused(
            "year-undone",
            "This entry undid another one, and cannot be undone itself. If the other one was right after all, record it again.",
        )
    _reject_surplus(signer, original)
    lines = [(kind, bytes.fromhex(name), amount) for kind, name, amount in original.lines]
    return signer.sign(
        "book.entry", day=today(now_ms()).isoformat(), unit=original.unit, lines=lines, on=original.entry
    )


def _reject_surplus(signer: Signer, original: UndoAnswer) -> None:
    if entries := [id for id, asked in original.surplus.items() if signer.me.membership in asked]:
        sign_entries(signer, entries, no=True)


def _is_undone(signer: Signer, entry: str) -> bool:
    answer = _fetch_reversal(signer, entry)
    return answer.undone is not None and answer.waits_for is None


@click.command("undo", short_help="Undo an incorrect entry.")
@click.argument("entry", required=False)
@click.option(
    "--twice",
    is_flag=True,
    help="If two people have recorded the same payments, use this option instead of ENTRY to undo the extra copies.",
)
@count_option
@signs_in_council
def undo(caller: CommandContext, entry: str | None, twice: bool, is_before: bool | None) -> None:
    """Undo an incorrect entry in the accounts.

    Folkmoot adds a second entry, dated today, that reverses the incorrect one. Neither entry appears in the report.

    Afterwards, record the payment correctly. If the payment came from a bank statement, import that statement again.

    Arguments:
        ENTRY: The first characters of the incorrect entry's id.

    JSON:
        entry: The id of the new entry that reverses the incorrect one.
    With --twice, the only field is:
        entries: The ids of the new entries that cancel the duplicates.
    """
    if twice == (entry is not None):
        raise click.UsageError("Name the wrong entry, or use --twice to undo all duplicates.")
    if entry is None:
        signer = unlock_signer(caller, members_only=True)
        duplicates = signer.client.get(f"{signer.path}/year/closing", ClosingAnswer).twice
        # Undoing one duplicate can undo another that is tied to it.
        reversals = [sign_reversal(signer, one, is_before) for one in duplicates if not _is_undone(signer, one)]
        if caller.as_json:
            return print_json({"entries": reversals})
        if not all(_is_undone(signer, duplicate) for duplicate in duplicates):
            return print_lines(_WAITS)
        return print_lines(
            f"{pluralize(len(reversals), 'duplicate')} undone." if reversals else "There are no duplicates."
        )
    signer = unlock_signer(caller, members_only=True, about=entry)
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry",))
    reversal = sign_reversal(signer, picked.id, is_before)
    if not _is_undone(signer, picked.id):
        return caller.print_answer({"entry": reversal}, _WAITS)
    return caller.print_answer({"entry": reversal}, "Undone. Now record the right details.")
