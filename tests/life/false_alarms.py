"""Search for false alarms of phones: `python -m tests.life.false_alarms --seeds 2000`.

These communes mostly vote, and no other law is checked. Unlike in `laws.py`, one copy follows a commune from its start.
"""

import sys
from argparse import ArgumentParser
from collections import Counter
from collections.abc import Callable
from itertools import groupby
from random import Random

from folkmoot.formats.i18n.languages import list_languages
from folkmoot_protocol.council.charter import NEWEST_RULES
from tests.life.assemblies import AssembliesFeature
from tests.life.ballots import BallotsFeature
from tests.life.commune import DAY
from tests.life.counting_computer import TellerEvents
from tests.life.feature_registry import FEATURES
from tests.life.life_events import LifeEvents
from tests.life.motions import MotionsFeature
from tests.life.phone_checks import PhoneObserver, list_results
from tests.life.stories import Start, Step, _choose, _do, format_steps, parse_steps
from tests.support.pages.phone_copies import Phone, run_phones

__all__ = ["follow_commune"]

_EVENTS = [
    feature
    for feature in FEATURES
    if isinstance(feature, AssembliesFeature | BallotsFeature | LifeEvents | MotionsFeature | TellerEvents)
]
_EVENTS_PER_COMMUNE = 7
_SEEDS_PER_PROCESS = 25
"""After this many communes, Node.js is started again in the next language, which also frees their copies."""


def _choose_start(seed: int, rules: str) -> Start:
    return Start(4 + seed % 3, rules)


def follow_commune(seed: int, rules: str, new_phone: Callable[[bytes, bytes], Phone]) -> tuple[Counter[str], list[str]]:
    """Simulate a commune whose votes are interrupted by random events. Return the counts of checks, and the faults."""
    start, chance = _choose_start(seed, rules), Random(seed)
    c, done, faults = start.begin(), list[Step](), list[str]()
    observer = PhoneObserver(new_phone(c.council.id, b""))
    votes = [f"{chance.choice(c.here())} vote 1 {chance.randrange(12)}" for _ in range(start.size + 1)]
    planned = parse_steps("; ".join([f"Ada {chance.choice(('ask', 'ask', 'ask_whom', 'ask_rules'))}", *votes]))
    if seed % 5 == 0:
        planned = parse_steps(AssembliesFeature.usual[seed % 2])
    length = len(planned) + _EVENTS_PER_COMMUNE
    interruptions = chance.sample(range(1, length), _EVENTS_PER_COMMUNE)
    for number in range(length):
        if not c.here():
            break
        step = _choose(c, 100 + number, chance, _EVENTS) if number in interruptions else planned.pop(0)
        if _do(c, step):
            done.append(step)
            if list_results(c) or chance.random() < 0.2:
                faults += observer.find_faults(c)
    for _ in range(2):
        c.off = False
        c.pass_by(8 * DAY)
        faults += observer.find_faults(c)
    observer.counts["results"] += len(list_results(c))
    observer.counts["confirmed votes"] += sum(len(ballot.seen) for ballot in list_results(c))
    return observer.counts, [f"seed {seed}: {fault}\n  {format_steps(done)}" for fault in dict.fromkeys(faults)]


def main() -> int:
    """Print each fault with its story, and then how much was checked."""
    parser = ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=20)
    parser.add_argument("--rules", default=NEWEST_RULES)
    options = parser.parse_args()
    seeds, totals = range(options.first, options.first + options.seeds), Counter[str]({"faults": 0})
    for number, batch in groupby(seeds, lambda seed: seed // _SEEDS_PER_PROCESS):
        with run_phones(list_languages()[number % len(list_languages())]) as new_phone:
            for seed in batch:
                counts, faults = follow_commune(seed, options.rules, new_phone)
                totals.update(counts, faults=len(faults))
                sys.stdout.writelines(f"{fault}\n" for fault in faults)
    summary = ", ".join(f"{name}: {number}" for name, number in sorted(totals.items()))
    sys.stdout.write(f"{len(seeds)} communes; {summary}\n")
    return bool(totals["faults"])


if __name__ == "__main__":
    sys.exit(main())
