"""Divide shifts fairly among people, by minimum-cost flow in whole numbers, so that every node gets the same result.

The cost of a division is a sum of squares. For each person, and for each type of task and all types together, it adds
the square of their shifts (including the past surplus) divided by their share. Of the divisions with the lowest cost,
the one with the fewest shifts against people's wishes is best. Shifts flow from their groups through one node for each
person and type to the people. A division is optimal if no cycle of changes has a negative cost, so a given division can
be checked without computing one.

If some shifts are longer than others, finding the lowest cost would take too long. A division is then good if it can be
improved neither by such a cycle among shifts of one length, nor by two people who exchange a longer shift for a shorter
one.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations
from math import lcm
from typing import Final, NamedTuple

__all__ = ["ALL_KINDS_INDEX", "SHIFT_UNIT", "RotaWorker", "ShiftDivision", "ShiftGroup", "divide_shifts"]

SHIFT_UNIT: Final = 60
"""The amount of work in one shift, if all shifts are equally long. Past work is counted in the same unit, which is a
sixtieth of a shift.
"""
ALL_KINDS_INDEX: Final = 4
"""The index that stands for all four types of tasks together, after those of the types."""


class RotaWorker(NamedTuple):
    """A person who can be given shifts.

    part: the person's share of the work, relative to the shares of the others.
    before: the work that they have done beyond their share so far: one number for each of the four types of task, then
        the total. `SHIFT_UNIT` stands for one shift.
    """

    part: int
    before: tuple[int, ...] = (0, 0, 0, 0, 0)


@dataclass(frozen=True, slots=True)
class ShiftGroup:
    """A group of shifts that are of one type and that the same people can do.

    sort: the index of the type, such as `heavy`, in `TASK_TYPES`.
    count: the number of shifts.
    each: the most shifts that one person can have, since no one can be in two places at once.
    able: the indices of the people who can do them.
    unwilling: the people in `able` who would rather not.
    long: the length of one shift, relative to those of other groups.
    """

    sort: int
    count: int
    each: int
    able: tuple[int, ...]
    unwilling: frozenset[int] = frozenset()
    long: int = SHIFT_UNIT


class ShiftDivision:
    """A division of shifts among people, with methods that make it fairer.

    doers: the people.
    works: the shifts, in groups.
    given: for each group, the index of a person -> how many of its shifts they have.
    """

    def __init__(
        self, doers: Sequence[RotaWorker], works: Sequence[ShiftGroup], given: Sequence[dict[int, int]]
    ) -> None:
        self.given = [{person: count for person, count in counts.items() if count} for counts in given]
        self._groups = works
        self._loads = [list(doer.before) for doer in doers]
        for group, counts in zip(works, self.given, strict=True):
            for person, count in counts.items():
                self._loads[person][group.sort] += group.long * count
                self._loads[person][ALL_KINDS_INDEX] += group.long * count
        self._lengths = sorted({group.long for group in works}, reverse=True)
        # These weights make an even division count for more than all preferences together.
        scale = 1 + sum(group.count for group in works)
        common_multiple = lcm(*(doer.part for doer in doers))
        self._weight = [scale * (common_multiple // doer.part) for doer in doers]

    def _compute_cost_change(self, person: int, type_index: int, extra_work: int) -> int:
        """Return the change in the unfairness score (the cost) if a person does more or less work of one type.

        person: the person's index.
        type_index: the type of task, or `ALL_KINDS_INDEX` for the total.
        extra_work: the additional work, in the unit of `ShiftGroup.long`; negative for less.
        """
        return extra_work * (2 * self._loads[person][type_index] + extra_work) * self._weight[person]

    def fill(self) -> None:
        """Assign each unassigned shift to the available person who keeps the workload most even.

        Long shifts are assigned first. Among shifts of equal length, those that few people can do come first.
        """
        order = sorted(
            range(len(self._groups)),
            key=lambda number: (-self._groups[number].long, len(self._groups[number].able), number),
        )
        for number in order:
            group = self._groups[number]
            counts = self.given[number]
            for _ in range(group.count - sum(counts.values())):
                free = [person for person in group.able if counts.get(person, 0) < group.each]
                if not free:
                    break
                self._change_count(number, min(free, key=lambda person: (self._compute_cost(group, person), person)), 1)

    def _compute_cost(self, group: ShiftGroup, person: int) -> int:
        cost = self._compute_cost_change(person, group.sort, group.long) + self._compute_cost_change(
            person, ALL_KINDS_INDEX, group.long
        )
        return cost + (person in group.unwilling)

    def _change_count(self, number: int, person: int, count: int) -> None:
        counts = self.given[number]
        load = self._loads[person]
        group = self._groups[number]
        counts[person] = counts.get(person, 0) + count
        load[group.sort] += group.long * count
        load[ALL_KINDS_INDEX] += group.long * count

    def improve(self) -> bool:
        """Move shifts between people to spread the work more fairly. Return whether anything changed.

        If all shifts are equally long, False means that no division is better.
        """
        return any(self._apply_cycles(length) for length in self._lengths) or self._exchange_lengths()

    def _apply_cycles(self, length: int) -> bool:
        """Even out the workload by passing shifts on, such as one from Ana to Ben and another from Ben to Cleo.

        Such moves are cycles with a negative cost in the graph from `_list_arcs`. Return whether there were any.

        length: only shifts of this length are moved.
        """
        arcs, size = self._list_arcs(length)
        distances = [0] * size
        predecessors = [-1] * size
        while True:
            changed = False
            for start, end, cost in arcs:
                if distances[start] + cost < distances[end]:
                    distances[end] = distances[start] + cost
                    predecessors[end] = start
                    changed = True
            if not changed:
                return False
            cycles = _find_cycles(predecessors)
            for cycle in cycles:
                self._apply_cycle(cycle)
            if cycles:
                return True

    def _get_node(self, person: int, type_index: int) -> int:
        return len(self._groups) + (ALL_KINDS_INDEX + 1) * person + type_index

    def _list_arcs(self, length: int) -> tuple[list[tuple[int, int, int]], int]:
        """Build the graph of possible moves of one shift of this length between people. Return `(arcs, node count)`.

        Each arc is `(start, end, cost)`. Its cost is the change in the unfairness score, or in the number of shifts
        that people would rather not do. Moving shifts along a cycle with a negative total cost improves the division.

        The nodes are, in order: one for each `ShiftGroup` (interchangeable shifts); for each person, one per type of
        task and one for the total; and one that connects all people.
        """
        hub = self._get_node(len(self._loads), 0)
        own = [[False] * (ALL_KINDS_INDEX + 1) for _ in self._loads]
        gives = []
        sums = []
        ends = []
        begins = []
        parts = []
        takes = []
        for number, (group, counts) in enumerate(zip(self._groups, self.given, strict=True)):
            for person in group.able if counts and group.long == length else ():
                node = self._get_node(person, group.sort)
                penalty = int(person in group.unwilling)
                count = counts.get(person, 0)
                if count < group.each:
                    gives.append((number, node, penalty))
                if count:
                    takes.append((node, number, -penalty))
                    own[person][group.sort] = own[person][ALL_KINDS_INDEX] = True
        for person, has_type in enumerate(own):
            total_node = self._get_node(person, ALL_KINDS_INDEX)
            for kind in range(ALL_KINDS_INDEX):
                node = self._get_node(person, kind)
                sums.append((node, total_node, self._compute_cost_change(person, kind, length)))
                if has_type[kind]:
                    parts.append((total_node, node, self._compute_cost_change(person, kind, -length)))
            ends.append((total_node, hub, self._compute_cost_change(person, ALL_KINDS_INDEX, length)))
            if has_type[ALL_KINDS_INDEX]:
                begins.append((hub, total_node, self._compute_cost_change(person, ALL_KINDS_INDEX, -length)))
        return [*gives, *sums, *ends, *begins, *parts, *takes], hub + 1

    def _apply_cycle(self, cycle: list[int]) -> None:
        group_count = len(self._groups)
        for start, end in zip(cycle, [*cycle[1:], cycle[0]], strict=True):
            if start < group_count:
                self._change_count(start, (end - group_count) // (ALL_KINDS_INDEX + 1), 1)
            elif end < group_count:
                self._change_count(end, (start - group_count) // (ALL_KINDS_INDEX + 1), -1)

    def _exchange_lengths(self) -> bool:
        """Swap longer shifts for shorter ones between pairs of people, as long as that evens out the workload.

        Return whether any were swapped.
        """
        kinds = sorted({(group.sort, group.long) for group in self._groups})
        changed = False
        for first, second in combinations(kinds, 2):
            while first[1] != second[1] and self._exchange_one(first, second):
                changed = True
        return changed

    def _exchange_one(self, first: tuple[int, int], second: tuple[int, int]) -> bool:
        """Swap one pair of shifts between two people if that evens out the workload. Return whether it did.

        first, second: `(type of task, length)` of each of the two shifts.
        """
        first_holders = self._list_holders(*first)
        second_holders = self._list_holders(*second)
        first_costs = sorted((self._compute_exchange_cost(person, first, second), person) for person in first_holders)
        second_costs = sorted((self._compute_exchange_cost(person, second, first), person) for person in second_holders)
        for cost, person in first_costs:
            for partner_cost, partner in second_costs:
                if cost + partner_cost >= 0:
                    break
                gives = next((number for number in first_holders[person] if self._can_take_more(number, partner)), None)
                gets = next((number for number in second_holders[partner] if self._can_take_more(number, person)), None)
                if person != partner and gives is not None and gets is not None:
                    for number, giver, taker in ((gives, person, partner), (gets, partner, person)):
                        self._change_count(number, giver, -1)
                        self._change_count(number, taker, 1)
                    return True
        return False

    def _list_holders(self, type_index: int, length: int) -> dict[int, list[int]]:
        """Return who has shifts of this type of task and this length, as a person's index -> indices of groups.

        These are the groups of interchangeable shifts (`ShiftGroup`) of which the person has at least one.
        """
        holders: dict[int, list[int]] = {}
        for number, (group, counts) in enumerate(zip(self._groups, self.given, strict=True)):
            for person, count in counts.items() if (group.sort, group.long) == (type_index, length) else ():
                if count:
                    holders.setdefault(person, []).append(number)
        return holders

    def _compute_exchange_cost(self, person: int, gives: tuple[int, int], gets: tuple[int, int]) -> int:
        """Return the change in the unfairness score (the cost) if a person gives up one shift and gets another.

        person: the person's index.
        gives, gets: `(type of task, length)` of each shift.
        """
        old_type, old_length = gives
        new_type, new_length = gets
        total = self._compute_cost_change(person, ALL_KINDS_INDEX, new_length - old_length)
        if old_type == new_type:
            return total + self._compute_cost_change(person, old_type, new_length - old_length)
        return (
            total
            + self._compute_cost_change(person, old_type, -old_length)
            + self._compute_cost_change(person, new_type, new_length)
        )

    def _can_take_more(self, group_index: int, person_index: int) -> bool:
        """Return whether a person can do the shifts of a `ShiftGroup`, and has fewer than its limit per person."""
        group = self._groups[group_index]
        return person_index in group.able and self.given[group_index].get(person_index, 0) < group.each


def _find_cycles(predecessors: list[int]) -> list[list[int]]:
    """Return the cycles in a graph in which each node has one predecessor at most.

    predecessors: one for each node, -1 for none.
    """
    cycles = []
    seen = [-1] * len(predecessors)
    for start in range(len(predecessors)):
        path = []
        node = start
        while node >= 0 and seen[node] < 0:
            seen[node] = start
            path.append(node)
            node = predecessors[node]
        if node >= 0 and seen[node] == start:
            cycles.append(path[path.index(node) :][::-1])
    return cycles


def divide_shifts(doers: Sequence[RotaWorker], works: Sequence[ShiftGroup]) -> ShiftDivision:
    """Assign shifts so that each person's workload is as close as possible to their share. Wishes break ties.

    Shifts that no one can do are left over. If shifts differ in length, the result may not be optimal.

    doers: the people.
    works: the shifts, in groups.
    """
    division = ShiftDivision(doers, works, [{} for _ in works])
    division.fill()
    while division.improve():
        pass
    return division
