"""Parse whole amounts of euros, hours or other things: how much a group needs, and how much each member can give.

`static/base/amounts.js` reads them in the same way.
"""

import re
from collections.abc import Sequence
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.parsing.pledges import Need, PledgeQuestion
from folkmoot.formats.parsing.typed_amounts import remove_currency
from folkmoot.support.text_files import normalize_digits
from folkmoot.support.white_space import collapse_spaces

EXAMPLE_AMOUNT: Final = 1500
_MAX_DIGITS: Final = 9
"""The most digits that an amount can have."""
_MAX_NEEDS: Final = 9
_MAX_NAME_LENGTH: Final = 100
_AMOUNT_SEPARATOR: Final = re.compile(r"\s*(?:,\s+|[;>]|\bthen\b)\s*")
"""Separators between two amounts. A comma without a space may be part of an amount."""


def parse_whole_amount(text: str) -> int:
    """Parse an amount that consists of digits only.

    `1.000` can mean a thousand or one, and `1 000` can be two amounts, so both are rejected.
    """
    digits = normalize_digits(text.strip())
    if re.fullmatch(rf"\d{{1,{_MAX_DIGITS}}}", digits, re.ASCII):
        return int(digits)
    raise Refused(
        "need-amount",
        f"{text.strip()!r} is not a clear amount. Write a whole number with digits only, such as {EXAMPLE_AMOUNT}.",
    )


def parse_needs(typed: Sequence[str]) -> list[tuple[str, int]]:
    """Parse what a group needs from its members: `3500`, `£3,500`, or several things such as `Euros a month = 3500`.

    Return the name and the amount of each thing. A single amount has no name.
    """
    if not 1 <= len(typed) <= _MAX_NEEDS:
        raise Refused("need-names", f"Ask for one to {_MAX_NEEDS} things at once.")
    needs = []
    for text in typed:
        name, _, amount = text.rpartition("=")
        needs.append((collapse_spaces(name), parse_whole_amount(remove_currency(amount))))
        if not needs[-1][1]:
            raise Refused("need-nothing", "Say how much you need. It has to be at least one.")
    names = [name.casefold() for name, _ in needs]
    if len(needs) > 1 and (not all(names) or len(set(names)) < len(names)):
        raise Refused("need-names", "Give each thing a different name, such as 'Euros a month = 3500'.")
    if max(map(len, names)) > _MAX_NAME_LENGTH:
        raise Refused("need-names", f"Shorten each name to at most {_MAX_NAME_LENGTH} characters.")
    return needs


def parse_pledge(question: PledgeQuestion, text: str, example: str) -> list[int]:
    """Parse a member's pledge, such as `60, 75, 80`, into the numbers that their vote stores.

    A pledge is three rising amounts: if the first is not enough, the next is asked for. Omitted amounts repeat the one
    before. If a ballot asks for several things, their pledges are separated by semicolons: `60, 75, 80; 2, 3`.

    question: what the ballot asks members to contribute to.
    example: an example of valid input, for error messages.
    """
    parts = text.split(";") if len(question.needs) > 1 else [text]
    if len(parts) != len(question.needs):
        raise Refused("choice", f"Say what you can give for each of the {len(question.needs)} things. Write: {example}")
    return question.to_marks(
        [_parse_amounts(need, part, example) for need, part in zip(question.needs, parts, strict=True)]
    )


def _parse_amounts(need: Need, text: str, example: str) -> list[int]:
    amounts = [parse_whole_amount(part) for part in _AMOUNT_SEPARATOR.split(text.strip())]
    if len(amounts) > 3:
        raise Refused("choice", f"Enter one to three amounts. Write: {example}")
    if amounts != sorted(amounts):
        raise Refused(
            "choice", "Write the smallest amount first. If that is not enough, you are asked for the next one."
        )
    if any(amount % need.worth for amount in amounts):
        raise Refused(
            "choice", f"Amounts here are multiples of {need.worth}. Write {_round_to_steps(amounts, need.worth)}."
        )
    if amounts[-1] > need.most:
        hint = " If you would give more, say so after the round." if need.most < need.whole else ""
        raise Refused("choice", f"Each of you can offer at most {need.most} here.{hint}")
    return [*amounts, *[amounts[-1]] * (3 - len(amounts))]


def _round_to_steps(amounts: Sequence[int], step: int) -> str:
    return ", ".join(str((2 * amount + step) // (2 * step) * step) for amount in amounts)
