"""Tell the people at this computer how they can answer a ballot: with a vote, or at home in their own council."""

from node.api.schemas.ballots import BallotAnswer
from node.api.schemas.pending import TurnAnswer
from node.cli.actions.ballots.ballots import BallotHints, format_vote_command
from node.cli.actions.federation.asked import find_asked
from node.cli.actions.federation.endorsement_output import describe_answer_command
from node.cli.actions.output import list_home_people, list_own_voters
from node.cli.actions.pending_items import list_relevant_councils, suggest_command
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import one_line, short_id
from node.cli.terminal.selection import council_argument
from node.client import Client


def build_ballot_hints(caller: CommandContext, client: Client, answer: BallotAnswer) -> BallotHints:
    """Return what to suggest below a ballot. A computer without keys gets what any voter would type."""
    if not answer.takes_votes or answer.drawn:
        return BallotHints()
    if answer.endorsement is not None:
        return BallotHints(describe_answer_command(answer.endorsement))
    voters = list_own_voters(caller, client, answer) if list_home_people(caller) else answer.votes
    if any(one.can_vote for one in voters):
        return BallotHints(f"To vote: {format_vote_command(answer)}", is_voter=True)
    if voters:
        return BallotHints(is_voter=True)
    return BallotHints(describe_answer_at_home(caller, client, answer.ballot))


def describe_answer_at_home(caller: CommandContext, client: Client, query: str) -> str | None:
    """Say how the user answers an open question of a council above hers. None if `query` names no such question."""
    for line, members, _ in list_relevant_councils(client, list_home_people(caller)):
        item = find_asked(client, line.council, query) if members else None
        if item is None or not item.open:
            continue
        path, option = f"/v1/councils/{line.council}/turns", f"-c {council_argument(client, line.council)}"
        turns = (turn for member in members for turn in client.get(path, list[TurnAnswer], membership=member))
        if turn := next((one for one in turns if one.id == item.id and "answer" in one.can), None):
            return f"To answer as a member of {one_line(line.name)}: {suggest_command(turn)} {option}"
        return f"To see it as a member of {one_line(line.name)}: moot show {short_id(item.id)} {option}"
    return None
