"""Summaries of a federation: who takes part, where a question stands, and what a delegate is told."""

from typing import Literal

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.answer_windows import find_answer_window, find_voting_seat
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.federation_questions import (
    FederationQuestion,
    find_federation_question,
    find_version_above,
)
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.quiet_seats import map_last_answers
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.operations import find_title
from folkmoot.views.queries.tellers.teller_silence import get_last_seen
from folkmoot.views.schemas.federation_state import (
    FederationActivity,
    InstructionAnswer,
    QuestionProgress,
    SeatActivity,
)
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.ids import Membership, format_operation_id


def map_seat_tellers(local: NodeContext, parent: Council) -> dict[bytes, Literal["on", "off"]]:
    """Map each seat that supplies tellers to whether this node reaches all of them."""
    seen = get_last_seen(local, parent)
    states = dict[bytes, Literal["on", "off"]]()
    for seat, link in parent.head.seats.items():
        if own := seen.keys() & {*link.nodes, *(node for _, node in link.tellers)}:
            states[seat] = "on" if all(seen[node] is None for node in own) else "off"
    return states


def build_activity(local: NodeContext, parent: Council) -> FederationActivity:
    """Describe a federation's seats and tellers, as seen from this node."""
    tellers = map_seat_tellers(local, parent)
    answers = map_last_answers(parent)
    seats = []
    for seat, link in parent.head.seats.items():
        member = parent.head.members[Membership(seat)]
        until = member.seat.until if member.devices and member.seat and member.seat.speaks(local.clock()) else None
        seats.append(SeatActivity(format_operation_id(link.council), until, answers.get(seat), tellers.get(seat)))
    seen = list(get_last_seen(local, parent).values())
    return FederationActivity(seats, len(seen), seen.count(None), parent.charter.profile().q)


def find_progress(service: CouncilSource, home: Council, id: bytes, *, exact: bool = False) -> QuestionProgress | None:
    """Return where a parent's question stands. None if no log here has it, or if `home` may not read it.

    exact: whether `id` stands for just that version, which may then also be two tiers up.
    """
    if exact:
        found = find_version_above(service, home, id)
        return None if found is None else _build_progress(service, home, *found)
    for parent in _list_parents(service, home):
        if question := find_federation_question(service, parent, home, id):
            return _build_progress(service, home, parent, question)
    return None


def _build_progress(
    service: CouncilSource, home: Council, parent: Council, question: FederationQuestion
) -> QuestionProgress:
    names = PeopleNames(service, parent)
    ballot = question.asking or question.vote
    ending = None
    if ballot is not None and question.takes_answers:
        ending = find_answer_window(service, home, ballot) or question.standing
    return QuestionProgress(
        stage=question.stage,
        needs_communes=question.needs_communes,
        agreed=sorted(names.person(member).name for member in question.assents),
        needed=question.needed,
        deadline=None if ending is None else ending.end,
        endorsement=get_endorsement(service, parent, question.asking.id) if question.asking else None,
        all_answered=ending is not None and ending.all_answered,
        setback=question.setback,
        late_end=question.late_end,
    )


def list_instructions(service: CouncilSource, home: Council, only: bytes | None) -> list[InstructionAnswer]:
    """List a council's instructions for the delegates' running ballots, or for the ballot `only`."""
    answers = []
    for parent in _list_parents(service, home):
        for ballot in filter(
            None, [parent.ballot_box.ballots.get(only)] if only else parent.ballot_box.running.values()
        ):
            standing = find_standing(service, parent, ballot)
            if not only and (ballot.endorsing or not standing.takes_votes):
                continue
            seat = find_voting_seat(home, ballot)
            if seat and not ballot.body.hidden and (instruction := own_instruction(home, parent.id, ballot.id)):
                above = describe_vote_above(service, parent, ballot)
                answers.append(
                    InstructionAnswer(
                        ballot=format_operation_id(ballot.id),
                        title=find_title(service, parent, ballot.id) if above is None else above.label,
                        deadline=standing.end,
                        seat=build_seat_vote(service, parent, ballot, seat),
                        reason=instruction.why or _find_proposer_reason(service, home, parent.id, ballot.id),
                    )
                )
    return sorted(answers, key=lambda one: one.deadline)


def _list_parents(service: CouncilSource, home: Council) -> list[Council]:
    return [service.councils[id] for id in sorted(home.head.parents & service.councils.keys())]


def _find_proposer_reason(service: CouncilSource, home: Council, parent: bytes, ballot: bytes) -> str | None:
    """Return the reason in the motion or ballot that decided the latest instruction, which must exist."""
    entries = (entry for link in reversed(home.branch.links) for entry in reversed(link.effects))
    latest = next(
        one for one in entries if one["kind"] == "instruct" and (one["parent"], one["ballot"]) == (parent, ballot)
    )
    cause = next((id for id, (_, entry) in home.settled.items() if entry == latest), b"")
    if (motion := home.motions.get(cause)) and isinstance(motion.body, Move):
        return attachment_text(service, home, cause, motion.body.reason)
    vote = next((one for one in home.ballot_box.ballots.values() if cause in one.certificates), None)
    # A ballot among several answers has a text that does not argue for the winner.
    if vote is None or not (vote.body.effect or {}).keys() & {"split", "allowed"}:
        return None
    return attachment_text(service, home, vote.id, vote.body.text)
