"""The named exceptions to the laws. Each lets one timely act be treated as late, or one late act as timely.

They read the story and the simulation's clock, and never the times that tellers have recorded.
"""

from collections.abc import Callable, Collection

from protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD

from .delays import BRIEF_GATE, GATE_WAIT, is_settled, is_settled_by
from .play import EARLY_CLOCK, Absence, Diary
from .scene import ADMINISTRATOR_DELAY
from .story import BEGINNING, COMMUNE, DAY, HOUR, MINUTE, SECOND, Act
from .valley import COMMUNE_PLACE
from .village import PHONE_RETRY

_TIME_SERVER_WAIT = 5 * MINUTE
_WAIT_AFTER_CRASH = 10 * MINUTE
_CHANGE_PERIOD = 10 * MINUTE
_CLOCK_CHECK = 20 * SECOND
_ROOM_WAIT = 2 * HOUR
"""An assembly's vote that ends this much later is not repeated."""
_EXTENSIONS = 3
"""How many an endorsement can get."""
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


def _list_absent(diary: Diary, act: Act, names: Collection[str], sent: int) -> list[str]:
    """Return those of these tellers that were absent from `sent` until the last deadline, if the act is unconfirmed."""
    if act in diary.confirmed or diary.acts[act] >= diary.deadlines[-1]:
        return []
    deadline = diary.deadlines[-1] - max([0, *diary.story.skews.values()])
    return [name for name in names if _get_arrival(diary, act, name, sent) >= max(deadline, sent + _DELIVERY + 1)]


def _is_within_skew(diary: Diary, act: Act) -> bool:
    """Return whether the act was on the other side of a deadline by the clock of one of the ballot's tellers."""
    story = diary.story
    time = diary.acts[act]
    deadline = story.length if act.method == "finish_removal" else diary.deadlines[-1]
    skews = [EARLY_CLOCK] if story.has_liar else [story.skews.get(name, 0) for name in story.counting_team]
    if time >= deadline:
        return time + min(skews) < deadline
    return act not in diary.confirmed and time + _DELIVERY + max(skews) >= deadline


def _is_phone_beside_other_tellers(diary: Diary, act: Act) -> bool:
    """Return whether a phone's vote waited for one of several tellers, while the others could count."""
    story = diary.story
    if act.method != "vote_by_phone" or len(story.counting_team) == 1:
        return False
    return bool(_list_absent(diary, act, [story.phones_at], diary.acts[act]))


def _is_omitted_without_confirmer(diary: Diary, act: Act) -> bool:
    """Return whether a liar omitted a vote that was late at one honest teller, and a second one went off."""
    return diary.story.loses_confirmer and 0 < diary.deadlines[-1] - diary.acts[act] <= EARLY_CLOCK


def _find_lost_gate(diary: Diary, act: Act) -> Absence | None:
    """Return the loss of a sole teller's line or gate that held up a phone's vote from the first deadline on.

    None at an assembly, where the vote lapses instead.
    """
    story = diary.story
    is_gated = story.has_gate and (story.phones_at,) == story.counting_team and act.method == "vote_by_phone"
    if not is_gated or "assembly" in story.kind:
        return None
    obstacles = [one for how in ("no line", "no gate") for one in _list_obstacles(diary, act, how, diary.deadlines[-1])]
    return next((one for one in obstacles if one.begin < story.length), None)


def _is_behind_gate_for_days(diary: Diary, act: Act) -> bool:
    """Return whether the gate stayed away for the whole wait, and for the extension that followed."""
    return _find_lost_gate(diary, act) is not None and diary.deadlines[-1] > diary.story.length + GATE_WAIT


def _is_behind_gate_in_settled_vote(diary: Diary, act: Act) -> bool:
    """Return whether the gate stayed away for the extension, and those who had not voted could change no outcome."""
    absence = _find_lost_gate(diary, act)
    return absence is not None and len(diary.deadlines) > 1 and is_settled(diary, absence.begin)


def _is_behind_new_gate(diary: Diary, act: Act) -> bool:
    """Return whether the teller had known the lost gate too briefly to wait for it beyond an extension.

    That is up to an hour, and then a settled vote gets no extension either. Or it is less than a day, and less than
    three quarters of the time until the first deadline.
    """
    story = diary.story
    absence = _find_lost_gate(diary, act)
    if absence is None:
        return False
    appointments = [at for at, team in story.changes if story.phones_at in team and not story.has_spares]
    joined = BEGINNING if story.phones_at in story.get_team(BEGINNING) else min(appointments, default=BEGINNING)
    since = max(story.gate_since, joined)
    known = absence.begin - since
    if len(diary.deadlines) == 1:
        return known <= BRIEF_GATE and is_settled(diary, absence.begin)
    return known <= BRIEF_GATE or known < min(DAY, 0.75 * (story.length - since))


def _is_room_waiting(diary: Diary) -> bool:
    """Return whether a sole teller could have let an assembly repeat its vote."""
    return diary.story.can_be_repeated and diary.deadlines[-1] < diary.story.length + _ROOM_WAIT


