"""`moot submit`: submit operations that were signed on another computer."""

import click

from node.cli.actions.bundle_submission import submit_and_report
from node.cli.terminal.context import CommandContext, json_option, pass_command_context


@click.command("submit", short_help="Hand in a vote or another action that was saved on an offline computer.")
@click.argument("file")
@json_option
@pass_command_context
def command(caller: CommandContext, file: str) -> None:
    """Hand in a vote or another action that was saved on an offline computer.

    On the offline computer, a member adds `--offline FILE` to their command, which saves the signed action in a file. Bring
    the file to this computer, and type `moot submit FILE`.

    If the action arrives too late to have an effect, the command tells you.

    Arguments:
        FILE: The file that --offline created. If that file is a QR code, scan it, and enter its text, which starts with
            mootslip1. To read from standard input, enter a hyphen (-).

    JSON:
        council: The council's id.
        operations: How many signed records the file contains.
        accepted: How many records were new.
        known: How many records this computer already had.
        waiting: How many records depend on others that are still missing.
        attachments: How many large attachments were imported.
        refused: The rejected records, as a list of Outcome objects.
        in_vain: The records that had no effect, as a list of Outcome objects.
    """

    submit_and_report(caller, file, signed=True)
