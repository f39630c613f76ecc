"""The page "Decided": all decisions, minutes and answered questions by date, beside texts in force, tasks and roles."""

from collections.abc import Sequence
from datetime import date
from typing import Any, Final, NamedTuple
from urllib.parse import urlencode

from litestar import Response, get
from litestar.params import FromQuery
from litestar.response import Redirect

from folkmoot.views.messages.ballots.ballot_outcomes import describe_result
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title, signed_at
from folkmoot.views.messages.overview import describe_reporter
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.mandates import list_mandates
from folkmoot.views.queries.federation.post_holders import list_posts
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.motions.rules_and_tasks import list_open_tasks, list_rules
from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.web import hooks
from folkmoot.web.components.motions.decision_rows import DecisionRow, add_changes, build_decision_row, find_adopted
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_FIRST_ROWS: Final = 8
"""The number of decisions on the first page, where a phone shows tasks and roles below them."""
_PAGE_ROWS: Final = 50
_MAX_RULES: Final = 7
_MAX_TASKS: Final = 5
_MAX_EXCERPTS: Final = 3
_FIRST_SPAN_MS: Final = 30 * DAY_MS
"""How far back a list first looks for answered questions, in ms."""


class _Decision(NamedTuple):
    """A decision on the page "Decided": a standing rule, or a task to carry out.

    on: the id of the version or ballot that operations about this decision refer to.
    time: when it was decided, in ms.
    words: what was chosen, if the title does not say that.
    """

    on: str
    time: int
    title: str
    words: str
    address: str


class _Task(NamedTuple):
    """A decided task on the page "Decided", with the people who carry it out.

    deed: its assignment, or None if there is none.
    words: who does it and by when, such as `Emil, by 20 January`.
    is_mine: whether it is assigned to the reader.
    """

    decision: _Decision
    deed: UndertakingAnswer | None
    words: str
    is_mine: bool


@get("/c/{council:str}/decided", sync_to_thread=False)
def show_decided(visit: VisitDependency, q: FromQuery[str] = "", after: FromQuery[int] = 0) -> Response[str] | Redirect:
    """Show the page "Decided". Only its first page has the texts in force, the open tasks and the office holders.

    q: words from an old link, which leads to the search.
    after: how many rows to skip, for paging.
    """
    if q:
        return Redirect(f"{visit.path}/search?{urlencode({'q': q})}")
    start, end = (after, after + _PAGE_ROWS) if after > 0 else (0, _FIRST_ROWS)
    listed = _list_rows(visit, end + 1)
    quoted = [row for row in listed[:_FIRST_ROWS] if _is_valid(row.decision)][:_MAX_EXCERPTS]
    rows = visit.service.faults.build_each(
        "features",
        "a line under Decided",
        listed[start:end],
        lambda row: _add_text(visit, row, is_quoted=row in quoted),
    )
    return render_page(
        visit,
        "decided.html",
        "decided",
        rows=rows,
        next=end if len(listed) > end else None,
        present=None if start else _build_present(visit),
    )


@get("/c/{council:str}/decided/all", sync_to_thread=False)
def open_all_decisions(visit: VisitDependency, q: FromQuery[str] = "", after: FromQuery[int] = 0) -> Redirect:
    """Lead old links to the page "Decided"."""
    query = urlencode({name: value for name, value in (("q", q), ("after", after)) if value})
    return Redirect(f"{visit.path}/decided?{query}".removesuffix("?"))


def _build_present(visit: Visit) -> dict[str, Sequence[Any]]:
    """Return the lists of what holds today: `rules`, `above` (names with their texts), `tasks`, `roles`, `posts`."""
    faults = visit.service.faults
    in_force = [id for id in list_rules(visit.council) if not is_ending(visit.service, visit.council, id)]
    rules = faults.build_each("features", "a rule", in_force, lambda decision: _build_decision(visit, decision))
    tasks = faults.build_each(
        "features", "something to do", list_open_tasks(visit.council), lambda decision: _build_task(visit, decision)
    )
    return {
        "rules": _split_rows(sorted(rules, key=lambda rule: rule.time, reverse=True), _MAX_RULES),
        "above": _list_rules_above(visit),
        "tasks": _split_rows(sorted(tasks, key=_get_task_rank), _MAX_TASKS),
        "roles": _list_roles(visit),
        "posts": list_posts(visit.service, visit.council),
    }


def _list_rules_above(visit: Visit) -> list[tuple[str, tuple[Sequence[_Decision], Sequence[_Decision]]]]:
    """List the name of each council above with those of its texts that are in force here."""
    groups = dict[tuple[str, str], list[_Decision]]()
    with visit.service.faults.isolate("features", "the texts of councils above"):
        for text, reporter in list_texts_above(visit.service, visit.council):
            note = "" if reporter is None else describe_reporter(reporter, visit.names.language)
            row = _Decision(text.id, text.time, text.title, note, f"{visit.path}/question/{text.id}")
            groups.setdefault((text.council_name, text.council), []).append(row)
    return [(name, _split_rows(rows, _MAX_RULES)) for (name, _), rows in sorted(groups.items())]


def _is_valid(decision: DecidedAnswer | None) -> bool:
    """Return whether an entry of `list_decisions` is a decision that holds, and not a vote that came to nothing."""
    return decision is not None and decision.ended is None and not (decision.brief and decision.brief.is_void)


