"""Reapply revocations of access that were lost when the web server was restored from a backup.

Each phone remembers the revocations that it has seen: lost phones, and members who left, were removed or got new keys.
After a restore, phones automatically resubmit those that a person's own signature proves, such as the loss of a phone.
Members are reminded of all others, and have to decide them again.
"""

from typing import Final, Literal, NamedTuple

import msgspec
from litestar import get, post
from litestar.params import JSONBody

from node.api.schemas import PersonAnswer
from node.web.admin.restored_backup import find_backup_time
from node.web.visits import Visit, VisitDependency
from protocol.council.epoch.own_acts import is_revocation_signed
from protocol.council.epoch_entry import EpochEntry
from protocol.council.operations.members import RevokeDevice
from protocol.errors import Malformed
from protocol.ids import Membership, format_did_key, format_operation_id, parse_did_key, parse_operation_id

_MAX_REVOCATIONS: Final = 200
"""The maximum number of revocations that a phone remembers. These are the latest ones."""
_KINDS: Final = {"revoke-device": "phone", "leave": "left", "remove": "removed", "rekey": "keys"}
_FACT_PREFIX: Final = "shut out "


class Revocation(msgspec.Struct, frozen=True):
    """A record that a member or a device has lost access to the council.

    Phones keep these records, since restoring the web server from an older backup would give the access back.

    kind: `phone` if a device was revoked, `left` or `removed` if the member left or was removed, `keys` if she got new
        keys.
    membership: the id of that member's membership.
    device, grant: for a lost phone, its key, and its owner's signature (hex) that revokes it.
    """

    kind: Literal["phone", "left", "removed", "keys"]
    membership: str
    device: str = ""
    grant: str = ""


class Reminder(NamedTuple):
    """A reminder that restoring a backup has given the member `who` their access back.

    Their access had been revoked after the backup was made.

    kind: how it had been revoked, as in `Revocation`, such as `left` or `removed`.
    """

    kind: str
    who: PersonAnswer


@get("/c/{council:str}/out", sync_to_thread=False)
def list_revocations(visit: VisitDependency) -> list[Revocation]:
    """List the latest revocations of access, such as lost phones and removed members, the newest first.

    Phones store this list in case a restored backup undoes a revocation.
    """
    revocations: list[Revocation] = []
    for link in reversed(visit.council.branch.links):
        revocations += [_build_revocation(visit, effect) for effect in link.effects if effect["kind"] in _KINDS]
        if len(revocations) >= _MAX_REVOCATIONS:
            break
    return revocations[:_MAX_REVOCATIONS]


def _build_revocation(visit: Visit, effect: EpochEntry) -> Revocation:
    kind, membership = _KINDS[effect["kind"]], effect["membership"]
    envelope = None
    if kind == "phone":
        envelope = visit.service.find_envelope(visit.council.id, effect["reason"])
    if envelope is None:
        return Revocation(kind, format_operation_id(membership))  # type: ignore[arg-type]  # a value of `_KINDS`
    body = envelope.operation.body
    return Revocation("phone", format_operation_id(membership), format_did_key(body["device"]), body["grant"].hex())


@post("/c/{council:str}/out", status_code=200, sync_to_thread=False)
def submit_revocations(visit: VisitDependency, data: JSONBody[list[Revocation]]) -> list[Revocation]:
    """Compare the revocations that a phone remembers with a log that was restored from a backup.

    Returns the revocations of lost phones that the log lacks, so that the phone can submit them again. For all other
    missing revocations, members get a reminder.
    """
    if find_backup_time(visit.hall) is None:
        return []
    members, missing, reminders = visit.council.head.members, list[Revocation](), _load_reminders(visit)
    for revocation in data[:_MAX_REVOCATIONS]:
        member = Membership(parse_operation_id(revocation.membership))
        if member not in members or members[member].seat is not None:
            continue
        if revocation.kind == "phone":
            body = RevokeDevice(member, parse_did_key(revocation.device), _parse_hex(revocation.grant))
            if body.device in members[member].devices and is_revocation_signed(
                visit.council.id, members[member].person, body
            ):
                missing.append(revocation)
        elif member != visit.me:
            reminders.setdefault(revocation.membership, revocation.kind)
    if reminders != _load_reminders(visit):
        visit.hall.local.service.save_fact(_FACT_PREFIX + visit.council.id.hex(), msgspec.json.encode(reminders))
        visit.hall.service.signal_change()
    return missing


def _parse_hex(text: str) -> bytes:
    try:
        return bytes.fromhex(text)
    except ValueError as error:
        raise Malformed("grant", "A signature must consist of hex digits.") from error


def _load_reminders(visit: Visit) -> dict[str, str]:
    stored = visit.service.load_fact(_FACT_PREFIX + visit.council.id.hex())
    return {} if stored is None else msgspec.json.decode(stored, type=dict[str, str])


def list_reminders(visit: Visit) -> list[Reminder]:
    """List the members who got their revoked access back because the web server was restored from an older backup.

    The other members are reminded to revoke it again. Empty if no backup was restored.
    """
    if find_backup_time(visit.hall) is None:
        return []
    members = visit.council.head.members
    revoked = [(kind, Membership(parse_operation_id(text))) for text, kind in _load_reminders(visit).items()]
    return [
        Reminder(kind, visit.names.person(member))
        for kind, member in revoked
        if member in members and not _has_newer_keys(visit, kind, member)
    ]


def _has_newer_keys(visit: Visit, kind: str, member: Membership) -> bool:
    """Return whether a remembered revocation of old keys is obsolete, because the log has new keys for the member.

    kind: the `kind` of the `Revocation`.
    """
    effects = (effect for link in visit.council.branch.links for effect in link.effects)
    return kind == "keys" and any(effect["kind"] == "rekey" and effect["membership"] == member for effect in effects)


ROUTES = [list_revocations, submit_revocations]
