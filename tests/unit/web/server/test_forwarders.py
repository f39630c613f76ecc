"""Tests of requests that a tunnel or proxy brings to the port for `localhost`.

A tunnel adds nothing to a request. So the node sees exactly what a browser of the tunnel's user would send.
"""

import os
from collections.abc import Iterator
from urllib.parse import urlsplit

import pytest

from node.runtime.demo.village import Home as NodeProcess
from node.views.schemas.hall import HallAnswer
from tests.support.nodes.homes import Home
from tests.support.pages.local_browser import STRANGER, Browser

pytestmark = pytest.mark.slow
NAME = "mill.localhost"


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Home:
    return Home(tmp_path_factory.mktemp("forwarders") / "laptop")


@pytest.fixture(scope="module")
def forwarder(home: Home) -> Iterator[Browser]:
    """A program of the node's own user. The node has a public name, but no certificate."""
    with home.config.settings_path.open("a") as settings:
        settings.write(f'hall = "{NAME}"\n')
    node = NodeProcess("Laptop", home.path)
    node.start()
    try:
        node.wait_until_ready()
        yield Browser(urlsplit(home.client().get("/v1/hall", HallAnswer).here).port)
    finally:
        node.stop()


def test_an_administrators_forwarder_serves_the_public_name_only_with_the_header(forwarder: Browser) -> None:
    for method, path, body in (("GET", "/check", None), ("POST", "/challenge", {})):
        headers = {"host": NAME.upper(), "origin": f"https://{NAME}"}
        refused = forwarder.ask(method, path, body, **headers)
        assert refused.status == 421
        assert "look like the server’s administrator" in refused.said
        assert "X-Forwarded-For" in refused.said
        assert forwarder.ask(method, path, body, **headers, x_forwarded_for="127.0.0.2").status == 200


def test_the_refusal_of_a_forwarder_is_logged_once(forwarder: Browser, home: Home) -> None:
    for _ in range(2):
        assert forwarder.ask("GET", "/check", host=NAME).status == 421
    assert home.config.log_path.read_text().count("X-Forwarded-For") == 1


def test_the_owner_still_sets_up_the_node_through_one_forwarded_port(forwarder: Browser) -> None:
    assert forwarder.ask("GET", "/").status == 200
    assert forwarder.ask("POST", "/begin/draft", {"name": "Mill"}).status == 200


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can connect as another user")
def test_a_services_proxy_needs_no_header(forwarder: Browser) -> None:
    assert forwarder._replace(user=STRANGER).ask("GET", "/check", host=NAME).status == 200


@pytest.mark.parametrize("header", ["forwarded", "via", "x_forwarded_for", "x_real_ip"])
def test_the_meetings_screen_is_refused_through_a_proxy(forwarder: Browser, header: str) -> None:
    assert forwarder.ask("GET", "/wall").status == 200
    assert forwarder.ask("GET", "/wall", **{header: "127.0.0.2"}).status == 403
