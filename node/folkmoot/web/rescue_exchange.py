"""Answer the requests with which a phone delivers its copy and signs a replacement (`static/rescue/rescue_client.js`).

Each request is signed by a device, and no cookie counts. Requests and replies are CBOR.
"""

import hmac
import re
import time
from collections.abc import Callable
from typing import Annotated, Any, Final

import msgspec

from folkmoot.api.routes.signed_operations import raise_if_rejected, submit_history, submit_signed
from folkmoot.engine.councils.signed_again import load_signed_again
from folkmoot.engine.home.hosted_room import hash_council
from folkmoot.errors import Refused
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.web.late_copies import can_take_copy, find_last_restore, note_lost_removals, take_copy
from folkmoot.web.late_signatures import add_late_signature, list_grants, list_late_signatures
from folkmoot.web.log_copies import is_copied, list_roll
from folkmoot.web.open_rescue import RESCUE_MS, OpenRescue, find_past_rescue
from folkmoot.web.rescue_uploads import (
    find_later_listing,
    has_epoch,
    is_on_roll,
    is_replacement,
    is_waiting_for_copies,
    list_late_entries,
    read_upload,
    submit_upload,
)
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import count_needed_signers, pack_signatures
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.ids import digest
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope

_MAX_EPOCH_BYTES: Final = 512 * 1024
_WANTED_AT_ONCE: Final = 2000
_ORIGIN: Final = re.compile(r"https?://[a-z0-9.:\[\]-]{1,260}")
_MAX_ADDRESSES: Final = 8
_MAX_REMOVALS: Final = 1000
_Key = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
_Number = Annotated[int, msgspec.Meta(ge=0, lt=2**53)]


class RescueRequest(msgspec.Struct, frozen=True):
    """One request of a phone. All fields after `digest` are optional.

    key, challenge, signature: the phone's device, and its answer to a challenge as for signing in.
    epoch, digest: the latest epoch that it has verified.
    secret: that of the link for the first upload.
    later, roll: epochs that this node lacks, and the roll of the last one, which lists the phone.
    removals: epochs with removals, if its latest epoch is missing on a restored server (`late_copies.py`).
    ids: operations about which it asks whether they are missing here.
    envelopes: operations to add, in the order of the log.
    heads: after the phone's last upload, its newest operations.
    agreement: its signature of the replacement, even if that has already taken effect.
    withdraws: whether it takes that signature back, since the old server answers again.
    texts, files: attachments that this node has asked for, in envelopes or as `(operation, index, salt, data)`.
    before: asks for missing attachments, from where the previous reply ended; 0 at first.
    wants_phone: asks for the proofs of its owner's new phone, if one waits here.
    enrolment: the operation by which it confirms that phone.
    wants_signers: asks for what an older copy needs to count the signers of the replacement (`late_signatures.py`).
    """

    council: _Key
    key: _Key
    challenge: str
    signature: str
    epoch: _Number
    digest: _Key
    secret: str = ""
    later: list[bytes] = []
    roll: list[Any] = []
    removals: Annotated[list[bytes], msgspec.Meta(max_length=_MAX_REMOVALS)] = []
    ids: list[bytes] = []
    envelopes: list[bytes] = []
    heads: list[bytes] | None = None
    agreement: Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)] | None = None
    withdraws: bool = False
    texts: list[bytes] = []
    files: list[tuple[bytes, _Number, bytes, bytes]] = []
    before: _Number | None = None
    wants_phone: bool = False
    enrolment: bytes | None = None
    wants_signers: bool = False


def name_delivery(hall: Hall, council: Council) -> str:
    """Return a name for the restore or rescue after which each phone should deliver once, or "" if there was none."""
    if is_waiting_for_copies(hall.local, council):
        return f"restored {hall.local.started}"
    rescue = find_past_rescue(hall.local.service, council.id)
    restored_at = find_last_restore(hall, council)
    if restored_at is not None and (rescue is None or rescue[0] < restored_at):
        return f"resumed {restored_at}"
    return "" if rescue is None else f"rescued {rescue[0]}"


def find_old_origin(hall: Hall, council: bytes) -> str:
    """Return the address from which a rescue has brought a council to this other one, or ""."""
    _, origin = find_past_rescue(hall.local.service, council) or (0, "")
    return "" if _is_own(hall, origin) else origin


def _is_own(hall: Hall, origin: str) -> bool:
    return origin in (hall.address.origin, hall.public_address.origin)


