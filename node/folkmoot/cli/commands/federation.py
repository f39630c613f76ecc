"""`moot federation`: found, join, start and leave a federation, and show the councils in it."""

import sys

import click

from folkmoot.cli.actions.federation.federation_output import show_applications, show_federation
from folkmoot.cli.actions.signing import connect_to_node, is_node_stopped
from folkmoot.cli.commands.subcommands._federation_found import found
from folkmoot.cli.commands.subcommands._federation_membership import invite, join, leave
from folkmoot.cli.commands.subcommands._federation_start import start
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_notes, print_tree
from folkmoot.cli.terminal.selection import is_council_typed, pick_council
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.seats import BranchLine


@click.group("federation", short_help="Found, join or look at a federation of councils.")
def command() -> None:
    """Found, join or look at a federation of councils.

    A federation is a council whose members are other councils, its communes. To set one up:

    \b
    1. Someone founds it, and sends its invitation to each commune:
         moot federation found Valley
       With --delegate me, that includes step 2 for her own commune.
    2. In each commune, also in the founder's own, the future delegate
       (here Dan) proposes joining:
         moot federation join INVITATION --delegate me
    3. The other members agree:
         moot federation join Valley --delegate dan
    4. The founder lets the communes in:
         moot federation start -c Valley
    """


@command.command("show", short_help="Show each federation with its communes and applicants.")
@in_council
def show(caller: CommandContext) -> None:
    """Show a tree of all the councils that this computer knows about.

    Each commune appears below its federation. If this computer does not have a council's data, you see what
    that council last reported about itself. With -c, you see only the tree that contains that council.

    A terminal also shows each delegate's term, the day on which the last question that a council answered was asked,
    and how many councils and counting computers the federation can spare. It lists the councils that have applied,
    and the code of your own application.

    JSON:
        councils: A list of BranchLine objects.
    """

    client = connect_to_node(caller)
    roots = client.get("/v1/federation", list[BranchLine])
    councils = client.get("/v1/councils", list[CouncilLine])
    if is_council_typed():  # MOOT_COUNCIL must not hide the other councils.
        named = pick_council(client, caller.council).council
        roots = [root for root in roots if named in _list_ids(root)]
        councils = [line for line in councils if any(line.council in _list_ids(root) for root in roots)]
    if caller.as_json:
        return print_json({"councils": roots})
    if not roots:
        print_lines("There are no councils here yet.")
    for root in roots:
        if sys.stdout.isatty():
            print_lines([] if root is roots[0] else [""])
            if root.here and root.seats:
                show_federation(client, root, is_online=not is_node_stopped())
                continue
        print_lines(_describe_council(root))
        print_tree(root.seats, _describe_council, lambda line: line.seats)
    if sys.stdout.isatty():
        show_applications(client, councils)
    if old := ", ".join(line.name for line in councils if not line.current):
        print_notes([clean_text(f"This computer gets no news of these, so they may have changed: {old}.")])
    return None


def _list_ids(line: BranchLine) -> list[str]:
    return [line.council, *(id for seat in line.seats for id in _list_ids(seat))]


def _describe_council(line: BranchLine) -> str:

    parts = [clean_text(line.name)]
    if line.people is not None:
        parts.append(pluralize(line.people, "person", "people"))
    if line.reviews:
        parts.append("reviews what is adopted there")
    elif line.suspended:
        parts.append("suspended")
    elif line.delegates:
        parts.append(f"represented by {clean_text(line.delegates[0])}")
    return ", ".join(parts)


for _subcommand in (found, invite, join, start, leave):
    command.add_command(_subcommand)
