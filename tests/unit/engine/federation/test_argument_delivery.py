"""Tests: tellers carry arguments, and their erasure, up two tiers. Each tier has a database of its own."""

import json
from contextlib import ExitStack, closing

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signed_again import SIGNED_AGAIN_FACT
from folkmoot.engine.councils.storage_quota import StorageQuota
from folkmoot.engine.federation.argument_delivery import ArgumentCarrier
from folkmoot.engine.storage.store import Store
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.views.queries.discussion.discussions import find_discussion, list_contributions
from folkmoot.web.log_copies import _list_erasures
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import submit_application
from tests.support.federations.passed_arguments import argue, discuss, erase_text, repeat

pytestmark = pytest.mark.trio


class Tiers:
    """A commune in a valley in a region. Each teller has its own council's log and its parent's."""

    def __init__(self, folder, stack):
        self.folder, self.mill = folder, found_commune("mill")
        self.valley = found_federation(self.mill)
        self.region = found_federation(self.valley, name="The region")
        self.worlds = [one.world for one in (self.mill, self.valley, self.region)]
        self.now = max(world.clock for world in self.worlds)
        self.services = [
            stack.enter_context(
                closing(CouncilService(Store(folder / f"{n}.db"), lambda: self.now, one.teller.node, one.teller.key))
            )
            for n, one in enumerate(self.worlds)
        ]
        self.proposal, version = self.region.adopt()
        ballot = self.region.ask(version)
        relay = self.valley.ask(version, effect={"kind": "instruct", "parent": self.region.id, "ballot": ballot})
        self.relayed = {"council": self.valley.id, "on": relay}
        self.local = {"council": self.valley.id, "on": self.valley.world.proposal(self.valley.people[0])}

    async def carry(self):
        """Run each teller's task in turn, from below, and copy what it wrote into the worlds."""
        for n, service in enumerate(self.services):
            worlds, teller, faults = self.worlds[n : n + 2], self.worlds[n].teller, FaultCounter()
            await service.submit([wire(one) for world in worlds for one in world.said])
            task = ArgumentCarrier(service, seed("node", teller.name), teller.seed, lambda *_: "Mill", 0.0, faults)
            async with trio.open_nursery() as nursery:
                nursery.start_soon(task.run)
                await trio.testing.wait_all_tasks_blocked()
                nursery.cancel_scope.cancel()
            assert not faults.latest
            above = worlds[-1].council
            for id in service.councils[above.id].dag.ids:
                if id not in above:
                    worlds[-1].insert(service.find_envelope(above.id, id))

    def read(self, tier):
        """Return the attachments of all passes that a tier's teller has stored in its own council."""
        service, id = self.services[tier], self.worlds[tier].council.id
        envelopes = [service.find_envelope(id, one) for one in service.councils[id].passes.operations]
        return [content.data.decode() for one in envelopes for content in one.contents if content]

    def list_holders(self, words):
        """Return the tiers whose teller has these bytes in any file."""
        return sorted({int(file.name[0]) for file in self.folder.glob("*.db*") if words in file.read_bytes()})


@pytest.fixture
def tiers(tmp_path):
    with ExitStack() as stack:
        yield Tiers(tmp_path, stack)


