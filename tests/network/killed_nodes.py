"""Kill nodes while they write, and check that nothing is lost: `python -m tests.network.killed_nodes --kills 100 --seed
1`.

A real node is killed with SIGKILL at random moments while someone writes through it, and another member's node receives
what it passes on. After every kill its disk is read: it must contain everything that was acknowledged, and everything
that the other node has received.
"""

import argparse
import os
import random
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from folkmoot.cli.actions.signing import Signer, connect_to_node
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.selection import own_membership, pick_council
from folkmoot.client import process_of
from folkmoot.client.signer import AttachmentList
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.serialization.log_export import check_log
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.kinds import Comment
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, MemberPair, RunningNode, found_together, run_in_thread
from tests.warm_moot import PreloadedMoot

__all__ = ["KillReport", "main", "signer_of", "start_node", "write_until_stopped"]

ROOT = Path(__file__).parents[2]
_MAX_KILL_DELAY = 0.4  # seconds until a kill


@dataclass
class KillReport:
    """The results of several rounds of killing a node. faults: the operations that were lost, in sentences."""

    kills: int = 0
    acknowledged: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)


@contextmanager
def start_node(home: Home, warm: PreloadedMoot | None = None) -> Iterator[subprocess.Popen[str]]:
    """Start the node of a data folder as a separate process; kill it when the block ends.

    warm: a `moot` that starts at once. The process is then the small program that asks it to run the node.
    """
    fresh = [sys.executable, "-c", "import cli; cli.main(['node', 'run'])"]
    node = subprocess.Popen(
        fresh if warm is None else [str(warm.folder / "moot"), "node", "run"],
        env={**os.environ, "MOOT_HOME": str(home.path), "PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    assert node.stdout is not None
    assert node.stderr is not None
    try:
        if not (first_line := node.stdout.readline()).startswith("Node started"):
            node.kill()  # otherwise the test would wait for more output
            raise AssertionError(first_line + node.stderr.read())
        yield node
    finally:
        node.kill()
        node.communicate()


def signer_of(home: Home, name: str) -> Signer:
    """Unlock a person's keys, and return her signer for the only council of this data folder."""
    os.environ["MOOT_HOME"] = str(home.path)
    caller = CommandContext(name)
    client = connect_to_node(caller)
    line = pick_council(client, None)
    secrets = Keystore(home.config.keys_dir, cost=CHEAP).unlock(name, PASSPHRASE.encode())
    return Signer(client, line, own_membership(client, caller, line), name, lambda: secrets)


def _write_comment(signer: Signer, text: str) -> str:
    """Write a comment on the council, and return its id once the node has acknowledged it."""
    attached = AttachmentList.empty()
    body = Comment(parse_operation_id(signer.council.council), attached.add(text))
    return signer.sign_body("comment.write", body, attached, [signer.council.council])


def write_until_stopped(signer: Signer) -> tuple[list[str], str]:
    """Write comments until the node stops or has no room; return the acknowledged ids, and the refusal's message."""
    ids: list[str] = []
    try:
        while True:
            ids.append(_write_comment(signer, f"word {len(ids)} " * 20))
    except Refused as refused:
        # A killed node seems to be starting if its port closes before its lock ends.
        if refused.rule not in ("node-stopped", "no-node", "node-starting", "store", "host-disk"):
            raise
        return ids, refused.message


def read_stored_ids(home: Home) -> set[str]:
    """Return the ids of the operations on the disk of a node that was killed."""
    store = Store(home.config.database_path)
    try:
        return {format_operation_id(saved.id) for chunk in store.load_operation_chunks() for saved in chunk}
    finally:
        store.close()


def list_received_ids(other: RunningNode) -> set[str]:
    """Return the ids of the operations that the other member's node has received."""
    return {format_operation_id(id) for council in other.node.service.councils.values() for id in council.dag.ids}


def run_kill_rounds(folder: Path, kills: int, seed: int, warm: PreloadedMoot | None = None) -> KillReport:
    """Kill a node this many times while someone writes through it, and check its disk after each time.

    seed: determines the moments at which it is killed.
    """
    chance = random.Random(seed)
    results = KillReport()
    home = Home(folder / "ana")
    home.person("ana")
    with run_in_thread(folder / "ben") as other:
        ben = other.home
        ben.person("ben")
        with start_node(home, warm) as node:
            found_together(MemberPair(home, ben), "--min", "1")
            os.kill(process_of(home.config), signal.SIGKILL)
            node.wait()
        for _ in range(kills):
            with start_node(home, warm) as node:
                signer = signer_of(home, "ana")
                # On a busy computer, the node could otherwise be killed before it has acknowledged anything.
                results.acknowledged.append(_write_comment(signer, "The first word."))
                killer = threading.Timer(
                    _MAX_KILL_DELAY * chance.random(), os.kill, (process_of(home.config), signal.SIGKILL)
                )
                killer.start()
                results.acknowledged += write_until_stopped(signer)[0]
                killer.join()
                node.wait()
            results.kills += 1
            on_disk = read_stored_ids(home)
            for what, ids in (("acknowledged", set(results.acknowledged)), ("passed on", list_received_ids(other))):
                if ids - on_disk:
                    results.faults.append(
                        f"kill {results.kills}: {len(ids - on_disk)} operations were {what} and are lost"
                    )
        with start_node(home, warm):
            log = folder / "log"
            home.moot("export", str(log))
    with log.open("rb") as file:
        results.faults += check_log(file).faults
    return results


def main() -> int:
    """Kill nodes as the command's options say, and print the faults; return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--kills", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        results = run_kill_rounds(Path(folder), args.kills, args.seed)
    print(f"{results.kills} kills, {len(results.acknowledged)} operations acknowledged, {len(results.faults)} faults")  # noqa: T201  # a command
    for fault in results.faults:
        print(fault)  # noqa: T201  # a command
    return 1 if results.faults else 0


if __name__ == "__main__":
    sys.exit(main())
