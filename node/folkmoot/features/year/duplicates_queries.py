"""Find payments or contributions that two treasurers both recorded while apart, or that a phone signed again."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import chain, combinations
from typing import Final, NamedTuple, TypeAlias
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.doubled_entries_queries import find_doubled_entries
from folkmoot.features.accounts.opening_balances import find_bank_account, is_opening_balance
from folkmoot.features.accounts.pairing import pair_off
from folkmoot.features.accounts.payment_matching import split_words
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING, reverse_lines
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.year.cash_links_queries import find_offset_entry
from folkmoot.features.year.last_days_queries import list_adopted_reports
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
)
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry

_MONTH: Final = slice(7)
"""Selects the month, such as `2027-03`, from a date such as `2027-03-14`."""
_Likeness: TypeAlias = Callable[[SignedEntry[Entry], SignedEntry[Entry]], bool]


class _Findings(NamedTuple):
    """What the entries show without their texts.

    similar: groups of entries with the same day and amount, by several authors, which may repeat each other.
    statements: an author and a bank account -> the lines that she imported there, by day.
    corrected: the id of each undone entry -> the id of its reversal.
    """

    duplicates: dict[bytes, SignedEntry[Entry]]
    similar: list[list[SignedEntry[Entry]]]
    statements: dict[tuple[bytes, Account | None], list[SignedEntry[Entry]]]
    corrected: Mapping[bytes, bytes]


_DUPLICATE_CACHE: Final = WeakKeyDictionary[object, dict[bytes, CachedValue[list[SignedEntry[Entry]]]]]()
"""A service's `changed` event -> a council's id -> its duplicates. The event is needed since texts can arrive later."""


def list_duplicates(council: Council, service: CouncilSource | None = None) -> list[SignedEntry[Entry]]:
    """Return the accounting entries that duplicate another, in the log's order. Undoing them all leaves one of each.

    Duplicates record the same bank payment (even from different files), opening balance or count, ask the same
    households for the same month's contribution, reverse the same entry, or were signed again under older rules. Only
    entries that are included in the balances and were not undone are considered.

    service: has the entries' texts. Equal bank payments from different files are no duplicates if they name different
        payers, since each treasurer may have left the other's line for later.
    """
    findings = _find_duplicates(council)
    if service is None:
        return _select_duplicates(council, findings, None)
    cached = _DUPLICATE_CACHE.setdefault(service.changed, {}).setdefault(council.id, CachedValue())
    return cached.of((findings,), lambda: _select_duplicates(council, findings, service))


def collect_sheet_duplicates(council: Council, service: CouncilSource, since: str, until: str | None) -> set[bytes]:
    """Return the ids of the duplicates for the totals of a span of days. Some may lie outside it.

    A report with a last day keeps those that it had, since later reversals and copies count in the next one.
    """
    reports = list_adopted_reports(council)
    current = (entry.id for entry in list_duplicates(council, service))
    ids = {id for id in current if id not in reports.numbers or reports.is_undated(id)}
    for number, last_day in enumerate(reports.last_days):
        if last_day is not None and since <= last_day and reports.first_days[number] <= (until or last_day):
            found = _select_duplicates(council, _find_reported_duplicates(council, number), service)
            ids.update(entry.id for entry in found if reports.numbers[entry.id] == number)
    return ids


def _select_duplicates(
    council: Council, findings: _Findings, service: CouncilSource | None
) -> list[SignedEntry[Entry]]:
    def read_text(entry: SignedEntry[Entry]) -> str | None:
        return None if service is None else attachment_text(service, council, entry.id, entry.body.text)

    def is_alike(entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
        return not _is_bank_payment(entry) or _has_same_payer(texts[entry.id] or "", texts[other.id] or "")

    def lacks_payer(entry: SignedEntry[Entry]) -> bool:
        text = texts[entry.id]
        return entry.body.text is None if text is None else not split_words(text)

    def is_alike_without_payer(entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
        if not (lacks_payer(entry) or lacks_payer(other)) or _list_people(entry) != _list_people(other):
            return False
        return not _may_divide_day(council, findings, entry, other)

    texts = {entry.id: read_text(entry) for group in findings.similar for entry in group}
    tests = (is_alike, is_alike_without_payer)
    repeats = (_list_repeated_imports(council, findings.corrected, group, tests) for group in findings.similar)
    repeated = {one.id: one for one in chain.from_iterable(repeats)}
    return sorted((findings.duplicates | repeated).values(), key=get_log_position)


def _is_bank_payment(entry: SignedEntry[Entry]) -> bool:
    return entry.body.mark is not None and find_bank_account(entry.body) is not None


def _has_same_payer(text: str, other: str) -> bool:
    """Return whether one text has the other's whole first line. Some formats put the name among the details."""
    pairs = ((split_words(one.partition("\n")[0]), split_words(two)) for one, two in ((text, other), (other, text)))
    return any(payer and payer <= words for payer, words in pairs)


