"""Tests of the Debian package: build it on a new Debian 13, and use it on computers that never had Folkmoot.

To test on more systems, name their root folders: SYSTEMS="/srv/testing /srv/noble". Create one as root with:
mmdebstrap --variant=minbase
--include=adduser,ca-certificates,libstdc++6,python3,tzdata,dbus,openssl,procps,systemd-sysv testing /srv/testing
"""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot.runtime.demo.people import Neighbour
from tests.package.disposable_computer import ROOT, Computer, create_computer
from tests.package.systemd_computer import SystemdComputer
from tests.support.harness.child_processes import run_child
from tests.support.harness.repetitions import covered_by, repetitions

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(bool(os.geteuid()), reason="only root installs a package"),
    pytest.mark.hang_limit(1800),  # Building and using the package takes half of this on a slow computer.
]
DATA_DIR = "/var/lib/folkmoot"
SYSTEMS = [Path(one) for one in os.environ.get("SYSTEMS", "").split()]
DEPENDS = ("adduser", "ca-certificates", "libstdc++6", "python3", "tzdata")
SERVER_PACKAGES = ("dbus", "openssl", "procps", "systemd-sysv")
"""The Debian packages that the test of hosted councils needs on a server, in addition to a minimal system."""
_CA_BUNDLE = Path("/etc/ssl/certs/ca-certificates.crt")
_LOCAL_UNIT = "/etc/systemd/system/folkmoot.service"
_HALL_UNIT = "/etc/systemd/system/folkmoot-hall.service"
_RENEWAL = "[Service]\nExecStart=/usr/lib/folkmoot/bin/python3 -P -m {}\n"
_BYTECODE = "/root/bytecode.tar"
_SYSTEMCTL = """#!/bin/sh
echo "$*" >> /run/told
case "$*" in *is-enabled*) echo enabled;; *is-active*) exit 3;; esac
"""


@pytest.fixture(scope="module")
def trixie(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Create a Debian 13 system with what the guide requires for `make deb`, and the package's dependencies."""
    if shutil.which("mmdebstrap") is None:
        pytest.skip("the package is built on a new Debian 13, which needs: sudo apt-get install mmdebstrap")
    system = tmp_path_factory.mktemp("systems") / "trixie"
    programs = f"--include=git,make,{','.join(DEPENDS + SERVER_PACKAGES)}"
    subprocess.run(["mmdebstrap", "--quiet", "--variant=minbase", programs, "trixie", system], check=True)
    # Some networks intercept traffic to the package registry, so the new system must trust the same certificates.
    shutil.copy(_CA_BUNDLE, system / _CA_BUNDLE.relative_to("/"))
    yield system
    shutil.rmtree(system)  # the folder may be in memory


@pytest.fixture(scope="module")
def package(trixie: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build the package from this working tree, in the new system, with the guide's command."""
    folder = tmp_path_factory.mktemp("package")
    source, file = folder / "folkmoot", folder / "folkmoot.deb"
    subprocess.run(["git", "clone", "--quiet", "--depth=1", ROOT.as_uri(), source], check=True)
    changes = subprocess.run(["git", "diff", "--binary", "HEAD"], cwd=ROOT, capture_output=True, check=True).stdout
    if changes:
        subprocess.run(["git", "apply"], cwd=source, input=changes, check=True)
    # Leave out variables that this Python and this `make` would pass on.
    env = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "MAKE", "MFLAGS"))}
    fast_build = {"PACKED": "none"}
    with create_computer(folder, trixie) as machine:
        machine.run(
            "make", f"--directory={source}", "deb", "DRAFT=1", line=True, env={**env, **fast_build, "HOME": "/root"}
        )
        with file.open("wb") as copy:
            subprocess.run(machine.words("sh", "-c", f"cat {source}/dist/*.deb"), stdout=copy, check=True)
    return file


def build_newer_package(package: Path, folder: Path) -> Path:
    """Build the same package with a higher version number, and return its path."""
    subprocess.run(["dpkg-deb", "--raw-extract", package, folder / "next"], check=True)
    control = folder / "next" / "DEBIAN" / "control"
    control.write_text(re.sub(r"(?m)^Version: .*", r"\g<0>+1", control.read_text()))
    subprocess.run(
        ["dpkg-deb", "-Znone", "--build", folder / "next", folder / "next.deb"], check=True, stdout=subprocess.DEVNULL
    )
    shutil.rmtree(folder / "next")
    return folder / "next.deb"


def save_bytecode(machine: Computer | SystemdComputer) -> None:
    """Save what the installation has compiled, for `install_again`."""
    machine.run("sh", "-c", f"cd /; find usr/lib/folkmoot -name __pycache__ -prune | tar -cf {_BYTECODE} -T -")


