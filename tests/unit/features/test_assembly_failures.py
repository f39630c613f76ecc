"""Tests of what members are told when an invitation or a vote fails, or a proxy's vote is missing."""

import dataclasses
import json
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from folkmoot.features.assembly import calendar
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.features.assembly.notice_queries import find_notice_state
from folkmoot.runtime.run import read_clock
from folkmoot.views.queries.ballots.proxies import find_proxy
from folkmoot.web.notifications.chat_messages import build_news
from folkmoot.web.notifications.chat_rooms import ChatRoom
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, sign_new_teller
from tests.life.predictions.terminal import read_commands
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.late_arrivals import Pages
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.cli.test_assembly_votes import build_home
from tests.unit.features.test_assembly_notices import list_announced
from tests.unit.features.test_assembly_rounds import read
from tests.unit.plugins.test_running_plugins import ask_api
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, charter_change


def call_while_teller_is_off(us: AssemblyCouncil) -> bytes:
    teller = us.tellers.pop()
    call = us.call(ROOF, after=16 * DAY)
    us.world.clock += 3 * DAY
    us.tellers.append(teller)
    us.wait(5000)
    return call


async def read_everywhere(hall: PageClient, us: AssemblyCouncil, call: bytes) -> list[str]:
    email, chat = await list_announced(hall, us.member(CYD))
    service = hall.node.service
    council = service.councils[us.world.council.id]
    (event,) = calendar.list_events(service, council, us.member(CYD), hall.hall.load_language("en"))
    letter = f"{build_assembly_path(call)}/letters?who={format_operation_id(us.member(BEN))}"
    pages = [await read(hall, CYD, path) for path in ("", "/meetings", build_assembly_path(call), letter)]
    return [" ".join(email), " ".join(chat), event.words, *pages]


