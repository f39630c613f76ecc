"""Invent 14 months with cash counts and transfers, and keep the books that their reports are judged by.

As in `history.py`, nothing here uses the program.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from random import Random
from typing import NamedTuple

from tests.support.accounts.bank_files import Line

from .history import COMMON, OPENING_CASH, TILL, Download, History, TypedEntry, add_days, invent_history, move

MOVING = "place:moving"
LAST_DAY = "2025-12-31"
END = "2026-12-31"
_MONTHS = range(1, 15)
_OTHER_HABITS = {"deposits", "late"}
"""These years have deposits of their own, and a statement that comes after the closing belongs in the next report."""


class Count(NamedTuple):
    """A count of the cash box, after all that day's cash has moved. found: what has really appeared, or been lost."""

    day: str
    found: int


class Closing(NamedTuple):
    """The day on which the council adopts its report for 2025."""

    day: str


class YearEnd:
    """The truth about a year and the two months after it.

    cash_days: each deposit and withdrawal -> the day on which its cash left or entered the box.
    """

    def __init__(self, seed: int, habits: Collection[str]) -> None:
        self._random = Random(f"year end {seed}")
        self.cash_days = dict[Line, str]()
        self.history = invent_history(seed, set(habits) - _OTHER_HABITS, _MONTHS, self._add_movements)
        days = {add_days("2025-01-01", self._random.randrange(420)) for _ in range(10)}
        days |= {add_days(day, self._random.randint(-2, 4)) for day in self.cash_days.values() if self._flip(0.6)}
        self.counts = [Count(day, self._random.choice([0, 0, -1, 1]) * self._draw_cents()) for day in sorted(days)]
        self.closing = Closing(f"2026-02-{self._random.randint(15, 25)}")

    def _flip(self, chance: float) -> bool:
        return self._random.random() < chance

    def _draw_cents(self) -> int:
        return self._random.randint(1, 800)

    def _add_movements(self, history: History) -> None:
        # The turns of the half-year and the year are where a report can go wrong.
        days = ["2025-06-29", "2025-12-29", *(add_days("2025-01-15", 35 * step) for step in range(12))]
        for day in sorted(set(days)):
            self._add_cash(history, add_days(day, self._random.randint(-2, 2)))
            if day.endswith("29") or self._flip(0.3):
                self._add_transfer(history, day)

    def _add_cash(self, history: History, day: str) -> None:
        amount = self._random.choice([1, 1, -1]) * (10000 + self._random.randrange(30000))
        line = Line(add_days(day, self._random.randint(0, 6)), amount, f"Counter {len(self.cash_days)}", "cash", TILL)
        history.payments["bank"].append(line)
        self.cash_days[line] = day
        if amount > 0:
            takings = amount + self._random.choice([0, 1500])
            history.typed.append(TypedEntry(add_days(day, -self._random.randint(0, 5)), takings, COMMON, "party"))
        if self._flip(0.15):
            history.typed.append(TypedEntry(day, -amount, COMMON, "to or from the bank", line))

    def _add_transfer(self, history: History, day: str) -> None:
        source, target = self._random.sample(sorted(history.payments), 2)
        amount = self._random.randint(50000, 90000)
        history.payments[source].append(Line(day, -amount, f"Mill {amount}", "transfer", MOVING))
        arrival = add_days(day, self._random.randint(0, 5))
        history.payments[target].append(Line(arrival, amount, f"Mill e.V. {amount}", "transfer", MOVING))

    def list_steps(self) -> list[TypedEntry | Count | Download | Closing]:
        history = self.history
        return sorted([*history.typed, *self.counts, *history.downloads, self.closing], key=lambda step: step.day)

    def compute_cash(self, day: str) -> int:
        """Return what is in the cash box at the end of a day."""
        typed = [entry for entry in self.history.typed if entry.box == TILL and entry.transfer is None]
        cash = OPENING_CASH + sum(entry.amount for entry in typed if entry.day <= day)
        cash -= sum(line.amount for line, moved in self.cash_days.items() if moved <= day)
        return cash + sum(count.found for count in self.counts if count.day <= day)

    def compute_bank(self, place: str, day: str) -> int:
        """Return what is in a bank account at the end of a day."""
        lines = self.history.payments[place]
        return self.history.openings[place] + sum(line.amount for line in lines if line.day <= day)

    def compute_balances(self) -> Counter[str]:
        balances = self.history.compute_balances()
        move(balances, COMMON, TILL, sum(count.found for count in self.counts))
        return balances

    def compute_totals(self, since: str, until: str) -> tuple[int, int]:
        """Return the income and the spending of a period."""
        amounts = [amount for day, amount in self._list_flows() if since <= day <= until]
        return sum(amount for amount in amounts if amount > 0), -sum(amount for amount in amounts if amount < 0)

    def _list_flows(self) -> Iterator[tuple[str, int]]:
        """Yield the day and the amount of all income and spending. A transfer that was typed counts on that day."""
        typed = {entry.transfer for entry in self.history.typed}
        for lines in self.history.payments.values():
            for line in lines:
                if line.account not in (TILL, MOVING) and line not in typed:
                    yield line.day, line.amount
        for entry in self.history.typed:
            if entry.box == TILL and entry.transfer not in self.cash_days:
                yield entry.day, entry.amount
        yield from self.counts
