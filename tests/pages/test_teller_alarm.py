"""Members see that a former teller tries to take over, and stop it from phones and terminals, on two real nodes."""

import contextlib
import os
import signal
import subprocess
import time

import pytest
from playwright.sync_api import expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.schemas import CouncilAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import SETTINGS, Phones, RunningHall, find_barriers, put_phone_away, run_adas_node, store_keys
from tests.support.councils.former_tellers import BARN, GrownStreet
from tests.support.councils.small_councils import seed, wire
from tests.support.nodes.node_processes import NodeProcess
from tests.vectors.council_histories import decide

ON_HOLD = "Our decisions are on hold"


@contextlib.contextmanager
def run_teller(home, world, warm):
    world.clock = time.time_ns() // 1_000_000
    world.proposal(world.founder)
    node = NodeProcess(home, NodeKeys(seed("node", BARN.name), BARN.seed), warm=warm)
    (home / "settings.toml").write_text(SETTINGS)
    node.hold([wire(envelope) for envelope in world.said])
    node.begin()
    try:
        node.ready()
        yield RunningHall(world, node, node.ask("GET", "/v1/hall")["url"])
    finally:
        node.end(signal.SIGTERM)


@pytest.mark.long
def test_members_cancel_a_forged_removal_by_reappointing_the_teller(tmp_path, browser, hall_moot):
    street = GrownStreet()
    ballot = format_operation_id(street.forge(street.build_removal()))
    decide(street.world, street.people[1:], {"kind": "office", "office": "Cook", "members": [street.council.id]})
    first, second, last, victim = street.people[2:]
    with (
        run_teller(tmp_path / "barn", street.world, hall_moot) as barn,
        run_adas_node(tmp_path / "ada", barn) as hall,
        Phones(browser, hall.url, copies=0) as phones,
    ):

        def moot(*words, who=None):
            words = words if who is None else ("--as", who.name.replace(" ", "-"), *words, "--passphrase-fd", "0")
            environment = {**os.environ, "MOOT_HOME": str(hall.node.home)}
            done = subprocess.run(
                [hall_moot.moot, *words], env=environment, input="secret\n", capture_output=True, text=True, check=False
            )
            return " ".join((done.stdout + done.stderr).split())

        def sign(who, button):
            phone = phones.of(who, council="Mill Street")
            phone.locator("#notices p", has_text=ON_HOLD).get_by_role("link").click()
            expect(phone.get_by_role("link", name="A <small> matter")).to_be_visible()
            if who is victim:
                assert find_barriers(phone) == []
            phone.get_by_role("button", name=button).click()
            return phone

        for who in (first, second):
            store_keys(hall.node.home, who, "secret")
        warning_commands = [(), ("doctor",), ("council", "show")]
        for words in warning_commands:
            printed = moot(*words)
            assert ON_HOLD in printed
            assert "moot council tellers replace --same" in printed
        phone = sign(victim, "Sign to appoint them again")
        expect(phone.get_by_text("1 of the 4 needed")).to_be_visible()
        put_phone_away(phone)
        assert "2 of the 4 signatures" in moot("council", "tellers", "replace", "--same", who=first)
        assert "3 of the 4 signatures" in moot("council", "tellers", "replace", "--same", who=second)
        path = f"/v1/councils/{format_operation_id(street.council.id)}"
        held = barn.node.ask("GET", path)
        assert (held["epoch"], held["out_of_term"], held["withheld"]) == (street.council.head.number, [ballot], True)
        expect(sign(last, "Add my signature").get_by_text(ON_HOLD)).to_have_count(0)
        client = Client(load_config(hall.node.home))
        client.wait(None, lambda: client.get(path, CouncilAnswer).offices or None, 60)
        assert client.get(path, CouncilAnswer).members == 6
        assert not any("earlier counting computer" in moot(*words) for words in warning_commands)
