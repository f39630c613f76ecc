"""List and answer the votes above a middle tier, whose delegates answer by ballots."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from msgspec.structs import replace

from node.cli.actions.federation.instructions import pick_parent_ballot
from node.cli.actions.motions.motions import confirm_and_sign
from node.cli.actions.open_questions import fetch_answerable
from node.cli.actions.signing import Signer
from node.cli.terminal.formatting import one_line, print_notes
from node.client import Client
from node.client.answer_votes import build_tier_instructions, sign_tier_votes
from node.client.motions import plan_motion
from node.errors import Refused
from node.views.schemas import CharterAnswer
from node.views.schemas.ballot_drafts import TierAnswerAsked, TierVotes, VotedBallotsAnswer
from node.views.schemas.ballots import BallotAnswer, SeatVote
from node.views.schemas.mandates import MandateAnswer, StandAnswer
from node.views.schemas.seats import SeatsAnswer
from protocol.ids import format_operation_id

if TYPE_CHECKING:
    from protocol.council.operations.seats import Instruct


class _Choice(NamedTuple):
    """A vote or an instruction for or against one answer."""

    answer: str
    is_supported: bool
    remark: str


def select_votes_above(client: Client, council: str, stands: Sequence[StandAnswer]) -> Iterator[StandAnswer]:
    """Yield the votes above in which a council takes part, with its members' deadline, and without helper ballots."""
    answered = {one.ballot.question_id for one in stands if one.council == council}
    for stand in stands:
        line = stand.ballot
        if line.part_of:
            continue
        item = fetch_answerable(client, council, line.ballot) if line.takes_votes else None
        if item is not None and item.answer_time is not None:
            yield replace(stand, ballot=replace(line, limit=item.answer_time.end))
        elif line.ballot in answered:
            yield stand


def describe_tier_vote(parts: Sequence[StandAnswer]) -> list[str]:
    """Say what a commune and its delegates did in the helper ballots of one vote, in terms of that vote's answers."""
    choices = defaultdict[str, list[_Choice]](list)
    for part in parts:
        assert part.ballot.part_of is not None
        answer = part.ballot.part_of.answer or "an answer that cannot be read here"
        for who, vote, remark in _list_seat_choices(part.seat):
            if vote in ("yes", "no", "abstain"):
                choices[who].append(_Choice(answer, vote == "yes", remark))
            else:  # A script can split the vote, or leave the delegate a choice.
                choices[who].append(_Choice(f"{vote} on whether to say {answer}", True, remark))
    lines = []
    for who, given in choices.items():
        supported = [f"{who}: {one.answer}{one.remark}" for one in given if one.is_supported]
        lines += supported or [f"{who}: not for {one.answer}{one.remark}" for one in given]
    return list(dict.fromkeys(lines)) or parts[0].seat.words


def _list_seat_choices(seat: SeatVote) -> Iterator[tuple[str, str, str]]:
    """Yield who chose, their yes or no, and a remark on whether it counts."""
    if seat.told is not None:
        yield "instructed to answer", seat.told, ""
    if seat.later is not None:
        yield "new instruction", seat.later, ", which came too late" if seat.late else ", which is on its way"
    if seat.said is not None:
        yield f"{seat.delegate} answered", seat.said, ", which has no effect" if seat.verdict == "differs" else ""
    for former in seat.former:
        yield f"former delegate {former.delegate} answered", former.said, ", which does not count"


def pick_ballot_above(client: Client, mandate: MandateAnswer, query: str) -> tuple[MandateAnswer, BallotAnswer]:
    """Return the ballot that `query` names in the parent or else one tier further up, and the mandate there."""
    try:
        return mandate, pick_parent_ballot(client, mandate, query)
    except Refused as refused:
        if refused.rule != "id-unknown":
            raise
        for higher in client.get(f"/v1/councils/{mandate.parent}/mandates", list[MandateAnswer]):
            try:
                return higher, pick_parent_ballot(client, higher, query)
            except Refused as other:
                if other.rule not in ("id-unknown", "parent-log"):
                    raise
        raise


def fetch_tier_votes(signer: Signer, effect: "Instruct") -> TierVotes:
    """Ask the node which votes stand for an answer. Raise `Refused` unless it is one whole answer, in time."""
    if [part[:2] for part in effect.split] != [(1, 1)]:
        raise Refused("instruction", "Give one answer to this vote, without --share or --allow.")
    asked = TierAnswerAsked(signer.me.membership, effect.split[0][2])
    return signer.client.post(f"{signer.path}/said/{format_operation_id(effect.ballot)}/votes", asked, TierVotes)


def warn_of_waiting_motion(signer: Signer) -> None:
    """Tell the delegates of a middle tier that their motion may outlast the vote that it answers."""
    is_federation = signer.client.get(f"{signer.path}/seats", SeatsAnswer).seats
    if is_federation and signer.client.get(f"{signer.path}/charter", CharterAnswer).charter.get("endorsement"):
        print_notes(["This motion may have to wait for the communes until after that vote. To avoid that, use --vote."])


def vote_as_delegate(signer: Signer, effect: "Instruct", plan: TierVotes, description: str) -> None:
    """Open the planned ballots, cast the votes, and print what they mean."""
    ballots = sign_tier_votes(signer, plan, effect.split[0][2])
    words = (
        f"You answered {description}. If more than half of the delegates do, it is the vote of {one_line(signer.council.name)}."
        if plan.offered
        else "You cannot start a vote on this answer now. Your vote counts against the other answers."
    )
    signer.caller.print_answer(VotedBallotsAnswer(ballots), [words])


def instruct_as_member(signer: Signer, effect: "Instruct", plan: TierVotes) -> list[str]:
    """Support the instructions by which an answer binds the commune's delegate, and return the ids of their motions."""
    if effects := build_tier_instructions(effect.parent, plan):
        return confirm_and_sign(signer, [plan_motion(signer, one) for one in effects], None)
    print_notes([plan.binds or "This answer is advice for your delegate."])
    return []
