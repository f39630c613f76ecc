"""The list of services, the form for their terms, and their section on the page of a text."""

import re
from collections.abc import Iterator
from typing import Any, Literal, NamedTuple

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import Money, format_amount, guess_currency, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.services.assessment_queries import MAX_POOL, MAX_SECONDS, map_versions
from folkmoot.features.services.draft_queries import draft_text, draft_vote, find_title, get_base
from folkmoot.features.services.queries import build_service, list_service_ids, read_terms
from folkmoot.features.services.renewal_queries import Period, add_period, infer_period, read_history
from folkmoot.features.services.schemas import ServiceAsked, ServiceDraft
from folkmoot.features.services.terms import MAX_PROMISES, Terms, to_line
from folkmoot.features.services.warning_queries import is_service
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.web import hooks
from folkmoot.web.components.discussion.previews import PreviewRequest, build_first_preview
from folkmoot.web.components.discussion.proposal_editing import get_proposal, get_version
from folkmoot.web.pages.new_ballot_or_proposal import suggest_ballot_deadlines
from folkmoot.web.pages.proposal_editor import render_new_proposal, render_replacement
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency


class RenewalForm(NamedTuple):
    """The form that renews a service with these `terms`. months, amount: the text in its fields."""

    proposal: str
    title: str
    terms: Terms
    months: str
    amount: str
    error: str = ""


@get("/c/{council:str}/services", sync_to_thread=False)
def show_services(visit: VisitDependency) -> Response[str]:
    """List the council's services."""
    ids = list_service_ids(visit.service, visit.council)
    services = [build_service(visit.service, visit.council, visit.names, id) for id in ids]
    return render_page(visit, "services.html", "us", services=services)


@get("/c/{council:str}/services/new")
async def show_new_service(visit: VisitDependency) -> Response[str]:
    """Show the form for a new service or, once it is filled in, the preview of its text."""
    return await _render_form(visit, None, {})


@get("/c/{council:str}/services/{proposal:str}")
async def show_service_change(
    visit: VisitDependency, proposal: FromPath[str], action: FromQuery[Literal["change", "renew", "end"]] = "change"
) -> Response[str]:
    """Show the form that changes or renews a service, or the preview of the text that ends it."""
    get_proposal(visit, proposal)  # Raises if there is none.
    version, terms = get_base(visit.service, visit.council, proposal)
    title = find_title(visit.service, visit.council, version)
    if action == "end":
        draft = draft_text(visit.service, visit.council, visit.names, ServiceAsked(proposal, action))
        return await _render_preview(visit, proposal, title, draft)
    if action == "renew" or "months" in visit.browser.query_params:
        return await _render_renewal(visit, proposal, title, version, terms)
    fields = {
        "title": title,
        "provider": terms.provider,
        "amount": _format_money(terms.money),
        "review": terms.review.isoformat(),
        "assessors": str(terms.lot) if terms.lot else f"={terms.committee}",
        **{f"promise{number}": promise for number, promise in enumerate(terms.promises, 1)},
    }
    return await _render_form(visit, proposal, fields)


async def _render_renewal(visit: Visit, proposal: str, title: str, version: bytes, terms: Terms) -> Response[str]:
    """Ask for the period and the amount, suggesting the last ones. Go on to the preview if the address has them."""
    typed = visit.browser.query_params
    language = get_reader(visit).language
    day = today(visit.service.clock(), language.zone)
    history = read_history(visit.service, visit.council, version, terms, day)
    if "months" not in typed:
        last = infer_period(history)
        form = RenewalForm(proposal, title, terms, str(last.months), _format_money(Money(last.cost, terms.money.unit)))
        return render_page(visit, "service_renewal.html", "proposals", form=form)
    form = RenewalForm(proposal, title, terms, typed["months"], typed.get("amount", ""))
    try:
        renewed = add_period(history, _parse_period(form, language), day)
        asked = ServiceAsked(proposal, amount=_format_money(renewed.money), review=renewed.review.isoformat())
        draft = draft_text(visit.service, visit.council, visit.names, asked)
    except Refused as refused:
        return render_page(visit, "service_renewal.html", "proposals", form=form._replace(error=refused.message))
    return await _render_preview(visit, proposal, title, draft)


def _parse_period(form: RenewalForm, language: Language) -> Period:
    months = form.months.strip()
    unit = form.terms.money.unit
    if not re.fullmatch(r"\d{1,3}", months) or not int(months):
        raise Refused("service-review", language.gettext("Enter a whole number of months, such as 12."))
    cost = parse_amount(form.amount, unit)
    if not isinstance(cost, Money):
        raise Refused("service-amount", describe_amount_error(cost, language))
    if cost.unit != unit:
        raise Refused("service-amount", language.gettext("Enter the amount in %(currency)s.", currency=unit))
    return Period(int(months), cost.amount)


