"""`moot remove`: propose to remove a member."""

from typing import Any

import click

from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.motions.sole_decisions import moves_or_decides_alone
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.selection import pick_council, pick_member
from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import parse_operation_id


@click.command("remove", short_help="Propose removing a member from the council.")
@click.argument("member")
@moves_or_decides_alone
def command(caller: CommandContext, /, member: str, **params: Any) -> None:
    """Propose removing a member from the council.

    If another member has already made the same proposal, the command records that you agree. The removal takes
    effect once enough of the other members have agreed. Everything that the removed member wrote stays in the council.

    Arguments:
        MEMBER: The member's name, or the first characters of their id.

    JSON: the MotionAnswer.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    target = pick_member(client, line.council, member)
    signer = unlock_signer(caller, line.council)
    if target.membership == signer.me.membership:
        raise Refused("remove-self", "You cannot remove yourself. To leave the council: moot leave")
    propose_or_assent(signer, Remove(parse_operation_id(target.membership)), (), params)
