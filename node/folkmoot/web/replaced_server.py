"""What a server does if it comes back, and a phone shows that the members have replaced it meanwhile."""

from typing import Final, Literal, NamedTuple

import msgspec

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.web.log_copies import is_copied
from folkmoot.web.rescue_uploads import has_epoch, is_waiting_for_copies, submit_upload
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import read_epoch_claim
from folkmoot_protocol.council.epoch.signatures import is_signed_by_members, unpack_signatures
from folkmoot_protocol.log.operation import MAX_PARTS, Envelope
from folkmoot_protocol.time_units import DAY_MS

_FACT_PREFIX: Final = "replaced "
_NOTICE_MS: Final = 30 * DAY_MS


class Replacement(NamedTuple):
    """A replacement of this server that a phone has shown.

    at: when it did, in ms.
    number, digest: the epoch.
    is_same_address: whether that phone reached the new server at this one's address.
    """

    at: int
    number: int
    digest: bytes
    is_same_address: bool = False


async def receive_replacement(
    local: NodeContext, envelope: Envelope, *, is_same_address: bool = False
) -> Literal["unknown", "postponed", "inserted", "reported", "ignored"]:
    """Insert a replacement that follows the latest epoch, which ends the counting here. Anyone may offer one.

    Any other is a rival, and is never stored. It is only reported to the members, if enough of the present roll
    have signed it. While a restored teller waits, every one is postponed. Raises `Malformed` if the operation carries
    no epoch.
    """
    service = local.service
    operation = envelope.operation
    council = service.councils.get(operation.council)
    if council is None or not is_copied(council):
        return "unknown"
    number = operation.body.get("number")
    record = envelope.get_content("record")
    if operation.kind != "council.epoch" or type(number) is not int:
        return "ignored"
    claim = read_epoch_claim(number, record, *unpack_signatures(envelope.get_content("signatures")))
    if has_epoch(council, number, claim.digest):
        return "inserted"
    # Members sign with the same keys in their groups.
    if decode(record, MAX_PARTS).get("council") != council.id:
        return "ignored"
    if not is_signed_by_members(
        claim.digest, claim.signatures, council.head.members, one_door=council.charter.behaviour.one_door
    ):
        return "ignored"
    if is_waiting_for_copies(local, council):
        return "postponed"
    await submit_upload(service, council.id, [envelope], operation.author)
    earlier = _load(service, council)
    if earlier is None or earlier.digest != claim.digest:
        shown = Replacement(service.clock(), number, claim.digest, is_same_address)
        service.save_fact(_FACT_PREFIX + council.id.hex(), msgspec.json.encode(shown))
        service.signal_change()
    return "inserted" if has_epoch(service.get_council(council.id), number, claim.digest) else "reported"


def find_replacement_notice(service: CouncilSource, council: Council) -> Literal["", "moved", "superseded", "split"]:
    """Return what members are told for 30 days: the council has `moved` or `split`, or this server is `superseded`."""
    shown = _load(service, council)
    if shown is None or service.clock() - shown.at >= _NOTICE_MS:
        return ""
    if not has_epoch(council, shown.number, shown.digest):
        return "split"
    return "superseded" if shown.is_same_address else "moved"


def _load(service: CouncilSource, council: Council) -> Replacement | None:
    fact = service.load_fact(_FACT_PREFIX + council.id.hex())
    return None if fact is None else msgspec.json.decode(fact, type=Replacement)
