"""Tests that clients can ask the API for only the new part of a list, and rebuild the whole list from it."""

import pytest

from folkmoot.views.queries.ballots.ballots import list_ballots
from folkmoot.views.queries.councils import list_epochs
from folkmoot.views.queries.discussion.proposals import list_proposals
from folkmoot_protocol.ids import format_operation_id
from tests.support.nodes.council_on_node import ADA, BEN, HOUR, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall

__all__ = ["hall"]

pytestmark = pytest.mark.trio


async def test_only_new_items_are_returned_to_a_client_with_the_rest(hall: CouncilOnNode) -> None:
    world, service = hall.world, hall.service
    bins, bench = world.proposal(ADA, "Bins", "By the door."), world.proposal(BEN, "Bench", "In the sun.")
    await hall.settle()
    council, then = hall.council, world.clock
    before, known = list_proposals(service, council), list_epochs(service, council)
    assert [one.proposal for one in list_proposals(service, council, most=1)] == [before[0].proposal]
    assert list_proposals(service, council, since=then + 1) == []
    world.clock += HOUR
    body = {"proposal": bins, "replaces": bins, "text": 0}
    world.say(BEN, "proposal.amend", body, (bins,), texts=("Behind the house.",))
    hut = world.proposal(ADA, "Hut", "For the tools.")
    await hall.settle()
    new = list_proposals(service, council, since=then + 1)
    assert {one.proposal for one in new} == {format_operation_id(bins), format_operation_id(hut)}, (
        "what changed, and what came"
    )
    changed = {one.proposal: one for one in [*before, *new]}
    assert sorted(changed.values(), key=lambda one: one.proposal) == sorted(
        list_proposals(service, council), key=lambda one: one.proposal
    )
    assert format_operation_id(bench) in changed
    all_epochs = list_epochs(service, council)
    assert [*known, *list_epochs(service, council, known[-1].number)] == all_epochs
    assert list_epochs(service, council, all_epochs[-1].number) == []


async def test_running_ballots_are_listed_whatever_since_is(hall: CouncilOnNode) -> None:
    first = await hall.open()
    assert [one.ballot for one in list_ballots(hall.service, hall.council, since=1 << 60)] == [
        format_operation_id(first)
    ]
