"""Random federations for tests: a council of three communes, one of which lies with its tellers' keys, under a lying
teller of its own.

A step is a tuple of small numbers, as in `tests.support.councils.council_steps`, so every list of steps describes a
federation. The communes mill and barn are honest, and so are their nodes, which deliver their signed decisions and
report how they vote in open ballots. The tellers of the third commune, the weir, sign decisions that do not follow
from any operations.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RefusedOperation
from folkmoot_protocol.ids import digest
from folkmoot_protocol.log.operation import MAX_PARTS, Content
from tests.attacks.councils import forge_epoch, insert_signed_epoch
from tests.support.councils.random_councils import pick
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, epochs_from, pack_epochs, pack_seals
from tests.vectors.council_histories import run_tellers

__all__ = ["ACTS", "Act", "DishonestFederation", "play_federation"]

Act = tuple[int, int, int, int]
"""One step of a random federation: its index in `ACTS`, and three numbers that choose the details."""
Epoch = tuple[bytes, bytes, bytes | None]
HALF: Final = ["at_least", 1, 2]
WEIR: Final = 2
DEVICES: Final = (5, 6, 7)
"""The numbers of the devices that delegates use in the federation."""


@dataclass
class DishonestFederation:
    """A federation of three communes: mill, barn and weir, of which the weir lies.

    running: its open ballots.
    """

    top: TieredWorld = field(
        default_factory=lambda: found_federation(
            found_commune("mill"),
            found_commune("barn"),
            found_commune("weir"),
            thresholds={"admission": HALF, "adoption": HALF},
        )
    )
    running: list[bytes] = field(default_factory=list)
    sent: list[tuple[Person, int]] = field(default_factory=list)
    """Everyone who was ever a delegate or a substitute in the federation, with the number of the device that they use
    there.
    """
    known: dict[bytes, dict[bytes, int]] = field(default_factory=dict)
    """What the federation knew of each commune when a ballot was closed.

    Id of the ballot -> id of the commune's seat -> number of its latest epoch (its signed state) that the federation
    had applied.
    """

    def news(self, index: int) -> None:
        """Deliver a commune's new signed decisions, then let the communes' nodes report how they vote in open ballots.

        index: the number of the commune. The decisions of the weir, which lies, are not delivered here, but when they
        are signed.
        """
        if index != WEIR:
            self.top.bring(index)
        world = self.top.world
        for ballot, seat in list(list_unreported_standpoints(world.council, world.clock)):
            self.top.tells(self.top.seats.index(seat), ballot)

    def ask(self) -> None:
        """Open two ballots in the federation: one with a question, and one to endorse a text."""
        world = self.top.world
        _, version = self.top.adopt()
        terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
        body = {"title": 0, **terms, "deadline": world.clock + 600_000}
        self.running = [world.say(VALLEY[0], "ballot.open", body, texts=("Shall we?",)), self.top.ask(version)]
        run_tellers(world, self.top.tellers, 0)

    def close(self) -> None:
        """End all open ballots of the federation, then open new ones."""
        head = self.top.world.council.head
        for ballot in self.running:
            self.known[ballot] = {seat: link.number for seat, link in head.seats.items()}
        run_tellers(self.top.world, self.top.tellers, 1300)
        self.ask()

    def put(self, author: bytes, index: int, *epochs: Epoch) -> bytes | None:
        """Submit epochs (signed states of a council) to the federation as those of the commune with the number `index`.

        author: the seed that signs the operation. Return its id, or None if it is refused.
        """
        body = {"seat": self.top.seats[index], "epochs": 0}
        envelope = self.top.world.draft(author, "seat.carry", body, contents=(Content(b"", pack_epochs(epochs)),))
        return envelope.operation.id if isinstance(self.top.world.insert(envelope), InsertedOperation) else None


def play_federation(acts: Sequence[Act]) -> DishonestFederation:
    """Return a federation with a lying commune, in which these steps were taken, one after the other."""
    federation = DishonestFederation()
    for index in range(3):
        _appoint_delegate(federation, index, 0, 1)
    federation.ask()
    for act, who, what, how in acts:
        ACTS[act % len(ACTS)](federation, who, what, how)
    federation.close()
    return federation


def _appoint_delegate(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Let a commune choose a delegate for the federation, whose mandate may end before the ballots do, and may not be
    delivered yet.

    who, what, how: random numbers that choose the commune, the delegate and the rest.
    """
    child, index = q.top.below[who % 3], who % 3
    until = {} if how % 4 else {"until": q.top.world.clock + 60_000}
    people = [pick(child.people, what), pick(child.people, what + 1)]
    effect = build_mandate(child.world, q.top.world, *people, device=pick(DEVICES, how), **until)
    q.sent += [(person, pick(DEVICES, how)) for person in people]
    if index == WEIR:
        return _sign_false_epoch(q, effect)
    child.decide(effect)
    return q.news(index) if how % 5 else None


def _recall(q: DishonestFederation, who: int, what: int, how: int) -> None:
    child = q.top.below[who % WEIR]
    current = child.world.council.head.mandates.get(q.top.id)
    if current is not None:
        child.decide({"kind": "recall", "parent": q.top.id, "person": pick(current.delegates, what)[0]})
        q.news(who % WEIR)


def _instruct(q: DishonestFederation, who: int, what: int, how: int) -> None:
    instructions: list[dict[str, Any]] = [
        {"split": [[1, 1, "yes"]]},
        {"split": [[1, 1, "no"]]},
        {"split": [[2, 3, "yes"], [1, 3, "no"]]},
        {"allowed": ["no", "abstain"]},
    ]
    effect = {"kind": "instruct", "parent": q.top.id, "ballot": pick(q.running, what), **pick(instructions, how)}
    if who % 3 == WEIR:
        return _sign_false_epoch(q, effect)
    q.top.below[who % 3].decide(effect)
    return q.news(who % 3)


