"""Read what the accounts say about one bank account: its entries, its balance and its usual payers."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import date
from functools import cached_property
from typing import Final, Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import COUNT_HEADING, TILL
from folkmoot.features.accounts.corrected_entries_queries import cached_by_standing_entry, list_corrected_entries
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.opening_balances import find_bank_account, is_opening_balance
from folkmoot.features.accounts.payment_matching import BankEntry, CounterAccount, MatchedPayment
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING, SHARES_HEADING
from folkmoot.features.accounts.schemas import (
    MAX_DAYS_TO_BOOK,
    BankCashAnswer,
    BankDoubtAnswer,
    BankLineAnswer,
    BankSideAnswer,
    CountQuestion,
    LoneAnswer,
)
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.year.bank_messages import format_account
from folkmoot.features.year.cash_links_queries import CASH_BOX, CashLinks, choose_cash_place, sum_cash, sum_moved
from folkmoot.features.year.cash_messages import CountSubject, build_count_question
from folkmoot.features.year.pledges_queries import list_anonymous_accounts
from folkmoot.features.year.queries import get_last_contributions
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
)
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_RECENT_PAYMENTS: Final = 3
"""The number of a payer's latest payments that are used to guess the account of the next one.

Most of them must have the same account, so that `rent` is not treated as a payer even if a bank gives no other name.
"""


class Doubt(NamedTuple):
    """An entry that may already record a line of a statement. `BankDoubtAnswer` explains the reasons."""

    reason: Literal["cash", "similar", "elsewhere", "skipped"]
    entry: str


def is_deposit_account(kind: str, name: bytes) -> bool:
    """Return whether an account holds money for someone."""
    return kind == HOUSEHOLD_ACCOUNT and bool(find_deposit_owner(kind, name.decode()))


def _is_cash_movement(book: Book, body: Entry) -> bool:
    """Return whether an imported entry moves the council's own money, and is no payment that was typed as cash."""
    named = book.entry(body.on or b"")
    is_typed = named is not None and named.body.heading != COUNT_HEADING and sum_cash(named.body) * sum_cash(body) <= 0
    is_between_places = all(kind == PLACE_ACCOUNT for kind, _, _ in body.lines)
    return not is_typed and (is_between_places or body.heading == COUNT_HEADING)


def _count_days(first: str, last: str) -> int:
    return (date.fromisoformat(last) - date.fromisoformat(first)).days


def _is_near(payment: Payment, entry: SignedEntry[Entry]) -> bool:
    return abs(_count_days(payment.day, entry.body.day)) <= MAX_DAYS_TO_BOOK