def install_again(machine: Computer | SystemdComputer, package: Path) -> None:
    """Run both steps of `dpkg --install`, and restore the saved bytecode between them, since compiling is slow."""
    machine.run("dpkg", "--unpack", package)
    machine.run("tar", "-xf", _BYTECODE, "-C", "/")
    machine.run("dpkg", "--configure", "folkmoot")


@contextmanager
def run_node(machine: Computer, *, must_start: bool = True) -> Iterator[None]:
    """Run the node on `machine` until the block ends, started the way systemd starts it.

    must_start: whether to assert that it starts.
    """
    with run_child(
        machine.words("/usr/bin/python3", ROOT / "tests/package/socket_activation.py"), stdout=subprocess.PIPE
    ) as process:
        assert process.stdout is not None
        assert process.stdout.readline() == "held\n"
        assert not must_start or "Node started." in process.stdout.readline()
        yield
        pid = machine.run("pgrep", "--full", "node run", copy=True).split()[0]  # the only node on that system
        machine.run("kill", pid, copy=True)
        process.communicate()


def run_in_browser(machine: Computer, *args: str) -> None:
    """Run functions of `browser_visits` in a browser on `machine`, as an ordinary user.

    args: the names of the functions, and their arguments.
    """
    env = ["env", f"--chdir={ROOT}", "HOME=/home/ana", "PYTHONDONTWRITEBYTECODE=1"]
    machine.run(*env, sys.executable, "-m", "tests.package.browser_visits", *args, user="ana", copy=True)


def moot(machine: Computer, *args: str) -> str:
    """Run a `moot` command for the node on `machine`, and return its output."""
    return machine.run("env", f"MOOT_HOME={DATA_DIR}", "moot", *args, user="folkmoot")


def decide_at_a_terminal(machine: Computer) -> None:
    """Follow the README as an ordinary user of the package: found a council, propose, agree and verify."""

    def moot(*args: str, signs: int = 0) -> str:
        passphrases = ["--passphrase-fd", "0"] if signs else []
        command = ["env", "--chdir=/home/ana", "HOME=/home/ana", "moot", *args, *passphrases]
        return machine.run(*command, user="ana", input="larch bench\n" * signs)

    assert re.fullmatch(r"moot \S+ \(commit [0-9a-f]{10}\)\s*", moot("--version"))
    moot("council", "found", "--name", "Larch Court", "ana", "ben", signs=2)
    moot("propose", "A bench", "--text", "Of larch.", "--as", "ben", signs=1)
    moot("assent", "A bench", "--as", "ben", signs=1)
    moot("assent", "A bench", "--as", "ana", "--wait", signs=1)
    assert "2 of us agreed. This is final." in moot("show", "A bench")
    moot("verify")
    moot("node", "stop")


def check_change_of_python(machine: Computer) -> None:
    """Check that the package restarts the node only with a Python for which it has libraries."""

    def run_postinst(arguments: str) -> str:
        return machine.run(
            "sh", "-ec", f": >/run/told; /var/lib/dpkg/info/folkmoot.postinst {arguments}; cat /run/told"
        )

    python = machine.run("readlink", "--canonicalize", "/usr/bin/python3").strip()
    machine.run("cp", python, "/usr/bin/python3.16")
    machine.run("ln", "-sf", "python3.16", "/usr/bin/python3")
    for arguments in ("triggered /usr/bin/python3", "configure 0.1.0"):
        output = run_postinst(arguments)
        assert "Python 3.16 is too new" in output
        assert not re.search("(restart|stop) folkmoot", output)
    machine.run("ln", "-sf", python, "/usr/bin/python3")
    assert "try-restart folkmoot.service" in run_postinst("triggered /usr/bin/python3")


@covered_by(
    "tests/package/test_debian_package.py::test_council_survives_upgrade_purge_and_restore_from_backup",
    "tests/package/test_debian_package.py::test_a_server_hosts_councils_as_in_the_guide",
)
def test_package_works_on_the_system_that_built_it(package: Path, trixie: Path, tmp_path: Path) -> None:
    with create_computer(tmp_path, trixie) as machine:
        machine.run("adduser", "--disabled-password", "--gecos", "", "ana")
        machine.run("dpkg", "--install", shutil.copy(package, tmp_path))  # the other system can read this folder
        decide_at_a_terminal(machine)


