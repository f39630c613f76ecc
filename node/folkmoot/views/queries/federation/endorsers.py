"""The member councils that are asked to endorse a text: their answers, and those of their own member councils."""

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple

import msgspec

from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.relayed_leads import has_idle_result, is_idle_lead
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot.views.queries.federation.answer_shortfall import has_too_few_answers
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.instructions import find_latest_answer
from folkmoot.views.queries.federation.question_standing import find_question_standing
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.endorsements import EndorserAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.matters import list_bound_seats
from folkmoot_protocol.council.federation.seat_votes import InstructionCompliance
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_close import CastVote

State = Literal["deciding", "yes", "no", "abstain", "silent"]
_ANSWER_TEXTS: dict[State, str] = {"yes": "agrees", "no": "disagrees", "abstain": "abstains"}

_IDLE_LEAD_TEXTS: dict[State, str] = {
    "deciding": "has not decided yet, and a leading answer is not enough for this",
    "silent": "did not decide, and a leading answer is not enough for this",
}


class _EndorsingBallot(NamedTuple):
    """A ballot that asks member councils to endorse a text, with the data from which each council's answer is built.

    obeys: a member council's membership -> the comparison of its delegate's votes with the council's own decision.
    """

    ballot: Ballot
    names: PeopleNames
    obeys: Mapping[Membership, InstructionCompliance]
    counting: Mapping[bytes, CastVote] | None
    """Voter -> the vote that counts; None until the ballot is counted, and if it lapsed."""

    @classmethod
    def from_ballot(cls, service: CouncilSource, council: Council, ballot: Ballot) -> "_EndorsingBallot":
        casts = None if ballot.listed() is None else find_counted_votes(ballot)
        counting = None if casts is None else {cast.voter: cast for cast in casts.values()}
        return cls(ballot, PeopleNames(service, council), ballot.obedience(), counting)


def list_endorsers(service: CouncilSource, council: Council, ballot: Ballot) -> list[EndorserAnswer]:
    """List the member councils that a ballot asks to agree to (endorse) a text, with their answers, sorted by name."""
    context = _EndorsingBallot.from_ballot(service, council, ballot)
    endorsers = [_build_endorser_answer(service, council, context, seat) for seat in ballot.roll]
    return sorted(endorsers, key=lambda endorser: (endorser.name.casefold(), endorser.council))


def list_future_endorsers(service: CouncilSource, council: Council, matter: str) -> list[EndorserAnswer]:
    """List the member councils that would have to agree to (endorse) a text on a subject (`matter`), sorted by name.

    These are the ones that let this council decide on the subject (all, if it is empty), except suspended ones.
    """
    names = PeopleNames(service, council)
    head = council.head
    endorsers = []
    for seat in list_bound_seats(head, matter):
        member = head.members[Membership(seat)]
        assert member.seat is not None
        if not member.seat.suspended:
            endorsers.append(
                EndorserAnswer(
                    council=format_operation_id(member.person),
                    name=names.council(member.person),
                    people=member.seat.people or 1,
                    state="not asked",
                    why=None,
                    words="has not been asked yet",
                    here=member.person in service.councils,
                    councils=[],
                    is_federation=has_seats(service, council, Membership(seat)),
                )
            )
    return sorted(endorsers, key=lambda endorser: (endorser.name.casefold(), endorser.council))


def _build_endorser_answer(
    service: CouncilSource, council: Council, context: _EndorsingBallot, seat: Membership
) -> EndorserAnswer:
    ballot = context.ballot
    child = ballot.roll[seat].person
    child_council = service.councils.get(child)
    state, instruction = _get_counted_answer(context, seat)
    child_ballot = None if child_council is None else find_child_ballot(child_council, council.id, ballot.id)
    councils = (
        [] if child_council is None or child_ballot is None else list_endorsers(service, child_council, child_ballot)
    )
    if state == "silent" and context.counting is None:
        # Tellers that failed to count may also have failed to record an answer.
        given = find_latest_answer(service, council, child, ballot)
        if given is not None and not given.alone and [share for share, _ in given.split] == [1]:
            for answer in _ANSWER_TEXTS:
                if answer == given.split[0][1]:
                    state = answer
                    instruction = given
    is_idle = is_idle_lead(service, ballot, instruction)
    if is_idle:
        state = "silent" if ballot.certified else "deciding"
        instruction = None
    is_federation = has_seats(service, council, seat)
    is_lead = instruction is not None and instruction.is_lead
    too_few_agreed = state == "no" and (child_ballot is not None or is_federation)
    too_few_answered = state == "silent" and has_too_few_answers(service, ballot, seat)
    if too_few_agreed:
        status = "did not get enough agreement from its councils"
    elif is_idle:
        status = _IDLE_LEAD_TEXTS[state]
    elif is_lead:
        status = _describe_lead(service, council, ballot, seat, state)
    elif instruction is not None:
        status = _ANSWER_TEXTS.get(state, "answers")
    elif (uncounted := find_latest_answer(service, council, child, ballot)) and not is_idle_lead(
        service, ballot, uncounted
    ):
        support = _format_support(service, child, ballot, uncounted.word) if uncounted.is_lead else ""
        status = _describe_uncounted_instruction(uncounted, support, is_over=state == "silent")
    elif (
        child_council is not None and child_ballot is not None and has_idle_result(service, child_council, child_ballot)
    ):
        status = "did not get enough decisions from its councils, and leading answers are not enough for this"
    elif too_few_answered:
        status = "had too few members give the same answer in time"
    elif state == "silent" and context.counting is not None:
        status = "has no recorded answer, perhaps because too few answered there"
    elif state == "silent":
        status = "has no recorded answer"  # It may have given one that has not reached this node.
    elif child_council is None:
        status = "has no recorded answer yet"
    else:
        status = next(
            _describe_progress(service, child_council, council.id, ballot.id, councils), "has not started to decide"
        )
    reason = None if instruction is None else collapse_spaces(instruction.why) or None
    return EndorserAnswer(
        council=format_operation_id(child),
        name=context.names.council(child),
        people=int(ballot.weight(seat)),
        state=state,
        why=reason,
        words=status if reason is None else f"{status}: {reason}",
        here=child_council is not None,
        councils=councils,
        too_few_agreed=too_few_agreed,
        too_few_answered=too_few_answered,
        is_lead=is_lead,
        is_federation=is_federation,
    )


