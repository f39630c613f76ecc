"""Motions and assents, with which members decide.

A motion proposes an effect, which is a change such as a new member or a new rule. An assent is a member's signature
under a motion. The effect takes place in an epoch: the next state of the council that its tellers sign.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from msgspec.structs import replace

from folkmoot.cli.actions.members.consequences import (
    confirm_removal,
    describe_stray_teller,
    warn_before_proposing,
    warn_of_handover,
)
from folkmoot.cli.actions.motions.seen_terms import (
    check_named_change,
    check_new_text,
    confirm_code,
    confirm_riders,
    show_reasons,
)
from folkmoot.cli.actions.motions.sole_decisions import check_not_alone, explain_missing_say
from folkmoot.cli.actions.signing import Signer, is_node_stopped
from folkmoot.cli.actions.wait_for_effect import describe_motion_status, raise_if_lapsed, wait_for_motion
from folkmoot.cli.terminal.consent import get_consent
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.client.motions import MotionPlan, build_first_adoption, fetch_assent_steps, plan_motion, sign_plans
from folkmoot.client.terms import fetch_own_key
from folkmoot.errors import Refused
from folkmoot.views.messages.json_data import is_same_effect
from folkmoot.views.messages.json_data import to_json_value as plain
from folkmoot.views.messages.rule_versions import CHOICES_WARNING
from folkmoot.views.schemas import AgreeingAnswer, CouncilAnswer, MotionAnswer, NodeAnswer
from folkmoot.views.schemas.log import ProgressAnswer

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.kinds import Effect

_OFFLINE_WARNING = (
    "Warning: this computer is offline. Your agreement can decide this when it arrives, "
    "even if you withdraw or answer differently on another device before then."
)


def propose_adoption(signer: Signer, proposal: str, matter: str = "") -> str:
    """Move to adopt a proposal that the signer has just made, and return the motion's id."""
    plan = plan_motion(signer, build_first_adoption(proposal, matter), [proposal], dry_run=is_dry_run())
    check_new_text(signer, proposal, matter)
    own = None if is_dry_run() else fetch_own_key(signer, proposal)
    return confirm_and_sign(signer, [plan], own=own)[0]


def confirm_and_sign(
    signer: Signer, plans: Sequence[MotionPlan], reason: str | None = None, *, own: str | None = None
) -> list[str]:
    """Warn and ask about the consequences of these plans, sign them, and return the id of a motion for each.

    own: the key of the rota that the running command has attached itself.
    """
    plans = [_skip_given_assents(signer, plan) for plan in plans]
    for plan in plans:
        if plan.signs:
            check_named_change(signer, plan.get_change(), own)
        show_reasons(signer, plan)
        if plan.wish is not None:
            get_consent().wishes.update(dict.fromkeys(plan.steps.motions, plan.wish))
        for effect in plan.list_unsupported():
            check_not_alone(signer, effect)
        if plan.steps.effect is not None:
            warn_before_proposing(signer, plan.steps.effect)
        elif plan.signs and plan.motions[0].kind == "recall":
            warn_before_proposing(signer, plan.motions[0].effect)  # A vote on a further term may have begun since.
        elif plan.signs:
            warn_of_handover(signer, plan.motions[0].effect)
        print_notes(map(clean_text, plan.steps.key_warnings))
        if plan.steps.choices:
            print_notes([CHOICES_WARNING])
        if plan.signs:
            confirm_removal(signer, plan.get_change())
    if any(plan.signs for plan in plans) and _is_offline(signer):
        print_notes([_OFFLINE_WARNING])
    for plan in plans:
        confirm_code(signer, plan)
        confirm_riders(signer, plan)
    return sign_plans(signer, plans, reason)


def _is_offline(signer: Signer) -> bool:
    """Return whether what is signed now reaches neither a teller nor any other node."""
    if is_dry_run():
        return False
    if is_node_stopped():
        return True
    tellers = signer.client.get(signer.path, CouncilAnswer, digest="false").tellers
    return not any(one.is_reachable for one in tellers) and not signer.client.get("/v1/node", NodeAnswer).connected


def _skip_given_assents(signer: Signer, plan: MotionPlan) -> MotionPlan:
    """Let a signer without a say agree only once. The node goes on asking, since that agreement does not count."""
    given = {
        one.motion for one in plan.motions if explain_missing_say(signer, one.effect) and list_own_assents(signer, one)
    }
    return plan._replace(steps=replace(plan.steps, assent=[id for id in plan.steps.assent if id not in given]))


def identical_motions(signer: Signer, effect: Mapping[str, Any]) -> list[MotionAnswer]:
    """Return the open motions that propose exactly this change.

    effect: the change, in the form in which the API returns it.
    """
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    return [motion for motion in motions if motion.state == "open" and is_same_effect(motion.effect, effect)]


