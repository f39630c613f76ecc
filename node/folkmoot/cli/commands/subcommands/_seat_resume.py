"""`moot seat resume`: repair a seat after its council has lost decisions."""

import re

import click
import msgspec

from folkmoot.cli.actions.motions.motions import sign_in_favour, wait_for_decision
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.actions.wait_for_effect import raise_if_lapsed
from folkmoot.cli.terminal.common_options import moves_in_council
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_notes, short_id
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import council_argument
from folkmoot.errors import Refused
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.schemas.seats import RepairAnswer
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import Effect
from folkmoot_protocol.council.operations.seats import Resume
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.log.operation import MAX_PARTS


@click.command("resume", short_help="Make your decisions count in a federation again.")
@click.option(
    "--after",
    metavar="DIGEST",
    help="If your seat has ended: the text that `moot seat bring` printed in the federation.",
)
@moves_in_council
def resume(caller: CommandContext, /, after: str | None, wait: bool, seconds: float | None) -> None:
    """Make your decisions count in a federation again, after some of them were lost.

    If your council has restored a backup, a federation may have decisions that your council no longer has. It then
    ignores your new ones.

    This command lists what was lost. You agree to repeat the lost recalls, choices of delegates, subjects taken back
    and instructions for open votes, and then to go on without the rest. As many members have to agree as for a text.

    If your seat has ended, apply again with `moot seat apply`. The delegates there are told if you need `--after`.

    JSON: the RepairAnswer.
    """
    if after is not None and not re.fullmatch("[0-9a-f]{64}", after):
        raise click.BadParameter("Copy all 64 characters that the federation was shown.", param_hint="--after")
    signer = unlock_signer(caller)
    repair = _fetch_repair(signer)
    if repair.obstacle is not None:
        advice = (
            f" To propose them: moot motion charter --rules {NEWEST_RULES} -c {council_argument(signer.client, repair.needs_rules)}"
            if repair.needs_rules
            else ""
        )
        raise Refused("seat-split", " ".join([*repair.splits, repair.obstacle]) + advice)
    if after is not None:
        signer.show_effects([Resume(bytes.fromhex(after)).data()])
    if any(step.to_sign for step in repair.steps) and not caller.as_json:
        lines = [*repair.splits, *(f"Lost: {line}." for line in repair.lost)]
        if repair.lost:
            lines.append(
                "Only your counting computers vouch for this list. If you never decided one of these, decide that question first. It is then not repeated."
            )
        if not signer.asks:
            lines += [f"You agree to this: {step.words}." for step in repair.steps if step.to_sign]
        print_notes(lines)
        signer.show_effects(decode(bytes.fromhex(step.effect), MAX_PARTS) for step in repair.steps if step.to_sign)
        get_consent().set_question("Do you agree?")
    motion = None
    for step in repair.steps:
        if step.to_sign and step.motion is None:
            effect = msgspec.convert(decode(bytes.fromhex(step.effect), MAX_PARTS), Effect, builtin_types=(bytes,))
            motion = signer.sign("motion.move", effect=effect)
        elif step.to_sign:
            signer.sign("motion.assent", motion=step.motion)
        motion = step.motion or motion
    if after is not None:
        named = Resume(bytes.fromhex(after))
        if all(step.effect != encode(named.data()).hex() for step in repair.steps):
            motion = sign_in_favour(signer, named, [], None)
    end_dry_run()
    awaited = [wait_for_decision(signer, motion, seconds)] if wait and motion is not None else []
    rest = _fetch_repair(signer)
    who = name_those_asked(signer.council.federation)
    counts = [
        f"{step.agree} of the {step.needed} {who} needed agree: {clean_text(step.words)}."
        for step in rest.steps
        if step.needed
    ]
    if rest.steps:
        counts.append(f"The others agree with: moot seat resume -c {short_id(signer.council.council)}")
    elif rest.obstacle is not None:
        counts.append(clean_text(rest.obstacle))
    elif after is None and (repair.steps or repair.splits):
        counts.append(
            use_page_terms("The repair is decided. To see whether the common council has followed: moot doctor")
        )
    if after is not None:
        counts.append(
            f"Once enough {who} have agreed, apply again: moot seat apply FILE -c {council_argument(signer.client, signer.council.council)}"
        )
    caller.print_answer(rest, "\n".join(counts) or "As far as this computer knows, there is nothing to repair.")
    raise_if_lapsed(signer.client, signer.path, *awaited)


def _fetch_repair(signer: Signer) -> RepairAnswer:
    return signer.client.get(f"{signer.path}/seats/repair", RepairAnswer, membership=signer.me.membership)
