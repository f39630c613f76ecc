"""A federation for the test vectors of `folkmoot/7`, whose communes have one person each, and the last word."""

from typing import Any, Final, Self

from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter
from tests.support.federations.federations import (
    build_mandate,
    deliver_epochs,
    epochs_from,
    roll_bytes,
    submit_application,
)
from tests.vectors.door_cases import DOOR_RULES, HALF, MAJORITIES, DoorCases
from tests.vectors.rule_cases import ADA

__all__ = ["PARENT", "WaitingCases", "build_upward", "found_commune"]

PARENT: Final = seed("parent")


def build_upward(kind: str, **fields: Any) -> dict[str, Any]:
    """Return an effect about the federation's own parent."""
    return {"kind": kind, "parent": PARENT, **fields}


def found_commune(name: str) -> World:
    """Return a commune whose only member and whose teller have its name."""
    return World(Person(name), small_charter(name, rules=[DOOR_RULES]), (Teller(name),))


class WaitingCases(DoorCases):
    """A federation of Ada and of communes, which are named by texts. One assent suffices for everyday matters."""

    def __post_init__(self) -> None:
        super().__post_init__()
        self.communes: dict[str, World] = {}
        self.seats: dict[str, bytes] = {}

    @classmethod
    def federate(cls, *names: str, **changes: Any) -> Self:
        """Return a federation in which these communes have seats. changes: of the charter."""
        thresholds = MAJORITIES | {"adoption": ["at_least", 1, 100]}
        cases = cls.found(**{"thresholds": thresholds, "endorsement": {"threshold": HALF, "notice": 0}} | changes)
        for name in names:
            cases.carry(cases.apply_for_seat(name))
        cases.epoch()
        return cases

    def list_speakers(self) -> dict[bytes, Person]:
        """Return Ada and the delegates, as far as they have a vote, by their memberships."""
        people = {self.council.id: ADA} | {seat: Person(name) for name, seat in self.seats.items()}
        voters = self.council.head.list_voters()
        return {id: who for id, who in people.items() if id in voters and who.device() in voters[id].devices}

    def apply_for_seat(self, name: str) -> dict[str, Any]:
        """Found a commune that joins and sends a delegate, and return the effect that gives it a seat."""
        commune = self.communes[name] = found_commune(name)
        commune.move(commune.founder, {"kind": "join", "parent": self.council.id})
        commune.move(commune.founder, build_mandate(commune, self, commune.founder, device=0))
        commune.epoch()
        self.seats[name] = submit_application(self, next(iter(self.list_speakers().values())), commune)
        return {"kind": "seat", "application": self.seats[name]}

    def carry(self, effect: dict[str, Any]) -> bytes:
        """Let one after another assent to an effect until it passes, without an epoch. Return the motion's id."""
        first, *others = self.list_speakers().values()
        before = self._count_due()
        motion = self.decide(effect, first)
        for who in others:
            if self._count_due() == before:
                self.assent(who, motion)
        return motion

    def _count_due(self) -> int:
        record = self.council.compose()
        return 0 if record is None else len(record.effects)

    def refer(self, effect: dict[str, Any]) -> bytes:
        """Carry a motion whose effect has to wait, sign its epoch, and return the subject."""
        self.carry(effect)
        assert self.epoch() is not None
        subject = self.entry[{"referred": "subject", "adopt": "version", "charter": "charter"}[self.entry["kind"]]]
        assert subject in self.council.head.waiting()
        return subject

    def bring(self, name: str, kind: str, **fields: Any) -> None:
        """Let a commune decide an effect about the federation, and carry that here, without an epoch."""
        commune, seat = self.communes[name], self.seats[name]
        commune.move(commune.founder, {"kind": kind, "parent": self.council.id, **fields})
        commune.epoch()
        epochs = epochs_from(commune, self.council.head.seats[seat].number + 1)
        deliver_epochs(self, self.teller.seed, seat, [(record, signatures, None) for record, signatures, _ in epochs])

    def lose_teller(self, name: str) -> dict[str, Any]:
        """Let a commune replace its teller by signatures, and return the effect that believes this."""
        commune = self.communes[name]
        record = commune.council.compose_replacement(new_tellers(commune.council, Teller(f"new {name}")))
        signatures = [(commune.founder.device(), sign_replacement(commune.founder.device_seed(), record.digest))]
        epoch = (record.data, pack_signatures(0, signatures), roll_bytes(commune.council))
        deliver_epochs(self, self.teller.seed, self.seats[name], [epoch])
        return {"kind": "believe", "seat": self.seats[name], "epoch": record.digest}

    def ask_councils(self, subject: bytes, who: Person | None = None, breaks: str = "", **fields: Any) -> bytes:
        """Open the endorsement of a subject, by default as the teller, and return its id."""
        threshold = self.council.charter.data()["endorsement"]["threshold"]
        question = {"rule": "majority-qualified/1", "settings": {"base": "roll", "threshold": threshold}}
        body = {"epoch": self.council.head.digest, "question": question, "title": 0, "deadline": self.clock + 1000}
        body |= {"endorses": subject, **fields}
        return self.write(who or self.teller, "ballot.open", body, texts=["Yes?"], breaks=breaks)

    def tell(self, ballot: bytes, name: str, breaks: str = "") -> bytes:
        """Report a commune's standpoint, and return the operation's id."""
        body = {"ballot": ballot, "seat": self.seats[name]}
        return self.write(self.teller, "seat.tell", body, [ballot], breaks=breaks)

    def hear(self, ballot: bytes, **answers: str) -> list[bytes]:
        """Let communes answer, absorb their epochs, and return the reports. A no has a reason."""
        for name, answer in answers.items():
            self.bring(name, "instruct", ballot=ballot, split=[[1, 1, answer]], why=name if answer == "no" else "")
        self.epoch()
        return [self.tell(ballot, name) for name in answers]

    def answer(self, subject: bytes, **answers: str) -> bytes:
        """Ask the communes about a subject, and certify their answers, without an epoch. Return the ballot's id."""
        ballot = self.ask_councils(subject)
        self.count(ballot, self.hear(ballot, **answers))
        return ballot
