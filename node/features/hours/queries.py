"""Query the time bank, in which members record hours of help: balances, entries, and what is still to be confirmed."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterable
from datetime import date
from typing import Final, NamedTuple

from node.accounting.derived_values import cached_by_entry, cached_sum
from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.queries.returning_members import list_returned_members
from node.api.queries.silent_entries import find_silence
from node.councils.council_service import CouncilService
from node.features.hours.schemas import AlikeAnswer, EntryAnswer, HoursAnswer, SeveralAnswer
from protocol.council.accounting.accounts import MEMBER_ACCOUNT
from protocol.council.accounting.book import Book
from protocol.council.accounting.signed_entry import SignedEntry
from protocol.council.accounting.units import MINUTES
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.ids import Membership, format_operation_id

MAX_ASKED: Final = 20
"""The maximum number of entries about hours that someone is asked to confirm at a time, since anyone can record any
number.
"""
_MAX_DAYS_APART: Final = 3
"""The maximum number of days between two accounting entries that may be about the same help."""


def build_hours(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    me: Membership,
    most: int | None = None,
    year: str | None = None,
    member: Membership | None = None,
) -> HoursAnswer:
    """Return the time bank as the member `me` sees it: their balance, the entries to confirm, and the latest entries.

    most: the maximum number of latest entries.
    year, member: only list latest entries of that year, and with that member.
    """
    book, waits, mine = council.book, list_entries_to_confirm(council, me), list_hours_entries(council, member=me)
    alike, undone = (
        _find_possible_duplicates(council, names, me, waits[-MAX_ASKED:], mine),
        _list_undone_entries(council),
    )
    denied = (entry for entry in mine if _split_entry(entry)[1] == me and book.counts(entry.id))
    return HoursAnswer(
        balance=compute_balances(council)[me],
        denied=sum(_split_entry(entry)[2] for entry in denied if me in book.said(entry.id, no=True)),
        asked=[
            _build_entry(service, council, names, entry, undone, alike.get(entry.id))
            for entry in waits[: -MAX_ASKED - 1 : -1]
        ],
        waiting=len(waits),
        several=_group_by_author(
            names, [entry for entry in waits[-MAX_ASKED:] if not (book.is_gift(entry) or is_undo(book, entry))]
        ),
        entries=[
            _build_entry(service, council, names, entry, undone)
            for entry in list_hours_entries(council, year, member)[::-1][: None if most is None else max(0, most)]
        ],
        newer=book.unread(),
    )


def compute_balances(council: Council) -> Counter[bytes]:
    """Return by membership how many more minutes each member gave than they received. Negative if they gave less.

    The balances of members who left and returned are added up.
    """
    found, back = Counter[bytes](), list_returned_members(council)
    for account, minutes in council.book.balances().items():
        if account.sort == MEMBER_ACCOUNT:
            found[back.get(account.name, account.name)] += minutes
    return found


def find_hours_entry(
    service: CouncilService, council: Council, names: PeopleNames, me: Membership, id: bytes
) -> EntryAnswer | None:
    """Return the time bank entry `id` as the member `me` sees it, or None if the id belongs to something else."""
    found = council.book.entry(id)
    if found is None or found.body.unit != MINUTES:
        return None
    waits = [entry for entry in list_entries_to_confirm(council, me) if entry.id == id]
    alike = _find_possible_duplicates(
        council, names, me, waits, list_hours_entries(council, member=me) if waits else ()
    )
    return _build_entry(service, council, names, found, _list_undone_entries(council), alike.get(id))


def list_hours_entries(
    council: Council, year: str | None = None, member: Membership | None = None
) -> list[SignedEntry[Entry]]:
    """Return the entries about hours in the log's order: all, or those of one year or with one member.

    Callers must not change the list.
    """
    found = _index_entries(council)
    every = found.entries if member is None else found.by_member.get(member, [])
    if before := {one for one, now in list_returned_members(council).items() if now == member}:
        every = [entry for entry in found.entries if not {member, *before}.isdisjoint(_split_entry(entry)[:2])]
    return every if year is None else [entry for entry in every if entry.body.day.startswith(f"{year}-")]


class _EntryIndex(NamedTuple):
    """A council's time bank entries (hours of help), indexed for quick lookup.

    by_member: a membership id -> the entries that involve that member.
    years: the years that have entries.
    """

    entries: list[SignedEntry[Entry]]
    by_member: dict[bytes, list[SignedEntry[Entry]]]
    years: list[str]


@cached_by_entry
def _select_hours_entry(_: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if entry.body.unit == MINUTES else None


@cached_sum(_select_hours_entry)
def _index_entries(every: list[SignedEntry[Entry]]) -> _EntryIndex:
    of = defaultdict[bytes, list[SignedEntry[Entry]]](list)
    for entry in every:
        (_, first, _), (_, second, _) = entry.body.lines
        of[first].append(entry)
        if second != first:
            of[second].append(entry)
    return _EntryIndex(every, dict(of), sorted({entry.body.day.partition("-")[0] for entry in every}, reverse=True))


@cached_by_entry
def _find_undone_entry(book: Book, entry: SignedEntry[Entry]) -> bytes | None:
    """Return the id of the earlier entry about hours that `entry` undoes, or None if it undoes none."""
    return entry.body.on if book.counts(entry.id) and is_undo(book, entry) else None


_list_undone_entries = cached_sum(_find_undone_entry)(frozenset)


def list_years(council: Council) -> list[str]:
    """Return the years for which members recorded hours of help in the time bank, such as `2027`, the latest first."""
    return _index_entries(council).years


def list_entries_to_confirm(council: Council, me: Membership) -> list[SignedEntry[Entry]]:
    """Return the entries about hours that `me` is asked to confirm, the oldest first."""
    return [entry for entry in council.book.asked(me) if entry.body.unit == MINUTES]


def _split_entry(written: SignedEntry[Entry]) -> tuple[bytes, bytes, int]:
    """Return who helped whom for how long, according to a time bank entry: (giver, receiver, minutes).

    Giver and receiver are account names: a membership id, or empty for the whole council.
    """
    (_, had, _), (_, gave, minutes) = sorted(written.body.lines, key=lambda line: line[2])
    return gave, had, minutes


def is_undo(book: Book, entry: SignedEntry[Entry]) -> bool:
    """Return whether an entry about hours reverses an earlier entry, which its field `on` names.

    The member who gave the time can reverse an entry alone. Otherwise both members have to agree.
    """
    first = None if entry.body.on is None else book.entry(entry.body.on)
    if first is None or not first.body.unit == entry.body.unit == MINUTES or not book.counts(first.id):
        return False
    mirrored = [(sort, name, -amount) for sort, name, amount in first.body.lines]
    return entry.author in _split_entry(first)[:2] and mirrored == [tuple(line) for line in entry.body.lines]


def _build_entry(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    written: SignedEntry[Entry],
    undone: Container[bytes],
    alike: AlikeAnswer | None = None,
) -> EntryAnswer:
    body, missing = written.body, council.book.missing(written.id)
    gave, had, minutes = _split_entry(written)
    waits = next((Membership(one.name) for one in missing if one.sort == MEMBER_ACCOUNT), None)
    return EntryAnswer(
        entry=format_operation_id(written.id),
        author=names.person(written.author),
        time=written.time,
        day=body.day,
        minutes=minutes,
        gave=names.person(gave),
        had=names.person(had) if had else None,
        text=attachment_text(service, council, written.id, body.text),
        on=None if body.on is None else format_operation_id(body.on),
        gift=council.book.is_gift(written),
        undoes=is_undo(council.book, written),
        undone=written.id in undone,
        waits=None if waits is None else names.person(waits),
        left=waits is not None and waits not in council.head.members,
        anybody=any(one.sort != MEMBER_ACCOUNT for one in missing),
        no=[names.person(member) for member in sorted(council.book.said(written.id, no=True))],
        silence=find_silence(council.book, written.id),
        alike=alike,
        remarks=_count_comments(council, written.id),
    )


def _group_by_author(names: PeopleNames, waits: Iterable[SignedEntry[Entry]]) -> list[SeveralAnswer]:
    by = defaultdict[Membership, list[SignedEntry[Entry]]](list)
    for entry in waits:
        by[entry.author].append(entry)
    return [
        SeveralAnswer(
            author=names.person(author),
            entries=[format_operation_id(entry.id) for entry in reversed(wrote)],
            minutes=sum(_split_entry(entry)[2] for entry in wrote),
            gave=[names.person(gave) for gave in dict.fromkeys(_split_entry(entry)[0] for entry in wrote)],
        )
        for author, wrote in sorted(by.items(), key=lambda one: (-len(one[1]), one[0]))
        if len(wrote) > 1
    ]


def _count_comments(council: Council, id: bytes) -> int:
    found, todo = 0, [id]
    while todo:
        under = council.talk.thread.get(todo.pop(), ())
        found += len(under)
        todo += under
    return found


def _find_possible_duplicates(
    council: Council,
    names: PeopleNames,
    me: Membership,
    unconfirmed: Iterable[SignedEntry[Entry]],
    own_entries: Iterable[SignedEntry[Entry]],
) -> dict[bytes, AlikeAnswer]:
    """Map the id of each entry that `me` has to confirm to another entry that may record the same help, if any.

    People remember durations and days differently, so only those involved can tell. Both entries count until someone
    denies one.

    unconfirmed: the entries that `me` has to confirm.
    own_entries: all entries about help given or received by `me`.
    """
    between = defaultdict[tuple[bytes, bytes], list[SignedEntry[Entry]]](list)
    for entry in own_entries:
        if council.book.is_gift(entry):
            continue
        between[_split_entry(entry)[:2]].append(entry)
    found = {}
    for entry in unconfirmed:
        for other in between[_split_entry(entry)[:2]]:
            if _is_possible_duplicate(entry, other, me) and not council.book.said(other.id, no=True) & {
                me,
                other.author,
            }:
                minutes, day = _split_entry(other)[2], other.body.day
                found[entry.id] = AlikeAnswer(format_operation_id(other.id), names.person(other.author), day, minutes)
    return found


def _is_possible_duplicate(entry: SignedEntry[Entry], other: SignedEntry[Entry], me: Membership) -> bool:
    """Return whether `entry` may record the same help as `other`.

    Their days have to be close. In addition, either `me` recorded `other`, perhaps with a different duration, or
    `entry` repeats an earlier `other` by the same author.
    """
    days = date.fromisoformat(entry.body.day) - date.fromisoformat(other.body.day)
    again = other.author == entry.author and other.body.lines == entry.body.lines
    return abs(days.days) <= _MAX_DAYS_APART and (
        other.author == me or (again and (other.depth, other.id) < (entry.depth, entry.id))
    )
