"""`moot year ask` and `moot year settle`: request what was pledged, and say what a payment was for."""

import click

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_operation
from folkmoot.features.accounts.entries_command import sign_entry
from folkmoot.features.accounts.schemas import EntryDraft
from folkmoot.features.till.count_question_command import check_treasurer
from folkmoot.features.till.decision_command import DECISION_KINDS, household_option, list_contributions, round_option
from folkmoot.features.till.decision_messages import describe_contribution
from folkmoot.features.till.schemas import ContributionAnswer
from folkmoot.features.year.schemas import LoosePayment, NewEntriesAnswer, UnsettledAnswer


def _sign_drafts(signer: Signer, path: str, **query: str | int | None) -> list[str]:
    check_treasurer(signer)
    ids = []
    for draft in signer.client.get(f"{signer.path}/year/{path}", list[EntryDraft], **query):
        ids.append(sign_entry(signer, draft))
    return ids


@click.command("ask", short_help="Ask members for what they promised in a pledge round.")
@click.argument("title")
@click.option(
    "--months",
    type=click.Choice(["1", "12"]),
    help="Ask monthly instead of once, for amounts that were promised for this many months.",
)
@click.option("--unit", metavar="CURRENCY", help="The currency, such as EUR.  [default: the usual one]")
@click.option(
    "--need",
    type=click.IntRange(1),
    metavar="NUMBER",
    help="If the round asked for several things, which one is money, counting from 1.",
)
@signs_in_council
def ask(caller: CommandContext, title: str, months: str | None, unit: str | None, need: int | None) -> None:
    """Ask members for what they promised in a pledge round.

    Arguments:
        TITLE: The round's title.

    JSON: the NewEntriesAnswer.
    """
    signer = unlock_signer(caller, members_only=True)
    ballot = pick_operation(signer.client, title, signer.council.council, ("ballot.open",)).id
    entries = _sign_drafts(signer, f"ask/{ballot}", months=months, unit=unit and unit.upper(), need=need)
    caller.print_answer(NewEntriesAnswer(entries), "Recorded. To see what has been received: moot till decisions")


@click.command("settle", short_help="Assign a payment to a contribution or a decision.")
@click.argument("entry", required=False)
@household_option
@round_option
@click.option("--decision", metavar="TITLE", help="The proposal or vote that approved a payment from the fund.")
@signs_in_council
def settle(
    caller: CommandContext, entry: str | None, household: str | None, ballot: str | None, decision: str | None
) -> None:
    """Assign a recorded payment to a contribution or a decision.

    Folkmoot records the payment again, and undoes the original entry. Without ENTRY, the command lists the
    contributions that are due, and the payments that may settle them.

    Arguments:
        ENTRY: The first characters of the payment's id.

    JSON:
    One NewEntriesAnswer object. Without ENTRY, one UnsettledAnswer object.
    """
    if (entry and bool(household) == bool(decision)) or (decision and (ballot or not entry)):
        raise click.UsageError("Name an ENTRY, and either --household or --decision.")
    signer = unlock_signer(caller, members_only=True, about=entry)
    due = list_contributions(signer, household, ballot)
    if entry is None:
        return _print_open(caller, due, signer.client.get(f"{signer.path}/year/loose", list[LoosePayment]))
    id = pick_operation(signer.client, entry, signer.council.council, ("book.entry",)).id
    on = pick_operation(signer.client, decision, signer.council.council, DECISION_KINDS).id if decision else due[0].on
    entries = _sign_drafts(signer, f"assign/{id}", on=on, household=None if decision else due[0].household)
    return caller.print_answer(NewEntriesAnswer(entries), "Recorded. To see the totals: moot till decisions")


def _print_open(caller: CommandContext, due: list[ContributionAnswer], payments: list[LoosePayment]) -> None:
    if caller.as_json:
        return print_json(UnsettledAnswer(due, payments))
    language = terminal_language()
    for line in [describe_contribution(one, language) for one in due] or ["No contribution is due."]:
        print_lines(clean_text(line))
    if payments:
        print_lines("If one of these payments was a contribution: moot year settle ENTRY --household NAME")
    for one in payments:
        words = f"{language.money(one.amount, one.unit)}  {one.author}  {one_line(one.text or '', 60)}"
        print_lines(f"  {short_id(one.entry)}  {one.day}  {clean_text(words)}".rstrip())
    return None
