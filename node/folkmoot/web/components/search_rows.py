"""The rows of the search page: people, rules, effects, results and texts of one council."""

import re
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final, NamedTuple

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.discussion.attachments import proposal_title, signed_at
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.motions.charter_notes import get_name
from folkmoot.views.messages.motions.charter_sentences import SECTIONS, TABLE, word_charter
from folkmoot.views.messages.motions.effect_sentences import EffectWording, format_question
from folkmoot.views.messages.motions.effect_wording import word_decision
from folkmoot.views.messages.outcomes import label_stage
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.queries.ballots.ballots import build_ballot_line, find_ballot_title
from folkmoot.views.queries.cache import cached_by_results
from folkmoot.views.queries.councils import list_join_requests
from folkmoot.views.queries.discussion.proposals import build_proposal_line
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot, names_helper_ballot
from folkmoot.views.queries.federation.seats import list_applications
from folkmoot.views.queries.motions.ballot_decisions import build_ballot_decision
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.web import hooks
from folkmoot.web.components.discussion.text_history import list_periods
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.effect_index import find_effects, join_rows
from folkmoot.web.formatted_text import remove_formatting
from folkmoot.web.member_texts import find_body, find_feature_texts, find_import
from folkmoot.web.rendering import get_reader
from folkmoot.web.search_entries import Excerpt, find_excerpt
from folkmoot.web.search_index import MAX_RESULTS, SearchResult, is_in_force
from folkmoot.web.text_sources import describe_source
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

PEOPLE: Final = gettext_noop("People")
IN_FORCE: Final = gettext_noop("In force")
DECIDED: Final = gettext_noop("Decided")
TOPICS: Final = gettext_noop("Topics")
_PRESENT: Final = 1 << 62
"""A time that puts a row above all dated ones."""
_RULE_SECTIONS: Final = {field: key for key, name in SECTIONS.items() for field in TABLE["sections"][name]}


class SearchRow(NamedTuple):
    """One thing that a search has found.

    section: the heading above it, not yet translated.
    symbol: the name of its icon. Empty for a row with the face of `name` and `membership`.
    excerpt: as in `SearchResult`. is_quoted: whether a member wrote it.
    outcome: the result of a vote. state: where a proposal or an uncounted vote stands. words: who wrote it, and when.
    """

    section: str
    title: str
    address: str
    symbol: str = ""
    words: str = ""
    time: int = 0
    excerpt: Excerpt | None = None
    is_quoted: bool = True
    outcome: str = ""
    state: str = ""
    name: str = ""
    membership: str = ""


def list_people_rows(visit: Visit, terms: Sequence[str]) -> Iterator[SearchRow]:
    """Yield the members, and the people and councils that ask to join, whose name or letter has the terms."""
    for name, page, letter in _list_people(visit):
        if excerpt := find_excerpt(f"{name}: {remove_formatting(letter)}" if letter else name, terms):
            row = SearchRow(PEOPLE, name, f"{visit.path}/{page}", name=name, membership=page.partition("/")[2])
            yield row._replace(excerpt=excerpt) if letter else row


def _list_people(visit: Visit) -> Iterator[tuple[str, str, str | None]]:
    for id, member in visit.council.head.members.items():
        yield visit.names.person(id).name, "us" if member.seat else f"us/{format_operation_id(id)}", None
    for request in list_join_requests(visit.service, visit.council):
        yield request.name, f"m/{request.request}", request.letter
    for application in list_applications(visit.service, visit.council, visit.names):
        if application.belongs:
            yield application.name, "communes", application.letter


def list_rule_rows(visit: Visit, terms: Sequence[str]) -> Iterator[SearchRow]:
    """Yield the charter's sentences with the terms. A word of a rule's field, such as `quorum`, finds it too."""
    language = visit.names.language
    for (field, _), text in word_charter(visit.council.charter, language, lambda id: get_name(visit.names, id)).items():
        key = _RULE_SECTIONS[field]
        aliases = set(re.findall("[a-z]{3,}", field)).intersection(terms) - {"rules"}
        section = language.gettext(SECTIONS[key])
        if find_excerpt(" ".join([text, section, *aliases]), terms):
            words = language.gettext("How we decide") + f" · {section}"
            yield SearchRow(IN_FORCE, text, f"{visit.path}/rules?section={key}", "decided", words, _PRESENT)


