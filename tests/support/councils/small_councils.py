"""Small councils with real keys, for tests: people, tellers, and short helpers that write operations.

All keys derive from fixed seeds, so that a failing test fails in the same way again.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import lru_cache
from hashlib import sha256
from typing import Any

from folkmoot_protocol import keys
from folkmoot_protocol.council.charter import Charter, create_charter
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, InsertOutcome
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message, teller_message
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, TELLER_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope, select_inline_contents

__all__ = ["Invitation", "Person", "Teller", "World", "small_charter"]

public_key = lru_cache(maxsize=4096)(keys.derive_public_key)  # the same few people appear in every test


@lru_cache(maxsize=4096, typed=True)
def seed(*names: object) -> bytes:
    """Return 32 bytes that depend only on the names."""
    return sha256(repr(names).encode()).digest()


def wire(envelope: Envelope) -> bytes:
    """Encode an operation with its attachments for transport, without the large ones."""
    return Envelope(envelope.operation, select_inline_contents(envelope.contents)).encode()


def attachment(text: str | bytes) -> Content:
    """Return an attachment of an operation, whose salt derives from its text."""
    if isinstance(text, bytes):
        return Content(seed("salt", text.hex())[:16], text)
    return Content(seed("salt", text)[:16], text.encode())


_default_versions = [NEWEST_RULES]


@contextmanager
def default_rules(version: str) -> Iterator[None]:
    """Give this version of the rules, instead of the newest, to the councils that are founded without `rules`.

    Also works as a decorator.
    """
    _default_versions.append(version)
    try:
        yield
    finally:
        _default_versions.pop()


def template_charter(kind: str, name: str, purpose: str, **changes: Any) -> Charter:
    """Return a charter like `create_charter`, but under the newest rules."""
    return create_charter(kind, name, purpose, **{"rules": _default_versions[-1:], **changes})


def small_charter(name: str = "Mill Lane", **changes: Any) -> Charter:
    """Return the charter of a working group of 1 to 24 members under the newest rules, with these changes."""
    size = {"min": 1, "max": 24, "reason": "a test"}
    return template_charter("working-group", name, "to test", **{"size": size, **changes})


@dataclass
class Teller:
    """A teller of a test's council, and its node."""

    name: str

    @property
    def seed(self) -> bytes:
        return seed("teller", self.name)

    @property
    def key(self) -> bytes:
        return public_key(self.seed)

    @property
    def node(self) -> bytes:
        return public_key(seed("node", self.name))

    def keys(self, context: bytes) -> dict[str, bytes]:
        """Return the teller's keys in the form in which an operation appoints it.

        context: the value to which the proof of possession is bound.
        """
        possession = sign(self.seed, TELLER_DOMAIN, teller_message(context, self.key, self.node))
        return {"key": self.key, "node": self.node, "possession": possession}

    def seal(
        self, council: Council, record: ComposedEpoch, deps: tuple[bytes, ...] | None = None, time: int = 0
    ) -> Envelope:
        """Return the operation that publishes an epoch, signed by this teller alone.

        deps: the operations that it builds on, by default those of the epoch.
        time: in ms.
        """
        signatures = [(self.key, sign_epoch(self.seed, record.digest))]
        return build_epoch_operation(council, record, signatures, self.seed, deps, time)


def build_epoch_operation(
    council: Council,
    record: ComposedEpoch,
    signatures: list[tuple[bytes, bytes]],
    author: bytes,
    deps: tuple[bytes, ...] | None = None,
    time: int = 0,
) -> Envelope:
    """Return the operation that publishes an epoch (the next numbered state of the council) with these signatures.

    signatures: pairs of a key and a signature. author: the seed that signs the operation itself. deps: the operations
    that it builds on, by default those of the epoch. time: in ms.
    """
    parents = tuple(record.basis if deps is None else deps)
    depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in parents)
    body = {"number": record.number, "record": 0, "signatures": 1}
    parts = (Content(b"", record.data), Content(b"", pack_signatures(0, signatures)))
    draft = Draft(council.id, public_key(author), depth, parents, time, "council.epoch", body, parts)
    return draft.signed(author)


