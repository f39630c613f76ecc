"""Build, sign and submit operations for the member who runs a command.

The node supplies the header fields, such as the earlier operations on which a new one builds. Secret keys never leave
this process.
"""

import secrets
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Any, Final, get_type_hints

import click

from node.api.schemas import (
    Accepted,
    ContextAsked,
    CouncilLine,
    DraftAnswer,
    DraftAsked,
    MemberAnswer,
    OfferAnswer,
    Outcome,
)
from node.api.schemas.maintenance import BundleTaken
from node.api.schemas.mandates import VoiceAnswer
from node.cli.actions.bundle_files import save_offline_copy
from node.cli.actions.delegates import derive_delegate_secrets, find_delegation
from node.cli.terminal import passphrase
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import now_ms
from node.cli.terminal.selection import own_membership, pick_council
from node.client import Client
from node.errors import Refused

if TYPE_CHECKING:
    from node.home.keystore import Secrets
    from protocol.council.operations.base import Body
    from protocol.log.operation import Content, Envelope

ID_TYPES: Final = (bytes, bytes | None, list[bytes], list[bytes] | None)
"""The types of fields that name other operations."""
_UNLOCKED_KEY = "folkmoot.opened"
"""The key in click's context for the keys that this command has unlocked, by name."""


def connect_to_node(caller: CommandContext) -> Client:
    """Return a client of the node on this computer.

    Raise `Refused` if the node is not running.
    """

    return Client(caller.config())


def unlock_keys(caller: CommandContext, known_passphrase: bytes | None = None) -> tuple[str, "Secrets"]:
    """Return the signer's name and keys. The passphrase is asked for once per command.

    known_passphrase: the passphrase, if it was already read.
    """

    keystore = caller.keystore()
    name = keystore.pick_name(caller.name)
    ctx = click.get_current_context(silent=True)
    unlocked: dict[str, Secrets] = {} if ctx is None else ctx.meta.setdefault(_UNLOCKED_KEY, {})
    if name not in unlocked:
        cached = keystore.find_unlocked(name) if caller.passphrase_fd is None else None
        unlocked[name] = cached or keystore.unlock(
            name, known_passphrase or passphrase.ask_passphrase(f"{name}'s passphrase: ", caller.passphrase_fd)
        )
    return name, unlocked[name]


def create_key(caller: CommandContext, name: str, known_passphrase: bytes | None = None) -> None:
    """Create a key for a new person, and keep it unlocked for the rest of this command.

    known_passphrase: the passphrase, if it was already read.
    """

    keystore = caller.keystore()
    keystore.check_new(name)
    keys = keystore.create(
        name,
        known_passphrase
        or passphrase.choose_passphrase(f"{name} is new here. Choose a passphrase for {name}: ", caller.passphrase_fd),
    )
    click.get_current_context().meta.setdefault(_UNLOCKED_KEY, {})[name] = keys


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
        from protocol.log.operation import MAX_ATTACHMENT, MAX_CONTENTS, Content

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
        from protocol.log.operation import Content

        self.contents.append(Content(b"", data))
        return len(self.contents) - 1


def build_body(kind: str, fields: Mapping[str, Any]) -> "tuple[Body, AttachmentList, list[str]]":
    """Build the body of an operation of this kind. Return `(body, attachments, ids of the operations it refers to)`.

    fields: the body's fields by name. Pass another operation as its id in text form, and an attachment as its text or
        bytes. An optional attachment that is blank is left out.
    """
    from protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS
    from protocol.ids import parse_operation_id
    from protocol.log.operation import ATTACHMENT, PART

    body = OPERATION_KINDS[kind]
    types, contents, attached, referenced_ids = (
        get_type_hints(body),
        CONTENT_FIELDS[body],
        AttachmentList.empty(),
        list[str](),
    )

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


def get_node_proofs(client: Client, context: bytes) -> OfferAnswer:
    """Ask this computer's node for its public keys and addresses, with signatures that prove that it holds the keys.

    An operation that adds the node to a council has to contain them.

    context: the id of the invitation, membership or council for which the proofs are valid, or a new council's nonce.
    """

    return client.post("/v1/node/proofs", ContextAsked(context=context.hex()), OfferAnswer)


