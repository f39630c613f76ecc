"""Tests of requests that a tunnel or proxy brings to the port for `localhost`.

A tunnel adds nothing to a request. So the node sees exactly what a browser of the tunnel's user would send, but the
visitor reaches no other port.
"""

import os
import socket
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from msgspec.structs import replace

from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.demo.village import free_ports
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot.web.app import build_litestar_app
from folkmoot.web.auth.local_pass import LocalPass
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import STRANGER, Browser

pytestmark = pytest.mark.slow
NAME = "mill.localhost"
BODY = {
    "name": "Taken",
    "people": 6,
    "text": "",
    "envelope": "",
    "council": "",
    "stays_on": True,
    "open": False,
    "shown": 0,
    "origin": "",
    "path": "/who",
    "body": {},
}
"""Has the fields of every form of an administrator, so that no route refuses it as malformed."""


def run_node(home: Path, port: int = 0, **settings: str):
    return run_in_thread(home, settings=replace(LOOPBACK, hall_port=port, **settings))


def list_routes(secure: bool) -> set[tuple[str, str]]:
    return {
        (method, route.path) for route in build_litestar_app(secure).routes for method in route.methods - {"OPTIONS"}
    }


def list_local_routes() -> list[tuple[str, str]]:
    """List the routes that phones do not have, and the others that trust a visitor at this computer."""
    shared = {("GET", "/wall"), ("GET", "/wall/events"), ("POST", "/begin/draft")}
    return sorted(list_routes(secure=False) - list_routes(secure=True) | shared)


@pytest.fixture(scope="module")
def owner(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    """A browser of the node's own user. The node has a council and a public name, but no certificate."""
    with run_node(tmp_path_factory.mktemp("forwarders") / "home", hall=NAME) as node:
        browser = Browser(urlsplit(node.home.client().get("/v1/hall", HallAnswer).here).port)
        assert browser.begins(Person("Ana")).status == 200
        yield browser


def assert_refused_everywhere(visitor: Browser, *answered: str) -> None:
    routes = list_local_routes()
    assert ("POST", "/keeper/backup") in routes
    for method, path in routes:
        address = path.replace("{name:str}", "a") + "?council=a"
        response = visitor.ask(method, address, BODY if method == "POST" else None, accept="*/*")
        assert response.status == (302 if path in answered else 403), (method, path, response)


def test_a_tunnels_visitor_gets_no_route_of_an_administrator(owner: Browser) -> None:
    assert_refused_everywhere(owner._replace(is_tunnelled=True))
    address = owner.ask("POST", "/keeper/backup", {}).said["address"]
    assert owner._replace(is_tunnelled=True).ask("GET", address, accept="*/*").status == 403
    assert owner.ask("GET", address).status == 200


def test_a_tunnels_visitor_cannot_set_up_a_new_node(tmp_path: Path) -> None:
    with run_node(tmp_path / "home") as node:
        owner = Browser.at(node.home.config)
        assert_refused_everywhere(owner._replace(is_tunnelled=True), "/keeper")
        assert owner.begins(Person("Ana")).status == 200


def test_members_pages_need_no_pass(owner: Browser) -> None:
    visitor = owner._replace(is_tunnelled=True)
    assert "Mill Street" in visitor.sees(Person("Ana"))
    assert visitor.ask("GET", "/check", host=NAME).status == 200
    assert visitor.ask("POST", "/challenge", {}, host=NAME, origin=f"https://{NAME}").status == 200


@pytest.mark.parametrize("header", ["forwarded", "via", "x_forwarded_for", "x_real_ip"])
def test_the_meetings_screen_is_refused_through_a_proxy(owner: Browser, header: str) -> None:
    assert owner.ask("GET", "/wall").status == 200
    assert owner.ask("GET", "/wall", **{header: "127.0.0.2"}).status == 403


def test_the_second_port_gives_no_pass_to_proxies_or_other_sites(owner: Browser) -> None:
    assert owner.fetch_pass()
    assert not owner.fetch_pass(via="1.1 proxy")
    assert not owner.fetch_pass(host=f"mill.example:{owner.find_second_port()}")


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can connect as another user")
def test_a_pass_works_only_for_the_user_who_fetched_it(owner: Browser) -> None:
    other = owner._replace(user=STRANGER)
    tunnel = owner._replace(is_tunnelled=True)
    assert other.ask("GET", "/wall").status == 200
    assert other.ask("GET", "/keeper").status == 403
    assert other._replace(is_tunnelled=True).ask("GET", "/keeper", cookie=owner.fetch_pass()).status == 303
    assert tunnel.ask("GET", "/keeper", cookie=other.fetch_pass()).status == 303
    assert tunnel.ask("GET", "/keeper", cookie=f"{other.fetch_pass()}; {owner.fetch_pass()}").status == 200


def test_a_pass_outlasts_a_restart_and_opens_no_other_node(tmp_path: Path) -> None:
    (port,) = free_ports(1)
    with run_node(tmp_path / "home", port):
        cookie = Browser(port).fetch_pass()
    for home, status in (("home", 200), ("other", 303)):
        with run_node(tmp_path / home, port):
            assert Browser(port, is_tunnelled=True).ask("GET", "/wall", cookie=cookie).status == status


def test_the_second_port_is_the_next_one_and_opens_when_it_is_needed(tmp_path: Path) -> None:
    (port,) = free_ports(1)
    with run_node(tmp_path / "home", port):
        socket.create_server(("127.0.0.1", port + 1)).close()
        assert Browser(port).find_second_port() == port + 1


@pytest.mark.parametrize("host", ["127.0.0.1", "::1"])
def test_no_browser_is_sent_to_a_program_that_has_the_next_port(tmp_path: Path, host: str) -> None:
    (port,) = free_ports(1)
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    with closing(socket.create_server((host, port + 1), family=family)), run_node(tmp_path / "home", port):
        browser = Browser(port)
        second = browser.find_second_port()
        assert second != port + 1
        assert browser.ask("GET", "/wall").status == 200
        page = browser._replace(is_tunnelled=True).ask("GET", "/wall", sec_fetch_mode="navigate")
        assert f"-L {second}:localhost:{second}" in page.said


def test_a_pass_works_although_its_secret_cannot_be_saved(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    passes = LocalPass(4749, tmp_path)
    scope = {"headers": [(b"cookie", passes.build_header(1000).partition(b";")[0])]}
    assert passes.is_shown(scope, 1000)
    assert not passes.is_shown(scope, 1001)
    assert "was not saved" in caplog.text
