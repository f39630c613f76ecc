"""Lime Street, a council of about thirty people on three computers, for page tests. The test controls its clock."""

import contextlib
import json
import signal
import socket
import time
from collections.abc import Callable, Iterable, Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.schemas import CouncilAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft
from tests.pages.halls import ADA, BEN, CLEO, SETTINGS
from tests.pages.signatures import sign_assents, sign_votes
from tests.support.councils.small_councils import Person, World, attachment, seed, template_charter, wire
from tests.support.harness.clocks import Clock
from tests.support.nodes.node_processes import NodeProcess
from tests.warm_moot import PreloadedMoot

__all__ = ["COUNCIL", "DORA", "GRACE", "HANS", "NOOR", "OTHERS", "Computer", "MonthScenario", "run_month"]

COUNCIL = "Lime Street"
DAY = 86_400  # s
DORA, GRACE, HANS, NOOR = Person("Dora"), Person("Grace"), Person("Hans"), Person("Noor")
OTHERS = [
    Person(name)
    for name in (
        "Aiko", "Ali", "Dan", "Eva", "Finn", "Ines", "Ivo", "Jan", "Lea", "Lena", "Mei", "Nina", "Omar", "Pablo", "Priya", "Rosa",
        "Sara", "Tom", "Uma", "Will", "Yusuf", "Zoe",
    )
]  # fmt: skip
"""The members of the council whose pages the test does not open. It signs for them directly."""
FIRST_TIMEOUT, PATIENCE = 1.0, 200.0  # s
CLOCK_STEP = 60.0  # s


class Computer(NodeProcess):
    """A node of a test with web pages, which can be switched off and on."""

    def on(self) -> None:
        """Switch the computer on."""
        self.begin()
        self.ready()

    def off(self) -> None:
        """Shut the computer down cleanly."""
        code = self.end(signal.SIGTERM)
        assert code == 0, self.words()

    @property
    def running(self) -> bool:
        """Whether the computer is switched on."""
        return self._process is not None

    @property
    def client(self) -> Client:
        """A client of the computer's node."""
        return Client(load_config(self.home))

    @property
    def url(self) -> str:
        """The address of the node's pages."""
        url: str = self.ask("GET", "/v1/hall")["url"]
        return url


def found_lime_street() -> World:
    """Found the council as Ada, and admit the 28 neighbours who joined with her invitation, all at once.

    Hans and Ada each run a node.
    """
    world = World(
        ADA,
        template_charter("commune", COUNCIL, "What becomes of the street."),
        clock=_now() - 60 * DAY * 1000,
        named=True,
    )
    neighbours = [BEN, CLEO, DORA, GRACE, HANS, NOOR, *OTHERS]
    invitation = world.invite(ADA, uses=len(neighbours))
    requests = []
    for who in neighbours:
        node = who.listing(invitation.id) if who is HANS else {}
        body = {**who.enrolment(invitation.id), **node, "name": 0}
        envelope = Draft(
            world.council.id, derive_public_key(invitation.seed), invitation.depth + 1, (invitation.id,), world.clock, "council.request", body,
            (attachment(who.name),),
        ).signed(invitation.seed)  # fmt: skip
        world.insert(envelope)
        requests.append(envelope.operation.id)
    for request in requests:
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    assert len(world.council.head.members) == 1 + len(neighbours)
    return world


