"""A treasurer's tasks in simulated communes: count the fund, reserve money, keep deposits, request contributions."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.accounts.period_totals import SHARES_HEADING
from folkmoot.features.accounts.shares_queries import sum_stakes
from folkmoot.features.till.queries import build_common_fund
from folkmoot.views.messages.people import PeopleNames
from tests.life.account_entries import _entry, no, yes
from tests.life.bank_payments import put_right
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction

__all__ = ["CommonFundFeature"]

_TILL = ["place", b"till"]


def _keeps(c: Commune, who: str) -> None:
    if c.member(who) not in c.council.book.keepers():
        raise ImpossibleAction("they do not look after our money")


def count_till(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """counts the money in the common fund"""
    _keeps(c, who)
    funds = build_common_fund(c.shelf, c.council, PeopleNames(c.shelf, c.council), c.member(who), 0).stands
    difference = 1000 * (1 + how) - next((one.there for one in funds if one.unit == "EUR"), 0)
    if not difference:
        raise ImpossibleAction("it is as it is written")
    up, down = (["ours", b""], _TILL) if difference > 0 else (_TILL, ["ours", b""])
    return _entry(c, who, "EUR", up, down, abs(difference), heading="count")


def put_in(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """puts 10 euros into the common fund"""
    return _entry(c, who, "EUR", ["ours", b""], _TILL, 1000)


def buy_directly(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """buys something with money from the common fund"""
    _keeps(c, who)
    return _entry(c, who, "EUR", _TILL, ["ours", (b"", b"garden")[how % 2]], 300)


def buy_for(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """bought something for the garden"""
    return _entry(c, who, "EUR", ["member", c.member(who)], ["ours", b"garden"], 700)


def set_apart(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """reserves money for the garden"""
    _keeps(c, who)
    return _entry(c, who, "EUR", ["ours", b"garden"], ["ours", b""], 2000)


def hold(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """takes a deposit"""
    _keeps(c, who)
    return _entry(c, who, "EUR", ["home", b"held:flat 07"], _TILL, 5000)


def give_deposit(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """returns a deposit"""
    _keeps(c, who)
    return _entry(c, who, "EUR", _TILL, ["home", b"held:flat 07"], 5000)


def buy_shares(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """pays 250 euros for shares"""
    return _entry(c, who, "EUR", ["member", c.member(who)], _TILL, 25000, heading=SHARES_HEADING)


def repay_shares(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """pays back 100 or 200 euros of a member's shares"""
    _keeps(c, who)
    return _entry(c, who, "EUR", _TILL, ["member", on], 10000 * (1 + how % 2), heading=SHARES_HEADING)


def undo_repayment(c: Commune, who: str, on: bytes, how: int) -> None:
    """corrects a repayment of shares, and their holder confirms that"""
    put_right(c, who, on, how)
    for name in c.here():
        if any(entry.id == on for entry in c.council.book.asked(c.member(name))):
            yes(c, name, on, how)


def ask_homes(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks two households for their contributions"""
    _keeps(c, who)
    lines = [["home", b"flat 07", -5000], ["home", b"flat 08", -6000], ["ours", b"house", 11000]]
    return c.say(
        who, "book.entry", {"day": c.day.isoformat(), "unit": "EUR", "lines": lines, "heading": "contributions"}
    )


def till_back(c: Commune, who: str, on: bytes, how: int) -> None:
    """corrects a payment from or into the common fund"""
    if not c.council.book.counts(on):
        return no(c, who, on, how)
    _keeps(c, who)
    return put_right(c, who, on, how)


class CommonFundFeature(Feature):
    """The simulated common fund: the treasurer counts it, pays from it, reserves money, and keeps deposits."""

    usual = (
        "Ada count_till; Ben put_in; Ada yes 2; Ada set_apart; Cyd buy_for; Ada give_back 5; Ada hold; Ada buy_directly - 1; Ada ask_homes; Ada give_deposit",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {
        count_till: till_back, put_in: till_back, buy_directly: till_back, buy_for: till_back, set_apart: till_back, hold: till_back,
        give_deposit: till_back, ask_homes: till_back, buy_shares: till_back, repay_shares: undo_repayment,
    }  # fmt: skip

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(put_in)
        yield OfferedAction(buy_for)
        yield OfferedAction(buy_shares)
        if c.member(who) in c.council.book.keepers():
            for one in (count_till, buy_directly, set_apart, hold, give_deposit, ask_homes):
                yield OfferedAction(one)
            for holder in +sum_stakes(c.council, "EUR"):
                yield OfferedAction(repay_shares, holder)
            for one in c.council.book.entries():
                if any(kind not in ("member", "home") for kind, *_ in one.body.lines) and one.body.unit != "min":
                    yield OfferedAction(till_back, one.id)

    def shows(self, c: Commune) -> Iterator[str]:
        me = next((c.member(name) for name in c.here()), None)
        if me is not None:
            for fund in build_common_fund(c.shelf, c.council, PeopleNames(c.shelf, c.council), me, 0).stands:
                yield f"{fund.there} {fund.unit} in the till, {fund.on_way} on its way"
                yield from (f"for {pot.name} {pot.apart} apart, {pot.spent} spent" for pot in fund.pots)
                yield from (f"{kept.amount} held for {kept.name}" for kept in fund.held)
                yield from (f"{stake.amount} in shares of {stake.who.name}" for stake in fund.stakes)
