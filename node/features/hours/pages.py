"""The pages of the time bank: who helped whom, whether that is correct, and how many hours a member has to give back."""

from collections.abc import Iterator
from datetime import date
from typing import Any, Final, NamedTuple
from urllib.parse import urlencode

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages.amounts import format_duration
from node.api.queries.comments import list_comments
from node.api.queries.corrected_entries import list_corrected_entries
from node.features import SharedItem
from node.features.hours import messages, queries
from node.features.hours.intercouncil_queries import list_parent_hours as beyond
from node.features.hours.schemas import EntryAnswer
from node.parsing.dates import today
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.ids import Membership, parse_operation_id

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


def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the time bank's row for the council's overview page ("Us"), with the reader's balance."""
    language, minutes = get_reader(visit).language, queries.compute_balances(visit.council)[visit.me]
    long = format_duration(abs(minutes), language)
    words = (
        language.gettext("Given: %(long)s", long=long)
        if minutes > 0
        else language.gettext("Received: %(long)s", long=long)
        if minutes
        else language.gettext("As much given as received")
    )
    yield SharedItem(4, "hours", language.gettext("Time bank"), words, bool(queries.list_years(visit.council)))


@get("/c/{council:str}/hours", sync_to_thread=False)
def show_hours(
    visit: VisitDependency, what: FromQuery[str] = "", day: FromQuery[date | None] = None, minutes: FromQuery[int] = 60
) -> Response[str]:
    """Show the time bank: the reader's balance, the entries that they have to confirm, and the latest entries.

    what, day, minutes: initial values of the form for recording work done for the whole council.
    """
    reader = get_reader(visit)
    here = today(reader.now, reader.language.zone)
    found = queries.build_hours(visit.service, visit.council, visit.names, visit.me, _MAX_LATEST + queries.MAX_ASKED)
    asks = {one.entry for one in found.asked}
    return render_page(
        visit,
        "hours.html",
        "us",
        it=found,
        balance=messages.describe_balance(found, reader),
        asked=[_build_entry_view(visit, one) for one in found.asked],
        several=[(messages.describe_entries_of_author(one, reader), one) for one in found.several[:_MAX_AUTHORS]],
        latest=[_build_entry_view(visit, one) for one in found.entries if one.entry not in asks][:_MAX_LATEST],
        others=[one for one in visit.people if one.membership != reader.me],
        beside=[one for above in beyond(visit.service, visit.council, visit.me) for one in above.beside],
        lengths=[(minutes, format_duration(minutes, reader.language)) for minutes in _LENGTHS],
        gifts=[(minutes, format_duration(minutes, reader.language)) for minutes in _list_gift_lengths(found.balance)],
        today=here.isoformat(),
        draft=what[:_MAX_TEXT],
        took=min(_LENGTHS, key=lambda one: abs(one - minutes)),
        when=(here if day is None else min(day, here)).isoformat(),
        promise=reader.language.gettext(messages.HOURS_NOTICE),
        public=visit.council.charter.visibility == "public",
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
    member, start = Membership(parse_operation_id(who)) if who else None, max(0, skip)
    found = queries.build_hours(
        visit.service, visit.council, visit.names, visit.me, start + _PAGE_SIZE + 1, year or None, member
    )
    more = urlencode({"year": year, "who": who, "skip": start + _PAGE_SIZE})
    return render_page(
        visit,
        "hours_history.html",
        "us",
        found=[_build_entry_view(visit, one) for one in found.entries[start : start + _PAGE_SIZE]],
        earlier=f"?{more}" if len(found.entries) > start + _PAGE_SIZE else None,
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


def show_entry(visit: Visit, id: bytes) -> Response[str] | None:
    """Show the time bank entry `id` with its comments. Return None if the id belongs to something else."""
    found = queries.find_hours_entry(visit.service, visit.council, visit.names, visit.me, id)
    if found is None:
        return None
    entry = visit.council.book.entry(id)
    text = None if entry is None else entry.body.text
    return render_page(
        visit,
        "entry.html",
        "us",
        it=found,
        told=_build_entry_view(visit, found),
        undo=_can_undo(visit, found),
        asked=any(one.id == id for one in queries.list_entries_to_confirm(visit.council, visit.me)),
        said=list_comments(visit.service, visit.council, visit.names, id),
        today=today(get_reader(visit).now, get_reader(visit).language.zone).isoformat(),
        attachment=None if text is None or text in visit.council.erased(id) else text,
        **_build_common_context(visit),
    )


def _can_undo(visit: Visit, entry: EntryAnswer) -> bool:
    """Return whether the signed-in member can undo help between two members that is recorded in the time bank.

    That is allowed for the member who gave the time, and for the receiver if the receiver recorded the entry. It is not
    allowed for gifts, or for entries that await confirmation or were corrected already.
    """
    me, gave, had = get_reader(visit).me, entry.gave.membership, None if entry.had is None else entry.had.membership
    mine = me in (gave, had if entry.author.membership == me else None)
    waits = (
        entry.waits
        or entry.anybody
        or entry.on
        or parse_operation_id(entry.entry) in list_corrected_entries(visit.council)
    )
    return mine and None not in (gave, had) and not waits


def _build_entry_view(visit: Visit, one: EntryAnswer) -> _EntryView:
    reader = get_reader(visit)
    return _EntryView(
        one,
        messages.describe_entry(one, reader),
        messages.describe_entry_state(one, reader),
        messages.describe_possible_duplicate(one, reader),
    )


def _build_common_context(visit: Visit) -> dict[str, Any]:
    """Return the template variables that all pages of the time bank share.

    `longest` is the maximum length of a description, and `on` is a function that formats a day for the reader.
    """
    reader = get_reader(visit)
    return {"longest": _MAX_TEXT, "on": lambda day: reader.language.format_calendar_day(day, reader.now)}


ROUTES = [show_hours_history, show_hours]
