"""Find what has become of a member's last answer to a motion, or to a question of her council's federation.

Tellers sign no receipts for assents. So `confirmed` means that an answer counts in this node's log, and none is `sent`.
"""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.discussion.proposal_status import get_adoption, group_adoption_motions
from folkmoot.views.queries.federation.late_answers import ClosedQuestion, find_closed_question
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.question_standing import find_motion_standing
from folkmoot.views.queries.federation.tally_standing import find_recorded_part
from folkmoot.views.queries.last_answers import is_clearly_later
from folkmoot.views.queries.motions.assent_history import (
    SignedAnswer,
    build_choice_key,
    get_effect,
    group_instructions,
    list_answers,
    list_question_motions,
    select_last,
    select_standing,
)
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.schemas.fates import Fate
from folkmoot.views.schemas.leads import SupportedAnswer
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Admit, Effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership


class Decided(NamedTuple):
    """The latest decision on a question.

    epoch: the number of the epoch that records it, which may be the next one.
    assents: those that were counted; empty if a ballot decided.
    """

    epoch: int
    effect: Effect
    assents: Collection[bytes]


class AssentFate(NamedTuple):
    """What has become of a member's last answer.

    last: the answers that may be her last, the one with the latest date first.
    standing: her assents that count towards open motions.
    used: her assent that was counted in the decision.
    is_asked: whether she should answer once more, and can.
    is_noted: whether she has to be told, since something that she may not mean counts.
    led: in words, the answer that led when voting ended above.
    is_tallied: whether her commune has recorded a tally on the question.
    """

    fate: Fate
    last: Sequence[SignedAnswer]
    standing: Sequence[SignedAnswer]
    decided: Decided | None
    used: SignedAnswer | None
    is_open: bool
    is_asked: bool = False
    is_noted: bool = False
    led: str | None = None
    is_tallied: bool = False


def find_item_fate(service: CouncilSource, council: Council, id: bytes, member: bytes) -> AssentFate | None:
    """Return the fate of a member's answer, or None if she gave none.

    id: a motion, an assent, a withdrawal, a version of a text, a request to join, or a ballot of a parent council.
    """
    if not (answers := list_answers(council, _list_item_motions(service, council, id), member)):
        return None
    return find_assent_fate(service, council, select_last(council, answers)[0].motion, member)


def _list_item_motions(service: CouncilSource, council: Council, id: bytes) -> Sequence[bytes]:
    if id in council.motions:
        return list_question_motions(council, id)
    if id in council.discussion.proposal_of:
        motions = group_adoption_motions(council).get(council.discussion.proposal_of[id], ())
        return [one.id for one in motions if get_adoption(one).version == id]
    if id not in council.dag.rows or (envelope := service.find_envelope(council.id, id)) is None:
        return [one for parent in service.councils for one in group_instructions(council).get((parent, id), ())]
    if envelope.operation.kind == "council.request":
        return [one for one in council.motions if get_effect(council, one) == Admit(id)]
    for kind, field in (("motion.withdraw", "assent"), ("motion.assent", "motion")):
        if envelope is not None and envelope.operation.kind == kind and id not in council.without_effect:
            id = envelope.operation.body[field]
            envelope = service.find_envelope(council.id, id)
    return list_question_motions(council, id) if id in council.motions else ()


def find_assent_fate(service: CouncilSource, council: Council, motion: bytes, member: bytes) -> AssentFate | None:
    """Return the fate of a member's last answer to the question that a motion asks, or None if she gave none."""
    motions = list_question_motions(council, motion)
    if not (answers := list_answers(council, motions, member)):
        return None
    decided = _find_decision(council, motions)
    standing = select_standing(council, answers)
    used = next((one for one in answers if decided and one.id in decided.assents), None)
    reasons = _list_end_reasons(service, council, motions)
    is_open = None in reasons and (decided is None or isinstance(decided.effect, Instruct))
    last = _select_meant(service, council, answers, Membership(member))
    found = AssentFate("confirmed", last, standing if is_open else [], decided, used, is_open)
    if (closed := find_closed_question(council, get_effect(council, last[0].motion))) is not None:
        fate = _judge_tallied(service, council, closed, member, last[0])
        return found._replace(fate=fate, standing=[], is_open=False, is_tallied=True)
    if decided is not None:
        return _judge_decided(service, council, found, decided)
    if not is_open and (lead := _find_counted_lead(service, council, last[0])) is not None:
        is_hers = last[0].agrees and get_effect(council, last[0].motion).data()["split"][0][2] == lead.choice
        return found._replace(fate="counted" if is_hers else "lapsed", led=lead.words)
    if not is_open:
        return found._replace(fate="late" if lapse_reasons.SAME_DECIDED in reasons and last[0].agrees else "lapsed")
    voter = council.head.members.get(Membership(member))
    return _judge_open(service, council, found) if voter and voter.has_vote else found._replace(fate="void")


def _judge_tallied(
    service: CouncilSource, council: Council, closed: ClosedQuestion, member: bytes, last: SignedAnswer
) -> Fate:
    """Return the fate of a member's list once her commune has a tally, which can still be lost on its way up."""
    if find_recorded_part(service, council, *closed, member) != "counted":
        return "void"
    outcome = OutcomesAbove(service, council).find(closed.key[1])
    if outcome is None or outcome.our_share is None or outcome.our_share.is_counted is None:
        return "confirmed"
    if outcome.our_share.is_counted:
        return "counted"
    choice = get_effect(council, last.motion).data()["split"][0][2]
    leads = (dict(entry) for _, entry in list_entries(council, "lead"))
    has_led = any(one["ballot"] == closed.key[1] and one.get("choice") == choice for one in leads)
    return "confirmed" if has_led else "omitted"  # A lead can have arrived without the tally.


