"""Choose between a user's own data folder and that of the system-wide node, if there is one."""

import os
import shlex
from pathlib import Path

from folkmoot.cli.terminal.advice import remember_home
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.engine.home.config import Config, locate_home
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance import systemd
from folkmoot.support.system import get_user


def use_shared_home(*args: str, root: bool = False) -> None:
    """Point `MOOT_HOME` at this computer's system-wide node, if there is one and the user has no node of their own.

    If the user has no access to that node's data folder, raise `Refused` with the command to type instead.

    args: the arguments of the `moot` command that was typed.
    root: whether the suggested command has to be run as root.
    """
    config = locate_home()
    if os.environ.get("MOOT_HOME") or _has_data(config):
        return
    unit = systemd.find_shared_unit()
    if unit is None:
        return
    if _can_use(unit.home):
        os.environ["MOOT_HOME"] = str(unit.home)
        print_notes(f"Using the Folkmoot that all users of this computer share, in {unit.home}.")
        return
    raise Refused(
        "hall-elsewhere",
        f"You have no Folkmoot of your own here, but all users of this computer share one. To use that one, type: {unit.format_command(*args, root=root)}",
    )


def choose_home(caller: CommandContext, *args: str, restores_file: bool = False, needs_gate: bool = False) -> None:
    """Choose the data folder for a backup, a restore or a repair. `caller.config()` and `name_home` then use it.

    Raise `Refused` with both commands if the user could mean their own folder or the system-wide node's.

    args: the arguments of the `moot` command that was typed, without the options that `caller` has.
    restores_file: whether the command could just as well fill the user's own folder, if that is empty.
    needs_gate: whether the command backs up a gate.
    """
    unit = systemd.find_shared_unit()
    if unit is None:
        return
    if caller.passphrase_fd is not None:
        args += ("--passphrase-fd", str(caller.passphrase_fd))
    if caller.as_json:
        args += ("--json",)
    own = locate_home()
    if not os.environ.get("MOOT_HOME") and not _is_same_folder(own.home, unit.home):
        is_backup = needs_gate or args[0] == "backup"
        if doubt := _describe_doubt(own, Config(unit.home), restores_file, is_backup, needs_gate):
            raise Refused(
                "hall-elsewhere",
                f"{doubt} Nothing was changed. Choose a data folder.\n"
                f"For the Folkmoot that all users of this computer share: {_format_command(unit.home, *args)}\n"
                f"For your own: {_format_command(own.home, *args)}",
            )
        if restores_file or _has_data(own):
            print_notes(
                f"Using your own data folder, {own.home}. For the Folkmoot that all users of this computer share, type: {unit.format_command(*args, root=True)}"
            )
        else:
            use_shared_home(*args, root=True)
    home = locate_home().home
    if _is_same_folder(home, unit.home):
        start = _get_sudo_prefix() + shlex.join(unit.systemctl("restart", systemd.UNIT_NAME))
    else:
        start = _format_command(home, "node", "start")
    remember_home(_format_command(home), start)


def _describe_doubt(own: Config, shared: Config, restores_file: bool, is_backup: bool, needs_gate: bool) -> str | None:
    """Return why the user could mean either data folder, or None if the choice is clear."""
    if not _can_use(shared.home):
        return None
    if not _has_data(own):
        return "This file could be restored in two places." if restores_file else None
    if is_backup and _have_same_node(own, shared):
        return f"{shared.home} and {own.home} have the keys of the same node, so one of them may be an old copy."
    if needs_gate and not (own.home / "gate").exists():
        return f"Your own data folder, {own.home}, has no gate."
    return None


def _has_data(config: Config) -> bool:
    return any(path.exists() for path in (config.database_path, config.node_key_path, config.keys_dir))


def _can_use(home: Path) -> bool:
    if get_user() == 0:
        return home.is_dir()  # Also on a disk that has become read-only, which needs its backup most.
    return os.access(home, os.R_OK | os.W_OK | os.X_OK)


def _is_same_folder(one: Path, other: Path) -> bool:
    return os.path.realpath(one) == os.path.realpath(other)


def _have_same_node(one: Config, other: Config) -> bool:
    try:
        return one.node_key_path.read_bytes() == other.node_key_path.read_bytes()
    except (FileNotFoundError, PermissionError):
        return False


def _format_command(home: Path, *args: str) -> str:
    """Return the command line that runs `moot` in a data folder to which the user has access."""
    return f"{_get_sudo_prefix()}MOOT_HOME={shlex.quote(str(home))} {shlex.join(['moot', *args])}"


def _get_sudo_prefix() -> str:
    return "sudo " if os.environ.get("SUDO_USER") else ""
