"""Tests that one visitor's requests do not hold up a vote, and that taking turns does not hold up honest people."""

from functools import partial

import pytest
import trio

from folkmoot.web.server.visitor_turns import VisitorTurns
from folkmoot.web.static_files import get_static_path
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import found_with_members
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import wire
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

PREVIEW = b'{"title": "House rules", "text": "Close the door."}'


def sign_in(hall, who, device=0):
    """Return a session's cookie. `PageClient` opens a session for each request, which ends those of queued ones."""
    cookie = hall.hall.cookies.build_session_cookie(hall.hall.sessions.create_session(who.device(device), brief=False))
    return {cookie.key: cookie.value}


async def announce_length(app, scope, receive, send):
    """Give a preview its length, as browsers do. Without it, it counts as a large upload."""
    if scope["path"].endswith("/preview"):
        scope["headers"].append((b"content-length", b"%d" % len(PREVIEW)))
    await app(scope, receive, send)


@pytest.mark.parametrize("way", ["eight devices", "guest", "previews", "doubled slash", "unread body"])
async def test_a_vote_does_not_wait_for_all_requests_of_one_visitor(tmp_path, way):
    world, (ada, ben, _) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, visibility="public"
    )
    for number in range(1, 8):
        enrol(world, ben, ben.device_seed(number))
    world.epoch()
    council = format_operation_id(world.council.id)
    path = f"/p/{format_operation_id(world.proposal(ada))}"
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    ballot = world.say(ada, "ballot.open", body | {"deadline": world.clock + DAY_MS}, texts=("Sell the barn?",))
    cast = {"ballot": ballot, "revision": 0, "choice": "yes"}
    vote = wire(world.draft(ada.device_seed(), "ballot.cast", cast, (ballot,)))
    posts = {"previews": "/preview", "doubled slash": f"///c/{council}/preview", "unread body": "/settled"}
    statuses = []

    async def ask(session):
        if way in posts:
            status, _ = await hall.post(None, posts[way], PREVIEW, cookies=session)
        else:
            status, _ = await hall.asks(None, path, **session)
        statuses.append(status)

    async with open_pages(tmp_path / "home", world) as hall, trio.open_nursery() as nursery:
        hall.app = partial(announce_length, hall.app)
        sessions = [{} if way == "guest" else sign_in(hall, ben, number) for number in range(8)]
        for session in sessions * 3:
            nursery.start_soon(ask, session)
        while not statuses:
            await trio.lowlevel.checkpoint()
        _, outcome = await hall.press(ada, "//operations", vote)
        assert outcome["state"] == "accepted"
        assert len(statuses) <= 15
    assert statuses == [200] * 24


async def test_a_page_that_waits_for_a_silent_teller_holds_up_no_other(tmp_path):
    mill = found_commune("Mill", 3)
    found_federation(mill, found_commune("Ford", 3))
    who = mill.people[1]
    asked = trio.Event()

    async def ask_silent_teller(*_):
        asked.set()
        await trio.sleep_forever()

    async with open_pages(tmp_path / "home", mill.world) as hall, trio.open_nursery() as nursery:
        object.__setattr__(hall.hall.local, "ask_teller", ask_silent_teller)
        nursery.start_soon(hall.asks, who, f"/question/{format_operation_id(bytes(32))}")
        with trio.fail_after(60):
            await asked.wait()
            await hall.page(who)
        assert nursery.child_tasks, "the first page should still be waiting"
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize("files", ["attachments", "static files of new phones"])
async def test_files_do_not_queue_behind_each_other_in_a_busy_hall(tmp_path, files):
    """Three members reload without a pause. Count the pages that they get until all files have arrived."""
    world, (ada, *others) = found_with_members("Ben", "Cyd", "Dov")
    proposal = format_operation_id(world.proposal(ada))
    pages = []

    async def reload(who):
        while True:
            await trio.lowlevel.checkpoint()
            pages.append(await hall.page(who, f"/p/{proposal}"))

    async with open_pages(tmp_path / "home", world) as hall, trio.open_nursery() as readers:
        if files == "attachments":
            fetch = partial(hall.page, None, f"/operations/{proposal}/contents/1", **sign_in(hall, ada))
        else:
            fetch = partial(hall.page, None, f"/{get_static_path()}/icon.svg")
        for who in others:
            readers.start_soon(reload, who)
        async with trio.open_nursery() as nursery:
            for _ in range(45):
                nursery.start_soon(fetch)
        readers.cancel_scope.cancel()
    assert len(pages) <= 30


@pytest.mark.parametrize(
    ("cost", "is_at_once", "rest"), [(0.2, False, 0), (0.2, True, 0.2), (3, False, 0.25), (3, True, 0.25)]
)
async def test_a_visitor_rests_only_after_a_slow_page_or_between_simultaneous_ones(
    autojump_clock, cost, is_at_once, rest
):
    starts = []

    async def build_page(*_):
        starts.append(trio.current_time())
        autojump_clock.jump(cost)

    ask = partial(VisitorTurns().serve, build_page, {"method": "GET"}, trio.sleep_forever, None, "Ben")
    async with trio.open_nursery() as nursery:
        for _ in range(3):
            if is_at_once:
                nursery.start_soon(ask)
            else:
                await ask()
    assert starts == pytest.approx([0, cost + rest, 2 * (cost + rest)])


async def test_a_slow_upload_and_a_stream_hold_no_turn(autojump_clock):
    starts = []

    async def answer(scope, receive, send):
        starts.append(trio.current_time())
        await (receive() if scope["method"] == "POST" else send({"type": "http.response.start"}))

    async def wait_for_phone(*_):
        await trio.sleep(60)
        return {"type": "http.request", "more_body": True}

    turns = VisitorTurns()
    async with trio.open_nursery() as nursery:
        for method in ("POST", "GET") * 2:
            nursery.start_soon(turns.serve, answer, {"method": method}, wait_for_phone, wait_for_phone, "Ben")
    assert starts == [0] * 4


async def test_pages_are_not_built_for_a_visitor_who_has_left(autojump_clock):
    starts = []

    async def build_page(*_):
        starts.append(trio.current_time())
        autojump_clock.jump(1)

    async def leave():
        await trio.sleep_until(0.5)
        return {"type": "http.disconnect"}

    ask = partial(VisitorTurns().serve, build_page, {"method": "GET"})
    async with trio.open_nursery() as nursery:
        for _ in range(20):
            nursery.start_soon(ask, leave, None, "guests")
    await ask(trio.sleep_forever, None, "guests")
    assert starts == [0, 1.25]
