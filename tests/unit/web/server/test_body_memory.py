"""No one can make a hall hold much memory with bodies, and a room full of phones still gets through."""

import gc
import tracemalloc
from functools import partial
from types import SimpleNamespace

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.body_memory import LargeBodies
from folkmoot.web.server.request_guard import RequestGuard
from folkmoot.web.upload_limits import check_value_count
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from tests.support.pages.phone_requests import ADA, BEN, CYD, ask, create_cookie, found_council, get_path, open_hall

pytestmark = pytest.mark.trio
PART = bytes(1 << 16)
MEGABYTE = bytes(1 << 20)


async def test_a_body_that_trickles_in_is_ended(autojump_clock):
    async def app(scope, receive, send):
        while (await receive())["more_body"]:
            pass

    place = HallAddress("hall.test")
    guarded = SimpleNamespace(app=RequestGuard(app, place), hall=SimpleNamespace(address=place))
    began = trio.current_time()
    await ask(guarded, "POST", "/session", chunks=[b" "] * 3000, pause=29)
    assert trio.current_time() - began < 3600


async def test_a_slow_upload_with_pauses_arrives(autojump_clock):
    """One megabyte at 5 kbit/s, with 25 seconds between its parts."""

    async def app(scope, receive, send):
        while (await receive())["more_body"]:
            pass

    place = HallAddress("hall.test")
    guarded = SimpleNamespace(app=RequestGuard(app, place), hall=SimpleNamespace(address=place))
    reply = await ask(guarded, "PUT", "/c/x/operations/y/contents/0", chunks=[bytes(1 << 14)] * 64, pause=25)
    assert reply.taken == 1 << 20


async def start_stalled(nursery, pages, method, path, cookie, megabytes, go_on, replies):
    """Start a request whose end waits for the event `go_on`. Return a list with the sizes of the parts read."""
    taken = []

    async def app(scope, receive, send):
        async def receive_slowly():
            message = await receive()
            if not message["more_body"]:
                await go_on.wait()
            taken.append(len(message["body"]))
            return message

        await pages.app(scope, receive_slowly, send)

    async def send():
        slow = SimpleNamespace(app=app, hall=pages.hall)
        replies.append(await ask(slow, method, path, cookie=cookie, chunks=[*[MEGABYTE] * megabytes, b""]))

    nursery.start_soon(send)
    await wait_all_tasks_blocked()
    return taken


async def test_the_oldest_strangers_give_way_to_45_rescuing_phones_and_no_member_does(tmp_path):
    path = "/rescue/api/exchange"
    go_on = trio.Event()
    members, strangers, phones = ([] for _ in range(3))
    async with open_hall(tmp_path, found_council()) as pages, trio.open_nursery() as nursery:
        await start_stalled(nursery, pages, "POST", path, create_cookie(pages, ADA), 1, go_on, members)
        for replies in [strangers] * 70 + [phones] * 45:
            await start_stalled(nursery, pages, "POST", path, "", 1, go_on, replies)
        assert {reply.status for reply in strangers} == {503}
        assert 70 + 45 - len(strangers) <= 64
        go_on.set()
    assert [reply.status for reply in members + phones] == [200] * 46


async def test_large_bodies_take_turns_and_each_member_has_one(tmp_path):
    world = found_council()
    path = f"{get_path(world)}/archive/new"
    go_on = trio.Event()
    replies = []
    async with open_hall(tmp_path, world) as pages, trio.open_nursery() as nursery:
        cookies = [create_cookie(pages, who) for who in (ADA, ADA, BEN, CYD)]
        taken = [await start_stalled(nursery, pages, "POST", path, one, 33, go_on, replies) for one in cookies]
        assert [sum(parts) >> 20 for parts in taken] == [33, 0, 33, 0]
        assert [b'"upload"' in reply.body for reply in replies] == [True]
        go_on.set()
    assert sum(taken[3]) >> 20 == 33


@pytest.mark.parametrize(
    ("method", "route"), [("POST", "archive/new"), ("PUT", "operations/x/contents/0"), ("POST", "communes")]
)
async def test_a_body_of_tiny_values_is_neither_unpacked_nor_left_to_the_garbage_collector(tmp_path, method, route):
    world = found_council()
    parts = [b"\x9a" + (4 << 20).to_bytes(4), b"\x80" * (4 << 20)]
    async with open_hall(tmp_path, world) as pages:
        send = partial(ask, pages, method, f"{get_path(world)}/{route}", cookie=create_cookie(pages, ADA))
        await send()
        gc.disable()
        tracemalloc.start()
        try:
            reply = await send(chunks=parts)
            left, peak = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
            gc.enable()
    assert (reply.status, b'"size"' in reply.body) == (400, True)
    assert peak < 16 << 20
    assert left < 1 << 20


async def test_values_count_at_any_depth_and_the_bytes_of_files_do_not():
    many = b"\x80" * 100_001
    check_value_count(encode([["a.txt", many], {"b": many}]))
    for body in (b"\x9f" + many, b"\xc1" + encode({"a": [many, [[0] * 400] * 400]})):
        with pytest.raises(Malformed, match="too many parts"):
            check_value_count(body)


async def test_neither_a_turn_nor_an_unread_response_is_awaited_for_ever(autojump_clock):
    sent = []

    async def app(scope, receive, send):
        await send({"status": 200})

    async def never_take(message):
        await trio.sleep_forever()

    async def take(message):
        sent.append(message.get("status"))

    serve = partial(LargeBodies().serve, app, {"headers": []}, None, size=64 << 20)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(serve, never_take)
        await wait_all_tasks_blocked()
        await serve(take)
    await serve(take)
    assert sent == [503, None, 200]
