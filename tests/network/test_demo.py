"""Tests of the demo as a newcomer runs it, with real processes.

Its nodes and commands run in a process that is already started.
"""

import json
import os
import subprocess
import sys
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot import command_line as cli
from folkmoot.cli.commands.demo import verify_at
from folkmoot.errors import Refused
from folkmoot.runtime.demo.deadlines import MissedDeadline, keep_deadline
from folkmoot.runtime.demo.federation_story import play_ferry_story
from folkmoot.runtime.demo.village import DemoNetwork
from tests.support.harness.clocks import Clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

ROOT = Path(__file__).resolve().parents[2]


def run_moot(*words: str, home: Path, program: Sequence[str]) -> "subprocess.CompletedProcess[str]":
    environment = {**os.environ, "MOOT_HOME": str(home), "PYTHONPATH": str(ROOT)}
    return subprocess.run([*program, *words], env=environment, capture_output=True, text=True, check=False)


@pytest.mark.slow
@pytest.mark.long
def test_proposal_of_a_commune_is_in_force_once_two_endorse_it(
    tmp_path: Path, village_clock: Clock, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The story is played once, for `--json`. The command without that option gets its lines and results again."""
    lines: list[str] = []

    def play(village, tell, verify):
        return play_ferry_story(village, lambda line: (lines.append(line), tell(line)), verify)

    def replay(village, tell, verify):
        for line in lines:
            tell(line)
        return facts

    def run_demo(story, *options: str) -> str:
        monkeypatch.setattr("folkmoot.runtime.demo.federation_story.play_ferry_story", story)
        with pytest.raises(SystemExit) as end:
            cli.main(["demo", *options])
        printed = capsys.readouterr()
        assert end.value.code == 0, printed.err
        return printed.out

    monkeypatch.setenv("MOOT_HOME", str(tmp_path / "own"))
    monkeypatch.setattr(
        "folkmoot.runtime.demo.village.interrupt_on_termination", lambda: None
    )  # This is pytest's process.
    with village_clock.hurrying():
        facts = json.loads(run_demo(play, "--json", "--keep", str(tmp_path / "homes")))
    check_short_story(run_demo(replay))
    assert [node["name"] for node in facts["nodes"]] == ["Mill", "Barn", "Quay", "River Watch"]
    assert len({node["state_digest"] for node in facts["nodes"]}) == 1
    assert {node["state"] for node in facts["nodes"]} == {"in force"}
    assert facts["decided"] is True
    # Hana was instructed to say no; Eva was recalled, and Finn represented Barn.
    seats = {seat["council"]: (seat["told"], seat["said"], seat["vote"]) for seat in facts["seats"]}
    assert seats == {"Mill": ("yes", None, "yes"), "Barn": (None, "yes", "yes"), "Quay": ("no", "yes", "no")}
    assert facts["ballot"]["result"] == "2-1"
    assert (facts["ballot"]["signatures"], facts["ballot"]["tellers"]) == (3, 4), "Mill's computer was off"
    assert (facts["endorsed"], facts["refused"]) == (["Barn", "Mill"], ["Quay"])
    assert (facts["trace"]["steps"], facts["trace"]["mine"]) == (2, True)
    assert not (tmp_path / "own").exists(), "the demonstration leaves one's own home alone"
    assert not list((tmp_path / "homes").glob("*/run.json")), "every node has ended"


def check_short_story(printed: str) -> None:
    """Check that the story is short, and ends with the verdict."""
    words = printed.rpartition("Three communes")[2].split()  # A busy computer may have started again.
    assert len(words) < 650
    rest = " ".join(words)
    for event in ("overruled", "recalls her", "switches it off", "the reviewer", "proves nothing", "| Genuine:"):
        assert event in rest
        rest = rest.partition(event)[2]
    assert "This is your Valley." in rest
    assert "You agreed, and this was counted." in rest


@covered_by(
    "tests/network/test_demo.py::test_step_that_succeeds_too_late_misses_the_deadline",
    "tests/network/test_demo.py::test_proposal_of_a_commune_is_in_force_once_two_endorse_it",
)
@pytest.mark.slow
@pytest.mark.long
def test_story_says_that_a_deadline_was_missed_and_starts_again(tmp_path: Path, village_clock: Clock) -> None:
    """The first attempt is late at the end of the vote, and the second one at its beginning."""
    last_steps = ["Her substitute Finn", "Ben puts her text"]
    lines: list[str] = []
    endings: list[str] = []

    def tell(line: str) -> None:
        if "The councils have missed the deadline" in " ".join(line.split()) and lines:
            endings.append(" ".join(" ".join(lines).split()))
            lines.clear()
            if not last_steps:
                raise KeyboardInterrupt  # The test above plays the rest.
        elif lines:
            lines.append(line)
        elif last_steps[0] in line:
            del last_steps[0]
            village_clock.pass_by(600)
            lines.append(line)

    with closing(DemoNetwork(tmp_path)) as village, pytest.raises(KeyboardInterrupt):
        play_ferry_story(village, tell, verify_at)
    first, second = endings
    assert "Just before the count" not in first
    assert "Mill decides to vote yes" not in second


def test_step_that_succeeds_too_late_misses_the_deadline(clock: Clock) -> None:
    def take_too_long() -> None:
        with keep_deadline(60) as deadline:
            clock.pass_by(120)
            deadline.check()

    with pytest.raises(MissedDeadline, match="The time to vote was over"):
        take_too_long()


def test_refusal_before_the_deadline_is_not_blamed_on_a_busy_computer() -> None:
    with pytest.raises(Refused, match="a fault"), keep_deadline(86_400):
        raise Refused("demo-command", "a fault")


@pytest.mark.slow
@pytest.mark.long
def test_five_nodes_decide_after_a_partition_and_a_killed_node(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    with warm_moot.clock.hurrying():
        done = run_moot(
            "demo",
            "--street",
            "--json",
            "--keep",
            str(tmp_path / "homes"),
            home=tmp_path / "own",
            program=[warm_moot.moot],
        )
    assert done.returncode == 0, done.stderr
    (line,) = done.stdout.splitlines()
    facts = json.loads(line)
    assert [node["name"] for node in facts["nodes"]] == ["Hall", "Ana", "Ben", "Cleo", "Dan"]
    assert all(sorted(node) == ["council", "name", "operations", "state_digest"] for node in facts["nodes"])
    assert len({node["state_digest"] for node in facts["nodes"]}) == 1
    assert len({node["operations"] for node in facts["nodes"]}) == 1
    assert facts["decided"] is True
    assert facts["verified"] is True
    assert facts["adopted"]["number"] == 2
    assert len(set(facts["digests_while_cut"])) == 2
    assert facts["killed"]["kept"] is True
    ballot = facts["ballot"]
    assert (ballot["voted"], ballot["revision"], ballot["signatures"], ballot["tellers"]) == (4, 1, 1, 1)
    assert ballot["elected"] == ["Cleo"]
    assert ballot["beyond_recall"] is True
    assert ballot["verified"] is True
    assert not (tmp_path / "own").exists(), "the demonstration leaves one's own home alone"
    # The hall's node holds no person's key, and every node has stopped.
    assert not list((tmp_path / "homes" / "hall" / "people").glob("*.key"))
    assert not list((tmp_path / "homes").glob("*/run.json"))


@pytest.mark.slow
def test_demo_refuses_a_folder_that_is_not_empty(tmp_path: Path) -> None:
    (tmp_path / "mine.txt").write_text("mine")
    done = run_moot("demo", "--keep", str(tmp_path), home=tmp_path / "own", program=[sys.executable, "-m", "cli"])
    assert done.returncode == 1
    assert done.stderr == f"moot: {tmp_path} is not empty. Choose a new folder.\n"
    assert (tmp_path / "mine.txt").read_text() == "mine"
