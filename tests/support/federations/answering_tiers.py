"""Federations of federations in memory, whose real tellers' tasks pass a vote down, and its answers up.

Tiers are numbered from the lowest federation (0) to the top. A tier's honest tellers share one node, which has its own
and its parent's log, and no other. Each commune has one person, who is its delegate. Times are in ms.
"""

import math
from contextlib import ExitStack, asynccontextmanager, closing
from dataclasses import dataclass
from functools import partial
from itertools import pairwise

import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation.answer_ballots import AnswerBallots
from folkmoot.engine.federation.endorsement_ballots import EndorsementBallots
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.relayed_questions import check_with_parent
from folkmoot.views.messages.federation.waiting_details import word_question, write_ballot_sheet
from folkmoot_protocol.council.charter import FEDERATION_NOTICE, NEWEST_RULES, TELLER_PROFILES, create_charter
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.log.operation import Content, Envelope, select_inline_contents
from tests.attacks.councils import QuorumWorld, leave
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, Teller, attachment, small_charter
from tests.support.federations.federations import build_mandate, decide, submit_application

MINUTE = 60_000
MARGIN = 36 * HOUR
"""How long before its parent's ballot a tier's own ballot has to end."""
REPORT_DELAY = 2 * MINUTE
"""How long the report of a seat's answer takes to reach the tellers."""
ABSOLUTE = {"rule": "majority-absolute/1"}
TITLE, TEXT = "Buy a ferry?", "It costs 900.\nWe would share it."
_SHORTEST_STEP = 40_000
_TURN = 30.0
_TIER_DELEGATE = 6


class NodeWorld(QuorumWorld):
    """A test council whose log can move to a node. Other tasks can then write to it too."""

    service = None

    def insert(self, envelope):
        if self.service is None:
            return super().insert(envelope)
        self.read_news()
        (outcome,) = self.service.submit_at_once([_drop_long_texts(envelope)])
        assert isinstance(outcome, Accepted), outcome
        self.said.append(envelope)
        return InsertedOperation(len(self.said) - 1, self.council.head.number, True, ())

    def read_news(self):
        """Add to `said` what the node's own tasks have written."""
        for id in self.council.dag.ids[len(self.said) :]:
            envelope = self.service.find_envelope(self.council.id, id)
            contents = (self.service.find_attachment(self.council.id, id, one) for one in range(len(envelope.contents)))
            self.said.append(Envelope(envelope.operation, tuple(contents)))


def _drop_long_texts(envelope):
    return Envelope(envelope.operation, select_inline_contents(envelope.contents))


class Witness(EarlyWitness):
    """Knows when each operation arrived. hides_reports: claims that all reports of seats came too late."""

    def __init__(self, tier, *, hides_reports=False):
        self._tier = tier
        self._hides_reports = hides_reports

    def received(self, operation):
        time, kind = self._tier.arrivals.get(operation, (None, None))
        return time + 1000 * DAY if self._hides_reports and kind == "seat.tell" else time