def list_own_assents(signer: Signer, answer: MotionAnswer) -> list[str]:
    """Return the ids of the signer's assents (signatures in favour) to a motion, without those that no longer count.

    Those of a signer without a say are listed until they end. Signing again would not help, and they count once the
    signer gets shares.
    """
    has_no_say = explain_missing_say(signer, answer.effect) is not None
    ids = []
    for assent in answer.assents:
        if assent.member.membership != signer.me.membership:
            continue
        is_current = not (assent.withdrawn or assent.ended)
        if assent.counts or (has_no_say and is_current):
            ids.append(assent.assent)
    return ids


def _fetch_remaining_steps(signer: Signer, motion: str) -> AgreeingAnswer:
    """Return the node's plan for a motion, or an empty one if no one can agree to it any more."""
    try:
        return fetch_assent_steps(signer, motion)
    except Refused as refused:
        if refused.rule not in ("motion-lapsed", "assembly-text"):
            raise
        return AgreeingAnswer([], [], None, [], [])


def _join_covered_motions(signer: Signer, motion: str, wish: Mapping[str, Any], riders: str) -> None:
    """Agree to the motions that the signer's yes to `motion` covers by now.

    wish, riders: the change that the signer named, and the digest of its riders at that time.
    """
    steps = _fetch_remaining_steps(signer, motion)
    if steps.riders != riders:
        return
    for id in steps.assent:
        other = signer.client.get(f"{signer.path}/motions/{id}", MotionAnswer)
        if other.kind == "mandate" and not is_same_effect(wish, other.effect):
            continue  # The term of `motion` may itself differ from the wish, and differences must not add up.
        if other.state == "open" and not list_own_assents(signer, other) and not _has_withdrawn(signer, motion):
            signer.sign("motion.assent", motion=id)


def _has_withdrawn(signer: Signer, motion: str) -> bool:
    """Return whether the signer has since withdrawn or answered otherwise, which a waiting command must not undo."""
    path = f"{signer.path}/operations/{motion}/progress"
    last = signer.client.get(path, ProgressAnswer, membership=signer.me.membership).answer
    if last is None:
        return False
    effects = (signer.client.get(f"{signer.path}/motions/{id}", MotionAnswer).effect for id in (motion, last.motion))
    return not (last.agrees and is_same_effect(*effects))


def wait_for_decision(
    signer: Signer, motion: str, seconds: float | None, on_change: Callable[[], None] = lambda: None
) -> MotionAnswer:
    """Wait until a motion takes effect or lapses, and return it, or an identical motion that took effect instead.

    An answer that can lead may never be decided, so it is returned once it is recorded.

    Another member may have proposed the same change before seeing this motion. While waiting, this function signs in
    favour of such duplicates as soon as they arrive.

    on_change: called before each search for duplicates.
    """
    end_dry_run()
    before = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    wish = get_consent().wishes.get(motion, before.effect)
    riders = _fetch_remaining_steps(signer, motion).riders if before.kind == "adopt" else ""

    def assent_to_twins() -> None:
        on_change()
        _join_covered_motions(signer, motion, wish, riders)

    answer = (
        before
        if before.state != "open"
        else wait_for_motion(
            signer.client,
            signer.path,
            motion,
            seconds,
            assent_to_twins,
            explain_missing_say(signer, before.effect),
            or_recorded=True,
        )
    )
    if answer.state in ("effective", "open") or answer.epoch is not None:
        return answer
    # A motion can lapse just before the identical one, to which the signer assented while waiting, takes effect.
    if replacements := [
        twin.motion for twin in identical_motions(signer, answer.effect) if list_own_assents(signer, twin)
    ]:
        get_consent().wishes[replacements[0]] = wish
        return wait_for_decision(signer, replacements[0], seconds, on_change)
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    effective = [
        motion
        for motion in motions
        if motion.state in ("effective", "waiting") and is_same_effect(motion.effect, answer.effect)
    ]
    return max(effective, key=lambda motion: motion.epoch or 0, default=answer)


def propose_or_assent(
    signer: Signer, effect: "Effect", needs: Iterable[str], params: Mapping[str, Any], next_step: str = ""
) -> None:
    """Propose a change (`effect`), or sign in favour if someone has proposed the same. Then print the motion's state.

    needs: the ids of operations on which the change depends.
    params: options of the command: reason, wait, seconds, as_json.
    next_step: a sentence about the next step, which is printed at the end.
    """
    show_motion_status(signer, sign_in_favour(signer, effect, needs, params["reason"]), params, next_step)


