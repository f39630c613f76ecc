"""Test that the guide's first bot hears every outcome of three tiers in order, while it is killed with SIGKILL."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field
from itertools import groupby
from pathlib import Path

import pytest

from folkmoot.runtime.demo.village import DemoNetwork, Home
from folkmoot.testing import ReadyFederation, federation
from folkmoot.views.schemas import NodeAnswer
from tests.support.nodes.example_programs import EXAMPLES

MILLERS = [f"miller{letter}" for letter in "abcdefghij"]
"""Smaller communes report no figures."""
_ANNOUNCEMENT = re.compile(r"(?:Decided|Update): .*")


@dataclass
class Noticeboard:
    """The example, as a process in `folder`, with all that it has printed."""

    folder: Path
    home: Path
    output: str = ""
    _process: "subprocess.Popen[str]" = field(init=False)

    @contextmanager
    def running(self, *answers: str) -> Iterator[None]:
        """Start it, type the answers to its questions, and kill it when the block ends."""
        with subprocess.Popen(
            [sys.executable, EXAMPLES / "noticeboard.py"],
            cwd=self.folder,
            env={**os.environ, "MOOT_HOME": str(self.home)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as self._process:
            assert self._process.stdin is not None
            assert self._process.stdout is not None
            self._process.stdin.writelines(f"{answer}\n" for answer in answers)
            self._process.stdin.close()  # A further question ends it with an error.
            try:
                yield
            finally:
                self._process.kill()
                self.output += self._process.stdout.read()
        assert self._process.returncode == -signal.SIGKILL

    def wait_for(self, words: str) -> None:
        assert self._process.stdout is not None
        while words not in self.output:
            line = self._process.stdout.readline()
            assert line, self.output
            self.output += line

    def list_announcements(self) -> list[str]:
        """List them without repeats: if it is killed before it has saved its cursor, the last one comes again."""
        return [line for line, _ in groupby(_ANNOUNCEMENT.findall(self.output))]


def disconnect(region: ReadyFederation, *people: str) -> AbstractContextManager[None]:
    """Cut the network between these people's nodes."""
    homes = {name: Home(name, region.people[name].home) for name in people}
    for home in homes.values():
        home.peer = home.client().get("/v1/node", NodeAnswer).peer
    return DemoNetwork(Path(), homes).disconnect(*([name] for name in people))


@pytest.mark.long
def test_a_killed_bot_answers_and_hears_every_outcome_of_three_tiers_in_order(tmp_path: Path) -> None:
    tiers = {"Coast": {"Port": ["gus", "hal"]}, "Mill": MILLERS}
    with federation("Region", tiers, separate_nodes=True) as region:
        clock = region.clock
        port = region.at("gus", "Port")
        coast = region.at("gus", "Coast")
        top = region.at("gus")
        key = ("--may", "everything", "-c", "Port", "--key", str(tmp_path / "Noticeboard.key"), "--wait")
        region.by("hal", "device", "program", "Noticeboard", *key)
        clock.advance("1h")
        (tmp_path / "noticeboard.cursor").write_text(port.get("/decisions", cursor="now")["cursor"])
        bot = Noticeboard(tmp_path, region.people["hal"].home)
        hal = region.at("hal", "Port")

        def wait_for_answer() -> None:
            hal.client.wait(None, lambda: not list(hal.questions(wait=False)) or None, 60)

        # It answers a vote of its own commune, and hears the result while it runs.
        port.vote(port.open_ballot("A bench?", lasts="2d"), "yes")
        clock.advance("1m")
        with bot.running("yes"):
            wait_for_answer()
            clock.advance("3d")
            bot.wait_for("Decided: A bench?")

        # Each tier decides while it is dead, in another order than they asked. It is killed after the first outcome.
        coast.vote(coast.open_ballot("A pier?", lasts="9d"), "no")
        port.open_ballot("A well?", lasts="8d")
        toll = top.open_ballot("A toll?", lasts="7d")
        top.vote(toll, "no")
        region.at(MILLERS[0]).vote(toll, "no")
        clock.advance("14d")
        with bot.running():
            bot.wait_for("Decided: A toll?")

        # It answers two tiers up. Mill is then cut off until after the result, so its figure arrives later.
        ferry = top.open_ballot("A ferry?", lasts="7d")
        clock.advance("1h")
        for name in MILLERS[:6]:
            region.at(name, "Mill").instruct(ferry, "yes")
        (question,) = port.questions(wait=False)
        port.answer(question, "yes")
        with bot.running("yes"):
            wait_for_answer()
            clock.advance("1h")
            with disconnect(region, "gus", MILLERS[0]):
                clock.advance("12d")
                bot.wait_for("Decided: A ferry?")
                # Once it has announced a further outcome, it cannot repeat the ferry with the new figure.
                port.vote(port.open_ballot("A lamp?", lasts="2d"), "yes")
                clock.advance("3d")
                bot.wait_for("Decided: A lamp?")
        clock.advance("1h")
        with bot.running():
            bot.wait_for("At least 6 of the 12 members")

    heard = bot.list_announcements()
    expected = [
        r"Decided: A bench\? Approved, 2 to 0",
        r"Decided: A toll\? Region: Not approved",
        r"Decided: A well\? No one voted",
        r"Decided: A pier\? Coast: Not approved",
        r"Decided: A ferry\? Region: Approved: 2 of 2 communes said yes\. No commune has reported",
        r"Decided: A lamp\? Approved, 1 to 0",
        r"Update: A ferry\? Region: Approved: 2 of 2 communes said yes\. At least 6 of the 12 members",
    ]
    assert len(heard) == len(expected), heard
    assert all(map(re.match, expected, heard)), heard
