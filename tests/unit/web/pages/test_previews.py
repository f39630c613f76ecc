"""Pages that wait in a crowded queue get the moments that everyone waits for, with only their reader's own data."""

import json
import re
from contextlib import AsyncExitStack, asynccontextmanager

import pytest
import trio
from litestar import Request
from trio.testing import wait_all_tasks_blocked

from folkmoot.features.assembly.stream_pages import serve_assembly_events
from folkmoot.features.meeting import room_pages
from folkmoot.web import page_stream, previews
from folkmoot.web.operations import serve_events
from folkmoot.web.pages.ballot import serve_ballot_events
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.concurrent_logs import open_ballot
from tests.support.councils.small_councils import Person
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_full_room import start_votes
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.trio
EVA = Person("Eva")
BOARD = ("The board", "schulze-winning/1", None, "board", False)


class Room:
    """Open pages behind a queue that does not move. renders: the name of each preview that was rendered."""

    def __init__(self, pages, stack, renders):
        self.pages = pages
        self.stack = stack
        self.renders = renders

    async def open(self, who, route, id=None, language="en", cookie="", **query):
        hall = self.pages.hall
        headers = [(b"accept-language", language.encode()), (b"cookie", cookie.encode())]
        browser = Request({"type": "http", "headers": headers, "state": {}})
        council = hall.service.councils[self.pages.world.council.id]
        visit = Visit(hall, browser, council, membership(self.pages.world, who), who.device())
        response = route.fn(visit, *([] if id is None else [format_operation_id(id)]), **query)
        self.stack.push_async_callback(response.background)
        await anext(response.iterator)
        return response.iterator


async def read(stream):
    """Return the HTML of the next preview, or the name of another event."""
    with trio.fail_after(30):
        event = (await anext(stream)).decode()
    name, data = re.search(r"event: (\w+)\s+data: (.*)", event).groups()
    return json.loads(data)["html"] if name == "preview" else name


@asynccontextmanager
async def open_room(home, world, monkeypatch):
    renders = []
    render = previews.render_preview

    def count(public, template, **values):
        renders.append(values["preview_name"].split()[0])
        return render(public, template, **values)

    monkeypatch.setattr(previews, "render_preview", count)
    monkeypatch.setattr(page_stream, "_MIN_PAUSE_SECONDS", 0)
    async with open_pages(home, world) as pages, AsyncExitStack() as stack, trio.open_nursery() as nursery:
        turns = pages.hall.storage.reload_turns
        turns._busy_until = float("inf")
        for _ in range(9):
            nursery.start_soon(turns.wait)
        await wait_all_tasks_blocked()
        yield Room(pages, stack, renders)
        nursery.cancel_scope.cancel()


def begin_assembly(*items):
    us = AssemblyCouncil()
    admit_member(us.world, EVA, [ADA, BEN, CYD])
    call = us.call(*items)
    us.reach(call)
    return us, call


def find_items(html):
    """Return the open votes, which is all that their form shows and signs."""
    return " ".join(re.search(r'<div class="items".*?<div class="send', html, re.DOTALL)[0].split())


async def test_a_vote_and_its_result_are_rendered_once_for_each_language(tmp_path, monkeypatch):
    us, call = begin_assembly(ROOF)
    async with open_room(tmp_path, us.world, monkeypatch) as room:
        members = [await room.open(who, serve_assembly_events, call) for who in (CYD, DOV, EVA)]
        german = await room.open(CYD, serve_assembly_events, call, "de")
        chair = await room.open(ADA, serve_assembly_events, call)
        wall = await room.open(CYD, serve_assembly_events, call, wall=True)
        ballot = us.open(call, 0)
        await room.pages.hears()
        (form,) = {await read(stream) for stream in members}
        assert 'value="yes"' in form
        assert "Your answer" not in await read(german)
        assert room.renders.count("votes") == 2
        assert [await read(chair), await read(wall)] == ["changed", "changed"]
        own_page = await room.open(DOV, serve_ballot_events, ballot)
        for stream in members:
            await read(stream)  # the turnout
        for who in ADA, BEN, CYD, DOV:
            cast_in_ballot(us.world, ballot, who, "yes")
        us.wait(4 * MINUTE)
        await room.pages.hears()
        (result,) = {await read(stream) for stream in members}
        page = await room.pages.page(EVA, build_assembly_path(call))
        assert re.search(r'<header id="head".*?</header>', page, re.DOTALL)[0] in result
        assert "data-vote" not in result
        assert room.renders.count("votes") == 3
        assert "crowded" in room.pages.headers
        page = await room.pages.page(DOV, f"/b/{format_operation_id(ballot)}")
        head = await read(own_page)
        assert re.search(r'<header id="head".*?(<h1.*?</h1>)', page, re.DOTALL)[1] in head
        assert 'data-stage="previewed"' in head
        assert "data-fate" in page
        assert "data-fate" not in head


