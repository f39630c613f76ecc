"""The proposals that members made from talks.

Such a proposal builds directly on the talk, and its author names it in a comment there. Building on the talk is not
enough, since whatever is signed right after a talk does so too.
"""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.queries.cache import cached_by_proposals_and_ballots
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.ids import format_operation_id


def list_talk_proposals(service: CouncilSource, council: Council, talk: bytes) -> list[Proposal]:
    """List the proposals that were made from a talk and not withdrawn, the oldest first."""
    proposals = [council.discussion.proposals[id] for id in _index_by_talk(council).get(talk, ())]
    return [one for one in proposals if not council.withdrawn(one.id) and _is_announced(service, council, one, talk)]


def _is_announced(service: CouncilSource, council: Council, proposal: Proposal, talk: bytes) -> bool:
    """Return whether a comment on a talk, written by the author of a proposal, contains the proposal's id."""
    remarks = council.discussion.remarks
    name = format_operation_id(proposal.id)
    own = (id for id in council.discussion.thread.get(talk, ()) if remarks[id].author == proposal.author)
    return any(name in (comment_text(service, council, id) or "") for id in own)


@cached_by_proposals_and_ballots
def _index_by_talk(council: Council) -> dict[bytes, list[bytes]]:
    """Map the id of each talk to those of the proposals that build directly on it, the oldest first."""
    dag = council.dag
    index = dict[bytes, list[bytes]]()
    for id in council.discussion.proposals:
        for row in dag.deps(dag.rows[id]):
            if dag.ids[row] in council.talks.operations:
                index.setdefault(dag.ids[row], []).append(id)
    return {talk: sorted(ids, key=lambda id: (council.time_of(id), id)) for talk, ids in index.items()}
