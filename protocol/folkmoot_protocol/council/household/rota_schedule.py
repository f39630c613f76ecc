"""Assign shifts to people once everyone's number of shifts is known.

They are spread over the period, and each person has one per day if possible.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import Final, NamedTuple

__all__ = ["OpenShift", "assign_shifts"]

_DAY_PARTS: Final = 1000
"""The precision with which the times between a person's shifts are compared, in parts of a day."""


class OpenShift(NamedTuple):
    """A shift that is not assigned to a person yet.

    day: counted from 0.
    task: its position in the list of tasks.
    work: the position of its `ShiftGroup` (shifts of one type that the same people can do). All shifts of a task on one
        day are in the same group.
    """

    day: int
    task: int
    work: int


def assign_shifts(places: Sequence[OpenShift], given: Sequence[Mapping[int, int]], days: int) -> list[int | None]:
    """Return the index of the person who does each shift in `places`, or None if no one is left for it.

    places: the shifts to fill, sorted by day and task.
    given: for each `ShiftGroup` (shifts of one type that the same people can do), a person's index -> how many of these
        shifts they get.
    days: the length of the period.
    """
    remaining = [dict(counts) for counts in given]
    totals = Counter[int]()
    for counts in given:
        totals.update(counts)
    days_left = Counter(shift.work for shift in set(places))  # The number of remaining days for each group.
    done = Counter[int]()
    busy = defaultdict[int, Counter[int]](Counter)
    assignees: list[int | None] = []
    for (day, _, group), same in groupby(places):
        counts = remaining[group]
        count = len(list(same))
        free = sorted(
            # People who need a shift on each remaining day come first. Otherwise no one would be left for the last one.
            (
                counts[person] < days_left[group],
                busy[day][person],
                (2 * done[person] + 1) * days * _DAY_PARTS // totals[person],
                person,
            )
            for person in counts
            if counts[person]
        )
        chosen = [person for *_, person in free[:count]]
        for person in chosen:
            counts[person] -= 1
        done.update(chosen)
        busy[day].update(chosen)
        days_left[group] -= 1
        assignees += [*chosen, *[None] * (count - len(chosen))]
    return _avoid_double_shifts(places, assignees, busy)


def _avoid_double_shifts(
    shifts: Sequence[OpenShift], assignees: list[int | None], busy: Mapping[int, Counter[int]]
) -> list[int | None]:
    """Swap shifts so that, where possible, no one has two on the same day. Return the new person for each shift.

    A person swaps with someone who has another shift of the same group and none that day.

    assignees: the person who does each shift.
    busy: day -> how many shifts each person has then.
    """
    by_group = defaultdict[int, list[int]](list)
    for number, shift in enumerate(shifts):
        by_group[shift.work].append(number)
    for number, shift in enumerate(shifts):
        person = assignees[number]
        day = shift.day
        if person is None or busy[day][person] < 2:
            continue
        for other in sorted(by_group[shift.work], key=lambda other: (abs(shifts[other].day - day), other)):
            partner = assignees[other]
            other_day = shifts[other].day
            if partner is not None and not busy[other_day][person] and not busy[day][partner]:
                assignees[number] = partner
                assignees[other] = person
                busy[day].subtract([person])
                busy[other_day].subtract([partner])
                busy[day][partner] += 1
                busy[other_day][person] += 1
                break
    return assignees
