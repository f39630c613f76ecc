"""Pending items (inbox entries) that ask members to agree to motions about members and rules.

Motions that adopt texts or admit new members are handled in other modules.
"""

from collections.abc import Iterator
from typing import Final
from urllib.parse import quote

from node.api.messages.motions import describe_motion
from node.api.messages.objections import list_objections
from node.api.messages.phrases import format_task
from node.api.queries.already_voted import PriorVotes
from node.api.queries.obsolete_motions import find_superseded_reason
from node.api.queries.parent_membership import find_prior_join_motion, get_shared_page
from node.i18n.languages import gettext_noop
from node.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
    Responsibility,
)
from protocol.council.accounting.permissions import is_treasurer_office
from protocol.council.epoch.effect_subjects import encode_normalized_effect
from protocol.council.epoch.motions import MotionCount
from protocol.council.epoch.record import Motion
from protocol.council.operations.kinds import Admit, Adopt, Rekey, Remove
from protocol.council.operations.seats import Believe, Instruct, SeatChild, Suspend
from protocol.ids import format_operation_id


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    motions = [
        one for one in council.pending().motions.values() if not isinstance(one.effect, Admit | Adopt | Instruct)
    ]
    answered = PriorVotes(council, min((one.time for one in motions), default=snapshot.now))
    counts = {
        one.id: council.count(one) for one in motions if find_superseded_reason(council, one, snapshot.now) is None
    }
    # Members who agree assent to all motions with the same effect, and the one that needs the fewest is decided first.
    nearest = dict[bytes, MotionCount]()
    for motion in motions:
        if motion.id in counts:
            same = encode_normalized_effect(motion.effect)
            nearest[same] = min(nearest.get(same, counts[motion.id]), counts[motion.id], key=_get_remaining_assents)
    for motion in motions:
        if motion.id in counts:
            whom = _list_possible_supporters(snapshot, motion, counts[motion.id])
            found = _build_item(snapshot, motion, counts[motion.id], whom, answered)
            best = nearest[encode_normalized_effect(motion.effect)]
            found = found._replace(agree=len(best.yes), needed=best.needed, idle=best.idle)
            yield found if whom else found._replace(requests=(), is_optional=True)


def _get_remaining_assents(count: MotionCount) -> tuple[int, int]:
    """Return a sort key that puts the motions closest to passing first.

    It compares how many more members have to agree and then, in descending order, how many have agreed.
    """
    return 1 if count.idle else count.needed - len(count.yes), -len(count.yes)


def _list_possible_supporters(snapshot: CouncilSnapshot, motion: Motion, count: MotionCount) -> MemberSet:
    """Return the members who are asked to support a motion: normally all of them.

    If no signature under the motion counts any more, return only the members whose signature was cancelled by a later
    decision or vote. All members are still asked if the motion admits a council, or a supporter just lost their phone.
    """
    # the council that asked for a seat is still waiting, even if no one supports it now
    if count.yes or isinstance(motion.effect, SeatChild):
        return snapshot.members
    others = snapshot.members - {_find_subject_member(motion)}
    if any(member in others and one not in motion.withdrawn for one, (member, _) in motion.assents.items()):
        return snapshot.members  # a supporter lost the phone that signed the consent, and did not withdraw it
    ended = {member for one, (member, _) in motion.assents.items() if snapshot.council.ended(motion, one) is not None}
    return frozenset(ended) & snapshot.members


def _build_item(
    snapshot: CouncilSnapshot, motion: Motion, count: MotionCount, whom: MemberSet, answered: PriorVotes
) -> PendingItem:
    council, concerned = snapshot.council, _find_subject_member(motion)
    said = answered.voters_since(motion.id, motion.effect) | set(
        list_objections(snapshot.service, council, [motion.id])
    )
    said |= NO_MEMBERS if count.idle else count.yes
    if (first := find_prior_join_motion(council, motion)) is not None:
        said |= council.count(first).yes  # they have answered both, and this motion waits for the first
    able = snapshot.members - ({concerned} if concerned else set())
    waits = NO_MEMBERS if count.met else (whom & able) - said
    words = describe_motion(snapshot.service, council, snapshot.names, motion.effect)
    mover = council.membership_of(motion.id)
    too_few = not waits and not count.met and not council.head.forming
    final = council.passed(motion.id)
    sort, by = ("keys", concerned) if isinstance(motion.effect, Rekey) else ("motion", mover)
    about = [] if concerned is None else [ActionRequest("mine", [concerned], motion.time, mover, words)]
    return PendingItem(
        format_operation_id(motion.id),
        (
            *about,
            ActionRequest("stuck", count.yes, motion.time, by)
            if too_few
            else ActionRequest(sort, waits, motion.time, by, words),
        ),
        can={
            "motion.assent": NO_MEMBERS if final else able if count.idle else able - count.yes,
            "comment.write": snapshot.members,
        },
        undoable={"motion.assent": NO_MEMBERS if final else count.yes},
        answered=frozenset(said) & snapshot.members,
        participants=count.yes,
        agree=len(count.yes),
        needed=count.needed,
        idle=count.idle,
        page=get_shared_page(snapshot.service, council, motion.effect),
        is_optional=too_few and not count.yes,
    )


def _find_subject_member(motion: Motion) -> bytes | None:
    """Return the membership of the person or member council that a motion is about, such as the one to be removed.

    That member's own consent does not count. None for other motions, such as one to adopt a text.
    """
    match motion.effect:
        case Remove(membership=whom) | Rekey(membership=whom):
            return whom
        case Suspend(seat=whom) | Believe(seat=whom):
            return whom
    return None


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield a duty for each office and committee seat that a member holds, for others to deal with if she leaves."""
    for office, holders in snapshot.council.head.offices.items():
        page, words = f"tasks?task={quote(office)}", format_task(office, snapshot.names.language)
        for member in holders:
            if is_treasurer_office(office):
                alone = gettext_noop("You are our only treasurer.")
                yield Responsibility(
                    member, alone if len(holders) == 1 else gettext_noop("You are one of our treasurers."), page
                )
            else:
                yield Responsibility(member, gettext_noop("You have this task: %(words)s"), page, words)
    for committee, one in snapshot.council.head.committees.items():
        with_others = gettext_noop("With some others, you decide this for all of us: %(words)s")
        says = with_others if len(one.members) > 1 else gettext_noop("You alone decide this for all of us: %(words)s")
        for member in one.members:
            yield Responsibility(member, says, f"committee?name={quote(committee)}", committee)


FEATURE: Final = Feature(
    list_items=_list_items,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "mine": ItemKind(1, gettext_noop("This is about you, so you are not asked to agree: %(words)s. If it is not right, tell the others at once."), ("say",), "m/{id}", "moot comment {id}"),
        "keys": ItemKind(1, gettext_noop("%(name)s has new keys. Do you know about this?"), ("agree",), "m/{id}", "moot assent {id}"),
        "motion": ItemKind(5, gettext_noop("%(name)s asks us to agree: %(words)s."), ("agree",), "m/{id}", "moot assent {id}"),
    },
    undo_operations={"motion.move": "motion.withdraw", "motion.assent": "motion.withdraw"},
)  # fmt: skip
