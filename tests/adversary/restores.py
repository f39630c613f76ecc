"""Stories in which a commune with two parents restores backups, while thieves and old computers sign too.

The laws compare each parent with a diary of who signed which epoch. They share no code with the rules.
"""

from collections import Counter
from random import Random
from typing import Any, NamedTuple

from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import new_tellers
from tests.support.councils.arrival_orders import check_arrival_orders
from tests.support.councils.restored_councils import carry_all, sign_effects
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.support.federations.federations import build_mandate, submit_application
from tests.vectors.council_histories import replace_tellers
from tests.vectors.door_cases import MAJORITIES, DoorCases
from tests.vectors.rule_cases import ADA, BEN

from .logs import Log
from .stories import Outcome

MILLER = Person("mill")


class Signed(NamedTuple):
    """The diary's entry for an epoch of the commune.

    signer: None if the members signed it.
    teller, device, answer: who counts afterwards, the number of the delegate's device, and the instruction.
    """

    previous: bytes
    signer: Teller | None
    teller: Teller
    device: int
    answer: str | None = None
    resumes: bytes | None = None


class Parent(DoorCases):
    """A council of Ada, Ben and the commune, with one ballot in which every delegate votes yes.

    fresh: the commune's epochs that were carried since the last epoch here.
    devices: the delegate's device after each change.
    """

    def admit_commune(self, commune: Log) -> None:
        self.seat = submit_application(self, ADA, commune)
        self.enact({"kind": "seat", "application": self.seat})
        self.question, self.believed, self.fresh, self.devices = self.open(), None, set(), []
        self.listed = [self.cast(ADA, self.question, "abstain")]
        self.note_delegate(0)

    @property
    def at(self) -> bytes:
        return self.council.head.seats[self.seat].digest

    def note_delegate(self, device: int) -> None:
        if device not in self.devices:
            body = {"ballot": self.question, "revision": 0, "choice": "yes"}
            self.listed.append(self.say(MILLER, "ballot.cast", body, (self.question,), device=device))
        if [device] != self.devices[-1:]:
            self.devices.append(device)

    def hear(self, commune: Log) -> None:
        for id in carry_all(self, commune, self.seat):
            self.fresh |= {link.digest for link in self.council.fold.seats.carried[id].links}

    def build_resume(self) -> dict[str, Any]:
        return {"kind": "resume", "after": self.council.coming().seats[self.seat].digest}


