"""The page "Decided": our rules, what is to be done, who has which role, and the latest minutes.

All decisions by date are on a page of their own, and can be searched there by title and month.
"""

from collections.abc import Sequence
from datetime import date
from typing import Any, Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery

from node import features
from node.api.messages import status
from node.api.messages.assignments import describe_assignment
from node.api.messages.attachments import proposal_title, signed_at
from node.api.messages.phrases import format_task
from node.api.messages.reader_context import capitalize
from node.api.queries import councils
from node.api.queries.assignments import build_assignment_answer
from node.api.queries.ballot_results import build_result_line
from node.api.queries.ballots import find_ballot_title
from node.api.queries.decisions import list_decisions
from node.api.queries.mandates import list_mandates
from node.api.queries.rules_and_tasks import list_open_tasks, list_rules
from node.api.schemas.annotations import UndertakingAnswer
from node.web.rendering import get_reader, render_page
from node.web.search_text import normalize_for_search
from node.web.visits import Visit, VisitDependency
from protocol.ids import format_operation_id

_PAGE_ROWS: Final = 50
"""The number of rows on one page of the list with all decisions."""
_MAX_RULES: Final = 7
_MAX_TASKS: Final = 5
_MAX_RESULTS: Final = 3
_RESULTS_MS: Final = 90 * 86_400_000
"""How long the page shows the result of a question, in ms."""
_PAGE_PREFIXES: Final = {"ballot": "b", "proposal": "p", "motion": "m"}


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


class _Row(NamedTuple):
    """A row in the chronological list of decisions.

    words: the text shown with the title, such as the outcome.
    address: the path of the decision's page.
    deed: a sentence about who carries out the decision, or None.
    month: the month in which it was made, formatted for display.
    """

    title: str
    words: str
    address: str
    deed: str | None
    month: str


@get("/c/{council:str}/decided", sync_to_thread=False)
def show_decided(visit: VisitDependency, q: FromQuery[str] = "", after: FromQuery[int] = 0) -> Response[str]:
    """Show the page "Decided": the council's rules in force, open tasks, office holders and latest minutes.

    With a search (`q`) or an offset (`after`), as in old links, show the list of all decisions by date instead.
    """
    if q or after:
        return _render_list(visit, q, after)
    faults = visit.service.faults
    rules = faults.build_each(
        "features", "a rule", list_rules(visit.council), lambda decision: _build_decision(visit, decision)
    )
    tasks = faults.build_each(
        "features", "something to do", list_open_tasks(visit.council), lambda decision: _build_task(visit, decision)
    )
    minutes = features.collect_from_features(faults, "pages", "list_past_events", visit, most=1)
    since = get_reader(visit).now - _RESULTS_MS
    results = features.collect_from_features(faults, "pages", "list_question_results", visit, since, most=_MAX_RESULTS)
    return render_page(
        visit,
        "decided.html",
        "decided",
        rules=_split_rows(sorted(rules, key=lambda rule: rule.time, reverse=True), _MAX_RULES),
        tasks=_split_rows(sorted(tasks, key=_get_task_rank), _MAX_TASKS),
        roles=_list_roles(visit),
        minutes=max(minutes, key=lambda event: event.time, default=None),
        results=sorted(results, key=lambda result: result.time, reverse=True)[:_MAX_RESULTS],
        has_more=bool(minutes or list_decisions(visit.service, visit.council, most=1, above=True)),
    )


def _split_rows(rows: Sequence[Any], limit: int) -> tuple[Sequence[Any], Sequence[Any]]:
    """Split a list into the rows that the page shows at once and those that appear after a press.

    limit: how many are shown at once. If there is only one more, it is shown too.
    """
    return (rows, ()) if len(rows) <= limit + 1 else (rows[:limit], rows[limit:])


def _build_decision(visit: Visit, decision: bytes) -> _Decision:
    """Return a decision in force, as the page "Decided" lists it.

    decision: the id of a text's version, or of a ballot that adopted no text.
    """
    service, council, reader = visit.service, visit.council, get_reader(visit)
    ballot = council.box.ballots.get(decision)
    if ballot is None:
        proposal = council.talk.proposals[council.talk.proposal_of[decision]]
        text = council.head.in_force(proposal.id)
        assert text is not None
        title, outcome = proposal_title(service, council, proposal, proposal.versions[decision]), ""
        time = signed_at(service, council, council.branch.links[text.epoch].operation)
        address = f"p/{format_operation_id(proposal.id)}"
    else:
        result = build_result_line(council, visit.names, ballot)
        assert result is not None
        assert ballot.final is not None
        title, address = find_ballot_title(service, council, ballot), f"b/{format_operation_id(ballot.id)}"
        outcome, time = (
            status.describe_result(result, reader.language).words if result.elected else "",
            ballot.final.time,
        )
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
            f"{visit.path}/above/{mandate.parent}",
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


@get("/c/{council:str}/decided/all", sync_to_thread=False)
def show_all_decisions(visit: VisitDependency, q: FromQuery[str] = "", after: FromQuery[int] = 0) -> Response[str]:
    """Show the list of all decisions, the newest first.

    q: words to search for in the title or the month.
    after: how many rows to skip, for paging.
    """
    return _render_list(visit, q, after)


def _render_list(visit: Visit, q: str, after: int) -> Response[str]:
    reader, start = get_reader(visit), max(after, 0)
    limit = None if q else start + _PAGE_ROWS + 1
    decisions = visit.service.faults.build_each(
        "features",
        "a line under Decided",
        list_decisions(visit.service, visit.council, most=limit, above=True),
        lambda decision: (
            decision.time,
            decision.title or f"{status.format_decision_title(decision)}.",
            status.describe_decision(decision, reader).words,
            f"{visit.path}/{'asked' if decision.above or decision.by else _PAGE_PREFIXES[decision.sort]}/{decision.id}",
            None if decision.deed is None else describe_assignment(decision.deed, reader),
        ),
    )
    past = features.collect_from_features(visit.service.faults, "pages", "list_past_events", visit, most=limit)
    rows = [
        _Row(title, summary, address, deed, reader.language.format_month_of_time(time))
        for time, title, summary, address, deed in sorted(
            [*decisions, *((*event, None) for event in past)], key=lambda entry: -entry[0]
        )
    ]
    if terms := normalize_for_search(q).split():
        rows = [row for row in rows if all(word in normalize_for_search(f"{row.title} {row.month}") for word in terms)]
    return render_page(
        visit,
        "decisions_by_date.html",
        "decided",
        rows=rows[start : start + _PAGE_ROWS],
        q=q,
        month=reader.language.format_month_of_time(reader.now),
        next=start + _PAGE_ROWS if len(rows) > start + _PAGE_ROWS else None,
    )


ROUTES = [show_all_decisions, show_decided]
