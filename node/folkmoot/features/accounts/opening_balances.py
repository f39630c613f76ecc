"""Recognise and parse the opening balance of a bank account: what it held before its first recorded payment."""

from folkmoot.features.accounts.amounts import UnclearAmount, parse_amount
from folkmoot.features.accounts.common_fund import COUNT_HEADING, MOVING, TILL
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT, Account
from folkmoot_protocol.council.operations.accounts import Entry


def find_bank_account(body: Entry) -> Account | None:
    """Return the first place in an entry that is a bank account."""
    return next(
        (
            Account.of(kind, name)
            for kind, name, _ in body.lines
            if kind == PLACE_ACCOUNT and name not in (TILL, MOVING)
        ),
        None,
    )


def is_opening_balance(body: Entry) -> bool:
    """Return whether an entry states a bank account's opening balance. One with a mark is a payment instead."""
    return body.heading == COUNT_HEADING and body.mark is None and find_bank_account(body) is not None


def parse_balance(typed: str, unit: str) -> int | UnclearAmount:
    """Parse a balance in the currency `unit` into its smallest coin. Unlike a payment, it can be zero or negative."""
    text = typed.strip()
    is_negative = text.startswith(("-", "\N{MINUS SIGN}"))
    parsed = parse_amount(text[1:] if is_negative else text, unit)
    if isinstance(parsed, UnclearAmount):
        return parsed
    if parsed.unit != unit:
        return UnclearAmount("amount", typed)
    return -parsed.amount if is_negative else parsed.amount
