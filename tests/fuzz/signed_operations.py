"""Fuzz targets for validly signed input: operations of members, and signed states of councils that are members of a
federation.
"""

from collections.abc import AsyncIterator, Callable, Iterable
from contextlib import asynccontextmanager
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

import cbor2

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.errors import Malformed, Misuse, Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import OPERATION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch
from folkmoot_protocol.log.operation import Envelope, decode_envelope
from tests.attacks.councils import copy_council, forge_epoch
from tests.support.councils.small_councils import Person, Teller, World, seed
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, epochs_of, pack_seals
from tests.support.federations.reviewed_federations import ReviewedFederation

from . import samples
from .target import Target, Try

__all__ = ["SIGNED"]

Authors = tuple[bytes, ...]
"""The seeds of the people and tellers who may sign operations for the fuzzer."""


class _OperationFuzzer:
    """A council whose members and tellers sign whatever the fuzzer's input says. It is rebuilt regularly, so that it
    stays small.
    """

    EVERY: Final = 400

    def __init__(self, create: Callable[[], tuple[World, Authors]]) -> None:
        self._create = create
        self._rebuild()

    def _rebuild(self) -> None:
        world, self._authors = self._create()
        self._council = copy_council(world)
        self._count = 0

    def take(self, data: bytes) -> str:
        """Build an operation from the fuzzer's input, then sign and insert it; return the outcome.

        The input lists the author's number, the kind, the body, the attachments, and the operations to which it refers.
        """
        self._count += 1
        if self._count % self.EVERY == 0:
            digest = self._council.digest()
            assert len(digest) == 32
            self._rebuild()
        value = _value(data)
        if not isinstance(value, list) or len(value) < 4:
            return "no list"
        who, kind, body, attached, *needs = value
        contents = _filter_attachments(attached)
        council = self._council
        author = self._authors[who % len(self._authors) if isinstance(who, int) else 0]
        known = [need for need in needs if isinstance(need, bytes) and need in council]
        heads = council.draft(tuple(known[:8]))
        assert not isinstance(heads, Refusal)
        refs = [
            [item[0], sha256((b"" if item[0] else bytes(16)) + item[1]).digest(), len(item[1])] for item in contents
        ]
        header = [1, council.id, derive_public_key(author), heads.depth, list(heads.deps), 5, kind, body, refs]
        attachments = [[b"" if item[0] else bytes(16), item[1]] for item in contents]
        try:
            raw = encode(header)
            envelope = decode_envelope(encode([raw, sign(author, OPERATION_DOMAIN, raw), attachments]))
        except Malformed as error:
            return error.rule
        except Misuse:
            return "no value"
        outcome = council.insert(envelope)
        if isinstance(outcome, InsertedOperation) and outcome.events:
            refusal = getattr(outcome.events[0], "without_effect", None)
            return "effect" if refusal is None else str(refusal.rule)
        refusal = getattr(outcome, "refusal", None)
        return type(outcome).__name__ + (f" {refusal.rule}" if refusal is not None else "")


def _value(data: bytes) -> Any:
    """Decode CBOR that need not be canonical; return None for invalid data."""
    try:
        return cbor2.loads(data)
    except (cbor2.CBORError, ValueError):
        return None


def _filter_attachments(value: Any) -> list[list[Any]]:
    """Return the valid attachments, given as `[[kind, bytes], ...]`, without invalid ones."""
    items = value if isinstance(value, list) else []
    return [item for item in items if isinstance(item, list) and len(item) == 2 and isinstance(item[1], bytes)]


def _create_small_council() -> tuple[World, Authors]:
    return samples.sample_council(), (samples.ADA.device_seed(), samples.BEN.device_seed(), Teller("hall").seed)


def _signed() -> list[bytes]:
    envelopes = [decode_envelope(data) for data in samples.sample_envelopes() if samples.is_valid_operation(data)]
    world = samples.sample_council()
    operations = [envelope.operation for envelope in world.said]
    inputs = list(_acts(0, envelopes))
    for operation in operations[1:]:
        contents = [[0, b"text"] for _ in operation.contents if operation.kind != "council.epoch"]
        inputs.append(encode([1, operation.kind, operation.body, contents, *operation.deps]))
    return inputs


def _acts(who: int, envelopes: Iterable[Envelope]) -> Iterable[bytes]:
    """Encode operations as inputs for `_OperationFuzzer.take`.

    who: the number of the author who signs them.
    """
    for envelope in envelopes:
        operation = envelope.operation
        if operation.deps:
            contents = [
                [1 if not content.salt else 0, content.data] for content in envelope.contents if content is not None
            ]
            yield encode([who, operation.kind, operation.body, contents, *operation.deps])


# Councils of councils