@pytest.mark.parametrize("readers", [(CYD, DOV, EVA), (EVA, DOV, CYD)], ids=["proxy first", "proxy last"])
async def test_each_reader_gets_the_forms_of_her_own_page_whoever_asks_first(tmp_path, monkeypatch, readers):
    us, call = begin_assembly(ROOF, BOARD)
    appoint_proxy(us, call, BEN, CYD)
    async with open_room(tmp_path, us.world, monkeypatch) as room:
        streams = [await room.open(who, serve_assembly_events, call) for who in readers]
        cast_in_ballot(us.world, us.open(call, 0), DOV, "no")
        us.open(call, 1, candidates=(ADA, BEN, CYD, DOV))
        await room.pages.hears()
        shown = [find_items(await read(stream)) for stream in streams]
        for who, items in zip(readers, shown, strict=True):
            assert items == find_items(await room.pages.page(who, build_assembly_path(call)))
            assert ("Ben’s answer" in items) == (who == CYD)
            assert (" checked" in items) == (who == DOV)


async def test_the_turnout_is_rendered_once_and_names_no_one(tmp_path, monkeypatch):
    world, (ballot, _), _ = start_votes(22)
    async with open_room(tmp_path, world, monkeypatch) as room:
        streams = [await room.open(who, serve_ballot_events, ballot) for who in (CYD, DOV)]
        cast_in_ballot(world, ballot, CYD, "yes")
        await room.pages.hears()
        (turnout,) = {await read(stream) for stream in streams}
        assert f'data-turnout="{format_operation_id(ballot)}">12<' in turnout
        assert re.sub(r"<.*?>", "", turnout).split() == ["12"]
        assert room.renders == ["turnout"]


async def test_a_meeting_shows_its_next_item_and_speaker_with_each_readers_own_place(tmp_path, monkeypatch):
    us = AssemblyCouncil()
    admit_member(us.world, EVA, [ADA, BEN, CYD])
    world = us.world
    text = world.proposal(BEN, "A bench")
    meeting = world.say(ADA, "meet.call", {"at": world.clock})
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    path = f"/meet/{format_operation_id(meeting)}"
    async with open_room(tmp_path, us.world, monkeypatch) as room:

        async def press(author, **fields):
            assert (await press_gesture(room.pages, author, f"{path}/live", fields))[0] == 200

        await press(ADA, does="lead")
        for who in BEN, CYD, DOV, EVA:
            await press(who, does="come", what="room")
        readers = (CYD, DOV, EVA)
        streams = [await room.open(who, room_pages.events, meeting) for who in readers]
        await press(ADA, does="point", what=format_operation_id(text))
        (item,) = {await read(stream) for stream in streams}
        assert "Do you agree: A bench?" in item
        assert re.search(r'<form class="lamp" data-act="agree".*?>', await room.pages.page(DOV, path))[0] in item
        (count,) = {await read(stream) for stream in streams}
        assert "A bench" not in count, "each answer sends this again"
        await press(BEN, does="hand")
        await press(CYD, does="hand")
        await press(ADA, does="next", who=format_operation_id(us.member(BEN)))
        for who, stream in zip(readers, streams, strict=True):
            speaker = await read(stream)
            assert "Ben is speaking." in speaker
            assert ("You are next." in speaker) == (who == CYD)
        assert room.renders == ["item", "count", "speaker", "speaker"]


