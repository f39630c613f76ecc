"""`moot restore`: restore a node's data folder from the file that `moot backup` wrote, or a council from its log."""

from contextlib import suppress
from typing import TYPE_CHECKING

import click

from folkmoot.cli.terminal.advice import name_home, print_advice
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, passphrase_option
from folkmoot.cli.terminal.formatting import clean_text, format_time, pluralize, print_json, print_lines, print_notes
from folkmoot.errors import Refused

if TYPE_CHECKING:
    from pathlib import Path

    from folkmoot.engine.home.config import Config

_PASSPHRASE_NOTE = " The keys open with the passphrases that they had when the backup was made."
_CONFIRMATION_ADVICE = "The councils stay closed for now. Switch off the old server for good, if there is one, and then run: moot gate restored"


@click.command("restore", short_help="Restore your data from a backup.")
@click.argument("file", type=click.Path())
@passphrase_option
@json_option
@pass_command_context
def command(caller: CommandContext, file: str) -> None:
    """Restore your data from a backup.

    On a new computer, the command restores everything. Do this only if the old computer will never be used again. Two
    computers with the same keys would sign conflicting records. After the restore, the new computer fetches any newer
    data from other members' computers.

    On the computer where the backup was made, the command restores only what is missing or damaged. This is useful
    after `moot repair`. If a file merely differs from the backup's, the command tells you, and leaves it alone.

    If the backup is encrypted, the command asks for its passphrase. For a backup from `moot gate backup --encrypt-to`,
    it asks for the secret key instead, and does not save it. Scripts give either with --passphrase-fd.

    Without a backup, a council's log brings back its records: a copy that a member saved on their phone, or the ZIP
    file of "Download everything". A log has no secret keys, so this computer cannot count the council's votes until
    the members have replaced the counting computer.

    Arguments:
        FILE: A file that `moot backup` created, or a council's log. To restore a server and all the councils that it
            hosts, give the path of the folder that `moot gate backup` created.

    JSON:
        home: The folder into which the data was restored.
        made: When the backup was made, or the time of the last record in a log, in milliseconds since 1970.
        people: The people whose secret keys are in the backup.
        councils: How many councils the backup contains.
        operations: How many signed records the backup contains.
        brought: How many missing records were restored. After a full restore on a new computer, and for a log, the
            value is null.
        noted: How many local details, such as your nicknames for members, were missing and have been restored.
        keys: The files with secret keys that were missing and have been restored.
        receipts: How many receipts were restored.
    If you restore a server from a folder, the object has only the fields `home` and `councils`.
    """
    from pathlib import Path

    from folkmoot.cli.commands._shared_home import choose_home
    from folkmoot.engine.home.replace_home import serves_other_groups
    from folkmoot.runtime.maintenance.restore import restore_backup
    from folkmoot.runtime.maintenance.restore_log import is_log_file
    from folkmoot.runtime.maintenance.systemd import format_start_command

    choose_home(caller, "restore", file, restores_file=not Path(file).is_dir())
    config = caller.config()
    if is_log_file(Path(file)):
        return _restore_log(caller, config, Path(file))
    if Path(file).is_dir():
        return _restore_host(caller, config, Path(file))
    passphrase = _ask_secret(caller, Path(file))
    _stop_unused_node(config, Path(file), passphrase)
    result = restore_backup(config, Path(file), passphrase)
    if result.operations and result.restored_operations is None:
        _check_logs(config)
    if result.node and serves_other_groups(config):
        _report_hosted_councils(config)
    if result.differing:
        print_notes(
            f"These files in {config.home} differ from those in the backup, and were not replaced: {clean_text(', '.join(result.differing))}. "
            "If one of them is damaged or wrong here, move it to another folder, and restore again."
        )
    if caller.as_json:
        return print_json(
            {
                "home": str(config.home),
                "made": result.made,
                "people": list(result.people),
                "councils": result.councils,
                "operations": result.operations,
                "brought": result.restored_operations,
                "noted": result.restored_notes,
                "keys": result.keys,
                "receipts": result.receipts,
            }
        )
    if result.restored_operations is not None:
        if result.keys:
            has_personal_keys = any(name != "node.key" for name in result.keys)
            print_lines(
                f"Restored: {clean_text(', '.join(result.keys))}.{_PASSPHRASE_NOTE if has_personal_keys else ''}"
            )
        if result.other_files:
            print_lines(f"Restored: {', '.join(result.other_files)}.")
        if result.receipts:
            print_lines(f"Restored {pluralize(result.receipts, 'receipt')}.")
        if result.restored_notes:
            print_lines(
                f"Restored {pluralize(result.restored_notes, 'missing note')} from the backup of {format_time(result.made)}: names "
                "that you gave people, addresses of nodes, a server's lists, or what this counting computer has signed."
            )
        if result.restored_operations:
            print_lines(
                f"The node will add {pluralize(result.restored_operations, 'missing operation')} from the backup of {format_time(result.made)} when it starts."
            )
        if result.restored_operations or result.restored_notes or result.keys or result.receipts or result.other_files:
            print_lines(f"Data folder: {config.home}")
            print_advice("Start the node: moot node start")
        elif result.differing:
            print_lines("Nothing was changed.")
        else:
            print_lines(
                f"{config.home} already has everything from the backup of {format_time(result.made)}. Nothing was changed."
            )
        return None
    print_lines(
        f"Restored to {config.home} as of {format_time(result.made)}: {clean_text(result.describe())}.{_PASSPHRASE_NOTE if result.people else ''}"
    )
    if _is_hall(config.home) and not any(path.name != "gate.json" for path in config.hall_path.glob("*")):
        print_lines(
            "Backups contain no invitations, email addresses or calendar addresses. Make new invitations for people who have not used theirs yet, "
            "and ask members to sign up again for emails and for their calendar."
        )
    start = format_start_command(config.home)
    root_prefix = "as root: "
    as_root = ", as root," if start.startswith(root_prefix) else ""
    print_advice(
        f"Start the node{as_root} with '{start.removeprefix(root_prefix)}'. It fetches everything that is newer. Never start the old node again."
    )
    return None


