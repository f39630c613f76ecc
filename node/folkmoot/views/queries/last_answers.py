"""Find which of a member's answers can be her last, without trusting a clock.

An answer that builds on another was signed after it. So her last answer is among those on which none of her others
builds. There are several if her devices had not heard of each other's answers. If these differ, they have *crossed*,
and only she knows which she means.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import Final

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import MAX_DEPS
from folkmoot_protocol.tellers.ballot_close import CastVote

_CLEAR_LEAD_MS: Final = 60_000
"""Dates are inexact even on one device, so a smaller difference says nothing about the order."""
MAX_NAMED_ANSWERS: Final = MAX_DEPS // 2
"""How many earlier answers a new one names in its `needs`. The rest is left for its fields, the epoch and the heads."""


def list_last_answers(council: Council, answers: Collection[bytes]) -> list[bytes]:
    """Return the sorted ids of those of one member's answers to one question on which none of the others builds."""
    if len(answers) < 2:
        return list(answers)
    dag = council.dag
    rows = {dag.rows[id] for id in answers}
    deps = {dep for row in rows for dep in dag.deps(row)}
    last = rows - deps
    if len(last) > 1:  # A change usually names the answer before it, which spares this search.
        last -= dag.past_among(deps, last)
    return sorted(dag.ids[row] for row in last)


def list_last_votes(council: Council, votes: Sequence[CastVote]) -> list[CastVote]:
    """Apply `list_last_answers` to votes or appointments of proxies. The one with the latest date comes first."""
    last = list_last_answers(council, [vote.id for vote in votes])
    return sorted((vote for vote in votes if vote.id in last), key=lambda vote: (-vote.time, vote.id))


def is_clearly_later(council: Council, standing: bytes, rivals: Iterable[bytes]) -> bool:
    """Return whether the answer that stands is dated at least a minute after all that crossed it.

    She is then not asked again. She still needs a note, since a clock can be wrong.
    """
    return all(council.time_of(standing) - council.time_of(rival) >= _CLEAR_LEAD_MS for rival in rivals)
