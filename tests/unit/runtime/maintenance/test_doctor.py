"""Tests of `moot doctor` on data folders and nodes with real faults; and of the health and metrics of a node."""

import contextlib
import dataclasses
import json
import os
import re
import shutil
import socket
import sqlite3
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import httpx
import pytest
from prometheus_client.parser import text_string_to_metric_families

from folkmoot.api.token_auth import read_token
from folkmoot.client import process_of
from folkmoot.engine.home.config import PORT
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.clock import Clock
from folkmoot.errors import StoreFailed
from folkmoot.formats.i18n.languages import load_language
from folkmoot.loopback_nodes import QUICK, give_keys
from folkmoot.runtime.maintenance.council_doctor import examine_teller
from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.support.build import COMMIT, COMMIT_FILE, get_version
from folkmoot.views.schemas import Outcome, TellerAnswer
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.web.admin.doctor_messages import build_doctor_messages
from folkmoot_protocol.council import charter as charters
from folkmoot_protocol.council.epoch.record import seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.keys import derive_public_key
from tests.support.councils.small_councils import World, build_epoch_operation, seed
from tests.support.nodes.homes import PATIENCE, SETTINGS, Home, RunningNode, run_in_thread
from tests.warm_moot import PreloadedMoot

ROOT = Path(__file__).parents[4]


@pytest.fixture
def here(tmp_path: Path) -> Iterator[RunningNode]:
    with run_in_thread(tmp_path / "home") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        yield node


def run_checks(home: Home) -> dict[str, list[tuple[str, str]]]:
    """Return what `moot doctor` finds in each check: the state, and the message with the advice."""
    by_check: dict[str, list[tuple[str, str]]] = {}
    for finding in examine_home(home.path):
        by_check.setdefault(finding.check, []).append((finding.state, f"{finding.message} {finding.advice or ''}"))
    return by_check


def list_failed_checks(home: Home) -> list[str]:
    return [check for check, findings in run_checks(home).items() if any(state == "bad" for state, _ in findings)]


@pytest.mark.slow
def test_a_healthy_node_reports_no_problems(here: RunningNode) -> None:
    done = here.home.moot("doctor")
    assert done.code == 0, done.err
    assert done.out.endswith("No problems found.\n")
    assert "Mill: everything is up to date" in done.out
    report = here.home.moot("doctor", "--json").json
    assert report["ok"]
    assert {"settings", "home", "keys", "disk", "clock", "database", "node", "council"} <= {
        one["check"] for one in report["findings"]
    }


def test_doctor_suggests_a_first_key_without_a_home(tmp_path: Path) -> None:
    first, second = examine_home(tmp_path / "none")
    assert (first.state, second.state, second.advice) == ("ok", "note", "To start: moot key new NAME")


def test_advice_quotes_a_folder_name_with_a_space(tmp_path: Path) -> None:
    home = Home(tmp_path / "Ana's hall")
    home.path.chmod(0o755)
    (advice,) = [one.advice for one in examine_home(home.path) if one.check == "home" and one.advice]
    subprocess.run(["sh", "-c", advice], check=True)
    assert [state for state, _ in run_checks(home)["home"]] == ["ok"]


