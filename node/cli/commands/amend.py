"""`moot amend`: suggest a new version of a proposal, or withdraw a proposal."""

import click

from node.api.schemas import ProposalAnswer
from node.cli.actions.consequences import confirm_consequences
from node.cli.actions.proposals import check_not_withdrawn, file_name, get_latest_version, get_version, sign_file_names
from node.cli.actions.signing import unlock_signer
from node.cli.terminal.common_options import signs_in_council
from node.cli.terminal.confirmation import yes_option
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import one_line, print_json, print_lines, short_id
from node.cli.terminal.photo_metadata import read_attachment
from node.cli.terminal.selection import PROPOSAL_KINDS, command_argument, pick_operation
from node.cli.terminal.text_options import read_text_option, text_options
from node.errors import Refused


@click.command("amend", short_help="Suggest a new version of a proposal.")
@click.argument("proposal")
@text_options
@click.option("--title", metavar="TITLE", help="A new title for the proposal.")
@click.option("--note", metavar="TEXT", help="A note that says what you changed, and why.")
@click.option(
    "--attach",
    "files",
    multiple=True,
    metavar="FILE",
    type=click.Path(),
    help="Attach a file. You can use this option more than once.",
)
@click.option("--without-files", is_flag=True, help="Do not keep the files that were attached to the previous version.")
@click.option(
    "--withdraw",
    is_flag=True,
    help="Withdraw the proposal, instead of changing it. Only the proposal's author can do this.",
)
@yes_option("Do not ask for confirmation, even if withdrawing the proposal would stop a vote that is in progress.")
@signs_in_council
def command(
    caller: CommandContext,
    proposal: str,
    text: str | None,
    file: str | None,
    title: str | None,
    note: str | None,
    files: tuple[str, ...],
    without_files: bool,
    withdraw: bool,
    yes: bool,
) -> None:
    """Suggest a new version of a proposal.

    Enter the whole new text with --text or --file. Your version becomes the one under discussion. Members who agreed to
    an earlier version have to agree again.

    The proposal keeps its attached files. If you attach a file with the same name as an old one, the new file replaces
    the old one.

    Arguments:
        PROPOSAL: The title of the proposal, or the first characters of its id.

    JSON:
        proposal: The id of the proposal.
        version: The id of the new version.
        number: The number of the new version.
    With --withdraw, the fields are:
        proposal: The id of the proposal.
        operation: The id under which this action was recorded.
    """
    new_text = None if withdraw else read_text_option(text, file)
    attachments = [read_attachment(path) for path in files]
    signer = unlock_signer(caller, about=proposal)
    picked = pick_operation(signer.client, proposal, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    answer = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    old_title = one_line(answer.title or "(no title)")
    check_not_withdrawn(answer)
    if new_text is None:
        if answer.author.membership != signer.me.membership:
            raise Refused("withdraw-others", f"'{old_title}' is not yours. Only its author can withdraw it.")
        if answer.adopted is not None:
            raise Refused(
                "adopted",
                f"'{old_title}' has been adopted, so it cannot be withdrawn. To change it, suggest a new version.",
            )
        if answer.standing is not None and answer.standing.final:
            raise Refused(
                "adopted",
                f"Enough members have agreed to '{old_title}', so it can no longer be withdrawn. To change it, suggest a new version.",
            )
        if not yes:
            confirm_consequences(signer, "take-back", answer.proposal, "Withdraw it anyway?", unless="--yes")
        id_text = signer.sign("proposal.withdraw", proposal=answer.proposal)
        if caller.as_json:
            return print_json({"proposal": answer.proposal, "operation": id_text})
        print_lines(f"You have withdrawn '{old_title}'.")
        return None
    base = get_latest_version(answer) if picked.id == answer.proposal else get_version(answer, picked.id)
    new_names = {file_name(path) for path in files} - {""}
    kept_files = (
        [] if without_files else [file for file in base.files if file.state == "here" and file.name not in new_names]
    )
    contents_path = f"{signer.path}/operations/{base.version}/contents"
    attachments = [b"".join(signer.client.read(f"{contents_path}/{file.index}")) for file in kept_files] + attachments
    version = signer.sign(
        "proposal.amend",
        proposal=answer.proposal,
        replaces=base.version,
        text=new_text,
        title=title,
        note=note,
        files=attachments or None,
    )
    sign_file_names(signer, version, [*(file.name or "" for file in kept_files), *files])
    number = len(answer.versions) + 1
    if caller.as_json:
        return print_json({"proposal": answer.proposal, "version": version, "number": number})
    # The title identifies the new text only if there is no other latest version.
    is_only_latest = all(version is base or not version.latest for version in answer.versions)
    label = command_argument(signer.client, signer.council.council, answer.proposal, title or answer.title, "proposal")
    print_lines(f"You suggested a new version of '{old_title}'.")
    print_lines(f"To agree to it: moot assent {label if is_only_latest else short_id(version)}")
    return None