def _list_people(entry: SignedEntry[Entry]) -> set[Account]:
    return {Account.of(kind, name) for kind, name, _ in entry.body.lines if kind in (HOUSEHOLD_ACCOUNT, MEMBER_ACCOUNT)}


def _may_divide_day(
    council: Council, findings: _Findings, entry: SignedEntry[Entry], other: SignedEntry[Entry]
) -> bool:
    """Return whether the files of two lines of one day may each have another part of that day.

    They do not if one of them has the whole day, or if both begin or end with it.
    """

    def find_further_days(own: SignedEntry[Entry], rival: SignedEntry[Entry]) -> tuple[bool, bool]:
        """Return whether the author of `own` imported an earlier day while the two were apart, and a later one."""
        lines = findings.statements.get((own.author, find_bank_account(own.body)), [])
        start = bisect_left(lines, own.body.day, key=_get_day)
        end = bisect_right(lines, own.body.day, key=_get_day)
        has_earlier = start > 0 and _are_concurrent(council, lines[start - 1], rival)
        has_later = end < len(lines) and _are_concurrent(council, lines[end], rival)
        return has_earlier, has_later

    ours = find_further_days(entry, other)
    theirs = find_further_days(other, entry)
    return ours != theirs and not all(ours) and not all(theirs)


def _get_day(entry: SignedEntry[Entry]) -> str:
    return entry.body.day


def _get_similarity_key(entry: SignedEntry[Entry]) -> tuple[object, ...]:
    """Leave out the category of a bank payment, since two treasurers can choose different ones."""
    body = entry.body
    if not _is_bank_payment(entry):
        return body.day, body.unit, *body.lines
    account = find_bank_account(body)
    return (
        body.day,
        body.unit,
        account,
        sum(amount for kind, name, amount in body.lines if Account.of(kind, name) == account),
    )


@cached_by_book
def _find_duplicates(council: Council) -> _Findings:
    return _compare_entries(council, lambda _: True)


def _find_reported_duplicates(council: Council, number: int) -> _Findings:
    """Compare the entries of the adopted reports up to the one at position `number`."""
    numbers = list_adopted_reports(council).numbers
    cache = _get_report_cache(council)
    if number not in cache:
        cache[number] = _compare_entries(council, lambda id: id in numbers and numbers[id] <= number)
    return cache[number]


@cached_by_book
def _get_report_cache(_: Council) -> dict[int, _Findings]:
    return {}


