"""Run the programs of `docs/examples` against a real node, with keys from `moot device program`."""

import os
import subprocess
from datetime import UTC, datetime
from pathlib import Path

from folkmoot import Person
from folkmoot.runtime.demo.village import Home
from folkmoot.testing import people

EXAMPLES = Path(__file__).parents[3] / "docs" / "examples"
QUICK = {"durations": {"notice": 0, "discussion": 0, "grace": 1}, "size": {"min": 1, "reason": "a test"}}


def export_key(person: Person, council: str, file: Path) -> Path:
    """Save a key with which a program can do everything that the person can do in a council."""
    options = ("--may", "everything", "-c", council, "--key", str(file), "--wait")
    Home("hall", person.home).moot_as(person.name, "device", "program", "App", *options)
    return file


def run_program(*command: str | Path, folder: Path, home: Path) -> subprocess.CompletedProcess[str]:
    """Run a command in `folder`, without the checkout on Python's path."""
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | {"MOOT_HOME": str(home)}
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)


def check_delegate_app(*command: str | Path, folder: Path) -> None:
    """Check that an app shows the mandate and the instruction, and reports a vote only if the tellers have it."""
    with people("ana", "ben") as (ana, ben):
        mill, valley = ben.found("Mill", **QUICK), ana.found("Valley", template="federation", **QUICK)
        founder, member = ana.at(valley), ben.at(mill)
        member.wait_for(member.federate(founder.invite_councils()))
        member.mandate(ben.stand(mill, valley))
        founder.wait_for(*founder.seat(mill))
        key = export_key(ben, valley, folder / "app.key")
        ferry = founder.open_ballot("A ferry?", lasts="1d")
        wood = founder.open_ballot("Which wood?", lasts="1d", options=["Oak", "Ash"], rule="schulze-winning")
        member.wait_for(member.instruct(ferry, "yes"))

        voted = run_program(*command, key, wood, "Ash > Oak", folder=folder, home=ben.home)
        assert voted.returncode == 0, voted.stderr
        (cast,) = (row["cast"] for row in founder.get(f"/ballots/{wood}")["votes"] if row["cast"])
        assert (cast["choice"], cast["seen"]) == ([[1], [0]], 1)
        until = datetime.fromtimestamp(member.get("/mandates")[0]["until"] / 1000, UTC).date()
        lines = voted.stdout.splitlines()
        assert lines[0] == f"ben represents Mill until {until}."
        assert lines[lines.index(f"{ferry} A ferry?") + 2] == "  Instruction: yes"
        assert lines[lines.index(f"{wood} Which wood?") + 2] == "  Instruction: none"
        assert lines[-1].startswith("The tellers have your vote.")

        defiant = run_program(*command, key, ferry, "no", folder=folder, home=ben.home)
        assert "instructed" in defiant.stderr
        assert lines[-1] not in defiant.stdout