def list_effect_rows(visit: Visit, terms: Sequence[str]) -> Iterator[SearchRow]:
    """Yield the open motions and the latest `MAX_RESULTS` decided effects whose wording has the terms."""
    service = visit.service
    council = visit.council
    language = visit.names.language
    outcomes = QuestionOutcomes(service, council)
    for id, motion in council.pending().motions.items() if terms else ():
        effect = motion.effect
        is_asked = motion.assents and not isinstance(effect, Adopt)
        wording = word_decision(service, council, visit.names, id) if is_asked else None
        if wording and find_excerpt(f"{wording.title} {join_rows(wording)}", terms):
            if isinstance(effect, Instruct) and _repeats_question(visit, effect.parent, effect.ballot, wording, terms):
                continue
            title = format_question(wording.title, language)
            address = f"{visit.path}/m/{format_operation_id(id)}"
            row = SearchRow(TOPICS, title, address, "proposals", language.gettext("Not decided yet"), _PRESENT)
            if not (outcome := outcomes.find(id)).is_open:
                words = label_stage(outcome.stage, outcome.setback, language)
                row = row._replace(words=words, time=signed_at(service, council, id))
            yield _add_rows(row, wording, terms)
    for epoch, entry, wording in islice(find_effects(service, council, visit.names, terms), MAX_RESULTS):
        if entry["kind"] == "instruct" and _repeats_question(visit, entry["parent"], entry["ballot"], wording, terms):
            continue
        title = wording.summarize(language)
        reason = entry.get("reason", b"")
        time = signed_at(service, council, council.branch.links[epoch].operation)
        words = language.day(time, service.clock())
        if entry["kind"] == "referred":
            title = format_question(title, language)
            words = language.gettext("The delegates agreed %(day)s. The communes have the last word.", day=words)
        ballots = _map_ballots(council).get(reason)
        if entry["kind"] == "referred" and not (outcome := outcomes.find(ballots[0] if ballots else reason)).is_open:
            words = label_stage(outcome.stage, outcome.setback, language)
        if ballots:
            yield _add_rows(_build_ballot_row(visit, council.ballot_box.ballots[ballots[0]], title), wording, terms)
        else:
            page = f"m/{format_operation_id(reason)}" if reason in council.motions else "decided"
            yield _add_rows(SearchRow(DECIDED, title, f"{visit.path}/{page}", "decided", words, time), wording, terms)


def _repeats_question(visit: Visit, parent: bytes, ballot: bytes, wording: EffectWording, terms: Sequence[str]) -> bool:
    """Return whether an answer to a question above is left to that question's row. One found by its reason is not."""
    return bool(find_excerpt(wording.title, terms)) or names_helper_ballot(visit.service, parent, ballot)


def _add_rows(row: SearchRow, wording: EffectWording, terms: Sequence[str]) -> SearchRow:
    """Return a row with the part of the effect that has the first term missing from its title."""
    missing = [term for term in terms if not find_excerpt(row.title, [term])]
    return row._replace(excerpt=find_excerpt(join_rows(wording), missing[:1]), is_quoted=False)


@cached_by_results
def _map_ballots(council: Council) -> dict[bytes, list[bytes]]:
    """Map each certificate, and each version of a text, to the counted ballots that have it or were about it."""
    ballots = dict[bytes, list[bytes]]()
    for id, ballot in council.ballot_box.ballots.items():
        for key in (*ballot.certificates, ballot.adopts) if ballot.final is not None else ():
            if key is not None:
                ballots.setdefault(key, []).append(id)
    return ballots


def _build_ballot_row(visit: Visit, ballot: Ballot, title: str) -> SearchRow:
    decision = build_ballot_decision(visit.service, visit.council, visit.names, ballot)
    return build_result_row(visit, decision, title)._replace(address=f"{visit.path}/b/{format_operation_id(ballot.id)}")


def build_result_row(visit: Visit, decision: DecidedAnswer, title: str) -> SearchRow:
    """Return the row of a decision, or of a vote that ended without one."""
    reader = get_reader(visit)
    status = describe_decision(decision, reader)
    symbol = "close" if status.name in ("refused", "lapsed") else "decided"
    if decision.brief is not None and not decision.brief.is_decision:
        symbol = "close" if decision.brief.final else "now"
    day = reader.language.day(decision.time, reader.now)
    return SearchRow(DECIDED, title, f"{visit.path}/{decision.page}", symbol, day, decision.time, outcome=status.words)