def _is_missed_in_settled_assembly(diary: Diary, act: Act) -> bool:
    """Return whether an assembly's sole teller missed an act, and those without a vote could change no outcome."""
    team = diary.story.counting_team
    is_missed = _is_room_waiting(diary) and _list_absent(diary, act, team, _get_recording_time(diary, act))
    if not is_missed or (len(diary.deadlines) == 1 and not diary.story.has_gate):
        return False
    return is_settled_by(diary, diary.counted)


def _is_cut_off_in_settled_endorsement(diary: Diary, act: Act) -> bool:
    """Return whether a sole teller had no line in an extension, and the silent communes could change no outcome.

    It then counts at the last deadline, or sooner if a peer in its house answers.
    """
    story = diary.story
    if story.kind != "endorsement" or len(story.counting_team) > 1 or len(diary.deadlines) == 1:
        return False
    is_last = len(diary.deadlines) > _EXTENSIONS
    obstacles = _list_obstacles(diary, act, "no line", diary.deadlines[-1])
    return (is_last or story.is_peer_in_house) and any(is_settled(diary, one.begin) for one in obstacles)


def _list_wrong_clocks(diary: Diary) -> list[Absence]:
    """Return the times in which the clock of a sole teller was wrong by a `step`."""
    return [one for one in diary.absences if one.outage.step and (one.outage.name,) == diary.story.counting_team]


def _is_late_at_clock_behind(diary: Diary, act: Act) -> bool:
    """Return whether a late act was still timely by the clock of a sole teller."""
    time = diary.acts[act]
    return any(
        one.begin <= time < one.end and time + one.outage.step < diary.deadlines[-1] <= time
        for one in _list_wrong_clocks(diary)
    )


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


def _is_missed_in_only_extension(diary: Diary, act: Act) -> bool:
    """Return whether most of one or three tellers were absent from the act until the end of the only extension.

    At an assembly, a sole teller has no such excuse while the room is waiting.
    """
    story = diary.story
    team = story.counting_team
    if _is_room_waiting(diary):
        return False
    if len(diary.deadlines) == 1 or len(team) == 4 or story.kind == "endorsement" or _find_lost_gate(diary, act):
        return False
    absent = set(_list_absent(diary, act, team, _get_recording_time(diary, act)))
    if absent and story.wrong_clock is not None:
        absent |= {story.wrong_clock[0]}.intersection(team)  # It takes no part.
    return 2 * len(absent) > len(team)


def _is_unrecorded_by_successors(diary: Diary, act: Act) -> bool:
    """Return whether an act needed an epoch of new tellers, which were absent until the end of an extension."""
    story = diary.story
    team = story.last_team
    if act.method not in ("answer", "finish_removal") or team == story.counting_team or len(diary.deadlines) == 1:
        return False
    return 2 * len(_list_absent(diary, act, team, _get_signing_time(diary, act))) >= len(team)


def _is_unsigned_by_commune(diary: Diary, act: Act) -> bool:
    """Return whether a commune's own teller was absent from its decision until the last deadline."""
    is_its_answer = act.method == "answer" and act.arguments[0] == COMMUNE_PLACE
    return is_its_answer and bool(_list_absent(diary, act, [COMMUNE], diary.acts[act]))


def _is_late_at_unset_clock(diary: Diary, act: Act) -> bool:
    """Return whether a late act reached a sole teller without a clock battery, which found no time server in time."""
    return any(
        (absence.outage.name,) == diary.story.counting_team
        and absence.outage.unset_for > _TIME_SERVER_WAIT
        and not absence.forgets_signatures
        and absence.begin < diary.deadlines[-1] <= diary.acts[act] < absence.end + absence.outage.unset_for
        for absence in diary.absences
    )


def _is_backdated_secret_vote(diary: Diary, act: Act) -> bool:
    """Return whether a secret vote was backdated after the last deadline, while one of the ballot's tellers was off."""
    return act.method == "vote_backdated" and any(
        absence.outage.name in diary.story.counting_team and diary.deadlines[-1] <= diary.acts[act] < absence.end
        for absence in diary.absences
    )


def _is_changed_after_early_end(diary: Diary, act: Act) -> bool:
    """Return whether an unconfirmed answer came after tellers had begun to end the ballot, since all had answered."""
    time = diary.acts[act]
    earlier = [at for at in diary.acts.values() if at < time]
    is_after_close = act.method == "answer" and diary.closed_early_at is not None and diary.closed_early_at <= time
    return is_after_close and act not in diary.confirmed and max(earlier) + _CHANGE_PERIOD <= time


