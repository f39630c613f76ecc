"""Tests of a node that systemd starts: systemd keeps the pages' address open.

A page there says what to do if the node fails.
"""

import contextlib
import http.client
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.support.systemd_notify import HALL_PORT
from folkmoot.web.startup_page import describe_fault
from scripts.libraries import PINNED, list_dependencies
from tests.support.harness.child_processes import run_child
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import Browser

_INHERIT_SOCKETS = """
import os, sys
port, *handed = map(int, sys.argv[1:])
for place, one in enumerate(handed):
    os.dup2(one, 3 + place)
os.environ |= {"LISTEN_PID": str(os.getpid()), "LISTEN_FDS": str(len(handed))}
"""
"""What systemd does before it starts a program, as Python code."""
_OPEN_SOCKETS = """
from folkmoot.runtime.startup.ports import _open_on_localhost
print([one.getsockname()[0] for one in _open_on_localhost(port)], _open_on_localhost(0)[0].getsockname()[1] != port)
"""
_SERVE_EXPLANATION = """
os.dup2(1, 2)
from folkmoot.web import startup_page
startup_page.HALL_PORT = port
startup_page.serve_explanation(("The disk is full.", "<b>"), "moot: as it says itself", 600)
"""

_SERVE_PROGRESS = """
from folkmoot.web import startup_page
startup_page.HALL_PORT = port
startup_page.READ_PROGRESS.percent = 40
with startup_page.serve_startup_page() as opens:
    input()
    opens()
    opens()
    print("it is over")
"""


@pytest.fixture
def sockets() -> Iterator[list[socket.socket]]:
    """Sockets for one port on both addresses of `localhost`."""
    with (
        socket.create_server(("127.0.0.1", 0)) as first,
        socket.create_server(("::1", first.getsockname()[1]), family=socket.AF_INET6) as second,
    ):
        yield [first, second]


def start_with_sockets(
    code: str, sockets: list[socket.socket]
) -> contextlib.AbstractContextManager["subprocess.Popen[str]"]:
    """Start Python code that receives these sockets as from systemd."""
    handed = [one.fileno() for one in sockets]
    command = [sys.executable, "-c", _INHERIT_SOCKETS + code, str(sockets[0].getsockname()[1]), *map(str, handed)]
    return run_child(command, pass_fds=handed, stdin=subprocess.PIPE, stdout=subprocess.PIPE)


@pytest.mark.slow
def test_a_node_uses_the_sockets_that_systemd_holds(sockets: list[socket.socket]) -> None:
    with start_with_sockets(_OPEN_SOCKETS, sockets) as node:
        assert node.communicate()[0] == "['127.0.0.1', '::1'] True\n"


@pytest.mark.slow
def test_startup_page_explains_why_the_node_is_off(sockets: list[socket.socket]) -> None:
    with start_with_sockets(_SERVE_EXPLANATION, sockets) as standing:
        for listener in sockets:
            host, port = listener.getsockname()[:2]
            with contextlib.closing(http.client.HTTPConnection(host, port)) as connection:
                connection.request("GET", "/c/anything", headers={"accept-language": "de"})
                response = connection.getresponse()
                page = response.read().decode()
            assert (response.status, response.headers["cache-control"]) == (503, "no-store")
            assert '<html lang="de" dir="ltr">' in page
            assert "Die Festplatte ist voll." in page
            assert "&lt;b&gt;" in page
            assert "as it says itself" not in page  # A tunnel's visitor gets the same page.
            assert "journalctl -u folkmoot" in page
        standing.terminate()
        assert standing.communicate()[0] == "moot: as it says itself\n"
    # Nothing responds now, but the address stays bound, so no other program can take it.
    with socket.create_connection(sockets[0].getsockname()), pytest.raises(OSError, match="in use"):
        socket.create_server(sockets[0].getsockname())


@pytest.mark.slow
def test_visitors_during_the_start_see_its_progress(sockets: list[socket.socket]) -> None:
    with start_with_sockets(_SERVE_PROGRESS, sockets) as starting:
        page = request_page(sockets[1], "de")
        assert "Einen Moment" in page
        assert "40 von 100" in page
        assert starting.stdout is not None
        assert starting.communicate("\n")[0] == "it is over\n"
    with socket.create_connection(sockets[0].getsockname()):
        pass  # the connection is queued until the pages start


def request_page(one: socket.socket, language: str) -> str:
    with contextlib.closing(http.client.HTTPConnection(*one.getsockname()[:2])) as connection:
        connection.request("GET", "/", headers={"accept-language": language})
        response = connection.getresponse()
        assert response.status == 503
        return response.read().decode()


def test_each_fault_has_its_advice(monkeypatch: pytest.MonkeyPatch) -> None:
    assert describe_fault(Refused("store", "folkmoot.db: it is damaged."))[0] == "The data stored here is damaged."
    assert (
        describe_fault(Refused("settings", "settings.toml is wrong."))[0]
        == "Something on this computer has to be fixed first."
    )


def test_default_port_redirects_to_the_pages(
    sockets: list[socket.socket], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Systemd opens the usual address of the pages, which then leads to the real one.

    The pages have another address if `hall_port` is set, or if another program used the usual port at the founding.
    """
    monkeypatch.setattr(
        "folkmoot.web.server.default_port.list_inherited_sockets",
        lambda port: [listener.dup() for listener in sockets] if port == HALL_PORT else [],
    )
    with run_in_thread(tmp_path / "home") as node:
        pages = Browser.at(node.home.config).port
        for listener in sockets:
            host, port = listener.getsockname()[:2]
            with contextlib.closing(http.client.HTTPConnection(host, port)) as connection:
                connection.request("GET", "/keeper")
                response = connection.getresponse()
                response.read()
            assert (response.status, response.headers["location"]) == (307, f"http://localhost:{pages}/keeper")


def test_package_reports_an_unsupported_python_version() -> None:
    """The test starts the command from a checkout, where it does not know for which version
    of Python it was compiled.
    """
    command = Path(__file__).parents[3] / "scripts" / "package" / "moot.py"
    done = subprocess.run([sys.executable, command, "node", "run"], capture_output=True, text=True, check=False)
    version = ".".join(map(str, sys.version_info[:2]))
    assert (done.returncode, done.stderr) == (
        1,
        f"moot: Python {version} is too new for this package of Folkmoot. Install a newer package.\n",
    )


def test_the_package_pins_every_library_that_is_used() -> None:
    pinned = {line.partition("==")[0] for line in PINNED.read_text().splitlines() if "==" in line}
    assert pinned == set(list_dependencies()), "after a change of `dependencies`: python -m scripts.libraries"
