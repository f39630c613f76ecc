"""`moot export`: write a council's log to a file."""

import sys

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_size
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.support.system.shell import quote_argument


@click.command("export", short_help="Save all of a council's discussions and decisions in a file.")
@click.argument("file", type=click.Path(dir_okay=False, allow_dash=True))
@force_option
@in_council
def command(caller: CommandContext, file: str) -> None:
    """Save all of a council's discussions and decisions in a file.

    The file includes all signatures. Anyone who has Folkmoot can check the file with `moot verify FILE`.

    Arguments:
        FILE: The file to create. To write to standard output, enter a hyphen (-).

    JSON:
        council: The council's id.
        file: The path of the file.
        bytes: The size of the file.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    if file != "-":
        check_new_file(file)
    chunks = client.read(f"/v1/councils/{line.council}/export")
    if file == "-":
        if caller.as_json:
            raise click.UsageError("With --json, the record cannot be printed to stdout too. Name a FILE.")
        for chunk in chunks:
            sys.stdout.buffer.write(chunk)
        sys.stdout.buffer.flush()
        return None
    size = write_file(file, chunks)
    return caller.print_answer(
        {"council": line.council, "file": file, "bytes": size},
        f"Saved the whole log of {clean_text(line.name)} in {file} ({format_size(size)}). To check it: moot verify {quote_argument(file)}",
    )
