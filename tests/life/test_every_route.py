"""A law: no route tells an outsider anything, and all but the listed ones refuse before they read a body."""

import re
from collections import Counter
from contextlib import closing
from functools import partial
from html import unescape
from http.client import HTTPConnection
from unittest import mock

import pytest
from litestar import get

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.web.app import _build_litestar_app, build_closed_litestar_app, build_litestar_app
from folkmoot.web.route_access import OPEN_ROUTES
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, remove, revoke
from tests.life import stories
from tests.life.page_links import serve_pages
from tests.life.test_all_texts import live_a_while
from tests.support.councils import small_councils
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.hosts import HostHome, host_council
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_requests import (
    ADA,
    BEN,
    CYD,
    ask,
    create_cookie,
    found_council,
    get_path,
    open_for_phones,
    open_hall,
)

pytestmark = pytest.mark.trio
MARK = "<zq9 a='1' b=\"2\">"
NAME = "Tenants of zq9"


def list_routes(app):
    return [
        (method, route.path, handler)
        for route in app.routes
        for handler in route.route_handlers
        for method in handler.http_methods - {"OPTIONS"}
    ]


def fill(pattern, council, other):
    address = re.sub(r"{\w+:int}", "0", pattern.replace("{council:str}", council))
    return re.sub(r"{[^}]*}", other, address)


def live_with_marks():
    """Return a commune that has used each feature, with markup at the end of its names and texts."""
    plain = small_councils.attachment
    with (
        mock.patch.object(small_councils, "attachment", lambda text: plain(text if text[:1] in "{[<" else text + MARK)),
        # A cached commune would lack the marks, or pass them on to other tests.
        mock.patch.object(stories, "_pickle_new_commune", stories._pickle_new_commune.__wrapped__),
    ):
        return live_a_while()


def name_route(method, pattern):
    return f"{method} {re.sub(r':[a-z]+}', '}', pattern)}"


async def find_breaches(pages, routes, cookie, subject, refusals=(403,)):
    """Return the routes that show the mark, fail, or should refuse unread and do not."""
    breaches = []
    for method, pattern, _ in sorted(routes, key=lambda route: route[1] == "/done"):  # That one ends the session.
        address = fill(pattern, format_operation_id(pages.world.council.id), format_operation_id(subject))
        reply = await ask(pages, method, address, b"{}", cookie)
        is_refused = reply.status in refusals and not reply.taken
        if (
            b"zq9" in reply.body
            or reply.status >= 500
            or not (is_refused or name_route(method, pattern) in OPEN_ROUTES)
        ):
            breaches.append((method, pattern, reply.status))
    return breaches


async def test_the_list_names_exactly_the_routes_without_a_visit():
    routes = list_routes(build_litestar_app(secure=False)) + list_routes(build_closed_litestar_app())
    names = {
        name_route(method, path) for method, path, one in routes if "visit" not in one.parsed_fn_signature.parameters
    }
    assert names == OPEN_ROUTES


async def test_a_route_without_a_check_is_for_members_and_the_law_finds_an_open_one_that_tells(tmp_path):
    @get(["/c/{council:str}/careless", "/careless", "/words"], sync_to_thread=False)
    def tell() -> str:
        return NAME

    careless = _build_litestar_app([tell])
    world = found_council(NAME)
    async with open_hall(tmp_path, world) as pages:
        pages.app = lambda scope, receive, send: careless(scope | {"state": {"hall": pages.hall}}, receive, send)
        assert await find_breaches(pages, list_routes(careless), "", world.council.id) == [("GET", "/words", 200)]
        for path in ("/careless", f"{get_path(world)}/careless"):
            assert (await ask(pages, "GET", path, cookie=create_cookie(pages, ADA))).status == 200


@pytest.mark.slow
async def test_every_route_refuses_every_kind_of_outsider(tmp_path):
    world = found_council(NAME)
    subject = world.proposal(ADA, MARK, MARK)
    applicant, removed, left, robbed, neighbour = map(Person, ("Pia", "Rex", "Lou", "Sam", "Ned"))
    for who in (removed, left, robbed):
        world.admit(who, ADA, BEN, CYD)
    world.request(world.invite(ADA), applicant)
    other = World(neighbour, small_charter("Elm Row"))
    routes = list_routes(build_litestar_app(secure=True))
    async with open_pages(tmp_path / "home", world) as local:
        await local.node.service.submit([wire(one) for one in other.said])
        pages = open_for_phones(local)
        former = [create_cookie(pages, who) for who in (removed, left, robbed)]
        for cookie in former:
            assert b"zq9" in (await ask(pages, "GET", get_path(world), cookie=cookie)).body
        remove(world, removed, ADA, BEN, CYD, left, robbed)
        leave(world, left)
        revoke(world, robbed)
        world.epoch()
        await pages.hears()
        for cookie in ("", create_cookie(pages, applicant), create_cookie(pages, neighbour), *former):
            assert await find_breaches(pages, routes, cookie, subject) == []

        for method, pattern, _ in routes:
            address = fill(pattern, format_operation_id(other.council.id), format_operation_id(subject))
            send = partial(ask, pages, method, address, b"{}", create_cookie(pages, neighbour))
            if pattern.count("{") > 1:
                assert b"zq9" not in (await send()).body, "an id of another council"
            if method != "GET" and not pattern.startswith("/rescue/api/"):
                assert (await send(origin="null")).status == 403, pattern
        local_routes = {route[:2] for route in list_routes(build_litestar_app(secure=False))}
        for method, pattern in local_routes - {route[:2] for route in routes}:
            for hall in (pages, local):
                assert 300 <= (await ask(hall, method, fill(pattern, "", "x"), b"{}")).status < 500, pattern


