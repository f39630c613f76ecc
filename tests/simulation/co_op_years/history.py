"""Invent what really happens to a co-op's money in a year, and what its treasurer types and downloads.

Nothing here uses the program, so a seed means the same year for each release and each treasurer.
"""

from collections import Counter
from collections.abc import Callable, Collection
from dataclasses import dataclass
from datetime import date, timedelta
from random import Random
from typing import NamedTuple

from tests.support.accounts.bank_files import FORMATS, Line, write_statement

HABITS = {
    "overlap": "each file repeats some weeks, in any format",
    "late": "one file is imported at the end, and some new payers are left until then",
    "empty": "the accounts were opened with nothing in them",
    "overdrawn": "the main account begins below zero",
    "fee": "both accounts pay the same fee on the same day",
    "divided": "each file has what is new since the last download, so it can end during a day",
    "backwards": "she begins in spring, and adds the earlier months afterwards",
    "typed": "she types some invoices, and pays them by transfer up to 30 days later",
    "refunds": "she records that she paid a member back, and does so by transfer",
    "deposits": "she takes cash to the bank",
    "cash": "some households pay a month in cash, and some cash purchases cost as much as an invoice",
}
"""A year without any of these is orderly: whole months in order, in one format."""
PAYERS = ("Maria Novak", "Otto Ohm", "Maria Berg", "Jon Roth", "Lea Roth", "Noor Amin")
MEMBER = "Ben Weber"
TILL = "place:till"
COMMON = "ours:"
OPENING_CASH = 200000
CONTRIBUTION = 5000


class TypedEntry(NamedTuple):
    """An entry that someone types. It moves `amount` from `account` into `box`, or back if that is negative.

    transfer: the payment at the bank that it really is, or None if it is what it says.
    """

    day: str
    amount: int
    account: str
    text: str
    transfer: Line | None = None
    box: str = TILL


class Download(NamedTuple):
    """A bank statement, and the day on which it is imported. postponed: the payers that she leaves for later."""

    day: str
    place: str
    kind: str
    lines: tuple[Line, ...]
    before: int
    postponed: frozenset[str] = frozenset()

    @property
    def data(self) -> bytes:
        return write_statement(self.kind, self.lines, self.before, self.place)


@dataclass
class History:
    """The truth about a year. A payment is identified by its bank account, day, amount and payer."""

    habits: frozenset[str]
    openings: dict[str, int]
    payments: dict[str, list[Line]]
    typed: list[TypedEntry]
    downloads: list[Download]
    months: range

    def list_steps(self) -> list[TypedEntry | Download]:
        return sorted([*self.typed, *self.downloads], key=lambda step: step.day)

    def compute_balances(self, opening_cash: int = OPENING_CASH) -> Counter[str]:
        """Return each account's true balance at the end. As in the book, a place that holds money is negative."""
        balances = Counter[str]()
        move(balances, COMMON, TILL, opening_cash)
        for place, lines in self.payments.items():
            move(balances, COMMON, f"place:{place}", self.openings[place])
            for line in lines:
                move(balances, line.account, f"place:{place}", line.amount)
        for entry in self.typed:
            if entry.transfer is None:
                move(balances, entry.account, entry.box, entry.amount)
        return balances


def move(balances: Counter[str], account: str, box: str, amount: int) -> None:
    balances[account] += amount
    balances[box] -= amount


def draw_habits(seed: int) -> frozenset[str]:
    """Return no habits for every tenth seed, and otherwise each with a chance of a quarter."""
    random = Random(f"habits {seed}")
    return frozenset(habit for habit in HABITS if seed % 10 and random.random() < 0.25)


def invent_history(
    seed: int, habits: Collection[str], months: range = range(1, 13), extend: Callable[[History], None] = lambda _: None
) -> History:
    """months: 1 is January 2025. extend: adds payments before the files are planned."""
    random = Random(seed)
    openings = {place: 0 if "empty" in habits else random.randint(100000, 900000) for place in ("bank", "savings")}
    if "overdrawn" in habits:
        openings["bank"] = -random.randint(1000, 90000)
    history = History(frozenset(habits), openings, {"bank": [], "savings": []}, [], [], months)
    _add_contributions(history, random)
    for month in months:
        _add_invoices(history, random, month)
        _add_cash_movements(history, random, month)
        _add_fees_and_gifts(history, random, month)
    extend(history)
    for lines in history.payments.values():
        random.shuffle(lines)
        lines.sort(key=lambda line: line.day)
        assert len({(line.day, line.who) for line in lines}) == len(lines), "`--is` has to name single payments"
    usual_kind = random.choice(FORMATS)
    for place in history.payments:
        _add_downloads(history, random, place, usual_kind)
    return history


