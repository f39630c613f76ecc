"""Tests of `moot trace`, which shows how people's votes led to a decision, with three councils one above the other.

One node has all three logs, another one lacks the highest council's, and one data folder has no node.
"""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.store import Store
from folkmoot.views.schemas import Outcome
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.log.operation import Content, decode_envelope
from tests.support.councils.small_councils import Person, wire
from tests.support.federations import traced_tallies
from tests.support.federations.brought_traces import bring_traces_down
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.tallies import Tier, Tree, found_commune, found_federation
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.support.nodes.homes import CHEAP, Home, PreviousReleaseHome, run_in_thread
from tests.vectors.council_histories import open_ballot

# These tests share their nodes, so they stay on one worker.
pytestmark = [pytest.mark.xdist_group("trace"), pytest.mark.slow]


class TraceNodes(NamedTuple):
    """Two nodes with the logs of councils one above the other: `high` has all three, `low` those of the two lower ones.

    `decided` and `running` are ballots of the highest council.
    """

    high: Home
    low: Home
    tower: CouncilChain
    decided: str
    running: str


@pytest.fixture(scope="module")
def held(tmp_path_factory: pytest.TempPathFactory) -> Iterator[TraceNodes]:
    folder = tmp_path_factory.mktemp("trace")
    tower = CouncilChain(ChainLevel("valley", 4), ChainLevel("town"), ChainLevel("mill"))
    ballot = tower.decide()[0]
    valley = tower.floors[0]
    later = open_ballot(valley.world, valley.duties, SIMPLE)
    with run_in_thread(folder / "high") as high, run_in_thread(folder / "low") as low:
        submit_logs(high.home, *tower.floors)
        submit_logs(low.home, *tower.floors[1:])
        for home in (high.home, low.home):
            store_key(home, "ben", tower.floors[2].people[1])
        yield TraceNodes(high.home, low.home, tower, format_operation_id(ballot), format_operation_id(later))


def submit_logs(home: Home, *floors: ChainLevel | Tier) -> None:
    """Submit the whole logs of these councils to the node of a data folder."""
    for floor in floors:
        for envelope in floor.world.said:
            data = wire(envelope)
            assert home.client().send("/v1/operations", data, Outcome).state == "accepted"


def store_key(home: Home, name: str, person: Person) -> None:
    """Store a person's key in this data folder under `name`, with another device key than the one with
    which she voted.
    """
    Keystore(home.config.keys_dir, cost=CHEAP).create(name, b"x", person.seed)


def publish_proof(held: TraceNodes, part: bytes, legs: list[TraceLeg]) -> None:
    """Let the middle council's teller write the proof of a decision in the highest council into the middle one's log.

    part: the encoded proof. legs: its parts, one for each council.
    """
    town = held.tower.floors[1].world
    shown = legs[0].ballot
    assert shown is not None
    body = {"ballot": decode_envelope(shown.opening).operation.id, "trace": 0}
    envelope = town.draft(town.teller.seed, "trace.bring", body, contents=(Content(b"", part),))
    town.insert(envelope)
    assert held.low.client().send("/v1/operations", envelope.encode(), Outcome).state == "accepted"


EXPECTED_TRACE = """\
“The valley” decided “Shall we?”: Adopted. 4-0, 4 of 4 voted.
  “The town” voted yes there, because its members had decided that: 4-0, 4 of 4 voted (asked “Shall we?”).
    “The mill” voted yes there, because its members had decided that: 3-0, 3 of 3 voted (asked “Shall we?”).
      You voted yes, and this was counted.
This computer has checked every signature since each council was founded.
"""


