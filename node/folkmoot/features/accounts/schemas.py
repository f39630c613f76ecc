"""The API's response types for bookkeeping: imported bank statements, financial reports, closed periods and audits."""

from typing import Final, Literal

import msgspec

from folkmoot.views.schemas.base import Answer

MAX_BANK_FILE_SIZE: Final = 1 << 22
"""The largest bank statement, in bytes. A year of a large co-op needs a tenth of it."""
MAX_DAYS_TO_BOOK: Final = 10
"""The most days between the bank's date for a deposit or a withdrawal, and its cash leaving or entering the box."""


class SilenceAnswer(Answer, frozen=True):
    """The three days in which members can object to an unconfirmed accounting entry, after which it counts anyway.

    This is possible under the rules `folkmoot/5`. If the entry counts already, no one objected in time, and the person
    who received something has not confirmed it.
    """

    until: int | None
    """The time until which members can object. Null if it counts already, or if the time is not known yet."""
    away: bool
    """True if the three days do not run, because the person who received something is away."""


class MarksAnswer(Answer, frozen=True):
    """The hashes of the bank payments and old debts that were already imported, so that none is recorded twice."""

    marks: list[str]
    """The hashes that identify these lines, 64 hex digits each. Lines whose accounting entries were withdrawn are left
    out.
    """
    before: str | None
    """The day on which someone last imported old debts, as `2027-03-01`."""
    debts: list[tuple[str, str, str, int, str]] | None = None
    """The debts that these entries record, each as `[hash, debtor, creditor, amount, unit]`.

    Compare them too, since anyone can give any entry a line's hash.
    """


class EntryDraft(Answer, frozen=True, omit_defaults=True):
    """The fields of a `book.entry` for a treasurer to sign. Those that it does not have are left out."""

    day: str
    unit: str
    lines: list[tuple[str, str, int]]
    """For each account, its kind, its name in hex, and by how much its balance rises."""
    on: str
    heading: str | None = None
    text: str | None = None
    mark: str | None = None
    """64 hex digits. Entries with the same mark are duplicates."""


class CountQuestion(Answer, frozen=True):
    """The question to a treasurer whether cash moved, or an entry was wrong, before a count of the cash box."""

    count: str
    """The id of the count's entry."""
    day: str
    """The day of the count."""
    words: str
    labels: list[str]
    """For a dialog: the words for yes, no and cancel."""
    likely: bool
    """True if the cash is dated before the count, or its entry was written before it."""


class MissingOpening(Answer, frozen=True):
    """An opening balance that the cash box may lack, since it was first counted after the accounts began.

    If a treasurer answers yes, sign an entry with the heading `count` that puts the amount into the cash box. Then sign
    its `/year/offsets`.
    """

    day: str
    unit: str
    amount: int
    """By how much the opening balance rises. It can fall if one is recorded already."""
    question: CountQuestion


class BankCashAnswer(Answer, frozen=True):
    """An entry that may already have taken a bank line's money out of the cash box, or put it in.

    If it has, book the line against `place`, with `entry` in `on`. Then compare the file again, and sign `unfinished`.
    """

    entry: str
    day: str
    amount: int
    """By how much the entry changed the cash box."""
    text: str
    place: str
    """`till`, or `moving` for money that was on its way."""


class BankLineAnswer(Answer, frozen=True):
    """A payment in a bank statement that was not imported before: its day, amount, other party and text.

    It also names the account to which the payment belongs, and an entry that already records it, if these are known.
    """

    day: str
    unit: str
    amount: int
    """The amount in the smallest unit, such as cents. Positive if the account received money."""
    who: str
    """The other party, as the bank names it."""
    text: str
    mark: str
    """The hash that identifies this payment, 64 hex digits. The operations `book.entry` and `book.mark` refer to it."""
    entry: str | None
    """The id of the accounting entry with which someone recorded the payment by hand; null if no one did."""
    waits: bool
    """True if the entry in `entry` still has to be confirmed."""
    sort: str | None
    """The kind of account that the payment belongs to: `member`, `home` (a household) or `ours` (the whole council).

    Null if that is not known yet.
    """
    account: str | None
    """The account that the payment belongs to: a membership for `member`, otherwise the account's name."""
    name: str | None
    """The name of that account, for people."""
    heading: str | None
    guess: "BankSideAnswer | None" = None
    """The account that the payment may belong to, judging by a name in it. Someone has to confirm this."""
    confirms: str = ""
    """If `waits` is true, the entry's other accounts with their amounts. Show this before confirming the entry."""
    like: str | None = None
    """The id of an entry that may already record this payment. Record nothing until a treasurer has decided."""
    doubt: "BankDoubtAnswer | None" = None
    """What a treasurer needs to know about the entry in `like`."""
    early: bool = False
    """True if the opening balance may include this payment. Record it only after moving that balance."""
    counted: bool = False
    """True if one of `counts` is from a later day than the payment."""
    counts: list[BankCashAnswer] = msgspec.field(default_factory=list)
    """The counts of the cash box within ten days of the payment, and the next one, the earliest first.

    If the payment is cash, the first count after that cash moved has missed or found it.
    """
    typed: BankCashAnswer | None = None
    """A cash entry that may be this deposit, typed as spending, or this withdrawal, typed as income."""


