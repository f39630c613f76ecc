"""Support a change: the client builds it, and the node says which signatures are missing."""

import logging
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

import msgspec

from folkmoot.client.arguments import read_id
from folkmoot.client.signer import AttachmentList, MemberSigner
from folkmoot.client.terms import check_terms, fetch_effect_terms
from folkmoot.errors import Refused
from folkmoot.views.schemas import (
    AgreeingAnswer,
    CharterAnswer,
    MemberAnswer,
    MotionAnswer,
    OperationAnswer,
    ProposalAnswer,
)
from folkmoot.views.schemas.mandates import MotionAsked
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Effect

_PAIR_REFUSALS = {
    "remove": "In a council of two, neither member can remove the other. To leave it yourself: moot leave",
    "rekey": "In a council of two, a lost key cannot be replaced, because no one else could confirm who owns the new one. To restore the old one from its 24 recovery words: moot key import NAME. Without them, found the council again: moot council found --from COUNCIL",
    "suspend": "With only two members, neither can suspend the other.",
    "believe": "With only two members, neither can decide alone to accept the other's new counting computers.",
}
"""The refusals for decisions that two members can never make, because one of them is concerned and does not count."""


class MotionPlan(NamedTuple):
    """What a member has to sign in order to support one change.

    steps: the node's answer.
    effect: the change for a new motion, or None if none is needed.
    motions: the existing motions for the change.
    wish: the change that the member named, as plain data. The motions may be only alike.
    implied: the plan for the answer that goes with a yes to the delegates' proposed answer, or for the same
        answer for a second seat, unless it has been given.
    """

    steps: AgreeingAnswer
    effect: "Effect | None"
    motions: list[MotionAnswer]
    wish: Mapping[str, Any] | None = None
    implied: "MotionPlan | None" = None

    @property
    def signs(self) -> bool:
        """Whether the member's support is still missing."""
        return self.effect is not None or bool(self.steps.assent)

    @property
    def has_second_seat(self) -> bool:
        """Whether `implied` is the same answer to the same vote, for another seat of the council."""
        if self.wish is None or self.implied is None or self.implied.wish is None:
            return False
        return bool(self.implied.wish["ballot"] == self.wish["ballot"])

    def get_change(self) -> dict[str, Any]:
        """Return the change that is supported, as plain data. Call this only if the plan `signs`."""
        return self.steps.effect or self.motions[0].effect

    def list_unsupported(self) -> list[dict[str, Any]]:
        """Return the changes, as plain data, to which the member would be the first to agree."""
        if self.steps.effect is not None:
            return [self.steps.effect]
        return [one.effect for one in self.motions if one.motion in self.steps.assent and not one.yes]


def plan_motion(
    signer: MemberSigner, effect: "Effect", needs: Iterable[str] = (), *, dry_run: bool = False
) -> MotionPlan:
    """Ask the node how to support `effect`. Raise `Refused` if that would be in vain.

    needs: the ids of operations on which the change depends.
    """
    from folkmoot.views.messages.json_data import effect_data
    from folkmoot_protocol.codec import encode

    asked = MotionAsked(signer.me.membership, encode(effect.data()), dry_run)
    steps = signer.client.post(f"{signer.path}/motions/draft", asked, AgreeingAnswer)
    steps = msgspec.structs.replace(steps, needs=list(dict.fromkeys([*steps.needs, *needs])))
    motions = _fetch_motions(signer, steps.motions)
    implied = plan_implied_answer(signer, steps.implied, dry_run=dry_run) if steps.effect or steps.motions else None
    return MotionPlan(steps, None if steps.effect is None else effect, motions, effect_data(effect.data()), implied)


def plan_implied_answer(signer: MemberSigner, implied: bytes | None, *, dry_run: bool = False) -> MotionPlan | None:
    """Plan the answer that the node names in `implied`, in CBOR. None if there is none, or the member has given it."""
    from folkmoot_protocol.codec import decode
    from folkmoot_protocol.council.operations.seats import Instruct

    if implied is None:
        return None
    effect = msgspec.convert(decode(implied, len(implied)), Instruct, builtin_types=(bytes,))
    plan = plan_motion(signer, effect, dry_run=dry_run)
    return plan if plan.signs or (plan.steps.back and plan.motions) else None


def fetch_assent_steps(
    signer: MemberSigner, id: str, version: str | None = None, *, check: bool = False, **read: str | None
) -> AgreeingAnswer:
    """Return the answer of `GET .../agreeing/{id}` for the signer. read: its `holds` and `matter`."""
    path = f"{signer.path}/agreeing/{read_id(id)}"
    query = {"membership": signer.me.membership, "version": version, "check": "true" if check else None}
    return signer.client.get(path, AgreeingAnswer, **query, **read)


