"""Play stories with and without mishaps of the tellers. The exit code is 1 if one breaks a law."""

import argparse
import logging
import sys
import traceback
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack
from functools import partial
from pprint import pformat

from tests.support.harness.libsodium_cache import cache_libsodium

from .laws import LAWS, check
from .random_stories import draw_story

_FAILURES = (*LAWS, "error")
_TEAMS = ("sole teller", "several tellers")
_Counts = Counter[tuple[str, str]]
"""(heading, what is counted) -> how often."""


def _check_seed(seed: int, *, shows_diary: bool, allows_exceptions: bool) -> tuple[_Counts, str]:
    """Return the counts of one story, and what to print about it."""
    logging.disable()
    story = draw_story(seed)
    team = "sole teller" if story.has_sole_teller else "several tellers"
    try:
        with cache_libsodium():
            verdict = check(story, allows_exceptions=allows_exceptions)
    except Exception:  # noqa: BLE001  # A long search has to go on, and to name the seed.
        return Counter([(team, "error")]), f"seed {seed}: error: {traceback.format_exc()}"
    diary = verdict.diary
    counts = Counter([(team, verdict.name), *(("exceptions", limit) for limit in verdict.limits)])
    if not diary.story.has_liar:
        counts["honest tellers", "ballots"] = 1
        counts["honest tellers", "extended"] = int(len(diary.deadlines) > 1)
        counts["honest tellers", "extensions"] = len(diary.deadlines) - 1
        counts["honest tellers", "lapsed"] = int(verdict.name == "lapsed openly")
    text = f"{pformat(diary, width=120)}\n" if shows_diary else ""
    if verdict.name in (*LAWS, "lapsed openly"):
        text += f"seed {seed}, {team}: {verdict.name} {verdict.details}\n"
    return counts, text


def main() -> int:
    parser = argparse.ArgumentParser(prog=f"python -m {__package__}", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--stories", type=int, default=300, help="how many stories (300)")
    parser.add_argument("--jobs", type=int, default=1, help="how many processes (1)")
    parser.add_argument("--diary", action="store_true", help="print each story, and what happened in it")
    parser.add_argument("--no-exceptions", action="store_true", help="let no exception excuse a story")
    options = parser.parse_args()
    seeds = range(options.first, options.first + options.stories)
    totals: _Counts = Counter()
    check_seed = partial(_check_seed, shows_diary=options.diary, allows_exceptions=not options.no_exceptions)
    with ExitStack() as stack:
        run_each = map if options.jobs == 1 else stack.enter_context(ProcessPoolExecutor(options.jobs)).map
        for counts, text in run_each(check_seed, seeds):
            totals.update(counts)
            sys.stdout.write(text)
            sys.stdout.flush()
    for heading in (*_TEAMS, "exceptions", "honest tellers"):
        entries = [f"{count} {name}" for (group, name), count in totals.most_common() if group == heading]
        sys.stdout.write(f"{heading}: {'; '.join(entries) or 'none'}\n")
    failures = {team: sum(totals[team, name] for name in _FAILURES) for team in _TEAMS}
    for team, failed in failures.items():
        played = sum(count for (group, _), count in totals.items() if group == team)
        sys.stdout.write(f"{team}: {failed} of {played} stories break a law\n")
    return int(any(failures.values()))
