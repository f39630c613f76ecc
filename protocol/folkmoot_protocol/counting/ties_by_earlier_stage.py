"""Break a tie between candidates by comparing their votes at earlier stages of the count, the most recent first."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .elections import Weight

__all__ = ["list_distinct_stages", "narrow_by_stages"]


def narrow_by_stages(among: Iterable[int], stages: Sequence[Sequence[Weight]], *, highest: bool) -> list[int]:
    """Return those of ``among`` who remain after comparing the stages, starting with the last.

    ``stages[s][candidate]`` is a candidate's vote at stage s. At the most recent stage at which they differ, those with
    the highest (or lowest) vote remain. Any who are still equal are compared at the stages before it.
    """
    remaining = sorted(among)
    for votes in reversed(stages):
        if len(remaining) == 1:
            break
        extreme = max(votes[c] for c in remaining) if highest else min(votes[c] for c in remaining)
        remaining = [c for c in remaining if votes[c] == extreme]
    return remaining


def list_distinct_stages(stages: Sequence[Sequence[Weight]], among: Iterable[int]) -> tuple[tuple[Weight, ...], ...]:
    """Return the vote totals of the candidates in ``among`` at each stage of a count, without consecutive duplicates.

    This is all the data that `narrow_by_stages` needs to break a tie among them.
    """
    candidates = sorted(among)
    rows: list[tuple[Weight, ...]] = []
    for votes in stages:
        row = tuple(votes[c] for c in candidates)
        if not rows or rows[-1] != row:
            rows.append(row)
    return tuple(rows)