@pytest.mark.parametrize("system", [None, *SYSTEMS], ids=lambda one: "here" if one is None else one.name)
@pytest.mark.parametrize("story", repetitions(["found", "decide"], quick=0, long=1))
def test_council_survives_upgrade_purge_and_restore_from_backup(
    package: Path, tmp_path: Path, system: Path | None, story: str
) -> None:
    with create_computer(tmp_path, system) as machine:
        needed = " ".join(DEPENDS)
        machine.run("sh", "-c", f"dpkg-query -W {needed} || (apt-get update && apt-get install -y {needed})", line=True)
        # Units are not started here; the commands for systemd are only recorded.
        machine.run(
            "sh",
            "-c",
            "mkdir -p /run/systemd/system; cat >/usr/bin/systemctl; chmod a+x /usr/bin/systemctl; rm -f /usr/sbin/policy-rc.d",
            input=_SYSTEMCTL,
        )
        machine.run("rm", "-f", "/var/lib/man-db/auto-update")  # Otherwise each run of dpkg indexes the man pages.
        # The tests and their Python may be in folders that only root can enter.
        machine.run("chmod", "a+x", *{*ROOT.parents, *Path(sys.base_prefix).parents}, copy=True)
        for copy in {True, system is None}:
            machine.run("adduser", "--uid", "4747", "--disabled-password", "--gecos", "", "ana", copy=copy)
        machine.run("sh", "-c", f"echo Environment=MOOT_HOME={DATA_DIR} >{_LOCAL_UNIT}")

        machine.run("dpkg", "--unpack", package)
        if system is None:  # The server's test compiles everything.
            machine.run(sys.executable, ROOT / "tests/package/shared_bytecode.py")
        configured = machine.run("env", "PACKAGEKIT_CALLER_UID=4747", "dpkg", "--configure", "folkmoot")
        assert "Open it from the menu, or http://localhost:4749" in configured
        assert "folkmoot" in machine.run("id", "--groups", "--name", "ana").split()
        calls = [
            line.split()[-2:] for line in machine.run("cat", "/run/told").splitlines() if re.search("start|stop", line)
        ]
        starting = [["start", "folkmoot.socket"], ["restart", "folkmoot.service"]]
        assert calls == [["stop", "folkmoot.service"], *starting]
        machine.run("test", "!", "-e", _LOCAL_UNIT)  # it would take precedence over the package's unit
        save_bytecode(machine)
        check_change_of_python(machine)
        decide_at_a_terminal(machine)
        with run_node(machine):
            run_in_browser(machine, "take", story, "/home/ana/folkmoot.backup")
            machine.run("tee", _HALL_UNIT, input=_RENEWAL.format("node.gateway.renewal_info"))
            machine.run("mkdir", "-p", "/usr/lib/folkmoot/any/node/__pycache__")
            install_again(machine, build_newer_package(package, tmp_path))
            machine.run("test", "!", "-e", "/usr/lib/folkmoot/any/node")
            assert machine.run("cat", _HALL_UNIT) == _RENEWAL.format("folkmoot._renewal_info")
            assert "Mill Street" in moot(machine, "council", "list")

        machine.run("dpkg", "--remove", "folkmoot")
        assert f"is still in {DATA_DIR}" in machine.run("dpkg", "--purge", "folkmoot")
        machine.run("test", "!", "-e", "/usr/lib/folkmoot")
        install_again(machine, package)
        with run_node(machine):
            assert "Mill Street" in moot(machine, "council", "list")

        machine.run("sh", "-c", f"rm -r {DATA_DIR}/*")  # simulates a new computer
        with run_node(machine):
            run_in_browser(machine, "bring", "/home/ana/folkmoot.backup")
            assert "Mill Street" in moot(machine, "council", "list")

        machine.run(
            "sh",
            "-c",
            f"mount -t tmpfs -o size=300k,uid=$(id -u folkmoot),mode=700 none {DATA_DIR}; cat /dev/zero >{DATA_DIR}/film || true",
        )
        with run_node(machine, must_start=False):
            run_in_browser(machine, "full")


_LEGO = """#!/bin/sh
# It gets a certificate for all names only with the token.
[ "$1" = --help ] && { echo "   renew"; exit; }
[ "$DESEC_TOKEN" = abc ] || { echo "no token" >&2; exit 1; }
place=/var/lib/folkmoot-certificate/certificates; mkdir -p $place
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 90 -subj /CN=valley.example \\
  -addext "subjectAltName=DNS:valley.example,DNS:*.valley.example" -keyout $place/valley.example.key -out $place/valley.example.crt
"""


_PROBE_UNIT = """
[Service]
Type=oneshot
Restart=no
StandardOutput=truncate:/run/possible
ExecStart=
ExecStart=/usr/lib/folkmoot/bin/python3 -P /usr/local/lib/room_walls.py """
"""Changes the node's unit so that it runs another program with the same rights."""


