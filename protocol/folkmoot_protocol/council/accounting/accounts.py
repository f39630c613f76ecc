"""Identify the accounts in a council's ledger of hours and money, such as a member's or a bank account (`Account`).

This module also checks whether an entry moves amounts between accounts in a way that this program supports.
"""

from functools import lru_cache
from typing import Final, NamedTuple

from ...text import compose, fold_case, trim
from ..operations.accounts import Entry
from ..units import MINUTES, is_money

__all__ = [
    "COMMON_ACCOUNT",
    "CONTRIBUTIONS_HEADING",
    "COUNCIL_ACCOUNT",
    "COUNT_HEADING",
    "HOUSEHOLD_ACCOUNT",
    "MEMBER_ACCOUNT",
    "PAY_HEADING",
    "PLACE_ACCOUNT",
    "TILL",
    "TRANSIT_ACCOUNT",
    "Account",
    "is_between_members",
    "is_supported_entry",
    "normalize_name",
]

MEMBER_ACCOUNT: Final = "member"
"""The type of a member's account. The account is named by the member's membership id."""
COMMON_ACCOUNT: Final = "ours"
"""The type of the accounts that belong to the whole council: the one with an empty name, and those of funds that it set
apart, such as `kitchen`.
"""
PLACE_ACCOUNT: Final = "place"
"""The type of an account for a place where money is kept, such as a bank account. Its balance is the negative of the
amount there.
"""
HOUSEHOLD_ACCOUNT: Final = "home"
"""The type of the account of a household that is not a member, such as `flat 07`."""
COUNCIL_ACCOUNT: Final = "seat"
"""The type of the account of another council, if both send delegates to the same parent council. The account is named
by the id of that council's membership in the parent.

It has the hours that the members of both councils gave each other.
"""
TRANSIT_ACCOUNT: Final = "way"
"""The type of an account for money in transit, which programs compute. The account has the money that one entry moved
to or from a place, until everyone has confirmed that entry. It is named by the entry's id.
"""

TILL: Final = b"till"
"""The name of the account for the cash box of the common fund, whose money can be counted."""
COUNT_HEADING: Final = "count"
"""The heading of an accounting entry that corrects the balance of the cash box after its money was counted."""
CONTRIBUTIONS_HEADING: Final = "contributions"
"""The heading of what households contribute each month."""
PAY_HEADING: Final = "pay"
"""The heading of entries about what someone earned for their work."""

_LINES_OF_PAIR: Final = 2
_MEMBERSHIP_SIZE: Final = 32
"""The size of a membership's id, in bytes."""


class Account(NamedTuple):
    """Something that has a balance in a council's book of hours and money, such as a member or a bank account.

    sort: its type: `member`, `ours` (the council's own money or hours), `place` (where money is kept), `home` (a
        household that is not a member), `seat` (another council) or `way` (money in transit).
    name: the id of a membership or of an entry, or a text in UTF-8.
    """

    sort: str
    name: bytes

    @staticmethod
    @lru_cache(maxsize=4096)  # The same few accounts occur in most entries.
    def of(sort: str, name: bytes) -> "Account":
        """Return the account that a line of an accounting entry refers to.

        sort: the account's type, such as `member`.
        name: the account's name, or an id. Names are normalized, so `Kitchen` and `kitchen` are the same account.
        """
        return Account(
            sort, name if sort in (MEMBER_ACCOUNT, COUNCIL_ACCOUNT) else normalize_name(name.decode()).encode()
        )


def normalize_name(text: str) -> str:
    """Return a form that is the same for names that differ only in case, or in how their characters are composed."""
    return compose(fold_case(compose(text)))


def is_between_members(body: Entry) -> bool:
    """Return whether an accounting entry only moves hours or money from one member to another."""
    lines = body.lines
    return len(lines) == _LINES_OF_PAIR and lines[0][0] == lines[1][0] == MEMBER_ACCOUNT


def is_supported_entry(body: Entry) -> bool:
    """Return whether an accounting entry has a unit and a combination of accounts that this program supports.

    Examples are hours or money from one member to another. It only supports entries that it can state completely in one
    sentence, which people read before they confirm them.
    """
    if is_between_members(body):
        return body.unit == MINUTES or is_money(body.unit)
    if body.unit == MINUTES:
        return len(body.lines) == _LINES_OF_PAIR and _is_supported_hours_entry(body)
    is_known = is_money(body.unit) and all(_is_known_account(kind, name) for kind, name, _ in body.lines)
    return is_known and sum(kind == MEMBER_ACCOUNT and amount < 0 for kind, _, amount in body.lines) < _LINES_OF_PAIR


def _is_supported_hours_entry(body: Entry) -> bool:
    """Return whether an entry of hours has one of the forms that this program understands.

    Either a member gave the hours to another member, to the whole council or to another council, or another council
    gave them to a member or to the whole council.
    """
    (debit_kind, debtor, _), (credit_kind, creditor, _) = sorted(body.lines, key=lambda line: line[2])
    if credit_kind == COUNCIL_ACCOUNT:
        return len(creditor) == _MEMBERSHIP_SIZE and (
            debit_kind == MEMBER_ACCOUNT or (debit_kind, debtor) == (COMMON_ACCOUNT, b"")
        )
    return credit_kind == MEMBER_ACCOUNT and (
        debit_kind == MEMBER_ACCOUNT
        or (debit_kind, debtor) == (COMMON_ACCOUNT, b"")
        or (debit_kind == COUNCIL_ACCOUNT and len(debtor) == _MEMBERSHIP_SIZE)
    )


def _is_known_account(kind: str, name: bytes) -> bool:
    if kind == MEMBER_ACCOUNT or (kind == COMMON_ACCOUNT and not name):
        return True
    try:
        text = name.decode()
    except UnicodeDecodeError:
        return False
    return kind in (COMMON_ACCOUNT, PLACE_ACCOUNT, HOUSEHOLD_ACCOUNT) and text != "" and text == trim(text)
