"""Play a first year with people who answer truthfully but volunteer nothing, and judge it by what really happened."""

import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path

import click

from folkmoot.errors import Refused
from folkmoot.features.accounts.schemas import ClosingAnswer, YearAnswer
from folkmoot.features.money.command import command as money
from folkmoot.features.money.schemas import MoneyAnswer
from folkmoot.features.till.command import command as till
from folkmoot.features.year.bank_command import bank
from folkmoot.features.year.close_command import close
from folkmoot.features.year.correction_command import undo
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import parse_operation_id
from tests.support.accounts.bank_files import format_cents
from tests.support.accounts.desks import ADA
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.restored_accounts import bring_back
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import decide, run_tellers

from .answers import Knowledge
from .closings import Cashier, adopt_report, sum_flows
from .co_op import BEN, CoOp
from .first_years import (
    FOUNDED,
    SECOND_TREASURER,
    TREASURER,
    Cash,
    Closing,
    Confirmation,
    Count,
    FirstYear,
    Payment,
    Recording,
    Step,
    Undoing,
    Upload,
    get_day,
)
from .history import MEMBER, TILL
from .laws import Breaches, find_differences
from .terminals import Terminal, run_command
from .year_ends import LAST_DAY
from .years import Outcome

_END = "2026-03-01 00"
_HAS_DAYS = any(option.name == "day" for option in till.commands["bought"].params)
"""False for 0.7.0."""


def _to_time(moment: str) -> int:
    """Return a moment in ms. It is in the computer's zone, from which commands take today's date."""
    return round(datetime.fromisoformat(moment).timestamp() * 1000)


