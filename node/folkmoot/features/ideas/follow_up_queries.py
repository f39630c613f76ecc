"""The proposals and ballots that were made from an idea question, a question to which every member can add ideas.

Such an operation builds directly on both the question and one of its ideas. That never happens by chance: other
operations only build on the ends of the log, and a question that has an idea is no longer one of them.
"""

from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.ideas.queries import get_question
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.cache import cached_by_proposals_and_ballots
from folkmoot.views.queries.operations import find_title
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


class FollowUp(NamedTuple):
    """A proposal or a ballot that was made from the ideas that members suggested in answer to a question.

    title: None if it was erased or has not arrived.
    """

    id: str
    title: str | None
    is_ballot: bool


def list_follow_ups(service: CouncilSource, council: Council, ask: bytes) -> list[FollowUp]:
    """List the proposals and ballots that were made from the ideas that members suggested in answer to a question.

    The oldest comes first, and withdrawn ones are left out.

    ask: the question's id.
    """
    dag = council.dag
    ballots = council.ballot_box.ballots
    question = dag.rows[ask]
    ideas = {dag.rows[id] for id in get_question(council, ask).ideas}
    derived = [
        id for id in _index_by_dependency(council).get(question, ()) if not ideas.isdisjoint(dag.deps(dag.rows[id]))
    ]
    derived.sort(key=lambda id: (council.time_of(id), id))
    follow_ups: list[FollowUp] = []
    for id in derived:
        if id in ballots:
            is_listed = find_standing(service, council, ballots[id]).phase != "failed"
        else:
            is_listed = not council.withdrawn(id)
        if is_listed:
            follow_ups.append(FollowUp(format_operation_id(id), find_title(service, council, id), id in ballots))
    return follow_ups


@cached_by_proposals_and_ballots
def _index_by_dependency(council: Council) -> dict[int, list[bytes]]:
    """Map each operation's position in the log to the ids of the proposals and ballots that build directly on it."""
    dag = council.dag
    index = dict[int, list[bytes]]()
    for id in (*council.discussion.proposals, *council.ballot_box.ballots):
        for row in dag.deps(dag.rows[id]):
            index.setdefault(row, []).append(id)
    return index
