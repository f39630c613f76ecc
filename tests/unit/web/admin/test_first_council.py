"""Tests of founding a council at the node's own computer: who may do it, with how many members, and only once."""

import os
import re
import socket
import threading
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from html import unescape
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.serialization.invitation_ticket import Ticket, format_ticket
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.motions.charter_sentences import word_charter
from folkmoot.web.admin.founding_choices import create_chosen_charter
from folkmoot.web.auth.local_users import is_administrator
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import SECRET_RULES, parse_charter
from folkmoot_protocol.council.operations.kinds import Found, parse_body
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import MAX_ENVELOPE, Draft, decode_envelope
from tests.support.councils.small_councils import Person, World, attachment, wire
from tests.support.nodes.homes import RunningNode, run_in_thread
from tests.support.pages.local_browser import STRANGER, Browser, HttpResponse, sign_founding
from tests.support.pages.page_client import open_pages

ANA, BEN = Person("Ana"), Person("Ben")
ASKED = {"name": "Mill Street", "people": 6}
needs_root = pytest.mark.skipif(bool(os.geteuid()), reason="only root gives a connection to another user")


@pytest.fixture(scope="module")
def empty(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[RunningNode, Browser]]:
    """A running node without a council, and a browser on the same computer."""
    with run_in_thread(tmp_path_factory.mktemp("empty") / "home") as node:
        yield node, Browser.at(node.home.config)


def test_a_person_at_the_computer_founds_its_only_council(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        browser = Browser.at(node.home.config)
        status, page = browser.ask("GET", "/")
        assert (status, "How you will decide" in page) == (200, True)
        signed = [sign_founding(who, browser.ask("POST", "/begin/draft", ASKED).said) for who in (ANA, BEN)]
        results: list[tuple[int, int, HttpResponse]] = []

        def press(who: int) -> None:
            answer = browser.ask("POST", "/begin", signed[who])
            results.append((answer.status, who, answer))

        threads = [threading.Thread(target=press, args=[who]) for who in (0, 1)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        (first_status, first, _), (second_status, second, refusal) = sorted(results)
        assert (first_status, second_status) == (200, 409)
        [council] = node.node.service.councils.values()
        [member] = council.head.members.values()
        assert (member.person, list(member.devices)) == ((ANA, BEN)[first].key, [(ANA, BEN)[first].device()])
        assert list(member.nodes) == [node.node.service.node]
        for answer in (refusal, browser.begins((ANA, BEN)[second])):
            assert answer.said == {"rule": "begun", "message": "There is already a council here: Mill Street."}
        assert is_administrator(os.geteuid(), node.home.config.hall_path)
        assert "This page is for members." in browser.ask("GET", "/").said


@pytest.mark.parametrize(("choice", "quorum"), [({}, 15), ({"voters_decide": True}, 6)])
def test_voters_decide_only_if_the_founder_chooses_it(
    empty: tuple[RunningNode, Browser], choice: dict[str, bool], quorum: int
) -> None:
    drafted = empty[1].ask("POST", "/begin/draft", {"name": "Mill Street", "people": 30, **choice})
    body = decode(bytes.fromhex(drafted.said["body"]), MAX_ENVELOPE)
    assert parse_charter(body["charter"]).ballots.quorum.needed(30) == quorum


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "country", "preset"),
    [("", "", None), ("", "de", None), ("owners", "es", "other"), ("other", "", "other")]
    + [(*name.split("-"), name) for name in SUGGESTED_RULES if name != "other"],
)
def test_the_founder_signs_the_rules_that_the_page_shows(
    empty: tuple[RunningNode, Browser], kind: str, country: str, preset: str | None
) -> None:
    rules = re.findall(r'<p class="rule"(?: data-choices="(.*?)")?[^>]*>(.*?)</p>', empty[1].ask("GET", "/").said)
    for voters in ("", "decide"):
        choices = {"kind": kind, "country": country, "voters_decide": bool(voters)}
        drafted = empty[1].ask("POST", "/begin/draft", ASKED | choices).said
        data = decode(bytes.fromhex(drafted["body"]), MAX_ENVELOPE)["charter"]
        assert SECRET_RULES in data["rules"]
        assert data.get("assembly") == (preset and build_assembly_rules(SUGGESTED_RULES[preset]))
        shown = {unescape(text) for keys, text in rules if not keys or f"{kind}/{country}/{voters}" in keys.split()}
        assert shown == {
            f"<b>{text} Even one member alone can then decide.</b>" if "however few" in text else text
            for (field, _), text in word_charter(parse_charter(data), load_language()).items()
            if not field.startswith(("name", "purpose", "size."))
        }


