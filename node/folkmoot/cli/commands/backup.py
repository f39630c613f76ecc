"""`moot backup`: write the node's data folder to one file."""

import os
from pathlib import Path

import click

from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, passphrase_option
from folkmoot.cli.terminal.formatting import clean_text, format_time, now_ms, print_json, print_lines, print_notes
from folkmoot.support.system.shell import quote_argument

_ANSWER_SECONDS = 60
_DELETION_ADVICE = (
    "Delete that file once everything is back and you have made another backup, or if you need nothing from it. "
    "It also keeps texts that members delete later."
)


@click.command("backup", short_help="Save all your data, including your secret keys, in a backup file.")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option("--encrypt", is_flag=True, help="Encrypt the file with a passphrase that you choose.")
@passphrase_option
@json_option
@pass_command_context
def command(caller: CommandContext, file: str, encrypt: bool) -> None:
    """Save all your data, including your secret keys, in a backup file.

    Folkmoot can keep running during the backup. Keep the file in a safe place, because anyone who has it can read
    everything in your councils. To restore the backup, type `moot restore FILE`.

    With --encrypt, no one can read the file without its passphrase, and no one can restore it if you forget the
    passphrase. Choose another one than for your secret key. If you type the command at a terminal, it proposes a
    passphrase for a new file, and asks for that of an encrypted one. Scripts are never asked.

    If this computer serves a council's web pages, the backup leaves out some of the data for these pages: unused
    invitation codes, members' email addresses, and members' links to the council's calendar.

    Every backup is checked. If records are damaged or the node's keys are lost, the command exits with 1. Under a new
    name, it first saves what is left.

    If you use the same file each time, the new backup normally replaces the old one. But if the old one has records,
    texts, keys or receipts that this computer has lost, it is kept under another name. Each later backup reminds you of
    that file until you delete it.

    Arguments:
        FILE: The file in which to save the backup.

    JSON:
        file: The path of the file.
        bytes: The size of the file.
        made: When the backup was made, in milliseconds since 1970.
        people: The people whose secret keys are in the backup.
        councils: How many councils the backup contains.
        operations: How many signed records the backup contains.
        earlier: The new path of an old backup that was kept, or null.
        encrypted: True if the file is encrypted.
    """
    from folkmoot.cli.commands._shared_home import choose_home
    from folkmoot.cli.terminal.passphrase import choose_passphrase
    from folkmoot.engine.home.backup_reminder import record_backup, record_copy
    from folkmoot.runtime.maintenance.backup import create_backup, describe_waiting_records, find_waiting_records
    from folkmoot.runtime.maintenance.backup_comparison import DAMAGED_PARTS
    from folkmoot.runtime.maintenance.kept_backups import list_kept_backups

    if caller.passphrase_fd is not None and not encrypt:
        raise click.UsageError("Add --encrypt to use --passphrase-fd.")
    choose_home(caller, "backup", *(["--encrypt"] if encrypt else []), file)
    encrypt = encrypt or _is_encryption_wanted(Path(file))
    passphrase = choose_passphrase("Passphrase for this backup: ", caller.passphrase_fd) if encrypt else None

    def announce_wait() -> None:
        print_notes("Another backup is being written to that file. This one starts when it has finished ...")

    backup = create_backup(caller.config(), Path(file), now_ms(), announce_wait, passphrase)
    record_backup(caller.config(), backup.made)
    # If a USB stick is not mounted, its folder is empty, and files in it are on the computer's own disk.
    is_on_other_disk = Path(file).stat().st_dev != caller.config().home.stat().st_dev
    if is_on_other_disk:
        record_copy(caller.config(), backup.made)
    for kept in list_kept_backups(Path(file)):
        if kept.path != backup.earlier:
            print_notes(
                f"{kept.path} was kept on {format_time(kept.set_aside)}, and may have something that this computer has lost. {_DELETION_ADVICE}"
            )
    if waiting := find_waiting_records(caller.config()):
        print_notes(describe_waiting_records(waiting))
    for problem in caller.keystore().list_problems():
        print_notes(problem.message)
    if caller.as_json:
        return print_json(
            {
                "file": file,
                "bytes": backup.bytes,
                "made": backup.made,
                "people": list(backup.people),
                "councils": backup.councils,
                "operations": backup.operations,
                "earlier": None if backup.earlier is None else str(backup.earlier),
                "encrypted": encrypt,
            }
        )
    print_lines(f"Backed up to {file}: {clean_text(backup.describe())} ({backup.bytes / 1_000_000:.1f} MB).")
    print_lines(f"Data folder: {caller.config().home}")
    if DAMAGED_PARTS in backup.losses:
        print_lines(
            f"The earlier backup is damaged, so it can be neither compared nor restored. Check its disk. It is kept as {backup.earlier}, since an expert may be able to read parts of it."
        )
        print_lines(_DELETION_ADVICE)
    elif backup.earlier is not None:
        print_advice(
            f"The earlier backup has something that this one lacks ({clean_text(', '.join(backup.losses))}), so it is kept as {backup.earlier}. To restore what was lost, type 'moot node stop', then: moot restore {quote_argument(str(backup.earlier))}"
        )
        if os.environ.get("MOOT_HOME"):
            print_lines(f"Keep MOOT_HOME set to {caller.config().home} for both commands.")
        print_lines(_DELETION_ADVICE)
    if not is_on_other_disk:
        print_lines(
            "The backup is on the same disk as the data, and would be lost with it. Copy it to a USB stick or another computer."
        )
    if caller.config().settings.rooms:
        print_advice("It does not contain the councils that this server hosts: moot gate backup FOLDER")
    if encrypt:
        print_lines(
            "The file is encrypted. Keep its passphrase somewhere else, since nothing can be restored without it."
        )
    print_advice("Keep the file somewhere safe. To restore it: moot restore FILE")
    return None


def _is_encryption_wanted(file: Path) -> bool:
    """Return whether a person who typed no `--encrypt` wants a passphrase. An existing backup stays as it was."""
    from folkmoot.cli.terminal.consent import is_typed_by_person
    from folkmoot.cli.terminal.prompts import propose
    from folkmoot.runtime.maintenance.backup_encryption import is_encrypted

    if not is_typed_by_person():
        return False
    if os.path.exists(file):
        return is_encrypted(file)
    print_notes(
        "Anyone who gets this file can read everything and use this computer's keys, unless it has a passphrase. If you forget the passphrase, the backup is lost."
    )
    return propose("Protect it with a passphrase?", _ANSWER_SECONDS)
