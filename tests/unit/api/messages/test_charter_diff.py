"""Tests of the words for motions about offices."""

from typing import cast

from node.api.messages.motions.motion_details import format_motion_question
from node.api.messages.motions.motions import describe_motion
from node.api.messages.people import PeopleNames
from node.councils.council_service import CouncilService
from node.i18n.languages import load_language
from protocol.council.operations.kinds import Office
from tests.life.commune import MemoryService
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.harness.table_tests import for_each_row
from tests.unit.api.queries.test_ballots import ADA, BEN


@for_each_row(
    ("office", "holders", "asked", "does"),
    [
        ("treasurer", [BEN], "Should Ben be our treasurer?", "make Ben our treasurer"),
        ("treasurer", [ADA, BEN], "Should Ada and Ben be our treasurers?", "make Ada and Ben our treasurers"),
        ("treasurer", [], "Should we have no treasurer any more?", "have no treasurer"),
        ("keys", [BEN], "Should Ben take on the role “keys”?", "give the role 'keys' to Ben"),
        ("keys", [], "Should no one have the role “keys” any more?", "give the role 'keys' to no one"),
    ],
)
def test_a_motion_for_an_office_is_worded_as_a_question(
    office: str, holders: list[Person], asked: str, does: str
) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    shelf, members = cast(CouncilService, MemoryService(world)), world.council.head.persons()
    names, effect = PeopleNames(shelf, world.council), Office(office, [members[one.key] for one in holders])
    assert format_motion_question(world.council, names, effect, load_language()) == asked
    assert describe_motion(shelf, world.council, names, effect) == does
