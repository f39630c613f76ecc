"""Tests of a council's pages behind a gateway, a public server that forwards connections to the council's node.

They run the gateway, a certificate authority, the node, and phones.
"""

import json
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.client.cancellation import pace_attempts
from folkmoot.engine.home.config import load_config
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot_protocol.ids import format_operation_id
from tests.pages.gateways import moot, offer_name, run_gateway, run_gateway_and_hall
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.laptops import open_laptop
from tests.pages.raw_requests import open_connection, post_json
from tests.pages.reviewing_councils import QUIN, found_review_councils
from tests.pages.votes import expect_sent
from tests.support.nodes.node_processes import NodeProcess
from tests.support.pages.stored_words import STORE_UNUSED_KEY
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("names")]


def run_doctor(home: Path, check: str = "gate") -> list[str]:
    """Return the messages that `moot doctor` reports for one of its checks."""
    findings = json.loads(moot(home, "doctor", "--json", code=None))["findings"]
    return [finding["message"] for finding in findings if finding["check"] == check]


def submit_code(hall: RunningHall, digits: str, source: str = "127.0.0.1") -> str:
    """Submit an invitation code; return `in` if the server accepts it, and otherwise the rule that refuses it.

    source: the phone's address.
    """
    answer = post_json(hall, "/open", {"text": digits}, source=source)
    return "in" if answer.status == 200 else str(answer.json["rule"])


def restart_node(node: NodeProcess) -> None:
    """Restart the node of the council or of the gateway."""
    node.end(signal.SIGTERM)
    node.begin()
    node.ready()


def wait_for_hall(gate: NodeProcess) -> None:
    """Wait until the hall has reconnected, since a gateway lets a phone wait for only ten seconds."""
    attempts = pace_attempts(time.monotonic() + 120)
    assert any(lease["state"] == "here" for _ in attempts for lease in gate.ask("GET", "/v1/gate")["names"])


def move_node(node: NodeProcess, home: Path) -> None:
    """Restore a node from a backup in the folder `home`, as on a new computer, and delete the old one."""
    file = home.with_suffix(".backup")
    moot(node.home, "backup", str(file))
    node.end(signal.SIGTERM)
    home.mkdir(mode=0o700)
    moot(home, "restore", str(file))
    shutil.rmtree(node.home)
    node.home = home
    node.begin()
    node.ready()


def test_phones_find_the_hall_after_moves_of_gateway_and_hall(
    browser: Browser, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, resolving_moot: PreloadedMoot
) -> None:
    names = tmp_path / "names"
    monkeypatch.setenv("NAMES", str(names))
    with (
        run_gateway_and_hall(tmp_path, resolving_moot, others=found_review_councils()) as (gate, hall),
        Phones(browser, hall.url, copies=0) as phones,
    ):
        wait_for_mandate(Client(load_config(hall.node.home)), hall)  # Its delivery adds lines to the node's log.
        quin = phones.of(QUIN, council="Reed Lane")
        digits = use_invitation(phones, quin)
        ben = phones.of(BEN)
        ballot = hall.asks("Do we paint the door?")
        expect(ben.get_by_text("Do we paint the door?").first).to_be_visible()

        logs = [node.home / "node.log" for node in (gate, hall.node)]
        before = [log.read_text() for log in logs]
        with ThreadPoolExecutor(10) as together:
            assert set(together.map(partial(submit_code, hall), ["0" * 12] * 20)) == {"stranger"}
            assert set(together.map(partial(submit_code, hall), [digits] * 50)) == {"in"}, (
                "one room is one address at the gate"
            )
            elsewhere = [f"127.0.1.{number + 1}" for number in range(30)]
            assert set(together.map(partial(submit_code, hall, "0" * 12), elsewhere)) == {"stranger"}
        assert [log.read_text() for log in logs] == before, "nothing tells who was there, nor when"

        assert run_doctor(hall.node.home) == [
            f"Phones reach the pages at {hall.url} through the gate, which cannot read them."
        ]
        assert "Connected now: 1" in run_doctor(gate.home)[0]
        assert "None of the" in run_doctor(hall.node.home, "peers")[0], "a gate keeps no copy of what is said here"
        join_and_vote_above(quin, hall, tmp_path)

        # The gateway moves to another server, and the hall finds it by its name.
        settings = gate.home / "settings.toml"
        settings.write_text(settings.read_text().replace('listen = ["/ip4/127.0.0.1/', 'listen = ["/ip4/127.0.0.2/', 1))
        at = settings.read_text().partition('gate_listen = ["/ip4/127.0.0.1')
        settings.write_text(
            f'{at[0]}gate_listen = ["/ip4/127.0.0.2{at[2].strip()[:-1]}, "/ip4/127.0.0.1{at[2].strip()[:-1]}]\n'
        )
        names.write_text("127.0.0.2")
        move_node(gate, tmp_path / "gate2")
        wait_for_hall(gate)
        vote_yes(ben, ballot)

        # The hall's saved data about its gateway is damaged; then the hall moves to another computer.
        (hall.node.home / "hall" / "gate.json").write_bytes(b"{")
        restart_node(hall.node)
        move_node(hall.node, tmp_path / "hall2")
        wait_for_hall(gate)
        ben.reload()
        expect_sent(ben, "Yes")

        change_address(phones, ben, gate, hall)
        shut_down_gateway(gate, hall)


