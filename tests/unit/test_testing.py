"""Tests of the test environment for apps: a node with its API and its pages, and a council with people."""

import http.client
import json
import signal
from contextlib import closing
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import _reserve_ports, interrupt_on_termination
from folkmoot.support.system import read_wall_clock
from folkmoot.testing import federation, hall_at
from folkmoot_protocol.time_units import DAY_MS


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
        with pytest.raises(Refused, match="Nothing") as refused:
            hall.by("ben", "ballot", "cast", "Nothing", "yes")
        assert refused.value.rule == "id-unknown"
        assert len(hall.secrets("ana").device_seed) == 32
    with pytest.raises(ConnectionRefusedError):
        fetch(hall.api, "/health", {})


@pytest.mark.long
def test_a_moved_clock_stops_at_the_closing_time_and_signers_follow_it() -> None:
    """Answers from the lowest tier count only if they are recorded and carried up before the deadline."""
    with federation("Region", {"Valley": {"Mill": ["ana", "ben"]}}) as region:
        region.clock.advance("30d")
        start = region.clock.now
        assert start > read_wall_clock() + 29 * DAY_MS
        delegate = region.at("ana")
        ballot = delegate.open_ballot("Which wood?", lasts="7d", options=["Oak", "Ash"], rule="approval")
        delegate.vote(ballot, "Oak")
        for name in "ana", "ben":
            region.at(name, "Mill").instruct(ballot, "Ash")
        comment = region.by("ana", "comment", ballot, "--text", "Either will do.", "-c", "Region")["comment"]
        for id in ballot, comment:
            assert start - 1 <= delegate.get(f"/operations/{id}")["time"] <= region.clock.now
        region.clock.advance("8d")
        assert delegate.get(f"/ballots/{ballot}")["result"]["elected"] == ["Ash"]


@pytest.mark.parametrize("members", [{}, {"Mill": "ana"}, {"Mill": ["ana"], "Barn": ["ana"]}, {"Valley": ["ana"]}])
def test_a_federation_needs_members_with_names_of_their_own(members) -> None:
    with pytest.raises(Refused, match=r"needs a list|is repeated"), federation("Valley", members):
        pass


def test_the_types_that_the_helpers_return_can_be_imported() -> None:
    from folkmoot import testing
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot.runtime.run import Node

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
