"""Tests that follow the guides with several computers word for word, with a real node for each computer."""

import re
import shlex
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.views.schemas import CouncilLine, JoinAnswer, MemberAnswer, NodeAnswer
from folkmoot.views.schemas.maintenance import HeadsAnswer
from tests.support.harness.clocks import Clock
from tests.support.harness.repetitions import repetitions
from tests.warm_moot import PreloadedMoot

from .terminal import Step, Terminal, parse_steps

ROOT = Path(__file__).parents[2]
PEOPLE = ("ana", "ben", "cleo")


def list_founding_commands(*others: str, rules: str = "") -> list[tuple[str, str]]:
    """Return the commands with which Ana founds a council and `others` join it, each paired with its person's name."""
    return [
        ("ana", f"moot council found --name Mill --min 2 --reason few --as ana {rules}"),
        ("ana", f"moot invite --uses {len(others)} > ticket.txt"),
        *((name, f"moot join - --as {name} < ticket.txt") for name in others),
        ("ana", f"moot admit --all --wait-for {len(others)} --wait"),
        *((name, "moot council list --wait") for name in others),
    ]


LATE_CLOSE = re.compile(r" The counting computer closed this vote late, [^.]*\.")
"""What a result adds if the hurried clock of these tests has made its close over two seconds late."""
QUICK = "--notice 0 --discussion 0 --grace 1s"
DISCONNECT = [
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
SETUP = {
    "first-council.md": [],
    "members.md": list_founding_commands("ben", "cleo"),
    "keys.md": list_founding_commands("ben", "cleo"),
    "accounts.md": list_founding_commands("ben", "cleo"),
    "rota.md": list_founding_commands("ben", "cleo"),
    "shared-work.md": list_founding_commands("ben", "cleo", rules=QUICK),
    "backup.md": list_founding_commands("ben", "cleo"),
    "ballots.md": list_founding_commands("ben", "cleo", rules=QUICK),
    "terminal.md": list_founding_commands("ben", "cleo", rules=QUICK),
    "raise-money.md": list_founding_commands("ben", "cleo", rules=QUICK),
    "group-orders.md": list_founding_commands("ben", "cleo"),
    "delegates.md": HALLS,
    "offline.md": [*list_founding_commands("ben"), *DISCONNECT],
}
"""The setup commands of each guide, as pairs of a computer's name and a command."""
CONTINUED_IN = {
    "ballots.md": ["elections.md", "committees.md"],
    "accounts.md": ["yearly-accounts.md"],
    "delegates.md": ["mandates.md", "federation-accounts.md"],
    "backup.md": ["troubleshooting.md", "recover.md"],
    "first-council.md": ["amend.md", "check-a-proof.md"],
}
"""Guides that are followed after another one, in the same council."""
OFFLINE_GUIDES = {"offline.md"}
"""Guides in which computers have no connection, and exchange operations only in files that someone carries."""
IN_CI = ("first-council.md", "members.md", "keys.md", "backup.md", "ballots.md", "delegates.md", "offline.md")
"""The guides that CI follows. The commands of the others have their own tests."""


@pytest.fixture
def village(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[dict[str, Terminal]]:
    """A terminal for each computer in the guides. They share one working folder, as if they exchanged its files."""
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


def wait_for_sync(receiver: Terminal, sender: Terminal, clock: Clock) -> None:
    """Wait until `receiver` has the operations of `sender`, in all councils that it holds or has asked to join.

    In the guides, people just check again later.
    """
    if receiver is sender or not all((terminal.home / "run.json").exists() for terminal in (receiver, sender)):
        return
    local, remote = (Client(Config(terminal.home, LOOPBACK)) for terminal in (receiver, sender))
    peer = local.get("/v1/node", NodeAnswer).peer
    councils = {line.council for line in local.get("/v1/councils", list[CouncilLine])}
    councils |= {joining.council for joining in local.get("/v1/joining", list[JoinAnswer])}
    give_up_at = time.monotonic() + 120
    for line in remote.get("/v1/councils", list[CouncilLine]):
        path = f"/v1/councils/{line.council}"
        if line.council not in councils or all(
            peer not in member.nodes for member in remote.get(f"{path}/roll", list[MemberAnswer])
        ):
            continue

        def is_synced(council: str = line.council, path: str = path) -> bool | None:
            if time.monotonic() > give_up_at:
                raise TimeoutError(f"{receiver.home.name} and {sender.home.name} still have different logs")
            if all(known.council != council for known in local.get("/v1/councils", list[CouncilLine])):
                return None
            return local.get(f"{path}/heads", HeadsAnswer) == remote.get(f"{path}/heads", HeadsAnswer) or None

        # Either node can be behind, so the events of one are not enough. Disconnected nodes also need time to pass.
        if not is_synced():
            with clock.hurrying() as passed:
                while not is_synced():
                    passed.wait(1)  # The clock stands still while a process is busy.
                    passed.clear()


def approach_deadline(terminal: Terminal, title: str, clock: Clock) -> None:
    """Skip most of the time until a ballot ends. The rest lets nodes reconnect after the jump."""
    with clock.hurrying() as idle:  # The jump would interrupt the delivery of the last votes.
        for _ in range(10):
            idle.wait()
            idle.clear()
    client = Client(Config(terminal.home, LOOPBACK))
    deadlines = [
        ballot["deadline"]
        for line in client.get("/v1/councils", list[CouncilLine])
        for ballot in client.get(f"/v1/councils/{line.council}/ballots", list)
        if ballot["state"] == "open" and title in (ballot["title"] or "")
    ]
    if deadlines:
        clock.reach(min(deadlines) - 45_000)


def follow_steps(page: str, steps: list[Step], village: dict[str, Terminal], warm_moot: PreloadedMoot) -> None:
    """Prepare the computers for a guide, type the steps, and compare what they print."""
    for who, command in SETUP[page]:
        village[who].run(Step(command))
    previous = None
    for step in steps:
        if previous is not None and page not in OFFLINE_GUIDES:
            wait_for_sync(village[step.who], previous, warm_moot.clock)
        previous = village[step.who]
        if "--wait final" in step.command:
            words = shlex.split(step.command)
            title = words[words.index("--wait") - 1]
            approach_deadline(village[step.who], title, warm_moot.clock)
        shown = LATE_CLOSE.sub("", village[step.who].run(step))
        assert step.pattern.fullmatch(shown), f"{page}: {step.who}$ {step.command}\n{shown}"


@pytest.mark.slow
@pytest.mark.parametrize("page", repetitions(dict.fromkeys([*IN_CI, *SETUP]), quick=1, long=len(IN_CI) - 1))
def test_a_guide_can_be_followed(page: str, village: dict[str, Terminal], warm_moot: PreloadedMoot) -> None:
    pages = [page, *CONTINUED_IN.get(page, [])]
    steps = [step for name in pages for step in parse_steps(ROOT / "docs" / "guides" / name)]
    follow_steps(page, steps, village, warm_moot)


@pytest.mark.slow
@pytest.mark.long
def test_the_title_of_a_text_that_a_vote_adopted_leads_to_its_approval(
    village: dict[str, Terminal], warm_moot: PreloadedMoot
) -> None:
    guide = parse_steps(ROOT / "docs" / "guides" / "delegates.md")
    guide[0].command += " --discussion 0"
    agreement = next(index for index, step in enumerate(guide) if step.command.startswith("moot --as finn vote"))
    in_force = next(index for index, step in enumerate(guide) if step.command.startswith("moot endorse"))
    question = '"Shall we have a ferry?"'
    vote = [
        Step(
            f'moot --as ben ballot open {question} --proposal "A ferry" --adopt --in 7d --wait -c Valley',
            ["..."],
            "mill",
        ),
        Step(f"moot --as ben vote {question} yes --wait -c Valley", ["..."], "mill"),
        Step(f"moot --as finn vote {question} yes --wait -c Valley", ["..."], "quay"),
        Step(
            f"moot ballot show {question} --wait final -c Valley",
            ["...", "  To follow the communes' answers: moot endorse bafyrei...", "..."],
            "quay",
        ),
    ]
    proofs = [
        Step('moot --as dan trace "A ferry"', ["...", "...Do we endorse 'A ferry'?...", "..."], "barn"),
        Step('moot --as dan trace "A ferry" -c Barn', ["...", "...Do we endorse 'A ferry'?...", "..."], "barn"),
        Step('moot minutes "A ferry"', ["...", "...Do we endorse 'A ferry'?...", "..."], "barn"),
        Step(
            f"moot --as dan trace {question}",
            ["...", "“Valley” decided “Shall we have a ferry?”: Adopted. 2-0...", "..."],
            "barn",
        ),
    ]
    steps = [*guide[:agreement], *vote, *guide[agreement + 1 : in_force + 1], *proofs]
    follow_steps("delegates.md", steps, village, warm_moot)
