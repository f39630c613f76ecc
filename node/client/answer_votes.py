"""Sign the votes that go with a member's answer to a question from above."""

from node.api.schemas.ballot_drafts import AnswerVotes, AnswerVotesAsked
from node.api.schemas.votes import CastAsked, CastDraft
from node.client.ballots import sign_ballot
from node.client.signer import MemberSigner, cast_vote
from protocol.council.operations.seats import Instruct
from protocol.ids import format_operation_id


def plan_votes(signer: MemberSigner, effect: Instruct) -> AnswerVotes:
    """Ask the node which ballots to open and to vote in for the answer in `effect`."""
    asked = AnswerVotesAsked(signer.me.membership, effect.split[0][2])
    path = f"{signer.path}/endorsements/{format_operation_id(effect.ballot)}/votes"
    return signer.client.post(path, asked, AnswerVotes)


def sign_votes(signer: MemberSigner, plan: AnswerVotes, answer: str) -> list[str]:
    """Sign and submit a plan, and return the ids of the ballots. Raise `Refused` first if a vote would not count."""
    asked = CastAsked(signer.me.membership, answer)
    drafts = {id: signer.client.post(f"{signer.path}/ballots/{id}/draft", asked, CastDraft) for id in plan.ballots}
    if plan.opening is not None:
        id = sign_ballot(signer, plan.opening)
        # The node cannot draft this vote in a dry run, in which it never sees the ballot.
        drafts[id] = CastDraft(revision=0, replaces=None, needs=[id], hidden=False, tellers=[], secret=None)
    for id, draft in drafts.items():
        cast_vote(signer, id, draft, answer, None)
    return list(drafts)
