"""How members wanted their council to vote in a ballot of a parent council, and what the council decided."""

from collections.abc import Iterator
from fractions import Fraction
from typing import Any, Final, Literal

import msgspec

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_certificate, is_decision_in_force
from folkmoot.views.queries.ballots.turnout import count_needed_voters
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.mandates import WordAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import GoverningOperation
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.instruction import apply_instruction
from folkmoot_protocol.tellers.ballot_close import choose_casts

Own = Literal["yes", "no", "abstain"]
_ANSWERS: Final = {"agree": "yes", "disagree": "no", "block": "no"}

UNKNOWN_ANSWER: Final = "something"
"""Stands for a list whose ballot is not on this node."""


def list_requested_instructions(
    service: CouncilSource, council: Council, ballot: bytes, me: bytes | None
) -> list[WordAnswer]:
    """List the proposals in this council on how it should vote in a parent's `ballot`, each with its support.

    They are read from this council's motions and ballots. The one that was adopted comes first, then those with the
    most support.

    me: the membership whose own answers are included.
    """
    answers = [*_list_from_motions(service, council, ballot, me), *_list_from_ballots(service, council, ballot, me)]
    return sorted(answers, key=lambda answer: (not answer.decided, -answer.yes, answer.id))


def describe_instruct_effect(service: CouncilSource, effect: Instruct) -> str:
    """Return the vote that an instruction prescribes, in English."""
    parent = find_asking_council(service.councils, effect.parent, effect.ballot)
    ballot = None if parent is None else parent.ballot_box.ballots.get(effect.ballot)
    instruction = apply_instruction({}, 0, effect.data()).get((effect.parent, effect.ballot))
    if parent is not None and ballot is not None and instruction is not None:
        return describe_instruction(build_shown_question(PeopleNames(service, parent), ballot), instruction)
    return next((word for word in ANSWER_LABELS if effect.split == [(1, 1, word)]), UNKNOWN_ANSWER)


def _list_from_motions(
    service: CouncilSource, council: Council, ballot: bytes, me: bytes | None
) -> Iterator[WordAnswer]:
    groups = group_twins(council)
    for fact in council.motions.values():
        effect = fact.body.effect if isinstance(fact.body, Move) else None
        if isinstance(effect, Instruct) and effect.ballot == ballot and groups.is_lead(fact.id):
            supporters, needed, decided = _count_support(council, fact)
            if supporters:
                yield WordAnswer(
                    sort="motion",
                    id=format_operation_id(fact.id),
                    words=describe_instruct_effect(service, effect),
                    yes=len(supporters),
                    needed=needed,
                    decided=decided,
                    own="yes" if me in supporters else None,
                )


def _count_support(council: Council, fact: GoverningOperation) -> tuple[set[Membership | None], int, bool]:
    """Return `(supporting members, number of supporters needed, whether it has passed)` for the motion `fact`."""
    settled = council.settled.get(fact.id)
    motion = council.pending().motions.get(fact.id)
    if settled is not None:
        people = {council.membership_of(id) for id in settled[1].get("assents", ())}
        return people, len(people), bool(settled[1]["kind"] != "lapse")
    if motion is None:
        return set(), 0, False
    supporters: set[Membership | None] = set()
    for twin in council.twins(motion) or [motion]:
        for id, (member, _) in twin.assents.items():
            # Include assents that ended because the council decided something else.
            if id not in twin.withdrawn or council.ended(twin, id):
                supporters.add(member)
    count = council.count(motion)
    return supporters, count.needed, False


def _list_from_ballots(
    service: CouncilSource, council: Council, ballot: bytes, me: bytes | None
) -> Iterator[WordAnswer]:
    for own_ballot in council.ballot_box.ballots.values():
        effect = read_effect(own_ballot.body.effect)
        if not isinstance(effect, Instruct) or effect.ballot != ballot or own_ballot.endorsing:
            continue
        certified = find_certificate(own_ballot)
        record = {} if certified is None else read_decision(certified.record)
        by_heads = record.get("equal") or record.get("result") or {}
        rounds = by_heads.get("rounds") or [{}]
        answers: dict[str, Any] = dict(rounds[0].get("answers", ()))
        supporters = Fraction(answers.get("yes") or answers.get("agree") or 0)  # A member council can split its vote.
        yield WordAnswer(
            sort="ballot",
            id=format_operation_id(own_ballot.id),
            words=describe_instruct_effect(service, effect),
            yes=int(supporters),
            needed=count_needed_voters(own_ballot, len(own_ballot.roll)),
            decided=is_decision_in_force(council, own_ballot),
            own=_get_own_answer(own_ballot, me),
        )


def _get_own_answer(ballot: Ballot, me: bytes | None) -> Own | None:
    """Return a member's answer in a ballot: yes, no or abstain. None if there is none that everyone can see."""
    cast = next(iter(choose_casts(ballot.latest(Membership(me or b"")))), None)
    if cast is None or not isinstance(cast.choice, str):
        return None
    answer = _ANSWERS.get(cast.choice, cast.choice)
    return msgspec.convert(answer, Own) if answer in ("yes", "no", "abstain") else None
