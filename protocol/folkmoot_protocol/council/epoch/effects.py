"""What each decided effect changes, and when it lapses because it no longer fits the council (7.10)."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Final

from ...errors import Malformed, Refusal
from ...ids import Membership
from .. import lapse_reasons
from ..charter import TELLER_PROFILES, UnknownRules, parse_charter
from ..epoch_entry import EpochEntry, TellersEntry
from ..federation.entry_into_force import ADOPTION_HANDLERS
from ..federation.reviews import REVIEW_HANDLERS
from ..federation.seats import SEAT_HANDLERS, remove_member
from ..membership.roll import Member, NodeListing, build_tellers
from ..operations.kinds import Admit, Erase, Office, Rekey, Remove, SetShares, TellersChange
from .committees import COMMITTEE_HANDLERS
from .door import Permit, permit_replacement, permit_unchecked
from .record import ComposedEpoch, EpochState, LapsedEffect, seal_epoch
from .state import DecidedEffect

__all__ = [
    "apply_permitted",
    "compose_replacement",
    "is_key_used",
    "predict_lapse",
    "replace_member",
    "replace_tellers",
]


def apply_permitted(state: EpochState, number: int, permit: Permit) -> tuple[EpochState, EpochEntry]:
    """Apply a change that has passed the door, such as an admission, to the council's state.

    Return the new state, and the change's entry for the signed record of epoch `number`. Raises `LapsedEffect` if the
    change no longer fits the state.
    """
    return _EFFECT_HANDLERS[type(permit.effect)](state, number, permit.effect)


def predict_lapse(state: EpochState, effect: DecidedEffect) -> str | None:
    """Return why an effect, such as an admission, would lapse in `state` if it were decided now, or None."""
    try:
        apply_permitted(state, state.number + 1, permit_unchecked(effect))
    except LapsedEffect as lapse:
        return str(lapse)
    except UnknownRules:
        pass
    return None


def replace_member(state: EpochState, member: Member) -> EpochState:
    """Return `state` with this member added to the roll, or updated there."""
    return replace(state, members={**state.members, member.membership: member})


def is_key_used(state: EpochState, device: bytes) -> bool:
    """Return whether the key `device` has ever been enrolled for a member of this council, or is a serving teller's."""
    return device in state.devices_ever or device in state.serving()


def _apply_admission(state: EpochState, number: int, effect: Admit) -> tuple[EpochState, EpochEntry]:
    if effect.request not in state.requests:
        raise LapsedEffect(lapse_reasons.REQUEST_USED)
    invitation_id, time, request = state.requests[effect.request]
    invitation = state.invitations[invitation_id]
    if invitation.withdrawn:
        raise LapsedEffect(lapse_reasons.INVITATION_WITHDRAWN)
    if invitation.used >= invitation.uses:
        raise LapsedEffect(lapse_reasons.INVITATION_USED_UP)
    if invitation.expires is not None and time > invitation.expires:
        raise LapsedEffect(lapse_reasons.INVITATION_EXPIRED)
    if request.person in state.persons():
        raise LapsedEffect(lapse_reasons.ALREADY_A_MEMBER)
    if is_key_used(state, request.device):
        raise LapsedEffect(lapse_reasons.DEVICE_KEY_USED)
    if len(state.members) >= state.charter.size.max:
        raise LapsedEffect(lapse_reasons.COUNCIL_FULL)
    nodes = {} if request.node is None else {request.node: NodeListing(request.node, tuple(request.addresses or ()))}
    membership = Membership(effect.request)
    member = Member(membership, request.person, number, frozenset({request.device}), nodes)
    state = replace(
        state,
        requests={k: v for k, v in state.requests.items() if k != effect.request},
        invitations={**state.invitations, invitation_id: replace(invitation, used=invitation.used + 1)},
        devices_ever=state.devices_ever | {request.device},
    )
    return replace_member(state, member), {
        "kind": "admit",
        "membership": member.membership,
        "person": request.person,
        "device": request.device,
    }


def _apply_removal(state: EpochState, number: int, effect: Remove) -> tuple[EpochState, EpochEntry]:
    member = state.members.get(Membership(effect.membership))
    if member is None:
        raise LapsedEffect(lapse_reasons.MEMBERSHIP_ENDED)
    if len(state.members) == 1:
        raise LapsedEffect(lapse_reasons.NO_ONE_LEFT)
    return remove_member(state, member.membership), {"kind": "remove", "membership": member.membership}


def _apply_rekey(state: EpochState, number: int, effect: Rekey) -> tuple[EpochState, EpochEntry]:
    member = state.members.get(Membership(effect.membership))
    if member is None or member.seat is not None or member.person != effect.replaces:
        raise LapsedEffect(lapse_reasons.OLD_KEY_REPLACED)
    if not effect.proven():
        raise LapsedEffect(lapse_reasons.NEW_KEYS_UNPROVEN)
    if effect.person in state.persons() or is_key_used(state, effect.device):
        raise LapsedEffect(lapse_reasons.NEW_KEYS_USED)
    changed = replace(member, person=effect.person, devices=frozenset({effect.device}))
    # The member's programs are revoked, since anyone who had the lost key could have enrolled them.
    programs = {key: program for key, program in state.programs.items() if program.membership != member.membership}
    state = replace(state, devices_ever=state.devices_ever | {effect.device}, programs=programs)
    return replace_member(state, changed), {
        "kind": "rekey",
        "membership": member.membership,
        "person": effect.person,
        "device": effect.device,
        "replaces": effect.replaces,
    }


