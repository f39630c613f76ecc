"""Read and write a council's application for a seat in another council, as a file or a text that anyone can carry.

A seat is the place of one council in another, where its delegate votes. The application contains the council's founding
and its epochs, as in its own log: nothing secret, and nothing that could be changed on the way. It may also carry the
offer of one of the council's tellers to count for the parent, in a field that earlier releases ignore.
"""

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from folkmoot.engine.serialization.checksummed_text import decode_checksummed, encode_checksummed, has_checksummed
from folkmoot.support.text_decoding import decode_loosely
from folkmoot.support.travelled_text import MAX_MESSAGE_BYTES
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import TellerKeys
from folkmoot_protocol.council.operations.seats import ApplicationParts
from folkmoot_protocol.errors import Malformed

APPLICATION_PREFIX: Final = "mootseat1"
"""The prefix of an application for a seat in the form of a text.

A seat is a council's place in another council.
"""
MAX_TEXT: Final = 16 * 1024
"""The size, in bytes, of the largest application that is offered as a text to copy."""
_FORMAT: Final = "folkmoot application"
_OFFER_FORMAT: Final = "folkmoot teller offer"
MAX_APPLICATION_BYTES: Final = 64 * 1024 * 1024


def pack_application(application: ApplicationParts, offers: Mapping[bytes, TellerKeys | None] | None = None) -> bytes:
    """Encode a council's application to become a member of another council as the contents of a file.

    application: the applying council's founding operation and epochs.
    offers: the id of a parent council -> the offer to count its votes, if there is one.
    """
    fields = {"version": 1, "sort": _FORMAT, "founding": application.founding, "epochs": list(application.epochs)}
    return encode(fields | _build_offers_field(offers or {}))


def pack_offer(parent: bytes, offer: TellerKeys | None) -> bytes:
    """Encode an offer without an application, for a parent that has the council's epochs. None takes it back."""
    return encode({"version": 1, "sort": _OFFER_FORMAT} | _build_offers_field({parent: offer}))


def _build_offers_field(offers: Mapping[bytes, TellerKeys | None]) -> dict[str, Any]:
    packed = {
        parent.hex(): msgspec.to_builtins(offer, builtin_types=(bytes,)) for parent, offer in offers.items() if offer
    }
    return {"offers": packed} if packed else {}


def is_offer_alone(data: bytes) -> bool:
    """Return whether `data` has the format of `pack_offer`. Raises `Malformed` if it cannot be decoded."""
    return bool(_read_fields(data).get("sort") == _OFFER_FORMAT)


def read_offer(data: bytes, parent: bytes) -> TellerKeys | None:
    """Return the offer to `parent` in an application or a packed offer. Raises `Malformed` if it cannot be decoded.

    An offer that is malformed, or not signed by its key, counts as none and leaves the application valid.
    """
    offers = _read_fields(data).get("offers")
    if type(offers) is not dict:
        return None
    try:
        offer = msgspec.convert(offers.get(parent.hex()), TellerKeys, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return None
    return offer if offer.proven(parent) else None


def format_application(data: bytes) -> str | None:
    """Encode a council's application to join another council as a text that begins with `mootseat1`.

    Return None if it is too long for a text.

    data: the application as a file.
    """
    return None if len(data) > MAX_TEXT else encode_checksummed(APPLICATION_PREFIX, data)


def read_application(data: bytes) -> ApplicationParts:
    """Parse a council's application to become a member of another council.

    Raises `Malformed` if it is not an application. The nodes of the parent council check whether it is valid.

    data: the application as a file, or a message with its text form.
    """
    value = _read_fields(data)
    if value.get("sort") != _FORMAT:
        raise _build_content_error()
    if value.get("version") != 1:
        raise Malformed(
            "application", "This application is for another version of Folkmoot. Ask for one in format version 1."
        )
    founding = value.get("founding")
    epochs = value.get("epochs")
    if (
        type(founding) is not bytes
        or type(epochs) is not list
        or not epochs
        or any(type(e) is not bytes for e in epochs)
    ):
        raise _build_content_error()
    return ApplicationParts(founding, tuple(epochs))


def _read_fields(data: bytes) -> dict[str, Any]:
    try:
        value = decode(data, MAX_APPLICATION_BYTES)
    except Malformed:
        value = None
    if type(value) is dict:
        return value
    encoded = _parse_message(decode_loosely(data[:MAX_MESSAGE_BYTES]))
    try:
        value = decode(encoded, MAX_APPLICATION_BYTES)
    except Malformed as error:
        raise _build_content_error() from error
    if type(value) is not dict:
        raise _build_content_error()
    return value


def _parse_message(message: str) -> bytes:
    if not has_checksummed(APPLICATION_PREFIX, message):
        raise _build_content_error()
    mistyped = Malformed("application", "The application is incomplete, or has a typing error. Copy it again.")
    return decode_checksummed(APPLICATION_PREFIX, message, 2 * MAX_TEXT, mistyped, _build_content_error())


def _build_content_error() -> Malformed:
    return Malformed("application", "This is not an application for a seat. To make one: moot seat apply")
