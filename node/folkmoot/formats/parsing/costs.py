"""Answers with their costs, as people type them on one line: `A bench = 300`, `Ein Rad 1.250,00 €`."""

import re
from collections.abc import Iterable, Sequence
from typing import Final, Literal, NamedTuple

from folkmoot.formats.parsing.typed_amounts import parse_money, remove_currency, split_amount, suggest_money_format
from folkmoot.support.currency_names import (
    has_currency_sign,
    identify_currency,
    is_currency_name,
    list_meant_currencies,
)
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces

_MAX_COST: Final = 10**12
_SEPARATORS: Final = re.compile(r"(?<!\d):|:(?!\d)|\s[-\u2013\u2014]\s")
"""Separators other than `=` between a name and its cost. The colon in a time such as 18:30 is not one."""
_MAX_AMOUNT_WORDS: Final = 5
"""The most words that an amount has, including its currency: `CHF 1 250 000 .-`."""
_ARITHMETIC: Final = re.compile(r"(?:[*×@+/]|\b(?:x|à|each|times|je|mal))$", re.IGNORECASE)
"""The end of a name after which a number is only a part of the cost, as in `Three benches x 150`."""
_YEAR: Final = re.compile(r"20[2-4]\d")
"""The end of a line such as `Solar panels 2027`, whose cost may be missing."""
_TOTAL_WORDS: Final = frozenset(
    map(
        normalized_name,
        [
            "total",
            "totals",
            "subtotal",
            "sum",
            "altogether",
            "summe",
            "zwischensumme",
            "gesamt",
            "gesamtsumme",
            "gesamtbetrag",
            "gesamtkosten",
            "gesamtergebnis",
            "insgesamt",
            "zusammen",
            "somme",
            "totaux",
            "suma",
            "totale",
            "totaal",
            "razem",
            "toplam",
            "المجموع",
            "مجموع",
            "الإجمالي",
            "إجمالي",
            "الاجمالي",
            "اجمالي",
        ],
    )
)
_WORDS_BESIDE_TOTAL: Final = frozenset(
    map(
        normalized_name,
        [
            "grand",
            "sub",
            "in",
            "cost",
            "costs",
            "amount",
            "price",
            "kosten",
            "en",
            "général",
            "general",
            "coût",
            "sous",
            "coste",
            "genel",
            "ara",
        ],
    )
)


class CostProblem(NamedTuple):
    """Explains why the typed cost of a ballot option, as in `A bench = 300`, cannot be parsed.

    rule: the reason, one of:
        `none`: there is no amount.
        `begin`: the amount could begin at several places.
        `several`: the line has several numbers, a calculation or only a year, and no `=` says what the cost is.
        `ways`: it can be read as two different amounts.
        `cents`: it is not a whole number.
        `amount`: it is not an amount that can be spent.
    typed: the text as it was typed.
    suggestion: what to write instead; empty if that is unknown.
    """

    rule: Literal["none", "begin", "several", "ways", "cents", "amount"]
    typed: str
    suggestion: str = ""


def _is_amount(text: str) -> bool:
    """Return whether a text is an amount of money, even an ambiguous one such as `1.250` (1250 or 1.25)."""
    return parse_money(text) is not None or suggest_money_format(text, "") != ""


def _begins_with_plain_word(text: str) -> bool:
    """Return whether a text begins with a word that need not be a currency, such as `pen` or `all`, but not `PEN`."""
    word = text.split()[0]
    is_code = len(word) == 3 and word.isupper()
    return word.isalpha() and not is_code and identify_currency(word, None) is None


def _has_number(text: str) -> bool:
    return any(character.isnumeric() and not character.isalpha() for character in text)


def split_at_equals(line: str) -> tuple[str, str]:
    """Split a line at the `=` before its cost: `("Bench", "300")`. The cost is empty if no number follows a `=`.

    All numbers after a `=` belong to the cost, so that `Bench = 300 + delivery = 50` cannot be read as 50.
    """
    parts = line.split("=")
    start = next((index for index in range(1, len(parts)) if _has_number(parts[index])), len(parts))
    return "=".join(parts[:start]).strip(), "=".join(parts[start:]).strip()


