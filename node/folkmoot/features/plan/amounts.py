"""Read the amounts of a plan as people type them, and write them exactly."""

import re
from decimal import Decimal
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.typed_amounts import parse_money, split_amount
from folkmoot.support.currency_names import is_currency_name, list_meant_currencies
from folkmoot.support.text_files import is_ambiguous, normalize_digits, shorten_text

MAX_AMOUNT: Final = 10**11
"""The most that one person can enter, in hundredths."""
_SPELLINGS: Final = (
    "h hr hour std stunde stunden hora heure sa saat saati س ساعة ساعات",
    "min minute minuten minuto dk dakika دقيقة دقائق",
    "d day tag tage día jour gün يوم أيام",
    "week woche wochen semana semaine hafta أسبوع",
    "month monat monate mes meses mois ay شهر",
    "kg kilo kilogram kilogramm kilogramo kilogramme كغ كجم كيلو",
    "l litre liter litro لتر",
)
_UNITS: Final = {word.removesuffix("s"): line for line in _SPELLINGS for word in line.split()}


def to_decimal(amount: int) -> Decimal:
    """Convert hundredths to a number without trailing zeros."""
    return Decimal(amount) / 100


def parse_amount(typed: str, item: str, language: Language) -> int:
    """Return hundredths, or 0 for an empty field. Raise `Refused` unless the text has exactly one reading.

    item: the item's name. A unit is accepted only if it is the item's, since nothing is converted.
    """
    if not typed.strip(" \t\n\u00a0\u200e\u200f\u061c"):
        return 0
    parts = split_amount(typed.replace("\u066c", " "))
    if parts and parts.before and not is_currency_name(parts.before):
        parts = None
    if parts and not all(_is_unit_of(unit, item) for unit in parts.names):
        problem = language.gettext("Write only the number, in the unit of this item.")
    elif parts and is_ambiguous(parts.remove_thousands_mark()):
        problem = language.gettext(
            "This can be read in two ways. Write %(number)s, or use at most two decimals.",
            number=re.sub("[.,]", "", parts.number),
        )
    else:
        value = parse_money(parts.remove_thousands_mark()) if parts else None
        if value is not None and (100 * value).denominator == 1 and 100 * value <= MAX_AMOUNT:
            return int(100 * value)
        problem = language.gettext(
            "Write a number from 0 to %(most)s, with at most two decimals.", most=language.number(MAX_AMOUNT // 100)
        )
    message = language.gettext(
        "%(item)s, “%(typed)s”: %(problem)s", item=item, typed=shorten_text(typed), problem=problem
    )
    raise Refused("plan-amount", message)


def _is_unit_of(unit: str, item: str) -> bool:
    """Return whether an item is counted in this unit, as in "Care (hours)", "Care hours" or "Care in hours"."""
    name = item.casefold()
    unit = unit.casefold().rstrip(".")
    brackets = re.findall(r"\(([^()]+)\)", name)
    words = re.findall(r"[\w'$]+|[/£¥\u20a0-\u20bf]", brackets[-1] if brackets else name)
    # In "Flour, 25 kg" and "Meals per day", the last word is not what is counted.
    units = words[:1] if brackets or name[:1].isdigit() else words[:2]
    units += words[-1:] if words[-2:-1] in (["in"], ["en"]) else []
    return any(_list_meanings(unit) & _list_meanings(word) for word in units)


def _list_meanings(word: str) -> set[str]:
    singular = word.removesuffix("s")
    return {_UNITS.get(singular, singular), *list_meant_currencies(word)}


def read_written_amounts(text: str) -> list[int]:
    """Return the hundredths of each number that `Language.number` wrote into a text, in any language."""
    numbers = re.findall(r"(\d{1,15}(?:[.,\u00a0\u202f]\d{3}){0,5})(?:[.,](\d\d?))?", normalize_digits(text))
    return [int(re.sub(r"\D", "", whole) + decimals.ljust(2, "0")) for whole, decimals in numbers]
