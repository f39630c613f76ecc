"""Whole nodes on loopback: for tests, and for trying things out.

Keys, store, encryption (Noise), sync and push are real. The nodes use any free ports, and do not search the local
network. `node_at` and `nodes_in` run in the caller's own Trio event loop, and pause for a shorter time than real nodes.
An app that uses HTTP can be tested with `hall_at`, which runs a node with its API and pages in a process of its own:

    with hall_at(tmp_path / "hall", "ana", "ben") as hall:
        answer = requests.get(f"{hall.api}/v1/councils/{hall.council}/roll", headers=hall.headers)
        hall.by("ben", "propose", "A bench", "--text", "Of larch.")  # as `moot` does it
        key = hall.secrets("ana").device_seed  # signs what the app says for Ana
"""

import json
import os
import re
import shutil
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from random import Random
from tempfile import mkdtemp
from typing import TYPE_CHECKING, Any, Final, Unpack
from urllib.error import HTTPError
from urllib.request import HTTPCookieProcessor, ProxyHandler, Request, build_opener

from folkmoot.api.token_auth import read_token
from folkmoot.client.charters import CharterChanges
from folkmoot.client.person import Person
from folkmoot.client.program import Program
from folkmoot.engine.home.config import Config, Settings, load_config
from folkmoot.engine.home.keystore import Keystore, NodeKeys, Secrets
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK, QUICK, give_keys
from folkmoot.runtime.demo.shared_clock import Clock
from folkmoot.runtime.demo.tier_founding import DEFAULT_MEMBERS, LAST_WORD, TierFounding, Tiers, list_communes
from folkmoot.runtime.demo.village import PASSPHRASE, DemoNetwork
from folkmoot.runtime.demo.village import Home as Process
from folkmoot.support.system import read_wall_clock
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_did_key, format_node_key
from folkmoot_protocol.keys import SESSION_DOMAIN, sign

# `people` and `hall_at` run their node in another process. Importing one here too would nearly double their cost.
if TYPE_CHECKING:
    from folkmoot.runtime.run import Node
else:
    # `people` and `hall_at` run their node in another process, so they should not pay for importing one.
    def __getattr__(name: str) -> object:
        if name != "Node":
            raise AttributeError(f"module '{__name__}' has no attribute '{name}'")
        from folkmoot.runtime.run import Node

        return Node


__all__ = [
    "Clock",
    "Hall",
    "Node",
    "ReadyFederation",
    "Secrets",
    "address",
    "connected",
    "federation",
    "hall_at",
    "node_at",
    "nodes_in",
    "people",
    "settled",
]

_PATIENCE: Final = 60.0  # seconds


@asynccontextmanager
async def node_at(
    home: Path,
    *,
    keys: NodeKeys | None = None,
    settings: Settings = LOOPBACK,
    pace: RetryIntervals = QUICK,
    clock: Callable[[], int] = read_wall_clock,
    chance: int = 0,
) -> AsyncIterator["Node"]:
    """Run a node without an API in the data folder `home`, until the context ends.

    keys: for a data folder that has none yet.
    pace: how long the node waits before it tries something again.
    clock: returns ms since 1970.
    chance: the seed of its random numbers.
    """
    from folkmoot.runtime.run import open_node

    config = Config(home, settings)
    if keys is not None:
        give_keys(config, keys)
    async with open_node(config, clock=clock, chance=Random(chance), retry_intervals=pace) as node:
        yield node


@asynccontextmanager
async def nodes_in(folder: Path, *keys: NodeKeys | None, pace: RetryIntervals = QUICK) -> AsyncIterator["list[Node]"]:
    """Run several nodes, each in a data folder of its own, until the context ends. None of them knows another yet.

    keys: one entry for each node: its keys, or None for new ones.
    pace: how long the nodes wait before they contact others again.
    """
    async with AsyncExitStack() as stack:
        yield [
            await stack.enter_async_context(node_at(folder / f"node-{n}", keys=node_keys, pace=pace, chance=n))
            for n, node_keys in enumerate(keys)
        ]


def address(node: "Node") -> str:
    """Return the address of a node: a multiaddr with its PeerId."""
    return f"{node.peer_connections.list_own_addresses()[0]}/p2p/{format_node_key(node.host.peer)}"


async def settled(node: "Node", look: Callable[[], bool]) -> None:
    """Wait until `look` returns True. It is called again after every change of the node's data."""
    while True:
        changed = node.service.changed
        if look():
            return
        await changed.wait()


async def connected(node: "Node", *peers: bytes) -> None:
    """Wait until a node is connected to these peers and to no others."""
    while True:
        changed = node.host.peers_changed
        if node.host.list_connected_peers() == set(peers):
            return
        await changed.wait()


