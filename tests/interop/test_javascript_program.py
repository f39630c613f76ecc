"""Test of the JavaScript client with which people's own programs act in a council, against a real node. The key files
are those that `moot device program` writes.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.testing import hall_at
from scripts.npm import assemble

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_program_can_follow_events_comment_propose_and_vote(tmp_path: Path) -> None:
    package = tmp_path / "node_modules" / "folkmoot"
    package.parent.mkdir()
    assemble(package)
    shutil.copy(Path(__file__).with_name("program.mjs"), tmp_path)
    with hall_at(tmp_path / "hall", "ana", "ben") as hall:
        hall.by("ana", "device", "program", "Bot", "--may", "comment", "--key", str(tmp_path / "bot.key"), "--wait")
        hall.by("ben", "device", "program", "C", "--may", "everything", "--key", str(tmp_path / "c.key"), "--wait")
        with subprocess.Popen(
            ["node", "program.mjs", "bot.key", "c.key"],
            cwd=tmp_path, env={**os.environ, "MOOT_HOME": str(hall.home)}, stdout=subprocess.PIPE, text=True,
        ) as program:  # fmt: skip
            assert program.stdout is not None
            lines = map(json.loads, program.stdout)
            about = next(lines)
            assert about["me"] == "ana"
            types = (package / "program.d.ts").read_text()
            assert about["exports"] == sorted(re.findall(r"(?m)^export (?:function|class) (\w+)", types))
            assert next(lines) == "ready"
            hall.by("ben", "ballot", "open", "A bench?", "--in", "2d")
            comment, rest = next(lines)["comment"], next(lines)
        assert program.returncode == 0
        assert rest["voted"] == 1
        client = Client(load_config(hall.home))
        council = f"/v1/councils/{hall.council}"
        operation = client.get(f"{council}/operations/{comment}", dict)
        assert (operation["kind"], operation["without_effect"]) == ("comment.write", None)
        proposal = client.get(f"{council}/proposals/{rest['proposal']}", dict)
        assert proposal["title"] == "A bench"
        own = client.get(f"{council}/operations/{rest['own']}", dict)
        assert (own["body"]["variety"], own["body"]["grams"]) == ({"attachment": 0}, 40)
        assert rest["proposal"] in own["deps"]
        assert [len(version["files"]) for version in proposal["versions"]] == [0, 1]
