"""Offer to start the node when a command that a person typed cannot do without it."""

import click

from folkmoot.cli.actions.first_sync import wait_for_first_sync
from folkmoot.cli.actions.node_start import start_node
from folkmoot.cli.actions.stored_log import MAY_OFFER_NODE
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.client import Client


def offer_node(root: click.Context) -> bool:
    """Ask whether to start the node for a refused command. Return True if it was started, to repeat the command.

    Only ask if the command used the stored log: if a node stops halfway, repeating the command could sign twice.
    """
    caller: CommandContext | None = root.meta.get(MAY_OFFER_NODE)
    if caller is None:
        return False
    from folkmoot.runtime.maintenance.systemd import find_unit

    config = caller.config()
    if find_unit(config.home) is not None:
        return False  # A node that is started here would lock the service out of its data folder.
    if not ask_yes_no("This needs Folkmoot to run here. Start it?"):
        return False
    start_node(config)
    print_notes(["Folkmoot is running. To stop it: moot node stop"])
    wait_for_first_sync(Client(config), caller.council)
    return True
