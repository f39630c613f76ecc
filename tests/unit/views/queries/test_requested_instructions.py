"""Tests of motions and votes in a council on how its delegate should vote in the federation, and of their outcome."""

from pathlib import Path

import pytest

from folkmoot.views.queries.federation.requested_instructions import list_requested_instructions
from folkmoot.views.schemas.mandates import WordAnswer
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import decide
from tests.unit.views.queries.test_seat_votes import run_node_with_logs
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

NO = [[1, 1, "no"]]


def load_instructions(path: Path, sitting: FederationBallot, who: int) -> list[WordAnswer]:
    with run_node_with_logs(path, sitting) as service:
        council = service.councils[sitting.child.council.id]
        return list_requested_instructions(
            service, council, sitting.ballot, council.head.persons()[sitting.people[who].key]
        )


def summarize_instructions(path: Path, sitting: FederationBallot, who: int) -> list[tuple[str, int, bool, str | None]]:
    return [(one.words, one.yes, one.decided, one.own) for one in load_instructions(path, sitting, who)]


@pytest.mark.slow
def test_instruction_with_too_few_supporters_stays_listed(tmp_path: Path) -> None:
    sitting = FederationBallot()
    effect = {"kind": "instruct", "parent": sitting.parent.council.id, "ballot": sitting.ballot}
    assert summarize_instructions(tmp_path, sitting, 0) == []
    sitting.child.move(sitting.people[0], {**effect, "split": NO, "why": "It wakes my children."})
    decide(sitting.child, sitting.people[1:], {**effect, "split": YES})
    assert summarize_instructions(tmp_path, sitting, 0) == [("yes", 2, True, None), ("no", 1, False, "yes")]
    assert summarize_instructions(tmp_path, sitting, 2) == [("yes", 2, True, "yes"), ("no", 1, False, None)]
    assert load_instructions(tmp_path, sitting, 0)[1].needed == 2


@pytest.mark.slow
def test_vote_on_an_instruction_is_listed_with_its_result(tmp_path: Path) -> None:
    """The member's own council holds a vote on how its delegate should vote in the federation."""
    sitting = FederationBallot()
    child = sitting.child
    tellers = [TellerTasks(child.council, child.teller.seed, PunctualWitness())]
    effect = {"kind": "instruct", "parent": sitting.parent.council.id, "ballot": sitting.ballot, "split": NO}
    ballot = open_ballot(child, tellers, {"rule": "majority-simple/1"}, effect=effect)
    for who, choice in zip(sitting.people, ("no", "yes", "yes"), strict=True):
        cast_in_ballot(child, ballot, who, choice)
    assert summarize_instructions(tmp_path, sitting, 0) == [("no", 0, False, "no")]
    run_tellers(child, tellers, 1000)
    assert summarize_instructions(tmp_path, sitting, 0) == [("no", 2, True, "no")]
    assert summarize_instructions(tmp_path, sitting, 1) == [("no", 2, True, "yes")]


@pytest.mark.parametrize("weight", [(1, 3), (50, 1)])
def test_weighted_vote_on_an_instruction_lists_its_supporters_by_heads(tmp_path: Path, weight: tuple[int, int]) -> None:
    sitting = FederationBallot()
    child = sitting.child
    tellers = [TellerTasks(child.council, child.teller.seed, PunctualWitness())]
    effect = {"kind": "instruct", "parent": sitting.parent.council.id, "ballot": sitting.ballot, "split": NO}
    weights = [[member, *weight] for member in sorted(child.council.head.members)]
    ballot = open_ballot(child, tellers, {"rule": "majority-simple/1"}, effect=effect, weights=weights)
    for who, choice in zip(sitting.people, ("no", "yes", "yes"), strict=True):
        cast_in_ballot(child, ballot, who, choice)
    run_tellers(child, tellers, 1000)
    assert [one.yes for one in load_instructions(tmp_path, sitting, 0)] == [2]
