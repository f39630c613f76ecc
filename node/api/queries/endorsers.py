"""The member councils that are asked to endorse a text: their answers, and those of their own member councils."""

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple

import msgspec

from node.api.messages.people import PeopleNames
from node.api.queries.ballot_results import find_counted_votes
from node.api.queries.instructions import latest_instruction
from node.api.schemas.endorsements import EndorserAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.federation.matters import list_bound_seats
from protocol.council.federation.seat_votes import InstructionCompliance
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot
from protocol.council.voting.ballot_terms import read_effect
from protocol.ids import Membership, format_operation_id
from protocol.light_client.instruction import Instruction
from protocol.tellers.ballot_close import CastVote

State = Literal["deciding", "yes", "no", "abstain", "silent"]
_ANSWER_TEXTS = {"yes": "agrees", "no": "disagrees", "abstain": "abstains"}


class _EndorsingBallot(NamedTuple):
    """A ballot that asks member councils to endorse a text, with the data from which each council's answer is built.

    obeys: a member council's membership -> the comparison of its delegate's votes with the council's own decision.
    """

    ballot: Ballot
    names: PeopleNames
    obeys: Mapping[Membership, InstructionCompliance]
    counting: Mapping[bytes, CastVote] | None
    """Voter -> the vote that counts; None until the ballot is counted."""

    @classmethod
    def from_ballot(cls, service: CouncilService, council: Council, ballot: Ballot) -> "_EndorsingBallot":
        casts = find_counted_votes(ballot)
        counting = None if casts is None else {cast.voter: cast for cast in casts.values()}
        return cls(ballot, PeopleNames(service, council), ballot.obedience(), counting)


def list_endorsers(service: CouncilService, council: Council, ballot: Ballot) -> list[EndorserAnswer]:
    """List the member councils that a ballot asks to endorse a text, by name."""
    said = _EndorsingBallot.from_ballot(service, council, ballot)
    found = [_build_endorser_answer(service, council, said, seat) for seat in ballot.roll]
    return sorted(found, key=lambda one: (one.name.casefold(), one.council))


def list_future_endorsers(service: CouncilService, council: Council, matter: str) -> list[EndorserAnswer]:
    """List the councils that would be asked to endorse a text on a subject (`matter`), by name."""
    names, head = PeopleNames(service, council), council.head
    found = []
    for seat in list_bound_seats(head, matter):
        member = head.members[Membership(seat)]
        assert member.seat is not None
        if not member.seat.suspended:
            found.append(
                EndorserAnswer(
                    council=format_operation_id(member.person),
                    name=names.council(member.person),
                    people=member.seat.people or 1,
                    state="not asked",
                    why=None,
                    words="has not been asked yet",
                    here=member.person in service.councils,
                    councils=[],
                )
            )
    return sorted(found, key=lambda one: (one.name.casefold(), one.council))


def build_endorser(service: CouncilService, council: Council, ballot: Ballot, seat: Membership) -> EndorserAnswer:
    """Return whether a member council agrees to (endorses) the text in a ballot.

    If that council's log is on this node, the answer also says how far the council is in deciding.

    seat: the member council's membership.
    """
    return _build_endorser_answer(service, council, _EndorsingBallot.from_ballot(service, council, ballot), seat)


def _build_endorser_answer(
    service: CouncilService, council: Council, said: _EndorsingBallot, seat: Membership
) -> EndorserAnswer:
    ballot = said.ballot
    child = ballot.roll[seat].person
    here = service.councils.get(child)
    state, told = _get_counted_answer(said, seat)
    below = None if here is None else find_child_ballot(here, council.id, ballot.id)
    councils = [] if here is None or below is None else list_endorsers(service, here, below)
    if told is not None:
        words = _ANSWER_TEXTS.get(state, "answers")
    elif (late := latest_instruction(service, council, child, ballot.id)) is not None:
        words = _describe_uncounted_instruction(late, over=state == "silent")
    elif state == "silent":
        words = "did not answer in time"
    elif here is None:
        words = "has not answered yet"
    else:
        words = next(_describe_progress(here, council.id, ballot.id, councils), "has not started to decide")
    why = None if told is None else " ".join(told.why.split()) or None
    return EndorserAnswer(
        council=format_operation_id(child),
        name=said.names.council(child),
        people=int(ballot.weight(seat)),
        state=state,
        why=why,
        words=words if why is None else f"{words}: {why}",
        here=here is not None,
        councils=councils,
    )


def _get_counted_answer(said: _EndorsingBallot, seat: Membership) -> tuple[State, Instruction | None]:
    """Return whether a member council endorses a text according to the ballot, and its own decision on how to vote.

    The answer is `yes`, `no` or `abstain`. Without a vote that counts, it is `deciding` until the ballot is counted and
    `silent` afterwards, and the decision is None.

    said: the ballot that asks the member councils to endorse the text.
    seat: the member council's membership.
    """
    obeys = said.obeys.get(seat)
    if said.counting is not None:
        cast = said.counting.get(seat)
    else:
        cast = None if obeys is None else obeys.point.cast((), said.ballot.body.question)
    if cast is None or obeys is None:
        return ("deciding" if said.counting is None else "silent"), None
    state: State = msgspec.convert(cast.choice, Literal["yes", "no", "abstain"])
    return state, obeys.point.instruction


def _describe_uncounted_instruction(told: Instruction, *, over: bool) -> str:
    """Describe a member council's instruction (`told`, its decision on how to vote), and why it is not counted.

    over: whether the ballot has been counted.
    """
    if told.alone:
        return "answered without asking its own member councils, which does not count"
    if len(told.split) != 1 or told.split[0][0] != 1:
        return "gave no clear answer, which does not count"
    return f"answered {told.split[0][1]}, {'but too late' if over else 'but this has not arrived yet'}"


def find_child_ballot(child: Council, parent: bytes, ballot: bytes) -> Ballot | None:
    """Return the ballot in which a council asks its member councils how to answer a ballot of its parent.

    None if it has not asked them.
    """
    wanted = Instruct(parent, ballot)
    found = [
        one
        for one in child.box.ballots.values()
        if one.endorsing and not one.refused() and read_effect(one.body.effect) == wanted
    ]
    return min(found, key=lambda one: (not one.certified, one.epoch, one.id), default=None)


def _describe_progress(child: Council, parent: bytes, ballot: bytes, asked: list[EndorserAnswer]) -> Iterator[str]:
    """Yield phrases that say how far a member council (`child`) is with its answer to a ballot of its parent.

    Each follows the council's name, such as `is asking its own member councils: 2 of 5 agree`.

    asked: its own member councils with their answers, if it asked them.
    """
    if asked:
        yes = sum(1 for one in asked if one.state == "yes")
        yield f"is asking its own member councils: {yes} of {len(asked)} agree"
    for one in child.box.running.values():
        effect = read_effect(one.body.effect)
        if isinstance(effect, Instruct) and (effect.parent, effect.ballot) == (parent, ballot) and not one.refused():
            yield f"is voting on whether to say {_describe_choice(effect)}"
    counts = [
        (child.count(motion), motion.effect)
        for motion in child.pending().motions.values()
        if isinstance(motion.effect, Instruct) and (motion.effect.parent, motion.effect.ballot) == (parent, ballot)
    ]
    for count, effect in sorted(counts, key=lambda pair: -len(pair[0].yes)):
        yield f"is deciding: {len(count.yes)} of the {count.needed} members needed want to say {_describe_choice(effect)}"


def _describe_choice(effect: Instruct) -> str:
    return str(effect.split[0][2]) if len(effect.split) == 1 else "several things"
