"""`moot ballot`: open a ballot, vote in it, and show its result."""

import sys
from typing import Any

import click

from folkmoot.cli.actions.ballots.ballot_output import show_ballots
from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_report import show_ballot_report
from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.ballots.ballot_subject import filter_supports
from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.ballots.ballot_withdrawal import wait_for_withdrawal, withdraw_ballot
from folkmoot.cli.actions.discussion.proposals import check_not_withdrawn, describe_vote_start
from folkmoot.cli.actions.federation.tier_listing import select_votes_above
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import is_counting_stopped, wait_until
from folkmoot.cli.commands.subcommands._ballot_cast import cast
from folkmoot.cli.commands.subcommands._ballot_open import open_
from folkmoot.cli.commands.subcommands._ballot_votes import votes
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import (
    CommandContext,
    details_option,
    json_option,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.selection import (
    BALLOT_KINDS,
    PROPOSAL_KINDS,
    council_option,
    pick_council,
    pick_operation,
    wait_options,
)
from folkmoot.views.messages.ballots.ballot_status import is_running
from folkmoot.views.schemas import CharterAnswer, ProposalAnswer, Resolved
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine, SupportAnswer
from folkmoot.views.schemas.mandates import StandAnswer


@click.group("ballot", short_help="Start a vote, take part in it, and see its result.")
def command() -> None:
    """Start a vote, take part in it, and see its result.

    A vote (or ballot) asks the members a question, and ends at a set time.
    """


command.add_command(open_)
command.add_command(cast)
command.add_command(votes)


@command.command("list")
@click.option("--all", "everything", is_flag=True, help="Also show votes that have ended.")
@in_council
def list_(caller: CommandContext, everything: bool) -> None:
    """List the open votes, starting with the one that ends first.

    If your council belongs to a federation, the list ends with the votes that are in progress there.

    JSON:
        ballots: Your council's votes, as a list of BallotLine objects.
        above: The votes of federations, as a list of StandAnswer objects.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    ballots = [
        ballot
        for ballot in client.get(f"/v1/councils/{line.council}/ballots", list[BallotLine])
        if everything or is_running(ballot, now_ms())
    ]
    # Also list the ballots of parent councils in which this council votes through its delegate.
    since = 0 if everything else now_ms()
    stands = [
        vote
        for vote in client.get(f"/v1/councils/{line.council}/stands", list[StandAnswer], since=since)
        if everything or is_running(vote.ballot, now_ms())
    ]
    parent_votes = [vote for vote in stands if vote.council == line.council]
    if caller.as_json:
        return print_json({"ballots": ballots, "above": parent_votes})
    if sys.stdout.isatty():
        parent_votes = list(select_votes_above(client, line.council, stands))
        listed = {vote.ballot.ballot for vote in parent_votes}
        ballots = [ballot for ballot in ballots if ballot.question_id not in listed]
    if not ballots and not parent_votes:
        print_lines("There have been no votes yet." if everything else "No votes are open.")
    has_uncounted = any(ballot.is_due for ballot in ballots)
    show_ballots(
        ballots,
        off=has_uncounted and is_counting_stopped(client, f"/v1/councils/{line.council}"),
        parents=[(vote.ballot, vote.parent_name) for vote in parent_votes],
    )


@command.command("show", short_help="Show a vote, with its answers and its result.")
@click.argument("ballot", required=False)
@click.option(
    "--wait",
    "until",
    type=click.Choice(("here", "accepted", "certified", "final"), case_sensitive=False),
    help="Wait until the vote reaches the stage that you name. The stage 'here' means that this computer has received the question. 'accepted' means that members can vote. 'certified' means that the answers have been counted. 'final' means that the result has taken effect, and can no longer change.",
)
@click.option(
    "--seconds",
    type=click.FloatRange(min=0, min_open=True),
    metavar="N",
    help="Limit --wait to N seconds. If the time runs out, the exit code is 1.",
)
@details_option
@in_council
def show(caller: CommandContext, ballot: str | None, until: str | None, seconds: float | None, details: bool) -> None:
    """Show a vote, with its answers and its result.

    While the vote is open, you see which answers the counting computer has received. After the vote has ended, you see
    which answers were counted. The comments on the vote come last.

    Arguments:
        BALLOT: The title of the vote, or the first characters of its id. If only one vote is open, you can leave this
            out.

    JSON: the BallotAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council, ballot)
    if until is not None and ballot is not None:
        _wait_for_arrival(client, line.council, ballot, seconds)
    id_text = pick_ballot(client, line.council, ballot, prefer_open=True)
    answer = wait_for_ballot(client, f"/v1/councils/{line.council}", id_text, until, seconds)
    if caller.as_json:
        print_json(answer)
    else:
        show_ballot_report(caller, client, answer, details)


