"""Run seven real nodes over bad connections: `python -m tests.soak`. The exit code is 1 if an invariant is violated.

python -m tests.soak --minutes 60 --kills 100
python -m tests.soak --minutes 5 --proxies --json
"""

import argparse
import json
import logging
import resource
import shutil
import sys
import tempfile
import time
from pathlib import Path

from tests.support.nodes.node_processes import InvariantError

from .network_links import can_use_namespaces, create_namespaces, create_proxies
from .soak import NODES, Report, Soak, can_fake_clocks


def main() -> int:
    """Run the soak test; return the exit code."""
    parser = argparse.ArgumentParser(prog="python -m tests.soak", description="Seven real nodes on bad lines.")
    parser.add_argument("--minutes", type=float, default=10.0, help="for how long (10)")
    parser.add_argument("--kills", type=int, default=0, help="go on until so many nodes were killed")
    parser.add_argument(
        "--patience", type=float, default=30.0, help="seconds in which all must hold the same once lines are back (30)"
    )
    parser.add_argument(
        "--seed", type=int, default=int(time.time()), help="decides what happens, as far as the machine lets it"
    )
    parser.add_argument("--proxies", action="store_true", help="proxies on loopback, though namespaces would work")
    parser.add_argument("--keep", type=Path, help="a folder for the homes, kept afterwards")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    options = parser.parse_args()
    logging.basicConfig(level=logging.WARNING)
    network = create_proxies if options.proxies or not can_use_namespaces() else create_namespaces

    def show_progress(report: Report) -> None:
        if sys.stderr.isatty():
            width = shutil.get_terminal_size().columns - 1
            print(f"\r\033[K{report.words()[:width]}", end="", file=sys.stderr, flush=True)

    # A node that crashes writes a core dump to its home.
    hard_limit = resource.getrlimit(resource.RLIMIT_CORE)[1]
    resource.setrlimit(resource.RLIMIT_CORE, (hard_limit, hard_limit))
    folder = options.keep or Path(tempfile.mkdtemp(prefix="moot-soak-"))
    with network(NODES) as places:
        soak = Soak(places, folder, options.seed, clocks=can_fake_clocks())
        try:
            soak.run(options.minutes, options.kills, options.patience, show_progress)
        except InvariantError as broken:
            print(f"\nseed {options.seed}: {broken}\nThe homes are kept in {folder}.", file=sys.stderr)
            return 1
        if sys.stderr.isatty():
            print("\r\033[K", end="", file=sys.stderr)
    if options.keep is None:
        shutil.rmtree(folder)
    print(json.dumps(soak.report.data()) if options.json else soak.report.words())
    return 0


if __name__ == "__main__":
    sys.exit(main())
