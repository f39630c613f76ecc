"""The laws that a disturbed run has to keep, apart from the exceptions in `limits`.

ends: the ballot has a result, or members are told that it has lapsed.
prompt: it ends no later than `delays` allows.
why: members are shown a reason for each extension, and for a lapse.
late: no vote counts that was cast after the end (`Diary.end`), beyond the allowed difference between clocks.
equal: a backdated vote fares like an honest one of the same moment.
confirmed: a confirmed vote that counts in the calm run also counts here.
same: the result and the counted votes are those of the calm run.
told: so are the fate and the reason that each voter is shown.
repeat: an assembly's vote lapses only if the missing voters could decide. If all vote again, one repetition is enough.
undo: a repetition has the outcome that it would have with the confirmed votes of those who did not vote again.

The calm run has no overtime and no extension. What members did during these, they do there before the deadline.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Set
from dataclasses import replace
from itertools import combinations
from typing import NamedTuple

from folkmoot.support.clock_limits import MAX_OFFSET_MS

from .delays import describe_excess_delay
from .limits import find_limit, list_hidden_revocations
from .play import Diary, play
from .story import COMMUNES, MINUTE, SECOND, Act, Outage, Story

LAWS = ("ends", "prompt", "why", "late", "equal", "confirmed", "same", "told", "repeat", "undo")
_CHANGE_PERIOD = 10 * MINUTE


class Verdict(NamedTuple):
    """name: `held`, `excepted`, `repeated`, `lapsed openly`, or the broken law. limits: the needed exceptions."""

    name: str
    diary: Diary
    limits: frozenset[str] = frozenset()
    details: str = ""


def check(story: Story, *, allows_exceptions: bool = True) -> Verdict:
    diary = play(story)
    if diary.outcome.result == "open" and not diary.has_failed:
        return Verdict("ends", diary)
    if delay := describe_excess_delay(diary):
        return Verdict("prompt", diary, details=delay)
    if not all(diary.reasons):
        return Verdict("why", diary, details=str(diary.reasons))
    if diary.repetitions:
        return _check_repetitions(diary)
    if diary.has_failed and diary.outcome.result != "declined" and story.has_mishap:
        return Verdict("lapsed openly", diary, details=diary.reasons[-1])
    limits = {act: limit for act in diary.acts if allows_exceptions and (limit := find_limit(diary, act))}
    late = [act for act in diary.counted - limits.keys() if diary.acts[act] > diary.end + MAX_OFFSET_MS]
    if late:
        return Verdict("late", diary, details=str(late))
    if "backdated secret vote" not in limits.values() and (gain := _describe_gain_by_backdating(diary)):
        return Verdict("equal", diary, details=gain)
    verdict = _compare(diary, ())
    if verdict.name not in LAWS:
        return verdict
    hidden = list_hidden_revocations(diary) if allows_exceptions else set()
    if hidden and _compare(diary, (), misinformed=hidden).name not in LAWS:
        return Verdict("excepted", diary, frozenset(["clock is slow"]))
    # An exception only moves its act to the other side of the deadline. All that follows from that has to agree.
    for size in range(1, len(limits) + 1):
        for excepted in combinations(limits, size):
            if _is_plausible(diary, excepted) and _compare(diary, excepted).name not in LAWS:
                return Verdict("excepted", diary, frozenset(limits[act] for act in excepted))
    return verdict._replace(details=f"{verdict.details}; exceptions tried: {limits}")


def _check_repetitions(diary: Diary) -> Verdict:
    story = diary.story
    details = ", ".join(diary.repetitions)
    is_laptop_alone = story.laptop_off_at is not None and not story.has_gate
    if not (story.has_mishap or is_laptop_alone) or diary.is_settled_by(diary.confirmed):
        return Verdict("repeat", diary, details="the vote lapsed without need")
    again = {name: choice for name, choice in diary.map_choices(diary.acts).items() if name not in story.walkouts}
    outcome = _get_outcome(diary.map_choices(diary.confirmed) | again)
    if "secret" in story.kind and story.walkouts:
        return Verdict("repeated", diary, details=details)  # No one knows how the walkouts had voted.
    if diary.repetitions[-1].split()[0] not in (outcome, "lapsed"):
        return Verdict("undo", diary, details=f"{outcome} became {details}")
    if _get_outcome(again) == outcome and diary.repetitions[0] == "lapsed":
        return Verdict("repeat", diary, details=details)
    return Verdict("repeated", diary, details=details)


def _get_outcome(choices: Mapping[str, str]) -> str:
    tally = Counter(choices.values())
    return "adopted" if tally["yes"] > tally["no"] else "rejected"


def _drop_backdating(outage: Outage) -> Outage:
    acts = tuple((at, act.drop_backdating()) for at, act in outage.acts)
    return replace(outage, acts=acts, then=outage.then and _drop_backdating(outage.then))


def _describe_gain_by_backdating(diary: Diary) -> str:
    """Return how the count differs from that of the same story with true times, or an empty string."""
    if all(act.method != "vote_backdated" for act in diary.acts):
        return ""
    story = diary.story
    acts = tuple((at, act.drop_backdating()) for at, act in story.acts)
    honest = play(replace(story, acts=acts, outages=tuple(map(_drop_backdating, story.outages)))).outcome
    actual = diary.outcome
    if (honest.result, honest.counted) == (actual.result, actual.counted):
        return ""
    return f"{honest.result} became {actual.result}: {sorted(honest.counted ^ actual.counted)}"


def _is_timely(diary: Diary, act: Act) -> bool:
    return diary.acts[act] < diary.end and act.method != "revoke_afterwards" and not _is_after_early_end(diary, act)


def _is_after_early_end(diary: Diary, act: Act) -> bool:
    """Return whether a commune changed its answer after tellers had rightly begun to close, since all had answered."""
    time = diary.acts[act]
    earlier = {one.arguments[0]: at for one, at in diary.acts.items() if one.method == "answer" and at < time}
    is_after_close = diary.closed_early_at is not None and diary.closed_early_at <= time
    if len(earlier) < COMMUNES or not is_after_close or act in diary.confirmed:
        return False
    return max(earlier.values()) + _CHANGE_PERIOD <= time


def _is_plausible(diary: Diary, excepted: Collection[Act]) -> bool:
    """Return False if these exceptions would make a counted vote late, or let a device vote after its revocation."""
    timely = {act for act in diary.acts if _is_timely(diary, act) != (act in excepted)}
    late_voters = [act.arguments[0] for act in diary.acts.keys() - timely if act.method == "vote_backdated"]
    if any(Act("revoke", (voter,)) in timely for voter in late_voters):
        return False
    return not any(act in diary.counted and _is_timely(diary, act) for act in excepted)


def _build_calm_story(diary: Diary, excepted: Collection[Act]) -> Story:
    story = diary.story
    last_planned = max(time for time, _ in story.acts)
    acts = []
    for place, (act, time) in enumerate(diary.acts.items()):
        if _is_timely(diary, act) == (act in excepted):
            acts.append((story.length + 5 * MINUTE + place * SECOND, act))
        else:
            acts.append((min(time, last_planned + place * SECOND // 2), act))
    return Story(story.kind, tuple(acts), days=story.days)


def _compare(diary: Diary, excepted: Collection[Act], misinformed: Set[str] = frozenset()) -> Verdict:
    """Compare a run with the calm one. misinformed: voters who may be told that a void vote was late, or left out."""
    calm = play(_build_calm_story(diary, excepted))
    if delay := describe_excess_delay(calm):
        return Verdict("prompt", diary, details=f"the calm run {delay}")
    expected = calm.outcome
    actual = diary.outcome
    details = f"{expected.result} became {actual.result}: {sorted(expected.counted ^ actual.counted)}"
    if (calm.counted & diary.confirmed) - diary.counted:
        return Verdict("confirmed", diary, details=details)
    if (expected.result, expected.counted) != (actual.result, actual.counted):
        return Verdict("same", diary, details=details)
    differences = {
        voter: (expected.told.get(voter), actual.told.get(voter))
        for voter in expected.told.keys() | actual.told.keys()
        if expected.told.get(voter) != actual.told.get(voter)
    }
    for voter in misinformed:
        if actual.told.get(voter) in (("late", None), ("omitted", None)):
            differences.pop(voter, None)
    # Readers cannot know that a teller took a late revocation for timely. They only see that it left the vote out.
    for act in excepted:
        if act.method.startswith("revoke") and actual.told.get(act.arguments[0]) == ("omitted", None):
            differences.pop(act.arguments[0], None)
    # A confirmed vote that an exception leaves out is not late, and its voter has to be told so.
    omissions = list(differences.values()).count((("late", None), ("omitted", None)))
    if len(differences) > min(omissions, len(diary.confirmed.intersection(excepted))):
        return Verdict("told", diary, details=str(differences))
    return Verdict("held", diary)
