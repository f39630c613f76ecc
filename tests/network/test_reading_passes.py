"""A delegate's node reads the tiers above with a pass, on real nodes that only know their neighbours' addresses."""

from contextlib import AsyncExitStack, asynccontextmanager
from itertools import pairwise

import pytest
import trio
from msgspec.structs import replace

from folkmoot.engine.p2p.above import ask_teller
from folkmoot.engine.p2p.pass_exchange import PASS_PROTOCOL
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL
from folkmoot.runtime.run import read_clock
from folkmoot.support.reading_pass import MAX_FRAME_BYTES, encode_frame, parse_frame
from folkmoot.testing import settled
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import wire
from tests.support.federations.reading_passes import list_states, read_upwards, sign_pass
from tests.support.federations.towers import DAY, build_tower
from tests.vectors.council_histories import open_ballot

from .councils import GUARD, all_envelopes, connect_pairs, council_at, run_node_of, submit, write_operation
from .federations import decide

pytestmark = pytest.mark.trio


@asynccontextmanager
async def run_tellers(folder, tiers):
    with trio.fail_after(GUARD):
        async with AsyncExitStack() as stack:
            nodes = []
            for tier in tiers:
                nodes.append(await stack.enter_async_context(run_node_of(folder, tier.world.teller)))
                await submit(nodes[-1], all_envelopes(tier.world))
            await connect_pairs(*pairwise(nodes))
            for node, above in zip(nodes, tiers[1:], strict=False):
                await settled(node, lambda n=node, t=above: len(n.service.councils.get(t.id, ())) >= len(t.world.said))
            yield nodes


@asynccontextmanager
async def run_laptop(folder, home, place, *peers):
    async with run_node_of(folder, home.people[place]) as laptop:
        await submit(laptop, all_envelopes(home.world))
        await connect_pairs(*((laptop, peer) for peer in peers))
        yield laptop


async def show(node, teller, *passes):
    async with await node.host.open(teller.host.peer, PASS_PROTOCOL) as stream:
        await stream.send(encode_frame("show", passes))
        return parse_frame(await stream.receive(MAX_FRAME_BYTES))[0]


async def sync(node, source, tier):
    """Sync now, or after a sync that the node has begun by itself, and return the report."""
    while (report := await node.syncer.sync_now(source.host.peer, tier.id)).refused and report.refused.rule == "later":
        await trio.lowlevel.checkpoint()
    return report


async def wait_for_end_of_access(laptop, teller, tier):
    await settled(teller, lambda: not teller.service.may_read(council_at(teller, tier.id), laptop.host.peer))


async def wait_until_shut_out(laptop, teller, tier):
    await wait_for_end_of_access(laptop, teller, tier)
    comment = await write_comment(teller, tier)
    assert (await sync(laptop, teller, tier)).refused == CLOSED_REFUSAL
    assert comment not in council_at(laptop, tier.id)


async def write_comment(node, tier):
    body = {"on": tier.id, "text": 0}
    return await write_operation(node, tier.people[0], tier.id, "comment.write", body, (tier.id,), texts=("Quiet.",))


@pytest.mark.slow
async def test_delegate_alone_reads_and_votes_at_the_top_until_she_is_recalled_at_home(tmp_path):
    tiers = build_tower(5, start=read_clock() - DAY, closed=("Union",))
    home, top, delegate = tiers[0], tiers[-1], tiers[0].people[0]
    ballot = open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}, deadline=top.world.clock + 9 * DAY)
    async with run_tellers(tmp_path, tiers) as (hall, district, region, _, teller):
        # She reaches the tellers of District and Province only through relays.
        async with run_laptop(tmp_path, home, 0, hall, region) as laptop:
            await read_upwards(laptop, tiers)
        comment = await write_comment(teller, top)
        async with run_laptop(tmp_path, home, 0) as laptop:
            await settled(laptop, lambda: comment in council_at(laptop, top.id))
            heads = laptop.service.get_heads(top.id, (ballot,))
            body = {"ballot": ballot, "revision": 0, "choice": "no"}
            cast = Draft(top.id, delegate.device(8), heads.depth, heads.deps, top.world.clock, "ballot.cast", body)
            await submit(laptop, [wire(cast.signed(delegate.device_seed(8)))])
            await settled(teller, lambda: bool(council_at(teller, top.id).ballot_box.ballots[ballot].casts))
            await connect_pairs((laptop, teller))
            await settled(teller, lambda: teller.service.may_read(council_at(teller, top.id), delegate.node))
            await decide(hall, home, {"kind": "recall", "parent": tiers[1].id, "person": delegate.key})
            await wait_until_shut_out(laptop, teller, top)
            await settled(laptop, lambda: not laptop.service.may_read(council_at(laptop, top.id), delegate.node))
            assert all(top.id not in one.service.councils for one in (hall, district, region))


