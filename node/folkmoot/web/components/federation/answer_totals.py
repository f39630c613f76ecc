"""Show members and their delegate the totals of the answers to a ballot above."""

from typing import Any, NamedTuple

from folkmoot.views.messages.federation.answer_totals import MEASURE_LABELS, describe_option_totals
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.seat_votes import is_against_instruction
from folkmoot.views.queries.federation.tier_ballots import find_tier_question
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


class TotalsView(NamedTuple):
    """The values for answer_totals.html. rows: each option's name, total, and the length of its bar in percent.

    is_voted_on: whether a middle tier has ballots on its answer, which can bind its delegate in `origin`.
    """

    totals: AnswerTotals
    caption: str
    rows: list[tuple[str, int, int]]
    is_voted_on: bool
    origin: str


def build_totals_view(visit: Visit, council: Council, ballot: Ballot) -> TotalsView | None:
    """Return the totals of a council that the reader belongs to or represents. None unless they are advice."""
    totals = build_answer_totals(visit.service, council, ballot)
    if totals is None:
        return None
    tier = find_tier_question(visit.service, council, ballot.id)
    return view_totals(visit, totals, visit.names.council(ballot.council), is_voted_on=bool(tier and tier.ballots))


def view_totals(visit: Visit, totals: AnswerTotals, origin: str, *, is_voted_on: bool) -> TotalsView | None:
    """Return the chart for these totals. None unless they are advice."""
    language = visit.names.language
    if not totals.summary:
        return None
    is_people = totals.measure in ("answers", "first places")
    whole = totals.answered if is_people else max(1, *(one.total for one in totals.options))
    rows = [(translate_choice(one.name, language), one.total, 100 * one.total // whole) for one in totals.options]
    caption = language.gettext(MEASURE_LABELS[totals.measure])
    return TotalsView(totals, caption, rows, is_voted_on, origin)


def describe_own_totals(visit: Visit, ballot: Ballot) -> str:
    """Return the sentence with each option's total in the visited council's answers. Empty without any."""
    totals = build_answer_totals(visit.service, visit.council, ballot) if ballot.body.question.options else None
    if totals is None or not (totals.answered and totals.options):
        return ""
    return f"{describe_option_totals(totals.measure, totals.options, visit.names.language)}."


def build_delegate_totals(visit: Visit, ballot: Ballot) -> TotalsView | None:
    """Return the totals of the council for which the reader votes in a ballot, if its log is here.

    A commune's yeses and noes are among the notes on its seat instead.
    """
    voter = ballot.roll.get(visit.me)
    child = visit.service.councils.get(voter.person) if voter and voter.seat else None
    if child is None or not (ballot.body.question.options or child.head.refers):
        return None
    return build_totals_view(visit, child, ballot)


def describe_unasked_members(visit: Visit, ballot: Ballot) -> str:
    """Say that an ordinary vote above the third tier stays with the delegates, if the logs here show that it is one."""
    councils = visit.service.councils
    below = {ballot.council}
    for _ in range(3):
        below = {link.council for id in below if id in councils for link in councils[id].head.seats.values()}
    if not below or ballot.endorsing or ballot.drawn:
        return ""
    return visit.names.language.gettext(
        "This vote stays with the delegates: communes more than two tiers below are not asked."
    )


def choose_filled_vote(visit: Visit, ballot: Ballot, advice: TotalsView | None) -> Any:
    """Return the choice with which a delegate's form starts. None if she has voted, or an instruction forbids it."""
    if advice is None or advice.totals.voted is not None:
        return None
    choice = advice.totals.choice
    return None if is_against_instruction(visit.service, visit.council, ballot, visit.me, choice) else choice
