"""Wait until a node that has just started has fetched what it missed, so that no one signs on an old log unawares."""

import time
from typing import Final

from folkmoot.cli.terminal.formatting import one_line, print_notes
from folkmoot.client import Client
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.schemas import NodeAnswer

_POLL_SECONDS: Final = 0.1
"""The pause between two requests. A sync that brings nothing new causes no event to wait for."""


def wait_for_first_sync(client: Client, council: str | None, seconds: float = 10) -> None:
    """Wait for the node's first sync of the councils that a command may use. Warn on stderr if it does not come.

    council: the value of `--council`. Without it, the command may use any council that is not hidden.
    """
    deadline = time.monotonic() + seconds
    if names := _list_unsynced(client, council):
        print_notes(
            [f"Waiting up to {seconds:g} {'second' if seconds == 1 else 'seconds'} for news from other computers."]
        )
    while names and time.monotonic() < deadline:
        time.sleep(_POLL_SECONDS)
        names = _list_unsynced(client, council)
    if names:
        print_notes(
            [
                f"Warning: this computer has not caught up with {' and '.join(names)} yet.",
                "It may lack recent questions, instructions and your own answers.",
                "To see which computers it reaches: moot node peers",
            ]
        )


def _list_unsynced(client: Client, council: str | None) -> list[str]:
    node = client.get("/v1/node", NodeAnswer)
    named = council and find_by_name(node.councils, council, lambda line: [line.name], lambda line: [line.council])
    used = named or [line for line in node.councils if not line.put_away] or node.councils
    return sorted(one_line(line.name) for line in used if line.council in node.unsynced)
