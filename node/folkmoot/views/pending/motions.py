"""Pending items (inbox entries) that ask members to agree to motions about members and rules.

Motions that adopt texts or admit new members are handled in other modules.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple
from urllib.parse import quote

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.motions.stepping_down import asks_to_step_down
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
    Responsibility,
)
from folkmoot.views.pending.overtaken_rules import STILL_AGREE
from folkmoot.views.queries.ballots.already_voted import PriorVotes
from folkmoot.views.queries.federation.mandate_renewal import find_mandate_ballot, offer_mandate_ballot
from folkmoot.views.queries.federation.parent_membership import find_prior_join_motion, get_shared_page
from folkmoot.views.queries.federation.seat_repair import find_repair
from folkmoot.views.queries.members.margin import find_return, list_outdated_signers
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change, list_supporters
from folkmoot.views.queries.motions.twins import group_twins, list_own_assents
from folkmoot_protocol.council.epoch.motions import MotionCount
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Rekey, Remove
from folkmoot_protocol.council.operations.seats import Believe, Instruct, Mandated, Recall, Resume, SeatChild, Suspend
from folkmoot_protocol.ids import format_operation_id

_STEPS_DOWN: Final = gettext_noop("%(name)s asks to step down, and needs our agreement: %(words)s.")
_LACKS_SHARES: Final = gettext_noop("Everyone has answered, but this needs more shares: %(words)s.")
_NEEDS_VOTE: Final = gettext_noop("Everyone has answered, but too few agree: %(words)s. You can put it to a vote.")


class _Alike(NamedTuple):
    """What the items of motions for the same change have in common.

    nearest: the count of the one that needs the fewest assents. Members agree to all, so it is decided first.
    apart: the members who agree to another spelling, and can withdraw that here.
    objectors: the members who said no to any of them.
    """

    nearest: MotionCount
    apart: MemberSet
    objectors: MemberSet


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    groups = group_twins(council)
    motions = [motion for motion in groups.pending if not isinstance(motion.effect, Admit | Adopt | Instruct)]
    prior_votes = PriorVotes(council, min((motion.time for motion in motions), default=snapshot.now))
    counts = {
        motion.id: council.count(motion)
        for motion in motions
        if find_superseded_reason(council, motion, snapshot.now) is None
    }
    repair = find_repair(snapshot.service, council) if motions else None
    shared: dict[bytes, _Alike] = {}
    for motion in (motion for motion in motions if motion.id in counts):
        ids = groups.list_alike(motion.id)
        if ids[0] not in shared:
            signed = [counts[id] for id in ids if id in counts and not groups.is_variant(id)]
            subjects = [twin for id in ids for twin in groups.list_group(id)]
            if (overtaken := find_overtaken_change(council, motion.id)) is not None:
                subjects += overtaken.motions
            shared[ids[0]] = _Alike(
                min(signed or [counts[motion.id]], key=_get_remaining_assents),
                NO_MEMBERS.union(*(counts[id].yes for id in ids if id in counts and groups.is_variant(id))),
                frozenset(list_objections(snapshot.service, council, subjects)),
            )
        count = counts[motion.id]
        alike = shared[ids[0]]
        asked = NO_MEMBERS if groups.is_variant(motion.id) else _list_possible_supporters(snapshot, motion, count)
        item = _build_item(snapshot, motion, count, asked, prior_votes, alike)
        if isinstance(motion.effect, Resume):  # Only the repair offers it, together with the repetitions.
            item = item._replace(can={"comment.write": snapshot.members})
            asked = NO_MEMBERS
        elif repair is not None and motion.effect in repair.effects:
            asked = NO_MEMBERS
        yield item if asked else item._replace(requests=(), is_optional=True)


def _get_remaining_assents(count: MotionCount) -> tuple[int, int]:
    """Return a sort key that puts the motions closest to passing first.

    It compares how many more members have to agree and then, in descending order, how many have agreed.
    """
    return 1 if count.idle else count.needed - len(count.yes), -len(count.yes)


def _list_possible_supporters(snapshot: CouncilSnapshot, motion: Motion, count: MotionCount) -> MemberSet:
    """Return the members whose inbox should ask them to sign a motion: normally all members.

    If the motion has no valid signature left, only those are asked whose signature was voided by a later decision or
    vote. All are still asked if the motion admits a council, if a member asks for their own new key, or if a supporter
    just lost the phone that signed.
    """
    # A council that asked for a seat is still waiting, even if no one supports it now.
    if count.yes or isinstance(motion.effect, SeatChild) or _is_own_renewal(snapshot, motion):
        return snapshot.members
    others = snapshot.members - {_find_subject_member(motion)}
    if any(list_own_assents(snapshot.council, motion, member) for member in others):
        return snapshot.members  # A supporter lost the phone that signed the assent, but did not withdraw it.
    ended = {
        member for assent, (member, _) in motion.assents.items() if snapshot.council.ended(motion, assent) is not None
    }
    return frozenset(ended) & snapshot.members


def _is_own_renewal(snapshot: CouncilSnapshot, motion: Motion) -> bool:
    """Return whether a member asks for their own new key, from a device that has not been removed since."""
    if not isinstance(motion.effect, Rekey):
        return False
    members = snapshot.council.head.members
    return any(
        member == motion.effect.membership and member in members and device in members[member].devices
        for assent, (member, device) in motion.assents.items()
        if assent not in motion.withdrawn
    )


def _build_item(
    snapshot: CouncilSnapshot,
    motion: Motion,
    count: MotionCount,
    asked: MemberSet,
    prior_votes: PriorVotes,
    alike: _Alike,
) -> PendingItem:
    council = snapshot.council
    concerned = _find_subject_member(motion)
    answered = prior_votes.voters_since(motion.id, motion.effect) | alike.objectors | count.done
    if (first := find_prior_join_motion(council, motion)) is not None:
        answered |= council.count(first).yes  # They have answered both, and this motion waits for the first.
    eligible = snapshot.voters - ({concerned} if concerned else set())
    awaited = NO_MEMBERS if count.met else (asked & eligible) - answered
    description = describe_motion(snapshot.service, council, snapshot.names, motion.effect)
    mover = council.membership_of(motion.id)
    too_few = not awaited and not count.met and not council.head.forming
    if isinstance(motion.effect, Mandated | Recall) and find_mandate_ballot(snapshot.service, council, motion.effect):
        awaited = NO_MEMBERS  # The vote asks them.
    has_passed = council.passed(motion.id)
    kind, by = ("keys", concerned) if isinstance(motion.effect, Rekey) else ("motion", mover)
    steps_down = isinstance(motion.effect, Recall) and asks_to_step_down(council, motion.id, motion.effect.person)
    notices = [] if concerned is None else [ActionRequest("mine", [concerned], motion.time, mover, description)]
    if (returned_at := find_return(council, motion, snapshot.now)) is not None and not has_passed:
        outdated = list_outdated_signers(council, motion, snapshot.now)
        if outdated == count.yes:  # No one has agreed since the member came back, so no further assents are sought.
            awaited = NO_MEMBERS
            if concerned in alike.objectors:
                notices = []
        notices.append(ActionRequest("returned", outdated, returned_at, concerned))
    if (overtaken := find_overtaken_change(council, motion.id)) is not None:
        by = council.membership_of(overtaken.motions[0])  # The mover was only the first to agree again.
        if not too_few:
            again = awaited & list_supporters(snapshot.service, council, overtaken)
            notices.append(ActionRequest(kind, again, motion.time, by, description, says=STILL_AGREE))
    if too_few:
        explanation = _explain_stuck(snapshot, motion, count)
        request = ActionRequest("stuck", count.yes, motion.time, by, description, says=explanation)
    else:
        request = ActionRequest(kind, awaited, motion.time, by, description, says=_STEPS_DOWN if steps_down else None)
    return PendingItem(
        format_operation_id(motion.id),
        (*notices, request),
        can={"motion.assent": NO_MEMBERS if has_passed else eligible - count.done, "comment.write": snapshot.members},
        undoable={"motion.assent": NO_MEMBERS if has_passed else count.yes | alike.apart},
        answered=frozenset(answered) & snapshot.members,
        participants=count.yes,
        agree=len(alike.nearest.yes),
        needed=alike.nearest.needed,
        idle=alike.nearest.idle,
        shares=alike.nearest.shares,
        page=get_shared_page(snapshot.service, council, motion.effect),
        has_own_command=True,
        is_optional=too_few and not count.yes,
    )


def _explain_stuck(snapshot: CouncilSnapshot, motion: Motion, count: MotionCount) -> str | None:
    """Return the sentence for a motion that everyone has answered and too few support. None for the usual one."""
    if isinstance(motion.effect, Recall):
        offer = offer_mandate_ballot(snapshot.service, snapshot.council, motion.effect, len(count.yes))
        if offer is not None and offer.running is None:
            return _NEEDS_VOTE
    return _LACKS_SHARES if count.lacks_shares else None


def _find_subject_member(motion: Motion) -> bytes | None:
    """Return the membership of the person or member council that a motion is about, such as the one to be removed.

    That member's own consent does not count. None for other motions, such as one to adopt a text.
    """
    match motion.effect:
        case Remove(membership=member) | Rekey(membership=member):
            return member
        case Suspend(seat=member) | Believe(seat=member):
            return member
    return None


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield a `Responsibility` for each office or committee seat that a member holds, such as being the treasurer.

    It has a sentence that tells the member so, and a link to its page, so that it can be handed over if they leave.
    """
    for office, holders in snapshot.council.head.offices.items():
        page = f"tasks?task={quote(office)}"
        task_name = format_task(office, snapshot.names.language)
        for member in holders:
            if (sentence := hooks.describe_office_duty.ask(office, len(holders))) is not None:
                yield Responsibility(member, sentence, page)
            else:
                yield Responsibility(member, gettext_noop("You have this task: %(words)s"), page, task_name)
    for committee, record in snapshot.council.head.committees.items():
        with_others = gettext_noop("With some others, you decide this for all of us: %(words)s")
        says = (
            with_others if len(record.members) > 1 else gettext_noop("You alone decide this for all of us: %(words)s")
        )
        for member in record.members:
            yield Responsibility(member, says, f"committee?name={quote(committee)}", committee)


FEATURE: Final = Feature(
    list_items=_list_items,
    list_responsibilities=_list_responsibilities,
    item_kinds={
        "mine": ItemKind(
            1,
            gettext_noop(
                "This is about you, so you are not asked to agree: %(words)s. If it is not right, tell the others at once."
            ),
            ("say",),
            "m/{id}",
            "moot comment {id}",
        ),
        "returned": ItemKind(
            1,
            gettext_noop("%(name)s is still here. Do you withdraw your agreement to take them off the list?"),
            ("take-back",),
            "m/{id}",
            "moot assent {id} --withdraw",
        ),
        "keys": ItemKind(
            1,
            gettext_noop("%(name)s has new recovery words. Do you know about this?"),
            ("agree",),
            "m/{id}",
            "moot assent {id}",
        ),
        "motion": ItemKind(
            5, gettext_noop("%(name)s asks us to agree: %(words)s."), ("agree",), "m/{id}", "moot assent {id}"
        ),
    },
    undo_operations={"motion.move": "motion.withdraw", "motion.assent": "motion.withdraw"},
)
