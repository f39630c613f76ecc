"""Let a person at a terminal read the reasons, riders and check codes that her yes signs besides what she named.

A script has no reader, so it has to name the riders with `--attached`.
"""

import shlex
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, NoReturn

from folkmoot.cli.actions.discussion.version_output import fetch_changes
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.consent import ShownEffect, get_consent, is_typed_by_person
from folkmoot.cli.terminal.dry_run import is_dry_run, is_planned
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.typed_command import repeat_with_option
from folkmoot.client.motions import MotionPlan, fetch_assent_steps
from folkmoot.client.terms import check_terms, fetch_effect_terms, fetch_own_key, fetch_terms
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.json_data import get_reason
from folkmoot.views.schemas.terms import TermsAnswer
from folkmoot_protocol.ids import format_operation_id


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
    effect = plan.get_change()
    if effect["kind"] != "seat":
        return
    from folkmoot.cli.actions.decision_summary import fetch_effect_words

    signer.confirm()
    _ = signer.device_key  # The code can also change while she types her passphrase.
    shown = [row for one in _list_shown_effects() for row in one.rows if row.sort == "code"]
    for row in fetch_effect_words(signer, {**effect, "application": bytes.fromhex(effect["application"])}).rows:
        if row not in shown and any(one.label == row.label for one in shown):
            raise Refused(
                "seat-code-changed",
                f"The check code has changed to {row.after}, so your agreement was not signed. Ask that commune for its code. If it is the same, type the command again.",
            )


def check_named(signer: Signer, fetch: Callable[[], TermsAnswer | None], own: str | None = None) -> None:
    """Raise as `check_terms` does, unless a person reads what a yes covers and has not used `--attached`.

    fetch: asks the node what the yes covers.
    own: the key of what the running command has attached itself.
    """
    if signer.caller.attached is not None or not is_typed_by_person():
        check_terms(
            fetch(), own or signer.caller.attached, lambda key: f"type: {repeat_with_option('--attached', key)}"
        )


def check_named_change(signer: Signer, effect: Mapping[str, Any], own: str | None = None) -> None:
    """Do what `check_named` does for the support of a change, which is given as plain data."""
    if effect["kind"] == "adopt" and is_planned(format_operation_id(bytes.fromhex(effect["version"]))):
        return
    check_named(signer, partial(fetch_effect_terms, signer, effect), own)


def confirm_riders(signer: Signer, plan: MotionPlan) -> None:
    """Ask about a plan that adopts a text. If its riders have changed by then, print them and raise `Refused`."""
    if is_dry_run() or not plan.signs:
        return
    effect = plan.get_change()
    if effect["kind"] != "adopt":
        return
    if plan.effect is not None and not get_consent().is_complete:
        from folkmoot_protocol.council.operations.kinds import Move

        signer.confirm("motion.move", [Move(plan.effect)])
    signer.confirm()
    _ = signer.device_key  # A rider can also arrive while she types her passphrase.
    version = format_operation_id(bytes.fromhex(effect["version"]))
    if fetch_assent_steps(signer, version, version).riders != plan.steps.riders:
        _refuse_riders(signer, version, "type the command again.")


def check_new_text(signer: Signer, version: str, matter: str) -> None:
    """Raise `Refused` if someone else has attached a rider to a text that the command has just made."""
    if is_planned(version):
        return
    if not is_typed_by_person():
        terms = fetch_terms(signer, version)
        check_terms(terms, fetch_own_key(signer, version), partial(_advise_adoption, signer, version, matter))
    elif signer.asks and fetch_assent_steps(signer, version, version).riders_to_read:
        vote = f"type: moot vote {version} yes -c {signer.council.council}"
        # Only a motion records the matter, so `moot vote` would move the text for all communes.
        _refuse_riders(signer, version, "type the command again." if matter else vote)


def _advise_adoption(signer: Signer, version: str, matter: str, key: str) -> str:
    """Name the command that agrees to a new text. Repeating the running one would propose it a second time."""
    words = ["moot", "--as", signer.name, "motion", "adopt", version, "--version", version, "--attached", key]
    words += ["--matter", matter] if matter else []
    if signer.caller.passphrase_fd is not None:
        words += ["--passphrase-fd", str(signer.caller.passphrase_fd)]
    return f"type: {shlex.join(words)} -c {signer.council.council}"


def _refuse_riders(signer: Signer, version: str, advice: str) -> NoReturn:
    print_notes(fetch_changes(signer.client, signer.council.council, [version]))
    raise Refused(
        "text-changed",
        f"What is decided with this text has changed, so your agreement was not signed. If you still agree, {advice}",
    )


def _list_shown_effects() -> list[ShownEffect]:
    return [one for summary in get_consent().shown for one in summary.values() if isinstance(one, ShownEffect)]
