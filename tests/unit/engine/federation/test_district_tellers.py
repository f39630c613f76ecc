"""Tests: a federation of few districts takes two tellers from one of them, and says what that costs."""

from pathlib import Path

import pytest

from folkmoot.engine.federation.teller_offers import sign_offer
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot.views.queries.tellers.teller_exchange import describe_exchange, plan_teller_exchange
from folkmoot_protocol.council.operations.kinds import TellersChange
from tests.attacks.councils import new_tellers
from tests.network.councils import keys_of
from tests.support.councils.small_councils import World, seed
from tests.support.federations.federation_starts import ADA, found_commune, found_valley, join, run_founders_node
from tests.support.federations.federations import (
    VALLEY,
    decide,
    found_parent,
    found_test_commune,
    seat_council,
    submit_application,
)
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]
WARNING = "computers together can stop or falsify a count."


def found_district(name: str, region: World, *, has_one_commune: bool = False) -> World:
    """Return a district that has joined `region`, and whose four tellers are those of its communes."""
    district = found_parent(name=name, halls=4)
    decide(district, VALLEY, {"kind": "join", "parent": region.council.id})
    if has_one_commune:
        seat_council(district, *found_test_commune(name, halls=4))
    else:
        for commune in (found_commune(teller.name) for teller in district.tellers):
            seat_council(district, commune, [commune.founder])
    return district


def offer(pages: PageClient, tellers, addresses=()) -> None:
    id = pages.world.council.id
    for one in tellers:
        pages.node.service.seat_applications.note_offer(id, one.node, sign_offer(one.seed, one.node, [*addresses], id))


def connect(pages: PageClient, tellers) -> None:
    pages.node.peer_connections.list_connected_peers = lambda: {one.node for one in tellers}


@pytest.mark.parametrize(
    ("case", "profile", "doubled"),
    [
        ("all offer", "4", ["North", "South"]),
        ("the first two are off", "4", ["North", "South"]),
        ("one host", "3-absence", ["North"]),
        ("one commune", "3-absence", ["North"]),
        ("no district", "3-absence", ["North"]),
        ("four seats", "1", []),
    ],
)
async def test_start_takes_a_second_teller_only_from_another_commune_and_host(tmp_path: Path, case, profile, doubled):
    region = found_valley()
    north, south = (
        found_district("North", region),
        found_district("South", region, has_one_commune=case == "one commune"),
    )
    if case == "no district":
        south, people = found_test_commune("South", halls=4)
        decide(south, people, {"kind": "join", "parent": region.council.id})
    others = [join(found_commune(name), region) for name in ("East", "West") if case == "four seats"]
    async with run_founders_node(tmp_path, region) as node:
        for world in (north, south, *others):
            node.receive(world)
        offer(node.pages, north.tellers)
        offer(node.pages, south.tellers, ["/dns/hall.example/tcp/4001"] * (case == "one host"))
        connect(node.pages, [*north.tellers, *south.council.head.tellers[2 * (case == "the first two are off") :]])
        plan, page = node.plan(), await node.pages.page(ADA, "/communes")
        assert (plan.profile, plan.unreachable) == (profile, [])
        assert [name for name in ("North", "South") if f"{name}’s {WARNING}" in page] == doubled
        assert ("4 computers count" in page) == (profile == "4")
        if case == "all offer":
            head = await node.start(node.sign(await node.prepare(north, south)))
            assert [
                len({one.key for one in head.tellers} & dict(link.tellers).keys()) for link in head.seats.values()
            ] == [2, 2]


async def test_second_tellers_are_advised_and_make_way_once_there_are_four_seats(tmp_path: Path) -> None:
    region = found_parent(name="Region")
    north, south = found_district("North", region), found_district("South", region)
    (east, _), (west, _) = communes = [found_test_commune(name) for name in ("East", "West")]
    for district in (north, south):
        application = submit_application(region, region.founder, district)
        decide(region, VALLEY, {"kind": "seat", "application": application}, application)
    everyone = [*north.tellers, *south.tellers, east.teller, west.teller]

    def appoint(change: TellersChange) -> None:
        decide(region, VALLEY, change.data())
        region.tellers = tuple(one for one in everyone if one.key in {keys.key for keys in change.tellers})

    appoint(new_tellers(region.council, north.teller))
    keys = NodeKeys(keys_of(north.teller).host_seed, seed("teller", "elsewhere"))
    async with open_pages(tmp_path, region, keys=keys) as pages:
        local, council = pages.hall.local, pages.node.service.councils[region.council.id]
        offer(pages, everyone)
        connect(pages, everyone)
        exchange = plan_teller_exchange(local, council)
        warnings = {f"North's {WARNING}", f"South's {WARNING}"}
        assert warnings < set(describe_exchange(council, exchange, PeopleNames(local.service, council)))
        appoint(exchange.change)
        await pages.hears()
        assert {one.message for one in build_federation_margins(local, council)[0].warnings} == warnings
        for commune in communes:
            assert plan_teller_exchange(local, council) is None
            seat_council(region, *commune)
            await pages.hears()
        exchange = plan_teller_exchange(local, council)
        assert set(exchange.joining) == {east.teller.node, west.teller.node}
        assert list(exchange.leaving.values()) == ["doubled"] * 2
