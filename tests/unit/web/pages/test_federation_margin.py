"""The pages say whether a federation can still decide, and what they offer passes under the real rules."""

import re
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot.runtime.maintenance.federation_doctor import examine_federation
from folkmoot.views.queries.federation.federation_margin import assess_federation
from folkmoot.views.queries.federation.federation_verdict import judge_federation
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot.views.queries.federation.quiet_seats import list_missing_seats, list_quiet_seats
from folkmoot.views.queries.federation.seat_repair import find_repair
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import MAX_PARTS
from tests.attacks.councils import new_tellers
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import DAY, PLAIN
from tests.support.councils.restored_councils import back_up, carry_all, sign_effects
from tests.support.councils.small_councils import Person, Teller, World, seed
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.federations.towers import build_tower
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]
LOCKABLE = "folkmoot/7"
"""The last rules under which no vote of the delegates can accept a rescue."""


def get_path(valley: Valley) -> str:
    return f"/federation/{format_operation_id(valley.council.id)}/margin"


async def read_page(hall: PageClient, valley: Valley, path: str | None = None, by: int = 0) -> str:
    """Return a page of the federation as a commune's delegate sees it, by default that of the margin."""
    await hall.hears()
    return await hall.page(valley.communes[by].founder, get_path(valley) if path is None else path, device=DELEGATE)


async def add_council(hall: PageClient, world: World) -> PageClient:
    other = PageClient(hall.hall, hall.node, world, hall.app)
    await other.hears()
    return other


def find_offers(page: str) -> dict[str, tuple[str, dict[str, Any]]]:
    """Map the label of each button that proposes something to its action and effect."""
    forms = re.findall(r'data-act="(\w+)"[^>]* data-effect="(\w+)".*?<button[^>]*>([^<]+)', page, re.DOTALL)
    return {label: (action, decode(bytes.fromhex(effect), MAX_PARTS)) for action, effect, label in forms}


def press(valley: Valley, page: str, label: str, by: range) -> None:
    action, effect = find_offers(page)[label]
    (valley.move if action == "allow" else valley.vote)(effect, by)
    valley.endorse(by)


def ask_three_times(valley: Valley, delegates: range, communes: range) -> None:
    for number in range(3):
        charter = valley.council.charter
        changed = {**charter.data(), "purpose": f"Purpose {number}"}
        valley.vote({"kind": "charter", "charter": changed, "replaces": charter.digest()}, delegates)
        valley.endorse(communes)


def run_doctor(hall: PageClient) -> list[tuple[str, str]]:
    margins = build_federation_margins(hall.hall.local, hall.node.service.councils[hall.world.council.id])
    return [(one.state, f"{one.message} {one.advice}") for margin in margins for one in examine_federation(margin)]


def connect_tellers(hall: PageClient, *worlds: World) -> None:
    """Let the node count the tellers of these councils, which run in memory, as connected."""
    hall.node.peer_connections.list_connected_peers = lambda: {one.node for world in worlds for one in world.tellers}


def hand_over(commune: World, teller: Teller) -> None:
    sign_effects(commune, new_tellers(commune.council, teller).data())
    commune.tellers = (teller,)


@pytest.mark.parametrize(
    ("size", "rescued", "rules", "is_locked"),
    [
        *((size, rescued, "folkmoot/7", True) for size, rescued in [(2, 2), (3, 2), (4, 2), (5, 3)]),
        *((size, rescued, "folkmoot/7", False) for size, rescued in [(2, 1), (3, 1), (5, 2)]),
        (3, 2, "folkmoot/6", False),
    ],
)
async def test_belief_is_offered_exactly_if_it_can_pass(tmp_path: Path, size, rescued, rules, is_locked) -> None:
    valley, everyone = Valley(size, rules), range(size)
    beliefs = [valley.rescue(number) for number in range(rescued)]
    async with open_pages(tmp_path, valley.world) as hall:
        page, now, margin = [await read_page(hall, valley, path, size - 1) for path in ("/unheard", "", None)]
        assert ("Valley cannot decide any more" in now) == ("Try the old computer first" in margin) == is_locked
        assert ("Do you accept them" not in now) == (run_doctor(hall)[0][0] == "bad") == is_locked
    if is_locked:
        assert not find_offers(page + margin)
        assert get_path(valley) in page
        valley.vote(beliefs[0], everyone)
        valley.endorse(everyone)
    else:
        press(valley, page, "Put it to a vote" if size == 2 else "I agree", everyone)
    assert any(map(valley.is_heard, range(rescued))) != is_locked


async def test_open_ballot_takes_the_place_of_the_request_to_believe(tmp_path: Path) -> None:
    valley = Valley(2)
    body = {"effect": valley.rescue(0), "title": 0, "epoch": valley.council.head.digest, "question": PLAIN}
    body["deadline"] = valley.world.clock + 8 * DAY
    ballot = valley.world.say(valley.communes[1].founder, "ballot.open", body, texts=("?",), device=DELEGATE)
    valley.wait()
    async with open_pages(tmp_path, valley.world) as hall:
        assert "Do you accept them" not in await read_page(hall, valley, "", by=1)
        assert f"/b/{format_operation_id(ballot)}" in await read_page(hall, valley, "/unheard", by=1)