async def test_secret_votes_and_votes_on_texts_look_as_on_each_readers_page(tmp_path, monkeypatch):
    us = AssemblyCouncil(secret=True)
    admit_member(us.world, EVA, [ADA, BEN, CYD])
    text = us.world.proposal(BEN, "A <b>bench</b>", "We buy <script>one</script>, @Dov.")
    call = us.call(ROOF, ("A <i>bench</i>", "ordinary", text, None, True))
    us.reach(call)
    appoint_proxy(us, call, BEN, CYD)
    async with open_room(tmp_path, us.world, monkeypatch) as room:
        readers = (DOV, CYD, EVA)
        streams = [await room.open(who, serve_assembly_events, call) for who in readers]
        us.cast_secretly(us.open(call, 0, secret=us.list_ballot_keys()), DOV, "no")
        cast_in_ballot(us.world, us.open(call, 1), EVA, "no")
        await room.pages.hears()
        for who, stream in zip(readers, streams, strict=True):
            items = find_items(await read(stream))
            assert items == find_items(await room.pages.page(who, build_assembly_path(call)))
            assert "data-secret" in items
            assert "&lt;script&gt;" in items
            assert not re.search("<script|<[bi]>bench", items)
            assert (" checked" in items) == (who == EVA)


@pytest.mark.parametrize("readers", [(CYD, EVA), (EVA, CYD)], ids=["muter first", "muter last"])
async def test_only_the_reader_who_muted_someone_is_spared_his_words(tmp_path, monkeypatch, readers):
    us = AssemblyCouncil()
    admit_member(us.world, EVA, [ADA, BEN, CYD])
    text = us.world.proposal(BEN, "A bench")
    call = us.call(("A bench", "ordinary", text, None, True))
    us.reach(call)
    async with open_room(tmp_path, us.world, monkeypatch) as room:
        muted = room.pages.hall.cookies.build_muted_cookie([format_operation_id(us.member(DOV))[-16:]])
        cookies = {"Cyd": f"{muted.key}={muted.value}", "Eva": ""}
        streams = [await room.open(who, serve_assembly_events, call, cookie=cookies[who.name]) for who in readers]
        ballot = us.open(call, 0)
        us.world.say(DOV, "comment.write", {"on": ballot, "text": 0}, (ballot,), texts=("Only fools sit.",))
        await room.pages.hears()
        for who, stream in zip(readers, streams, strict=True):
            assert ("Only fools sit." in await read(stream)) == (who == EVA)


def list_openings(html):
    """Return the last parts of the addresses that the part for new votes and gatherings links to."""
    part = re.search(r'<div id="openings" data-live( hidden)?>(.*?)</ul>', html, re.DOTALL)
    links = re.findall(r'href="/c/\w+/(.*?)"', part[2])
    assert bool(part[1]) != bool(links)
    return links


async def test_now_links_to_new_votes_of_its_reader_and_to_gatherings_that_have_begun(tmp_path, monkeypatch):
    us = AssemblyCouncil()
    world = us.world
    admit_member(world, EVA, [ADA, BEN, CYD])
    call = us.call(ROOF)
    world.say(EVA, "member.absent", {})
    us.reach(call)
    old = open_ballot(world, BEN)
    us.wait(1000)
    async with open_room(tmp_path, world, monkeypatch) as room:
        streams = [await room.open(who, serve_events) for who in (BEN, CYD, DOV, EVA)]
        new = open_ballot(world, ADA)
        us.wait(1000)
        cast_in_ballot(world, new, DOV, "yes")
        await room.pages.hears()
        shown = [await read(stream) for stream in streams]
        link = f"b/{format_operation_id(new)}"
        assert list(map(list_openings, shown)) == [[link], [link], [], []]
        assert "Shall we?" in shown[0]
        assert room.renders == ["openings"] * 3, "Ben and Cyd share one"
        meeting = world.say(ADA, "meet.call", {"at": world.clock})
        world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
        await room.pages.hears()
        assert list_openings(await read(streams[0])) == [f"meet/{format_operation_id(meeting)}", link]
        page = await room.pages.page(BEN)
        assert '<div id="openings" data-live hidden></div>' in page
        assert format_operation_id(old) in page


async def test_now_links_to_an_assembly_that_has_begun_and_to_its_first_vote(tmp_path, monkeypatch):
    us = AssemblyCouncil()
    call = us.call(ROOF)
    async with open_room(tmp_path, us.world, monkeypatch) as room:
        stream = await room.open(CYD, serve_events)
        us.reach(call)
        us.open(call, 0)
        await room.pages.hears()
        assert list_openings(await read(stream)) == [f"assembly/{format_operation_id(call)}"] * 2