class BankDoubtAnswer(Answer, frozen=True):
    """An accounting entry that may or may not be the same payment as a line of a bank statement."""

    reason: Literal["cash", "similar", "elsewhere", "skipped"]
    """The entry is in the cash box, in this bank account, in another one, or also stands for another line.

    If it is the same payment, sign `book.mark`. For `cash`, book the line against `place` instead, with the
    entry's id in `on`.
    """
    day: str
    amount: int
    text: str
    accounts: str
    """The entry's accounts with their amounts, except this bank account and the cash box."""
    waits: bool
    """True if no treasurer has signed the entry. If it is the same payment, confirm it."""
    secret: bool
    """True if the entry pays a secret pledge. If it is the same payment, leave out the payer and the text."""
    usual: "BankSideAnswer | None"
    """The account to which the line belongs if it is another payment; null if that is not known."""
    counted: bool
    """True if the cash box was counted since the entry."""
    place: str = "till"
    """For `cash`, the place to book the same payment against. If `counted` is true, give it the heading `count`."""
    question: CountQuestion | None = None
    """What to ask if it is the same payment. On a no, book it against `till`, without that heading."""


class BankOpeningAnswer(Answer, frozen=True):
    """The opening balance that is recorded for a bank account."""

    day: str
    amount: int
    entries: list[tuple[str, str, list[tuple[str, str, int]]]]
    """Its entries, each as `[id, day, lines of its reversal]`. The names in the lines are in hex."""
    stated: int | None
    """The balance before the file's first line, if the file has it and nothing older is recorded."""


class BankSideAnswer(Answer, frozen=True):
    """The account of a member, a household or the whole council, to which a bank payment can be booked."""

    sort: str
    """The kind of account: `member`, `home` (a household) or `ours` (the whole council)."""
    account: str
    """The account: a membership for `member`, otherwise the account's name."""
    name: str


class BankChoiceAnswer(Answer, frozen=True):
    """One possible interpretation of an ambiguous bank statement, with sample payments so that the user can choose."""

    meant: str
    """The value to send with the request so that the file is read this way."""
    first: list[BankLineAnswer]
    """The first payments if the file is read this way, so that people can check them."""


class LoneAnswer(Answer, frozen=True):
    """An accounting entry about the bank account for which no imported bank statement has a matching payment."""

    entry: str
    day: str
    amount: int
    text: str


class BankNumberAnswer(Answer, frozen=True):
    """The account number of a statement that does not fit the earlier files of the bank account."""

    number: str
    """The number in the file, or the account's name in QIF."""
    place: str | None
    """The bank account under which files with this number were recorded, if any."""


class BankUndatedAnswer(Answer, frozen=True):
    """A row of a bank statement that someone has to check."""

    line: int
    """The number of its line in the file."""
    text: str
    """The beginning of the row."""


class BankCurrencyAnswer(Answer, frozen=True):
    """A currency that amounts in a bank statement took from another column, since they name none themselves."""

    unit: str
    column: str
    """The column's heading, or its number if it has none."""