def _compare_entries(council: Council, is_present: Callable[[bytes], bool]) -> _Findings:
    book = council.book
    corrected = {id: reversal for id, reversal in list_corrected_entries(council).items() if is_present(reversal)}

    def is_in_force(entry: SignedEntry[Entry]) -> bool:
        return is_present(entry.id) and entry.id not in corrected and book.counts(entry.id)

    repeatable = [entry for entry in _select_repeatable_entry(council) if is_present(entry.id)]
    aliases = _map_account_aliases([entry for entry in repeatable if book.counts(entry.id)])
    duplicates = find_doubled_entries(council, corrected, is_present)
    for mark, marked in book.marks().items():
        entries = marked | {mark} if book.entry(mark) else marked  # The copy of a cash payment has its id as a mark.
        if len(entries) > 1:
            originals = dict[Account | None, bytes]()  # Two bank accounts can be charged the same fee.
            for entry in sorted(filter(is_in_force, filter(None, map(book.entry, entries))), key=get_log_position):
                if originals.setdefault(_find_account(entry, aliases), entry.id) != entry.id:
                    duplicates[entry.id] = entry
    requests = defaultdict[tuple[str, str], list[SignedEntry[Entry]]](list)
    imports = defaultdict[tuple[object, ...], list[SignedEntry[Entry]]](list)
    for entry in repeatable:
        if _is_import_or_count(entry) and not _is_contribution_request(entry):
            if (
                book.counts(entry.id)
                and book.entry(entry.body.mark or b"") is None
                and find_offset_entry(book, entry.body) is None
                and not is_opening_balance(entry.body)
            ):
                imports[_get_similarity_key(entry)].append(entry)
        elif not is_in_force(entry):
            continue
        elif _is_contribution_request(entry):
            requests[entry.body.day[_MONTH], entry.body.unit].append(entry)
        elif corrected.get(entry.body.on or b"", entry.id) != entry.id:  # Another reversal came first.
            duplicates[entry.id] = entry
    for group in requests.values():
        for entry in group:
            if any(
                _has_all_requests(other, entry)
                for other in group
                if other.id not in duplicates and _are_concurrent(council, entry, other)
            ):
                duplicates[entry.id] = entry
    similar = [group for group in imports.values() if len({entry.author for entry in group}) > 1]
    standing = [entry for entry in repeatable if _is_import_or_count(entry) and is_in_force(entry)]
    duplicates |= {entry.id: entry for entry in _list_later_openings(council, standing, aliases)}
    statements = defaultdict[tuple[bytes, Account | None], list[SignedEntry[Entry]]](list)
    for entry in sorted(filter(_is_bank_payment, repeatable), key=_get_day):
        statements[entry.author, find_bank_account(entry.body)].append(entry)
    return _Findings(duplicates, similar, statements, corrected)


