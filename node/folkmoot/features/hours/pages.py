"""The pages of the time bank: who helped whom, whether that is correct, and how many hours a member has
to give back.
"""

from collections.abc import Iterator
from datetime import date
from typing import Any, Final, NamedTuple
from urllib.parse import urlencode

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.repeats_pages import build_repeat_views
from folkmoot.features.hours import messages, queries
from folkmoot.features.hours.intercouncil_queries import list_parent_hours as beyond
from folkmoot.features.hours.schemas import EntryAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.web import hooks
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.hooks import SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import Membership, parse_operation_id

_MAX_LATEST: Final = 20
_PAGE_SIZE: Final = 50
_MAX_AUTHORS: Final = 5
"""The maximum number of members for whom the page offers to confirm all hours that they recorded together.

Others are shown after these have been answered.
"""
_MAX_TEXT: Final = 200
"""The longest description of help that the form accepts, in characters."""
_LENGTHS: Final = (*range(15, 120, 15), *range(120, 480, 30), *range(480, messages.MAX_ENTRY_MINUTES + 1, 60))
"""The lengths that can be chosen, in minutes, so that no one has to type a number."""


class _EntryView(NamedTuple):
    """A time bank entry (a record of hours of help), with the sentences that the page shows about it.

    words: who helped whom.
    waits: why the hours are not in the balances yet, or who objected after they were added.
    alike: a warning if it may be a duplicate.
    """

    entry: EntryAnswer
    words: str
    waits: str
    alike: str


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the time bank's row for the council's overview page ("Us"), with the reader's balance."""
    language = get_reader(visit).language
    minutes = queries.compute_balances(visit.council)[visit.me]
    duration = format_duration(abs(minutes), language)
    if minutes > 0:
        note = language.gettext("Given: %(long)s", long=duration)
    elif minutes < 0:
        note = language.gettext("Received: %(long)s", long=duration)
    else:
        note = language.gettext("As much given as received")
    purpose = language.gettext("Record the hours that we help each other")
    yield SharedItem(4, "hours", language.gettext("Time bank"), note, bool(queries.list_years(visit.council)), purpose)


@get("/c/{council:str}/hours", sync_to_thread=False)
def show_hours(
    visit: VisitDependency, what: FromQuery[str] = "", day: FromQuery[date | None] = None, minutes: FromQuery[int] = 60
) -> Response[str]:
    """Show the time bank: the reader's balance, the entries that they have to confirm, and the latest entries.

    what, day, minutes: initial values of the form for recording work done for the whole council.
    """
    reader = get_reader(visit)
    current_day = today(reader.now, reader.language.zone)
    hours = queries.build_hours(visit.service, visit.council, visit.names, visit.me, _MAX_LATEST + queries.MAX_ASKED)
    asked_ids = {entry.entry for entry in hours.asked}
    is_possible = 0 < minutes <= messages.MAX_ENTRY_MINUTES
    lengths = sorted({*_LENGTHS, minutes}) if is_possible else _LENGTHS
    return render_page(
        visit,
        "hours.html",
        "us",
        it=hours,
        repeats=build_repeat_views(visit, "hours"),
        balance=messages.describe_balance(hours, reader),
        asked=[_build_entry_view(visit, entry) for entry in hours.asked],
        several=[(messages.describe_entries_of_author(batch, reader), batch) for batch in hours.several[:_MAX_AUTHORS]],
        latest=[_build_entry_view(visit, entry) for entry in hours.entries if entry.entry not in asked_ids][
            :_MAX_LATEST
        ],
        others=[person for person in visit.people if person.membership != reader.me],
        beside=[sibling for parent in beyond(visit.service, visit.council, visit.me) for sibling in parent.beside],
        lengths=[(length, format_duration(length, reader.language)) for length in lengths],
        gifts=[(minutes, format_duration(minutes, reader.language)) for minutes in _list_gift_lengths(hours.balance)],
        today=current_day.isoformat(),
        draft=what[:_MAX_TEXT],
        took=minutes if is_possible else None,
        when=(day or current_day).isoformat(),
        promise=reader.language.gettext(messages.HOURS_NOTICE),
        **_build_common_context(visit),
    )


