"""Tests of who may set up a node that has no council yet."""

import os
import pwd

import pytest

from node.engine.councils.council_service import CouncilService
from node.engine.serialization.invitation_ticket import Ticket, format_ticket
from node.errors import Refused
from node.web.admin import pages
from node.web.auth.local_users import is_administrator, is_unclaimed_service, save_administrator
from protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, seed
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
    monkeypatch.setattr("node.web.auth.local_users.get_user", lambda: NODE_USER)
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


@pytest.mark.parametrize("use", ["key", "teller", "nonce", "host"])
def test_a_service_needs_an_administrator_once_it_is_used(node, use):
    browser = open_browser(node, STRANGER)
    for path in ("/", "/keeper/back", "/keeper/rescue"):
        assert browser.ask("GET", path).status == 200
    if use == "key":
        node.home.person("ana")
    elif use == "teller":
        assert node.home.moot("node", "teller", format_operation_id(seed("a council"))).code == 0
    elif use == "nonce":
        assert node.home.moot("node", "teller", seed("a new council").hex()).code == 0
    else:
        (node.home.config.home / "rooms" / "abcdefghjk").mkdir(parents=True)
    assert_refused(browser)


def test_only_its_sender_can_withdraw_an_interrupted_request(node, monkeypatch):
    request_join = CouncilService.request_join

    async def store_and_fail(*args):
        await request_join(*args)
        raise Refused("store", "The disk is full.")

    monkeypatch.setattr(CouncilService, "request_join", store_and_fail)
    world = World()
    invitation = world.invite(world.founder)
    text = format_ticket(Ticket(world.council.id, "Mill", invitation.id, invitation.seed, invitation.depth, 0, ()))
    browser = open_browser(node, NEIGHBOUR)
    envelope = request_to_join(Person("Ben"), browser.ask("POST", "/begin/invited", {"text": text}).said)
    assert browser.ask("POST", "/begin/join", {"text": text, "envelope": envelope.hex()}).said["rule"] == "store"
    assert_refused(open_browser(node, STRANGER))
    assert browser.ask("POST", "/begin/taken-back", {}).status == 200
    assert_refused(open_browser(node, STRANGER))
    assert browser.begins(Person("Ben")).status == 200


def test_a_restore_is_refused_if_someone_else_claims_the_node_during_the_upload(node, tmp_path, monkeypatch):
    backup = tmp_path / "mill.backup"
    with run_in_thread(tmp_path / "other") as other:
        assert open_browser(other, STRANGER).begins(Person("Eve")).status == 200
        assert is_administrator(STRANGER, other.home.config.hall_path)
        assert other.home.moot("backup", str(backup)).code == 0
    save_upload = pages._save_upload

    async def claim_and_save(*args):
        save_administrator(node.home.config.hall_path, NEIGHBOUR)
        return await save_upload(*args)

    monkeypatch.setattr(pages, "_save_upload", claim_and_save)
    assert open_browser(node, STRANGER).ask("POST", "/keeper/restore", backup.read_bytes()).status == 403
    assert open_browser(node, NEIGHBOUR).begins(Person("Ben")).status == 200


@pytest.mark.parametrize(
    ("name", "user", "is_open"), [("folkmoot", 104, True), ("folkmoot", 4747, False), ("ana", 104, False)]
)
def test_the_account_from_service_install_is_a_service_despite_its_shell(tmp_path, monkeypatch, name, user, is_open):
    account = pwd.struct_passwd((name, "x", user, user, "", "/", "/bin/sh"))
    monkeypatch.setattr(pwd, "getpwuid", {user: account}.__getitem__)
    monkeypatch.setattr("node.web.auth.local_users.get_user", lambda: user)
    assert is_unclaimed_service(tmp_path) == is_open
    save_administrator(tmp_path, NEIGHBOUR)
    assert not is_unclaimed_service(tmp_path)
