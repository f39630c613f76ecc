"""Tests that follow the guides which involve several computers word for word, with a real node for each."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from node.api.schemas import CouncilLine, JoinAnswer, MemberAnswer, NodeAnswer
from node.api.schemas.maintenance import HeadsAnswer
from node.client import Client
from node.home.config import Config
from node.testing import LOOPBACK
from tests.clocks import Clock
from tests.warm_moot import Warm

from .terminal import Step, Terminal, steps

ROOT = Path(__file__).parents[2]
PEOPLE = ("ana", "ben", "cleo")


def council(*others: str, rules: str = "") -> list[tuple[str, str]]:
    """Return the commands with which Ana founds a council and `others` join it, each after the name of who types it."""
    return [
        ("ana", f"moot council found --name Mill --min 2 --reason few --as ana {rules}"),
        ("ana", f"moot invite --uses {len(others)} > ticket.txt"),
        *((name, f"moot join - --as {name} < ticket.txt") for name in others),
        ("ana", f"moot admit --all --wait-for {len(others)} --wait"),
        *((name, "moot council list --wait") for name in others),
    ]


QUICK = "--notice 0 --discussion 0 --grace 1s"
APART = [
    (
        who,
        f"moot node peers away $(MOOT_HOME=../{other} moot node status --json | grep -o '12D3Koo[0-9A-Za-z]*' | head -1)",
    )
    for who, other in (("ana", "ben"), ("ben", "ana"))
]
"""Commands that cut the connection between the computers of Ana and Ben."""
COMMUNES = {"mill": ("ana", "ben"), "barn": ("cleo", "dan"), "quay": ("eva", "finn")}
HALLS = [
    (hall, f"moot council found --name {hall.title()} {' '.join(people)} {QUICK}") for hall, people in COMMUNES.items()
]
"""Three communes, each with one computer that holds the keys of its people."""
BEFORE = {
    "three-computers.md": [],
    "members.md": council("ben", "cleo"),
    "keys.md": council("ben", "cleo"),
    "book.md": council("ben", "cleo"),
    "rota.md": council("ben", "cleo"),
    "kitchen.md": council("ben", "cleo", rules=QUICK),
    "keeping.md": council("ben", "cleo"),
    "ballots.md": council("ben", "cleo", rules=QUICK),
    "giving.md": council("ben", "cleo", rules=QUICK),
    "order.md": council("ben", "cleo"),
    "federate.md": HALLS,
    "without-a-line.md": [*council("ben"), *APART],
}
"""Guide -> the commands that are run before its first one, each after the name of who types it."""
APART_STILL = {"without-a-line.md"}
"""Guides in which computers have no connection, and exchange operations only in files that someone carries."""
WALKED_TWICE = {
    "ballots.md",
    "book.md",
    "federate.md",
    "giving.md",
    "keeping.md",
    "keys.md",
    "kitchen.md",
    "members.md",
    "order.md",
    "rota.md",
    "without-a-line.md",
}


def list_marks(page: str) -> list[pytest.MarkDecorator]:
    """Return the marks that decide which test runs follow a guide. Two guides take over a minute together."""
    if page in ("giving.md", "kitchen.md"):
        return [pytest.mark.exhaustive]
    return [pytest.mark.long] if page in WALKED_TWICE else []


"""Guides whose commands are also covered by other tests."""


@pytest.fixture
def village(tmp_path: Path, warm_moot: Warm) -> Iterator[dict[str, Terminal]]:
    """Open a terminal at the computer of each person in a guide; they share one folder, as if they sent each other the
    files in it.
    """
    shared = tmp_path / "shared"
    shared.mkdir()
    terminals = {}
    copied: dict[str, str] = {}
    everybody = {*PEOPLE, *(name for people in COMMUNES.values() for name in people)}
    for name in (*PEOPLE, "new", "second", *COMMUNES):
        home = tmp_path / name
        home.mkdir(mode=0o700)
        (home / "settings.toml").write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\napi_port = 0\nmdns = false\n')
        terminals[name] = Terminal(home, {name: f"what {name} knows" for name in everybody}, shared, copied, warm_moot)
    yield terminals
    for name, terminal in terminals.items():
        if (tmp_path / name / "run.json").exists():
            terminal.run(Step("moot node stop"))


def hears_of(one: Terminal, other: Terminal, clock: Clock) -> None:
    """Wait until the computer `one` has the operations of `other`, in all councils that `one` holds or waits for.

    In the guides, people just check again later.
    """
    if one is other or not all((terminal.home / "run.json").exists() for terminal in (one, other)):
        return
    here, there = (Client(Config(terminal.home, LOOPBACK)) for terminal in (one, other))
    peer = here.get("/v1/node", NodeAnswer).peer
    kept = {line.council for line in here.get("/v1/councils", list[CouncilLine])}
    kept |= {one.council for one in here.get("/v1/joining", list[JoinAnswer])}
    for line in there.get("/v1/councils", list[CouncilLine]):
        path = f"/v1/councils/{line.council}"
        if line.council not in kept or all(
            peer not in member.nodes for member in there.get(f"{path}/roll", list[MemberAnswer])
        ):
            continue

        def heard(council: str = line.council, path: str = path) -> bool | None:
            if all(known.council != council for known in here.get("/v1/councils", list[CouncilLine])):
                return None
            return here.get(f"{path}/heads", HeadsAnswer) == there.get(f"{path}/heads", HeadsAnswer) or None

        if not heard():
            with clock.hurrying():  # nodes that have lost each other try again after a while
                here.wait(None, heard, 120)


@pytest.mark.slow
@pytest.mark.parametrize("page", [pytest.param(page, marks=list_marks(page)) for page in BEFORE])
def test_a_guide_can_be_followed(page: str, village: dict[str, Terminal], warm_moot: Warm) -> None:
    for who, command in BEFORE[page]:
        village[who].run(Step(command))
    before = None
    for step in steps(ROOT / "docs" / "guides" / page):
        if before is not None and page not in APART_STILL:
            hears_of(village[step.who], before, warm_moot.clock)
        before = village[step.who]
        shown = village[step.who].run(step)
        assert step.pattern.fullmatch(shown), f"{page}: {step.who}$ {step.command}\n{shown}"