@pytest.mark.trio
@pytest.mark.parametrize(("country", "rule"), [("de", ["An item"]), ("at", ["A second vote"]), ("es", [])])
async def test_a_newcomer_is_told_of_a_quorum_of_one(tmp_path: Path, country: str, rule: list[str]) -> None:
    size = {"min": 1, "max": 50, "reason": "A test"}
    world = World(charter=create_chosen_charter("Mill Street", "coop", country, voters_decide=False, size=size))
    request = world.request(world.invite(world.founder), BEN)
    world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    assert world.epoch(world.clock)
    async with open_pages(tmp_path, world) as hall:
        assert re.findall("<b>([^<]*) counts however few", await hall.page(BEN)) == rule


def test_an_unknown_kind_of_council_is_refused(empty: tuple[RunningNode, Browser]) -> None:
    status, reply = empty[1].ask("POST", "/begin/draft", ASKED | {"kind": "guild"})
    assert (status, reply["rule"]) == (400, "kind")


@pytest.mark.parametrize(("people", "least"), [(3, 3), (6, 3), (12, 6), (50, 7)])
def test_minimum_size_is_half_the_group_between_3_and_7(
    empty: tuple[RunningNode, Browser], people: int, least: int
) -> None:
    drafted = empty[1].ask("POST", "/begin/draft", {"name": " Mill \n Street ", "people": people}, accept_language="de")
    body = parse_body(decode_envelope(sign_founding(ANA, drafted.said)).operation)
    assert isinstance(body, Found)
    charter = parse_charter(body.charter)
    assert (charter.name, charter.size.min, charter.size.max) == ("Mill Street", least, 50)
    assert charter.size.reason == f"{people} Leute haben gesagt, dass sie mitmachen"


def test_a_council_that_could_never_decide_is_refused(empty: tuple[RunningNode, Browser]) -> None:
    for people in (-1, 0, 2, 51):
        status, reply = empty[1].ask("POST", "/begin/draft", {"name": "Mill Street", "people": people})
        assert (status, reply["rule"]) == (400, "people")
        assert "3 to 50 people" in reply["message"]
    for name in ("", " \n", "x" * 81):
        status, reply = empty[1].ask("POST", "/begin/draft", {"name": name, "people": 6})
        assert (status, reply["message"]) == (400, "Enter your council’s name, in up to 80 characters.")


def test_requests_from_other_origins_hosts_and_proxies_are_refused(empty: tuple[RunningNode, Browser]) -> None:
    _, browser = empty
    for origin in ("https://mill.test", "http://localhost:1", f"http://127.0.0.1:{browser.port}", "null"):
        assert browser.ask("POST", "/begin/draft", ASKED, origin=origin).status == 403
    assert browser.ask("GET", "/", host="mill.test").status == 421
    assert browser.ask("POST", "/begin/draft", ASKED, host=f"127.0.0.1:{browser.port}").status == 421
    for name in ("forwarded", "via", "x_forwarded_for", "x_real_ip"):
        assert browser.ask("POST", "/begin/draft", ASKED, **{name: "for=192.0.2.1"}).status == 403
        assert "Only an administrator of this computer" in browser.ask("GET", "/", **{name: "192.0.2.1"}).said