def submit_operation(client: Client, envelope: "Envelope", contents: "Sequence[Content]") -> str:
    """Submit an operation with its attachments, and return its id.

    Attachments that are too large to travel in the operation are sent separately. Raise `Refused` with the node's
    reason if it does not accept the operation.
    """
    from protocol.codec import encode
    from protocol.ids import format_operation_id
    from protocol.log.operation import Envelope, select_inline_contents

    inline = select_inline_contents(contents)
    outcome = client.send("/v1/operations", Envelope(envelope.operation, inline).encode(), Outcome)
    if outcome.state == "refused":
        raise Refused(outcome.rule or "refused", outcome.message or "The node did not accept this.")
    id_text = format_operation_id(envelope.operation.id)
    council = format_operation_id(envelope.operation.council or envelope.operation.id)
    for index, content in enumerate(contents):
        if inline[index] is None:
            path = f"/v1/councils/{council}/operations/{id_text}/contents/{index}"
            client.send(path, encode([content.salt, content.data]), Accepted, method="PUT")
    if outcome.without_effect:
        raise Refused("without-effect", f"This was recorded, but has no effect: {outcome.without_effect}")
    return id_text


_DEFAULT_CONTEXT = CommandContext()


@dataclass(frozen=True, slots=True)
class Signer:
    """Signs operations for the person who runs a command, and submits them to one council through the node's API.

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
    caller: CommandContext = _DEFAULT_CONTEXT

    @property
    def secrets(self) -> "Secrets":
        """The secret keys with which this person signs. The first use may ask for the passphrase."""
        return self.get_secrets()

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
        from protocol.ids import parse_operation_id

        return parse_operation_id(self.council.council)

    @property
    def membership(self) -> bytes:
        """The 32-byte id of the signer's membership in the council."""
        from protocol.ids import parse_operation_id as parse_operation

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

        body: the body, or a function that builds it from the draft if it has to name the operation's own epoch (a
            numbered, signed state of the council).
        needs: ids of the operations that the body names.
        attached: its attachments.
        """
        contents = tuple(attached.contents) if attached is not None else ()
        envelope = self._build_signed(kind, body, contents, needs)
        operation = submit_operation(self.client, envelope, contents)
        save_offline_copy(self.client, self.council.council, operation)
        return operation

    def sign_bodies(self, kind: str, bodies: "Sequence[tuple[Body, Sequence[str]]]") -> list[str]:
        """Sign and submit several operations of one kind at once, before anyone can react to the first.

        Return their ids.

        bodies: the body of each operation, with the ids of the operations on which it depends.
        """
        from protocol.codec import encode
        from protocol.ids import format_operation_id as operation_text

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
            save_offline_copy(self.client, self.council.council, operation)
        return operations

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
        from protocol.ids import parse_operation_id as parse_operation
        from protocol.keys import derive_public_key
        from protocol.log.operation import Draft

        # Unlock the key before fetching the draft, which could go stale while the user types a passphrase.
        seed = self.secrets.device_seed
        header = self.client.post(f"{self.path}/draft", DraftAsked(needs=list(needs)), DraftAnswer)
        draft = Draft(
            council=self.council_id,
            author=derive_public_key(seed),
            depth=header.depth,
            deps=tuple(parse_operation(dep) for dep in header.deps),
            time=now_ms(),
            kind=kind,
            body=(body(header) if callable(body) else body).data(),
            contents=contents,
        )
        return draft.signed(seed)


def unlock_signer(
    caller: CommandContext, council: str | None = None, *, members_only: bool = False, about: str | None = None
) -> Signer:
    """Return the `Signer` for the person who runs the command, in `council` or in the council named by `-c`.

    The passphrase is asked for when something is signed. A person who is not a member, but the delegate of a member
    council, signs as that delegate.

    members_only: whether to refuse delegates, for what only a member can do.
    about: an operation that identifies the council if none is named.
    """

    client = connect_to_node(caller)
    keystore = caller.keystore()
    name = keystore.pick_name(caller.name)
    identity = keystore.person(name)
    line = pick_council(client, council or caller.council, about, identity.person)
    roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
    if members_only and caller.seat is not None:
        raise Refused(
            "herself",
            "A delegate cannot do this for a council. To do it as a member, leave out @COUNCIL after --as NAME.",
        )
    if not members_only and (caller.seat is not None or all(member.person != identity.person for member in roll)):
        seat = find_delegation(client, line, name, identity.person, caller.seat)
        if seat is not None:
            me = next(member for member in roll if member.membership == seat.seat)

            @cache
            def get_delegate_secrets() -> "Secrets":
                return derive_delegate_secrets(unlock_keys(caller)[1], seat, line.council)

            return Signer(client, line, me, name, get_delegate_secrets, seat, roll, caller)
    me = own_membership(client, caller, line, roll)
    if identity.device not in me.devices:
        raise Refused(
            "not-enrolled",
            f"{line.name} does not list this device of {name} yet. Type 'moot device offer {me.membership}' here, and enter what it prints on your other device, or on another member's: moot device enrol OFFER",
        )
    return Signer(client, line, me, name, cache(lambda: unlock_keys(caller)[1]), cached_roll=roll, caller=caller)
