"""The rows of the search page for the councils above: their texts in force, their decisions and their questions."""

from collections.abc import Iterator, Sequence
from itertools import islice

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.outcomes import describe_setback
from folkmoot.views.messages.overview import describe_reporter, format_decision_title
from folkmoot.views.queries.federation.binding_decisions import had_part_in
from folkmoot.views.queries.federation.councils_above import list_tiers_above
from folkmoot.views.queries.federation.federation_questions import (
    FederationQuestion,
    drop_amended,
    find_question_title,
    list_federation_questions,
)
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, find_question_id
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.views.queries.federation.wordings import list_ballot_wording, read_version_text
from folkmoot.web.components.federation.question_rows import build_question_row, merge_helper_ballots
from folkmoot.web.components.search_rows import DECIDED, IN_FORCE, TOPICS, SearchRow, build_result_row
from folkmoot.web.formatted_text import remove_formatting
from folkmoot.web.search_entries import Excerpt, find_excerpt
from folkmoot.web.search_index import MAX_RESULTS
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def list_rows_above(visit: Visit, terms: Sequence[str]) -> Iterator[SearchRow]:
    """Yield what has the terms among all that the reader may read of the councils above, except their debates."""
    if not terms:
        return
    service = visit.service
    language = visit.names.language
    listed = set[str]()
    for text, reporter in list_texts_above(service, visit.council):
        listed.add(text.id)
        if excerpt := _match(text.title, [text.text], terms):
            notes = [] if reporter is None else [describe_reporter(reporter, language)]
            words = language.join_parts([text.council_name, *notes])
            yield SearchRow(IN_FORCE, text.title, f"{visit.path}/question/{text.id}", "text", words, text.time, excerpt)
    outcomes = OutcomesAbove(service, visit.council)
    yield from islice(_list_questions(visit, outcomes, terms, listed), MAX_RESULTS)
    for result in outcomes.list_without_debate():
        if find_excerpt(result.title or "", terms):
            yield build_result_row(visit, result, format_decision_title(result))


def _list_questions(
    visit: Visit, outcomes: OutcomesAbove, terms: Sequence[str], listed: set[str]
) -> Iterator[SearchRow]:
    """Yield each question of the followed tiers once, from the highest that has it. listed: the versions to skip."""
    service = visit.service
    higher = set[bytes]()
    for parent, child in reversed(list_tiers_above(service, visit.council)):
        questions = drop_amended(list_federation_questions(service, parent, child))
        for question in merge_helper_ballots(visit, parent, questions, higher):
            is_relayed = question.relays is not None and question.relays.ballot in higher
            if is_relayed or format_operation_id(question.subject or question.id) in listed:
                continue
            above = None if question.vote is None else describe_vote_above(service, parent, question.vote)
            ballot = question.asking or question.vote
            asked = None if ballot is None else find_question_id(service, parent, ballot)
            title = above.title if above else find_question_title(service, parent, question)
            texts = _read_passed(visit, asked) if above and asked else _read_wording(visit, parent, child, question)
            if (excerpt := _match(title, texts, terms)) is None:
                continue
            result = None
            if asked is not None and not question.is_open:
                result = outcomes.find_final(asked) or outcomes.find_for_subject(question.subject or asked)
            if result is not None:
                yield build_result_row(visit, result, title)._replace(excerpt=excerpt)
                continue
            row = build_question_row(visit, parent, question, child)
            is_open = question.is_open or (above and asked and outcomes.find_decider(asked))
            section, symbol = (TOPICS, "proposals") if is_open else (DECIDED, "text")
            name = visit.names.council(parent.id)
            state = row.words
            if question.is_open and question.setback is not None:
                language = adapt_language(visit.names.language, parent.charter.name)
                state = f"{describe_setback(question.setback, language)} {state}"
            yield SearchRow(section, row.title, row.address, symbol, name, question.time, excerpt, state=state)
        higher |= {ballot.id for question in questions for ballot in question.ballots}


def _read_wording(visit: Visit, parent: Council, child: Council, question: FederationQuestion) -> list[str | None]:
    """Return the words of a question, as far as its council shares its debate or has put it to `child`."""
    is_shared = shares_debate(parent)
    if is_shared and question.proposal is not None:
        return [read_version_text(visit.service, parent, question.id)]
    ballots = [
        one for one in (question.asking, question.vote) if one and (is_shared or had_part_in(parent, one, child))
    ]
    return list_ballot_wording(visit.service, parent, ballots[0]) if ballots else []


def _read_passed(visit: Visit, id: bytes) -> list[str | None]:
    passed = find_passed_question(visit.service, visit.council, id)
    return [] if passed is None or passed.words is None else [passed.words.text]


def _match(title: str, texts: Sequence[str | None], terms: Sequence[str]) -> Excerpt | None:
    """Return an excerpt with a term that the title lacks, or an empty one. None unless both together have all terms."""
    missing = [term for term in terms if not find_excerpt(title, [term])]
    return find_excerpt(remove_formatting("\n\n".join(filter(None, texts))), missing) if missing else ("", "", "")
