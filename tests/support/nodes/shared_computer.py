"""A council whose members run their commands on one computer."""

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.support.harness.clocks import Clock, use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, CommandResult, Home, run_in_thread

SECONDS = ("--seconds", PATIENCE)
WAIT = ("--wait", *SECONDS)
NAMES = ("ana", "ben", "cleo")


class Hall:
    """Several people who share one computer with a node. The test can advance the node's clock."""

    def __init__(self, home: Home, clock: Clock) -> None:
        self.home = home
        self.clock = clock
        for name in (*NAMES, "dora"):
            home.person(name)

    def moot(self, who: str, *args: str) -> CommandResult:
        """Run a `moot` command as `who`, which may be refused."""
        return self.home.moot("--as", who, *args, passphrase=PASSPHRASE)

    def sign(self, who: str, *args: str) -> CommandResult:
        """Run a `moot` command that signs as `who`; it must succeed."""
        done = self.moot(who, *args)
        assert done.code == 0, done.err
        return done

    def look(self, *args: str, who: str = "ana") -> CommandResult:
        """Run a `moot` command that only reads; it must succeed."""
        done = self.home.moot("--as", who, *args)
        assert done.code == 0, done.err
        return done

    def open(self, who: str, title: str, *args: str) -> str:
        """Open a ballot as `who`, wait until the teller has agreed to count it, and return its id.

        args: options of `moot ballot open`.
        """
        answer = self.sign(who, "ballot", "open", title, *args, *WAIT, "--json").json
        assert answer["state"] == "open"
        return str(answer["ballot"])

    def ballot(self, title: str, *until: str) -> Any:
        """Return a ballot as `moot ballot show` prints it.

        until: states to wait for. The clock is advanced to the ballot's deadline.
        """
        if until:
            self.clock.reach(self.ballot(title)["deadline"])
        # Wait for the epoch with this result, since a ballot that is opened meanwhile would be declined.
        wait = ("--wait", *("final" if state == "certified" else state for state in until), *SECONDS) if until else ()
        return self.look("ballot", "show", title, *wait, "--json").json


@contextlib.contextmanager
def found_mill(folder: Path, *options: str) -> Iterator[Hall]:
    """Found the council Mill with Ana, Ben and Cleo, whose charter has short periods. Dora is not a member.

    options: of `moot council found`.
    """
    with use_clock() as clock, run_in_thread(folder / "home", clock) as node:
        hall = Hall(node.home, clock)
        spans = ("--notice", "0", "--discussion", "0", "--grace", "1s", "--quorum", "at_least:1/2")
        size = ("--template", "working-group", "--min", "2", "--reason", "few")
        hall.home.found("ana", "--name", "Mill", "--purpose", "Flour", *size, *spans, *options)
        ticket = hall.sign("ana", "invite", "--uses", "5", "--json").json["ticket"]
        for index, name in enumerate(NAMES[1:], start=1):
            hall.sign(name, "join", ticket)
            for member in NAMES[:index]:
                hall.sign(member, "admit", name, *WAIT if member == NAMES[index - 1] else ())
        yield hall