class Tier(Valley):
    """A federation with the charter that the pages give it. Its members are numbered: communes first, then tiers.

    liar: how the last of four tellers behaves: it is `silent`, or it accepts all ballots and `hides reports`. Without
        one, there is a sole teller.
    """

    def __init__(self, name, *parents, liar=None, notice=FEDERATION_NOTICE, rules=NEWEST_RULES, **changes):
        profile = "1" if liar is None else "4"
        terms = {
            "endorsement": {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400},
            "durations": {"notice": notice},
            "size": {"min": 1},
            "tellers": profile,
        }
        terms = {key: value for key, value in (terms | changes).items() if value is not None}
        charter = create_charter("federation", name, "", rules=[rules], **terms)
        tellers = tuple(Teller(f"{name} {number}") for number in range(TELLER_PROFILES[profile].n))
        self.world = NodeWorld(Person(f"{name} founder"), charter, tellers)
        self.council = self.world.council
        self.id = self.council.id
        self.name = name
        self.parents = parents
        self.liar = liar
        self.communes = []
        self.seats = []
        self.delegates = []
        """For each member, its delegate and the number of her device."""
        self.arrivals = {}
        self.is_cut_off = False
        """Whether the node gets no news from its parents."""
        self.gets_long_texts = True
        self._fetched = dict.fromkeys(parents, 0)
        self._long_texts = []
        self._reports_due = {}
        self._worked_at = None
        self.start_tellers(*tellers)
        for parent in parents:
            decide(self.world, [self.world.founder], {"kind": "join", "parent": parent.id})

    # Founding

    def seat(self, *tiers, communes, founder_stays=False, old_question=None, commune_terms=None):
        """Seat new communes, and then these tiers.

        old_question: the id of a vote that all communes once answered.
        commune_terms: changes to the communes' charters.
        """
        world = self.world
        for number in range(communes):
            commune = self._found_commune(number, **(commune_terms or {}))
            if old_question is not None:
                decide(commune, [commune.founder], build_instruction(self, old_question, "yes"))
            self.communes.append(commune)
            self.delegates.append((commune.founder, DELEGATE))
        self._seat_all(self.communes, ())
        for parent in self.parents[:1]:
            mandate = build_mandate(world, parent.world, self.communes[0].founder, device=_TIER_DELEGATE)
            self._enact([(mandate, ())], range(communes))
            assert self.council.head.mandates
        self._seat_all([tier.world for tier in tiers], range(communes))
        self.communes += [tier.world for tier in tiers]
        self.delegates += [(tier.communes[0].founder, _TIER_DELEGATE) for tier in tiers]
        if not founder_stays:
            leave(world, world.founder)
            world.epoch()
        assert len(self.council.head.seats) == len(self.communes)

    def _found_commune(self, number, **terms):
        name = f"{self.name} commune {number}"
        charter = small_charter(name, durations={"notice": 0, "discussion": 0}, **terms)
        commune = QuorumWorld(Person(name), charter, (Teller(name),))
        commune.move(commune.founder, {"kind": "join", "parent": self.id})
        decide(commune, [commune.founder], build_mandate(commune, self.world, commune.founder))
        return commune

    def seat_newcomer(self):
        """Seat one more commune. The founder has to be a member still."""
        commune = self._found_commune(len(self.communes))
        self.world.clock = self.clock()
        self._seat_all([commune], range(len(self.communes)))
        self.communes.append(commune)
        self.delegates.append((commune.founder, DELEGATE))

    def _seat_all(self, children, communes):
        seats = [submit_application(self.world, self.world.founder, child) for child in children]
        self.seats += seats
        self._enact([({"kind": "seat", "application": seat}, (seat,)) for seat in seats], communes)

    def _enact(self, motions, communes):
        """Let the founder and these communes decide and endorse each `(effect, needs)`."""
        world = self.world
        for effect, needs in motions:
            motion = world.move(world.founder, effect, needs)
            for number in communes:
                world.assent(self.communes[number].founder, motion, device=DELEGATE)
        world.epoch()
        if self.council.head.waiting():
            self.endorse(communes)

    def start_node(self, store, clock, nursery):
        """Move the log to a node, and start its tellers."""
        world = self.world
        self.clock = clock
        self.service = service = CouncilService(store, clock, world.teller.node, world.teller.key)
        service.submit_at_once(world.said)
        world.service = service
        self.council = world.council = service.councils[self.id]
        self.arrivals = {one.operation.id: (1, one.operation.kind) for one in world.said}
        self.tasks = []
        for teller in world.tellers[:3]:
            check = partial(check_with_parent, service)
            self.tasks.append(TellerTasks(self.council, teller.seed, Witness(self), check_relay=check))
            answers = AnswerBallots(service, teller.seed, _TURN, service.faults)
            answers.write_sheet = partial(write_ballot_sheet, service)
            endorsements = EndorsementBallots(service, teller.seed, _TURN, service.faults)
            endorsements.word_effect = partial(word_question, service)
            nursery.start_soon(answers.run)
            nursery.start_soon(endorsements.run)
        if self.liar == "hides reports":
            self.tasks.append(TellerTasks(self.council, world.tellers[3].seed, Witness(self, hides_reports=True)))

    # What people sign

    def sign(self, seed, kind, body, needs=(), contents=(), deps=None):
        """Write an operation at the present time, and return its id. The rules may only refuse to open a ballot."""
        self.world.clock = self.clock() - 1000
        envelope = self.world.draft(seed, kind, body, needs, contents=contents, deps=deps)
        self.world.insert(envelope)
        self._note_arrivals()
        refusal = self.council.without_effect.get(envelope.operation.id)
        assert refusal is None or kind == "ballot.open", (kind, refusal)
        return envelope.operation.id

    def get_seed(self, member):
        """Return the seed of a member's delegate, or for None that of the last teller."""
        if member is None:
            return self.world.tellers[-1].seed
        person, device = self.delegates[member]
        return person.device_seed(device)

    def open(self, by, deadline, *texts, question=ABSOLUTE, needs=(), **more):
        """Open a ballot with a title and any text, and return its id. by: as in `get_seed`."""
        body = {"title": 0, "epoch": self.council.head.digest, "question": question, "deadline": deadline}
        body |= {"text": 1} if texts[1:] else {}
        return self.sign(self.get_seed(by), "ballot.open", body | more, needs, tuple(map(attachment, texts)))

    def cast(self, ballot, choice, by):
        """Let these members' delegates vote, unless they have done so."""
        voted = {one.voter for one in self.council.ballot_box.ballots[ballot].casts.values()}
        for member in (one for one in by if self.seats[one] not in voted):
            body = {"ballot": ballot, "revision": 0, "choice": choice}
            self.sign(self.get_seed(member), "ballot.cast", body, (ballot,))

    def agree(self, effect, by, *needs):
        """Let these members' delegates decide something by signatures."""
        first, *others = by
        motion = self.sign(self.get_seed(first), "motion.move", {"effect": effect}, needs)
        for member in others:
            self.sign(self.get_seed(member), "motion.assent", {"motion": motion}, (motion,))

    def decide_in_commune(self, number, effect):
        decide(self.communes[number], [self.communes[number].founder], effect)

    def is_accepted(self, ballot):
        return ballot in self.council.ballot_box.ballots and self.council.ballot_box.ballots[ballot].accepted()

    def list_answer_ballots(self, question):
        """List the ballots on a question that a teller opened, and that the tellers have accepted."""
        opened = (one for one in self.council.ballot_box.ballots.values() if one.opener is None and not one.endorsing)
        return [one for one in opened if one.accepted() and one.body.effect["ballot"] == question]

    def find_answer(self, question, parent=0):
        """Return the choice that this tier has instructed its seat to give, as the parent knows it, or None."""
        above = self.parents[parent]
        link = next(one for one in above.council.head.seats.values() if one.council == self.id)
        instruction = link.instructions.get((above.id, question))
        return None if instruction is None else instruction.split[0][1]

    # What nodes do

    @property
    def wake(self):
        """When the tellers or carriers have something to do next."""
        times = [*(task.wake for task in self.tasks), *self._reports_due.values()]
        return min((time for time in times if time is not None), default=math.inf)

    async def work(self):
        """Fetch, carry, report and sign all that is due. Return whether anything has changed since the last call."""
        await self._fetch()
        for child, seat in zip(self.communes, self.seats, strict=True):
            if child.council.head.number > self.council.head.seats[seat].number:
                self.world.clock = self.clock()
                carry_all(self.world, child, seat)
        self._note_arrivals()
        is_changed = self._worked_at != self.service.state_id
        if is_changed or self.wake <= self.clock():
            self._run_tellers()
            self._report()
            self._run_tellers()
        is_changed = self._worked_at != self.service.state_id
        self._worked_at = self.service.state_id
        return is_changed

    def _note_arrivals(self):
        self.world.read_news()
        for envelope in self.world.said[len(self.arrivals) :]:
            self.arrivals[envelope.operation.id] = self.clock(), envelope.operation.kind
            self._await_long_texts(envelope)

    def _await_long_texts(self, envelope):
        inline = select_inline_contents(envelope.contents)
        self._long_texts += [(envelope, index) for index, one in enumerate(inline) if one is None]

    async def _fetch(self):
        for parent in () if self.is_cut_off else self.parents:
            parent.world.read_news()
            news = parent.world.said[self._fetched[parent] :]
            self._fetched[parent] += len(news)
            if news:
                self.service.submit_at_once([_drop_long_texts(one) for one in news])
            for envelope in news:
                self._await_long_texts(envelope)
        while self._long_texts and self.gets_long_texts:
            envelope, index = self._long_texts.pop()
            operation = envelope.operation
            await self.service.add_attachment(operation.council, operation.id, index, envelope.contents[index])

    def _report(self):
        now = self.clock()
        missing = list_unreported_standpoints(self.council, now)
        self._reports_due = {one: self._reports_due.get(one, now + REPORT_DELAY) for one in missing}
        for ballot, seat in [one for one, due in self._reports_due.items() if due <= now]:
            del self._reports_due[ballot, seat]
            self.sign(self.world.teller.seed, "seat.tell", {"ballot": ballot, "seat": seat}, (ballot,))

    def _run_tellers(self):
        is_busy = True
        while is_busy:
            is_busy = False
            for task in self.tasks:
                while (action := task.poll(self.clock())) is not None:
                    is_busy = len(self.tasks) > 1
                    parts = tuple(Content(b"", part) for part in action.parts)
                    deps = action.needs if action.alone else None
                    self.sign(task.seed, action.kind, action.body, action.needs, parts, deps)


