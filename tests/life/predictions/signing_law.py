"""The clauses about a yes: the people, dates and amounts that were shown are those in the state afterwards.

They know only the words on the screen, and the council's state. Words that they cannot find are a fault too.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Final

from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.time_units import DAY_MS
from tests.life.predictions.claims import Claim
from tests.life.predictions.law import TEN_MINUTES, Fault

_DELEGATE: Final = re.compile(r"Make (\S+) our delegate|Let (.+?) represent|(\S+) votes for ")
_SUBSTITUTE: Final = re.compile(r"Substitutes, in order[-: ]+no one[+ ]+(?!Term|Passed)(\S+)|cannot, (\S+) stands in")
_TERM: Final = re.compile(r"From the decision until (\d+ \w+ \d{4}, \d+:\d\d [ap]m)")
_DEBT: Final = re.compile(r"disputes it: (\w+) (owes|gave) (all of us|\w+) (?:€|EUR )?([\d.]*\d)( hours)?")


def judge_people(claim: Claim, appointed: list[str]) -> Iterator[Fault]:
    """The delegate and her substitutes are those who were named. In an election, all get their places in order."""
    if candidates := re.search(r"Candidates:? ((?:\S+, )*\S+)", claim.words):
        skipped = re.findall(r"(\S+) would be passed over", claim.words)
        named = [one for one in candidates[1].split(", ") if one not in skipped]
    else:
        delegates = dict.fromkeys(map("".join, _DELEGATE.findall(claim.words)))
        named = [*delegates, *map("".join, _SUBSTITUTE.findall(claim.words))]
    if named != appointed:
        yield Fault("people", claim.page, f"{named} is not {appointed} | {claim.words}")


def judge_replaced(claim: Claim, replaced: str) -> Iterator[Fault]:
    """A delegate whose term is cut short was named as the one who goes."""
    if not re.search(rf"Delegate[- ]+{replaced}\b", claim.words):
        yield Fault("replaced", claim.page, claim.words)


def judge_term(claim: Claim, start: int, end: int, limit: int) -> Iterator[Fault]:
    """A term begins with its decision, ends when it was said to, and keeps to the charter's limit. Times are in ms.

    One yes may cover a term that differs by a tenth of its length, which is at least ten minutes and at most 14 days.
    """
    bound = min(max((end - start) // 10, TEN_MINUTES), 14 * DAY_MS)
    ends = [
        datetime.strptime(one, "%d %B %Y, %I:%M %p").astimezone().timestamp() * 1000
        for one in _TERM.findall(claim.words)
    ]
    if "The length above is counted from a date" not in claim.words:
        ends += [start + int(days) * DAY_MS for days in re.findall(r"applies for (\d+) days", claim.words)]
    if not ends or any(abs(one - end) > bound for one in ends):
        yield Fault("dates", claim.page, claim.words)
    if end - start > limit + bound:
        yield Fault("term limit", claim.page, f"{(end - start) // DAY_MS} days | {claim.words}")


def judge_amounts(claim: Claim, balances: Mapping[str, Mapping[str, int]]) -> Iterator[Fault]:
    """The entries that were shown add up to the balances afterwards, by unit and name. All were 0 before."""
    shown = {unit: Counter[str]() for unit in balances}
    for first, verb, second, number, hours in _DEBT.findall(claim.words):
        unit = MINUTES if hours else "EUR"
        amount = int(Decimal(number) * (60 if hours else 100))
        credit = amount if verb == "gave" else -amount
        shown[unit][first] += credit
        shown[unit][second.replace("all of us", "ours")] -= credit
    if shown != {unit: Counter(amounts) for unit, amounts in balances.items()}:
        yield Fault("amounts", claim.page, f"{shown} is not {balances} | {claim.words}")


@dataclass(frozen=True)
class Press:
    """One press of a form's button in a browser.

    screen: the words of the page just before it.
    signed: what it signed, or None.
    message: what the page answered.
    is_kept: whether the form still had its input afterwards.
    """

    screen: str
    signed: object
    message: str
    is_kept: bool


def judge_presses(page: str, presses: list[Press], expected: object, change: str, *, may_ask: bool) -> Iterator[Fault]:
    """A form signs the state that its page has learned of. It asks again only after a change, which it names.

    expected: what that state calls for, or None if there is nothing left to sign.
    change: words that name the change.
    may_ask: whether the change concerns the form.
    """
    *asked, last = presses
    if last.signed != expected:
        yield Fault("stale", page, f"{last.signed} is not {expected} | {last.screen}")
    if len(asked) > may_ask:
        yield Fault("needless", page, asked[-1].message)
    if asked and may_ask and change not in asked[0].message:
        yield Fault("unexplained", page, asked[0].message)
    if not all(press.is_kept for press in asked):
        yield Fault("input", page, last.screen)
