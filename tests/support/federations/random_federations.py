"""Random federations for tests, called valleys, with two communes that may join, and liars who submit forged states.

A step is a tuple of small numbers, as in `tests.support.councils.council_steps`: every list
of steps describes a valley.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import forge_epoch, new_tellers
from tests.support.councils.random_councils import pick
from tests.support.councils.small_councils import Person, Teller, World, seed
from tests.support.federations.federations import (
    VALLEY,
    build_application,
    build_mandate,
    decide,
    epochs_from,
    found_parent,
    found_test_commune,
    pack_epochs,
    pack_seals,
    roll_bytes,
)

__all__ = ["ACTS", "Act", "RandomFederation", "run_steps"]

Act = tuple[int, int, int, int]
"""One step of a random federation: its index in `ACTS`, and three numbers that choose the details."""

Epochs = list[tuple[bytes, bytes, bytes | None]]


@dataclass
class RandomFederation:
    """A random federation and two communes.

    pool: every operation that was written in the federation, including refused ones.
    """

    parent: World = field(default_factory=lambda: found_parent(visibility="seats"))
    children: list[tuple[World, list[Person]]] = field(
        default_factory=lambda: [found_test_commune("mill"), found_test_commune("barn")]
    )
    pool: dict[bytes, Envelope] = field(default_factory=dict)
    asked: list[tuple[bytes, int]] = field(default_factory=list)
    """The id of each application to join the federation, with the number of the commune that applied."""
    carried: list[bytes] = field(default_factory=list)

    def __post_init__(self) -> None:
        for envelope in self.parent.said[1:]:
            self.pool[envelope.operation.id] = envelope

    def write(
        self, author: bytes, kind: str, body: dict[str, Any], *needs: bytes, parts: Sequence[bytes] = (), old: int = 0
    ) -> bytes:
        """Write an operation in the federation, and return its id.

        author: the seed of the signing key.
        needs: the ids of the operations to which it refers. If the federation lacks one of them, nothing is written,
        and the first id in `needs` is returned.
        parts: the attachments.
        old: if it is a multiple of 3, the operation builds on the latest ones in the log; otherwise on older ones.
        """
        if any(need not in self.parent.council for need in needs):
            return needs[0]
        deps = None
        if old % 3:
            ids = list(self.parent.council.dag.rows)
            deps = tuple({*needs, ids[old % len(ids)], ids[old * 7 % len(ids)]})
        contents = tuple(Content(b"", part) for part in parts)
        envelope = self.parent.draft(author, kind, body, needs, contents=contents, deps=deps)
        self.put(envelope)
        return envelope.operation.id

    def put(self, envelope: Envelope) -> None:
        """Insert an operation into the federation's log."""
        self.parent.insert(envelope)
        self.pool[envelope.operation.id] = envelope

    def decide(self, effect: dict[str, Any], *needs: bytes) -> None:
        """Let all founders of the federation agree to a change, and let its teller sign it.

        effect: the change. needs: the operations to which it refers.
        """
        motion = self.write(VALLEY[0].device_seed(), "motion.move", {"effect": effect}, *needs)
        for other in VALLEY[1:]:
            self.write(other.device_seed(), "motion.assent", {"motion": motion}, motion)
        self.epoch()

    def epoch(self, basis: Sequence[bytes] | None = None) -> None:
        """Let the federation's teller sign the next epoch, if one is due.

        basis: the operations on which the epoch builds.
        """
        record = self.parent.council.compose(basis)
        if record is not None:
            self.put(self.parent.teller.seal(self.parent.council, record))


def run_steps(acts: Sequence[Act]) -> RandomFederation:
    """Create a random federation, and take these steps in it, one after the other."""
    valley = RandomFederation()
    for act, who, what, how in acts:
        ACTS[act % len(ACTS)](valley, who, what, how)
    return valley


def _decide_in_commune(valley: RandomFederation, who: int, what: int, how: int) -> None:
    """Let a commune decide to join or leave the federation, or to change its delegates or tellers.

    who, what, how: random numbers that choose the commune and the decision.
    """
    child, people = valley.children[who % 2]
    effects: list[dict[str, Any]] = [
        {"kind": "join", "parent": valley.parent.council.id},
        {"kind": "join", "parent": valley.parent.council.id},
        {"kind": "part", "parent": valley.parent.council.id},
        {"kind": "join", "parent": seed("elsewhere", what)},
    ]
    if how % 8 in (3, 4):
        effects = [build_mandate(child, valley.parent, pick(people, what), pick(people, who), device=5 + what % 2)]
    elif how % 8 == 5:
        effects = [{"kind": "recall", "parent": valley.parent.council.id, "person": pick(people, what).key}]
    effect, hall = pick(effects, how), Teller(f"hall {what % 3}")
    if how % 8 > 5:
        effect = {"kind": "tellers", **new_tellers(child.council, hall).data()}
    decide(child, people, effect)
    if child.council.head.tellers[0].key not in {teller.key for teller in child.tellers}:
        child.tellers = (hall,)


