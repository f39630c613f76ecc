"""Test of a hall behind a gateway (a public server that forwards connections) with members who use older programs.

Their programs do not know gateways. All must continue to share one council.
"""

import math
import signal
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.engine.home.keystore import Keystore
from node.runtime.demo.village import free_ports
from protocol.keys import derive_public_key
from tests.pages.gateways import NAME, PROGRAM, offer_name, run_gateway
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, SETTINGS
from tests.support.services.certificate_authority import run_authority

from .earlier_releases import FIRST, SECOND, WAIT, Installation, Releases, found_mill, wait_until_in_sync

SECONDS = ("--seconds", PATIENCE)


def fetch_page(hall: Installation, url: str, page: str) -> str:
    """Return a page of the council as Ana's phone gets it through the gateway.

    url: the address of the hall.
    page: the path.
    """
    seed = Keystore(hall.home.config.keys_dir).unlock("ana", PASSPHRASE.encode()).device_seed
    ana, site = (
        SimpleNamespace(device=lambda: derive_public_key(seed), device_seed=lambda: seed),
        SimpleNamespace(url=url),
    )
    answer = send_request(site, "GET", page, accept="text/html", **sign_in_headers(site, ana))
    assert answer.status == 200, answer.said
    return answer.said.decode()


@pytest.mark.slow
@pytest.mark.long
@covered_by(
    "tests/network/test_earlier_releases.py::test_earlier_and_current_programs_share_a_council_for_all_commands",
    "tests/network/test_ways_in.py::test_earlier_node_reaches_a_keeper_while_the_holder_is_off",
    "tests/network/test_gateway_client.py::test_other_nodes_reach_a_hall_at_the_name_that_its_phones_use",
)
def test_older_programs_share_entries_and_votes_with_a_hall_behind_a_gateway(
    tmp_path: Path, releases: Releases
) -> None:
    gateway_port, hall_port = free_ports(2)
    url = f"https://{NAME}:{gateway_port}"
    ana = Installation(tmp_path / "ana", "ana", PROGRAM)
    ben, cleo = (
        Installation(tmp_path / name, name, releases.get(commit)) for name, commit in (("ben", FIRST), ("cleo", SECOND))
    )
    households = (ana, ben, cleo)
    with (
        run_authority(tmp_path / "authority", gateway_port) as trusted,
        run_gateway(tmp_path / "gate", gateway_port) as gate,
    ):
        settings = SETTINGS.replace("hall_port = 0", f"hall_port = {hall_port}")
        (ana.home.path / "settings.toml").write_text(f'{settings}hall_authority = "{trusted}"\n')
        try:
            for household in households:
                household.do("node", "start")
            ticket = found_mill(ana, "--rules", "folkmoot/1", uses=2)
            ana.do(*offer_name(gate, "millstreet"))
            for household in (ben, cleo):
                household.sign("join", ticket)
            ana.do("admit", "--wait-for", "2", *SECONDS)
            ana.sign("admit", "ben", "cleo", *WAIT)
            for household in (ben, cleo):
                household.do("council", "list", *WAIT)
            council = ana.council()["council"]

            began = time.monotonic()
            proposal = ben.sign("propose", "Heat the hall", "--text", "We buy a stove.", "--json").json["proposal"]
            cleo.do("show", proposal, "--wait", "here", *SECONDS)
            cleo.sign("comment", proposal, "--text", "In larch.")
            # Before the deadline there must be time for twice as many commands, at this computer's current speed.
            span = 10 + math.ceil(4 * (time.monotonic() - began))
            ballot = ana.sign("ballot", "open", "Larch?", "--in", f"{span}s", *WAIT, "--json").json["ballot"]
            for household in (ben, cleo):
                household.do("show", ballot, "--wait", "here", *SECONDS)
            for household in households:
                household.sign("ballot", "cast", ballot, "yes")
            for household in (ben, cleo):
                result = household.do("ballot", "show", ballot, "--wait", "final", *SECONDS, "--json").json["result"]
                assert (result["outcome"], result["voted"]) == ("decided", 3)
            assert "Approved, 3 to 0." in fetch_page(ana, url, f"/c/{council}/b/{ballot}")
            assert "In larch." in fetch_page(ana, url, f"/c/{council}/p/{proposal}")

            gate.end(signal.SIGTERM)
            ben.sign("comment", proposal, "--text", "Or in oak.")
            wait_until_in_sync(*households)
            assert len(cleo.do("show", proposal, "--json").json["comments"]) == 2
        finally:
            for household in households:
                household.moot("node", "stop")
