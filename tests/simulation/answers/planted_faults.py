"""Faults that are planted in the real code, to show that the laws find them. Each lasts for a `with` block."""

from contextlib import ExitStack, contextmanager
from unittest.mock import patch

from folkmoot.engine.councils import passed_questions
from folkmoot.engine.federation import answer_ballots
from folkmoot.engine.tellers import answer_checks, relayed_questions
from folkmoot.views.queries.federation import implied_answers
from folkmoot_protocol.council.epoch import door
from folkmoot_protocol.council.federation.seat_votes import Standpoints
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting import all_ballots


def prefer_instruction_for_the_ballot():
    build = Standpoints._build_standpoint

    def build_without_answer(points, seat, link, *more):
        has_own = (points._council, points._ballot) in link.instructions
        with patch.object(points, "_answering", None if has_own else points._answering):
            return build(points, seat, link, *more)

    return patch.object(Standpoints, "_build_standpoint", build_without_answer)


def let_a_minority_instruct():
    count = door.count_needed_signatures

    def count_none(state, effect):
        return 0 if isinstance(effect, Instruct) else count(state, effect)

    return patch.object(door, "count_needed_signatures", count_none)


def forbid_a_text():
    is_standard = all_ballots.is_standard_answer
    return patch.object(all_ballots, "is_standard_answer", lambda body: body.text is None and is_standard(body))


def accept_only_the_parents_own_questions():
    def check(service, ballot):
        effect = passed_questions.read_instruction(ballot)
        is_open = effect.ballot in service.councils[effect.parent].ballot_box.running
        return is_open and answer_checks.check_answer_ballot(service, ballot)

    return patch.object(relayed_questions, "check_answer_ballot", check)


def accept_any_question():
    return patch.object(answer_checks, "_is_open_in", lambda parent, question: True)


@contextmanager
def give_all_tiers_one_deadline():
    list_due = passed_questions.list_due_answers

    def list_with_one_deadline(councils, *more):
        for due in list_due(councils, *more):
            source = councils[due.parent].ballot_box.ballots[due.source]
            yield due if due.source == due.question else due._replace(deadline=source.body.deadline)

    with ExitStack() as stack:
        for module in (passed_questions, answer_ballots, answer_checks):
            stack.enter_context(patch.object(module, "list_due_answers", list_with_one_deadline))
        yield


def accept_any_deadline():
    def check(service, ballot):
        parent = service.councils[passed_questions.read_instruction(ballot).parent]
        is_open = answer_checks._is_open_in(parent, ballot.body.effect["ballot"])
        return is_open if ballot.opener is not None else answer_checks.check_answer_ballot(service, ballot)

    return patch.object(relayed_questions, "check_answer_ballot", check)


def open_only_both_sides():
    list_answers = passed_questions.list_whole_answers
    return patch.object(passed_questions, "list_whole_answers", lambda ballot: list_answers(ballot)[:2])


def endorse_without_answering():
    return patch.object(implied_answers, "find_implied_answer", lambda service, endorsement: None)


def accept_any_words():
    return patch.object(answer_checks, "_check_words", lambda view, ballot, due: True)


def accept_any_title():
    return patch.object(answer_checks, "has_own_words", lambda service, ballot: False)
