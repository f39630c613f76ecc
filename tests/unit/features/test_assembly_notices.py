"""Tests of what voters, guests, chats, emails and feeds are told of an assembly's votes and texts."""

import re
from pathlib import Path

import msgspec
import pytest

from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web.notifications import chat_messages, email_digests
from folkmoot.web.notifications.chat_rooms import ChatRoom
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.federations.federations import decide
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text
from tests.unit.features.test_assembly_rounds import EVERYONE, call_election, elect, read
from tests.unit.plugins.test_running_plugins import ask_api
from tests.vectors.council_histories import cast_in_ballot, charter_change

pytestmark = pytest.mark.trio


async def list_announced(hall: PageClient, member: bytes) -> tuple[list[str], list[str]]:
    """Return the lines of a member's email, and the announcements for the chat."""
    await hall.hears()
    service, language = hall.node.service, hall.hall.load_language("en")
    council, reader = service.councils[hall.world.council.id], Reader(service.clock(), None, language)
    items = chat_messages._list_items(hall.hall, council, ChatRoom(None, "en", member, 0))
    return (
        [email_digests._format_item(item, reader) for item in list_inbox_items(service, council, member)],
        [item.line[1] for item in items if item.part == "announcements"],
    )


async def test_people_outside_the_pages_learn_of_the_date_a_cancellation_and_a_rejected_text(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    decide(us.world, EVERYONE, charter_change(us.world, visibility="public"))
    dues, dogs = (us.world.proposal(BEN, title, "A text.") for title in ("Dues", "Dogs"))
    call = us.call(("Dues", "ordinary", dues, None, False), ("Dogs", "ordinary", dogs, None, False))
    cancelled = us.call(ROOF, after=15 * DAY + 30 * MINUTE)
    us.world.say(ADA, "ballot.withdraw", {"ballot": cancelled}, (cancelled,))
    us.wait(5000)
    async with open_pages(tmp_path, us.world) as hall:
        for lines in await list_announced(hall, us.member(CYD)):
            found = re.findall(r"(You are invited|It is cancelled): \w+ \d+ \w+, \d", " ".join(lines))
            assert sorted(found) == ["It is cancelled", "You are invited"]
        assert re.search(r"Dues The assembly on \d+ \w+ decides on this text", plain_page_text(await hall.page(None)))
        us.reach(call)
        vote = us.open(call, 0)
        for who in (ADA, CYD):
            cast_in_ballot(us.world, vote, who, "no")
        us.wait(DAY + MINUTE)
        assert await list_announced(hall, us.member(CYD)) == ([], [])
        for who in (None, CYD):
            page = plain_page_text(await hall.page(who, "/proposals"))
            assert re.search(r"Dues (\S+ ){0,5}An assembly has voted on this text, and rejected it", page)
            assert re.search(r"Dogs (\S+ ){0,5}The assembly on \d+ \w+ did not decide on this text", page)
        feed = await hall.page(None, f"//public/{format_operation_id(us.world.council.id)}.xml")
        assert "<summary>Not approved: 0 for, 2 against.</summary>" in feed


async def test_every_form_of_a_further_round_has_its_terms_and_a_second_chair_is_not_nagged(tmp_path: Path) -> None:
    us, call = call_election()
    address = build_assembly_path(call)
    elect(us, call, [CYD, DOV], 2, [0], [0], [0], [0])
    vote = format_operation_id(us.open(call, 0, candidates=[DOV], minutes=10))
    second = format_operation_id(us.open(call, 0, BEN, candidates=[BEN]))
    leave(us.world, DOV)
    us.wait(3000)
    async with open_pages(tmp_path, us.world) as hall:
        for path in (address, f"{address}/wall", f"/b/{vote}", f"/paper/{format_operation_id(us.member(CYD))}"):
            page = await read(hall, BEN, path)
            assert "Elected so far: Cyd. One seat is still free." in page
            assert "Dov has left, and cannot get the role." in page
        answer = await ask_api(hall, f"/ballots/{vote}")  # what `moot vote` and `moot ballot show` print
        assert "Elected so far: Cyd. One seat is still free." in " ".join(answer["notes"])
        assert "Dov has left, and cannot get the role." in answer["warnings"]
        request = {"items": [0], "candidates": [format_operation_id(us.member(BEN))]}
        assert "perhaps by another chair" in str(await hall.press(BEN, f"{address}/openings", request))
        page = await read(hall, BEN, f"/b/{second}")
        assert ("Go to the assembly" in page, "Ask again" in page) == (True, False)
        assert "not opened" not in await read(hall, BEN, "")
        for chair in (BEN, ADA):
            leave(us.world, chair)
        us.wait(11 * MINUTE)
        assert "no one can open its votes" in await read(hall, CYD, address)


async def test_secret_vote_needs_three_answers_and_names_whom_a_proxy_cannot_vote_for(tmp_path: Path) -> None:
    us, call = call_election(secret=True)
    appoint_proxy(us, call, BEN, CYD)
    us.cast_secretly(us.open(call, 1, secret=us.list_ballot_keys()), DOV, "yes")
    async with open_pages(tmp_path, us.world) as hall:
        page = await read(hall, CYD, build_assembly_path(call))
        assert "1 of 4 voted. 3 are needed." in page
        assert "On this item, you cannot vote on behalf of Ben." in page
        readers = "No one sees how you voted, but whoever runs the server could find out"
        assert readers in page.partition("Your answer")[0]
        paper = await read(hall, ADA, f"/paper/{format_operation_id(us.member(CYD))}")
        assert f"types this in, and sees how you vote. For everyone else: {readers}" in paper
        us.wait(3 * MINUTE)
        assert "1 of 4 members took part. Needed: 3." in await read(hall, ADA, build_assembly_path(call))
        assert 'data-title="Discharge" data-secret' in await hall.page(ADA, build_assembly_path(call))


async def test_pages_say_assembly_and_programs_get_its_formal_name(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    us.call(ROOF)
    async with open_pages(tmp_path, us.world) as hall:
        assert "has called an assembly" in plain_page_text(await hall.page(BEN))
        (item,) = (one for one in await ask_api(hall, "/turns") if one["kind"] == "assembly")
        assert item["title"] == "General assembly"
        assert item["says"] == "%(name)s has called a general assembly: %(words)s."
        german = Reader(us.world.clock, None, load_language("de"))
        assert "Versammlung" in describe_pending_item(msgspec.convert(item, TurnAnswer), german).words


async def list_news_kinds(hall: PageClient, member: bytes, seen: int) -> list[str]:
    """Return the kinds of the items for a member who last looked at the time `seen`."""
    await hall.hears()
    service = hall.node.service
    return [item.kind for item in list_inbox_items(service, service.councils[hall.world.council.id], member, seen)]


async def test_a_backdated_invitation_is_news_once_it_is_confirmed(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    now = us.world.clock
    teller = us.tellers.pop()  # Only the caller's clock is wrong.
    us.world.clock = now - 30 * DAY
    call = us.call(ROOF, after=46 * DAY)
    us.world.clock = now
    us.tellers.append(teller)
    us.wait(5000)
    assert us.world.council.assemblies[call].confirmed
    async with open_pages(tmp_path, us.world) as hall:
        assert "assembly" in await list_news_kinds(hall, us.member(CYD), now)
        assert "Ada has called an assembly" in await read(hall, CYD, "")
        assert "assembly" not in await list_news_kinds(hall, us.member(CYD), us.world.clock)


async def test_a_cancellation_is_news_for_those_who_have_read_the_invitation(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.wait(DAY)
    seen = us.world.clock
    us.world.say(ADA, "ballot.withdraw", {"ballot": call}, (call,))
    async with open_pages(tmp_path, us.world) as hall:
        assert "assembly-off" in await list_news_kinds(hall, us.member(CYD), seen)
        assert "assembly-off" not in await list_news_kinds(hall, us.member(CYD), us.world.clock)
