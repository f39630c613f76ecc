"""`moot submit`: submit operations that were signed on another computer."""

import click

from folkmoot.cli.actions.bundle_submission import submit_and_report
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context


@click.command("submit", short_help="Hand in a vote or another action that was saved on an offline computer.")
@click.argument("file")
@json_option
@pass_command_context
def command(caller: CommandContext, file: str) -> None:
    """Hand in a vote or another action that was saved on an offline computer.

    On the offline computer, add `--offline FILE` to your command. This saves a signed record of your action in FILE.
    Bring the file to this computer, and type `moot submit FILE`.

    The command names the votes and agreements that were new to this computer. If one arrives too late to have an
    effect, it tells you.

    Arguments:
        FILE: The file that --offline created. If you have a QR code instead, scan it, and enter the resulting text in
            place of FILE. The text starts with "mootslip1". To read from standard input, enter a hyphen (-).

    JSON:
        council: The council's id.
        operations: How many signed records the file contains.
        accepted: How many records were new.
        known: How many records this computer already had.
        waiting: How many records are waiting for earlier records that have not arrived.
        attachments: How many large attachments were imported.
        refused: The rejected records, as a list of Outcome objects.
        in_vain: The records that had no effect, as a list of Outcome objects.
    """

    submit_and_report(caller, file, signed=True)