@pytest.mark.slow
@pytest.mark.parametrize("by_motion", [False, True])
async def test_only_ticked_words_travel_and_erased_ones_are_on_no_node(tiers, by_motion):
    mill, (ada, ben, _) = tiers.mill.world, tiers.mill.people
    private = discuss(mill, ben, tiers.relayed, "Between us")
    comment, passed = argue(mill, ada, tiers.relayed, "The weir is low")
    mill.say(ada, "talk.edit", {"on": comment, "text": 0}, (comment,), texts=("Edited words",))
    mill.say(ben, "talk.hide", {"on": comment, "hidden": True, "reason": 0}, (comment,), texts=("Rude",))
    assert set(list_contributions(mill.council, find_discussion(mill.council, comment))) == {private, comment}
    for _ in range(2):
        await tiers.carry()
        assert (tiers.read(1), tiers.read(2)) == (["The weir is low"], ["The weir is low", "Mill"])
    assert len(tiers.region.world.council.passes.about(tiers.region.id, tiers.proposal)) == 1
    assert tiers.list_holders(b"Between us") == tiers.list_holders(b"Edited words") == [0]
    assert tiers.list_holders(b"The weir is low") == [0, 1, 2]
    assert _list_erasures(mill.council) == []
    if by_motion:
        tiers.mill.decide({"kind": "erase", "operation": comment, "attachment": 0}, comment)
    else:
        erase_text(mill, ada, comment)
    await tiers.carry()
    assert tiers.list_holders(b"The weir is low") == []
    assert (passed, 0) in [one[:2] for one in _list_erasures(mill.council)], "phones delete it too"
    assert len(_list_erasures(tiers.region.world.council)) == 2


async def test_argument_is_replaced_at_most_hourly_and_goes_no_higher_than_its_subject(tiers):
    for words in ("First", "Second", "Third"):
        argue(tiers.mill.world, tiers.mill.people[0], tiers.local, words)
        await tiers.carry()
        assert tiers.read(1) == ["First"]
    tiers.now += 3_600_000
    await tiers.carry()
    assert (tiers.read(1), tiers.read(2)) == (["Third"], [])


async def test_long_arguments_and_invented_subjects_stay_at_home(tiers):
    mill, (ada, ben, _) = tiers.mill.world, tiers.mill.people
    argue(mill, ada, tiers.local, "w" * 2001)
    argue(mill, ben, tiers.local, "é" * 2000)
    for council in (tiers.valley.id, tiers.region.id, seed("elsewhere")):
        argue(mill, ada, {"council": council, "on": seed("nothing")}, "Invented")
    await tiers.carry()
    assert tiers.read(1) == ["é" * 2000]
    council = tiers.valley.world.council
    (row,) = (council.dag.rows[id] for id in council.passes.operations)
    quota = StorageQuota(council, lambda: [(row, 4000)], lambda: 4000)
    assert (
        quota.get_free_bytes(row)
        == quota._get_owner_free_bytes(tiers.valley.seats[0])
        == council.charter.limits.storage - 4000
    )


@pytest.mark.parametrize("case", ["leaving", "joined again", "pass lost", "signed again"])
async def test_erasure_reaches_the_copy_wherever_the_commune_still_has_a_seat(tiers, case):
    mill = tiers.mill.world
    valley = tiers.valley
    ada = tiers.mill.people[0]
    comment = discuss(mill, ada, tiers.local, "The weir is low")
    source = seed("lost comment") if case == "signed again" else comment
    repeat(
        valley.world, mill.teller.name, {**tiers.local, "source": source, "seat": valley.seats[0]}, "The weir is low"
    )
    if case == "signed again":
        replaced = {source.hex(): seed("lost too").hex(), seed("lost too").hex(): comment.hex()}
        tiers.services[0].save_fact(SIGNED_AGAIN_FACT + tiers.mill.id.hex(), json.dumps(replaced).encode())
    elif case != "pass lost":
        mill.say(
            ada, "talk.pass", {**tiers.local, "source": comment, "text": 0}, (comment,), texts=("The weir is low",)
        )
        tiers.mill.enact({"kind": "part", "parent": valley.id})
    if case == "joined again":
        valley.bring(0)
        tiers.mill.enact({"kind": "join", "parent": valley.id})
        application = submit_application(valley.world, valley.world.founder, mill)
        valley.decide({"kind": "seat", "application": application}, application)
    await tiers.carry()
    assert "The weir is low" in tiers.read(1)
    erase_text(mill, ada, comment)
    await tiers.carry()
    assert tiers.list_holders(b"The weir is low") == []
