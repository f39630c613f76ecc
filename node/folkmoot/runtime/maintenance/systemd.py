"""The systemd unit that starts a node with its computer.

A user's unit runs the node of that user from login on, or from the start of the computer if lingering is enabled. The
system's unit runs it as a user of its own. Both let the node write only to its data folder, as far as systemd allows a
user's unit to restrict that.
"""

import contextlib
import errno
import os
import re
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.system import get_user, sync_file
from folkmoot.support.systemd_notify import HALL_PORT, START_TIMEOUT_MINUTES
from folkmoot.support.user_paths import expand_path

UNIT_NAME: Final = "folkmoot.service"
_SYSTEM: Final = Path("/etc/systemd/system")
PACKAGED: Final = Path("/usr/lib/systemd/system")
"""The folder with the units of Debian's packages. A unit of the same name in `_SYSTEM` has priority."""
SOCKET_UNIT: Final = f"""\
[Unit]
Description=The address of Folkmoot's pages on this computer

[Socket]
# Browsers keep their keys by this address, and ask both: so nobody else gets either, also while the node is off.
ListenStream=127.0.0.1:{HALL_PORT}
ListenStream=[::1]:{HALL_PORT}
FreeBind=yes

[Install]
WantedBy=sockets.target
"""
"""The text of the socket unit in Debian's package. The node's unit uses it if it is installed."""

_COMMON_RESTRICTIONS: Final = """\
NoNewPrivileges=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native
# The clock's calls tell whether a time server keeps it right; without a capability they set nothing.
SystemCallFilter=@system-service @clock
SystemCallErrorNumber=EPERM
UMask=0077
"""
_SYSTEM_RESTRICTIONS: Final = """\
PrivateTmp=yes
PrivateDevices=yes
ProtectSystem=strict
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectKernelLogs=yes
ProtectControlGroups=yes
ProtectHostname=yes
# Phones look for pages on port 443, which is closed to ordinary users.
CapabilityBoundingSet=CAP_NET_BIND_SERVICE
AmbientCapabilities=CAP_NET_BIND_SERVICE
"""
"""Restrictions for the node's process that only a unit of the system can set, and not a unit of a user."""


