"""Export a council's accounts of money or hours as files to download, with all entries that affect the balances."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache, partial
from typing import Final

import trio

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.corrected_entries_queries import map_undone_payments
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry, NamedLine
from folkmoot.features.accounts.exports import export_entries, get_export_format
from folkmoot.features.accounts.period_totals import SHARES_HEADING
from folkmoot.features.accounts.shares_queries import is_share_entry
from folkmoot.features.accounts.table_headings_messages import get_headings
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import (
    COUNCIL_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    TRANSIT_ACCOUNT,
)
from folkmoot_protocol.council.accounting.accounts import Account as Of
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.accounts import EntryLine as BookLine
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership, format_operation_id

MEDIA_TYPES: Final = {
    ".xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
    ".csv": "text/csv; charset=utf-8",
    ".journal": "text/plain; charset=utf-8",
    ".beancount": "text/plain; charset=utf-8",
}
"""File extension -> media type."""
_BATCH_SIZE: Final = 500


async def export_accounts(
    service: CouncilSource, council: Council, names: PeopleNames, file: str, language: Language | None = None
) -> tuple[bytes, str]:
    """Export a council's accounts, and return the file's contents and its media type.

    The node keeps answering other requests during the export.

    file: `hours` or `money`, with the extension of the format, such as `hours.xlsx`.
    language: the language of the column headings; None for English.
    """
    suffix = get_export_format(file)
    kind = file.removesuffix(suffix)
    if kind not in ("hours", "money"):
        raise Refused("book-form", "Only hours and money can be exported: ask for hours.xlsx or money.xlsx.")
    entries = list(council.book.entries())
    items = list[NamedEntry]()
    for start in range(0, len(entries), _BATCH_SIZE):
        items += build_export_items(
            service, council, names, entries[start : start + _BATCH_SIZE], hours=kind == "hours"
        )
        await trio.lowlevel.checkpoint()
    return await trio.to_thread.run_sync(
        export_entries, suffix, items, get_headings(language or Language())
    ), MEDIA_TYPES[suffix]


def build_export_items(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    entries: Iterable[SignedEntry[Entry]],
    *,
    hours: bool,
    whole: bool = False,
) -> list[NamedEntry]:
    """Convert accounting entries for an export, with names and texts instead of ids.

    hours: True to export only the entries in hours, False for only those in money.
    whole: whether to include all lines of unconfirmed entries too, and not only the lines that affect balances.
    """
    book = council.book
    get_account = cache(partial(_build_account, names))
    undone = {} if whole else map_undone_payments(council)
    items = []
    for entry in entries:
        body = entry.body
        if (body.unit == MINUTES) != hours:
            continue
        lines = body.lines if whole or entry.id in undone else _list_effective_lines(book, entry)
        if not lines:
            continue
        bill = book.bill(body.on or b"")  # A bill holds the description once, for all who share it.
        described = (bill or entry) if body.text is None else entry
        items.append(
            NamedEntry(
                format_operation_id(entry.id),
                body.day,
                body.unit,
                tuple(NamedLine(get_account(kind, name), amount) for kind, name, amount in lines),
                attachment_text(service, council, described.id, described.body.text) or "",
                _get_heading(book, entry),
                names.person(entry.author).name,
                None if body.on is None else format_operation_id(body.on),
                book.is_unconfirmed(entry.id),
                is_share_entry(book, entry),
            )
        )
    return items


def list_anonymous_items(council: Council) -> list[NamedEntry]:
    """List the entries that affect the council's own money, without members' names and without texts."""
    undone = {
        format_operation_id(id): _build_anonymous_lines(entry.body.lines)
        for id, entry in map_undone_payments(council).items()
    }
    items = _build_anonymous_item(council)
    return [replace(item, lines=undone[item.id]) if item.id in undone else item for item in items]


def _build_anonymous_lines(lines: Sequence[BookLine]) -> tuple[NamedLine, ...]:
    return tuple(NamedLine(_build_account(None, kind, name), amount) for kind, name, amount in lines)


@cached_by_entry
def _build_anonymous_item(book: Book, entry: SignedEntry[Entry]) -> NamedEntry | None:
    """Convert an accounting entry for an anonymous export, which leaves out members' names and the entry's text.

    Returns None unless the entry affects the council's own money: not for hours, or for payments between members.
    """
    body = entry.body
    if body.unit == MINUTES or all(kind == MEMBER_ACCOUNT for kind, _, _ in body.lines):
        return None
    lines = _build_anonymous_lines(_list_effective_lines(book, entry))
    corrected_id = None if body.on is None else format_operation_id(body.on)
    return (
        NamedEntry(
            format_operation_id(entry.id),
            body.day,
            body.unit,
            lines,
            heading=_get_heading(book, entry),
            corrected_id=corrected_id,
            unconfirmed=book.is_unconfirmed(entry.id),
            is_shares=is_share_entry(book, entry),
        )
        if lines
        else None
    )


def _list_effective_lines(book: Book, entry: SignedEntry[Entry]) -> Sequence[BookLine]:
    """Return the lines of an accounting entry that affect balances.

    For an unconfirmed entry, these are only the lines for places where money is kept (such as the bank), plus one line
    that books the unconfirmed amount as in transit.
    """
    if book.counts(entry.id):
        return entry.body.lines
    in_transit = book.balances(entry.body.unit).get(Of(TRANSIT_ACCOUNT, entry.id))
    return (
        [*(line for line in entry.body.lines if line[0] == PLACE_ACCOUNT), (TRANSIT_ACCOUNT, entry.id, in_transit)]
        if in_transit
        else ()
    )


def _get_heading(book: Book, entry: SignedEntry[Entry]) -> str:
    if is_share_entry(book, entry):
        return SHARES_HEADING  # A reversal has no heading of its own.
    body = entry.body
    bill = book.bill(body.on or b"")
    return body.heading or (bill.body.heading if bill else None) or ""


def _build_account(names: PeopleNames | None, kind: str, name: bytes) -> NamedAccount:
    """Return an account with the name that it has in an export: a member's name, or the account's own in lower case.

    names: the names of members; None to leave them out.
    kind, name: the account's type, and its name in signed entries.
    """
    if kind in (MEMBER_ACCOUNT, COUNCIL_ACCOUNT):
        return NamedAccount(kind, name, "" if names is None else names.person(Membership(name)).name)
    if kind == TRANSIT_ACCOUNT:
        return NamedAccount(kind, b"", "")
    folded = Of.of(kind, name).name
    return NamedAccount(kind, folded, folded.decode())
