"""Invitations keep the addresses that work from other networks, and say so if they have none."""

import pytest

from folkmoot.cli.actions.members.invitation_reach import warn_if_local_only
from folkmoot.engine.serialization.invitation_ticket import select_addresses

HOME = ["/ip4/192.168.1.20/tcp/4747", "/ip4/127.0.0.1/tcp/4747"]


@pytest.mark.parametrize(
    ("host", "warning"),
    [
        ("/ip4/100.64.0.1", "This invitation only works in your own network."),
        ("/dns/hall", "This invitation only works"),
        ("/dns4/Hall.LOCAL.", "This invitation only works"),
        ("/dns4/10.0.0.1", "This invitation only works"),
        ("nonsense", "This invitation only works"),
        ("/ip6/2a00:1::5", "This invitation may only work in your own network."),
        ("/ip4/11.0.0.1", ""),
        ("/dns/mill.example.org", ""),
    ],
)
def test_warning_depends_on_the_best_address(host: str, warning: str, capsys: pytest.CaptureFixture[str]) -> None:
    warn_if_local_only([HOME, [f"{host}/tcp/443"]])
    printed = capsys.readouterr()
    assert (printed.out, bool(printed.err)) == ("", bool(warning))
    assert printed.err.startswith(warning)


def test_gate_name_stays_in_a_full_ticket() -> None:
    bridges, gate = [f"/ip4/172.{17 + number}.0.1/tcp/4747" for number in range(12)], "/dns/mill.example.org/tcp/443"
    assert select_addresses(bytes(32), [*bridges, gate]) == (*bridges[:7], gate)
