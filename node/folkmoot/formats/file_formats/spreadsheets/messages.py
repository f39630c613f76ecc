"""Explain why a file cannot be read, and what to do about it."""

from collections.abc import Mapping
from types import MappingProxyType
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.text_files import LineError
from folkmoot_protocol.errors import Malformed

_INVALID_AMOUNT: Final = gettext_noop("“%(cell)s” is not an amount. Correct it.")
_DAMAGED: Final = gettext_noop("The file is damaged, or is not a bank statement. Download it from your bank again.")
_EMPTY: Final = gettext_noop("This file is empty. Save it again.")
_TOO_LARGE: Final = gettext_noop("This file contains too much to be read here. Keep only the table you need.")
_MISSING_NAME: Final = gettext_noop("There is an amount without a name. Add the name, or delete the row.")
_SUMS: Final = gettext_noop(
    "The totals do not add up. Check whether a row is missing, or save the file again where it came from."
)
_NOT_A_TABLE: Final = gettext_noop(
    "This file cannot be read as a table. Save it as .xlsx without a password, or as .csv."
)
_MISSING_CURRENCY: Final = gettext_noop("The file does not say which currency this is. Choose it above.")

ERROR_TEXTS: Final = {
    "bank.accounts": gettext_noop(
        "This file holds several bank accounts. Choose one above, give its name, and press again. Then import the next one. If you have imported them as one before, undo those entries first."
    ),
    "bank.amount": _INVALID_AMOUNT,
    "bank.camt": _DAMAGED,
    "bank.cut": gettext_noop(
        "The file seems to be cut off before its end. Download it from your bank again. If it is a CSV or QIF file and nothing is missing, add an empty line at its end."
    ),
    "bank.day": gettext_noop("“%(cell)s” is not a date. Correct it."),
    "bank.direction": gettext_noop(
        "“%(cell)s” cannot be read as money that came in or went out. If all the money in this table came in, just delete this column. Otherwise use the word that other rows have for that, or delete the row if the money stayed in this account. If you have imported this file with wrong signs before, undo those entries first."
    ),
    "bank.empty": gettext_noop("There are no payments in this file. Choose a longer period at your bank."),
    "bank.headings": gettext_noop(
        "There is no column for the dates, or none for the amounts. Download the payments from your bank again, as CSV or CAMT.053."
    ),
    "bank.mt940": _DAMAGED,
    "bank.no-amount": gettext_noop("A payment dated %(cell)s has no amount. Download the file from your bank again."),
    "bank.name": gettext_noop("This name stands for money on its way. Give the account another name."),
    "bank.pdf": gettext_noop(
        "A PDF cannot be read here. Download the same payments from your bank as CSV, CAMT.053 or OFX."
    ),
    "bank.sections": gettext_noop(
        "The column headings change here. Save each part in a file of its own, with its headings. If you have imported this file before, undo those entries first."
    ),
    "bank.signs": gettext_noop(
        "Only some rows say whether money came in or went out, as “%(cell)s” does here. Put a minus before each amount that went out. If you have imported this file before, undo those entries first."
    ),
    "bank.unit": _MISSING_CURRENCY,
    "bank.zip": gettext_noop(
        "Unzip this file, and choose the files in it one at a time, so that you can check each of them."
    ),
    "brought.accents": gettext_noop(
        "The name “%(cell)s” also appears with different accents. If these are two people, add a surname to one of them. If not, write “%(cell)s” everywhere."
    ),
    "brought.amount": _INVALID_AMOUNT,
    "brought.groups": gettext_noop("Another group starts here. Save each group in its own file."),
    "brought.headings": gettext_noop(
        "There is no column for who paid, or none for how much. Add the headings “who” and “how much”, and “for whom” if it was not for everyone."
    ),
    "brought.income": gettext_noop("This is money that came in, not a payment. Delete the row, and record it by hand."),
    "brought.money": gettext_noop("“%(cell)s” is not a currency. Write its three-letter code, such as EUR."),
    "brought.names": gettext_noop("Two people are called “%(cell)s”. Add a surname to one of them."),
    "brought.payer": _MISSING_NAME,
    "brought.row": _SUMS,
    "brought.sums": _SUMS,
    "brought.to": gettext_noop(
        "Was this paid, or is it still owed? Use the column headings “who”, “owes” and “gets”, or “paid by” and “for whom”."
    ),
    "brought.total": _SUMS,
    "brought.unit": _MISSING_CURRENCY,
    "brought.whom": gettext_noop("This does not say who was helped. Add that in a column “for whom”."),
    "file.binary": _NOT_A_TABLE,
    "file.empty": _EMPTY,
    "file.encoding": gettext_noop("This file is not UTF-8 text, and no other encoding fits. Save it again as UTF-8."),
    "file.size": _TOO_LARGE,
    "table.amount": gettext_noop(
        "“%(cell)s” could mean two different amounts. Write it with cents, and with nothing between the thousands: 1234.00."
    ),
    "table.day": gettext_noop("“%(cell)s” could mean two different dates. Write it as 2026-03-14."),
    "table.empty": _EMPTY,
    "table.quotes": gettext_noop("A quotation mark is missing in this line. Add it."),
    "table.size": _TOO_LARGE,
    "workbook.damaged": _NOT_A_TABLE,
    "workbook.empty": _EMPTY,
    "workbook.extent": _TOO_LARGE,
    "workbook.locked": _NOT_A_TABLE,
    "workbook.old": _NOT_A_TABLE,
    "workbook.size": _TOO_LARGE,
}
"""Rule of a `Malformed` error -> the sentence that explains it."""


def describe_file_error(
    error: Malformed, language: Language, overrides: Mapping[str, str] = MappingProxyType({})
) -> str:
    """Explain to the user why a spreadsheet or bank statement cannot be read, with the line number if there is one.

    overrides: sentences by error code (`error.rule`), which take precedence over those in `ERROR_TEXTS`.
    """
    text = language.gettext(
        overrides.get(error.rule) or ERROR_TEXTS.get(error.rule, _NOT_A_TABLE),
        cell=error.cell if isinstance(error, LineError) else "",
    )
    if isinstance(error, LineError) and error.line:
        return language.gettext("Line %(line)s: %(words)s", line=language.number(error.line), words=text)
    return text