def test_hall_with_its_own_domain_can_change_gateways(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, resolving_moot: PreloadedMoot
) -> None:
    own, names, beside = "hall.mill.test", tmp_path / "names", "gate.beside.test 127.0.0.2\n127.0.0.1\n"
    names.write_text(f"{own} 192.0.2.9\n{beside}")
    monkeypatch.setenv("NAMES", str(names))
    with run_gateway_and_hall(tmp_path, resolving_moot) as (gate, hall):
        port, home = int(hall.url.rpartition(":")[2]), hall.node.home
        with run_gateway(tmp_path / "beside", port, "beside.test", "127.0.0.2", hall.node.warm) as other:

            def is_reachable(gate: str) -> bool:
                """Whether a phone gets an answer through a gateway for that name."""
                with closing(
                    open_connection(RunningHall(hall.world, hall.node, f"https://{own}:{port}"), to=gate)
                ) as phone:
                    phone.request("GET", "/", headers={"host": f"{own}:{port}"})
                    return phone.getresponse().status != 421

            args = [*offer_name(gate, own), "--instead"]
            moot(home, *args, code=1)
            assert f"{own}. A 127.0.0.1" in run_doctor(home)[-1]
            names.write_text(beside)
            moot(home, *args)
            assert is_reachable("127.0.0.1")
            moot(home, *offer_name(other, own))
            assert is_reachable("127.0.0.2")
            assert is_reachable("127.0.0.1"), "phones come by both until all have heard where the name leads now"
            assert "gate.gate.test" in moot(home, "gate", "leave")


