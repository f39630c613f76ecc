"""Tests: the files of the test vectors are up to date, and the node reads their offers, tickets and bundles."""

from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from folkmoot.engine.serialization.bundles import NodeLogHeads, parse_slip
from folkmoot.engine.serialization.invitation_ticket import NEWER_RULES_VERSION, format_ticket, parse_ticket
from folkmoot.engine.serialization.key_offers import CouncilAddress, DelegateOffer, DeviceOffer, DevicePass, TellerOffer
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.bundle import Bundle, LargeAttachment
from folkmoot_protocol.log.operation import Envelope
from tests.unit.test_vectors import load_vectors
from tests.vectors.make import FOLDER, build_files

written = cache(build_files)
NAMES = sorted({file.name for file in FOLDER.glob("*.json")} - {"negentropy.json"})
"""The files that `written` creates, listed from the folder to save seconds. Negentropy's come from its reference."""


@pytest.mark.long  # the quick tests check how the program reads them
@pytest.mark.xdist_group("vectors")
@pytest.mark.parametrize("name", NAMES)
def test_vector_files_are_up_to_date(name: str) -> None:
    here = (Path(FOLDER) / name).read_text()
    assert here == written()[name], f"{name} is out of date: python -m tests.vectors.make"


@pytest.mark.long
@pytest.mark.xdist_group("vectors")
def test_every_vector_file_exists() -> None:
    assert sorted(written()) == NAMES


def test_offer_vectors_match() -> None:
    data = load_vectors("papers")
    kinds = {
        "mootdevice1": DeviceOffer,
        "mootteller1": TellerOffer,
        "mootdelegate1": DelegateOffer,
        "mootway1": CouncilAddress,
    }
    for case in data["texts"]:
        kind = NodeLogHeads if case["word"] == "moothave1" else kinds.get(case["word"], DevicePass)
        assert kind.parse(case["text"]).text() == case["text"]
    assert [CouncilAddress.parse(text).name for text in data["also"]] == ["Mill Lane"]
    for text in data["refused"]:
        with pytest.raises(Malformed):
            (DeviceOffer if text.startswith("mootdevice1") else CouncilAddress).parse(text)


@pytest.mark.parametrize(
    ("name", "version"), [("tickets", NEWER_RULES_VERSION), ("tickets-door", 7), ("tickets-tallies", 10)]
)
def test_ticket_vectors_match(name: str, version: int) -> None:
    data = load_vectors(name)
    ticket = parse_ticket(data["text"])
    assert ticket.encode().hex() == data["data"]
    assert format_ticket(ticket) == data["text"]
    newer = parse_ticket(data["newer"]["text"])
    assert newer == replace(ticket, version=version)
    assert newer.encode().hex() == data["newer"]["data"]
    for text in data["also"]:
        assert parse_ticket(text) == ticket
    for text in data["refused"]:
        with pytest.raises(Malformed):
            parse_ticket(text)


def test_bundle_vectors_match() -> None:
    data = load_vectors("bundles")
    for case in data["files"]:
        bundle = Bundle()
        found = list(bundle.feed(bytes.fromhex(case["data"])))
        bundle.finish()
        assert bundle.head is not None
        assert bundle.head.council.hex() == case["council"]
        assert [id.hex() for id in bundle.head.heads] == case["heads"]
        assert [one.operation.id.hex() for one in found if isinstance(one, Envelope)] == case["operations"]
        larger = [one for one in found if isinstance(one, LargeAttachment)]
        assert [(one.operation.hex(), one.index) for one in larger] == [
            (one["operation"], one["index"]) for one in case["beside"]
        ]
    assert next(iter(Bundle().feed(parse_slip(data["slip"])))) is not None
    assert NodeLogHeads.parse(data["have"]["text"]).heads == tuple(bytes.fromhex(id) for id in data["have"]["heads"])
    for case in data["refused"]:
        bundle = Bundle()
        with pytest.raises(Malformed) as caught:  # noqa: PT012  # some are refused while they are read, some at their end
            list(bundle.feed(bytes.fromhex(case["data"])))
            bundle.finish()
        assert caught.value.rule == case["rule"], case["why"]