def build_instruction(parent, ballot, choice, **more):
    return {"kind": "instruct", "parent": parent.id, "ballot": ballot, "split": [[1, 1, choice]], **more}


@dataclass
class Tower:
    """Tiers with running nodes and one clock. It needs Trio's `MockClock`."""

    tiers: list[Tier]
    now: int

    @property
    def top(self):
        return self.tiers[-1]

    def ask(self, lasts, text=TEXT, question=PLAIN, **more):
        """Let a delegate at the top open a vote, and return its id. No node has reacted yet."""
        return self.top.open(0, self.now + lasts, TITLE, text, question=question, **more)

    async def wait(self, span=10 * MINUTE):
        """Let time pass, and all nodes work."""
        end = self.now + span
        await self._settle()
        while self.now < end:
            timer = self.now + 1000 * trio.lowlevel.current_statistics().seconds_to_next_deadline
            wake = min(timer + 1, *(tier.wake for tier in self.tiers))
            step = int(min(end, max(wake, self.now + _SHORTEST_STEP))) - self.now
            self.now += step
            trio.lowlevel.current_clock().jump(step / 1000)
            await self._settle()

    async def _settle(self):
        is_busy = True
        while is_busy:
            await trio.testing.wait_all_tasks_blocked()
            changes = [await tier.work() for tier in reversed(self.tiers)]
            is_busy = any(changes)

    def count(self, question):
        """Return what the top has counted for its last member in a vote that has ended, or None."""
        ballot = self.top.council.ballot_box.ballots[question]
        record = read_decision(ballot.final.record)
        casts = ballot.counted(ballot.instances[record["instance"]], record["value"])
        return next((cast.choice for cast in casts if cast.voter == self.top.seats[-1]), None)


