"""Fetch and print how a commune's answers to a question from above stand, where the leading one counts."""

from node.cli.terminal.formatting import one_line
from node.client import Client
from node.errors import Refused
from node.views.schemas.leads import AnswerStanding


def fetch_standing(client: Client, council: str, ballot: str) -> AnswerStanding | None:
    """Return how a council's answers stand. None unless a lead counts in that ballot, and the logs are here."""
    standing = fetch_any_standing(client, council, ballot)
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
    """Return a line about the lead, and one with the number of each answer if they differ. Empty without `standing`."""
    if standing is None:
        return []
    lines = [f"{indent}{one_line(standing.summary, 2000)}"]
    if len(standing.answers) > (standing.lead is not None):
        figures = "; ".join(f"{one_line(one.words, 200)}: {one.count}" for one in standing.answers)
        lines.append(f"{indent}Our answers: {figures}")
    return lines
