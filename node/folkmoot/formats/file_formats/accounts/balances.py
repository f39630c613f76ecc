"""Compute each person's exact balance (given minus received) from an imported list of shared expenses or hours."""

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from fractions import Fraction
from typing import Final

from folkmoot.formats.file_formats.accounts.expense_headings import EVERYBODY_WORDS
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.formats.i18n.currencies import CURRENCY_SIGNS
from folkmoot.support.text_files import LineError, raise_file_error, shorten_text
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import MINUTES, get_decimal_places
from folkmoot_protocol.errors import Malformed

_CURRENCY_CODE: Final = re.compile(r"(?<![^\W\d_])[A-Za-z]{3}(?![^\W\d_])")
_NAME_SEPARATOR: Final = re.compile(r"\s*[,;/&+\n]\s*|\s+(?:and|und|et|y|e|ve|و)\s+")
_EVERYONE: Final = ""
"""The name that stands for everyone until all names in a list are known."""


def find_currency(text: str) -> str | None:
    """Return the only currency that a text names, such as `Betrag (EUR)` or `12 €`; None for none or several."""
    from babel.numbers import is_currency

    codes = {CURRENCY_SIGNS[sign] for sign in CURRENCY_SIGNS if sign in text}
    # Codes made of X are not currencies: ihatemoney writes three of them if none was chosen.
    codes |= {
        code.upper()
        for code in _CURRENCY_CODE.findall(text)
        if code.isupper() and code.strip("X") and is_currency(code)
    }
    return codes.pop() if len(codes) == 1 else None


class RunningBalances:
    """Adds up each person's balance while an imported list of shared expenses is read.

    unit: the currency to use if the list names none, or `MINUTES` for a list of hours.
    others: people who share the expenses that are for everyone, but are not named in the list.
    known: the names of the council's members.
    """

    def __init__(self, unit: str | None, others: Collection[str] = (), known: Collection[str] = ()) -> None:
        self.unit = unit
        self.known = frozenset(map(_normalize_name, known))
        self._member_counts = Counter(map(_normalize_name, {name.casefold() for name in known}))
        self._others = tuple(others)
        self._names: dict[str, str] = {}
        self._balances = defaultdict[str, defaultdict[str, Fraction]](lambda: defaultdict(Fraction))

    def resolve_name(self, cell: str) -> str:
        """Return the name under which a person is listed: the first spelling of the name that was found in the file.

        Raises `Malformed` for a second spelling with other accents, unless these tell two members apart. It can be a
        slip or another person, and everyone's share depends on which.
        """
        spelling = collapse_spaces(cell)
        key = _normalize_name(cell)
        if self._member_counts[key] > 1:  # Only accents or punctuation tell these members apart.
            key = spelling.casefold()
        first = self._names.setdefault(key, spelling)
        if first != spelling and _keep_letters(first) != _keep_letters(spelling):
            raise LineError(
                0,
                "brought.accents",
                f"It is unclear whether two people are called '{shorten_text(first)}' and '{shorten_text(spelling)}'. If so, add a surname to one of them. If not, write '{shorten_text(first)}' everywhere.",
                shorten_text(first),
            )
        return first

    def is_known(self, cell: str) -> bool:
        """Return whether a cell is the name of a current member."""
        return _normalize_name(cell) in self.known

    def list_people(self, cell: str) -> list[str]:
        """Return the people whom a cell names. `[""]` if it is empty or says that everyone is meant."""
        if not cell.strip() or normalize_words(cell) in EVERYBODY_WORDS:
            return [_EVERYONE]
        return [self.resolve_name(name) for name in _NAME_SEPARATOR.split(cell) if name.strip()]

    def get_unit(self, line: int, *cells: str | None) -> str:
        """Return the first currency that any of `cells` names, or else the default unit of the imported list.

        For a list of hours, always return `MINUTES`. Raises `Malformed` if there is neither a currency nor a default.

        line: the line number for the error message.
        """
        if self.unit == MINUTES:
            return MINUTES
        for cell in cells:
            currency = find_currency(cell or "")
            if currency is not None:
                return currency
        if self.unit is None:
            raise_file_error(line, "brought.unit", "the currency is missing. Add it, such as EUR.")
        return self.unit

    def add_amount(self, person: str, unit: str, amount: Fraction) -> None:
        """Add an amount that a person gave, or received if it is below 0.

        amount: in whole units such as euros or hours.
        """
        self._balances[unit][person] += amount

    def add_expense(self, payer: str, unit: str, amount: Fraction, weights: Mapping[str, Fraction]) -> None:
        """Add what `payer` paid for others, possibly also for themselves.

        weights: who it was for, and the weight of each share.
        """
        total_weight = sum(weights.values())
        self.add_amount(payer, unit, amount)
        for person, weight in weights.items():
            self.add_amount(person, unit, -amount * weight / total_weight)

    def finish(self) -> tuple[dict[str, dict[str, int]], tuple[str, ...]]:
        """Return `(balances, people)` after the whole list was read.

        `balances` maps unit -> person -> balance in the smallest part of the unit, such as cents, and adds up to 0 in
        each unit. `people` are those among whom the expenses without named participants were split; empty if there were
        none.
        """
        has_shared = any(balances.get(_EVERYONE) for balances in self._balances.values())
        people = tuple(sorted({*map(self.resolve_name, self._others), *self._names.values()})) if has_shared else ()
        rounded = {}
        for unit, balances in self._balances.items():
            shared_amount = balances.pop(_EVERYONE, Fraction())
            for person in people:
                balances[person] += shared_amount / len(people)
            scale = 60 if unit == MINUTES else 10 ** (get_decimal_places(unit) or 0)
            rounded[unit] = _round_balances({person: amount * scale for person, amount in balances.items()}, unit)
        return {unit: balances for unit, balances in rounded.items() if balances}, people


def _normalize_name(name: str) -> str:
    """Normalize a name, so that `Zoë.` and `ZOE` are the same."""
    return normalize_words(name) or collapse_spaces(name)


def _keep_letters(name: str) -> str:
    """Return the letters and accents of a name in lower case. The Turkish `ı` and `İ` count as `i`."""
    folded = normalize("NFKD", name.replace("İ", "i").replace("ı", "i")).casefold()
    return "".join(char for char in folded if char.isalpha() or unicodedata.combining(char))


def _round_balances(balances: Mapping[str, Fraction], unit: str) -> dict[str, int]:
    """Round people's balances to whole cents so that they add up to 0. Balances of 0 are left out.

    The rounding difference goes to those whose balance it distorts least. Raises `Malformed` if it is more than one
    cent per person.

    balances: person -> exact balance, in cents.
    """
    rounded = {name: round(amount) for name, amount in sorted(balances.items())}
    excess = sum(rounded.values())
    if abs(excess) > len(rounded):
        raise Malformed(
            "brought.sums",
            f"What people are owed and what they owe differ by {abs(excess)}, counted in the smallest unit of {shorten_text(unit)}. Check whether a row is missing.",
        )
    step = 1 if excess > 0 else -1
    for name in sorted(rounded, key=lambda name: (step * (balances[name] - rounded[name]), name))[: abs(excess)]:
        rounded[name] -= step
    return {name: amount for name, amount in rounded.items() if amount}
