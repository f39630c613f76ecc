"""Simulated transfers from one person to another without a bill: money, help received, and hours as a gift."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.hours.queries import build_hours
from folkmoot.features.money.queries import build_money
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.life.account_entries import _entry
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction

__all__ = ["TransfersFeature"]


def lend(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """gave someone 20 euros, and records it"""
    return _entry(c, who, "EUR", ["member", c.member(who)], ["member", on], 2000)


def got(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """received 20 euros from someone, and records it"""
    return _entry(c, who, "EUR", ["member", on], ["member", c.member(who)], 2000)


def money_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """takes back a payment that they had recorded"""
    me, names = c.member(who), PeopleNames(c.shelf, c.council)
    page = build_money(c.shelf, c.council, names, me)
    entry = next((entry for entry in page.given if entry.entry == format_operation_id(on)), None)
    if entry is None or on in list_corrected_entries(c.council):
        raise ImpossibleAction("it is not on the page, or taken back")
    if entry.state == "counts" and format_operation_id(me) in (entry.gave.membership, entry.author.membership):
        lines = [[kind, name, -amount] for kind, name, amount in c.council.book.entry(on).body.lines]
        c.say(who, "book.entry", {"day": c.day.isoformat(), "unit": entry.unit, "lines": lines, "on": on}, on)
    elif entry.state != "counts" and entry.author.membership == format_operation_id(me):
        c.say(who, "book.sign", {"entries": [on], "no": True}, on)
    else:
        raise ImpossibleAction("the page has no button for it")


def was_helped(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """received an hour of help, and records it"""
    return _entry(c, who, "min", ["member", on], ["member", c.member(who)], 60)


def gift(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """gives half an hour away"""
    if build_hours(c.shelf, c.council, PeopleNames(c.shelf, c.council), c.member(who)).balance < 30:
        raise ImpossibleAction("they have none")
    note = c.say(who, "book.gift", {})
    return _entry(c, who, "min", ["member", on], ["member", c.member(who)], 30, note)


def hours_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """takes back hours that they had recorded"""
    me = c.member(who)
    entries, my_id = (
        build_hours(c.shelf, c.council, PeopleNames(c.shelf, c.council), me).entries,
        format_operation_id(me),
    )
    entry = next((entry for entry in entries if entry.entry == format_operation_id(on)), None)
    if entry is None or on in list_corrected_entries(c.council):
        raise ImpossibleAction("it is not on the page, or taken back")
    if entry.waits or entry.anybody:
        if entry.author.membership != my_id:
            raise ImpossibleAction("somebody else wrote it")
        c.say(who, "book.sign", {"entries": [on], "no": True}, on)
    elif my_id in (entry.gave.membership, entry.author.membership) and entry.had and not (entry.on or entry.undone):
        lines = [[kind, name, -amount] for kind, name, amount in c.council.book.entry(on).body.lines]
        c.say(who, "book.entry", {"day": c.day.isoformat(), "unit": "min", "lines": lines, "on": on}, on)
    else:
        raise ImpossibleAction("the page has no button for it")


def agreed_back(c: Commune, who: str, on: bytes, how: int) -> None:
    """takes back what they had recorded, and the other person confirms it"""
    (hours_back if c.council.book.entry(on).body.unit == "min" else money_back)(c, who, on, how)
    for name in c.here():
        for entry in c.council.book.asked(c.member(name)):
            if entry.body.on == on:
                c.say(name, "book.sign", {"entries": [entry.id]}, entry.id)


class TransfersFeature(Feature):
    """The simulated transfers between two people: money, hours of help, and hours as a gift."""

    usual = ("Ada lend Ben; Ben yes 1; Ben got Ada; Ben money_back 3; Cyd was_helped Ada",)
    back: ClassVar[Mapping[Deed, Deed]] = {lend: money_back, got: agreed_back, was_helped: agreed_back}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        for one in c.council.head.members:
            if one != c.member(who):
                yield OfferedAction(lend, one)
                yield OfferedAction(got, one)
                yield OfferedAction(was_helped, one)
                yield OfferedAction(gift, one)
        for one in c.council.book.entries():
            if one.author == c.member(who) and len([line for line in one.body.lines if line[0] == "member"]) == 2:
                yield OfferedAction(hours_back if one.body.unit == "min" else money_back, one.id)