async def test_delegates_suspend_restore_and_remove_a_quiet_seat_and_allow_more_time(tmp_path: Path) -> None:
    valley, awake = Valley(4), range(3)
    ask_three_times(valley, awake, awake)
    async with open_pages(tmp_path, valley.world) as hall:
        assert "Valley has no commune to spare" in await read_page(hall, valley, "")
        assert "moot seat suspend" in run_doctor(hall)[0][1]
        page = await read_page(hall, valley)
        assert "If Commune 3 is taking a break" in page
        assert (page.count("Last question answered"), page.count("No question answered yet")) == (3, 1)
        press(valley, page, "Propose a pause for Commune 3", awake)
        assert "no commune to spare" not in await read_page(hall, valley, "")
        press(valley, await read_page(hall, valley), "Propose to restore Commune 3", awake)
        assert len(valley.council.head.list_voters()) == 4
        for label in ("Propose to remove Commune 3", "Propose 14 days"):
            _, effect = find_offers(await read_page(hall, valley))[label]
            for delegates, state in ((range(1), "Someone has already asked"), (awake, "We proposed this")):
                valley.move(effect, delegates)
                page = await read_page(hall, valley)
                assert state in page
                assert label not in page
            valley.endorse(awake)
    assert (len(valley.council.head.seats), valley.council.charter.endorsement.notice) == (3, 14 * 86_400)


async def test_suspension_is_possible_but_not_suggested_while_the_delegate_takes_part(tmp_path: Path) -> None:
    valley = Valley(3)
    ask_three_times(valley, range(3), range(1))
    async with open_pages(tmp_path, valley.world) as hall:
        page = await read_page(hall, valley)
    assert "Ask people in Commune 1 and Commune 2 whether they voted no" in page
    assert "If nothing helps" in page
    assert "taking a break" not in page
    assert "Propose a pause for Commune 2" in find_offers(page)


async def test_members_are_warned_before_a_rescue_locks_and_told_afterwards(tmp_path: Path) -> None:
    valley, member = Valley(4, LOCKABLE), Person("Member")
    ask_three_times(valley, range(3), range(3))
    commune = back_up(valley.communes[0])  # The original goes on deciding with one member.
    commune.admit(member, commune.founder)
    keys = NodeKeys(seed("node", "hall 0"), seed("teller", "elsewhere"))
    async with open_pages(tmp_path, valley.world, keys=keys) as hall:
        home = await add_council(hall, commune)
        assert "This could stop Valley for good" in await home.page(member, "/computers")
        assert get_path(valley) not in await home.page(member)
        valley.rescue(1)
        page = await read_page(hall, valley) + await read_page(hall, valley, "/unheard")
        assert {"I agree", "Propose to remove Commune 3", "Propose 14 days"} <= find_offers(page).keys()
        assert "unless others come back" in page
        assert "Too few communes are heard" in page
        assert get_path(valley) in await home.page(member)
        page = await home.page(member, get_path(valley))
        assert "Call people in Commune 3. The others are too few" in page
        assert f"/continue/{format_operation_id(valley.council.id)}" in page
        press(valley, await read_page(hall, valley, "/unheard", by=3), "I agree", range(4))
    assert valley.is_heard(1)


@pytest.mark.parametrize(("problem", "words"), [(None, "reached from here yet"), ("refused", "Too few counting")])
async def test_new_teller_is_only_missing_after_an_attempt(tmp_path: Path, problem: str | None, words: str) -> None:
    world = Valley(3).world
    async with open_pages(tmp_path, world) as hall:
        peers = [KnownPeer(one.node, ("/ip4/127.0.0.1/tcp/1",), "heard", False, None, problem) for one in world.tellers]
        hall.node.peer_connections.list_known_peers = lambda: peers
        assert words in run_doctor(hall)[0][1]


async def test_hall_of_two_communes_is_named_and_its_surviving_key_frees_the_federation(tmp_path: Path) -> None:
    valley = Valley(3, LOCKABLE)
    async with open_pages(tmp_path, valley.world) as hall:
        assert "Too few counting computers answer" in run_doctor(hall)[0][1]
        connect_tellers(hall, valley.world)
        assert [state for state, _ in run_doctor(hall)] == ["ok"]
        for number in (0, 1):
            hand_over(valley.communes[number], Teller("shared"))
            valley.carry(number)
        assert "Commune 0 and Commune 1 seem to count their votes on the same" in await read_page(hall, valley)
        commune, service = valley.communes[0], hall.node.service
        backup = back_up(commune)
        _, belief = valley.rescue(0), valley.rescue(1)
        assert assess_federation(service, valley.council).lock == "unheard"
        hand_over(backup, commune.teller)
        carry_all(valley.world, backup, valley.seats[0])
        valley.wait(DAY)
        await hall.hears()
        await add_council(hall, commune)
        sign_effects(commune, *(one.data() for one in find_repair(service, commune.council).effects))
        valley.carry(0)
        assert assess_federation(service, valley.council).lock is None
    valley.move(belief, (0, 2))
    valley.endorse((0, 2))
    assert valley.is_heard(1)


