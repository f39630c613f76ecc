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
        shifts she gets.
    days: the length of the period.
    """
    left, every = [dict(some) for some in given], Counter[int]()
    for some in given:
        every.update(some)
    ahead = Counter(place.work for place in set(places))  # group -> the number of its remaining days
    done, busy = Counter[int](), defaultdict[int, Counter[int]](Counter)
    out: list[int | None] = []
    for (day, _, work), same in groupby(places):
        some, count = left[work], len(list(same))
        free = sorted(
            # People who need a shift on each remaining day come first. Otherwise no one would be left for the last one.
            (some[who] < ahead[work], busy[day][who], (2 * done[who] + 1) * days * _DAY_PARTS // every[who], who)
            for who in some
            if some[who]
        )
        chosen = [who for *_, who in free[:count]]
        for who in chosen:
            some[who] -= 1
        done.update(chosen)
        busy[day].update(chosen)
        ahead[work] -= 1
        out += [*chosen, *[None] * (count - len(chosen))]
    return _avoid_double_shifts(places, out, busy)


def _avoid_double_shifts(
    shifts: Sequence[OpenShift], assignees: list[int | None], busy: Mapping[int, Counter[int]]
) -> list[int | None]:
    """Swap shifts so that, where possible, no one has two on the same day. Return the new person for each shift.

    A person swaps with someone who has another shift of the same group and none that day.

    assignees: the person who does each shift.
    busy: day -> how many shifts each person has then.
    """
    of = defaultdict[int, list[int]](list)
    for number, place in enumerate(shifts):
        of[place.work].append(number)
    for number, place in enumerate(shifts):
        me, day = assignees[number], place.day
        if me is None or busy[day][me] < 2:
            continue
        for other in sorted(of[place.work], key=lambda other: (abs(shifts[other].day - day), other)):
            you, then = assignees[other], shifts[other].day
            if you is not None and not busy[then][me] and not busy[day][you]:
                assignees[number], assignees[other] = you, me
                busy[day].subtract([me])
                busy[then].subtract([you])
                busy[day][you] += 1
                busy[then][me] += 1
                break
    return assignees
