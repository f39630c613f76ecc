"""`moot federation found`: found a federation whose communes have the last word."""

from typing import Any, Final

import click

from node.cli.actions.motions.charter import size_and_threshold_options
from node.cli.commands.subcommands._council_found import found_and_report, founding_options
from node.cli.terminal.context import CommandContext

_LAST_WORD: Final = "at_least:2/3"


@click.command("found", short_help="Found a federation, and get the invitation for its communes.")
@click.argument("name", required=False, metavar="NAME")
@click.option("--name", "name_option", hidden=True)  # as in `moot council found`
@click.option("--purpose", help="The federation's purpose, in one sentence.")
@size_and_threshold_options("--reason")
@founding_options
def found(caller: CommandContext, /, name_option: str | None, **params: Any) -> None:
    """Found a federation, and get the invitation for its communes.

    Use a computer that the communes' computers can reach. You are the only member until the communes have applied, and
    you let them in with `moot federation start`. Your own commune has to apply too.

    The communes get the last word: two thirds of them, with two thirds of the people, have to approve what the
    delegates decide. For another share, use --endorsement. With `--endorsement none`, the delegates decide alone.

    Main options: --purpose, --min, --max, --visibility, --endorsement, --endorsement-notice, --reviewer.

    Arguments:
        NAME: The federation's name.

    JSON:
    The same object as `moot council found` prints.
    """
    if (params["name"] is None) == (name_option is None):
        raise click.UsageError("Enter the federation's name once: moot federation found NAME")
    defaults = {"template": "federation", "name": name_option, "endorsement": _LAST_WORD}
    found_and_report(caller, params | {key: value for key, value in defaults.items() if params.get(key) is None})
