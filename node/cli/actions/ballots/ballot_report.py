"""Print everything about one ballot, as `moot ballot show` and `moot show` do."""

from node.api.schemas.ballots import BallotAnswer
from node.cli.actions.ballots.answer_hints import build_ballot_hints
from node.cli.actions.ballots.ballots import fetch_ballot_changes, show_ballot, show_ballot_comments
from node.cli.actions.output import get_voter_reader
from node.cli.actions.wait_for_effect import describe_offline_tellers, is_counting_stopped
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import print_lines
from node.client import Client


def show_ballot_report(caller: CommandContext, client: Client, answer: BallotAnswer, details: bool) -> None:
    """Print a ballot with its comments, and the tellers for which it waits."""
    path = f"/v1/councils/{answer.council}"
    show_ballot(
        answer,
        get_voter_reader(caller, client, answer),
        build_ballot_hints(caller, client, answer),
        details,
        off=answer.state == "closed" and is_counting_stopped(client, path),
        changes=fetch_ballot_changes(client, answer),
    )
    show_ballot_comments(client, answer)
    if answer.state in ("waiting", "closed") and (hint := describe_offline_tellers(client, path)):
        print_lines(hint)
