"""The option `--stays-on`, by which a computer's owner offers it as a teller of common councils."""

import sys

import click

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run, skip_in_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.one_time_hints import claim_hint
from folkmoot.client import Client
from folkmoot.client.teller_offers import set_stays_on
from folkmoot.views.schemas.nodes import StaysOnAnswer

stays_on_option = click.option(
    "--stays-on/--no-stays-on",
    default=None,
    help="Confirm that this computer runs day and night, or take that back. If it counts your council's votes, it then offers to count for federations too. The answer is remembered.",
)


def suggest_stays_on(client: Client) -> None:
    """Name the option once, to someone at a terminal who has never answered it."""
    is_read = sys.stderr.isatty() and not is_dry_run()
    is_open = is_read and client.get("/v1/node/stays-on", StaysOnAnswer).stays_on is None
    ctx = click.get_current_context()
    if not (is_open and claim_hint(ctx.ensure_object(CommandContext).config(), "stays-on")):
        return
    if ctx.parent is not None and isinstance(ctx.parent.command, click.Group):
        print_notes("If this computer runs day and night, add --stays-on to offer it for counting votes there.")
    else:  # She typed another command, which has no such option.
        print_notes(
            "If this computer runs day and night, offer it for counting votes there afterwards: moot federation join FEDERATION --stays-on"
        )


def save_stays_on(client: Client, stays_on: bool) -> None:
    """Pass the option on to the node."""
    if not skip_in_dry_run("offer this computer as a teller" if stays_on else "take this computer's offer back"):
        set_stays_on(client, stays_on)
        print_notes(
            "Where this computer counts a council's votes, it offers to count for that council's federations too."
            if stays_on
            else "This computer makes no offer to count. Where it is a teller already, keep it on until it is replaced."
        )
