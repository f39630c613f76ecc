"""Let a person at a terminal read the reasons and riders that her yes signs besides what she named."""

from node.cli.actions.discussion.version_output import fetch_changes
from node.cli.actions.signing import Signer
from node.cli.terminal.consent import ShownEffect, get_consent
from node.cli.terminal.formatting import print_notes
from node.client.motions import MotionPlan, fetch_assent_steps
from node.errors import Refused
from node.views.messages.json_data import get_reason
from protocol.ids import format_operation_id


def show_reasons(signer: Signer, plan: MotionPlan) -> None:
    """Add the reasons that a plan's motions would record to the command's summary, each with its mover's name."""
    consent = get_consent()
    if not consent.is_complete:
        return  # Each motion then gets a summary of its own.
    effects = [one for summary in consent.shown for one in summary.values() if isinstance(one, ShownEffect)]
    for motion in plan.motions:
        reason = get_reason(motion.effect)
        is_shown = any(one.rows == motion.effect_rows for one in effects)
        if reason and motion.motion in plan.steps.assent and not is_shown:
            signer.show_summary({"You also sign": f"{motion.mover.name}'s reason: “{' '.join(reason.split())}”"})


def confirm_riders(signer: Signer, plan: MotionPlan) -> None:
    """Ask about a plan that adopts a text. If its riders have changed by then, print them and raise `Refused`."""
    if not (signer.asks and plan.signs):
        return
    effect = plan.steps.effect or plan.motions[0].effect
    if effect["kind"] != "adopt":
        return
    if plan.effect is not None and not get_consent().is_complete:
        from protocol.council.operations.kinds import Move

        signer.confirm("motion.move", [Move(plan.effect)])
    signer.confirm()
    _ = signer.device_key  # A rider can also arrive while she types her passphrase.
    version = format_operation_id(bytes.fromhex(effect["version"]))
    if fetch_assent_steps(signer, version, version).riders != plan.steps.riders:
        print_notes(fetch_changes(signer.client, signer.council.council, [version]))
        raise Refused(
            "text-changed",
            "What is decided with this text has changed, so your agreement was not signed. If you still agree, type the command again.",
        )
