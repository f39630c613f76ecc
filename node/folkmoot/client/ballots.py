"""Open a ballot: the node plans and checks it, and the client signs the plan."""

import logging
from contextlib import suppress
from typing import TYPE_CHECKING

import msgspec
from msgspec.structs import replace

from folkmoot.client.signer import AttachmentList, MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballot_drafts import LASTING_NAMES, MOVED_DEADLINE, STANDARD_WORDS, BallotAsked, BallotDraft
from folkmoot.views.schemas.ballots import SettledAnswer
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.ballots import OpenBallot

_SETTLING_SECONDS = 20.0
"""How long available tellers are given to put earlier decisions into effect."""
UNSETTLED = "The vote was not started. A recent decision changes who can vote, and the counting computers have not received it yet. Try again later."


def build_request(signer: MemberSigner, fields: dict[str, object]) -> BallotAsked:
    """Return the request for a program's arguments. Raise `Malformed` if one of them has the wrong type."""
    try:
        return msgspec.convert({"membership": signer.me.membership, **fields}, BallotAsked)
    except msgspec.ValidationError as error:
        raise Malformed("field", f"An argument does not fit: {error}.".replace("`$.", "`")) from error


def open_ballot(signer: MemberSigner, asked: BallotAsked) -> str:
    """Plan a ballot, wait briefly if it is not `ready`, and sign it. Return its id, or that of the running one."""
    draft = draft_ballot(signer, asked)
    if not draft.ready and asked.endorses is not None:
        with suppress(TimeoutError):  # No teller has asked the member councils, so this member does.
            signer.client.wait(signer.council.council, lambda: draft_ballot(signer, asked).running, _SETTLING_SECONDS)
        return sign_ballot(signer, draft_ballot(signer, asked))
    while not draft.ready:
        if not wait_until_settled(signer, read_draft(draft)[0].committee):
            raise Refused("ballot-epoch", UNSETTLED)
        draft = draft_ballot(signer, asked)
    for warning in (one for one in draft.warnings if one.startswith((MOVED_DEADLINE, STANDARD_WORDS, LASTING_NAMES))):
        logging.getLogger("folkmoot.program").warning("%s", warning)
    return sign_ballot(signer, draft)


def draft_ballot(signer: MemberSigner, asked: BallotAsked) -> BallotDraft:
    """Return the node's plan for a ballot. Raise `Refused` if the ballot would not be counted."""
    return signer.client.post(f"{signer.path}/ballots/draft", asked, BallotDraft)


def wait_until_settled(signer: MemberSigner, committee: str | None) -> bool:
    """Wait briefly for decisions about who can vote, in a committee or at all. Return whether they took effect."""

    def poll() -> bool | None:
        return signer.client.get(f"{signer.path}/settled", SettledAnswer, committee=committee).settled or None

    try:
        return signer.client.wait(signer.council.council, poll, _SETTLING_SECONDS)
    except TimeoutError:
        return False


def read_draft(draft: BallotDraft) -> "tuple[OpenBallot, AttachmentList]":
    """Return the body and the contents of a planned ballot."""
    from folkmoot_protocol.codec import decode
    from folkmoot_protocol.council.operations.ballots import OpenBallot
    from folkmoot_protocol.log.operation import Content

    attached = AttachmentList.empty()
    for text in draft.texts:
        attached.add(text)
    attached.contents.extend(Content(b"", part) for part in draft.parts)
    return msgspec.convert(decode(draft.body, len(draft.body)), OpenBallot, builtin_types=(bytes,)), attached


def sign_ballot(signer: MemberSigner, draft: BallotDraft) -> str:
    """Sign and submit a planned ballot, unless one that asks the same is running. Return its id."""
    if draft.running is not None:
        return draft.running
    body, attached = read_draft(draft)
    return signer.sign_body(
        "ballot.open", lambda at: replace(body, epoch=bytes.fromhex(at.epoch_digest)), attached, draft.needs
    )
