"""Ask at a terminal to which account the payments of a payer in a bank's file belong.

The same works for a single payment, which can be split between several households.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.selection import pick_member
from folkmoot.errors import Refused
from folkmoot.features.accounts.deposits import DEPOSIT_PREFIX
from folkmoot.features.accounts.entries_command import parse_typed_amount
from folkmoot.features.accounts.schemas import BankLineAnswer
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words

LATER: Final = "later"
"""The word that a user types in place of an account for a payment in a bank's file that should not be recorded yet."""
SHARES: Final = "shares"
"""The type of account that a user types for a member's shares, as in `shares:ana`."""
_ACCOUNT_KINDS: Final = ("home", "ours", "held", "member", SHARES)
_DATED_PAYER: Final = re.compile(r"(\d{4}-\d\d-\d\d)\s+(.+)")
_SHARE_SEPARATOR: Final = re.compile(r"\s\+\s")


class LineShare(NamedTuple):
    """The part of a payment in a bank statement that is booked to one account.

    sort, name: the account, such as `home` and `flat 07`.
    amount: the part, or None for an equal share of what is left after all stated amounts.
    """

    sort: str
    name: str
    amount: int | None = None


CASH_BOX: Final = LineShare("place", "till")
"""The account for cash that was taken to the bank, or from it."""
ON_ITS_WAY: Final = LineShare("place", "moving")
"""The account for both lines of a transfer between the council's own bank accounts."""

PayerAccounts = Mapping[tuple[str, str], Sequence[LineShare]]
"""A payer, or a day and a payer -> the accounts to which the payments belong. There are none for `later`.

Names are in lower case, without accents and punctuation.
"""


def parse_payer_accounts(signer: Signer, values: Sequence[str], lines: Sequence[BankLineAnswer]) -> PayerAccounts:
    """Parse the values of `--is`, which name the accounts for the payments of a payer.

    Examples are `N. Novak=home:flat 1`, `2027-05-03 N. Novak=home:flat 1 + home:flat 2=20`, and `Sure=later`.

    values: the values of `--is`.
    lines: the payments in the file.
    """
    by_payer = dict[tuple[str, str], Sequence[LineShare]]()
    for value in values:
        payer, _, accounts = value.partition("=")
        match = _DATED_PAYER.fullmatch(payer.strip())
        key = (match[1], normalize_words(match[2])) if match else ("", normalize_words(payer))
        payments = [line for line in lines if key in _list_keys(line)]
        if not payments:
            raise Refused(
                "bank-payer",
                f"The file has no new payments from or to {clean_text(payer)}. Write the name exactly as it is in the file.",
            )
        is_deferred = accounts.strip().casefold() == LATER
        by_payer[key] = (
            []
            if is_deferred
            else [_parse_share(signer, part, payments[0].unit) for part in _SHARE_SEPARATOR.split(accounts)]
        )
    return by_payer


def _list_keys(payment: BankLineAnswer) -> tuple[tuple[str, str], tuple[str, str]]:
    """Return the two keys under which to look up the accounts that the user chose for a bank payment.

    `(day, payer)` matches a choice for that day only, and `("", payer)` one for all of the payer's payments.
    """
    payer = normalize_words(payment.who)
    return (payment.day, payer), ("", payer)


def find_dated_choice(payment: BankLineAnswer, accounts: PayerAccounts) -> Sequence[LineShare] | None:
    """Return the accounts that the user chose for this payment's day and payer, or None."""
    return accounts.get(_list_keys(payment)[0])


def _parse_share(signer: Signer, typed: str, unit: str) -> LineShare:
    account, _, size = typed.strip().partition("=")
    amount = parse_typed_amount(signer, size, unit)[0] if size else None
    kind, colon, name = account.partition(":")
    if not colon:
        return LineShare("member", pick_member(signer.client, signer.council.council, account).membership, amount)
    if (kind, name) in (CASH_BOX[:2], ON_ITS_WAY[:2]):
        return LineShare(kind, name, amount)
    if kind not in _ACCOUNT_KINDS or not (name.strip() or kind == "ours"):
        raise Refused(
            "bank-account",
            f"{clean_text(account)} is not an account. Write home:NAME, ours:NAME, held:NAME, shares:NAME, place:till, place:moving or a member's name.",
        )
    if kind == SHARES:
        return LineShare(SHARES, pick_member(signer.client, signer.council.council, name.strip()).membership, amount)
    if kind == "held":
        return LineShare("home", f"{DEPOSIT_PREFIX}{name.strip()}", amount)
    return LineShare(kind, name.strip(), amount)


def has_cash(shares: Sequence[LineShare]) -> bool:
    """Return whether a payment, or a part of it, is cash that was taken to or from the bank."""
    return any(share[:2] == CASH_BOX[:2] for share in shares)


def split_bank_line(payment: BankLineAnswer, accounts: PayerAccounts, *, by_name: bool = False) -> list[LineShare]:
    """Return the accounts to which a bank payment is booked, each with its amount. Empty if none is known.

    accounts: payer -> the accounts that the user has named for their payments.
    by_name: fall back to the account whose name appears in the payment's description.
    """
    parts = next((accounts[key] for key in _list_keys(payment) if key in accounts), None)
    if parts is None:
        if payment.doubt is not None and (usual := payment.doubt.usual) is not None:
            return [LineShare(usual.sort, usual.account, payment.amount)]
        guess = payment.guess if by_name and payment.sort is None else None
        if guess is not None:
            return [LineShare(guess.sort, guess.account, payment.amount)]
        return (
            []
            if payment.sort is None or payment.account is None
            else [LineShare(payment.sort, payment.account, payment.amount)]
        )
    if len(parts) > 1 and any(part.sort == SHARES for part in parts):
        raise Refused("bank-parts", "A payment for shares cannot be split. Choose one member's shares for all of it.")
    if sum(part.sort == CASH_BOX.sort for part in parts) > 1:
        raise Refused("bank-parts", "Only one part of a payment can be cash or a transfer between your accounts.")
    total = abs(payment.amount)
    equal_parts = sum(part.amount is None for part in parts)
    remaining = total - sum(part.amount or 0 for part in parts)
    if parts and (remaining < equal_parts or (remaining and not equal_parts)):
        raise Refused(
            "bank-parts",
            f"The parts that you gave for {clean_text(payment.who)} do not add up to the payment on {payment.day}. Correct them.",
        )
    shares = list[LineShare]()
    sign = 1 if payment.amount > 0 else -1
    for part in parts:
        share = part.amount if part.amount is not None else -(-remaining // equal_parts)
        if part.amount is None:
            remaining = remaining - share
            equal_parts = equal_parts - 1
        shares.append(part._replace(amount=sign * share))
    return shares
