"""Tests: when a node looks for the federations to which its own councils belong."""

from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.parent_councils import ParentFollower
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.storage.store import Store
from folkmoot.testing import node_at, settled
from tests.network.councils import GUARD, keys_of
from tests.support.councils.small_councils import World, attachment, seed, wire
from tests.support.federations.federations import (
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)

pytestmark = pytest.mark.trio


async def test_a_parent_council_is_followed_again_by_the_known_address(tmp_path: Path) -> None:
    """The members write the federation's address in a comment, and then decide to join it again."""
    parent, (child, people) = found_parent(), found_test_commune("mill")
    seat_id = seat_council(parent, child, people)
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    deliver_epochs(
        parent, seed("node", "mill 0"), seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1)
    )
    parent.epoch()
    service = CouncilService(Store(tmp_path / "ada.db"), lambda: child.clock, people[0].node)
    submitted = 0

    async def submit_log(world: World, begin: int = 0) -> int:
        await service.submit([wire(envelope) for envelope in world.said[begin:]])
        await trio.testing.wait_all_tasks_blocked()
        return len(world.said)

    await submit_log(parent)
    assert not service.get_council(parent.council.id).entitled(people[0].node)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(ParentFollower(service).run)
        submitted = await submit_log(child)
        parent_address = CouncilAddress(parent.council.id, "The valley", ((seed("elsewhere"), ()),)).text()
        body = {"on": child.council.id, "text": 0}
        child.say(people[0], "comment.write", body, (child.council.id,), texts=(parent_address,))
        submitted = await submit_log(child, submitted)
        assert not service.list_councils_to_fetch()
        decide(child, people, {"kind": "join", "parent": parent.council.id})
        await submit_log(child, submitted)
        nursery.cancel_scope.cancel()
    assert service.list_councils_to_fetch().keys() == {parent.council.id}


async def test_parent_address_is_found_in_a_long_text_that_arrives_after_its_comment(tmp_path: Path) -> None:
    child, people = found_test_commune("mill")
    above = seed("valley")
    decide(child, people, {"kind": "join", "parent": above})
    text = f"{'We talked about it for long. ' * 3000}{CouncilAddress(above, 'The valley', ((seed('elsewhere'), ()),)).text()}"
    body = {"on": child.council.id, "text": 0}
    comment = child.say(people[0], "comment.write", body, (child.council.id,), texts=(text,))
    async with node_at(tmp_path, keys=keys_of(people[0])) as node:
        await node.service.submit([wire(envelope) for envelope in child.said])
        await trio.testing.wait_all_tasks_blocked()
        assert not node.service.list_councils_to_fetch()
        assert await node.service.add_attachment(child.council.id, comment, 0, attachment(text)) is None
        with trio.fail_after(GUARD):
            await settled(node, lambda: above in node.service.list_councils_to_fetch())
