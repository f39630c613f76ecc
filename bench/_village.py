"""A council of real members with real keys, and real signed operations, for the benchmarks.

Everything derives from a seed, so two runs measure the same bytes.
"""

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from hashlib import sha256
from time import perf_counter
from typing import Any, Final

from nacl.bindings import crypto_sign_open

from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message, teller_message
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    NODE_DOMAIN,
    OPERATION_DOMAIN,
    POSSESSION_DOMAIN,
    TELLER_DOMAIN,
    derive_public_key,
    sign,
)
from folkmoot_protocol.log.operation import Content, Draft, Envelope

__all__ = ["BenchCouncil", "seed", "time_verification"]

_TIME: Final = 1_790_000_000_000


def seed(*names: object) -> bytes:
    """Return 32 bytes that only depend on the names, from which a key can be derived."""
    return sha256(repr(names).encode()).digest()


@dataclass
class BenchCouncil:
    """A council of `members`, each with a device and a node; the first nodes run the `tellers` (1 or 4).

    With four tellers, the charter has no discussion period before a ballot, and tellers wait only 1 s for votes that
    are still on their way (`grace`).

    addresses: a multiaddr for each member's node, which the roll then lists.
    rules: the version of the rules; by default, that of new councils.
    """

    members: int = 10
    tellers: int = 1
    addresses: Sequence[str] = ()
    rules: str = NEWEST_RULES

    def __post_init__(self) -> None:
        nonce = seed("nonce")
        size = {"min": 1, "max": 50, "reason": "a benchmark"}
        quick = {"durations": {"notice": 0, "discussion": 0, "grace": 1}, "tellers": "4"} if self.tellers > 1 else {}
        charter = create_charter("working-group", "Village", "to measure", size=size, rules=[self.rules], **quick)
        body = {
            "nonce": nonce,
            "charter": charter.data(),
            "person": derive_public_key(seed("person", 0)),
            "grant": self._enrolment(nonce, 0)["grant"],
            "tellers": [self._teller(nonce, number) for number in range(self.tellers)],
            **self._sign_listing(nonce, 0),
        }
        founding = Draft(b"", self.device(0), 0, (), _TIME, "council.found", body).signed(seed("device", 0))
        council = Council.found(founding)
        assert isinstance(council, Council), council
        self.council = council
        self.id = council.id
        self.envelopes = [founding]
        for member in range(1, self.members):
            self._admit(member)

    @property
    def teller(self) -> bytes:
        """Return the first teller's public key."""
        return derive_public_key(self.teller_seed(0))

    def teller_seed(self, number: int) -> bytes:
        """Return the seed of a teller, which runs on the node of the member with that number."""
        return seed("teller", number) if number else seed("teller")

    def _teller(self, nonce: bytes, number: int) -> dict[str, bytes]:
        key, node = derive_public_key(self.teller_seed(number)), self.node(number)
        possession = sign(self.teller_seed(number), TELLER_DOMAIN, teller_message(nonce, key, node))
        return {"key": key, "node": node, "possession": possession}

    def node_seed(self, member: int) -> bytes:
        """Return the seed of a member's node.

        member: her number.
        """
        return seed("node", member)

    def node(self, member: int) -> bytes:
        """Return the key of a member's node.

        member: her number.
        """
        return derive_public_key(self.node_seed(member))

    def device(self, member: int) -> bytes:
        """Return the key of a member's device.

        member: her number.
        """
        return derive_public_key(seed("device", member))

    def _enrolment(self, context: bytes, member: int) -> dict[str, bytes]:
        person = derive_public_key(seed("person", member))
        message = enrolment_message(context, person, self.device(member))
        return {
            "person": person,
            "device": self.device(member),
            "grant": sign(seed("person", member), ENROLMENT_DOMAIN, message),
            "possession": sign(seed("device", member), POSSESSION_DOMAIN, message),
        }

    def _sign_listing(self, context: bytes, member: int) -> dict[str, Any]:
        node = self.node(member)
        possession = sign(self.node_seed(member), NODE_DOMAIN, node_message(context, node))
        addresses = {"addresses": [self.addresses[member]]} if self.addresses else {}
        return {"node": node, "node_possession": possession, **addresses}

    def _insert(self, envelope: Envelope) -> bytes:
        outcome = self.council.insert(envelope, verified=True)
        assert isinstance(outcome, InsertedOperation), outcome
        self.envelopes.append(envelope)
        return envelope.operation.id

    def say(
        self, author: bytes, kind: str, body: dict[str, Any], needs: tuple[bytes, ...] = (), text: str = ""
    ) -> bytes:
        """Sign an operation with the seed `author`, add it to the log, and return its id.

        needs: the ids of the operations that its body names.
        text: the content of an attachment, or empty for none.
        """
        heads = self.council.draft(needs)
        assert isinstance(heads, Heads), heads
        contents = (Content(seed("salt", text)[:16], text.encode()),) if text else ()
        draft = Draft(self.id, derive_public_key(author), heads.depth, heads.deps, _TIME, kind, body, contents)
        return self._insert(draft.signed(author))

    def _admit(self, member: int) -> None:
        ticket = seed("ticket", member)
        invitation = self.say(seed("device", 0), "council.invite", {"key": derive_public_key(ticket), "uses": 1})
        depth = self.council.dag.depth[self.council.dag.rows[invitation]]
        body: dict[str, Any] = {**self._enrolment(invitation, member), **self._sign_listing(invitation, member)}
        envelope = Draft(
            self.id, derive_public_key(ticket), depth + 1, (invitation,), _TIME, "council.request", body
        ).signed(ticket)
        request = self._insert(envelope)
        effect = {"kind": "admit", "request": request}
        motion = self.say(seed("device", 0), "motion.move", {"effect": effect}, (request,))
        for other in range(1, member // 2 + 1):
            self.say(seed("device", other), "motion.assent", {"motion": motion}, (motion,))
        record = self.council.compose()
        assert record is not None
        depth = 1 + max(self.council.dag.depth[self.council.dag.rows[dep]] for dep in record.basis)
        seeds = [self.teller_seed(number) for number in range(self.council.charter.profile().q)]
        signatures = [(derive_public_key(key), sign_epoch(key, record.digest)) for key in seeds]
        parts = (Content(b"", record.data), Content(b"", pack_signatures(0, signatures)))
        body = {"number": record.number, "record": 0, "signatures": 1}
        epoch = Draft(self.id, self.teller, depth, record.basis, _TIME, "council.epoch", body, parts)
        self._insert(epoch.signed(seed("teller")))
        assert request in self.council.head.members

    def founding(self) -> list[bytes]:
        """Return, in encoded form, the operations that founded the council and admitted its members."""
        return [envelope.encode() for envelope in self.envelopes]

    def talk(self, count: int, *, texts: bool = False, chance: int = 1) -> Iterator[bytes]:
        """Yield this many operations by the members, in encoded form, each of which builds on one or two recent ones.

        Without `texts`, they are of a kind that the rules do not define, with an answer of 32 bytes and a number. With
        `texts`, they are comments, each with a text of about 80 letters as an attachment.

        chance: the seed of the random numbers.
        """
        rng = random.Random(chance)
        depths = {bytes(id): self.council.dag.depth[self.council.dag.rows[id]] for id in self.council.heads()}
        heads = list(depths)
        base = heads[0]
        floor = depths[base]
        for number in range(count):
            member = rng.randrange(self.members)
            deps = set(rng.sample(heads, min(len(heads), 2)))
            if texts:
                deps.add(base)
                text = f"{number}: {rng.randbytes(30).hex()} and so on."
                body: dict[str, Any] = {"on": base, "text": 0}
                contents: tuple[Content, ...] = (Content(rng.randbytes(16), text.encode()),)
                kind = "comment.write"
            else:
                body = {"answer": rng.randbytes(32), "value": rng.randrange(5)}
                contents, kind = (), "poll.answer"
            depth = 1 + max(depths.get(dep, floor) for dep in deps)
            author = seed("device", member)
            draft = Draft(self.id, derive_public_key(author), depth, tuple(deps), _TIME + number, kind, body, contents)
            envelope = draft.signed(author)
            heads.append(envelope.operation.id)
            depths[envelope.operation.id] = depth
            if len(heads) > 3:
                dropped = heads.pop(rng.randrange(len(heads)))
                if dropped != base:
                    del depths[dropped]
            yield envelope.encode()


def time_verification(envelopes: list[Envelope]) -> float:
    """Return the seconds that PyNaCl alone needs to verify the signatures of these operations on one core, with which
    other times are compared.
    """
    messages = [(e.operation.signature + OPERATION_DOMAIN + e.operation.header, e.operation.author) for e in envelopes]
    start = perf_counter()
    for message, key in messages:
        crypto_sign_open(message, key)
    return perf_counter() - start
