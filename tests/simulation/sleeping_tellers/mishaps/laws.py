"""The laws that a disturbed run has to keep, apart from the exceptions in `limits`.

ends: the ballot has a result, or members are told that it has lapsed.
prompt: it ends no later than `delays` allows.
why: members are shown a reason for each extension, and for a lapse.
late: no vote counts that was cast after the last deadline, beyond the allowed difference between clocks.
confirmed: a confirmed vote that counts in the calm run also counts here.
same: the result and the counted votes are those of the calm run.
told: so are the fate and the reason that each voter is shown.
repeat: an assembly's vote lapses only if the missing voters could decide. If all vote again, one repetition is enough.
undo: a repetition has the outcome that it would have with the confirmed votes of those who did not vote again.

The calm run has no extension. What members did during one, they do there before the deadline.
"""

from collections import Counter
from collections.abc import Collection, Mapping
from itertools import combinations
from typing import NamedTuple

from node.support.clock_limits import MAX_OFFSET_MS

from .delays import find_allowed_delay, is_settled_by
from .limits import find_limit
from .play import Diary, play
from .story import MINUTE, SECOND, Act, Story

LAWS = ("ends", "prompt", "why", "late", "confirmed", "same", "told", "repeat", "undo")


class Verdict(NamedTuple):
    """name: `held`, `excepted`, `repeated`, `lapsed openly`, or the broken law. limits: the needed exceptions."""

    name: str
    diary: Diary
    limits: frozenset[str] = frozenset()
    details: str = ""


def check(story: Story) -> Verdict:
    diary = play(story)
    if diary.outcome.result == "open" and not diary.has_failed:
        return Verdict("ends", diary)
    if delay := _describe_excess_delay(diary):
        return Verdict("prompt", diary, details=delay)
    if not all(diary.reasons):
        return Verdict("why", diary, details=str(diary.reasons))
    if diary.repetitions:
        return _check_repetitions(diary)
    if diary.has_failed and diary.outcome.result != "declined" and story.has_mishap:
        return Verdict("lapsed openly", diary, details=diary.reasons[-1])
    limits = {act: limit for act in diary.acts if (limit := find_limit(diary, act))}
    late = [act for act in diary.counted - limits.keys() if diary.acts[act] > diary.deadlines[-1] + MAX_OFFSET_MS]
    if late:
        return Verdict("late", diary, details=str(late))
    verdict = _compare(diary, ())
    if verdict.name not in LAWS:
        return verdict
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
    if not (story.has_mishap or is_laptop_alone) or is_settled_by(diary, diary.confirmed):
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


def _describe_excess_delay(diary: Diary) -> str:
    allowed = find_allowed_delay(diary)
    delay = diary.ended_at - diary.story.length
    return "" if allowed is None or delay <= allowed else f"ended after {delay} ms, instead of {allowed}"


def _is_timely(diary: Diary, act: Act) -> bool:
    return diary.acts[act] < diary.deadlines[-1] and act.method != "revoke_afterwards"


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


def _compare(diary: Diary, excepted: Collection[Act]) -> Verdict:
    calm = play(_build_calm_story(diary, excepted))
    if delay := _describe_excess_delay(calm):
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
    # Readers cannot know that a teller took a late revocation for timely. They only see that it left the vote out.
    for act in excepted:
        if act.method.startswith("revoke") and actual.told.get(act.arguments[0]) == ("omitted", None):
            differences.pop(act.arguments[0], None)
    # A confirmed vote that an exception leaves out is not late, and its voter has to be told so.
    omissions = list(differences.values()).count((("late", None), ("omitted", None)))
    if len(differences) > min(omissions, len(diary.confirmed.intersection(excepted))):
        return Verdict("told", diary, details=str(differences))
    return Verdict("held", diary)
