"""Sign-up lists in simulated communes: someone offers two places, and the others sign up, wait and give up."""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import ClassVar

from folkmoot.features.signup.offer import LoadedSignupList
from folkmoot.features.signup.queries import list_coming_offers
from folkmoot_protocol.council.operations.signup import SignupOffer
from tests.life.commune import Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, PlannedMember

__all__ = ["SignupFeature"]


def offer_places(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """offers places for next week"""
    body = {"title": 0, "day": (c.day + timedelta(days=7)).isoformat(), "places": [2]}
    more = {"places": [1, 2], "names": 1} if how % 2 else {}
    return c.say(who, "signup.offer", body | more, texts=(prefix_with_markup("The lake", how), "Morning\nEvening"))


def sign_up(c: Commune, who: str, on: bytes, how: int) -> None:
    """signs up, or confirms what the page says about the sign-up"""
    offer = _get_offer(c, on)
    number = how % len(offer.slots)
    slot, own = offer.slots[number], [one.status for one in offer.list_signups(c.member(who)) if one.slot == number]
    if not own and offer.state != "open":
        raise ImpossibleAction("the list is not open")
    status = own[0] if own else "place" if len(slot.placed) < slot.places else "wait"
    c.say(who, "signup.answer", {"on": on, "slot": number, "says": status if status in ("place", "wait") else "no"}, on)


def give_up_place(c: Commune, who: str, on: bytes, how: int) -> None:
    """does not want a place"""
    c.say(who, "signup.answer", {"on": on, "slot": how % len(_get_offer(c, on).slots), "says": "no"}, on)


def change_places(c: Commune, who: str, on: bytes, how: int) -> None:
    """changes the number of places"""
    c.say(who, "signup.change", {"on": on, "places": [1 + how % 3] * len(_get_offer(c, on).slots)}, on)


def close_signups(c: Commune, who: str, on: bytes, _: int) -> None:
    """closes the sign-up list"""
    if _get_offer(c, on).state != "open":
        raise ImpossibleAction("it is not open")
    c.say(who, "signup.change", {"on": on, "state": "closed"}, on)


def reopen_signups(c: Commune, who: str, on: bytes, _: int) -> None:
    """opens the sign-up list again"""
    c.say(who, "signup.change", {"on": on, "state": "open"}, on)


def cancel_places(c: Commune, who: str, on: bytes, _: int) -> None:
    """cancels the offer"""
    c.say(who, "signup.change", {"on": on, "state": "cancelled"}, on)


class SignupFeature(Feature):
    """The simulated sign-up lists."""

    of = ("folkmoot.features.signup.pending",)
    usual = (
        "Ada offer_places; Ben sign_up 1; Cyd sign_up 1; Dov sign_up 1; Ben give_up_place 1; Dov sign_up 1",
        "Ada offer_places - 1; Ben sign_up 1 1; Cyd sign_up 1 1; Ada change_places 1; Ada close_signups 1; Ada cancel_places 1",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {offer_places: cancel_places, close_signups: reopen_signups}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(offer_places)
        for offer in _list_offers(c):
            id = offer.source.id
            yield OfferedAction(sign_up, id, 4)
            yield OfferedAction(give_up_place, id)
            if offer.source.by == c.member(who) and offer.state != "cancelled":
                toggle = close_signups if offer.state == "open" else reopen_signups
                yield from (OfferedAction(change, id) for change in (change_places, toggle, cancel_places))

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for id, posting in c.council.signups.operations.items():
            if isinstance(posting.body, SignupOffer) and posting.body.day >= c.day.isoformat():
                yield ExpectedItem(frozenset({id}), f"a sign-up list of {c.called(posting.author)}")

    def waits(self, c: Commune, who: str) -> Iterator[ExpectedItem]:
        for offer in _list_offers(c):
            if offer.source.by != c.member(who) and any(one.is_news for one in offer.list_signups(c.member(who))):
                yield ExpectedItem(frozenset({offer.source.id}), "a sign-up that has changed")

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for offer in _list_offers(c):
            for one in offer.list_signups():
                yield PlannedMember(one.entrant.member, f"they are on a sign-up list ({one.status} {one.position})")

    def shows(self, c: Commune) -> Iterator[str]:
        for offer in _list_offers(c):
            if offer.state != "cancelled":
                yield f"{offer.title}: {offer.state}, {offer.free} free"


def _list_offers(c: Commune) -> list[LoadedSignupList]:
    return list_coming_offers(c.shelf, c.council, c.day)


def _get_offer(c: Commune, id: bytes) -> LoadedSignupList:
    offer = next((one for one in _list_offers(c) if one.source.id == id), None)
    if offer is None:
        raise ImpossibleAction("it is over")
    return offer
