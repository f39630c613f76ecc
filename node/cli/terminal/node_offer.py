"""Offer to start the node when a command that a person typed cannot do without it."""

from typing import Final

import click

from node.cli.terminal.confirmation import is_at_terminal
from node.cli.terminal.consent import is_in_script
from node.cli.terminal.context import CommandContext
from node.cli.terminal.dry_run import is_dry_run
from node.client import start

_MAY_OFFER: Final = "folkmoot.may-offer-node"


def note_node_needed() -> None:
    """Record that the stored log cannot answer the running command, which therefore has submitted nothing."""
    ctx = click.get_current_context()
    caller = ctx.ensure_object(CommandContext)
    ctx.meta[_MAY_OFFER] = is_at_terminal(caller, yes=caller.yes) and not is_dry_run() and not is_in_script()


def offer_node(root: click.Context) -> bool:
    """Ask whether to start the node for a refused command. Return True if it was started, to repeat the command.

    Only ask after `note_node_needed`: if a node stops in the middle of a command, repeating it could sign twice.
    """
    if not root.meta.get(_MAY_OFFER) or not click.confirm("This needs Folkmoot to run here. Start it?", err=True):
        return False
    start(root.ensure_object(CommandContext).config())
    click.echo("Folkmoot is running, and may need a moment to catch up. To stop it: moot node stop", err=True)
    return True
