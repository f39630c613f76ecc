"""Replace lost tellers with the signatures of the council's members."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from folkmoot.client.signer import MemberSigner, submit_operation
from folkmoot.engine.home.signing_key import sign_draft
from folkmoot.errors import Refused
from folkmoot.views.schemas import (
    Accepted,
    BranchAsked,
    RecordAnswer,
    RecordAsked,
    ReplacementAnswer,
    RivalAnswer,
    TellerNamed,
)
from folkmoot_protocol.ids import parse_did_key

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.kinds import TellerKeys


def draft_replacement(signer: MemberSigner, profile: str, tellers: "Sequence[TellerKeys]") -> RecordAnswer:
    """Ask the node for the epoch record that members have to sign.

    tellers: the new tellers, or empty to appoint the present ones again.
    """
    named = [
        TellerNamed(one.key.hex(), one.node.hex(), one.possession.hex(), list(one.addresses or ())) for one in tellers
    ]
    return signer.client.post(f"{signer.path}/replacements", RecordAsked(profile=profile, tellers=named), RecordAnswer)


def fetch_replacement(signer: MemberSigner, offer: str) -> ReplacementAnswer:
    """Return the state of the offer with this id. Raise `Refused` if the node does not list it."""
    for replacement in signer.client.get(f"{signer.path}/replacements", list[ReplacementAnswer]):
        if replacement.offer == offer:
            return replacement
    raise Refused("unknown-offer", "That offer of new counting computers is not valid. Ask for another one.")


def submit_replacement(signer: MemberSigner, replacement: ReplacementAnswer) -> str:
    """Submit the epoch that has the members' signatures in place of the tellers', and return its operation's id."""
    from folkmoot_protocol.codec import decode
    from folkmoot_protocol.council.epoch.signatures import pack_signatures
    from folkmoot_protocol.council.operations.kinds import EpochBody
    from folkmoot_protocol.log.operation import MAX_PARTS, Content, Draft

    record = decode(replacement.record, MAX_PARTS)
    signatures = [(bytes(parse_did_key(one.device)), bytes.fromhex(one.signature)) for one in replacement.signatures]
    contents = (Content(b"", replacement.record), Content(b"", pack_signatures(0, signatures)))
    draft = Draft(
        council=signer.council_id,
        author=signer.device_key.public,
        depth=replacement.depth,
        deps=tuple(record["basis"]),
        time=signer.client.read_clock(),
        kind="council.epoch",
        body=EpochBody(record["number"], 0, 1).data(),
        contents=contents,
    )
    return submit_operation(signer.client, sign_draft(draft, signer.device_key), contents)


def follow_replacement(signer: MemberSigner, replacement: ReplacementAnswer) -> None:
    """Switch this node to a replacement that the old tellers have overtaken, and give up their later epochs.

    Its epoch is a rival, which is not in the log, so each node has to follow it by itself.
    """
    rivals = signer.client.get(f"{signer.path}/rivals", list[RivalAnswer])
    if all(rival.digest != replacement.digest for rival in rivals):
        submit_replacement(signer, replacement)
    signer.client.post(f"{signer.path}/branch", BranchAsked(digest=replacement.digest, now=True), Accepted)
