"""Let a person at a terminal read the reasons, riders and check codes that her yes signs besides what she named."""

from typing import NoReturn

from node.cli.actions.discussion.version_output import fetch_changes
from node.cli.actions.signing import Signer
from node.cli.terminal.consent import ShownEffect, get_consent
from node.cli.terminal.formatting import print_notes
from node.client.motions import MotionPlan, fetch_assent_steps
from node.errors import Refused
from node.support.white_space import collapse_spaces
from node.views.messages.json_data import get_reason
from protocol.ids import format_operation_id


def show_reasons(signer: Signer, plan: MotionPlan) -> None:
    """Add the reasons that a plan's motions would record to the command's summary, each with its mover's name."""
    if not get_consent().is_complete:
        return  # Each motion then gets a summary of its own.
    effects = _list_shown_effects()
    for motion in plan.motions:
        reason = get_reason(motion.effect)
        is_shown = any(one.rows == motion.effect_rows for one in effects)
        if reason and motion.motion in plan.steps.assent and not is_shown:
            signer.show_summary({"You also sign": f"{motion.mover.name}'s reason: “{collapse_spaces(reason)}”"})


def confirm_code(signer: Signer, plan: MotionPlan) -> None:
    """Ask about a plan that gives a seat. Raise `Refused` if the check code that was shown has changed by then."""
    if not (signer.asks and plan.signs):
        return
    effect = plan.steps.effect or plan.motions[0].effect
    if effect["kind"] != "seat":
        return
    from node.cli.actions.decision_summary import fetch_effect_words

    signer.confirm()
    _ = signer.device_key  # The code can also change while she types her passphrase.
    shown = [row for one in _list_shown_effects() for row in one.rows if row.sort == "code"]
    for row in fetch_effect_words(signer, {**effect, "application": bytes.fromhex(effect["application"])}).rows:
        if row not in shown and any(one.label == row.label for one in shown):
            raise Refused(
                "seat-code-changed",
                f"The check code has changed to {row.after}, so your agreement was not signed. Ask that commune for its code. If it is the same, type the command again.",
            )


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
        _refuse_riders(signer, version, "type the command again.")


def check_new_text(signer: Signer, version: str, matter: str) -> None:
    """At a terminal, raise `Refused` if someone else has attached a rider to a text that the command has just made."""
    if signer.asks and fetch_assent_steps(signer, version, version).riders_to_read:
        vote = f"type: moot vote {version} yes -c {signer.council.council}"
        # Only a motion records the matter, so `moot vote` would move the text for all communes.
        _refuse_riders(signer, version, "type the command again." if matter else vote)


def _refuse_riders(signer: Signer, version: str, advice: str) -> NoReturn:
    print_notes(fetch_changes(signer.client, signer.council.council, [version]))
    raise Refused(
        "text-changed",
        f"What is decided with this text has changed, so your agreement was not signed. If you still agree, {advice}",
    )


def _list_shown_effects() -> list[ShownEffect]:
    return [one for summary in get_consent().shown for one in summary.values() if isinstance(one, ShownEffect)]
