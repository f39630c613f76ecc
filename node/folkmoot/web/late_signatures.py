"""What lets a phone with an old copy accept the replacement that has brought its council to this server.

Such a phone counts the signers against the roll that it has stored. Signing ends at exactly two thirds of the present
roll, so one new member or one new phone would leave it a signature short.
"""

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.keys import REPLACEMENT_DOMAIN, verify


def add_late_signature(service: CouncilService, council: Council, device: bytes, signature: bytes) -> None:
    """Store a device's signature of the council's latest replacement. Any other signature is ignored."""
    replacement = _find_replacement(council)
    stored = dict(list_late_signatures(service, council))
    if replacement and device not in stored and verify(device, REPLACEMENT_DOMAIN, replacement, signature):
        service.save_fact(_name_fact(council), msgspec.json.encode([*stored.items(), (device, signature)]))


def list_late_signatures(service: CouncilSource, council: Council) -> list[tuple[bytes, bytes]]:
    """Return `(device, signature)` for those who signed the latest replacement after it had taken effect."""
    return msgspec.json.decode(service.load_fact(_name_fact(council)) or b"[]", type=list[tuple[bytes, bytes]])


def list_grants(service: CouncilSource, council: Council) -> list[tuple[bytes, bytes]]:
    """Return `(device, grant)` for each enrolled device on the roll of the latest replacement,
    or on the present one.
    """
    links = council.branch.links[council.head.replaced :]
    devices = {
        device for link in (links[0], links[-1]) for member in link.members.values() for device in member.devices
    }
    enrolments = council.ballot_box.enrolments
    found = [
        service.find_envelope(council.id, enrolments[device]) for device in sorted(devices) if device in enrolments
    ]
    return [(one.operation.body["device"], one.operation.body["grant"]) for one in found if one is not None]


def _find_replacement(council: Council) -> bytes:
    """Return the digest of the latest epoch by which the members replaced the tellers, or no bytes."""
    return council.branch.links[council.head.replaced].digest if council.head.replaced else b""


def _name_fact(council: Council) -> str:
    return f"late signatures {_find_replacement(council).hex()}"
