"""`moot council branch`: show the branches of a council that has split, and choose one.

A branch is one of several conflicting histories of a council.
"""

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, format_time, pluralize, print_json, print_lines, short_id
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted, BranchAsked, CouncilAnswer, RivalAnswer, SideAnswer, SidesAnswer


@click.command("branch", short_help="Repair a council's history if it has split into conflicting versions.")
@click.option(
    "--choose",
    metavar="BRANCH",
    help="Switch to another branch. BRANCH is the first characters of that branch's id, as shown in the list.",
)
@click.option("--stay", is_flag=True, help="Stay on the current branch, and stop the warnings about other branches.")
@click.option(
    "--rejoin",
    is_flag=True,
    help="Switch to the branch that most other computers follow. Use this on the counting computer.",
)
@in_council
def branch(caller: CommandContext, choose: str | None, stay: bool, rejoin: bool) -> None:
    """Repair a council's history if it has split into conflicting versions.

    In a split, the council's computers have different records of its decisions. Each version of the history is called a
    branch. Without options, this command lists the branches.

    A split usually happens because the counting computer was restored from a backup, or because two computers were
    running with the same data folder. In either case, type this on the counting computer:

    \b
      moot council branch --rejoin

    The counting computer then switches at once to the branch that most other computers follow. The command shows which
    decisions no longer apply, and how to switch back. The other branch is kept, and the other members do not have to
    do anything.

    If the split has another cause, first decide together which branch to keep. Each member who has to
    switch then uses --choose, and restarts their node.

    JSON:
        epoch: The position of the latest signed update (epoch) in the current branch.
        digest: The id of the current branch.
        rivals: The other branches, as a list of RivalAnswer objects.
    """

    client = connect_to_node(caller)
    path = f"/v1/councils/{pick_council(client, caller.council).council}"
    if (choose is not None) + stay + rejoin > 1:
        raise click.UsageError("Use only one of --choose, --stay and --rejoin.")
    if stay:
        client.post(f"{path}/branch", BranchAsked(digest=None), Accepted)
    if choose is not None:
        _choose_branch(client, path, choose)
        if not caller.as_json:
            print_lines("Saved. To switch branches now, type 'moot node stop', then 'moot node start'.")
    if rejoin:
        _rejoin_majority(client, path, quiet=caller.as_json)
        if not caller.as_json:
            return None
    answer = client.get(path, CouncilAnswer, digest="false")
    rivals = client.get(f"{path}/rivals", list[RivalAnswer])
    if caller.as_json:
        return print_json({"epoch": answer.epoch, "digest": answer.epoch_digest, "rivals": rivals})
    print_lines(f"This computer follows the branch {answer.epoch_digest}")
    if not rivals:
        print_lines("No other branch has been seen.")
    for rival in rivals:
        print_lines(f"Other branch: {rival.digest} (stored as {short_id(rival.operation)})")
    if answer.rivals:
        print_advice("If this is the right branch, or everyone follows it again: moot council branch --stay")


def _choose_branch(client: Client, path: str, digest: str) -> None:

    rivals = client.get(f"{path}/rivals", list[RivalAnswer])
    matches = [rival for rival in rivals if rival.digest.startswith(digest.casefold())]
    if len(matches) != 1:
        raise Refused(
            "unknown-branch",
            f"{len(matches) or 'None'} of the other branches seen here start with {digest!r}. To list them: moot council branch",
        )
    client.post(f"{path}/branch", BranchAsked(digest=matches[0].digest), Accepted)


def _rejoin_majority(client: Client, path: str, *, quiet: bool) -> None:
    """Switch this node to the branch (one of a council's conflicting histories) that most other nodes follow.

    path: the council's path in the API.
    quiet: whether to skip printing the decisions that no longer apply.
    """
    split = client.get(f"{path}/sides", SidesAnswer)
    if not split.sides:
        raise Refused(
            "no-split",
            "Since this computer started, it has not seen any computer that follows another branch. If you know of one, check that both are connected ('moot node peers'), and try again in a moment.",
        )
    if not quiet:
        for side in split.sides:
            print_lines(_describe_branch(side))
    if split.undecided:
        raise Refused(
            "too-few-answers",
            "Nothing was changed, because too few members' computers have answered to say which branch most of them follow. Try again when more are on, or decide together and use --choose.",
        )
    if split.best is None:
        raise Refused(
            "right-branch",
            "Nothing was changed, because this computer already follows the right branch. "
            + (
                "To make the other computers follow it too, type the same command on them."
                if split.teller is None
                else f"Type this on the counting computer instead, which {clean_text(split.teller)} looks after."
            ),
        )
    if not quiet:
        print_lines("The following no longer applies here, but a copy is kept on disk:")
        for epoch in split.lost:
            for effect in epoch.effects:
                print_lines(f"  {clean_text(effect.words)}")
        for name, number in split.said.items():
            print_lines(
                f"  {pluralize(number, 'entry', 'entries')} that {clean_text(name)} has made since then, and can make again"
            )
    client.post(f"{path}/branch", BranchAsked(digest=split.best, now=True), Accepted)
    if quiet:
        return
    answer = client.get(path, CouncilAnswer, digest="false")
    print_lines("This computer now follows the other branch. It receives what it still lacks from the others.")
    silent = next((teller.silent for teller in answer.tellers if teller.here and teller.silent), None)
    if silent is not None:
        print_lines("It starts counting again once the others have sent it what it signed on that branch.")
    print_lines(f"To undo this: moot council branch --choose {split.sides[0].digest[:16]}")


def _describe_branch(side: SideAnswer) -> str:
    since = "" if side.since is None else f" since {format_time(side.since)}"
    nodes = ["this computer"] if side.here else []
    followers = clean_text(", ".join([*nodes, *side.nodes]))
    return f"{'This branch' if side.here else 'The other branch'}: signed {pluralize(side.latest - side.first + 1, 'time')}{since}; followed by {followers}."
