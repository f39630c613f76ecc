"""Tell the user on which homes and gates a council depends after a command."""

from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.client import Client
from folkmoot.views.schemas.ways import WaysAnswer, WaysAsked


def show_single_points(client: Client, council: str, change: WaysAsked) -> None:
    """Test a council's ways in, and print to stderr what would stop it after `change`."""
    from folkmoot.views.messages.ways import (
        advise_on_ways,
        describe_failed_ways,
        describe_single_points,
        describe_untried,
    )

    if is_dry_run():
        return
    answer = client.post(f"/v1/councils/{council}/ways", change, WaysAnswer)
    if answer.untried:
        print_notes(clean_text(describe_untried(answer)))
    elif answer.state != "local":
        lead = "After this change," if (change.tellers or change.leaving) and answer.state != "stopped" else ""
        parts = (lead, describe_single_points(answer), describe_failed_ways(answer), advise_on_ways(answer))
        print_notes(clean_text(" ".join(filter(None, parts))))
