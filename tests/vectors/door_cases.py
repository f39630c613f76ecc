"""A council for the test vectors of `folkmoot/7`, with short ways to vote and to read an epoch."""

from typing import Any, Final, Self

from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from tests.support.assemblies.assembly_evenings import SHARED_RULES
from tests.support.councils.small_councils import Person, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases
from tests.vectors.share_rules import build_shares

__all__ = ["DOOR_RULES", "FAY", "HALF", "MAJORITIES", "SIX", "DoorCases", "found_with_four_voters"]

DOOR_RULES: Final = "folkmoot/7"
FAY: Final = Person("Fay")
SIX: Final = (ADA, BEN, CYD, DAN, EVA, FAY)
HALF: Final = ["more_than", 1, 2]
MAJORITIES: Final = dict.fromkeys(("admission", "adoption", "charter", "erasure", "rekey", "removal", "tellers"), HALF)


class DoorCases(RuleCases):
    """A council whose tellers never list who joined or left, so that only the door knows today's members."""

    @classmethod
    def found(cls, *others: Person, **changes: Any) -> Self:
        """Return a council of Ada and others, in which more than half decide everything. changes: of the charter."""
        terms = {
            "rules": [DOOR_RULES],
            "thresholds": MAJORITIES,
            "ballots": {"quorum": ["at_least", 1, 100]},
            "durations": {"motion_epochs": 1000},
        }
        cases = cls(charter=small_charter(**terms | changes))
        for who in others:
            cases.decide(cases.apply(who), ADA)
        cases.epoch()
        return cases

    @property
    def entry(self) -> dict[str, Any]:
        """The last effect in the record of the latest epoch."""
        return self.council.branch.links[-1].effects[-1]

    def apply(self, who: Person) -> dict[str, Any]:
        """Let a person ask to join, and return the effect that admits her."""
        return {"kind": "admit", "request": self.request(self.invite(ADA), who)}

    def carry(self, effect: dict[str, Any]) -> bytes:
        """Let just over half of the members assent to an effect, without an epoch. Return the motion's id."""
        people = [who for who in SIX if who.key in self.council.head.persons()]
        return self.decide(effect, *people[: len(self.council.head.members) // 2 + 1])

    def enact(self, effect: dict[str, Any]) -> None:
        """Carry a motion and sign its epoch, to prepare a case."""
        self.carry(effect)
        assert self.epoch() is not None
        assert self.entry["kind"] == effect["kind"], self.entry

    def vote(self, ballot: bytes, *choices: Any) -> None:
        """Let the people of `SIX` cast these choices, or nothing for None, and certify the result after all else."""
        votes = [(who, choice) for who, choice in zip(SIX, choices, strict=False) if choice is not None]
        heads = self.council.heads()
        self.count(ballot, [self.cast(who, ballot, choice, heads) for who, choice in votes])

    def count_accepted(self, ballot: bytes, casts: list[bytes], acceptances: list[bytes]) -> None:
        """Certify a ballot after all else, without accepting it again. acceptances: one of each teller."""
        self.count(ballot, casts, deps=[*acceptances, *self.council.heads()])

    def describe(self, what: str) -> dict[str, Any]:
        """Return the test vector. what: its subject."""
        return self.vector(f"{what}, under `{DOOR_RULES}`. `shows` names the rule on which a step depends.")


def found_with_four_voters(rules: str = DOOR_RULES) -> DoorCases:
    """Return a council of `SIX`, of whom the first two have no vote."""
    world = DoorCases.found(*SIX[1:], rules=[rules, ASSEMBLY_RULES, SHARES_RULES], assembly=SHARED_RULES, shares=1)
    world.enact(build_shares(world, (SIX[0], 0), (SIX[1], 0)))
    return world
