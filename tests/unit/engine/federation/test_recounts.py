"""A commune's teller asks for one tally at the closing time, even on a laptop that sleeps."""

from contextlib import asynccontextmanager, closing

import pytest
import trio
import trio.testing

from node.engine.councils.council_service import CouncilService
from node.engine.federation.recounts import Recounts
from node.engine.storage.store import Store
from tests.support.councils.real_charters import HOUR
from tests.support.federations.tallies import Tree, found_commune, found_federation

pytestmark = pytest.mark.trio

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}


class Laptop:
    """Mill's sole teller, which has the first three answers. Its time can jump while Trio's clock stands."""

    def __init__(self):
        top = found_federation("Valley")
        self.mill = found_commune("Mill", top, 12)
        self.tree = Tree(top)
        self.ballot = self.tree.ask(ROOFERS)
        self.now = self.tree.now
        self.service = None
        for place in range(3):
            self.mill.answer(place, self.ballot, [place])

    @asynccontextmanager
    async def run(self, folder):
        teller = self.mill.world.teller
        with closing(Store(folder / "node.db")) as store:
            self.service = CouncilService(store, lambda: self.now, teller.node, teller.key)
            self.service.submit_at_once([*self.tree.top.world.said, *self.mill.world.said])
            async with trio.open_nursery() as nursery:
                nursery.start_soon(Recounts(self.service, teller.seed, 30.0, self.service.faults).run)
                await self.wait(1)
                yield
                nursery.cancel_scope.cancel()
        assert not self.service.faults.counts

    async def wait(self, minutes):
        for _ in range(minutes):
            self.now += 60_000
            trio.lowlevel.current_clock().jump(60)
            await trio.testing.wait_all_tasks_blocked()

    def fetch_answer(self, place):
        self.mill.answer(place, self.ballot, [3])
        self.service.submit_at_once(self.mill.world.said)

    def list_tallies(self):
        """Sign the epoch that is due, and list how many answers each recorded tally has."""
        for id in self.service.councils[self.mill.id].dag.ids:
            self.mill.world.insert(self.service.find_envelope(self.mill.id, id))
        self.mill.world.epoch()
        self.service.submit_at_once(self.mill.world.said)
        return [entry["of"] for entry in self.mill.list_entries()]


@pytest.mark.parametrize("late", [0, 20 * HOUR])
async def test_a_teller_first_fetches_what_others_kept_for_it_and_then_counts_once(tmp_path, mock_clock, late):
    laptop = Laptop()
    async with laptop.run(tmp_path):
        laptop.now = laptop.tree.closing + late
        await laptop.wait(3)
        laptop.fetch_answer(3)
        await laptop.wait(4)
        assert laptop.list_tallies() == [4]
        laptop.fetch_answer(4)
        await laptop.wait(30)
        assert laptop.list_tallies() == [4]


async def test_no_lists_go_up_after_the_deadline(tmp_path, mock_clock):
    laptop = Laptop()
    async with laptop.run(tmp_path):
        laptop.now = laptop.tree.ballot.body.deadline
        await laptop.wait(30)
        assert laptop.list_tallies() == []
