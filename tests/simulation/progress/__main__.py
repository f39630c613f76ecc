"""Play stories in which tellers fail, lie and are replaced: `python -m tests.simulation.progress --stories 5000`.

The search goes on after a story has broken a law, and the exit code is then 1. Ctrl-C prints the results so far.
"""

import argparse
import gc
import json
import sys
import traceback
from collections import Counter
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import asdict
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from tests.simulation.sleeping_tellers.__main__ import load_earlier_program

from .planted_faults import FAULTS
from .scenario import PROFILES, Result, Scenario, run_beside, run_story
from .script import SCENES

_SHOWN_BYTES = 3


def _parse_arguments(argv: Sequence[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.progress", description=__doc__)
    parser.add_argument("--stories", type=int, default=100, help="how many seeds to play (100)")
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--scene", choices=SCENES, help="this scene alone")
    parser.add_argument("--profile", choices=list(PROFILES), help="begin with tellers of this profile alone")
    parser.add_argument("--beside", metavar="COMMIT", help="let about half of the tellers run this commit's program")
    parser.add_argument("--fault", choices=list(FAULTS), help="plant a fault, which should be found")
    parser.add_argument("--log", type=Path, help="add a line of JSON for each story to this file, and skip those in it")
    parser.add_argument("--diary", action="store_true", help="print what happens in each story")
    return parser.parse_args(argv)


def _search(options: argparse.Namespace, records: list[dict[str, Any]]) -> None:
    """Play the stories that `records` lacks, and add a record for each."""
    played = {Scenario(record["scene"], record["profile"], record["seed"], record["fault"]) for record in records}
    with ExitStack() as stack:
        run = run_story
        if options.beside is not None:
            folder = Path(stack.enter_context(TemporaryDirectory()))
            run = partial(run_beside, earlier=load_earlier_program(options.beside, folder))
        for seed in range(options.first, options.first + options.stories):
            scenario = Scenario.draw(seed, options.scene, options.profile, options.fault)
            if scenario in played:
                continue
            result = run(scenario)
            if options.diary:
                _print_diary(result)
            record = asdict(scenario) | {"result": str(result.violation or "ok"), "tally": +result.story.tally}
            records.append(record)
            if options.log is not None:
                with options.log.open("a") as log:
                    log.write(json.dumps(record) + "\n")


def _abbreviate(value: object) -> object:
    if isinstance(value, list):
        return [_abbreviate(item) for item in value]
    if isinstance(value, dict):
        return {name: _abbreviate(item) for name, item in value.items()}
    return value[:_SHOWN_BYTES].hex() if isinstance(value, bytes) else value


def _print_diary(result: Result) -> None:
    story = result.story
    print(story.script)
    for entry in story.diary:
        what = entry.what
        if not isinstance(what, str):
            what = f"{_abbreviate(what.operation.id)} {what.operation.kind} {_abbreviate(what.operation.body)}"
        print(f"{entry.time / 1000:12.3f} {entry.node:5} {what}")
    if result.violation is not None:
        traceback.print_exception(result.violation, file=sys.stdout)


def main(argv: Sequence[str] | None = None) -> int:
    """Play the stories, and print what has happened in them; return the exit code."""
    options = _parse_arguments(argv)
    records: list[dict[str, Any]] = []
    if options.log is not None and options.log.exists():
        records += map(json.loads, options.log.read_text().splitlines())
    with suppress(KeyboardInterrupt):
        _search(options, records)
    tally: Counter[str] = Counter()
    for record in records:
        tally.update(record["tally"])
    for name, count in sorted(tally.items()):
        print(f"{count:7} {name}")
    failed = [record for record in records if record["result"] != "ok"]
    for record in failed:
        print("--scene {scene} --profile {profile} --first {seed}: {result}".format(**record))
    print(f"{len(records)} stories, of which {len(failed)} broke a law")
    return 1 if failed else 0


if __name__ == "__main__":
    gc.set_threshold(100_000, 50, 50)  # Stories create many objects that live long.
    sys.exit(main())
