"""Let an administrator's `moot` commands default to the data folder of the system-wide node, if there is one."""

import os

from node.cli.terminal.formatting import print_notes
from node.engine.home import config as configs
from node.errors import Refused
from node.runtime.maintenance import systemd


def use_shared_home(*args: str, root: bool = False) -> None:
    """Point `MOOT_HOME` at this computer's system-wide node, if there is one and the user has no node of their own.

    If the user has no access to that node's data folder, raise `Refused` with the command to type instead.

    args: the arguments of the `moot` command that was typed.
    root: whether the suggested command has to be run as root.
    """
    config = configs.locate_home()
    if os.environ.get("MOOT_HOME") or config.database_path.exists() or config.keys_dir.exists():
        return
    unit = systemd.find_shared_unit()
    if unit is None:
        return
    if os.access(unit.home, os.R_OK | os.W_OK | os.X_OK):
        os.environ["MOOT_HOME"] = str(unit.home)
        print_notes(f"Using the Folkmoot that all users of this computer share, in {unit.home}.")
        return
    raise Refused(
        "hall-elsewhere",
        f"You have no Folkmoot of your own here, but all users of this computer share one. To use that one, type: {unit.format_command(*args, root=root)}",
    )
