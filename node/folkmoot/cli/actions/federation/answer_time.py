"""Ask the founder of a common council how long its member councils get to answer."""

from folkmoot.cli.terminal.formatting import one_line, print_notes
from folkmoot.cli.terminal.prompts import ask_number
from folkmoot.client import Client
from folkmoot.client.federation_margins import fetch_federation_margins
from folkmoot.formats.parsing.answer_days import suggest_answer_days
from folkmoot.views.schemas import CouncilLine
from folkmoot_protocol.time_units import DAY_SECONDS


def ask_answer_time(client: Client) -> int | None:
    """Return the chosen time in seconds. Return None without asking if this node has no federation that could join."""
    lines = client.get("/v1/councils", list[CouncilLine])
    federations = [one for line in lines for one in fetch_federation_margins(client, line.council)]
    if not federations:
        return None
    top = max(federations, key=lambda one: one.tiers)
    suggested = suggest_answer_days(top.tiers + 1)
    print_notes(
        [
            f"If {one_line(top.name, 80)} is to join, allow {suggested} days for answers. If only communes join, 7 are enough."
        ]
    )
    days = ask_number("Days for the communes to answer", 1, 365, suggested)
    return days * DAY_SECONDS
