"""Ballots on simulated computers that are switched off and on, with a teller that may lie."""

from dataclasses import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from tests.attacks.councils import found_with_members
from tests.support.councils.council_replicas import Computer, Computers
from tests.support.councils.small_councils import Teller, seed
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federations import build_mandate, epochs_from, found_test_commune, pack_epochs

HOUR, DAY = 3600, 86_400
TELLERS = ("t0", "t1", "t2", "t3")


class Liar:
    """Makes a computer's teller confirm votes as usual, but list only `casts`, and always state `attended`.

    first: before this attempt, it asks for an extension instead.
    signs_epochs: whether it takes part in the agreement on epochs.
    """

    def __init__(self, computer: Computer, *, attended=True, casts=(), first=0, signs_epochs=True):
        self.tasks, self.attended, self.casts, self.first, self.wake = computer.duty, attended, casts, first, None
        self.signs_epochs, self.ballots = signs_epochs, computer.ballots
        self.is_silent = False
        computer.duty, computer.start = self, lambda: None

    def poll(self, now):
        action, self.wake = self.tasks.poll(now), self.tasks.wake
        if action is None or self.is_silent:
            return None
        if not self.signs_epochs and "of" in action.body and action.body["of"] not in self.ballots:
            return None
        if action.kind != "teller.close":
            return action
        if action.body["instance"] < self.first:
            return replace(action, body=action.body | {"attended": False})
        return replace(
            action, body=action.body | {"attended": self.attended}, parts=(encode([sorted(self.casts), []]),)
        )


class Vote(Computers):
    """Computers on which the ballot `id` runs. Spans of time are in seconds."""

    id: bytes

    @property
    def copies(self):
        """The ballot on each computer that has it, by the computer's name."""
        return {name: one.ballots[self.id] for name, one in self.all.items() if self.id in one.times}

    @property
    def ballot(self):
        """The copy that has got furthest."""
        return max(self.copies.values(), key=lambda one: (one.final is not None, one.current.number))

    @property
    def outcome(self):
        """`open`, `adopted`, `rejected`, or the outcome in a certificate without a result."""
        if self.ballot.final is None:
            return "open"
        record = read_decision(self.ballot.final.record)
        if record["outcome"] != "decided":
            return record["outcome"]
        return "adopted" if is_decision_adopted(record) else "rejected"

    def list_proposers(self):
        """Return the names of four honest tellers, the first proposer of the present attempt first."""
        return sorted(TELLERS, key=lambda name: self[name].duty.key != self.ballot.current.agreement.proposer(0))

    def propose(self, name, closes):
        """Let a teller propose these closes in the first round."""
        body = {"of": self.id, "instance": self.ballot.current.number, "round": 0, "valid_round": -1}
        assert (
            self.tell(name, self[name].seed, "teller.propose", body | {"closes": sorted(closes)}, *closes)
            in self.copies[name].current.agreement.valid
        )

    def switch_off(self, *names):
        for name in names:
            self[name].on = False

    def switch_on(self, *names):
        for name in names:
            self.wake(name)

    def run_to_end(self, offset):
        """Let the time pass until `offset` after the present deadline."""
        span = (self.ballot.current.deadline - self.now) / 1000 + offset
        assert span > 0
        self.run(span)

    def extend(self, sleepers=("t2", "t3")):
        """Let these tellers miss the first deadline by an hour."""
        self.switch_off(*sleepers)
        self.run_to_end(HOUR)
        self.switch_on(*sleepers)
        self.run(120)
        assert self.ballot.current.number == 1


class VillageVote(Vote):
    """Seven members vote at the computer `hall`, which is not one of the four tellers."""

    def __init__(self, **charter):
        halls = tuple(Teller(f"hall {n}") for n in range(4))
        world, self.people = found_with_members("Ben", "Cyd", "Dov", "Eve", "Fay", "Gil", halls=halls, **charter)
        super().__init__(world, "hall")
        self.id = self.ask("hall", self.people[0], 3 * DAY)
        self.run(60)
        self._silent = iter(self.people)

    def vote(self, *choices, at="hall"):
        """Let the next members vote, and return the ids of their votes."""
        votes = [self.cast(at, next(self._silent), self.id, choice) for choice in choices]
        self.run(60)
        return votes


class ValleyVote(Vote):
    """Four communes vote. Like real nodes, the tellers report their standpoints.

    endorsing: whether an endorsement is open from the start. Otherwise call `ask_delegates`.
    commune_tellers: the number of tellers of each commune.
    charter: further terms of the federation.
    """

    def __init__(self, tellers=4, *, endorsing=False, commune_tellers=(1, 1, 1, 1), charter=None, **more):
        communes = [
            TieredWorld(*found_test_commune(f"Commune {n}", f"Commune {n} 0", halls=halls))
            for n, halls in enumerate(commune_tellers)
        ]
        self.valley = valley = found_federation(
            *communes, halls=tellers, durations={"notice": 3 * DAY}, **(charter or {})
        )
        self.delegates = [commune.people[0] for commune in communes]
        for place, commune in enumerate(communes):
            commune.decide(build_mandate(commune.world, valley.world, commune.people[0]))
            valley.bring(place)
        if endorsing:
            self.id = valley.ask(valley.adopt()[1], deadline=valley.world.clock + 4000 * DAY)
        super().__init__(self.valley.world, **more)
        self.run(60)

    def ask_delegates(self, at="t0", margin=DAY):
        """Open a ballot that lasts `margin` longer than it must, and that the third commune's delegate would carry."""
        council = self[at].council
        deadline = self.now + 1000 * (council.charter.durations.notice + margin)
        body = {
            "title": 0,
            "epoch": council.head.digest,
            "deadline": deadline,
            "question": {"rule": "majority-simple/1"},
        }
        self.id = self.say(at, self.delegates[0], "ballot.open", body, texts=("A boat?",), device=DELEGATE_DEVICE)
        for who, choice in zip(self.delegates, ["no", "yes", "yes", "abstain"], strict=True):
            self.cast(at, who, self.id, choice, device=DELEGATE_DEVICE)
        self.cast(at, self.world.founder, self.id, "abstain")  # The quorum then survives a recall.
        self.run(60)

    def decide(self, place, answer, at="t0", ballot=None):
        """Let a commune answer, or `recall` its delegate. Return the operation that brings this to a computer."""
        commune = self.valley.below[place]
        commune.world.clock = self.now
        commune.decide(self.build_decision(place, answer, ballot or self.id))
        return self.carry(place, at)

    def build_decision(self, place, answer, ballot):
        if answer == "recall":
            return {"parent": self.valley.id, "kind": "recall", "person": self.valley.below[place].world.founder.key}
        return {"parent": self.valley.id, "kind": "instruct", "ballot": ballot, "split": [[1, 1, answer]]}

    def carry(self, place, at):
        commune, seat = self.valley.below[place].world, self.valley.seats[place]
        part = pack_epochs(epochs_from(commune, self[at].council.head.seats[seat].number + 1))
        return self.tell(at, seed("node", commune.teller.name), "seat.carry", {"seat": seat, "epochs": 0}, part=part)

    def _poll(self, name):
        computer = self[name]
        if computer.on and computer.seed is not None:
            for ballot, seat in list(list_unreported_standpoints(computer.council, self.now)):
                self.tell(name, computer.seed, "seat.tell", {"ballot": ballot, "seat": seat}, ballot)
        return super()._poll(name)