def split_cost(line: str) -> tuple[str, str] | CostProblem:
    """Split a ballot option such as `A bench = 300` into its name and its unparsed amount: `("A bench", "300")`.

    The cost is all that follows `=`, or the second of two cells from a spreadsheet. Otherwise it has to end the line
    and be its only number. Returns `CostProblem` if there is no such cost.
    """
    name, amount = split_at_equals(line)
    if amount and not name:
        return CostProblem("none", line)
    if amount:
        return collapse_spaces(name), amount
    cells = [collapse_spaces(cell) for cell in line.split("\t") if cell.strip()]
    if len(cells) == 2 and _is_amount(cells[1]):
        return cells[0], cells[1]
    line = collapse_spaces(line)
    parts = _split_last_amount(line)
    if not isinstance(parts, CostProblem) and (_has_number(parts[0]) or _ARITHMETIC.search(parts[0])):
        return CostProblem("several", line)
    return parts


def _split_last_amount(line: str) -> tuple[str, str] | CostProblem:
    for separator in reversed(list(_SEPARATORS.finditer(line))):
        name = line[: separator.start()].strip()
        amount = line[separator.end() :].strip()
        if name and _is_amount(amount):
            return collapse_spaces(name), amount
    words = line.split()
    suffixes = [" ".join(words[-count:]) for count in range(1, min(_MAX_AMOUNT_WORDS, len(words) - 1) + 1)]
    amounts = [suffix for suffix in suffixes if _is_amount(suffix) and not _begins_with_plain_word(suffix)]
    if not amounts:
        return CostProblem("none", line)
    if len({parse_money(suffix) for suffix in amounts}) > 1:
        return CostProblem("begin", line)  # "Paint room 12 300" could end in 12,300 or in 300
    if _YEAR.fullmatch(amounts[-1]):
        return CostProblem("several", line)
    return " ".join(words[: len(words) - len(amounts[-1].split())]), amounts[-1]


def parse_whole_cost(text: str) -> int | CostProblem:
    """Parse the cost of a ballot option, such as `£1,250`. It must be a whole number, since ballots allow no cents."""
    amount = parse_money(remove_currency(text))
    if amount is None and suggest_money_format(text, "") != "":
        return CostProblem("ways", text, re.sub(r"\D", "", text))
    if amount is None or not 0 < amount < _MAX_COST:
        return CostProblem("amount", text)
    return amount if isinstance(amount, int) else CostProblem("cents", text, str(round(amount * 100)))


def find_total_row(names: Sequence[str], costs: Sequence[int]) -> str | None:
    """Return the name of the first option that is the total of a pasted list, and no project. None if there is none.

    Its name says nothing but `Total`, or has such a word while its cost is the sum of the rows above or of all others,
    and these are several. `Total renovation` can be a project, and so can a row that merely equals a sum.
    """
    whole = sum(costs)
    above = 0
    for index, (name, cost) in enumerate(zip(names, costs, strict=True)):
        words = {word for word in re.findall(r"[^\W\d_]+", normalized_name(name)) if not is_currency_name(word)}
        is_bare = words <= _TOTAL_WORDS | _WORDS_BESIDE_TOTAL
        is_sum = (index > 1 and cost == above) or (len(costs) > 2 and cost == whole - cost)
        if words & _TOTAL_WORDS and (is_bare or is_sum):
            return name
        above += cost
    return None


def _list_typed_currencies(amounts: Iterable[str]) -> list[str]:
    typed = [parts for parts in map(split_amount, amounts) if parts is not None]
    return [name for parts in typed for name in parts.names if list_meant_currencies(name)]


def has_several_currencies(amounts: Iterable[str]) -> bool:
    """Return whether these amounts name currencies that cannot be the same."""
    names = _list_typed_currencies(amounts)
    return bool(names) and not frozenset.intersection(*map(list_meant_currencies, names))


def find_typed_currency(amounts: Iterable[str]) -> str | None:
    """Return the first currency that these amounts name, as it was typed. None if they name none."""
    return next(iter(_list_typed_currencies(amounts)), None)


def names_currency(title: str) -> bool:
    """Return whether a title names a currency. An ambiguous word, such as `all` or `kr`, needs brackets or capitals."""
    marked = [*re.findall(r"\(([^()]+)\)", title), *re.findall(r"\b[A-Z]{3}\b", title)]
    is_plain = any(identify_currency(word, None) for word in re.findall(r"[^\W\d]+", title))
    return is_plain or has_currency_sign(title) or any(map(list_meant_currencies, marked))


def add_currency(title: str, currency: str | None) -> str:
    """Return the title of a budget vote with its currency, for which a ballot has no field."""
    return title if currency is None or f"({currency})" in title else f"{title} ({currency})"