def _list_repeated_imports(
    council: Council, corrected: Mapping[bytes, bytes], group: Sequence[SignedEntry[Entry]], tests: Sequence[_Likeness]
) -> Iterator[SignedEntry[Entry]]:
    """Yield those of several similar entries that repeat another treasurer's under another mark, as in another format.

    Duplicates that were undone keep their partners, which would otherwise claim the next equal payment.

    tests: each says whether two entries are alike. The strongest evidence comes first.
    """
    payments = dict[bytes, SignedEntry[Entry]]()
    authors = defaultdict[bytes, set[bytes]](set)
    for entry in group:
        mark = entry.body.mark or entry.id
        authors[mark].add(entry.author)
        if mark not in payments or payments[mark].id in corrected:
            payments[mark] = entry

    def was_standing(entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
        return entry.id not in corrected or council.dag.builds_on(corrected[entry.id], [other.id])

    def can_repeat(is_alike: _Likeness, mark: bytes, original: bytes) -> bool:
        entry = payments[mark]
        other = payments[original]
        is_independent = authors[mark].isdisjoint(authors[original]) and _are_concurrent(council, entry, other)
        return is_independent and was_standing(entry, other) and was_standing(other, entry) and is_alike(entry, other)

    kept = list[bytes]()
    for author in dict.fromkeys(entry.author for entry in group):
        own = [mark for mark, entry in payments.items() if entry.author == author]
        # Those that were undone come first, so that removing any one of the equal entries settles a pair.
        own.sort(key=lambda mark: payments[mark].id not in corrected)
        undone = [mark for mark in kept if payments[mark].id in corrected]
        standing = [mark for mark in kept if payments[mark].id not in corrected]
        pairs = dict[bytes, bytes]()
        for is_alike in tests:
            accepts = partial(can_repeat, is_alike)
            pair_off(
                pairs,
                ((mark, None) for mark in own if payments[mark].id not in corrected),
                ((mark, None) for mark in undone),
                accepts,
            )
            pair_off(pairs, ((mark, None) for mark in own), ((mark, None) for mark in standing), accepts)
        kept += [mark for mark in own if mark not in pairs]
        for mark, original in pairs.items():
            authors[original] |= authors[mark]
            if payments[original].id in corrected:
                payments[original] = payments[mark]
            elif payments[mark].id not in corrected:
                yield payments[mark]


def _list_later_openings(
    council: Council, entries: Sequence[SignedEntry[Entry]], aliases: Mapping[Account, Account]
) -> Iterator[SignedEntry[Entry]]:
    """Yield the opening balances whose authors did not know that the account begins earlier, or already has one."""
    beginnings = dict[tuple[Account | None, str], SignedEntry[Entry]]()
    for entry in sorted(entries, key=lambda one: (one.body.day, not is_opening_balance(one.body))):
        first = beginnings.setdefault((_find_account(entry, aliases), entry.body.unit), entry)
        if is_opening_balance(entry.body) and _are_concurrent(council, entry, first):
            yield entry


def _map_account_aliases(entries: Sequence[SignedEntry[Entry]]) -> dict[Account, Account]:
    """Map a bank account to an earlier one if they share most lines, as when two treasurers chose different names."""
    marks = defaultdict[Account, set[bytes]](set)
    charges = dict[bytes, int]()
    for entry in entries:
        if entry.body.mark is not None and (account := find_bank_account(entry.body)):
            marks[account].add(entry.body.mark)
            charges[entry.body.mark] = sum(amount for kind, _, amount in entry.body.lines if kind == PLACE_ACCOUNT)

    def count_lines(lines: set[bytes]) -> int:
        # A fee that both accounts pay each month counts once.
        return len({charges[mark] if charges[mark] > 0 else mark for mark in lines})

    aliases = dict[Account, Account]()
    for one, other in combinations(marks, 2):
        if count_lines(marks[one] & marks[other]) > max(2, count_lines(marks[one]), count_lines(marks[other])) // 2:
            aliases.setdefault(other, one)
    return aliases


def _find_account(entry: SignedEntry[Entry], aliases: Mapping[Account, Account]) -> Account | None:
    account = find_bank_account(entry.body)
    return None if account is None else aliases.get(account, account)


def _is_import_or_count(entry: SignedEntry[Entry]) -> bool:
    return entry.body.mark is not None or entry.body.heading == COUNT_HEADING


@cached_by_entry
def _select_repeatable_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    """Return the entry itself if it is of a kind that two treasurers could both record, otherwise None.

    These kinds are requests for contributions, reversals, counts, and lines of bank statements.
    """
    other = book.entry(entry.body.on or b"")
    is_reversal = other is not None and sorted(entry.body.lines) == reverse_lines(other.body.lines)
    return entry if is_reversal or _is_contribution_request(entry) or _is_import_or_count(entry) else None


def _are_concurrent(council: Council, entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
    """Return whether two accounting entries were signed on devices of which neither had received the other one."""
    dag = council.dag
    return entry.id != other.id and not (dag.builds_on(entry.id, [other.id]) or dag.builds_on(other.id, [entry.id]))


def _is_contribution_request(entry: SignedEntry[Entry]) -> bool:
    return entry.body.heading == CONTRIBUTIONS_HEADING and {kind for kind, *_ in entry.body.lines} == {
        HOUSEHOLD_ACCOUNT,
        COMMON_ACCOUNT,
    }


def _has_all_requests(whole: SignedEntry[Entry], part: SignedEntry[Entry]) -> bool:
    """Return whether the contribution request `whole` includes every household and amount of `part`.

    If the two requests are identical, only the earlier one in the log counts as including the other.
    """
    in_whole = _list_household_amounts(whole)
    in_part = _list_household_amounts(part)
    return in_part <= in_whole and (in_part < in_whole or get_log_position(whole) < get_log_position(part))


def _list_household_amounts(entry: SignedEntry[Entry]) -> frozenset[tuple[Account, int]]:
    return frozenset(
        (Account.of(kind, name), amount) for kind, name, amount in entry.body.lines if kind == HOUSEHOLD_ACCOUNT
    )