def _has_secret(hall: Hall, rescue: OpenRescue, request: RescueRequest) -> bool:
    # On a host, the secret is the address itself, which the start link has produced.
    return hall.room is not None or hmac.compare_digest(request.secret.encode(), rescue.state.secret.encode())


async def answer_phone(hall: Hall, request: RescueRequest, origin: str) -> dict[str, Any]:
    """Apply a request whose signature is valid, and return the reply. Raises `Refused` with a rule `rescue-...`.

    Its `stage` is `first` during the first upload, `unlisted` for a phone that is not on the roll, `signing` during a
    rescue, `withdrawn` after a withdrawal, `restored` while a restored teller waits, and otherwise `here`.

    origin: the address of the page that sent the request.
    """
    rescue = hall.storage.rescue
    hall.find_rescue()  # An expired rescue is only deleted while the lock is free.
    async with rescue.lock:
        is_open = hall.find_rescue() is not None
        if is_open and not rescue.state.is_decided and (reply := await _collect(hall, rescue, request, origin)):
            return reply
        if is_open:
            await rescue.take_over(hall.local.service)
    return await _answer_with_council(hall, request)


async def _collect(hall: Hall, rescue: OpenRescue, request: RescueRequest, origin: str) -> dict[str, Any] | None:
    """Answer during a rescue. Return None once the signed replacement has arrived."""
    if hall.room is not None and hall.room.rescue != hash_council(request.council):
        raise Refused("host-refused", "This place was set up for another council, or the host refuses this one.")
    if request.withdraws:
        rescue.withdraw(request.key)
        return {"stage": "withdrawn"}
    if not rescue.state.is_started and (reply := await _take_first_upload(hall, rescue, request, origin)):
        return reply
    if request.council != rescue.state.council:
        raise Refused("rescue-none", "Another council is being rescued here.")
    log = await rescue.load()
    council = log.council
    if council is None:
        raise Refused("rescue-lost", "The uploaded log is no longer on this computer's disk.")
    if not _may_upload(rescue, council, request):
        return {"stage": "unlisted", "epoch": council.head.number}
    await _add_upload(rescue, request)
    if any(teller.key == hall.service.teller for teller in council.head.tellers):
        return None
    reply = {"stage": "signing", "lacking": _list_lacking(council, request)}
    if not is_on_roll(council, request.key):
        return reply | {"epoch": council.head.number}
    may_set_origin = _is_own(hall, origin) or (_has_secret(hall, rescue, request) and _ORIGIN.fullmatch(origin))
    if not rescue.state.origin and may_set_origin:
        rescue.set_origin(origin)
    basis = log.get_carrier(council.head.number)
    record = rescue.offer(council, _build_teller_keys(hall, council, rescue.state.origin), basis, request.key)
    is_key_movable = origin == rescue.state.origin or _is_own(hall, origin)
    if request.agreement is not None:
        if not is_key_movable:
            raise Refused("rescue-address", "This phone's key could not move: the first phone used another address.")
        rescue.agree(request.key, request.agreement)
    signers = rescue.list_signers(council)
    outdated = rescue.list_outdated_signers(council)
    needed = count_needed_signers(council.head.members, signers, one_door=council.charter.behaviour.one_door)
    signatures = sorted((bytes.fromhex(key), signature) for key, signature in rescue.state.signatures.items())
    return reply | {
        **_list_newer_epochs(council, request, log.load_envelope),
        "record": record,
        "depth": council.dag.depth[council.dag.rows[basis]] + 1,
        "lapsing": list_lapsing(council, council.head.number),
        "isKeyMovable": is_key_movable,
        "signed": len(signers),
        "needed": needed,
        "hasSigned": hall.find_membership(council, request.key) in signers,
        "again": len(outdated),
        "isAskedAgain": hall.find_membership(council, request.key) in outdated,
        "hasBroughtNewer": request.key == rescue.state.newer_from,
        "until": rescue.state.began + RESCUE_MS,
        # Otherwise a member could keep the others' signatures, and complete them whenever it suits them.
        "signatures": pack_signatures(0, signatures) if len(signers) >= needed else None,
    }


async def _take_first_upload(
    hall: Hall, rescue: OpenRescue, request: RescueRequest, origin: str
) -> dict[str, Any] | None:
    """Accept a part of the first copy from the phone that has the link. Return None once the copy is complete."""
    state = rescue.state
    is_starter = (request.council, request.key, origin) == (state.council, state.starter, state.origin)
    if not (is_starter or _has_secret(hall, rescue, request)) or not _ORIGIN.fullmatch(origin):
        raise Refused("rescue-link", "The first copy has to come through the link from this computer.")
    rescue.claim(request.council, request.key, origin)
    await _add_upload(rescue, request)
    council = (await rescue.load()).council
    if request.heads is None:
        return {"stage": "first", "lacking": _list_lacking(council, request)}
    # The heads need not have arrived, since one may break a rule.
    if council is None or not has_epoch(council, request.epoch, request.digest):
        raise Refused("rescue-incomplete", "The first copy lacks some operations, or has some that break the rules.")
    rescue.confirm_start(council, hall.service.teller)
    return None


