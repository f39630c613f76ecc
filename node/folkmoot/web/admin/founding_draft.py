"""Draft the operation that founds a council. The founder's browser adds the founder's keys and signatures."""

from typing import Any

import msgspec

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.teller_consent import create_local_nonce
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter


class FoundingDraft(msgspec.Struct, frozen=True):
    """The nonce and the body of the operation that founds a council, as hex.

    The body is canonical CBOR, without the fields that the founder's keys sign.

    now: this computer's time (ms since 1970), which the browser signs, since its own clock may be wrong.
    """

    nonce: str
    body: str
    now: int


def build_founding_draft(local: NodeContext, charter: Charter, *, listed: bool = True) -> FoundingDraft:
    """Draft the operation that founds a council with this charter, and with this node as its teller.

    The node proves in it that it holds its own keys.

    listed: whether the node belongs to the founder, who then counts as its administrator.
    """
    nonce = create_local_nonce()
    return FoundingDraft(
        nonce.hex(), encode(build_founding_body(local, charter, nonce, listed=listed)).hex(), local.clock()
    )


def build_founding_body(local: NodeContext, charter: Charter, nonce: bytes, *, listed: bool) -> dict[str, Any]:
    """Return the body of the operation that founds a council, without the fields that the founder's keys sign.

    nonce: 32 bytes that all key proofs in the body refer to.
    listed: whether to register this node as the founder's own, which makes the founder its administrator.
    """
    proofs = build_key_proofs(local, nonce)
    listing = {"node": bytes.fromhex(proofs.node), "addresses": proofs.addresses}
    teller = {**listing, "key": bytes.fromhex(proofs.teller), "possession": bytes.fromhex(proofs.teller_possession)}
    body = {"nonce": nonce, "charter": charter.data(), "tellers": [teller]}
    if listed:
        body |= {**listing, "node_possession": bytes.fromhex(proofs.node_possession)}
    return body
