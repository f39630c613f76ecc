"""How long members may have to wait for a sole teller: the break, the listening, and one extension."""

from typing import NamedTuple

from .play import Absence, Diary
from .story import COMMUNE, FEDERAL_KINDS, MINUTE, SECOND

_COUNT = SECOND
_SECRET_COUNT = 11 * SECOND
_LISTENING = MINUTE
_LONG_LISTENING = 6 * MINUTE
_ROUND_TRIP = 11 * SECOND
"""How long a teller may wait for a witness after a break, and for its own next tick."""
_RECOVERY = 10 * MINUTE
_STARTS = ("restart", "crash", "restore")
_ENDORSEMENT_EXTENSIONS = 3
_NEVER = 1 << 62


class _Break(NamedTuple):
    """A time in which votes may not reach the teller.

    is_long: whether it lasts for over a minute, or ends with a start.
    stops_teller: whether the teller cannot even give up meanwhile.
    """

    begin: int
    end: int
    is_long: bool
    stops_teller: bool


def _build_break(absence: Absence) -> _Break:
    outage = absence.outage
    end = absence.end + outage.sync_delay + _RECOVERY * (outage.how in ("crash", "restore"))
    is_long = absence.end - absence.begin > MINUTE or outage.how in _STARTS or bool(outage.restarts)
    return _Break(absence.begin, end, is_long, outage.how not in ("no line", "no gate"))


def _list_breaks(diary: Diary) -> list[_Break]:
    """Return the outages of the teller and its successors. The loss of its only witness looks like one."""
    story = diary.story
    breaks = [_build_break(absence) for absence in diary.absences if absence.outage.name != COMMUNE]
    has_other_witness = story.has_gate or story.kind in FEDERAL_KINDS or story.uses_hall
    if story.laptop_off_at is not None and not has_other_witness:
        breaks.append(_Break(story.laptop_off_at, _NEVER, is_long=True, stops_teller=False))
    return sorted(breaks)


def _find_latest_close(breaks: list[_Break], deadline: int, overtime: int) -> int:
    """Return by when the teller has to close an attempt."""
    close = deadline
    for one in breaks:
        listening = _LONG_LISTENING if one.is_long else _LISTENING
        if one.begin <= close and one.end > deadline - listening:
            close = max(close, max(deadline, one.end) + listening + _ROUND_TRIP)
    return _find_next_run(breaks, min(close, deadline + overtime))


def _find_next_run(breaks: list[_Break], time: int) -> int:
    """Return by when the teller can do what is due at `time`. After a return, it may first wait for a sync."""
    for one in breaks:
        if one.stops_teller and one.begin <= time < one.end + _LISTENING:
            time = one.end + _LISTENING + _ROUND_TRIP
    return time


def _has_right_clocks(diary: Diary) -> bool:
    story = diary.story
    outages = [absence.outage for absence in diary.absences]
    has_wrong_time = any(outage.how.startswith("clock") or outage.unset_for for outage in outages)
    return not (story.skews or story.wrong_clock or has_wrong_time)


def describe_excess_delay(diary: Diary) -> str:
    """Return what took too long, or an empty string. Only a sole teller is judged, and only if all clocks are right."""
    story = diary.story
    if not story.has_sole_teller or not _has_right_clocks(diary):
        return ""
    breaks = _list_breaks(diary)
    extended = diary.deadlines[:-1]
    if len(extended) > (_ENDORSEMENT_EXTENSIONS if story.kind == "endorsement" else 1):
        return f"it was extended {len(extended)} times"
    for deadline, close in zip(diary.deadlines, diary.closes, strict=False):
        allowed = _find_latest_close(breaks, deadline, story.overtime) + _COUNT
        if close > allowed:
            return f"closed {close - deadline} ms after a deadline, instead of {allowed - deadline}"
        missed = [one for one in breaks if one.is_long and one.begin <= close and one.end > deadline - MINUTE]
        if deadline in extended and not missed:
            return "it was extended without a break of over a minute"
    count = _SECRET_COUNT if "secret" in story.kind else _COUNT
    last_close = max([diary.deadlines[-1], *diary.closes])
    if diary.ended_at > _find_next_run(breaks, last_close + count):
        return f"ended {diary.ended_at - last_close} ms after the close"
    return ""
