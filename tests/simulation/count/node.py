"""One node in the simulated counts: a durable log, and the real council and teller that are built from it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any

from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.operation_outcomes import (
    InsertedOperation,
    KnownOperation,
    RefusedOperation,
    RivalEpoch,
    WaitingOperation,
)
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.publishing_after_restore import is_recovered
from folkmoot_protocol.council.voting.teller_lists import unpack_lists
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.secret_ballots import MemoryKeys
from tests.support.councils.small_councils import Teller, attachment

from .council import MINUTE, PATIENCE, SECOND, CouncilSetup

__all__ = ["CloseSnapshot", "Node"]

CONTACT = 10 * MINUTE
"""For how long after an exchange of operations another teller counts as being in contact, in ms."""


@dataclass(frozen=True)
class CloseSnapshot:
    """What an honest teller knew when it closed a ballot.

    casts: the votes that it had received in time. attended: whether it closed the ballot in time, in contact with
    enough other tellers.
    """

    casts: frozenset[bytes]
    attended: bool


@dataclass
class Node:
    """A simulated node that can run a teller. seed: that of the teller's key, or None if it runs no teller.

    skew: the error of its clock in ms. Operations after the first `flushed` of its log may be lost in a crash.
    """

    setting: CouncilSetup
    name: str
    seed: bytes | None
    now: Callable[[], int]
    skew: int = 0
    astray: bool = False
    up: bool = True
    honest: bool = True
    audience: frozenset[str] | None = None
    """The nodes that this copy of a lying teller talks to; None if the teller has only one copy."""
    log: list[tuple[Envelope, int]] = field(default_factory=list)
    flushed: int = 0
    lives: int = 0
    heard: set[bytes] | None = None
    """After an old copy of the disk was restored: the nodes that have sent everything since. None once the node's
    teller may sign.
    """
    contacts: dict[str, int] = field(default_factory=dict)
    closes: dict[bytes, CloseSnapshot] = field(default_factory=dict)
    """Operation in which this teller closed a ballot -> what it knew then.

    Only the simulator uses this, also after crashes.
    """
    faults: list[str] = field(default_factory=list)
    opened: dict[bytes, set[bytes]] = field(default_factory=dict)
    """Secret ballot -> the lists of votes that this teller helped to decrypt. Only the simulator uses this, also after
    crashes.
    """
    keys: MemoryKeys = field(default_factory=MemoryKeys)
    """The keys for secret ballots of the node's teller, which survive crashes in a file of their own."""
    choices: dict[int, bytes] = field(default_factory=dict)
    """The number of an epoch -> the digest that the node's administrator has chosen among rivals."""

    def __post_init__(self) -> None:
        if self.seed is not None:
            self.keys.kept = dict(self.setting.keys.get(self.key, {}))
        long_ago = self.setting.begins - MINUTE
        self.log = [(envelope, long_ago) for envelope in self.setting.said]
        self.flushed = len(self.log)
        self.start()

    @property
    def clock(self) -> int:
        """The time that the simulated node's clock shows, in ms."""
        return self.now() + self.skew

    @property
    def key(self) -> bytes:
        """The public key of the node's teller."""
        assert self.seed is not None
        return derive_public_key(self.seed)

    # --- lifecycle ----------------------------------------------------------------------------------

    def start(self) -> None:
        """Start the node: build the council and the teller from the log on disk."""
        self.up = True
        council = Council.found(self.log[0][0], verified=True, choices=self.choices)
        assert isinstance(council, Council)
        self.council = council
        self.receipts: dict[bytes, int] = {envelope.operation.id: at for envelope, at in self.log}
        self.waiting: dict[bytes, list[Envelope]] = {}
        for envelope, _ in self.log[1:]:
            council.insert(envelope, verified=True)
        self.flushed = len(self.log)
        self.start_teller()

    def start_teller(self) -> None:
        """Start the node's teller, which then knows only what is in the log or on the disk."""
        self.teller = None if self.seed is None else TellerTasks(self.council, self.seed, self, PATIENCE, self.keys)
        if self.teller is not None:
            self.teller.astray = self.astray

    def crash(self, chance: Random) -> None:
        """Crash the node: it loses everything in memory, and the part of the log that was not yet on disk."""
        self.up = False
        self.lives += 1
        del self.log[chance.randint(self.flushed, len(self.log)) :]
        self.contacts = {}

    def restore(self, chance: Random) -> list[bytes]:
        """Restore an old copy of the disk; return the ids of the teller's own operations that it lacks.

        Sometimes the ballot keys are lost too, as with a backup, which does not contain them.
        """
        if chance.random() < 0.5:
            self.keys.kept.clear()
        self.keys.pledged.clear()
        kept = chance.randint(len(self.setting.said), len(self.log))
        lost = [envelope.operation for envelope, _ in self.log[kept:]]
        del self.log[kept:]
        self.heard = set()
        return [operation.id for operation in lost if self.seed is not None and operation.author == self.key]

    def listen(self, other: str) -> bool:
        """Record that another node has sent everything it has.

        Return whether a restored teller may sign again because of that.
        """
        if self.heard is None:
            return False
        members = {person.node for person in self.setting.members}
        self.heard |= members if other == "hall" else {Teller(other.rstrip("'")).node}
        if is_recovered(self.council.head, Teller(self.name).node, self.heard):
            self.heard = None
        return self.heard is None

    # --- surroundings -------------------------------------------------------------------------------

    def received(self, operation: bytes) -> int | None:
        """Return the time in ms at which an operation was first saved here, or None."""
        return self.receipts.get(operation)

    def in_contact(self) -> int:
        """Return the number of other tellers with which this node has synced recently."""
        since = self.clock - CONTACT
        return sum(1 for at in self.contacts.values() if at > since)

    # --- receiving ----------------------------------------------------------------------------------

    def hear(self, envelope: Envelope) -> bool:
        """Insert an operation, and those that waited for it; return whether any of them was new."""
        todo, is_new = [envelope], False
        while todo:
            envelope = todo.pop()
            outcome = self.council.insert(envelope)
            if isinstance(outcome, WaitingOperation):
                waiting = self.waiting.setdefault(outcome.missing[0], [])
                if envelope not in waiting:
                    waiting.append(envelope)
            elif isinstance(outcome, InsertedOperation):
                is_new = True
                self._keep(envelope)
                todo += self.waiting.pop(envelope.operation.id, ())
            elif isinstance(outcome, RivalEpoch):
                self._note_rival(outcome)
            else:
                assert isinstance(outcome, KnownOperation | RefusedOperation), outcome
        return is_new

    def _note_rival(self, rival: RivalEpoch) -> None:
        self.faults.append(f"{self.name} saw a rival of epoch {rival.number}")

    def holds(self, operation: bytes) -> bool:
        """Return whether the node has an operation, even if that still waits for missing ones."""
        waiting = [envelope for held in self.waiting.values() for envelope in held]
        return operation in self.receipts or any(envelope.operation.id == operation for envelope in waiting)

    def _keep(self, envelope: Envelope) -> None:
        self.log.append((envelope, self.clock))
        self.receipts[envelope.operation.id] = self.clock

    # --- writing ------------------------------------------------------------------------------------

    def draft(
        self,
        author: bytes,
        kind: str,
        body: dict[str, Any],
        needs: Sequence[bytes] = (),
        parts: Sequence[bytes] = (),
        deps: Sequence[bytes] | None = None,
        text: str = "",
    ) -> Envelope:
        """Return a signed operation that builds on the node's latest operations, or only on `deps`.

        author: the seed of the signing key.
        needs: the operations to which it refers.
        parts, text: its attachments.
        """
        council = self.council
        if deps is None:
            heads = council.draft(needs)
            assert isinstance(heads, Heads), heads
            deps, depth = heads.deps, heads.depth
        else:
            depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
        contents = (*([attachment(text)] if text else []), *(Content(b"", part) for part in parts))
        draft = Draft(
            council.id, derive_public_key(author), depth, tuple(sorted(deps)), self.clock, kind, body, contents
        )
        return draft.signed(author)

    def next_deed(self) -> TellerAction | None:
        """Return the next action of the node's teller, if any is due."""
        return None if self.teller is None or self.heard is not None else self.teller.poll(self.clock)

    def say(self, deed: TellerAction) -> Envelope:
        """Write the operation of a teller's action, and save it, so that it can be sent."""
        assert self.seed is not None
        envelope = self.draft(
            self.seed, deed.kind, deed.body, deed.needs, deed.parts, deed.needs if deed.alone else None
        )
        outcome = self.council.insert(envelope)
        self._keep(envelope)
        self.flushed = len(self.log)
        if self.honest:
            self._note(deed, envelope, outcome)
        return envelope

    def _note(self, action: TellerAction, envelope: Envelope, outcome: object) -> None:
        refusal: Refusal | None = self.council.without_effect.get(envelope.operation.id)
        if not isinstance(outcome, InsertedOperation) or refusal is not None:
            self.faults.append(f"{self.name} said {action.kind} without effect: {refusal or outcome}")
        if action.kind == "teller.unseal":
            self.opened.setdefault(action.body["ballot"], set()).add(action.body["value"])
        if action.kind == "teller.close":
            ballot = self.council.ballot_box.ballots[action.body["ballot"]]
            instance = ballot.instances[action.body["instance"]]
            promised = {id for id in ballot.casts if self.key in ballot.seen.get(id, ())}
            casts = frozenset(id for id in ballot.casts if self.receipts[id] < instance.deadline) | promised
            revoked = {(body.membership, body.device) for body in self.council.ballot_box.revocations.values()}
            listed, _, _ = unpack_lists(action.parts[0], prompt=ballot.charter.behaviour.ballots_follow_roll)
            omitted = promised - set(listed)
            if any((ballot.casts[id].voter, ballot.casts[id].device) not in revoked for id in omitted):
                self.faults.append(f"{self.name} left out a cast that it had confirmed")
            has_contact = self.in_contact() >= min(ballot.profile.f + 1, ballot.profile.n - 1)
            attended = has_contact and self.clock < instance.deadline + 60 * SECOND
            self.closes[envelope.operation.id] = CloseSnapshot(casts, attended)
