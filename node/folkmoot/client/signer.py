"""Build, sign and submit a member's operations and votes, for commands and for programs.

The node supplies the header fields, such as the earlier operations on which a new one builds. Secret keys never leave
this process.
"""

import secrets
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, get_type_hints

from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted, CouncilLine, DraftAnswer, DraftAsked, MemberAnswer, Outcome
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot.views.schemas.mandates import VoiceAnswer
from folkmoot.views.schemas.votes import CastDraft, SealingAnswer
from folkmoot_protocol.errors import Malformed, Misuse

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot.engine.home.signing_key import SigningKey
    from folkmoot_protocol.council.operations.base import Body
    from folkmoot_protocol.log.operation import Content, Envelope

ID_TYPES: Final = (bytes, bytes | None, list[bytes], list[bytes] | None)
"""The types of fields that name other operations."""


@dataclass(frozen=True, slots=True)
class AttachmentList:
    """The attachments of an operation that is being built. `add` returns the index of each one."""

    contents: "list[Content]"

    @classmethod
    def empty(cls) -> "AttachmentList":
        """Return a list without attachments."""
        return cls([])

    def add(self, data: bytes | str) -> int:
        """Add an erasable attachment (bytes, or text as UTF-8) to the operation being built, and return its index.

        It gets a new random salt, so that its hash, which stays in the log, does not give away erased content. Raise
        `Refused` if it is too large, or if there are too many attachments.
        """
        from folkmoot_protocol.log.operation import MAX_ATTACHMENT, MAX_CONTENTS, Content

        raw = data.encode() if isinstance(data, str) else data
        if len(raw) > MAX_ATTACHMENT:
            raise Refused("attachment-size", f"This attachment is too large. The limit is {MAX_ATTACHMENT >> 20} MiB.")
        if len(self.contents) >= MAX_CONTENTS:
            raise Refused("attachments", f"There are too many attachments. The limit is {MAX_CONTENTS}.")
        self.contents.append(Content(secrets.token_bytes(16), raw))
        return len(self.contents) - 1

    def add_optional(self, data: bytes | str | None) -> int | None:
        """Attach bytes, or text as UTF-8, and return the index of the attachment.

        Return None if `data` is missing or blank.
        """
        return self.add(data) if data is not None and data.strip() else None

    def add_part(self, data: bytes) -> int:
        """Add data that is always sent with the operation and is never erased, such as a proof. Return its index."""
        from folkmoot_protocol.log.operation import Content

        self.contents.append(Content(b"", data))
        return len(self.contents) - 1


def build_body(kind: str, fields: Mapping[str, Any]) -> "tuple[Body, AttachmentList, list[str]]":
    """Build the body of an operation of this kind. Return `(body, attachments, ids of the operations it refers to)`.

    fields: the body's fields by name. Pass another operation as its id in text form, and an attachment as its text or
        bytes. An optional attachment that is blank is left out.
    """
    from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS
    from folkmoot_protocol.ids import parse_operation_id
    from folkmoot_protocol.log.operation import ATTACHMENT, PART

    if kind not in OPERATION_KINDS:
        return _build_own_body(fields)
    body = OPERATION_KINDS[kind]
    types = get_type_hints(body)
    contents = CONTENT_FIELDS[body]
    attached = AttachmentList.empty()
    referenced_ids = list[str]()

    def convert(name: str, value: Any) -> Any:
        if isinstance(value, list | tuple) and (name in contents or types[name] in ID_TYPES):
            return [convert(name, item) for item in value]
        if contents.get(name) == PART and isinstance(value, bytes):
            return attached.add_part(value)
        if contents.get(name) == ATTACHMENT and isinstance(value, str | bytes):
            return attached.add_optional(value) if types[name] == int | None else attached.add(value)
        if isinstance(value, str) and types[name] in ID_TYPES:
            referenced_ids.append(value)
            return parse_operation_id(value)
        return value

    return body(**{name: convert(name, value) for name, value in fields.items()}), attached, referenced_ids


def _build_own_body(fields: Mapping[str, Any]) -> "tuple[Body, AttachmentList, list[str]]":
    """Do what `build_body` does, for a kind that a plug-in or a program defines."""
    from folkmoot.plugins.own_kinds import encode_fields

    body = encode_fields(fields)
    attached = AttachmentList.empty()
    for text in body.texts:
        attached.add(text)
    return body, attached, body.needs