def set_up_host(server: SystemdComputer, package: Path) -> str:
    """Type the commands of the guide, with a stand-in for `lego`, which would need a real domain.

    Return the link with which people start a council.
    """
    guide = (ROOT / "docs/guides/host.md").read_text()
    _, *lines = guide[guide.index("\napt install") + 1 : guide.index("\n```\n\nThe last command")].splitlines()
    server.type("cat >/usr/bin/lego; chmod a+x /usr/bin/lego", _LEGO)
    server.run("dpkg", "--install", server.upload(package))
    output = "".join(server.type(line.replace("=...", "=abc")) for line in lines)
    link = re.search(r"https://valley\.example/start/\w+", output)
    assert link is not None, output
    return link[0]


def start_council(link: str) -> tuple[HostedPhone, HostedPhone]:
    """Let Ana start a council with the link, and Ben join it. Return their phones."""
    host, _, secret = link.partition("/start/")
    ana = HostedPhone(Neighbour("Ana"), host)
    ana = HostedPhone(ana.who, ana.send(f"/start/{secret}", {})["address"])
    ana.found("Larch House")
    ben = HostedPhone(Neighbour("Ben"), ana.address)
    ben.join(ana.invite(1))
    ana.admit_applicants()
    ben.wait_until_admitted(60)
    return ana, ben


def probe_isolation(server: SystemdComputer, own: str, other: str) -> str:
    """List what a program could do to others if it ran in the process of the hosted council `own`."""
    script = (ROOT / "tests/package/room_walls.py").read_text()
    server.type("cat >/usr/local/lib/room_walls.py", script)
    unit = server.run("systemctl", "cat", "folkmoot.service") + f"{_PROBE_UNIT}{DATA_DIR} {own} {other}\n"
    server.type("cat >/run/systemd/system/walls.service; systemctl daemon-reload; systemctl start walls", unit)
    return server.run("cat", "/run/possible")


def try_out_backup(server: SystemdComputer) -> None:
    """Restore the server's backup into root's own folder, and check that no later backup is of that copy."""
    folder = "/var/backups/folkmoot"
    _, _, restore_own = server.type(f"! moot restore {folder}/host.backup 2>&1").splitlines()
    assert "Restored to /root/" in server.type(restore_own.partition(": ")[2])
    _, back_up_shared, _ = server.type(f"! moot gate backup {folder} 2>&1").splitlines()
    assert "this server and 2 councils" in server.type(back_up_shared.partition(": ")[2])
    _, back_up_shared, _ = server.type("! moot backup server.backup 2>&1").splitlines()
    assert f"To restore it: MOOT_HOME={DATA_DIR} moot restore" in server.type(back_up_shared.partition(": ")[2])


@pytest.mark.parametrize("system", [None, *SYSTEMS], ids=lambda one: "trixie" if one is None else one.name)
def test_a_server_hosts_councils_as_in_the_guide(
    package: Path, trixie: Path, tmp_path: Path, system: Path | None
) -> None:
    server = SystemdComputer(tmp_path / "server", system or trixie)
    with server.running():
        link = set_up_host(server, package)
        (ana, ben), (eva, _) = server.visit(lambda: (start_council(link), start_council(link)))
        own, other = (phone.address[8:18] for phone in (ana, eva))
        assert "All councils run as the same user" not in server.run("moot", "gate", "list")
        assert probe_isolation(server, own, other) == "in its own folder: write\n"
        server.run("moot", "gate", "backup", "/var/backups/folkmoot")
        server.run("test", "-s", f"/var/backups/folkmoot/{own}.backup")
        if system is None:
            try_out_backup(server)

        # A council saves who is signed in when its process ends. For that it must keep access to its data folder.
        save_bytecode(server)
        install_again(server, server.upload(build_newer_package(package, tmp_path)))
        assert "Ben" in server.visit(lambda: ana.open_page(f"{ana.path}/us"))
        user = server.run("stat", "--format=%u", f"{DATA_DIR}/rooms/{own}").strip()
        processes = server.run("pgrep", "--uid", user).split()
        server.run("pkill", "--signal", "KILL", "--uid", user)
        for process in processes:  # One that is still ending would take the next connection with it.
            server.run("tail", f"--pid={process}", "--follow", "/dev/null")
        server.visit(ana.sign_in)
    with server.running():  # after a power cut
        server.visit(ben.sign_in)
        assert "Ana" in server.visit(lambda: ben.open_page(f"{ben.path}/us"))
    shutil.rmtree(tmp_path / "server")
