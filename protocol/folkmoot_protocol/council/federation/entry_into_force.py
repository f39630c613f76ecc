"""The steps between the adoption of a text or a charter and its entry into force. If the charter says so, the councils
that send delegates to this one first have to agree to it (endorse it).
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, Final

from msgspec import structs

from ...errors import Malformed
from .. import lapse_reasons
from ..charter import Charter, parse_charter
from ..epoch.record import EpochState, LapsedEffect
from ..epoch_entry import AdoptEntry, CharterEntry, EpochEntry
from ..operations.kinds import Adopt, CharterChange
from ..operations.seats import Instruct
from .adopted_texts import (
    AdoptedText,
    EndorsementReply,
    EndorsementResult,
    PendingCharter,
    PendingText,
    UnparsedCharter,
)
from .reviews import is_sent_back_since, list_open_questions
from .seats import apply_instruct

__all__ = ["ADOPTION_HANDLERS", "release_endorsed"]

Step = tuple[EpochState, EpochEntry]


def _apply_adoption(state: EpochState, number: int, effect: Adopt) -> Step:
    current = state.adopted.get(effect.proposal)
    if effect.replaces != (None if current is None else current.version):
        raise LapsedEffect(lapse_reasons.OTHER_VERSION_ADOPTED)
    if effect.proposal in state.withdrawn:
        raise LapsedEffect(lapse_reasons.PROPOSAL_WITHDRAWN)
    if any(operation == effect.version for operation, _ in state.own_erased | state.erased):
        raise LapsedEffect(lapse_reasons.TEXT_ERASED)
    before = state.in_force(effect.proposal)
    _check_matter(state, before, effect.matter)
    referred = {proposal: pending for proposal, pending in state.referred.items() if proposal != effect.proposal}
    record: AdoptEntry = {
        "kind": "adopt",
        "proposal": effect.proposal,
        "version": effect.version,
        "replaces": effect.replaces,
    }
    if effect.matter:
        record["matter"] = effect.matter
    # A text that is in force already needs no new endorsement. With another matter, it would bind other councils.
    if state.refers and (before is None or (before.version, before.matter) != (effect.version, effect.matter)):
        referred[effect.proposal] = PendingText(before)
        record["referred"] = True
    adopted = {**state.adopted, effect.proposal: AdoptedText(effect.version, number, effect.matter)}
    return replace(state, adopted=adopted, referred=referred), record


def _check_matter(state: EpochState, text_in_force: AdoptedText | None, matter: str) -> None:
    """Raise `LapsedEffect` if councils that `text_in_force` binds would not be asked about the next version."""
    is_narrowed = text_in_force is not None and matter not in ("", text_in_force.matter)
    if is_narrowed and state.refers and state.charter.behaviour.delegates_only_propose:
        raise LapsedEffect(lapse_reasons.MATTER_CHANGED)


def _apply_charter_change(state: EpochState, number: int, effect: CharterChange) -> Step:
    if state.refers:
        amendment = PendingCharter(_read_proposed_charter(state, effect), effect.replaces, number)
        record: CharterEntry = {"kind": "charter", "charter": amendment.charter.digest(), "replaces": effect.replaces}
        return replace(state, amendment=amendment), {**record, "referred": True}
    charter = _parse_new_charter(state, effect.charter, effect.replaces)
    record = {"kind": "charter", "charter": charter.digest(), "replaces": effect.replaces}
    return replace(state, charter=charter, amendment=None), record


def _read_proposed_charter(state: EpochState, effect: CharterChange) -> Charter | UnparsedCharter:
    """Return a charter that is to wait. Raises `LapsedEffect`.

    If it were parsed, delegates could stop all epochs by naming unknown rules.
    """
    # Without a list of rules, parsing always fails. Such a map could have the digest of another subject.
    is_plausible = effect.replaces == state.charter.digest() and isinstance(effect.charter.get("rules"), list)
    if is_plausible and state.charter.behaviour.delegates_only_propose:
        return UnparsedCharter(effect.charter)
    return _parse_new_charter(state, effect.charter, effect.replaces)


def _parse_new_charter(state: EpochState, data: dict[str, Any], replaces: bytes) -> Charter:
    """Parse the new charter in `data`. Raises `LapsedEffect` if it cannot replace the council's present charter.

    replaces: the digest of the charter that it is meant to replace.
    """
    if replaces != state.charter.digest():
        raise LapsedEffect(lapse_reasons.CHARTER_CHANGED)
    try:
        charter = parse_charter(data)
    except Malformed as error:
        raise LapsedEffect(f"{lapse_reasons.CHARTER_INVALID}: {error.rule}") from error
    if charter.tellers != state.profile:
        raise LapsedEffect(lapse_reasons.CHARTER_CHANGES_PROFILE)
    if len(state.members) > charter.size.max:
        raise LapsedEffect(lapse_reasons.TOO_MANY_MEMBERS)
    if len(state.members) < charter.size.min:
        # Below its minimum size, the council could not even change the charter back.
        raise LapsedEffect(lapse_reasons.TOO_FEW_MEMBERS)
    return charter


def _apply_endorsement(state: EpochState, number: int, effect: EndorsementResult) -> Step:
    if is_sent_back_since(state, effect.subject, effect.opened):
        raise LapsedEffect(lapse_reasons.TEXT_SENT_BACK)
    amendment = state.amendment
    if amendment is not None and amendment.charter.digest() == effect.subject:
        return _apply_charter_endorsement(state, effect, amendment)
    proposals = [proposal for proposal, adopted in state.adopted.items() if adopted.version == effect.subject]
    if not proposals:
        raise LapsedEffect(lapse_reasons.OTHER_VERSION_ADOPTED)
    (proposal,) = proposals
    if proposal not in state.referred:
        raise LapsedEffect(lapse_reasons.TEXT_IN_FORCE)
    if state.adopted[proposal].epoch > effect.opened:
        # The same text may have been adopted for another matter.
        raise LapsedEffect(lapse_reasons.TEXT_ADOPTED_AGAIN)
    if any(operation == effect.subject for operation, _ in state.erased):
        raise LapsedEffect(lapse_reasons.TEXT_ERASED)
    pending = state.referred[proposal]
    _check_matter(state, pending.before, state.adopted[proposal].matter)  # It may have been adopted under older rules.
    # One teller could otherwise ask until only a few friends answer.
    if effect.is_lead and effect.subject in state.list_returned_texts():
        effect = structs.replace(effect, given=False)
    if not effect.given or list_open_questions(state, effect.subject):
        pending = replace(pending, returned=not effect.given, endorsed=effect.given)
        return replace(state, referred={**state.referred, proposal: pending}), _build_waiting_record(effect)
    return _put_into_force(state, proposal)


def _build_waiting_record(effect: EndorsementResult) -> EpochEntry:
    """Return the item for the next epoch which says that an adopted text is still not in force.

    Its kind is `returned` if the member councils rejected the text. It is `endorsed` if they agreed to it, but another
    council, which the charter names to review texts, has asked questions about it that are still unanswered.

    effect: the result of asking the member councils.
    """
    if effect.given:
        return {"kind": "endorsed", "version": effect.subject}
    return {"kind": "returned", "version": effect.subject}


def _put_into_force(state: EpochState, proposal: bytes) -> Step:
    pending = state.referred[proposal]
    version = state.adopted[proposal].version
    referred = {other: text for other, text in state.referred.items() if other != proposal}
    replaced = None if pending.before is None else pending.before.version
    record: EpochEntry = {"kind": "in-force", "proposal": proposal, "version": version, "replaces": replaced}
    return replace(state, referred=referred), record


def _apply_charter_endorsement(state: EpochState, effect: EndorsementResult, amendment: PendingCharter) -> Step:
    if amendment.epoch > effect.opened:
        raise LapsedEffect(lapse_reasons.TEXT_ADOPTED_AGAIN)
    if effect.given or not state.charter.behaviour.delegates_only_propose:
        charter = _parse_new_charter(state, amendment.charter.data(), amendment.replaces)
        if effect.given and not list_open_questions(state, effect.subject):
            record: EpochEntry = {"kind": "charter", "charter": effect.subject, "replaces": amendment.replaces}
            return replace(state, charter=charter, amendment=None), record
    pending = replace(amendment, returned=not effect.given, endorsed=effect.given)
    return replace(state, amendment=pending), _build_waiting_record(effect)


def release_endorsed(state: EpochState, number: int) -> tuple[EpochState, list[EpochEntry]]:
    """Put into force each adopted text or charter to which the member councils have agreed (endorsed it).

    A text keeps waiting while the council that reviews it has unanswered questions. Return the new state, and the
    entries for the signed record of epoch `number`.
    """
    effects: list[EpochEntry] = []
    for subject in sorted(state.waiting().keys() - state.pending.keys()):
        proposals = [
            proposal for proposal, pending in state.referred.items() if state.adopted[proposal].version == subject
        ]
        amendment = state.amendment
        pending = state.referred[proposals[0]] if proposals else amendment
        if pending is None or not pending.endorsed or list_open_questions(state, subject):
            continue
        try:
            state, effect = _apply_endorsement(state, number, EndorsementResult(subject, number, True))
        except LapsedEffect:  # The text was erased, or the charter no longer fits. The councils can be asked again.
            state = _mark_returned(state, proposals)
            effect = {"kind": "returned", "version": subject}
        effects.append(effect)
    return state, effects


def _mark_returned(state: EpochState, proposals: list[bytes]) -> EpochState:
    """Return the state in which adopted texts are marked as sent back, so that the member councils can be asked again.

    proposals: the ids of the proposals to which the texts belong. If it is empty, the pending new charter is marked.
    """
    if not proposals:
        assert state.amendment is not None
        return replace(state, amendment=replace(state.amendment, returned=True, endorsed=False))
    returned = {proposal: replace(state.referred[proposal], returned=True, endorsed=False) for proposal in proposals}
    return replace(state, referred={**state.referred, **returned})


def _apply_endorsement_reply(state: EpochState, number: int, effect: EndorsementReply) -> Step:
    answer = "yes" if effect.given else "no"
    instruction = Instruct(effect.parent, effect.ballot, [(1, 1, answer)], why=effect.why)
    state, entry = apply_instruct(state, number, instruction, asked=True)
    if effect.is_lead:  # Only the council that asks can tell whether leads count.
        return state, {"kind": "lead", "parent": effect.parent, "ballot": effect.ballot, "choice": answer}
    return state, entry


ADOPTION_HANDLERS: Final[dict[type, Callable[..., Step]]] = {
    Adopt: _apply_adoption,
    CharterChange: _apply_charter_change,
    EndorsementResult: _apply_endorsement,
    EndorsementReply: _apply_endorsement_reply,
}
"""The class of each decision's effect by which texts and charters are adopted or come into force -> the function that
applies it to the council's state.
"""
