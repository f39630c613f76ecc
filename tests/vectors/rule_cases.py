"""A council for test vectors in which each operation is written by hand, so that it can break exactly one rule."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, InsertOutcome, RefusedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message
from folkmoot_protocol.council.voting.ballot import Ballot, hash_repeatedly
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import (
    DECISION_DOMAIN,
    ENROLMENT_DOMAIN,
    LEAVE_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    REVOCATION_DOMAIN,
    sign,
)
from folkmoot_protocol.log.operation import Content, Envelope
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import (
    Person,
    Teller,
    World,
    attachment,
    build_epoch_operation,
    public_key,
    seed,
)
from tests.vectors.council_vectors import build_council_vector

__all__ = [
    "ADA",
    "BEN",
    "CYD",
    "DAN",
    "EVA",
    "FOUR_TELLERS",
    "MAJORITY",
    "AgreementMessages",
    "RuleCases",
    "adoption_effect",
    "office_effect",
]

ADA, BEN, CYD, DAN, EVA = map(Person, ("Ada", "Ben", "Cyd", "Dan", "Eva"))
FOUR_TELLERS = tuple(sorted(map(Teller, ("hall", "barn", "mill", "forge")), key=lambda teller: teller.key))
MAJORITY = {"rule": "majority-simple/1"}
_HOUR = 3_600_000

Signer = Person | Teller


def office_effect(name: str, *members: bytes) -> dict[str, Any]:
    """Return the effect that gives an office to these memberships."""
    return {"kind": "office", "office": name, "members": list(members)}


def adoption_effect(proposal: bytes, **fields: Any) -> dict[str, Any]:
    """Return the effect that adopts the first version of a proposal. fields: other fields of the effect."""
    return {"kind": "adopt", "proposal": proposal, "version": proposal, **fields}


def _list_needs(effect: dict[str, Any]) -> tuple[bytes, ...]:
    """Return the operations that have to be deps of a motion or a ballot with this effect."""
    return tuple(effect[name] for name in ("request", "version", "operation", "application") if name in effect)


@dataclass
class AgreementMessages:
    """The messages by which three tellers agreed on the votes of a ballot in round 0, as ids, and what they signed."""

    ballot: bytes
    closes: list[bytes]
    proposal: bytes
    prevotes: list[bytes]
    precommits: list[bytes]
    value: bytes
    record: bytes


class RuleCases(World):
    """A council that records each operation that it receives, and the rule that the operation breaks, if any."""

    def __post_init__(self) -> None:
        super().__post_init__()
        self.received: list[Envelope] = []
        self.broken: dict[bytes, str] = {}
        self.shown: dict[bytes, str] = {}
        """The rule on which each valid operation depends, by id."""
        self.base = self.council.id
        """The operation that carries the latest epoch."""

    def vector(self, what: str) -> dict[str, Any]:
        """Return the test vector of the council. what: a sentence that describes it."""
        return build_council_vector(what, self.said[0], self.received, self.broken, self.shown)

    def insert(self, envelope: Envelope) -> InsertOutcome:
        """Insert an operation, and record it for the test vector."""
        self.received.append(envelope)
        return super().insert(envelope)

    def refuse(self, breaks: str, envelope: Envelope) -> None:
        """Record an operation that must not enter the log. breaks: the rule that it breaks."""
        assert isinstance(self.insert(envelope), RefusedOperation), breaks
        self.broken[envelope.operation.id] = breaks

    def epoch(self, time: int = 0) -> ComposedEpoch | None:
        """Let all tellers sign the epoch that is due. Return its record, or None if none is due."""
        record = self.council.compose()
        if record is not None:
            signatures = sorted((teller.key, sign_epoch(teller.seed, record.digest)) for teller in self.tellers)
            envelope = build_epoch_operation(self.council, record, signatures, self.teller.seed, time=time)
            assert isinstance(self.insert(envelope), InsertedOperation)
            self.base = envelope.operation.id
        return record

    def expect(self, shows: str, *effects: str) -> None:
        """Sign an epoch that depends on the rule `shows`, and assert its effects: kinds, or reasons for lapses.

        If no effects are expected, the founder lists her node again, so that there is an epoch.
        """
        if not effects:
            self.enrol_node(self.founder)
        record = self.epoch()
        actual = (
            [effect["why"] if effect["kind"] == "lapse" else effect["kind"] for effect in record.effects]
            if record
            else []
        )
        assert actual == (list(effects) or ["enrol-node"]), (shows, actual)
        self.shown[self.base] = shows

    def show(self, shows: str, id: bytes) -> bytes:
        """Record the rule on which a valid operation depends, and return its id."""
        self.shown[id] = shows
        return id

    def write(
        self,
        who: Signer,
        kind: str,
        body: dict[str, Any],
        deps: Iterable[bytes] = (),
        *,
        texts: Sequence[str] = (),
        parts: Sequence[bytes] = (),
        breaks: str = "",
    ) -> bytes:
        """Write an operation that builds only on `deps` and the latest epoch, and return its id.

        breaks: the rule because of which it has no effect. Without it, the operation must have one.
        """
        contents = (*map(attachment, texts), *(Content(b"", part) for part in parts))
        signer = who.device_seed() if isinstance(who, Person) else who.seed
        envelope = self.draft(signer, kind, body, contents=contents, deps=tuple(sorted({self.base, *deps})))
        id = envelope.operation.id
        assert isinstance(self.insert(envelope), InsertedOperation), breaks
        assert (id in self.council.without_effect) == bool(breaks), (kind, breaks, self.council.without_effect.get(id))
        if breaks:
            self.broken[id] = breaks
        return id

    def membership(self, who: Person) -> bytes:
        """Return the membership that a person has in the latest epoch."""
        return next(id for id, member in self.council.head.members.items() if member.person == who.key)

    def leave(self, who: Person, **more: Any) -> bytes:
        """Let a member sign that she leaves, and return the operation's id. more: arguments of `say`."""
        grant = sign(who.seed, LEAVE_DOMAIN, self.council.id + self.membership(who))
        return self.say(who, "member.leave", {"grant": grant}, **more)

    def enrol_node(self, who: Person, node: bytes | None = None) -> bytes:
        """Let a member list a node, and return the operation's id. node: its seed, by default that of her own."""
        node = node or who.node_seed
        possession = sign(node, NODE_DOMAIN, node_message(self.membership(who), public_key(node)))
        return self.say(who, "node.enrol", {"node": public_key(node), "possession": possession, "addresses": []})

    def prove_device(self, who: Person, device: bytes, kinds: list[str] | None = None) -> dict[str, Any]:
        """Return the body that enrols the device with this seed or, with `kinds`, a program."""
        membership, key = self.membership(who), public_key(device)
        message = encode([membership, who.key, key, kinds]) if kinds else enrolment_message(membership, who.key, key)
        proofs = {
            "grant": sign(who.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(device, POSSESSION_DOMAIN, message),
        }
        return {"membership": membership, "device": key, **proofs, **({"kinds": kinds} if kinds else {})}

    def revoke(self, who: Person, key: bytes, **more: Any) -> bytes:
        """Let the founder publish that a member revokes the device with this key. Return the operation's id.

        more: arguments of `say`.
        """
        membership = self.membership(who)
        grant = sign(who.seed, REVOCATION_DOMAIN, self.council.id + membership + key)
        return self.say(
            self.founder, "device.revoke", {"membership": membership, "device": key, "grant": grant}, **more
        )

    def gather(self, *people: Person) -> None:
        """Admit these people, one per epoch, with the assents of the founder and of those admitted before."""
        for number, who in enumerate(people):
            self.admit(who, self.founder, *people[:number])

    def amend(self, **fields: Any) -> dict[str, Any]:
        """Return the effect that changes these fields of the charter. Maps are merged into the present ones."""
        data = self.council.charter.data()
        for name, value in fields.items():
            data[name] = {**data.get(name, {}), **value} if isinstance(value, dict) else value
        return {"kind": "charter", "charter": data, "replaces": self.council.charter.digest()}

    def appoint(self, profile: str, *tellers: Teller) -> dict[str, Any]:
        """Return the effect that replaces the present tellers with these."""
        keys = [teller.keys(self.council.id) for teller in tellers]
        return {"kind": "tellers", "profile": profile, "tellers": keys, "replaces": self.council.head.tellers_digest()}

    def decide(self, effect: dict[str, Any], mover: Person, *others: Person) -> bytes:
        """Let members move an effect and assent to it, without an epoch. Return the motion's id."""
        motion = self.move(mover, effect, _list_needs(effect))
        for who in others:
            self.assent(who, motion)
        return motion

    def replace_tellers(self, profile: str, tellers: tuple[Teller, ...], *by: Person) -> None:
        """Let members decide on other tellers, and the present ones sign that epoch."""
        self.decide(self.appoint(profile, *tellers), *by)
        self.epoch()
        self.tellers = tellers

    def replace_without_tellers(self, teller: Teller, *by: Person) -> None:
        """Let members sign the epoch that makes this teller the only one (7.3)."""
        record = self.council.compose_replacement(new_tellers(self.council, teller))
        assert isinstance(record, ComposedEpoch)
        signatures = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in by]
        envelope = build_epoch_operation(self.council, record, signatures, by[0].device_seed())
        assert isinstance(self.insert(envelope), InsertedOperation)
        self.tellers, self.base = (teller,), envelope.operation.id

    def sign_epoch_record(self, record: Any, *signers: Teller | Person, round: Any = 0) -> dict[str, Any]:
        """Return the part `signatures` in which tellers sign a record, or members sign it as a replacement."""
        record_digest = digest(encode(record))
        pairs = [
            [signer.key, sign_epoch(signer.seed, record_digest, round)]
            if isinstance(signer, Teller)
            else [signer.device(), sign_replacement(signer.device_seed(), record_digest)]
            for signer in signers or self.tellers
        ]
        return {"round": round, "signatures": sorted(pairs)}

    def publish(
        self, record: Any, signatures: Any = None, *, like: Any = None, author: bytes = b"", salt: bytes = b""
    ) -> Envelope:
        """Return a `council.epoch` that is not inserted yet.

        signatures: the part with the signatures, by default those of the tellers.
        like: the record that gives its number and deps, by default `record`.
        author: the seed that signs it, by default that of Ada's device.
        salt: if set, makes the record an attachment instead of a part.
        """
        like = like or record
        parts = (Content(salt, encode(record)), Content(b"", encode(signatures or self.sign_epoch_record(record))))
        body = {"number": like["number"], "record": 0, "signatures": 1}
        return self.draft(author or ADA.device_seed(), "council.epoch", body, contents=parts, deps=tuple(like["basis"]))

    # --- ballots ----------------------------------------------------------------------------------

    def ballot(self, id: bytes) -> Ballot:
        """Return the state of a ballot."""
        return self.council.ballot_box.ballots[id]

    def open(self, question: Any = MAJORITY, deps: Iterable[bytes] = (), breaks: str = "", **fields: Any) -> bytes:
        """Let the founder open a ballot, and return its id. fields: more fields of the opening."""
        body = {"epoch": self.council.head.digest, "question": question, "title": 0, "deadline": self.clock + _HOUR}
        return self.write(self.founder, "ballot.open", body | fields, deps, texts=["A stove?"], breaks=breaks)

    def cast(
        self,
        who: Person,
        ballot: bytes,
        choice: Any,
        deps: Iterable[bytes] = (),
        *,
        parts: Sequence[bytes] = (),
        breaks: str = "",
        **fields: Any,
    ) -> bytes:
        """Write a vote, and return its id. fields: more fields of the cast; `replaces` becomes a dep."""
        body = {"ballot": ballot, "revision": 0, "choice": choice, **fields}
        named = [ballot, *deps, *([fields["replaces"]] if "replaces" in fields else [])]
        return self.write(who, "ballot.cast", body, named, parts=parts, breaks=breaks)

    def accept(self, teller: Teller, ballot: bytes) -> bytes:
        """Let a teller accept a ballot, and return the operation's id. Its nonces are the same in all ballots."""
        body = {"ballot": ballot, "commitment": hash_repeatedly(seed("nonce", teller.name), 3)}
        return self.write(teller, "teller.accept", body, [ballot])

    def close(
        self,
        teller: Teller,
        ballot: bytes,
        casts: Iterable[bytes] = (),
        deps: Iterable[bytes] | None = None,
        *,
        people: Sequence[bytes] = (),
        openings: list[Any] | None = None,
        breaks: str = "",
        **fields: Any,
    ) -> bytes:
        """Write a teller's list of votes, and return its id.

        deps: its deps other than the votes, by default a new accept by the teller.
        fields: other fields of the close.
        """
        casts = sorted(casts)
        nonce = hash_repeatedly(seed("nonce", teller.name), 2 - fields.get("instance", 0))
        at = self.ballot(ballot).body.deadline
        body = {"ballot": ballot, "instance": 0, "casts": 0, "nonce": nonce, "at": at, "attended": True, **fields}
        lists = [casts, list(people), *([[]] if self.ballot(ballot).assembly else [])]
        parts = [encode(lists if self.ballot(ballot).charter.behaviour.ballots_follow_roll else casts)]
        if openings is not None:
            body, parts = {**body, "openings": 1}, [*parts, encode(sorted(openings))]
        named = [*casts, *([self.accept(teller, ballot)] if deps is None else deps)]
        return self.write(teller, "teller.close", body, named, parts=parts, breaks=breaks)

    def proposer(self, ballot: bytes, round: int = 0, instance: int = 0) -> Teller:
        """Return the teller that proposes in a round of an instance."""
        key = self.ballot(ballot).instances[instance].agreement.proposer(round)
        return next(teller for teller in self.tellers if teller.key == key)

    def send(self, who: Signer, sort: str, of: bytes, deps: Iterable[bytes], breaks: str = "", **fields: Any) -> bytes:
        """Write a message of the tellers' agreement, and return its id. sort: `propose`, `prevote` or `precommit`."""
        return self.write(who, f"teller.{sort}", {"of": of, "instance": 0, "round": 0, **fields}, deps, breaks=breaks)

    def agree(self, ballot: bytes, closes: Iterable[bytes], instance: int = 0) -> AgreementMessages:
        """Let the first three tellers, or all if there are fewer, agree on these closes in round 0."""
        closes, tellers = sorted(closes), self.tellers[:3]
        value, send = compute_close_value(closes), partial(self.send, instance=instance)
        proposal = send(self.proposer(ballot, 0, instance), "propose", ballot, closes, closes=closes, valid_round=-1)
        prevotes = [send(teller, "prevote", ballot, [closes[0], proposal], value=value) for teller in tellers]
        record = self.ballot(ballot).record(self.ballot(ballot).instances[instance], value)
        precommits = [
            send(teller, "precommit", ballot, [closes[0], *prevotes], value=value, signature=signature)
            for teller, (_, signature) in zip(tellers, self.sign_record(record), strict=True)
        ]
        return AgreementMessages(ballot, closes, proposal, prevotes, precommits, value, record)

    def sign_record(self, record: bytes, round: int = 0, *others: bytes) -> list[tuple[bytes, bytes]]:
        """Return the keys and signatures of the first three tellers for a result. others: seeds that also sign."""
        seeds = [*(teller.seed for teller in self.tellers[:3]), *others]
        return sorted(
            (public_key(signer), sign(signer, DECISION_DOMAIN, decision_message(record, round))) for signer in seeds
        )

    def certify(
        self,
        ballot: bytes,
        record: bytes,
        deps: Iterable[bytes],
        signatures: bytes | None = None,
        breaks: str = "",
        **fields: Any,
    ) -> bytes:
        """Publish the certificate of a result, and return its id. signatures: that part, by default a valid one."""
        body = {"ballot": ballot, "instance": 0, "round": 0, "record": 0, "signatures": 1, **fields}
        parts = [record, signatures or pack_signatures(body["round"], self.sign_record(record, body["round"]))]
        return self.write(self.teller, "teller.certify", body, deps, parts=parts, breaks=breaks)

    def count(self, ballot: bytes, casts: Sequence[bytes], **more: Any) -> bytes:
        """Let the tellers list these votes and certify the result. Return the record. more: arguments of `close`."""
        agreed = self.agree(ballot, [self.close(teller, ballot, casts, **more) for teller in self.tellers[:3]])
        self.certify(ballot, agreed.record, agreed.precommits)
        return agreed.record

    def ask(self, effect: dict[str, Any], question: Any = MAJORITY, **fields: Any) -> bytes:
        """Let the founder open a ballot with this effect on everything that was written so far. Return its id."""
        return self.open(question, [*self.council.heads(), *_list_needs(effect)], effect=effect, **fields)

    def settle(self, ballot: bytes, choices: Iterable[Any], **more: Any) -> bytes:
        """Let Ada, Ben, Cyd, Dan and Eva cast `choices` in this order, certify the result, and return the record.

        The votes and the certificate build on everything that was written so far.

        more: arguments of `close`.
        """
        heads = self.council.heads()
        votes = zip((ADA, BEN, CYD, DAN, EVA), choices, strict=False)
        return self.count(ballot, [self.cast(who, ballot, choice, heads) for who, choice in votes], **more)
