"""Tell apart the bank accounts in one file. Each is imported on its own, so that no balance covers two."""

from collections.abc import Sequence
from typing import Final

from folkmoot.support.text_files import shorten_text
from folkmoot_protocol.errors import Malformed

_UNNAMED: Final = "?"
"""Chooses the payments for which a file with several accounts names none."""
_MAX_LISTED: Final = 20


class UnclearAccount(Malformed):
    """Raised if none of a file's several bank accounts was chosen, or one that it does not hold.

    accounts: the values that choose one.
    """

    def __init__(self, accounts: Sequence[str]) -> None:
        self.accounts = accounts
        listed = ", ".join(f"'{one}'" if len(one) < 80 else shorten_text(one) for one in accounts[:_MAX_LISTED])
        if len(accounts) > 1:
            message = f"This file holds several bank accounts: {listed}. Import them one by one, each under its own name. If you have imported them as one before, undo those entries first."
        else:
            message = f"This file does not name that account. It names {listed or 'none'}."
        super().__init__("bank.accounts", message)

    def __reduce__(self) -> tuple[type["UnclearAccount"], tuple[Sequence[str]]]:
        return UnclearAccount, (self.accounts,)


def list_choices(accounts: Sequence[str]) -> list[str]:
    """Return the values that choose each of a file's accounts. Parts that name none belong to an only account."""
    named = [account for account in accounts if account]
    return [account or _UNNAMED for account in accounts] if len(named) > 1 else named


def choose_account(accounts: Sequence[str], chosen: str | None) -> str | None:
    """Return the account to which reading has to be limited, or None for the whole file. Raise `UnclearAccount`.

    accounts: those of `Notices.accounts`.
    """
    choices = list_choices(accounts)
    if len(choices) < 2 and chosen in (None, *choices):
        return None
    if chosen not in choices:
        raise UnclearAccount(choices)
    return accounts[choices.index(chosen)]
