"""Read CAMT.053 (ISO 20022), an XML format for statements that all banks in the euro area and many others offer."""

from collections.abc import Iterator
from datetime import date
from fractions import Fraction
from typing import Final, NoReturn
from xml.etree.ElementTree import Element, TreeBuilder
from xml.parsers import expat

from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Payment,
    PaymentBatch,
    StatedBalance,
    Statement,
    add_closing_balance,
    note_accounts,
    to_smallest_unit,
)
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.support.text_files import raise_file_error
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.errors import Malformed

_IS_CLOSING_BALANCE: Final = {"OPBD": False, "PRCD": False, "CLBD": True}
"""Code for the kind of a balance in the file -> whether it is a closing balance.

Some banks state both the opening balance and the previous closing one.
"""


def read_camt(data: bytes, account: str | None = None) -> Statement:
    """Parse a CAMT.053 bank statement, and return its payments and its closing balance.

    Entries that are still pending at the bank are only counted. A batch entry is split into its payments. Raises
    `Malformed` if the file is not a bank statement.

    account: the only one to read, if the file has several.
    """
    root = _parse_xml(data)
    sections = [section for tag in ("Stmt", "Rpt", "Ntfctn") for section in root.iter(tag)]
    notices = note_accounts(map(_read_account, sections))
    for section in sections:
        if account not in (None, _read_account(section)):
            section.clear()
    entries = list(root.iter("Ntry"))
    if not entries and not root.findall(".//Stmt") and not root.findall(".//Rpt"):
        raise Malformed(
            "bank.camt", "The file is XML, but not a bank statement. Ask your bank for CAMT.053 or a CSV file."
        )
    booked = [
        entry for entry in entries if (_read_text(entry, "Sts/Cd") or _read_text(entry, "Sts") or "BOOK") == "BOOK"
    ]
    payments = list[Payment]()
    batches = list[PaymentBatch]()
    for entry in booked:
        parts = list(_list_payments(entry))
        if len(parts) > 1:
            batches.append(
                PaymentBatch(sum(payment.amount for payment in parts), range(len(payments), len(payments) + len(parts)))
            )
        payments += parts
    return add_closing_balance(
        Statement(payments, len(entries) - len(booked), notices=notices, batches=batches), list(_list_balances(root))
    )


def _read_account(statement: Element) -> str:
    return _read_text(statement, "Acct/Id/IBAN") or _read_text(statement, "Acct/Id/Othr/Id")


def _list_balances(root: Element) -> Iterator[StatedBalance]:
    for statement in (*root.iter("Stmt"), *root.iter("Rpt")):
        for element in statement.iter("Bal"):
            is_closing = _IS_CLOSING_BALANCE.get(_read_text(element, "Tp/CdOrPrtry/Cd"))
            balance = _read_balance(element)
            if is_closing is not None and balance is not None:
                yield StatedBalance(is_closing, balance)


def _read_balance(element: Element) -> Balance | None:
    amount = element.find("Amt")
    day = DateReader([]).read((_read_text(element, "Dt/Dt") or _read_text(element, "Dt/DtTm"))[:10], 0)
    if amount is None or day is None:
        return None
    value, unit = _read_amount(amount)
    return Balance(day.isoformat(), unit, value if _read_text(element, "CdtDbtInd") == "CRDT" else -value)


def _list_payments(entry: Element) -> Iterator[Payment]:
    date_text = _read_text(entry, "BookgDt/Dt") or _read_text(entry, "BookgDt/DtTm") or _read_text(entry, "ValDt/Dt")
    day = DateReader([]).read(date_text[:10], 0)  # Some banks add a time zone.
    total_element = entry.find("Amt")
    if day is None:
        _raise_damaged()
    if total_element is None or not _read_text(entry, "Amt"):
        raise_file_error(
            0,
            "bank.no-amount",
            f"a payment dated {day} has no amount. Download the file from your bank again.",
            str(day),
        )
    is_incoming = _read_text(entry, "CdtDbtInd") == "CRDT"
    details = entry.findall("NtryDtls/TxDtls")
    amounts = [
        direct if (direct := detail.find("Amt")) is not None else detail.find("AmtDtls/TxAmt/Amt") for detail in details
    ]
    parts = [(detail, amount) for detail, amount in zip(details, amounts, strict=True) if amount is not None]
    total, unit = _read_amount(total_element)
    excess = sum(_read_amount(amount)[0] for _, amount in parts) - total
    fee = entry.find("Chrgs/TtlChrgsAndTaxAmt")
    has_fee = fee is not None and excess and abs(excess) == abs(_read_amount(fee)[0])
    if len(details) < 2 or len(parts) < len(details) or (excess and not has_fee):
        # The counterparty of a batch's first transaction does not apply to the whole sum.
        yield from _split_off_fee(details[0] if len(details) == 1 else entry, entry, day, unit, total, is_incoming)
        return
    for detail, amount in parts:
        part, unit = _read_amount(amount)
        yield from _split_off_fee(detail, entry, day, unit, part, is_incoming)
    if excess:  # The difference is the bank's fee.
        yield _build_payment(entry, entry, day, unit, -excess, is_incoming)