def test_a_decision_is_followed_down_to_ones_own_vote(held: TraceNodes, tmp_path: Path) -> None:
    done = held.high.moot("trace", held.decided)
    assert done.code == 0, done.err
    assert done.out.startswith(EXPECTED_TRACE)
    assert "Not proven: “The mill” has, or had, only one teller" in done.out

    file, picture = tmp_path / "weir.trace", tmp_path / "weir.svg"
    trace = held.high.moot("trace", held.decided, "--file", str(file), "--svg", str(picture), "--json").json
    assert [step["said"] for step in trace["steps"]] == [None, "yes", "yes"]
    assert (trace["choice"], trace["mine"], trace["bytes"]) == ("yes", True, file.stat().st_size)
    assert trace["device"] == format_did_key(held.tower.floors[2].people[1].device())
    assert ElementTree.parse(picture).getroot().tag.endswith("svg")

    # Another person reads the file, without a node and without a key.
    stranger = Home(tmp_path / "nobody")
    out = stranger.moot("trace", "--file", str(file)).out
    assert "      The owner of this trace voted yes, and this was counted.\n" in out
    # The seal is that of the first council, so it removes no doubt about the others.
    sealed = stranger.moot("verify", str(file), "--seal", trace["seals"][0], "--json").json
    assert (sealed["kind"], sealed["steps"]) == ("trace", trace["steps"])
    assert sum("could have made it up alone" in limit for limit in sealed["unproved"]) == 2
    assert "does not have the seal" in stranger.moot("verify", str(file), "--seal", "0" * 20).err
    whole = file.read_bytes()
    for data, cause in (
        (whole[:500], "incomplete"),
        (whole.replace(b"Shall", b"Shell"), "changed"),
        (b"hi", "not a file"),
    ):
        file.write_bytes(data)
        refused = stranger.moot("verify", str(file))
        assert (refused.code, refused.out, cause in refused.err) == (1, "", True)


def test_a_trace_from_a_parent_is_continued_with_the_local_logs(held: TraceNodes, tmp_path: Path) -> None:
    assert "Nothing found for" in held.low.moot("trace", held.decided).err
    file = tmp_path / "valley.trace"
    legs = held.tower.legs(parse_operation_id(held.decided))
    file.write_bytes(Trace(1, TRACE_FORMAT, legs[:1], None).encode())
    assert held.low.moot("trace", "--file", str(file)).out.startswith(EXPECTED_TRACE)

    # Once the town's teller writes the proof into its log, no file is needed.
    assert held.low.moot("trace").out.startswith("There are no decisions of a common council")
    publish_proof(held, b"no trace", legs[:1])
    publish_proof(held, Trace(1, TRACE_FORMAT, legs[:2], None).encode(), legs[:1])
    assert held.low.moot("trace", "--json").json == {"decisions": []}
    publish_proof(held, file.read_bytes(), legs[:1])
    listed = held.low.moot("trace").out
    assert f"The valley: Shall we?. Adopted. ({held.decided[:15]})" in listed
    assert held.low.moot("trace", "Shall we").out.startswith(EXPECTED_TRACE)
    assert held.low.moot("trace", held.decided[:15]).out.startswith(EXPECTED_TRACE)
    assert held.low.moot("trace", held.decided[:15], "-c", "mill").out.startswith(EXPECTED_TRACE)
    other = held.low.moot("trace", "A canal")
    assert (other.code, other.out) == (1, "")

    # Without a node, only the content of the file is shown.
    alone = Home(tmp_path / "alone").moot("trace", "--file", str(file)).out
    assert "  None of the votes that counted in “The valley” is yours.\n" in alone


def test_a_voter_at_the_top_reads_that_her_vote_counted(held: TraceNodes) -> None:
    store_key(held.high, "ada", held.tower.floors[0].people[0])
    done = held.high.moot("--as", "ada", "trace", held.decided)
    assert done.out.splitlines()[1] == "  You voted yes, and this was counted."
    # With several people at the computer, no particular one is assumed: the trace goes down as far as possible.
    assert len(held.high.moot("trace", held.decided, "--json").json["steps"]) == 3


def test_a_decision_that_cannot_be_traced_is_reported(held: TraceNodes, tmp_path: Path) -> None:
    assert "has no certified result yet" in held.high.moot("trace", held.running).err
    bad = tmp_path / "bad"
    bad.write_bytes(b"hello")
    assert held.low.moot("trace", "--file", str(bad)).code == 1


