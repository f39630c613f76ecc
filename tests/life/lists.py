"""Ready-made lists of simulated communes, such as the shopping list."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.lists.messages import LISTS
from folkmoot.features.lists.queries import ListedItem, list_items
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import Membership, parse_operation_id
from tests.life.commune import Commune
from tests.life.feature import Deed, Feature, OfferedAction, PlannedMember

__all__ = ["ListsFeature"]


def need(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """puts something on a list"""
    return c.say(who, "list.add", {"to": list(LISTS)[how % len(LISTS)], "title": 0}, texts=(f"Milk {how}",))


def tick_off(c: Commune, who: str, on: bytes, _: int) -> None:
    """takes an item that is on a list"""
    c.say(who, "list.mark", {"item": on, "state": "taken"}, on)


def put_back(c: Commune, who: str, on: bytes, _: int) -> None:
    """gives the item back, so that it is free again"""
    c.say(who, "list.mark", {"item": on, "state": "free"}, on)


def clear(c: Commune, who: str, on: bytes, _: int) -> None:
    """removes an item from the list"""
    c.say(who, "list.mark", {"item": on, "state": "gone"}, on)


class ListsFeature(Feature):
    """The simulated ready-made lists, such as the shopping list: members add, take, give back and remove items."""

    of = ("folkmoot.features.lists",)
    usual = ("Ada need; Ben tick_off 1; Cyd clear 1", "Ada need - 3; Ben tick_off 1; Ben put_back 1; Cyd tick_off 1")
    back: ClassVar[Mapping[Deed, Deed]] = {need: clear, tick_off: put_back}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(need)
        for _, item in self._list_shown_items(c, c.member(who)):
            if item.mark is not None:
                yield OfferedAction(
                    {"taken": tick_off, "free": put_back, "gone": clear}[item.mark], parse_operation_id(item.item)
                )

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for list_name, item in self._list_shown_items(c):
            if list_name in ("watering", "bringing") and item.who is not None:
                yield PlannedMember(parse_operation_id(item.who.membership or ""), "they promised something on a list")

    def shows(self, c: Commune) -> Iterator[str]:
        for list_name, item in self._list_shown_items(c):
            yield f"{list_name}: {item.title}{'' if item.who is None else f', {item.who.name} has it'}"

    def _list_shown_items(self, c: Commune, me: Membership | None = None) -> Iterator[tuple[str, ListedItem]]:
        reader = next(iter(c.council.head.members)) if me is None else me
        for list_name in LISTS:
            for item in list_items(c.shelf, c.council, PeopleNames(c.shelf, c.council), list_name, reader):
                yield list_name, item
