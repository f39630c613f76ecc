"""Play a year with one treasurer, and import its files again."""

from dataclasses import dataclass, field

from folkmoot.errors import Refused

from .co_op import CoOp
from .history import History, TypedEntry
from .laws import MATCH, Breaches, find_differences, judge_import, judge_open_end, judge_truthful_end
from .restores import Restores
from .treasurers import Treasurer


@dataclass
class Outcome:
    """How a year went.

    broken: each broken law -> its first breach.
    error: the sum of all accounts' differences from the truth, in cents.
    matches: how many imports said that the accounts match the bank.
    diary: each step, and its output.
    """

    broken: dict[str, str] = field(default_factory=dict)
    error: int = 0
    questions: int = 0
    left_open: int = 0
    matches: int = 0
    diary: list[object] = field(default_factory=list)

    def add(self, breaches: Breaches) -> None:
        self.broken = dict(breaches) | self.broken


def play_year(history: History, manner: str, co_op: CoOp, restores: Restores | None = None) -> Outcome:
    outcome = Outcome()
    treasurer = Treasurer(manner, co_op)
    left_open = set()
    for step in history.list_steps():
        if restores is not None:
            outcome.add(restores.advance())
        outcome.diary.append(step)
        if isinstance(step, TypedEntry):
            treasurer.type_entry(step)
            continue
        try:
            seen = treasurer.import_file(step)
        except Refused as refused:
            outcome.broken.setdefault("accepted", refused.message)
            continue
        outcome.diary.append(seen.output)
        outcome.add(judge_import(history, co_op, step, seen))
        outcome.questions += seen.questions
        outcome.matches += MATCH in seen.output
        left_open -= {(step.place, line) for line in step.lines}
        left_open |= {(step.place, line) for line in seen.left_open}
    if restores is not None:
        outcome.add(restores.finish())
    if manner == "truthful":
        outcome.add(judge_truthful_end(history, co_op))
    else:
        outcome.add(judge_open_end(history, co_op, left_open))
    outcome.left_open = len(left_open)
    outcome.error = sum(map(abs, find_differences(co_op.read_balances(), history.compute_balances()).values()))
    return outcome


def import_again(history: History, co_op: CoOp) -> Breaches:
    """Let a script import every file into a right book again, and require that it stays right after each."""
    truth = history.compute_balances()
    treasurer = Treasurer("script", co_op)
    for download in history.downloads:
        treasurer.import_file(download)
        if differences := find_differences(co_op.read_balances(), truth):
            yield "again", f"{download.place}, {download.kind}, from {download.lines[0].day}: {differences}"
            return