def submit_operation(client: Client, envelope: "Envelope", contents: "Sequence[Content]") -> str:
    """Submit an operation with its attachments, and return its id.

    Attachments that are too large to travel in the operation are sent separately. Raise `Refused` with the node's
    reason if it does not accept the operation.
    """
    from folkmoot_protocol.codec import encode
    from folkmoot_protocol.ids import format_operation_id
    from folkmoot_protocol.log.operation import Envelope, select_inline_contents

    inline = select_inline_contents(contents)
    outcome = client.send("/v1/operations", Envelope(envelope.operation, inline).encode(), Outcome)
    if outcome.state == "refused":
        raise Refused(outcome.rule or "refused", outcome.message or "The node did not accept this.")
    if outcome.state == "waiting":
        raise Refused(
            "waiting",
            "This is not in the log, because the node lacks an earlier record on which it builds. Check whether it has arrived before you repeat it.",
        )
    id_text = format_operation_id(envelope.operation.id)
    council = format_operation_id(envelope.operation.council or envelope.operation.id)
    for index, content in enumerate(contents):
        if inline[index] is None:
            path = f"/v1/councils/{council}/operations/{id_text}/contents/{index}"
            client.send(path, encode([content.salt, content.data]), Accepted, method="PUT")
    if outcome.without_effect:
        raise Refused("without-effect", f"This was recorded, but has no effect: {outcome.without_effect}")
    return id_text


@dataclass(frozen=True, slots=True)
class MemberSigner:
    """Signs operations for one person, and submits them to one council through the node's API.

    The person acts as a member, or as the delegate of another council that has a seat in this one.
    """

    client: Client
    council: CouncilLine
    me: MemberAnswer
    name: str
    get_secrets: "Callable[[], Secrets]"
    """Returns the signer's keys. The first call asks for the passphrase, so check what was typed before that."""
    seat: VoiceAnswer | None = None
    """The council that the signer represents here as its delegate, or None for an ordinary member."""
    cached_roll: Sequence[MemberAnswer] = ()
    """The roll (the list of members and their nodes), if it was read before this signer was created."""

    @property
    def secrets(self) -> "Secrets":
        """The secret keys with which this person signs. The first use may ask for the passphrase."""
        return self.get_secrets()

    @property
    def device_key(self) -> "SigningKey":
        """The key that signs this person's operations. The first use may ask for the passphrase."""
        from folkmoot.engine.home.signing_key import SeedKey

        return SeedKey(self.secrets.device_seed)

    @property
    def path(self) -> str:
        """The path of this council in the API."""
        return f"/v1/councils/{self.council.council}"

    @property
    def roll(self) -> Sequence[MemberAnswer]:
        """All members of the council, from the cached roll (the list of members and their nodes) if there is one."""
        return self.cached_roll or self.client.get(f"{self.path}/roll", list[MemberAnswer])

    @property
    def council_id(self) -> bytes:
        """The council's id, 32 bytes."""
        from folkmoot_protocol.ids import parse_operation_id

        return parse_operation_id(self.council.council)

    @property
    def membership(self) -> bytes:
        """The 32-byte id of the signer's membership in the council."""
        from folkmoot_protocol.ids import parse_operation_id as parse_operation

        return parse_operation(self.me.membership)

    def sign(self, kind: str, *, needs: Iterable[str] = (), **fields: Any) -> str:
        """Sign and submit an operation, and return its id.

        fields: its content, in the form that `build_body` takes.
        needs: ids of further operations that have to come before it, in addition to those that the fields name.
        """
        body, attached, referenced_ids = build_body(kind, fields)
        return self.sign_body(kind, body, attached, dict.fromkeys([*needs, *referenced_ids]))

    def sign_body(
        self,
        kind: str,
        body: "Body | Callable[[DraftAnswer], Body]",
        attached: AttachmentList | None = None,
        needs: Iterable[str] = (),
    ) -> str:
        """Sign and submit an operation whose body already exists, and return its id.

        body: the body, or a function that builds it from the draft if it has to name the operation's own epoch.
        needs: ids of the operations that the body names.
        attached: its attachments.
        """
        contents = tuple(attached.contents) if attached is not None else ()
        envelope = self._build_signed(kind, body, contents, needs)
        operation = submit_operation(self.client, envelope, contents)
        self.note_submitted(operation)
        return operation

    def sign_bodies(self, kind: str, bodies: "Sequence[tuple[Body, Sequence[str]]]") -> list[str]:
        """Sign and submit several operations of one kind at once, before anyone can react to the first.

        Return their ids.

        bodies: the body of each operation, with the ids of the operations on which it depends.
        """
        from folkmoot_protocol.codec import encode
        from folkmoot_protocol.ids import format_operation_id as operation_text

        envelopes = [self._build_signed(kind, body, (), needs) for body, needs in bodies]
        ordered = sorted(envelopes, key=lambda outcome: (outcome.operation.depth, outcome.operation.id))
        reply = self.client.send(
            f"{self.path}/operations", encode([envelope.encode() for envelope in ordered]), BundleTaken
        )
        for envelope in reply.refused:
            raise Refused(envelope.rule or "refused", envelope.message or "The node did not accept this.")
        for envelope in reply.in_vain:
            raise Refused("without-effect", f"This was recorded, but has no effect: {envelope.without_effect}")
        operations = [operation_text(envelope.operation.id) for envelope in envelopes]
        for operation in operations:
            self.note_submitted(operation)
        return operations

    def build_chain(self, steps: "Sequence[tuple[str, Body, Sequence[bytes]]]") -> "list[Envelope]":
        """Return signed operations that each build on the one before, which fixes their order. Submit none.

        steps: the kind and body of each, with the ids of the stored operations that it names.
        """
        from folkmoot.engine.home.signing_key import sign_draft
        from folkmoot_protocol.ids import format_operation_id
        from folkmoot_protocol.log.operation import Draft

        (kind, body, needs), *rest = steps
        chain = [self._build_signed(kind, body, (), map(format_operation_id, needs))]
        key = self.device_key
        for kind, body, needs in rest:
            last = chain[-1].operation
            deps = tuple(sorted([last.id, *needs]))
            draft = Draft(last.council, last.author, last.depth + 1, deps, last.time, kind, body.data(), ())
            chain.append(sign_draft(draft, key))
        return chain

    def note_submitted(self, operation: str) -> None:
        """Do nothing. A subclass can act here on each operation that the node has accepted, given its id."""

    def _build_signed(
        self,
        kind: str,
        body: "Body | Callable[[DraftAnswer], Body]",
        contents: "tuple[Content, ...]",
        needs: Iterable[str],
    ) -> "Envelope":
        """Return an operation with the current time, signed but not submitted yet.

        contents: its attachments.
        needs: ids of the operations that the body names.
        """
        from folkmoot.engine.home.signing_key import sign_draft
        from folkmoot_protocol.ids import parse_operation_id as parse_operation
        from folkmoot_protocol.log.operation import Draft

        # Unlock the key before fetching the draft, which could go stale while the user types a passphrase.
        key = self.device_key
        header = self.client.post(f"{self.path}/draft", DraftAsked(needs=list(needs)), DraftAnswer)
        draft = Draft(
            council=self.council_id,
            author=key.public,
            depth=header.depth,
            deps=tuple(parse_operation(dep) for dep in header.deps),
            time=self.client.read_clock(),
            kind=kind,
            body=(body(header) if callable(body) else body).data(),
            contents=contents,
        )
        return sign_draft(draft, key)


