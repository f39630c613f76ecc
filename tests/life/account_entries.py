"""The accounts of simulated communes: shared costs, hours and the common fund. What someone records waits for
confirmation.
"""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.accounts.bill_splitting import split_bill
from folkmoot.features.accounts.common_fund import find_movement
from folkmoot.features.money.debts_queries import group_debts_by_currency, list_debts, list_settlement_payments
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from tests.life.commune import Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, Settle

__all__ = ["AccountsFeature"]


def _entry(
    c: Commune, who: str, unit: str, up: list[object], down: list[object], amount: int, on: bytes = b"", **more: object
) -> bytes:
    if c.member(who) is None:
        raise ImpossibleAction("not here")
    lines = sorted([[*up, amount], [*down, -amount]])
    body = {"day": c.day.isoformat(), "unit": unit, "lines": lines, **({"on": on} if on else {}), **more}
    return c.say(who, "book.entry", body, *([on] if on else []))


def pay(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """paid 60 euros for everyone, and records it"""
    me = c.member(who)
    if me is None:
        raise ImpossibleAction("not here")
    members = {format_operation_id(one): one for one in c.council.head.members}
    if len(members) == 1:
        raise ImpossibleAction("nobody else has a part in it")
    bill = c.say(
        who,
        "book.bill",
        {"day": c.day.isoformat(), "unit": "EUR", "paid": 6000, "by": me, "text": 0},
        texts=(prefix_with_markup("supper", how),),
    )
    for whom, part in split_bill(6000, format_operation_id(me), set(members)).items():
        if members[whom] != me:
            _entry(c, who, "EUR", ["member", me], ["member", members[whom]], part, bill)
    return bill


def help_(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """helped for an hour, and records it"""
    return _entry(c, who, "min", ["member", c.member(who)], ["member", on], 60)


def help_all(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """worked for everyone, and records it"""
    return _entry(c, who, "min", ["member", c.member(who)], ["ours", b""], 60)


def buy(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """bought something for everyone, to be paid from the common fund"""
    return _entry(c, who, "EUR", ["member", c.member(who)], ["ours", b""], 900)


def give_back(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """pays a member back from the common fund"""
    entry = c.council.book.entry(on)
    if entry is None or (movement := find_movement(entry.body)) is None or movement.member is None:
        raise ImpossibleAction("it is nothing that somebody bought")
    if not c.council.book.counts(on):
        if all(one.id != on for one in c.council.book.asked(Membership(c.member(who) or b""))):
            raise ImpossibleAction("somebody else has to say yes to it")
        yes(c, who, on, how)
    return _entry(c, who, "EUR", ["place", b"till"], ["member", movement.member], movement.amount, on)


def take_from(c: Commune, who: str, on: bytes, how: int) -> None:
    """cancels the payment from the common fund"""
    entry = c.council.book.entry(on)
    if entry is None or not c.council.book.counts(on):
        return no(c, who, on, how)
    # An entry that already counts is cancelled by an opposite entry, as on the page of the year's accounts.
    lines = sorted([kind, name, -amount] for kind, name, amount in entry.body.lines)
    c.say(who, "book.entry", {"day": c.day.isoformat(), "unit": entry.body.unit, "lines": lines, "on": on}, on)
    return None


def _find_entry_to_confirm(c: Commune, who: str, on: bytes) -> bytes:
    """Return the id of the accounting entry that someone is asked to confirm.

    on: the entry itself, or a bill to which it belongs.
    """
    asked = c.council.book.asked(Membership(c.member(who) or b""))
    return next((one.id for one in asked if one.body.on == on), on)


def yes(c: Commune, who: str, on: bytes, _: int) -> None:
    """confirms the entry"""
    entry = _find_entry_to_confirm(c, who, on)
    c.say(who, "book.sign", {"entries": [entry]}, entry)


def no(c: Commune, who: str, on: bytes, _: int) -> None:
    """disputes the entry"""
    entry = _find_entry_to_confirm(c, who, on)
    c.say(who, "book.sign", {"entries": [entry], "no": True}, entry)


def pay_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the bill"""
    bill = next(one for one in c.council.book.bills() if one.id == on)
    parts = [one.id for one in c.council.book.parts(bill)]
    c.say(who, "book.sign", {"entries": parts, "no": True}, *parts)


def keep_even(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """saves the suggested payments that settle all debts"""
    payments = list_settlement_payments(c.council, recordable=True)
    if not payments:
        raise ImpossibleAction("there are not several")
    gives = [
        [parse_operation_id(payment.who), parse_operation_id(payment.whom), payment.amount] for payment in payments
    ]
    return c.say(who, "book.even", {"day": c.day.isoformat(), "unit": payments[0].unit, "gives": gives})


def repay(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """pays back their debts"""
    debts = [one for one in list_debts(c.council) if one[0] == c.member(who)]
    if not debts:
        raise ImpossibleAction("they owe nothing")
    me, whom, unit, amount = debts[how % len(debts)]
    plan = next(
        (
            one.recorded_payments.id
            for one in group_debts_by_currency(c.council).values()
            if one.recorded_payments and one.owed.fixed.get((me, whom)) == amount
        ),
        b"",
    )
    return _entry(c, who, unit, ["member", me], ["member", whom], amount, plan)


def settle(c: Commune, name: str, who: bytes, whom: bytes, unit: str, amount: int) -> None:
    """Record that a debt was paid back, as the debtor or the creditor `name` does on the page.

    who: the debtor.
    whom: the creditor.
    unit: the currency or minutes.
    """
    _entry(c, name, unit, ["member", who], ["member", whom], amount)


class AccountsFeature(Feature):
    """The simulated accounts: members record, confirm and dispute entries, and settle debts."""

    of = (
        "folkmoot.features.accounts.entries_pending",
        "folkmoot.features.money.pending",
        "folkmoot.features.hours.pending",
        "folkmoot.features.till.pending",
    )
    usual = (
        "Ada pay; Ben yes 1; Cyd yes 1; Dov yes 1",
        "Ada pay; Ben yes 1; Cyd yes 1; Ben pay; Dov yes 4; Cyd keep_even; Dov repay; Cyd repay; Ada yes 8",
        "Ada office Ben; Cyd agree 1; Ben agree 1; Ada buy; Ben give_back 4; Ada yes 5",
    )

    back: ClassVar[Mapping[Deed, Deed]] = {pay: pay_back, help_: no, help_all: no, buy: no, give_back: take_from}
    settle: ClassVar[Mapping[str, Settle]] = {"EUR": settle}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        me = c.member(who)
        if me is None:
            return
        yield OfferedAction(pay, often=3)
        yield OfferedAction(help_all)
        yield OfferedAction(buy, often=2)
        if list_settlement_payments(c.council, recordable=True):
            yield OfferedAction(keep_even)
        if any(who_ == me for who_, *_ in list_debts(c.council)):
            yield OfferedAction(repay, often=3)
        for one in c.council.head.members:
            if one != me:
                yield OfferedAction(help_, one)
        bills = {one.id for one in c.council.book.bills()}
        for one in c.council.book.asked(me):
            on = one.body.on if one.body.on in bills else one.id
            yield OfferedAction(yes, on or b"", 3)
            yield OfferedAction(no, on or b"")
        if me in c.council.book.keepers():
            for one in c.council.book.entries():
                movement = find_movement(one.body)
                if movement is not None and movement.sort == "bought" and not self._is_refunded(c, one.id):
                    yield OfferedAction(give_back, one.id, 3)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for entry in c.council.book.waiting():
            if not c.council.book.list_responders(entry.id, no=True) and c.called(entry.author) in c.here():
                names = ", ".join(
                    c.called(line[1]) if line[0] == MEMBER_ACCOUNT else "all" for line in entry.body.lines
                )
                kind = "hours" if entry.body.unit == "min" else "money"
                yield ExpectedItem(
                    frozenset({entry.id}), f"{kind} of {c.called(entry.author)} that wait for a yes ({names})"
                )

    def waits(self, c: Commune, who: str) -> Iterator[ExpectedItem]:
        returned = frozenset[bytes]().union(*(debts.returned for debts in group_debts_by_currency(c.council).values()))
        for entry in c.council.book.asked(Membership(c.member(who) or b"")):
            if entry.author in c.council.head.members and entry.id not in returned:
                yield ExpectedItem(frozenset({entry.id}), f"whether what {c.called(entry.author)} wrote down was so")
        for entry in c.council.book.waiting():
            denied = c.council.book.list_responders(entry.id, no=True)
            if denied and entry.author == c.member(who) and entry.author not in denied:
                yield ExpectedItem(frozenset({entry.id}), "that somebody says that what they wrote down was not so")

    def _is_refunded(self, c: Commune, entry: bytes) -> bool:
        return any(one.body.on == entry for one in c.council.book.entries())