def test_doctor_finds_unknown_settings(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    (home.path / "settings.toml").write_text("api_prot = 1\n")
    (only,) = examine_home(home.path)
    assert (only.state, only.check) == ("bad", "settings")
    assert "'api_prot', which is not a setting" in only.message


def test_stopped_node_is_reported(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    done = home.moot("doctor")
    assert (done.code, done.err) == (1, "moot: 1 problem to fix. Start with 'node'.\n")
    assert "! node: Folkmoot is not running.\n    moot node start\n" in done.out
    home.config.lock_path.write_text("4711")
    assert "and did not stop normally" in run_checks(home)["node"][0][1]


def test_unresponsive_node_is_reported(here: RunningNode) -> None:
    """The file in which the node records how it can be reached contains a wrong port."""
    path = here.home.config.run_path
    path.write_text(json.dumps(json.loads(path.read_text()) | {"port": 1}))
    assert "does not respond" in run_checks(here.home)["node"][0][1]


@pytest.mark.slow
def test_doctor_advises_a_restart_after_an_update(here: RunningNode, tmp_path: Path) -> None:
    assert "version" not in run_checks(here.home)
    for part in ("node/folkmoot", "protocol/folkmoot_protocol"):
        shutil.copytree(ROOT / part, tmp_path / "new" / Path(part).name)
    shutil.copy(ROOT / "cli.py", tmp_path / "new")
    (tmp_path / "new" / "folkmoot" / COMMIT_FILE).write_text(COMMIT or "")
    done = subprocess.run(
        [sys.executable, "-P", "-c", "import cli; cli.main(['doctor'])"],
        env={**os.environ, "MOOT_HOME": str(here.home.path), "PYTHONPATH": str(tmp_path / "new")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert "so the old version is still running.\n    moot node stop, then: moot node start\n" in done.stdout


def test_doctor_notices_a_node_of_another_build(here: RunningNode, monkeypatch: pytest.MonkeyPatch) -> None:
    running = here.home.moot("--version").out.removeprefix("moot ").strip()
    monkeypatch.setattr("folkmoot.runtime.maintenance.doctor.COMMIT", "c0ffee" * 6 + "c0de")
    assert run_checks(here.home)["version"] == [
        (
            "bad",
            f"The running node is version {running}, but this command is version {get_version()} (commit c0ffeec0ff). moot node stop, then: moot node start",
        )
    ]


def test_doctor_finds_keys_that_others_can_read(here: RunningNode) -> None:
    here.home.config.node_key_path.chmod(0o644)
    (here.home.config.keys_dir / "ana.key").chmod(0o640)
    messages = " ".join(message for _, message in run_checks(here.home)["keys"])
    assert f"chmod 600 {here.home.config.node_key_path}" in messages
    assert f"chmod 600 {here.home.config.keys_dir / 'ana.key'}" in messages


def test_doctor_finds_a_damaged_database_until_it_is_repaired(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with run_in_thread(home.path):
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
    with home.config.database_path.open("r+b") as file:
        file.seek(5 * 4096)
        file.write(os.urandom(4096 * 3))
    ((state, words), *_) = run_checks(home)["database"]
    assert state == "bad"
    assert "moot repair" in words
    assert home.moot("repair").code == 0
    assert [state for state, _ in run_checks(home)["database"]] == ["ok", "note"]


def test_port_in_use_is_reported(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        (home.path / "settings.toml").write_text(SETTINGS.replace("tcp/0", f"tcp/{port}"))
        assert f"Port {port}, for peers, is used" in run_checks(home)["ports"][0][1]


def test_unavailable_listen_address_is_reported(tmp_path: Path) -> None:
    """The settings contain an address of this computer that it no longer has, since the router assigned another one."""
    home = Home(tmp_path / "home")
    (home.path / "settings.toml").write_text(SETTINGS.replace("127.0.0.1/tcp/0", "203.0.113.7/tcp/4747"))
    assert "does not have the address 203.0.113.7" in run_checks(home)["ports"][0][1]


def test_clock_set_after_startup_causes_no_restart_advice(tmp_path: Path) -> None:
    """A small computer without a battery starts with a time in the past, until it reaches a time server."""
    real = time.time_ns
    with contextlib.ExitStack() as stack:
        with pytest.MonkeyPatch.context() as early:
            early.setattr(time, "time_ns", lambda: real() - 10**18)
            home = stack.enter_context(run_in_thread(tmp_path / "home")).home
        seen = run_checks(home)
        assert ([state for state, _ in seen["settings"]], "version" in seen) == (["ok"], False)


def test_settings_changed_since_startup_are_reported(here: RunningNode) -> None:
    later = here.node.started_at / 1000 + 60
    os.utime(here.home.config.settings_path, (later, later))
    assert "still uses the old settings" in run_checks(here.home)["settings"][1][1]


def test_ipv6_port_in_use_is_reported(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with socket.create_server(("::1", 0), family=socket.AF_INET6) as taken:
        port = taken.getsockname()[1]
        (home.path / "settings.toml").write_text(SETTINGS.replace("ip4/127.0.0.1/tcp/0", f"ip6/::1/tcp/{port}"))
        assert f"Port {port}, for peers, is used" in run_checks(home)["ports"][0][1]


def test_announced_port_that_the_node_could_not_bind_is_reported(
    tmp_path: Path, warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "executable", warm_moot.python)
    home = Home(tmp_path / "home")
    (home.path / "settings.toml").write_text('mdns = false\nannounce = ["/dns4/hall.example.org/tcp/4747"]\n')
    with contextlib.ExitStack() as held:
        with contextlib.suppress(OSError):  # the port is already in use
            held.enter_context(socket.create_server(("", PORT)))
        assert home.moot("node", "start").code == 0
    try:
        assert "If a router forwards a port, it has to be" in run_checks(home)["ports"][0][1]
    finally:
        home.moot("node", "stop")


@pytest.mark.slow
def test_unreachable_peers_are_reported(here: RunningNode, tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "other") as other:
        peer = other.home.moot("node", "status", "--json").json
        here.home.moot("node", "peers", "add", f"{peer['addresses'][0]}/p2p/{peer['peer']}")
        while here.node.host.list_connected_peers() != {other.node.host.peer}:
            assert "peers" in run_checks(here.home)
        assert run_checks(here.home)["peers"][0][0] == "ok"
    while here.node.host.list_connected_peers():
        assert "peers" in run_checks(here.home)
    assert "None of the 1 known computers can be reached" in run_checks(here.home)["peers"][0][1]
    here.home.moot("node", "peers", "away", peer["peer"])
    assert [state for state, _ in run_checks(here.home)["peers"]] == ["note"], "nobody is missed who is kept away"


@pytest.mark.slow
def test_members_who_share_one_node_need_no_peers(here: RunningNode) -> None:
    here.home.person("ben")
    ticket = here.home.sign("--as", "ana", "invite", "--json").json["ticket"]
    here.home.sign("--as", "ben", "join", ticket)
    here.home.sign("--as", "ana", "admit", "ben", "--wait", "--seconds", PATIENCE)
    assert "peers" not in run_checks(here.home)


@pytest.mark.slow
def test_doctor_explains_how_a_waiting_teller_resumes(here: RunningNode) -> None:
    (council,) = here.node.service.councils
    here.node.store.save_fact(f"teller-silent:{council.hex()}", b"restored")
    assert list_failed_checks(here.home) == ["teller"]
    assert "moot node resume" in run_checks(here.home)["teller"][0][1]


@pytest.mark.slow
def test_faults_that_the_node_survived_are_reported(here: RunningNode) -> None:
    faults = here.node.arrival_counts.faults
    for number in range(2):
        with faults.isolate("sync", "a sync with 12D3KooWBen"):
            raise KeyError(number)
    ((state, words),) = run_checks(here.home)["faults"]
    assert state == "note"
    assert "An error occurred 2 times while Folkmoot compared a council with another computer's" in words
    assert "a sync with 12D3KooWBen: KeyError: 1" in words
    assert str(here.home.config.log_path) in words


@pytest.mark.slow
def test_health_needs_no_token_but_metrics_do(here: RunningNode) -> None:
    url = f"http://127.0.0.1:{here.port}"
    answer = httpx.get(f"{url}/health")
    assert (answer.status_code, answer.json()) == (200, {"ok": True, "rule": None, "message": None})
    assert here.home.moot("node", "health").out == "The node works.\n"
    assert httpx.get(f"{url}/metrics").status_code == 401


@pytest.mark.slow
def test_health_reports_a_failed_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "folkmoot.runtime.run._STOP_DELAY", 3600.0
    )  # Otherwise the node ends half a second after the failure.
    # A round of syncs would meet the failure too, and end the node at once.
    monkeypatch.setattr("tests.support.nodes.homes.QUICK", dataclasses.replace(QUICK, every=3600.0))
    with run_in_thread(tmp_path / "home") as here:
        here.home.person("ana")
        done = here.home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few", "--json")
        assert here.home.moot("node", "health").code == 0
        with closing(sqlite3.connect(here.home.config.database_path)) as db:
            db.execute("delete from operations")
            db.commit()
        assert here.home.moot("show", done.json["council"], "--raw").code == 1
        answer = httpx.get(f"http://127.0.0.1:{here.port}/health")
        assert (answer.status_code, answer.json()["ok"], answer.json()["rule"]) == (503, False, "store")
        assert "has lost an operation" in answer.json()["message"]
        checked = here.home.moot("node", "health")
        assert (checked.code, checked.out) == (1, "")
        assert "has lost an operation" in checked.err


@pytest.mark.slow
def test_failed_database_read_stops_the_node(tmp_path: Path) -> None:
    """A failed read for the node's API has the same result as a failed write: an error in one sentence, and the node
    stops.
    """
    with pytest.raises(BaseExceptionGroup) as ended:
        read_deleted_operation(tmp_path / "home")
    assert ended.group_contains(StoreFailed)


def read_deleted_operation(path: Path) -> None:
    """Ask a running node for an operation that was deleted from its database, and wait until the node ends."""
    with run_in_thread(path) as here:
        here.home.person("ana")
        done = here.home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few", "--json")
        with closing(sqlite3.connect(here.home.config.database_path)) as db:
            db.execute("delete from operations")
            db.commit()
        broken = here.home.moot("show", done.json["council"], "--raw", "--json")
        assert (broken.code, broken.out) == (1, "")
        assert "has lost an operation" in broken.err
        while process_of(here.home.config) is not None:
            here.home.moot("node", "health")


@pytest.mark.slow
def test_documented_metrics_are_exactly_the_served_ones(here: RunningNode) -> None:
    token = read_token(here.home.config.token_path)
    answer = httpx.get(f"http://127.0.0.1:{here.port}/metrics", headers={"authorization": f"Bearer {token}"})
    assert answer.headers["content-type"].startswith("text/plain; version=0.0.4")
    families = {family.name: family for family in text_string_to_metric_families(answer.text)}
    served = {
        sample.name for name, family in families.items() if name.startswith("folkmoot") for sample in family.samples
    }
    page = (ROOT / "docs" / "reference" / "files.md").read_text()
    assert served == set(re.findall(r"(?m)^\| `(folkmoot_\w+)`", page))
    (sample,) = families["folkmoot_council_operations"].samples
    (council,) = here.node.service.councils.values()
    assert sample.value == len(council)
    assert families["process_resident_memory_bytes"].samples[0].value > 1e6


def test_a_teller_whose_clock_is_far_from_the_others_is_named() -> None:
    teller = TellerAnswer(
        "did:key:z", "12D3", name=None, here=True, connected=True, silent=None, astray="the clock is 90 seconds ahead"
    )
    (finding,) = examine_teller("Mill", teller, False)
    assert (finding.check, finding.state, finding.message) == ("clock", "bad", "Mill: the clock is 90 seconds ahead.")


def test_a_tellers_doubt_about_its_clock_is_explained_on_its_own_computer(tmp_path: Path) -> None:
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        Clock(store, lambda: 1_800_086_400_000, lambda: 0, lambda: False)
        doubt = Clock(store, lambda: 1_800_000_000_000, lambda: 0, lambda: False).find_doubt()
    teller = TellerAnswer(
        "did:key:z",
        "12D3",
        name=None,
        here=True,
        connected=True,
        silent=f"the teller has stopped, because {doubt}",
        astray=None,
    )
    findings = [
        Finding(check="clock", state="note", message="This computer's clock shows 3.", advice=None),
        *examine_teller("Mill", teller, True),
    ]
    assert [line.words for line in build_doctor_messages(findings, load_language())] == [
        "The clock on this computer is wrong."
    ]


@pytest.mark.slow
def test_unjustified_epoch_is_reported_until_a_valid_one_exists(here: RunningNode) -> None:
    council = next(iter(here.node.service.councils.values()))
    keys = NodeKeys.load_or_create(here.home.config.node_key_path)
    record = seal_epoch(council.head, council.heads(), [], council.head)
    signature = sign_epoch(keys.teller_seed, record.digest)
    forged = build_epoch_operation(
        council, record, [(derive_public_key(keys.teller_seed), signature)], keys.teller_seed
    )
    assert here.home.client().send("/v1/operations", forged.encode(), Outcome).rule == "epoch-reasons"
    assert "epoch" in list_failed_checks(here.home)
    shown = here.home.moot("council", "show").out
    assert "Warning: its tellers signed an epoch 1 that does not follow from the log here" in shown
    # The warning ends once a valid epoch with that number exists.
    here.home.sign("motion", "charter", "--purpose", "to grind", "--wait", "--seconds", "60")
    assert "Warning" not in here.home.moot("council", "show").out


@pytest.mark.slow
def test_doctor_reports_unknown_rules_of_a_council(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The outdated program of a member reports that the council has changed to rules that it does not know.

    Otherwise it would silently receive nothing new.
    """
    world = World()
    charter = {**world.council.charter.data(), "rules": ["folkmoot/99"]}
    world.move(world.founder, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        assert world.epoch() is not None
    home = Home(tmp_path / "home")
    give_keys(home.config, NodeKeys(world.founder.node_seed, bytes(32)))
    with run_in_thread(home.path):
        for envelope in world.said:
            home.client().send("/v1/operations", envelope.encode(), Outcome)
        assert "does not support (folkmoot/99)" in run_checks(home)["rules"][0][1]
        assert "Install the latest version of Folkmoot" in home.moot("council", "show").out


@pytest.mark.slow
def test_doctor_reports_unknown_rules_to_a_teller(tmp_path: Path) -> None:
    world = World()
    charter = {**world.council.charter.data(), "rules": ["folkmoot/99"]}
    world.move(world.founder, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    home = Home(tmp_path / "home")
    give_keys(home.config, NodeKeys(seed("node", world.teller.name), world.teller.seed))
    with run_in_thread(home.path):
        for envelope in world.said:
            home.client().send("/v1/operations", envelope.encode(), Outcome)
        while "rules" not in run_checks(home):
            pass
