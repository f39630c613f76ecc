"""`moot matter`: propose that a parent council decides on a subject, such as roads, or propose to take it back."""

from collections.abc import Callable
from typing import Any, TypeVar

import click

from folkmoot.cli.actions.federation.mandates import find_own_council
from folkmoot.cli.actions.federation.matters import get_matters, show_matters
from folkmoot.cli.actions.federation.seats import get_seats, pick_parent
from folkmoot.cli.actions.motions.committees import get_upcoming_state
from folkmoot.cli.actions.motions.motions import propose_or_assent
from folkmoot.cli.actions.motions.sole_decisions import alone_option
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.common_options import deciding_options, in_council, parent_option, reason_option
from folkmoot.cli.terminal.context import CommandContext, pass_command_context
from folkmoot.cli.terminal.formatting import print_json
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.errors import Refused
from folkmoot.formats.parsing.matters import normalize_matter
from folkmoot.views.schemas import MotionAnswer
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.ids import parse_operation_id

_F = TypeVar("_F", bound=Callable[..., Any])


@click.group("matter", short_help="Choose which subjects your council leaves to a federation.")
def command() -> None:
    """Choose which subjects your council leaves to a federation.

    A subject, such as roads, is called a matter. Your council can hand a matter over to the federation, and can
    take the matter back later.

    For example, suppose that two councils, Mill and Barn, belong to the same federation. Mill wants the
    federation to make the decisions about roads, so Mill's members type `moot matter hand-up roads`. Barn keeps that
    matter for itself. Later, the federation adopts a text that was proposed with `--matter roads`. This text
    applies to Mill, but not to Barn.

    A text that was proposed without --matter applies to all communes.
    """


def _decision_options(function: _F) -> _F:
    return parent_option(reason_option(deciding_options(alone_option(function))))


@command.command("list", short_help="List the subjects on which a federation may decide.")
@in_council
def list_(caller: CommandContext) -> None:
    """List the subjects that have been handed over to a federation.

    You see the subjects that your council has handed over to a federation. If your council is itself a
    federation, you also see the subjects that its communes have handed over.

    JSON: the MattersAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    answer = get_matters(client, line.council)
    return print_json(answer) if caller.as_json else show_matters(line.name, answer)


@command.command("hand-up", short_help="Propose handing a subject over to the federation.")
@click.argument("matter")
@_decision_options
@pass_command_context
def hand_up(caller: CommandContext, /, matter: str, **params: Any) -> None:
    """Propose handing a subject over to the federation.

    If another member has already made the same proposal, the command records that you agree.

    Arguments:
        MATTER: The subject, in one word, such as roads.

    JSON: the MotionAnswer.
    """
    _propose_matter(caller, matter, params, handed=True)


@command.command("take-back")
@click.argument("matter")
@_decision_options
@pass_command_context
def take_back(caller: CommandContext, /, matter: str, **params: Any) -> None:
    """Propose taking a subject back from the federation.

    From then on, your council makes its own decisions about the subject. The federation's decisions on this subject
    no longer apply to your council.

    Arguments:
        MATTER: The subject, in one word, such as roads.

    JSON: the MotionAnswer.
    """
    _propose_matter(caller, matter, params, handed=False)


@command.command("certify", short_help="Propose a formal declaration that a subject is your own council's business.")
@click.argument("matter")
@_decision_options
@pass_command_context
def certify(caller: CommandContext, /, matter: str, **params: Any) -> None:
    """Propose a formal declaration that a subject is your own council's business.

    Use this command if the federation wrongly claims authority over the subject. Once enough of
    your members have agreed, the signed declaration is sent to the federation.

    Arguments:
        MATTER: The subject, in one word, such as roads.

    JSON: the MotionAnswer.
    """
    _propose_matter(caller, matter, params, handed=False, certify=True)


def _propose_matter(
    caller: CommandContext, raw_name: str, params: dict[str, Any], *, handed: bool, certify: bool = False
) -> None:
    """Propose to delegate a matter (a subject, such as roads) to a parent council, or to take it back.

    raw_name: the matter, as the user typed it.
    params: the options of the command.
    handed: True to delegate the matter, False to take it back.
    certify: with `handed=False`, propose to confirm that the matter is not delegated (`moot matter certify`). It is
        then an error if the matter is delegated, rather than if it is not.
    """
    signer = unlock_signer(caller, find_own_council(connect_to_node(caller), caller, caller.council, params["parent"]))
    parent = pick_parent(get_seats(signer.client, signer.council.council), params["parent"])
    delegated = [matter for parent_id, matter in get_upcoming_state(signer).matters if parent_id == parent.council]
    # Reuse the spelling with which other councils delegated the matter, or with which an open motion names it.
    others = [row.matter for row in get_matters(signer.client, parent.council).here] if parent.here else []
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    proposed = [
        str(motion.effect["matter"]) for motion in motions if motion.kind == "hand-up" and motion.state == "open"
    ]
    matter = normalize_matter(raw_name, [*delegated, *others, *proposed])
    if handed and matter in delegated:
        raise Refused("matter-up", f"{parent.name} already decides on {matter!r}.")
    if not handed and matter in delegated and certify:
        raise Refused(
            "matter-up",
            f"Your council has handed up {matter!r} to {parent.name}. To take it back: moot matter take-back MATTER",
        )
    if not handed and matter not in delegated and not certify:
        raise Refused(
            "matter-kept",
            f"Your council has not handed up {matter!r} to {parent.name}. To certify this: moot matter certify MATTER",
        )
    next_step = f"Your council's nodes will send this decision to {parent.name}."
    propose_or_assent(signer, HandUp(parse_operation_id(parent.council), matter, handed), (), params, next_step)
