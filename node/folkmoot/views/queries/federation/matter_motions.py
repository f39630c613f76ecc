"""Motions that hand a subject (matter) up to a parent council, or take it back."""

from typing import Final

import msgspec

from folkmoot.errors import Refused
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.federation.matters import group_seats_by_matter, group_texts_by_matter
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.federation.matters import MAX_MATTERS
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.ids import format_operation_id

MAX_MATTER_LENGTH: Final = 80
"""The longest name of a subject that the protocol accepts, in characters."""


class MatterDraft(msgspec.Struct, frozen=True):
    """The draft of a motion to let a parent council decide on a subject, such as transport, or to take it back.

    matter: the subject's name, in the spelling that is already in use.
    motion: the id of an open motion for the same change, to which the member agrees instead of starting one.
    """

    matter: str
    motion: str | None


def list_matter_motions(council: Council, parent: bytes) -> list[Motion]:
    """List the open motions to let a parent council decide on a subject (matter), or to take a subject back.

    The one with the most support comes first, and those without support are left out. Of several motions for the same
    change, only the first is listed.
    """
    motions = [
        motion
        for motion in group_twins(council).pending
        if isinstance(motion.effect, HandUp)
        and motion.effect.parent == parent
        and council.count(motion).yes
        and find_superseded_reason(council, motion) is None
    ]
    by_change: dict[tuple[str, bool], Motion] = {}
    for motion in sorted(motions, key=lambda motion: (-len(council.count(motion).yes), motion.time, motion.id)):
        effect = motion.get_effect(HandUp)
        by_change.setdefault((effect.matter, effect.handed), motion)
    return list(by_change.values())


def draft_matter_motion(
    council: Council, parent: bytes, above: Council | None, typed: str, *, handed: bool
) -> MatterDraft:
    """Plan a member's request to hand a subject up to a parent council, or to take it back if `handed` is false.

    Councils mean the same subject only if they spell it alike, so a spelling that is in use replaces the typed one.
    Raises `Refused` if the name is invalid, or the request could change nothing.

    above: the parent council, None if its log is not on this node.
    """
    if parent not in council.head.parents:
        raise Refused("matter-parent", "Your council does not belong to that federation.")
    handed_up = sorted(matter for target, matter in council.head.matters if target == parent)
    motions = [motion for motion in list_matter_motions(council, parent) if motion.get_effect(HandUp).handed == handed]
    others = [] if above is None else [*group_seats_by_matter(above), *group_texts_by_matter(above)]
    known = [*handed_up, *others, *(motion.get_effect(HandUp).matter for motion in motions)]
    name = normalized_name(typed)
    matter = (
        typed
        if typed in handed_up
        else next((other for other in known if normalized_name(other) == name), collapse_spaces(typed))
    )
    if matter not in handed_up and not (name and len(matter) <= MAX_MATTER_LENGTH):
        raise Refused("matter", f"The name of the matter has to have 1 to {MAX_MATTER_LENGTH} characters.")
    if handed and matter in handed_up:
        raise Refused("matter-up", f"Your council has already handed up {matter!r}.")
    if not handed and matter not in handed_up:
        raise Refused("matter-kept", f"Your council has not handed up {matter!r}.")
    if handed and len(handed_up) >= MAX_MATTERS:
        raise Refused("matter-many", f"A council can hand up at most {MAX_MATTERS} matters.")
    existing = next((motion for motion in motions if motion.get_effect(HandUp).matter == matter), None)
    return MatterDraft(matter, None if existing is None else format_operation_id(existing.id))
