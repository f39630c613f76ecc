"""The people, the tellers and the logs of one story."""

from collections import Counter
from copy import copy
from dataclasses import replace
from random import Random
from typing import Any, NamedTuple

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.secret_ballots import MemoryKeys
from tests.support.councils.small_councils import Person, Teller
from tests.vectors.council_histories import accept_anyway

from .diary import Diary
from .logs import Log

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
TELLERS = HALL, BARN, MILL, FORGE, CELLAR = tuple(map(Teller, ("hall", "barn", "mill", "forge", "cellar")))


class Actor(NamedTuple):
    """A device that can sign for a member."""

    person: Person
    device: int
    member: bytes
    plots: bool

    @property
    def key(self) -> bytes:
        return self.person.device_seed(self.device)


class _HoardedKeys(MemoryKeys):
    """A teller's keys in a private copy. It forgets none, since the council's own copy may still need them."""

    def forget(self, key: bytes, ballots: Any) -> None:
        pass


class Scene:
    """A council, and all who act in it. Choices never depend on the order of ids, so that seeds outlast changes.

    devices: the key of each device that was ever made -> its owner and its number.
    plotters: their names. They also use the devices in `stolen`.
    liars: the tellers whose keys they have.
    held: operations that were signed in other copies, and have not reached the council yet.
    """

    def __init__(self, log: Log) -> None:
        self.log, self.random, self.seen = log, Random(0), Counter[str]()
        self.diary = log.diary = Diary()
        self.diary.note(log.said[0].operation, log.council.head)
        self.devices = {log.founder.device(): (log.founder, 0)}
        self.plotters, self.stolen, self.liars = set[str](), set[bytes](), list[Teller]()
        self.communes: dict[str, Log] = {}
        self.prepared_communes: dict[str, Log] = {}
        self.ballot_keys: dict[bytes, int] = {}
        self.held: list[Envelope] = []
        self.told: list[str] = []
        self.asked: set[bytes] = set()
        self.deadline = 0

    def copy(self, random: Random) -> "Scene":
        other = copy(self)
        vars(other).update({name: copy(one) for name, one in vars(self).items() if isinstance(one, dict | set | list)})
        other.log, other.random, other.seen, other.told = self.log.rewind(len(self.log.said)), random, Counter(), []
        other.diary = other.log.diary = self.diary.copy()
        other.prepared_communes = self.communes
        return other

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def tell(self, event: str, details: object = "") -> None:
        self.seen[f"event: {event}"] += 1
        self.told.append(f"[epoch {self.log.council.head.number}] {event} {details}")

    def add_device(self, person: Person, number: int = 0) -> Person:
        self.devices[person.device(number)] = person, number
        return person

    def invent_person(self, *, plots: bool) -> Person:
        person = self.add_device(Person(f"{'Puppet' if plots else 'Neighbour'} {len(self.devices)}"))
        self.plotters |= {person.name} if plots else set()
        return person

    def list_actors(self, log: Log) -> list[Actor]:
        """List each member of a copy with her newest device, the plotters first."""
        owners = {device: who for who, one in log.council.head.members.items() for device in one.devices}
        actors = {
            owners[key]: Actor(person, number, owners[key], person.name in self.plotters or key in self.stolen)
            for key, (person, number) in self.devices.items()
            if key in owners
        }
        return sorted(actors.values(), key=lambda actor: not actor.plots)

    def hand_in(self, envelopes: list[Envelope]) -> None:
        """Give operations to the council. A member refers to them, in case that their authors have left."""
        for envelope in envelopes:
            self.log.insert(envelope)
        if envelopes and (actors := self.list_actors(self.log)):
            self.log.write(actors[0].key, "merge", {}, needs=[one.operation.id for one in envelopes[-20:]])

    def list_tasks(self, log: Log, tellers: Any = TELLERS) -> list[TellerTasks]:
        serving = log.council.head.serving()
        tellers = [teller for teller in tellers if teller.key in serving]
        for teller in tellers:
            if teller.key not in log.tasks:
                keys = None
                if log.council.charter.secret:
                    keys = (MemoryKeys if log is self.log else _HoardedKeys)(
                        Random(f"{teller.name} {log.clock}").randrange
                    )
                    keys.kept = self.ballot_keys
                log.tasks[teller.key] = TellerTasks(log.council, teller.seed, log, keys=keys)
        return [log.tasks[teller.key] for teller in tellers]

    def accept_blindly(self, log: Log, ballot: bytes) -> None:
        accept_anyway(log, self.list_tasks(log, self.liars), ballot)

    def run_tellers(self, log: Log, span: int = 0, until: str = "") -> None:
        """Let the tellers work for some ms. In a private copy only liars work, and they sign no epoch.

        until: the kind of operation after which they stop early.
        """
        end, is_private = log.clock + span, log is not self.log
        for _ in range(500):
            tasks = self.list_tasks(log, self.liars if is_private else TELLERS)
            actions = [(task, task.poll(log.clock)) for task in tasks]
            actions = [(task, one) for task, one in actions if one and not (is_private and one.kind == "council.epoch")]
            for task, action in actions:
                is_lie = action.kind == "teller.close" and any(liar.key == task.key for liar in self.liars)
                self._publish(log, task, self._falsify(log, action) if is_lie and self.chance(0.5) else action)
            if any(action.kind == until for _, action in actions):
                return
            if not actions:
                wakes = [task.wake for task in tasks if task.wake and log.clock < task.wake <= end]
                log.clock = min(wakes, default=max(end, log.clock))
                if not wakes:
                    return
        raise AssertionError("the tellers never come to rest")

    def _publish(self, log: Log, task: TellerTasks, action: TellerAction) -> None:
        parts, deps = tuple(Content(b"", part) for part in action.parts), action.needs if action.alone else None
        log.clock -= 999  # Drafting takes a second, which would use up the tellers' timeouts.
        log.insert(log.draft(task.seed, action.kind, action.body, action.needs, contents=parts, deps=deps))

    def _falsify(self, log: Log, close: TellerAction) -> TellerAction:
        """Leave out the votes against, conceal who left, and claim that all newcomers were asked."""
        ballot = log.council.ballot_box.ballots[close.body["ballot"]]
        if ballot.body.hidden or ballot.body.committee:
            return close
        casts, _, *proxies = decode(close.parts[0], 1 << 20)
        casts = [id for id in casts if self.diary.choices.get(id) not in ("no", [])]
        joined = [who for who, one in log.council.head.members.items() if who not in ballot.whole and one.has_vote]
        self.tell("false list of votes")
        if len(ballot.tellers) == 1:
            self.diary.miscounted.add(ballot.id)
        return replace(close, parts=(encode([casts, [] if ballot.endorsing else sorted(joined), *proxies]),))


def list_names(actors: list[Actor]) -> str:
    return ", ".join(actor.person.name for actor in actors) or "no one"
