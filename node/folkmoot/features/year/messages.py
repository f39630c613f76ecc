"""The text of a council's financial report for a period. It contains only totals, and no personal accounts."""

import re
from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Final

from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.opening_debts import OPENING_DEBT_HEADING
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING, DEPOSIT_HEADING, SHARES_HEADING
from folkmoot.features.accounts.schemas import SumAnswer, YearAnswer
from folkmoot.features.till.decision_messages import describe_undecided
from folkmoot.features.till.messages import DENIED_NOTICE, get_place_names
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts

DUPLICATES_WARNING: Final = gettext_noop(
    "The same payments were recorded on two computers, or again after a restore. They are counted twice."
)


def format_proposal_text(answers: Sequence[YearAnswer], language: Language) -> str:
    """Format the financial reports of a period, one for each currency, as the text of a proposal."""
    text = "\n\n".join(format_report(answer, language) for answer in answers)
    # Without an empty line, the sentence after a list would become part of the list's last item.
    return re.sub(r"^(- .*)\n(?!- |\n)", r"\1\n\n", text, flags=re.MULTILINE)


def format_full_day(day: str, language: Language) -> str:
    """Format a calendar day with its year, for a text that is read for years."""
    return language.format_calendar_day(day, 0)


def _describe_days(answer: YearAnswer, language: Language) -> list[str]:
    """Say where a report that follows the adopted ones begins and ends."""
    lines = []
    if answer.until and answer.since is None:
        lines.append(language.gettext("This report ends on %(day)s.", day=format_full_day(answer.until, language)))
    if answer.follows:
        day = format_full_day(answer.follows, language)
        lines.append(language.gettext("The previous report ended on %(day)s.", day=day))
    if answer.late:
        lines.append(
            language.ngettext(
                "%(number)s entry came too late for it, and counts here.",
                "%(number)s entries came too late for it, and count here.",
                answer.late,
                number=language.number(answer.late),
            )
        )
    return lines


