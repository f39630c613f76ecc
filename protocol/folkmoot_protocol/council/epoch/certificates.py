"""Apply the certified result of a ballot to the next epoch, if it passes the door (7.8)."""

from dataclasses import replace

from msgspec import structs

from ...ids import Membership
from .. import lapse_reasons
from ..charter import UnknownRules
from ..epoch_entry import EpochEntry, add_cause
from ..operations.seats import Believe, Instruct
from .agenda_effects import find_round_lapse, record_result
from .committees import apply_committee_decision
from .consent import Consent
from .decision_history import SettledSubject
from .door import Permit, permit_agenda_item, permit_result
from .draft import EpochDraft
from .effect_subjects import list_settled_subjects, list_subjects
from .open_motions import OpenMotions
from .record import BallotOutcome, Decision, LapsedEffect
from .reserved_subjects import reserve_for_assemblies
from .state import DecidedEffect, EpochState, ProposedEffect

__all__ = ["apply_certificate"]


def apply_certificate(draft: EpochDraft, motions: OpenMotions, certificate: bytes, decision: Decision) -> None:
    """Record what follows from a ballot's result: its effect, or why that lapses. Raises `UnknownRules`.

    certificate: the id of the operation that proves `decision`.
    """
    if decision.ballot in draft.state.decided:
        return  # Several tellers may publish the same certificate.
    draft.absorb_passive()
    ballot = decision.ballot
    before = draft.state
    accepted = {id: acceptance for id, acceptance in before.accepted.items() if id != ballot}
    draft.state = replace(before, decided=before.decided | {ballot}, accepted=accepted)
    try:
        if decision.opened < before.replaced:
            raise LapsedEffect(lapse_reasons.TELLERS_REPLACED)
        permit, dropped = permit_result(draft.previous, before, decision)
        decision = structs.replace(decision, effect=None if permit is None else permit.effect)
        entry = _apply_once(draft, motions, certificate, decision, permit, dropped)
    except LapsedEffect as lapse:
        entry = draft.build_lapse_record(lapse, decision.effect)
    except UnknownRules:
        draft.state = before
        raise
    draft.decision_count += 1
    # An instruction is about another council's ballot, and keeps that ballot's id.
    entry = add_cause(entry, ballot=entry.get("ballot", ballot), record=decision.record, reason=certificate)
    # Once the councils have answered, one delegate or teller can repeat that ballot at will.
    is_quiet = _is_quiet_lot(draft, decision) or _is_councils_answer(draft, decision)
    draft.record_decision(entry, certificate, is_quiet=is_quiet)
    if entry["kind"] == "decision":  # Votes against that were not public have ended answers only now.
        motions.leads.recount(_get_outcome(decision).unwanted, certificate)


def _apply_once(
    draft: EpochDraft,
    motions: OpenMotions,
    certificate: bytes,
    decision: Decision,
    permit: Permit | None,
    dropped: list[bytes],
) -> EpochEntry:
    """Apply a result unless its agenda item has one already, and return its entry. Raises `LapsedEffect`."""
    if decision.item is not None:
        if decision.item in draft.state.items:
            raise LapsedEffect(lapse_reasons.ITEM_DECIDED)
        draft.state = replace(draft.state, items=draft.state.items | {decision.item})
    if decision.round is None:
        return _apply_result(draft, motions, certificate, decision, permit, dropped)
    if why := find_round_lapse(draft.state, decision.round):
        return {"kind": "lapse", "why": why}
    try:
        entry = _apply_result(draft, motions, certificate, decision, permit, dropped)
    except LapsedEffect as lapse:  # The vote still counts as a round on its item.
        entry = draft.build_lapse_record(lapse, decision.effect)
    draft.state = record_result(draft.state, decision.round, decision.effect, entry)
    return add_cause(entry, step=decision.round.step)


def _apply_result(
    draft: EpochDraft,
    motions: OpenMotions,
    certificate: bytes,
    decision: Decision,
    permit: Permit | None,
    dropped: list[bytes],
) -> EpochEntry:
    outcome = _get_outcome(decision)
    if decision.committee is not None:
        return _apply_committee_result(draft, decision, decision.committee)
    if permit is not None:
        entry = _apply_effect(draft, motions, certificate, decision, permit)
        return add_cause(entry, dropped=dropped) if dropped else entry
    if dropped:
        raise LapsedEffect(lapse_reasons.NO_WINNER_BACKED)
    if outcome.unwanted is not None:
        motions.refuse_effect(outcome.unwanted, outcome.against, certificate)
    elif outcome.kept is not None and not _is_outvoted(draft, motions, decision, outcome.kept):
        settled = SettledSubject(certificate, decision.ballot, outcome.voters, motions.encode_effect(outcome.kept))
        motions.end_rival_assents(
            list_subjects(outcome.kept), replace(settled, overrides_ballots=not draft.rules.one_door)
        )
    return {"kind": "decision"}


