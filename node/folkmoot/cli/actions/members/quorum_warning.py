"""Warn a member at a terminal that one person can decide at an assembly."""

import sys

from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_lines
from folkmoot.client import Client
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.views.schemas import CharterAnswer


def warn_of_quorum_of_one(caller: CommandContext, client: Client, council: str) -> None:
    """Print the warning in bold, if it applies to the council with this id. Pipes do not get it."""
    if not (is_at_terminal(caller) and sys.stdout.isatty()):
        return
    charter = client.get(f"/v1/councils/{council}/charter", CharterAnswer).charter
    if "assembly" in charter:
        from folkmoot.views.messages.motions.lone_quorum import describe_quorum_of_one
        from folkmoot_protocol.council.charter import parse_charter

        if rules := describe_quorum_of_one(parse_charter(charter), TERMINAL_LANGUAGE):
            print_lines(f"Assemblies can decide. {rules} Even one member alone can then decide.", bold=True)