class RestoreStory:
    """copies: the commune's logs that someone can still sign in. The members use the last."""

    def __init__(self, seed: int) -> None:
        self.random, self.told, self.broken, self.seen = Random(seed), [], [], Counter[str]()
        self.parents = [Parent.found(BEN, durations={"motion_epochs": 1000 - number}) for number in range(2)]
        commune = Log(MILLER, small_charter("mill", thresholds=MAJORITIES), (Teller("mill"),))
        joins = [{"kind": "join", "parent": parent.council.id} for parent in self.parents]
        first = sign_effects(commune, *joins, *self.build_mandates(commune, 0))
        self.diary = {first: Signed(b"", commune.teller, commune.teller, 0)}
        self.copies, self.backups = [commune], [commune.rewind(len(commune.said))]
        for parent in self.parents:
            parent.admit_commune(commune)

    def build_mandates(self, commune: Log, device: int) -> list[dict[str, Any]]:
        return [build_mandate(commune, parent, MILLER, device=device) for parent in self.parents]

    def sign(self, commune: Log, *effects: dict[str, Any], **changes: Any) -> None:
        """Sign an epoch and note it in the diary. Without effects, the members replace the teller."""
        previous = commune.council.head.digest
        entry = (
            self.diary[previous]._replace(previous=previous, signer=commune.teller, resumes=None)._replace(**changes)
        )
        if effects:
            sign_effects(commune, *effects)
        else:
            replace_tellers(commune, [MILLER], entry.teller)
        commune.tellers = (entry.teller,)
        self.diary[commune.council.head.digest] = entry
        self.told.append(f"  {commune.council.head.digest.hex()[:6]} follows {previous.hex()[:6]}")

    def act(self, step: int) -> None:
        random = self.random
        weights = {"instruct": 4, "mandate": 2, "tellers": 2, "restore": 3, "rescue": 1, "resume": 3, "disguise": 2}
        (action,) = random.choices([*weights], weights.values())
        if action in ("restore", "rescue"):
            backup = random.choice(self.backups)
            self.copies.append(backup.rewind(len(backup.said)))
            self.copies[-1].clock += 1000 * step
        is_honest = action in ("restore", "rescue") or random.random() < 0.6
        commune = self.copies[-1] if is_honest else random.choice(self.copies)
        self.told.append(f"copy {self.copies.index(commune)}: {action}")
        self.seen[f"{'members' if commune is self.copies[-1] else 'old computer'}: {action}"] += 1
        target, new = random.choice(self.parents), Teller(f"mill {step}")
        resume, present = {"kind": "resume", "after": target.at}, self.diary[target.at].teller
        match action:
            case "instruct":
                answer = random.choice(["yes", "no"])
                effect = {"kind": "instruct", "split": [[1, 1, answer]]}
                effects = [effect | {"parent": one.council.id, "ballot": one.question} for one in self.parents]
                self.sign(commune, *effects, answer=answer)
            case "mandate":
                self.sign(commune, *self.build_mandates(commune, step), device=step)
            case "tellers":
                self.sign(commune, _appoint(commune, new), teller=new)
            case "rescue":
                self.sign(commune, signer=None, teller=new)
            case "disguise" if present != commune.teller:
                self.sign(commune, resume, _appoint(commune, present), teller=present, resumes=target.at)
            case "resume" | "disguise":
                self.sign(commune, resume, resumes=target.at)
        if random.random() < 0.25:
            self.backups.append(commune.rewind(len(commune.said)))
        for parent in self.parents:
            if random.random() < 0.8:
                parent.hear(commune)
            if random.random() < 0.6:
                self.absorb(parent)

    def list_lawful(self, parent: Parent, start: bytes) -> set[bytes]:
        """Return the epochs to which a seat may go from `start`, including that one."""
        teller = self.diary[start].teller
        trusted = {id: one for id, one in self.diary.items() if one.signer == teller or id == parent.believed}
        steps = {id for id, one in trusted.items() if one.previous == start}
        if not steps & parent.fresh:
            steps |= {id for id, one in trusted.items() if one.resumes == start and one.signer == one.teller}
        return {start}.union(*(self.list_lawful(parent, step) for step in steps))

    def absorb(self, parent: Parent) -> None:
        """Let a parent sign the epoch that is due, if any, and tell its ballot."""
        lawful = self.list_lawful(parent, parent.at)
        if parent.epoch() is None:
            return
        self.told.append(f"  a parent is at {parent.at.hex()[:6]}")
        if parent.at not in lawful:
            self.broken.append(f"only its tellers move a seat: to {parent.at.hex()[:6]}")
        parent.fresh = set()
        parent.note_delegate(self.diary[parent.at].device)
        for ballot, seat in list(list_unreported_standpoints(parent.council, 0)):
            parent.listed.append(parent.write(parent.teller, "seat.tell", {"ballot": ballot, "seat": seat}, [ballot]))

    def repair(self, parent: Parent) -> None:
        """Let the members resume, and the parent believe them only if they have another teller."""
        commune = self.copies[-1]
        parent.hear(commune)
        resume = parent.build_resume()
        self.told.append("the members repair a seat")
        self.sign(commune, resume, resumes=resume["after"])
        parent.hear(commune)
        self.absorb(parent)
        if self.diary[resume["after"]].teller != commune.teller:
            parent.decide({"kind": "believe", "seat": parent.seat, "epoch": commune.council.head.digest}, ADA, BEN)
            self.absorb(parent)
            parent.believed = commune.council.head.digest
            self.absorb(parent)
        if parent.at != commune.council.head.digest:
            self.broken.append("a commune gets its seat back: the parent follows another epoch")

    def check_vote(self, parent: Parent) -> None:
        last = self.diary[parent.at]
        expected = last.answer or ("yes" if parent.devices.count(last.device) == 1 else None)
        answers = dict(read_decision(parent.count(parent.question, parent.listed))["result"]["rounds"][0]["answers"])
        counted = next((answer for answer in ("yes", "no") if answers[answer]), None)
        if counted != expected:
            self.broken.append(f"the last word counts: {counted} in place of {expected}")


def _appoint(commune: Log, teller: Teller) -> dict[str, Any]:
    return {"kind": "tellers", **new_tellers(commune.council, teller).data()}


def play_restores(seed: int) -> Outcome:
    """Play a story, at whose end the members repair both seats."""
    story = RestoreStory(seed)
    for step in range(1, story.random.randint(4, 12)):
        story.act(step)
    for parent in story.parents:
        story.repair(parent)
        story.check_vote(parent)
        story.broken += [f"any order: {what}" for what in sorted(check_arrival_orders(parent.said, parent.council))]
    return Outcome(seed, story.broken, story.seen, "\n".join(f"    {line}" for line in story.told))