@pytest.mark.slow
async def test_a_closed_public_council_shows_guests_nothing_and_members_only_the_download(tmp_path):
    world = found_council(NAME, visibility="public")
    subject = world.proposal(ADA, MARK, "Quince Road")
    routes = list_routes(build_litestar_app(secure=True))
    async with open_hall(tmp_path, world) as pages:
        assert b"zq9" in (await ask(pages, "GET", get_path(world))).body
        save_hosted_room(pages.hall.local.config.home, HostedRoom("https://hall.test", HostNotice("A host"), "Unpaid"))
        closed = open_for_phones(pages)
        assert await find_breaches(closed, routes, "", subject, (403, 404, 405)) == []
        cookie = create_cookie(closed, ADA)
        for path in ("/", get_path(world)):
            assert (await ask(closed, "GET", path, cookie=cookie)).status == 410
        for method, pattern, _ in routes:
            if pattern.startswith(("/c/", "/operations")):
                address = fill(pattern, format_operation_id(world.council.id), format_operation_id(subject))
                reply = await ask(closed, method, address, b"{}", cookie)
                assert (reply.status in (405, 410), b"Quince" in reply.body) == (True, False), pattern
        download = await ask(closed, "GET", f"/everything/{format_operation_id(world.council.id)}", cookie=cookie)
        assert download.body.startswith(b"PK")


@pytest.mark.long
async def test_a_blocked_public_council_answers_on_no_route_even_to_a_member(tmp_path, warm_moot):
    world = found_council(NAME, visibility="public")
    subject = format_operation_id(world.proposal(ADA, MARK, MARK))
    host = HostHome(tmp_path / "host")
    await host_council(host, "k7fqm2xw9d", world)
    with host.running(warm_moot):
        phone = host.phone("k7fqm2xw9d", ADA)
        assert phone.sign_in() == 200
        assert b"zq9" in phone.ask(get_path(world))[1]
        assert host.moot("gate", "block", "k7fqm2xw9d", "--reason", "A court asked for it.").code == 0
        with closing(HTTPConnection(phone.name, phone.port)) as connection:
            connection.auto_open = 0  # It must never look the name up.
            routes = list_routes(build_litestar_app(secure=True))
            connection.sock = phone.connect()
            for method, pattern, _ in routes:
                address = fill(pattern, format_operation_id(world.council.id), subject)
                connection.request(method, address, headers={"cookie": phone.cookie, "origin": phone.origin})
                reply = connection.getresponse()
                assert (reply.status in (404, 405, 410), b"zq9" in reply.read()) == (True, False), pattern


async def test_a_second_founding_is_refused_without_the_name(tmp_path):
    async with open_hall(tmp_path, found_council("Tenants of Mill Lane")) as pages:
        save_hosted_room(pages.hall.local.config.home, HostedRoom("https://hall.test", HostNotice("A host")))
        reply = await ask(open_for_phones(pages), "POST", "/begin/draft", {"name": "x"})
    assert reply.status >= 400
    assert b"Tenants" not in reply.body


@covered_by("tests/unit/web/test_formatted_text.py::test_the_visible_characters_are_the_signed_ones")
async def test_members_pages_escape_markup_and_are_not_cached(tmp_path):
    c = live_with_marks()
    async with serve_pages(tmp_path, c) as local:
        pages = open_for_phones(local)
        council = format_operation_id(c.council.id)
        cookie = create_cookie(pages, c.people["Ada"].person)
        routes = [route for route in list_routes(build_litestar_app(secure=True)) if route[1].startswith("/c/")]
        todo = [fill(path, council, "") for method, path, _ in routes if method == "GET" and path.count("{") == 1]
        todo.append(f"{get_path(c.world)}/search?q=%3Czq9")
        kinds = Counter()
        wrong = []
        marked = 0
        for address in todo:
            reply = await ask(pages, "GET", address, cookie=cookie)
            page = reply.body.decode() if "html" in reply.headers.get("content-type", "") else ""
            marked += "zq9" in page
            is_raw = any(part in page for part in ("<zq9", "a='1'", 'b="2"'))
            if is_raw or reply.status >= 500 or reply.headers["cache-control"] not in ("no-store", "no-cache"):
                wrong.append((address, reply.status))
            for link in map(unescape, re.findall(r'href="(/c/[^"#]+)', page)):
                if link not in todo and kinds[kind := re.sub(r"\w{50,}|\d+|=[^&]*", "", link)] < 4:
                    kinds[kind] += 1
                    todo.append(link)
    assert marked > 30
    assert wrong == []
