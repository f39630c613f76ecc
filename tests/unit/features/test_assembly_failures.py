"""Tests of what members are told when an invitation or a vote fails, or a proxy's vote is missing."""

import json
import re
from pathlib import Path

import pytest

from node.features.assembly import calendar
from node.runtime.run import read_clock
from protocol.council.teller_tasks.next_action import TellerTasks
from protocol.ids import format_operation_id
from tests.attacks.councils import leave, sign_new_teller
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Teller
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.cli.test_assembly_votes import build_home
from tests.unit.features.test_assembly_notices import list_announced
from tests.unit.features.test_assembly_rounds import read
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot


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
    pages = [await read(hall, CYD, path) for path in ("", "/meetings", build_assembly_path(call))]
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
    assert us.world.council.box.ballots[us.open(call, 0)].accepted()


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
    home = build_home(tmp_path, us)
    with run_in_thread(tmp_path):
        done = home.moot("minutes", "assembly", "--json")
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
    with run_in_thread(tmp_path):
        assert "on behalf of Cyd" in home.sign("vote", first, "yes").err
        shown = home.moot("ballot", "show", second, "--details").out
        assert "already has another vote" in shown
        assert not re.search(r"(because|:) item\b", shown)
        assert "because item: open it again" in home.moot("ballot", "show", second, "--json").out
