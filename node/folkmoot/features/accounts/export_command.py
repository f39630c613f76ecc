"""`moot hours export` and `moot money export`: write the accounts to a file that other programs can open."""

from pathlib import PurePath
from typing import Literal

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.features.accounts.exports import get_export_format
from folkmoot.features.accounts.import_command import build_import_command

_HELP = """Export all entries about {sort} to a spreadsheet or an accounting file.

The file leaves out entries that are still waiting for confirmation.

Arguments:
    FILE: The file to create. The end of its name selects the format: .xlsx for a spreadsheet, .csv for a plain table,
        .journal for the program hledger, or .beancount for the program Beancount.

JSON:
    council: The council's id.
    file: The path of the file.
    bytes: The size of the file.
"""


def add_file_commands(group: click.Group, kind: Literal["hours", "money"]) -> None:
    """Add the subcommands `bring` (import) and `export` to `moot hours` or `moot money`.

    kind: whether the group deals with hours or with money.
    """
    group.add_command(build_import_command(kind))
    group.add_command(build_export_command(kind))


def build_export_command(kind: Literal["hours", "money"]) -> click.Command:
    """Build `moot hours export` or `moot money export`, depending on `kind`."""

    @click.command(
        "export", help=_HELP.format(sort=kind), short_help="Save the entries in a spreadsheet or an accounting file."
    )
    @click.argument("file", type=click.Path(dir_okay=False))
    @force_option
    @in_council
    def export(caller: CommandContext, file: str) -> None:
        suffix = get_export_format(PurePath(file).name)
        client = connect_to_node(caller)
        line = pick_council(client, caller.council)
        check_new_file(file)
        size = write_file(
            file, client.read(f"/v1/councils/{line.council}/book/{kind}{suffix}?reads={terminal_language().code}")
        )
        return caller.print_answer(
            {"council": line.council, "file": file, "bytes": size},
            f"Saved the {kind} entries of {clean_text(line.name)} in {clean_text(file)}, without those that are not confirmed yet.",
        )

    return export