@pytest.mark.trio
async def test_an_assembly_is_unconfirmed_until_its_teller_signs_something_later(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = call_while_teller_is_off(us)
    us.world.proposal(BEN, "Dues", "What a member signs is no evidence.")
    async with open_pages(tmp_path, us.world) as hall:
        for text in await read_everywhere(hall, us, call):
            assert "is unconfirmed" in text
            assert "decide nothing" not in text
        leave(us.world, DOV)
        us.wait(MINUTE)
        for text in await read_everywhere(hall, us, call):
            assert "can decide nothing" in text


@pytest.mark.trio
async def test_the_minutes_in_json_do_not_call_an_invitation_late_on_a_node_that_may_be_behind(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = call_while_teller_is_off(us)
    us.world.clock += 14 * DAY
    async with open_pages(tmp_path, us.world) as hall:
        minutes = await ask_api(hall, f"/assemblies/{format_operation_id(call)}/minutes")
    assert minutes["headline"].endswith("This assembly is unconfirmed.")


@pytest.mark.trio
@pytest.mark.parametrize("cause", ["late", "rules"])
async def test_warnings_are_news_to_a_member_who_has_read_the_invitation(tmp_path: Path, cause: str) -> None:
    us = AssemblyCouncil()
    teller = us.tellers.pop()
    us.call(ROOF, after=16 * DAY)
    async with open_pages(tmp_path, us.world) as hall:
        now = Pages(hall)
        assert "has called an assembly" in await now.look()
        us.world.clock += 3 * DAY
        assert "is unconfirmed:" in await now.look()
        assert "is unconfirmed:" not in await now.look()
        us.world.clock += DAY
        if cause == "rules":
            rules = build_assembly_rules(SUGGESTED_RULES["coop-de"]) | {"proxies": 0}
            decide(us.world, [ADA, BEN, CYD, DOV], charter_change(us.world, assembly=rules))
        else:
            us.tellers.append(teller)
            leave(us.world, DOV)
        us.wait(MINUTE)
        assert "can decide nothing:" in await now.look()


def test_a_new_teller_is_no_evidence_against_the_old_tellers_confirmation() -> None:
    us = AssemblyCouncil()
    call = call_while_teller_is_off(us)
    us.world.insert(sign_new_teller(us.world, ADA, BEN, CYD))
    us.tellers[:] = [TellerTasks(us.world.council, Teller("barn").seed, PunctualWitness())]
    leave(us.world, DOV)
    us.wait(10 * MINUTE)
    council = us.world.council
    assert len(council.head.members) == 3
    assert find_notice_state(council, council.assemblies[call], us.world.clock) == "unconfirmed"


@pytest.mark.trio
async def test_the_chat_is_invited_again_when_the_confirmation_arrives(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    us.call(ROOF, after=17 * DAY)
    confirmation = us.world.said.pop()
    assert confirmation.operation.kind == "teller.noticed"
    us.world.clock += DAY - us.world.clock % DAY + 19 * 60 * MINUTE
    room = ChatRoom(None, "en", us.member(ADA), 0)
    async with open_pages(tmp_path, us.world) as hall:
        for arrived, expected in (([], "You are invited"), ([], "is unconfirmed"), ([confirmation], "You are invited")):
            us.world.said.extend(arrived)
            await hall.hears()
            news = build_news(hall.hall, hall.node.service.councils[us.world.council.id], room)
            assert news is not None
            assert expected in str(news.message)
            room = replace(room, told=news.told)
            us.world.clock += 3 * DAY


@pytest.mark.trio
async def test_minutes_and_the_big_screen_claim_no_lateness_without_evidence(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = call_while_teller_is_off(us)
    us.reach(call)
    async with open_pages(tmp_path, us.world) as hall:
        for page in ("", "/minutes", "/sheet", "/wall"):
            text = await read(hall, ADA, build_assembly_path(call) + page)
            assert "is unconfirmed" in text
            assert "could not decide" not in text
        _, reply = await hall.press(ADA, f"{build_assembly_path(call)}/openings", {"items": [0]})
        assert "is unconfirmed" in str(reply)


@pytest.mark.trio
async def test_a_terminal_still_says_that_an_assembly_is_unconfirmed_once_it_has_begun(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    us.reach(call_while_teller_is_off(us))
    us.wait(30 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        assert "This assembly is unconfirmed" in str(await read_commands(hall, BEN, "", [[]]))


@pytest.mark.parametrize("holders", [(BEN, CYD), (CYD, BEN)])
def test_of_two_proxies_named_in_one_millisecond_the_one_who_counts_is_shown(holders) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    council = us.world.council
    assembly = council.assemblies[call]
    first = assembly.proxies.kept[appoint_proxy(us, call, DOV, holders[0])]
    # Her other device chose at the same time, and its operation arrives later.
    other_id = bytes(32) if holders[0] is BEN else b"\xff" * 32
    assembly.proxies.add(dataclasses.replace(first, id=other_id, choice=us.member(holders[1])))
    us.reach(call)
    ballot = council.ballot_box.ballots[us.open(call, 0)]
    appointments, _ = ballot.group_by_owner(assembly.proxies.kept)
    assert find_proxy(council, assembly, us.member(DOV)) == appointments[us.member(DOV)][0].choice


@pytest.mark.trio
async def test_an_item_can_be_opened_again_after_the_teller_was_replaced(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    us.open(call, 0)
    us.world.insert(sign_new_teller(us.world, ADA, BEN, CYD))
    us.tellers[:] = [TellerTasks(us.world.council, Teller("barn").seed, PunctualWitness())]
    us.wait(10 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        status, reply = await hall.press(ADA, f"{build_assembly_path(call)}/openings", {"items": [0]})
    assert status == 200, reply
    assert us.world.council.ballot_box.ballots[us.open(call, 0)].accepted()


@pytest.mark.trio
async def test_a_proxy_is_reminded_until_everyone_has_a_vote(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    appointment = appoint_proxy(us, call, CYD, BEN)
    appoint_proxy(us, call, DOV, BEN)
    us.reach(call)
    vote = us.open(call, 0, minutes=10)
    cast_in_ballot(us.world, vote, BEN, "yes")
    async with open_pages(tmp_path, us.world) as hall:
        assert "on behalf of Cyd and Dov yet" in await read(hall, BEN, "")
        assert "on behalf of Cyd and Dov yet" in await read(hall, BEN, f"/b/{format_operation_id(vote)}")
        body = {"ballot": vote, "revision": 0, "choice": "no", "for": us.member(CYD)}
        us.world.say(BEN, "proxy.cast", body, (vote, appointment))
        assert "on behalf of Dov yet" in await read(hall, BEN, "")
        cast_in_ballot(us.world, vote, DOV, "yes")
        assert "on behalf of" not in await read(hall, BEN, "")


@pytest.mark.trio
async def test_a_lapsed_vote_is_not_approved_without_someone(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    body = {"proposal": text, "replaces": text, "text": 0}
    change = us.world.say(CYD, "proposal.amend", body, (text,), texts=("Dov pays.",))
    first = us.call(("Dues", "ordinary", change, None, False))
    call = us.call(("Dues", "ordinary", text, None, False))
    us.reach(call)
    for vote in (us.open(first, 0), us.open(call, 0, minutes=5)):
        for who in (ADA, BEN, CYD):
            cast_in_ballot(us.world, vote, who, "yes")
    us.wait(3 * MINUTE)
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        path = f"{build_assembly_path(call)}/sheet?item=0&without={format_operation_id(us.member(BEN))}"
        page = await read(hall, ADA, path)
    assert "did not approve the following text" in page
    assert "Without Ben:" in page
    assert "Approved." not in page


@pytest.mark.slow
def test_minutes_are_those_of_the_assembly_that_voted(tmp_path: Path) -> None:
    us = AssemblyCouncil(clock=read_clock() - 40 * DAY)
    held = us.call(ROOF)
    call_while_teller_is_off(us)
    us.reach(held)
    cast_in_ballot(us.world, us.open(held, 0), ADA, "yes")
    us.wait(5 * MINUTE)
    unconfirmed = format_operation_id(call_while_teller_is_off(us))
    home = build_home(tmp_path, us)
    with run_in_thread(tmp_path):
        done = home.moot("minutes", "assembly", "--json")
        assert "is unconfirmed" in home.moot("minutes", unconfirmed).out
        assert "is unconfirmed" in json.loads(home.moot("minutes", unconfirmed, "--json").out)["outcome"]
    assert json.loads(done.out)["assembly"]["line"]["assembly"] == format_operation_id(held)


@pytest.mark.slow
def test_commands_give_a_second_chair_a_reason_and_remind_a_proxy(tmp_path: Path) -> None:
    us = AssemblyCouncil(clock=read_clock() - 16 * DAY)
    call = us.call(ROOF, after=16 * DAY - 10 * MINUTE)
    appoint_proxy(us, call, CYD, BEN)
    us.reach(call)
    first = format_operation_id(us.open(call, 0, minutes=120))
    second = format_operation_id(us.open(call, 0, BEN, minutes=120))
    home = build_home(tmp_path, us)
    assert "on behalf of Cyd" in home.sign("vote", first, "no", "--offline", str(tmp_path / "vote.txt")).err
    assert "on behalf of Cyd" in home.moot("ballot", "show", first).err
    with run_in_thread(tmp_path):
        assert "on behalf of Cyd" in home.sign("vote", first, "yes", "--json").err
        shown = home.moot("ballot", "show", second, "--details").out
        assert "already has another vote" in shown
        assert not re.search(r"(because|:) item\b", shown)
        assert "because item: open it again" in home.moot("ballot", "show", second, "--json").out
