"""Recognize accounts with money that the council keeps for others and must not spend, such as a tenant's deposit."""

from typing import Final

from folkmoot_protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT

DEPOSIT_PREFIX: Final = "held for "
"""The prefix of household accounts that hold a deposit. It is plain text, so older programs can show it too."""


def find_deposit_owner(kind: str, name: str) -> str:
    """Return for whom an account holds a deposit, such as `flat 07`, or an empty string if it holds none.

    kind, name: the account's type and name.
    """
    return (
        name[len(DEPOSIT_PREFIX) :] if kind == HOUSEHOLD_ACCOUNT and name.casefold().startswith(DEPOSIT_PREFIX) else ""
    )