def list_text_rows(visit: Visit, results: Sequence[SearchResult]) -> Iterator[SearchRow]:
    """Yield a row for each of this council's found texts, and one for each result of a vote on it."""
    service = visit.service
    council = visit.council
    language = visit.names.language
    ids = {one.id for one in results if find_feature_texts(council, one.id)}
    ended = hooks.list_question_results.collect(service.faults, visit, 0, lambda id, *_: id in ids) if ids else []
    outcomes = {one.address: language.gettext("Not binding. %(result)s", result=one.words) for one in ended}
    versions = QuestionOutcomes(service, council)
    for one in results:
        row = _build_text_row(visit, one)
        ballot = council.ballot_box.ballots.get(one.id)
        if ballot is not None and is_helper_ballot(service, council, ballot):
            continue
        if ballot is not None and ballot.final is not None:
            yield _build_ballot_row(visit, ballot, row.title)._replace(excerpt=row.excerpt)
        elif ballot is not None:
            yield _add_ballot_state(visit, row, ballot)
        elif one.id in council.discussion.proposal_of:
            yield _add_version_state(visit, versions, row, one.id)
        elif one.id == one.subject and row.address in outcomes:
            yield row._replace(outcome=outcomes[row.address])
        else:
            yield row
        for vote in map(council.ballot_box.ballots.__getitem__, _map_ballots(council).get(one.id, ())):
            yield _build_ballot_row(visit, vote, find_ballot_title(service, council, vote) or row.title)


def _add_ballot_state(visit: Visit, row: SearchRow, ballot: Ballot) -> SearchRow:
    """Return the row of a vote without a result, with the sentence that the list of topics has for it."""
    line = build_ballot_line(visit.service, visit.council, visit.names, ballot)
    is_off, is_held = get_counting_status(visit.hall.local, visit.council)
    state = describe_ballot_status(line, get_reader(visit), off=is_off, held=is_held)
    return row._replace(state=state.words, words=row.name)


def _add_version_state(visit: Visit, outcomes: QuestionOutcomes, row: SearchRow, id: bytes) -> SearchRow:
    """Return the row of a version with its state, unless it is in force or a rival of the text."""
    if row.section == IN_FORCE:
        return row
    council = visit.council
    reader = get_reader(visit)
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    is_text = council.withdrawn(proposal.id) or find_current_text(council, proposal).version.id == id
    if is_text and proposal.id not in council.head.adopted:
        line = build_proposal_line(visit.service, council, outcomes.statuses, proposal)
        return row._replace(state=describe_proposal_status(line, reader).words)
    outcome = outcomes.find(id)
    if outcome.entry is None:
        return row
    period = next((one for one in list_periods(visit, proposal) if one.version.id == id), None)
    state = period.words if period else label_stage(outcome.stage, outcome.setback, reader.language)
    words = reader.language.join_parts(
        [visit.names.person(proposal.versions[id].author).name, reader.language.day(row.time, reader.now)]
    )
    return row._replace(state=state, words=words)


def _build_text_row(visit: Visit, result: SearchResult) -> SearchRow:
    council = visit.council
    names = visit.names
    id = result.id
    title, address, author, day = describe_source(visit, council, names, (id, result.attachment), result.time)
    if result.subject in council.motions and (wording := word_decision(visit.service, council, names, result.subject)):
        title = format_question(wording.title, names.language)
    if id in council.discussion.proposal_of:
        proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
        title = proposal_title(visit.service, council, proposal, proposal.versions[id]) or title
    excerpt = (result.before, result.match, result.after)
    words = names.language.join_parts([author, day])
    is_repeated = id not in council.discussion.remarks and "".join(excerpt).strip("…") in title
    row = SearchRow(TOPICS, title, address, "text", words, result.time, None if is_repeated else excerpt)
    if is_in_force(council, id):
        return row._replace(section=DECIDED if is_ending(visit.service, council, id) else IN_FORCE)
    if id in council.assemblies:
        return row._replace(section=gettext_noop("Assemblies"), symbol="calendar")
    if find_import(find_body(council, id)):
        return row._replace(section=gettext_noop("Archive"))
    if (texts := find_feature_texts(council, id)) and texts.name:
        return row._replace(section=texts.name)
    person = names.person(council.membership_of(id))
    return row._replace(symbol="", name=person.name, membership=person.membership or "")
