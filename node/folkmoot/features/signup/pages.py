"""Web pages for creating, viewing and joining sign-up lists for events with limited places, such as a trip.

The module also adds these lists to the home page, the overview of a day and the "New" menu.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from functools import partial
from typing import Any, Final

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.signup import messages, queries
from folkmoot.features.signup.offer import LoadedSignupList
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.hooks import AnswerForm, DayEntry, DayEntryDetail, SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_PAST: Final = 10
_MAX_DAYS_AHEAD: Final = 3 * 366


def _get_today(visit: Visit) -> date:
    reader = get_reader(visit)
    return today(reader.now, reader.language.zone)


def _list_upcoming_offers(visit: Visit) -> list[LoadedSignupList]:
    offers = queries.list_coming_offers(visit.service, visit.council, _get_today(visit))
    return [offer for offer in offers if offer.state != "cancelled"]


def _is_person(visit: Visit) -> bool:
    return visit.council.head.members[visit.me].seat is None


def _build_helpers(visit: Visit) -> dict[str, Any]:
    """Return the functions that templates call to show a sign-up list, such as `describe_places`, keyed by name."""
    language = get_reader(visit).language
    return {
        "describe_places": partial(messages.describe_places, language=language),
        "describe_signup": partial(messages.describe_signup, language=language),
        "own_signups": lambda offer: {one.slot: one for one in offer.list_signups(visit.me)},
        "name_of": lambda member: visit.names.person(member).name,
    }


@get("/c/{council:str}/signup", sync_to_thread=False)
def show_signup_lists(visit: VisitDependency) -> Response[str]:
    """Show the coming sign-up lists, and the latest past ones."""
    past = queries.list_past_offers(visit.service, visit.council, _get_today(visit), _MAX_PAST)
    context = {"coming": _list_upcoming_offers(visit), "past": past, "can_offer": _is_person(visit)}
    return render_page(visit, "signup_lists.html", "us", **context, **_build_helpers(visit))


@get("/c/{council:str}/signup/new", sync_to_thread=False)
def show_signup_form(visit: VisitDependency) -> Response[str]:
    """Show the form for creating a sign-up list, such as for a trip or a workshop with limited places."""
    first = _get_today(visit)
    return render_page(visit, "new_signup.html", "new", first=first, last=first + timedelta(days=_MAX_DAYS_AHEAD))


@get("/c/{council:str}/signup/{offer:str}", sync_to_thread=False)
def show_signup_list(visit: VisitDependency, offer: FromPath[str]) -> Response[str]:
    """Show one sign-up list with its comments."""
    details = queries.get_offer(visit.service, visit.council, parse_operation_id(offer))
    source = details.source
    return render_page(
        visit,
        "signup.html",
        "us",
        it=details,
        text=attachment_text(visit.service, visit.council, source.id, source.offer.text),
        is_past=details.day < _get_today(visit).isoformat(),
        discussion=build_discussion(visit, source.id, source.id),
        **_build_helpers(visit),
    )


@hooks.build_answer_form.implement
def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return the home page's form for joining the sign-up list `id`, or None if the id belongs to something else."""
    source = visit.council.signups.find(parse_operation_id(id))
    if source is None:
        return None
    offer = queries.build_offer(visit.service, visit.council, source)
    until = queries.get_end(offer, get_reader(visit).language.zone)
    return AnswerForm("signup_answer.html", {"it": offer, **_build_helpers(visit)}, offer.title, until)


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the row for sign-up lists on the overview page "Us", with the title of the next upcoming list."""
    gettext = get_reader(visit).language.gettext
    title = next((one.title or "" for one in _list_upcoming_offers(visit)), "")
    if not _is_person(visit):
        return
    if visit.council.signups.all():
        yield SharedItem(8, "signup", gettext("Sign-up lists"), title)
    else:
        purpose = gettext("Let people sign up, such as for a trip or a meal")
        yield SharedItem(8, "signup/new", gettext("Offer places"), is_used=False, purpose=purpose)


@hooks.list_day_entries.implement
def list_day_entries(visit: Visit, first: date, days: int) -> Iterator[DayEntry]:
    """Yield the sign-up events that the reader organises or has a place in, for `days` days starting at `first`."""
    language = get_reader(visit).language
    for offer in _list_upcoming_offers(visit):
        day = date.fromisoformat(offer.day)
        page = f"signup/{offer.id}"
        if not 0 <= (day - first).days < days:
            continue
        own_slots = [signup.slot for signup in offer.list_signups(visit.me) if signup.status == "place"]
        if own_slots:
            parts = [DayEntryDetail(messages.name_slot(offer, slot, language), page) for slot in own_slots]
            yield DayEntry(day, "mine", language.gettext("Your place"), parts)
        elif offer.source.by == visit.me and offer.title:
            yield DayEntry(day, "mine", language.gettext("You organise"), [DayEntryDetail(offer.title, page)])


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the path of the sign-up list that an operation belongs to, or None if it belongs to none."""
    signup_list = council.signups.find(id)
    return None if signup_list is None else f"signup/{format_operation_id(signup_list.id)}"


ROUTES = hooks.page_routes.provide([show_signup_form, show_signup_list, show_signup_lists])
