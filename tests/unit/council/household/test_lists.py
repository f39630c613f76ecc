"""Tests of lists to which all members add, such as a shopping list: who has taken an item, and what is removed.

They also check what programs without lists do.
"""

import pytest

from folkmoot_protocol.council.household.lists import ListItem
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.lists import LIST_KINDS
from tests.attacks.councils import copy_council, found_with_members, membership
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd")[0]


def add_item(world: World, who: Person = ADA, title: str = "Milk") -> bytes:
    return world.say(who, "list.add", {"to": "shopping", "title": 0}, texts=(title,))


def mark_item(world: World, who: Person, item: bytes, state: str, deps: tuple[bytes, ...] | None = None) -> bytes:
    return world.say(who, "list.mark", {"item": item, "state": state}, (item,), deps=deps)


def get_item(world: World) -> ListItem:
    (found,) = world.council.lists.all()
    return found


def test_an_item_belongs_to_the_first_who_takes_it_until_it_is_free(world: World) -> None:
    item = add_item(world)
    assert (get_item(world).by, get_item(world).who, get_item(world).is_gone) == (membership(world, ADA), None, False)
    before = tuple(world.council.heads())
    both = [mark_item(world, who, item, "taken", before) for who in (BEN, CYD)]
    first = (BEN, CYD)[both.index(min(both))]
    assert get_item(world).who == membership(world, first)
    mark_item(world, ADA, item, "free")
    assert (get_item(world).who, get_item(world).since) == (None, None)
    mark_item(world, ADA, item, "taken")
    assert get_item(world).who == membership(world, ADA)


def test_a_removed_item_returns_once_someone_marks_it_free(world: World) -> None:
    item = add_item(world)
    mark_item(world, BEN, item, "taken")
    mark_item(world, CYD, item, "gone")
    assert (get_item(world).who, get_item(world).is_gone) == (membership(world, BEN), True)
    mark_item(world, BEN, item, "free")
    assert (get_item(world).who, get_item(world).is_gone) == (None, False)


def test_only_items_among_the_deps_can_be_marked(world: World) -> None:
    item = add_item(world)
    other = mark_item(world, BEN, item, "taken")
    unrelated = add_item(world, title="Bread")
    without = world.say(CYD, "list.mark", {"item": unrelated, "state": "gone"}, deps=(other,))
    for wrong in (mark_item(world, CYD, other, "gone"), without):
        assert world.council.without_effect[wrong].rule == "list-item"
    assert not any(one.is_gone for one in world.council.lists.all())


def test_a_program_without_lists_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    mark_item(world, BEN, add_item(world), "taken")
    for kind in LIST_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.lists.operations) == (list(world.council.items), {})
