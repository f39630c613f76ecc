"""Show a decision's money on its page, and overspending on the home page."""

from collections.abc import Iterator
from typing import Final

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.till.decision_messages import describe_decision_entry, describe_sums
from folkmoot.features.till.decision_queries import build_decision_money, is_decided, list_overspending
from folkmoot.features.till.schemas import DecisionMoney
from folkmoot.features.till.spending_queries import find_decision, get_decision
from folkmoot.web import hooks
from folkmoot.web.hooks import AnswerForm, PastEvent
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency

_SHOWN: Final = 5
"""The number of entries on a decision's own page."""


def _get_address(visit: Visit, money: DecisionMoney) -> str:
    return f"{visit.path}/{'b' if money.sort == 'ballot' else 'p'}/{money.id}"


def _build_section(visit: Visit, decision: bytes, most: int | None) -> AnswerForm:
    council = visit.council
    language = get_reader(visit).language
    money = build_decision_money(visit.service, council, visit.names, decision, most)
    values = {
        "money": money,
        "address": _get_address(visit, money),
        "figures": list(describe_sums(money, language)),
        "entries": [(one, describe_decision_entry(one, language)) for one in money.entries],
        "can_pay": money.sums and visit.me in council.book.keepers() and is_decided(council, visit.names, decision),
    }
    return AnswerForm("decision_money.html", values)


@hooks.list_decision_sections.implement
def list_decision_sections(visit: Visit, id: bytes) -> Iterator[AnswerForm]:
    """Yield the section with a decision's sums and latest entries. It is empty until there are any."""
    if (decision := find_decision(visit.council, id)) is not None:
        yield _build_section(visit, decision, None if visit.is_for_download else _SHOWN)


@get("/c/{council:str}/till/decision/{id:str}", sync_to_thread=False)
def show_decision_entries(visit: VisitDependency, id: FromPath[str]) -> Response[str]:
    """Show all entries of a decision."""
    section = _build_section(visit, get_decision(visit.council, id), None)
    return render_page(visit, "decision_entries.html", "decided", **section.what)


@hooks.list_latest_events.implement
def list_latest_events(visit: Visit, since: int) -> Iterator[PastEvent]:
    """Yield news of each decision whose payments went over its allocation. Further payments are no news."""
    for time, money in list_overspending(visit.service, visit.council, visit.names, since):
        words = " ".join(note for _, note in describe_sums(money, get_reader(visit).language) if note)
        yield PastEvent(time, money.title, words, _get_address(visit, money))


ROUTES = hooks.page_routes.provide([show_decision_entries])
