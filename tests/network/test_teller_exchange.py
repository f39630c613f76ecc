"""A federation loses or gains a computer, and its delegates get a change of tellers that keeps the others."""

import re
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager

import pytest
from trio.testing import wait_all_tasks_blocked

from folkmoot.engine.councils.seat_applications import ReceivedApplication
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, build_sheet
from folkmoot.views.queries.tellers.teller_exchange import plan_own_change, plan_teller_exchange
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from tests.network.councils import connect_pairs, keys_of
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    roll_bytes,
    seat_council,
)
from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PATIENCE, run_in_thread
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow
DAY = 86_400_000
ADA = VALLEY[0]
ALDER, BIRCH, CEDAR, DALE, ELM = HOSTS = [Teller(f"{name} 0") for name in ("Alder", "Birch", "Cedar", "Dale", "Elm")]
RESCUED = Teller("rescued")
LINK = "Change the counting computers"


def build_change(world, *tellers):
    keys = [TellerKeys(**teller.keys(world.council.id)) for teller in tellers]
    return TellersChange({1: "1", 3: "3-absence", 4: "4"}[len(keys)], keys, world.council.head.tellers_digest())


def found_valley(*tellers):
    """Return a federation of five communes with these tellers, and `(world, people, seat)` for each commune's host."""
    valley, communes = found_parent(thresholds={"admission": ["at_least", 1, 4], "tellers": ["more_than", 1, 2]}), {}
    decide(valley, VALLEY, build_change(valley, *tellers).data())
    valley.tellers = tellers
    for host in HOSTS:
        world, people = found_test_commune(host.name.split()[0])
        communes[host.node] = world, people, seat_council(valley, world, people)
    return valley, communes


@asynccontextmanager
async def run_hosts(folder, valley, *hosts, offers=()):
    """Run these computers, and yield the pages of the first, which reaches the others and has received `offers`."""
    async with AsyncExitStack() as stack:
        pages, *others = [
            await stack.enter_async_context(open_pages(folder / host.name, valley, keys=keys_of(host)))
            for host in hosts
        ]
        await connect_pairs(*((pages.node, other.node) for other in others))
        for host in offers:
            keys = TellerKeys(**host.keys(valley.council.id))
            pages.node.service.seat_applications.note_offer(valley.council.id, host.node, keys)
        yield pages


def get_plan(pages, plan=plan_teller_exchange):
    return plan(pages.hall.local, pages.node.service.get_council(pages.world.council.id))


def check_tellers(valley, change, *expected):
    """Assert that the rules accept a change, and that it leaves exactly these tellers."""
    state = valley.council.compose_replacement(change).state
    assert {teller.key for teller in state.tellers} == {teller.key for teller in expected}


@pytest.mark.trio
async def test_a_teller_is_exchanged_after_a_week_of_silence(tmp_path):
    valley, _ = found_valley(ALDER, BIRCH, CEDAR, DALE)
    async with run_hosts(tmp_path, valley, ELM, ALDER, BIRCH, CEDAR, offers=HOSTS) as pages:
        async with open_pages(tmp_path / "lost", valley, keys=keys_of(DALE)) as lost:
            await connect_pairs((pages.node, lost.node))
            assert get_plan(pages) is None
            events = pages.node.host.events()
        while DALE.node in pages.node.host.list_connected_peers():
            await anext(events)
        await wait_all_tasks_blocked()
        valley.clock += 6 * DAY
        assert LINK not in await pages.page(ADA)
        check_tellers(valley, get_plan(pages, plan_own_change), ALDER, BIRCH, CEDAR, ELM)
        valley.clock += 2 * DAY
        assert LINK in await pages.page(ADA)
        page, change = await pages.page(ADA, "/computers"), get_plan(pages).change
        check_tellers(valley, change, ALDER, BIRCH, CEDAR, ELM)
        assert re.search("stays at 4.*Open votes go on.*Propose this change.*4 become 1.*Sign to use", page, re.DOTALL)
        _, offer = await pages.press(ADA, "/" + re.search(r'data-from="(.*?)"', page)[1], {})
        assert [one["key"] for one in (offer, *offer["others"])] == [one.key.hex() for one in change.tellers]
        assert (await pages.press(ADA, "/computers?shown=00", {}))[0] != 200
        valley.move(ADA, change.data())
        await pages.hears()
        assert LINK not in await pages.page(ADA)


@pytest.mark.trio
async def test_four_become_three_if_the_only_spare_is_off(tmp_path):
    valley, _ = found_valley(ALDER, BIRCH, CEDAR, DALE)
    valley.clock += 8 * DAY
    async with run_hosts(tmp_path, valley, ALDER, BIRCH, CEDAR, offers=HOSTS) as pages:
        check_tellers(valley, change := get_plan(pages).change, ALDER, BIRCH, CEDAR)
        sheet = build_sheet(pages.node.service, valley.council, change.data())
        for text in (await pages.page(ADA, "/computers"), describe_asked_effect(AskedEffect(sheet), Language())):
            assert re.search("4 become 3.*all three have to be trusted.*Open votes go on", text, re.DOTALL)


@pytest.mark.trio
async def test_a_computer_without_an_offer_can_still_take_the_fourth_place(tmp_path):
    valley, _ = found_valley(ALDER, BIRCH, CEDAR, DALE)
    async with run_hosts(tmp_path, valley, ELM, ALDER, BIRCH, CEDAR) as pages:
        assert re.search("4 become 3.*stays at 4.*Use it for counting", await pages.page(ADA, "/computers"), re.DOTALL)