def cast_vote(signer: MemberSigner, ballot: str, draft: CastDraft, choice: Any, reason: str | None) -> str:
    """Sign and submit a vote in the ballot with the id `ballot`, encrypted if votes are hidden. Return the vote's id.

    draft: the vote's other fields, which the node provides, such as the id of the earlier vote that it replaces.
    choice: the vote in the form that the counting rule uses, as `parse_choice` returns it.
    reason: a text that everyone can read, or None.
    """
    from folkmoot_protocol.ids import parse_operation_id

    attached = AttachmentList.empty()
    reason_index = attached.add_optional(reason)
    return signer.sign_body(
        "ballot.cast",
        _build_vote(draft, parse_operation_id(ballot), choice, attached, reason_index),
        attached,
        draft.needs,
    )


def _build_vote(draft: CastDraft, ballot: bytes, choice: Any, attached: AttachmentList, reason: int | None) -> Any:
    from folkmoot_protocol.council.operations.ballots import CastBody
    from folkmoot_protocol.ids import parse_did_key
    from folkmoot_protocol.ids import parse_operation_id as parse_operation
    from folkmoot_protocol.tellers.votes_hidden_until_close import SALT_SIZE, compute_commitment, seal_boxes

    replaces = None if draft.replaces is None else parse_operation(draft.replaces)
    if draft.secret is not None:
        return CastBody(
            ballot, draft.revision, replaces=replaces, sealed=attached.add_part(_seal_choice(draft.secret, choice))
        )
    if not draft.hidden:
        return CastBody(ballot, draft.revision, choice, replaces=replaces, reason=reason)
    salt = secrets.token_bytes(SALT_SIZE)
    try:
        boxes = seal_boxes(tuple(parse_did_key(teller) for teller in draft.tellers), salt, choice)
    except Misuse as fault:
        raise Refused("cast-length", "This choice is too long to be hidden. Rank or name fewer options.") from fault
    return CastBody(
        ballot,
        draft.revision,
        replaces=replaces,
        commitment=compute_commitment(salt, choice),
        boxes=attached.add_part(boxes),
        reason=reason,
    )


def _seal_choice(sealing: SealingAnswer, choice: Any) -> bytes:
    """Encrypt a vote, so that only enough tellers together can open it.

    The choice and the random value are not kept.

    sealing: the tellers' keys, and the form of the votes.
    """
    from folkmoot_protocol.secret_ballots.elliptic_curve_group import read_points
    from folkmoot_protocol.secret_ballots.threshold_encryption import seal_vote
    from folkmoot_protocol.tellers.secret_votes import encode_secret_choice

    keys = [key for text in sealing.keys for key in read_points(bytes.fromhex(text))]
    try:
        vote = encode_secret_choice(sealing.sort, tuple(sealing.answers), sealing.options, choice)
    except Malformed as fault:
        raise Refused(fault.rule, f"{fault.message[:1].upper()}{fault.message[1:]}") from fault
    return seal_vote(vote, keys, bytes.fromhex(sealing.context), secrets.randbelow)
