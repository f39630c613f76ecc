"""A release that knows no services stores their operations, and agrees on the council's state."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.councils.small_councils import wire
from tests.unit.features.test_services import Care

from .earlier_releases import WITHOUT_VOTE_RETRIES, Releases

pytestmark = [pytest.mark.slow, pytest.mark.long]

STORE_AND_READ_BACK = """
import sys
from contextlib import closing
from pathlib import Path

import trio
from node.councils.council_service import CouncilService
from node.storage.store import Store

for envelopes in ([bytes.fromhex(line) for line in sys.stdin], []):
    with closing(Store(Path("database"))) as store:
        service = CouncilService(store, lambda: 0, bytes(32))
        service.load()
        trio.run(service.submit, envelopes)
        (council,) = service.councils.values()
        print(len(council.dag.rows), council.digest().hex())
assert not Path(sys.modules["node"].__path__[0], "features", "services").exists()
"""


def test_earlier_release_stores_a_service_and_reaches_the_same_state(tmp_path: Path, releases: Releases) -> None:
    care = Care()
    care.vote(care.open(), Ada=[1, None], Ben=[2, 4], Cyd=[2, 4])
    assert care.it.step == "graded"
    care.adopt(care.amend(action="end"))
    assert care.it.step == "ended"
    world = care.c.world
    done = subprocess.run(
        [sys.executable, "-c", STORE_AND_READ_BACK],
        env={**os.environ, "PYTHONPATH": str(releases.get(WITHOUT_VOTE_RETRIES))},
        cwd=tmp_path,
        input="\n".join(wire(one).hex() for one in world.said),
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines() == [f"{len(world.said)} {world.council.digest().hex()}"] * 2
