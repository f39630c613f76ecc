"""Monthly contributions in simulated communes: everyone offers an amount, and the treasurer then asks for it."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from msgspec import to_builtins

from folkmoot.features.year.pledges_queries import get_next_contributions, list_pledges, list_waiting_households
from folkmoot.features.year.queries import find_request_to_repeat, get_last_contributions
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import parse_operation_id
from tests.life.ballots import open_vote
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction, PlannedMember
from tests.life.treasurer import _keeps, till_back

__all__ = ["ContributionsFeature"]


def ask_money(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks everyone how much money they give each month"""
    if c.council.charter.ballots.classes is not None:
        raise ImpossibleAction("votes do not all count alike")
    return open_vote(
        c,
        who,
        to_builtins(build_pledge_question([("", 2 * len(c.here()))], len(c.here()), False, None, None)),
        "The house",
    )


def _ask(c: Commune, who: str, unit: str, towards: str, homes: list[tuple[str, int]], on: bytes = b"") -> bytes:
    _keeps(c, who)
    lines = sorted(["home", name.encode(), -amount] for name, amount in homes)
    body = {
        "day": c.day.isoformat(),
        "unit": unit,
        "lines": [*lines, ["ours", towards.encode(), sum(one[1] for one in homes)]],
    }
    return c.say(
        who, "book.entry", {**body, "heading": "contributions", **({"on": on} if on else {})}, *([on] if on else [])
    )


def ask_promised(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks each household for the amount that it offered"""
    pledges = list_pledges(c.shelf, c.council, PeopleNames(c.shelf, c.council), "EUR")
    if not pledges:
        raise ImpossibleAction("nobody said what they give")
    return _ask(
        c,
        who,
        "EUR",
        get_last_contributions(c.council).towards,
        pledges[0].homes,
        parse_operation_id(pledges[0].ballot),
    )


def ask_as_before(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks each household for this month's contribution, as last time"""
    asked = get_next_contributions(c.council, PeopleNames(c.shelf, c.council))
    waiting = list_waiting_households(c.council, PeopleNames(c.shelf, c.council), c.day)
    if not waiting:
        raise ImpossibleAction("they were asked this month")
    return _ask(c, who, asked.unit or "", asked.towards, [(one.name, one.amount) for one in waiting])


class ContributionsFeature(Feature):
    """The simulated monthly contributions: members offer amounts, and the treasurer asks for them."""

    usual = (
        "Ada pay; Ada ask_money; Ada vote 2; Ben vote 2; Cyd vote 2; Dov vote 2; Ada a_day - 2; Ada ask_promised; Ada a_day - 11; Ada ask_as_before",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {ask_promised: till_back, ask_as_before: till_back}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(ask_money)
        if c.member(who) in c.council.book.keepers():
            if list_pledges(c.shelf, c.council, PeopleNames(c.shelf, c.council), "EUR"):
                yield OfferedAction(ask_promised, often=9)
            if find_request_to_repeat(c.council, c.day) is not None:
                yield OfferedAction(ask_as_before, often=3)

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        homes = {one.name for one in get_next_contributions(c.council, PeopleNames(c.shelf, c.council)).homes}
        homes |= {
            name
            for one in list_pledges(c.shelf, c.council, PeopleNames(c.shelf, c.council), "EUR")
            for name, _ in one.homes
        }
        here = set(c.here())
        for id, name in c._known.items():
            if name in homes and name not in here:
                yield PlannedMember(id, "they are asked for a contribution")
