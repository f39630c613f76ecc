"""Reapply revocations of access that were lost when the web server was restored from a backup.

Each phone remembers the revocations that it has seen: of devices, programs and nodes, and of members who left, were
removed or got new keys. After a restore, phones automatically resubmit those that a person's own signature proves, such
as the loss of a phone. Members are reminded of all others, and have to repeat them.
"""

from typing import Final, Literal, NamedTuple

import msgspec
from litestar import get, post
from litestar.params import JSONBody

from folkmoot.views.queries.members.revocations import REVOCATION_KINDS
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web.admin.restored_backup import find_backup_time
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.epoch.own_acts import is_revocation_signed
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operations.members import RevokeDevice
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import (
    Membership,
    format_did_key,
    format_node_key,
    format_operation_id,
    parse_did_key,
    parse_operation_id,
)

_MAX_REVOCATIONS: Final = 200
"""The maximum number of revocations that a phone remembers. These are the latest ones."""
_FACT_PREFIX: Final = "shut out "


class Revocation(msgspec.Struct, frozen=True):
    """A record that a member or a device has lost access to the council.

    Phones keep these records, since restoring the web server from an older backup would give the access back.

    kind: `phone` if a device was revoked, `left` or `removed` if the member left or was removed, `keys` if she got new
        keys, `node` if she removed a node.
    membership: the id of that member's membership.
    device, grant: for a lost phone, its key, and its owner's signature (hex) that revokes it.
    key, operation: the replaced person key or the removed node, and the operation that ended it (hex). Records that
        phones stored under an older release lack them.
    """

    kind: Literal["phone", "left", "removed", "keys", "node"]
    membership: str
    device: str = ""
    grant: str = ""
    key: str = ""
    operation: str = ""


class Reminder(NamedTuple):
    """A reminder that restoring a backup has given the member `who` their access back.

    Their access had been revoked after the backup was made.

    kind: how it had been revoked, as in `Revocation`, such as `left` or `removed`.
    node: the id of the removed node, or empty.
    """

    kind: str
    who: PersonAnswer
    node: str


@get("/c/{council:str}/out", sync_to_thread=False)
def list_revocations(visit: VisitDependency) -> list[Revocation]:
    """List the latest revocations of access, such as lost phones and removed members, the newest first.

    Phones store this list in case a restored backup undoes a revocation.
    """
    revocations: list[Revocation] = []
    for link in reversed(visit.council.branch.links):
        revocations += [
            _build_revocation(visit, effect) for effect in link.effects if effect["kind"] in REVOCATION_KINDS
        ]
        if len(revocations) >= _MAX_REVOCATIONS:
            break
    return revocations[:_MAX_REVOCATIONS]


def _build_revocation(visit: Visit, effect: EpochEntry) -> Revocation:
    assert "membership" in effect
    kind = REVOCATION_KINDS[effect["kind"]]
    membership = effect["membership"]
    member = format_operation_id(membership)
    if effect["kind"] == "rekey":
        return Revocation("keys", member, key=effect["replaces"].hex(), operation=effect["reason"].hex())
    if effect["kind"] == "revoke-node":
        return Revocation("node", member, key=effect["node"].hex(), operation=effect["reason"].hex())
    envelope = None
    if kind == "phone":
        envelope = visit.service.find_envelope(visit.council.id, effect["reason"])
    if envelope is None:
        return Revocation(kind, member)  # type: ignore[arg-type]  # a value of `REVOCATION_KINDS`
    body = envelope.operation.body
    return Revocation("phone", member, format_did_key(body["device"]), body["grant"].hex())


@post("/c/{council:str}/out", status_code=200, sync_to_thread=False)
def submit_revocations(visit: VisitDependency, data: JSONBody[list[Revocation]]) -> list[Revocation]:
    """Compare the revocations that a phone remembers with a log that was restored from a backup.

    Returns the revocations of lost phones that the log lacks, so that the phone can submit them again. For all other
    missing revocations, members get a reminder.
    """
    if find_backup_time(visit.hall) is None:
        return []
    members = visit.council.head.members
    missing = list[Revocation]()
    reminders = _load_reminders(visit)
    for revocation in data[:_MAX_REVOCATIONS]:
        member = Membership(parse_operation_id(revocation.membership))
        if member not in members or members[member].seat is not None:
            continue
        if revocation.kind == "phone":
            body = RevokeDevice(member, parse_did_key(revocation.device), _parse_hex(revocation.grant))
            program = visit.council.head.programs.get(body.device)
            is_back = body.device in members[member].devices or (program is not None and program.membership == member)
            if is_back and is_revocation_signed(visit.council.id, members[member].person, body):
                missing.append(revocation)
        elif revocation.kind in ("keys", "node"):
            if key := _find_returned_key(visit, members[member], revocation, data[:_MAX_REVOCATIONS]):
                reminders[f"{format_operation_id(member)} {key}"] = revocation.kind
        elif member != visit.me:
            reminders[format_operation_id(member)] = revocation.kind
    if reminders != _load_reminders(visit):
        visit.hall.local.service.save_fact(_FACT_PREFIX + visit.council.id.hex(), msgspec.json.encode(reminders))
        visit.hall.service.signal_change()
    return missing


def _find_returned_key(visit: Visit, member: Member, revocation: Revocation, remembered: list[Revocation]) -> str:
    """Return the replaced person key or removed node (hex) that the restore has made valid again, or an empty text."""
    if revocation.kind == "keys" and not revocation.key:
        return member.person.hex() if remembered.count(revocation) > _count_rekeys(visit, member) else ""
    _, entry = visit.council.settled.get(_parse_hex(revocation.operation), (0, None))
    is_recorded = (
        entry is not None and entry["kind"] in REVOCATION_KINDS
    )  # A motion in the backup may have lapsed instead.
    return revocation.key if not is_recorded and _has_key(member, revocation.key) else ""


def _has_key(member: Member, key: str) -> bool:
    return any(key == one.hex() for one in (member.person, *member.nodes))


def _count_rekeys(visit: Visit, member: Member) -> int:
    effects = (effect for link in visit.council.branch.links for effect in link.effects)
    return sum(effect["kind"] == "rekey" and effect["membership"] == member.membership for effect in effects)


def _parse_hex(text: str) -> bytes:
    try:
        return bytes.fromhex(text)
    except ValueError as error:
        raise Malformed("grant", "A signature or an id must consist of hex digits.") from error


def _load_reminders(visit: Visit) -> dict[str, str]:
    """Map `MEMBERSHIP`, or `MEMBERSHIP KEY` for a key that is valid again, to the kind of the lost revocation."""
    stored = visit.service.load_fact(_FACT_PREFIX + visit.council.id.hex())
    return {} if stored is None else msgspec.json.decode(stored, type=dict[str, str])


def list_reminders(visit: Visit) -> list[Reminder]:
    """List the members who got their revoked access back because the web server was restored from an older backup.

    The other members are reminded to revoke it again. Empty if no backup was restored.
    """
    if find_backup_time(visit.hall) is None:
        return []
    reminders = []
    for subject, kind in _load_reminders(visit).items():
        id, _, key = subject.partition(" ")
        member = visit.council.head.members.get(Membership(parse_operation_id(id)))
        if member is not None and (
            _has_key(member, key) if key else kind != "keys" or not _count_rekeys(visit, member)
        ):
            node = format_node_key(bytes.fromhex(key)) if kind == "node" else ""
            reminders.append(Reminder(kind, visit.names.person(member.membership), node))
    return reminders


ROUTES = [list_revocations, submit_revocations]