class _Valley:
    """A federation that uses every feature of federations, as a source of sample operations for the fuzzer.

    It consists of two communes and a coalition that reviews its texts. It has a text to endorse, a ballot, delegates,
    decisions of communes on how they vote, a tally, a subject handed up to it, and a question that it has answered.
    """

    def __init__(self) -> None:
        checked = ReviewedFederation()
        self.top, self.coalition = checked.top, checked.coalition
        mill, barn = self.top.below[:2]
        matter = {"kind": "hand-up", "parent": self.top.id, "matter": "Roads", "handed": True}
        mill.decide(matter)
        ben, cyd = mill.people[1:]
        mill.decide(build_mandate(mill.world, self.top.world, ben, cyd))
        self.top.bring(0)
        _, version = self.top.adopt()
        checked.says("ask", version, "Who pays?")
        checked.answer(version, "Who pays?")
        checked.says("stay", version, "It names no sum.")
        ballot = checked.ask(version)
        self.top.answer(1, ballot, "yes")
        instruction = {"kind": "instruct", "parent": self.top.id, "ballot": ballot}
        mill.decide({**instruction, "split": [[1, 3, "yes"], [2, 3, "no"]], "why": "We are of two minds."})
        mill.decide({**instruction, "allowed": ["yes", "no"]})
        self._tally(mill)
        mill.decide({"kind": "recall", "parent": self.top.id, "person": ben.key})
        barn.decide({"kind": "part", "parent": self.top.id})
        self.delegate: Person = cyd

    def _tally(self, commune: TieredWorld) -> None:
        """Let a commune record a tally on a question further up."""
        world = commune.world
        question = {"parent": self.top.id, "ballot": seed("further up")}
        for option, person in enumerate(commune.people):
            world.move(person, {"kind": "instruct", **question, "split": [[1, 1, [option]]]})
        world.insert(world.draft(world.teller.seed, "teller.recount", question | {"tally": True}))
        world.epoch()
        assert world.council.head.tallies

    def begun(self) -> tuple[World, Authors]:
        nodes = [seed("node", child.world.teller.name) for child in self.top.below]
        people = [person.device_seed() for person in VALLEY[:2]]
        return self.top.world, (*people, self.delegate.device_seed(5), self.top.world.teller.seed, *nodes)

    def acts(self) -> list[bytes]:
        """Return the operations of the federation and its communes, each with an author who is allowed to write it."""
        envelopes = [*self.top.world.said, *(envelope for child in self.top.below for envelope in child.world.said)]
        authors = {"seat": 4, "teller": 3, "trace": 4, "ballot": 2}
        return [
            data
            for envelope in envelopes
            for data in _acts(authors.get(envelope.operation.kind.split(".")[0], 0), [envelope])
        ]

    def effects(self) -> list[bytes]:
        """Return the changes that the communes of the federation have signed, encoded as one list for each signed
        state.
        """
        lists = [
            cbor2.loads(record)["effects"]
            for child in self.top.below
            for record, _ in epochs_of(child.world.council, child.world.said)
        ]
        return [encode(effects) for effects in lists if effects]


_valley = cache(_Valley)


class _EpochFuzzer:
    """A member council of the federation, whose tellers sign whatever changes the fuzzer's input says.

    A light client follows its signed states, as the federation does.
    """

    EVERY: Final = 200

    def __init__(self) -> None:
        self._child = _valley().top.below[0].world
        head = self._child.council.head
        tellers = tuple(sorted((teller.key, teller.node) for teller in head.tellers))
        charter = head.charter.digest()
        self._first = EpochLink(
            head.council, head.number, head.digest, b"", head.roll_digest(), charter, head.profile, tellers
        )
        self._record = cbor2.loads(forge_epoch(self._child, []).data)
        self._tip, self._count = self._first, 0

    def take(self, data: bytes) -> str:
        """Sign the changes in the input as the council's next state, and let the light client follow it; return the
        outcome.

        The input is a list of changes or a single one.
        """
        self._count += 1
        if self._count % self.EVERY == 0:
            self._tip = self._first
        value = _value(data)
        effects = [effect for effect in (value if isinstance(value, list) else [value]) if isinstance(effect, dict)]
        position = {"number": self._tip.number + 1, "previous": self._tip.digest}
        record = {**self._record, **position, "effects": effects}
        try:
            encoded = encode(record)
        except Misuse:
            return "no value"
        step = follow_epoch(self._tip, encoded, pack_seals(encoded, *self._child.tellers))
        if isinstance(step, Refusal):
            return step.rule
        assert step.digest == digest(encoded)
        changed = [name for name in _REPORTED_FIELDS if getattr(step, name) != getattr(self._tip, name)]
        self._tip = step
        return " ".join(changed) or "nothing new"


_REPORTED_FIELDS: Final = ("parents", "mandates", "instructions", "leads", "tallies", "matters", "scrutiny")


def _target(
    name: str, share: int, seeds: Callable[[], list[bytes]], create: Callable[[], _OperationFuzzer | _EpochFuzzer]
) -> Target:
    @asynccontextmanager
    async def open_target(_: Path) -> AsyncIterator[Try]:
        signed = create()

        async def try_input(data: bytes) -> str:
            return signed.take(data)

        yield try_input

    return Target(name, share, seeds, open_target)


SIGNED = (
    _target("council", 400, _signed, lambda: _OperationFuzzer(_create_small_council)),
    _target("federation", 300, lambda: _valley().acts(), lambda: _OperationFuzzer(_valley().begun)),
    _target("told", 300, lambda: _valley().effects(), _EpochFuzzer),
)
