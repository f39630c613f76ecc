"""Take single checks out of the door, and find stories in which the laws notice that.

`python -m tests.adversary.removed_checks` keeps the seeds in `seeds.json` that still work, and searches if none does.
"""

import argparse
import json
from collections.abc import Callable
from contextlib import ExitStack
from fractions import Fraction
from pathlib import Path
from pkgutil import resolve_name
from typing import Any, NamedTuple
from unittest.mock import patch

from folkmoot_protocol.council.rules import NEWEST_RULES

from .councils import prepare
from .stories import choose_setting, play

SEEDS = Path(__file__).with_name("seeds.json")
_MOST_STORIES = 20_000


class Removal(NamedTuple):
    """function: its path below `folkmoot_protocol.council`. instead: takes the real function, and then its
    arguments.
    """

    function: str
    instead: Callable[..., Any]
    law: str


def _always(value: Any) -> Callable[..., Any]:
    return lambda *arguments, **named: value


def _at_assemblies(real, state, consent):
    return consent.way == "assembly" or real(state, consent)


REMOVALS = {
    "acceptances": Removal("epoch.door.is_accepted_in_term", _always(True), "tellers in term"),
    "asked": Removal("epoch.door.asks_majority", _always(True), "most were asked"),
    "plain questions": Removal("epoch.door.find_decision_fault", _always(""), "most were asked a question"),
    "quorum": Removal("epoch.door._has_quorum", _always(True), "quorum"),
    "two at an assembly": Removal("epoch.door._has_quorum", _at_assemblies, "quorum"),
    "signatures": Removal("epoch.door.has_enough_signatures", _always(True), "signatures"),
    "five matters": Removal("epoch.door.changes_who_decides", _always(False), "signatures"),
    "erasure": Removal("epoch.door.count_needed_signatures", _always(0), "erasure"),
    "devices": Removal("epoch.door._is_signed_by", _always(True), "signatures"),
    "shares": Removal("epoch.door.has_share_majority", _always(True), "shares"),
    "classes": Removal("epoch.door._count_missing_by_class", _always({}), "classes"),
    "lots": Removal("epoch.door._fills_vacant_office", _always(True), "lot"),
    "first day": Removal("epoch.door.ends_first_day", lambda real, _, effect: hasattr(effect, "charter"), "signatures"),
    "winners": Removal(
        "epoch.door.drop_unbacked_winners", lambda real, state, effect, *_: (effect, []), "winner beats no one"
    ),
    "share of votes": Removal("epoch.door.compute_needed_backing", _always(Fraction(0)), "winner's share"),
    "endorsements": Removal("epoch.door.find_endorsement_fault", _always(""), "endorsement"),
    "waiting": Removal("federation.waiting_effects.has_to_wait", _always(False), "delegates only propose"),
}


def _wrap(function: str, wrapper: Callable[..., Any]) -> Any:
    real = resolve_name(path := f"folkmoot_protocol.council.{function}")
    return patch(path, lambda *arguments, **named: wrapper(real, *arguments, **named))


def is_noticed(name: str, seed: int) -> bool:
    """Return whether a story breaks the expected law once a check is removed."""
    function, instead, law = REMOVALS[name]
    prepare(choose_setting(seed, NEWEST_RULES))  # Other stories share this council, so it needs the whole door.
    with _wrap(function, instead):
        return law in play(seed).laws


def _list_decisive(names: list[str], seed: int) -> set[str]:
    """Return the checks whose removal would change any answer in a story. That saves playing it once for each."""
    decisive = set()
    prepare(choose_setting(seed, NEWEST_RULES))
    with ExitStack() as stack:
        for name in names:

            def compare(real, *arguments, name=name, **named):
                if (answer := real(*arguments, **named)) != REMOVALS[name].instead(real, *arguments, **named):
                    decisive.add(name)
                return answer

            stack.enter_context(_wrap(REMOVALS[name].function, compare))
        return set() if play(seed).broken else decisive


def main() -> int:
    argparse.ArgumentParser(description=__doc__).parse_args()
    known = json.loads(SEEDS.read_text())
    seeds = {name: [seed for seed in known.get(name, ()) if is_noticed(name, seed)] for name in REMOVALS}
    for seed in range(_MOST_STORIES):
        lines = ",\n".join(f'  "{name}": {sorted(found)}' for name, found in seeds.items())
        SEEDS.write_text(f"{{\n{lines}\n}}\n")
        if not (missing := [name for name in REMOVALS if not seeds[name]]):
            return 0
        if seed % 250 == 0:
            print(f"seed {seed}, looking for: {', '.join(missing)}", flush=True)  # noqa: T201  # run by hand
        for name in _list_decisive(missing, seed):
            if is_noticed(name, seed):
                seeds[name].append(seed)
    return 1


if __name__ == "__main__":
    raise SystemExit(main())
