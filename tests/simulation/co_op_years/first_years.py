"""Invent a co-op's first year: it begins to keep accounts in January, adds the autumn, and closes that year at once.

As in `history.py`, nothing here uses the program. A *moment* is a day and an hour, such as `2026-01-10 09`.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from random import Random
from typing import NamedTuple

from tests.support.accounts.bank_files import Line

from .history import COMMON, MEMBER, TILL, Download, History, add_days, draw_habits, get_date, invent_history, move
from .year_ends import LAST_DAY

FIRST_HABITS = {
    "receipts": "receipts turn up after a count, and she confirms a member's cash only after one",
    "mistakes": "she records cash that never moved, and undoes that later",
    "two treasurers": "another treasurer undoes the same mistake while they are apart",
    "both sides": "two members both record one payment between them, or each one of two equal payments",
    "wrong file": "she first gives some statements the other account's name",
}
"""In every first year, cash was in the box before, and some of it moved before the first count."""
_BANK_HABITS = {"overlap", "empty", "overdrawn", "fee", "divided"}
TREASURER = "Ada"
SECOND_TREASURER = "Cleo"
FOUNDED = "2026-01-05"
_JANUARY = 13
_MORNING = "09"
_NOON = "12"
_EVENING = "18"


class Cash(NamedTuple):
    """Cash that is recorded `at` a moment. amount: negative if it left the box.

    moved: when it really did.
    is_dated: whether the day is typed too. It is for all that moved before the first count, or before two.
    """

    at: str
    moved: str
    amount: int
    is_dated: bool = False
    who: str = TREASURER


class Confirmation(NamedTuple):
    at: str
    cash: Cash


class Undoing(NamedTuple):
    """The reversal of cash that never moved. by: the treasurers who each sign one, without seeing the other's."""

    at: str
    cash: Cash
    by: tuple[str, ...]


class Count(NamedTuple):
    """found: what has really appeared in the box since the last count, or been lost."""

    at: str
    found: int


class Payment(NamedTuple):
    """Money that one member really gives another. number: tells equal payments apart."""

    number: int
    payer: str
    payee: str
    amount: int


class Recording(NamedTuple):
    """A payment is recorded by each of `by`, in this order. are_apart: whether neither sees the other's entry."""

    at: str
    payment: Payment
    by: tuple[str, ...]
    are_apart: bool = False


class Upload(NamedTuple):
    """A statement is imported under the name `place`, which may be that of the other account."""

    at: str
    download: Download
    place: str


class Closing(NamedTuple):
    at: str


Step = Cash | Confirmation | Undoing | Count | Recording | Upload | Closing


def get_day(moment: str) -> str:
    return moment.partition(" ")[0]


def draw_first_habits(seed: int) -> frozenset[str]:
    """Return the seed's usual habits, and each of a first year with a chance of three quarters."""
    random = Random(f"first habits {seed}")
    return draw_habits(seed) | {habit for habit in FIRST_HABITS if random.random() < 0.75}


