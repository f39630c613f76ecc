"""Tests: the administrator of a council's computer finds its node, although it runs as another user, with another data
folder.
"""

import re
from pathlib import Path
from types import SimpleNamespace

import pytest

from folkmoot.client import process_of, start, stop
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import Keystore
from folkmoot.runtime.maintenance.systemd import UNIT_NAME, Unit, find_packaged_unit, find_shared_unit, find_unit
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot_protocol.keys import derive_public_key
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.support.nodes.homes import PASSPHRASE, CommandResult, Home, run_in_thread
from tests.support.pages.local_browser import Browser

HALL = ("/opt/folk moot/.venv/bin/moot", "node", "run")


class Administrator(Home):
    """Someone who runs `moot` commands at the council's computer without naming a data folder."""

    def __init__(self, units: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setattr("folkmoot.runtime.maintenance.systemd._SYSTEM", units)
        monkeypatch.setattr("folkmoot.runtime.maintenance.systemd.PACKAGED", units / "packaged")
        monkeypatch.setenv("XDG_DATA_HOME", str(units / "own"))
        self.path = ""  # type: ignore[assignment]  # MOOT_HOME is not set
        self.units = units

    def installed(self, home: Path) -> Unit:
        """Install a system service whose node everyone at this computer uses. home: the data folder of that node."""
        unit = Unit(home, HALL, "folkmoot")
        (self.units / UNIT_NAME).write_text(unit.text())
        assert find_shared_unit() == unit
        return unit


@pytest.fixture
def keeper(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Administrator:
    return Administrator(tmp_path, monkeypatch)


@pytest.mark.slow
def test_a_user_who_can_open_its_home_administers_the_halls_node(keeper: Administrator, tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "the hall") as hall:
        keeper.installed(hall.home.path)
        url = hall.home.client().get("/v1/hall", HallAnswer).url

        def run_moot(*words: str) -> CommandResult:
            done = keeper.moot(*words)
            assert f"that all users of this computer share, in {hall.home.path}." in done.err
            return done

        report = run_moot("doctor").out
        assert "Folkmoot is running, version" in report
        assert "A hall's computer does not need one" in report
        assert run_moot("hall", "--no-browser").out == f"{url}\n"
        assert "Folkmoot has been running here since" in run_moot("node", "status").out
        assert "Backed up to" in run_moot("backup", str(tmp_path / "hall.backup")).out
        assert "How you will decide" in Browser.at(hall.home.config).ask("GET", "/").said
        # No one has a key in a hall's home, and none is asked for.
        shown = hall.home.moot("hall", "--json")
        assert (shown.code, shown.json) == (0, {"url": url, "device": None})


def test_user_without_access_is_shown_the_command_to_type(keeper: Administrator, tmp_path: Path) -> None:
    assert "To start: moot key new NAME" in keeper.moot("doctor").out
    unit = keeper.installed(tmp_path / "closed")
    for words, root in (
        (("doctor",), False),
        (("hall",), False),
        (("node", "status"), False),
        (("backup", "x y"), True),
    ):
        done = keeper.moot(*words)
        assert (done.code, done.out) == (1, "")
        assert f"To use that one, type: {unit.format_command(*words, root=root)}" in done.err


def test_packaged_unit_is_used_unless_another_is_installed(keeper: Administrator, tmp_path: Path) -> None:
    unit = Unit(tmp_path / "hall", HALL, "folkmoot")
    (tmp_path / "packaged").mkdir()
    (tmp_path / "packaged" / UNIT_NAME).write_text(unit.text())
    assert (find_shared_unit(), find_packaged_unit(unit.home)) == (unit, tmp_path / "packaged" / UNIT_NAME)
    assert find_unit(unit.home) is not None
    keeper.installed(tmp_path / "another")  # takes precedence over the packaged unit
    assert find_packaged_unit(unit.home) is None


def fetch_home_page(home: Home) -> str:
    """Return the first page of the council in Ana's browser, which signs in with her key from this computer."""
    seed = Keystore(home.config.keys_dir).unlock("ana", PASSPHRASE.encode()).device_seed
    ana = SimpleNamespace(device=lambda: derive_public_key(seed), device_seed=lambda: seed)
    hall = SimpleNamespace(url=home.client().get("/v1/hall", HallAnswer).url)
    council = home.client().get("/v1/councils", list[CouncilLine])[0].council
    return send_request(hall, "GET", f"/c/{council}", **sign_in_headers(hall, ana)).said.decode()


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_councils_with_the_same_name_are_distinguished_by_their_founding(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill Street")
        assert "<details" not in fetch_home_page(node.home).partition("<main")[0]
        node.home.sign("council", "found", "--from", "Mill Street", "--people", "6")
        top = fetch_home_page(node.home).partition("<main")[0]
        assert (
            len(re.findall(r"Mill Street</span> <small>\d+ \w+, (?:[\d:]+ [ap]m|noon|midnight)</small></a>", top)) == 2
        )


@pytest.mark.long
@pytest.mark.slow
@pytest.mark.usefixtures("preloaded_commands")
def test_a_backup_is_restored_although_the_node_was_already_started(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "old") as old:
        old.home.person("ana")
        old.home.sign("council", "found", "--name", "Mill", "--people", "2")
        old.home.moot("backup", str(tmp_path / "hall.backup"))
    new = Home(tmp_path / "new")
    start(load_config(new.path))
    (tmp_path / "half.backup").write_bytes((tmp_path / "hall.backup").read_bytes()[:20_000])
    for wrong in ("half.backup", "missing.backup", "old"):
        assert new.moot("restore", str(tmp_path / wrong)).code == 1
        assert process_of(load_config(new.path)) is not None
    done = new.moot("restore", str(tmp_path / "hall.backup"))
    assert done.code == 0, done.err
    assert "It had no council yet" in done.err
    assert ": 1 council" in done.out
    assert process_of(load_config(new.path)) is None
    assert (new.path / "unused-1" / "node.key").exists()
    start(load_config(new.path))
    try:
        assert "Mill" in new.moot("council", "list").out
        assert "This server was restored from a backup made on" in fetch_home_page(new)
        again = new.moot("restore", str(tmp_path / "hall.backup"))  # the node has a council now
        assert "Use that one, or stop it first" in again.err
    finally:
        stop(load_config(new.path))


def test_an_update_leaves_the_home_open_for_hosted_councils(tmp_path: Path) -> None:
    unit = Unit(tmp_path, HALL, "root")
    assert ("install", "-d", "-m", "700", str(tmp_path)) in unit.list_setup_commands()
    (tmp_path / "rooms").mkdir()
    assert [command[0] for command in unit.list_setup_commands()] == ["find"]
