"""How long members may have to wait for a sole teller's result. Caution must not make every vote slow."""

from collections import Counter

from .play import Diary
from .story import DAY, FEDERAL_KINDS, MINUTE, SECOND, Story
from .village import NAMES

GATE_WAIT = 3 * DAY
"""For how long a sole teller waits for its phones' gate, before the extension."""
_COUNT = SECOND
_SECRET_COUNT = 11 * SECOND
_RESTART = 2 * MINUTE
_ASSEMBLY_EXTENSION = 5 * MINUTE
_COMMUNES = 4
_APPROVALS = 3


def is_settled(diary: Diary, time: int) -> bool:
    """Return whether those who had not voted by `time` could not change the outcome, as far as a teller can see."""
    votes = [act for act, at in diary.acts.items() if act.method.startswith(("vote", "answer")) and at < time]
    choices = dict(act.arguments for act in votes)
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
    needs_gate = story.has_gate and not is_settled(diary, outage.begin)
    return count + _RESTART * len(outage.restarts) + GATE_WAIT * needs_gate + DAY + MINUTE
