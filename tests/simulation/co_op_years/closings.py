"""Play a year's end with a truthful treasurer, and judge the balances and the reports by the test's own books."""

from collections.abc import Mapping

from folkmoot.features.accounts.schemas import BankLineAnswer, YearAnswer
from folkmoot.features.year.queries import get_period_sums, sum_closing
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from tests.support.accounts.bank_files import Line
from tests.support.accounts.desks import ADA, type_cash
from tests.vectors.council_histories import decide

from .co_op import BEN, CoOp
from .history import OPENING_CASH, TILL, Download, TypedEntry
from .laws import Breaches, find_differences
from .treasurers import Treasurer
from .year_ends import END, LAST_DAY, Count, YearEnd
from .years import Outcome

_FIRST_DAY = "2025-01-01"
_NEW_YEAR = "2026-01-01"


class Cashier(Treasurer):
    """A truthful treasurer, who also remembers when she took cash to or from the bank."""

    def __init__(self, co_op: CoOp, cash_days: Mapping[Line, str]) -> None:
        super().__init__("truthful", co_op)
        self._cash_days = cash_days

    def _answer(self, line: BankLineAnswer, payment: Line, place: str) -> list[str]:
        is_recorded = line.like is not None and self._find_payment(line.like, place) == payment
        if payment.account != TILL or is_recorded:
            return super()._answer(line, payment, place)
        options = [f"--is={line.who}={TILL}"]
        if any(count.day <= line.day for count in line.counts):  # Only then is she asked.
            options.append(f"--cash-day={line.mark}={self._cash_days[payment]}")
        if line.typed is not None and self._find_payment(line.typed.entry, place) == payment:
            options.append(f"--same={line.mark}")
        elif line.typed is not None or line.like is not None:
            options.append(f"--another={line.mark}")
        return options


def play_year_end(truth: YearEnd, co_op: CoOp | None = None) -> Outcome:
    co_op = co_op or CoOp({})
    cashier = Cashier(co_op, truth.cash_days)
    outcome = Outcome()
    for step in truth.list_steps():
        outcome.diary.append(step)
        if isinstance(step, TypedEntry):
            cashier.type_entry(step)
        elif isinstance(step, Download):
            seen = cashier.import_file(step)
            outcome.diary.append(seen.output)
            outcome.questions += seen.questions
        elif isinstance(step, Count):
            if difference := truth.compute_cash(step.day) + co_op.read_balances()[TILL]:
                type_cash(co_op, step.day, difference, heading="count")
        else:
            outcome.add(_judge_adopted_report(truth, _close_year(co_op)))
    differences = find_differences(co_op.read_balances(), truth.compute_balances())
    outcome.error = sum(map(abs, differences.values()))
    if differences:
        outcome.broken["right"] = str(differences)
    outcome.add(_judge_reports(truth, co_op))
    return outcome


def _close_year(co_op: CoOp) -> YearAnswer:
    world = co_op.world
    dated = world.say(ADA, "book.until", {"day": LAST_DAY})
    text = world.say(ADA, "proposal.open", {"title": 0, "text": 1}, (dated,), texts=("2025", "Our accounts."))
    balances = compute_balances_digest(world.council.book.closing().balances)
    close = world.say(ADA, "book.close", {"on": text, "balances": balances}, (text,))
    return adopt_report(co_op, text, close)


def adopt_report(co_op: CoOp, text: bytes, close: bytes) -> YearAnswer:
    """Adopt a proposal and its closing. Return the figures that members read beside the proposal."""
    world = co_op.world
    names = PeopleNames(co_op.service, world.council)
    (report,) = sum_closing(co_op.service, world.council, names, world.council.book.would_close(close))
    decide(world, [ADA, BEN], {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.epoch()
    assert world.council.book.periods()
    return report


def sum_flows(report: YearAnswer) -> tuple[int, int]:
    return sum(row.amount for row in report.came), sum(row.amount for row in report.went)


def _compute_total(truth: YearEnd, day: str) -> int:
    came, went = truth.compute_totals("", day)
    return OPENING_CASH + sum(truth.history.openings.values()) + came - went


def _judge_adopted_report(truth: YearEnd, report: YearAnswer) -> Breaches:
    places = {row.name: row.amount for row in report.places}
    banks = truth.history.payments
    found = (sum_flows(report), report.end, [places.get(place, 0) for place in banks])
    totals = truth.compute_totals("", LAST_DAY)
    expected = (totals, _compute_total(truth, LAST_DAY), [truth.compute_bank(place, LAST_DAY) for place in banks])
    if found != expected:
        yield "closed", f"the report has {found}, the books {expected}"


def _judge_reports(truth: YearEnd, co_op: CoOp) -> Breaches:
    council = co_op.world.council

    def read(since: str | None, until: str | None) -> YearAnswer:
        return get_period_sums(co_op.service, council, PeopleNames(co_op.service, council), "EUR", since, until)

    for period in ((_FIRST_DAY, LAST_DAY), (_NEW_YEAR, END)):
        if (found := sum_flows(read(*period))) != (expected := truth.compute_totals(*period)):
            yield "totals", f"{period}: the report has {found}, the books {expected}"
    halves = [sum_flows(read(_FIRST_DAY, "2025-06-30")), sum_flows(read("2025-07-01", LAST_DAY))]
    if tuple(map(sum, zip(*halves, strict=True))) != sum_flows(read(_FIRST_DAY, LAST_DAY)):
        yield "halves", str(halves)
    running = read(None, None)
    expected_next = (_compute_total(truth, LAST_DAY), truth.compute_totals(_NEW_YEAR, END))
    if (found_next := (running.start, sum_flows(running))) != expected_next:
        yield "next", f"the report has {found_next}, the books {expected_next}"
