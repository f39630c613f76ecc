"""`ElectionFile`: the ballots and the number of seats that were parsed from another voting program's file.

Two helpers handle rankings in which a voter skipped a rank: one closes the gap, the other cuts the ranking there.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from folkmoot_protocol.counting.elections import Election, RankedElection, Ranking, Weight

MAX_CANDIDATES = 10_000
"""The largest number of candidates or projects in a file. One with more is rejected as a mistake."""


@dataclass(frozen=True, slots=True)
class ElectionFile:
    """The parsed content of an election file from another program.

    elections: the same ballots in each form in which they can be counted, the format's own form first. For example, a
        budget file with rankings is both a budget and a ranked election.
    seats: the number of winners, or None if the file does not say.
    unranked_last: whether candidates who are missing from a ranking come last, according to the file or its format.
        Only rules that compare pairs use it.
    notes: sentences for the user on what was unusual but readable.
    until_gap: the rankings cut off at the first rank that a voter skipped, or None if no one skipped one. Under
        Scottish law a ballot ends there, while other rules go on to the next name.
    in_words: whether the grades are words, which can be compared but not added up.
    unjudged: for each ballot, the candidates on whom the voter has no opinion; empty if there are none. Rules that
        compare pairs ignore them on that ballot.
    """

    format: str
    elections: tuple[Election, ...]
    seats: int | None = None
    unranked_last: bool = True
    notes: tuple[str, ...] = ()
    until_gap: RankedElection | None = None
    in_words: bool = False
    unjudged: tuple[frozenset[int], ...] = ()


def cut_at_gaps(election: RankedElection, raw_ballots: Sequence[tuple[Weight, Ranking]]) -> RankedElection | None:
    """Return ``election`` with each ranking cut off at the first rank that its voter skipped, or None if no one did.

    raw_ballots: the ballots as in the file, with an empty tuple for a skipped rank.
    """
    truncated = tuple(
        (weight, ranking[: ranking.index(())] if () in ranking else ranking) for weight, ranking in raw_ballots
    )
    return replace(election, ballots=truncated) if truncated != election.ballots else None


def skip_gaps(raw_ballots: Sequence[tuple[Weight, Ranking]]) -> tuple[tuple[Weight, Ranking], ...]:
    """Return ranked ballots without the ranks that their voters skipped: choices 1 and 3 become choices 1 and 2.

    raw_ballots: the ballots as in the file, with an empty tuple for a skipped rank.
    """
    return tuple(
        (weight, tuple(filter(None, ranking)) if () in ranking else ranking) for weight, ranking in raw_ballots
    )