@dataclass(frozen=True, slots=True)
class Unit:
    """The systemd unit that runs a node.

    home: the node's data folder.
    command: the command that runs the node.
    user: the system user who runs it, or None for the user who installs it.
    """

    home: Path
    command: tuple[str, ...]
    user: str | None = None

    @property
    def path(self) -> Path:
        """The path where systemd looks for this unit."""
        if self.user is not None:
            return _SYSTEM / UNIT_NAME
        base = os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config"
        return expand_path(base) / "systemd" / "user" / UNIT_NAME

    def text(self) -> str:
        """Return the text of the systemd unit file that starts the node, and restarts it after a failure."""
        is_system = self.user is not None
        lines = ["[Unit]", "Description=Folkmoot node"]
        if is_system:
            lines += [
                "Wants=network-online.target time-sync.target folkmoot.socket",
                "After=network-online.target time-sync.target folkmoot.socket",
                # If the data folder's disk is not mounted, a new node would start in the empty mount point.
                f"RequiresMountsFor={_quote_word(str(self.home))}",
            ]

        lines += ["", "[Service]", "Type=notify"]
        if is_system:
            lines.append(f"User={self.user}")
        lines += [
            _format_environment(self.home),
            f"ExecStart={' '.join(_quote_word(word).replace('$', '$$') for word in self.command)}",
            "Restart=on-failure",
            "RestartSec=10",
            "OOMPolicy=continue",  # Otherwise systemd stops the node when Linux kills a process that reads an upload.
            f"TimeoutStartSec={START_TIMEOUT_MINUTES}min",
            _COMMON_RESTRICTIONS.rstrip(),
        ]
        if is_system:
            lines += [_SYSTEM_RESTRICTIONS.rstrip(), f"ReadWritePaths={_quote_word(str(self.home))}"]

        target = "multi-user.target" if is_system else "default.target"
        lines += ["", "[Install]", f"WantedBy={target}", ""]
        return "\n".join(lines)

    def check_available(self) -> Refused | None:
        """Return an error if a unit for another data folder is already installed at this unit's path, otherwise None.

        Replacing that unit would stop its node, which would not start again.
        """
        try:
            match = re.search(r'^Environment="?MOOT_HOME=(.*?)"?$', self.path.read_text(), re.MULTILINE)
        except OSError:
            return None  # No unit is installed.
        if match is None or _format_environment(self.home) == match[0]:
            return None
        return Refused(
            "unit-other",
            f"{self.path} runs the node of {match[1]}. To run this one instead, first type: moot service remove"
            f"{' --system' if self.user else ''}",
        )

    def list_setup_commands(self) -> list[tuple[str, ...]]:
        """Return the commands that create the unit's user, if there is none, and the data folder, in order."""
        if self.user is None:
            return []
        home = str(self.home)
        if sys.platform == "win32":
            return []
        import pwd

        try:
            pwd.getpwnam(self.user)
        except KeyError:
            add_user = [("useradd", "--system", "--user-group", "--home-dir", home, self.user)]
        else:
            add_user = []
        # Root may have restored the files in it from a backup. Do not touch files that already belong to the user: if
        # anything about a database changes, it counts as a copy, and its teller would count no votes until others have
        # answered.
        # Hosted councils belong to users of their own.
        skip_rooms = ("-path", f"{home}/rooms", "-prune", "-o")
        chown = ("find", home, *skip_rooms, "!", "-user", self.user, "-exec", "chown", "-h", f"{self.user}:", "{}", "+")
        # Those users have to traverse the data folder, even while the old program runs, so keep its mode.
        hosts_councils = (self.home / "rooms").is_dir()
        return [*add_user, *([] if hosts_councils else [("install", "-d", "-m", "700", home)]), chown]

    def list_start_commands(self) -> list[tuple[str, ...]]:
        """Return the commands that start the node now, and whenever the computer starts, in order.

        A running node is restarted: after an update it is still the old program.
        """
        return [
            self.systemctl("daemon-reload"),
            self.systemctl("enable", UNIT_NAME),
            self.systemctl("restart", UNIT_NAME),
        ]

    def check_runnable(self) -> Refused | None:
        """Return an error if the system user who is to run the node cannot start Folkmoot's program, otherwise None.

        That happens if the program is installed in another user's home directory, which is closed to others.
        """
        if self.user is None:
            return None
        failure = run_command(("runuser", "-u", self.user, "--", self.command[0], "--version"))
        if failure is None:
            return None
        return Refused(
            "unit",
            f"The user {self.user} cannot run {self.command[0]}. Install Folkmoot where all users can read it, such as in /opt/folkmoot, and type this again there.",
        )

    def format_command(self, *args: str, root: bool = False) -> str:
        """Return the command line that runs `moot` with these arguments for this node.

        It runs as the node's own user, since the node answers no one else.

        root: whether to run it as root instead.
        """
        if self.user is None:
            return shlex.join(["moot", *args])
        command = f"MOOT_HOME={shlex.quote(str(self.home))} {shlex.join([_get_program_name(self.command[0]), *args])}"
        if shutil.which("sudo"):
            return f"sudo {command}" if root else f"sudo -u {shlex.quote(self.user)} {command}"
        # Debian does not install sudo if root has a password. Root can do it without becoming another user.
        return command if get_user() == 0 else shlex.join(["su", "-c", command])

    def systemctl(self, *args: str) -> tuple[str, ...]:
        """Return a `systemctl` command with these arguments, for the system's units or for those of the user."""
        return ("systemctl", *(() if self.user is not None else ("--user",)), *args)


def _get_program_name(program: str) -> str:
    """Return a program's name if all users can run it by that name, otherwise its path."""
    name = Path(program).name
    path = shutil.which(name, path="/usr/bin")
    return name if path and Path(path).resolve() == Path(program).resolve() else program


def _format_environment(home: Path) -> str:
    return f"Environment={_quote_word(f'MOOT_HOME={home}')}"


def _quote_word(word: str) -> str:
    """Escape a path or an argument so that systemd reads it as one word in a unit file.

    For example, `/my disk/50%` becomes `"/my disk/50%%"`.
    """
    escaped = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%")
    return f'"{escaped}"' if set(word) & set(" \"'\\\t;") else escaped


def find_unit(home: Path) -> Unit | None:
    """Return the installed unit that runs the node with the data folder `home`, or None.

    The `command` of the returned unit is left empty.
    """
    for user in (None, "root"):  # Any user name selects the system unit. The real one is in the unit file.
        unit = Unit(home, (), user)
        for path in (unit.path, *([PACKAGED / UNIT_NAME] if user else [])):
            with contextlib.suppress(OSError):
                if _format_environment(home) in path.read_text().splitlines():
                    return unit
    return None


