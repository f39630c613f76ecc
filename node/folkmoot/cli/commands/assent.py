"""`moot assent`: sign that you agree to a motion (a proposal that members decide by signing it)."""

import click

from folkmoot.cli.actions.discussion.proposals import check_not_reserved, find_latest_version, get_current, pick_version
from folkmoot.cli.actions.discussion.signed_texts import show_motion_text
from folkmoot.cli.actions.discussion.version_output import describe_author
from folkmoot.cli.actions.federation.answer_withdrawal import plan_answer_withdrawal
from folkmoot.cli.actions.federation.application_steps import show_application_steps
from folkmoot.cli.actions.federation.instructions import show_implied
from folkmoot.cli.actions.motions.charter_prices import fetch_effect_warnings
from folkmoot.cli.actions.motions.motions import confirm_and_sign, show_motion_status, sign_in_favour, withdraw_assents
from folkmoot.cli.actions.motions.sole_decisions import alone_option
from folkmoot.cli.actions.motions.text_assents import (
    ChosenVersion,
    choose_version,
    list_replaced_agreements,
    present_version,
    show_rivals,
    version_options,
)
from folkmoot.cli.actions.output import describe_carrying_over
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_motion
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.formatting import clean_text, print_notes, short_id
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, council_option, pick_operation, wait_options
from folkmoot.cli.terminal.typed_command import repeat_with_options
from folkmoot.client.motions import build_admission, fetch_assent_steps, pick_best_motion, plan_assent
from folkmoot.errors import Refused
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.motion_status import format_tally
from folkmoot.views.schemas import AgreeingAnswer, MotionAnswer, ProposalAnswer, VersionAnswer


@click.command("assent", short_help="Agree to a proposal, a motion or someone's request to join.")
@click.argument("what", metavar="ITEM")
@version_options
@click.option(
    "--withdraw",
    is_flag=True,
    help="Withdraw your agreement instead. You can do this until the decision has been made.",
)
@click.option(
    "--again",
    is_flag=True,
    help="For a rule change that another one has overtaken: agree to the same change to the present rules.",
)
@council_option
@wait_options("the motion is decided, or ends without a decision")
@alone_option
@signing_options
@json_option
@pass_command_context
def command(
    caller: CommandContext,
    what: str,
    version: str | None,
    yes: bool,
    withdraw: bool,
    again: bool,
    wait: bool,
    seconds: float | None,
) -> None:
    """Agree to a proposal, a motion or someone's request to join.

    The decision takes effect once enough members have agreed. If you agree while offline, a withdrawal on another
    device does not stop that agreement: it can decide the matter when it arrives. If the matter is still open then,
    `moot` asks which you mean.

    For a proposal, the command shows you its text, asks you, and signs that version. To agree to an alternative, add
    --version ID.

    In a script, or with --yes, --json or --passphrase-fd, the command does not ask. It signs the proposal's text,
    or your own version if that is the latest, and prints it on stderr. If another member has written a later version,
    or if the proposal has changed since you read it with `moot show`, you have to add --version. Otherwise the command
    signs nothing, and the exit code is 1. The same goes for a rota or a closing of the accounts that
    --attached does not name.

    Arguments:
        ITEM: The title of a proposal, or the first characters of an id that `moot show` or `moot admit` prints. To
            agree to the latest motion, enter the word `last`. With --withdraw, also the title of a federation's
            question that you have answered.

    JSON: the MotionAnswer.
    """
    if again and (withdraw or version is not None):
        raise click.UsageError("--again cannot be combined with --withdraw or --version.")
    if withdraw and version is None and (planned := plan_answer_withdrawal(caller, what)) is not None:
        return _withdraw(*planned, wait, seconds)
    signer = unlock_signer(caller, about=what)
    kinds: tuple[str, ...] = (
        PROPOSAL_KINDS if version is not None else ("motion.move", "council.request", *PROPOSAL_KINDS)
    )
    kinds = ("motion.move",) if again else kinds
    picked = pick_operation(signer.client, what, signer.council.council, kinds, prefer_open=True)
    params = {"wait": wait, "seconds": seconds}
    if picked.kind not in PROPOSAL_KINDS:
        if withdraw:
            return _withdraw(signer, [fetch_assent_steps(signer, picked.id)], wait, seconds)
        is_motion = picked.kind == "motion.move"
        motion = signer.client.get(f"{signer.path}/motions/{picked.id}", MotionAnswer) if is_motion else None
        if motion is not None and again:
            return show_motion_status(signer, _agree_again(signer, motion), params)
        if motion is not None and motion.carried_over is not None:
            raise Refused("motion-lapsed", describe_carrying_over(motion))
        plan = plan_assent(signer, picked.id, is_text=False)
        if motion is not None:
            plan = plan._replace(wish=motion.effect)
            show_motion_text(signer, motion)
            if is_at_terminal(caller):
                from folkmoot.cli.actions.decision_summary import build_shown_effect

                signer.show_summary({"Agree to": build_shown_effect(signer, motion, motion.effect)})
            print_notes(fetch_effect_warnings(signer, motion.effect))
            show_implied(signer, plan)
        else:
            signer.show_effects([build_admission(picked.id).data()])
        show_motion_status(signer, confirm_and_sign(signer, [plan])[0], params)
        if motion is not None:
            show_application_steps(signer, motion)
        return None
    path = f"{signer.path}/proposals/{picked.id}"
    proposal = signer.client.get(path, ProposalAnswer, newest=0)
    if withdraw:
        versions = _list_versions_to_withdraw(signer, proposal, picked.id, version)
        return _withdraw(signer, [fetch_assent_steps(signer, picked.id, one) for one in versions], wait, seconds)
    chosen = choose_version(signer, proposal, picked, what, version, yes)
    show_motion_status(signer, _agree_to_text(signer, proposal, chosen), params)
    if proposal.alternatives and signer.me.has_vote and not caller.as_json:
        after = signer.client.get(path, ProposalAnswer, newest=0)
        if after.adopted == proposal.adopted and not (after.standing is not None and after.standing.final):
            show_rivals(signer, after, chosen.version.version, "You can agree to these too:")
    return None