def _split_off_fee(
    detail: Element, entry: Element, day: date, unit: str, total: int, is_incoming: bool
) -> Iterator[Payment]:
    """Yield one transaction of a bank statement as a payment, followed by the bank's fee if it includes one.

    A fee is only split off for a returned payment, such as a direct debit that bounced.

    total: the amount that the bank booked for both together.
    """
    original = total
    instructed = detail.find("AmtDtls/InstdAmt/Amt")
    if _is_return(detail) and instructed is not None and instructed.get("Ccy") == unit:
        original = _read_amount(instructed)[0]
    fee = original - total if is_incoming else total - original
    if fee <= 0 or not original:
        yield _build_payment(detail, entry, day, unit, total, is_incoming)
        return
    yield _build_payment(detail, entry, day, unit, original, is_incoming)
    yield _build_payment(entry, entry, day, unit, fee, is_incoming=False)


def _is_return(detail: Element) -> bool:
    return bool(_read_text(detail, "RtrInf/Rsn/Cd") or _read_text(detail, "RtrInf/Rsn/Prtry"))


def _build_payment(detail: Element, entry: Element, day: date, unit: str, amount: int, is_incoming: bool) -> Payment:
    is_return = _is_return(detail)
    # A returned payment names the debtor and the creditor of the original one, which went the other way.
    side = "Dbtr" if is_incoming != is_return else "Cdtr"
    paths = (f"{side}/Nm", f"{side}/Pty/Nm", f"Ultmt{side}/Nm", f"Ultmt{side}/Pty/Nm", f"{side}Acct/Nm")
    name = next(filter(None, (_read_text(detail, f"RltdPties/{path}") for path in paths)), "")
    text = " ".join(element.text or "" for element in detail.findall("RmtInf/Ustrd")) or _read_text(
        entry, "AddtlNtryInf"
    )
    if is_return:
        text += " " + " ".join(element.text or "" for element in detail.findall("RtrInf/AddtlInf"))
    text = collapse_spaces(text)
    signed_amount = amount if is_incoming else -amount
    if not name:
        name = text
        text = ""
    return Payment(day.isoformat(), unit, signed_amount, name, text)


def _read_amount(element: Element) -> tuple[int, str]:
    unit = element.get("Ccy", "")
    value = AmountReader(["0.5"]).read(element.text or "", 0)
    if value is None or not is_money(unit):
        _raise_damaged()
    return to_smallest_unit(Fraction(value), unit, 0), unit


def _read_text(element: Element, path: str) -> str:
    return collapse_spaces(element.findtext(path) or "")


def _parse_xml(data: bytes) -> Element:
    """Parse XML without namespaces, since each edition of the format has its own."""
    builder = TreeBuilder()
    parser = expat.ParserCreate(namespace_separator="}")
    parser.buffer_text = True
    parser.StartElementHandler = lambda name, attributes: builder.start(name.rpartition("}")[2], attributes)
    parser.EndElementHandler = lambda name: builder.end(name.rpartition("}")[2])
    parser.CharacterDataHandler = builder.data
    parser.StartDoctypeDeclHandler = _reject_doctype
    try:
        parser.Parse(data, True)
        return builder.close()
    except (expat.ExpatError, ValueError, LookupError):
        _raise_damaged()


def _reject_doctype(*_: object) -> None:
    """Reject document type declarations in XML. Banks do not use them, and a short one can expand to gigabytes."""
    _raise_damaged()


def _raise_damaged() -> NoReturn:
    raise Malformed("bank.camt", "The file is damaged, or is not a bank statement. Download it from your bank again.")