def find_packaged_unit(home: Path) -> Path | None:
    """Return the path of the systemd unit file from Folkmoot's Debian package, if that unit runs this node.

    Return None if the file is missing, is overridden by another system unit, or names a data folder other than `home`.
    """
    path = PACKAGED / UNIT_NAME
    if (
        (_SYSTEM / UNIT_NAME).exists()
        or not path.exists()
        or _format_environment(home) not in path.read_text().splitlines()
    ):
        return None
    return path


def find_shared_unit() -> Unit | None:
    """Return the unit with which this computer runs a node for all its users, or None."""
    paths = [path for path in (_SYSTEM / UNIT_NAME, PACKAGED / UNIT_NAME) if path.exists()]
    try:
        text = paths[0].read_text()
    except (IndexError, OSError):
        return None
    directives = dict(re.findall(r"^(User|Environment|ExecStart)=(.*)$", text, re.MULTILINE))
    if len(directives) < 3:
        return None  # The unit belongs to another program.
    command = tuple(shlex.split(directives["ExecStart"].replace("$$", "$").replace("%%", "%")))
    _, _, home = shlex.split(directives["Environment"].replace("%%", "%"))[0].partition("MOOT_HOME=")
    return Unit(Path(home), command, directives["User"]) if home and command else None


def format_start_command(home: Path, *, anew: bool = False) -> str:
    """Return the command that the user has to type to start the node with the data folder `home`.

    anew: whether the node is already running, and has to be restarted.
    """
    unit = find_unit(home)
    if unit is None:
        return "moot node stop, then: moot node start" if anew else "moot node start"
    command = " ".join(unit.systemctl("restart", UNIT_NAME))
    return f"as root: {command}" if unit.user else command


def get_node_command() -> tuple[str, ...]:
    """Return the command line that starts a node with this installation of Folkmoot, such as `moot node run`."""
    program = shutil.which("moot", path=f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', '')}")
    if program is not None:
        return (program, "node", "run")
    return (sys.executable, "-P", "-m", "folkmoot", "node", "run")


def is_systemd_running() -> bool:
    """Return whether this computer was started by systemd."""
    return Path("/run/systemd/system").is_dir() and shutil.which("systemctl") is not None


def install_unit(unit: Unit) -> Path:
    """Write the systemd unit file that starts the node, and return its path. Raise `Refused` if that fails."""
    path = unit.path
    try:
        write_unit_file(path, unit.text())
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            advice = "free some space, and type this again; nothing was changed"
        elif unit.user is not None:
            advice = "use sudo, or leave out --system to start it only for yourself"
        else:
            advice = "check the folder"
        raise Refused("unit", f"{path} cannot be written ({error.strerror}): {advice}.") from error
    return path


def write_unit_file(path: Path, text: str) -> None:
    """Write a file for systemd, completely or not at all. Raise `OSError` if that fails.

    With an incomplete unit, the node would not start with the computer.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.new")  # systemd ignores hidden files.
    try:
        with temporary.open("w", errors="surrogateescape") as file:
            if path.exists():
                shutil.copymode(path, temporary)  # An administrator may have closed it, and added a secret.
            file.write(text)
            file.flush()
            sync_file(file.fileno())
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)
    private_files.sync_folder(path.parent)


def remove_unit(unit: Unit) -> bool:
    """Delete the systemd unit file that starts the node. Return False if there was none.

    Raise `Refused` if it cannot be deleted.
    """
    try:
        unit.path.unlink()
    except FileNotFoundError:
        return False
    except OSError as error:
        raise Refused("unit", f"{unit.path} cannot be deleted ({error.strerror}); use sudo.") from error
    return True


def run_commands(commands: list[tuple[str, ...]]) -> tuple[list[tuple[str, ...]], str | None]:
    """Run commands in order until one fails.

    Return the commands that were not done, beginning with the one that failed, and why it failed. The reason is None if
    all were done.
    """
    for index, command in enumerate(commands):
        failure = run_command(command)
        if failure is not None:
            return commands[index:], failure
    return [], None


def run_command(command: tuple[str, ...]) -> str | None:
    """Run a command. Return why it failed, or None if it succeeded."""
    try:
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    except OSError as error:
        return f"{command[0]}: {error.strerror}"
    return None if result.returncode == 0 else (result.stderr.strip() or f"exit code {result.returncode}")
