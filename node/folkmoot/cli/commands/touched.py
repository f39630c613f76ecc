"""`moot touched`: tell the other members that a proposal or a vote strongly affects you, before they answer."""

import click

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.discussion.proposals import check_not_withdrawn, get_named_version
from folkmoot.cli.actions.signing import unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_json, print_lines, short_id
from folkmoot.cli.terminal.selection import BALLOT_KINDS, PROPOSAL_KINDS, pick_operation
from folkmoot.cli.terminal.text_options import read_text_option, text_options
from folkmoot.errors import Refused
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer


@click.command("touched", short_help="Tell the others that a proposal or a vote strongly affects you.")
@click.argument("on", metavar="TITLE")
@text_options
@click.option("--no-more", is_flag=True, help="Withdraw your note, because you are no longer strongly affected.")
@signs_in_council
def command(caller: CommandContext, on: str, text: str | None, file: str | None, no_more: bool) -> None:
    """Tell the others that a proposal or a vote strongly affects you.

    The command adds a note that says so. The other members see this note before they vote or agree. Your own vote still
    counts the same as everyone else's.

    To explain how you are affected and what would help, add --text. All members can read your explanation. To delete
    the explanation later, use `moot erase`.

    Arguments:
        TITLE: The title of the proposal or vote, or the first characters of its id.

    JSON:
        touched: The id of your note.
        on: The id of the vote or proposal version that your note refers to.
    """
    if no_more and (text is not None or file is not None):
        raise click.UsageError("Use either a text or --no-more, not both.")
    explanation = None if text is None and file is None else read_text_option(text, file)
    signer = unlock_signer(caller, about=on)
    picked = pick_operation(
        signer.client, on, signer.council.council, (*PROPOSAL_KINDS, *BALLOT_KINDS), prefer_open=True
    )
    subject = picked.id
    if picked.kind in BALLOT_KINDS:
        ballot = signer.client.get(f"{signer.path}/ballots/{subject}", BallotAnswer)
        if not ballot.takes_votes:
            raise Refused(
                "ballot-over",
                f"The vote {quoted_title(ballot.title)} is over, so no one would read this before voting.",
            )
        if not ballot.asks_touch:
            raise Refused("touched-people", "This is not possible in votes that elect, admit or remove people.")
    else:
        proposal = signer.client.get(f"{signer.path}/proposals/{subject}", ProposalAnswer)
        check_not_withdrawn(proposal)
        subject = get_named_version(proposal, subject).version
    operation = signer.sign("talk.touch", on=subject, touched=not no_more, text=explanation)
    if caller.as_json:
        return print_json({"touched": operation, "on": subject})
    if no_more:
        print_lines("The others will see that this no longer strongly affects you.")
    else:
        print_lines("The others will see this before they answer.")
        if explanation is not None:
            print_lines(f"To delete what you wrote: moot erase {short_id(operation)}")
    return None
