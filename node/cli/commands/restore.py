"""`moot restore`: restore a node's data folder from the file that `moot backup` wrote."""

from typing import TYPE_CHECKING

import click

from node.cli.terminal.context import CommandContext, json_option, pass_command_context
from node.cli.terminal.formatting import clean_text, format_time, pluralize, print_json, print_lines

if TYPE_CHECKING:
    from pathlib import Path

    from node.home.config import Config

_THEN = " The keys open with the passphrases that they had when the backup was made."


@click.command("restore", short_help="Restore your data from a backup.")
@click.argument("file", type=click.Path())
@json_option
@pass_command_context
def command(caller: CommandContext, file: str) -> None:
    """Restore your data from a backup.

    On a new computer, the command restores everything. Do this only if the old computer will never be used again. Two
    computers with the same keys would sign conflicting records. Afterwards, the new computer fetches any newer data
    from other members' computers.

    On the computer where the backup was made, the command restores only what is missing or damaged. This is useful
    after `moot repair`.

    Arguments:
        FILE: A file that `moot backup` created. To restore a server and all the councils that it hosts, give the path
            of the folder that `moot gate backup` created.

    JSON:
        home: The folder into which the data was restored.
        made: When the backup was made, in milliseconds since 1970.
        people: The people whose secret keys are in the backup.
        councils: How many councils the backup contains.
        operations: How many signed records the backup contains.
        brought: How many missing records were restored. After a full restore on a new computer, the value is null.
        noted: How many local details, such as your nicknames for members, were missing and have been restored.
        keys: The files with secret keys that were missing and have been restored.
        receipts: How many receipts were restored.
    If you restore a server from a folder, the object has only the fields `home` and `councils`.
    """
    from pathlib import Path

    from node.client import process_of, stop
    from node.maintenance.backup import is_unused_home, restore_backup
    from node.maintenance.shared_home import use_shared_home
    from node.maintenance.systemd import format_start_command

    if Path(file).is_dir():
        use_shared_home("restore", file, root=True)
    config = caller.config()
    if process_of(config) is not None and is_unused_home(config):
        stop(config)
        click.echo("Stopped the node that was running here. It had no council yet.", err=True)
    if Path(file).is_dir():
        return _restore_host(caller, config, Path(file))
    done = restore_backup(config, Path(file))
    if caller.as_json:
        return print_json(
            {
                "home": str(config.home),
                "made": done.made,
                "people": list(done.people),
                "councils": done.councils,
                "operations": done.operations,
                "brought": done.restored_operations,
                "noted": done.restored_notes,
                "keys": done.keys,
                "receipts": done.receipts,
            }
        )
    if done.restored_operations is not None:
        if done.keys:
            sealed = any(name != "node.key" for name in done.keys)
            print_lines(f"Restored: {clean_text(', '.join(done.keys))}.{_THEN if sealed else ''}")
        if done.receipts:
            print_lines(f"Restored {pluralize(done.receipts, 'receipt')}.")
        if done.restored_notes:
            print_lines(
                f"Restored {pluralize(done.restored_notes, 'missing note')} from the backup of {format_time(done.made)}: names "
                "that you gave people, addresses of nodes, or what this counting computer has signed."
            )
        if done.restored_operations:
            print_lines(
                f"The node will add {pluralize(done.restored_operations, 'missing operation')} from the backup of {format_time(done.made)} when it starts."
            )
        if done.restored_operations or done.restored_notes or done.keys or done.receipts:
            print_lines("Start the node: moot node start. Nothing that was here has changed.")
        else:
            print_lines(
                f"{config.home} already has everything from the backup of {format_time(done.made)}. Nothing was changed."
            )
        return None
    print_lines(
        f"Restored to {config.home} as of {format_time(done.made)}: {clean_text(done.describe())}.{_THEN if done.people else ''}"
    )
    if _is_hall(config.home) and not any(path.name != "gate.json" for path in config.hall_path.glob("*")):
        print_lines(
            "Backups contain no invitations, email addresses or calendar addresses. Make new invitations for people who have not used theirs yet, "
            "and ask members to sign up again for emails and for their calendar."
        )
    start = format_start_command(config.home)
    root = "as root: "
    who = ", as root," if start.startswith(root) else ""
    print_lines(
        f"Start the node{who} with '{start.removeprefix(root)}'. It fetches everything that is newer. Never start the old one again."
    )
    return None


def _restore_host(caller: CommandContext, config: "Config", folder: "Path") -> None:
    """Restore a server's hosted councils from a backup into this node's data folder, and print the next steps.

    folder: the backup. `Refused` is raised unless `moot gate backup` wrote it.
    """
    from node.errors import Refused
    from node.maintenance.host_backup import is_host_backup, restore_host
    from node.maintenance.systemd import format_start_command

    if not is_host_backup(folder):
        raise Refused("file", f"{folder} is a folder, but not one that 'moot gate backup' wrote. Name the backup file.")
    councils = restore_host(config, folder)
    caller.print_answer(
        {"home": str(config.home), "councils": councils},
        [
            f"Restored {pluralize(councils, 'council')}. Start the node: {format_start_command(config.home)}",
            "No council opens yet. Switch off the old server for good, and then run: moot gate restored",
        ],
    )


def _is_hall(home: "Path") -> bool:
    """Return whether the node with this data folder serves pages to phones, under its own name or through a gateway."""
    from contextlib import suppress

    from node.errors import Refused
    from node.home.config import load_config

    with suppress(Refused):  # the next step reports what is wrong in the settings
        config = load_config(home)
        return bool(config.settings.hall) or (config.hall_path / "gate.json").exists()
    return False
