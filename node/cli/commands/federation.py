"""`moot federation`: start a federation, and show all councils that this node knows, each below its parent council."""

import click

from node.api.schemas.seats import BranchLine
from node.cli.actions.signing import connect_to_node
from node.cli.commands._federation_start import start
from node.cli.terminal.context import CommandContext, json_option, pass_command_context
from node.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_tree


@click.group("federation", short_help="Show which councils belong to which common council.")
def command() -> None:
    """Show which councils belong to which common council, or start one.

    Together, a common council and its member councils are called a federation.
    """


@command.command("show", short_help="Show which councils belong to which common council.")
@json_option
@pass_command_context
def show(caller: CommandContext) -> None:
    """Show a tree of all the councils that this computer knows about.

    Each member council appears below its common council. If this computer does not have a council's data, you see what
    that council last reported about itself.

    JSON:
        councils: A list of BranchLine objects.
    """

    roots = connect_to_node(caller).get("/v1/federation", list[BranchLine])
    if caller.as_json:
        return print_json({"councils": roots})
    if not roots:
        print_lines("There are no councils here yet.")
    for root in roots:
        print_lines(_describe_council(root))
        print_tree(root.seats, _describe_council, lambda line: line.seats)
    return None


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


command.add_command(start)