def _format_money(money: Money) -> str:
    return f"{format_amount(*money)} {money.unit}"


async def _render_form(visit: Visit, proposal: str | None, fields: dict[str, str]) -> Response[str]:
    """Render the form with `fields`, or with those in the address. Go on to the preview if these are in order."""
    typed = dict(visit.browser.query_params.items())
    head = visit.council.head
    error = ""
    warning = ""
    sizes = range(1, len(head.members) + 1) if len(head.members) <= MAX_POOL else ()
    lots = {str(size): size for size in sizes if size in (2, 3, 5, 7) or str(size) == fields.get("assessors")}
    currency = find_usual_currency(visit.council) or guess_currency(visit.browser.headers.get("accept-language", ""))
    if "provider" in typed:
        fields = typed
        chosen = typed.get("assessors", "")
        asked = ServiceAsked(
            proposal,
            provider=typed["provider"],
            amount=typed.get("amount", ""),
            promises=[typed.get(f"promise{number + 1}", "") for number in range(MAX_PROMISES)],
            review=typed.get("review", ""),
            committee=None if chosen in lots else chosen[1:],
            lot=lots.get(chosen),
            language=get_reader(visit).language.code,
        )
        try:
            draft = draft_text(visit.service, visit.council, visit.names, asked, currency, typed.get("title", ""))
        except Refused as refused:
            error = refused.message
        else:
            warning = " ".join(draft.warnings)
            if warning in ("", typed.get("warned")):
                return await _render_preview(visit, proposal, to_line(typed.get("title", "")), draft)
    return render_page(
        visit,
        "service_form.html",
        "proposals",
        proposal=proposal,
        fields=fields,
        currency=currency,
        error=error,
        warning=warning,
        committees=sorted(head.committees),
        lots=lots,
        most=MAX_PROMISES,
    )


async def _render_preview(visit: Visit, proposal: str | None, title: str, draft: ServiceDraft) -> Response[str]:
    filled = hooks.FormDefaults(title, draft.text)
    if proposal is not None:
        return await render_replacement(visit, get_proposal(visit, proposal), filled)
    preview = build_first_preview(PreviewRequest(title, draft.text)) if title else None
    return render_new_proposal(visit, filled=filled, preview=preview, text=None, talk=None, is_task=False, instead=None)


@hooks.list_decision_sections.implement
def list_decision_sections(visit: Visit, proposal: bytes) -> Iterator[hooks.AnswerForm]:
    """Yield the grades and next steps for the text in force. A proposed change gets only the grades."""
    service = visit.service
    council = visit.council
    if (record := council.discussion.proposals.get(proposal)) is None:
        return
    shown = get_version(record, visit.browser.query_params.get("text")) or find_current_text(council, record).version
    version = shown.id
    terms = read_terms(service, council, shown.id)
    if terms is None and not is_service(visit.service, council, proposal):
        return
    values: dict[str, Any] = {"service": None, "vote": None, "graded": None}
    text = council.head.in_force(proposal)
    if text is not None and text.version == version:
        it = values["service"] = build_service(service, council, visit.names, proposal)
        values["is_asked"] = any(one.membership == get_reader(visit).me for one in it.waiting)
        values["has_committee"] = terms is not None and terms.committee in council.head.committees
        can_draw = it.step == "draw" and len(council.head.members) <= MAX_POOL
        if can_draw or (it.step == "assess" and values["is_asked"]):
            ends, usual = suggest_ballot_deadlines(visit)
            latest = service.clock() + (council.charter.durations.notice + MAX_SECONDS) * 1000
            values["vote"] = draft_vote(service, council, visit.names, it)
            values |= {"ends": [end for end in ends if end <= latest], "usual": ends[0] if can_draw else usual}
    elif (
        text is not None
        and version not in map_versions(council).get(proposal, ())
        and is_service(visit.service, council, proposal)
    ):
        it = build_service(service, council, visit.names, proposal)
        values["graded"] = next((one for one in (it.terms, *it.earlier) if one and one.ballots), None)
    yield hooks.AnswerForm("service_section.html", {"what": values})


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[hooks.Beginning]:
    """Yield the entry of the "New" menu, once the council has a committee or a service."""
    if visit.council.head.committees or list_service_ids(visit.service, visit.council):
        yield hooks.Beginning(8, "services/new", get_reader(visit).language.gettext("Commission a service"))


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[hooks.SharedItem]:
    """Yield the row for the page "Us"."""
    is_used = bool(list_service_ids(visit.service, visit.council))
    language = get_reader(visit).language
    purpose = language.gettext("Agree on work that someone does for us, and rate it")
    yield hooks.SharedItem(9, "services", language.gettext("Services"), is_used=is_used, purpose=purpose)


ROUTES = hooks.page_routes.provide([show_new_service, show_service_change, show_services])
