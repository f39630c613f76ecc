"""Tests: the search for twin entries follows the specification in any graph, and no graph makes it quadratic."""

import pickle
import sys
from collections import defaultdict
from random import Random

import pytest

from folkmoot.features.accounts.doubled_entries_queries import map_doubled_entries
from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.log import past_index
from folkmoot_protocol.log.operation import Draft
from folkmoot_protocol.log.past_index import PastIndex, RowSet
from tests.support.councils.account_entries import account, lines_of
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    DEBT,
    FLAT,
    FUND,
    OLDER_RULES,
    TWIN_RULES,
    found_council,
    record,
)


class Graph:
    """Ben's entries, which differ only in their times and deps. They are not in the log yet."""

    def __init__(self, rules=TWIN_RULES):
        self.world = found_council(rules)
        (self.root,) = self.world.council.heads()
        self.operations = {}
        self._depths = {self.root: self.world.council.draft(()).depth - 1}
        self._body = {"day": "2027-03-01", "unit": "EUR", "lines": lines_of(self.world, *DEBT)}
        self._key = BEN.device()

    def add(self, time, *deps, kind="book.entry"):
        depth = 1 + max(self._depths[dep] for dep in deps)
        body = self._body if kind == "book.entry" else {}
        draft = Draft(self.world.council.id, self._key, depth, tuple(sorted(set(deps))), time, kind, body, ())
        operation = draft.signed(BEN.device_seed()).operation
        self.operations[operation.id] = operation
        self._depths[operation.id] = depth
        return operation.id

    def add_chain(self, times, last):
        for time in times:
            last = self.add(time, last)
        return last

    def add_branch(self, number):
        return self.add(number, self.root, kind="org.example.filler")

    def insert(self):
        assert insert_simple_operations(self.world.council, self.operations.values()) == len(self.operations)

    def count_debts(self):
        return self.world.council.book.balances("EUR")[account(self.world, BEN)] // -40


def repeat_far_apart(graph, size):
    graph.add_chain([*range(size // 2)] * 2, graph.root)
    return size


def copy_far_apart(graph, size):
    graph.add_chain(range(size // 2), graph.root)
    graph.add_chain(reversed(range(size // 2)), graph.root)
    return size // 2


def repeat_one(graph, size):
    graph.add_chain([0] * size, graph.root)
    return size


def copy_one(graph, size):
    for number in range(size):
        graph.add(0, graph.add_branch(number))
    return 1


def copy_one_at_the_end(graph, size):
    graph.add(0, graph.root)
    last = graph.add_chain(range(1, size // 2), graph.root)
    for number in range(size // 2):
        graph.add(0, last, graph.add_branch(number))
    return size // 2


def weave_pairs(graph, size):
    """Each entry builds on two earlier ones at random, so that hardly any two have the same past."""
    random = Random(size)
    ids = [graph.root]
    for time in [*range(size // 2)] * 2:
        ids.append(graph.add(time, *random.choices(ids[-50:], k=2)))


SHAPES = [repeat_far_apart, copy_far_apart, repeat_one, copy_one, copy_one_at_the_end, weave_pairs]


def count_calls(work):
    calls = 0

    def note_call(*_):
        nonlocal calls
        calls += 1

    sys.setprofile(note_call)
    try:
        work()
    finally:
        sys.setprofile(None)
    return calls


@pytest.mark.parametrize("rules", [OLDER_RULES, TWIN_RULES])
@pytest.mark.parametrize("shape", SHAPES)
def test_four_times_the_entries_take_about_four_times_the_work(shape, rules):
    def measure(size):
        graph = Graph(rules)
        debts = shape(graph, size)
        graph.insert()
        calls = count_calls(lambda: map_doubled_entries(graph.world.council))
        assert debts in (None, graph.count_debts() - len(map_doubled_entries(graph.world.council)))
        return calls

    assert measure(400) < 5 * measure(100)


def test_questions_about_20000_rows_read_each_row_a_few_times():
    index = PastIndex()
    reads = []

    def list_deps(row):
        reads.append(row)
        return [row - 1]

    for row in range(10_000):
        some = RowSet()
        some.toggle(row)
        assert index.meets(row + 10_000, some, list_deps)
    assert len(reads) < 4 * 20_000
    assert len(pickle.dumps(index)) < 200


def test_a_row_that_is_used_again_gets_a_new_past():
    index = PastIndex()
    some = RowSet()
    some.toggle(1)
    assert index.meets(2, some, [[], [0], [1]].__getitem__)
    index.cut(2)
    assert not index.meets(2, some, [[], [0], [0]].__getitem__)


def list_standing_by_definition(graph):
    pasts = {graph.root: set()}
    numbers = {}
    twins = defaultdict(list)
    for id, operation in graph.operations.items():
        pasts[id] = set(operation.deps).union(*map(pasts.get, operation.deps))
        alike = [other for other in pasts[id] - {graph.root} if graph.operations[other].time == operation.time]
        numbers[id] = max((numbers[other] + 1 for other in alike), default=0)
        twins[operation.time, numbers[id]].append((operation.depth, id))
    return [id for _, id in sorted(map(min, twins.values()))]


@pytest.mark.parametrize("seed", range(6))
def test_the_twins_in_a_random_graph_are_those_of_the_specification(seed, monkeypatch):
    monkeypatch.setattr(past_index, "_BLOCK_ROWS", 8)
    random = Random(seed)
    graph = Graph()
    ids = [graph.root]
    for _ in range(80):
        ids.append(graph.add(random.randrange(2 + seed), *random.choices(ids[-12:], k=random.randint(1, 2))))
    graph.insert()
    standing = [entry.id for entry in graph.world.council.book.entries()]
    assert standing == list_standing_by_definition(graph)
    assert len(standing) < len(graph.operations)


def test_the_next_entry_costs_no_more_after_many_twins():
    def measure(size):
        graph = Graph()
        copy_far_apart(graph, size)
        graph.insert()
        graph.count_debts()
        graph.operations.clear()
        graph.add(size, graph.root)
        graph.insert()
        return count_calls(graph.count_debts)

    assert measure(200) < 2 * measure(4)


def test_four_times_the_reversals_by_a_member_take_about_four_times_the_work():
    def measure(size):
        world = found_council()
        charge = record(world, ADA, (FLAT, -5), (FUND, 5))
        for _ in range(size):
            record(world, BEN, (FLAT, 5), (FUND, -5), on=charge)
        return count_calls(lambda: world.council.book.balances("EUR"))

    assert measure(80) < 5 * measure(20)