def _add_text(visit: Visit, row: DecisionRow, *, is_quoted: bool) -> DecisionRow:
    """Return the row of an adopted text with its changes, and with its words if `is_quoted`.
    Others stay as they are.
    """
    if row.decision is None or (adopted := find_adopted(visit, row.decision)) is None:
        return row
    _, version = adopted
    if row.decision.ended is not None:
        note = visit.names.language.gettext("This version is not in force.")
        row = row._replace(words=f"{row.words} {note}")
    elif is_quoted:
        row = row._replace(text=attachment_text(visit.service, visit.council, version.id, version.body.text))
    return add_changes(visit, row)


def _split_rows(rows: Sequence[Any], limit: int) -> tuple[Sequence[Any], Sequence[Any]]:
    """Split a list into the rows that the page shows at once and those that appear after a press.

    limit: how many are shown at once. If there is only one more, it is shown too.
    """
    return (rows, ()) if len(rows) <= limit + 1 else (rows[:limit], rows[limit:])


def _build_decision(visit: Visit, decision: bytes) -> _Decision:
    """Return a decision in force, as the page "Decided" lists it.

    decision: the id of a text's version, or of a ballot that adopted no text.
    """
    service = visit.service
    council = visit.council
    reader = get_reader(visit)
    ballot = council.ballot_box.ballots.get(decision)
    if ballot is None:
        proposal = council.discussion.proposals[council.discussion.proposal_of[decision]]
        text = council.head.in_force(proposal.id)
        assert text is not None
        title = proposal_title(service, council, proposal, proposal.versions[decision])
        outcome = ""
        time = signed_at(service, council, council.branch.links[text.epoch].operation)
        address = f"p/{format_operation_id(proposal.id)}"
    else:
        result = build_result_line(council, visit.names, ballot)
        assert result is not None
        assert ballot.final is not None
        title = find_ballot_title(service, council, ballot)
        address = f"b/{format_operation_id(ballot.id)}"
        outcome = describe_result(result, reader.language).words if result.elected else ""
        time = ballot.final.time
    return _Decision(
        format_operation_id(decision),
        time,
        title or reader.language.gettext("A proposal"),
        outcome,
        f"{visit.path}/{address}",
    )


def _build_task(visit: Visit, decision: bytes) -> _Task:
    """Build the row for a decided task on the page "Decided", with a line such as `Emil, by 20 January`.

    decision: the id of the decision.
    """
    reader = get_reader(visit)
    language = reader.language
    assignment = build_assignment_answer(visit.service, visit.council, visit.names, decision)
    people = [] if assignment is None else assignment.people
    is_mine = any(person.membership == reader.me for person in people)
    names = [language.gettext("You") if person.membership == reader.me else person.name for person in people]
    text = language.format_list(names) or language.gettext("No one yet")
    if assignment is not None and assignment.by is not None:
        day = language.format_calendar_day(assignment.by, reader.now)
        text = language.gettext("%(people)s, by %(day)s", people=text, day=day)
    return _Task(_build_decision(visit, decision), assignment, text, is_mine)


def _get_task_rank(task: _Task) -> tuple[bool, str, int]:
    """Return the sort key of a task: unassigned tasks come first, then those with the earliest due date."""
    return (
        task.deed is not None and bool(task.deed.people),
        (task.deed and task.deed.by) or date.max.isoformat(),
        task.decision.time,
    )


def _list_roles(visit: Visit) -> list[tuple[str, str, str]]:
    """List the council's delegates and office holders as `(names, role, path of a page with details)`.

    A role is a text such as "Treasurer" or "Represents us in Valley Council".
    """
    language = get_reader(visit).language
    mandates = list_mandates(visit.service, visit.council) if visit.council.head.parents else []
    roles = [
        (
            mandate.delegates[0].name,
            language.gettext("Represents us in %(council)s", council=mandate.parent_name),
            f"{visit.path}/federation/{mandate.parent}/delegate",
        )
        for mandate in mandates
        if mandate.state == "running" and mandate.delegates and not mandate.void
    ]
    for office in councils.list_offices(visit.service, visit.council):
        if names := [member.name for member in office.members]:
            address = f"us/{office.members[0].membership}" if len(names) == 1 else "us"
            task = capitalize(format_task(office.office, language), language)
            roles.append((language.format_list(names), task, f"{visit.path}/{address}"))
    return roles


def _list_rows(visit: Visit, limit: int) -> list[DecisionRow]:
    """List the latest `limit` decisions, minutes and answered questions, the newest first."""
    faults = visit.service.faults
    reader = get_reader(visit)
    decisions = list_decisions(visit.service, visit.council, most=limit, above=True)
    rows = faults.build_each("features", "a line under Decided", decisions, lambda one: build_decision_row(visit, one))
    events = hooks.list_past_events.collect_first(faults, limit, visit)
    rows += [DecisionRow(event.time, event.title, event.words, event.address) for event in events]
    # Features select questions by time, so look further back until the list is full.
    span = _FIRST_SPAN_MS
    while True:
        since = max(reader.now - span, 0)
        results = hooks.list_question_results.collect(faults, visit, since, None)
        times = [*(row.time for row in rows), *(result.time for result in results)]
        if since == 0 or sum(time > since for time in times) >= limit:
            break
        span *= 3
    rows += [
        DecisionRow(time, title, reader.language.gettext("Not binding. %(result)s", result=words), address)
        for time, title, words, address, _ in results
    ]
    return sorted(rows, key=lambda row: -row.time)[:limit]


ROUTES = [open_all_decisions, show_decided]