async def test_seats_become_quiet_although_nothing_reaches_a_ballot() -> None:
    valley = Valley(4)
    now, commune = valley.world.clock, valley.communes[3]
    valley.decide_below(3, **build_mandate(commune, valley.world, commune.founder, device=6, until=now + DAY))
    assert list_quiet_seats(valley.council, now + 200 * DAY) == {valley.seats[3]}
    for seat in valley.seats[1:]:
        valley.move({"kind": "suspend", "seat": seat, "suspended": True}, [0])
    assert not list_quiet_seats(valley.council, now + 100 * DAY)
    assert list_quiet_seats(valley.council, now + 200 * DAY) == set(valley.seats[1:])


@pytest.mark.parametrize(("voters", "days_ahead", "patience"), [(1, 0, 183), (2, 3650, 90), (2, -50, 90)])
async def test_ignored_ballots_take_a_month_to_count_and_those_of_one_delegate_six(voters, days_ahead, patience):
    valley = Valley(3)
    world, start, people = valley.world, valley.world.clock, [one.founder for one in valley.communes]
    valley.wait(60 * DAY)
    for title in "Tea?", "Coffee?", "Cake?":
        body = {"title": 0, "epoch": valley.council.head.digest, "question": PLAIN, "deadline": world.clock + 4 * DAY}
        world.clock += days_ahead * DAY
        ballot = world.say(people[0], "ballot.open", body, texts=(title,), device=DELEGATE)
        world.clock -= days_ahead * DAY
        valley.wait()
        for who in people[:voters]:
            world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=DELEGATE)
    valley.wait(5 * DAY)
    assert not list_quiet_seats(valley.council, start + (patience - 1) * DAY)
    assert list_quiet_seats(valley.council, start + (patience + 1) * DAY) == set(valley.seats[voters:])
    valley.move({"kind": "office", "office": "chair", "members": [valley.seats[0]]}, [2])
    assert valley.seats[2] not in list_quiet_seats(valley.council, start + (patience + 1) * DAY)


async def test_asking_again_about_refused_rules_makes_no_commune_seem_absent() -> None:
    valley = Valley(3)
    charter = valley.council.charter
    changed = {**charter.data(), "purpose": "Unwanted"}
    valley.move({"kind": "charter", "charter": changed, "replaces": charter.digest()}, range(3))
    for _ in range(3):
        valley.endorse([0])
    assert len(valley.council.ballot_box.ballots) == 3
    assert not list_missing_seats(valley.council) | list_quiet_seats(valley.council, valley.world.clock + 60 * DAY)


async def test_top_decides_only_if_each_tier_that_it_needs_is_known_to(tmp_path: Path) -> None:
    commune, district, region, top = build_tower(4)
    async with open_pages(tmp_path, top.world) as hall:

        async def read_margin() -> str:
            return read_part(await hall.page(top.people[0], get_path(top.world)), "margin")

        connect_tellers(hall, top.world, region.world, district.world)
        for tier in (region, district):
            assert re.search("Not known.*Province depends on Region. We cannot see", await read_margin())
            await add_council(hall, tier.world)
        assert "Yes with none to spare" in await read_margin()
        margin = assess_federation(hall.node.service, top.world.council)
        assert judge_federation(hall.hall.local, margin, {region.id}).obstacle == "unknown", "that log is not hers"

        connect_tellers(hall, top.world, region.world)
        assert re.search("Not now.*Province depends on Region.*nothing can be decided there", await read_margin())
        connect_tellers(hall, top.world, region.world, district.world)
        hall.node.peer_connections.resting.note_resting(commune.world.teller.node)  # It has never answered.
        assert "Not now" in await read_margin()


async def test_large_commune_leaves_none_to_spare(tmp_path: Path) -> None:
    valley = Valley(3)
    valley.communes[2].admit(Person("Member"), valley.communes[2].founder)
    valley.carry(2)
    valley.move({"kind": "office", "office": "chair", "members": [valley.seats[0]]}, range(3))
    async with open_pages(tmp_path, valley.world) as hall:
        assert "Not now as seen from here" in read_part(await read_page(hall, valley), "margin")
        connect_tellers(hall, valley.world)
        text = read_part(await read_page(hall, valley), "margin")
    assert "Yes with none to spare" in text
    assert "with 3 of the 4 people Commune 2 can block a decision alone" in text


async def test_three_tiers_are_advised_to_allow_fourteen_days_which_founding_offers(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock")
    top = found_federation(found_named_commune("Coast", 2), valley, name="Riverland")
    async with open_pages(tmp_path, top.world) as hall:
        district = await add_council(hall, valley.world)
        assert "--endorsement-notice 14d" in run_doctor(hall)[0][1]
        for asked, days in (({}, 7), ({"days": 14}, 14)):
            _, draft = await district.press(valley.people[0], "/above/draft", {"name": "Top", **asked})
            assert decode(bytes.fromhex(draft["body"]), MAX_PARTS)["charter"]["endorsement"]["notice"] == days * 86_400
