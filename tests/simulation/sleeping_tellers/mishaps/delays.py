"""How long members may have to wait for a sole teller's result. Caution must not make every vote slow."""

from collections import Counter
from collections.abc import Collection

from .play import Diary
from .story import DAY, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Story
from .village import NAMES

GATE_WAIT = 3 * DAY
"""For how long a sole teller waits for its phones' gate, before the extension."""
BRIEF_GATE = HOUR
"""A gate that a teller has had for no longer than this gains no wait."""
_ASSEMBLY_GATE_WAIT = 10 * MINUTE
_COUNT = SECOND
_SECRET_COUNT = 11 * SECOND
_RESTART = 2 * MINUTE
_ASSEMBLY_EXTENSION = 5 * MINUTE
_COMMUNES = 4
_APPROVALS = 3


def is_settled(diary: Diary, time: int) -> bool:
    """Return whether those who had not voted by `time` could not change the outcome, as far as a teller can see."""
    return is_settled_by(diary, [act for act, at in diary.acts.items() if at < time])


def is_settled_by(diary: Diary, acts: Collection[Act]) -> bool:
    """Like `is_settled`, for the votes among these acts."""
    choices = diary.map_choices(acts)
    tally = Counter(choices.values())
    if diary.story.kind == "endorsement":
        return tally["yes"] >= _APPROVALS or len(choices) - tally["yes"] > _COMMUNES - _APPROVALS
    missing = len(set(NAMES) - choices.keys())
    if "secret" in diary.story.kind:
        return not missing
    return tally["yes"] > tally["no"] + missing or tally["no"] >= tally["yes"] + missing


def _measure_laptop_delay(story: Story) -> int:
    """Return the cost of a laptop that goes off. If it is the only steady peer, that looks like a broken line."""
    if story.laptop_off_at is None or story.has_gate or story.kind in FEDERAL_KINDS:
        return 0
    return _ASSEMBLY_EXTENSION if "assembly" in story.kind else DAY


def find_allowed_delay(diary: Diary) -> int | None:
    """Return how long after the first deadline the ballot has to end, or None if only the law `ends` applies."""
    story = diary.story
    if story.tellers > 1 or story.changes or story.skews or len(story.outages) > 1:
        return None
    count = _SECRET_COUNT if "secret" in story.kind else _COUNT
    if not story.outages:
        return count + _measure_laptop_delay(story)
    (outage,) = story.outages
    if outage.how not in ("no line", "no gate") or outage.then is not None or story.kind in FEDERAL_KINDS:
        return None
    count += _RESTART * len(outage.restarts)
    if "assembly" in story.kind:
        return count + _ASSEMBLY_GATE_WAIT * story.has_gate + _ASSEMBLY_EXTENSION + MINUTE
    is_brief = story.has_gate and outage.begin - story.gate_since <= BRIEF_GATE
    is_open = not is_settled(diary, outage.begin)
    if is_brief and not is_open and (outage.how == "no gate" or not story.has_steady_peer):
        return count + MINUTE
    return count + GATE_WAIT * (story.has_gate and is_open and not is_brief) + DAY + MINUTE
