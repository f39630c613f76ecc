"""Tests of the words for motions about offices."""

from typing import cast

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.operations.kinds import Office
from tests.life.commune import MemoryService
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.harness.table_tests import for_each_row
from tests.support.nodes.council_on_node import ADA, BEN


@for_each_row(
    ("office", "holders", "asked", "does"),
    [
        ("treasurer", [BEN], "Give the role treasurer to Ben", "make Ben our treasurer"),
        ("treasurer", [ADA, BEN], "Give the role treasurer to Ada and Ben", "make Ada and Ben our treasurers"),
        ("treasurer", [], "Give the role treasurer to no one", "have no treasurer"),
        ("keys", [BEN], 'Give the role "keys" to Ben', "give the role 'keys' to Ben"),
        ("keys", [], 'Give the role "keys" to no one', "give the role 'keys' to no one"),
    ],
)
def test_a_motion_for_an_office_names_its_holders(office: str, holders: list[Person], asked: str, does: str) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    shelf, members = cast(CouncilService, MemoryService(world)), world.council.head.persons()
    names, effect = PeopleNames(shelf, world.council), Office(office, [members[one.key] for one in holders])
    assert word_effect(shelf, world.council, names, effect).title == asked
    assert describe_motion(shelf, world.council, names, effect) == does
