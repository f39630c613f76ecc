"""Tests of `moot gate` when something is wrong: each error says what to do, and no remote computer is asked."""

from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest

from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.gateway.invitation import GatewayInvitation, format_invitation
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.support import private_files
from tests.network.loopback_gates import lead_names_here
from tests.support.councils.small_councils import Teller
from tests.support.nodes.homes import RunningNode, run_in_thread
from tests.support.services.tls_certificates import create_certificate
from tests.walkthroughs.terminal import Step, Terminal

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


@pytest.fixture
def moving(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[RunningNode]:
    """A node whose old name has a certificate, and whose new name has none. Their gateway is off."""
    lead_names_here(tmp_path, monkeypatch)
    hall = tmp_path / "home" / "hall"
    node_port, phone_port = free_ports(2)
    leases = [NameLease(Teller("gate").node, node_port, f"{name}.gate.test:{phone_port}") for name in ("old", "new")]
    private_files.write(hall / "gate.json", msgspec.json.encode({"edition": 1, "holds": {"loans": leases}}))
    private_files.create_folder(hall / "gates")
    create_certificate(hall / "gates" / "old.gate.test", "old.gate.test")
    with run_in_thread(hall.parent) as one:
        yield one


@pytest.mark.slow
def test_gate_leave_asks_before_it_gives_up_the_only_certificate(moving: RunningNode) -> None:
    terminal = Terminal(moving.home.path, {})
    terminal.run(Step("moot gate leave", ["Give up the old address anyway? [y/N]: n"]), 1)
    assert "The new address new.gate.test" in terminal.screen
    refused = moving.home.moot("gate", "leave", "--json")
    assert (refused.code, "has no certificate yet" in refused.err) == (1, True)
    assert refused.err.endswith("To leave anyway: moot gate leave --json --last\n")
    done = moving.home.moot("gate", "leave", "--json", "--last")
    assert (done.code, done.json["name"].partition(":")[0]) == (0, "old.gate.test")


def test_gate_leave_does_not_warn_once_the_new_name_has_a_certificate(moving: RunningNode) -> None:
    create_certificate(moving.home.config.hall_path / "gates" / "new.gate.test", "new.gate.test")
    done = moving.home.moot("gate", "leave")
    assert (done.code, done.err) == (0, "")
