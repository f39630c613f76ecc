"""Prepare chart data for ranked-choice counts: each candidate's votes at each stage, and the votes transferred."""

from __future__ import annotations

from dataclasses import dataclass

from node.elections.counting import CountedElection
from protocol.counting.irv import RunOffRound
from protocol.counting.stv import VOTE_UNIT, Stage


@dataclass(frozen=True, slots=True)
class CountStage:
    """One stage (round) of a ranked-choice count. Votes are floats, for drawing only and never for counting.

    source: the candidate whose votes are transferred at the start of the stage, if any.
    votes: each candidate's votes at the end of the stage.
    gone: the votes that no longer count for any candidate.
    moves: the transferred votes, as `(receiving candidate, votes)`.
    elected: the candidates who are elected at the end of the stage.
    """

    title: str
    source: int | None
    votes: tuple[float, ...]
    gone: float
    moves: tuple[tuple[int, float], ...]
    elected: tuple[int, ...]
    quota: float | None


def list_stages(counted: CountedElection) -> list[CountStage]:
    """Return the stages of an instant run-off or a count by transferable vote.

    counted: the election with its result.
    """
    found: list[CountStage] = []
    rounds = counted.result.rounds
    for place, round in enumerate(rounds):
        if isinstance(round, Stage):
            found.append(_build_transfer_stage(counted, round))
        elif isinstance(round, RunOffRound):
            before = rounds[place - 1] if place else None
            found.append(_build_run_off_stage(counted, before, round, last=place == len(rounds) - 1))
    return found


def _build_transfer_stage(counted: CountedElection, stage: Stage) -> CountStage:
    title = "First preferences"
    if stage.candidate is not None:
        name = counted.get_label(stage.candidate)
        title = f"Surplus of {name}" if stage.action == "surplus" else f"{name} excluded"
    return CountStage(
        title,
        stage.candidate,
        tuple(votes / VOTE_UNIT for votes in stage.votes),
        (stage.exhausted + stage.lost) / VOTE_UNIT,
        tuple((to, votes / VOTE_UNIT) for to, votes in stage.transfers) if stage.candidate is not None else (),
        stage.elected,
        stage.quota / VOTE_UNIT,
    )


def _build_run_off_stage(
    counted: CountedElection, before: RunOffRound | None, now: RunOffRound, *, last: bool
) -> CountStage:
    elected = counted.result.elected if last else ()
    votes = tuple(float(v) for v in now.votes)
    if before is None or before.excluded is None:
        return CountStage("First preferences", None, votes, float(now.exhausted), (), elected, None)
    source = before.excluded
    gains = (
        (c, float(after - earlier)) for c, (earlier, after) in enumerate(zip(before.votes, now.votes, strict=True))
    )
    moves = tuple((c, gain) for c, gain in gains if c != source and gain > 0)
    return CountStage(
        f"{counted.get_label(source)} excluded", source, votes, float(now.exhausted), moves, elected, None
    )