def test_an_answer_is_followed_through_four_tiers_with_the_two_lowest_logs(tmp_path: Path) -> None:
    chain = CouncilChain(*map(ChainLevel, ("land", "region", "valley", "mill")))
    question = format_operation_id(chain.decide([[1, 1, "no"]], names_question=True)[0])
    bring_traces_down(tmp_path, chain)
    with run_in_thread(tmp_path / "member") as node:
        submit_logs(node.home, *chain.floors[2:])
        store_key(node.home, "ben", chain.floors[3].people[1])
        done = node.home.moot("trace", question)
        steps = node.home.moot("trace", question, "--json").json["steps"]
    assert done.code == 0, done.err
    assert "This counted as yes to giving the answer that was proposed in “The valley”.\n" in done.out
    assert "You supported that answer (no), and this was counted.\n" in done.out
    assert [(step["said"], step["answer"]) for step in steps[1:]] == [("no", None), ("yes", "no"), ("yes", "no")]


def test_a_member_proves_that_her_list_is_in_the_tally(tmp_path: Path) -> None:
    vote = traced_tallies.hold_tallied_vote()
    traced_tallies.bring_down(tmp_path / "tellers", vote.tree.top, vote.valley, vote.mill)
    ballot = format_operation_id(vote.tree.ballot.id)
    file = tmp_path / "roof.trace"
    (tmp_path / "member").mkdir(mode=0o700)
    with closing(Store(Config(tmp_path / "member").database_path)) as store:  # The API would refuse the late answer.
        logs = [*vote.mill.world.said, *vote.valley.world.said, *vote.tree.top.world.said]
        CouncilService(store, lambda: 0, bytes(32)).submit_at_once(logs)
    with run_in_thread(tmp_path / "member") as node:
        home = node.home
        for name, place in (("twin", traced_tallies.TWIN), ("late", traced_tallies.LATE)):
            store_key(home, name, vote.mill.people[place])
        twin = home.moot("trace", ballot, "--as", "twin", "--file", str(file)).out
        fields = home.moot("trace", ballot, "--as", "twin", "--json").json
        late = home.moot("trace", ballot, "--as", "late").out
    assert twin.splitlines()[1:4] == [
        "  The vote of “Valley” there was shared among the answers from 4 councils, by its own count.",
        "    The part of “Mill” in that was shared among 5 answers, by its own count.",
        "      Your answer is one of them: “Adler”, “Birk”.",
    ]
    assert [(step["is_tally"], step["is_lead"], step["voted"]) for step in fields["steps"][1:]] == [
        (True, False, 4),
        (True, False, 5),
    ]
    assert (fields["choice"], fields["mine"]) == ("Adler, Birk", True)
    assert "someone could work out who gave which" in twin
    assert late.splitlines()[3] == "      Yours is not one of them."
    # Her assent names her neighbour's motion, which the file does not have.
    handed_on = Home(tmp_path / "stranger").moot("verify", str(file), "--details").out
    assert "The answer of the owner of this trace is one of them.\n" in handed_on
    assert "Dorn" not in twin + late + handed_on + str(fields)


def test_the_previous_release_checks_a_trace_from_an_older_federation_into_a_newer_commune(tmp_path: Path) -> None:
    valley = found_federation("Valley", rules="folkmoot/9")
    mill = found_commune("Mill", valley, 6)
    tree = Tree(valley)
    ballot = tree.ask(traced_tallies.ROOFERS)
    answers = [mill.answer(place, ballot, [0]) for place in range(3)]
    mill.recount(ballot)  # No honest teller asks for it, and this parent ignores it.
    mill.world.epoch()
    tree.count()
    data = traced_tallies.build_trace(tree, mill, answers[0]).encode()
    assert encode(mill.list_entries()[0]) in data
    assert [sorted(leg) for leg in decode(data, len(data))["legs"]] == [["ballot", "epochs", "founding", "spoken"]] * 2
    (tmp_path / "roof.trace").write_bytes(data)
    checked = PreviousReleaseHome(tmp_path / "old").moot("verify", str(tmp_path / "roof.trace"), "--json")
    assert checked.json["steps"][1]["is_lead"]