def change_address(phones: Phones, ben: Page, gate: NodeProcess, hall: RunningHall) -> None:
    """Give the hall another name at the gateway, and let Ben's phone move to the new address.

    Browsers store keys per address, so the phone passes its key on to the hall's next address, and to no other.
    """
    args = offer_name(gate, "lane")
    moot(hall.node.home, *args, code=1)
    moot(hall.node.home, *args, "--instead")
    ben.reload()
    ben.get_by_role("link", name="Move this phone over").click()
    expect(ben.get_by_role("heading", name="The server has a new address.")).to_be_visible()
    assert find_barriers(ben) == []
    ben.evaluate(STORE_UNUSED_KEY)
    ben.context.add_init_script("self.opener = null")
    ben.context.on("dialog", lambda dialog: dialog.accept())
    ben.get_by_role("button", name="Move this phone over").click()
    expect(ben.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    assert ben.url.startswith("https://lane.gate.test")
    assert phones.url.removeprefix("https://") in moot(hall.node.home, "gate", "leave")
    ben.reload()
    expect(ben.get_by_role("navigation", name="Mill Lane")).to_be_visible()


def wait_for_mandate(client: Client, hall: RunningHall) -> None:
    """Wait until a node's log of The Glen has Quin's mandate, which the hall delivers only after its start."""
    path = f"/v1/councils/{format_operation_id(hall.others['Reed Lane'].council.id)}/mandates"
    client.wait(None, lambda: any(one["heard"] for one in client.get(path, list)) or None, 60)


def record_federations_address(hall: RunningHall) -> None:
    """Write into Reed Lane's log where its nodes find The Glen, as joining on the pages does."""
    lane = hall.others["Reed Lane"].council.id
    addresses = tuple(one.partition("/p2p/")[0] for one in hall.node.ask("GET", "/v1/node")["addresses"])
    address = CouncilAddress(hall.others["The Glen"].council.id, "The Glen", ((hall.world.teller.node, addresses),))
    hall.node.say(QUIN, lane, "comment.write", {"on": lane, "text": 0}, [address.text()], [format_operation_id(lane)])


def join_and_vote_above(quin: Page, hall: RunningHall, folder: Path) -> None:
    """Let a delegate who has only used a phone add a laptop through the gateway, and vote with it in the federation."""
    record_federations_address(hall)
    wait = ("--wait", "--seconds", "60")
    with open_laptop(folder / "laptop", hall.node.warm) as laptop, pytest.MonkeyPatch.context() as patch:
        assert "certificate verify failed" in laptop.start("join", hall.url).communicate()[1]
        patch.setenv("SSL_CERT_FILE", str(folder / "authority" / "root.pem"))
        quin.goto(hall.place(hall.others["Reed Lane"]))
        assert "can now sign for you in Reed Lane" in laptop.join(hall.url, QUIN.seed, quin)
        quin.close()
        home = laptop.home
        home.client().wait(None, lambda: "Reed Lane" in home.moot("council", "roll", "-c", "The Glen").out or None, 60)
        wait_for_mandate(home.client(), hall)
        home.sign("ballot", "open", "A bridge?", "-c", "The Glen", "--in", "30d", *wait)
        home.sign("ballot", "cast", "A bridge?", "yes", *wait)
        votes = home.moot("ballot", "show", "A bridge?", "--json").json["votes"]
        assert {one["voter"]["name"]: one["cast"]["seen"] for one in votes if one["cast"]} == {"Reed Lane": 1}


def use_invitation(phones: Phones, member: Page) -> str:
    """Create an invitation on a phone that shows "Now", and use its code on another; return the code."""
    member.goto(f"{phones.url}{member.locator('body').get_attribute('data-path')}/letters")
    member.get_by_role("button", name="Create an invitation").click()
    digits = member.locator("#digits").inner_text()
    assert len(digits.replace(" ", "")) == 12
    kofi = phones.new()
    kofi.goto(phones.url)
    kofi.get_by_label("The code").fill(digits)
    kofi.get_by_role("button", name="Continue").click()
    expect(kofi.get_by_label("Your name")).to_be_visible()
    put_phone_away(member)
    kofi.close()
    return digits


def vote_yes(ben: Page, ballot: str) -> None:
    """Vote yes on Ben's phone, on the page at the address `ballot`."""
    ben.goto(ballot)
    ben.get_by_role("radio", name="Yes").check()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(ben)


def shut_down_gateway(gate: NodeProcess, hall: RunningHall) -> None:
    """Withdraw the hall's name and then stop the gateway, and check that `moot doctor` reports each step."""
    moot(gate.home, "gate", "end", "lane")
    assert "can no longer use" in run_doctor(hall.node.home)[0]
    gate.end(signal.SIGTERM)
    assert "has no connection to others" in run_doctor(hall.node.home)[0]