def get_date(month: int, day: int) -> date:
    """Month 13 is January 2026."""
    return date(2025 + (month - 1) // 12, (month - 1) % 12 + 1, day)


def _get_working_day(month: int, day: int) -> str:
    when = get_date(month, day)
    return str(when + timedelta(7 - when.weekday() if when.weekday() > 4 else 0))


def add_days(day: str, days: int) -> str:
    return str(date.fromisoformat(day) + timedelta(days))


def _subtract_days(day: str, days: int) -> str:
    return add_days(day, -days)


def _add_contributions(history: History, random: Random) -> None:
    for flat, payer in enumerate(PAYERS, 1):
        home = f"home:flat {flat:02}"
        usual_day = random.choice([1, 1, 1, 3, 15])
        for month in history.months:
            day = _get_working_day(month, usual_day if random.random() < 0.85 else random.randint(1, 25))
            if "cash" in history.habits and random.random() < 0.06:
                history.typed.append(TypedEntry(day, CONTRIBUTION, home, "membership fee"))
            else:
                history.payments["bank"].append(Line(day, CONTRIBUTION, payer, "membership fee", home))


def _add_invoices(history: History, random: Random, month: int) -> None:
    shop = random.choice(["Hardware shop", "Seed shop", "Print shop"])
    for who, account in (("Waterworks", "ours:house"), (shop, COMMON)):
        day = _get_working_day(month, random.randint(4, 25))
        line = Line(day, -random.randint(900, 9000), who, f"invoice {month}", account)
        history.payments["bank"].append(line)
        if "typed" in history.habits and random.random() < 0.15:
            typed_day = _subtract_days(day, random.choice([0, random.randint(1, 30)]))
            history.typed.append(TypedEntry(typed_day, line.amount, account, "invoice", line))
        elif "cash" in history.habits and random.random() < 0.1:
            history.typed.append(TypedEntry(_subtract_days(day, random.randint(0, 9)), line.amount, COMMON, "flour"))


def _add_cash_movements(history: History, random: Random, month: int) -> None:
    day = _get_working_day(month, random.randint(4, 25))
    if "refunds" in history.habits and random.random() < 0.3:
        line = Line(day, -random.randint(900, 9000), MEMBER, "refund", MEMBER)
        history.payments["bank"].append(line)
        history.typed.append(TypedEntry(_subtract_days(day, 7), line.amount, COMMON, "paint", box=MEMBER))
        history.typed.append(TypedEntry(_subtract_days(day, random.randint(0, 3)), line.amount, MEMBER, "", line))
    if "deposits" in history.habits and random.random() < 0.3:
        takings = random.randint(4, 30) * 1000
        history.typed.append(TypedEntry(_subtract_days(day, random.randint(0, 14)), takings, COMMON, "party"))
        amount = random.choice([takings, takings - 1500])
        history.payments["bank"].append(Line(day, amount, "Cash machine", "paid in", TILL))


def _add_fees_and_gifts(history: History, random: Random, month: int) -> None:
    fee = Line(_get_working_day(month, 26), -590, "Valley Bank", "account fee")
    history.payments["bank"].append(fee)
    giver = random.choice(["Friends of the mill", "Solar club"])
    history.payments["savings"] += [
        Line(_get_working_day(month, 8), random.randint(500, 9000), giver, "gift"),
        fee if "fee" in history.habits else fee._replace(amount=-250),
    ]


def _add_downloads(history: History, random: Random, place: str, usual_kind: str) -> None:
    lines = history.payments[place]
    day = ""
    for number, (start, end) in enumerate(_plan_files(random, history, lines, 1 if place == "bank" else 3)):
        day = max(day, lines[end - 1].day)
        kind = random.choice(FORMATS) if "overlap" in history.habits else usual_kind
        before = history.openings[place] + sum(line.amount for line in lines[:start])
        may_postpone = "late" in history.habits and not number
        postponed = frozenset(line.who for line in lines[start:end] if may_postpone and random.random() < 0.15)
        history.downloads.append(Download(day, place, kind, tuple(lines[start:end]), before, postponed))


def _plan_files(random: Random, history: History, lines: list[Line], months: int) -> list[tuple[int, int]]:
    """Return the range of lines in each file, in the order of importing. Together they have every line."""

    def count_before(day: str) -> int:
        return sum(line.day < day for line in lines)

    habits = history.habits
    cuts = [0]
    for month in history.months[months::months]:
        if "divided" in habits:
            day = _get_working_day(month, random.choice([1, 1, 3, 7]))
            cuts.append(random.randint(count_before(day), sum(line.day <= day for line in lines)))
        else:
            cuts.append(count_before(str(get_date(month, 1))))
    files = list(zip(cuts, [*cuts[1:], len(lines)], strict=True))
    if "overlap" in habits:
        files = [(count_before(_subtract_days(lines[start].day, random.randint(5, 40))), end) for start, end in files]
    if "backwards" in habits:
        files.insert(0, files.pop(random.randint(1, 2)))
    if "late" in habits:
        files += [files.pop(random.randrange(1, len(files) - 1)), files[0]]
    return files