class BankAnswer(Answer, frozen=True, omit_defaults=True):
    """The result of comparing a bank statement with the council's accounts.

    It has the payments that were not imported yet, the recorded entries that the bank lacks, and both balances.
    """

    unit: str | None
    """The currency of the first payment in the bank statement."""
    lines: list[BankLineAnswer]
    """The new payments. Empty if the file is ambiguous, until someone has chosen one of the `choices`."""
    choices: list[BankChoiceAnswer]
    """The ways of reading the file if it is ambiguous, the most likely one first; otherwise empty."""
    balance: int | None
    """The balance after the last line, if the statement has it."""
    day: str | None
    """The day of the balance in `balance`."""
    book: int | None
    """The balance on the day `day` in the council's accounts, once all lines of the file are recorded."""
    before: int | None
    """The balance before the first line, if it is in the statement and not yet in the accounts."""
    first: str | None
    """The day of the first line, if the accounts have no opening balance yet, and this file can give one."""
    lone: list[LoneAnswer]
    """Accounting entries in the period of the file that were recorded by hand, and that the bank does not have."""
    said: bool
    """True if the file is ambiguous, and is read in the way that someone chose last time."""
    missing: int
    """The difference between the bank's balances and the payments in the file, because of a missing line or a fee."""
    known: int
    """The number of payments in the file that are in the accounts already."""
    pending: int
    """The number of payments in the file that the bank has not booked yet. The next file will have them."""
    unsure: bool
    """True if the file is not UTF-8, and was read in the encoding that someone chose for an earlier file."""
    twice: list[list[str]]
    """Groups of accounting entries that record the same payment, since several people were offline when they did so.

    All but one entry in each group should be corrected.
    """
    nameless: list[str] = msgspec.field(default_factory=list)
    """The names of accounts for secret pledges, whose payments are recorded without the payer.

    Left out if there are none.
    """
    opening: BankOpeningAnswer | None = None
    """The recorded opening balance. Left out if there is none."""
    start: int | None = None
    """The balance before the first line in the council's accounts. Left out if the file has no lines."""
    others: list[str] = msgspec.field(default_factory=list)
    """The council's bank accounts, if this file would start a further one. Otherwise left out."""
    resembles: str | None = None
    """Another bank account that seems to be meant, judging by its name, balance or payments. Otherwise left out."""
    moves_to: str | None = None
    """The day of the first line, if the recorded `opening` can move there. Otherwise left out.

    Reverse the entries of `opening` before recording the earlier balance.
    """
    name_only: bool = False
    """True if a similar name is the only evidence for `resembles`. Otherwise left out."""
    unfinished: list[EntryDraft] = msgspec.field(default_factory=list)
    """The second entries that recorded lines about cash still need. Sign them. Left out if there are none."""
    banks: list[str] = msgspec.field(default_factory=list)
    """The council's bank accounts, if it has several and this file's payments go to one of them. Otherwise left out."""
    merged: list[str] = msgspec.field(default_factory=list)
    """The numbers of the bank accounts in the file, if it holds several. Only the chosen one is compared."""
    undated: list[BankUndatedAnswer] = msgspec.field(default_factory=list)
    """The rows that are not imported because their date cannot be read. Left out if there are none."""
    without_amount: list[BankUndatedAnswer] = msgspec.field(default_factory=list)
    """The rows that are not imported because their amount is empty. Left out if there are none."""
    gaps: list[BankUndatedAnswer] = msgspec.field(default_factory=list)
    """The first rows whose running balance does not follow from the previous one. Left out if there are none."""
    currency_from: list[BankCurrencyAnswer] = msgspec.field(default_factory=list)
    """The currencies that came from another column than the amount's. Left out if there are none."""
    foreign: BankNumberAnswer | None = None
    """Set if this node knows the bank account by another number, or the file's number as another account."""
    misfit: bool = False
    """True if the file's balance does not fit the bank account, and neither its number nor its lines prove it.

    Record such a file, or a `foreign` one, only if a person confirms the account. Otherwise left out.
    """
    unchecked: bool = False
    """True if the file has new payments but no balance, and nothing else proves its account. Otherwise left out."""

    @property
    def is_proved(self) -> bool:
        """Whether the bank's balance shows that the file is from this account. Any account can begin at zero."""
        is_equal = self.balance is not None and self.book == self.balance and self.opening_day is None
        return is_equal and bool(self.start or self.known)

    @property
    def opening_day(self) -> str | None:
        """The day for a new or moved opening balance, or None if this file can give neither."""
        return self.first or self.moves_to

    encoding: str | None = None
    """The text encoding in which the file was read, if it is not UTF-8."""


class SumAnswer(Answer, frozen=True):
    """One line in a financial report: the total for a category, purpose, cash box, bank account or household."""

    name: str
    """The heading, purpose, place or household. Empty for amounts without a heading, and for the whole council."""
    amount: int
    """The amount in the smallest unit, such as cents."""