def _describe_lead(service: CouncilSource, council: Council, ballot: Ballot, seat: Membership, state: State) -> str:
    """Describe the lead that a ballot has received from a seat, with its numbers if that council's log is here."""
    child = ballot.roll[seat].person
    answer = _ANSWER_TEXTS[state]
    latest = find_latest_answer(service, council, child, ballot)
    if not ballot.certified and (latest is None or latest.word != state):
        return f"{answer} for now, but that answer no longer leads there"
    who = "communes" if has_seats(service, council, seat) else "members"
    verb = "led" if ballot.certified else "leads"
    return f"{answer}, as that answer {verb} among its {who}{_format_support(service, child, ballot, state)}"


def _format_support(service: CouncilSource, child: bytes, ballot: Ballot, choice: object) -> str:
    """Return the numbers in brackets for a council's lead. Empty if this node cannot count its answers."""
    home = service.councils.get(child)
    standing = None if home is None else find_question_standing(service, home, ballot.id)
    if standing is None or standing.lead is None or standing.lead.choice != choice or standing.lead_sides is None:
        return ""
    return f" ({standing.lead.count} of the {standing.lead_sides} on either side)"


def _get_counted_answer(context: _EndorsingBallot, seat: Membership) -> tuple[State, Instruction | None]:
    """Return whether a member council endorses a text according to the ballot, and its own decision on how to vote.

    The answer is `yes`, `no` or `abstain`. Without a vote that counts, it is `deciding` until the ballot is counted and
    `silent` afterwards, and the decision is None. After a lapse, it is the answer that the council gave.

    context: the ballot that asks the member councils to endorse the text.
    seat: the member council's membership.
    """
    compliance = context.obeys.get(seat)
    if context.counting is not None:
        cast = context.counting.get(seat)
    else:
        cast = None if compliance is None else compliance.point.cast((), context.ballot.body.question)
    if cast is None or compliance is None:
        return ("silent" if context.ballot.certified else "deciding"), None
    state: State = msgspec.convert(cast.choice, Literal["yes", "no", "abstain"])
    return state, compliance.point.instruction


def _describe_uncounted_instruction(instruction: Instruction, support: str, *, is_over: bool) -> str:
    """Describe a member council's instruction (its decision on how to vote), and why it is not counted.

    support: the numbers of a lead, as from `_format_support`.
    is_over: whether the ballot has been counted.
    """
    if instruction.alone:
        return "answered without asking its own member councils, which does not count"
    if len(instruction.split) != 1 or instruction.split[0][0] != 1:
        return "gave no clear answer, which does not count"
    choice = instruction.split[0][1]
    answer = f"has {choice} in the lead{support}" if instruction.is_lead else f"answered {choice}"
    return f"{answer}, {'but this was not counted' if is_over else 'but this has not arrived yet'}"


def find_child_ballot(child: Council, parent: bytes, ballot: bytes) -> Ballot | None:
    """Return the ballot in which a council asks its member councils how to answer a ballot of its parent.

    None if it has not asked them.
    """
    wanted = Instruct(parent, ballot)
    candidates = [
        other
        for other in list_endorsements_about(child, ballot)
        if not other.refused() and read_effect(other.body.effect) == wanted
    ]
    return min(candidates, key=lambda other: (not other.certified, other.epoch, other.id), default=None)


def _describe_progress(
    service: CouncilSource, child: Council, parent: bytes, ballot: bytes, endorsers: list[EndorserAnswer]
) -> Iterator[str]:
    """Yield phrases that say how far a member council (`child`) is with its answer to a ballot of its parent.

    Each follows the council's name, such as `is asking its own member councils: 2 of 5 agree`.

    endorsers: its own member councils with their answers, if it asked them.
    """
    if endorsers:
        yes = sum(1 for endorser in endorsers if endorser.state == "yes")
        yield f"is asking its own member councils: {yes} of {len(endorsers)} agree"
    for running in child.ballot_box.running.values():
        effect = read_effect(running.body.effect)
        if (
            isinstance(effect, Instruct)
            and (effect.parent, effect.ballot) == (parent, ballot)
            and is_undecided(service, child, running)
        ):
            yield f"is voting on whether to say {_describe_choice(effect)}"
    standing = find_question_standing(service, child, ballot)
    if standing is not None and standing.counts and standing.answers:
        figures = ", ".join(f"{one.count} {one.words.lower()}" for one in standing.answers)
        yield f"has no leading answer yet: {figures}"
    counts = [
        (child.count(motion), motion.effect)
        for motion in group_twins(child).pending
        if isinstance(motion.effect, Instruct) and (motion.effect.parent, motion.effect.ballot) == (parent, ballot)
    ]
    who = name_those_asked(name_deciding_federation(child))
    for count, effect in sorted(counts, key=lambda pair: -len(pair[0].yes)):
        yield f"is deciding: {len(count.yes)} of the {count.needed} {who} needed want to say {_describe_choice(effect)}"


def _describe_choice(effect: Instruct) -> str:
    return str(effect.split[0][2]) if len(effect.split) == 1 else "several things"
