"""Build the test vectors of an assembly's vote whose last close does not attend (10.2)."""

from typing import Any, Final

from folkmoot.features.assembly.queries import build_terms
from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.support.assemblies.assembly_evenings import RULES
from tests.vectors.door_cases import DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, FOUR_TELLERS, AgreementMessages

__all__ = ["lapses_older_vector", "lapses_three_tellers_vector", "lapses_unextended_vector", "lapses_vector"]

_RULES: Final = ["folkmoot/9", ASSEMBLY_RULES]
_HOUR: Final = 3_600_000


class _Evening(DoorCases):
    """A council of three, with an assembly of one item. Ada and Ben say yes in each vote."""

    def convene(self) -> None:
        self.begins = self.clock + 1000 * self.council.charter.assembly.notice + _HOUR
        body = {"epoch": self.council.head.digest, "begins": self.begins, "chairs": [self.council.id], "titles": [0]}
        self.call = self.write(ADA, "assembly.convene", body | {"items": [{"how": "ordinary"}]}, texts=["A stove?"])
        self.noticed = sorted(
            self.write(one, "teller.noticed", {"call": self.call}, [self.call]) for one in self.tellers
        )

    def open_item(self) -> bytes:
        council = self.council
        body = {"epoch": council.head.digest, "title": 0, "call": self.call, "item": 0, "noticed": self.noticed}
        body |= {
            "deadline": self.begins + _HOUR,
            **build_terms(council, council.assemblies[self.call].agenda[0], [], 1, ""),
        }
        return self.write(ADA, "assembly.open", body, [self.call, *self.noticed], texts=["A stove?"])

    def end(self, ballot: bytes, attendance: list[bool], outcome: str, shows: str) -> AgreementMessages:
        """Close one instance for each entry of `attendance`, and certify the last. Return the first agreement."""
        casts = [self.cast(who, ballot, "yes") for who in (ADA, BEN)]
        agreements: list[AgreementMessages] = []
        for instance, attended in enumerate(attendance):
            named = agreements[-1].precommits if agreements else []
            closes = [
                self.close(one, ballot, casts, [self.accept(one, ballot), *named], instance=instance, attended=attended)
                for one in self.tellers
            ]
            agreements.append(self.agree(ballot, closes, instance))
        last = agreements[-1]
        assert read_decision(last.record)["outcome"] == outcome, shows
        self.show(shows, self.certify(ballot, last.record, last.precommits, instance=len(attendance) - 1))
        assert self.epoch() is not None
        return agreements[0]


def lapses_vector() -> dict[str, Any]:
    """Return the vector of a sole teller that attends neither an assembly's vote nor an ordinary one."""
    cases = _Evening.found(BEN, CYD, rules=_RULES, assembly=RULES)
    cases.convene()
    first = cases.end(cases.open_item(), [False, False], "lapsed", "10.2: a sole teller's vote at an assembly lapses")
    cases.show("10.2: an assembly's vote is first extended", first.precommits[0])
    cases.end(
        cases.open_item(),
        [False, True],
        "decided",
        "10.2: the repetition of a lapsed vote counts if its last close attends",
    )
    cases.end(cases.open(), [False, False], "decided", "10.2: an ordinary vote is counted although no close attends")
    return cases.vector("A sole teller that does not attend (10.2), under `folkmoot/9`.")


def lapses_unextended_vector() -> dict[str, Any]:
    """Return the vector of an assembly whose charter allows no extensions."""
    cases = _Evening.found(BEN, CYD, rules=_RULES, assembly=RULES, durations={"extensions": 0})
    cases.convene()
    cases.end(cases.open_item(), [False], "lapsed", "10.2: an assembly's vote lapses at once without extensions")
    return cases.vector("A sole teller that does not attend, and cannot extend (10.2), under `folkmoot/9`.")


def lapses_three_tellers_vector() -> dict[str, Any]:
    """Return the vector of an assembly with three tellers, for which f is 0 too."""
    cases = _Evening.found(BEN, CYD, rules=_RULES, assembly=RULES)
    cases.replace_tellers("3-absence", FOUR_TELLERS[:3], ADA, BEN)
    cases.convene()
    cases.end(cases.open_item(), [False, False], "decided", "10.2: an assembly's vote of three tellers is counted")
    return cases.vector("Three tellers that do not attend an assembly's vote (10.2), under `folkmoot/9`.")


def lapses_older_vector() -> dict[str, Any]:
    """Return the vector of an assembly during which the council moves from `folkmoot/8` to `folkmoot/9`."""
    cases = _Evening.found(BEN, CYD, rules=["folkmoot/8", ASSEMBLY_RULES], assembly=RULES)
    cases.convene()
    older = cases.open_item()
    cases.enact(cases.amend(rules=_RULES))
    cases.end(
        cases.open_item(), [False, False], "lapsed", "A.8: a vote lapses although its call is from before the change"
    )
    cases.end(older, [False, False], "decided", "A.8: an assembly's vote from before the change is counted")
    return cases.vector("A sole teller that does not attend (10.2, A.8), across a change to `folkmoot/9`.")
