"""Simulate evenings from `folkmoot/4` on, in which people vote, join, leave and change keys while tellers sleep or lie.

`simulate_evening(seed)` runs one. It raises `InvariantViolation` if the computers end in different states, or if a
ballot's voters or counted votes differ from those in a simple reference model of who was a member at the time.
"""

import random
from dataclasses import dataclass, field
from typing import Any, Final

from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.teller_tasks.roll_changes import RollChangeTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.attacks.councils import found_with_members
from tests.support.councils.changing_rolls import RULES, assert_verifiable, make_rejoin_request
from tests.support.councils.council_replicas import Computers
from tests.support.councils.honest_voters import try_vote
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.small_councils import Person, Teller

from .simulation import InvariantViolation

__all__ = ["simulate_evening"]

_ACTS: Final = ("ask", *["vote"] * 7, "leave", "back", "join", "remove", "rekey", "sleep", "lie")
_NAMES: Final = ("Ben", "Cyd", "Dov", "Eve", "Fay")
_THREE_DAYS: Final = 3 * 86_400


@dataclass
class _Resident:
    """A simulated person with her current keys and phone.

    moves: the times in ms at which she joined (True) and left (False).
    """

    person: Person
    phone: int = 0
    moves: list[tuple[int, bool]] = field(default_factory=lambda: [(0, True)])

    def here(self, at: int) -> bool:
        return [joined for when, joined in self.moves if when <= at][-1:] == [True]


class _Liar(RollChangeTasks):
    """The part of a lying teller that reports who has left or joined the council. It reports some of them at random."""

    __slots__ = ("chance",)

    def people(self, ballot: Ballot, end: int, *, late: bool) -> list[bytes]:
        assert ballot.comings is not None
        roll = self.council.head.members
        candidates = ballot.comings.gone(roll) | ballot.comings.joined(roll)
        return sorted(who for who in candidates if self.chance.random() < 0.7)


