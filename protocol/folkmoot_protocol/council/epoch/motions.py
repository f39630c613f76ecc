"""Count the members who support a motion (a proposed change), and find the motions with enough support to pass."""

from bisect import bisect_right
from collections.abc import Iterable, Set
from dataclasses import dataclass
from typing import Final

from ...codec import encode
from ...ids import Membership
from ..charter import Charter
from ..membership.roll import Member
from ..operations.committees import Dissolve, Form, Overrule, Reform
from ..operations.kinds import Admit, Adopt, CharterChange, Erase, Office, Rekey, Remove, SetShares, TellersChange
from ..operations.reviews import Answer, Ask, Stay
from ..operations.seats import Believe, HandUp, Instruct, Join, Mandated, Part, Recall, Resume, SeatChild, Suspend
from .record import EpochState, Motion

__all__ = [
    "EFFECT_ORDER",
    "FLOORED_MATTERS",
    "FORMING_EFFECTS",
    "MATTERS_BY_EFFECT",
    "MAX_ASSENTS",
    "MAX_MOTIONS",
    "REKEYING_EFFECTS",
    "MotionCount",
    "can_decide_while_forming",
    "compute_removal_threshold",
    "compute_threshold",
    "count_assents",
    "get_matter",
    "is_stale",
    "limit_motions",
    "list_due_motions",
    "needs_share_majority",
]

MAX_MOTIONS: Final = 48
MAX_ASSENTS: Final = 1500
"""The maximum numbers of motions and of supporters' signatures in one epoch.

They make sure that its record fits into an attachment. The remaining motions wait for the next epoch.
"""

EFFECT_ORDER: Final = (
    Remove,
    Rekey,
    Admit,
    Erase,
    Adopt,
    Office,
    CharterChange,
    TellersChange,
    Suspend,
    SeatChild,
    Believe,
    Join,
    Part,
    Mandated,
    Recall,
    Instruct,
    Form,
    Reform,
    Dissolve,
    Overrule,
    HandUp,
    Ask,
    Stay,
    Answer,
    SetShares,
    Resume,
)
MATTERS_BY_EFFECT: Final[dict[type, str]] = {
    Remove: "removal",
    Rekey: "rekey",
    Admit: "admission",
    Erase: "erasure",
    Adopt: "adoption",
    Office: "adoption",
    CharterChange: "charter",
    TellersChange: "tellers",
    Suspend: "removal",
    SeatChild: "admission",
    Believe: "admission",
    Join: "charter",
    Part: "charter",
    Mandated: "adoption",
    Recall: "adoption",
    Instruct: "adoption",
    Form: "adoption",
    Reform: "adoption",
    Dissolve: "adoption",
    Overrule: "adoption",
    HandUp: "charter",
    Ask: "adoption",
    Stay: "adoption",
    Answer: "adoption",
    SetShares: "charter",
    Resume: "adoption",
}
"""The class of an effect (a change in the council, such as a removal) -> the kind of decision that it needs, which is a
key of the charter's thresholds.
"""


def get_matter(effect: object) -> str:
    """Return the key of the charter's threshold, such as `removal`, that applies to a change in the council (`effect`).

    Delegating a subject to a parent council needs the same threshold as changing the charter. Taking it back only needs
    the threshold `adoption`, as for a text.
    """
    return "adoption" if isinstance(effect, HandUp) and not effect.handed else MATTERS_BY_EFFECT[type(effect)]


FLOORED_MATTERS: Final = frozenset({"admission", "charter", "rekey", "removal", "tellers"})
"""The kinds of decisions that change who decides. They need the consent of enough of all members, including absent
ones.

Admissions are among them, since one member could otherwise admit enough invented people to decide everything else.
"""

FORMING_EFFECTS: Final = (Admit, TellersChange, SeatChild)
REKEYING_EFFECTS: Final = (Rekey, Believe)
"""The effects that hand a member's or a seat's vote, and so its shares, to new keys."""


