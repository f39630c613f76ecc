"""Nodes ask the computers that are proposed or appointed as tellers for their keys."""

import re
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial

import pytest
import trio

from folkmoot.client.person import Person
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.p2p.peer_routes import strip_peer_id
from folkmoot.engine.p2p.teller_keys import TELLER_KEY_PROTOCOL
from folkmoot.testing import address, settled
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange, teller_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import TELLER_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from tests.network.councils import GUARD, HALL, all_envelopes, connect_pairs, keys_of, run_node_of, submit
from tests.support.councils.small_councils import Teller, World, small_charter
from tests.support.federations.federation_starts import (
    ADA,
    found_commune,
    found_valley,
    join,
    receive_application,
    run_founders_node,
)
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, give_keys, serve
from tests.support.pages.signing_scenes import BEN, CLEO, DAY, Commune

pytestmark = [pytest.mark.slow, pytest.mark.trio]
DESK = Teller("desk")
CHEAT = Teller("Cleo's key")
UNCONFIRMED = re.compile(r"has not been confirmed by the [a-z ]+ of Cedar, so it")


def build_false_change(world, desk):
    """Return the change that appoints the running node `desk` with Cleo's key."""
    proof = sign(CHEAT.seed, TELLER_DOMAIN, teller_message(world.council.id, CHEAT.key, DESK.node))
    teller = TellerKeys(CHEAT.key, DESK.node, proof, [strip_peer_id(address(desk))])
    return TellersChange("1", [teller], world.council.head.tellers_digest())


def propose(world, change, way):
    if way == "motion":
        world.move(CLEO, change.data())
    elif way == "ballot":
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, "deadline": world.clock + 7 * DAY}
        body |= {"effect": change.data(), "epoch": world.council.head.digest}
        world.say(CLEO, "ballot.open", body, texts=("Another computer?",))
    else:
        for record in (b"no record", world.council.compose_replacement(change).data):
            parts = (Content(b"", record),)
            world.insert(world.draft(CLEO.device_seed(), "replacement.offer", {"record": 0}, contents=parts))


async def wait_for_key(node, teller):
    with trio.fail_after(GUARD):
        await settled(node, lambda: node.service.teller_keys.find(teller.node) is not None)
    assert node.service.teller_keys.find(teller.node) == teller.key


@pytest.mark.parametrize("way", ["motion", "ballot", "signatures"])
async def test_a_proposed_stranger_is_asked_and_gains_nothing_by_it(tmp_path, way):
    world = Commune()
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL, clock=lambda: world.clock) as hall:
        await submit(hall, all_envelopes(world))
        propose(world, build_false_change(world, desk), way)
        await submit(hall, all_envelopes(world))
        await wait_for_key(hall, DESK)
        assert not hall.service.may_read(hall.service.get_council(world.council.id), DESK.node)
        assert not hall.service.seat_applications.offers
        assert DESK.node not in {peer.node for peer in hall.service.peers()}
        assert not hall.service.faults.counts["peers"]


async def test_an_appointed_teller_is_asked_when_it_connects_and_the_answer_outlasts_a_restart(tmp_path):
    async with run_node_of(tmp_path, BEN) as ben:
        await submit(ben, all_envelopes(Commune()))
        async with run_node_of(tmp_path, HALL) as hall:
            await connect_pairs((hall, ben))
            await wait_for_key(ben, HALL)
    async with run_node_of(tmp_path, BEN) as ben:
        assert ben.service.teller_keys.find(HALL.node) == HALL.key


async def test_a_private_address_in_a_draft_is_dialled_only_if_the_administrator_typed_it(tmp_path):
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL) as hall:
        tellers = build_false_change(Commune(), desk).tellers
        await hall.service.teller_keys.ask(tellers)
        assert hall.service.teller_keys.find(DESK.node) is None
        assert not desk.host.list_connected_peers()
        await hall.service.teller_keys.ask(tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) == DESK.key


async def test_another_node_at_the_proposed_address_cannot_answer(tmp_path):
    async with run_node_of(tmp_path, CHEAT) as cheat, run_node_of(tmp_path, HALL) as hall:
        await hall.service.teller_keys.ask(build_false_change(Commune(), cheat).tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) is None


@pytest.mark.parametrize("answer", [None, bytes(31), bytes(33)], ids=["older release", "short", "long"])
async def test_a_node_without_a_valid_answer_stays_unconfirmed(tmp_path, answer):
    async with run_node_of(tmp_path, DESK) as desk, run_node_of(tmp_path, HALL) as hall:
        desk.host.stop_handling(TELLER_KEY_PROTOCOL)
        if answer is not None:
            desk.host.handle(TELLER_KEY_PROTOCOL, lambda stream: stream.send(answer))
        await hall.service.teller_keys.ask(build_false_change(Commune(), desk).tellers, is_typed=True)
        assert hall.service.teller_keys.find(DESK.node) is None
        assert not hall.host.is_blocked(DESK.node)
        assert not hall.service.faults.counts["peers"]


class FalseTeller(Teller):
    """A key that claims the node of `DESK`."""

    node = DESK.node


@asynccontextmanager
async def apply_with_files(folder, founder, valley):
    """Let four communes apply with files, and connect their computers. Yield the communes' ids.

    Alder and Birch offer their own keys. Cedar's computer does not answer, and Dale offers a false key.
    """
    communes = [found_commune(name) for name in ("Alder", "Birch", "Cedar")]
    computers = [*(one.teller for one in communes), DESK]
    communes.append(World(CLEO, small_charter(name="Dale"), (FalseTeller("Dale"),)))
    council = founder.service.get_council(valley.council.id)
    async with AsyncExitStack() as stack:
        nodes = [await stack.enter_async_context(run_node_of(folder, one)) for one in computers]
        nodes[2].host.stop_handling(TELLER_KEY_PROTOCOL)
        await connect_pairs(*((founder, node) for node in nodes))
        for commune in communes:
            receive_application(founder.service, council, join(commune, valley), commune.teller)
        yield [format_operation_id(one.council.id) for one in communes]


async def test_the_form_that_starts_a_federation_drops_a_false_key_and_warns_of_an_unconfirmed_one(tmp_path):
    valley = found_valley()
    async with (
        run_founders_node(tmp_path / "founder", valley) as founder,
        apply_with_files(tmp_path, founder.pages.node, valley),
    ):
        page = await founder.pages.page(ADA, "/communes")
        assert "In Alder, Birch and Cedar." in page
        assert UNCONFIRMED.search(page)
        assert "Start with these communes" in page
        assert "not been confirmed" not in await founder.pages.page(ADA, "/communes", "de")


async def test_commands_and_programs_warn_of_an_unconfirmed_key_and_still_start_the_federation(tmp_path, caplog):
    valley = found_valley()
    home = Home(tmp_path / "founder")
    give_keys(home.config, keys_of(valley.teller))
    seeds = iter([ADA.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ada", PASSPHRASE.encode(), ADA.seed)

    def start(communes):
        shown = home.sign("federation", "start", "--dry-run")
        Person("ada", home.path, passphrase=PASSPHRASE).hand_over("Valley", *communes)
        return " ".join(shown.err.split())

    async with trio.open_nursery() as nursery:
        founder, _ = await nursery.start(partial(serve, home.config))
        await submit(founder, all_envelopes(valley))
        async with apply_with_files(tmp_path, founder, valley) as communes:
            shown = await trio.to_thread.run_sync(start, communes)
        nursery.cancel_scope.cancel()
    assert "3 computers, in Alder, Birch, Cedar." in shown
    assert UNCONFIRMED.search(shown)
    assert UNCONFIRMED.search(caplog.text)