class MonthScenario:
    """A month in the life of the council, on three computers.

    `hall` is the main one, which counts the votes. `mill` is Hans's, and `home` is Ada's.
    """

    def __init__(self, world: World, clock: Clock, hall: Computer, mill: Computer, home: Computer) -> None:
        self.clock = clock
        self.hall, self.mill, self.home = hall, mill, home
        self.council = world.council.id
        self.place = f"/v1/councils/{format_operation_id(self.council)}"

    def pages(self, computer: Computer) -> str:
        """Return the address of the council's pages on a computer."""
        return f"{computer.url}/c/{format_operation_id(self.council)}"

    def here(self, computer: Computer) -> CouncilAnswer:
        """Return the council as the node on this computer knows it."""
        return computer.client.get(self.place, CouncilAnswer)

    # Actions of people who use no page in the story

    def agree(self, path: str, who: Iterable[Person]) -> None:
        """Let these people agree to a proposal or motion to which someone has agreed before.

        path: the path of its page, `/p/ID` or `/m/ID`.
        """
        sign_assents(self.hall, format_operation_id(self.council), path[3:], who)

    def vote(self, place: str, choices: Iterable[tuple[Person, Any]]) -> None:
        """Cast these votes directly, without a page.

        place: the path of the ballot's page, `/b/ID`.
        """
        sign_votes(self.hall, format_operation_id(self.council), place[3:], choices)

    # Time

    def day(self, days: int = 0) -> date:
        """Return the date in this many days."""
        return today(_now()) + timedelta(days=days)

    def passes(self, days: int) -> None:
        """Let this many days pass on all computers, and wait until those that are on hold the same operations."""
        self.clock.pass_by(days * DAY)
        self.alike()

    def until(self, computer: Computer, condition: Callable[[], bool]) -> None:
        """Wait until `condition` returns True, which depends on what a computer receives.

        Time moves forward now and then, so that disconnected nodes try again. In between it stands still, longer each
        time, so that a request can be answered however busy the processor is.
        """
        timeout = FIRST_TIMEOUT
        while timeout < PATIENCE:
            with contextlib.suppress(TimeoutError):
                return computer.client.wait(None, lambda: condition() or None, timeout)
            self.clock.pass_by(CLOCK_STEP)
            timeout *= 2
        raise AssertionError(f"it has not come to that:\n{computer.words()}")

    def counted(self, place: str) -> BallotAnswer:
        """Let time pass until a vote has ended and the council's main computer has counted it; return it.

        place: the path of its page, `/b/ID`.
        """
        self.until(self.hall, lambda: self.ballot(place).state != "waiting")
        self.clock.reach(self.ballot(place).deadline)
        self.until(self.hall, lambda: self.ballot(place).is_final)
        return self.ballot(place)

    def ballot(self, place: str) -> BallotAnswer:
        """Return the ballot whose page is at `place` (`/b/ID`), as the main computer knows it."""
        return self.hall.client.get(f"{self.place}/ballots/{place[3:]}", BallotAnswer)

    def alike(self) -> None:
        """Wait until all computers that are on hold the same operations."""
        for computer in (self.mill, self.home):
            if computer.running:
                self.until(
                    computer, lambda computer=computer: self._get_log_state(computer) == self._get_log_state(self.hall)
                )

    def certified(self, *paths: str) -> None:
        """Check that each computer has a valid certificate, a signed proof, of the results of these votes.

        paths: the paths of their pages.
        """
        for path in paths:
            for computer in (self.hall, self.mill, self.home):
                proof = b"".join(computer.client.read(f"{self.place}/ballots/{path[3:]}/certificate"))
                assert verify_certificate(read_certificate(proof)).refusal is None

    def _get_log_state(self, computer: Computer) -> tuple[int, str]:
        council = self.here(computer)
        return council.operations, council.state_digest


@contextlib.contextmanager
def run_month(folder: Path, moot: PreloadedMoot) -> Iterator[MonthScenario]:
    """Run the council from noon on a Monday, so that no day ends in the middle of a test's actions."""
    moot.clock.reach(_next_monday_noon())
    world = found_lime_street()
    envelopes = [wire(one) for one in world.said]
    with contextlib.ExitStack() as stack:

        def start_computer(name: str, keys: NodeKeys, settings: str) -> Computer:
            computer = Computer(folder / name, keys, warm=moot)
            (computer.home / "settings.toml").write_text(settings)
            computer.hold(envelopes)
            stack.callback(computer.end, signal.SIGTERM)
            computer.on()
            return computer

        hall = start_computer("hall", NodeKeys(seed("node", "hall"), seed("teller", "hall")), SETTINGS)
        hall_node = hall.ask("GET", "/v1/node")
        addresses = [f"{one.partition('/p2p/')[0]}/p2p/{hall_node['peer']}" for one in hall_node["addresses"]]
        settings = f"{SETTINGS}peers = {json.dumps(addresses)}\n"
        home = start_computer("home", NodeKeys(ADA.node_seed, seed("teller", "home")), settings)
        # Phones know a hall by its address: no other program may take the port while the computer is off.
        reserved = stack.enter_context(socket.socket())
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        mill = start_computer(
            "mill",
            NodeKeys(HANS.node_seed, seed("teller", "mill")),
            settings.replace("hall_port = 0", f"hall_port = {port}"),
        )
        yield MonthScenario(world, moot.clock, hall, mill, home)


def _next_monday_noon() -> int:
    """Return noon of the next Monday, in ms."""
    day = today(_now())
    return day_start((day + timedelta(days=7 - day.weekday())).isoformat()) + DAY * 500


def _now() -> int:
    return time.time_ns() // 1_000_000
