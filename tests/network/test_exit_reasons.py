"""Tests: a node logs why it stops; if it was killed and could not do so, the next start logs it."""

import signal
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.engine.home.config import load_config
from tests.support.nodes.node_processes import InvariantError, NodeProcess
from tests.warm_moot import PreloadedMoot

from .councils import HALL, keys_of

KILLED = "did not stop by itself"


@pytest.fixture
def node(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[NodeProcess]:
    # Child processes inherit the handling of SIGHUP; `nohup`, which may have started the tests, makes them ignore it.
    previous_handler = signal.signal(signal.SIGHUP, signal.SIG_DFL)
    node = NodeProcess(tmp_path / "hall", keys_of(HALL), warm=warm_moot)
    node.settle("/ip4/127.0.0.1/tcp/0")
    node.begin()
    node.ready()
    yield node
    node.end(signal.SIGKILL)
    signal.signal(signal.SIGHUP, previous_handler)


def read_log(node: NodeProcess) -> str:
    return load_config(node.home).log_path.read_text()


def restart_node(node: NodeProcess) -> None:
    node.begin()
    node.ready()


@pytest.mark.long
def test_log_says_how_the_previous_process_ended(node: NodeProcess) -> None:
    assert node.end(signal.SIGHUP) == 0, "as when the terminal is closed that it was started in"
    *_, reason, last = read_log(node).splitlines()
    assert reason.endswith("Stopping: SIGHUP")
    assert last.endswith("The node has stopped.")

    restart_node(node)
    assert KILLED not in read_log(node)
    assert node.end(signal.SIGKILL) == -signal.SIGKILL
    assert KILLED not in read_log(node)

    restart_node(node)
    assert read_log(node).count(KILLED) == 1
    assert node.end(signal.SIGSEGV) == -signal.SIGSEGV
    assert "Fatal Python error: Segmentation fault" in read_log(node), "a crash below Python leaves its last words"


@pytest.mark.slow
def test_node_that_cannot_start_says_why(node: NodeProcess) -> None:
    node.end(signal.SIGTERM)
    with socket.create_server(("127.0.0.1", 0)) as taken:
        node.settle(f"/ip4/127.0.0.1/tcp/{taken.getsockname()[1]}")
        node.begin()
        with pytest.raises(InvariantError, match="does not start"):
            node.ready()
    assert "ERROR folkmoot: The node ends: " in read_log(node).splitlines()[-1]
    assert "set another one under 'listen'" in read_log(node)
