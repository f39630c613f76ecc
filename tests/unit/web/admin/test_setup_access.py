"""Tests of who may set up a node that has no council yet."""

import os
import pwd

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.serialization.invitation_ticket import Ticket, format_ticket
from folkmoot.errors import Refused
from folkmoot.web.admin import pages
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import STRANGER, Browser
from tests.unit.web.admin.test_first_council import request_to_join

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(bool(os.geteuid()), reason="only root gives a connection to another user"),
]

NODE_USER = 54_000
NEIGHBOUR = 54_001


@pytest.fixture(autouse=True)
def shells(monkeypatch):
    """Imitate the accounts of a service and two people. Return their shells, which a test can change."""
    shells = {NODE_USER: "/usr/sbin/nologin", STRANGER: "/bin/bash", NEIGHBOUR: "/bin/bash"}
    find_real_account = pwd.getpwuid

    def find_account(user):
        if user not in shells:
            return find_real_account(user)
        return pwd.struct_passwd((f"user{user}", "x", user, user, "", "/", shells[user]))

    monkeypatch.setattr(pwd, "getpwuid", find_account)
    monkeypatch.setattr("folkmoot.web.auth.local_users.get_user", lambda: NODE_USER)
    return shells


@pytest.fixture
def node(tmp_path):
    with run_in_thread(tmp_path / "home") as node:
        yield node


def open_browser(node, user):
    return Browser.at(node.home.config)._replace(user=user)


def assert_refused(browser):
    for path in ("/", "/keeper/back", "/keeper/rescue", "/bring"):
        page = browser.ask("GET", path)
        assert page.status == 403, path
        assert "Add an administrator" in page.said
    for step in ("invited", "join", "pass", "enrol", "bring", "taken-back"):
        assert browser.ask("POST", f"/begin/{step}", {"text": "", "envelope": ""}).status == 403, step
    for path in ("/begin", "/keeper/restore", "/keeper/rescue", "/keeper/backup"):
        assert browser.ask("POST", path, b"x").status == 403, path


def test_a_node_belongs_to_the_person_who_runs_it(node, shells):
    shells[NODE_USER] = "/bin/bash"
    assert_refused(open_browser(node, STRANGER))
    assert open_browser(node, NODE_USER).begins(Person("Ana")).status == 200


def test_a_new_service_waits_for_an_administrator(node, monkeypatch):
    assert_refused(open_browser(node, STRANGER))
    assert_refused(open_browser(node, NEIGHBOUR))
    with monkeypatch.context() as patch:
        patch.setattr(
            "folkmoot.web.auth.local_users._list_groups", lambda user: {"folkmoot"} if user == NEIGHBOUR else set()
        )
        assert_refused(open_browser(node, STRANGER))
        assert open_browser(node, NEIGHBOUR).begins(Person("Ben")).status == 200
    assert open_browser(node, NEIGHBOUR).ask("GET", "/keeper").status == 200
    assert open_browser(node, STRANGER).ask("GET", "/keeper").status == 403


def test_only_an_administrator_can_withdraw_an_interrupted_request(node, monkeypatch):
    request_join = CouncilService.request_join

    async def store_and_fail(*args):
        await request_join(*args)
        raise Refused("store", "The disk is full.")

    monkeypatch.setattr(CouncilService, "request_join", store_and_fail)
    world = World()
    invitation = world.invite(world.founder)
    text = format_ticket(Ticket(world.council.id, "Mill", invitation.id, invitation.seed, invitation.depth, 0, ()))
    browser = open_browser(node, NODE_USER)
    envelope = request_to_join(Person("Ben"), browser.ask("POST", "/begin/invited", {"text": text}).said)
    assert browser.ask("POST", "/begin/join", {"text": text, "envelope": envelope.hex()}).said["rule"] == "store"
    assert_refused(open_browser(node, STRANGER))
    assert browser.ask("POST", "/begin/taken-back", {}).status == 200
    assert browser.begins(Person("Ben")).status == 200


def test_a_restore_is_refused_if_a_council_is_founded_during_the_upload(node, tmp_path, monkeypatch):
    backup = tmp_path / "mill.backup"
    with run_in_thread(tmp_path / "other") as other:
        assert open_browser(other, NODE_USER).begins(Person("Eve")).status == 200
        assert other.home.moot("backup", str(backup)).code == 0
    browser = open_browser(node, NODE_USER)
    save_upload = pages._save_upload
    founded = []

    async def found_and_save(*args):
        founded.append(await trio.to_thread.run_sync(browser.begins, Person("Ben")))
        return await save_upload(*args)

    monkeypatch.setattr(pages, "_save_upload", found_and_save)
    assert browser.ask("POST", "/keeper/restore", backup.read_bytes()).status == 403
    assert [response.status for response in founded] == [200]
