"""Plan the repair of a split seat: a council repeats some of its lost decisions, and then resumes its last lost epoch.

One repair covers all parents, since one `resume` may move the seats in several.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.lost_epochs import LostEpochs, find_lost_epochs
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.lost_epochs import describe_lost_decisions
from folkmoot.views.queries.federation.repeated_decisions import Repetition, list_repetitions
from folkmoot.views.queries.federation.unheard_seats import find_split_parents, list_moved_resumes, list_splits
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.seats import RepairAnswer, RepairStep
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import list_subjects
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.epoch.twins import compute_twin_key
from folkmoot_protocol.council.federation.waiting_effects import has_to_wait
from folkmoot_protocol.council.operations.seats import Resume
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

QUIET_MS: Final = HOUR_MS
"""How long a lost chain that grew after the split has to stay unchanged before a repair is offered."""
_REPEAT_MS: Final = 30 * DAY_MS
"""How long after a `resume` the members are asked for the repetitions that are still missing."""

SPLIT_NOTICE: Final = gettext_noop("%(name)s’s decisions do not count in %(council)s.")
OLDER_RULES: Final = gettext_noop(
    "This can only be repaired once both councils use the newest rules. %(council)s does not use them yet."
)
_STILL_GROWS: Final = gettext_noop(
    "Another computer still signs decisions in our name, and %(council)s follows it. It may be our old counting computer. Switch it off for good. You can repair this an hour after its last decision."
)
_JOIN_LOST: Final = gettext_noop("Our decision to join %(council)s was lost too. We have to decide that again first.")


class SeatRepair(NamedTuple):
    """What a council has to decide so that its decisions count in its parents again.

    parents: the parents that follow a lost epoch.
    lost: the lost epochs, including those that were resumed lately. Unknown while a parent's log is missing.
    effects: the decisions that are still missing, in the order in which members sign them.
    obstacle: why no repair is offered: a sentence, and the council that it names.
    quiet_at: when the lost chains will have stopped growing, in ms; 0 if they never grew.
    """

    parents: list[bytes]
    lost: list[LostEpochs]
    effects: list[Repetition | Resume]
    obstacle: tuple[str, bytes] | None
    quiet_at: int


def find_repair(service: CouncilSource, council: Council) -> SeatRepair | None:
    """Return the repair that a council needs, or None."""
    tips = find_split_parents(service, council)
    if not (tips or council.head.parents):
        return None
    splits = list_splits(service, council)
    resumed = dict(_list_resumed(service, council))
    earlier = (
        find_lost_epochs(service.councils[parent], council, tip)
        for tip, time in resumed.items()
        if service.clock() < time + _REPEAT_MS
        for parent in sorted(council.head.parents & service.councils.keys())
    )
    by_tip = {lost.tip.digest: lost for lost in (*splits, *earlier) if lost is not None}
    # One parent may have heard of more lost epochs than another.
    continued = {link.previous for lost in by_tip.values() for link in lost.links}
    longest = [lost for tip, lost in by_tip.items() if tip not in continued]
    repetitions = {
        list_subjects(one): one for lost in longest[::-1] for one in list_repetitions(service, council, lost)
    }
    to_resume = {*tips.values(), *list_moved_resumes(service, council)} - {*resumed}
    if not (tips or repetitions or to_resume):
        return None
    effects: list[Repetition | Resume] = [*repetitions.values(), *map(Resume, sorted(to_resume))]
    obstacle = next(_list_obstacles(service, council, splits), None)
    quiet_at = max((_find_quiet_time(service, council, lost) for lost in splits), default=0)
    return SeatRepair(sorted(tips), longest, [] if obstacle else effects, obstacle, quiet_at)


def _get_time(service: CouncilSource, council: Council, operation: bytes) -> int:
    envelope = service.find_envelope(council.id, operation)
    assert envelope is not None  # The state only names operations that are kept.
    return envelope.operation.time


def _list_resumed(service: CouncilSource, council: Council) -> Iterator[tuple[bytes, int]]:
    """Yield the digest of each epoch that a council has resumed, and when."""
    for number in dict(list_entries(council, "resume")):
        link = council.branch.links[number]
        for digest in sorted(read_resumed_epochs(link.effects)):
            yield digest, _get_time(service, council, link.operation)


def _list_obstacles(service: CouncilSource, council: Council, splits: list[LostEpochs]) -> Iterator[tuple[str, bytes]]:
    for lost in splits:
        joined = (one["parent"] for link in council.branch.links for one in link.effects if one["kind"] == "join")
        if lost.parent.id not in joined:  # Resuming would give up the seat.
            yield _JOIN_LOST, lost.parent.id
        if service.clock() < _find_quiet_time(service, council, lost):
            yield _STILL_GROWS, lost.parent.id
    if not council.charter.behaviour.resumes_seats:
        yield OLDER_RULES, council.id
    # One parent must not hold up the repair in another. It follows once it has changed its rules.
    if splits and not any(lost.parent.charter.behaviour.resumes_seats for lost in splits):
        yield OLDER_RULES, splits[0].parent.id


def _find_quiet_time(service: CouncilSource, council: Council, lost: LostEpochs) -> int:
    """Return when a lost chain counts as ended, in ms. 0 if its last epoch reached the parent before the split."""
    if not lost.is_split:
        return 0
    carried = lost.parent.fold.seats.carried.items()
    arrived = min(
        _get_time(service, lost.parent, id)
        for id, one in carried
        if any(link.digest == lost.tip.digest for link in one.links)
    )
    diverged = _get_time(service, council, council.branch.links[lost.links[0].number].operation)
    # A carrier chooses its own time, and must not be able to put off the repair for years.
    return arrived + QUIET_MS if diverged < arrived < service.clock() + QUIET_MS else 0


def _find_motion(council: Council, effect: Repetition | Resume) -> Motion | None:
    key = compute_twin_key(effect)  # `==` takes the choice `true` for the option 1.
    motions = (motion for motion in group_twins(council).pending if motion.twin_key == key)
    return max(motions, key=lambda one: (council.passed(one.id), len(council.count(one).yes), one.id), default=None)


def list_effects_to_sign(council: Council, repair: SeatRepair, me: bytes) -> list[Repetition | Resume]:
    """List the decisions of a repair to which the member `me` can agree now, in order.

    A `resume` is left out while it would get ahead of a repetition, as when someone has moved it alone.
    """
    effects = list[Repetition | Resume]()
    is_ahead = False
    for effect in repair.effects:
        motion = _find_motion(council, effect)
        count = None if motion is None else council.count(motion)
        is_decided = (motion is not None and council.passed(motion.id)) or find_waiting(council, effect) is not None
        would_decide = count is not None and len({*count.yes, me}) >= count.needed
        if not isinstance(effect, Resume):
            is_ahead = is_ahead or not (is_decided or would_decide)
        elif (is_ahead and would_decide) or _needs_councils(council, repair):
            continue
        if not is_decided and (count is None or me not in count.done):
            effects.append(effect)
    return effects


def _needs_councils(council: Council, repair: SeatRepair) -> bool:
    """Return whether a repetition takes effect only once this council's member councils have endorsed it."""
    return any(has_to_wait(council.head, one, by_ballot=False) for one in repair.effects if not isinstance(one, Resume))


