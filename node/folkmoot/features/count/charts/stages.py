"""Prepare chart data for ranked-choice counts: each candidate's votes at each stage, and the votes transferred."""

from __future__ import annotations

from dataclasses import dataclass

from folkmoot.features.count.counting import CountedElection
from folkmoot_protocol.counting.irv import RunOffRound
from folkmoot_protocol.counting.stv import VOTE_UNIT, Stage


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
    """Return chart data for each round of a ranked-choice count: the candidates' votes, and the votes transferred.

    counted: an election that was counted by instant run-off or by transferable vote.
    """
    stages: list[CountStage] = []
    rounds = counted.result.rounds
    for index, round in enumerate(rounds):
        if isinstance(round, Stage):
            stages.append(_build_transfer_stage(counted, round))
        elif isinstance(round, RunOffRound):
            previous = rounds[index - 1] if index else None
            stages.append(_build_run_off_stage(counted, previous, round, is_last=index == len(rounds) - 1))
    return stages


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
    counted: CountedElection, previous: RunOffRound | None, current: RunOffRound, *, is_last: bool
) -> CountStage:
    elected = counted.result.elected if is_last else ()
    votes = tuple(float(v) for v in current.votes)
    if previous is None or previous.excluded is None:
        return CountStage("First preferences", None, votes, float(current.exhausted), (), elected, None)
    source = previous.excluded
    gains = (
        (c, float(after - earlier))
        for c, (earlier, after) in enumerate(zip(previous.votes, current.votes, strict=True))
    )
    moves = tuple((c, gain) for c, gain in gains if c != source and gain > 0)
    return CountStage(
        f"{counted.get_label(source)} excluded", source, votes, float(current.exhausted), moves, elected, None
    )
