"""Tests with a JavaScript client that follows docs/protocol.md: it must get the same results as the Python
program.

It reads test vectors, exported logs and random councils.
"""

import json
import shutil
import subprocess
from collections.abc import Callable, Iterable
from itertools import product
from pathlib import Path
from random import Random

import pytest

from folkmoot.engine.serialization.log_export import LogHead, pack_content
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from folkmoot_protocol.log.operation import Envelope, decode_envelope, select_inline_contents
from tests.interop.random_books import RandomBook
from tests.interop.random_decisions import play_council, play_federation, play_middle_tier
from tests.interop.random_leads import RandomCommune, RandomTiers, play_false_leads
from tests.interop.random_tallies import RandomListCommune, RandomMiddleTier
from tests.property.test_assembly_rounds import random_rounds
from tests.simulation.leads.tally_stories import Story, draw_setting
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.conflicting_decisions import RIVALS
from tests.support.councils.council_steps import STEPS, play_steps
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import World
from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.replication.log_files import pack_log
from tests.unit.council.assembly.test_random_evenings import random_events
from tests.vectors.annotations import annotations_history
from tests.vectors.chosen_people import group_history
from tests.vectors.committees import committees_history
from tests.vectors.council_histories import (
    ballots_history,
    changes_history,
    lapses_history,
    teller_change_history,
    withdrawals_history,
)
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.counting import random_counts
from tests.vectors.make import FOLDER
from tests.vectors.member_classes import member_classes_history
from tests.vectors.rules_v2 import rules_v2_history

NODE = shutil.which("node")
CHECK = Path(__file__).parent / "client" / "check.mjs"

pytestmark = [
    pytest.mark.skipif(NODE is None, reason="`node` is not installed; the client in JavaScript needs it"),
    pytest.mark.slow,
]


def run_client(*arguments: str | Path) -> str:
    """Run the JavaScript client with these arguments and return its output; fail the test if it finds a mismatch."""
    assert NODE is not None
    run = subprocess.run([NODE, CHECK, *arguments], capture_output=True, text=True, timeout=300, check=False)
    assert run.returncode == 0, run.stdout[-4000:] + run.stderr[-4000:]
    return run.stdout


def export(council: Council, envelopes: list[Envelope], file: Path, digest: bytes | None = None) -> None:
    """Write a council's log to a file, as `moot export` does.

    digest: a false digest of the council's state to put into it.
    """
    by_id = {envelope.operation.id: envelope for envelope in envelopes}
    kept = [_split_large_attachments(by_id[council.dag.ids[row]]) for row in council.dag.kept_rows()]
    file.write_bytes(b"".join(pack_log(LogHead(council.id, len(kept), digest or council.digest()), kept)))


def _split_large_attachments(envelope: Envelope) -> tuple[Envelope, list[bytes]]:
    inline = select_inline_contents(envelope.contents)
    larger = [
        pack_content(index, content)
        for index, (content, inlined) in enumerate(zip(envelope.contents, inline, strict=True))
        if content is not None and inlined is None
    ]
    return Envelope(envelope.operation, inline), larger


@pytest.mark.long
def test_every_vector_file_is_verified_in_javascript() -> None:
    lines = run_client(FOLDER).splitlines()
    assert len(lines) == len(list(FOLDER.glob("*.json")))


@covered_by("tests/interop/test_javascript_client.py::test_every_vector_file_is_verified_in_javascript")
def test_documents_that_people_exchange_are_verified(tmp_path: Path) -> None:
    """The JavaScript client verifies the files and texts that people carry from one computer to another. It also
    recounts certified results, including those of hidden and secret ballots.
    """
    for name in (
        "certificates.json",
        "certificates-door-forged.json",
        "papers.json",
        "traces-answers.json",
        "traces-door-edges.json",
        "traces-door-forged.json",
    ):
        shutil.copy(FOLDER / name, tmp_path)
    run_client(tmp_path)


@pytest.mark.parametrize(
    "story",
    repetitions(
        [
            teller_change_history,
            group_history,
            annotations_history,
            changes_history,
            lapses_history,
            ballots_history,
            member_classes_history,
            committees_history,
            rules_v2_history,
            withdrawals_history,
        ],
        quick=1,
        long=0,  # The vectors contain the other councils as well.
    ),
)
def test_exported_log_is_verified_in_javascript(
    story: Callable[[], tuple[Envelope, list[Envelope]]], tmp_path: Path
) -> None:
    founding, envelopes = story()
    council = build_replica(founding, envelopes)
    log = tmp_path / "council.log"
    export(council, [founding, *envelopes], log)
    assert f"epochs {council.head.number}," in run_client("--log", log)


def test_log_with_a_false_digest_is_reported(tmp_path: Path) -> None:
    founding, envelopes = withdrawals_history()
    council = build_replica(founding, envelopes)
    log = tmp_path / "council.log"
    export(council, [founding, *envelopes], log, bytes(32))
    with pytest.raises(AssertionError, match="state digest"):
        run_client("--log", log)


SEEDS = [range(1), range(1, 2), range(2, 20)]


