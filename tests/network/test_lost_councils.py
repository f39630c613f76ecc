"""Tests of a real host after a restore, a repair or a failure of its disk."""

import shutil
import time
from pathlib import Path
from typing import Any

import pytest

from folkmoot_protocol.time_units import DAY_SECONDS
from tests.support.backups.home_scenes import ADA, MILL, ids, new_world, ok, spoil, start, store, talk
from tests.support.councils.small_councils import World
from tests.support.harness.clocks import Clock
from tests.support.nodes.homes import Home
from tests.support.nodes.hosted_rooms import open_registry
from tests.support.nodes.hosts import HostHome
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


def create_old_host(root: Path) -> tuple[HostHome, World]:
    """Return a host whose council was started a month ago, used today, and backed up."""
    host = HostHome(root / "home")
    world = new_world()
    store(host.path / "rooms" / MILL, world)
    with open_registry(host, lambda: time.time() - 30 * DAY_SECONDS) as rooms:
        rooms.add_room(MILL, 0)
        rooms.record_use(MILL, 1, int(time.time()))
    start(host.path)
    ok(host.moot("gate", "backup", str(root / "stick")))
    return host, world


def fetch_status(host: HostHome) -> Any:
    return ok(host.moot("gate", "list", "--json")).json["host"]


def has_problem(host: HostHome, words: str) -> bool:
    return any(words in problem for problem in fetch_status(host)["problems"])


def test_a_council_whose_restore_failed_is_not_deleted(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    _, world = create_old_host(tmp_path)
    new = HostHome(tmp_path / "new")
    file = tmp_path / "stick" / f"{MILL}.backup"
    whole = file.read_bytes()
    file.write_bytes(whole[:9000])
    assert new.moot("restore", str(file.parent)).code == 1
    file.write_bytes(whole)
    with new.running(warm_moot):
        ok(new.moot("gate", "restored", "--yes"))
        village_clock.wait_for(lambda: has_problem(new, f"{MILL} is missing") or None)
        status, page = new.phone(MILL).ask("/")
        assert status == 503
        assert b"Its data is missing" in page
        assert new.phone().ask("/health")[0] == 503
        assert MILL in new.moot("gate", "backup", str(file.parent)).err
    assert not (new.path / "rooms" / MILL / "node.key").exists()
    ok(new.moot("restore", str(file.parent)))
    assert ids(world) <= start(new.path / "rooms" / MILL)


def test_a_repaired_council_waits_for_its_restore(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, world = create_old_host(tmp_path)
    room = Home(host.path / "rooms" / MILL)
    file = tmp_path / "stick" / f"{MILL}.backup"
    saved = file.read_bytes()
    store(room.path, talk(world, "after the backup"))
    spoil(room.config.database_path, 0)
    ok(room.moot("repair"))
    with host.running(warm_moot):
        village_clock.wait_for(lambda: has_problem(host, f"{MILL} is missing") or None)
    assert host.moot("gate", "backup", str(file.parent)).code == 1
    assert file.read_bytes() == saved
    assert "stay closed" in ok(host.moot("restore", str(file.parent))).out
    with host.running(warm_moot):
        assert has_problem(host, "No council opens")
        ok(host.moot("gate", "restored", "--yes"))
        assert host.phone(MILL, ADA).sign_in() < 300
    assert ids(world) <= start(room.path)


@pytest.mark.parametrize("is_closed", [False, True], ids=["interrupted", "lost and closed"])
def test_a_deletion_is_finished(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock, is_closed: bool
) -> None:
    host, _ = create_old_host(tmp_path)
    room = host.path / "rooms" / MILL
    if is_closed:
        shutil.rmtree(room)
        with open_registry(host) as rooms:
            rooms.close_room(MILL, "Lost.", 1)
        start(host.path)
    else:
        room.rename(room.with_suffix(".deleted"))
    ok(host.moot("gate", "backup", str(tmp_path / "stick")))

    def check_deleted() -> bool | None:
        village_clock.pass_by(10)
        return not (fetch_status(host)["councils"] or any(room.parent.iterdir())) or None

    with host.running(warm_moot):
        ok(host.moot("gate", "restored", "--yes"))
        village_clock.wait_for(check_deleted)


def test_restoring_a_hosts_own_backup_changes_nothing_that_is_newer(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    host, _ = create_old_host(tmp_path)
    with host.running(warm_moot):
        ok(host.moot("gate", "backup", str(tmp_path / "stick")))
        link = ok(host.moot("gate", "link", "--new", "--json")).json["link"]
    assert "stay closed" not in ok(host.moot("restore", str(tmp_path / "stick"))).out
    with host.running(warm_moot):
        assert fetch_status(host)["link"] == link
        assert not has_problem(host, "No council opens")


def test_health_reports_a_council_that_cannot_start(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, _ = create_old_host(tmp_path)
    (host.path / "rooms" / MILL / "folkmoot.db").write_bytes(b"\xff" * 9000)
    with host.running(warm_moot):
        village_clock.wait_for(lambda: has_problem(host, f"{MILL} keeps failing") or None)
        status, text = host.phone().ask("/health")
        assert status == 503
        assert b"1 council cannot start" in text


def test_a_certificate_without_its_key_leaves_the_old_one_in_use(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    host, _ = create_old_host(tmp_path)
    other = HostHome(tmp_path / "other")
    chain = "gate/wildcard/certificate.pem"
    with host.running(warm_moot):
        shutil.copyfile(other.path / chain, host.path / chain)
        ok(host.moot("gate", "reopen", MILL))  # It restarts, for which the certificate is loaded again.
        assert host.phone(MILL, ADA).sign_in() < 300


def test_a_restored_host_leaves_time_to_reopen_a_council(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    host, _ = create_old_host(tmp_path)
    with open_registry(host) as rooms:
        rooms.block_room(MILL, "A mistake.", 1)
    ok(host.moot("gate", "backup", str(tmp_path / "stick")))
    new = HostHome(tmp_path / "new")
    ok(new.moot("restore", str(tmp_path / "stick")))
    with new.running(warm_moot):
        ok(new.moot("gate", "reopen", MILL))
        ok(new.moot("gate", "restored", "--yes"))
        assert new.phone(MILL, ADA).sign_in() < 300
