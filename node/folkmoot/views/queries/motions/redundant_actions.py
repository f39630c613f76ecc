"""Find out whether an operation by which members change their own status is redundant, and say why.

These operations say that a member is away, is back or leaves, or they add or remove a device, a program or a node.
Saying "I am away" a second time is redundant, for example.
"""

from typing import Final

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.own_acts import apply_own_act
from folkmoot_protocol.council.epoch.record import OWN_ACT_BODIES, GoverningOperation
from folkmoot_protocol.council.epoch.transition import MAX_ACTS
from folkmoot_protocol.council.operations.kinds import (
    Absent,
    EnrolDevice,
    EnrolNode,
    EnrolProgram,
    Leave,
    Return,
    RevokeDevice,
    RevokeNode,
    parse_body,
)
from folkmoot_protocol.log.dag import NOT_ABSORBED
from folkmoot_protocol.log.operation import Operation

_REDUNDANT_REASONS: Final[dict[str, str]] = {
    RevokeDevice.__name__: "this device is not on the list",
    EnrolNode.__name__: "the member has as many nodes as the charter allows",
    RevokeNode.__name__: "this node is not on the list",
    Absent.__name__: "the member is already away",
    Return.__name__: "the member is not away",
    Leave.__name__: "this person is no longer a member",
}


def list_absent_members(council: Council) -> frozenset[bytes]:
    """Return the members who last said that they are away.

    This includes operations that are not part of the council's latest signed state yet.
    """
    absent = {id for id, member in council.head.members.items() if member.absent}
    for fact in council.pending().acts:
        if fact.membership is not None and isinstance(fact.body, Absent):
            absent.add(fact.membership)
        elif fact.membership is not None and isinstance(fact.body, Return):
            absent.discard(fact.membership)
    return frozenset(absent)


def find_redundant_reason(council: Council, operation: bytes) -> str | None:
    """Return why a pending change of a member's own status, such as being away, will have no effect.

    None if it will have an effect, or if the operation is of another kind. The tellers sign no new epoch for a
    redundant operation, so callers need not wait for one.
    """
    fact = next((fact for fact in council.pending().acts if fact.id == operation), None)
    if fact is None or council.dag.absorbed[council.dag.rows[operation]] != NOT_ABSORBED:
        return None
    if council.head.forming and isinstance(fact.body, Absent | Return):
        return None
    record = council.compose()
    effects = () if record is None else record.effects
    if any(effect.get("reason") == operation for effect in effects) or len(effects) >= MAX_ACTS:
        return None
    return _get_redundant_reason(council, fact.body)


def predict_redundant_reason(council: Council, operation: Operation) -> str | None:
    """Return why a change of a member's own status, such as being away, would have no effect if it were submitted now.

    None if it would have an effect. This assumes that pending status changes take effect first.
    """
    body = parse_body(operation)
    pending = council.pending()
    standing = council.standings.at(operation.author, council.head.number)
    if (
        not isinstance(body, OWN_ACT_BODIES)
        or standing is None
        or (council.head.forming and isinstance(body, Absent | Return))
    ):
        return None
    state = council.coming()
    fact = GoverningOperation(operation.id, 0, operation.time, operation.author, standing.membership, body)
    for earlier in pending.acts:
        state, _ = apply_own_act(state, earlier)
    return _get_redundant_reason(council, body) if apply_own_act(state, fact)[1] is None else None


def find_no_change_reason(council: Council, operation: Operation) -> str | None:
    """Return why a change of a member's own status, such as being away, had no effect when the tellers processed it.

    Usually the same change had just been made. None if the operation had an effect, or has not been processed yet.
    """
    is_processed = council.dag.absorbed[council.dag.rows[operation.id]] != NOT_ABSORBED
    if (
        not is_processed
        or operation.id in council.settled
        or any(fact.id == operation.id for fact in council.head.acts)
    ):
        return None
    return _get_redundant_reason(council, parse_body(operation))


def _get_redundant_reason(council: Council, act: object) -> str | None:
    """Return the explanation for a redundant change of a member's status, such as `the member is already away.`

    The caller has already found that the operation changes nothing.

    act: the operation's body. The result is None unless it says that a member is away, is back or leaves, or adds or
        removes a device, a program or a node.
    """
    reason = (
        _describe_device_problem(council, act)
        if isinstance(act, EnrolDevice | EnrolProgram)
        else _REDUNDANT_REASONS.get(type(act).__name__)
    )
    return None if reason is None else f"{reason}."


def _describe_device_problem(council: Council, request: EnrolDevice | EnrolProgram) -> str:
    """Explain why a device's or program's key cannot be added: it already was, it was removed, or there are too many.

    Devices and programs count towards the same limit.
    """
    head = council.head
    if request.device in head.programs or any(request.device in member.devices for member in head.members.values()):
        return "this device has already been added"
    if request.device in head.devices_ever or (request.membership, request.device) in head.barred:
        if isinstance(request, EnrolProgram):
            return (
                "this key was removed, and cannot be added again. Make a new one: moot device program NAME --may ACTION"
            )
        return (
            "this device was removed, and cannot be added again. Import the key there under another name, "
            "which makes a new device (moot key import NAME), and add that one"
        )
    return "the member already has as many devices and programs as the charter allows. First remove one: moot device revoke DEVICE"
