"""The named exceptions to the laws. Each lets one timely act be treated as late, or one late act as timely.

They read the story and the simulation's clock, and never the times that tellers have recorded.
"""

from collections.abc import Callable, Collection

from .play import EARLY_CLOCK, Absence, Diary
from .scene import ADMINISTRATOR_DELAY
from .story import COMMUNE, DAY, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Story
from .valley import COMMUNE_PLACE
from .village import PHONE_RETRY

_TIME_SERVER_WAIT = 5 * MINUTE
_WAIT_AFTER_CRASH = 10 * MINUTE
_WITNESS_TIME = 12 * HOUR
_CLOCK_CHECK = 20 * SECOND
_ROOM_WAIT = 2 * HOUR
"""An assembly's vote that ends this much later is not repeated."""
_DELIVERY = 2 * SECOND
"""The time in which working tellers receive an act, and record it in an epoch if it needs one."""


def _get_return(absence: Absence, act: Act) -> int:
    """Return by when a teller that was absent has an act, and can work on it."""
    outage = absence.outage
    delay = outage.sync_delay
    if act.method == "vote_by_phone":
        delay += PHONE_RETRY
    if outage.how.startswith("clock"):
        delay += _CLOCK_CHECK
    needs_epoch = act.method in ("answer", "finish_removal")
    if needs_epoch:
        delay = max(delay, 5 * SECOND)
        if outage.how == "crash":
            delay = _WAIT_AFTER_CRASH
    if outage.unset_for and absence.forgets_signatures:  # It records no times until its clock is set.
        delay = outage.unset_for + (ADMINISTRATOR_DELAY if needs_epoch else delay)
    return absence.end + delay + _DELIVERY


def _get_arrival(diary: Diary, act: Act, name: str, sent: int) -> int:
    """Return by when a teller can work on an act that was ready for it at the time `sent`."""
    reached = sent + _DELIVERY
    for absence in diary.absences:
        if absence.outage.how == "no gate" and (act.method, name) != ("vote_by_phone", diary.story.phones_at):
            continue
        if absence.outage.how == "clock at start":
            continue
        if absence.outage.name == name and absence.begin <= reached:
            reached = max(reached, _get_return(absence, act))
    return reached


def _get_signing_time(diary: Diary, act: Act) -> int:
    """Return when an act can be passed on. A commune's answer first needs the commune's own teller."""
    if act.method == "answer" and act.arguments[0] == COMMUNE_PLACE:
        return _get_arrival(diary, act, COMMUNE, diary.acts[act])
    return diary.acts[act]


