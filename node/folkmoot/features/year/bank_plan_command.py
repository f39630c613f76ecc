"""Decide from a treasurer's options and answers what `moot year bank` does with each new line."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from folkmoot.features.accounts.schemas import BankLineAnswer
from folkmoot.features.year.bank_questions_command import (
    CASH,
    SAME,
    collect_answers,
    describe_question,
    drop_cash_doubt,
    parse_answers,
)
from folkmoot.features.year.cash_day_command import (
    ask_whether_missed,
    choose_cash_side,
    describe_cash_question,
    describe_same_question,
    find_same_question,
    parse_cash_days,
)
from folkmoot.features.year.cash_messages import CashSide
from folkmoot.features.year.payer_command import CASH_BOX, LATER, LineShare, PayerAccounts, has_cash, split_bank_line


class LinesPlan(NamedTuple):
    """What to do with the new lines of a statement, by mark.

    shares: the accounts of each line. Empty if none is known.
    same: the lines that are the same payment as the entry shown with them.
    uncounted: those of them whose cash entry was right when the box was counted.
    cash: how to book the lines that are cash taken to or from the bank.
    questions: the lines with an open question, each with the sentences that ask it.
    """

    shares: dict[str, list[LineShare]]
    same: set[str]
    uncounted: set[str]
    cash: dict[str, CashSide]
    questions: dict[str, list[str]]


def plan_lines(
    lines: Sequence[BankLineAnswer],
    accounts: PayerAccounts,
    typed: Mapping[str, Sequence[str]],
    cash_days: Sequence[str],
    *,
    by_name: bool,
    can_ask: bool,
) -> LinesPlan:
    """Check all options, and then ask what they leave open, if `can_ask` is true.

    typed: `SAME` and `ANOTHER` -> the values of the option with that name.
    cash_days: the values of `--cash-day`.
    """
    shares = {line.mark: split_bank_line(line, accounts, by_name=by_name) for line in lines}
    cash = {line.mark: line for line in lines if line.entry is None and has_cash(shares[line.mark])}
    given = parse_answers([line for line in lines if line.like or (line.mark in cash and line.typed)], typed)
    counted = {line.mark: line for line in lines if given.get(line.mark) == SAME and find_same_question(line)}
    days = parse_cash_days(cash_days, (counted | cash).values())
    lines = [drop_cash_doubt(line, given.get(line.mark)) if line.mark in cash else line for line in lines]
    answers = collect_answers(lines, given, accounts, can_ask=can_ask)
    plan = LinesPlan(shares, set(), set(), {}, {})
    for line in lines:
        answer = answers.get(line.mark)
        if answer == CASH:
            shares[line.mark] = [CASH_BOX._replace(amount=line.amount)]
        question = find_same_question(line)
        if answer == SAME and question is not None and not (can_ask or line.mark in days):
            plan.questions[line.mark] = describe_same_question(line, question)
            shares[line.mark] = [CASH_BOX._replace(amount=line.amount)]
        elif answer == SAME:
            plan.same.add(line.mark)
            if question is not None and not ask_whether_missed(line, question, days):
                plan.uncounted.add(line.mark)
        elif answer == LATER:
            plan.questions[line.mark] = describe_question(line)
        elif answer == CASH or line.mark in cash:
            if side := choose_cash_side(line, given, days, can_ask=can_ask):
                plan.cash[line.mark] = side
            else:
                plan.questions[line.mark] = describe_cash_question(line)
    return plan
