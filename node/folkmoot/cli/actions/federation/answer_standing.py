"""Fetch and print how a commune's answers to a question from above stand, where a lead or a tally counts."""

from folkmoot.cli.terminal.formatting import one_line
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot_protocol.council.rules import NEWEST_RULES


def fetch_standing(client: Client, council: str, ballot: str, me: str | None = None) -> AnswerStanding | None:
    """Return how a council's answers stand. None unless a lead or a tally counts there, and the logs are here.

    me: the reader's membership, to say whether her answer is in the tally.
    """
    standing = fetch_any_standing(client, council, ballot, me)
    return standing if standing is not None and standing.counts else None


def fetch_any_standing(client: Client, council: str, ballot: str, me: str | None = None) -> AnswerStanding | None:
    """Return how a commune's answers stand, even if no lead counts. None before `folkmoot/9`, or without the logs."""
    try:
        return client.get(f"/v1/councils/{council}/standing/{ballot}", AnswerStanding, membership=me)
    except Refused as refused:
        if refused.rule not in ("no-standing", "unknown-council"):
            raise
        return None


def format_standing(standing: AnswerStanding | None, indent: str = "") -> list[str]:
    """Return a line about the lead or the tally, and one with the number of each answer unless they share the vote."""
    if standing is None:
        return []
    lines = [f"{indent}{one_line(standing.summary, 2000)}"]
    is_shared = standing.tally is not None and standing.tally.state not in ("short", "none")
    if not is_shared and len(standing.answers) > (standing.lead is not None):
        figures = "; ".join(f"{one_line(one.words, 200)}: {one.count}" for one in standing.answers)
        lines.append(f"{indent}Our answers: {figures}")
    return lines


def format_advice_only(item: AskedItem) -> list[str]:
    """Return the lines on why answers cannot bind, with the command for newer rules if they name those."""
    if not item.advice_only:
        return []
    upgrade = f"Or she types: moot motion charter --rules {NEWEST_RULES} -c COUNCIL"
    return [one_line(item.advice_only, 600), *([upgrade] if NEWEST_RULES in item.advice_only else [])]
