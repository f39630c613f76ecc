"""How members and delegates answer a yes-or-no vote that tellers pass down."""

from typing import NamedTuple

from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.federation.passed_progress import label_answer
from folkmoot.views.queries.federation.answer_totals import build_passed_totals
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, find_passed_question
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.web.components.ballots.ballot_form import BallotForm
from folkmoot.web.components.federation.answer_totals import TotalsView, view_totals
from folkmoot.web.delegate_roles import find_represented_council
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id


class PassedView(NamedTuple):
    """The values for passed_answer.html.

    ballots: the ids of the tellers' ballots, separated by spaces, from which the phone checks what it signs.
    own: the reader's answer in words, if she has given one.
    is_bound: whether she is a delegate whose commune has answered.
    advice: for a delegate, the answers in the council that she represents, while they do not bind her.
    commune: the name of that council.
    standing: how the answers stand there, if a lead counts.
    """

    ballots: str
    form: BallotForm
    choices: list[tuple[str, str]]
    own: str | None
    is_delegate: bool
    is_bound: bool
    advice: TotalsView | None
    commune: str
    standing: AnswerStanding | None


def build_passed_view(visit: Visit, question: PassedQuestion) -> PassedView:
    """Return the form, which has no yes unless the page can show all that it would agree to."""
    language = visit.names.language
    if question.is_by_vote:
        answers = question.map_answers()
    else:
        answers = map_answers_to(visit.service, visit.council, question.id, question.end)
    choice = answers.get(visit.me)
    own = choice if choice in question.choices else None
    can_agree = question.words is not None and len(question.words.text) <= MAX_TEXT_LENGTH
    below = find_represented_council(visit) if question.is_by_vote else None
    theirs = None if below is None else find_passed_question(below.service, below.council, question.id)
    advice = None if below is None or theirs is None else _build_advice(below, theirs)
    filled = own
    if own is None and advice is not None:
        filled = advice.totals.choice
    form = BallotForm("answer", [], last=False, points=0, answer=filled, nothing=False, can_agree=can_agree)
    return PassedView(
        ballots=" ".join(format_operation_id(one.ballot.id) for one in question.running),
        form=form.with_key_check(question.key_check),
        choices=[(one, label_answer(one, language)) for one in question.choices],
        own=None if own is None else label_answer(own, language),
        is_delegate=question.is_by_vote,
        is_bound=question.is_by_vote and question.is_bound(visit.me),
        advice=advice,
        commune="" if below is None else visit.names.council(below.council.id),
        standing=None if theirs is None else theirs.standing,
    )


def _build_advice(below: Visit, question: PassedQuestion) -> TotalsView | None:
    if not question.has_vote:
        return None
    return view_totals(below, build_passed_totals(question), question.asker, is_voted_on=True)