def can_decide_while_forming(charter: Charter, effect: object) -> bool:
    """Return whether a motion can have this effect while the council has fewer members than its charter requires."""
    if not charter.behaviour.one_door or not isinstance(effect, CharterChange):
        return isinstance(effect, FORMING_EFFECTS)
    # A council that never finds enough members can lower its minimum, and give a reason for that.
    size = effect.charter.get("size")
    if not isinstance(size, dict) or encode(effect.charter) != encode({**charter.data(), "size": size}):
        return False
    least = size.get("min")
    most = size.get("max")
    return type(least) is int and 0 <= least < charter.size.min and most == charter.size.max


def needs_share_majority(charter: Charter, effect: object) -> bool:
    """Return whether those in favour of an effect must also hold more than half of the shares (18.9)."""
    if charter.shares is None or not charter.behaviour.shares_need_majority:
        return False
    if isinstance(effect, Admit | SeatChild):
        return charter.shares > 0  # Newcomers then dilute the shares of the others.
    if isinstance(effect, REKEYING_EFFECTS):
        return True
    return type(effect) in MATTERS_BY_EFFECT and get_matter(effect) in ("charter", "removal")


@dataclass(frozen=True, slots=True)
class MotionCount:
    """The count of a motion's supporters, and how many it needs.

    yes: the members in favour.
    assents: the id of one signature for each of them, sorted.
    of: the number of members to which the threshold refers.
    needed: how many of them have to be in favour.
    met: whether the support is enough for the motion to take effect.
    whole: whether `of` includes absent members, because the minimum out of all members is the stricter requirement.
    shares: `(those of the members in favour, all)` if the motion also needs more than half of all shares.
    lacks_shares: whether only shares are missing. `needed` is then one more than are in favour, which may not suffice.
    unaware: those in favour who did not know of a competing decision, if `needed` is higher for that reason. It can
        fall when they sign again.
    lacking_classes: the names of the classes in which the motion still needs a majority.
    """

    yes: frozenset[Membership]
    assents: tuple[bytes, ...]
    of: int
    needed: int
    met: bool
    whole: bool = False
    shares: tuple[int, int] | None = None
    lacks_shares: bool = False
    unaware: frozenset[Membership] = frozenset()
    lacking_classes: tuple[str, ...] = ()

    @property
    def idle(self) -> bool:
        """True if enough members are in favour by now, but the motion did not take effect when the last of them signed.

        This happens, for example, if other members have left since, so that fewer supporters are needed. From version
        `folkmoot/3` of the rules on, one more signature is then needed to trigger it.
        """
        return not self.met and len(self.yes) >= self.needed

    @property
    def done(self) -> frozenset[Membership]:
        """The members in favour who cannot help the motion by signing again."""
        return frozenset() if self.idle else self.yes - self.unaware


def count_assents(state: EpochState, motion: Motion, fresh: Set[Membership] = frozenset()) -> MotionCount:
    """Count the members who support a motion, given the members and the charter in `state`.

    A signature (assent) counts if it was not withdrawn and the device that signed still belongs to the member. Absent
    members are left out unless they support the motion. A member has no say in a motion that removes them or replaces
    their key, and a member council has none in one that suspends its vote or recognizes its new tellers. Under the
    rules `folkmoot/4` a person who is to be removed counts as one who does not agree.

    fresh: members who are admitted, or return from an absence, in the same epoch that decides the motion. They only
        count if they agree.
    """
    concerned = motion.effect.membership if isinstance(motion.effect, Remove | Rekey) else None
    if isinstance(motion.effect, Suspend | Believe):
        concerned = motion.effect.seat
    yes: dict[Membership, bytes] = {}
    for assent, (membership, device) in sorted(motion.assents.items()):
        member = state.members.get(membership)
        if assent in motion.withdrawn or member is None or membership == concerned or device not in member.devices:
            continue
        if not member.has_vote:
            continue
        if member.seat is not None and not member.seat.speaks(motion.time):
            continue
        yes.setdefault(membership, assent)
    matter = get_matter(motion.effect)
    roll = state.members
    if matter == "admission" or fresh:  # Members who were admitted after this epoch have no say yet.
        roll = {m: member for m, member in roll.items() if member.since <= state.number}
    present = {m for m, member in roll.items() if m in yes or not (member.absent or m in fresh)}
    base = sum(1 for m in present if m != concerned and roll[m].has_vote)
    base, needed, is_everyone = compute_threshold(
        state.charter, matter, base, roll.values(), removes=isinstance(motion.effect, Remove)
    )
    shares = None
    lacks_shares = False
    if needs_share_majority(state.charter, motion.effect):
        # A newcomer has no say yet, but shares that were assigned to her belong to the total.
        owners = (member for m, member in state.members.items() if m in roll or m in state.shares)
        holdings = {member.membership: member.shares for member in owners if member.has_vote}
        shares = sum(holdings.get(m, 0) for m in yes), sum(holdings.values())
        lacks_shares = len(yes) >= needed and 2 * shares[0] <= shares[1]
    needed = len(yes) + 1 if lacks_shares else needed
    assents = tuple(sorted(yes.values()))
    return MotionCount(frozenset(yes), assents, base, needed, len(yes) >= needed, is_everyone, shares, lacks_shares)


