"""Tests: systemd units of earlier releases are reported by the doctor, and updated with their settings kept."""

import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.runtime.maintenance.lego_certificate_renewal import LegoCertificate
from folkmoot.runtime.maintenance.old_units import update_units
from folkmoot.runtime.maintenance.systemd import Unit
from folkmoot.views.schemas.maintenance import Finding

HOME = Path("/srv/our hall")
FILES = LegoCertificate("hall.example.org", HOME, "hall", "desec", "ana@example.org").list_systemd_files()
RENEWAL = FILES[Path("/etc/systemd/system/folkmoot-hall.service")]
NODE = Unit(HOME, (sys.executable, "-P", "-m", "folkmoot", "node", "run")).text()
OLD_NODE = Unit(HOME, (sys.executable, "-P", "-c", "import cli; cli.main(['node', 'run'])")).text()


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the empty folder for this user's units."""
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    units = tmp_path / "systemd" / "user"
    units.mkdir(parents=True)
    return units


def find_reports(folder: Path) -> list[Finding]:
    return [one for one in examine_home(folder / "home") if one.check == "service" and str(folder) in one.message]


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("folkmoot-hall.service", RENEWAL.replace("folkmoot._renewal", "node.gateway.renewal"), RENEWAL),
        ("folkmoot-host.service", RENEWAL.replace("folkmoot._renewal", "node.runtime.gateway.renewal"), RENEWAL),
        ("folkmoot.service.d/override.conf", OLD_NODE, NODE),
    ],
    ids=["0.1.0", "0.6.0", "override"],
)
def test_only_the_old_command_changes(folder: Path, name: str, old: str, new: str) -> None:
    own_lines = "# Für uns\nEnvironment=TOKEN=secret\n".encode("latin-1")
    file = folder / "kept elsewhere"
    file.write_bytes(old.encode() + own_lines)
    file.chmod(0o640)
    link = folder / name
    link.parent.mkdir(exist_ok=True)
    link.symlink_to(file)
    (folder / f".{file.name}.new").write_text("left by an update that was interrupted")
    assert [one.state for one in find_reports(folder)] == ["bad"]
    for _ in range(2):
        update_units(folder)
        assert file.read_bytes() == new.encode() + own_lines
    assert file.stat().st_mode & 0o777 == 0o640
    assert not find_reports(folder)


def test_a_unit_of_another_installation_is_reported_but_left_alone(folder: Path) -> None:
    """That installation may lack the new command."""
    text = OLD_NODE.replace(sys.executable, "/opt/other/bin/python")
    (folder / "folkmoot.service").write_text(text)
    update_units(folder)
    assert (folder / "folkmoot.service").read_text() == text
    assert [one.state for one in find_reports(folder)] == ["note"]


@pytest.mark.slow
def test_the_advised_command_updates_the_unit(folder: Path) -> None:
    (folder / "folkmoot.service").write_text(OLD_NODE)
    [finding] = find_reports(folder)
    assert finding.advice is not None
    repair, reload = finding.advice.partition(": ")[2].split(" && ")
    subprocess.run(shlex.split(repair), check=True)
    assert (folder / "folkmoot.service").read_text() == NODE
    assert reload == "systemctl --user daemon-reload"
