"""Random assemblies in which the chair tries what she can, and the tellers accept every vote
and make epochs at random.
"""

import random

import pytest

from folkmoot_protocol.council.assembly.assembly_file import verify_assembly
from folkmoot_protocol.council.teller_tasks.assemblies import AssemblyTasks
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from tests.support.assemblies.assembly_evenings import PEOPLE, count_in_another_order
from tests.support.assemblies.assembly_evidence import build_file
from tests.support.assemblies.convened_evenings import OFFICE, ConvenedEvening
from tests.support.councils.operation_delivery import comparable_state
from tests.support.harness.repetitions import repetitions
from tests.unit.council.assembly.test_random_evenings import EVENING, format_event

NAMES = PEOPLE.split(",")
SEATS = {"board": 3, "chair": 1}


def random_rounds(rng: random.Random) -> list[str]:
    """Return the events of an evening with a question, an open text and two elections, in twelve random votes."""
    lines = ["-30 10:00 Eve writes rules", "-22 10:00 council appoints Ana Ben Cleo Dov Eve"]
    lines += [
        "-21 18:00 Ana calls accounts=ordinary house=statutes:rules+ board=election,3,Ana,Ben chair=election,1,Cleo"
    ]
    lines += [f"-1 1{hour}:00 Gil changes rules" for hour in range(4)]
    for minute in range(EVENING + 5, EVENING + 125, 10):
        item, candidates = rng.choice(["accounts", "house", "house", "board", "board", "chair"]), rng.sample(NAMES, 3)
        terms = {"accounts": "", "house": f"as={rng.randint(1, 5)}"}.get(item)
        terms = f"{'/'.join(candidates)}/nobody seats={rng.choice([1, 1, 2, 3])}" if terms is None else terms
        lines.append(format_event(minute - 2, rng.choice(["council pauses epochs", *["council resumes epochs"] * 3])))
        if rng.random() < 0.2:
            lines.append(format_event(minute - 1, "council adopts rules"))
        lines.append(format_event(minute, f"Ana opens {item} 5 {terms}"))
        for who in rng.sample(NAMES, rng.randint(3, 8)):
            ticks = "+".join(rng.sample([*candidates, "nobody"], rng.randint(1, 3)))
            choice = ticks if item in SEATS else rng.choice(["yes", "yes", "no"])
            lines.append(format_event(minute + 1, f"{who} votes {item} {choice}"))
    return [*lines, "1 10:00 council resumes epochs"]


@pytest.mark.slow
@pytest.mark.parametrize("seed", repetitions(range(200), quick=1, long=1))
def test_no_item_is_decided_twice_or_by_a_few_who_stayed(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(AssemblyTasks, "fault", lambda *_: "")
    evening = ConvenedEvening(random_rounds(random.Random(seed)), "1", seed, quorum=["at_least", 1, 4])
    council, elected, adopted = evening.council, set(), []
    for name, openings in evening.votes.items():
        ballots = [council.ballot_box.ballots[id] for id in openings if id in council.ballot_box.ballots]
        results = [(one, effect) for one in ballots if "step" in (effect := council.settled[one.final.operation][1])]
        assert [effect["step"] for _, effect in results] == [*range(len(results))]
        records = [read_decision(ballot.final.record) for ballot, _ in results]
        assert all(4 * one["voted"] >= 3 * other["voted"] for at, one in enumerate(records) for other in records[:at])
        if name not in SEATS:
            assert sum(map(is_decision_adopted, records)) <= 1
            adopted += [ballot.adopts for ballot, effect in results if effect["kind"] == "adopt"]
            continue
        winners = []
        for (ballot, _), record in zip(results, records, strict=True):
            votes = [ballot.cast(id).choice for id in ballot.listed()]
            for option in set(record["result"]["elected"]) - {3}:
                assert 2 * sum(option in choice[0] for choice in votes) > len(votes)
                winners.append(ballot.body.question.options[option])
        assert len(set(winners)) == len(winners) <= SEATS[name]
        elected |= set(winners)
    assert elected | {"Dov", "Eve"} <= set(evening.describe_all(OFFICE).split())
    text = council.adopted(evening.texts["rules"][0])
    assert adopted == ([] if text is None else [text.version])
    assert all(doubt.kind == "later" for doubt in verify_assembly(build_file(evening)).doubts)
    assert comparable_state(count_in_another_order(evening, seed)) == comparable_state(council)