@dataclass(slots=True)
class Hall:
    """A node with its API and its pages, and a council with some members.

    api: the address of the API, such as `http://127.0.0.1:4748`.
    headers: what each request to it needs.
    pages: the address of the members' pages.
    council: the council's id.
    """

    api: str
    headers: dict[str, str]
    pages: str
    council: str
    _process: Process
    _clock: Clock | None = None

    @property
    def home(self) -> Path:
        """The node's data folder."""
        return self._process.folder

    def by(self, person: str, *words: str) -> Any:
        """Run `moot WORDS --json` as this person, and return its answer. Raise `Refused` with its rule if it fails."""
        return _run_command(self._process, person, words)

    @contextmanager
    def stopped(self) -> Iterator[None]:
        """Kill the node, and start it again when the context ends. `api` and `pages` then have its new addresses."""
        self._process.kill()
        yield
        self._process.start()
        self._process.wait_until_ready()
        client = self._process.client()
        self.api = f"http://127.0.0.1:{client.port}"
        self.pages = client.get("/v1/hall", HallAnswer).url

    def page(self, person: str, path: str = "") -> str:
        """Sign a member in, and return the HTML of the council's page at `path`, such as `/plugins/org.example.lifts`.

        Raise `Refused` if the status is an error.
        """
        browser = build_opener(ProxyHandler({}), HTTPCookieProcessor())

        def fetch(address: str, body: dict[str, str] | None = None) -> str:
            data = None if body is None else json.dumps(body).encode()
            headers = {"origin": self.pages, "content-type": "application/json"}
            try:
                with browser.open(Request(self.pages + address, data, headers)) as response:
                    return str(response.read(), "utf-8")
            except HTTPError as error:
                error.close()
                raise Refused("http", f"{address} answered with the status {error.code}.") from error

        keys = self.secrets(person)
        challenge = json.loads(fetch("/challenge", {}))["challenge"]
        signature = sign(keys.device_seed, SESSION_DOMAIN, encode([self.pages, bytes.fromhex(challenge)]))
        fetch("/session", {"key": format_did_key(keys.device), "challenge": challenge, "signature": signature.hex()})
        return fetch(f"/c/{self.council}{path}")

    @contextmanager
    def another_node(self, folder: Path, person: str) -> Iterator["Hall"]:
        """Run a further node in the new folder `folder`, with a new member whom this node's members admit."""
        with _run_nodes(folder, ["hall"], self._clock) as village:
            home = village["hall"]
            home.create_keys(person)
            roll = f"/v1/councils/{self.council}/roll"
            client = self._process.client()
            members = client.get(roll, list[MemberAnswer])
            keys = {member.person for member in members}
            local = [one.name for one in Keystore(load_config(self.home).keys_dir).people() if one.person in keys]
            if len(local) <= len(members) // 2:
                raise Refused("demo-command", "More than half of the members have to be on this node to admit someone.")
            _admit(self._process, self.council, local[: len(members) // 2 + 1], home, person)

            def has_joined() -> bool | None:
                is_here = home.has_council(self.council)
                return (is_here and len(home.client().get(roll, list[MemberAnswer])) > len(members)) or None

            home.client().wait(None, has_joined, _PATIENCE)
            yield _describe_hall(home, self.council, self._clock)

    def wait_until(self, condition: Callable[[], object], seconds: float = _PATIENCE) -> None:
        """Call `condition` after each change on this node until it is true. Raise `TimeoutError` after `seconds`."""
        self._process.client().wait(None, lambda: condition() or None, seconds)

    def secrets(self, person: str) -> Secrets:
        """Return a person's secret keys. `device_seed` signs operations."""
        return Keystore(load_config(self._process.folder).keys_dir).unlock(person, PASSPHRASE.encode())


@contextmanager
def hall_at(
    folder: Path, founder: str, *others: str, name: str = "Mill Street", clock: Clock | None = None
) -> Iterator[Hall]:
    """Context manager for tests: run a node with its API, its pages and a new council, in a process of its own.

    The council can decide at once, and its votes may be as short as you like.

    folder: the folder for the node's data, which must not exist yet.
    founder, others: the names of the council's members.
    name: the council's name.
    clock: the node's clock; None for the real time.
    """
    with _run_nodes(folder, ["hall"], clock) as village:
        home = village["hall"]
        people = [founder, *others]
        home.create_keys(*people)
        council = home.open_person(founder).found(
            name,
            size={"min": len(people), "reason": "an app tries itself"},
            durations={"notice": "0", "discussion": "0", "grace": "1s"},
        )
        for member_count, person in enumerate(others, 1):
            _admit(home, council, people[: member_count // 2 + 1], home, person)  # More than half have to agree.
        yield _describe_hall(home, council, clock)


@contextmanager
def people(*names: str, clock: Clock | None = None) -> Iterator[list[Person]]:
    """Context manager for tests: run a real node without a council, and yield a `Person` for each name, in order.

    The node runs on loopback in a temporary folder, which is deleted at the end. Nest the call for several nodes. Each
    person has a `patience` of 60 seconds. Raise `Refused` if a name is repeated, or is not allowed for a key.

    clock: the node's clock; None for the real time. Give nodes that share a council the same one.
    """
    with _create_temporary_folder() as folder, _run_nodes(folder, ["hall"], clock) as village:
        village["hall"].create_keys(*names)
        yield [village["hall"].open_person(name) for name in names]


@dataclass(slots=True)
class ReadyFederation:
    """Communes and the federations above them, with their delegates, on nodes whose clock you can move.

    people: each member of a commune, by name.
    councils: the id of each commune and federation, by name.
    clock: the clock of all its nodes.
    """

    people: dict[str, Person]
    councils: dict[str, str]
    clock: Clock
    _top: str

    def at(self, person: str, council: str | None = None) -> Program:
        """Return a program that acts for a person, as a member or as a delegate. Raise `Refused` as `Person.at` does.

        council: the name of a commune or federation; None for the highest federation.
        """
        return self.people[person].at(self.councils[council or self._top], share=True)

    def by(self, person: str, *words: str) -> Any:
        """Do what `Hall.by` does, on this person's node. Name the council with `-c`."""
        return _run_command(Process(person, self.people[person].home), person, words)


@contextmanager
def federation(
    name: str = "Valley",
    members: Tiers | None = None,
    *,
    separate_nodes: bool = False,
    **charter: Unpack[CharterChanges],
) -> Iterator[ReadyFederation]:
    """Context manager for tests: run a real node in a temporary folder, and yield a federation that can decide at once.

    All councils have the default charter, but may be small, and each federation gives its councils the last word. The
    first member of a commune is its delegate, and the first delegate of a federation represents it in the one above.
    Raise `Refused` if a name is repeated.

    name: the federation's name.
    members: its councils, by name: a list of people for a commune, and a further dict for a federation below it.
        By default `{"Mill": ["ana", "ben", "cleo"], "Barn": ["dan", "eva", "finn"]}`.
    separate_nodes: whether each commune gets a node of its own, which takes longer.
    charter: changes to the charter of the highest federation, as for `Person.found`, such as `endorsement=None`.
    """
    tiers = {name: DEFAULT_MEMBERS if members is None else members}
    communes = list_communes(tiers)
    node_names = {commune: f"node-{number if separate_nodes else 0}" for number, commune in enumerate(communes)}
    clock = Clock()
    with _create_temporary_folder() as folder, _run_nodes(folder, sorted(set(node_names.values())), clock) as village:
        everyone: dict[str, Person] = {}
        for commune, names in communes.items():
            home = village[node_names[commune]]
            home.create_keys(*names)
            everyone |= {person: home.open_person(person) for person in names}
        founding = TierFounding(everyone)
        founding.found(name, tiers[name], {"endorsement": LAST_WORD, **charter})
        yield ReadyFederation(everyone, founding.councils, clock, name)


@contextmanager
def _create_temporary_folder() -> Iterator[Path]:
    folder = Path(mkdtemp())
    owner = os.getpid()
    try:
        yield folder
    finally:
        if os.getpid() == owner:  # `TemporaryDirectory` would also delete it when a forked process exits.
            shutil.rmtree(folder)


@contextmanager
def _run_nodes(folder: Path, names: list[str], clock: Clock | None) -> Iterator[DemoNetwork]:
    with closing(DemoNetwork(folder)) as village, ExitStack() as stack:
        village.prepare(names)
        if clock is not None:
            for home in village.homes.values():
                stack.enter_context(clock._drive(home))
        village.start()
        yield village


def _run_command(home: Process, person: str, words: Sequence[str]) -> Any:
    try:
        return home.moot_as(person, *words)
    except Refused as refused:
        if not re.search(r"No such option\W+--passphrase-fd", str(refused)):
            raise
    return home.moot_unsigned("--as", person, *words)  # The command signs nothing.


def _admit(home: Process, council: str, members: list[str], own_home: Process, person: str) -> None:
    """Let a person ask to join from `own_home`, and let these members on `home` admit them."""
    programs = [home.open_person(member).at(council) for member in members]
    request = own_home.open_person(person).join(programs[0].invite())
    motions = [program.assent(request) for program in programs]
    programs[0].wait_for(motions[-1], timeout=_PATIENCE)


def _describe_hall(home: Process, council: str, clock: Clock | None) -> Hall:
    client = home.client()
    token = read_token(load_config(home.folder).token_path)
    pages = client.get("/v1/hall", HallAnswer).url
    return Hall(f"http://127.0.0.1:{client.port}", {"authorization": f"Bearer {token}"}, pages, council, home, clock)
