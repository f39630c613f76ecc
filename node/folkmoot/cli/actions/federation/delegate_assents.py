"""Show what a council's delegates agreed to without a vote."""

from collections.abc import Sequence

from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, print_lines, separate_groups, start_group
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client import Client
from folkmoot.views.messages.outcomes import label_stage
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.mandates import DelegateAssentAnswer
from folkmoot_protocol.time_units import DAY_MS


def list_delegate_assents(client: Client, council: str | None, everything: bool) -> list[DelegateAssentAnswer]:
    """Return the assents of the delegates of one council, or of all councils here.

    everything: whether to include closed questions in which nothing has happened for a month.
    """
    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    oldest = now_ms() - 31 * DAY_MS
    return [
        one
        for line in lines
        for one in client.get(f"/v1/councils/{line.council}/delegate-assents", list[DelegateAssentAnswer])
        if everything or one.open or max(one.time, one.changed) > oldest
    ]


def show_delegate_assents(assents: Sequence[DelegateAssentAnswer]) -> None:
    """Print each assent with the outcome so far, under headings such as `Agreed to for Mill in Valley:`."""
    for group in separate_groups(assents, lambda one: (one.council, one.parent)):
        prefix = start_group(
            f"Agreed to for {clean_text(group[0].council_name)} in {clean_text(group[0].parent_name)}:"
        )
        for one in group:
            print_lines(f"{prefix}{one_line(one.title)}")
            stage = label_stage(one.stage, one.setback, terminal_language())
            print_lines(f"    {clean_text(one.delegate)} agreed. {stage}.")
