"""Divide a council's surplus money among its members by the length and difficulty of their work.

The shares are written as a text for the members to agree to. Payments follow from that text alone, so it is parsed the
way people read it.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Final, NamedTuple

from folkmoot.features.accounts.amounts import MAX_AMOUNT, format_amount
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.accounting.accounts import PAY_HEADING as PAY_HEADING
from folkmoot_protocol.council.units import get_decimal_places, is_money

_AMOUNT_PATTERN: Final = r"([0-9]{1,15}(?:\.[0-9]{1,4})?) ([A-Z]{3})"
_SHARE_LINE: Final = re.compile(rf"- (.{{1,200}}): {_AMOUNT_PATTERN}(?: \(.{{0,400}}\))?")
_TOTAL_LINE: Final = re.compile(rf"= {_AMOUNT_PATTERN}")

_PERIOD_LINE: Final = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2} \N{EN DASH} ([0-9]{4}-[0-9]{2}-[0-9]{2})")


class SurplusShares(NamedTuple):
    """Each person's share of a council's surplus money, as parsed from the text that members agree to.

    parts: person's name in the text -> amount in the smallest coin of `unit`.
    """

    unit: str
    parts: dict[str, int]


def split_by_effort(amount: int, hours: Mapping[str, Mapping[str, int]], weights: Mapping[str, int]) -> dict[str, int]:
    """Divide `amount` among people in proportion to their effort: the minutes that they worked, weighted by task.

    The shares add up to the whole amount, or are all 0 if no one did a task that has a weight. More effort never earns
    less; with equal effort, some can get one coin more.

    hours: person -> task -> minutes.
    weights: task -> its weight, which is higher for harder work.
    """
    effort = {
        person: sum(minutes * weights.get(task, 0) for task, minutes in tasks.items())
        for person, tasks in hours.items()
    }
    total_effort = sum(effort.values())
    if not total_effort:
        return dict.fromkeys(effort, 0)
    parts = {person: divmod(amount * points, total_effort) for person, points in effort.items()}
    remainder = amount - sum(part for part, _ in parts.values())
    rounded_up = sorted(parts, key=lambda person: (-parts[person][1], person))[:remainder]
    return {person: part + (person in rounded_up) for person, (part, _) in parts.items()}


def format_share(name: str, amount: int, unit: str, note: str = "") -> str:
    """Format one person's line in a proposal to share out surplus money: `- Ana: 120.00 EUR` for 12000 cents.

    note: a note to add in brackets.
    """
    return f"- {name}: {format_amount(amount, unit)} {unit}{f' ({note})' if note else ''}"


def format_total(amount: int, unit: str) -> str:
    """Format the line below the shares in the text that members agree to: `= 300.00 EUR` for 30000 cents."""
    return f"= {format_amount(amount, unit)} {unit}"


def format_period(first: date, last: date) -> str:
    """Format the period whose work is rewarded in a proposal to share out surplus money.

    The line consists of two ISO dates with a dash between.
    """
    return f"{first.isoformat()} \N{EN DASH} {last.isoformat()}"


def find_last_day(text: str) -> date | None:
    """Return the last day of the work period in a text about sharing a surplus, or None
    if it states no valid period.
    """
    days = [match[1] for line in text.splitlines() if (match := _PERIOD_LINE.fullmatch(line.strip())) is not None]
    try:
        last = max(map(date.fromisoformat, days), default=date.max)
    except ValueError:
        return None
    return None if last == date.max else last


def parse_shares(text: str, names: Iterable[str]) -> SurplusShares | None:
    """Parse each person's share of a surplus from a proposal's text, with lines such as `- Ana: 120.00 EUR`.

    Returns None if a name is unknown or appears twice, if currencies differ, or if the shares do not add up to the
    line with the total.

    names: the people's names; each must belong to one person only.
    """
    lines = [collapse_spaces(line) for line in text.splitlines()]
    totals = [match for line in lines if (match := _TOTAL_LINE.fullmatch(line)) is not None]
    if len(totals) != 1:
        return None
    unit = totals[0][2]
    known = set(names)
    parts: dict[str, int] = {}
    for match in _match_shares(lines):
        amount = _parse_amount(match[2], match[3])
        if match[1] not in known or match[1] in parts or match[3] != unit or not amount:
            return None
        parts[match[1]] = amount
    return SurplusShares(unit, parts) if parts and sum(parts.values()) == _parse_amount(totals[0][1], unit) else None


def _match_shares(lines: Sequence[str]) -> list[re.Match[str]]:
    return [match for line in lines if (match := _SHARE_LINE.fullmatch(line)) is not None]


def _parse_amount(text: str, unit: str) -> int | None:
    """Parse an amount into the smallest coin. Returns None unless it has exactly as many decimals as the currency."""
    places = get_decimal_places(unit) if is_money(unit) else None
    if places is None or len(text.partition(".")[2]) != places:
        return None
    amount = int(Decimal(text).scaleb(places))
    return amount if amount <= MAX_AMOUNT else None
