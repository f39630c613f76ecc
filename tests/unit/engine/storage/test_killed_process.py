"""Tests: if a process is killed while it writes to the database, everything that it had confirmed is stored."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from folkmoot.engine.storage.store import Store
from tests.support.councils.small_councils import Person, World, wire

ADA = Person("Ada")

_WRITER = """
import os
import sys
from pathlib import Path
import trio
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.log.operation import decode_envelope

async def main(path, envelopes):
    service = CouncilService(Store(path), lambda: 0, bytes(32))
    service.load()
    for data in envelopes:
        (outcome,) = await service.submit([data])
        line = f"{type(outcome).__name__} {outcome.id.hex()}\\n"
        # Without a buffer, `print` writes each word separately, so the kill could leave half a line.
        os.write(sys.stdout.fileno(), line.encode())
    await trio.sleep_forever()

lines = [bytes.fromhex(line) for line in Path(sys.argv[2]).read_text().split()]
trio.run(main, Path(sys.argv[1]), lines)
"""


@pytest.mark.slow
@pytest.mark.parametrize("acknowledged", [1, pytest.param(7, marks=pytest.mark.long), 40])
def test_acknowledged_operations_survive_a_kill(tmp_path: Path, acknowledged: int) -> None:
    world = World()
    for n in range(60):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{n}",))
    envelopes = [wire(e) for e in world.said]
    (tmp_path / "said").write_text("\n".join(data.hex() for data in envelopes))
    command = [sys.executable, "-c", _WRITER, str(tmp_path / "store.db"), str(tmp_path / "said")]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=Path.cwd()) as writer:
        assert writer.stdout is not None
        outcomes = [writer.stdout.readline().split() for _ in range(acknowledged)]
        os.kill(writer.pid, signal.SIGKILL)
        outcomes += [line.split() for line in writer.stdout.read().splitlines()]
    assert {name for name, _ in outcomes} == {"Accepted"}
    saved = [row.id.hex() for chunk in Store(tmp_path / "store.db").load_operation_chunks() for row in chunk]
    assert saved[: len(outcomes)] == [id for _, id in outcomes]
    assert len(saved) - len(outcomes) in (0, 1)