def _find_counted_lead(service: CouncilSource, council: Council, answer: SignedAnswer) -> SupportedAnswer | None:
    """Return the lead that the ballot above had received at its end, on the question that `answer` is about."""
    standing = find_motion_standing(service, council, get_effect(council, answer.motion))
    return None if standing is None or standing.deadline is not None else standing.lead


def _select_meant(
    service: CouncilSource, council: Council, answers: Sequence[SignedAnswer], member: Membership
) -> list[SignedAnswer]:
    """Return the last answers, without those that she cannot mean."""
    # Once she has answered after removing a device, its new holder cannot make her answer again.
    newest = max(_get_epoch(council, one) for one in answers)
    if (then := council.branch.links[newest].members.get(member)) is not None:
        answers = [
            one
            for one in answers
            if _get_epoch(council, one) == newest or _find_device(service, council, one) in then.devices
        ]
    return select_last(council, answers)


def _find_device(service: CouncilSource, council: Council, answer: SignedAnswer) -> bytes | None:
    envelope = service.find_envelope(council.id, answer.id)
    return None if envelope is None else envelope.operation.author


def _get_epoch(council: Council, answer: SignedAnswer) -> int:
    return council.dag.epoch[council.dag.rows[answer.id]]


def _list_values(answers: Sequence[SignedAnswer]) -> set[str | None]:
    return {one.value for one in answers} or {None}


def _find_decision(council: Council, motions: Sequence[bytes]) -> Decided | None:
    effect = get_effect(council, motions[0])
    coming = council.head.number + 1
    entries = [(coming, entry) for entry in council.coming_effects()]
    if isinstance(effect, Instruct):
        for epoch, entry in reversed([*list_entries(council, "instruct"), *entries]):
            if entry["kind"] == "instruct" and (entry["parent"], entry["ballot"]) == (effect.parent, effect.ballot):
                split = [tuple(part) for part in entry.get("split", ())]
                told = Instruct(effect.parent, effect.ballot, split, list(entry.get("allowed", ())))
                return Decided(epoch, told, entry.get("assents", ()))
        return None
    for epoch, entry in (*(council.settled[id] for id in motions if id in council.settled), *entries):
        if entry["kind"] != "lapse" and entry.get("reason") in motions:
            return Decided(epoch, effect, entry.get("assents", ()))
    return None


def _list_end_reasons(service: CouncilSource, council: Council, motions: Sequence[bytes]) -> set[str | None]:
    """Return why the pending motions among these are of no use any more. It has None if members can still answer."""
    effect = get_effect(council, motions[0])
    pending = council.pending().motions
    if isinstance(effect, Instruct) and (passed := find_passed_question(service, council, effect.ballot)):
        return {None} if passed.running else set()
    if isinstance(effect, Instruct):
        parent = find_asking_council(service.councils, effect.parent, effect.ballot)
        ballot = None if parent is None else parent.ballot_box.ballots.get(effect.ballot)
        is_open = effect.parent in council.head.parents and (
            parent is None or ballot is None or takes_votes(service, parent, ballot)
        )
        return {None} if is_open else set()
    undecided = (pending[id] for id in motions if id in pending and not council.passed(id))
    return {find_superseded_reason(council, motion, service.clock()) for motion in undecided}


def _judge_open(service: CouncilSource, council: Council, found: AssentFate) -> AssentFate:
    latest = found.last[0]
    values = _list_values(found.standing)
    if rivals := [one.id for one in found.last if one.value != latest.value]:
        # A restore can hide from one device what it signed before. Its own dates need no margin.
        is_one_device = len({_find_device(service, council, one) for one in found.last}) == 1
        is_clear = values == {latest.value} and (is_one_device or is_clearly_later(council, latest.id, rivals))
        return found._replace(fate="crossed", is_asked=not is_clear, is_noted=True)
    if (latest.choice in values) == latest.agrees:
        return found
    # The motion's own item asks for an assent that has ended. Nothing else asks for a withdrawal.
    return found._replace(fate="void", is_asked=not latest.agrees, is_noted=not latest.agrees)


def _judge_decided(service: CouncilSource, council: Council, found: AssentFate, decided: Decided) -> AssentFate:
    latest = found.last[0]
    choice = build_choice_key(decided.effect)
    opposed = [one for one in found.last if (one.choice == choice) != one.agrees]
    is_overtaken = found.used is not None and any(_get_epoch(council, one) < decided.epoch for one in opposed)
    is_crossed = len(_list_values(found.last)) > 1
    if any(one.choice != choice for one in found.standing):  # She helps to replace the council's instruction.
        found = _judge_open(service, council, found)
        return found._replace(is_noted=found.is_noted or is_overtaken)
    found = found._replace(is_open=False, standing=[])
    if is_overtaken:
        return found._replace(fate="crossed" if is_crossed else "late", is_noted=True)
    if opposed and latest.choice != choice and latest.agrees:
        return found._replace(fate="instructed")
    if latest.agrees and decided.assents and found.used is None:
        return found._replace(fate="late")
    if found.used is not None and opposed:
        return found._replace(fate="late")
    return found._replace(fate="counted" if decided.epoch <= council.head.number else "confirmed")
