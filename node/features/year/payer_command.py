"""Ask at a terminal to which account the payments of a payer in a bank's file belong.

The same works for a single payment, which can be split between several households.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from node.accounting.deposits import DEPOSIT_PREFIX
from node.api.schemas.accounts import BankLineAnswer
from node.cli.actions.signing import Signer
from node.cli.commands._accounts_entries import parse_typed_amount
from node.cli.terminal.formatting import clean_text
from node.errors import Refused
from node.spreadsheets.word_matching import normalize_words

LATER: Final = "later"
"""The word that a user types in place of an account for a payment in a bank's file that should not be recorded yet."""
_ACCOUNT_KINDS: Final = ("home", "ours", "held", "member")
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


PayerAccounts = Mapping[tuple[str, str], Sequence[LineShare]]
"""A payer, or a day and a payer -> the accounts to which the payments belong. There are none for `later`.

Names are in lower case, without accents and punctuation.
"""


def parse_payer_accounts(signer: Signer, whose: Sequence[str], lines: Sequence[BankLineAnswer]) -> PayerAccounts:
    """Parse the values of `--is`, which name the accounts for the payments of a payer.

    Examples are `N. Novak=home:flat 1`, `2027-05-03 N. Novak=home:flat 1 + home:flat 2=20`, and `Sure=later`.

    whose: the values of `--is`.
    lines: the payments in the file.
    """
    found = dict[tuple[str, str], Sequence[LineShare]]()
    for given in whose:
        who, _, accounts = given.partition("=")
        match = _DATED_PAYER.fullmatch(who.strip())
        key = (match[1], normalize_words(match[2])) if match else ("", normalize_words(who))
        some = [one for one in lines if key in _list_keys(one)]
        if not some:
            raise Refused(
                "bank-payer",
                f"The file has no new payments from or to {clean_text(who)}. Write the name exactly as it is in the file.",
            )
        later = accounts.strip().casefold() == LATER
        found[key] = (
            [] if later else [_parse_share(signer, one, some[0].unit) for one in _SHARE_SEPARATOR.split(accounts)]
        )
    return found


def _list_keys(one: BankLineAnswer) -> tuple[tuple[str, str], tuple[str, str]]:
    """Return the two keys under which the option `--is` can name a payment in a bank's file: the day with the payer,
    and the payer alone.

    one: the payment.
    """
    who = normalize_words(one.who)
    return (one.day, who), ("", who)


def _parse_share(signer: Signer, typed: str, unit: str) -> LineShare:
    account, _, size = typed.strip().partition("=")
    whole = parse_typed_amount(signer, size, unit)[0] if size else None
    sort, colon, name = account.partition(":")
    if not colon:
        from node.cli.terminal.selection import pick_member

        return LineShare("member", pick_member(signer.client, signer.council.council, account).membership, whole)
    if sort not in _ACCOUNT_KINDS or not (name.strip() or sort == "ours"):
        raise Refused(
            "bank-account",
            f"{clean_text(account)} is not an account. Write home:NAME, ours:NAME, held:NAME or a member's name.",
        )
    if sort == "held":
        return LineShare("home", f"{DEPOSIT_PREFIX}{name.strip()}", whole)
    return LineShare(sort, name.strip(), whole)


def split_bank_line(one: BankLineAnswer, told: PayerAccounts, *, by_name: bool = False) -> list[LineShare]:
    """Return the accounts to which a bank payment is booked, each with its amount. Empty if none is known.

    told: payer -> the accounts that the user has named for their payments.
    by_name: fall back to the account whose name appears in the payment's description.
    """
    given = next((told[key] for key in _list_keys(one) if key in told), None)
    if given is None:
        side = one.guess if by_name and one.sort is None else None
        if side is not None:
            return [LineShare(side.sort, side.account, one.amount)]
        return [] if one.sort is None or one.account is None else [LineShare(one.sort, one.account, one.amount)]
    whole, even = abs(one.amount), sum(part.amount is None for part in given)
    left = whole - sum(part.amount or 0 for part in given)
    if given and (left < even or (left and not even)):
        raise Refused(
            "bank-parts",
            f"The parts that you gave for {clean_text(one.who)} do not add up to the payment on {one.day}. Correct them.",
        )
    found, sign = list[LineShare](), 1 if one.amount > 0 else -1
    for part in given:
        share = part.amount if part.amount is not None else -(-left // even)
        if part.amount is None:
            left, even = left - share, even - 1
        found.append(part._replace(amount=sign * share))
    return found
