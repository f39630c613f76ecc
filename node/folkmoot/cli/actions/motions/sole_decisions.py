"""Stop a command from deciding a change, such as a removal, by one member's signature, unless `--alone` is given.

One signature can be enough if the other members are absent or have no say in the change.
"""

from collections.abc import Callable, Mapping
from typing import Any, TypeVar

import click

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.common_options import reason_option
from folkmoot.cli.terminal.context import json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.selection import council_option, wait_options
from folkmoot.client.motions import get_concerned_membership, refuse_sole_decision
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer

_F = TypeVar("_F", bound=Callable[..., Any])
_ALONE_KEY = "folkmoot.alone"
"""The key in click's context that records whether `--alone` was given."""


def _store_alone_flag(ctx: click.Context, _: click.Parameter, alone: bool) -> None:
    ctx.meta[_ALONE_KEY] = alone


def alone_option(function: _F) -> _F:
    """Add the flag `--alone`, with which a member confirms that they want to decide without the other members."""
    return click.option(
        "--alone",
        is_flag=True,
        expose_value=False,
        callback=_store_alone_flag,
        help="Confirm that you want to make this decision by yourself, without the other members. Use this option only if the command asks for it. The command asks only in councils that use the oldest version of the Folkmoot protocol.",
    )(function)


def moves_or_decides_alone(function: Callable[..., Any]) -> Callable[..., Any]:
    """Add the options of a command that proposes a change to membership, the charter or the tellers.

    These are `--council`, `--wait`, `--reason`, `--alone`, the signing options and `--json`.
    """
    add_wait_options = wait_options("the council has decided")
    return reason_option(
        council_option(add_wait_options(alone_option(signing_options(json_option(pass_command_context(function))))))
    )


def check_not_alone(signer: Signer, effect: Mapping[str, Any]) -> None:
    """Do what `refuse_sole_decision` does, unless `--alone` was given."""
    ctx = click.get_current_context(silent=True)
    if ctx is not None and ctx.meta.get(_ALONE_KEY):
        return
    try:
        refuse_sole_decision(signer, effect)
    except Refused as refused:
        if refused.rule != "alone":
            raise
        raise Refused("alone", f"{clean_text(refused.message)} To decide it alone anyway, add --alone.") from refused


def explain_missing_say(signer: Signer, effect: Mapping[str, Any] | None = None) -> str | None:
    """Return a sentence on why the signer's agreement to a change does not count, or None if it does.

    effect: the change as plain data, or None for a text.
    """
    if signer.seat is not None:
        return None
    if not signer.me.has_vote:
        return "You have no shares, so your agreement does not count."
    if effect is not None and get_concerned_membership(effect) == signer.me.membership:
        return "This is about you, so your agreement does not count."
    return None


def needs_communes(signer: Signer) -> bool:
    """Return whether the signer's council is a federation whose texts need the approval of its communes."""
    if not any(member.sits for member in signer.roll):
        return False
    return bool(signer.client.get(f"{signer.path}/charter", CharterAnswer).charter.get("endorsement"))