async def _add_upload(rescue: OpenRescue, request: RescueRequest) -> None:
    if request.envelopes:
        known = (await rescue.load()).council
        began = time.process_time()
        envelopes = read_upload(request.council, request.envelopes, known)
        rescue.charge(time.process_time() - began)
        if envelopes:
            await rescue.add(envelopes)


async def _answer_with_council(hall: Hall, request: RescueRequest) -> dict[str, Any]:
    """Answer for a council in the database. Unless it was restored or rescued, it takes only texts and erasures."""
    service = hall.local.service
    rescue = hall.storage.rescue
    council = service.councils.get(request.council)
    is_restored = council is not None and is_waiting_for_copies(hall.local, council)
    restored_at = None if council is None else find_last_restore(hall, council)
    may_be_behind = is_restored or restored_at is not None
    if council is None or not is_copied(council) or not (may_be_behind or is_on_roll(council, request.key)):
        raise Refused("rescue-none", "No rescue is going on here for this phone.")
    if restored_at is not None:
        note_lost_removals(service, council, request.removals)
    wants_lost = restored_at is not None and not has_epoch(council, request.epoch, request.digest)
    if not _may_upload(rescue, council, request):
        return {"stage": "unlisted", "epoch": council.head.number, "wantsLost": wants_lost}
    is_rescued = find_past_rescue(service, council.id) is not None
    upload = [one.bare() for one in read_upload(council.id, request.envelopes, council)]
    erasures = [one for one in upload if (one.operation.kind, one.operation.author) == ("talk.erase", request.key)]
    takes_copy = wants_lost and not is_restored and await _take_late_copy(hall, request, upload)
    if is_restored:
        await submit_upload(service, council.id, [one for one in upload if not is_replacement(one)], request.key)
    elif is_rescued and not takes_copy:
        late = list_late_entries(council, upload, load_signed_again(service, council.id))
        if hall.space is not None:
            hall.space.reserve(service.councils, late)
        await submit_upload(service, council.id, late, request.key)
    if hall.space is not None:
        hall.space.reserve(service.councils, [one for one in erasures if one.operation.id not in council])
    await submit_upload(service, council.id, erasures, request.key)
    council = service.get_council(council.id)
    reply: dict[str, Any] = {"stage": "restored" if is_restored else "here", "lacking": _list_lacking(council, request)}
    reply["takesLate"] = is_rescued or takes_copy
    reply["wantsLost"] = wants_lost
    if is_restored and request.heads is not None and has_epoch(council, request.epoch, request.digest):
        rescue.delivered.setdefault(council.id, set()).add(request.key)
    if not is_on_roll(council, request.key):
        return reply | {"epoch": council.head.number}
    await _add_attachments(hall, council, request)
    if request.agreement is not None:
        add_late_signature(service, council, request.key, request.agreement)
    if is_rescued and request.wants_phone:
        reply["phone"] = await _confirm_new_phone(hall, council, request)
    if request.wants_signers:
        reply["late"] = [list(pair) for pair in list_late_signatures(service, council)]
        reply["grants"] = [list(pair) for pair in list_grants(service, council)]
    if request.before is not None:
        wanted, before = service.list_absent_attachments(council.id, request.before, _WANTED_AT_ONCE)
        reply |= {"wanted": [list(place) for place in wanted], "before": before}
    return reply | _list_newer_epochs(
        council, request, lambda id: service.load_envelopes(request.council, [id], with_texts=False)[0]
    )


async def _take_late_copy(hall: Hall, request: RescueRequest, upload: list[Envelope]) -> bool:
    """Add an upload after a restore, if the phone has shown epochs that continue the log. Return whether it did."""
    async with hall.storage.signing_again_lock:
        council = hall.local.service.get_council(request.council)
        restored_at = find_last_restore(hall, council)
        is_ahead = _is_listed_later(hall.storage.rescue, council, request)
        if not is_ahead or restored_at is None or not can_take_copy(hall.local.service, council, restored_at):
            return False
        take_copy(hall, council, upload)
        return True