@get("/c/{council:str}/hours/all", sync_to_thread=False)
def show_hours_history(
    visit: VisitDependency, year: FromQuery[str] = "", who: FromQuery[str] = "", skip: FromQuery[int] = 0
) -> Response[str]:
    """Show the entries of the time bank, the newest first.

    year: only show entries of this year, such as `2027`.
    who: only show entries that involve the member with this membership id.
    skip: how many entries to skip, for paging.
    """
    member = Membership(parse_operation_id(who)) if who else None
    start = max(0, skip)
    hours = queries.build_hours(
        visit.service, visit.council, visit.names, visit.me, start + _PAGE_SIZE + 1, year or None, member
    )
    query = urlencode({"year": year, "who": who, "skip": start + _PAGE_SIZE})
    return render_page(
        visit,
        "hours_history.html",
        "us",
        found=[_build_entry_view(visit, entry) for entry in hours.entries[start : start + _PAGE_SIZE]],
        earlier=f"?{query}" if len(hours.entries) > start + _PAGE_SIZE else None,
        years=queries.list_years(visit.council),
        year=year,
        members=visit.people,
        who=who,
        **_build_common_context(visit),
    )


def _list_gift_lengths(balance: int) -> list[int]:
    """Return the amounts, in minutes, that the form offers to a member who gives time away.

    These are the usual durations below the member's `balance`, and the whole balance.
    """
    return sorted({*(minutes for minutes in _LENGTHS if minutes < balance), balance}) if balance > 0 else []


@hooks.show_entry.implement
def show_entry(visit: Visit, id: bytes) -> Response[str] | None:
    """Show the time bank entry `id` with its comments. Return None if the id belongs to something else."""
    answer = queries.find_hours_entry(visit.service, visit.council, visit.names, visit.me, id)
    if answer is None:
        return None
    entry = visit.council.book.entry(id)
    assert entry is not None  # It has an answer.
    id = entry.id  # The address can name a twin.
    twins = visit.council.book.list_twins(id)
    text = entry.body.text
    return render_page(
        visit,
        "entry.html",
        "us",
        it=answer,
        told=_build_entry_view(visit, answer),
        undo=_can_undo(visit, answer),
        asked=any(other.id == id for other in queries.list_entries_to_confirm(visit.council, visit.me)),
        discussion=build_discussion(visit, id, id, related=twins),
        today=today(get_reader(visit).now, get_reader(visit).language.zone).isoformat(),
        attachment=None if text in visit.council.erased(id) else text,
        **_build_common_context(visit),
    )


def _can_undo(visit: Visit, entry: EntryAnswer) -> bool:
    """Return whether the signed-in member can undo help between two members that is recorded in the time bank.

    That is allowed for the member who gave the time, and for the receiver if the receiver recorded the entry. It is not
    allowed for gifts, or for entries that await confirmation or were corrected already.
    """
    me = get_reader(visit).me
    giver = entry.gave.membership
    receiver = None if entry.had is None else entry.had.membership
    is_allowed = me in (giver, receiver if entry.author.membership == me else None)
    is_excluded = (
        entry.waits
        or entry.anybody
        or entry.on
        or parse_operation_id(entry.entry) in list_corrected_entries(visit.council)
    )
    return is_allowed and None not in (giver, receiver) and not is_excluded


def _build_entry_view(visit: Visit, entry: EntryAnswer) -> _EntryView:
    reader = get_reader(visit)
    return _EntryView(
        entry,
        messages.describe_entry(entry, reader),
        messages.describe_entry_state(entry, reader),
        messages.describe_possible_duplicate(entry, reader),
    )


def _build_common_context(visit: Visit) -> dict[str, Any]:
    """Return the template variables that all pages of the time bank share.

    `longest` is the maximum length of a description, and `on` is a function that formats a day for the reader.
    """
    reader = get_reader(visit)
    return {"longest": _MAX_TEXT, "on": lambda day: reader.language.format_calendar_day(day, reader.now)}


ROUTES = hooks.page_routes.provide([show_hours_history, show_hours])
