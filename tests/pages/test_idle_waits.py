"""Tests that a wait for a page ends once nothing is working on it, and not before."""

import subprocess
import sys

import pytest

from tests.pages.halls import Phones
from tests.pages.idle_waits import NothingLeftToDo, idle_limit
from tests.pages.time_limit import OutOfTime, time_limit
from tests.pages.webkit import expect
from tests.support.pages.intercepted_requests import take

pytestmark = pytest.mark.long
WORK_THEN_ANSWER = """
import os, socket, sys, time
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
if os.fork():  # As with a node in the background, the process that the test has started ends.
    sys.exit()
connection, _ = server.accept()
connection.recv(65536)
end = time.monotonic() + 2
while time.monotonic() < end:
    os.sched_yield()
connection.sendall(b"HTTP/1.0 200 OK\\r\\ncontent-type: text/html\\r\\n\\r\\n<h1>At last</h1>")
"""


def test_assertions_and_events_fail_early_too(phones: Phones) -> None:
    phone = phones.new()
    with pytest.raises(NothingLeftToDo, match="Approved"), idle_limit(0.2):
        expect(phone.get_by_text("Approved")).to_be_visible()
    with pytest.raises(NothingLeftToDo), idle_limit(0.2), phone.expect_download():
        pass


def test_a_wait_goes_on_while_a_detached_process_works(phones: Phones) -> None:
    phone = phones.new()
    with subprocess.Popen([sys.executable, "-IS", "-c", WORK_THEN_ANSWER], stdout=subprocess.PIPE) as starter:
        port = int(starter.stdout.readline())
    with idle_limit(0.6):
        phone.goto(f"http://127.0.0.1:{port}")
    expect(phone.get_by_role("heading")).to_have_text("At last")


def test_endless_polling_and_an_endless_call_fail_and_leave_the_browser_usable(phones: Phones) -> None:
    phone = phones.new()
    with pytest.raises(OutOfTime), time_limit(0.2):
        take(phone, [])
    with pytest.raises(OutOfTime), time_limit(0.2):
        phone.evaluate("() => (self.endless = new Promise(() => {}))")
    assert phone.evaluate("1 + 1") == 2
