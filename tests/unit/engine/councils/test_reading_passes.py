"""What the holder of a delegate's key, and a stranger, can get from a node with reading passes."""

from itertools import permutations

import pytest
from msgspec.structs import replace

from folkmoot.engine.councils.pass_witness import PassWitness
from folkmoot.engine.councils.reading_passes import CONFIRMATION_MS, MAX_AHEAD_MS, ReadingPasses
from folkmoot.errors import Refused
from folkmoot.runtime.run import read_clock
from folkmoot.support.reading_pass import create_pass
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import OPERATION_DOMAIN, sign
from tests.network.councils import all_envelopes, keys_of, run_node_of, submit
from tests.support.federations.reading_passes import sign_pass, sign_with
from tests.support.federations.towers import DAY, build_tower

pytestmark = pytest.mark.trio

NODES = [bytes([number]) * 32 for number in range(6)]


class District:
    """The teller of the second tier, which is a witness for the third."""

    def __init__(self, node, tiers):
        self.node, self.service, self.tiers, self.now = node, node.service, tiers, node.service.clock()
        self.service.clock = lambda: self.now
        self.region, self.she = self.service.councils[tiers[2].id], tiers[0].people[0]
        self.witness = PassWitness(self.service, node.keys.host_seed)

    def sign(self, node, later=0, until=None):
        return sign_pass(self.tiers, 2, node, self.now + later, until)

    def show(self, *passes):
        return self.witness.answer(passes[0].node, passes)[0]

    def list_holders(self):
        return self.service.passes.list_holders(self.region)


@pytest.fixture
async def district(tmp_path):
    tiers = build_tower(3, start=read_clock() - DAY)
    async with run_node_of(tmp_path, tiers[1].world.teller) as node:
        await submit(node, [one for tier in tiers[1:] for one in all_envelopes(tier.world)])
        yield District(node, tiers)


async def test_stranger_makes_the_node_store_nothing(district):
    she, id, now = district.she, district.region.id, district.now
    for seed in (she.seed, she.device_seed(), she.device_seed(5), she.node_seed):
        assert district.show(sign_with(seed, id, she.node, now)) == "closed"
    assert district.show(district.sign(she.node, MAX_AHEAD_MS + 1)) == "closed"
    assert district.witness.answer(NODES[0], [district.sign(she.node)]) == ("closed", [])
    for forged in (
        replace(sign_with(she.device_seed(6), bytes(32), she.node, now), council=id),
        create_pass(id, she.device(6), she.node, now, now, lambda _, m: sign(she.device_seed(6), OPERATION_DOMAIN, m)),
    ):
        with pytest.raises(Malformed):
            district.show(forged)
        with pytest.raises(Refused):
            district.service.own_passes.add(replace(forged, node=district.service.node))
    assert district.node.store.load_fact("reading passes") is None


async def test_stolen_key_cannot_name_a_node_outside_the_communes(district):
    outsider = sign_with(keys_of(district.tiers[2].world.teller).host_seed, district.region.id, NODES[0], district.now)
    assert district.show(district.sign(NODES[0]), outsider) == "wait"
    assert not district.list_holders()


async def test_only_the_four_nodes_named_last_count_in_any_order(district):
    signed = [district.sign(node, later) for later, node in enumerate(NODES[:5])] + [district.sign(NODES[2], 9, 0)]
    for order in list(permutations(signed))[::37]:
        passes = ReadingPasses(district.node.store, lambda: district.now)
        for one in (*order, *order):
            passes.add(district.region, [one])
        assert {node for node, _ in passes.list_named(district.region)} == {NODES[1], NODES[3], NODES[4]}
        assert len(passes.list_passes(district.region)) == 4


async def test_withdrawn_pass_does_not_return_after_a_restart(district):
    first = district.sign(district.she.node)
    for shown, holders in ((first, {first.node}), (district.sign(first.node, until=0), set())):
        district.show(shown)
        restarted = ReadingPasses(district.node.store, lambda: district.now)
        restarted.load()
        restarted.add(district.region, [first])
        assert restarted.list_holders(district.region) == holders


async def test_reading_ends_with_the_confirmation_and_with_the_term(district):
    signed = district.sign(district.she.node)
    assert district.show(signed) == "ok"
    assert district.service.may_read(district.region, signed.node)
    district.now += CONFIRMATION_MS + 1
    assert not district.service.may_read(district.region, signed.node)
    assert not district.list_holders()
    district.now = district.tiers[1].world.council.head.mandates[district.region.id].until
    assert district.show(signed) == "ok"
    district.now += 1
    assert district.now + DAY < signed.until
    assert (district.show(signed), district.list_holders()) == ("closed", set())


async def test_witness_confirms_and_retracts_after_its_fast_clock_was_corrected(district):
    first, second = district.sign(district.she.node), district.sign(district.tiers[0].people[1].node)
    district.now += 30 * DAY
    assert district.show(first) == "ok"
    district.now -= 30 * DAY
    assert (district.show(second), district.show(first)) == ("ok", "ok")
    assert all(one.issued < district.now + DAY for one in district.service.passes.list_passes(district.region))
    district.show(district.sign(first.node, 1, 0))
    assert district.witness.retract(district.region)


async def test_delegate_signs_again_after_her_fast_clock_was_corrected(tmp_path):
    tiers = build_tower(3, start=(now := read_clock()) - DAY)
    async with run_node_of(tmp_path, tiers[0].people[0]) as laptop:
        await submit(laptop, [one for tier in tiers[:2] for one in all_envelopes(tier.world)])
        service = laptop.service
        for time in (now + 30 * DAY, now):
            service.clock = lambda time=time: time
            (row,) = list_readings(service, None)
            assert (row.state, row.issued) == ("needed", time)
            service.own_passes.add(sign_pass(tiers, 2, service.node, row.issued, row.until))


async def test_borrowed_log_is_only_sent_to_listed_nodes_that_accepted_the_pass(district, tmp_path):
    region = district.region
    listed = district.service.node
    async with run_node_of(tmp_path, district.she) as laptop:
        service = laptop.service
        await submit(laptop, [one for tier in district.tiers[:2] for one in all_envelopes(tier.world)])
        service.own_passes.add(district.sign(service.node))
        await service.submit(all_envelopes(district.tiers[2].world), listed)
        assert service.may_read(service.councils[region.id], service.node)
        for verdict, partners in (("ok", {listed}), ("closed", set())):
            service.own_passes.answers[region.id] = {listed: verdict, NODES[0]: "ok"}
            assert service.list_partners(region) == partners
