"""Tests of the test environment for apps: a node with its API and its pages, and a council with people."""

import http.client
import json
import signal
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from node.runtime.demo.village import _reserve_ports, interrupt_on_termination
from node.testing import hall_at


@pytest.mark.long
@pytest.mark.slow
def test_an_app_gets_a_hall_with_two_members_in_a_few_lines(tmp_path: Path) -> None:
    with hall_at(tmp_path / "street", "ana", "ben") as hall:

        def fetch(url: str, path: str, headers: dict[str, str]) -> tuple[int, bytes]:
            with closing(http.client.HTTPConnection(urlsplit(url).netloc, timeout=60)) as connection:
                connection.request("GET", path, headers=headers)
                response = connection.getresponse()
                return response.status, response.read()

        status, roll = fetch(hall.api, f"/v1/councils/{hall.council}/roll", hall.headers)
        assert (status, [one["name"] for one in json.loads(roll)]) == (200, ["ana", "ben"])
        assert fetch(hall.pages, "/", {})[0] == 403  # for members
        assert hall.by("ben", "propose", "A bench", "--text", "Of larch.")["proposal"]
        assert len(hall.secrets("ana").device_seed) == 32
    with pytest.raises(ConnectionRefusedError):
        fetch(hall.api, "/health", {})


def test_the_types_that_the_helpers_return_can_be_imported() -> None:
    from folkmoot import testing

    from node.engine.home.keystore import Secrets
    from node.runtime.run import Node

    assert (testing.Node, testing.Secrets) == (Node, Secrets)
    assert not hasattr(testing, "Nodes")


def test_port_reservations_do_not_overlap() -> None:
    mine, theirs = _reserve_ports(), _reserve_ports()
    assert not {next(mine) for _ in range(50)} & {next(theirs) for _ in range(50)}


@pytest.mark.parametrize("end", [signal.SIGTERM, signal.SIGHUP])
def test_a_closed_terminal_ends_the_nodes_too(end: signal.Signals) -> None:
    """The test environment's nodes end when the program exits by an exception. If a signal just killed it, they would
    keep running.
    """
    before = {number: signal.getsignal(number) for number in (signal.SIGTERM, signal.SIGHUP)}
    try:
        signal.signal(end, signal.SIG_DFL)  # the test runner may ignore the signal, as under `nohup`
        interrupt_on_termination()
        with pytest.raises(KeyboardInterrupt):
            signal.raise_signal(end)
        signal.signal(end, signal.SIG_IGN)
        interrupt_on_termination()
        signal.raise_signal(end)
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
