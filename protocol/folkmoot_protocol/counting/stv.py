"""The single transferable vote as defined by Scottish law.

``stv-scottish/1``: schedule 1, rules 45 to 52, of the Scottish Local Government Elections
Order 2007 (SSI 2007/42), which the Order of 2011 repeats as rules 46 to 53. The quota is
Droop's, in whole votes. A surplus transfers all the papers that a candidate holds, each at
``surplus x its value / her votes``, five decimals, the remainder ignored (weighted
inclusive Gregory). The largest surplus goes first. Ties between surpluses, and at an
exclusion, are decided by the most recent earlier stage at which the candidates differed,
otherwise by lot.

Where the published counts and the words of rule 52(2) differ, this follows the counts: a
candidate excluded last still has her papers transferred, after which the remaining
vacancies are filled. It changes no winner, and the Order was amended in 2021 to allow it.

Votes are whole numbers of hundred-thousandths of a vote (`VOTE_UNIT`) throughout. Two
candidates in one tier of a ranking end it, because the law sees no next preference there. A
weight counts as that many papers. Where weights are fractions, what a candidate is
credited with at a stage is cut to five decimals, and the quota is still in whole votes,
so weights should be of the size of a vote rather than shares that add up to 1.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from dataclasses import dataclass
from itertools import chain
from typing import Final, Literal

from .elections import RankedElection, Ranking, Result, Weight
from .ties import LISTED_ORDER, Decider, Draws, add_all_outcomes
from .ties_by_earlier_stage import list_distinct_stages, narrow_by_stages

__all__ = ["VOTE_UNIT", "Stage", "format_votes", "stv_scottish"]

VOTE_UNIT: Final = 100_000
"""The number that stands for one vote, since all votes here are counted in hundred-thousandths."""

Action = Literal["first preferences", "surplus", "exclusion"]


@dataclass(frozen=True, slots=True)
class Stage:
    """One stage of a count by the single transferable vote. All votes are in units of 1/100,000.

    ``votes``, ``exhausted`` and ``lost`` add up to all the votes cast.

    candidate: the candidate whose ballot papers were transferred, or None at the first stage.
    transfers: ``(receiving candidate, votes)`` pairs, sorted by candidate.
    votes: each candidate's votes at the end of the stage.
    exhausted: the value of the papers set aside so far because they have no next preference.
    lost: the votes lost so far by truncating to five decimals.
    elected: the candidates deemed elected at the end of this stage, in order.
    """

    action: Action
    candidate: int | None
    transfers: tuple[tuple[int, int], ...]
    votes: tuple[int, ...]
    exhausted: int
    lost: int
    quota: int
    elected: tuple[int, ...]


def format_votes(units: int) -> str:
    """Format hundred-thousandths of a vote with five decimals: ``150200000`` is ``1502.00000``."""
    return f"{units // VOTE_UNIT}.{units % VOTE_UNIT:05d}"


def stv_scottish(election: RankedElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False) -> Result[Stage]:
    """Count by ``stv-scottish/1``: ``seats`` candidates in order of election, and every stage.

    ``ranking`` has the elected in order of election, then the others from the last excluded to the first. Candidates
    who were neither elected nor excluded are together, above the excluded.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    papers = _group_papers(election)

    def count(decider: Decider) -> Result[Stage]:
        return _Count(election, papers, decider).run()

    result = count(decider)
    return add_all_outcomes(count, result) if all_ties else result


def _group_papers(election: RankedElection) -> list[tuple[tuple[int, ...], Weight]]:
    """Return each list of preferences with the weight of the ballots that have it.

    A list ends before the first tier with several candidates. Ballots with an empty list are invalid, and left out.
    """
    papers: dict[tuple[int, ...], Weight] = {}
    for ranking, weight in election.alike().items():
        preferences = _list_preferences(ranking, election.withdrawn)
        if preferences and weight:
            papers[preferences] = papers.get(preferences, 0) + weight
    return sorted(papers.items())


def _list_preferences(ranking: Ranking, withdrawn: frozenset[int]) -> tuple[int, ...]:
    flat = tuple(chain.from_iterable(ranking))
    if len(flat) == len(ranking):
        return tuple([candidate for candidate in flat if candidate not in withdrawn]) if withdrawn else flat
    preferences: list[int] = []
    for tier in ranking:
        standing = [candidate for candidate in tier if candidate not in withdrawn]
        if len(standing) > 1:
            break
        preferences += standing
    return tuple(preferences)


