"""Tests of a council's web server with its own domain name: it uses TLS, and serves no page without it."""

import socket
from contextlib import closing
from dataclasses import replace

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.cli.actions.page_urls import find_ballot_url
from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.pages.halls import ADA, BEN, Phones, RunningHall
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person

pytestmark = pytest.mark.long


def test_phone_signs_in_at_the_printed_name_of_the_hall(named: RunningHall, browser: Browser) -> None:
    assert named.url.startswith("https://hall.test:")
    with Phones(browser, named.url) as phones:
        phone = phones.of(BEN)
        cookie = next(one for one in phone.context.cookies() if one["name"] == "__Host-moot")
        assert cookie["secure"]
        assert cookie["httpOnly"]
        assert cookie["sameSite"] == "Lax"
        phone.goto(named.asks("Do we paint the door?"))
        phone.emulate_media(media="print")
        expect(phone.get_by_text(f"or open {named.url.removeprefix('https://')}")).to_be_visible()
        expect(phone.locator(".poster svg")).to_be_visible()


def test_the_halls_own_computer_has_the_same_pages_at_localhost(named: RunningHall) -> None:
    place = named.node.ask("GET", "/v1/hall")
    assert place["url"] == named.url
    assert place["here"].startswith("http://localhost:")
    local = replace(named, url=place["here"])
    ada = sign_in_headers(local, ADA)
    # A session at one address is not valid at the other, which has its own cookies.
    assert send_request(local, "GET", local.path.removeprefix(local.url), cookie=ada["cookie"]).status == 200
    assert send_request(named, "GET", local.path.removeprefix(local.url), cookie=ada["cookie"]).status == 403
    # The address that is printed or shown there is the one for phones.
    html = send_request(
        local, "GET", f"{local.path.removeprefix(local.url)}/me?show=add", cookie=ada["cookie"]
    ).said.decode()
    assert f"Open {named.url} on it" in html
    seed, place = Person("letter").seed, local.path.removeprefix(local.url)
    invites = {"key": derive_public_key(seed), "uses": 2, "expires": None}
    letter = {"invitation": format_operation_id(named.node.say(ADA, named.world.council.id, "council.invite", invites))}
    digits = post_json(local, f"{place}/letters", {**letter, "seed": seed.hex()}, **ada).json["digits"]
    html = send_request(local, "GET", f"{place}/letters/{digits}", cookie=ada["cookie"]).said.decode()
    assert "Print it 2 times, and put it through 2 doors. 2 people can ask to join with it" in html
    assert f"Open <b>{named.url}</b> and type" in html


def test_plain_http_request_gets_an_explanation_and_the_address(named: RunningHall) -> None:
    port = int(named.url.rpartition(":")[2])
    with closing(socket.create_connection(("127.0.0.1", port), timeout=60)) as connection:
        connection.sendall(b"GET /c/x HTTP/1.1\r\nHost: hall.test\r\nAccept-Language: en\r\n\r\n")
        answer = b""
        while chunk := connection.recv(4096):
            answer += chunk
    head, _, page = answer.decode().partition("\r\n\r\n")
    assert head.startswith("HTTP/1.1 403 ")
    assert "anyone on the same network could change it" in page
    assert f'<a href="{named.url}/">' in page
    assert "set-cookie" not in head


def test_reminder_of_a_vote_leads_to_its_page(named: RunningHall) -> None:
    council = format_operation_id(named.world.council.id)
    assert find_ballot_url(Client(load_config(named.node.home)), council, "vote") == f"{named.path}/b/vote"
