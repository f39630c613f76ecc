"""What it costs to list the items that wait for a member."""

from contextlib import closing

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.views.pending.inbox import list_inbox_items
from tests.support.councils.large_votes import LargeVote
from tests.support.councils.small_councils import Person, World
from tests.support.harness.step_counter import count_instructions


@pytest.mark.slow
def test_another_council_on_the_node_adds_little_work_after_a_vote(tmp_path):
    vote = LargeVote(40, 10)
    world = vote.world
    with closing(Store(tmp_path / "log.db")) as store:
        service = CouncilService(store, lambda: world.clock, world.teller.node)

        def count_work():
            for _ in range(2):  # The first time fills the lasting caches.
                vote.cast_next()
                service.submit_at_once(world.said)
                council = service.councils[world.council.id]
                with count_instructions() as counter:
                    list_inbox_items(service, council, next(iter(council.head.members)), 0, each=True)
            return counter.steps

        alone = count_work()
        service.submit_at_once(World(Person("Stranger")).said)
        assert len(service.councils) == 2
        assert count_work() < 1.2 * alone