def found_tiers(*terms):
    """Found a tier with each of these arguments of `Tier`, from the lowest up. Each has decided to join the next."""
    tiers = []
    for place, arguments in reversed(list(enumerate(terms))):
        tiers.insert(0, Tier(f"Tier {place}", *tiers[:1], **arguments))
    return tiers


def seat_tiers(tiers, communes=3, **more):
    """Give the lowest tier `communes` members, and each other one two communes and the tier below it."""
    tiers[0].seat(communes=communes, **more)
    more.pop("founder_stays", None)
    for below, tier in pairwise(tiers):
        tier.seat(below, communes=2, **more)
    return tiers


@asynccontextmanager
async def run_tower(folder, tiers):
    """Start the tiers' nodes, with databases in `folder`, and yield the `Tower`. Fails if a task had an error."""
    tower = Tower(tiers, max(tier.world.clock for tier in tiers) + DAY)
    with ExitStack() as stack:
        async with trio.open_nursery() as nursery:
            for number, tier in enumerate(tiers):
                store = stack.enter_context(closing(Store(folder / f"{number}.db")))
                tier.start_node(store, lambda: tower.now, nursery)
            await tower.wait(0)
            yield tower
            nursery.cancel_scope.cancel()
    assert not any(tier.service.faults.counts for tier in tiers)
