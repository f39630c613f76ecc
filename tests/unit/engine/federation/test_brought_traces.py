"""Tests: whatever others have brought, a teller delivers each result from above once, and members see the true one."""

from itertools import pairwise
from unittest.mock import patch

import pytest
import trio
from msgspec.structs import replace

from folkmoot.engine.federation import tracing
from folkmoot.engine.federation.decision_delivery import DecisionCarrier
from folkmoot.views.queries.federation.traces import get_parent_decision, list_parent_decisions
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.log.operation import MAX_PARTS
from tests.support.councils.small_councils import Teller
from tests.support.federations.false_reports import bring, claim_counted_epoch, hand_over, on_a_node, pack, sign_result
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.support.harness.step_counter import count_instructions

TELLER = Teller("town 0").seed


async def run_round(carrier):
    carrier._update_errands()
    await carrier._run_due_errands()


def deliver(folder, chain):
    """Run the town's first teller, and restart it. Return how many traces it wrote, and the results
    that members see.
    """

    async def ask(service):
        brought = service.councils[chain.floors[1].id].fold.brought
        before = len(brought)
        for _ in range(2):
            carrier = DecisionCarrier(service, TELLER, 0.0)
            await run_round(carrier)
            await run_round(carrier)
        return len(brought) - before, [line.words for line in await list_parent_decisions(service)]

    return on_a_node(folder, [floor.world for floor in chain.floors], ask)


@pytest.mark.parametrize(
    ("author", "is_valid", "expected"),
    [
        ("member", False, (1, ["Adopted."])),
        ("member", True, (1, ["Adopted."])),
        ("another teller", False, (1, ["Adopted."])),
        ("another teller", True, (0, ["Adopted."])),
        ("this teller", False, (0, [])),  # Readers would refuse each repetition too.
    ],
)
def test_a_teller_relies_only_on_its_own_trace_or_another_tellers_valid_one(tmp_path, author, is_valid, expected):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town", halls=3))
    town = chain.floors[1]
    ballot = chain.decide()[0]
    seeds = {"member": town.people[2].device_seed(), "another teller": Teller("town 1").seed, "this teller": TELLER}
    bring(town.world, seeds[author], ballot, pack(chain.legs(ballot)[0]) if is_valid else b"\x80")
    assert deliver(tmp_path, chain) == expected


def test_a_trace_from_a_strangers_council_does_not_stop_the_list(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    town = chain.floors[1]
    chain.decide()
    other, leg = claim_counted_epoch(CouncilChain(ChainLevel("sham")), town.id)
    for author in (town.people[2].device_seed(), TELLER):
        bring(town.world, author, other, pack(leg))
    assert deliver(tmp_path, chain) == (1, ["Adopted."])


def test_a_member_cannot_bring_what_the_federations_former_teller_has_signed(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    valley, town = chain.floors
    former = hand_over(valley.world, valley.people)
    ballot = chain.decide()[0]
    leg, _ = chain.legs(ballot)
    result = decode(leg.ballot.record, MAX_PARTS)["result"]
    rounds = [{**result["rounds"][0], "answers": [["yes", 1], ["no", 3], ["abstain", 0]], "outcome": "rejected"}]
    record, signatures = sign_result(leg.ballot.record, former, result={**result, "elected": [], "rounds": rounds})
    forged = replace(leg, epochs=[], ballot=replace(leg.ballot, record=record, signatures=signatures))
    bring(town.world, town.people[2].device_seed(), ballot, pack(forged))
    assert deliver(tmp_path, chain) == (1, ["Adopted."])


def count_steps(folder, count):
    """Return the work of one round of the town's teller, if a member of the valley has brought `count` traces."""
    valley, town = CouncilChain(ChainLevel("valley"), ChainLevel("town")).floors
    for number in range(count):
        bring(valley.world, valley.people[2].device_seed(), digest(b"%d" % number), b"\x80")

    async def ask(service):
        carrier = DecisionCarrier(service, TELLER, 0.0)
        await run_round(carrier)
        with count_instructions() as work:
            await run_round(carrier)
        return work.steps

    return on_a_node(folder, [valley.world, town.world], ask)


def test_work_grows_linearly_with_empty_traces_in_the_parent(tmp_path):
    assert count_steps(tmp_path / "many", 40) < 2.2 * count_steps(tmp_path / "few", 20)


def test_tracing_or_passing_on_a_decision_verifies_no_other_trace(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    town = chain.floors[1]
    for _ in range(2):
        ballot = chain.decide()[0]
        bring(town.world, TELLER, ballot, pack(chain.legs(ballot)[0]))

    async def ask(service):
        council = service.councils[town.id]
        with patch.object(tracing, "read_delivered_trace", wraps=tracing.read_delivered_trace) as read:
            assert len(get_parent_decision(service, ballot, None).legs) == 2
            assert list(tracing.list_trace_paths(service, council, ballot))
        return {council.fold.brought[call.args[2]] for call in read.call_args_list}

    assert on_a_node(tmp_path, [town.world], ask) == {ballot}


def bring_titles(chain, *titles):
    """Decide a ballot with each title, and deliver its trace to the town. Return the ballots."""
    ballots = [chain.decide(title=title)[0] for title in titles]
    for ballot in ballots:
        bring(chain.floors[1].world, TELLER, ballot, pack(chain.legs(ballot)[0]))
    return ballots


def test_a_search_verifies_only_the_matching_traces_and_each_once(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    _, bridge, _ = bring_titles(chain, "A ferry", "A bridge", "A tunnel")

    async def ask(service):
        found = []
        with patch.object(tracing, "verify_trace", wraps=tracing.verify_trace) as verify:
            for what in ("", "A canal", "ferry", "A ferry", format_operation_id(bridge), None, None):
                lines = await list_parent_decisions(service, what)
                found.append((sorted(line.title for line in lines), verify.call_count))
        return found

    assert on_a_node(tmp_path, [chain.floors[1].world], ask) == [
        *[([], 0)] * 2,
        *[(["A ferry"], 1)] * 2,
        (["A bridge"], 2),
        *[(["A bridge", "A ferry", "A tunnel"], 3)] * 2,
    ]


def test_an_invalid_trace_with_the_whole_title_hides_no_other_match(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    town = chain.floors[1].world
    (real,) = bring_titles(chain, "A ferry for all")
    other = chain.decide(title="A ferry")[0]
    leg = chain.legs(other)[0]
    for ballot in (real, other):
        for data in (b"\x80", pack(), pack(replace(leg, ballot=replace(leg.ballot, signatures=b"")))):
            bring(town, TELLER, ballot, data)
    lines = on_a_node(tmp_path, [town], lambda service: list_parent_decisions(service, "A ferry"))
    assert [line.title for line in lines] == ["A ferry for all"]


def test_other_tasks_run_between_two_traces(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    bring_titles(chain, *"ABCDEF")

    async def ask(service):
        counts = [0]
        with patch.object(tracing, "verify_trace", wraps=tracing.verify_trace) as verify:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(list_parent_decisions, service)
                while nursery.child_tasks:
                    await trio.lowlevel.checkpoint()
                    counts.append(verify.call_count)
        return counts

    counts = on_a_node(tmp_path, [chain.floors[1].world], ask)
    assert counts[-1] == 6
    assert max(after - before for before, after in pairwise(counts)) <= 2  # Trio shuffles each round of tasks.
