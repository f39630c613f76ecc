"""`moot year close`: propose the financial report for the time since the last one to the council.

Once the council adopts the report, the accounting entries that it covers can no longer be changed.
"""

from datetime import datetime

import click

from folkmoot.cli.actions.answer_hints import suggest_agreement
from folkmoot.cli.actions.duplicates import confirm_second_proposal
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, pluralize, print_json, print_lines
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import command_argument
from folkmoot.client.terms import fetch_own_key
from folkmoot.errors import Refused
from folkmoot.features.accounts.schemas import ClosingAnswer, MissingOpening, YearAnswer
from folkmoot.features.till.count_question_command import answer_question, check_treasurer, sign_count
from folkmoot.features.year.messages import format_proposal_text
from folkmoot.formats.parsing.dates import today
from folkmoot.support.white_space import collapse_spaces


@click.command("close", short_help="Close the books, by submitting the financial report for the council's approval.")
@click.argument("title")
@click.option(
    "--unit",
    metavar="CURRENCY",
    help="The currency with which the report begins, such as EUR. The report has all currencies of the accounts.",
)
@click.option(
    "--until",
    metavar="DAY",
    type=click.DateTime(["%Y-%m-%d"]),
    help="The report's last day, such as 2027-12-31. You need this option if there are entries from before and after the end of a year, or if your business year does not end in December.  [default: 31 December if the year has ended, or else today]",
)
@click.option(
    "--opening-cash/--no-opening-cash",
    default=None,
    help="For a first report: whether the cash that the first count found was there when the accounts begin.  [default: ask]",
)
@signs_in_council
def close(
    caller: CommandContext, title: str, unit: str | None, until: datetime | None, opening_cash: bool | None
) -> None:
    """Close the books, by submitting the financial report for the council's approval.

    The report covers everything up to its last day that earlier reports did not. After the report has been adopted, no
    one can change its totals. If you find a mistake later, you can still correct it with a new entry.

    Arguments:
        TITLE: A title for the report, such as "2027".

    JSON:
        proposal: The id of the proposal that contains the report.
        close: The id of the signed record that closes the accounts.
        entries: How many entries the report covers.
        until: The report's last day.
        attached: The key with which a script agrees to the closing, as in `moot assent ID --attached KEY`. Null if
            someone else has attached something too.
    """
    if not title.strip():
        raise Refused("title", "The report needs a title, such as 2027.")
    signer = unlock_signer(caller, members_only=True)
    confirm_second_proposal(signer, title)
    last_day = _choose_last_day(signer) if until is None else until.date().isoformat()
    _record_opening_cash(signer, last_day, opening_cash)
    closing = signer.client.get(f"{signer.path}/year/closing", ClosingAnswer, until=last_day)
    if until is not None and not closing.entries:
        raise Refused("year-empty", f"Nothing up to {last_day} is left to report. Check the day.")
    text = format_proposal_text(_fetch_reports(signer, closing, unit, last_day), terminal_language())
    dated = signer.sign("book.until", day=last_day)
    proposal = signer.sign("proposal.open", needs=[dated], title=collapse_spaces(title), text=text)
    close_id = signer.sign("book.close", on=proposal, balances=bytes.fromhex(closing.balances), after=closing.after)
    if signer.client.get(f"{signer.path}/year/closing", ClosingAnswer).balances != closing.balances:
        raise Refused(
            "year-meanwhile",
            "Someone recorded an entry at the same moment, so this report may not close the period. Propose it again.",
        )
    attached = fetch_own_key(signer, proposal)
    if caller.as_json:
        return print_json(
            {
                "proposal": proposal,
                "close": close_id,
                "entries": closing.entries,
                "until": last_day,
                "attached": attached,
            }
        )
    label = command_argument(signer.client, signer.council.council, proposal, collapse_spaces(title), "proposal")
    print_lines(
        f"You proposed the report '{one_line(title)}', with {pluralize(closing.entries, 'entry', 'entries')} up to {last_day}. Once it is adopted, its totals can no longer be changed."
    )
    if closing.later:
        print_lines(f"Left for the next report: {pluralize(closing.later, 'later entry', 'later entries')}.")
    print_lines(f"To agree: {suggest_agreement(proposal, clean_text(label), attached)}")
    return None


def _record_opening_cash(signer: Signer, last_day: str, answer: bool | None) -> None:
    """Ask about each opening balance that the cash box may lack, unless `answer` is given, and record it on a yes."""
    for opening in signer.client.get(f"{signer.path}/year/opening", list[MissingOpening], until=last_day):
        is_right = answer
        if is_right is None:
            is_right = answer_question(signer, opening.question, "--opening-cash", "--no-opening-cash")
        if is_right:
            check_treasurer(signer)
            sign_count(signer, opening.day, opening.unit, opening.amount)


def _fetch_reports(signer: Signer, closing: ClosingAnswer, unit: str | None, last_day: str) -> list[YearAnswer]:
    """Return the totals in every currency, since the closing makes all of them final. Those in `unit` come first."""
    units = dict.fromkeys([unit.upper(), *closing.units] if unit else closing.units)
    if not units:
        raise Refused("year-unit", "There is no money in the accounts yet.")
    return [signer.client.get(f"{signer.path}/year", YearAnswer, unit=code, until=last_day) for code in units]


def _choose_last_day(signer: Signer) -> str:
    """Return the end of a calendar year that has no report yet, or else today. Refuse if another day could be meant."""
    day = today(now_ms()).isoformat()
    year_end = signer.client.get(f"{signer.path}/year/closing", ClosingAnswer).year_end
    if year_end is None:
        return day
    # The count that found a missing opening balance can be a later entry, and the closing is refused without that.
    openings = signer.client.get(f"{signer.path}/year/opening", list[MissingOpening], until=year_end)
    is_counted_later = any(opening.question.day > year_end for opening in openings)
    later = is_counted_later or signer.client.get(f"{signer.path}/year/closing", ClosingAnswer, until=year_end).later
    # Any other end is a guess, since the previous report may have been one for half a year.
    if later or not year_end.endswith("-12-31"):
        raise Refused(
            "year-until",
            f"Without a last day, this report could mix two years. Name the day, such as --until {year_end}, or --until {day} for today.",
        )
    return year_end
