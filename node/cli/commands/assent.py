"""`moot assent`: sign that you agree to a motion (a proposal that members decide by signing it)."""

import click

from node.api.messages.failure_reasons import describe_failure
from node.api.schemas import AgreeingAnswer, MotionAnswer
from node.cli.actions.motions import assent_to_motions, show_motion_status, withdraw_assents
from node.cli.actions.signing import Signer, unlock_signer
from node.cli.actions.sole_decisions import alone_option
from node.cli.actions.wait_for_effect import wait_for_motion
from node.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from node.cli.terminal.formatting import clean_text, print_json, print_lines
from node.cli.terminal.selection import PROPOSAL_KINDS, council_option, pick_operation, wait_options
from node.errors import Refused


@click.command("assent", short_help="Agree to a proposal, a motion or someone's request to join.")
@click.argument("what", metavar="ITEM")
@click.option(
    "--withdraw",
    is_flag=True,
    help="Withdraw your agreement instead. You can do this until the decision has been made.",
)
@council_option
@wait_options("the motion is decided, or ends without a decision")
@alone_option
@signing_options
@json_option
@pass_command_context
def command(caller: CommandContext, what: str, withdraw: bool, wait: bool, seconds: float | None) -> None:
    """Agree to a proposal, a motion or someone's request to join.

    The decision takes effect once enough members have agreed.

    Arguments:
        ITEM: The title of a proposal, or the first characters of an id that `moot show` or `moot admit` prints. To
            agree to the latest motion, enter the word `last`.

    JSON: the MotionAnswer.
    """

    signer = unlock_signer(caller, about=what)
    picked = pick_operation(
        signer.client,
        what,
        signer.council.council,
        ("motion.move", "council.request", *PROPOSAL_KINDS),
        prefer_open=True,
    )
    plan = signer.client.get(f"{signer.path}/agreeing/{picked.id}", AgreeingAnswer, membership=signer.me.membership)
    if not withdraw:
        if picked.kind == "motion.move":
            _check_not_lapsed(signer.client.get(f"{signer.path}/motions/{picked.id}", MotionAnswer))
        params = {"wait": wait, "seconds": seconds}
        return show_motion_status(signer, _sign_assent(signer, plan), params)
    if not plan.motions:
        raise Refused("no-motion", "No one has agreed to that yet, so there is nothing to withdraw.")
    motion = withdraw_assents(signer, plan.motions)
    if wait:
        wait_for_motion(signer.client, signer.path, motion, seconds)
    answer = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    if caller.as_json:
        print_json(answer)
    else:
        print_lines(
            f"You no longer agree to this: {clean_text(answer.words)}. {answer.yes} of the {answer.needed} members needed still {'agrees' if answer.yes == 1 else 'agree'}."
        )
    return None


def _check_not_lapsed(motion: MotionAnswer) -> None:
    """Raise `Refused` if a motion has lapsed. A late assent would still count, and could undo later decisions."""
    if motion.state == "lapsed":
        raise Refused(
            "motion-lapsed",
            f"This has ended without a decision: {describe_failure(motion.why)}. If you still want it, propose it again.",
        )


def _sign_assent(signer: Signer, plan: AgreeingAnswer) -> str:
    """Sign the member's agreement to a proposal, a motion or a request to join, and return the motion's id.

    If several motions propose this same change, return the one that took effect, or else the one with the most support.

    plan: the node's plan for this agreement. It lists earlier assents to withdraw, and either the motions to sign or
        the change to propose.
    """
    from protocol.council.operations.kinds import Admit, Adopt

    for assent in plan.back:
        signer.sign("motion.withdraw", assent=assent)
    if (effect := plan.effect) is None:
        return assent_to_motions(signer, plan.motions)
    if effect["kind"] == "admit":
        return assent_to_motions(signer, [], Admit(bytes.fromhex(effect["request"])), plan.needs)
    replaces = None if effect.get("replaces") is None else bytes.fromhex(effect["replaces"])
    adopt = Adopt(
        bytes.fromhex(effect["proposal"]), bytes.fromhex(effect["version"]), replaces, effect.get("matter", "")
    )
    return assent_to_motions(signer, [], adopt, plan.needs)
