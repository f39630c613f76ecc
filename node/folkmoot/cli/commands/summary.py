"""`moot summary`: the reasons for and against a proposal, which all members can edit."""

import click

from folkmoot.cli.actions.signing import unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import one_line
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_operation
from folkmoot.cli.terminal.text_options import read_text_option, text_options
from folkmoot.views.schemas import ProposalAnswer


@click.command("summary", short_help="Summarise the reasons for and against a proposal.")
@click.argument("proposal")
@text_options
@signs_in_council
def command(caller: CommandContext, proposal: str, text: str | None, file: str | None) -> None:
    """Summarise the reasons for and against a proposal.

    Enter your summary with --text or --file. Your summary replaces the current one, but members can still read earlier
    summaries.

    Arguments:
        PROPOSAL: The title of the proposal, or the first characters of its id.

    JSON:
        summary: The id of your summary.
        proposal: The id of the proposal.
    """
    body = read_text_option(text, file)
    signer = unlock_signer(caller, about=proposal)
    picked = pick_operation(signer.client, proposal, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    answer = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    previous = answer.summaries[-1].summary if answer.summaries else None
    operation = signer.sign("talk.summary", on=answer.proposal, text=body, replaces=previous)
    return caller.print_answer(
        {"summary": operation, "proposal": answer.proposal},
        f"Your summary is now shown with '{one_line(answer.title or '')}'. Any member can replace it.",
    )
