"""A substitute or a new key continues a term, and no sequence of them gives anyone a further one."""

from collections.abc import Iterator
from contextlib import suppress
from itertools import permutations, product

import pytest

from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.epoch.record import EpochState, LapsedEffect
from folkmoot_protocol.council.federation import mandates
from folkmoot_protocol.council.operations.seats import Mandated, Recall
from tests.support.councils.small_councils import default_rules, seed
from tests.support.federations.federations import decide, found_test_commune, make_delegate

PARENT = seed("valley")


class Mill:
    """The state of a commune of three that has joined a parent, and the offers of its members."""

    def __init__(self, terms: int, rules: str = "folkmoot/9") -> None:
        limits = {"term": 100, "terms": terms, "notice": 0, "petition": ["at_least", 1, 3]}
        with default_rules(rules):
            self.world, self.people = found_test_commune("mill", mandates=limits)
        decide(self.world, self.people, {"kind": "join", "parent": PARENT})
        self.terms = terms
        self.offers = [make_delegate(who, self.world.council.id, PARENT) for who in self.people]

    def appoint(self, *who: int, device: int = 5, since: int = 0, until: int = 1000) -> str:
        """Return `mandate`, or why the decision has no effect. who: positions among the members."""
        offers = [make_delegate(self.people[one], self.world.council.id, PARENT, device) for one in who]
        entry = decide(self.world, self.people, Mandated(PARENT, offers, since, until).data())
        return entry.get("why", entry["kind"])


@pytest.mark.parametrize(
    ("rules", "result"), [("folkmoot/9", "mandate"), ("folkmoot/8", lapse_reasons.TERM_LIMIT_REACHED)]
)
def test_a_last_term_gets_a_substitute_and_a_new_key_only_under_the_newer_rules(rules, result):
    mill = Mill(1, rules)
    assert mill.appoint(0) == "mandate"
    assert mill.appoint(0, 1) == result
    assert mill.appoint(0, 1, device=6) == result


@pytest.mark.parametrize("times", [{"since": 1}, {"until": 999}, {"until": 1001}])
def test_a_millisecond_of_difference_begins_a_term(times):
    mill = Mill(1)
    assert mill.appoint(0) == "mandate"
    assert mill.appoint(0, 1, **times) == lapse_reasons.TERM_LIMIT_REACHED


def test_a_delegate_who_has_to_rest_cannot_stand_in():
    mill = Mill(1)
    assert mill.appoint(0) == mill.appoint(1) == mill.appoint(1, 2) == "mandate"
    assert mill.appoint(1, 0) == lapse_reasons.TERM_LIMIT_REACHED


def list_next_states(mill: Mill, state: EpochState) -> Iterator[EpochState]:
    """Yield the state after each possible recall, and each mandate with the present times or later ones."""
    present = state.mandates.get(PARENT)
    for person, _ in present.delegates if present else ():
        yield mandates.recall_delegate(state, 0, Recall(PARENT, person))[0]
    since = present.since if present else 0
    lists = [*permutations(mill.offers, 1), *permutations(mill.offers, 2)]
    for offers, start in product(lists, (since, 1 - since)):
        with suppress(LapsedEffect):
            yield mandates.give_mandate(state, 0, Mandated(PARENT, list(offers), start, start + 1000))[0]


def find_longest_run(mill: Mill) -> int:
    """Return for how many different periods in a row one person can be the delegate, by any decisions."""
    # Signatures do not matter here, and checking them would take most of the time.
    mill.offers = [_Proven(one.person, one.device, one.grant, one.possession) for one in mill.offers]
    todo = [(mill.world.council.head, 0)]
    seen = set()
    longest = 0
    while todo:
        state, run = todo.pop()
        longest = max(longest, run)
        before = state.mandates.get(PARENT)
        for after in list_next_states(mill, state):
            now = after.mandates.get(PARENT)
            length = 0 if now is None else 1
            if before and now and before.delegates[0] == now.delegates[0]:
                length = run + (before.since != now.since)
            rotation = after.rotations[PARENT]
            key = (now, frozenset(rotation.before.items()), rotation.spoke, length)
            if key not in seen and run <= mill.terms:
                seen.add(key)
                todo.append((after, length))
    return longest


class _Proven(mandates.Delegate, frozen=True):
    def proven(self, *_):
        return True


@pytest.mark.parametrize("terms", [1, 2])
def test_no_sequence_of_mandates_and_recalls_gives_a_further_term(terms):
    assert find_longest_run(Mill(terms)) == terms


def test_the_search_finds_a_rule_that_ignores_the_times(monkeypatch):
    continues_term = mandates._continues_term

    def ignore_times(state, effect, first):
        present = state.mandates.get(PARENT)
        return bool(present) and continues_term(state, Mandated(PARENT, [], present.since, present.until), first)

    monkeypatch.setattr(mandates, "_continues_term", ignore_times)
    assert find_longest_run(Mill(1)) > 1