def _endorse(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Let some or all of the communes endorse the federation's text.

    who, what, how: random numbers that choose which.
    """
    for index in range(3):
        if how >> index & 1:
            _instruct(q, index, 1, 0)


def _cast(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Cast a vote in the federation by a person who was once a delegate, perhaps based on operations from that time.

    who, what, how: random numbers that choose the person, the answer and the operations.
    """
    person, device = pick(q.sent, who)
    ballot, world = q.running[0], q.top.world
    body = {"ballot": ballot, "revision": 0, "choice": pick(("yes", "no", "abstain"), how)}
    deps = (ballot,) if how % 2 else None
    envelope = world.draft(person.device_seed(device), "ballot.cast", body, (ballot,), deps=deps)
    if isinstance(world.insert(envelope), InsertedOperation) and deps:
        world.say(VALLEY[0], "merge", {}, (envelope.operation.id,))


def _sign_false_epoch(
    q: DishonestFederation, *effects: dict[str, Any], roll: bytes | None = None, twice: bool = False
) -> None:
    """Let the lying commune's tellers sign an epoch (the commune's next state) with these effects.

    It follows the last one that the federation accepted.

    roll: a false list of members to claim.
    twice: also sign a different epoch with the same number.
    """
    child, seat = q.top.below[WEIR].world, q.top.seats[WEIR]
    link = q.top.world.council.head.seats.get(seat)
    if link is None:
        return
    state = replace(child.council.head, number=link.number, digest=link.digest)
    for extra in ([], [{"kind": "absent"}])[: 1 + twice]:
        record = forge_epoch(child, [*effects, *extra], of=state).data
        if roll is not None:
            record = encode({**decode(record, MAX_PARTS), "roll": digest(roll)})
        q.put(seed("node", child.teller.name), WEIR, (record, pack_seals(record, child.teller), roll))
    q.top.world.epoch()
    q.news(WEIR)


def _lie(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Let the lying commune sign two conflicting votes, name another commune's delegate, or claim more people than it
    has.

    who, what, how: random numbers that choose the lie.
    """
    mill = q.top.below[0].world
    yes, no = (
        {"kind": "instruct", "parent": q.top.id, "ballot": pick(q.running, what), "split": [[1, 1, answer]]}
        for answer in ("yes", "no")
    )
    if how % 4 == 0:
        _sign_false_epoch(q, yes, no, twice=True)
    elif how % 4 == 1:
        _sign_false_epoch(q, build_mandate(mill, q.top.world, *q.top.below[0].people))
    else:
        claim = pick((10**9, -7, 1 << 63), what)
        rows = [
            [seed("a seat", n), seed("a council", n), 0, [], [], False, [0, bytes(32), claim, False, None]]
            for n in range(2)
        ]
        instruction = {"kind": "instruct", "parent": q.top.id, "ballot": q.running[1], "split": [[1, 1, "yes"]]}
        _sign_false_epoch(q, instruction, roll=encode(sorted(rows)))


def _impersonate_commune(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Submit epochs (signed states) in the name of an honest commune that are forged, outdated or in the wrong order.

    who, what, how: random numbers that choose the sender and the epochs.
    """
    child, by = q.top.below[0].world, pick(q.top.below, who).world.teller
    effect = {"kind": "instruct", "parent": q.top.id, "ballot": pick(q.running, what), "split": [[1, 1, "no"]]}
    record = forge_epoch(child, [effect]).data
    forged: Epoch = (record, pack_seals(record, q.top.below[WEIR].world.teller), None)
    old = epochs_from(child)
    epochs: list[list[Epoch]] = [[forged], [old[what % len(old)]], [old[-1], forged], old[::-1]]
    q.put(seed("node", by.name), 0, *pick(epochs, how))


def _forge_parent_epoch(q: DishonestFederation, who: int, what: int, how: int) -> None:
    """Let the federation's own teller sign an invalid state of the federation, which no one accepts.

    who, what, how: random numbers that choose what is wrong.
    """
    world, seat = q.top.world, pick(q.top.seats, who)
    head = world.council.head
    link = head.seats[seat]
    eve = Person("Eve").key
    members = {who: member for who, member in head.members.items() if who != seat}
    proposal = next(iter(head.referred), bytes(32))
    lies: list[tuple[list[dict[str, Any]], EpochState]] = [
        ([], replace(head, members=members, seats={k: v for k, v in head.seats.items() if k != seat})),
        ([], replace(head, seats={**head.seats, seat: replace(link, tellers=((eve, eve),))})),
        ([{"kind": "carried", "seat": seat, "number": link.number + 1, "epoch": seed("made up")}], head),
        ([{"kind": "in-force", "proposal": proposal, "version": proposal}], replace(head, referred={})),
    ]
    effects, after = pick(lies, how)
    before = world.council.digest()
    assert isinstance(insert_signed_epoch(world, forge_epoch(world, effects, after), world.teller), RefusedOperation)
    assert world.council.digest() == before


def _close(q: DishonestFederation, who: int, what: int, how: int) -> None:
    q.close()


ACTS: Final[tuple[Callable[[DishonestFederation, int, int, int], None], ...]] = (
    _appoint_delegate,
    _recall,
    _instruct,
    _endorse,
    _cast,
    _cast,
    _cast,
    _lie,
    _impersonate_commune,
    _forge_parent_epoch,
    _close,
)
"""Every step that a federation with a lying commune can take. Each is called with the federation and three random
numbers.
"""
