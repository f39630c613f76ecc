"""Infer the last period of a service from its adopted versions, and add a further one.

The terms record only a total and a review date, so the last period is a guess. Pages let the member correct it.
"""

from calendar import monthrange
from collections.abc import Sequence
from datetime import date
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.amounts import Money
from folkmoot.features.services.assessment_queries import map_versions
from folkmoot.features.services.queries import read_terms
from folkmoot.features.services.terms import LAST_REVIEW, Terms
from folkmoot.formats.parsing.dates import today
from folkmoot_protocol.council.council import Council

_DAYS_PER_MONTH: Final = 365.25 / 12
_SHORTEST_MONTH: Final = 28
_CORRECTION_DIVISOR: Final = 20
"""A version that adds less than a twentieth of a period's cost only corrects that period."""
_MAX_ADVANCE: Final = 3
"""How many months before its start a contract for whole years is assumed to be agreed, at most."""


class Period(NamedTuple):
    """A period of a service, and its cost in the currency's smallest coin."""

    months: int
    cost: int


class History(NamedTuple):
    """The day on which a service began, and the terms of its adopted versions, the earliest first."""

    start: date
    versions: Sequence[Terms]


def read_history(service: CouncilSource, council: Council, version: bytes, terms: Terms, day: date) -> History:
    """Return the history that ends with the last adopted version, which may not be in force yet. day: today."""
    start = day
    versions = []
    for id, link in map_versions(council).get(council.discussion.proposal_of[version], {}).items():
        if earlier := read_terms(service, council, id):
            start = min(start, today(council.time_of(link.operation)))
            versions.append(earlier)
    return History(start, [*versions, terms])


def infer_period(history: History) -> Period:
    """Return the last period in whole months, including later corrections of its date and cost."""
    known = list[tuple[Terms, Period]]()
    for terms in history.versions:
        period = Period(_count_first_months(history.start, terms.review), terms.money.amount)
        for earlier, before in reversed(known):
            days = (terms.review - earlier.review).days
            added = terms.money.amount - earlier.money.amount
            is_comparable = earlier.money.unit == terms.money.unit
            if is_comparable and days >= _SHORTEST_MONTH and added * _CORRECTION_DIVISOR >= before.cost:
                period = Period(round(days / _DAYS_PER_MONTH), added)
                break
        known.append((terms, period))
    return known[-1][1]


def _count_first_months(start: date, review: date) -> int:
    months = max(round((review - start).days / _DAYS_PER_MONTH), 1)
    return months - months % 12 if months > 12 and months % 12 <= _MAX_ADVANCE else months


def add_period(history: History, period: Period, day: date) -> Terms:
    """Return the last terms with a further period. It follows the review date, or begins on `day`
    if it would be over.
    """
    terms = history.versions[-1]
    review = _add_months(terms.review, period.months, _find_day_of_month([one.review for one in history.versions]))
    if review <= day:
        review = _add_months(day, period.months, day.day)
    return terms._replace(review=review, money=Money(terms.money.amount + period.cost, terms.money.unit))


def _find_day_of_month(reviews: Sequence[date]) -> int:
    """Return the day of the month on which reviews fall. The end of a month means 31, unless it cut a date short."""
    highest = 0
    for review in reversed(reviews):
        if review.day < monthrange(review.year, review.month)[1]:
            return review.day if review.day >= highest else 31
        highest = max(highest, review.day)
    return 31


def _add_months(start: date, months: int, day_of_month: int) -> date:
    year, month = divmod(start.year * 12 + start.month - 1 + months, 12)
    return min(date(year, month + 1, min(day_of_month, monthrange(year, month + 1)[1])), LAST_REVIEW)
