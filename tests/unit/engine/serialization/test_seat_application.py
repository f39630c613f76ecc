"""Tests of a council's application to join a federation, as a file and as a text."""

import pytest

from folkmoot.engine.serialization.seat_application import (
    MAX_TEXT,
    format_application,
    pack_application,
    read_application,
)
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation.epochs_to_carry import ApplicationParts
from folkmoot_protocol.errors import Malformed

PAPER = ApplicationParts(b"founding", (b"first", b"second"))


def test_an_application_is_read_as_it_was_written() -> None:
    file = pack_application(PAPER)
    text = format_application(file)
    assert text is not None
    assert read_application(file) == PAPER
    assert read_application(f" {text[:20]}\n{text[20:]}\n".encode()) == PAPER
    assert format_application(pack_application(ApplicationParts(bytes(MAX_TEXT), (b"",)))) is None


def test_an_invalid_application_is_refused() -> None:
    text = format_application(pack_application(PAPER)) or ""
    whole = {"version": 1, "sort": "folkmoot application", "founding": b"", "epochs": [b""]}
    for wrong in (
        b"a picture",
        encode([1]),
        encode({**whole, "sort": "folkmoot certificate"}),
        encode({**whole, "founding": "text"}),
        encode({**whole, "epochs": []}),
        encode({**whole, "epochs": ["text"]}),
        b"mootseat1" + b"1" * 3 * MAX_TEXT,
    ):
        with pytest.raises(Malformed, match="not an application for a seat"):
            read_application(wrong)
    with pytest.raises(Malformed, match="another version"):
        read_application(encode({**whole, "version": 2}))
    with pytest.raises(Malformed, match="is incomplete"):
        read_application(text[:-5].encode())
