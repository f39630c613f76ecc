"""Tests of `moot` without a command: it shows what waits for this member and what has happened. The advised commands
work.
"""

import json
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.nodes.homes import PATIENCE, Home, RunningNode, run_in_thread

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.fixture
def home(tmp_path: Path) -> Iterator[Home]:
    """One computer with a node, where Ana and Ben have keys. Ana has founded the council Mill."""
    with run_in_thread(tmp_path / "home") as node:
        yield found_council(node)


def found_council(node: RunningNode) -> Home:
    for name in ("ana", "ben"):
        node.home.person(name)
    small = ("--min", "2", "--reason", "few", "--notice", "0", "--discussion", "0", "--grace", "1s")
    node.home.sign("--as", "ana", "council", "found", "--name", "Mill", *small)
    return node.home


def run_overview(home: Home, *who: str) -> str:
    done = home.moot(*who)
    assert (done.code, done.err) == (0, "")
    return done.out


def follow_advice(home: Home, who: str, text: str, *more: str) -> None:
    """Run the first command that the output `text` of `moot` advises, as `who`. more: further options."""
    advice = next(line for line in text.splitlines() if line.startswith("  moot "))
    home.sign("--as", who, *shlex.split(advice.partition("moot ")[2].replace("CHOICE", "yes")), *more)


def test_without_keys_the_overview_is_the_help_text(tmp_path: Path) -> None:
    done = Home(tmp_path / "home").moot()
    assert done.code == 2
    assert "moot council found" in done.err + done.out


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_the_overview_shows_open_tasks_and_news(home: Home) -> None:
    alone = run_overview(home, "--as", "ana")
    assert alone.startswith(
        "Mill: You are the only member so far. We can decide once there are 2 of us.\n  moot invite --uses 1\n"
    )
    assert "Nothing is waiting for you, ana." in alone

    home.sign("--as", "ben", "join", home.sign("--as", "ana", "invite", "--json").json["ticket"])
    asks = run_overview(home, "--as", "ana")
    assert "ana, one thing is waiting for you.\n\nben wants to join. Do you agree?\n  moot admit bafyrei" in asks
    follow_advice(home, "ana", asks.partition("is waiting for you.")[2], *WAIT)

    home.sign("--as", "ana", "propose", "A bell", "--text", "Brass.")
    home.sign("--as", "ana", "ballot", "open", "Bell?", "--in", "1h", *WAIT)
    both = run_overview(home)
    assert "ana, one thing is waiting for you.\n\n“Bell?”: You can vote until " in both
    assert "ben, 2 things are waiting for you.\n\n“Bell?”: You can vote until " in both
    assert "“A bell”: ana proposes this.\n  moot show 'A bell'" in both
    assert "Since your last visit" not in both, "the first look was a moment ago"
    assert "  ben has joined.\n    moot council show\n" in both
    follow_advice(home, "ben", both.partition("ben, 2 things")[2])
    follow_advice(home, "ana", both)
    home.sign("--as", "ana", "assent", "A bell")
    home.sign("--as", "ben", "assent", "A bell", *WAIT)
    earlier = json.loads(home.config.seen_path.read_bytes())
    home.config.seen_path.write_text(json.dumps({**earlier, "at": earlier["at"] - 2 * 3_600_000}))
    done = run_overview(home)
    assert "Nothing is waiting for you, ana.\n\nNothing is waiting for you, ben.\n\nSince your last visit " in done
    assert "  “A bell”: Decided today: 2 of us agreed.\n    moot minutes 'A bell'" in done
    (advice,) = {line for line in done.splitlines() if line.startswith("    moot minutes ")}
    assert "A bell" in home.moot(*shlex.split(advice)[1:]).out


def test_the_overview_reports_a_stopped_node(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    done = home.moot()
    assert (done.code, done.out) == (1, "")
    assert "moot node start" in done.err