@pytest.mark.trio
async def test_two_survivors_are_not_advised_to_become_one(tmp_path):
    valley, _ = found_valley(ALDER, BIRCH, CEDAR, DALE)
    valley.clock += 2 * DAY
    async with run_hosts(tmp_path, valley, ALDER, BIRCH, offers=HOSTS) as pages:
        assert get_plan(pages) == ({CEDAR.node: "silent", DALE.node: "silent"}, [], None)


@pytest.mark.trio
async def test_a_fourth_host_makes_four_tellers(tmp_path):
    valley, _ = found_valley(ALDER, BIRCH, CEDAR)
    async with run_hosts(tmp_path, valley, ALDER, BIRCH, CEDAR, DALE, offers=HOSTS) as pages:
        check_tellers(valley, get_plan(pages).change, ALDER, BIRCH, CEDAR, DALE)


@pytest.mark.trio
async def test_the_teller_of_a_departed_commune_is_exchanged_at_once(tmp_path):
    valley, communes = found_valley(ALDER, BIRCH, CEDAR, DALE)
    dale, people, seat = communes[DALE.node]
    decide(dale, people, {"kind": "part", "parent": valley.council.id})
    deliver_epochs(valley, ADA.device_seed(), seat, epochs_from(dale, dale.council.head.number))
    valley.epoch()
    async with run_hosts(tmp_path, valley, ALDER, BIRCH, CEDAR, ELM, offers=HOSTS) as pages:
        assert get_plan(pages).leaving == {DALE.node: "departed"}
        check_tellers(valley, get_plan(pages).change, ALDER, BIRCH, CEDAR, ELM)


@pytest.mark.trio
async def test_a_rescued_computer_is_proposed_only_after_the_belief(tmp_path):
    valley, communes = found_valley(ALDER, BIRCH, CEDAR, DALE)
    dale, people, seat = communes[DALE.node]
    record = dale.council.compose_replacement(build_change(dale, RESCUED))
    signed = pack_signatures(0, [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people])
    deliver_epochs(valley, ADA.device_seed(), seat, [(record.data, signed, roll_bytes(dale.council))])
    valley.clock += 8 * DAY
    async with run_hosts(tmp_path / "a", valley, ALDER, BIRCH, CEDAR, RESCUED, offers=[RESCUED]) as pages:
        assert get_plan(pages) == ({DALE.node: "silent"}, [], None)
    decide(valley, VALLEY, {"kind": "believe", "seat": seat, "epoch": record.digest})
    valley.epoch()
    async with run_hosts(tmp_path / "b", valley, ALDER, BIRCH, CEDAR, RESCUED, offers=[RESCUED]) as pages:
        assert get_plan(pages).leaving == {DALE.node: "replaced"}
        check_tellers(valley, get_plan(pages).change, ALDER, BIRCH, CEDAR, RESCUED)


def test_the_terminal_does_not_turn_four_tellers_into_one_unannounced(tmp_path):
    wait = ("--wait", "--seconds", PATIENCE)
    with use_clock() as clock, ExitStack() as stack:
        ana, *others = [stack.enter_context(run_in_thread(tmp_path / name)).home for name in "abc"]
        ana.person("ana")
        ana.sign("council", "found", "--name", "Valley", "--min", "1", "--reason", "few", "--notice", "0")
        council = ana.moot("council", "show", "--json").json["council"]
        with run_in_thread(tmp_path / "lost") as lost:
            offers = [home.moot("node", "teller", council).out.split()[0] for home in (ana, *others, lost.home)]
        assert re.search("(?s)1 becomes 4.*can read all records", ana.sign("motion", "tellers", *offers, *wait).err)
        for home in others:
            assert home.moot("council", "list", *wait).code == 0
        advice = ana.moot("doctor").out
        assert "moot motion tellers OFFER OFFER OFFER OFFER" in advice
        assert "tellers replace" not in advice
        assert "No backup of this computer" in advice
        ana.sign("ballot", "open", "Buy a pump?", "--in", "20d")
        warning = ana.sign("council", "tellers", "replace", offers[0], "--dry-run").err
        assert re.search("4 become 1.*held again: Buy a pump", warning, re.DOTALL)
        warning = ana.sign("motion", "tellers", offers[0], "--dry-run").err
        assert re.search("4 become 1.*No vote ends", warning, re.DOTALL)
        assert "No change is prepared" in ana.moot("motion", "tellers", "--prepared", "--dry-run").err
        clock.pass_by(8 * DAY / 1000)
        for command in ((), ("doctor",), ("council", "tellers")):
            assert "moot motion tellers --prepared" in ana.moot(*command).out
        assert "4 become 3" in ana.sign("motion", "tellers", "--prepared", *wait).err
        assert [one["connected"] for one in ana.moot("council", "tellers", "--json").json["tellers"]] == [True] * 3


@pytest.mark.trio
async def test_a_prepared_change_warns_of_a_key_that_only_an_application_names(tmp_path):
    valley, communes = found_valley(ALDER, BIRCH, CEDAR)
    link = valley.council.head.seats[communes[DALE.node][2]]
    offer = TellerKeys(**DALE.keys(valley.council.id))
    async with run_hosts(tmp_path, valley, ALDER, BIRCH, CEDAR, DALE) as pages:
        service = pages.node.service
        application = ReceivedApplication(link, "Dale", b"", valley.clock, CarriedEpochPool(), offer)
        service.seat_applications.add(valley.council.id, application)
        assert get_plan(pages).joining == [DALE.node]
        assert "not been confirmed by" in await pages.page(valley.founder, "/computers")
        await service.teller_keys.ask([offer])
        assert "not been confirmed by" not in await pages.page(valley.founder, "/computers")
