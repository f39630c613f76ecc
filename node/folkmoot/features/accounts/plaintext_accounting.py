"""Export a council's accounts as a journal for plain-text accounting programs, hledger and Beancount.

The journal passes their strict checks. Signs are reversed: what someone gave is positive in the council's accounts and
negative here, where money in the cash box is an asset.
"""

import unicodedata
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from hashlib import sha256
from typing import Final

from folkmoot.features.accounts.amounts import format_amount
from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry, NamedLine
from folkmoot.features.accounts.period_totals import find_root_entry
from folkmoot.support.text_files import make_printable
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import MINUTES, get_decimal_places

_ACCOUNT_ROOTS: Final = {
    "home": "Liabilities:Homes",
    "member": "Liabilities:Members",
    "ours": "Equity:Ours",
    "place": "Assets",
    "way": "Assets:On-its-way",
}
_SHARES_ROOT: Final = "Equity:Shares"
_HOURS_ROOT: Final = "Equity:Hours"
"""The account for hours. It is separate from those for money, so that accountants can tell them apart."""
_COMMODITIES: Final = {MINUTES: "MIN"}
_MAX_TEXT_LENGTH: Final = 200
_FILE_COMMENT: Final = "; Amounts that someone gave are negative here, because they are owed to them. Money in the common fund or at a bank is positive."
AccountNames = dict[tuple[NamedAccount, str], str]
"""(Account, unit) -> the account's name in the journal."""


def format_hledger(items: Sequence[NamedEntry]) -> str:
    """Format a council's accounting entries as the text of an hledger journal that passes `hledger check --strict`."""

    def format_title(item: NamedEntry) -> str:
        pending = "! " if item.unconfirmed else ""
        return f"{item.day} {pending}({item.id}) {_flatten_text(item.what).replace(';', ',')}".rstrip()

    names = _build_account_names(items, _format_hledger_name)
    used, entries = _format_entries(items, names, _format_hledger_name, format_title)
    units = sorted({item.unit for item in items})
    declared = [f"commodity 1000.{'0' * (get_decimal_places(unit) or 0)} {_get_commodity(unit)}" for unit in units]
    return "\n".join([_FILE_COMMENT, *declared, *(f"account {name}" for name in used), "", *entries])


def format_beancount(items: Sequence[NamedEntry]) -> str:
    """Format a council's accounting entries as the text of a Beancount file that passes `bean-check`."""

    def format_title(item: NamedEntry) -> str:
        text = _flatten_text(item.what).replace("\\", "\\\\").replace('"', '\\"')
        return f'{item.day} {"!" if item.unconfirmed else "*"} "{text}" ^{item.id}'

    names = _build_account_names(items, _format_beancount_name)
    used, entries = _format_entries(items, names, _format_beancount_name, format_title)
    first = min((item.day for item in items), default="1970-01-01")
    units = sorted({item.unit for item in items})
    declared = [f"{first} commodity {_get_commodity(unit)}" for unit in units]
    return "\n".join([_FILE_COMMENT, *declared, *(f"{first} open {name}" for name in used), "", *entries])


def _format_entries(
    items: Iterable[NamedEntry],
    names: AccountNames,
    format_name: Callable[[str], str],
    format_title: Callable[[NamedEntry], str],
) -> tuple[list[str], list[str]]:
    """Return the names of all accounts that are used, and the lines of all accounting entries.

    format_name: formats a text as a part of an account's name.
    format_title: formats the first line of an entry.
    """
    entries_by_id = {item.id: item for item in items}
    used = set[str]()
    lines = list[str]()
    for item in items:
        lines.append(format_title(item))
        for line in item.lines:
            name = _find_income_account(item, line, entries_by_id, format_name) or names[line.account, item.unit]
            if item.is_shares and line.account.sort == "member":
                name = _SHARES_ROOT + name.removeprefix(_ACCOUNT_ROOTS["member"])
            used.add(name)
            amount = (
                str(-line.amount) if get_decimal_places(item.unit) is None else format_amount(-line.amount, item.unit)
            )
            lines.append(f"  {name}  {amount} {_get_commodity(item.unit)}")
        lines.append("")
    return sorted(used), lines


def _find_income_account(
    item: NamedEntry, line: NamedLine, entries_by_id: Mapping[str, NamedEntry], format_name: Callable[[str], str]
) -> str | None:
    """Return the journal account, such as `Expenses:All:Food`, for one `line` of the accounting entry `item`.

    None unless the line changes the council's own money and the entry has a heading (a category).

    A correction goes to the same account as the entry that it corrects.

    format_name: formats a text as a part of an account's name.
    """
    if line.account.sort != "ours" or item.unit == MINUTES:
        return None
    root = find_root_entry(item, entries_by_id)
    if not root.heading:
        return None
    amount = next(other.amount for other in root.lines if other.account == line.account)
    return ":".join(
        [
            "Income" if amount > 0 else "Expenses",
            format_name(_get_account_name(line.account)),
            format_name(root.heading),
        ]
    )


def _build_account_names(items: Iterable[NamedEntry], format_name: Callable[[str], str]) -> AccountNames:
    """Return a name for each account. Names that would be the same in the journal get different endings.

    format_name: formats a text as a part of an account's name.
    """
    names: AccountNames = {}
    accounts_by_name = defaultdict[str, set[NamedAccount]](set)
    for account, unit in {(line.account, item.unit) for item in items for line in item.lines}:
        root = _HOURS_ROOT if unit == MINUTES else _ACCOUNT_ROOTS[account.sort]
        names[account, unit] = root if account.sort == "way" else f"{root}:{format_name(_get_account_name(account))}"
        accounts_by_name[names[account, unit].casefold()].add(account)
    for (account, unit), name in names.items():
        if account.sort != "way" and len(accounts_by_name[name.casefold()]) > 1:
            names[account, unit] = f"{name}-{sha256(repr(account[:2]).encode()).hexdigest()[:6]}"
    return names


def _get_account_name(account: NamedAccount) -> str:
    return account.name or ("All" if account.sort == "ours" else "")


def _get_commodity(unit: str) -> str:
    return _COMMODITIES.get(unit, unit)


def _flatten_text(text: str) -> str:
    """Return a text as one line of printable characters with single spaces, cut to 200 characters."""
    return collapse_spaces(make_printable(text))[:_MAX_TEXT_LENGTH]


def _format_hledger_name(text: str) -> str:
    """Return a text as a part of an account's name for hledger, which allows nearly all characters."""
    return collapse_spaces("".join(" " if c in ':;"' else c for c in _flatten_text(text))) or "-"


def _format_beancount_name(text: str) -> str:
    """Return a text as a part of an account's name for Beancount.

    Only letters, digits and hyphens are allowed, and the first character must be a capital or a digit.
    """
    allowed = "".join(c if unicodedata.category(c)[0] == "L" or c.isdecimal() else " " for c in normalize("NFC", text))
    joined = "-".join(allowed.split())[:_MAX_TEXT_LENGTH] or "X"
    first = joined[0].upper()
    return first + joined[1:] if first.isdecimal() or unicodedata.category(first[0]) == "Lu" else f"X{joined}"
