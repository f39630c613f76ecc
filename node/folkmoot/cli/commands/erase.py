"""`moot erase`: erase what you wrote."""

import click

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_withdrawal import withdraw_ballot
from folkmoot.cli.actions.discussion.erasures import sign_erasure
from folkmoot.cli.actions.discussion.version_erasure import erase_later_versions
from folkmoot.cli.actions.members.consequences import confirm_consequences
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.confirmation import yes_option
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_operation
from folkmoot.errors import Refused
from folkmoot.views.schemas import OperationAnswer, ProposalAnswer
from folkmoot.views.schemas.ballots import BallotAnswer


@click.command("erase", short_help="Delete something that you wrote.")
@click.argument("operation", metavar="ITEM")
@click.option(
    "--attachment",
    "attachments",
    type=click.IntRange(min=0),
    multiple=True,
    metavar="NUMBER",
    help="Delete only the attached file with this number. Repeat this option to delete several files. To see the numbers, type `moot show ITEM --raw`.",
)
@click.option("--later", is_flag=True, help="Also delete your later versions that repeat a sentence of this text.")
@yes_option("Do not ask for confirmation, even if deleting the text would stop a vote that is in progress.")
@signs_in_council
def command(caller: CommandContext, operation: str, attachments: tuple[int, ...], later: bool, yes: bool) -> None:
    """Delete something that you wrote, such as a comment, a suggestion, an attached file or a proposal's text.

    All of the council's computers delete the content, but everyone can still see that you wrote something. If you
    delete a receipt for a purchase, the treasurers' computers still keep a copy.

    If you delete a proposal's text, the wording of all suggestions for it is deleted too. Their reasons stay.

    You cannot delete a text that the council has adopted. Nor can you delete a question after the vote on it has been
    counted. To ask the council to delete either of these, use `moot motion erase`.

    Arguments:
        ITEM: What to delete. For a talk, or the first version of a proposal, enter its title. For anything else, enter
            the first characters of the id that `moot show` prints beside it.

    JSON:
        operation: The id under which this action was recorded.
        erased: The numbers of the attachments that were deleted.
    """
    signer = unlock_signer(caller, about=operation)
    picked = pick_operation(signer.client, operation, signer.council.council)
    answer = signer.client.get(f"{signer.path}/operations/{picked.id}", OperationAnswer)
    if answer.author.membership != signer.me.membership:
        raise Refused(
            "erase-others",
            f"You did not write that. Only the council can delete what others wrote. To propose it: moot motion erase {short_id(picked.id)}",
        )
    states = {content.index: content.state for content in answer.contents if content.sort == "attachment"}
    indexes = set(attachments) or set(states)
    if not indexes or indexes - set(states):
        raise Refused("erase-nothing", "There is no such attachment. To list the attachments: moot show ITEM --raw")
    if all(states[index] == "erased" for index in indexes):
        raise Refused("erased", "That has already been deleted.")
    notes = list[str]()
    if picked.kind in PROPOSAL_KINDS:
        proposal = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
        if proposal.adopted is not None and proposal.adopted.version == picked.id:
            raise Refused(
                "erase-adopted",
                f"The council has adopted that text, so only the council can delete it. To propose it: moot motion erase {short_id(picked.id)}",
            )
        if not yes:
            confirm_consequences(signer, "erase", picked.id, "Delete it anyway?", unless="--yes")
        if answer.body["text"] in indexes:
            notes = erase_later_versions(signer, proposal, picked.id, is_wanted=later)
        elif not proposal.get_version(picked.id).erased:
            warning = "If you delete any part of a version, even its note or a file, it can no longer be adopted."
            print_notes([warning])
            get_consent().set_question("Delete it anyway?")
    if picked.kind == "ballot.open":
        _check_ballot_erasable(signer, picked.id)
    erasure = sign_erasure(signer, answer, indexes)
    after = signer.client.get(f"{signer.path}/operations/{picked.id}", OperationAnswer)
    kept = {content.index for content in after.contents if content.index in indexes and content.state != "erased"}
    if caller.as_json:
        print_json({"operation": erasure, "erased": sorted(indexes - kept)})
    elif kept:
        print_lines(
            f"{'Some of it' if indexes - kept else 'It'} was not deleted, because it is part of a decision. Only the council can delete it:"
        )
        print_lines([f"moot motion erase {short_id(picked.id)} {index}" for index in sorted(kept)])
    else:
        print_lines(
            "Deleted on this computer. The council's other computers delete it too, as soon as they are connected."
        )
        print_lines(notes)


def _check_ballot_erasable(signer: Signer, ballot: str) -> None:
    """Raise `Refused` if a ballot's question cannot be erased, because voting is open or the votes were counted.

    Declined and withdrawn ballots pass. One that the tellers have not accepted yet is withdrawn by this call, since no
    one could read its question afterwards.
    """
    answer = signer.client.get(f"{signer.path}/ballots/{ballot}", BallotAnswer)
    if answer.asks_councils and answer.state in ("waiting", "open"):
        raise Refused(
            "erase-ballot",
            f"The communes are asked {quoted_title(answer.title)}, so this question cannot be deleted or withdrawn.",
        )
    if answer.state == "waiting":
        if not (answer.withdrawn or answer.drawn):
            withdraw_ballot(signer, answer)
        return
    is_cancelled = answer.state == "declined" or (answer.result is not None and answer.withdrawn is not None)
    if is_cancelled:
        return
    if answer.state == "open":
        raise Refused(
            "erase-ballot",
            f"People are voting on {quoted_title(answer.title)}, so its question cannot be deleted. If it was opened by mistake, withdraw it: moot ballot withdraw {short_id(ballot)}",
        )
    raise Refused(
        "erase-ballot",
        f"The question {quoted_title(answer.title)} belongs to a result, so only the council can delete it. To propose it: moot motion erase {short_id(ballot)}",
    )