@cached_by_standing_entry
def _list_money_entries(entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if is_money(entry.body.unit) else None


class BankBook:
    """The accounts, as a statement of the bank account `place` is compared with them.

    marks: the hashes of the statement's lines.
    """

    def __init__(
        self, service: CouncilSource, council: Council, names: PeopleNames, place: Account, marks: Collection[bytes]
    ) -> None:
        self._service = service
        self._council = council
        self._names = names
        self.place = place
        corrected = list_corrected_entries(council)
        self._cancelled = frozenset((*corrected, *corrected.values()))
        self._importers = {
            entry.author
            for entry in _list_money_entries(council)
            if entry.body.mark is not None and self._get_amount_moved(entry.body) and council.book.counts(entry.id)
        }
        self.marks = marks
        self._entries = [entry for entry in _list_money_entries(council) if self.is_accepted(entry.id)]
        self.own = [entry for entry in self._entries if self._get_amount_moved(entry.body)]
        """The accepted entries of this bank account."""
        self.links = CashLinks(council)
        self._counts = sorted(self.links.counts, key=lambda count: count.body.day)
        self._offers = Counter[bytes]()

    def get_entry(self, id: str) -> SignedEntry[Entry]:
        """Return an entry whose id came from this book."""
        entry = self._council.book.entry(parse_operation_id(id))
        assert entry is not None
        return entry

    def is_accepted(self, entry: bytes) -> bool:
        """Return whether an entry counts or has a treasurer's signature. Any member can write the others."""
        return self._council.book.counts(entry) or self._council.book.is_signed_by_treasurer(entry)

    def _can_match(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether an entry may stand for a line of the statement.

        Unless it is accepted, it has to be an import that moves no other money, and that no treasurer disputes. Marks
        depend on the file's format, so any will do if the author's earlier imports count, as a former treasurer's do.
        """
        if self.is_accepted(entry.id):
            return True
        book = self._council.book
        body = entry.body
        is_import = body.mark is not None and (body.mark in self.marks or entry.author in self._importers)
        is_plain = sum(amount for _, _, amount in body.lines if amount > 0) == abs(self._get_amount_moved(body))
        return is_import and is_plain and book.keepers().isdisjoint(book.list_responders(entry.id, no=True))

    def _describe_accounts(self, entry: SignedEntry[Entry], place: Account) -> str:
        """List the accounts of an entry with their amounts, except `place`."""
        language = self._names.language
        parts = []
        for kind, name, amount in entry.body.lines:
            if Account.of(kind, name) != place:
                account = format_account(kind, self._build_side(CounterAccount(kind, name)).name, language)
                is_bank = kind == PLACE_ACCOUNT and name != TILL
                shown = -amount if is_bank else amount  # As its own statement shows it.
                parts.append(f"{account} ({language.money(shown, entry.body.unit)})")
        return language.join_parts(parts)

    def guess_payers(self, imported: dict[bytes, set[bytes]]) -> dict[str, CounterAccount]:
        """Map each payer to the account to which most of their recent payments were booked.

        The payer is the first line of an accounting entry's text, as the bank wrote it. Cash that was taken to or from
        the bank counts against the payer's other accounts, but is never guessed.

        imported: the hash of each imported payment -> the ids of its entries.
        """
        ids = set().union(*imported.values())
        by_payer = defaultdict[str, list[CounterAccount | None]](list)
        for entry in _list_money_entries(self._council):
            if entry.id not in ids or not (text := self._get_text(entry)):
                continue
            payer = normalize_words(text.partition("\n")[0])
            sides = [(kind, name) for kind, name, _ in entry.body.lines if kind != PLACE_ACCOUNT]
            # Deposits and shares are paid only once, so the payer's next payment is for something else.
            is_shares = entry.body.heading == SHARES_HEADING
            is_count = entry.body.heading == COUNT_HEADING
            if _is_cash_movement(self._council.book, entry.body):
                by_payer[payer].append(None)
            elif len(sides) == 1 and not is_deposit_account(*sides[0]) and not is_shares and not is_count:
                # A household's payment is a contribution anyway. The heading would also cover other accounts' parts.
                is_implied = sides[0][0] == HOUSEHOLD_ACCOUNT and entry.body.heading == CONTRIBUTIONS_HEADING
                by_payer[payer].append(CounterAccount(*sides[0], None if is_implied else entry.body.heading))
        recent = {payer: accounts[-_RECENT_PAYMENTS:] for payer, accounts in by_payer.items()}
        most_common = {payer: Counter(accounts).most_common(1)[0] for payer, accounts in recent.items()}
        return {payer: side for payer, (side, count) in most_common.items() if side and count * 2 > len(recent[payer])}

    def map_names(self) -> dict[str, CounterAccount]:
        """Map normalized names to the accounts of members, households and reserves, for matching payers by name.

        If a household and a member have the same name, the household wins. A name that fits two households, such as
        René and Rene, is left out.
        """
        people = {
            member: normalize_words(self._names.person(member).name)
            for member, state in self._council.head.members.items()
            if state.seat is None
        }
        names = list(people.values())
        accounts = {
            name: CounterAccount(MEMBER_ACCOUNT, member) for member, name in people.items() if names.count(name) == 1
        }
        lines = [line for entry in _list_money_entries(self._council) for line in entry.body.lines]
        for kind in (COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT):
            by_words = defaultdict[str, dict[Account, bytes]](dict)
            for line_kind, name, _ in lines:
                if line_kind == kind and name and not is_deposit_account(kind, name):
                    by_words[normalize_words(name.decode())][Account.of(kind, name)] = name
            for words, spellings in by_words.items():
                if len(spellings) == 1:
                    accounts[words] = CounterAccount(kind, next(iter(spellings.values())))
                else:
                    accounts.pop(words, None)
        return accounts

    def get_expected_amounts(self) -> dict[str, int]:
        """Map each household's normalized name to its monthly contribution, or else to one that is due."""
        due = list_open_contributions(self._service, self._council, self._names)
        return {normalize_words(one.household): one.due for one in due} | {
            normalize_words(household.name): household.amount
            for household in get_last_contributions(self._council).homes
        }

    def get_balance(self, unit: str, day: str, place: Account | None = None) -> int:
        """Return the recorded balance of this bank account, or of `place`, at the end of a day.

        The opening balance always counts, since older versions could date it after the first payments.
        """
        return sum(
            sum_moved(entry.body, place or self.place)
            for entry in self._entries
            if entry.body.unit == unit and (entry.body.day <= day or is_opening_balance(entry.body))
        )

    def list_unmatched_entries(
        self, first: str, balance: Balance, imported: dict[bytes, set[bytes]]
    ) -> list[LoneAnswer]:
        """Return the accounting entries for this bank account in a period that appear in no imported bank statement.

        first: the first day of the period.
        balance: the bank's closing balance, whose date ends the period.
        imported: the hash of each imported payment -> the ids of its entries.
        """
        imported_ids = set().union(*imported.values())
        unmatched = [
            entry for entry in self._entries if entry.id not in imported_ids and entry.body.heading != COUNT_HEADING
        ]
        in_period = [entry for entry in unmatched if first <= entry.body.day <= balance.day]
        answers: list[LoneAnswer] = []
        for entry in in_period:
            body = entry.body
            if body.unit != balance.unit:
                continue
            moved = self._get_amount_moved(body)
            if moved:
                text = attachment_text(self._service, self._council, entry.id, body.text) or ""
                answers.append(LoneAnswer(entry=format_operation_id(entry.id), day=body.day, amount=moved, text=text))
        return answers

    def _get_amount_moved(self, body: Entry) -> int:
        return sum_moved(body, self.place)

    def list_known_movements(self, imported: dict[bytes, set[bytes]], matched: Collection[bytes]) -> list[BankEntry]:
        """Return the valid entries that moved money to or from this bank account, except the opening balance.

        imported: the hash of each imported payment -> the ids of its entries.
        matched: the ids of the entries that match a line of the current statement, which are left out too.
        """
        imported_ids = set().union(*imported.values())
        movements = []
        for entry in filter(self._can_match, _list_money_entries(self._council)):
            body = entry.body
            if entry.id not in matched and not is_opening_balance(body) and self._get_amount_moved(body):
                movement = self.build_movement(entry)
                movements.append(movement if entry.id in imported_ids else movement._replace(who=""))
        return movements

    def build_movement(self, entry: SignedEntry[Entry]) -> BankEntry:
        """Describe an imported entry for comparison. Its payer is `?` if it names none."""
        body = entry.body
        payer, _, text = self._get_text(entry).partition("\n")
        return BankEntry(
            format_operation_id(entry.id), body.day, body.unit, self._get_amount_moved(body), payer or "?", text
        )

    def list_cash_payments(self, amounts: Collection[int]) -> list[BankEntry]:
        """Return the cash entries with one of these amounts that no bank payment has been identified with yet.

        Their `text` includes the names of their accounts and, for income, of their author.
        """
        book = self._council.book
        payments = []
        for entry in _list_money_entries(self._council):
            body = entry.body
            moved = sum_moved(body, CASH_BOX)
            if not moved or moved not in amounts or body.heading == COUNT_HEADING or find_bank_account(body):
                continue
            if entry.id in self._named or body.mark in self._named:  # A copy has the original's id as its mark.
                continue
            if self.is_accepted(entry.id) or (len(body.lines) == 2 and not book.list_responders(entry.id, no=True)):
                names = [
                    self._build_side(CounterAccount(kind, name)).name
                    for kind, name, _ in body.lines
                    if kind in (MEMBER_ACCOUNT, HOUSEHOLD_ACCOUNT)
                ]
                if moved > 0:
                    names.append(self._names.person(entry.author).name)
                text = " ".join([self._get_text(entry), *names])
                payments.append(BankEntry(format_operation_id(entry.id), body.day, body.unit, moved, text=text))
        return payments

    def _get_text(self, entry: SignedEntry[Entry]) -> str:
        return attachment_text(self._service, self._council, entry.id, entry.body.text) or ""

    def _list_counts(self, one: MatchedPayment, *, is_typed: bool) -> Iterator[BankCashAnswer]:
        """Yield the counts that may be the first after the cash of a payment moved, the earliest first."""
        dag = self._council.dag
        records = list(self._list_undone_records(one, is_typed=is_typed))
        for count in self._counts:
            days_later = _count_days(one.payment.day, count.body.day)
            if count.body.unit != one.payment.unit or days_later < -MAX_DAYS_TO_BOOK:
                continue
            if any(dag.builds_on(count.id, [id]) and not dag.builds_on(count.id, [undo]) for id, undo in records):
                continue
            yield self._describe_cash(count, choose_cash_place(count.body, one.payment.day))
            if days_later >= MAX_DAYS_TO_BOOK:
                return

    def _list_undone_records(self, one: MatchedPayment, *, is_typed: bool) -> Iterator[tuple[bytes, bytes]]:
        """Yield the ids of the undone entries that moved a line's cash, each with that of its reversal.

        A count that saw such an entry did not miss the cash.

        is_typed: whether a typed entry with the line's amount stands. It may replace an undone one.
        """
        payment = one.payment
        yield from ((entry.id, reversal) for entry, reversal in self._undone_cash.get(one.mark, ()))
        for entry, reversal in self._undone_cash.get((payment.unit, -payment.amount), ()):
            if find_bank_account(entry.body) is not None:  # The mark depends on the file's format.
                is_same = entry.body.day == payment.day
            else:
                is_same = not is_typed and self._is_free_cash(entry) and _is_near(payment, entry)
            if is_same:
                yield entry.id, reversal

    @cached_property
    def _undone_cash(self) -> dict[object, list[tuple[SignedEntry[Entry], bytes]]]:
        """A mark, or a currency and an amount -> the undone entries that moved that cash, each with its reversal."""
        undone = defaultdict[object, list[tuple[SignedEntry[Entry], bytes]]](list)
        corrected = list_corrected_entries(self._council)
        for id, reversal in corrected.items():
            entry = self._council.book.entry(id)
            # With an offset for its reversal, or for that of its count, it is as if no count had seen the entry.
            if entry is None or any(map(self.links.has_offset, (reversal, corrected.get(entry.body.on or b"")))):
                continue
            if amount := sum_cash(entry.body):
                undone[entry.body.mark].append((entry, reversal))
                undone[entry.body.unit, amount].append((entry, reversal))
        return undone

    @cached_property
    def _named(self) -> set[bytes]:
        """The ids of the entries that bank lines name."""
        return {entry.body.on for entry in self._entries if entry.body.on and find_bank_account(entry.body)}

    def _is_free_cash(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether an entry is general income or spending that no bank line names."""
        body = entry.body
        is_general = [kind for kind, _, _ in body.lines] == [COMMON_ACCOUNT, PLACE_ACCOUNT]
        return is_general and body.heading != COUNT_HEADING and self._named.isdisjoint((entry.id, body.mark))

    @cached_property
    def _typed_cash(self) -> dict[tuple[str, int], list[SignedEntry[Entry]]]:
        """A currency and an amount -> the general income or spending that changed the cash box by so much."""
        typed = defaultdict[tuple[str, int], list[SignedEntry[Entry]]](list)
        for entry in filter(self._is_free_cash, self._entries):
            typed[entry.body.unit, sum_moved(entry.body, CASH_BOX)].append(entry)
        return typed

    def _offer_typed(self, payment: Payment) -> BankCashAnswer | None:
        """Return the nearest cash entry that may be this deposit or withdrawal, typed as spending or income.

        Equal lines get different entries as long as there are any, since an entry is undone only once.
        """
        near = [one for one in self._typed_cash.get((payment.unit, -payment.amount), ()) if _is_near(payment, one)]
        if not near:
            return None
        entry = min(near, key=lambda one: (self._offers[one.id], abs(_count_days(payment.day, one.body.day))))
        self._offers[entry.id] += 1
        return self._describe_cash(entry, TILL)

    def _describe_cash(self, entry: SignedEntry[Entry], place: bytes) -> BankCashAnswer:
        amount = sum_moved(entry.body, CASH_BOX)
        id = format_operation_id(entry.id)
        return BankCashAnswer(id, entry.body.day, amount, self._get_text(entry), place.decode())

    def _describe_doubt(self, doubt: Doubt, usual: BankSideAnswer | None, day: str) -> BankDoubtAnswer:
        entry = self.get_entry(doubt.entry)
        count = self.links.find_count_since(entry) if doubt.reason == "cash" and self.is_accepted(entry.id) else None
        return BankDoubtAnswer(
            reason=doubt.reason,
            day=entry.body.day,
            amount=sum_moved(entry.body, find_bank_account(entry.body) or CASH_BOX),
            text=self._get_text(entry),
            accounts=self._describe_accounts(entry, CASH_BOX if doubt.reason == "cash" else self.place),
            waits=not self.is_accepted(entry.id),
            secret=any(
                kind == HOUSEHOLD_ACCOUNT and name.decode() in list_anonymous_accounts(self._council)
                for kind, name, _ in entry.body.lines
            ),
            usual=usual,
            counted=count is not None,
            place=(TILL if count is None else choose_cash_place(count.body, day)).decode(),
            question=None if count is None else self._build_count_question(entry, count, day),
        )

    def _build_count_question(
        self, entry: SignedEntry[Entry], count: SignedEntry[Entry], day: str
    ) -> CountQuestion | None:
        """Ask whether a count found the box without a cash entry's money, unless the bank's day or the amount shows it.

        It did not if the entry is right, and its cash was only taken to the bank later.
        """
        amount = sum_moved(entry.body, CASH_BOX)
        difference = self.links.sum_difference(count)
        if count.body.day > day or difference == -amount:
            return None
        subject: CountSubject = "received" if amount > 0 else "paid"
        return build_count_question(count, difference, subject, self._names.language, is_likely=False)

    def list_uncorrected_entries(self, entries: Collection[bytes]) -> list[str]:
        """Return those of these accounting entries that no one has corrected, as the text forms of their ids."""
        standing = filter(None, (self._council.book.entry(one) for one in entries if one not in self._cancelled))
        # Of duplicates, the first is kept, which has to be the one that `list_duplicates` keeps.
        return [format_operation_id(entry.id) for entry in sorted(standing, key=get_log_position)]

    def answer(self, one: MatchedPayment, doubt: Doubt | None = None, *, is_early: bool = False) -> BankLineAnswer:
        """Describe a new line. A doubtful one gets neither an entry nor an account, so that no program records it."""
        if doubt is not None:
            one = replace(one, entry=None)
        elif one.entry is not None:
            one = replace(one, side=None, guess=None)
        usual = None if one.side is None else self._build_side(one.side)
        side = usual if doubt is None else None
        entry = None if one.entry is None else self._council.book.entry(parse_operation_id(one.entry))
        typed = self._offer_typed(one.payment)
        counts = list(self._list_counts(one, is_typed=typed is not None))
        waits = entry is not None and not self._council.book.counts(entry.id)
        return BankLineAnswer(
            day=one.payment.day,
            unit=one.payment.unit,
            amount=one.payment.amount,
            who=one.payment.who,
            text=one.payment.text,
            mark=one.mark.hex(),
            entry=one.entry,
            waits=waits,
            confirms=self._describe_accounts(entry, self.place) if entry is not None and waits else "",
            sort=None if side is None else side.sort,
            account=None if side is None else side.account,
            name=None if side is None else side.name,
            heading=None if one.side is None else one.side.heading,
            guess=None if one.guess is None else self._build_side(one.guess),
            like=None if doubt is None else doubt.entry,
            doubt=None if doubt is None else self._describe_doubt(doubt, usual, one.payment.day),
            early=is_early and one.entry is None,
            counted=any(count.day > one.payment.day for count in counts),
            counts=counts,
            typed=typed,
        )

    def _build_side(self, side: CounterAccount) -> BankSideAnswer:
        if side.sort == MEMBER_ACCOUNT:
            member = Membership(side.name)
            return BankSideAnswer(side.sort, format_operation_id(member), self._names.person(member).name)
        return BankSideAnswer(side.sort, side.name.decode(), side.name.decode())