def _ask_secret(caller: CommandContext, file: "Path") -> bytes | None:
    """Ask for the passphrase or the secret key of a backup. Return None if it is not encrypted."""
    from folkmoot.cli.terminal.passphrase import ask_passphrase
    from folkmoot.runtime.maintenance.backup_encryption import is_encrypted, needs_secret_key

    if needs_secret_key(file):
        return ask_passphrase("Secret key of this backup (AGE-SECRET-KEY-1...): ", caller.passphrase_fd)
    return ask_passphrase("Passphrase of this backup: ", caller.passphrase_fd) if is_encrypted(file) else None


def _check_logs(config: "Config") -> None:
    """Read the restored logs once, and show the progress."""
    from folkmoot.cli.actions.node_start import show_log_check
    from folkmoot.engine.home.start_progress import StartProgress
    from folkmoot.runtime.maintenance.restore import cache_restored_states

    with show_log_check() as show:
        cache_restored_states(config, lambda checked, total: show(StartProgress(checked, total)))


def _report_hosted_councils(config: "Config") -> None:
    """Say which councils are closed after a host's own node was restored. Print nothing for other nodes."""
    from folkmoot.runtime.hosting.saved_lists import load_rooms
    from folkmoot.runtime.maintenance.host_restore import describe_closed_rooms, needs_confirmation

    for sentence in describe_closed_rooms(config):
        print_notes(name_home(sentence))
    if load_rooms(config) and needs_confirmation(config):
        print_notes(name_home(_CONFIRMATION_ADVICE))


def _stop_unused_node(config: "Config", backup: "Path", passphrase: bytes | None) -> None:
    """Stop a running node that no one has used. Raise `Refused` instead if the file `backup` cannot be restored."""
    from folkmoot.client import process_of, stop
    from folkmoot.runtime.maintenance.restore import is_unused_home, verify_backup

    if process_of(config) is not None and is_unused_home(config):
        verify_backup(config, backup, passphrase)
        if is_unused_home(config):  # Someone may have started a council during that check.
            stop(config)
            print_notes("Stopped the node that was running here. It had no council yet.")


def _restore_log(caller: CommandContext, config: "Config", file: "Path") -> None:
    """Restore a council from its exported log into this node's data folder, and print the next steps."""
    from folkmoot.client import process_of
    from folkmoot.runtime.maintenance.restore_log import restore_log
    from folkmoot.runtime.maintenance.systemd import format_start_command

    result = restore_log(config, file)
    start = format_start_command(config.home)
    is_running = process_of(config) is not None
    caller.print_answer(
        {"home": str(config.home), "made": result.made, "people": [], "councils": 1, "operations": result.operations}
        | {"brought": None, "noted": 0, "keys": [], "receipts": 0},
        [
            f"Checked the log: {pluralize(result.operations, 'operation')} up to {format_time(result.made)}. The node adds them when it starts.",
            f"Data folder: {config.home}",
            name_home(
                "Stop the node with 'moot node stop', and start it again." if is_running else f"Start the node: {start}"
            ),
            "A log has no secret keys. If the counting computer is lost, two thirds of the members have to replace it before the council can decide again.",
            "To let this computer count, open its pages with 'moot hall', and choose 'Join or restore', then 'Bring our council back'.",
        ],
    )


def _restore_host(caller: CommandContext, config: "Config", folder: "Path") -> None:
    """Restore a server's hosted councils from a backup into this node's data folder, and print the next steps.

    folder: the backup. `Refused` is raised unless `moot gate backup` wrote it, and if a council was left out.
    """
    from folkmoot.runtime.maintenance.host_backup_folder import find_server_backup
    from folkmoot.runtime.maintenance.host_restore import needs_confirmation, restore_host
    from folkmoot.runtime.maintenance.systemd import format_start_command

    server_file = find_server_backup(folder)
    key = _ask_secret(caller, server_file)
    _stop_unused_node(config, server_file, key)
    result = restore_host(config, folder, print_notes, key)
    if needs_confirmation(config):
        next_step = _CONFIRMATION_ADVICE
    else:
        next_step = "The backup added no records. If the councils do not open, 'moot gate list' says why."
    start = f"Start the node: {format_start_command(config.home)}"
    if result.refusals:
        reasons = [refused.message for refused in result.refusals]
        summary = f"Councils restored: {result.councils} of {result.councils + len(reasons)}. {start}"
        raise Refused(result.refusals[0].rule, "\n".join([*reasons, name_home(summary), name_home(next_step)]))
    caller.print_answer(
        {"home": str(config.home), "councils": result.councils},
        [
            name_home(f"Restored {pluralize(result.councils, 'council')}. {start}"),
            f"Data folder: {config.home}",
            name_home(next_step),
        ],
    )


def _is_hall(home: "Path") -> bool:
    """Return whether the node with this data folder serves pages to phones, under its own name or through a gateway."""

    from folkmoot.engine.home.config import load_config

    with suppress(Refused):  # the next step reports what is wrong in the settings
        config = load_config(home)
        return bool(config.settings.hall) or (config.hall_path / "gate.json").exists()
    return False
