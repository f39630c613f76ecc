"""Print everything about one ballot, as `moot ballot show` and `moot show` do."""

from folkmoot.cli.actions.answer_hints import is_answer_offered, suggest_command, suggest_vote
from folkmoot.cli.actions.ballots.ballot_output import (
    BallotHints,
    fetch_ballot_changes,
    show_ballot,
    show_ballot_comments,
)
from folkmoot.cli.actions.ballots.proxy_reminders import remind_proxy
from folkmoot.cli.actions.federation.answer_standing import fetch_standing
from folkmoot.cli.actions.federation.asked import find_asked
from folkmoot.cli.actions.federation.endorsement_output import describe_answer_command, format_answer_time
from folkmoot.cli.actions.output import get_voter_reader, list_own_voters
from folkmoot.cli.actions.pending_items import list_relevant_councils
from folkmoot.cli.actions.wait_for_effect import describe_offline_tellers, is_counting_stopped
from folkmoot.cli.terminal.context import CommandContext, list_home_people
from folkmoot.cli.terminal.formatting import one_line, print_lines, short_id
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.client import Client
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.pending import TurnAnswer


def show_ballot_report(caller: CommandContext, client: Client, answer: BallotAnswer, details: bool) -> None:
    """Print a ballot with its comments, and the tellers for which it waits."""
    path = f"/v1/councils/{answer.council}"
    show_ballot(
        answer,
        get_voter_reader(caller, client, answer),
        _build_hints(caller, client, answer),
        details,
        off=answer.is_due and is_counting_stopped(client, path),
        changes=fetch_ballot_changes(client, answer),
    )
    if answer.takes_votes:
        for voter in list_own_voters(caller, client, answer):
            if voter.voter.membership is not None:
                remind_proxy(client, answer, voter.voter.membership)
    show_ballot_comments(client, answer)
    if (answer.state == "waiting" or answer.is_due) and (hint := describe_offline_tellers(client, path)):
        print_lines(hint)


def _build_hints(caller: CommandContext, client: Client, answer: BallotAnswer) -> BallotHints:
    """Return what to suggest below a ballot. A computer without keys gets what any voter would type."""
    if not answer.takes_votes or answer.drawn:
        return BallotHints()
    if answer.endorsement is not None:
        return BallotHints(describe_answer_command(answer.endorsement) if is_answer_offered(answer.ballot) else None)
    voters = list_own_voters(caller, client, answer) if list_home_people(caller) else answer.votes
    if any(one.can_vote for one in voters):
        return BallotHints(f"To vote: {suggest_vote(answer)}", is_voter=True)
    if voters:
        return BallotHints(is_voter=True)
    return BallotHints(describe_answer_at_home(caller, client, answer.ballot))


def describe_answer_at_home(caller: CommandContext, client: Client, query: str) -> str | None:
    """Say how the user answers or reads a question of a council above hers. None if `query` names no such question."""
    for line, members, _ in list_relevant_councils(client, list_home_people(caller)):
        item = find_asked(client, line.council, query) if members else None
        if item is None:
            continue
        path = f"/v1/councils/{line.council}/turns"
        option = f" -c {council_argument(client, line.council)}"
        turns = (turn for member in members for turn in client.get(path, list[TurnAnswer], membership=member))
        if turn := next((one for one in turns if one.id == item.id and "answer" in one.can), None):
            time = format_answer_time(item.answer_time) if item.route and item.answer_time else ""
            return f"To answer as a member of {one_line(line.name)}{time}: {suggest_command(turn, option)}"
        hint = f"To see it as a member of {one_line(line.name)}: moot show {short_id(item.id)}{option}"
        if not item.open:
            return f"It is not open for answers. {hint}"
        standing = fetch_standing(client, line.council, item.id, min(members)) if item.route else None
        if item.binds is None and standing is not None:
            return f"{one_line(standing.summary, 600)} {hint}"
        if item.binds is None and item.reported_by is None:
            return f"Your time to answer is over, or your commune has not been asked. {hint}"
        return hint
    return None
