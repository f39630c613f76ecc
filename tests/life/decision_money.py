"""Money under decisions in simulated communes. `money_laws.py` checks the sums."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from msgspec import to_builtins

from folkmoot.features.accounts.schemas import EntryDraft
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.till.decision_queries import list_decision_choices
from folkmoot.features.year.drafts_queries import draft_assignment, draft_request, list_loose_payments
from folkmoot.features.year.pledges_queries import list_pledges
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import parse_operation_id
from tests.life.account_entries import _entry
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction
from tests.life.treasurer import _TILL, _keeps, till_back

__all__ = ["DecisionMoneyFeature"]


def _sign_drafts(c: Commune, who: str, drafts: list[EntryDraft]) -> bytes:
    _keeps(c, who)
    ids = []
    for draft in drafts:
        on, lines = parse_operation_id(draft.on), [[kind, bytes.fromhex(name), n] for kind, name, n in draft.lines]
        body = to_builtins(draft) | {"on": on, "lines": lines}
        body |= ({"mark": bytes.fromhex(draft.mark)} if draft.mark else {}) | ({"text": 0} if draft.text else {})
        ids.append(c.say(who, "book.entry", body, on, texts=(draft.text,) if draft.text else ()))
    return ids[0]


def ask_once(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks each household once for what it promised"""
    for one in list_pledges(c.shelf, c.council, PeopleNames(c.shelf, c.council), "EUR"):
        return _sign_drafts(
            c, who, draft_request(c.shelf, c.council, one.ballot, c.day.isoformat(), 0, "EUR", one.need)
        )
    raise ImpossibleAction("nothing was promised")


def contribute(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """pays a contribution, half of it, or twice as much"""
    for one in list_open_contributions(c.shelf, c.council, PeopleNames(c.shelf, c.council), c.member(who)):
        amount, on = (one.due, (one.due + 1) // 2, 2 * one.due)[how % 3], parse_operation_id(one.on)
        return _entry(c, who, one.unit, ["home", one.household.encode()], _TILL, amount, on, heading="contributions")
    raise ImpossibleAction("nothing is due")


def settle_payment(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """counts an earlier payment as a contribution"""
    for one in list_loose_payments(c.shelf, c.council, PeopleNames(c.shelf, c.council)):
        due = one.contributions[0]
        return _sign_drafts(c, who, draft_assignment(c.shelf, c.council, one.entry, due.on, due.household))
    raise ImpossibleAction("no payment fits")


def _choose_decision(c: Commune, who: str) -> bytes:
    _keeps(c, who)
    for id, _ in list_decision_choices(c.shelf, c.council, PeopleNames(c.shelf, c.council)):
        return parse_operation_id(id)
    raise ImpossibleAction("nothing was decided")


def allocate(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """sets 5 euros aside for the garden under the latest decision"""
    return _entry(c, who, "EUR", ["ours", b"garden"], ["ours", b""], 500, _choose_decision(c, who))


def pay_as_decided(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """pays 4 euros under the latest decision"""
    return _entry(c, who, "EUR", _TILL, ["ours", b""], 400, _choose_decision(c, who))


class DecisionMoneyFeature(Feature):
    """The treasurer pays under decisions, and members pay what they promised."""

    usual = (
        "Ada ask_money; Ada vote 1; Ben vote 1; Cyd vote 1; Dov vote 1; Ada a_day - 2; Ada ask_once; Ben contribute - 1; Ada yes 8; Ada put_in; Ada settle_payment",
        "Ada propose; Ben agree 1; Cyd agree 1; Ada allocate; Ada buy_directly - 1; Ada pay_as_decided",
    )
    back: ClassVar[Mapping[Deed, Deed]] = dict.fromkeys((ask_once, contribute, allocate, pay_as_decided), till_back)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        names = PeopleNames(c.shelf, c.council)
        if list_open_contributions(c.shelf, c.council, names):
            yield OfferedAction(contribute)
        if c.member(who) in c.council.book.keepers():
            if list_pledges(c.shelf, c.council, names, "EUR"):
                yield OfferedAction(ask_once, often=5)
            if any(list_loose_payments(c.shelf, c.council, names)):
                yield OfferedAction(settle_payment, often=3)
            if c.council.head.adopted:
                yield from map(OfferedAction, (allocate, pay_as_decided))