class NewCoOp(CoOp):
    """A co-op with empty accounts and a second treasurer, in which no one confirms anything by habit.

    knowledge: what the person who is typing can answer. screen: all that commands have printed.
    """

    def __init__(self, truth: FirstYear) -> None:
        super().__init__({}, World(named=True, clock=_to_time(f"{FOUNDED} 00")))
        self.knowledge = Knowledge(truth)
        self.screen = list[object]()

    def _begin(self) -> None:
        (ada,) = self.world.council.book.keepers()
        cleo = self.world.admit(Person(SECOND_TREASURER), ADA, BEN, named=True)
        decide(self.world, [ADA, BEN], {"kind": "office", "office": "treasurer", "members": sorted([ada, cleo])})
        self.world.epoch()
        self._names = {ada: TREASURER, self._ben: MEMBER, cleo: SECOND_TREASURER}

    def run(
        self, who: str, command: click.Command, *arguments: str, world: World | None = None
    ) -> dict[str, list[str]]:
        """Run a command, and return the ids that it signed, by kind. world: what her node has, if it is apart."""
        terminal = Terminal(world or self.world, Person(who))
        self.screen.append(f"{who}: {command.name} {' '.join(arguments)}")
        run_command(terminal, command, arguments, self.knowledge.answer, self.screen)
        return terminal.signed

    def run_import(self, data: bytes, options: Sequence[str], *, at_terminal: bool) -> tuple[str, str]:
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / "statement"
            file.write_bytes(data)
            run_command(self, bank, [str(file), *options, "--write"], self.knowledge.answer, self.screen)
        return "", ""

    def read(self, who: str, path: str, answer: type):
        """Return the answer of a route of the council, in whose path `{me}` is the reader's membership."""
        terminal = Terminal(self.world, Person(who))
        return terminal.get(terminal.path + path.format(me=terminal.me.membership), answer)

    def read_balances(self) -> Counter[str]:
        balances = self.world.council.book.balances("EUR")
        return Counter(
            {self._names.get(one.name) or f"{one.sort}:{one.name.decode()}": cents for one, cents in balances.items()}
        )

    def wait_until(self, moment: str) -> None:
        """Let time pass, in which the teller times the entries that no one answers."""
        world = self.world
        if world.council.book.waiting():
            teller = TellerTasks(world.council, world.teller.seed, EarlyWitness())
            run_tellers(world, [teller], (_to_time(moment) - world.clock) // 1000)
        world.clock = max(world.clock, _to_time(moment))


def play_first_year(truth: FirstYear, co_op: NewCoOp | None = None) -> Outcome:
    play = _Play(truth, co_op or NewCoOp(truth))
    outcome = Outcome(diary=play.co_op.screen)
    for step in truth.list_steps():
        outcome.diary.append(step)
        try:
            outcome.add(play.take(step))
        except Refused as refused:
            outcome.broken.setdefault("accepted", f"{step.at}: {refused.message}")
    outcome.add(play.finish())
    outcome.questions = play.questions
    outcome.error = sum(map(abs, find_differences(play.co_op.read_balances(), truth.compute_balances()).values()))
    return outcome


def read_figures(report: YearAnswer) -> tuple[int, int, int, int]:
    """Return a report's start, income, spending and end."""
    return report.start, *sum_flows(report), report.end


class _Play:
    def __init__(self, truth: FirstYear, co_op: NewCoOp) -> None:
        self.co_op = co_op
        self.questions = 0
        self._truth = truth
        self._cashier = Cashier(co_op, truth.cash_days)
        self._entries = dict[Cash, str]()
        self._payments = dict[str, Payment]()
        self._last_count: Count | None = None
        self._recorded = dict[object, tuple[str, int]]()
        """All cash that should count by now -> when it moved, and its amount."""

    def take(self, step: Step) -> Breaches:
        self.co_op.wait_until(step.at)
        knowledge = self.co_op.knowledge = Knowledge(self._truth)
        match step:
            case Cash():
                self._record_cash(step)
            case Confirmation():
                knowledge.moved = step.cash.moved
                self.co_op.run(TREASURER, till, "yes", self._entries[step.cash])
                self._recorded[step.cash] = (step.cash.moved, step.cash.amount)
            case Undoing():
                self._undo(step)
            case Count():
                self.co_op.run(TREASURER, till, "count", f"{format_cents(self._truth.compute_cash(step.at))}EUR")
                self._last_count = step
            case Recording():
                self._record_payment(step)
            case Upload():
                yield from self._upload(step)
            case Closing():
                yield from self._judge_report("closed", self._close_year(), is_first=True)
        self.questions += knowledge.questions
        yield from self._judge_box(step)

    def _record_cash(self, cash: Cash) -> None:
        self.co_op.knowledge.moved = cash.moved
        amount = f"{format_cents(abs(cash.amount))}EUR"
        arguments = ["put", amount, "--gift"] if cash.amount > 0 else ["bought", amount, "flour", "--from-till"]
        if cash.is_dated and _HAS_DAYS:
            arguments.append(f"--day={get_day(cash.moved)}")
        self._entries[cash] = self.co_op.run(cash.who, till, *arguments)["book.entry"][0]
        if cash.who == TREASURER:
            self._recorded[cash] = (cash.moved, cash.amount)

    def _list_worlds(self, count: int, *, are_apart: bool) -> Iterator[World]:
        """Yield what the nodes of `count` people have, and bring their logs together afterwards."""
        world = self.co_op.world
        others = [copy_world(world) if are_apart else world for _ in range(count - 1)]
        yield from (world, *others)
        for other in others:
            bring_back(world, other)

    def _undo(self, step: Undoing) -> None:
        self.co_op.knowledge.moved = step.cash.moved
        for who, world in zip(step.by, self._list_worlds(len(step.by), are_apart=True), strict=True):
            self.co_op.run(who, undo, self._entries[step.cash], world=world)
        del self._recorded[step.cash]
        if self.co_op.read(TREASURER, "/year/closing", ClosingAnswer).twice:  # She is then asked to do this.
            self.co_op.run(TREASURER, undo, "--twice")

    def _record_payment(self, step: Recording) -> None:
        payment = step.payment
        for who, world in zip(step.by, self._list_worlds(len(step.by), are_apart=step.are_apart), strict=True):
            self.co_op.knowledge.is_recorded = payment in self._payments.values()
            verb, other = ("gave", payment.payee) if who == payment.payer else ("got", payment.payer)
            try:
                signed = self.co_op.run(who, money, verb, f"{format_cents(payment.amount)}EUR", other, world=world)
            except Refused:
                if not self.co_op.knowledge.has_declined:
                    raise
            else:
                self._payments |= dict.fromkeys(signed["book.entry"], payment)

    def _upload(self, step: Upload) -> Breaches:
        download = step.download
        self.co_op.knowledge.upload = step
        if step.place == download.place:
            self._cashier.import_file(download)
            for line in self._truth.cash_days.keys() & download.lines:
                self._recorded[line] = (f"{self._truth.cash_days[line]} 09", -line.amount)
            return
        before = self.co_op.read_balances()
        with suppress(Refused):
            self._cashier.import_file(download, step.place)
        if differences := find_differences(self.co_op.read_balances(), before):
            yield "own account", f"{download.kind} of {download.place}, from {download.lines[0].day}: {differences}"

    def _close_year(self) -> YearAnswer:
        signed = self.co_op.run(TREASURER, close, "2025", f"--until={LAST_DAY}")
        return adopt_report(self.co_op, *map(parse_operation_id, [*signed["proposal.open"], *signed["book.close"]]))

    def _judge_box(self, step: Step) -> Breaches:
        if self._last_count is None:
            return
        counted = self._last_count.at
        since = sum(amount for moved, amount in self._recorded.values() if moved > counted)
        expected = self._truth.compute_cash(counted) + since
        if (found := -self.co_op.read_balances()[TILL]) != expected:
            yield "counted", f"{step.at}, {type(step).__name__}: the book has {found} in the box, not {expected}"

    def _judge_report(self, law: str, report: YearAnswer, *, is_first: bool) -> Breaches:
        if (found := read_figures(report)) != (expected := self._truth.compute_report(is_first=is_first)):
            yield law, f"the report has {found}, the books {expected}"

    def finish(self) -> Breaches:
        """Let silence do its work, and only then let the two members answer what they are still asked."""
        self.co_op.wait_until(_END)
        self.co_op.knowledge = Knowledge(self._truth)
        for who in (TREASURER, MEMBER):
            for asked in self.co_op.read(who, "/money/{me}", MoneyAnswer).asked:
                others = {id for id, one in self._payments.items() if one == self._payments[asked.entry]} - {
                    asked.entry
                }
                self.co_op.run(who, money, "no" if others else "yes", asked.entry)
        differences = find_differences(self.co_op.read_balances(), self._truth.compute_balances())
        if differences.keys() & {TREASURER, MEMBER}:
            yield "once", str(differences)
        if differences:
            yield "right", str(differences)
        yield from self._judge_report("next", self.co_op.read(TREASURER, "/year", YearAnswer), is_first=False)