def compute_threshold(
    charter: Charter, matter: str, of: int, roll: Iterable[Member], *, removes: bool
) -> tuple[int, int, bool]:
    """Return `(base, needed, is_everyone)` for a motion: `needed` out of `base` members have to agree.

    `is_everyone` is True if the base is all members, including absent ones, because the minimum for important matters
    is the stricter requirement.

    matter: a key of the charter's thresholds.
    of: how many members count, without the one whom the motion concerns.
    roll: all members.
    removes: whether the motion removes a member.
    """
    needed = charter.thresholds[matter].needed(of)
    if charter.behaviour.removals_count_the_member and removes:
        of += 1
        needed = compute_removal_threshold(charter, of)
    if charter.behaviour.minimum_of_all_members and matter in FLOORED_MATTERS:
        voters = sum(1 for member in roll if member.has_vote)
        floor = min(charter.thresholds[matter].needed(voters), voters // 2 + 1)
        if floor > needed:
            return voters, floor, True
    return of, needed, False


def compute_removal_threshold(charter: Charter, of: int) -> int:
    """Return how many members have to agree to remove a member, under the rules `folkmoot/4`.

    The agreement of all other members is always enough.

    of: the number of members, including the one to be removed.
    """
    return min(charter.thresholds["removal"].needed(of), max(1, of - 1))


def is_stale(state: EpochState, motion: Motion) -> bool:
    """Return whether a motion has expired, so that the next epoch cannot apply it.

    A motion expires once the charter's `motion_epochs` epochs with a decision have passed since it was proposed.
    """
    since = len(state.turns) - bisect_right(state.turns, motion.moved)
    return since >= state.charter.durations.motion_epochs


def list_due_motions(state: EpochState) -> list[tuple[Motion, MotionCount]]:
    """Return the motions with enough support in `state`, with their counts, in the order in which they are applied.

    Motions that are too old are left out, so no one can hold back signatures until the members have changed.
    """
    due = []
    for motion in state.motions.values():
        if is_stale(state, motion) or (state.forming and not isinstance(motion.effect, FORMING_EFFECTS)):
            continue
        count = count_assents(state, motion)
        if count.met:
            due.append((motion, count))
    due.sort(key=lambda pair: (EFFECT_ORDER.index(type(pair[0].effect)), -len(pair[1].yes), pair[0].id))
    return due


def limit_motions(motions: list[tuple[Motion, MotionCount]]) -> list[tuple[Motion, MotionCount]]:
    """Return as many motions, from the start of the list, as one epoch can apply.

    The limits are `MAX_MOTIONS` motions and `MAX_ASSENTS` supporting signatures in all. The first motion always fits.
    """
    remaining = MAX_ASSENTS
    for index, (_, count) in enumerate(motions[:MAX_MOTIONS]):
        remaining -= len(count.assents)
        if remaining < 0:
            return motions[: max(1, index)]
    return motions[:MAX_MOTIONS]
