"""`moot node logs`: show the end of the node's log file."""

import click

from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_lines, print_json, print_lines, print_notes
from folkmoot.errors import Refused
from folkmoot.views.schemas.maintenance import LogLines


@click.command("logs", short_help="Show the node's latest messages.")
@click.option(
    "-n", "--lines", type=click.IntRange(min=1), default=50, metavar="N", help="Show the last N lines, instead of 50."
)
@json_option
@pass_command_context
def logs(caller: CommandContext, lines: int) -> None:
    """Show the node's latest messages.

    They say when the node started and stopped, what it exchanged with other computers, when a council decided
    something, and what went wrong. The node does not have to be running.

    JSON: the LogLines.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home
    from folkmoot.engine.home.log_file import read_last_lines

    use_shared_home("node", "logs")
    config = caller.config_or_defaults()
    if config.settings.log_to == "stderr":
        raise Refused(
            "log-elsewhere",
            "This node writes no log file, because of the setting log_to. Try 'journalctl -u folkmoot', or for a container: podman logs folkmoot",
        )
    answer = LogLines(file=str(config.log_path), lines=read_last_lines(config, lines))
    if caller.as_json:
        return print_json(answer)
    for line in answer.lines:
        print_lines(clean_lines(line))
    if not answer.lines:
        print_notes(f"There are no messages in {answer.file} yet.")