def _list_obstacles(diary: Diary, act: Act, how: str, deadline: int) -> list[Absence]:
    """Return the absences of this kind that kept a timely, unconfirmed act from a teller until `deadline`."""
    time = diary.acts[act]
    if act in diary.confirmed or time >= deadline:
        return []
    return [
        absence
        for absence in diary.absences
        if absence.outage.how == how
        and absence.outage.name in diary.story.counting_team
        and absence.begin < deadline <= _get_return(absence, act) + diary.story.skews.get(absence.outage.name, 0)
        and time < absence.end
        and absence.end <= _get_arrival(diary, act, absence.outage.name, _get_recording_time(diary, act))
    ]


def _is_removal_out_of_reach(diary: Diary, act: Act) -> bool:
    """Return whether a removal was not in force at the first deadline, since the sole teller had no line."""
    story = diary.story
    if act.method != "finish_removal" or len(story.counting_team) > 1:
        return False
    return bool(_list_obstacles(diary, act, "no line", story.length))


def _is_cut_off_without_steady_peers(diary: Diary, act: Act) -> bool:
    """Return whether a sole teller lacked its line or gate for a quarter of its time, so that neither was steady.

    A gate need not be steady if the missing voters could change the outcome.
    """
    story = diary.story
    if len(story.counting_team) > 1 or len(diary.deadlines) > 1:
        return False
    (name,) = story.counting_team
    kinds = ("no line", "no gate")
    obstacles = [one for how in kinds for one in _list_obstacles(diary, act, how, story.length)]
    if not obstacles or story.has_spares or (story.has_gate and not is_settled(diary, obstacles[0].begin)):
        return False
    breaks = [one for one in diary.absences if one.outage.name == name and one.outage.how in kinds]
    skew = story.skews.get(name, 0)
    missed = sum(max(0, min(one.end, story.length - skew) - one.begin) for one in breaks)
    return 4 * missed > min(story.measure_time_in_office(name), story.length - story.gate_since) - skew


def _is_line_back_between_tries(diary: Diary, act: Act) -> bool:
    """Return whether the line of a hall without a gate was back before the deadline, but after a phone's last try."""
    story = diary.story
    if act.method != "vote_by_phone" or story.has_gate or (story.phones_at,) != story.counting_team:
        return False
    deadline = diary.deadlines[-1]
    skew = story.skews.get(story.phones_at, 0)
    return any(absence.end + skew < deadline for absence in _list_obstacles(diary, act, "no line", deadline))


def _is_revocation_missed_by_two(diary: Diary, act: Act) -> bool:
    """Return whether two of three tellers missed a revocation and the deadline, and the count needed one of them."""
    team = diary.story.counting_team
    if act.method != "revoke" or len(team) != 3 or len(diary.deadlines) > 1:
        return False
    return len(_list_absent(diary, act, team, diary.acts[act])) == 2


def _is_stalled_among_several(diary: Diary, act: Act) -> bool:
    """Return whether at least half of several tellers missed an act, one of them in a stall that ended in time to
    attend.
    """
    story = diary.story
    team = story.counting_team
    deadline = diary.deadlines[-1]
    stalls = _list_obstacles(diary, act, "stall", deadline)
    ends = [stall.end + story.skews.get(stall.outage.name, 0) for stall in stalls]
    if len(team) == 1 or all(end > deadline + ATTENDANCE_PERIOD for end in ends):
        return False
    absent = set(_list_absent(diary, act, team, _get_recording_time(diary, act)))
    if story.wrong_clock is not None:
        absent |= {story.wrong_clock[0]}.intersection(team)
    return 2 * len(absent) >= len(team)


LIMITS: dict[str, Callable[[Diary, Act], bool]] = {
    "clocks differ": _is_within_skew,
    "phone at one of several tellers": _is_phone_beside_other_tellers,
    "liar, late teller and lost confirmer": _is_omitted_without_confirmer,
    "tellers miss the only extension": _is_missed_in_only_extension,
    "outage in a settled vote at an assembly": _is_missed_in_settled_assembly,
    "gate is away for four days": _is_behind_gate_for_days,
    "gate is away in a settled vote": _is_behind_gate_in_settled_vote,
    "gate is new": _is_behind_new_gate,
    "no line in a settled endorsement": _is_cut_off_in_settled_endorsement,
    "clock is behind": _is_late_at_clock_behind,
    "clock is ahead, and no two phones say so": _is_after_uncontradicted_end,
    "successors miss the extension": _is_unrecorded_by_successors,
    "commune's teller is absent": _is_unsigned_by_commune,
    "no clock battery and no time server": _is_late_at_unset_clock,
    "backdated secret vote": _is_backdated_secret_vote,
    "answer changed after an early end": _is_changed_after_early_end,
    "removal while the line is broken": _is_removal_out_of_reach,
    "new teller without steady peers": _is_cut_off_without_steady_peers,
    "line returns after a phone's last try": _is_line_back_between_tries,
    "two of three tellers miss a revocation": _is_revocation_missed_by_two,
    "stall among several tellers": _is_stalled_among_several,
}


def find_limit(diary: Diary, act: Act) -> str | None:
    return next((name for name, applies in LIMITS.items() if applies(diary, act)), None)
