"""Tests: a decision of an assembly can only be changed by another assembly."""

from typing import Any

import pytest

from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.assemblies.convened_evenings import ConvenedEvening

STORY = (
    "-30 10:00 Eve writes rules",
    "-30 11:00 council adopts rules",
    "-21 18:00 Ana calls house=ordinary:rules+ money=election",
    "-1 10:00 Eve changes rules",
    "0 20:05 Ana opens house 5",
    "0 20:05 Ana opens money 5 Gil/Eve/nobody",
    "0 20:06 Ana,Ben,Cleo,Dov vote house yes",
    "0 20:06 Ana,Ben,Cleo,Dov vote money Eve",
)


def get_lapse_reason(evening: AssemblyEvening) -> str:
    """Return why the last decision has no effect, or an empty string."""
    last: dict[str, Any] = evening.council.branch.links[-1].effects[-1]
    return str(last.get("why", ""))


def elect_treasurer(evening: AssemblyEvening, name: str) -> None:
    """Let an ordinary vote elect a treasurer."""
    effect = {"kind": "elect", "office": "Treasurer", "candidates": [evening.member[name], None]}
    question = {"rule": "schulze-winning/1", "options": [name, "nobody"]}
    ballot = evening.ask("street", evening.people["Ana"], effect=effect, question=question)
    for voter in list(evening.people.values())[:5]:
        evening.cast("street", voter, ballot, [[0], [1]])  # type: ignore[arg-type]  # a ranking
    evening.run(3600)


@pytest.mark.slow
@pytest.mark.parametrize("kind", [AssemblyEvening, ConvenedEvening])
def test_only_an_assembly_changes_an_assemblys_decision(kind: type[AssemblyEvening]) -> None:
    evening, why = kind(STORY), "only an assembly can change this"
    adopted = evening.council.adopted(evening.texts["rules"][0])
    assert adopted is not None
    assert adopted.version == evening.texts["rules"][-1]
    evening.happen("4 10:00 Eve changes rules", "4 10:10 council adopts rules")
    assert get_lapse_reason(evening) == why
    assert evening.council.adopted(evening.texts["rules"][0]) == adopted

    elect_treasurer(evening, "Gil")
    assert get_lapse_reason(evening) == why
    gil = {"kind": "office", "office": "Treasurer", "members": [evening.member["Gil"]]}
    evening.agree("street", evening.people.values(), gil)
    evening.run(10)
    assert get_lapse_reason(evening) == ""  # A motion of all members can do it, so that people can resign.
    elect_treasurer(evening, "Ben")
    assert get_lapse_reason(evening) == ""
    assert evening.council.head.offices["Treasurer"] == (evening.member["Ben"],)


def test_assembly_decisions_can_be_changed_once_assemblies_are_abolished() -> None:
    """The teller is offline, so that one epoch contains both the new charter and the change."""
    evening = AssemblyEvening([*STORY, "2 10:00 T1 sleeps"])
    charter = {name: value for name, value in evening.council.charter.data().items() if name != "assembly"}
    effect = {"kind": "charter", "charter": {**charter, "rules": ["folkmoot/5"]}}
    evening.agree("street", evening.people.values(), {**effect, "replaces": evening.council.charter.digest()})
    evening.happen("4 10:00 Eve changes rules", "4 10:10 council adopts rules", "4 10:20 T1 wakes")
    evening.run(60)
    assert [one["kind"] for one in evening.council.branch.links[-1].effects] == ["charter", "adopt"]
