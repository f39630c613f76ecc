"""`moot federation found`: found a federation whose communes have the last word."""

from dataclasses import replace
from functools import partial
from typing import Any, Final

import click

from folkmoot.cli.actions.motions.charter import size_and_threshold_options
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.waiting_items import format_person_option
from folkmoot.cli.commands.subcommands._council_found import found_and_report, founding_options
from folkmoot.cli.commands.subcommands._federation_membership import join
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import skip_in_dry_run
from folkmoot.cli.terminal.formatting import one_line, print_lines, print_notes
from folkmoot.cli.terminal.selection import council_argument, council_option, is_council_typed
from folkmoot.client.invitations import create_seat_invitation
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine

_LAST_WORD: Final = "at_least:2/3"


@click.command("found", short_help="Found a federation, and get the invitation for its communes.")
@click.argument("name", required=False, metavar="NAME")
@click.option("--name", "name_option", hidden=True)  # as in `moot council found`
@click.option("--purpose", help="The federation's purpose, in one sentence.")
@click.option(
    "--delegate",
    type=click.Choice(["me"], case_sensitive=False),
    help="Also propose that your own commune join, with you as its delegate. If you are in several, name it with -c.",
)
@council_option
@size_and_threshold_options("--reason")
@founding_options
def found(caller: CommandContext, /, name_option: str | None, delegate: str | None, **params: Any) -> None:
    """Found a federation, and get the invitation for its communes.

    Use a computer that the communes' computers can reach. You are the only member until the communes have applied, and
    you let them in with `moot federation start`. Your own commune has to apply too. To propose that at once:

    \b
      moot federation found Valley --delegate me

    The communes get the last word: two thirds of them, with two thirds of the people, have to approve what the
    delegates decide. For another share, use --endorsement. With `--endorsement none`, the delegates decide alone.

    Main options: --delegate, --purpose, --min, --max, --visibility, --endorsement, --endorsement-notice, --reviewer.

    Arguments:
        NAME: The federation's name.

    JSON:
    The same object as `moot council found` prints.
    """
    if (params["name"] is None) == (name_option is None):
        raise click.UsageError("Enter the federation's name once: moot federation found NAME")
    defaults = {"template": "federation", "name": name_option, "endorsement": _LAST_WORD}
    params |= {key: value for key, value in defaults.items() if params.get(key) is None}
    founder = replace(caller, council=None)
    if delegate is None:
        if is_council_typed():
            raise click.UsageError("Leave out -c (--council): it only works with --delegate me.")
        found_and_report(founder, params)
        return
    if caller.as_json or params["no_node"]:
        raise click.UsageError(
            "With --json or --no-node, leave out --delegate. Type this afterwards: moot federation join INVITATION --delegate me"
        )
    # Nothing is founded if she has no commune that could join.
    home = unlock_signer(caller).council
    skip_in_dry_run(f"also propose that {one_line(home.name)} join, with you as its delegate")
    found_and_report(founder, params, apply=partial(_propose_joining, caller, home, params["name"]))


def _propose_joining(caller: CommandContext, home: CouncilLine, name: str, federation: str) -> None:
    """Do what `moot federation join INVITATION --delegate me` does in `home`, for the federation with this id."""
    ctx = click.get_current_context()
    ctx.obj = replace(caller, council=home.council)
    client = connect_to_node(caller)
    print_lines("")
    try:
        ctx.invoke(join, way=(create_seat_invitation(client, federation, name),), who=("me",))
    except Refused as refused:
        reason = "" if refused.rule == "not-sure" else f"{refused.message} "
        way = council_argument(client, federation) if is_typed_by_person() else "INVITATION"
        command = f"moot federation join {way} --delegate me -c {council_argument(client, home.council)}"
        command += format_person_option(caller)
        message = f"{reason}{one_line(name)} is founded, but {one_line(home.name)} still has to apply: {command}"
        raise Refused(refused.rule, message) from refused
    start = "moot vote" if is_typed_by_person() else f"moot federation start -c {council_argument(client, federation)}"
    print_notes(f"Once the communes have applied, let them in: {start}{format_person_option(caller)}")
