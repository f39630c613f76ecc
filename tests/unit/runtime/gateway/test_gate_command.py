"""Tests of `moot gate` when something is wrong: each error says what to do, and no remote computer is asked."""

from collections.abc import Iterator

import pytest

from node.runtime.gateway.invitation import GatewayInvitation, format_invitation
from node.support import private_files
from tests.support.nodes.homes import RunningNode, run_in_thread

LINE = format_invitation(GatewayInvitation(bytes(32), 4747, "mill.gate.test", bytes(16)))


@pytest.fixture(scope="module")
def here(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningNode]:
    """A running node that is not a gateway, and whose record of the gateway that it used is damaged."""
    path = tmp_path_factory.mktemp("here") / "home"
    private_files.write(path / "hall" / "gate.json", b'{"edition":')
    with run_in_thread(path) as one:
        yield one


def test_node_runs_with_a_damaged_gateway_file_and_doctor_suggests_a_fix(here: RunningNode) -> None:
    (found,) = [one for one in here.home.moot("doctor", "--json").json["findings"] if one["check"] == "gate"]
    assert found["state"] == "bad"
    assert "moot gate use INVITATION" in found["message"]


def test_gateway_commands_on_an_ordinary_node_explain_the_setup(here: RunningNode) -> None:
    assert here.home.moot("gate", "list").out == (
        "This computer is not a gate. To make it one, as root: moot service gate DOMAIN\n"
    )
    for words in (("invite", "mill"), ("end", "mill")):
        done = here.home.moot("gate", *words)
        assert (done.code, "moot service gate DOMAIN" in done.err) == (1, True)


def test_invalid_invitation_is_refused_before_any_request(here: RunningNode) -> None:
    for typed, expected in ((LINE[:-3], "Part of the invitation is missing"), ("moot1abc", "start with 'gate1'")):
        done = here.home.moot("gate", "use", typed)
        assert (done.code, expected in done.err, "Requesting the name" in done.err) == (1, True, False)


def test_gate_leave_fails_without_a_gateway(here: RunningNode) -> None:
    done = here.home.moot("gate", "leave")
    assert (done.code, done.err) == (1, "moot: This hall does not use a gate.\n")