def describe_split(names: PeopleNames, child: bytes, parent: bytes) -> str:
    """Say that a council's decisions do not count in its parent."""
    return names.language.gettext(SPLIT_NOTICE, name=names.council(child), council=names.council(parent))


def build_repair(service: CouncilSource, council: Council, me: bytes | None) -> RepairAnswer:
    """Build the API's answer about a council's repair, with the steps that the member `me` can sign."""
    repair = find_repair(service, council)
    names = PeopleNames(service, council)
    if repair is None:
        return RepairAnswer(splits=[], lost=[], steps=[], obstacle=None, needs_rules=None)
    has_vote = any(id == me and member.has_vote for id, member in council.head.members.items())
    to_sign = list_effects_to_sign(council, repair, me) if me is not None and has_vote else []
    sentence, subject = repair.obstacle or ("", b"")
    return RepairAnswer(
        splits=[describe_split(names, council.id, parent) for parent in repair.parents],
        lost=[line for lost in repair.lost for line in describe_lost_decisions(service, council, names, lost)],
        steps=[
            RepairStep(
                words=describe_motion(service, council, names, effect),
                effect=encode(effect.data()).hex(),
                motion=None if motion is None else format_operation_id(motion.id),
                agree=0 if motion is None else len(council.count(motion).yes),
                needed=None if motion is None else council.count(motion).needed,
                to_sign=effect in to_sign,
            )
            for effect in repair.effects
            for motion in [_find_motion(council, effect)]
        ],
        obstacle=names.language.gettext(sentence, council=names.council(subject)) if sentence else None,
        needs_rules=format_operation_id(subject) if sentence == OLDER_RULES else None,
    )