@pytest.mark.parametrize("path", ["/begin/draft", "/begin/taken-back", "/keeper/again"])
def test_a_form_for_administrators_says_why_it_refuses_others(empty: tuple[RunningNode, Browser], path: str) -> None:
    status, reply = empty[1].ask("POST", path, ASKED, via="proxy")
    assert (status, reply["rule"]) == (403, "not-administrator")
    assert "Add an administrator" in reply["message"]


@needs_root
@pytest.mark.parametrize("host", ["127.0.0.1", "::1"])
def test_a_proxy_without_forwarding_headers_cannot_found_a_council(
    empty: tuple[RunningNode, Browser], host: str
) -> None:
    _, browser = empty
    if host == "::1":
        with closing(socket.socket(socket.AF_INET6)) as probe:
            if probe.connect_ex((host, browser.port)):
                pytest.skip("this computer has no IPv6")
    server = browser._replace(host=host, user=STRANGER)
    drafted = browser.ask("POST", "/begin/draft", ASKED).said
    assert server.ask("POST", "/begin/draft", ASKED).status == 403
    assert server.ask("POST", "/begin", sign_founding(ANA, drafted)).status == 403
    assert "There is no council here yet." in server.ask("GET", "/").said


def test_founding_that_does_not_name_this_node_is_refused(empty: tuple[RunningNode, Browser]) -> None:
    elsewhere = wire(World().said[0])
    assert decode_envelope(elsewhere).operation.kind == "council.found"
    assert empty[1].ask("POST", "/begin", elsewhere).status == 403


def request_to_join(who: Person, invited: dict[str, Any]) -> bytes:
    """Return the signed request to join a council, as a browser on this computer creates it.

    invited: the node's reply to `/begin/invited`.
    """
    invitation, seed = parse_operation_id(invited["invitation"]), bytes.fromhex(invited["seed"])
    listing = decode(bytes.fromhex(invited["body"]), MAX_ENVELOPE)
    body = {**who.enrolment(invitation), **listing, "name": 0}
    council, depth, name = parse_operation_id(invited["council"]), invited["depth"] + 1, (attachment(who.name),)
    draft = Draft(council, derive_public_key(seed), depth, (invitation,), 0, "council.request", body, name)
    return wire(draft.signed(seed))


def test_an_applicant_cannot_found_a_second_council(empty: tuple[RunningNode, Browser]) -> None:
    _, browser = empty
    world = World()
    invitation = world.invite(world.founder)
    ticket = Ticket(world.council.id, "Mill Lane", invitation.id, invitation.seed, invitation.depth, 0, ())
    text = format_ticket(ticket)
    assert (
        browser.ask("POST", "/begin/invited", {"text": text[:-9]})
        .said["message"]
        .startswith("That is not an invitation")
    )
    request = request_to_join(BEN, browser.ask("POST", "/begin/invited", {"text": text}).said)
    other = format_ticket(replace(ticket, invitation=bytes(32)))
    assert browser.ask("POST", "/begin/join", {"text": other, "envelope": request.hex()}).status == 403
    assert browser.ask("POST", "/begin/join", {"text": text, "envelope": "no hex"}).status == 400
    for _again in range(2):  # The first response was lost, so the person presses again.
        assert browser.ask("POST", "/begin/join", {"text": text, "envelope": request.hex()}).status == 200
    assert browser.ask("POST", "/begin/asked", {}).said == {"state": "waiting"}
    page = browser.ask("GET", "/").said
    assert "You have asked to join." in page
    assert "they can still let you in" in page
    assert 'id="begin"' not in page
    assert browser.begins(ANA).said["rule"] == "joining"
    assert browser.ask("POST", "/begin/taken-back", {}).status == 200
    assert "How you will decide" in browser.ask("GET", "/").said


@needs_root
def test_another_unix_user_cannot_use_the_join_routes(empty: tuple[RunningNode, Browser]) -> None:
    server = empty[1]._replace(user=STRANGER)
    for path in ("invited", "join", "asked", "taken-back"):
        assert server.ask("POST", f"/begin/{path}", {"text": "", "envelope": ""}).status == 403