def _get_recording_time(diary: Diary, act: Act) -> int:
    """Return when a ballot's tellers can use an act. It may first need an epoch of their successors."""
    story = diary.story
    signed = _get_signing_time(diary, act)
    if act.method not in ("answer", "finish_removal") or story.last_team == story.counting_team:
        return signed
    arrivals = sorted(_get_arrival(diary, act, name, signed) for name in story.last_team)
    return arrivals[len(arrivals) // 2]


def _list_absent(diary: Diary, act: Act, names: Collection[str], sent: int, end: int) -> list[str]:
    """Return those of these tellers that were absent from `sent` until `end`, if the act is unconfirmed."""
    if act in diary.confirmed or diary.acts[act] >= diary.end:
        return []
    deadline = end - max([0, *diary.story.skews.values()])
    return [name for name in names if _get_arrival(diary, act, name, sent) >= max(deadline, sent + _DELIVERY + 1)]


def _is_phone_beside_other_tellers(diary: Diary, act: Act) -> bool:
    """Return whether a phone's vote waited for one of several tellers, while the others could count."""
    story = diary.story
    if act.method != "vote_by_phone" or story.has_sole_teller:
        return False
    return bool(_list_absent(diary, act, [story.phones_at], diary.acts[act], diary.end))


def _is_omitted_without_confirmer(diary: Diary, act: Act) -> bool:
    """Return whether a liar omitted a vote that was late at one honest teller, and a second one went off."""
    return diary.story.loses_confirmer and 0 < diary.deadlines[-1] - diary.acts[act] <= EARLY_CLOCK


def _list_wrong_clocks(diary: Diary) -> list[Absence]:
    """Return the times in which the clock of a sole teller was wrong by a `step`."""
    return [one for one in diary.absences if one.outage.step and (one.outage.name,) == diary.story.counting_team]


def _is_after_uncontradicted_end(diary: Diary, act: Act) -> bool:
    """Return whether a sole teller started with its clock ahead, and counted before two phones had contradicted it.

    It doubts a step of over a day by itself, unless a phone has the same wrong time.
    """
    wrong = {diary.story.wrong_phone[0]} if diary.story.wrong_phone else set()
    for absence in _list_wrong_clocks(diary):
        heard = {name for at, name in diary.clock_reports if absence.begin <= at < diary.ended_at}
        has_started = absence.outage.how == "clock at start" or absence.outage.restarts
        is_trusted = has_started and (absence.outage.step <= DAY or heard & wrong)
        if is_trusted and len(heard - wrong) < 2 and diary.ended_at <= min(absence.end, diary.acts[act]):
            return True
    return False


def _is_unsigned_by_commune(diary: Diary, act: Act) -> bool:
    """Return whether a commune's own teller was absent from its decision until the end."""
    is_its_answer = act.method == "answer" and act.arguments[0] == COMMUNE_PLACE
    return is_its_answer and bool(_list_absent(diary, act, [COMMUNE], diary.acts[act], diary.end))


def _is_after_latest_end(diary: Diary, act: Act) -> bool:
    """Return whether an act could not reach enough tellers until the latest end, although the vote was extended.

    An assembly that is still in the room has to repeat its vote instead, if the missing voters could decide.
    """
    story = diary.story
    team = story.counting_team
    if len(diary.deadlines) == 1:
        return False
    is_room_waiting = story.can_be_repeated and diary.deadlines[-1] < story.length + _ROOM_WAIT
    if is_room_waiting and not diary.is_settled_by(diary.counted):
        return False
    recorded = _get_recording_time(diary, act)
    if act not in diary.confirmed and _get_signing_time(diary, act) < diary.latest_end <= recorded:
        return True  # It waited for the tellers' successors.
    absent = set(_list_absent(diary, act, team, recorded, diary.latest_end))
    if absent and story.wrong_clock is not None:
        absent |= {story.wrong_clock[0]}.intersection(team)  # It takes no part.
    return len(team) < 4 and 2 * len(absent) > len(team)


def _has_new_teller(story: Story) -> bool:
    """Return whether the computer that counts was set up so late that no peer can have stayed with it for long."""
    chosen = [time for time, team in story.changes if team == story.counting_team != ("t0",)]
    return not story.has_spares and bool(chosen) and story.length - min(chosen) < _WITNESS_TIME


def _is_cut_off_without_witness(diary: Diary, act: Act) -> bool:
    """Return whether a broken line held up an act, and no computer beyond it was always connected to the teller."""
    story = diary.story
    has_lasting_peer = story.has_steady_peer and not story.is_peer_in_house and not _has_new_teller(story)
    has_lasting_hall = story.uses_hall and story.length > _WITNESS_TIME
    if story.has_gate or has_lasting_peer or has_lasting_hall or story.kind in FEDERAL_KINDS:
        return False
    cuts = [one for one in diary.absences if one.outage.how == "no line" and (one.outage.name,) == story.counting_team]
    return act not in diary.confirmed and any(one.begin <= diary.acts[act] < diary.end <= one.end for one in cuts)


def _is_late_at_slow_clock(diary: Diary, act: Act) -> bool:
    """Return whether a late act was still timely by the clock of one of the ballot's tellers."""
    story = diary.story
    time = diary.acts[act]
    if time < diary.end:
        return False
    errors = [story.skews.get(name, 0) for name in story.counting_team]
    errors += [one.outage.step for one in _list_wrong_clocks(diary) if one.begin <= time < one.end]
    return (time + min(errors) < diary.end) or _is_late_at_unset_clock(diary, act)


def _is_late_at_unset_clock(diary: Diary, act: Act) -> bool:
    """Return whether a late act reached a sole teller without a clock battery, which found no time server in time."""
    return any(
        (absence.outage.name,) == diary.story.counting_team
        and absence.outage.unset_for > _TIME_SERVER_WAIT
        and not absence.forgets_signatures
        and absence.begin < diary.end <= diary.acts[act] < absence.end + absence.outage.unset_for
        for absence in diary.absences
    )


def list_hidden_revocations(diary: Diary) -> set[str]:
    """Return whose devices were revoked in an overtime that the record lacks, since the teller's clock was unset."""
    unset = [
        (one.begin, one.end + one.outage.unset_for)
        for one in diary.absences
        if (one.outage.name,) == diary.story.counting_team and one.outage.unset_for > _TIME_SERVER_WAIT
    ]
    if not any(begin < diary.end < end for begin, end in unset):
        return set()
    revoked = {act.arguments[0]: time for act, time in diary.acts.items() if act.method == "revoke"}
    return {voter for voter, time in revoked.items() if diary.deadlines[-1] <= time < diary.end}


def _is_early_at_fast_clock(diary: Diary, act: Act) -> bool:
    """Return whether an unconfirmed act came after a deadline by the clock of one of the ballot's tellers."""
    story = diary.story
    deadline = story.length if act.method == "finish_removal" else diary.deadlines[-1]
    skews = [EARLY_CLOCK] if story.has_liar else [story.skews.get(name, 0) for name in story.counting_team]
    is_within_skew = 0 < deadline - diary.acts[act] <= max(skews) + _DELIVERY and max(skews) > 0
    return act not in diary.confirmed and (is_within_skew or _is_after_uncontradicted_end(diary, act))


def _is_backdated_secret_vote(diary: Diary, act: Act) -> bool:
    """Return whether a secret vote was backdated after the end, while one of the ballot's tellers was off."""
    story = diary.story
    if act.method != "vote_backdated" or "secret" not in story.kind:
        return False
    absences = [one for one in diary.absences if one.outage.name in story.counting_team]
    return any(diary.end <= diary.acts[act] < one.end for one in absences)


LIMITS: dict[str, Callable[[Diary, Act], bool]] = {
    "clock is ahead": _is_early_at_fast_clock,
    "clock is slow": _is_late_at_slow_clock,
    "phones' server is away among several tellers": _is_phone_beside_other_tellers,
    "commune cannot deliver": _is_unsigned_by_commune,
    "arrives after the latest end": _is_after_latest_end,
    "no witness": _is_cut_off_without_witness,
    "lying teller": _is_omitted_without_confirmer,
    "backdated secret vote": _is_backdated_secret_vote,
}


def find_limit(diary: Diary, act: Act) -> str | None:
    return next((name for name, applies in LIMITS.items() if applies(diary, act)), None)
