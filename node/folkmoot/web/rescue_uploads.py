"""Check what phones upload from their copies, and add it to a council without ever storing a rival epoch."""

from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Any, Final

from folkmoot.api.routes.signed_operations import submit_history
from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.web.log_copies import is_copied
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import EpochClaim, read_epoch_claim
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch
from folkmoot_protocol.log.operation import Envelope, decode_envelope

_SUBMITTED_AT_ONCE: Final = 500


def read_upload(council: bytes, upload: Sequence[bytes], known: Council | None = None) -> list[Envelope]:
    """Return the envelopes of an upload that are intact, signed, of this council, and not in `known` yet.

    Others are no reason to refuse it: phones store more than nodes accept, so a server could put one into every copy.
    """
    envelopes = list[Envelope]()
    for envelope in _decode_intact(upload):
        operation = envelope.operation
        if known and operation.id in known:
            continue
        if (operation.council or operation.id) == council and operation.signed():
            envelopes.append(envelope)
    return envelopes


def _decode_intact(upload: Sequence[bytes]) -> Iterator[Envelope]:
    for data in upload:
        with suppress(Malformed):
            yield decode_envelope(data)


def list_late_entries(council: Council, upload: Iterable[Envelope], signed_again: Container[str]) -> list[Envelope]:
    """Return the operations of an upload that a rescued council still takes: those from before the replacement.

    A lost epoch is a rival of the replacement, so it is left out with all that builds on it.

    signed_again: the ids (hex) of operations that would count twice.
    """
    dag = council.dag
    replaced = council.head.replaced
    late = dict[bytes, Envelope]()
    for one in upload:
        operation = one.operation
        is_old = all(dep in late or (dep in council and dag.epoch[dag.rows[dep]] < replaced) for dep in operation.deps)
        is_rival = operation.kind == "council.epoch" and not is_on_branch(council, one)
        if is_old and not is_rival and not is_replacement(one) and operation.id.hex() not in signed_again:
            late[operation.id] = one
    return list(late.values())


def is_waiting_for_copies(local: NodeContext, council: Council) -> bool:
    """Return whether a council was restored from a backup, and its teller signs nothing until a person allows it.

    No phone may replace the teller meanwhile: the backup's roll may consist of people who were removed since.
    """
    is_waiting = local.teller.find_possible_sources(council.id) is not None
    return is_waiting and is_copied(council) and len(council.head.tellers) == 1


def is_replacement(envelope: Envelope) -> bool:
    """Return whether an operation claims to carry an epoch by which members replace the tellers."""
    claim = _read_claim(envelope) if envelope.operation.kind == "council.epoch" else None
    return claim is not None and any(isinstance(one, dict) and one.get("by") == "members" for one in claim.effects)


def _read_claim(envelope: Envelope) -> EpochClaim | None:
    try:
        return read_epoch_claim(envelope.operation.body.get("number", -1), envelope.get_content("record"), 0, [])
    except Malformed:
        return None


def is_on_roll(council: Council, device: bytes) -> bool:
    """Return whether a device belongs to a member as of the council's latest epoch."""
    return any(device in member.devices for member in council.head.members.values())


def has_epoch(council: Council, number: int, epoch_digest: bytes) -> bool:
    """Return whether an epoch is on the council's branch."""
    links = council.branch.links
    return 0 <= number < len(links) and links[number].digest == epoch_digest


def find_later_listing(council: Council, epochs: Sequence[bytes], roll: list[Any], device: bytes) -> int | None:
    """Return the number of the last of these epochs if they continue the council's branch, and its roll lists a device.

    This lets a phone that was enrolled later prove its right to upload, before anything of it is stored. Anyone may
    ask, so the work ends at the first epoch that does not follow.
    """
    head = council.head
    tellers = tuple((teller.key, teller.node) for teller in head.tellers)
    link = EpochLink(council.id, head.number, head.digest, b"", b"", b"", head.profile, tellers)
    for envelope in map(decode_envelope, epochs):
        following = follow_epoch(link, envelope.get_content("record"), envelope.get_content("signatures"))
        if isinstance(following, Refusal):
            return None
        link = following
    is_listed = link.roll == digest(encode(roll)) and any(
        isinstance(row, list) and len(row) > 3 and isinstance(row[3], list) and device in row[3] for row in roll
    )
    return link.number if is_listed else None


def is_on_branch(council: Council, envelope: Envelope) -> bool:
    """Return whether an operation carries an epoch that the council has, or one that would follow its latest."""
    claim = _read_claim(envelope)
    if claim is None:
        return False
    is_next = claim.number == council.head.number + 1 and claim.previous == council.head.digest
    return is_next or (type(claim.number) is int and has_epoch(council, claim.number, claim.digest))


async def submit_upload(service: CouncilService, council: bytes, envelopes: Sequence[Envelope], sender: bytes) -> None:
    """Add operations, given in the order of the log, to a council on this node. Quotas apply as for a peer.

    Rival epochs are left out, since they would stop this node's teller. So is everything whose deps are missing.
    """
    run: dict[bytes, Envelope] = {}

    async def flush() -> None:
        if run:
            await submit_history(service, list(run.values()), sender)
            run.clear()

    for envelope in envelopes:
        operation = envelope.operation
        is_epoch = operation.kind == "council.epoch"
        if is_epoch:
            await flush()
        loaded = service.get_council(council)
        if operation.id in loaded or not all(dep in loaded or dep in run for dep in operation.deps):
            continue
        if not is_epoch or is_on_branch(loaded, envelope):
            run[operation.id] = envelope
        if is_epoch or len(run) >= _SUBMITTED_AT_ONCE:
            await flush()
    await flush()