def _wait_for_arrival(client: Any, council: str, ballot: str, seconds: float | None) -> None:
    """Wait until the ballot whose title or id is `ballot` has arrived at this node. Raise `Refused` after `seconds`."""

    def poll() -> bool | None:
        matches = client.get("/v1/resolve", list[Resolved], what=ballot, council=council, kind="ballot")
        return any(match.kind in BALLOT_KINDS for match in matches) or None

    wait_until(client, council, poll, seconds, "no vote with that name has arrived here yet")


@command.command("withdraw", short_help="Cancel a vote that was started by mistake.")
@click.argument("ballot")
@council_option
@wait_options("the vote has ended")
@signing_options
@json_option
@pass_command_context
def withdraw_(caller: CommandContext, ballot: str, wait: bool, seconds: float | None) -> None:
    """Cancel a vote that was started by mistake. The vote ends without a result.

    If you started the vote and no one else has answered yet, you do not need anyone's agreement. Otherwise, more than
    half of the eligible voters, or of the council's present members, must type this command. A drawing of lots always
    needs more than half of the members.

    Arguments:
        BALLOT: The title of the vote, or the first characters of its id.

    JSON: the BallotAnswer.
    """

    signer = unlock_signer(caller, about=ballot)
    id_text = pick_ballot(signer.client, signer.council.council, ballot, prefer_open=True)
    path = f"{signer.path}/ballots/{id_text}"
    withdraw_ballot(signer, signer.client.get(path, BallotAnswer))
    answer = wait_for_withdrawal(signer, id_text, seconds) if wait else signer.client.get(path, BallotAnswer)
    return caller.print_answer(
        answer, f"The vote {quoted_title(answer.title)}: {clean_text(answer.withdrawn or answer.words)}."
    )


@command.command("support")
@click.argument("proposal")
@signs_in_council
def support(caller: CommandContext, proposal: str) -> None:
    """Ask for a vote on a proposal.

    In some councils, a vote can start only after several members have asked for it. Once enough members have asked, any
    of them can start the vote with `moot ballot open`.

    Arguments:
        PROPOSAL: The title of the proposal, or the first characters of its id.

    JSON:
        proposal: The id of the proposal.
        supports: The requests so far, as a list of SupportAnswer objects.
        needed: How many members have to ask.
    """
    signer = unlock_signer(caller, about=proposal)
    picked = pick_operation(signer.client, proposal, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    answer = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    check_not_withdrawn(answer)
    path = f"{signer.path}/proposals/{answer.proposal}/supports"
    supports = signer.client.get(path, list[SupportAnswer])
    if all(entry.member.membership != signer.me.membership for entry in supports):
        signer.sign("ballot.support", proposal=answer.proposal)
        supports = signer.client.get(path, list[SupportAnswer])
    needed = signer.client.get(f"{signer.path}/charter", CharterAnswer).charter["ballots"]["supporters"]
    if caller.as_json:
        return print_json({"proposal": answer.proposal, "supports": supports, "needed": needed})
    title = one_line(answer.title or "")
    count = len(filter_supports(signer, supports))
    if not signer.me.has_vote:
        print_lines("You have no vote, so your support does not count.")
    print_lines(f"A vote on '{title}' has {count} of the {needed} supporters that the charter requires.")
    if count >= needed:
        begins = describe_vote_start(answer)
        when = "" if begins is None else f" from {begins}"
        print_lines(
            f"Any of them can open it{when}: moot ballot open QUESTION --proposal {short_id(answer.proposal)} --in 2d"
        )