@pytest.mark.slow
async def test_stolen_laptop_stops_reading_once_it_is_revoked_at_home(tmp_path):
    home, *_, top = tiers = build_tower(4, start=read_clock() - DAY, closed=("District", "Region"))
    delegate = home.people[0]
    async with run_tellers(tmp_path, tiers) as tellers, run_laptop(tmp_path, home, 0, *tellers) as laptop:
        await read_upwards(laptop, tiers)
        await settled(tellers[3], lambda: tellers[3].service.may_read(council_at(tellers[3], top.id), delegate.node))
        confirmations = laptop.service.own_passes.list_confirmations(top.id)
        await write_operation(tellers[0], delegate, home.id, "node.revoke", {"node": delegate.node})
        for teller, tier in zip(tellers[1:], tiers[1:], strict=True):
            await wait_until_shut_out(laptop, teller, tier)
        fresh = sign_pass(tiers, 3, delegate.node, read_clock())
        assert [await show(laptop, one, fresh, *confirmations) for one in tellers[2:]] == ["wait", "wait"]


@pytest.mark.slow
async def test_hall_with_a_pass_gives_other_members_no_more_than_before(tmp_path):
    home, *_, top = tiers = build_tower(4, start=read_clock() - DAY)
    subjects = [one.world.proposal(one.people[0], "Lawsuit", "We would settle for 40,000.") for one in tiers[1:]]
    async with (
        run_tellers(tmp_path, tiers) as (hall, _, region, teller),
        run_laptop(tmp_path, home, 2, hall, teller) as other,
    ):
        await read_upwards(hall, tiers)
        reports = [await ask_teller(other.host, council_at(other, home.id), id) for id in subjects]
        assert [bool(one and b"40,000" in one[1]) for one in reports] == [True, True, False]
        now, ((_, borrowed),) = read_clock(), hall.service.own_passes.list_current()
        forged, expired = replace(borrowed, node=other.host.peer), sign_pass(tiers, 3, other.host.peer, 1, now - 1)
        await other.service.fetch_council(top.id, [(hall.host.peer, ()), (teller.host.peer, ())])
        for source in (hall, teller):
            assert [await show(other, source, one) for one in (borrowed, forged, expired)] == ["closed"] * 3
            assert (await sync(other, source, top)).refused == CLOSED_REFUSAL
        assert not (await sync(hall, other, top)).bytes_out
        assert other.service.councils.keys() <= {home.id, tiers[1].id}
        await connect_pairs((hall, region))  # It may otherwise hang up once it has nothing to read there.
        hall.service.own_passes.add(sign_pass(tiers, 3, hall.host.peer, read_clock(), 0))
        await wait_for_end_of_access(hall, teller, top)  # It would otherwise pass the region's comment on.
        await wait_until_shut_out(hall, region, top)
        assert await show(hall, region, borrowed) == "replaced"


@pytest.mark.slow
async def test_delegate_is_told_who_has_to_upgrade(tmp_path):
    home, district, _ = tiers = build_tower(3, start=read_clock() - DAY, closed=("Region",))
    async with run_tellers(tmp_path, tiers) as tellers, run_laptop(tmp_path, home, 0, *tellers) as laptop:
        tellers[1].host.stop_handling(PASS_PROTOCOL)
        await read_upwards(laptop, [home, district])
        laptop.service.own_passes.add(sign_pass(tiers, 2, laptop.host.peer, read_clock()))
        await settled(laptop, lambda: list_states(laptop) == {"Region": "outdated"})
        assert "until District upgrades Folkmoot" in next(list_readings(laptop.service, None)).message
        assert not tellers[1].peer_connections.list_blocked_peers()


@pytest.mark.slow
async def test_new_pass_wakes_a_resting_witness(tmp_path):
    home, district, _ = tiers = build_tower(3, start=read_clock() - DAY, closed=("Region",))
    async with run_tellers(tmp_path, tiers) as (_, witness, _), run_laptop(tmp_path, home, 0, witness) as laptop:
        await read_upwards(laptop, [home, district])
        resting = laptop.peer_connections.resting
        resting.note_resting(witness.host.peer)
        resting.note_equal(district.id, witness.host.peer)
        await laptop.host.disconnect(witness.host.peer)
        await read_upwards(laptop, tiers)
        assert list_states(laptop) == {"Region": "reading"}
