"""Tests of `moot service`, which lets systemd run the node, of the unit files for that, and of the Containerfile."""

import json
import os
import re
import resource
import shlex
import shutil
import socket
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from folkmoot.client import stop
from folkmoot.engine.home.config import Settings, load_config
from folkmoot.runtime.maintenance.systemd import UNIT_NAME, Unit, is_systemd_running
from scripts.libraries import PINNED
from tests.support.nodes.homes import Home
from tests.warm_moot import PreloadedMoot

ROOT = Path(__file__).parents[3]
ODD_PATH = Path('/tmp/a "strange" home, 100% $HOME')


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Home:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return Home(tmp_path / "home")


@pytest.mark.long
@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="there is no systemd-analyze here")
@pytest.mark.parametrize("user", [None, "daemon"])
@pytest.mark.parametrize("where", [Path("/var/lib/folkmoot"), ODD_PATH])
def test_systemd_accepts_the_unit(tmp_path: Path, user: str | None, where: Path) -> None:
    file = tmp_path / UNIT_NAME
    file.write_text(Unit(where, (sys.executable, "-c", "print('$HOME; 100%')"), user).text())
    manager = "--user" if user is None else "--system"
    done = subprocess.run(
        ["systemd-analyze", manager, "verify", "--man=no", str(file)],
        env={**os.environ, "XDG_RUNTIME_DIR": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, [line for line in done.stderr.splitlines() if UNIT_NAME in line]) == (0, [])


def test_a_user_unit_has_no_settings_that_need_root() -> None:
    text = Unit(Path("/home/ana/moot"), ("/opt/moot", "node", "run")).text()
    assert "\nNoNewPrivileges=yes\n" in text
    assert "WantedBy=default.target" in text
    for wanted in ("User=", "CapabilityBoundingSet", "PrivateDevices", "ProtectSystem"):
        assert wanted not in text
    text = Unit(Path("/var/lib/folkmoot"), ("/opt/moot", "node", "run"), "folkmoot").text()
    assert "\nReadWritePaths=/var/lib/folkmoot\n" in text
    assert "\nProtectSystem=strict\n" in text
    assert "\nRequiresMountsFor=/var/lib/folkmoot\n" in text, "without its disk it would begin anew in an empty folder"
    # The C library checks the clock's accuracy with clock_adjtime, or with clock_adjtime64 on a Raspberry Pi.
    assert "\nSystemCallFilter=@system-service @clock\n" in text


@pytest.mark.skipif(is_systemd_running(), reason="here systemd would start it")
def test_installing_without_systemd_prints_the_remaining_steps(home: Home, tmp_path: Path) -> None:
    done = home.moot("service", "install")
    assert done.code == 0, done.err
    file = tmp_path / "config" / "systemd" / "user" / UNIT_NAME
    assert file.read_text() == home.moot("service", "install", "--print").out
    assert f"MOOT_HOME={home.path}" in file.read_text()
    assert "This computer does not run systemd" in done.out
    assert f"  systemctl --user enable {UNIT_NAME}\n  systemctl --user restart {UNIT_NAME}\n" in done.out
    result = home.moot("service", "install", "--json").json
    assert (result["unit"], result["started"], result["todo"][-1]) == (str(file), False, "loginctl enable-linger")
    assert (
        home.moot("service", "remove").out == "The node no longer starts with the computer. Its data is still here.\n"
    )
    assert not file.exists()
    assert home.moot("service", "remove", "--json").json == {"removed": False}


@pytest.mark.skipif(is_systemd_running(), reason="here systemd would start it")
def test_installing_does_not_replace_the_unit_of_another_home(home: Home, tmp_path: Path) -> None:
    """Installing the system service for one node is refused while it runs the node of another data folder."""
    other = Home(tmp_path / "an other")
    assert [other.moot("service", "install").code for _ in range(2)] == [0, 0]
    done = home.moot("service", "install")
    assert (done.code, done.out) == (1, "")
    assert f"runs the node of {other.path}. To run this one instead" in done.err
    assert other.moot("service", "remove").code == 0
    assert home.moot("service", "install").code == 0


@pytest.mark.skipif(is_systemd_running(), reason="here systemd would start it")
def test_a_full_disk_leaves_the_existing_unit_intact(home: Home, tmp_path: Path) -> None:
    assert home.moot("service", "install").code == 0
    file = tmp_path / "config" / "systemd" / "user" / UNIT_NAME
    before = file.read_text()
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (0, limits[1]))  # Every write to a file now fails.
    try:
        done = home.moot("service", "install")
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert (done.code, "cannot be written" in done.err) == (1, True)
    assert [(path, path.read_text()) for path in file.parent.iterdir()] == [(file, before)]


