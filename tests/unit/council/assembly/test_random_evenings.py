"""Random evenings with four tellers: one lies, one sleeps, and the power fails for the other two."""

import random
from itertools import combinations
from typing import Any

import pytest

from protocol.council.assembly.item_ballot import ItemBallot
from protocol.council.voting.certificate import build_certificate, verify_certificate
from protocol.council.voting.decision_record import read_decision
from protocol.tellers.ballot_close import compute_close_value
from tests.assembly_certificates import find
from tests.assembly_evenings import Evening, count_in_another_order
from tests.operation_delivery import portrait
from tests.repetitions import repetitions

PEOPLE = ("Ana", "Ben", "Cleo", "Dov", "Eve", "Finn", "Gil", "Olga")
ITEMS = {"accounts": -2 * 1440, "statutes": 19 * 60, "house": 20 * 60 + 5}
"""When the vote on each item is opened, in minutes of the last day."""
EVENING = 20 * 60


def write(minute: int, words: str) -> str:
    day, left = divmod(minute, 1440)
    return f"{day} {left // 60}:{left % 60:02} {words}"


def invent(order: random.Random) -> list[str]:
    """Return the events of a random evening. Half of the votes come in its last hour, some of them too late."""
    lines = ["-21 18:00 Ana calls accounts=ordinary statutes=statutes house=ordinary"]
    ends = {name: max(EVENING + 6, start + order.randint(5, 40)) for name, start in ITEMS.items()}
    lines += [write(start, f"Ana opens {name} {ends[name] - start}") for name, start in ITEMS.items()]
    lines += [
        write(order.randint(-5000, EVENING), f"{order.choice(PEOPLE)} gives {order.choice([*PEOPLE, 'nobody'])}")
        for _ in range(8)
    ]
    for _ in range(order.randint(15, 50)):
        name = order.choice([*ITEMS])
        late = order.random() < 0.5
        minute = max(EVENING + order.randint(0, 59) if late else 0, ITEMS[name] + order.randint(1, 4))
        who, device, other = order.choice(PEOPLE), order.choice(["", "", "", "@old"]), order.choice(PEOPLE)
        vote = f"votes {name} {order.choice(['yes', 'no', 'abstain'])}"
        lines.append(write(minute, f"{who}{device} {vote}" + (f" for {other}" if order.random() < 0.5 else "")))
    # Before the power can fail: without enough tellers, no epoch records who has left.
    lines.append(write(order.randint(-2000, EVENING - 30), f"{order.choice(PEOPLE[1:])} leaves"))
    lines.append(write(order.randint(-2000, EVENING + 30), f"{order.choice(PEOPLE[1:])}@old gives Ben"))
    lines += ["-1 12:00 T4 lies"]
    start = order.randint(-2000, EVENING + 30)
    lines += [write(start, "T3 sleeps"), write(start + order.randint(10, 3000), "T3 wakes")]
    cut = EVENING + order.randint(6, 30)  # after the last opening, which would be declined otherwise
    lines += [write(cut, "T1,T2 sleeps"), write(cut + order.randint(1, 20), "T1,T2 wakes")]
    return lines


def count_every_value(ballot: ItemBallot) -> list[dict[str, Any]]:
    """Return the results of all lists of votes on which the tellers could have agreed in the last attempt."""
    instance = ballot.current
    attended = [close for close in instance.closes.values() if close.attended]
    found = []
    for size in (3, 4):
        for closes in combinations(attended, size):
            if len({close.teller for close in closes}) == size:
                ids = tuple(sorted(close.id for close in closes))
                value = compute_close_value(ids)
                instance.values[value] = ids
                found.append(read_decision(ballot.record(instance, value)) | {"value": b""})
    return found


@pytest.mark.parametrize("first", repetitions(range(0, 105, 3), quick=1, long=2))
def test_a_liar_and_a_sleeper_change_no_result(first: int) -> None:
    counted = 0
    for seed in range(first, first + 3):
        order = random.Random(seed)
        lines = invent(order)
        evening = Evening(lines, "4", seed, proxies=order.randint(0, 3), quorum=["at_least", 1, 4])
        assert portrait(count_in_another_order(evening, seed)) == portrait(evening.council), lines
        for ballot in evening.council.box.ballots.values():
            assert isinstance(ballot, ItemBallot)
            assert ballot.final is not None, lines
            proof = build_certificate(ballot, ballot.final, find(evening), casts=True)
            assert verify_certificate(proof).refusal is None, lines
            results = count_every_value(ballot)
            assert all(result == results[0] for result in results), lines
            counted += len(results)
    assert counted