def _apply_tellers_change(state: EpochState, number: int, effect: TellersChange) -> tuple[EpochState, EpochEntry]:
    old = state.tellers_digest()
    if effect.replaces != old:
        raise LapsedEffect(lapse_reasons.TELLERS_CHANGED)
    state = replace_tellers(state, effect)
    tellers = [teller.data() for teller in sorted(effect.tellers, key=lambda teller: teller.key)]
    return state, {"kind": "tellers", "profile": effect.profile, "tellers": tellers, "replaces": old}


def compose_replacement(previous: EpochState, effect: TellersChange, basis: Iterable[bytes]) -> ComposedEpoch | Refusal:
    """Return the record of an epoch that only changes the tellers, or a refusal.

    Two thirds of the members have to sign it. All other decisions wait for the new tellers' first epoch.

    previous: the latest epoch.
    effect: the new tellers.
    basis: the ids of the operations on which the new epoch builds.
    """
    if effect.replaces != previous.tellers_digest():
        return Refusal("replaces", "the tellers to replace are not the council's current tellers.")
    try:
        after, entry = apply_permitted(previous, previous.number + 1, permit_replacement(effect))
    except LapsedEffect as lapse:
        return Refusal("tellers", f"these tellers cannot serve: {lapse}.")
    assert entry["kind"] == "tellers"
    record: TellersEntry = {**entry, "by": "members"}
    return seal_epoch(previous, basis, [record], replace(after, replaced=previous.number + 1))


def replace_tellers(state: EpochState, effect: TellersChange) -> EpochState:
    """Return `state` with the tellers that `effect` names, and with its rule for how many of them must agree (profile).

    Raises `LapsedEffect` if they cannot serve, for example because their number does not fit that rule.
    """
    profile = TELLER_PROFILES.get(effect.profile)
    keys = {teller.key for teller in effect.tellers}
    if profile is None or len(effect.tellers) != profile.n or len(keys) != profile.n:
        raise LapsedEffect(lapse_reasons.PROFILE_MISMATCH)
    if not all(teller.proven(state.council) for teller in effect.tellers):
        raise LapsedEffect(lapse_reasons.TELLER_KEY_UNPROVEN)
    if keys & state.devices_ever:
        raise LapsedEffect(lapse_reasons.TELLER_KEY_IS_DEVICE)
    try:
        charter = parse_charter({**state.charter.data(), "tellers": effect.profile})
    except Malformed as error:
        raise LapsedEffect(f"{lapse_reasons.CHARTER_INVALID_WITH_TELLERS}: {error.rule}") from error
    # A pending charter was based on the charter that this replaces.
    amendment = state.amendment if charter == state.charter else None
    tellers = build_tellers(effect.tellers)
    return replace(state, profile=effect.profile, tellers=tellers, charter=charter, amendment=amendment)


def _apply_erasure(state: EpochState, number: int, effect: Erase) -> tuple[EpochState, EpochEntry]:
    target = (effect.operation, effect.attachment)
    if target in state.erased:
        raise LapsedEffect(lapse_reasons.ALREADY_ERASED)
    record: EpochEntry = {"kind": "erase", "operation": effect.operation, "attachment": effect.attachment}
    return replace(state, erased=state.erased | {target}), record


def _apply_office(state: EpochState, number: int, effect: Office) -> tuple[EpochState, EpochEntry]:
    holders = tuple(Membership(m) for m in effect.members if m in state.members)
    if effect.members and not holders:
        raise LapsedEffect(lapse_reasons.CHOSEN_MEMBERS_LEFT)
    record: EpochEntry = {"kind": "office", "office": effect.office, "members": list(holders)}
    return replace(state, offices={**state.offices, effect.office: holders}), record


def _apply_shares(state: EpochState, number: int, effect: SetShares) -> tuple[EpochState, EpochEntry]:
    new_shares = {Membership(member): shares for member, shares in effect.shares if member in state.members}
    if not new_shares:
        raise LapsedEffect(lapse_reasons.CHOSEN_MEMBERS_LEFT)
    record: EpochEntry = {"kind": "shares", "shares": [[member, shares] for member, shares in new_shares.items()]}
    return replace(state, shares={**state.shares, **new_shares}), record


_EFFECT_HANDLERS: Final[dict[type, Callable[..., tuple[EpochState, EpochEntry]]]] = {
    Admit: _apply_admission,
    Remove: _apply_removal,
    Rekey: _apply_rekey,
    TellersChange: _apply_tellers_change,
    Erase: _apply_erasure,
    Office: _apply_office,
    SetShares: _apply_shares,
    **SEAT_HANDLERS,
    **COMMITTEE_HANDLERS,
    **ADOPTION_HANDLERS,
    **REVIEW_HANDLERS,
}
