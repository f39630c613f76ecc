"""Programs read without a key, fork, wait through a restart of their node, and stop when they are told to."""

import asyncio
import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest
import trio

from folkmoot import Reader, Refused
from folkmoot.client import process_of, waiting
from folkmoot.engine.home.config import load_config
from folkmoot.runtime.demo.village import Home as DemoHome
from folkmoot.testing import hall_at
from folkmoot_protocol.ids import format_operation_id
from tests.support.nodes.homes import Home

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("program lifetime")]
MISSING = format_operation_id(bytes(32))


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    with hall_at(tmp_path_factory.mktemp("lifetime") / "hall", "ana") as hall:
        yield hall


@pytest.fixture
def ana(hall):
    return DemoHome("hall", hall.home).open_person("ana")


@pytest.fixture
def has_retried(monkeypatch):
    """An event that is set once a call has found something missing, and begins to wait for it."""
    event, pace = Event(), waiting.pace_attempts

    def announce(deadline):
        for number in pace(deadline):
            yield number
            event.set()

    monkeypatch.setattr(waiting, "pace_attempts", announce)
    return event


def run_python(code, *arguments):
    command = [sys.executable, "-c", code, *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def test_a_reader_needs_no_key_and_loses_nothing_when_it_is_closed(hall, ana, tmp_path):
    bench = ana.at(hall.council).propose("A bench", "Of larch.")
    with pytest.raises(Refused, match="exact name"):
        Reader("Mill", hall.home)
    with Reader("Mill Street", hall.home) as reader:
        assert reader.get(f"/proposals/{bench}")["title"] == "A bench"
        expected, seen = [one["id"] for one in reader.get("/operations", cursor="start")[:2]], []
    with pytest.raises(Refused, match="was closed"):
        reader.get("/roll")
    for _ in expected:
        reader = Reader(hall.council, hall.home)
        for operation in reader.operations(cursor_file=tmp_path / "cursor"):
            seen.append(operation.id)
            reader.close()
    assert seen == expected


def test_closing_ends_loops_and_the_patience_of_a_comment(hall, ana, has_retried):
    listener, writer = ana.at(hall.council), ana.at(hall.council)
    next(events := listener.events())
    with ThreadPoolExecutor() as pool:
        listening, writing = pool.submit(list, events), pool.submit(writer.comment, MISSING, "Agreed.")
        has_retried.wait(60)
        listener.close()
        listening.result()
        assert writer.get("/roll")
        ana.close()
        assert writing.exception().rule == "program-closed"


def test_trio_and_asyncio_cancel_a_loop_in_their_threads(hall):
    def listen(cancel):
        for _ in Reader(hall.council, hall.home).events():
            cancel()

    async def with_trio():
        with trio.CancelScope() as scope:
            await trio.to_thread.run_sync(listen, lambda: trio.from_thread.run_sync(scope.cancel))
        return scope.cancelled_caught

    async def with_asyncio():
        loop, task = asyncio.get_running_loop(), asyncio.current_task()
        await asyncio.to_thread(listen, lambda: loop.call_soon_threadsafe(task.cancel))

    assert trio.run(with_trio)
    # After a browser test, Playwright's event loop still runs in the main thread.
    with ThreadPoolExecutor() as pool, pytest.raises(asyncio.CancelledError):
        pool.submit(asyncio.run, with_asyncio()).result()  # This returns only when the listening thread has ended.


def test_ctrl_c_ends_a_loop_in_a_plain_thread(hall):
    code = """
import sys, threading, folkmoot
threading.Thread(target=list, args=[folkmoot.Reader(*sys.argv[1:]).events()]).start()
raise KeyboardInterrupt
"""
    assert run_python(code, hall.council, hall.home).stderr.endswith("KeyboardInterrupt\n")


def test_a_wait_outlasts_a_restart_and_keeps_its_timeout(hall, ana, has_retried):
    program = ana.at(hall.council)
    text = program.propose("A tree", "A lime.")
    always, never = (Reader(hall.council, hall.home, wait=wait) for wait in (True, False))
    with ThreadPoolExecutor() as pool, program:
        adopted = pool.submit(program.wait_for, text, timeout=None)
        assert has_retried.wait(60)
        with hall.stopped():
            with pytest.raises(TimeoutError, match="not running"):
                always.wait_for(text, timeout=0.2)
            with pytest.raises(Refused, match=r"not running|stopped"):
                never.wait_for(text)
        program.assent(text)
        adopted.result(60)


def test_a_timeout_holds_while_the_node_hangs(hall, monkeypatch):
    monkeypatch.setattr("folkmoot.client.reconnecting_client._GRACE_SECONDS", 0)
    reader, node = Reader(hall.council, hall.home), process_of(load_config(hall.home))
    os.kill(node, signal.SIGSTOP)
    try:
        os.waitpid(node, os.WUNTRACED)
        with pytest.raises(TimeoutError, match="does not answer"):
            reader.wait_for(MISSING, timeout=0)
    finally:
        os.kill(node, signal.SIGCONT)


def test_a_forked_process_has_its_own_connections_and_leaves_the_node_alone():
    code = """
import os, sys
from folkmoot.testing import people
with people("ana") as (ana,):
    bot = ana.at(ana.found("Mill", size={"min": 1, "reason": "a test"}))
    next(events := bot.events())
    ids = [bot.propose(title, "For beans.") for title in ("North", "South")]
    is_parent = bool(os.fork())
    assert {bot.get(f"/proposals/{ids[is_parent]}")["proposal"] for _ in range(30)} == {ids[is_parent]}
    for id in ids:
        assert any(event.data.get("operation") == id for event in events)
    if not is_parent:
        sys.exit()
    assert os.wait()[1] == 0
    assert ana.home.exists() and bot.get("/roll")
"""
    done = run_python(code)
    assert done.returncode == 0, done.stderr


def test_a_forked_process_neither_keeps_nor_ends_an_embedded_node(tmp_path):
    code = """
import multiprocessing, os, psutil, socket, sys, trio
from folkmoot import run_node
async def main():
    async with run_node(sys.argv[1]) as node:
        if not (child := os.fork()):
            sys.exit(3)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 3
        assert (node.home / "run.json").exists()
        ports = [one.laddr.port for one in psutil.Process().net_connections("tcp4") if one.status == "LISTEN"]
        api = int(node.api.rpartition(":")[2])
        peers = {port: await trio.open_tcp_stream("127.0.0.1", port) for port in ports}
        for port, peer in peers.items():
            await peer.send_all(b"GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n" if port == api else b"\\x13/multistream/1.0.0\\n")
            assert await peer.receive_some()
        pool = multiprocessing.get_context("fork").Pool(1)
        kept = psutil.Process(pool.apply(os.getpid)).net_connections()
        assert not [one for one in kept if one.laddr.port in ports], kept
    with pool:
        socket.create_server(("127.0.0.1", api)).close()
        async with run_node(node.home):
            pass
trio.run(main)
"""
    done = run_python(code, Home(tmp_path / "home").path)
    assert done.returncode == 0, done.stderr
