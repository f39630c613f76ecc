"""Give a delegate's ballot on a middle tier's instruction the only deadline that its tellers accept."""

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.passed_questions import compute_last_opening, list_answer_deadlines
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.errors import Refused
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.seats import Instruct


def choose_answer_deadline(local: NodeContext, council: Council, terms: OpenBallot, wanted: int) -> int:
    """Return the accepted deadline that is nearest to `wanted` (ms), which is `wanted` itself for most ballots.

    Raise `Refused` if the tellers' own ballots on the question end too soon for another to be opened.
    """
    effect = read_effect(terms.effect)
    if not isinstance(effect, Instruct):
        return wanted
    now = local.clock()
    councils = VisitorView(local.service).councils  # The logs by which tellers judge.
    deadlines = list_answer_deadlines(councils, council, effect.parent, effect.ballot, now)
    if not deadlines:
        return wanted
    possible = [one for one in sorted(deadlines) if now < compute_last_opening(council, one)]
    if not possible:
        raise Refused(
            "answer-late",
            "The counting computers have already put this question to a vote here, and it is too late to start another. While their vote is open, answer the question itself.",
        )
    return min(possible, key=lambda one: abs(one - wanted))
