"""Random plots break no law under the newest rules, and the laws can tell when the rules are weaker."""

import json
from random import Random

import pytest

from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.all_ballots import BallotBox
from tests.support.harness.repetitions import repetitions

from .councils import Setting, prepare
from .last_checks import check_any_order
from .plots import plot_anything, plot_choice, plot_election, plot_motion, plot_replacement
from .removed_checks import REMOVALS, SEEDS, is_noticed
from .scene import HALL
from .splitting_plots import plot_split
from .stories import BEFORE_THE_DOOR, play
from .wishes import EFFECTS


@pytest.fixture(scope="module", autouse=True)
def _shared_councils():
    """Keep these tests in one worker, which prepares each council once."""
    yield
    prepare.cache_clear()


@pytest.mark.slow
@pytest.mark.parametrize("seeds", repetitions([range(6), range(6, 15), range(15, 500)], quick=1, long=0), ids=str)
def test_no_plot_breaks_a_law(seeds):
    broken = [outcome.describe() for outcome in map(play, seeds) if outcome.broken]
    assert not broken, "\n".join(broken)


@pytest.mark.slow
def test_no_plot_breaks_a_law_where_those_who_vote_decide():
    outcomes = [play(seed, voters_decide=True) for seed in range(12)]
    assert not [outcome.describe() for outcome in outcomes if outcome.broken]
    assert any({"council: twelve", "kind: teller.certify"} <= outcome.seen.keys() for outcome in outcomes)


@pytest.mark.slow
def test_a_verdict_that_reads_beyond_its_past_is_noticed(monkeypatch):
    def splits(seed):
        scene = prepare(Setting("secret", "sole", NEWEST_RULES)).copy(Random(seed))
        return "any order: verdict on teller.count" in [*plot_split(scene), *check_any_order(scene)]

    with monkeypatch.context() as patch:
        patch.setattr(BallotBox, "_is_proposed_before", lambda *_: True)
        seed = next(filter(splits, range(50)))
    assert not splits(seed)


def test_laws_follow_a_council_whose_last_shareholder_leaves():
    assert not play(4027).broken


@pytest.mark.long
def test_the_faults_of_the_rules_without_a_door_are_found():
    missing = {"tellers in term", "most were asked", "signatures", "quorum", "delegates only propose"}
    for seed in range(200):
        if not (missing := missing - play(seed, BEFORE_THE_DOOR).laws):
            break
    assert not missing


@pytest.mark.long
@pytest.mark.parametrize("name", REMOVALS)
def test_a_removed_check_is_noticed(name):
    seeds = json.loads(SEEDS.read_text())[name]
    assert any(is_noticed(name, seed) and not play(seed).broken for seed in seeds), (
        "If the stories have changed, run `python -m tests.adversary.removed_checks`."
    )


def find_unreached(plot, names, councils=("shares", "federation")):
    """Repeat a plot in new councils until all `names` have occurred. Return those that never do."""
    for seed in range(1000):
        scene = prepare(Setting(councils[seed % len(councils)], "sole", NEWEST_RULES)).copy(Random(seed))
        scene.liars, start = [HALL], len(scene.log.said)
        plot(scene, scene.log)
        scene.seen.update(one.operation.kind for one in scene.log.said[start:])
        if not (names := names - set(+scene.seen)):
            break
    return names


@pytest.mark.long
def test_plotters_get_every_kind_of_operation_into_the_log():
    # These carry further signatures, so they cannot be built from their types.
    by_hand = {"council.accept": plot_choice, "council.epoch": plot_replacement, "council.request": plot_motion}
    for kind, plot in by_hand.items():
        assert not find_unreached(plot, {kind}, ["group"])
    assert not find_unreached(plot_anything, OPERATION_KINDS.keys() - {"council.found", *by_hand})


@pytest.mark.long
def test_plotters_propose_every_effect():
    elections = {"proposed: elect", "proposed: elect-delegates"}
    assert not find_unreached(plot_election, elections)
    assert not find_unreached(plot_motion, {f"proposed: {kind}" for kind in EFFECTS} - elections)
