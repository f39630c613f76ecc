"""A council with one teller, in which one member repeats an operation."""

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from typing import Any, Final

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS, REQUEST_KINDS
from folkmoot_protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import PART, VERSION, Content, Envelope, decode_header
from tests.support.assemblies.assembly_evenings import RULES, SHARED_RULES
from tests.support.councils.small_councils import Person, World, attachment
from tests.support.federations.federations import (
    build_application,
    decide,
    epochs_from,
    found_test_commune,
    pack_epochs,
)
from tests.vectors.council_histories import PunctualWitness

Fields = dict[str, Any]
"""An operation's body, with texts and parts in place of their indexes."""

_LAST_WITH_CALLS: Final = [name for name, rules in RULES_BY_VERSION.items() if not rules.assemblies_convened][-1]


class Repeater:
    """Writes the operations of one of three members, and those with which the teller answers.

    The operations are not signed, since signatures would add the same cost to each, and hide how the rest grows.

    name: the key in `bodies` of what will be repeated. Each key begins with the kind of its operation.
    """

    def __init__(self, name: str, bodies: Mapping[str, Callable[["Repeater"], Fields]]) -> None:
        version = _LAST_WITH_CALLS if name == "assembly.call" else NEWEST_RULES
        terms: Fields = {"shares": 1, "assembly": SHARED_RULES} if name.endswith("shares") else {"assembly": RULES}
        rules = sorted([version, GROUP_RULES, *(f"folkmoot/{extension}/1" for extension in terms)])
        self.world, self.people = found_test_commune("Street", rules=rules, **terms)
        self.council, self.person = self.world.council, self.people[1]
        self.other, self.member, _ = (self.council.head.persons()[person.key] for person in self.people)
        self.teller = TellerTasks(self.council, self.world.teller.seed, PunctualWitness())
        self.written: dict[str, list[bytes]] = {name: [] for name in bodies}
        self.effects: dict[str, Fields] = {}
        self.name, self._bodies = name, bodies
        self._needs: list[bytes] = []
        self._base: list[bytes] = []

    @property
    def number(self) -> int:
        """A number that is different for each operation."""
        return len(self.world.said)

    @cached_property
    def child(self) -> World:
        """Another council, which has decided to join this one."""
        child, people = found_test_commune("Lane")
        decide(child, people, {"kind": "join", "parent": self.council.id})
        return child

    @cached_property
    def application(self) -> Fields:
        """The body with which `child` applies for a seat."""
        founding, epochs = build_application(self.child)["contents"]
        return {"founding": founding.data, "epochs": epochs.data}

    @cached_property
    def seat(self) -> bytes:
        """The seat of `child`, which is granted at the first use."""
        application = self.write("seat.apply")
        decide(self.world, self.people, {"kind": "seat", "application": application}, application)
        return application

    @cached_property
    def next_epoch(self) -> bytes:
        """A further epoch of `child`, packed, for which this council needs no epoch of its own."""
        self.child.say(self.child.founder, "member.absent", {})
        self.child.epoch()
        return bytes(pack_epochs(epochs_from(self.child)[-1:]))

    def refer(self, operation: bytes) -> bytes:
        """Add an operation to the deps of the one that is being written, and return its id."""
        self._needs.append(operation)
        return operation

    def new(self, name: str) -> bytes:
        """Write a further operation, and refer to it."""
        return self.refer(self.write(name))

    def last(self, name: str, author: Person | None = None) -> bytes:
        """Refer to the latest operation with this name. If there is none, write it and let the teller answer."""
        if not self.written[name]:
            self.write(name, author)
            self.run_teller()
        return self.refer(self.written[name][-1])

    def revise(self, name: str) -> Fields:
        """Return the fields by which a vote or a proxy replaces the member's previous one."""
        revision = len(self.written[name])
        return {"revision": revision, "replaces": self.last(name)} if revision else {"revision": 0}

    def write(self, name: str, author: Person | None = None) -> bytes:
        """Insert an operation by the member, or by `author`, and return its id."""
        kind, outer_needs, self._needs = name.partition(" ")[0], self._needs, []
        body, contents = dict(self._bodies[name](self)), list[Content]()
        needs, self._needs = tuple(self._needs), outer_needs
        for field, sort in CONTENT_FIELDS[OPERATION_KINDS[kind]].items():
            if field in body:
                is_list = isinstance(body[field], list)
                (value,) = body[field] if is_list else [body[field]]
                body[field] = [len(contents)] if is_list else len(contents)
                contents.append(Content(b"", value) if sort == PART else attachment(value))
        key = body["device"] if kind == "council.accept" else (author or self.person).device()
        is_alone = kind in (*REQUEST_KINDS, "council.epoch")
        self.written[name].append(self._insert(key, kind, body, needs, contents, is_alone=is_alone))
        return self.written[name][-1]

    def write_at_once(self, names: Iterable[str]) -> None:
        """Write these operations so that each builds only on the present log, and on what it refers to."""
        self._base = list(self.council.heads())
        for name in names:
            self.write(name)
        self._base = []

    def run_teller(self) -> None:
        """Insert all that the teller has to publish now."""
        while (action := self.teller.poll(self.world.clock)) is not None:
            parts = [Content(b"", part) for part in action.parts]
            self._insert(self.teller.key, action.kind, action.body, action.needs, parts, is_alone=action.alone)

    def replay(self) -> Council:
        """Read the log into a new council, and return it."""
        council = Council.found(self.world.said[0], verified=True)
        assert isinstance(council, Council), council
        for envelope in self.world.said[1:]:
            council.insert(envelope, verified=True)
        return council

    def _insert(
        self,
        author: bytes,
        kind: str,
        body: Fields,
        needs: tuple[bytes, ...],
        contents: list[Content],
        *,
        is_alone: bool,
    ) -> bytes:
        dag, heads = self.council.dag, None if is_alone or self._base else self.council.draft(needs)
        deps = sorted(heads.deps if isinstance(heads, Heads) else {*needs, *([] if is_alone else self._base)})
        depth = 1 + max(dag.depth[dag.rows[dep]] for dep in deps)
        self.world.clock += 1
        refs = [[ref.sort, ref.hash, ref.size] for ref in map(Content.reference, contents)]
        header = encode([VERSION, self.council.id, author, depth, deps, self.world.clock, kind, body, refs])
        envelope = Envelope(decode_header(header, bytes(64)), tuple(contents))
        outcome = self.council.insert(envelope, verified=True)
        assert isinstance(outcome, InsertedOperation), outcome
        self.world.said.append(envelope)
        return envelope.operation.id