class _Evening:
    def __init__(self, seed: int) -> None:
        self.chance = chance = random.Random(seed)
        self.f = chance.choice((0, 1))
        halls = tuple(Teller(f"hall {number}") for number in range(4 if self.f else 1))
        durations = {**RULES["durations"], "extension": 3_600}
        versions = [name for name, rules in ORDINARY_RULES.items() if rules.ballots_follow_roll]
        version = versions[-1 - seed % len(versions)]
        self.world, people = found_with_members(*_NAMES, halls=halls, rules=[version], durations=durations)
        self.invitation = self.world.invite(people[0], 50)
        self.net = Computers(self.world, "ada")
        self.all = {person.name: _Resident(person) for person in people}
        self.votes: dict[bytes, dict[str, str]] = {}
        self.opened: dict[bytes, int] = {}
        self._install_liar()

    @property
    def council(self) -> Any:
        return self.net["ada"].council

    def living(self) -> list[str]:
        return [name for name, resident in self.all.items() if resident.here(self.net.now)]

    def membership(self, name: str) -> Membership | None:
        """Return the id of someone's membership, or None if the tellers have not signed her admission yet."""
        return self.council.head.persons().get(self.all[name].person.key)

    def say(self, name: str, kind: str, body: dict[str, Any], *needs: bytes, **more: Any) -> bytes:
        resident = self.all[name]
        return self.net.say("ada", resident.person, kind, body, *needs, device=resident.phone, **more)

    def agree(self, effect: dict[str, Any], *needs: bytes, but: str = "") -> bool:
        """Let every member except `but` agree to a change; return False if one of them is not admitted yet.

        effect: the change.
        needs: the operations to which it refers.
        """
        signers = [name for name in self.living() if name != but]
        if not all(map(self.membership, signers)):
            return False
        motion = self.say(signers[0], "motion.move", {"effect": effect}, *needs)
        for name in signers[1:]:
            self.say(name, "motion.assent", {"motion": motion}, motion)
        return True

    # --- what people do ---------------------------------------------------------------------------

    def ask(self, name: str) -> None:
        if len(self.opened) < 4:
            end = self.net.now + 1000 * self.chance.choice((1_800, 3_600, 7_200))
            terms = {"epoch": self.council.head.digest, "deadline": end, "question": {"rule": "majority-absolute/1"}}
            ballot = self.say(name, "ballot.open", {"title": 0, **terms}, texts=("Shall we?",))
            self.opened[ballot], self.votes[ballot] = self.net.now, {}

    def vote(self, name: str) -> None:
        running = [
            id
            for id in self.opened
            if not (state := self.council.ballot_box.ballots[id]).certified
            and state.current.deadline > self.net.now + 1_000
        ]
        if not running:
            return
        ballot, choice = self.chance.choice(running), self.chance.choice(("yes", "no"))
        resident = self.all[name]
        if cast := try_vote(self.net, "ada", resident.person, ballot, choice, resident.phone):
            assert cast not in self.council.without_effect
            self.votes[ballot][name] = choice

    def leave(self, name: str) -> None:
        if len(self.living()) > 3:
            message = leave_message(self.world.council.id, self.membership(name) or Membership(b""))
            self.say(name, "member.leave", {"grant": sign(self.all[name].person.seed, LEAVE_DOMAIN, message)})
            self.all[name].moves.append((self.net.now, False))

    def remove(self, name: str) -> None:
        effect = {"kind": "remove", "membership": self.membership(name)}
        if len(self.living()) > 4 and self.agree(effect, but=name):
            self.all[name].moves.append((self.net.now, False))

    def _admit(self, resident: _Resident) -> bool:
        envelope = make_rejoin_request(
            self.world.council.id, self.invitation, resident.person, resident.phone, self.net.now
        )
        request = self.net.enter("ada", envelope)
        admitted = self.agree({"kind": "admit", "request": request}, request)
        resident.moves += [(self.net.now, True)] if admitted else []
        self.net.run(30)
        return admitted

    def back(self, name: str) -> None:
        away = [one for one in self.all.values() if not one.here(self.net.now)]
        if away and all(map(self.membership, self.living())):
            resident = self.chance.choice(away)
            if resident.person.key not in self.council.head.persons():
                resident.phone += 1
                self._admit(resident)

    def join(self, name: str) -> None:
        if len(self.living()) < 9 and all(map(self.membership, self.living())):
            new = f"New {len(self.all)}"
            self.all[new] = _Resident(Person(new), moves=[])
            self._admit(self.all[new])

    def rekey(self, name: str) -> None:
        resident, member = self.all[name], self.membership(name)
        fresh = Person(name, resident.person.number + 1)
        proofs = {"replaces": resident.person.key, **fresh.enrolment(member or b"")}
        if len(self.living()) > 3 and self.agree({"kind": "rekey", "membership": member, **proofs}, but=name):
            resident.person, resident.phone = fresh, 0
            for ballot, choices in self.votes.items():
                state = self.council.ballot_box.ballots[ballot]
                if not state.certified and state.current.deadline > self.net.now:
                    choices.pop(name, None)  # the phone that cast this vote may belong to a thief
            self.net.run(30)

    def sleep(self, name: str) -> None:
        hall = self.chance.choice([one for one in self.net.all if one != "ada"])
        self.net[hall].on = False
        self.net.run(self.chance.choice((60, 900)))
        self.net.wake(hall)
        self._install_liar()
        self.net.run(30)

    def lie(self, name: str) -> None:
        """Let the lying teller, if there is one, announce a second time that it will count a ballot.

        name: unused; every action receives a member's name.
        """
        if self.f and self.opened:
            ballot = self.chance.choice(list(self.opened))
            body = {"ballot": ballot, "commitment": self.chance.randbytes(32)}
            self.net.tell("ada", self.world.tellers[-1].seed, "teller.accept", body, ballot)

    def _install_liar(self) -> None:
        if self.f:
            duty = self.net["t3"].duty._ballots
            duty._roll = _Liar(duty.council, duty.key, duty.surroundings)
            duty._roll.chance = self.chance

    # --- checks of the final state ----------------------------------------------------------------

    def asked(self, ballot: bytes, last: int) -> set[str]:
        """Return the names of those who were members when a ballot began, and at its first or last deadline.

        last: the last deadline in ms.
        """
        state, times = self.council.ballot_box.ballots[ballot], dict[bytes, int]()
        for accept, (teller, _) in state.accepts.items():
            times[teller] = min(self.net["ada"].times[accept], times.get(teller, self.net.now))
        begins = (self.opened[ballot], sorted(times.values())[self.f])
        ends = (state.body.deadline, last)
        return {
            name
            for name, resident in self.all.items()
            if any(map(resident.here, begins)) and any(map(resident.here, ends))
        }

    def check(self, ballot: bytes) -> None:
        state = self.council.ballot_box.ballots[ballot]
        if not state.certified:
            if not state.refused():
                raise InvariantViolation("a vote has no result, and was not declined")
            return
        record = read_decision(state.certified[max(state.certified)].record)
        instance = state.instances[record["instance"]]
        roll, eligible = state.terms(instance, record["value"]).roll, self.asked(ballot, instance.deadline)
        names = {Person(name, number).key: name for name in self.all for number in range(9)}
        voter_names = {who: names[(state.whole.get(who) or member).person] for who, member in roll.items()}
        if sorted(voter_names.values()) != sorted(eligible) or record["people"] != len(eligible):
            raise InvariantViolation(f"it asked {sorted(voter_names.values())}, and not {sorted(eligible)}")
        counted = {
            voter_names[Membership(cast.voter)]: cast.choice for cast in state.counted(instance, record["value"])
        }
        voted = {name: choice for name, choice in self.votes[ballot].items() if name in eligible}
        if counted != voted:
            raise InvariantViolation(f"it counted {counted}, and not {voted}")

    def end(self) -> None:
        for computer in self.net.all.values():
            computer.on = True
        self.net.sync()
        self.net.run(_THREE_DAYS)
        self.net.sync()
        if len({computer.council.digest() for computer in self.net.all.values()}) > 1:
            raise InvariantViolation("computers differ")
        log = [self.net["ada"].program.decode_envelope(data) for data in self.net["ada"].log]
        others = log[1:]
        self.chance.shuffle(others)
        replica = build_replica(log[0], others)
        for ballot, state in self.council.ballot_box.ballots.items():
            if [proof.record for proof in replica.ballot_box.ballots[ballot].certified.values()] != [
                proof.record for proof in state.certified.values()
            ]:
                raise InvariantViolation("who heard it in another order has another result")
            if state.certified:
                assert_verifiable(self.council, log, ballot)
        if replica.digest() != self.council.digest():
            raise InvariantViolation("who heard it in another order has another council")


def simulate_evening(seed: int, acts: int = 25) -> int:
    """Simulate one evening of a council with this many actions; return the number of votes that reached a result."""
    simulation = _Evening(seed)
    for _ in range(acts):
        members = [name for name in simulation.living() if simulation.membership(name)]
        getattr(simulation, simulation.chance.choice(_ACTS))(simulation.chance.choice(members))
        simulation.net.run(simulation.chance.choice((60, 120, 600)))
    simulation.end()
    for ballot in simulation.opened:
        simulation.check(ballot)
    return sum(bool(simulation.council.ballot_box.ballots[ballot].certified) for ballot in simulation.opened)