def _agree_again(signer: Signer, motion: MotionAnswer) -> str:
    """Support the merge of an overtaken rule change, and return the id of the motion for it."""
    from folkmoot_protocol.council.operations.kinds import CharterChange

    if (merged := motion.carried_over) is None:
        raise Refused(
            "motion-lapsed",
            f"This is not a rule change that can be carried over. To see where it stands: moot show {short_id(motion.motion)}",
        )
    print_notes(fetch_effect_warnings(signer, merged))
    return sign_in_favour(signer, CharterChange(merged["charter"], bytes.fromhex(merged["replaces"])), [], None)


def _agree_to_text(signer: Signer, proposal: ProposalAnswer, chosen: ChosenVersion) -> str:
    """Show a version, sign the member's agreement to it, and return the id of the motion.

    A member who was asked also agrees to its copies, and no longer to the proposer's earlier texts.
    """
    if proposal.adopted is None or proposal.adopted.version != chosen.version.version:
        check_not_reserved(proposal)
    # The plan is older than the answer to the question, so it cannot undo a decision that is made in between.
    plan = plan_assent(signer, chosen.version.version, is_text=True)
    me = signer.me.membership
    copies = [id for id in get_current(proposal).copies if chosen.asks and me not in proposal.get_version(id).agree]
    signs = plan.signs or bool(plan.steps.back or copies)
    present_version(signer, proposal, chosen, signs=signs)
    for earlier in list_replaced_agreements(proposal, chosen.version, me) if chosen.asks and signs else ():
        for assent in _list_open_assents(proposal, earlier, me):
            if assent not in plan.steps.back:
                signer.sign("motion.withdraw", assent=assent)
    ids = confirm_and_sign(signer, [plan])
    for copy in copies:
        other = plan_assent(signer, copy, is_text=True)
        if other.steps.riders not in ("", plan.steps.riders):
            continue  # The member has not seen these.
        if other.effect is None and not other.steps.back:  # Otherwise it would replace what was just signed or decided.
            ids += confirm_and_sign(signer, [other])
    return pick_best_motion(signer, ids)


def _list_open_assents(proposal: ProposalAnswer, version: VersionAnswer, me: str) -> list[str]:
    ids: list[str] = []
    for motion in proposal.motions:
        if motion.motion in version.motions and motion.state == "open" and not motion.final:
            ids += [assent.assent for assent in motion.assents if assent.counts and assent.member.membership == me]
    return ids


def _list_versions_to_withdraw(signer: Signer, proposal: ProposalAnswer, picked: str, version: str | None) -> list[str]:
    """Return the ids of the versions from which `--withdraw` takes the member's agreement.

    A title stands for the version to which the member agrees. Of several, a person means the latest, and a script
    the one that it would agree to.
    """
    if version is not None or picked != proposal.proposal:
        return [picked if version is None else pick_version(proposal, version).version]
    current = get_current(proposal)
    me = signer.me.membership
    latest = find_latest_version(proposal) if is_typed_by_person() else proposal.find_undisputed_version(me)
    agreed = [one for one in proposal.versions if me in one.agree and not one.erased]
    if agreed and {one.version for one in agreed} <= {current.version, *current.copies}:
        return [one.version for one in agreed]
    if not agreed or latest in agreed:
        return [(latest or proposal.get_text()).version]
    if len(agreed) > 1:
        commands = "\n".join(
            f"For {describe_author(one)}: {repeat_with_options('--version', short_id(one.version))}" for one in agreed
        )
        raise Refused("several-versions", f"You agree to several versions. Name one with --version ID.\n{commands}")
    return [agreed[0].version]


def _withdraw(signer: Signer, plans: list[AgreeingAnswer], wait: bool, seconds: float | None) -> None:
    if not any(plan.motions for plan in plans):
        raise Refused("no-motion", "No one has agreed to that yet, so there is nothing to withdraw.")
    motion = withdraw_assents(signer, plans)
    if wait:
        wait_for_motion(signer.client, signer.path, motion, seconds, or_recorded=True)
    answer = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    verb = "agrees" if answer.yes == 1 else "agree"
    tally = format_tally(answer, "of the", f" {name_those_asked(answer.federation)} needed still {verb}")
    state = f"{tally.capitalize()}." if answer.standing is None else clean_text(answer.standing.summary)
    signer.caller.print_answer(answer, f"You no longer agree to this: {clean_text(answer.words)}. {state}")
