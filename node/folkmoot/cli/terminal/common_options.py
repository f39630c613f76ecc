"""Options that several commands share, in the order in which `--help` shows them."""

from collections.abc import Callable
from typing import Any, TypeVar

import click

from folkmoot.cli.terminal.context import json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.selection import council_option, wait_options

_Function = Callable[..., Any]
_F = TypeVar("_F", bound=_Function)

reason_option = click.option("--reason", metavar="TEXT", help="Give a reason, which the other members can read.")

may_be_off_option = click.option(
    "--may-be-off",
    type=click.IntRange(min=0),
    metavar="N",
    help="If there are three counting computers, say how many may be switched off: 0 or 1. With 0, all three computers must confirm each result, so a single dishonest computer cannot falsify it. With 1, any two computers are enough, but a dishonest computer could leave some members' votes out of the count. If your council holds secret votes, we recommend 1, because a secret vote can then be counted even if a computer is lost. The default is 0, unless the council has already chosen 1.",
)

parent_option = click.option(
    "--parent",
    metavar="COUNCIL",
    help="The name or id of the federation. You need this option only if your council belongs to more than one federation.",
)


def in_council(function: _Function) -> _Function:
    """Add the options of a command that shows something of a council: `--council` and `--json`."""
    return council_option(json_option(pass_command_context(function)))


def signs_in_council(function: _Function) -> _Function:
    """Add the options of a command that signs something in a council: `--council`, the signing options and `--json`."""
    return council_option(signing_options(json_option(pass_command_context(function))))


def moves_in_council(function: _Function) -> _Function:
    """Add the options of a command that proposes something to the members.

    These are `--council`, `--wait`, the signing options and `--json`.
    """
    wait = wait_options("the council has decided")
    return council_option(wait(signing_options(json_option(pass_command_context(function)))))


def deciding_options(function: _F) -> _F:
    """Add the options of a command that starts either a motion or a ballot.

    These are `--council`, `--wait`, the signing options and `--json`.
    """
    function = wait_options("the council has decided. With a vote, the command waits only until voting opens")(
        signing_options(json_option(function))
    )
    return council_option(function)


def ballot_deadline_options(function: _F) -> _F:
    """Add `--in` and `--deadline`, which put the question to a ballot instead of collecting members' signatures."""
    function = click.option(
        "--deadline",
        metavar="TIME",
        help='Hold a vote in your own council, and end the vote at TIME. Enter your local time, such as "Friday 8pm" or "24.12.2026 20:00".',
    )(function)
    return click.option(
        "--in",
        "within",
        metavar="SPAN",
        help="Hold a vote in your own council. SPAN is how long the vote lasts, such as 3d.",
    )(function)


def is_ballot_requested(params: dict[str, Any]) -> bool:
    """Return whether the command's options (`params`) set a deadline, which requests a ballot among all members."""
    if params["within"] is not None and params["deadline"] is not None:
        raise click.UsageError("Use either --in SPAN or --deadline TIME, not both.")
    return params["within"] is not None or params["deadline"] is not None


def term_options(function: _F) -> _F:
    """Add the options `--for` and `--until`, which limit a delegate's term."""
    function = click.option(
        "--until", metavar="TIME", help='The day on which the delegate\'s term ends, such as "24 December 2027".'
    )(function)
    return click.option(
        "--for",
        "lasts",
        metavar="SPAN",
        help="The length of the delegate's term, such as 180d.  [default: as long as the charter allows, or 365d if it sets no limit]",
    )(function)
