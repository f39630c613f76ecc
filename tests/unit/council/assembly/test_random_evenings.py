"""Tests of random assemblies with four tellers: one is dishonest, one goes offline, and two have a power cut."""

import random
from itertools import combinations
from typing import Any

import pytest

from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.voting.certificate import build_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from tests.support.assemblies.assembly_certificates import make_lookup
from tests.support.assemblies.assembly_evenings import AssemblyEvening, count_in_another_order
from tests.support.councils.operation_delivery import comparable_state
from tests.support.harness.repetitions import repetitions

PEOPLE = ("Ana", "Ben", "Cleo", "Dov", "Eve", "Finn", "Gil", "Olga")
ITEMS = {"accounts": -2 * 1440, "statutes": 19 * 60, "house": 20 * 60 + 5}
"""When the vote on each item is opened, in minutes of the last day."""
EVENING = 20 * 60


def format_event(minute: int, words: str) -> str:
    day, minutes = divmod(minute, 1440)
    return f"{day} {minutes // 60}:{minutes % 60:02} {words}"


def random_events(rng: random.Random) -> list[str]:
    """Return the events of a random evening. Half of the votes come in its last hour, some of them too late."""
    lines = ["-21 18:00 Ana calls accounts=ordinary statutes=statutes house=ordinary"]
    ends = {name: max(EVENING + 6, start + rng.randint(5, 40)) for name, start in ITEMS.items()}
    lines += [format_event(start, f"Ana opens {name} {ends[name] - start}") for name, start in ITEMS.items()]
    lines += [
        format_event(rng.randint(-5000, EVENING), f"{rng.choice(PEOPLE)} gives {rng.choice([*PEOPLE, 'nobody'])}")
        for _ in range(8)
    ]
    for _ in range(rng.randint(15, 50)):
        name = rng.choice([*ITEMS])
        late = rng.random() < 0.5
        minute = max(EVENING + rng.randint(0, 59) if late else 0, ITEMS[name] + rng.randint(1, 4))
        who, device, other = rng.choice(PEOPLE), rng.choice(["", "", "", "@old"]), rng.choice(PEOPLE)
        vote = f"votes {name} {rng.choice(['yes', 'no', 'abstain'])}"
        lines.append(format_event(minute, f"{who}{device} {vote}" + (f" for {other}" if rng.random() < 0.5 else "")))
    # The member leaves before the power cut, because an epoch needs enough tellers to record that.
    lines.append(format_event(rng.randint(-2000, EVENING - 30), f"{rng.choice(PEOPLE[1:])} leaves"))
    lines.append(format_event(rng.randint(-2000, EVENING + 30), f"{rng.choice(PEOPLE[1:])}@old gives Ben"))
    lines += ["-1 12:00 T4 lies"]
    start = rng.randint(-2000, EVENING + 30)
    lines += [format_event(start, "T3 sleeps"), format_event(start + rng.randint(10, 3000), "T3 wakes")]
    cut = EVENING + rng.randint(6, 30)  # An earlier cut would get the last opening declined.
    lines += [format_event(cut, "T1,T2 sleeps"), format_event(cut + rng.randint(1, 20), "T1,T2 wakes")]
    return lines


def count_every_value(ballot: ItemBallot) -> list[dict[str, Any]]:
    """Return the results of all lists of votes on which the tellers could have agreed in the last attempt."""
    instance = ballot.current
    attended = [close for close in instance.closes.values() if close.attended]
    results = []
    for size in (3, 4):
        for closes in combinations(attended, size):
            if len({close.teller for close in closes}) == size:
                ids = tuple(sorted(close.id for close in closes))
                value = compute_close_value(ids)
                instance.values[value] = ids
                results.append(read_decision(ballot.record(instance, value)) | {"value": b""})
    return results


@pytest.mark.slow
@pytest.mark.parametrize("first", repetitions(range(0, 105, 3), quick=1, long=0))
def test_a_dishonest_and_an_offline_teller_change_no_result(first: int) -> None:
    counted = 0
    for seed in range(first, first + 3):
        rng = random.Random(seed)
        lines = random_events(rng)
        evening = AssemblyEvening(lines, "4", seed, proxies=rng.randint(0, 3), quorum=["at_least", 1, 4])
        assert comparable_state(count_in_another_order(evening, seed)) == comparable_state(evening.council), lines
        for ballot in evening.council.ballot_box.ballots.values():
            assert isinstance(ballot, ItemBallot)
            assert ballot.final is not None, lines
            proof = build_certificate(ballot, ballot.final, make_lookup(evening), casts=True)
            assert verify_certificate(proof).refusal is None, lines
            results = count_every_value(ballot)
            assert all(result == results[0] for result in results), lines
            counted += len(results)
    assert counted