def plan_assent(
    signer: MemberSigner, id: str, *, is_text: bool | None = None, holds: str | None = None, matter: str | None = None
) -> MotionPlan:
    """Ask the node how to agree to a motion, a request to join or an exact version. Raise `Refused` if that is in vain.

    is_text: whether `id` is that of a version; None to look it up.
    holds, matter: as in the `Question` that the member has read; None to accept whatever they are now.
    """
    from folkmoot_protocol.council.operations.kinds import Adopt

    target = parse_operation_id(read_id(id))
    if is_text is None:
        is_text = signer.client.get(f"{signer.path}/operations/{id}", OperationAnswer).kind.startswith("proposal.")
    steps = fetch_assent_steps(signer, id, id if is_text else None, check=True, holds=holds, matter=matter)
    if (new := steps.effect) is None:
        motions = _fetch_motions(signer, steps.motions)
        return MotionPlan(steps, None, motions, implied=plan_implied_answer(signer, steps.implied))
    if not is_text:
        return MotionPlan(steps, build_admission(id), [])
    replaces = None if new.get("replaces") is None else bytes.fromhex(new["replaces"])
    return MotionPlan(steps, Adopt(bytes.fromhex(new["proposal"]), target, replaces, new.get("matter", "")), [])


def build_admission(request: str) -> "Admit":
    """Return the change that grants the request to join with this id."""
    from folkmoot_protocol.council.operations.kinds import Admit

    return Admit(parse_operation_id(request))


def build_first_adoption(proposal: str, matter: str = "") -> "Adopt":
    """Return the change that adopts a proposal which was just made."""
    from folkmoot_protocol.council.operations.kinds import Adopt

    return Adopt(parse_operation_id(proposal), parse_operation_id(proposal), matter=matter)


def build_adoption(proposal: ProposalAnswer, version: str, matter: str | None = None) -> "Adopt":
    """Return the change (effect) that adopts a version of a text in place of the current one.

    matter: the subject on which member councils let this council decide, if the text is about one. None keeps the
        subject with which the text was proposed or adopted.
    """
    from folkmoot_protocol.council.operations.kinds import Adopt

    adopted = proposal.adopted
    replaces = None if adopted is None else parse_operation_id(adopted.version)
    # Another matter, or none, would bind other councils.
    old_matter = proposal.get_version(version).matter or (adopted.matter if adopted is not None else None)
    new_matter = (old_matter or "") if matter is None else matter
    return Adopt(parse_operation_id(proposal.proposal), parse_operation_id(version), replaces, new_matter)


def _fetch_motions(signer: MemberSigner, ids: Iterable[str]) -> list[MotionAnswer]:
    return [signer.client.get(f"{signer.path}/motions/{id}", MotionAnswer) for id in ids]


def check_unattended(
    signer: MemberSigner, plans: Sequence[MotionPlan], reason: str | None, attached: str | None = None
) -> None:
    """Raise `Refused` for an invalid reason, and where a command would warn or ask, since a program cannot be asked.

    Warnings about teller keys are only logged, so that a computer which is off can still be appointed.

    attached: the key of the rotas and closings that the program has named.
    """
    if not isinstance(reason, str | None):
        raise Refused("field", f"`reason` has to be a text, not {reason!r}.")
    AttachmentList.empty().add_optional(reason)
    for plan in (plan for plan in plans if plan.signs):
        roll = signer.client.get(f"{signer.path}/roll", list[MemberAnswer])  # Shares change while a program runs.
        if any(one.membership == signer.me.membership and not (one.has_vote or one.sits) for one in roll):
            raise Refused("no-say", "This member has no shares, so the agreement would not count.")
        if any(get_concerned_membership(one.effect) == signer.me.membership for one in plan.motions):
            raise Refused("no-say", "This motion is about the member who signs, so the agreement would not count.")
        check_terms(fetch_effect_terms(signer, plan.get_change()), attached)
        for effect in plan.list_unsupported():
            refuse_sole_decision(signer, effect)
        for warning in plan.steps.key_warnings:
            logging.getLogger("folkmoot.program").warning("%s", warning)


def support(
    signer: MemberSigner, plans: Sequence[MotionPlan], reason: str | None, attached: str | None = None
) -> list[str]:
    """Check and sign plans for a program, and return the motions' ids. A reason alone is not published."""
    check_unattended(signer, plans, reason, attached)
    return sign_plans(signer, plans, reason if any(plan.signs for plan in plans) else None)


