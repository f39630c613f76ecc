"""The changes that members make alone: to their devices, programs, nodes and presence, and by leaving (7.12)."""

from dataclasses import replace

from ...ids import Membership
from ...keys import ENROLMENT_DOMAIN, LEAVE_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, verify
from ..epoch_entry import EpochEntry
from ..federation.seats import remove_member
from ..membership.roll import Member, NodeListing, Program
from ..operations.kinds import (
    Absent,
    EnrolDevice,
    EnrolNode,
    EnrolProgram,
    Leave,
    RevokeDevice,
    RevokeNode,
    enrolment_message,
    node_message,
)
from ..operations.members import leave_message, program_message, revocation_message
from .effects import is_key_used, replace_member
from .record import EpochState, GoverningOperation

__all__ = ["apply_own_act", "is_revocation_signed"]


def is_revocation_signed(council: bytes, person: bytes, body: RevokeDevice) -> bool:
    """Return whether this person signed the revocation of a device. It does not matter who published it."""
    return verify(person, REVOCATION_DOMAIN, revocation_message(council, body.membership, body.device), body.grant)


def apply_own_act(state: EpochState, fact: GoverningOperation) -> tuple[EpochState, EpochEntry | None]:
    """Apply a member's operation that needs no decision of the council.

    With it, the member enrols or revokes a device, a program or a node, leaves, declares an absence, or returns.

    Return the new state, and the change's entry for the epoch's signed record, whose `kind` is for example `leave` or
    `enrol-node`. The entry is None if there is nothing to record, for example because a signature is not valid or a
    limit of the charter is reached.
    """
    body = fact.body
    author = fact.membership
    subject = body.membership if isinstance(body, EnrolDevice | EnrolProgram | RevokeDevice) else author
    member = state.members.get(Membership(subject or b""))
    if member is None or member.seat is not None:
        return state, None  # A seat's devices are determined by the epochs of its own council.
    if isinstance(body, RevokeDevice):
        if not is_revocation_signed(state.council, member.person, body):
            return state, None
        if body.device in state.programs and state.programs[body.device].membership == member.membership:
            programs = {key: program for key, program in state.programs.items() if key != body.device}
            return replace(state, programs=programs), {
                "kind": "revoke-device",
                "membership": member.membership,
                "device": body.device,
            }
        if body.device not in member.devices:
            # The enrolment may still arrive, in this epoch or a later one.
            return replace(state, barred=state.barred | {(member.membership, body.device)}), None
        changed = replace(member, devices=member.devices - {body.device})
        return replace_member(state, changed), {
            "kind": "revoke-device",
            "membership": member.membership,
            "device": body.device,
        }
    if isinstance(body, EnrolDevice | EnrolProgram):
        return _enrol_key(state, member, body)
    if isinstance(body, Leave):
        # The person's own signature is valid even if the device that published it is revoked in the same epoch.
        if not verify(member.person, LEAVE_DOMAIN, leave_message(state.council, member.membership), body.grant):
            return state, None
        return remove_member(state, member.membership), {"kind": "leave", "membership": member.membership}
    if fact.author not in member.devices:
        return state, None  # The device has been revoked since, so its request has no effect.
    if isinstance(body, EnrolNode):
        if body.node not in member.nodes and len(member.nodes) >= state.charter.limits.nodes:
            return state, None
        if not verify(body.node, NODE_DOMAIN, node_message(member.membership, body.node), body.possession):
            return state, None
        changed = member.with_node(NodeListing(body.node, tuple(body.addresses)))
        return replace_member(state, changed), {
            "kind": "enrol-node",
            "membership": member.membership,
            "node": body.node,
        }
    if isinstance(body, RevokeNode):
        if body.node not in member.nodes:
            return state, None
        return replace_member(state, member.without_node(body.node)), {
            "kind": "revoke-node",
            "membership": member.membership,
            "node": body.node,
        }
    absent = isinstance(body, Absent)
    if member.absent is absent:
        return state, None
    state = replace_member(state, replace(member, absent=absent))
    if absent:
        return state, {"kind": "absent", "membership": member.membership}
    return state, {"kind": "return", "membership": member.membership}


def _enrol_key(
    state: EpochState, member: Member, body: EnrolDevice | EnrolProgram
) -> tuple[EpochState, EpochEntry | None]:
    """Add the key of a member's device or program. Return the new state, and the entry for the epoch's record.

    The entry is None and the state unchanged if the key was used before, a proof is not valid, or the member has
    as many keys as the charter allows.
    """
    membership = member.membership
    key = body.device
    key_count = len(member.devices) + sum(program.membership == membership for program in state.programs.values())
    if is_key_used(state, key) or (membership, key) in state.barred or key_count >= state.charter.limits.devices:
        return state, None
    if isinstance(body, EnrolProgram):
        message = program_message(membership, member.person, key, body.kinds)
    else:
        message = enrolment_message(membership, member.person, key)
    if not verify(member.person, ENROLMENT_DOMAIN, message, body.grant):
        return state, None
    if not verify(key, POSSESSION_DOMAIN, message, body.possession):
        return state, None
    state = replace(state, devices_ever=state.devices_ever | {key})
    if isinstance(body, EnrolProgram):
        state = replace(state, programs={**state.programs, key: Program(membership, tuple(body.kinds))})
        return state, {"kind": "enrol-program", "membership": member.membership, "device": key, "kinds": body.kinds}
    changed = replace(member, devices=member.devices | {key})
    return replace_member(state, changed), {"kind": "enrol-device", "membership": member.membership, "device": key}