class YearAnswer(Answer, frozen=True, omit_defaults=True):
    """A council's financial report for one period and one currency, without the balances of individual members.

    It has the opening and closing balances, income and spending, where the money is kept, and the total debts.
    """

    unit: str
    since: str | None
    """The first day of the period, as `2027-01-01`; null if it begins where the last one was closed."""
    until: str | None
    """The last day, unless that is today."""
    start: int
    """The balance of cash and bank accounts before the period."""
    came: list[SumAnswer]
    """The income, by heading."""
    went: list[SumAnswer]
    end: int
    way: int
    """The amount that is in transit until someone confirms it.

    Negative if the money was sent, and no one has confirmed its arrival.
    """
    places: list[SumAnswer]
    """The places where the money is kept, each with its amount."""
    ours: list[SumAnswer]
    """The amount that may be spent for each purpose. Negative if too much was spent."""
    owed: int
    """The total that the council owes to members and households, without subtracting what others owe to it."""
    owed_to: int
    """The number of members and households to which the council owes money."""
    owing: int
    """The total that members and households owe to the council."""
    owing_by: int
    held: int = 0
    """The amount that is held for others, such as deposits, and may not be spent. It is not part of `owed`.

    Left out if there is none.
    """
    twice: int = 0
    """The number of accounting entries of the period that were recorded twice, by people who were offline.

    They count double until someone withdraws them. Without `since`, those of earlier reports are included. Left out if
    there are none.
    """
    unconfirmed: int = 0
    """The number of accounting entries of the period that count only because no one objected. Left out if there are
    none.
    """
    decided: list[SumAnswer] = msgspec.field(default_factory=list)
    """The part of `went` that was paid under each decision, by its title. Left out if there is none.

    A member's purchase counts when she is paid back.
    """
    went_decided: list[SumAnswer] = msgspec.field(default_factory=list)
    """The part of `went` that has no heading and belongs to a decision, by its title. Left out if there is none."""
    undecided: int = 0
    """The part of `went` that paid for something without naming a decision. Left out if there is none."""
    capital: int = 0
    """The total of the members' shares. It is part of `ours`, and not of `owed`. Left out if there is none."""
    denied: int = 0
    """The payments in `way` that were disputed or withdrawn, and have not been undone, as a positive amount.

    Left out if there are none.
    """
    sent: int = 0
    """The part of `way` that was paid out, and that no one has confirmed or disputed. It is not in `end`.

    Left out if it is zero.
    """
    follows: str | None = None
    """The last day of the adopted report after which this one begins. Left out if there is no such day."""
    late: int = 0
    """The number of entries that are not dated after `follows`, but missed that report. Left out if there are none."""


class PeriodAnswer(Answer, frozen=True):
    """An accounting period that the council closed by adopting a financial report. The period can no longer change."""

    version: str
    """The id of the report that the council adopted, which is a version of a proposal."""
    title: str | None
    entries: int
    until: str | None = None
    """The report's last day; null if it has none, and covers everything that was recorded before it."""


class ClosingAnswer(Answer, frozen=True, omit_defaults=True):
    """The data needed to sign a `book.close` operation, which ends the current accounting period.

    It also lists the periods that were closed before.
    """

    balances: str
    """The digest of all balances, 64 hex digits."""
    after: str | None
    """The id of the `book.close` operation that closed the previous period; null if there was none."""
    entries: int
    """The number of accounting entries that the closed period would contain."""
    closed: list[PeriodAnswer]
    """The periods that were closed, the earliest first."""
    twice: list[str] = msgspec.field(default_factory=list)
    """Accounting entries that should be withdrawn: people who were offline recorded the same thing again.

    Left out if there are none.
    """
    year_end: str | None = None
    """The last day of the first year that has ended, and has entries but no report. Left out if there is none."""
    later: int = 0
    """The number of the fund's entries that are dated after the requested last day. Left out if there are none."""
    units: list[str] = msgspec.field(default_factory=list)
    """The currencies in the accounts. A closing covers all of them. Left out if there are none."""


class DueAnswer(Answer, frozen=True):
    """The amounts that each household was last asked to pay to the council."""

    unit: str | None
    day: str | None
    """The day of the request, such as `2027-05-01`; null if households were never asked."""
    towards: str
    """The purpose of the contributions; empty if they are for the council as a whole."""
    homes: list[SumAnswer]
    waiting: list[str] = msgspec.field(default_factory=list)
    """The names of those of `homes` that were not asked in the month of `day`, as when only a new household was."""


class SampledAnswer(Answer, frozen=True):
    """An accounting entry that was picked at random for the auditors to check."""

    entry: str
    day: str
    unit: str
    amount: int
    what: str
    accounts: list[str]
    receipts: int
    """The number of receipts attached to the entry."""
    gave: list[str]
    """The people who gave something, or the purposes for which less was spent."""
    had: list[str]
    """The people who received something, or the places where the money is kept."""
    due: bool
    """True if the accounting entry only asks households for a contribution, and no money moved."""
    remarks: int
    """The number of comments on the accounting entry. A comment can say that someone has checked the entry."""