def format_report(answer: YearAnswer, language: Language, *, balance_first: bool = False) -> str:
    """Format a council's financial report for a period as text, with one line for each figure.

    It gives the money at the start and at the end, income and expenses by category, and what is still owed.

    balance_first: whether the money at the end comes before the start, the income and the expenses.
    """

    def money(amount: int) -> str:
        return language.money(amount, answer.unit)

    def total(sums: Sequence[SumAnswer]) -> str:
        return money(sum(row.amount for row in sums))

    headings = {
        CONTRIBUTIONS_HEADING: language.gettext("contributions"),
        COUNT_HEADING: language.gettext("found when the money was counted"),
        OPENING_DEBT_HEADING: language.gettext("carried over"),
        DEPOSIT_HEADING: language.gettext("held for others, such as deposits"),
        SHARES_HEADING: language.gettext("members’ shares"),
    }

    def format_rows(
        sums: Sequence[SumAnswer], default_label: str, labels: Mapping[str, str] = MappingProxyType({})
    ) -> list[str]:
        overspent = language.gettext("overspent")
        return [
            f"- {labels.get(row.name, row.name) or default_label}: {money(abs(row.amount))}{'' if row.amount >= 0 else f' ({overspent})'}"
            for row in sums
        ]

    places = get_place_names(language)
    named = sum(row.amount for row in answer.went_decided)
    went = [row if row.name else SumAnswer("", row.amount - named) for row in answer.went]
    history = [
        *_describe_days(answer, language),
        language.gettext("We began with %(amount)s in cash and at the bank.", amount=money(answer.start)),
        language.gettext("%(amount)s came in.", amount=total(answer.came)),
        *format_rows(answer.came, language.gettext("everything else"), headings),
        language.gettext("%(amount)s went out.", amount=total(answer.went)),
        *format_rows(answer.went_decided, ""),
        *format_rows([row for row in went if row.amount], language.gettext("everything else"), headings),
    ]
    lines = [
        language.gettext("There was %(amount)s at the end.", amount=money(answer.end))
        if answer.until
        else language.gettext("There is %(amount)s now.", amount=money(answer.end)),
        *format_rows([row for row in answer.places if row.name != "moving"], "", places),
        # It is negative if money has arrived, and the statement of the account that it left is still to come.
        *(f"- {places[row.name]}: {money(row.amount)}" for row in answer.places if row.name == "moving"),
    ]
    if answer.held:
        lines.append(
            language.gettext(
                "%(amount)s of this is held for others, and is not ours to spend.", amount=money(answer.held)
            )
        )
    if arriving := answer.way + answer.denied + answer.sent:
        lines.append(language.gettext("%(amount)s of this still has to be confirmed.", amount=money(arriving)))
    if answer.sent:
        lines.append(
            language.gettext(
                "Another %(amount)s was paid out, and still has to be confirmed. Until then, it stays in what is ours or what we owe.",
                amount=money(answer.sent),
            )
        )
    if answer.denied:
        lines.append(language.gettext(DENIED_NOTICE, amount=money(answer.denied)))
    if answer.unconfirmed:
        lines.append(
            language.ngettext(
                "%(number)s entry counts because no one objected, without a confirmation.",
                "%(number)s entries count because no one objected, without a confirmation.",
                answer.unconfirmed,
                number=language.number(answer.unconfirmed),
            )
        )
    if answer.twice:
        lines.append(language.gettext(DUPLICATES_WARNING))
    spending = []
    if answer.decided:
        spending.append(language.gettext("%(amount)s was paid under our decisions.", amount=total(answer.decided)))
        spending += (f"- {row.name}: {money(row.amount)}" for row in answer.decided)
    if answer.undecided:
        spending.append(describe_undecided(answer.undecided, answer.unit, language))
    if answer.ours:
        heading = language.gettext("This is ours to spend:")
        # Contributions count as the council's money as soon as they are requested, even if none has been paid.
        if answer.owing:
            heading = language.gettext("This is ours to spend, once everything still due has come in:")
        lines += [heading, *format_rows(answer.ours, language.gettext("for any purpose"))]
    if answer.capital:
        lines.append(
            language.gettext(
                "Capital from members’ shares: %(amount)s. It is counted as our own money, not as a debt.",
                amount=money(answer.capital),
            )
        )
    if answer.owed_to:
        lines.append(
            language.ngettext(
                "We owe %(amount)s to %(number)s person or household.",
                "We owe %(amount)s to %(number)s people and households.",
                answer.owed_to,
                amount=money(answer.owed),
                number=language.number(answer.owed_to),
            )
        )
    if answer.owing_by:
        lines.append(
            language.ngettext(
                "%(amount)s is still to come from %(number)s person or household.",
                "%(amount)s is still to come from %(number)s people and households.",
                answer.owing_by,
                amount=money(answer.owing),
                number=language.number(answer.owing_by),
            )
        )
    return "\n".join([*lines, *history, *spending] if balance_first else [*history, *lines, *spending])


REFUSED: Final = hooks.refusal_messages.provide({
    "year-round": gettext_noop("There is nothing to ask for in this round. Someone may have asked already."),
    "year-assigned": gettext_noop("This payment cannot be assigned. Someone may have assigned or undone it already."),
    "year-last-day": gettext_noop("Choose a day after the previous report, and no later than today."),
    "year-cash": gettext_noop("The cash box would have less than nothing on this day. Under “Common fund”, record any cash that came in but has no entry. Or press “Count the money” there, and enter what the box held at the start or on this day."),
    "year-settled": gettext_noop("This contribution is not due. Check the accounts again."),
})  # fmt: skip
SIGNED: Final = hooks.operation_texts.provide({
    "book.close": OperationTexts("asked to close the accounts for a period", gettext_noop("You asked to close our accounts for a period")),
    "book.until": OperationTexts("named the last day of a report", gettext_noop("You named the last day of a report")),
    "book.mark": OperationTexts("marked entries that are also in the bank's file", gettext_noop("You marked entries that are also in the bank’s file")),
})  # fmt: skip
