"""Tests of the sentences that describe changes to a charter, one for each rule, including invalid changes."""

from copy import deepcopy
from typing import Any, cast

from node.api.messages.motions.motion_details import format_motion_question
from node.api.messages.motions.motions import describe_motion
from node.api.messages.motions.rule_changes import describe_rule_changes, format_share
from node.api.messages.people import PeopleNames
from node.councils.council_service import CouncilService
from node.i18n.languages import load_language
from protocol.council.operations.kinds import Office
from tests.life.commune import MemoryService
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.harness.table_tests import for_each_row
from tests.unit.api.queries.test_ballots import ADA, BEN

OLD = small_charter().data()
DURATIONS = "; ".join(f"{name}: {'–' if value is None else value}" for name, value in OLD["durations"].items())


def describe_change(path: str, value: Any) -> list[str]:
    new = deepcopy(OLD)
    *parents, last = path.split(".")
    part = new
    for name in parents:
        part = part[name]
    part[last] = value
    return describe_rule_changes(OLD, new, 24, load_language())


@for_each_row(
    ("path", "value", "told"),
    [
        ("thresholds.adoption", ["at_least", 2, 3], "Needed to approve a proposal: two thirds of us (currently 16). Before: more than half of us (currently 13)."),
        ("ballots.quorum", ["at_least", 2, 5], "Turnout needed for a vote to count: 2 in 5 of us (currently 10). Before: half of us (currently 12)."),
        ("durations.notice", 43_200, "Votes stay open for at least 0.5 days. Before: 1 day."),
        ("ballots.supporters", 3, "People needed to ask for a vote: 3. Before: 1."),
        ("limits.devices", 2, "Another rule changes too: limits.devices. New: 2. Before: 8."),
        ("thresholds.adoption", ["at_least", 1, 0], "Another rule changes too: thresholds.adoption. New: at_least, 1, 0. Before: more_than, 1, 2."),
        ("thresholds.adoption", "all", "Another rule changes too: thresholds.adoption. New: all. Before: more_than, 1, 2."),
        ("durations", None, f"Another rule changes too: durations. New: –. Before: {DURATIONS}."),
    ],
)  # fmt: skip
def test_each_changed_rule_is_described_in_one_sentence(path: str, value: Any, told: str) -> None:
    assert describe_change(path, value) == [told]


def test_equal_charters_have_no_changes() -> None:
    """For two equal charters, no change is listed."""
    assert describe_rule_changes(OLD, OLD, 24, load_language()) == []
    assert format_share(["at_least", 1, 12], 12, load_language()) == "any one of us (with up to 12 members)"
    assert format_share(["at_least", 1, 12], 13, load_language()) == "1 in 12 of us (currently 2)"
    assert format_share(["more_than", 1, 5], 10, load_language()) == "more than 1 in 5 of us (currently 3)"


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