@dataclass
class Person:
    """A person in a test's council, with one device (more through `device(n)`), and perhaps a node.

    number: which of her successive keys she uses.
    """

    name: str
    number: int = 0

    @property
    def seed(self) -> bytes:
        return seed("person", self.name, self.number)

    @property
    def key(self) -> bytes:
        return public_key(self.seed)

    def device_seed(self, n: int = 0) -> bytes:
        return seed("device", self.name, self.number, n)

    def device(self, n: int = 0) -> bytes:
        return public_key(self.device_seed(n))

    @property
    def node_seed(self) -> bytes:
        return seed("node", self.name)

    @property
    def node(self) -> bytes:
        return public_key(self.node_seed)

    def enrolment(self, context: bytes, n: int = 0) -> dict[str, bytes]:
        """Return the keys of the person and her device `n`, with signatures that prove that she has both.

        context: what the signatures refer to, such as the id of an invitation.
        """
        message = enrolment_message(context, self.key, self.device(n))
        return {
            "person": self.key,
            "device": self.device(n),
            "grant": sign(self.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(self.device_seed(n), POSSESSION_DOMAIN, message),
        }

    def listing(self, context: bytes) -> dict[str, Any]:
        """Return the key of the person's node, with a signature that proves that she has it.

        context: what the signature refers to, such as the id of an invitation.
        """
        return {
            "node": self.node,
            "node_possession": sign(self.node_seed, NODE_DOMAIN, node_message(context, self.node)),
        }


@dataclass
class Invitation:
    """An invitation to a council, and the secret in the code that the invited person gets."""

    id: bytes
    seed: bytes
    depth: int


@dataclass
class World:
    """One council of a test as one node sees it, with every operation that was ever written in it."""

    founder: Person = field(default_factory=lambda: Person("Ada"))
    charter: Charter = field(default_factory=small_charter)
    tellers: tuple[Teller, ...] = (Teller("hall"),)
    clock: int = 1_790_000_000_000
    named: bool = False
    """Whether the council's founding operation includes the founder's name."""

    def __post_init__(self) -> None:
        nonce = seed("nonce", self.founder.name)
        enrolment = self.founder.enrolment(nonce)
        body = {
            "nonce": nonce,
            "charter": self.charter.data(),
            "person": enrolment["person"],
            "grant": enrolment["grant"],
            "tellers": [teller.keys(nonce) for teller in self.tellers],
            **self.founder.listing(nonce),
        }
        texts = (attachment(self.founder.name),) if self.named else ()
        if self.named:
            body["name"] = 0
        draft = Draft(b"", self.founder.device(), 0, (), self.clock, "council.found", body, texts)
        envelope = draft.signed(self.founder.device_seed())
        council = Council.found(envelope)
        assert isinstance(council, Council), council
        self.council = council
        self.said: list[Envelope] = [envelope]
        self.invited = 0

    @property
    def teller(self) -> Teller:
        return self.tellers[0]

    def draft(
        self,
        author: bytes,
        kind: str,
        body: dict[str, Any],
        needs: tuple[bytes, ...] = (),
        *,
        contents: tuple[Content, ...] = (),
        deps: tuple[bytes, ...] | None = None,
    ) -> Envelope:
        """Return an operation signed with the seed `author`, without inserting it.

        needs: the operations to which it refers. contents: its attachments. deps: the operations that it builds on, by
        default the latest.
        """
        self.clock += 1000
        if deps is None:
            heads = self.council.draft(needs)
            assert isinstance(heads, Heads), heads
            deps, depth = heads.deps, heads.depth
        else:
            depth = 1 + max(self.council.dag.depth[self.council.dag.rows[dep]] for dep in deps)
        draft = Draft(self.council.id, public_key(author), depth, deps, self.clock, kind, body, contents)
        return draft.signed(author)

    def insert(self, envelope: Envelope) -> InsertOutcome:
        """Insert an operation into the test's council."""
        outcome = self.council.insert(envelope)
        if isinstance(outcome, InsertedOperation):
            self.said.append(envelope)
        return outcome

    def say(
        self,
        who: Person,
        kind: str,
        body: dict[str, Any],
        needs: tuple[bytes, ...] = (),
        *,
        texts: tuple[str | bytes, ...] = (),
        parts: tuple[bytes, ...] = (),
        deps: tuple[bytes, ...] | None = None,
        device: int = 0,
    ) -> bytes:
        """Write a valid operation as `who`; return its id.

        needs: the operations to which it refers. texts: its attachments. deps: the operations that it builds on, by
        default the latest. device: the number of the person's device.
        """
        contents = (*map(attachment, texts), *(Content(b"", part) for part in parts))
        envelope = self.draft(who.device_seed(device), kind, body, needs, contents=contents, deps=deps)
        outcome = self.insert(envelope)
        assert isinstance(outcome, InsertedOperation), outcome
        return envelope.operation.id

    def epoch(self, time: int = 0) -> ComposedEpoch | None:
        """Let the teller sign the next epoch; return its record, or None if none is due.

        time: in ms, by the teller's clock.
        """
        record = self.council.compose()
        if record is not None:
            outcome = self.insert(self.teller.seal(self.council, record, time=time))
            assert isinstance(outcome, InsertedOperation), outcome
        return record

    def invite(self, who: Person, uses: int = 1, expires: int | None = None) -> Invitation:
        """Create an invitation to the council as `who`. uses: how many people it admits. expires: in ms."""
        self.invited += 1
        secret = seed("invitation", self.invited)
        body: dict[str, Any] = {"key": public_key(secret), "uses": uses}
        if expires is not None:
            body["expires"] = expires
        invitation = self.say(who, "council.invite", body)
        return Invitation(invitation, secret, self.council.dag.depth[self.council.dag.rows[invitation]])

    def request(self, invitation: Invitation, who: Person, time: int | None = None, *, named: bool = False) -> bytes:
        """Write a request to join the council as `who`, and return its id.

        time: in ms; by default, that of the last operation.
        named: whether it carries her name.
        """
        body = {**who.enrolment(invitation.id), **who.listing(invitation.id), **({"name": 0} if named else {})}
        draft = Draft(
            self.council.id,
            public_key(invitation.seed),
            invitation.depth + 1,
            (invitation.id,),
            self.clock if time is None else time,
            "council.request",
            body,
            (attachment(who.name),) if named else (),
        )
        envelope = draft.signed(invitation.seed)
        outcome = self.insert(envelope)
        assert isinstance(outcome, InsertedOperation), outcome
        return envelope.operation.id

    def move(self, who: Person, effect: dict[str, Any], needs: tuple[bytes, ...] = (), **more: Any) -> bytes:
        """Write a motion to make a change to the council, as `who`; return the motion's id.

        effect: the change. needs: the operations to which it refers. more: other arguments of `say`.
        """
        return self.say(who, "motion.move", {"effect": effect}, needs, **more)

    def assent(self, who: Person, motion: bytes, **more: Any) -> bytes:
        """Let `who` agree to a motion; return the operation's id. more: other arguments of `say`."""
        return self.say(who, "motion.assent", {"motion": motion}, (motion,), **more)

    def admit(self, who: Person, *by: Person, named: bool = False) -> bytes:
        """Admit `who` to the council with the agreement of the members `by`; return the id of her membership."""
        request = self.request(self.invite(by[0]), who, named=named)
        motion = self.move(by[0], {"kind": "admit", "request": request}, (request,))
        for other in by[1:]:
            self.assent(other, motion)
        record = self.epoch()
        assert record is not None
        assert request in self.council.head.members
        return request

    def proposal(self, who: Person, title: str = "Heat the hall", text: str = "Buy a stove.") -> bytes:
        """Open a proposal as `who`, and return its id."""
        return self.say(who, "proposal.open", {"title": 0, "text": 1}, texts=(title, text))


def broken_rule(outcome: object) -> str:
    """Return the rule that a refused operation broke. outcome: a `Refusal`, or something that has one."""
    refusal = getattr(outcome, "refusal", outcome)
    assert isinstance(refusal, Refusal), outcome
    return refusal.rule
