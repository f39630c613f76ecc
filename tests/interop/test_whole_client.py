"""Test with a JavaScript client based only on the docs and the npm package: it founds a council and holds votes of
every kind.
"""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from scripts.npm import assemble
from tests.support.harness.child_processes import run_child
from tests.warm_moot import PreloadedMoot


@pytest.mark.long
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the client is for it")
def test_client_written_from_the_docs_founds_a_council_and_holds_votes(
    tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    home = tmp_path / "home"
    home.mkdir(mode=0o700)
    (home / "settings.toml").write_text(
        'listen = ["/ip4/127.0.0.1/tcp/0"]\napi_port = 0\nhall_port = 0\nmdns = false\n'
    )
    (tmp_path / "node_modules").mkdir()
    assemble(tmp_path / "node_modules" / "folkmoot")
    client = shutil.copy(Path(__file__).with_name("whole_client.mjs"), tmp_path)
    environment = {**os.environ, "MOOT_HOME": str(home)}
    subprocess.run([warm_moot.moot, "node", "start"], env=environment, check=True, capture_output=True)
    try:
        with run_child(["timeout", "120", "node", client, home], stdout=subprocess.PIPE) as program:
            # Sealing a secret vote is idle for a second, in which a fast clock would use up the time to vote.
            while program.stdout.readline() == "voted\n":
                with warm_moot.clock.hurrying():
                    assert program.stdout.readline() == "counted\n"
        assert program.returncode == 0
    finally:
        subprocess.run([warm_moot.moot, "node", "stop"], env=environment, check=True, capture_output=True)
