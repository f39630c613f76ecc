"""A delegate's keys, offer and term, and a council's application for a seat."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from folkmoot.client.signer import MemberSigner
from folkmoot.engine.home.signing_key import SeedKey
from folkmoot.errors import Refused
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer
from folkmoot_protocol.ids import format_did_key, parse_did_key, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot.engine.serialization.key_offers import DelegateOffer
    from folkmoot_protocol.council.operations.seats import ApplicationParts

MAX_DELEGATE_DEVICES = 64
"""The number of devices that one person can have used, one after the other, to vote for one council in another."""


def derive_unused_key(keys: "Secrets", name: str, mandate: MandateAnswer) -> SeedKey:
    """Return the first of a person's derived keys that the parent council still accepts."""
    child = parse_operation_id(mandate.council)
    parent = parse_operation_id(mandate.parent)
    for number in range(MAX_DELEGATE_DEVICES):
        key = SeedKey(keys.delegate_seed(child, parent, number))
        if format_did_key(key.public) not in mandate.spent:
            return key
    raise Refused(
        "delegate-devices", f"{name} has been a delegate in {mandate.parent_name} too many times. Choose someone else."
    )


def build_offer(
    keys: "Secrets", name: str, mandate: MandateAnswer, device: bytes, prove: Callable[[bytes, bytes], bytes]
) -> "DelegateOffer":
    """Return a person's offer to be the delegate.

    prove: signs a domain and a message with the key `device`.
    """
    from folkmoot.engine.serialization.key_offers import DelegateOffer
    from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
    from folkmoot_protocol.light_client.mandate import Delegate, delegate_message

    child = parse_operation_id(mandate.council)
    parent = parse_operation_id(mandate.parent)
    message = delegate_message(child, parent, keys.person, device)
    grant = sign(keys.person_seed, ENROLMENT_DOMAIN, message)
    return DelegateOffer(child, parent, Delegate(keys.person, device, grant, prove(POSSESSION_DOMAIN, message)), name)


def sign_application(signer: MemberSigner, parts: "ApplicationParts", letter: str | None = None) -> str:
    """Enter another council's application in the log, and return its id."""
    application = last = signer.sign("seat.apply", founding=parts.founding, epochs=parts.epochs[0], letter=letter)
    for part in parts.epochs[1:]:
        last = signer.sign("seat.carry", seat=application, epochs=part, after=last)
    return application


def derive_delegate_secrets(secrets: "Secrets", voice: VoiceAnswer, parent: str) -> "Secrets":
    """Return a person's secret keys, with the device key that she uses as her council's delegate in a parent council.

    secrets: her usual keys.
    voice: her mandate (her right to vote for the council).
    parent: the parent council's id.
    """
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot_protocol.keys import derive_public_key

    child = parse_operation_id(voice.council)
    device = parse_did_key(voice.device)
    for number in range(MAX_DELEGATE_DEVICES):
        seed = secrets.delegate_seed(child, parse_operation_id(parent), number)
        if derive_public_key(seed) == device:
            return Secrets(secrets.person_seed, seed)
    raise Refused(
        "delegate-device",
        f"{voice.name} represents {voice.council_name} with a key that is not in the key file. If it is in ssh-agent, type once on this computer: moot mandate stand --ssh-key KEY",
    )


def round_mandate_start(since: int, end: int, limits: Mapping[str, Any] | None, *, keeps_end: bool) -> tuple[int, int]:
    """Return the start and end of a mandate that begins at the last midnight UTC instead of `since`, in ms.

    Members who propose the same on the same day then make equal motions. A mandate of less than a week stays as it is,
    and so does one that would become longer than the charter allows.

    limits: the charter's rules for mandates.
    keeps_end: whether the member named the end. Otherwise the length is kept.
    """
    midnight = since - since % DAY_MS
    until = end if keeps_end else midnight + end - since
    is_too_long = limits is not None and until - midnight > int(limits["term"]) * 1000
    return (since, end) if end - since < 7 * DAY_MS or is_too_long else (midnight, until)
