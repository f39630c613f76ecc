"""The options that say when cash moved, and the question whether that was before a count of the cash box."""

from datetime import datetime

import click

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, now_ms, print_notes
from folkmoot.cli.terminal.prompts import ask
from folkmoot.errors import Refused
from folkmoot.features.accounts.entries_command import sign_entry
from folkmoot.features.accounts.schemas import CountQuestion, EntryDraft
from folkmoot.features.till.schemas import TillAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT


def _read_day(_context: click.Context, _option: click.Parameter, typed: datetime | None) -> str:
    latest = today(now_ms())
    if typed is not None and typed.date() > latest:
        raise click.BadParameter("Choose today or an earlier day.")
    return (latest if typed is None else typed.date()).isoformat()


day_option = click.option(
    "--day",
    metavar="DAY",
    type=click.DateTime(["%Y-%m-%d"]),
    callback=_read_day,
    help="The day on which this happened, such as 2027-05-03.  [default: today]",
)
count_option = click.option(
    "--before-count/--after-count",
    "is_before",
    default=None,
    help="For treasurers: whether the cash moved, or the mistake was made, before the cash box was counted. If so, the box stays as it was counted.  [default: ask]",
)


def check_treasurer(signer: Signer) -> None:
    """Raise `Refused` unless the signer is a treasurer."""
    me = signer.me.membership
    if all(one.membership != me for one in signer.client.get(f"{signer.path}/till/{me}", TillAnswer, most=0).keepers):
        raise Refused("year-treasurer", "Only a treasurer can do this. To see who that is: moot till list")


def ask_about_count(signer: Signer, is_before: bool | None, **cash: str | int) -> bool | None:
    """Return whether cash moved before a count, or None if there is no question. Call this before signing.

    is_before: the value of `count_option`.
    cash: the parameters of the route `/year/counted`.
    """
    if is_before is not None:
        if is_before:
            check_treasurer(signer)
        return is_before
    questions = signer.client.get(
        f"{signer.path}/year/counted", list[CountQuestion], member=signer.me.membership, **cash
    )
    if not questions:
        return None
    return answer_question(signer, questions[0], "--before-count", "--after-count")


def answer_question(signer: Signer, question: CountQuestion, yes: str, no: str) -> bool:
    """Ask a person. Refuse a script if a yes is likely, and otherwise take no for its answer, with a warning.

    yes, no: the options that give these answers.
    """
    words = clean_text(question.words)
    if signer.asks:
        return bool(ask(f"{words} (y/n)", type=bool))
    if question.likely:
        raise Refused("till-counted", f"{words} If so, add {yes}. If not, add {no}.")
    print_notes(f"Warning: {words} Without {yes} or {no}, the answer is no.")
    return False


def sign_offsets(signer: Signer, entry: str, is_before: bool | None) -> None:
    """Sign what the result of `ask_about_count` calls for, after the entry, its confirmation or its reversal."""
    if is_before is None:
        return
    for draft in signer.client.get(f"{signer.path}/year/offsets/{entry}", list[EntryDraft], before=is_before):
        sign_entry(signer, draft)
        print_notes("The count's difference is corrected, so the cash box stays as it was counted.")


def sign_count(signer: Signer, day: str, unit: str, difference: int) -> str:
    """Sign how much more a count found than is recorded, and return the entry's id. Later counts keep their amounts."""
    from folkmoot.features.accounts.common_fund import COUNT_HEADING, TILL, make_entry_lines

    lines = make_entry_lines((COMMON_ACCOUNT, b""), (PLACE_ACCOUNT, TILL), difference)
    entry = signer.sign("book.entry", day=day, unit=unit, lines=lines, heading=COUNT_HEADING)
    sign_offsets(signer, entry, is_before=True)
    return entry
