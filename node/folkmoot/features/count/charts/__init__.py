"""Draw results: `draw_svg` for pictures, `draw_text_chart` for the terminal."""

from __future__ import annotations

from folkmoot.features.count.counting import CountedElection
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.counting.irv import RunOffRound
from folkmoot_protocol.counting.schulze import SchulzeRound
from folkmoot_protocol.counting.stv import Stage

from .bars import draw_bars
from .budget import draw_budget
from .pairwise_matrix import draw_matrix
from .terminal import draw_text_chart
from .vote_transfers import draw_transfers

__all__ = ["draw_svg", "draw_text_chart"]


def draw_svg(counted: CountedElection) -> str:
    """Draw a result in the way that fits the rule: as flows, a matrix of pairs, money by project, or bars.

    counted: the election with its result.
    """
    first = counted.result.rounds[0] if counted.result.rounds else None
    if isinstance(first, Stage | RunOffRound):
        return str(draw_transfers(counted))
    if isinstance(first, SchulzeRound):
        return str(draw_matrix(counted))
    if isinstance(counted.election, BudgetElection):
        return str(draw_budget(counted))
    return str(draw_bars(counted))