VERSIONS = list(RULES_BY_VERSION)
VERSIONS_IN_CI = (VERSIONS[0], VERSIONS[len(VERSIONS) // 2], VERSIONS[-1])


@pytest.mark.parametrize(
    ("seeds", "version"),
    select_cases(
        product([range(1), range(1, 3), range(3, 20)], VERSIONS),
        in_ci=[(range(1), version) for version in VERSIONS_IN_CI],
    ),
)
def test_random_councils_have_the_same_state_in_javascript(tmp_path: Path, seeds: range, version: str) -> None:
    """The councils have false signed states, forks, backdated and unknown operations, former tellers, and replaced
    ones.

    They begin with each version of the rules. From `folkmoot/3` on, people also make conflicting decisions.
    """
    choices, length = (RIVALS, 150) if RULES_BY_VERSION[version].decisions_in_sequence else (STEPS, 60)
    for number in seeds:
        rng = Random(number)
        numbers = [[rng.randrange(256) for _ in range(3)] for _ in range(length)]
        steps = [(rng.randrange(len(choices)), rng.randrange(4) % 3, who, what, how) for who, what, how in numbers]
        village = play_steps(steps, version, choices)
        vector = build_council_vector("at random", village.founding, village.pool.values())
        (tmp_path / f"council-{number}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(tmp_path)


@pytest.mark.parametrize("seeds", repetitions(SEEDS, quick=1, long=0))
def test_random_assemblies_have_the_same_state_in_javascript(tmp_path: Path, seeds: range) -> None:
    for seed in seeds:
        if seed % 2:
            evening = AssemblyEvening(random_events(Random(seed)), "4", seed)
        else:
            evening = ConvenedEvening(random_rounds(Random(seed)), "1", seed)
        founding, *envelopes = map(decode_envelope, evening["street"].log)
        vector = build_council_vector("at random", founding, envelopes)
        (tmp_path / f"council-{seed}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(tmp_path)


@pytest.mark.parametrize("seeds", repetitions(SEEDS, quick=1, long=0))
def test_random_ballots_and_endorsements_have_the_same_state_in_javascript(tmp_path: Path, seeds: range) -> None:
    plays = {"council": play_council, "federation": play_federation, "federation-answers": play_middle_tier}
    for seed, (name, play) in product(seeds, plays.items()):
        vector = play(Random(seed), 40).vector("at random")
        assert any("ballot" in effect for epoch in vector["epochs"] for effect in epoch["effects"])
        (tmp_path / f"{name}-{seed}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(tmp_path)


@pytest.mark.parametrize("seeds", repetitions(SEEDS, quick=1, long=0))
def test_random_answers_have_the_same_leads_in_javascript(tmp_path: Path, seeds: range) -> None:
    """Both programs record the same leads in communes, and count the same ones in the two tiers above them."""
    for seed in seeds:
        councils = [RandomCommune(Random(seed)).play(120), play_false_leads(Random(seed), 4)]
        vectors = [cases.vector("at random") for cases in councils]
        tiers = RandomTiers(Random(seed)).play(4)
        vectors += [build_council_vector("at random", world.said[0], world.said[1:]) for world in tiers]
        assert any(
            one["kind"] == "lead" for vector in vectors for epoch in vector["epochs"] for one in epoch["effects"]
        )
        for number, vector in enumerate(vectors):
            (tmp_path / f"council-{seed}-{number}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(tmp_path)


def compare_tallies(worlds: Iterable[World], folder: Path) -> None:
    """Check these councils in JavaScript. At least one has to have recorded a tally."""
    vectors = [build_council_vector("at random", world.said[0], world.said[1:]) for world in worlds]
    assert any("parts" in one for vector in vectors for epoch in vector["epochs"] for one in epoch["effects"])
    for number, vector in enumerate(vectors):
        (folder / f"council-{number}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(folder)


@pytest.mark.parametrize("seeds", repetitions(SEEDS, quick=1, long=0))
def test_random_lists_have_the_same_tallies_in_javascript(tmp_path: Path, seeds: range) -> None:
    communes = [RandomListCommune(Random(seed)).play(120) for seed in seeds]
    federations = [RandomMiddleTier(Random(seed)).play(60) for seed in seeds]
    compare_tallies([*communes, *federations], tmp_path)


@pytest.mark.parametrize("seed", repetitions(range(18), quick=0, long=1))
def test_votes_across_tiers_have_the_same_result_in_javascript(tmp_path: Path, seed: int) -> None:
    story = Story(draw_setting(seed))
    story.play()
    compare_tallies([tier.world for tier in story.tree.tiers], tmp_path)


@pytest.mark.parametrize("seeds", repetitions([range(1), range(1, 4), range(4, 60)], quick=1, long=0))
def test_random_accounts_with_restores_are_the_same_in_javascript(tmp_path: Path, seeds: range) -> None:
    for seed in seeds:
        vector = RandomBook(Random(seed)).play(80)
        (tmp_path / f"council-{seed}.json").write_text(json.dumps({"version": 1, **vector}))
    run_client(tmp_path)


@pytest.mark.parametrize("seeds", repetitions([range(1), range(1, 3), range(3, 8)], quick=1, long=0))
def test_random_counts_have_the_same_result_in_javascript(tmp_path: Path, seeds: range) -> None:
    """Python and JavaScript count random ballots under every rule, including drawn lots, fractions, and projects
    without costs.
    """
    for number in seeds:
        (tmp_path / f"counting-{number}.json").write_text(json.dumps({"version": 1, **random_counts(number)}))
    assert "left 0" in run_client(tmp_path)