def sign_plans(signer: MemberSigner, plans: Sequence[MotionPlan], reason: str | None = None) -> list[str]:
    """Sign what the plans list. Return for each the id of the motion that is decided, or else has the most support.

    New motions are submitted together. Otherwise all but the first would need the agreement of the members whom the
    first one admitted. Raise `Refused` if a ballot has decided the same.

    reason: goes into a single new motion, and otherwise into a comment on each motion.
    """
    from folkmoot_protocol.council.operations.kinds import Move

    # These come first, so that a member who is interrupted is asked again.
    for implied in (plan.implied for plan in plans if plan.implied is not None):
        sign_plans(signer, [implied])
    for plan in plans:
        for assent in plan.steps.back:
            signer.sign("motion.withdraw", assent=assent, needs=plan.steps.after)
    moves = [(Move(plan.effect), plan.steps.needs + plan.steps.after) for plan in plans if plan.effect is not None]
    if len(moves) > 1:
        moved = signer.sign_bodies("motion.move", moves)
        for motion in moved if reason and reason.strip() else ():
            signer.sign("comment.write", on=motion, text=reason)
    else:
        moved = [signer.sign("motion.move", effect=move.effect, reason=reason, needs=needs) for move, needs in moves]
    for choice in (choice for plan in plans for choice in plan.steps.choices):
        signer.sign("council.uninvite", invitation=choice)
    return [_sign_assents(signer, plan, reason) if plan.effect is None else moved.pop(0) for plan in plans]


def _sign_assents(signer: MemberSigner, plan: MotionPlan, reason: str | None) -> str:
    if not plan.motions:
        raise Refused("decided-before", "The council has already decided this in a vote.")
    for motion in plan.steps.assent:
        signer.sign("motion.assent", motion=motion, needs=plan.steps.after)
    if reason and reason.strip():
        from folkmoot.views.messages.motions.movers import list_reasons

        if all(text != reason for _, text in list_reasons(plan.motions)):
            signer.sign("comment.write", on=plan.motions[0].motion, text=reason)
    return pick_best_motion(signer, plan.steps.motions)


def pick_best_motion(signer: MemberSigner, ids: Sequence[str]) -> str:
    """Return the id of the one among equal motions that was decided last, or else has the most support."""
    if len(ids) == 1:
        return ids[0]
    motions = _fetch_motions(signer, ids)
    return max(
        motions, key=lambda one: (one.state in ("effective", "waiting"), one.state == "open", one.epoch or 0, one.yes)
    ).motion


def refuse_sole_decision(signer: MemberSigner, effect: Mapping[str, Any]) -> None:
    """Raise `Refused` if the signer alone would decide a change while the council has other members.

    Under newer versions of the rules, one signature never decides. There, this only refuses
    what a council of two can never decide, such as the removal of the other member.

    effect: the change as plain data. No one else has agreed to it yet.
    """
    from folkmoot.views.messages.rule_versions import join_english_names
    from folkmoot_protocol.council.charter import Threshold
    from folkmoot_protocol.council.epoch.motions import FLOORED_MATTERS, MATTERS_BY_EFFECT
    from folkmoot_protocol.council.rules import get_rules

    matters = {
        str(effect_type.__struct_config__.tag): matter
        for effect_type, matter in MATTERS_BY_EFFECT.items()
        if issubclass(effect_type, msgspec.Struct)
    }
    matter = matters[effect["kind"]]
    # Reclaiming a matter from a parent council needs no more protection than adopting a text.
    if matter not in FLOORED_MATTERS or effect.get("handed") is False:
        return
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer).charter
    threshold = msgspec.convert(charter["thresholds"][matter], Threshold)
    roll = signer.client.get(f"{signer.path}/roll", list[MemberAnswer])
    others = [member for member in roll if member.membership != signer.me.membership and not member.suspended]
    concerned = get_concerned_membership(effect)
    if get_rules(charter["rules"]).minimum_of_all_members:
        if len(others) == 1 and others[0].membership == concerned:
            raise Refused("pair", _PAIR_REFUSALS[effect["kind"]])
        return
    eligible = [member for member in others if not member.absent and member.membership != concerned]
    member_count = len(others) + 1
    if threshold.needed(len(eligible) + 1) > 1 or min(threshold.needed(member_count), member_count // 2 + 1) <= 1:
        return
    away = [member.name for member in others if member.absent]
    if away:
        reason = f"{join_english_names(away)} {'is' if len(away) == 1 else 'are'} away"
    else:
        reason = f"{join_english_names([member.name for member in others])} has no say in it"
    raise Refused(
        "alone",
        f"You would decide this alone, because {reason}. Ask them first: members who are away can agree from where they are.",
    )


def get_concerned_membership(effect: Mapping[str, Any]) -> str | None:
    """Return the id of the membership that a decision concerns, or None.

    That member's assent (a signature under a proposal) counts neither for nor against the decision.

    effect: what would be decided, as plain data.
    """
    id = effect.get("membership" if effect["kind"] in ("remove", "rekey") else "seat")
    return None if id is None else format_operation_id(bytes.fromhex(id))
