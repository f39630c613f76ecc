"""Test of a ballot on separate processes, with eight voters and the nodes of four tellers.

One of the nodes is killed at the end, and another has a copy with the same keys that lies.
"""

import os
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.client.waiting import require, retry
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.loopback_nodes import give_keys
from folkmoot.runtime.demo.village import Home, free_ports
from folkmoot.views.schemas import (
    Accepted,
    AddPeer,
    AwayAsked,
    DraftAnswer,
    DraftAsked,
    EpochAnswer,
    NodeAnswer,
    Outcome,
)
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id, parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from folkmoot_protocol.tellers.agreement import order_proposers
from tests.support.councils.small_councils import (
    Person,
    Teller,
    World,
    attachment,
    build_epoch_operation,
    seed,
    small_charter,
)
from tests.support.harness.clocks import Clock

ROOT = Path(__file__).resolve().parents[2]
GUARD = 60.0
"""The time in seconds after which a test fails because it is stuck."""

TELLERS = tuple(Teller(name) for name in ("north", "east", "south", "west"))
LIAR = TELLERS[3]
PEOPLE = tuple(Person(name) for name in ("Ada", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gita", "Hal"))
OPEN_FOR = 25_000
"""The time in ms that people have to vote, disconnect a node, and reconnect it.

It is short because a teller notices after a minute that another node has the same key, and stops signing.
"""


class FourTellerWorld(World):
    """A council of eight people, whose signed states each have the signatures of three of the four tellers."""

    def epoch(self) -> ComposedEpoch | None:
        record = self.council.compose()
        assert record is not None
        signatures = [(teller.key, sign_epoch(teller.seed, record.digest)) for teller in self.tellers[:3]]
        outcome = self.insert(build_epoch_operation(self.council, record, signatures, self.teller.seed))
        assert isinstance(outcome, InsertedOperation), outcome
        return record


def make_world() -> FourTellerWorld:
    durations = {"notice": 0, "discussion": 0, "grace": 1, "extension": 2}
    world = FourTellerWorld(PEOPLE[0], small_charter(tellers="4", durations=durations), TELLERS)
    for index, person in enumerate(PEOPLE[1:], start=1):
        world.admit(person, *PEOPLE[: index // 2 + 1])
    return world


@dataclass
class NodeCluster:
    """Several nodes as separate processes, each with its own data folder, which all hold the council of `world`."""

    folder: Path
    world: FourTellerWorld
    homes: dict[str, Home] = field(default_factory=dict)

    @property
    def council(self) -> str:
        return format_operation_id(self.world.council.id)

    @property
    def path(self) -> str:
        return f"/v1/councils/{self.council}"

    def start(self, name: str, keys: NodeKeys) -> None:
        home = self.homes[name] = Home(name, self.folder / name)
        home.prepare(*free_ports(1))
        give_keys(Config(home.folder), keys)
        home.start()

    def take_in(self, home: Home) -> None:
        """Submit all operations of the council to the node of this data folder."""
        for envelope in self.world.said:
            outcome = home.client().send("/v1/operations", envelope.encode(), Outcome)
            assert outcome.state == "accepted", outcome

    def introduce(self) -> None:
        """Give every node of the council the addresses of the others, and wait until they are all connected."""
        for home in self.homes.values():
            for other in self.homes.values():
                if other is not home:
                    address = other.client().get("/v1/node", NodeAnswer).addresses[0]
                    home.client().post("/v1/peers", AddPeer(address=f"{address}/p2p/{other.peer}"), Accepted)
        for name in self.homes:
            while self.connected(name) < len(self.homes) - 1:
                pass  # a node that connects also syncs at once, so it has been in contact

    def say(self, at: str, who: Person, kind: str, body: dict[str, Any], needs: list[str], *texts: str) -> str:
        """Sign an operation as `who` and submit it to the node `at`, as her own program would; return its id.

        needs: the ids of operations to which it refers.
        texts: its attachments.
        """
        client = self.homes[at].client()
        draft = client.post(f"{self.path}/draft", DraftAsked(needs=needs), DraftAnswer)
        if kind == "ballot.open":
            body = {**body, "epoch": bytes.fromhex(draft.epoch_digest)}
        deps = tuple(parse_operation_id(dep) for dep in draft.deps)
        contents: tuple[Content, ...] = tuple(attachment(text) for text in texts)
        operation = Draft(self.world.council.id, who.device(), draft.depth, deps, now_ms(), kind, body, contents)
        envelope: Envelope = operation.signed(who.device_seed())
        outcome = client.send("/v1/operations", envelope.encode(), Outcome)
        assert (outcome.state, outcome.without_effect) == ("accepted", None), outcome
        return format_operation_id(envelope.operation.id)

    def cast(self, at: str, who: Person, ballot: str, choice: str) -> str:
        membership = format_operation_id(self.world.council.head.persons()[who.key])
        asked = CastAsked(membership=membership, choice=choice)
        draft = self.homes[at].client().post(f"{self.path}/ballots/{ballot}/draft", asked, CastDraft)
        body: dict[str, Any] = {"ballot": parse_operation_id(ballot), "revision": draft.revision, "choice": choice}
        if draft.replaces is not None:
            body["replaces"] = parse_operation_id(draft.replaces)
        return self.say(at, who, "ballot.cast", body, draft.needs)

    def ballot(self, at: str, ballot: str) -> BallotAnswer:
        return self.homes[at].client().get(f"{self.path}/ballots/{ballot}", BallotAnswer)

    def until(self, at: str, condition: Callable[[], bool]) -> None:
        """Wait until `condition` returns True, which depends on operations that the node `at` receives."""
        self.homes[at].client().wait(self.council, lambda: condition() or None, GUARD)

    def cut(self, name: str) -> None:
        """Disconnect the node `name` from all others of the council."""
        for other in self.homes.values():
            if other.name != name:
                self.homes[name].client().put(f"/v1/peers/{other.peer}/away", AwayAsked(), Accepted)
        while self.connected(name):
            pass

    def connected(self, name: str) -> int:
        """Return the number of connections that a node has.

        The API does not report changes, so callers have to poll.
        """
        return self.homes[name].client().get("/v1/node", NodeAnswer).connected

    def mend(self, name: str) -> None:
        for other in self.homes.values():
            if other.name != name:
                self.homes[name].client().delete(f"/v1/peers/{other.peer}/away", Accepted)

    def certificate(self, at: str, ballot: str, casts: str) -> bytes:
        return b"".join(self.homes[at].client().read(f"{self.path}/ballots/{ballot}/certificate", casts=casts))

    def alike(self, *names: str) -> None:
        """Wait until these nodes have the same state of the council."""
        # Any of them may be the last to catch up, so the events of one node are not enough.
        retry(lambda: require(len(self._fetch_digests(names)) == 1, "The nodes have different states."), GUARD)

    def _fetch_digests(self, names: Sequence[str]) -> set[str]:
        return {self.homes[name].council(self.council).state_digest for name in names}


@pytest.fixture
def hall(tmp_path: Path, village_clock: Clock) -> Iterator[NodeCluster]:
    hall = NodeCluster(tmp_path, make_world())
    try:
        for teller in TELLERS:
            hall.start(teller.name, NodeKeys(seed("node", teller.name), teller.seed))
        # Hal's node has a copy of the liar's key, so it also acts as that teller.
        hall.start("twin", NodeKeys(PEOPLE[7].node_seed, LIAR.seed))
        for home in hall.homes.values():
            home.wait_until_ready()
        for home in hall.homes.values():
            hall.take_in(home)
        hall.introduce()
        yield hall
    finally:
        for home in hall.homes.values():
            home.stop()


@pytest.mark.slow
@pytest.mark.long
def test_all_nodes_agree_on_one_result_despite_killed_and_lying_tellers(
    hall: NodeCluster, village_clock: Clock
) -> None:
    assert hall.homes["twin"].peer == format_node_key(derive_public_key(PEOPLE[7].node_seed))
    opening = {"question": {"rule": "majority-simple/1"}, "title": 0, "deadline": now_ms() + OPEN_FOR}
    ballot = hall.say("north", PEOPLE[0], "ballot.open", opening, [], "Heat the hall?")
    for name in hall.homes:
        hall.until(name, partial(is_ballot_open, hall, name, ballot))
    nodes_used = ["north", "north", "east", "east", "south", "south", "west"]
    for at, who in zip(nodes_used, PEOPLE, strict=False):
        hall.cast(at, who, ballot, "no" if who.name in ("Ben", "Gita") else "yes")
    hall.until("twin", lambda: hall.ballot("twin", ballot).voted == 7)

    # The lie: the disconnected twin receives only Hal's vote, and the others only Gita's change of vote.
    hall.cut("twin")
    hals_vote = hall.cast("twin", PEOPLE[7], ballot, "no")
    changed = hall.cast("west", PEOPLE[6], ballot, "yes")
    for name in ("north", "east", "south"):
        hall.until(name, partial(shows_cast, hall, name, ballot, changed))

    # Kill the teller that would propose first, unless it is the liar. The others wait a few seconds, then continue.
    order, first = order_proposers(
        sha256(parse_operation_id(ballot) + bytes(8)).digest(), [teller.key for teller in TELLERS]
    )
    victim = next((teller.name for teller in TELLERS[:3] if teller.key == order[first]), TELLERS[0].name)
    alive = [name for name in (*(teller.name for teller in TELLERS), "twin") if name != victim]
    with village_clock.hurrying():
        hall.until("west", lambda: hall.ballot("west", ballot).instances[0].closes > 0)
    hall.homes[victim].kill()
    hall.until("twin", lambda: hall.ballot("twin", ballot).instances[0].closes > 0)
    hall.mend("twin")

    for name in alive:
        hall.until(name, partial(beyond_recall, hall, name, ballot))
    hall.alike(*alive)
    # The killed teller restarts and learns what the others have decided meanwhile.
    hall.homes[victim].start()
    hall.homes[victim].wait_until_ready()
    hall.until(victim, partial(beyond_recall, hall, victim, ballot))
    all_nodes = (victim, *alive)
    hall.alike(*all_nodes)

    answers = [hall.ballot(name, ballot) for name in all_nodes]
    results = [answer.result for answer in answers]
    assert all(result == results[0] for result in results)
    result = results[0]
    assert result is not None
    assert (result.outcome, result.figures, result.voted, result.people) == ("decided", "6-1", 7, 8)
    votes = {vote.voter.person: vote for vote in answers[0].votes}
    hals_cast = votes[format_did_key(PEOPLE[7].key)].cast
    assert hals_cast is not None
    assert (hals_cast.cast, hals_cast.counted) == (hals_vote, False)
    assert find_gitas_vote(hall, "north", ballot) == changed

    # The ballot is certified once: every node holds the same bytes, which can be verified on their own.
    for casts in ("true", "false"):
        (data,) = {hall.certificate(name, ballot, casts) for name in all_nodes}
        findings = verify_certificate(read_certificate(data), frozenset(teller.key for teller in TELLERS))
        assert findings.refusal is None
    decided = [
        effect
        for epoch in hall.homes["north"].client().get(f"{hall.path}/epochs", list[EpochAnswer])
        for effect in epoch.effects
        if effect.kind == "decision"
    ]
    assert [effect.details["ballot"] for effect in decided] == [parse_operation_id(ballot).hex()]

    # The fork is detected, and every node keeps the proof.
    liar = format_did_key(LIAR.key)
    for answer in answers:
        closes = [one for one in answer.equivocations if one.what == "close"]
        assert [one.key for one in closes] == [liar]
        assert len(closes[0].operations) == 2
        assert [teller.key for teller in answer.tellers if teller.two_faced] == [liar]
    check_certificate_offline(hall, ballot)


def is_ballot_open(hall: NodeCluster, at: str, ballot: str) -> bool:
    lines = hall.homes[at].client().get(f"{hall.path}/ballots", list[dict[str, Any]])
    return any(line["ballot"] == ballot and line["state"] == "open" for line in lines)


def find_gitas_vote(hall: NodeCluster, at: str, ballot: str) -> str | None:
    """Return the id of Gita's vote in a ballot as the node `at` shows it, or None if it has none."""
    votes = {vote.voter.person: vote.cast for vote in hall.ballot(at, ballot).votes}
    cast = votes[format_did_key(PEOPLE[6].key)]
    return None if cast is None else cast.cast


def shows_cast(hall: NodeCluster, at: str, ballot: str, cast: str) -> bool:
    return find_gitas_vote(hall, at, ballot) == cast


def beyond_recall(hall: NodeCluster, at: str, ballot: str) -> bool:
    result = hall.ballot(at, ballot).result
    return result is not None and result.beyond_recall


def check_certificate_offline(hall: NodeCluster, ballot: str) -> None:
    """Check that `moot` verifies the ballot's certificate on a computer without the council's log."""
    file = hall.folder / "heat.certificate"
    file.write_bytes(hall.certificate("south", ballot, "true"))
    keys = ",".join(format_did_key(teller.key) for teller in TELLERS)
    environment = {**os.environ, "MOOT_HOME": str(hall.folder / "elsewhere"), "PYTHONPATH": str(ROOT)}
    command = [sys.executable, "-m", "cli", "certificate", "verify", str(file), "--tellers", keys]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert "\n“Heat the hall?”\n  Adopted. 6-1; 7 of 8 voted.\n" in done.stdout