class _Count:
    """Runs one count by the single transferable vote, stage by stage, until all seats are filled.

    It tracks each candidate's ballot papers and votes, and who is elected or excluded so far.
    """

    __slots__ = (
        "_continuing",
        "_draws",
        "_elected",
        "_excluded",
        "_exhausted",
        "_lost",
        "_papers",
        "_piles",
        "_quota",
        "_seats",
        "_stages",
        "_surpluses",
        "_value",
        "_votes",
    )

    def __init__(
        self, election: RankedElection, papers: list[tuple[tuple[int, ...], Weight]], decider: Decider
    ) -> None:
        self._papers = papers
        self._value = [VOTE_UNIT] * len(papers)  # each paper's value when its current holder received it
        self._seats = min(election.seats, len(election.standing))
        self._quota = (int(sum(weight for _, weight in papers) // (election.seats + 1)) + 1) * VOTE_UNIT
        self._continuing = set(election.standing)
        self._piles: list[list[int]] = [[] for _ in election.candidates]
        self._votes = [0] * len(election.candidates)
        self._elected: list[int] = []
        self._surpluses: list[int] = []  # elected above the quota, with papers that were not transferred yet
        self._excluded: list[int] = []
        self._exhausted = 0
        self._lost = 0
        self._stages: list[Stage] = []
        self._draws = Draws(decider)

    def run(self) -> Result[Stage]:
        transfers = self._distribute(range(len(self._papers)), sum(weight for _, weight in self._papers) * VOTE_UNIT)
        self._end_stage("first preferences", None, transfers)
        while len(self._elected) < self._seats:
            if self._surpluses:
                self._transfer_surplus()
            else:
                self._exclude()
        undecided = tuple(sorted(self._continuing))
        ranking = (*((c,) for c in self._elected), *((undecided,) if undecided else ()))
        ranking += tuple((c,) for c in reversed(self._excluded))
        return Result("stv-scottish/1", tuple(self._elected), ranking, tuple(self._stages), self._draws.ties)

    def _distribute(self, papers: Iterable[int], released_weight: Weight) -> tuple[tuple[int, int], ...]:
        """Give each ballot paper to its highest-ranked candidate who is neither elected nor excluded.

        Return ``(candidate, votes received)`` pairs.

        papers: indices in the list of ballot papers.
        released_weight: the votes of the former holder that are transferred. All of them are credited to candidates,
            exhausted (the paper ranks no such candidate) or lost by rounding.
        """
        credits: dict[int, Weight] = {}
        exhausted_weight: Weight = 0
        continuing = self._continuing
        for paper in papers:
            preferences, weight = self._papers[paper]
            worth = weight * self._value[paper]
            for candidate in preferences:
                if candidate in continuing:
                    self._piles[candidate].append(paper)
                    credits[candidate] = credits.get(candidate, 0) + worth
                    break
            else:
                exhausted_weight += worth
        transfers = tuple((candidate, int(credits[candidate] // 1)) for candidate in sorted(credits))
        for candidate, votes in transfers:
            self._votes[candidate] += votes
        self._exhausted += int(exhausted_weight // 1)
        self._lost += int(released_weight // 1) - int(exhausted_weight // 1) - sum(votes for _, votes in transfers)
        return transfers

    def _end_stage(self, action: Action, candidate: int | None, transfers: tuple[tuple[int, int], ...]) -> None:
        votes = tuple(self._votes)
        reached = [c for c in self._continuing if votes[c] >= self._quota]
        history = [stage.votes for stage in self._stages]
        elected = sorted(reached, key=lambda c: (-votes[c], [-earlier[c] for earlier in reversed(history)], c))
        self._continuing.difference_update(elected)
        self._surpluses += [c for c in elected if votes[c] > self._quota]
        if len(self._elected) + len(elected) + len(self._continuing) <= self._seats:
            rest = sorted(
                self._continuing, key=lambda c: (-votes[c], [-earlier[c] for earlier in reversed(history)], c)
            )
            self._continuing.clear()
            elected += rest
        self._elected += elected
        self._stages.append(
            Stage(action, candidate, transfers, votes, self._exhausted, self._lost, self._quota, tuple(elected))
        )

    def _transfer_surplus(self) -> None:
        """Transfer an elected candidate's votes above the quota (the surplus) to the voters' next preferences.

        The largest surplus goes first (rules 48 and 49 of the Scottish Local Government Elections Order 2007).
        """
        largest = max(self._votes[c] for c in self._surpluses)
        tied = [c for c in self._surpluses if self._votes[c] == largest]
        candidate = self._choose_candidate(tied, "surplus", highest=True)
        self._surpluses.remove(candidate)
        total = self._votes[candidate]
        surplus = total - self._quota
        pile = self._piles[candidate]
        self._piles[candidate] = []
        for paper in pile:
            self._value[paper] = surplus * self._value[paper] // total
        self._votes[candidate] = self._quota
        self._end_stage("surplus", candidate, self._distribute(pile, surplus))

    def _exclude(self) -> None:
        """Exclude the candidate with the fewest votes, and transfer her ballot papers to their next preferences.

        These are rules 50 and 51 of the Scottish Local Government Elections Order 2007.
        """
        fewest = min(self._votes[c] for c in self._continuing)
        tied = [c for c in self._continuing if self._votes[c] == fewest]
        candidate = self._choose_candidate(tied, "exclude", highest=False)
        self._continuing.remove(candidate)
        self._excluded.append(candidate)
        pile = self._piles[candidate]
        self._piles[candidate] = []
        released = self._votes[candidate]
        self._votes[candidate] = 0
        self._end_stage("exclusion", candidate, self._distribute(pile, released))

    def _choose_candidate(self, tied: list[int], purpose: str, *, highest: bool) -> int:
        still_tied = narrow_by_stages(tied, [stage.votes for stage in self._stages], highest=highest)
        return self._draws.pick(
            still_tied, round=len(self._stages), purpose=purpose, favours=highest, state=self._snapshot_state
        )

    def _snapshot_state(self) -> Hashable:
        undecided = self._continuing | set(self._surpluses)
        return (
            tuple(sorted(self._elected)),
            tuple(sorted(self._continuing)),
            tuple(self._votes),
            tuple(tuple(sorted(self._piles[c])) for c in sorted(undecided)),
            tuple(self._value[paper] for c in sorted(undecided) for paper in sorted(self._piles[c])),
            tuple(sorted(self._surpluses)),
            list_distinct_stages([stage.votes for stage in self._stages], undecided),
        )
