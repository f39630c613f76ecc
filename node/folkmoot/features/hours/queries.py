"""Query the time bank, in which members record hours of help: balances, entries, and what is still to be confirmed."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterable
from datetime import date
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.corrected_entries_queries import is_first_reversal, list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.features.accounts.silent_entries_queries import find_silence, select_most_urgent
from folkmoot.features.hours.schemas import AlikeAnswer, EntryAnswer, HoursAnswer, SeveralAnswer
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.repeated_entries import MAX_DAYS_APART
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership, format_operation_id

MAX_ASKED: Final = 20
"""The maximum number of entries about hours that someone is asked to confirm at a time, since anyone can record any
number.
"""


def build_hours(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    me: Membership,
    limit: int | None = None,
    year: str | None = None,
    member: Membership | None = None,
) -> HoursAnswer:
    """Return the time bank as the member `me` sees it: their balance, the entries to confirm, and the latest entries.

    limit: the maximum number of latest entries.
    year, member: only list latest entries of that year, and with that member.
    """
    book = council.book
    unconfirmed = list_entries_to_confirm(council, me)
    shown = select_most_urgent(book, unconfirmed, MAX_ASKED)
    own_entries = list_hours_entries(council, member=me)
    duplicates = _find_possible_duplicates(council, names, me, shown, own_entries)
    undone = _list_undone_entries(council)
    denied = (entry for entry in own_entries if _split_entry(entry)[1] == me and book.counts(entry.id))
    return HoursAnswer(
        balance=compute_balances(council)[me],
        denied=sum(_split_entry(entry)[2] for entry in denied if me in book.list_objectors(entry.id)),
        asked=[
            _build_entry(service, council, names, entry, undone, duplicates.get(entry.id)) for entry in reversed(shown)
        ],
        waiting=len(unconfirmed),
        several=_group_by_author(
            names, [entry for entry in shown if not (book.is_gift(entry) or is_undo(book, entry))]
        ),
        entries=[
            _build_entry(service, council, names, entry, undone)
            for entry in list_hours_entries(council, year, member)[::-1][: None if limit is None else max(0, limit)]
        ],
        newer=book.unread(),
    )


def compute_balances(council: Council) -> Counter[bytes]:
    """Return by membership how many more minutes each member gave than they received. Negative if they gave less.

    The balances of members who left and returned are added up.
    """
    balances = Counter[bytes]()
    returned = list_returned_members(council)
    for account, minutes in council.book.balances().items():
        if account.sort == MEMBER_ACCOUNT:
            balances[returned.get(account.name, account.name)] += minutes
    return balances


def find_hours_entry(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, id: bytes
) -> EntryAnswer | None:
    """Return the time bank entry `id` as the member `me` sees it, or None if the id belongs to something else."""
    stored = council.book.entry(id)
    if stored is None or stored.body.unit != MINUTES:
        return None
    id = stored.id  # The caller can name a twin.
    unconfirmed = [entry for entry in list_entries_to_confirm(council, me) if entry.id == id]
    duplicates = _find_possible_duplicates(
        council, names, me, unconfirmed, list_hours_entries(council, member=me) if unconfirmed else ()
    )
    return _build_entry(service, council, names, stored, _list_undone_entries(council), duplicates.get(id))


def list_hours_entries(
    council: Council, year: str | None = None, member: Membership | None = None
) -> list[SignedEntry[Entry]]:
    """Return the entries about hours in the log's order: all, or those of one year or with one member.

    Callers must not change the list.
    """
    index = _index_entries(council)
    entries = index.entries if member is None else index.by_member.get(member, [])
    if former_ids := {old for old, current in list_returned_members(council).items() if current == member}:
        entries = [entry for entry in index.entries if not {member, *former_ids}.isdisjoint(_split_entry(entry)[:2])]
    return entries if year is None else [entry for entry in entries if entry.body.day.startswith(f"{year}-")]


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
def _index_entries(entries: list[SignedEntry[Entry]]) -> _EntryIndex:
    by_member = defaultdict[bytes, list[SignedEntry[Entry]]](list)
    for entry in entries:
        (_, first, _), (_, second, _) = entry.body.lines
        by_member[first].append(entry)
        if second != first:
            by_member[second].append(entry)
    return _EntryIndex(
        entries, dict(by_member), sorted({entry.body.day.partition("-")[0] for entry in entries}, reverse=True)
    )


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


def _split_entry(entry: SignedEntry[Entry]) -> tuple[bytes, bytes, int]:
    """Return who helped whom for how long, according to a time bank entry: (giver, receiver, minutes).

    Giver and receiver are account names: a membership id, or empty for the whole council.
    """
    (_, receiver, _), (_, giver, minutes) = sorted(entry.body.lines, key=lambda line: line[2])
    return giver, receiver, minutes


def is_undo(book: Book, entry: SignedEntry[Entry]) -> bool:
    """Return whether an entry about hours reverses an earlier entry, which its field `on` names.

    The member who gave the time can reverse an entry alone. Otherwise both members have to agree.
    """
    original = None if entry.body.on is None else book.entry(entry.body.on)
    if original is None or not original.body.unit == entry.body.unit == MINUTES or not book.counts(original.id):
        return False
    mirrored = [(kind, name, -amount) for kind, name, amount in original.body.lines]
    return entry.author in _split_entry(original)[:2] and mirrored == [tuple(line) for line in entry.body.lines]


def _build_entry(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    entry: SignedEntry[Entry],
    undone: Container[bytes],
    duplicate: AlikeAnswer | None = None,
) -> EntryAnswer:
    body = entry.body
    missing = council.book.missing(entry.id)
    giver, receiver, minutes = _split_entry(entry)
    awaited = next((Membership(account.name) for account in missing if account.sort == MEMBER_ACCOUNT), None)
    # Until an entry counts, a denial keeps its effect even if the same member has also confirmed it.
    deniers = council.book.list_responders(entry.id, no=True) if missing else council.book.list_objectors(entry.id)
    return EntryAnswer(
        entry=format_operation_id(entry.id),
        author=names.person(entry.author),
        time=entry.time,
        day=body.day,
        minutes=minutes,
        gave=names.person(giver),
        had=names.person(receiver) if receiver else None,
        text=attachment_text(service, council, entry.id, body.text),
        on=None if body.on is None else format_operation_id(body.on),
        gift=council.book.is_gift(entry),
        undoes=is_undo(council.book, entry) and is_first_reversal(council, entry),
        undone=entry.id in undone,
        waits=None if awaited is None else names.person(awaited),
        left=awaited is not None and awaited not in council.head.members,
        anybody=any(account.sort != MEMBER_ACCOUNT for account in missing),
        no=[names.person(member) for member in sorted(deniers)],
        silence=find_silence(council.book, entry.id),
        alike=duplicate,
        remarks=_count_comments(council, entry.id),
    )


def _group_by_author(names: PeopleNames, unconfirmed: Iterable[SignedEntry[Entry]]) -> list[SeveralAnswer]:
    by_author = defaultdict[Membership, list[SignedEntry[Entry]]](list)
    for entry in unconfirmed:
        by_author[entry.author].append(entry)
    groups: list[SeveralAnswer] = []
    for author, entries in sorted(by_author.items(), key=lambda item: (-len(item[1]), item[0])):
        if len(entries) < 2:
            continue
        givers = dict.fromkeys(_split_entry(entry)[0] for entry in entries)
        group = SeveralAnswer(
            author=names.person(author),
            entries=[format_operation_id(entry.id) for entry in reversed(entries)],
            minutes=sum(_split_entry(entry)[2] for entry in entries),
            gave=[names.person(giver) for giver in givers],
        )
        groups.append(group)
    return groups


def _count_comments(council: Council, id: bytes) -> int:
    count = 0
    stack = council.book.list_twins(id)
    while stack:
        replies = council.discussion.thread.get(stack.pop(), ())
        count += len(replies)
        stack += replies
    return count


def _find_possible_duplicates(
    council: Council,
    names: PeopleNames,
    me: Membership,
    unconfirmed: Iterable[SignedEntry[Entry]],
    own_entries: Iterable[SignedEntry[Entry]],
) -> dict[bytes, AlikeAnswer]:
    """Map the id of each entry that `me` has to confirm to another entry that may record the same help, if any.

    People remember durations and days differently, so only those involved can tell.

    unconfirmed: the entries that `me` has to confirm.
    own_entries: all entries about help given or received by `me`.
    """
    by_pair = defaultdict[tuple[bytes, bytes], list[SignedEntry[Entry]]](list)
    corrected = list_corrected_entries(council)
    for entry in own_entries:
        if council.book.is_gift(entry) or entry.id in corrected:
            continue
        by_pair[_split_entry(entry)[:2]].append(entry)
    duplicates = {}
    for entry in unconfirmed:
        alike = council.book.repeats.find_prevailing(entry)
        for other in by_pair[_split_entry(entry)[:2]]:
            if _is_possible_duplicate(entry, other, me) and not council.book.list_responders(other.id, no=True) & {
                me,
                other.author,
            }:
                alike = other
        if alike is not None:
            author = names.person(alike.author)
            minutes = _split_entry(alike)[2]
            duplicates[entry.id] = AlikeAnswer(format_operation_id(alike.id), author, alike.body.day, minutes)
    return duplicates


def _is_possible_duplicate(entry: SignedEntry[Entry], other: SignedEntry[Entry], me: Membership) -> bool:
    """Return whether two time bank entries, `entry` and `other`, may record the same hours of help.

    They have to be at most three days apart. In addition, either `me` recorded `other`, perhaps with a different
    duration, or `entry` repeats an earlier `other` by the same author.
    """
    gap = date.fromisoformat(entry.body.day) - date.fromisoformat(other.body.day)
    is_repeat = other.author == entry.author and other.body.lines == entry.body.lines
    return abs(gap.days) <= MAX_DAYS_APART and (
        other.author == me or (is_repeat and (other.depth, other.id) < (entry.depth, entry.id))
    )
