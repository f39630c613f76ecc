"""Tests of ports, files, dates and the end of a session, which work differently on Windows."""

import ctypes
import socket
import time
from pathlib import Path

import pytest

from folkmoot.api.server import open_listener
from folkmoot.client import process_of, start
from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support import private_files, system
from folkmoot.support.calendar_time import to_datetime


def test_a_port_is_not_shared() -> None:
    with open_listener(0) as first, pytest.raises(Refused):
        open_listener(first.getsockname()[1])


def test_a_file_is_replaced_once_its_reader_has_finished(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    private_files.write(tmp_path / "file", b"old")
    with (tmp_path / "file").open("rb") as reader:
        monkeypatch.setattr(time, "sleep", lambda _: reader.close())  # It finishes while the writer waits.
        private_files.write(tmp_path / "file", b"new")
        assert reader.closed
    assert private_files.read(tmp_path / "file") == b"new"


def test_a_lock_ends_before_its_file_is_closed(tmp_path: Path) -> None:
    with (tmp_path / "lock").open("wb") as first, (tmp_path / "lock").open("rb") as second:
        system.lock_file(first)
        system.unlock_before_closing(second)
        with pytest.raises(BlockingIOError):
            system.lock_file(second)
        system.unlock_before_closing(first)
        system.lock_file(second)


def test_the_time_awake_is_part_of_the_uptime() -> None:
    assert 0 < system.read_run_clock() < 2 * system.read_steady_clock()


def test_a_temporary_folder_in_use_stays(tmp_path: Path) -> None:
    with private_files.open_temporary_folder(tmp_path) as first:
        (first / "file").touch()
        with private_files.open_temporary_folder(tmp_path):
            assert (first / "file").exists()
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("ms", [0, 2**63 - 1])
def test_every_time_of_an_operation_has_a_local_date(ms: int) -> None:
    assert to_datetime(ms).astimezone().year >= 1970


def test_the_user_of_a_connection_is_found() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()) as client:
        assert system.find_connection_user(("127.0.0.2", client.getsockname()[1]), server.getsockname()) is None
        port = socket.htons(client.getsockname()[1])
        if [process for ends, process in system.windows._list_connections() if ends[0][1] == port] == [0]:
            pytest.xfail("Wine does not always say which process owns a connection")
        assert system.find_connection_user(client.getsockname(), server.getsockname()) == system.get_user()


def test_a_node_stops_normally_when_the_session_ends(tmp_path: Path) -> None:
    config, user = Config(tmp_path), ctypes.WinDLL("user32")
    config.settings_path.write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\nhall_port = 0\n')
    start(config)
    window, owner = 0, ctypes.c_ulong()
    try:
        while owner.value != process_of(config):
            window = user.FindWindowExW(None, window, "STATIC", "Folkmoot")
            assert window
            user.GetWindowThreadProcessId(window, ctypes.byref(owner))
        user.SendMessageW(window, 0x16, 1, 0)  # WM_ENDSESSION
        assert "The node has stopped." in config.log_path.read_text()
    finally:
        if process := process_of(config):
            system.request_stop(process, config.lock_path)
