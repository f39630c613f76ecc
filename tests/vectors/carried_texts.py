"""Build the vectors of texts that people copy between computers (chapter 12), except tickets and bundles."""

from typing import Any

from folkmoot.engine.serialization.bundles import NodeLogHeads
from folkmoot.engine.serialization.key_offers import CouncilAddress, DelegateOffer, DeviceOffer, DevicePass, TellerOffer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.operations.kinds import TellerKeys, enrolment_message
from folkmoot_protocol.ids import b58decode
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.light_client.mandate import Delegate
from tests.support.councils.small_councils import Person, Teller, seed
from tests.vectors.council_vectors import jsonable

__all__ = ["carried_texts_vector"]


def carried_texts_vector() -> dict[str, Any]:
    """Return the vector of texts that people copy between computers: valid ones with their values, and invalid ones."""
    ana, council, membership = Person("Ada"), seed("council"), seed("membership")
    nodes = ((ana.node, ("/ip4/192.0.2.7/tcp/4747", "/dns/mill.example/tcp/4747")),)
    listing = ana.listing(membership)
    message = enrolment_message(council + seed("parent"), ana.key, ana.device())
    delegate = Delegate(
        ana.key,
        ana.device(),
        sign(ana.seed, ENROLMENT_DOMAIN, message),
        sign(ana.device_seed(), POSSESSION_DOMAIN, message),
    )
    device = DeviceOffer(membership, **ana.enrolment(membership), **listing, addresses=nodes[0][1])
    texts = {
        "mootdevice1": device.text(),
        "mootteller1": TellerOffer(council, TellerKeys(**Teller("hall").keys(council))).text(),
        "mootdelegate1": DelegateOffer(council, seed("parent"), delegate, "Ada").text(),
        "mootpass1": DevicePass(council, "Mill Lane", membership, ana.device(), seed("epoch"), 7, nodes).text(),
        "moot4pass": DevicePass(
            council, "Mill Lane", membership, ana.device(), seed("epoch"), 7, nodes, newer=3
        ).text(),
        "mootway1": CouncilAddress(council, "Mill Lane", nodes).text(),
        "moothave1": NodeLogHeads(council, (seed("head"),)).text(),
    }
    stolen = DeviceOffer(seed("another membership"), **ana.enrolment(membership))
    whole = texts["mootway1"]
    return {
        "what": "Texts that people carry (chapter 12): each with its word and the CBOR value behind it; the same as mails break it; and texts that must be refused, some for a proof that does not hold.",
        "texts": [{"word": word, "text": text, "value": _value(word, text)} for word, text in texts.items()],
        "also": [f"{whole[:40]}\n{whole[40:90]} {whole[90:]}"],
        "refused": [whole[:-1], whole[:50] + whole[51] + whole[50] + whole[52:], stolen.text()],
    }


def _value(word: str, text: str) -> Any:
    return jsonable(decode(b58decode(text.removeprefix(word))[:-4], 4096))
