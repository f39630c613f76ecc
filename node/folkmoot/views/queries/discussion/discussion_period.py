"""The time from which a proposal can be put to a vote. The charter may require a period of discussion first."""

from folkmoot.engine.context import NodeContext
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.schemas import RipeAnswer
from folkmoot_protocol.council.council import Council


def build_discussion_end(local: NodeContext, council: Council, proposal: bytes) -> RipeAnswer:
    """Return when the tellers will accept a ballot on a proposal, as far as this node can know.

    Each teller counts from when it received the proposal, by its own clock. This node knows that time if it is the only
    teller, or if tellers have declined a ballot on the proposal because the discussion was not over. Otherwise it
    estimates it from when the proposal arrived here or was written, and `sure` in the result is false.
    """
    received_at = local.teller.received(proposal)
    period_ms = council.charter.durations.discussion * 1000
    if received_at is not None and len(council.head.tellers) == 1:
        return RipeAnswer(at=received_at + period_ms, sure=True)
    # Tellers that declined a ballot for this reason had the proposal by the time of that ballot.
    declined = [
        signed_at(local.service, council, ballot.id)
        for ballot in council.ballot_box.ballots.values()
        if "discussion" in ballot.declines.values()
        and council.discussion.proposal_of.get(ballot.adopts or b"", ballot.body.proposal) == proposal
    ]
    if declined:
        return RipeAnswer(at=min(declined) + period_ms, sure=True)
    written_at = council.discussion.proposals[proposal].ordered()[0].time
    return RipeAnswer(at=(written_at if received_at is None else received_at) + period_ms, sure=False)
