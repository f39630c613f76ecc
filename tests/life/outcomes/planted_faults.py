"""Faults that are planted in the real code, to show that the law finds them. Each lasts for a `with` block."""

from unittest.mock import patch

from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.views.queries.ballots import ballot_results
from folkmoot.views.queries.federation import head_counts, own_part, shared_votes
from folkmoot.views.queries.federation.federation_questions import drop_amended
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.web.components.federation import commune_questions, search_rows_above
from tests.support.harness.planted_code import plant


def count_support_for_no_as_yes():
    return patch.object(head_counts, "describe_vote_above", lambda *_: None)


def report_our_no_as_yes():
    return patch.object(own_part, "describe_vote_above", lambda *_: None)


def search_only_at_home():
    return patch.object(search_rows_above, "list_tiers_above", lambda *_: [])


def forget_what_replaced_a_wording():
    return plant(QuestionOutcomes._follow_version, 'Setback("amended"), successor=successor.id', "None")()


def list_every_wording():
    return plant(drop_amended, "one.is_amended", "False")()


def show_the_lists_above():
    return plant(describe_instruction, "if instruction.is_tally:", "if False:")()


def call_a_tally_a_lead():
    return patch.object(commune_questions, "build_shared_vote", lambda *_: None)


def leave_the_figures_multiplied():
    return patch.object(ballot_results, "divide_stages", lambda result, _: result)


def show_totals_in_an_election():
    return patch.object(shared_votes, "NONE_OF_THEM", "")
