"""Fetch and print the totals of members' answers to a ballot above their council."""

from msgspec.structs import replace

from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import one_line
from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.federation.answer_totals import describe_option_totals
from folkmoot.views.schemas.answer_totals import AnswerTotals


def fetch_totals(client: Client, council: str, ballot: str) -> AnswerTotals | None:
    """Return a council's totals. None if the ballot has none, or a log is missing."""
    try:
        return client.get(f"/v1/councils/{council}/totals/{ballot}", AnswerTotals)
    except Refused as refused:
        if refused.rule not in ("no-totals", "unknown-ballot", "unknown-council"):
            raise
        return None


def format_totals(totals: AnswerTotals | None, indent: str = "") -> list[str]:
    """Return the lines that give the advice and its totals. Empty if there is no advice."""
    if totals is None or not totals.summary:
        return []
    summary = one_line(totals.summary, 4000)
    label = "Answers" if totals.can_lead or totals.can_bind else "Advice"
    lines = [f"{indent}{label}: {summary}", _format_figures(totals, indent)]
    return lines[:1] if totals.answered == 1 and is_read_at_terminal() else lines


def format_option_totals(totals: AnswerTotals | None, indent: str = "") -> list[str]:
    """Return the line with each option's total, for answers that are no advice. Empty for a yes-or-no question."""
    if totals is None or not totals.answered or not (totals.has_options and totals.options):
        return []
    return [_format_figures(totals, indent)]


def _format_figures(totals: AnswerTotals, indent: str) -> str:
    options = [replace(one, name=one_line(one.name)) for one in totals.options]
    return indent + describe_option_totals(totals.measure, options, TERMINAL_LANGUAGE)
