"""Tests of the order behind `last` and the lists of proposals, when a clock is wrong."""

from folkmoot.views.queries.discussion.proposals import list_open_proposals
from folkmoot.views.queries.latest_first import sort_latest_first
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.small_councils import World


def propose(world: World, day: int, *deps: bytes) -> bytes:
    """Open a proposal that is dated `day` days after 2026 began. It builds on `deps`, by default on everything."""
    world.clock = 1_767_225_600_000 + day * DAY_MS
    return world.say(world.founder, "proposal.open", {"title": 0, "text": 1}, texts=("A", "B"), deps=deps or None)


def test_a_proposal_from_a_wrong_clock_keeps_its_place_in_the_log() -> None:
    for wrong_day in (400, -400):
        world = World()
        ids = [propose(world, day) for day in (1, 2, wrong_day)]
        assert sort_latest_first(world.council, ids) == ids[::-1]
        ids.append(propose(world, 3))
        assert sort_latest_first(world.council, ids)[0] == ids[-1]
        if wrong_day > 0:
            assert [one.id for one in list_open_proposals(world.council)] == ids[::-1]


def test_dates_decide_between_proposals_whose_authors_had_not_heard_of_each_other() -> None:
    world = World()
    first, second, third = (propose(world, day) for day in (1, 2, 3))
    offline = propose(world, 4, first)
    assert sort_latest_first(world.council, [first, second, third, offline]) == [offline, third, second, first]
    assert sort_latest_first(world.council, []) == []