def run_with_fake_systemd(tmp_path: Path, script: str, systemctl: str) -> "subprocess.CompletedProcess[str]":
    """Run `script` in a mount namespace that looks as if systemd were running, with `systemctl` as a stand-in."""
    if os.geteuid() or subprocess.run(["unshare", "-m", "true"], check=False).returncode:
        pytest.skip("only root may install it, and try that apart from this computer's files")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "systemctl").write_text(f"#!/bin/sh\n{systemctl}\n")
    (tmp_path / "bin" / "systemctl").chmod(0o755)
    wrapper = f"""
        set -e
        cp -a /etc {tmp_path}/etc
        rm -f {tmp_path}/etc/systemd/system/{UNIT_NAME}
        mount --bind {tmp_path}/etc /etc
        mount -t tmpfs none /run
        mkdir -p /run/systemd/system {tmp_path}/home
        moot() {{ {sys.executable} -c "import cli; cli.main()" "$@"; }}
        {script}
    """
    return subprocess.run(
        ["unshare", "-m", "sh", "-c", wrapper],
        env={**os.environ, "MOOT_HOME": str(tmp_path / "home"), "PATH": f"{tmp_path}/bin:{os.environ['PATH']}"},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.long
def test_installing_stops_a_manually_started_node(home: Home, tmp_path: Path) -> None:
    script = """
        moot node start
        moot service install
        if moot node stop; then false; fi
        moot doctor || true
    """
    done = run_with_fake_systemd(tmp_path, script, "exit 0")
    assert done.returncode == 0, done.stderr
    assert "The node is running, and will start with the computer. To check it: moot node status\n" in done.stdout
    assert "there is nothing to stop" in done.stderr
    assert f"! node: Folkmoot is not running.\n    systemctl --user restart {UNIT_NAME}\n" in done.stdout


@pytest.mark.slow
def test_a_unit_that_systemd_does_not_start_is_a_failure(home: Home, tmp_path: Path) -> None:
    script = "moot service install --json"
    done = run_with_fake_systemd(
        tmp_path, script, 'case "$*" in *restart*) echo "Job failed. See it." >&2; exit 1;; esac'
    )
    assert (done.returncode, json.loads(done.stdout)["started"]) == (1, False)
    assert done.stderr == (
        "moot: systemd could not start the node (Job failed. See it). To find the cause: moot doctor\n"
        f"Once it is fixed: systemctl --user restart {UNIT_NAME}\n"
        "This is a node for root's own account. For the hall's node, add --system.\n"
    )


@pytest.mark.slow
def test_hall_settings_change_only_once_a_certificate_is_issued(tmp_path: Path) -> None:
    calls, settings = tmp_path / "told", tmp_path / "home" / "settings.toml"
    hall = "moot service hall hall.example.org --mail ana@example.org --user root"
    script = f"""
        {hall} && exit 1
        test ! -e {settings}
        touch {tmp_path}/certified
        {hall}
    """
    systemctl = f"""echo "$*" >> {calls}
        case "$*" in *folkmoot-hall.service) test -e {tmp_path}/certified || {{ echo "Job failed." >&2; exit 1; }};; esac"""
    done = run_with_fake_systemd(tmp_path, script, systemctl)
    assert done.returncode == 0, done.stderr
    assert "No certificate was issued, so the pages have not changed (Job failed)." in done.stderr
    assert done.stdout == "The pages are now at https://hall.example.org\n"
    assert settings.read_text() == 'hall = "hall.example.org"\n'
    getting = ["daemon-reload", "start folkmoot-hall.service"]
    starting = ["daemon-reload", "enable --now folkmoot-hall.timer", f"restart {UNIT_NAME}"]
    assert calls.read_text().splitlines() == [*getting, *getting, *starting]


@pytest.mark.slow
def test_a_server_is_set_up_as_a_gateway(tmp_path: Path) -> None:
    calls, settings = tmp_path / "told", tmp_path / "home" / "settings.toml"
    settings.parent.mkdir(exist_ok=True)
    script = f"""
        echo 'mdns = false' > {settings}
        moot service gate '*.Moot.example.org'
        cat /etc/systemd/system/{UNIT_NAME}.d/gate.conf
        moot service gate other.example.org || moot service gate 'https://x' || moot service gate moot.example.org
    """
    done = run_with_fake_systemd(tmp_path, script, f'echo "$*" >> {calls}')
    assert done.returncode == 0, done.stderr
    assert "This server is now a gate. Point *.moot.example.org to it" in done.stdout
    assert "\nLimitNOFILE=16384\n" in done.stdout
    assert "everyone would have to sign in again" in done.stderr
    assert "'https://x' is not a domain" in done.stderr
    assert settings.read_text() == 'mdns = false\ngate = "moot.example.org"\n'
    assert calls.read_text().splitlines() == ["daemon-reload", f"restart {UNIT_NAME}"] * 2


@pytest.mark.long
@pytest.mark.skipif(shutil.which("lego") is None, reason="lego is missing: sudo apt-get install lego")
def test_an_unknown_dns_provider_is_refused_before_anything_is_changed(tmp_path: Path) -> None:
    script = """
        moot service hall hall.example.org --mail ana@example.org --user root --dns dessec && exit 1
        moot service gate valley.example --rooms 50 --dns dessec && exit 1
        ! ls /etc/systemd/system/folkmoot-h*
    """
    done = run_with_fake_systemd(tmp_path, script, "exit 1")
    assert done.returncode == 0, done.stderr
    assert done.stderr.count("does not support the DNS provider 'dessec'") == 2


@pytest.mark.long
@pytest.mark.skipif(shutil.which("lego") is None, reason="lego is missing: sudo apt-get install lego")
def test_a_server_hosts_councils_once_it_has_a_token_and_a_certificate(tmp_path: Path) -> None:
    calls, settings = tmp_path / "told", tmp_path / "home" / "settings.toml"
    host = "moot service gate valley.example --rooms 50"
    script = f"""
        {host} && exit 1
        install -D /dev/null /etc/folkmoot/dns
        {host} && exit 1
        {host} --name 'The "Valley"  Federation' && exit 1
        {host} --name 'The "Valley"  Federation' --mail ana@valley.example && exit 1
        test ! -e {settings}
        touch {tmp_path}/certified
        {host} --name 'The "Valley"  Federation' --mail ana@valley.example
        {host}0 --address 'Mill Street 4, Larchwood'
        moot service gate valley.example --name x && exit 1
        cat /etc/systemd/system/{UNIT_NAME}.d/*.conf
    """
    systemctl = f"""echo "$*" >> {calls}
        case "$*" in *folkmoot-host.service) test -e {tmp_path}/certified || {{ echo "Job failed." >&2; exit 1; }};; esac"""
    done = run_with_fake_systemd(tmp_path, script, systemctl)
    assert done.returncode == 0, done.stderr
    errors = [line.removeprefix("moot: ") for line in done.stderr.splitlines() if line.startswith("moot: ")]
    assert [line.partition(":")[0] for line in errors] == [
        "First create a token for the DNS of valley.example at desec. The server needs it to get a certificate for all names below valley.example. Write it to /etc/folkmoot/dns, readable only by root, as a line DESEC_TOKEN=.... Then run this command again.",
        "Name the people who run this server",
        "Give an address to which people can report problems",
        "The server has no certificate yet (Job failed). To find the cause",
    ]
    assert "--name, --address, --mail and --dns can only be used with --rooms." in done.stderr
    assert "This server hosts up to 500 councils. Point valley.example and *.valley.example to it" in done.stdout
    assert load_config(tmp_path / "home").settings == Settings(
        gate="valley.example",
        rooms=500,
        host_name='The "Valley" Federation',
        host_address="Mill Street 4, Larchwood",
        host_mail="ana@valley.example",
        host_dns="desec",
    )
    assert "\nAmbientCapabilities=CAP_SETUID CAP_SETGID" in done.stdout
    getting = ["daemon-reload", "start folkmoot-host.service"]
    starting = ["daemon-reload", "enable --now folkmoot-host.timer", f"restart {UNIT_NAME}"]
    assert calls.read_text().splitlines() == [*getting, *(getting + starting) * 2]


@pytest.mark.slow
@pytest.mark.skipif(bool(os.geteuid()), reason="only root may become another user")
def test_the_service_of_a_hall_defines_its_user_and_home(tmp_path: Path) -> None:
    if subprocess.run(["runuser", "-u", "nobody", "--", sys.executable, "--version"], check=False).returncode:
        pytest.skip("this Python, or Folkmoot, lies where only root can read it; a node of another user needs both")
    calls = tmp_path / "told"
    script = f"""
        touch {tmp_path}/home/node.key
        moot service install --system --user moot-hall
        id -u moot-hall
        stat -c %U:%a {tmp_path}/home
        stat -c %U:%n {tmp_path}/home/node.key
        cat /etc/systemd/system/{UNIT_NAME}
    """
    done = run_with_fake_systemd(tmp_path, script, f'echo "$*" >> {calls}')
    assert done.returncode == 0, done.stderr
    seen = re.search(r"To check it: (?:sudo -u moot-hall )?(MOOT_HOME=\S+) (\S+) node status\n", done.stdout)
    assert seen is not None
    assert seen[1] == f"MOOT_HOME={tmp_path / 'home'}"
    assert Path(seen[2]).exists()
    assert "\nmoot-hall:700\n" in done.stdout
    assert f"\nmoot-hall:{tmp_path}/home/node.key\n" in done.stdout, "root brought it back from a backup"
    assert "\nUser=moot-hall\n" in done.stdout
    assert calls.read_text().splitlines() == ["daemon-reload", f"enable {UNIT_NAME}", f"restart {UNIT_NAME}"]


@pytest.mark.skipif(bool(os.geteuid()), reason="only root may become another user")
def test_a_user_without_root_rights_is_refused(home: Home) -> None:
    os.seteuid(65534)
    try:
        done = home.moot("service", "install", "--system")
    finally:
        os.seteuid(0)
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith("moot: Only root can install this for the whole system. Use sudo")


@pytest.mark.skipif(bool(os.geteuid()), reason="only root may become another user")
def test_a_command_that_its_user_cannot_run_is_refused(tmp_path: Path) -> None:
    (tmp_path / "moot").symlink_to("/bin/true")
    tmp_path.chmod(0o700)
    refused = Unit(tmp_path, (str(tmp_path / "moot"),), "daemon").check_runnable()
    assert refused is not None
    assert refused.message.startswith(f"The user daemon cannot run {tmp_path}/moot. Install Folkmoot where")
    assert Unit(tmp_path, ("/bin/true",), "daemon").check_runnable() is None


def test_printing_installs_nothing(home: Home, tmp_path: Path) -> None:
    result = home.moot("service", "install", "--system", "--user", "hall", "--print", "--json").json
    assert (result["unit"], result["started"]) == (None, False)
    assert "\nUser=hall\n" in result["text"]
    assert not (tmp_path / "config").exists()


def test_an_unwritable_unit_folder_is_reported(home: Home, tmp_path: Path) -> None:
    (tmp_path / "config").write_text("in the way")
    done = home.moot("service", "install")
    assert (done.code, done.out) == (1, "")
    assert "cannot be written" in done.err


def test_the_node_tells_systemd_when_it_is_ready_and_when_it_stops(
    home: Home, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    socket_path = tmp_path / "notify"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind(str(socket_path))
        node = subprocess.Popen(
            [warm_moot.moot, "node", "run"],
            env={**os.environ, "MOOT_HOME": str(home.path), "NOTIFY_SOCKET": str(socket_path)},
            stdout=subprocess.DEVNULL,
        )
        assert listener.recv(100) == b"READY=1"
        assert home.moot("node", "health").code == 0
        stop(home.config)
        assert listener.recv(100) == b"STOPPING=1"
        assert node.wait() == 0


def read_instructions() -> list[tuple[str, str]]:
    """Return the Containerfile's instructions with their arguments."""
    text = re.sub(r"\\\n", " ", (ROOT / "Containerfile").read_text())
    lines = [line for line in text.splitlines() if line.strip() and not line.startswith("#")]
    return [(name, rest) for name, _, rest in (line.partition(" ") for line in lines)]


def test_the_containerfile_is_well_formed() -> None:
    """The Containerfile has only known instructions, begins with an official image, and copies files that exist."""
    known = {"ARG", "FROM", "WORKDIR", "COPY", "RUN", "ENV", "USER", "VOLUME", "EXPOSE", "HEALTHCHECK", "STOPSIGNAL", "ENTRYPOINT", "CMD"}  # fmt: skip
    steps = read_instructions()
    assert {name for name, _ in steps} <= known
    assert steps[0][0] == "FROM"
    for name, rest in steps:
        if name == "FROM":
            assert re.match(r"docker\.io/library/python:3\.11-slim( AS build)?$", rest)
        if name == "COPY" and not rest.startswith("--from"):
            assert all((ROOT / source).exists() for source in shlex.split(rest)[:-1]), rest


def test_the_container_runs_without_root_and_keeps_its_home_in_a_volume() -> None:
    last = dict(read_instructions())
    assert last["USER"] == "folkmoot"
    home = re.search(r"MOOT_HOME=(\S+)", last["ENV"])
    assert home is not None
    assert last["VOLUME"] == home[1]
    names = [name for name, _ in read_instructions()]
    assert names.index("USER") < names.index("ENTRYPOINT")
    assert (last["ENTRYPOINT"], last["CMD"]) == ('["moot"]', '["node", "run"]')
    assert last["HEALTHCHECK"].endswith('CMD ["moot", "node", "health"]')


def test_the_container_installs_only_the_pinned_libraries() -> None:
    commands = [part for name, rest in read_instructions() if name == "RUN" for part in rest.split("&&")]
    installs = [command.partition("pip install")[2].split() for command in commands if "pip install" in command]
    assert [options[1:] for options in installs] == [
        ["--no-deps", "--require-hashes", "-r", PINNED.name],
        ["--no-deps", "."],
    ]
    assert ("COPY", f"{PINNED.relative_to(ROOT)} ./") in read_instructions()


def test_the_containerfile_copies_every_packaged_file() -> None:
    """The Containerfile copies all files that `pyproject.toml` puts into the package, and those that are needed to
    build it.
    """
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())
    wheel, described = project["tool"]["hatch"]["build"]["targets"]["wheel"], project["project"]
    packed = {*wheel["only-include"], *wheel["force-include"], described["readme"], *described["license-files"]}
    copied = {
        source.removeprefix("./")
        for name, rest in read_instructions()
        if name == "COPY" and not rest.startswith("--from")
        for source in shlex.split(rest)[:-1]
    }
    packed.add(project["tool"]["hatch"]["build"]["hooks"]["custom"]["path"])
    assert [name for name in packed if not any(Path(name).is_relative_to(source) for source in copied)] == []