def _apply_for_seat(valley: RandomFederation, who: int, what: int, how: int) -> None:
    child, _ = valley.children[who % 2]
    request = build_application(child)
    parts = [content.data for content in request["contents"]]
    author = VALLEY[what % 4].device_seed() if what % 7 else valley.parent.teller.seed
    valley.asked.append((valley.write(author, "seat.apply", request["body"], parts=parts, old=how), who % 2))


def _grant_seat(valley: RandomFederation, who: int, what: int, how: int) -> None:
    if valley.asked:
        seat_id, _ = pick(valley.asked, what)
        valley.decide({"kind": "seat", "application": seat_id}, seat_id)


def _carry_next_epochs(valley: RandomFederation, who: int, what: int, how: int) -> None:
    if valley.asked:
        seat_id, number = pick(valley.asked, what)
        seat = valley.parent.council.head.seats.get(seat_id)
        start = 1 if seat is None else seat.number + 1
        _submit_epochs(valley, seat_id, epochs_from(valley.children[number][0])[start - 1 :][: 1 + who % 4], who, how)


def _submit_epochs(valley: RandomFederation, seat_id: bytes, epochs: Epochs, who: int, how: int) -> None:
    authors = [VALLEY[0].device_seed(), seed("node", "mill 0"), seed("node", "barn 0"), seed("node", "hall 1")]
    body: dict[str, Any] = {"seat": seat_id, "epochs": 0}
    needs: tuple[bytes, ...] = ()
    if how % 5 == 4 and valley.carried:
        body["after"] = pick([seat_id, *valley.carried], who)
        needs = (body["after"],)
    valley.carried.append(
        valley.write(pick(authors, who), "seat.carry", body, *needs, parts=(pack_epochs(epochs),), old=how)
    )
    if valley.carried[-1] not in valley.parent.council:
        valley.carried.pop()


def _submit_irregular_epoch(valley: RandomFederation, who: int, what: int, how: int) -> None:
    """Let a commune's tellers sign an invalid state of it, or let its members replace them.

    who, what, how: random numbers that choose the commune and the details.
    """
    if not valley.asked:
        return
    seat_id, number = pick(valley.asked, what)
    child, people = valley.children[number]
    if how % 2:
        record = child.council.compose_replacement(new_tellers(child.council, Teller(f"hall {how % 3}")))
        if isinstance(record, Refusal):
            return
        signed = [(p.device(), sign_replacement(p.device_seed(), record.digest)) for p in people[who % 2 :]]
        epochs: Epochs = [(record.data, pack_signatures(0, signed), roll_bytes(child.council))]
        _submit_epochs(valley, seat_id, epochs, who, how)
        if seat_id in valley.parent.council.head.seats and how % 5:
            valley.decide({"kind": "believe", "seat": seat_id, "epoch": record.digest})
        return
    lie = forge_epoch(child, [{"kind": "part", "parent": valley.parent.council.id if how % 3 else seed("x", how)}]).data
    _submit_epochs(valley, seat_id, [(lie, pack_seals(lie, *child.tellers), None)], who, 0)


def _rule(valley: RandomFederation, who: int, what: int, how: int) -> None:
    if valley.asked:
        seat_id, _ = pick(valley.asked, what)
        if how % 4 == 3:
            valley.decide({"kind": "remove", "membership": seat_id})
        else:
            valley.decide({"kind": "suspend", "seat": seat_id, "suspended": how % 2 == 0})


def _sign_epoch(valley: RandomFederation, who: int, what: int, how: int) -> None:
    council = valley.parent.council
    if how % 3 == 2:
        ids = list(council.dag.rows)
        valley.epoch(sorted({council.branch.links[-1].operation, ids[what % len(ids)]}))
    else:
        valley.write(VALLEY[1].device_seed(), "member.absent" if who % 2 else "member.return", {})
        valley.epoch()


ACTS: Final[tuple[Callable[[RandomFederation, int, int, int], None], ...]] = (
    _decide_in_commune,
    _decide_in_commune,
    _apply_for_seat,
    _grant_seat,
    _carry_next_epochs,
    _carry_next_epochs,
    _carry_next_epochs,
    _submit_irregular_epoch,
    _rule,
    _sign_epoch,
)
"""Every step that a random federation can take. Each is called with the federation and three random numbers."""
