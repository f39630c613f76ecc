"""Test helpers for federations, councils whose members are communes. What a federation adopts is in force only once
enough of its communes have endorsed it, which means that they agree. Keys and signatures are real.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.councils.small_councils import Person, World, attachment, seed, small_charter
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    submit_application,
)
from tests.vectors.council_histories import PunctualWitness, run_tellers

__all__ = ["MORE_THAN_HALF", "TieredWorld", "found_commune", "found_federation", "found_named_commune"]

MORE_THAN_HALF: Final[dict[str, Any]] = {"threshold": ["more_than", 1, 2], "notice": 0}
WINDOW: Final = 600
"""The time that member councils have to endorse a text of their federation, in seconds."""


class TieredWorld:
    """A test council, with the councils `below` that are its members.

    seats: the ids of their memberships, in the same order.
    """

    def __init__(self, world: World, people: Sequence[Person], below: Sequence["TieredWorld"] = ()) -> None:
        self.world, self.people, self.below = world, people, below
        self.tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
        self.seats: list[bytes] = []
        for child in below:
            self.seats.append(self.seat(child))

    @property
    def id(self) -> bytes:
        return self.world.council.id

    def decide(self, effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
        """Let all people of this council agree to a change; return it as the council's tellers record it.

        effect: the change.
        needs: the operations to which it refers.
        """
        return decide(self.world, self.people, effect, *needs)

    def enact(self, effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
        """Decide a change, let all member councils endorse it if it waits, and return its last entry in a record."""
        entry = self.decide(effect, *needs)
        if entry["kind"] == "referred":
            return self.endorse(entry["subject"])
        return self.endorse(entry.get("version") or entry["charter"]) if "referred" in entry else entry

    def endorse(self, subject: bytes, answers: Mapping[int, str] | None = None) -> dict[str, Any]:
        """Ask the member councils about something that waits, count, and return the entry in the record.

        answers: by place in `below`. By default, all that are asked say yes, after asking their own member councils.
        """
        rule = self.world.council.charter.endorsement
        assert rule is not None
        return self.hear(self.ask(subject, deadline=self.world.clock + 1000 * (rule.notice + WINDOW)), answers)

    def hear(self, ballot: bytes, answers: Mapping[int, str] | None = None) -> dict[str, Any]:
        """Do as `endorse`, in a ballot that is open already."""
        asking = self.world.council.ballot_box.ballots[ballot]
        assert asking.body.endorses is not None
        if answers is None:
            answers = {place: "yes" for place, seat in enumerate(self.seats) if seat in asking.roll}
        for place, answer in answers.items():
            child = self.below[place]
            if not child.world.council.head.refers:
                self.answer(place, ballot, answer)
                continue
            relay = child.ask(asking.body.endorses, effect={"kind": "instruct", "parent": self.id, "ballot": ballot})
            child.hear(relay, dict.fromkeys(range(len(child.seats)), answer))
            self.bring(place)
            self.tells(place, ballot)
        self.world.clock = max(self.world.clock, asking.body.deadline - 1000 * WINDOW)
        self.count(ballot)
        return self.came_of(ballot)

    def seat(self, child: "TieredWorld") -> bytes:
        """Let a council join this one, with the endorsements that both need; return its seat."""
        child.enact({"kind": "join", "parent": self.id})
        application = submit_application(self.world, self.world.founder, child.world)
        assert self.enact({"kind": "seat", "application": application}, application)["kind"] == "seat"
        return application

    def build_charter_change(self, **changes: Any) -> dict[str, Any]:
        """Return the effect that replaces these fields of the charter. None leaves a field out."""
        charter = self.world.council.charter
        fields = {name: value for name, value in {**charter.data(), **changes}.items() if value is not None}
        return {"kind": "charter", "charter": fields, "replaces": charter.digest()}

    def adopt(self, proposal: bytes | None = None, **more: Any) -> tuple[bytes, bytes]:
        """Propose and adopt a text in this council, or a new version of `proposal`; return the ids of the proposal and
        the version.

        more: other fields of the decision.
        """
        replaces = None
        if proposal is None:
            proposal = version = self.world.proposal(self.people[0])
        else:
            replaces = self.world.council.head.adopted[proposal].version
            body = {"proposal": proposal, "replaces": replaces, "text": 0}
            version = self.world.say(self.people[0], "proposal.amend", body, (replaces,), texts=("Another stove.",))
        effect = {"kind": "adopt", "proposal": proposal, "version": version, "replaces": replaces, **more}
        assert self.decide(effect, version)["kind"] == "adopt"
        return proposal, version

    def question(self) -> BallotQuestion:
        rule = self.world.council.charter.endorsement
        assert rule is not None
        return build_endorsement_question(rule)

    def ask(self, subject: bytes, *, who: bytes | None = None, words: str = "", **more: Any) -> bytes:
        """Open a ballot of this council that asks its member councils to endorse an adopted version of a text; return
        the ballot's id.

        subject: the id of the version.
        who: the seed that signs it, by default the teller's.
        words: its text.
        more: other fields of the ballot.
        """
        world = self.world
        question = {"rule": "majority-qualified/1", "settings": dict(self.question().settings)}
        terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + 1000 * WINDOW}
        body = {"title": 0, **terms, "endorses": subject, **({"text": 1} if words else {}), **more}
        texts = tuple(attachment(text) for text in ("Do you endorse it?", words) if text)
        envelope = world.draft(who or world.teller.seed, "ballot.open", body, contents=texts)
        world.insert(envelope)
        run_tellers(world, self.tellers, 0, "teller.accept")
        return envelope.operation.id

    def bring(self, index: int) -> None:
        """Deliver the new signed decisions of the council `below[index]` to this one, which applies them."""
        child, applied = self.below[index].world, self.world.council.head.seats[self.seats[index]].number
        epochs = epochs_from(child, applied + 1)
        if epochs:
            deliver_epochs(self.world, seed("node", child.teller.name), self.seats[index], epochs)
        self.world.epoch()

    def tells(self, index: int, ballot: bytes) -> bytes:
        """Let a node of the council `below[index]` report to a ballot how that council votes; return the operation's
        id.
        """
        node = seed("node", self.below[index].world.teller.name)
        envelope = self.world.draft(node, "seat.tell", {"ballot": ballot, "seat": self.seats[index]}, (ballot,))
        self.world.insert(envelope)
        return envelope.operation.id

    def answer(self, place: int, ballot: bytes, answer: str, **more: Any) -> None:
        """Let the council `below[place]` decide how it votes in a ballot of this council, and let its node report that.

        more: other fields of that decision.
        """
        effect = {"kind": "instruct", "parent": self.id, "ballot": ballot, "split": [[1, 1, answer]], **more}
        self.below[place].decide(effect)
        self.bring(place)
        self.tells(place, ballot)

    def count(self, ballot: bytes) -> dict[str, Any]:
        """Let the council's tellers count a ballot and apply its result; return the decision that they certify."""
        run_tellers(self.world, self.tellers, 2 * WINDOW)
        (certified,) = self.world.council.ballot_box.ballots[ballot].certified.values()
        return read_decision(certified.record)

    def came_of(self, ballot: bytes) -> dict[str, Any]:
        """Return what the result of a counted ballot changes in this council."""
        (certified,) = self.world.council.ballot_box.ballots[ballot].certified.values()
        return self.world.council.settled[certified.operation][1]


def found_commune(name: str, people: int = 3) -> TieredWorld:
    """Found a commune with this many people, for tests. No other council is a member of it."""
    return TieredWorld(*found_test_commune(name, *(f"{name} {number}" for number in range(people))))


def found_named_commune(name: str, people: int) -> TieredWorld:
    """Found a commune as `found_commune` does, whose charter has this name too."""
    who = [Person(f"{name} {number}") for number in range(people)]
    world = World(who[0], small_charter(name, durations={"notice": 0, "discussion": 0}))
    for place in range(1, people):
        world.admit(who[place], *who[:place])
    return TieredWorld(world, who)


def found_federation(*below: TieredWorld, name: str = "The valley", **more: Any) -> TieredWorld:
    """Found a federation with these communes as members, which must endorse what it adopts. Four people founded it.

    more: other terms of its charter.
    """
    charter = {"endorsement": MORE_THAN_HALF, **more}
    return TieredWorld(found_parent(name=name, **charter), VALLEY, below)
