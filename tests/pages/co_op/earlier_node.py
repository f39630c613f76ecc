"""Lea's own computer, which runs a release without services and plans, and has to agree with the co-op's server."""

import shutil
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from node.engine.home.keystore import NodeKeys
from tests.network.earlier_releases import ROOT, WITHOUT_VOTE_RETRIES, extract_release, preload_release
from tests.pages.co_op.fixture import CoOp
from tests.pages.large_council import Computer
from tests.pages.valleys import LEA
from tests.support.councils.small_councils import seed, wire
from tests.warm_moot import PreloadedMoot

PATIENCE = 1800  # s, on the nodes' clock


@contextmanager
def run_earlier_node(co_op: CoOp, folder: Path, beside: PreloadedMoot) -> Iterator[Computer]:
    """Run the node, which knows the server's address and only the founding of Hill."""
    program = extract_release(WITHOUT_VOTE_RETRIES, folder / "program", "tests/support")
    shutil.copy(ROOT / "tests" / "loopback_dns" / "sitecustomize.py", program)
    with preload_release(WITHOUT_VOTE_RETRIES, folder, beside) as moot:
        node = Computer(folder / "home", NodeKeys(LEA.node_seed, seed("teller", "nobody's")), warm=moot)
        node.program = program
        server = co_op.hill.hall.ask("GET", "/v1/node")
        node.settle("/ip4/127.0.0.1/tcp/0", [f"{server['addresses'][0].partition('/p2p/')[0]}/p2p/{server['peer']}"])
        node.hold([wire(one) for one in co_op.world.said])
        node.on()
        try:
            yield node
        finally:
            node.end(signal.SIGTERM)


def expect_agreement(co_op: CoOp, node: Computer, council: str = "Hill") -> None:
    """Wait until `node` has the same operations, epoch and state of a council as the server."""
    path, limit = f"/v1/councils/{co_op.find_council(council)}", co_op.clock.current_time() + PATIENCE

    def compare() -> bool | None:
        answers = [one.ask("GET", path) for one in (co_op.hill.hall, node)]
        ours, theirs = ([answer.get(key) for key in ("operations", "epoch", "state_digest")] for answer in answers)
        assert all(ours)
        assert ours == theirs or co_op.clock.current_time() < limit, (ours, theirs)
        return ours == theirs or None

    co_op.clock.wait_for(compare)
