"""Divide shifts fairly among people, by minimum-cost flow in whole numbers, so that every node gets the same result.

The cost of a division is a sum of squares. For each person, and for each type of task and all types together, it adds
the square of her shifts (including her past surplus) divided by her share. Of the divisions with the lowest cost, the
one with the fewest shifts against people's wishes is best. Shifts flow from their groups through one node for each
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

    part: her share of the work, relative to the shares of the others.
    before: the work that she has done beyond her share so far: one number for each of the four types of task, then the
        total. `SHIFT_UNIT` stands for one shift.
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
    given: for each group, the index of a person -> how many of its shifts she has.
    """

    def __init__(
        self, doers: Sequence[RotaWorker], works: Sequence[ShiftGroup], given: Sequence[dict[int, int]]
    ) -> None:
        self.given = [{who: count for who, count in some.items() if count} for some in given]
        self._works = works
        self._has = [list(doer.before) for doer in doers]
        for work, some in zip(works, self.given, strict=True):
            for who, count in some.items():
                self._has[who][work.sort] += work.long * count
                self._has[who][ALL_KINDS_INDEX] += work.long * count
        self._lengths = sorted({work.long for work in works}, reverse=True)
        # Even shares matter more than all wishes together.
        wishes = 1 + sum(work.count for work in works)
        whole = lcm(*(doer.part for doer in doers))
        self._weight = [wishes * (whole // doer.part) for doer in doers]

    def _compute_cost_change(self, person: int, type_index: int, extra_work: int) -> int:
        """Return the change in the unfairness score (the cost) if a person does more or less work of one type.

        person: her index.
        type_index: the type of task, or `ALL_KINDS_INDEX` for her total.
        extra_work: the additional work, in the unit of `ShiftGroup.long`; negative for less.
        """
        return extra_work * (2 * self._has[person][type_index] + extra_work) * self._weight[person]

    def fill(self) -> None:
        """Assign each unassigned shift to the available person who keeps the workload most even.

        Long shifts are assigned first. Among shifts of equal length, those that few people can do come first.
        """
        order = sorted(
            range(len(self._works)),
            key=lambda number: (-self._works[number].long, len(self._works[number].able), number),
        )
        for number in order:
            work, some = self._works[number], self.given[number]
            for _ in range(work.count - sum(some.values())):
                free = [who for who in work.able if some.get(who, 0) < work.each]
                if not free:
                    break
                self._change_count(number, min(free, key=lambda who: (self._compute_price(work, who), who)), 1)

    def _compute_price(self, work: ShiftGroup, who: int) -> int:
        steps = self._compute_cost_change(who, work.sort, work.long) + self._compute_cost_change(
            who, ALL_KINDS_INDEX, work.long
        )
        return steps + (who in work.unwilling)

    def _change_count(self, number: int, who: int, count: int) -> None:
        some, has, work = self.given[number], self._has[who], self._works[number]
        some[who] = some.get(who, 0) + count
        has[work.sort] += work.long * count
        has[ALL_KINDS_INDEX] += work.long * count

    def improve(self) -> bool:
        """Move shifts between people to spread the work more fairly. Return whether anything changed.

        If all shifts are equally long, False means that no division is better.
        """
        return any(self._apply_cycles(long) for long in self._lengths) or self._exchange_lengths()

    def _apply_cycles(self, long: int) -> bool:
        """Even out the workload by passing shifts on, such as one from Ana to Ben and another from Ben to Cleo.

        Such moves are cycles with a negative cost in the graph from `_list_arcs`. Return whether there were any.

        long: only shifts of this length are moved.
        """
        arcs, size = self._list_arcs(long)
        best, came = [0] * size, [-1] * size
        while True:
            changed = False
            for start, end, price in arcs:
                if best[start] + price < best[end]:
                    best[end], came[end], changed = best[start] + price, start, True
            if not changed:
                return False
            circles = _find_cycles(came)
            for circle in circles:
                self._apply_cycle(circle)
            if circles:
                return True

    def _get_node(self, who: int, sort: int) -> int:
        return len(self._works) + (ALL_KINDS_INDEX + 1) * who + sort

    def _list_arcs(self, length: int) -> tuple[list[tuple[int, int, int]], int]:
        """Build the graph of possible moves of one shift of this length between people. Return `(arcs, node count)`.

        Each arc is `(start, end, cost)`. Its cost is the change in the unfairness score, or in the number of shifts
        that people would rather not do. Moving shifts along a cycle with a negative total cost improves the division.

        The nodes are, in order: one for each `ShiftGroup` (interchangeable shifts); for each person, one per type of
        task and one for her total; and one that connects all people.
        """
        meet, own = self._get_node(len(self._has), 0), [[False] * (ALL_KINDS_INDEX + 1) for _ in self._has]
        gives, sums, ends, begins, parts, takes = [], [], [], [], [], []
        for number, (work, some) in enumerate(zip(self._works, self.given, strict=True)):
            for who in work.able if some and work.long == length else ():
                place, wish, has = self._get_node(who, work.sort), int(who in work.unwilling), some.get(who, 0)
                if has < work.each:
                    gives.append((number, place, wish))
                if has:
                    takes.append((place, number, -wish))
                    own[who][work.sort] = own[who][ALL_KINDS_INDEX] = True
        for who, some_own in enumerate(own):
            whole = self._get_node(who, ALL_KINDS_INDEX)
            for sort in range(ALL_KINDS_INDEX):
                place = self._get_node(who, sort)
                sums.append((place, whole, self._compute_cost_change(who, sort, length)))
                if some_own[sort]:
                    parts.append((whole, place, self._compute_cost_change(who, sort, -length)))
            ends.append((whole, meet, self._compute_cost_change(who, ALL_KINDS_INDEX, length)))
            if some_own[ALL_KINDS_INDEX]:
                begins.append((meet, whole, self._compute_cost_change(who, ALL_KINDS_INDEX, -length)))
        return [*gives, *sums, *ends, *begins, *parts, *takes], meet + 1

    def _apply_cycle(self, circle: list[int]) -> None:
        works = len(self._works)
        for start, end in zip(circle, [*circle[1:], circle[0]], strict=True):
            if start < works:
                self._change_count(start, (end - works) // (ALL_KINDS_INDEX + 1), 1)
            elif end < works:
                self._change_count(end, (start - works) // (ALL_KINDS_INDEX + 1), -1)

    def _exchange_lengths(self) -> bool:
        """Swap longer shifts for shorter ones between pairs of people, as long as that evens out the workload.

        Return whether any were swapped.
        """
        kinds, changed = sorted({(work.sort, work.long) for work in self._works}), False
        for one, other in combinations(kinds, 2):
            while one[1] != other[1] and self._exchange_one(one, other):
                changed = True
        return changed

    def _exchange_one(self, one: tuple[int, int], other: tuple[int, int]) -> bool:
        """Swap one pair of shifts between two people if that evens out the workload. Return whether it did.

        one, other: `(type of task, length)` of each of the two shifts.
        """
        some, others = self._list_holders(*one), self._list_holders(*other)
        mine = sorted((self._compute_exchange_cost(who, one, other), who) for who in some)
        yours = sorted((self._compute_exchange_cost(who, other, one), who) for who in others)
        for price, who in mine:
            for back, whom in yours:
                if price + back >= 0:
                    break
                gives = next((number for number in some[who] if self._can_take_more(number, whom)), None)
                gets = next((number for number in others[whom] if self._can_take_more(number, who)), None)
                if who != whom and gives is not None and gets is not None:
                    for number, loses, wins in ((gives, who, whom), (gets, whom, who)):
                        self._change_count(number, loses, -1)
                        self._change_count(number, wins, 1)
                    return True
        return False

    def _list_holders(self, type_index: int, length: int) -> dict[int, list[int]]:
        """Return who has shifts of this type of task and this length, as a person's index -> indices of groups.

        These are the groups of interchangeable shifts (`ShiftGroup`) of which she has at least one.
        """
        found: dict[int, list[int]] = {}
        for number, (work, some) in enumerate(zip(self._works, self.given, strict=True)):
            for who, count in some.items() if (work.sort, work.long) == (type_index, length) else ():
                if count:
                    found.setdefault(who, []).append(number)
        return found

    def _compute_exchange_cost(self, person: int, gives: tuple[int, int], gets: tuple[int, int]) -> int:
        """Return the change in the unfairness score (the cost) if a person gives up one shift and gets another.

        person: her index.
        gives, gets: `(type of task, length)` of each shift.
        """
        (sort, less), (other, more) = gives, gets
        whole = self._compute_cost_change(person, ALL_KINDS_INDEX, more - less)
        if sort == other:
            return whole + self._compute_cost_change(person, sort, more - less)
        return whole + self._compute_cost_change(person, sort, -less) + self._compute_cost_change(person, other, more)

    def _can_take_more(self, group_index: int, person_index: int) -> bool:
        """Return whether a person can do the shifts of a `ShiftGroup`, and has fewer than its limit per person."""
        work = self._works[group_index]
        return person_index in work.able and self.given[group_index].get(person_index, 0) < work.each


def _find_cycles(predecessors: list[int]) -> list[list[int]]:
    """Return the cycles in a graph in which each node has one predecessor at most.

    predecessors: one for each node, -1 for none.
    """
    found, seen = [], [-1] * len(predecessors)
    for start in range(len(predecessors)):
        way, place = [], start
        while place >= 0 and seen[place] < 0:
            seen[place] = start
            way.append(place)
            place = predecessors[place]
        if place >= 0 and seen[place] == start:
            found.append(way[way.index(place) :][::-1])
    return found


def divide_shifts(doers: Sequence[RotaWorker], works: Sequence[ShiftGroup]) -> ShiftDivision:
    """Return the best division of shifts among people. Shifts that no one can do are left over.

    doers: the people.
    works: the shifts, in groups.
    """
    division = ShiftDivision(doers, works, [{} for _ in works])
    division.fill()
    while division.improve():
        pass
    return division