async def _confirm_new_phone(hall: Hall, council: Council, request: RescueRequest) -> list[bytes] | None:
    """Return the key, grant and proof of possession of the sender's new phone, or None. Submit its enrolment, if sent.

    This is for a key that cannot leave the old address. No member may be here yet who could confirm a phone.
    """
    owner = hall.find_membership(council, request.key)
    phone = next((one for one in hall.list_new_phones(council) if one.membership == owner), None)
    if phone is None:
        return None
    if request.enrolment is not None:
        operation = decode_envelope(request.enrolment).operation
        if (operation.council, operation.author, operation.kind) != (council.id, request.key, "device.enrol"):
            raise Refused("rescue-damaged", "This is not an enrolment by this phone.")
        raise_if_rejected(*await submit_signed(hall.local, [request.enrolment]))
    return [phone.device, phone.grant, phone.possession]


async def _add_attachments(hall: Hall, council: Council, request: RescueRequest) -> None:
    service = hall.local.service
    if hall.space is not None and (request.texts or request.files):
        hall.space.check_file()
    known = [one for one in read_upload(council.id, request.texts) if one.operation.id in council]
    await submit_history(service, known, request.key)
    for operation, index, salt, data in request.files:
        # It is refused if it has been erased since, or if its author has no room left.
        await service.add_attachment(council.id, operation, index, Content(salt, data), request.key)


def _may_upload(rescue: OpenRescue, council: Council, request: RescueRequest) -> bool:
    """Return whether the phone is on the roll, or has shown that it will be once its copy is added."""
    return is_on_roll(council, request.key) or _is_listed_later(rescue, council, request)


def _is_listed_later(rescue: OpenRescue, council: Council, request: RescueRequest) -> bool:
    """Return whether the phone has shown epochs that continue the council's, and whose last roll lists it."""
    number = find_later_listing(council, request.later, request.roll, request.key)
    if number is not None:
        rescue.later_devices[council.id, request.key] = number
    return rescue.later_devices.get((council.id, request.key), 0) > council.head.number


def _list_lacking(council: Council | None, request: RescueRequest) -> list[int]:
    return [place for place, id in enumerate(request.ids) if council is None or id not in council]


def list_lapsing(council: Council, last: int) -> list[bytes]:
    """Return the ballots that a replacement after epoch `last` leaves without a result: no epoch has absorbed one."""
    links = council.branch.links[: last + 1]
    absorbed = {effect.get("record") for link in links for effect in link.effects}
    first = max((link.number for link in links if any(one.get("by") == "members" for one in link.effects)), default=0)
    lapsing = list[bytes]()
    for ballot in council.ballot_box.ballots.values():
        if not first <= ballot.epoch <= last:
            continue
        if any(digest(result.record) in absorbed for result in ballot.certified.values()):
            continue
        is_rejected = ballot.refused() if last == council.head.number else ballot.declined()
        if not is_rejected and not ballot.withdrawn():
            lapsing.append(ballot.id)
    return lapsing


def _list_newer_epochs(council: Council, request: RescueRequest, load: Callable[[bytes], bytes]) -> dict[str, Any]:
    """Return `epoch`, the latest number here. If the phone's epoch is here too, add the next `epochs`, with `rolls`."""
    links = council.branch.links
    if not has_epoch(council, request.epoch, request.digest):
        return {"epoch": council.head.number}
    epochs = list[bytes]()
    rolls = list[Any]()
    size = 0
    for link in links[request.epoch + 1 :]:
        if size >= _MAX_EPOCH_BYTES:
            break
        if any(effect.get("by") == "members" for effect in link.effects):
            rolls.append(list_roll(links[link.number - 1]))
        epochs.append(load(link.operation))
        size += len(epochs[-1])
    rolls += [list_roll(links[request.epoch + len(epochs)])] if epochs else []
    return {"epoch": council.head.number, "epochs": epochs, "rolls": rolls}


def _build_teller_keys(hall: Hall, council: Council, origin: str) -> TellerKeys:
    """Return this node's keys for the replacement. origin: that of the first upload."""
    proofs = build_key_proofs(hall.local, council.id)
    addresses = proofs.addresses
    if origin not in ("", hall.address.origin):
        # Phones from another address sign only a record that names this one.
        name, _, port = hall.address.host.partition(":")
        addresses = list(dict.fromkeys([f"/dns/{name}/tcp/{port or 443}", *addresses]))[:_MAX_ADDRESSES]
    keys = map(bytes.fromhex, (proofs.teller, proofs.node, proofs.teller_possession))
    return TellerKeys(next(keys), next(keys), next(keys), addresses or None)
