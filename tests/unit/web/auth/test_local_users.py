"""Tests of identifying the Unix user behind a local request, which the kernel reports at each `localhost` address."""

import grp
import os
import pwd
import socket
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

import pytest

from folkmoot.web.auth import local_users
from folkmoot.web.auth.local_users import find_sender, is_administrator, is_person, save_administrator

STRANGER = 54_321
"""The id of a Unix user that no one else on this computer has."""
WAYS = {"IPv4": ("127.0.0.1", "127.0.0.1"), "IPv6": ("::1", "::1"), "IPv4 as IPv6": ("127.0.0.1", "::ffff:127.0.0.1")}


@pytest.fixture(params=WAYS)
def line(request: pytest.FixtureRequest) -> Iterator[tuple[socket.socket, dict[str, Any]]]:
    """A browser's socket and the ASGI scope of its connection, once for each address of `localhost`."""
    host, asked = WAYS[request.param]
    with ExitStack() as stack:
        family = socket.AF_INET6 if ":" in host else socket.AF_INET
        listener = stack.enter_context(closing(socket.create_server((host, 0), family=family)))
        browser = stack.enter_context(closing(socket.create_connection((asked, listener.getsockname()[1]))))
        ours, client = listener.accept()
        stack.enter_context(closing(ours))
        yield browser, {"client": client[:2], "server": ours.getsockname()[:2], "headers": []}


def test_a_local_connection_belongs_to_the_user_who_opened_it(line: tuple[socket.socket, dict[str, Any]]) -> None:
    assert find_sender(line[1]) == os.geteuid()


@pytest.mark.skipif(bool(os.geteuid()), reason="only root gives a connection to another user")
def test_another_account_is_distinguished(line: tuple[socket.socket, dict[str, Any]]) -> None:
    browser, scope = line
    os.fchown(browser.fileno(), STRANGER, -1)
    assert find_sender(scope) == STRANGER


def test_a_closed_connection_belongs_to_no_user(line: tuple[socket.socket, dict[str, Any]]) -> None:
    browser, scope = line
    browser.sendall(b"GET / HTTP/1.1\r\n\r\n")
    browser.close()
    assert find_sender(scope) is None


@pytest.mark.parametrize(
    "name", ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"]
)
def test_a_forwarded_request_belongs_to_no_user(line: tuple[socket.socket, dict[str, Any]], name: str) -> None:
    scope = line[1]
    assert find_sender({**scope, "headers": [(name.encode(), b"")]}) is None


def test_a_request_from_outside_the_computer_belongs_to_no_user() -> None:
    assert find_sender({"client": None, "server": None, "headers": []}) is None
    assert find_sender({"client": ("192.0.2.1", 5), "server": ("192.0.2.2", 4749), "headers": []}) is None


def make_account(number: int, shell: str = "/bin/bash") -> pwd.struct_passwd:
    return pwd.struct_passwd(("ana", "x", number, number, "", "/home/ana", shell))


def test_service_accounts_and_root_do_not_count_as_people(monkeypatch: pytest.MonkeyPatch) -> None:
    accounts = {
        0: make_account(0),
        33: make_account(33, "/usr/sbin/nologin"),
        999: make_account(999),
        1000: make_account(1000),
        1001: make_account(1001, "/usr/sbin/nologin"),
        61_184: make_account(61_184),
        65_534: make_account(65_534),
        1_234_567: make_account(1_234_567),
    }
    monkeypatch.setattr(os, "geteuid", lambda: 4711)  # The packaged node runs under its own account.
    monkeypatch.setattr(pwd, "getpwuid", accounts.__getitem__)
    assert [user for user in [None, *accounts, 2000, 4711] if is_person(user)] == [1000, 1_234_567, 4711]


def test_lowest_uid_of_a_person_is_read_from_login_defs(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    rules = tmp_path / "login.defs"
    monkeypatch.setattr(local_users, "_LOGIN_DEFS", rules)
    monkeypatch.setattr(os, "geteuid", lambda: 4711)
    monkeypatch.setattr(pwd, "getpwuid", make_account)
    assert not is_person(500)
    rules.write_text("# UID_MIN 1\nUID_MIN\t\t  500\nSYS_UID_MIN 100\n")
    assert is_person(500)
    assert not is_person(499)


def test_the_first_user_and_those_who_may_become_root_are_administrators(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    groups = {2000: [2000], 2001: [2001, 27], 2002: [2002, 99]}
    names = {27: "sudo"}
    monkeypatch.setattr(os, "geteuid", lambda: 4711)
    monkeypatch.setattr(pwd, "getpwuid", make_account)
    monkeypatch.setattr(os, "getgrouplist", lambda _, group: groups[group])
    monkeypatch.setattr(grp, "getgrgid", lambda group: type("Group", (), {"gr_name": names[group]}))
    assert [user for user in (0, 2000, 2001, 2002, 4711) if is_administrator(user, tmp_path)] == [2001, 4711]
    save_administrator(tmp_path, 2000)
    assert is_administrator(2000, tmp_path)
    assert not is_administrator(None, tmp_path)
