"""`moot show`: print a proposal, a motion, a ballot, a request or any other operation."""

import click

from node.api.messages import status
from node.api.schemas import MotionAnswer, OperationAnswer, ProposalAnswer, ProposalLine, Resolved
from node.cli.actions.ballots import show_ballot, wait_for_ballot
from node.cli.actions.output import (
    get_member_reader,
    get_voter_reader,
    show_changes,
    show_motion,
    show_operation,
    show_proposal,
)
from node.cli.actions.signing import connect_to_node
from node.cli.actions.wait_for_effect import wait_for_motion, wait_until
from node.cli.terminal.common_options import in_council
from node.cli.terminal.context import CommandContext, details_option
from node.cli.terminal.formatting import (
    clean_text,
    format_size,
    format_time,
    one_line,
    print_columns,
    print_json,
    print_lines,
    short_id,
)
from node.cli.terminal.output_files import check_new_file, force_option, write_file
from node.cli.terminal.reader_language import terminal_reader
from node.cli.terminal.selection import PROPOSAL_KINDS, command_argument, pick_council, pick_operation
from node.client import Client

_TIMEOUT_REASONS = {
    "amended": "the proposal has no other version yet",
    "moved": "no one has moved to adopt the proposal yet",
    "adopted": "the proposal is not adopted yet",
}
"""The event that `--wait` waits for -> a sentence that says that it has not happened yet."""


@click.command("show", short_help="List the proposals, or show one item, such as a proposal or a vote.")
@click.argument("what", required=False, metavar="[ITEM]")
@click.option("--all", "every", is_flag=True, help="Show the text of every version of a proposal.")
@click.option("--changes", is_flag=True, help="Show which words changed in the latest version of a proposal.")
@click.option("--raw", is_flag=True, help="Show the item as it is stored, with all technical details.")
@click.option(
    "--wait",
    "until",
    type=click.Choice(("here", "amended", "moved", "adopted", "settled"), case_sensitive=False),
    help="Wait until the item reaches the stage that you name. The stage 'here' means that the item has arrived on this computer. 'amended' means that a proposal has a second version. 'moved' means that at least one member has agreed to a proposal. 'adopted' means that enough members have agreed. 'settled' means that a motion has been decided, or has ended without a decision.",
)
@click.option(
    "--seconds",
    type=click.FloatRange(min=0, min_open=True),
    metavar="N",
    help="Limit --wait to N seconds. If the time runs out, the exit code is 1.",
)
@click.option(
    "--save",
    nargs=2,
    type=(int, click.Path(dir_okay=False)),
    metavar="NUMBER FILE",
    help="Save one of the item's attached files as FILE. NUMBER is the number that is shown beside the attached file.",
)
@details_option
@force_option
@in_council
def command(
    caller: CommandContext,
    what: str | None,
    every: bool,
    changes: bool,
    raw: bool,
    until: str | None,
    seconds: float | None,
    save: tuple[int, str] | None,
    details: bool,
) -> None:
    """List the proposals, or show one item, such as a proposal or a vote.

    For a proposal, you see its text, the comments, and who has agreed to it.

    Arguments:
        ITEM: The title of the item, or the first characters of its id. Without ITEM, the command lists the proposals.

    JSON:
    One ProposalAnswer, MotionAnswer, BallotAnswer or OperationAnswer object.
    Without ITEM, one object with this field:
        proposals: A list of ProposalLine objects.
    With --save, one object with these fields:
        file: The path of the file.
        bytes: The size of the file.
    """

    client = connect_to_node(caller)
    if what is None:
        return _list_proposals(client, caller.council, caller.as_json)
    line = pick_council(client, caller.council, what)
    path = f"/v1/councils/{line.council}"
    picked = _pick_item(client, what, line.council, until is not None, seconds)
    if save is not None:
        return _save_attachment(client, f"{path}/operations/{picked.id}/contents/{save[0]}", save[1], caller.as_json)
    if picked.kind in PROPOSAL_KINDS and not raw:
        proposal = _wait_for_proposal(client, path, picked.id, until, seconds)
        if caller.as_json:
            print_json(proposal)
        elif changes:
            show_changes(proposal, picked.id)
        else:
            label = command_argument(client, line.council, proposal.proposal, proposal.title)
            show_proposal(proposal, get_member_reader(caller, client, path), every, picked.id, details, label)
    elif picked.kind == "ballot.open" and not raw:
        ballot = wait_for_ballot(client, path, picked.id, None, seconds)
        if caller.as_json:
            print_json(ballot)
        else:
            show_ballot(ballot, get_voter_reader(caller, client, ballot), details)
    elif picked.kind == "motion.move" and not raw:
        should_wait = until == "settled"
        motion = (
            wait_for_motion(client, path, picked.id, seconds)
            if should_wait
            else client.get(f"{path}/motions/{picked.id}", MotionAnswer)
        )
        if caller.as_json:
            print_json(motion)
        else:
            show_motion(motion, get_member_reader(caller, client, path), details)
    else:
        operation = client.get(f"{path}/operations/{picked.id}", OperationAnswer)
        if caller.as_json:
            print_json(operation)
        else:
            show_operation(operation)
    return None


def _list_proposals(client: Client, council: str | None, as_json: bool) -> None:

    line = pick_council(client, council)
    proposals = client.get(f"/v1/councils/{line.council}/proposals", list[ProposalLine])
    if as_json:
        return print_json({"proposals": proposals})
    if not proposals:
        print_lines("There are no proposals yet. To make one: moot propose TITLE --text TEXT")
    print_columns(
        [
            [
                short_id(proposal.proposal),
                one_line(proposal.title or "(title missing)", 50),
                clean_text(proposal.author.name),
                format_time(proposal.time),
                clean_text(str(status.describe_proposal_status(proposal, terminal_reader()))),
            ]
            for proposal in proposals
        ]
    )


def _pick_item(client: Client, query: str, council: str, wait: bool, seconds: float | None) -> Resolved:

    if wait:

        def poll() -> bool | None:
            return bool(client.get("/v1/resolve", list[Resolved], what=query, council=council)) or None

        wait_until(client, council, poll, seconds, "nothing with this name has arrived here yet")
    return pick_operation(client, query, council, prefer_open=True)


def _wait_for_proposal(
    client: Client, path: str, id_text: str, until: str | None, seconds: float | None
) -> ProposalAnswer:

    def poll() -> ProposalAnswer | None:
        answer = client.get(f"{path}/proposals/{id_text}", ProposalAnswer)
        reached = {
            "amended": len(answer.versions) > 1,
            "moved": any(motion.state == "open" for motion in answer.motions),
            "adopted": answer.adopted is not None,
        }
        return answer if reached.get(until or "", True) else None

    return wait_until(client, path.rpartition("/")[2], poll, seconds, _TIMEOUT_REASONS.get(until or "", ""))


def _save_attachment(client: Client, path: str, file: str, as_json: bool) -> None:
    check_new_file(file)
    size = write_file(file, client.read(path))
    return (
        print_json({"file": file, "bytes": size}) if as_json else print_lines(f"Saved as {file} ({format_size(size)}).")
    )
