"""`moot till decisions`: show the money of decisions. Also finds the contribution that a payment settles."""

from typing import Final

import click

from folkmoot.cli.actions.signing import Signer, connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_council, pick_operation
from folkmoot.errors import Refused
from folkmoot.features.till.decision_messages import describe_decision_entry, describe_sums, describe_undecided
from folkmoot.features.till.schemas import ContributionAnswer, DecisionMoney, SpendingAnswer

DECISION_KINDS: Final = ("proposal.open", "proposal.amend", "ballot.open")

household_option = click.option("--household", metavar="NAME", help="The household whose contribution was paid.")
round_option = click.option("--round", "ballot", metavar="TITLE", help="The pledge round for which it was paid.")


def list_contributions(signer: Signer, household: str | None, ballot: str | None) -> list[ContributionAnswer]:
    """List the open contributions that match what was typed. Raise `Refused` if something was, and none does."""
    on = ballot and pick_operation(signer.client, ballot, signer.council.council, ("ballot.open",)).id
    matches = [
        one
        for one in signer.client.get(
            f"{signer.path}/contributions", list[ContributionAnswer], member=signer.me.membership
        )
        if on in (None, one.on) and (household is None or household.casefold() == one.household.casefold())
    ]
    if not matches and (household or ballot):
        raise Refused("till-contribution", "No such contribution is due. To see which are: moot year settle")
    return matches


@click.command("decisions", short_help="Show what decisions allocated, and what was paid.")
@click.argument("title", required=False)
@in_council
def decisions(caller: CommandContext, title: str | None) -> None:
    """Show what decisions allocated, and what was paid.

    For a pledge round, you see what was promised and received.

    Arguments:
        TITLE: A proposal or vote, to see its entries too.

    JSON: the SpendingAnswer.
    """
    client = connect_to_node(caller)
    language = terminal_language()
    council = pick_council(client, caller.council).council
    path = f"/v1/councils/{council}/spending"
    if title is None:
        answer = client.get(path, SpendingAnswer)
    else:
        id = pick_operation(client, title, council, DECISION_KINDS).id
        answer = SpendingAnswer([client.get(f"{path}/{id}", DecisionMoney)], [])
    if caller.as_json:
        return print_json(answer)
    lines = list[str]()
    for money in answer.decisions:
        lines += (f"{money.title}: {words}. {note}" for words, note in describe_sums(money, language))
        lines += (
            f"  {one.day}  {short_id(one.entry)}  {describe_decision_entry(one, language)}  {one_line(one.text or '', 60)}"
            for one in money.entries
        )
    lines += (describe_undecided(one.amount, one.unit, language) for one in answer.undecided)
    for line in lines or ["No payments are recorded."]:
        print_lines(clean_text(line).rstrip())
    return None