def _apply_effect(
    draft: EpochDraft, motions: OpenMotions, certificate: bytes, decision: Decision, permit: Permit
) -> EpochEntry:
    if _is_outvoted(draft, motions, decision, permit.effect):
        raise LapsedEffect(lapse_reasons.DECIDED_OTHERWISE)
    if decision.round is not None:
        completed = permit_agenda_item(draft.state, decision.round, permit)
        if completed is None:
            return {"kind": "decision"}
        permit = completed
    effect = permit.effect
    outcome = _get_outcome(decision)
    is_assembly = decision.item is not None or decision.round is not None
    state = reserve_for_assemblies(draft.state, effect, "assembly" if is_assembly else "ballot", decision.opened)
    cause = decision.announced or decision.ballot
    by_ballot = not _is_uncontested_belief(state, effect, decision)
    entry = draft.apply_permitted(state, permit, cause, by_ballot=by_ballot, spared=outcome.spared)
    if not _is_quiet_lot(draft, decision):
        settled = SettledSubject(certificate, decision.ballot, outcome.voters, motions.encode_effect(effect))
        motions.end_rival_assents(list_settled_subjects(effect), settled)
    return entry


def _apply_committee_result(draft: EpochDraft, decision: Decision, committee: str) -> EpochEntry:
    state, entry = apply_committee_decision(draft.state, decision.ballot, committee, decision.opened)
    members = state.committees[committee].members
    if any(member in state.members and member not in members for member in _get_outcome(decision).asked):
        raise LapsedEffect(lapse_reasons.COMMITTEE_MEMBER_REMOVED)
    draft.state = state
    return entry


def _is_outvoted(
    draft: EpochDraft, motions: OpenMotions, decision: Decision, effect: ProposedEffect | DecidedEffect
) -> bool:
    """Return whether a conflicting decision, lead or tally overrides the effect that a ballot would have."""
    if decision.round is not None:
        return False  # Such an election adds to the holders of the office, whoever they are by now.
    if _is_councils_answer(draft, decision):
        return False  # Delegates could otherwise get ahead of their councils' instructions, by a shorter ballot.
    if isinstance(effect, Instruct):
        opponents = motions.leads.list_opponents(effect) | motions.recounts.list_opponents(effect)
        if _is_outnumbered(decision.consent, opponents):
            return True
    voters = len(_get_outcome(decision).voters)
    encoded = motions.encode_effect(effect)
    return motions.rivals.is_ballot_outvoted(draft.state, decision.ballot, voters, effect, encoded)


def _is_outnumbered(consent: Consent, supporters: set[Membership]) -> bool:
    """Return whether a ballot's yeses do not outnumber the `supporters` of another answer who did not vote yes.

    In a secret ballot, as many of them as possible are taken not to have voted yes. Otherwise a no could help it pass.
    """
    signers = consent.signers.keys()
    opponents = len(supporters - signers) + min(len(supporters & signers), consent.unknown_others)
    return opponents > 0 and len(signers) - consent.unknown_others <= opponents


def _is_councils_answer(draft: EpochDraft, decision: Decision) -> bool:
    """Return whether a ballot gives an instruction, and a member council itself voted for that."""
    is_instructed = b"" in decision.consent.signers.values()
    counts_answers = draft.rules.answers_follow_question and decision.counts_answers
    return counts_answers and isinstance(decision.effect, Instruct) and is_instructed


def _is_uncontested_belief(state: EpochState, effect: DecidedEffect, decision: Decision) -> bool:
    """Return whether a ballot believes a council that could not contest it, for lack of a seat or of the notice."""
    member = state.members.get(Membership(effect.seat)) if isinstance(effect, Believe) else None
    return member is not None and (member.since > decision.opened or not decision.may_rescue)


def _is_quiet_lot(draft: EpochDraft, decision: Decision) -> bool:
    """Return whether this is a lot that neither ages motions nor ends assents, because one member can cause it."""
    return draft.rules.one_door and decision.consent.way == "lot"


def _get_outcome(decision: Decision) -> BallotOutcome:
    assert decision.outcome is not None
    return decision.outcome
