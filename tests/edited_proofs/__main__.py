"""Search for edited proofs that break a law: `python -m tests.edited_proofs --seeds 10`.

The search prints the first finding of each kind and goes on. The exit code is then 1. Ctrl-C prints the tally so far.
"""

import argparse
import re
import sys
from contextlib import suppress
from pathlib import Path
from random import Random

from tests.support.harness.libsodium_cache import cache_libsodium

from .counted_votes import SCENES
from .honest_files import list_honest_files
from .logs import search_log
from .page import open_page
from .readable_files import search_readable
from .search import EditSearch, Judge
from .sole_teller import search_lies
from .survey_sums import search_survey_sum
from .trees import unpack
from .typed_seals import search_seals

_LIES_PER_STEP = 5


def _parse_arguments(argv):
    parser = argparse.ArgumentParser(prog="python -m tests.edited_proofs", description=__doc__)
    parser.add_argument("--seeds", type=int, default=1, help="how many times to search each file (1)")
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--steps", type=int, default=100, help="how many single edits to try in each file (100)")
    parser.add_argument("--only", default="", metavar="PATTERN", help="only the files whose names match this")
    parser.add_argument("--save", type=Path, metavar="FOLDER", help="write the file of each printed finding there")
    return parser.parse_args(argv)


def _search_file(judge, honest, seed, steps):
    chance = Random(f"{seed} {honest.name}")
    EditSearch(judge, honest, chance).run(steps)
    search_seals(judge, honest, chance)
    if unpack(honest.data)["sort"] == "folkmoot certificate":
        search_readable(judge, honest, chance, steps // 4)
    if honest.name in SCENES:
        search_lies(judge, honest.name, SCENES[honest.name](), chance, steps * _LIES_PER_STEP)


def _name_kind(finding):
    """Return what two findings share if they probably have the same cause."""
    fault = re.split(r" = |: [\[C]", finding.fault)[0][:60]
    place = str(finding.story[-1]) if fault.startswith("only") else ""
    return re.sub(r"\d+", "N", f"{fault} {place.rpartition(' at ')[2]}")


def main(argv=None):
    """Search, and print the findings and a tally; return the exit code."""
    options = _parse_arguments(argv)
    files = [one for one in list_honest_files() if re.search(options.only, one.name)]
    kinds = set()
    with open_page() as page, suppress(KeyboardInterrupt):
        judge = Judge(page)
        for seed in range(options.first, options.first + options.seeds):
            for honest in files:
                _search_file(judge, honest, seed, options.steps)
                _print_new_kinds(judge.findings, kinds, seed, options.save)
            for name, search in (("log", search_log), ("survey sum", search_survey_sum)):
                if re.search(options.only, name):
                    search(judge, Random(f"{seed} {name}"), options.steps)
                    _print_new_kinds(judge.findings, kinds, seed, options.save)
    for name, count in sorted(judge.tally.items()):
        print(f"{count:7} {name}")
    print(f"{len(kinds)} kinds of findings")
    return 1 if kinds else 0


def _print_new_kinds(findings, kinds, seed, folder):
    """Print and save the findings whose kinds are not in `kinds`, add these, and empty `findings`."""
    for finding in sorted(findings, key=lambda one: len(one.story)):
        if _name_kind(finding) in kinds:
            continue
        kinds.add(_name_kind(finding))
        print(f"{len(kinds)}. seed {seed}: {finding}", flush=True)
        if folder is not None:
            folder.mkdir(parents=True, exist_ok=True)
            (folder / f"{len(kinds)}.proof").write_bytes(finding.data)
    findings.clear()


if __name__ == "__main__":
    with cache_libsodium():
        sys.exit(main())