class FirstYear:
    """The truth about the months up to February 2026.

    opening_cash: what was in the box on `first_day`, which no one knows any more.
    cash: the cash that really moved, without deposits and withdrawals.
    cash_days: each deposit and withdrawal -> the day on which its cash moved, in the morning.
    """

    def __init__(self, seed: int, habits: Collection[str]) -> None:
        self._random = Random(f"first year {seed}")
        self._amounts = iter(self._random.sample(range(900, 4500), 99))
        self.habits = frozenset(habits)
        months = range(self._random.randint(10, 11), _JANUARY + 1)
        self.first_day = str(get_date(months.start, 1))
        self.opening_cash = self._random.randint(70000, 90000)
        self.cash = list[Cash]()
        self.cash_days = dict[Line, str]()
        self.payments = list[Payment]()
        self._steps: list[Step] = [Closing(f"2026-01-{self._random.randint(28, 31)} 20")]
        self.counts = [Count(f"{self._draw_day(FOUNDED, 6)} {_NOON}", 0)]
        for first_day in ("2026-01-16", "2026-01-24", "2026-02-03"):
            found = self._random.choice([0, 0, -1, 1]) * self._random.randint(1, 400)
            self.counts.append(Count(f"{self._draw_day(first_day, 3)} {_NOON}", found))
        self.history = invent_history(seed, self.habits & _BANK_HABITS, months, self._add_deposits)
        self._add_uploads()
        self._add_old_cash()
        for count in self.counts[1:]:
            self._add_cash_around(get_day(count.at))
        if "both sides" in habits:
            self._add_payments()

    def _draw_day(self, first: str, days: int) -> str:
        return add_days(first, self._random.randint(0, days))

    def _draw_moment(self, first: str, days: int) -> str:
        return f"{self._draw_day(first, days)} {self._random.choice([_MORNING, _EVENING])}"

    def _draw_amount(self) -> int:
        return self._random.choice([-1, -1, 1]) * next(self._amounts)

    def _add_deposits(self, history: History) -> None:
        days = [self._draw_day("2025-11-10", 40), self._draw_day("2025-12-27", 20)]
        for number, day in enumerate(days):
            amount = self._random.choice([1, 1, -1]) * self._random.randint(10000, 15000)
            line = Line(self._draw_day(day, 3), amount, f"Counter {number}", "cash", TILL)
            history.payments["bank"].append(line)
            self.cash_days[line] = day

    def _add_uploads(self) -> None:
        first_day = self._draw_day(FOUNDED, 6)
        begun = set[str]()
        for download in sorted(self.history.downloads, key=lambda one: one.day):
            at = f"{max(first_day, download.day)} 19"
            (other,) = self.history.payments.keys() - {download.place}
            # An account's first file can be compared with nothing.
            if "wrong file" in self.habits and other in begun and self._random.random() < 0.7:
                self._steps.append(Upload(at, download, other))
            self._steps.append(Upload(at, download, download.place))
            begun.add(download.place)

    def _add_old_cash(self) -> None:
        for moved in (self._draw_moment(self.first_day, 50), self._draw_moment("2025-12-27", 8)):
            self.cash.append(Cash(self._draw_moment(FOUNDED, 20), moved, self._draw_amount(), is_dated=True))

    def _add_cash_around(self, day: str) -> None:
        """Add the cash of the days around a count."""
        moved = self._draw_moment(add_days(day, -1), 2)
        self.cash.append(Cash(moved, moved, self._draw_amount()))
        before = f"{self._draw_day(add_days(day, -3), 3)} {_MORNING}"
        after = f"{self._draw_day(day, 10)} {_EVENING}"
        kinds = [None]
        if "receipts" in self.habits:
            kinds = ["dated", "undated", "member"]
        if "mistakes" in self.habits:
            kinds.append("mistake")
        kind = self._random.choice(kinds)
        if kind == "member":
            self.cash.append(Cash(before, before, next(self._amounts), who=MEMBER))
            self._steps.append(Confirmation(after, self.cash[-1]))
        elif kind == "mistake":
            mistake = Cash(before, before, self._draw_amount())
            by = (TREASURER, SECOND_TREASURER) if "two treasurers" in self.habits else (TREASURER,)
            self._steps += [mistake, Undoing(after, mistake, by)]
        elif kind is not None:
            is_dated = kind == "dated" or sum(before < count.at < after for count in self.counts) > 1
            self.cash.append(Cash(after, before, self._draw_amount(), is_dated=is_dated))

    def _add_payments(self) -> None:
        for kind in ("together", "apart", "late", "equal", "daily"):
            people = self._random.sample([TREASURER, MEMBER], 2)
            payment = Payment(len(self.payments), *people, next(self._amounts))
            self.payments.append(payment)
            first, second = self._random.sample(people, 2)
            day = self._draw_day("2026-01-12", 25)
            if kind in ("together", "apart"):
                self._steps.append(Recording(f"{day} 15", payment, (first, second), are_apart=kind == "apart"))
            elif kind == "late":  # By then, silence has confirmed the payer's entry.
                self._steps.append(Recording(f"{day} 15", payment, (payment.payer,)))
                self._steps.append(Recording(f"{add_days(day, 3)} 21", payment, (payment.payee,)))
            else:
                another = payment._replace(number=len(self.payments))
                self.payments.append(another)
                self._steps.append(Recording(f"{day} 15", payment, (first,)))
                self._steps.append(
                    Recording(f"{add_days(day, 1)} 15", another, (first if kind == "daily" else second,))
                )

    def list_steps(self) -> list[Step]:
        return sorted([*self.cash, *self.counts, *self._steps], key=lambda step: step.at)

    def compute_cash(self, moment: str) -> int:
        """Return what is in the cash box."""
        cash = self.opening_cash + sum(one.amount for one in self.cash if one.moved <= moment)
        cash -= sum(line.amount for line, day in self.cash_days.items() if f"{day} {_MORNING}" <= moment)
        return cash + sum(count.found for count in self.counts if count.at <= moment)

    def compute_balances(self) -> Counter[str]:
        """Return each account's true balance at the end, as `History.compute_balances` does."""
        balances = self.history.compute_balances(self.opening_cash)
        move(balances, COMMON, TILL, sum(one.amount for one in self.cash) + sum(one.found for one in self.counts))
        for payment in self.payments:
            move(balances, payment.payer, payment.payee, payment.amount)
        return balances

    def compute_report(self, *, is_first: bool) -> tuple[int, int, int, int]:
        """Return the start, the income, the spending and the end of the first year, or of the time since."""
        old = [amount for day, amount in self._list_flows() if day <= LAST_DAY]
        amounts = old if is_first else [amount for day, amount in self._list_flows() if day > LAST_DAY]
        start = self.opening_cash + sum(self.history.openings.values()) + (0 if is_first else sum(old))
        came = sum(amount for amount in amounts if amount > 0)
        return start, came, came - sum(amounts), start + sum(amounts)

    def _list_flows(self) -> Iterator[tuple[str, int]]:
        for lines in self.history.payments.values():
            yield from ((line.day, line.amount) for line in lines if line.account != TILL)
        yield from ((get_day(one.moved), one.amount) for one in self.cash)
        yield from ((get_day(count.at), count.found) for count in self.counts)
