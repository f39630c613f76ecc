"""Sign the votes that go with a member's answer to a question from above."""

from folkmoot.client.ballots import sign_ballot
from folkmoot.client.motions import check_unattended, plan_motion, support
from folkmoot.client.signer import MemberSigner, cast_vote
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballot_drafts import AnswerVotes, AnswerVotesAsked, TierAnswerAsked, TierVotes
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def plan_votes(signer: MemberSigner, effect: Instruct) -> AnswerVotes:
    """Ask the node which ballots to open and to vote in for the answer in `effect`."""
    asked = AnswerVotesAsked(signer.me.membership, effect.split[0][2])
    path = f"{signer.path}/endorsements/{format_operation_id(effect.ballot)}/votes"
    return signer.client.post(path, asked, AnswerVotes)


def sign_votes(signer: MemberSigner, plan: AnswerVotes, answer: str, reason: str | None = None) -> dict[str, str]:
    """Sign and submit a plan, and return ballot id -> vote id. Raise `Refused` first if a vote would not count."""
    drafts = {id: _fetch_draft(signer, id, answer) for id in plan.ballots}
    if plan.opening is not None:
        id = sign_ballot(signer, plan.opening)
        # The node cannot draft this vote in a dry run, in which it never sees the ballot.
        drafts[id] = CastDraft(revision=0, replaces=None, needs=[id], hidden=False, tellers=[], secret=None)
    return {id: cast_vote(signer, id, draft, answer, reason) for id, draft in drafts.items()}


def _fetch_draft(signer: MemberSigner, ballot: str, answer: str) -> CastDraft:
    from folkmoot.client.voting import refuse_overridden

    asked = CastAsked(signer.me.membership, answer)
    draft = signer.client.post(f"{signer.path}/ballots/{ballot}/draft", asked, CastDraft)
    refuse_overridden(draft)
    return draft


def fetch_tier_votes(signer: MemberSigner, effect: Instruct) -> TierVotes:
    """Ask the node which votes stand for an answer. Raise `Refused` unless it is one whole answer, in time."""
    if [part[:2] for part in effect.split] != [(1, 1)]:
        raise Refused("instruction", "Give one answer to this vote, without --share or --allow.")
    asked = TierAnswerAsked(signer.me.membership, effect.split[0][2])
    return signer.client.post(f"{signer.path}/said/{format_operation_id(effect.ballot)}/votes", asked, TierVotes)


def sign_tier_votes(signer: MemberSigner, plan: TierVotes, choice: object, reason: str | None = None) -> dict[str, str]:
    """Open a delegate's planned ballots, vote for `choice` and against the other answers. Return ballot id -> vote id.

    reason: goes with the yes.
    """
    for id, vote in plan.votes.items():
        _fetch_draft(signer, id, vote)  # None is signed if one is refused.
    steps = [(vote, AnswerVotes(None, [id])) for id, vote in plan.votes.items()]
    steps += [("yes" if answer == choice else "no", AnswerVotes(draft, [])) for answer, draft in plan.openings]
    # The yes comes last, so that an interruption never leaves her with two.
    steps.sort(key=lambda one: one[0] == "yes")
    signed = dict[str, str]()
    for vote, step in steps:
        signed |= sign_votes(signer, step, vote, reason if vote == "yes" else None)
    return signed


def vote_for_answer(signer: MemberSigner, effect: Instruct, reason: str | None) -> tuple[TierVotes, dict[str, str]]:
    """Plan and sign a delegate's votes for a program. Return the plan, and the result of `sign_tier_votes`."""
    votes = fetch_tier_votes(signer, effect)
    if not votes.offered:
        raise Refused("answer-late", "A vote of the delegates on this answer cannot be started now.")
    return votes, sign_tier_votes(signer, votes, effect.split[0][2], reason)


def support_answer(signer: MemberSigner, effect: Instruct, reason: str | None, attached: str | None) -> str:
    """Give a program's answer. Return the id of its motion or, if only a vote can decide it, of that ballot."""
    plan = plan_motion(signer, effect)
    if not plan.steps.by_vote:
        return support(signer, [plan], reason, attached)[0]
    check_unattended(signer, [plan], reason, attached)
    votes, signed = vote_for_answer(signer, effect, reason)
    return votes.ballot or list(signed)[-1]


def find_voted_answer(signer: MemberSigner, ballot: str) -> Instruct | None:
    """Return the answer for which `support_answer` returns this ballot. None for any other ballot."""
    data = signer.client.get(f"{signer.path}/ballots/{ballot}", BallotAnswer).effect
    if data is None or data["kind"] != "instruct" or not data.get("split"):
        return None
    effect = Instruct(bytes.fromhex(data["parent"]), bytes.fromhex(data["ballot"]), list(map(tuple, data["split"])))
    is_voted = plan_motion(signer, effect).steps.by_vote and fetch_tier_votes(signer, effect).ballot == ballot
    return effect if is_voted else None


def build_tier_instructions(parent: bytes, plan: TierVotes) -> list[Instruct]:
    """Return the instructions that bind a commune's delegate in `parent` to the planned votes."""
    return [Instruct(parent, parse_operation_id(id), [(1, 1, vote)]) for id, vote in plan.votes.items()]