def sign_in_favour(signer: Signer, effect: "Effect", needs: Iterable[str], reason: str | None) -> str:
    """Do what `propose_or_assent` does, without waiting or printing. Return the id of the motion."""
    return confirm_and_sign(signer, [plan_motion(signer, effect, needs, dry_run=is_dry_run())], reason)[0]


def show_earlier_decision(signer: Signer, effect: "Effect", params: Mapping[str, Any], message: str) -> None:
    """Print the motion by which the council already decided this change (`effect`).

    Raise `Refused` with the message `message` if there was no such motion.

    params: the options of the command.
    """
    effect_json = {**plain(effect.data()), "replaces": None}
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    matching = [
        motion
        for motion in motions
        if motion.state == "effective" and is_same_effect({**motion.effect, "replaces": None}, effect_json)
    ]
    if not matching:
        raise Refused("decided-before", message)
    show_motion_status(signer, max(matching, key=lambda motion: motion.epoch or 0).motion, params)


def fetch_motion_status(signer: Signer, motion: str, params: Mapping[str, Any]) -> MotionAnswer:
    """Return the state of a motion that the signer has just signed. With `--wait`, first wait until it is decided.

    params: the options of the command.
    """
    if params["wait"]:
        answer = wait_for_decision(signer, motion, params["seconds"])
    else:
        answer = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    withdraw_duplicate_assents(signer, answer)
    return answer


def show_motion_status(signer: Signer, motion: str, params: Mapping[str, Any], next_step: str = "") -> None:
    """Print the state of a motion that the signer has just signed. With `--wait`, first wait until it is decided.

    params: the options of the command. An optional `wording` replaces the motion's `words` and `done` in the text.
    next_step: a sentence about the next step.
    """
    answer = fetch_motion_status(signer, motion, params)
    print_motion_status(signer, answer, params, next_step)
    if params["wait"]:
        raise_if_lapsed(signer.client, signer.path, answer)


def print_motion_status(signer: Signer, answer: MotionAnswer, params: Mapping[str, Any], next_step: str) -> None:
    """Print what `show_motion_status` does, without waiting or failing."""
    if signer.caller.as_json:
        print_json(answer)
    else:
        worded = replace(answer, **params.get("wording", {}))
        print_lines(describe_motion_status(worded, explain_missing_say(signer, answer.effect)))
        if next_step and answer.state != "lapsed" and answer.standing is None:
            condition = (
                use_page_terms("If the member councils agree")
                if answer.state == "waiting" or answer.needs_councils
                else "When it is decided"
            )
            print_lines(
                next_step if answer.state == "effective" else f"{condition}: {next_step[:1].lower()}{next_step[1:]}"
            )
        if answer.kind == "remove" and answer.state == "effective":
            print_lines(describe_stray_teller(signer))


def withdraw_duplicate_assents(signer: Signer, answer: MotionAnswer) -> None:
    """After the motion `answer` has taken effect, withdraw the signer's support for duplicates of it.

    Otherwise one late signature under a duplicate could return an office to a former holder.
    """
    if answer.state not in ("effective", "waiting"):
        return
    for motion in signer.client.get(f"{signer.path}/motions", list[MotionAnswer]):
        if motion.state == "lapsed" and motion.epoch is None and is_same_effect(motion.effect, answer.effect):
            for assent in list_own_assents(signer, motion):
                signer.sign("motion.withdraw", assent=assent)


def withdraw_from_motion(signer: Signer, motion: str) -> None:
    """Do what `withdraw_assents` does for one motion, but not for those that are alike."""
    plan = _fetch_remaining_steps(signer, motion)
    withdraw_assents(signer, [replace(plan, motions=[motion])])


def withdraw_assents(signer: Signer, plans: Sequence[AgreeingAnswer]) -> str:
    """Withdraw the signer's agreement to each motion of these plans that is still undecided.

    Return the id of the first such motion. Raise `Refused` if there is nothing to withdraw.
    """
    motions = {motion: plan for plan in plans for motion in plan.motions}
    answers = [signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer) for motion in motions]
    undecided = [answer for answer in answers if answer.epoch is None and not answer.final]
    if not undecided:
        raise Refused("motion-settled", "That has been decided, so you can no longer withdraw your agreement.")
    own_assents = [(answer.motion, assent) for answer in undecided for assent in list_own_assents(signer, answer)]
    own_assents += [(plan.motions[0], assent) for plan in plans for assent in plan.crossed]
    if not own_assents:
        raise Refused("no-assent", "You have not agreed to that, or you have already withdrawn your agreement.")
    for motion, assent in own_assents:
        signer.sign("motion.withdraw", assent=assent, needs=motions.get(motion, plans[0]).after)
    return own_assents[0][0]
