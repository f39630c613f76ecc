"""Play random stories in which members plot against their council, and print those that break a law."""

import argparse
import gc
import traceback
from collections import Counter
from collections.abc import Callable
from functools import partial
from itertools import groupby
from multiprocessing import Pool
from textwrap import fill
from time import process_time

from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION

from .restores import play_restores
from .stories import BEFORE_THE_DOOR, Outcome, play


def _play_timed(story: Callable[[int], Outcome], seed: int) -> tuple[Outcome, float]:
    start = process_time()
    try:
        outcome = story(seed)
    except Exception as error:  # noqa: BLE001  # reported as a finding, without ending a long search
        outcome = Outcome(seed, [f"no {type(error).__name__}: {error}"], Counter(), traceback.format_exc(-5))
    return outcome, process_time() - start


def _print_totals(seen: Counter[str]) -> None:
    print("In how many stories each occurred:")
    for group, names in groupby(sorted(seen), lambda name: name.partition(": ")[0]):
        counts = [f"{name.partition(': ')[2]} {seen[name]}" for name in names]
        text = f"{len(counts)} of {len(OPERATION_KINDS)} were inserted" if group == "kind" else "; ".join(counts)
        print(fill(f"{group}: {text}", 120, initial_indent="  ", subsequent_indent="      "), flush=True)


def main(arguments: list[str] | None = None) -> int:
    versions = list(RULES_BY_VERSION)
    parser = argparse.ArgumentParser(prog="python -m tests.adversary", description=__doc__)
    parser.add_argument("--stories", type=int, default=200, help="how many; a single one is always printed")
    parser.add_argument("--first", type=int, default=0, metavar="SEED", help="the seed of the first story")
    parser.add_argument("--jobs", type=int, default=1, help="how many processes")
    parser.add_argument("--rules", default=NEWEST_RULES, choices=versions[versions.index(BEFORE_THE_DOOR) :])
    parser.add_argument("--restores", action="store_true", help="stories about backups, under the newest rules")
    parser.add_argument("--voters-decide", action="store_true", help="councils with a quorum of a fifth")
    terms = parser.parse_args(arguments)
    story = play_restores if terms.restores else partial(play, rules=terms.rules, voters_decide=terms.voters_decide)
    seeds = range(terms.first, terms.first + terms.stories)
    seen, laws, failed, spent = Counter[str](), Counter[str](), 0, 0.0
    with Pool(terms.jobs, gc.set_threshold, (50_000,)) as pool:
        for done, (outcome, seconds) in enumerate(pool.imap(partial(_play_timed, story), seeds, 10), 1):
            if terms.stories == 1 or outcome.laws - laws.keys():
                print(outcome.describe(), flush=True)
            elif outcome.broken:
                print(outcome.describe().partition("\n")[0], flush=True)
            seen.update(outcome.seen.keys())
            laws.update(outcome.laws)
            failed, spent = failed + bool(outcome.broken), spent + seconds
            if done % 5000 == 0 or done == terms.stories > 1:
                _print_totals(seen)
            if done % 250 == 0 or done == terms.stories:
                print(
                    f"{failed} of {done} stories break a law, {spent / done:.3f} s each", dict(laws) or "", flush=True
                )
    return int(failed > 0)


if __name__ == "__main__":
    raise SystemExit(main())
