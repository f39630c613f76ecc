"""Test of a survey among several villages on real nodes: each votes by itself, and all nodes compute where they agree.

A JavaScript program, written from the documentation alone, computes it again from the exported log.
"""

import json
import shutil
import subprocess
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.serialization.log_export import LogHead
from folkmoot.features.survey.queries import build_proof, build_survey, get_survey, read_statements
from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import settled
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.light_client.survey_sums import SumProof, build_survey_question
from folkmoot_protocol.log.operation import Content
from tests.support.federations.endorsing_federations import TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, found_parent
from tests.support.harness.clocks import HASTE, Clock
from tests.support.harness.repetitions import repetitions
from tests.support.replication.log_files import pack_log

from .councils import GUARD, council_at, write_operation
from .federations import OPEN_FOR, run_federation_nodes

pytestmark = [pytest.mark.trio, pytest.mark.long]

STATEMENTS = ["The last bus waits for the train", "Bicycles ride free", "The bus stops at the mill"]
PROGRAM = Path(__file__).parents[1] / "interop" / "villages.mjs"


def build_valley(*people: int) -> TieredWorld:
    """Return a federation of villages with these numbers of people; all operations are an hour old."""
    below = [found_commune(f"village {number}", count) for number, count in enumerate(people)]
    few = ["at_least", 1, 12]  # so that the four people of the valley can let in twelve villages
    parent = found_parent(
        size={"min": 1, "max": 50, "reason": "a test"}, thresholds={"admission": few, "adoption": few}
    )
    for world in (parent, *(child.world for child in below)):
        world.clock = read_clock() - 3_600_000
    return TieredWorld(parent, VALLEY, below)


async def vote_at_home(index: int, node: Node, child: TieredWorld, above: TieredWorld, ask: bytes) -> None:
    """Let a village vote on the survey `ask`, once its node has received it, and send the certified result.

    index: the village's number in the federation.
    child: the village.
    above: the federation.
    """
    parent, council = council_at(node, above.id), council_at(node, child.id)
    await settled(node, lambda: parent.surveys.survey(ask) is not None)
    statements = read_statements(node.service, parent, get_survey(parent, ask))
    assert statements is not None
    terms: dict[str, Any] = {
        "question": build_survey_question(statements),
        "title": 0,
        "deadline": read_clock() + OPEN_FOR,
    }
    terms["epoch"] = council.head.digest
    ballot = await write_operation(node, child.people[0], child.id, "ballot.open", terms, texts=(statements.title,))
    await settled(node, lambda: council.ballot_box.ballots[ballot].accepted())
    for number, person in enumerate(child.people):
        choice = [2, (number + index) % 3, 2 * (number % (index + 2) == 0)]
        await write_operation(
            node, person, child.id, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice}, (ballot,)
        )
    await settled(node, lambda: bool(council.ballot_box.ballots[ballot].certified))
    proof = build_proof(node.service, council, council.ballot_box.ballots[ballot], statements)
    assert (proof is None) == (len(child.people) < 5), "only larger villages publish their sums"
    if proof is not None:
        body = {"ask": ask, "seat": above.seats[index], **{name: at for at, name in enumerate(SumProof._fields)}}
        files = tuple(Content(b"", part) for part in proof)
        await write_operation(node, VALLEY[1], above.id, "survey.sum", body, (ask,), files=files)


def export_log(node: Node, council: Council, file: Path) -> None:
    """Write a council's log to a file as `moot export` does. node: the node that holds it."""
    envelopes = [node.service.find_envelope(council.id, council.dag.ids[row]) for row in council.dag.kept_rows()]
    kept = [(one, []) for one in envelopes if one is not None]
    file.write_bytes(b"".join(pack_log(LogHead(council.id, len(kept), council.digest()), kept)))


def compute_in_javascript(log: Path) -> list[dict[str, Any]]:
    """Return what the JavaScript program computes for each survey in an exported log."""
    node = shutil.which("node") or "node"
    done = subprocess.run([node, PROGRAM, log], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr[-3000:]
    results: list[dict[str, Any]] = json.loads(done.stdout)
    return results


@pytest.mark.parametrize("people", repetitions([(5, 6, 4), (5,) * 11 + (4,)], quick=1, long=0), ids=["three", "twelve"])
async def test_all_nodes_compute_the_same_survey_result(tmp_path: Path, clock: Clock, people: tuple[int, ...]) -> None:
    above = build_valley(*people)
    with trio.fail_after(HASTE * GUARD * 2):
        async with run_federation_nodes(tmp_path, above) as (hall, nodes):
            body = {"title": 0, "statements": STATEMENTS, "until": read_clock() + 100 * OPEN_FOR}
            ask = await write_operation(hall, VALLEY[1], above.id, "survey.ask", body, texts=("What about the bus?",))
            with clock.hurrying():
                async with trio.open_nursery() as nursery:
                    for index, (node, child) in enumerate(zip(nodes, above.below, strict=True)):
                        nursery.start_soon(partial(vote_at_home, index, node, child, above, ask))
                large = sum(count >= 5 for count in people)
                results = []
                for node in (hall, *nodes):
                    council = council_at(node, above.id)
                    survey = partial(get_survey, council, ask)
                    await settled(node, lambda survey=survey: len(survey().sums) == large)  # type: ignore[misc]  # mypy rejects lambda defaults
                    results.append(build_survey(node.service, council, survey()))
            assert all(
                (one.order, one.differ, one.councils) == (results[0].order, results[0].differ, results[0].councils)
                for one in results
            )
            assert (results[0].order[0], len(results[0].councils), len(results[0].missing)) == (
                0,
                large,
                len(people) - large,
            )
            assert results[0].statements[0].lowest == (1, 1)
            export_log(hall, council_at(hall, above.id), tmp_path / "valley.log")
    (outside,) = compute_in_javascript(tmp_path / "valley.log")
    assert (outside["order"], outside["differ"]) == (results[0].order, results[0].differ)
    assert outside["sums"] == {one.seat: [list(row) for row in one.sums] for one in results[0].councils}
