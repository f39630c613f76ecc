"""Sentences that a treasurer reads when importing a bank statement, on a page or at a terminal.

They describe the payments in it, and how the bank's balance compares with the council's accounts.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence

from folkmoot.features.accounts.schemas import BankAnswer, BankDoubtAnswer, BankLineAnswer
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces


def format_account(kind: str, name: str, language: Language) -> str:
    """Return the display name of an account. The common account, which has no name, is shown as "all of us".

    kind: the type of the account.
    name: its name in the accounting entries.
    """
    if (kind, name) == ("place", "till"):
        return language.gettext("Cash taken to or from the bank")
    if (kind, name) == ("place", "moving"):
        return language.gettext("A transfer between our bank accounts")
    return name or (language.gettext("all of us") if kind == "ours" else "")


def describe_line(line: BankLineAnswer, account: str, day: str, language: Language) -> str:
    """Return a line with the date, amount, payer and account of a bank payment that is about to be recorded.

    account: the name of the account that it is booked to.
    day: the date, already formatted.
    """
    names = language.isolate_values({"who": line.who[:40], "whose": account})
    return f"{day}  {language.money(line.amount, line.unit)}  {names['who']}: {names['whose']}"


def describe_payment(line: BankLineAnswer, day: str, language: Language) -> str:
    """Describe a payment parsed from a bank statement, so that someone can check it: `On 3 May, €20.00 came from Ana.`

    day: the date, already formatted.
    """
    values = {"day": day, "amount": language.money(abs(line.amount), line.unit), "who": line.who[:40] or "?"}
    if line.amount > 0:
        return language.gettext("On %(day)s, %(amount)s came from %(who)s.") % values
    return language.gettext("On %(day)s, %(amount)s went to %(who)s.") % values


def group_by_payer(lines: Iterable[BankLineAnswer]) -> list[list[BankLineAnswer]]:
    """Group payments by payer, ignoring differences in how the bank writes the name."""
    groups = defaultdict[str, list[BankLineAnswer]](list)
    for line in lines:
        groups[normalize_words(line.who)].append(line)
    return list(groups.values())


def describe_new_payer(payments: Sequence[BankLineAnswer], day: str, language: Language) -> str:
    """Return a line with the date, amount and name of a new payer's first bank payment, and how many more follow.

    payments: all payments of this payer.
    day: the date of the first payment, already formatted.
    """
    first = payments[0]
    more = len(payments) - 1
    payer = language.isolate_values({"who": f"{first.who} {first.text}".strip()[:80]})["who"]
    summary = f"{day}  {language.money(first.amount, first.unit)}  {payer}"
    if not more:
        return summary
    others = language.ngettext("%(number)s more line", "%(number)s more lines", more, number=language.number(more))
    return f"{summary} ({others})"


def describe_doubt(doubt: BankDoubtAnswer, unit: str, language: Language, format_day: Callable[[str], str]) -> str:
    """Name the entry that a line may repeat."""
    values = language.isolate_values({"text": collapse_spaces(doubt.text)[:60], "accounts": doubt.accounts})
    parts = [format_day(doubt.day), values["accounts"] if doubt.accounts else language.money(doubt.amount, unit)]
    entry = language.join_parts([*parts, values["text"]] if doubt.text.strip() else parts)
    if doubt.reason == "cash" and doubt.waits:
        return language.gettext(
            "This cash entry may be the same payment. Saying so also confirms it: %(entry)s", entry=entry
        )
    if doubt.reason == "cash":
        return language.gettext("This may already be recorded as cash: %(entry)s", entry=entry)
    if doubt.reason == "elsewhere":
        return language.gettext("Another bank account has the same line: %(entry)s", entry=entry)
    if doubt.reason == "skipped":
        return language.gettext("An earlier import skipped this line, and took it for: %(entry)s", entry=entry)
    return language.gettext("This may already be recorded: %(entry)s", entry=entry)


def describe_place(answer: BankAnswer, language: Language) -> list[str]:
    """Warn if a file starts a further bank account, or seems to belong to another one."""
    sentences = []
    if answer.others:
        names = language.join_parts(answer.others)
        sentences.append(language.gettext("This file starts a further bank account, beside: %(names)s.", names=names))
    if answer.foreign is not None:
        sentences.append(
            language.gettext(
                "This file is from the account %(number)s. This computer does not know it under the name that you gave.",
                number=answer.foreign.number,
            )
        )
    elif answer.misfit:
        sentences.append(
            language.gettext(
                "The balance in this file does not fit. Either the file is from another bank account, or our accounts have a gap or a mistake."
            )
        )
    if name := (answer.foreign and answer.foreign.place) or answer.resembles:
        sentences.append(language.gettext("This file may belong to the account “%(name)s”.", name=name))
    return sentences


def describe_unchecked(answer: BankAnswer, language: Language) -> list[str]:
    """Ask for the balance that a file lacks, if nothing else shows which bank account it is from."""
    if not answer.unchecked:
        return []
    return [language.gettext("This file has no balance. To check that it is from this account, enter one above.")]


def describe_notices(answer: BankAnswer, language: Language) -> list[str]:
    """Say what was left out or guessed in reading a file, and what to do about it."""
    sentences = []
    if answer.merged:
        sentences.append(
            language.gettext(
                "This file holds several bank accounts: %(numbers)s. Only the one that you chose is read. Import each under its own name.",
                numbers=language.join_parts(answer.merged),
            )
        )
    for row in answer.undated:
        sentences.append(
            language.gettext(
                "Line %(line)s is left out, because its date cannot be read: %(row)s", line=str(row.line), row=row.text
            )
        )
    if answer.undated:
        sentences.append(language.gettext("To record such a line, correct its date in the file, and import it again."))
    for row in answer.without_amount:
        sentences.append(
            language.gettext(
                "Line %(line)s is left out, because it has no amount: %(row)s", line=str(row.line), row=row.text
            )
        )
    for row in answer.gaps:
        sentences.append(
            language.gettext(
                "The balance in line %(line)s does not follow from the payments before it: %(row)s",
                line=str(row.line),
                row=row.text,
            )
        )
    if answer.without_amount or answer.gaps:
        sentences.append(
            language.gettext("If a payment is missing there, download the file from your bank again, and import it.")
        )
    for source in answer.currency_from:
        sentences.append(
            language.gettext(
                "The currency %(unit)s was taken from another column, “%(column)s”. If it is wrong, undo anything recorded from this file, and add the right code to the heading of the amounts.",
                unit=source.unit,
                column=source.column,
            )
        )
    return sentences


def describe_opening(answer: BankAnswer, language: Language, format_day: Callable[[str], str]) -> list[str]:
    """Say how a file moves or contradicts the recorded opening balance. Empty if it does neither."""
    opening = answer.opening
    if opening is None or answer.unit is None:
        return []
    values = {"day": format_day(opening.day), "amount": language.money(opening.amount, answer.unit)}
    if opening.stated is None:
        if not any(line.early for line in answer.lines):
            return []
        return [
            language.gettext(
                "The opening balance of %(amount)s on %(day)s already includes older payments. To record them, enter the balance before this file.",
                **values,
            )
        ]
    values["stated"] = language.money(opening.stated, answer.unit)
    if answer.opening_day is not None:
        return [
            language.gettext(
                "This file begins earlier, so %(stated)s replaces the opening balance of %(amount)s on %(day)s. Import all statements up to that day.",
                **values,
            )
        ]
    if opening.stated != opening.amount:
        return [
            language.gettext(
                "This file begins with %(stated)s, but the opening balance of %(day)s is %(amount)s. If that entry is wrong, undo it and import this file again.",
                **values,
            )
        ]
    return []


def lacks_opening(answer: BankAnswer) -> bool:
    """Return whether an account begins with this file, and neither states an opening balance."""
    return answer.opening is None and answer.first is not None and answer.before is None


def describe_missing_opening(answer: BankAnswer, language: Language) -> list[str]:
    """Say so if the account has no opening balance."""
    if not lacks_opening(answer):
        return []
    return [
        language.gettext(
            "This account has no opening balance, so it starts at zero. If that is wrong, import this file with the amount that was there before."
        )
    ]


def describe_statement(answer: BankAnswer, language: Language, format_day: Callable[[str], str]) -> list[str]:
    """Describe a bank statement compared with the accounts.

    This says what is recorded already or still pending, whether names may be garbled, and the bank's balance.

    format_day: formats a day.
    """
    known = answer.known + sum(line.entry is not None for line in answer.lines)
    sentences = []
    if answer.encoding is not None:
        sentences.append(
            language.gettext(
                "This file was read as %(encoding)s, as chosen for this bank account.", encoding=answer.encoding
            )
        )
    if answer.missing and answer.unit is not None:
        template = language.gettext(
            "The bank’s balance differs from these payments by %(amount)s: a payment or a fee is missing from this file."
        )
        sentences.append(template % {"amount": language.money(abs(answer.missing), answer.unit)})
    sentences += describe_opening(answer, language, format_day)
    sentences += describe_balances(answer, language, format_day)
    if answer.said:
        sentences.append(language.gettext("This file does not say how to read it, so your last answer was used again."))
    if known:
        sentences.append(
            language.ngettext(
                "%(number)s line is already in the accounts.",
                "%(number)s lines are already in the accounts.",
                known,
                number=language.number(known),
            )
        )
    for line in answer.lines:
        if line.waits:
            entry = describe_line(line, line.confirms, format_day(line.day), language)
            sentences.append(language.gettext("Recording this file also confirms this entry: %(entry)s", entry=entry))
    if answer.pending:
        sentences.append(
            language.ngettext(
                "%(number)s line is still pending: the next file will have it.",
                "%(number)s lines are still pending: the next file will have them.",
                answer.pending,
                number=language.number(answer.pending),
            )
        )
    return sentences


def describe_balances(answer: BankAnswer, language: Language, format_day: Callable[[str], str]) -> list[str]:
    """Return sentences that compare the balance on a bank statement with the balance in the council's own accounts.

    If the two differ, the sentences give the difference, and the recorded payments that the bank does not show. If the
    accounts still lack the statement's opening balance, they state only that. Empty if a balance is unknown.

    format_day: formats a day.
    """
    if answer.before is not None and answer.unit is not None:
        opening = language.money(answer.before, answer.unit)
        return [language.gettext("Before these payments there was %(amount)s at the bank.", amount=opening)]
    if answer.balance is None or answer.book is None or answer.day is None or answer.unit is None:
        return []
    unit = answer.unit
    day = format_day(answer.day)
    values = {"day": day, "bank": language.money(answer.balance, unit), "book": language.money(answer.book, unit)}
    if answer.opening_day is not None:  # The opening balance is about to move.
        return []
    if answer.balance == answer.book and any(line.like for line in answer.lines):
        return []
    if answer.balance == answer.book and answer.lines:
        return [
            language.gettext(
                "Once all of this is recorded, our accounts will show %(bank)s, like the bank on %(day)s.", **values
            )
        ]
    if answer.balance == answer.book:
        return [language.gettext("On %(day)s, both the bank and our accounts show %(bank)s.", **values)]
    missing = language.money(abs(answer.balance - answer.book), unit)
    sentences = [
        language.gettext(
            "On %(day)s, the bank shows %(bank)s and our accounts show %(book)s: %(missing)s is missing from our accounts.",
            missing=missing,
            **values,
        )
        if answer.balance > answer.book
        else language.gettext(
            "On %(day)s, the bank shows %(bank)s and our accounts show %(book)s: that is %(missing)s too much.",
            missing=missing,
            **values,
        )
    ]
    for entry in answer.lone:
        text = language.isolate_values({"text": collapse_spaces(entry.text)[:60]})["text"]
        row = language.join_parts(filter(None, (format_day(entry.day), language.money(entry.amount, unit), text)))
        sentences.append(language.gettext("In our accounts, but not at the bank: %(entry)s", entry=row))
    return sentences
