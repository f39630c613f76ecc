"""Let this computer fetch the councils in which its user is a delegate, and say what is missing for that."""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Final

from folkmoot.cli.actions.members.agent_keys import list_agent_devices
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.client import Client
from folkmoot.client.own_computer import is_pass_due
from folkmoot.client.reading_passes import derive_seat_key, ensure_reading
from folkmoot.engine.home.signing_key import SigningKey
from folkmoot.engine.home.ssh_agent import pick_available_key
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import CouncilLine, Resolved
from folkmoot.views.schemas.reading_passes import ReadingAnswer

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets

FETCH_SECONDS: Final = 20


def find_seat_key(caller: CommandContext, unlock: "Callable[[], Secrets]", row: ReadingAnswer) -> SigningKey:
    """Return the user's key as a delegate, from `ssh-agent` if it is kept there."""
    if row.device in list_agent_devices(caller, caller.person()):
        return pick_available_key([row.device])
    return derive_seat_key(unlock(), row)


def describe_unread(rows: Iterable[ReadingAnswer], name: str | None = None) -> list[str]:
    """Say why councils are not here, and what to type. name: the delegate, if the command has to name her."""
    command = f"  moot --as {quote_argument(name)} mandate fetch" if name else "  moot mandate fetch"
    return [
        clean_text(line)
        for row in rows
        for line in (row.message, *([command] if row.state in ("needed", "refused") else []))
    ]


def is_missing(client: Client, council: str | None, about: str | None) -> bool:
    """Return whether the council or item that a command names is in no log that the node keeps up to date."""
    lines = [line for line in client.get("/v1/councils", list[CouncilLine]) if line.current]
    if council is not None:
        return not find_by_name(lines, council, lambda line: [line.name], lambda line: [line.council])
    if about is None:
        return False
    matches = client.get("/v1/resolve", list[Resolved], what=about)
    return {match.council for match in matches}.isdisjoint(line.council for line in lines)


def fetch_unasked(
    client: Client, caller: CommandContext, person: str, unlock: "Callable[[], Secrets]", seconds: float
) -> None:
    """Sign the passes that the user's own computer lacks.

    seconds: how long to wait for the logs. With 0, a failure is only printed.
    """

    def find_key(row: ReadingAnswer) -> SigningKey:
        if is_at_terminal(caller):
            print_notes([clean_text(f"Fetching {row.name}, where you represent {row.child_name}.")])
        return find_seat_key(caller, unlock, row)

    try:
        if is_pass_due(client, caller.keystore(), person):
            ensure_reading(client, person, find_key, seconds)
    except Refused as refused:
        if seconds:  # The command needs that council.
            raise
        print_notes([clean_text(f"{refused.message} Then type: moot mandate fetch")])
