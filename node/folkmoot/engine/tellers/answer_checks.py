"""Compare a ballot on a middle tier's instruction with the logs above, from `folkmoot/8` on.

The member councils' answers count in every such ballot, so one person could otherwise have old answers applied again,
or get a ballot counted before the answers reach it. Times are in ms.
"""

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.passed_questions import (
    REPORT_MARGIN_MS,
    TIER_TITLE,
    DueAnswer,
    list_answer_deadlines,
    list_due_answers,
    list_running_about,
    list_tellers_answers,
    may_name_proposal,
    needs_standard_words,
    read_instruction,
)
from folkmoot.engine.councils.question_words import QuestionWords, adds_words, find_due_words, read_carried_words
from folkmoot.engine.councils.relayed_words import load_text
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.formats.parsing.effect_sheet import parse_sheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


def check_answer_ballot(service: CouncilService, ballot: Ballot) -> bool | None:
    """Return whether a teller may accept a ballot that instructs, or None while the parent's log does not show that.

    Beyond `check_answer_terms`, a member's ballot on a yes-or-no vote must have no words of her own. The councils'
    answers would otherwise adopt or reject something that their members have never seen.
    """
    verdict = check_answer_terms(service, ballot)
    if not verdict or ballot.opener is None:
        return verdict
    return not has_own_words(service, ballot)


def has_own_words(service: CouncilSource, ballot: Ballot) -> bool:
    """Return whether a member's ballot needs the standard title, and has another, or has or names any other text."""
    council = service.councils[ballot.council]
    body = ballot.body
    effect = read_instruction(ballot)
    if effect is None or not needs_standard_words(service.councils, council, effect):
        return False
    if body.pins or (
        body.proposal is not None and not may_name_proposal(service.councils, council, effect, service.clock())
    ):
        return True
    return not _has_standard_title(service, ballot, attachments=1)


def _has_standard_title(service: CouncilSource, ballot: Ballot, *, attachments: int) -> bool:
    envelope = service.find_envelope(ballot.council, ballot.id)
    title, _ = load_text(service, ballot.council, ballot.id, ballot.body.title)
    return envelope is not None and len(envelope.operation.contents) == attachments and title == TIER_TITLE


def check_answer_terms(service: CouncilService, ballot: Ballot) -> bool | None:
    """Do as `check_answer_ballot`, without reading a member's words, so that her ballot need not be signed yet.

    Its question has to be open in the parent, or be answered by a running ballot there. Once tellers can open ballots
    on it, no other deadline than theirs is accepted. A teller's ballot also needs the question's words.
    """
    view = VisitorView(service)  # The logs from which this teller would open the ballot itself.
    council = service.councils[ballot.council]
    effect = read_instruction(ballot)
    assert effect is not None
    now = service.clock()
    if effect.parent not in council.head.parents or effect.ballot in council.ballot_box.ballots:
        return False
    deadlines = list_answer_deadlines(view.councils, council, effect.parent, effect.ballot, now)
    if deadlines and (ballot.body.deadline not in deadlines or now > ballot.body.deadline - REPORT_MARGIN_MS):
        return False
    if ballot.opener is None:
        return _check_tellers_ballot(view, council, ballot, effect) if deadlines else None
    parent = service.councils.get(effect.parent)
    if deadlines or parent is None or not parent.entitled(service.node):
        return True  # Without the parent's log, the council could otherwise never answer.
    return True if _is_open_in(parent, effect.ballot) else None


def _is_open_in(parent: Council, question: bytes) -> bool:
    """Return whether a council votes on a question, or on its own answer to it."""
    return any(one.id == question or one.accepted() for one in list_running_about(parent, question))


def _check_tellers_ballot(view: VisitorView, council: Council, ballot: Ballot, effect: Instruct) -> bool | None:
    """Return whether a teller's ballot is one that is due, and has its words and nothing else."""
    if not _has_standard_title(view, ballot, attachments=1 if ballot.body.text is None else 2):
        return False
    if any(_has_precedence(view, other, ballot) for other in list_tellers_answers(council, effect.ballot)):
        return False
    due = list_due_answers(view.councils, council, effect.ballot)
    verdicts = [
        _check_words(view, ballot, one) for one in due if (one.effect, one.deadline) == (effect, ballot.body.deadline)
    ]
    if any(verdicts):
        return True
    return False if verdicts and None not in verdicts else None


def _has_precedence(view: VisitorView, first: Ballot, second: Ballot) -> bool:
    """Return whether an accepted ballot leaves no reason for another, which neither differs nor adds words."""
    is_same = (read_instruction(first), first.body.deadline) == (read_instruction(second), second.body.deadline)
    if first is second or not first.accepted() or not is_same:
        return False
    carried = read_carried_words(view, second)
    return not carried.is_arriving and not adds_words(view, carried.words, first)


def _check_words(view: VisitorView, ballot: Ballot, due: DueAnswer) -> bool | None:
    """Return whether a ballot carries the words of `due`, or None while a text is missing."""
    expected = find_due_words(view, due)
    if ballot.body.text is None:
        # A teller also asks if the words have not reached it. One that has them declines, and then asks itself.
        return expected.words is None
    carried = read_carried_words(view, ballot)
    if carried.words is not None and _is_copy(view, due, carried.words, expected.words):
        return True
    return None if carried.is_arriving or expected.is_arriving else False


def _is_copy(view: VisitorView, due: DueAnswer, carried: QuestionWords, expected: QuestionWords | None) -> bool:
    if due.source != due.question:
        return carried == expected
    question = view.councils[due.parent].ballot_box.ballots[due.question]
    return carried._replace(sheet="") == expected and _has_true_sheet(carried, question)


def _has_true_sheet(words: QuestionWords, question: Ballot) -> bool:
    """Return whether words carry a question's effect, its origin, and any charter that it replaces."""
    effect = read_effect(question.body.effect)
    sheet = parse_sheet(words.sheet)
    if effect is None or sheet is None:
        return effect is None and not words.sheet
    if isinstance(effect, CharterChange) and sheet.before != question.charter.data():
        return False
    return sheet.effect == effect and collapse_spaces(sheet.council) == words.origin
