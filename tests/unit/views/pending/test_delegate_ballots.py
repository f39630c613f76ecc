"""Tests of questions and messages to a delegate about a vote in the federation: none after voting, or if the vote is
void.
"""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_votes_to_cast
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import build_mandate, decide
from tests.unit.views.queries.test_seat_votes import run_node_with_logs

NO = [[1, 1, "no"]]


def describe_vote(path: Path, sitting: FederationBallot, **more: Any) -> tuple[list[str], str]:
    """Return the pending items of Mill's delegate, and the status of the federation's vote as the delegate reads it.

    path: a folder for the data.
    more: other arguments of `run_node_with_logs`.
    """
    parent = sitting.parent.council
    with run_node_with_logs(path, sitting, **more) as service:
        service.clock = lambda: sitting.parent.clock
        service.set_earliest_clock(service.clock)
        service.set_petname(sitting.ben.key, "Ben")
        council = service.councils[parent.id]
        reader = Reader(sitting.parent.clock, format_operation_id(sitting.seat))
        pending = [
            describe_pending_item(one, reader).words for one in list_votes_to_cast(service, council, sitting.seat)
        ]
        return pending, str(
            describe_ballot_status(
                build_ballot_answer(service, council, council.ballot_box.ballots[sitting.ballot]), reader
            )
        )


@pytest.mark.slow
def test_a_new_delegate_finds_the_open_votes(tmp_path: Path) -> None:
    sitting = FederationBallot()
    assert len(describe_vote(tmp_path, sitting)[0]) == 1
    first_vote = sitting.says("yes")
    pending, state = describe_vote(tmp_path, sitting)
    assert not pending
    assert state.startswith("Your “Yes” is on its way.")
    recall = {"kind": "recall", "parent": sitting.parent.council.id, "person": sitting.ben.key}
    decide(sitting.child, sitting.people, recall)
    sitting.bring()
    for _ in ("before the ballot hears of it", "and after"):
        (pending,), state = describe_vote(tmp_path, sitting)
        assert pending.startswith("You have taken over from Ben, so their vote no longer counts. You can vote until ")
        assert "You have taken over from Ben, so their vote no longer counts." in state
        assert "You can change it" not in state
        sitting.tells()
    sitting.says("no", sitting.cyd, revision=1, replaces=first_vote)
    pending, state = describe_vote(tmp_path, sitting)
    assert not pending
    assert state.startswith("Your “No” is on its way.")
    sitting.answers()
    assert (
        "The vote by Ben does not count: someone else represents Mill Lane now." in describe_vote(tmp_path, sitting)[1]
    )


def test_a_delegate_with_another_key_votes_again(tmp_path: Path) -> None:
    sitting = FederationBallot()
    sitting.says("yes")
    decide(sitting.child, sitting.people, build_mandate(sitting.child, sitting.parent, sitting.ben, device=6))
    sitting.bring()
    sitting.tells()
    (pending,), state = describe_vote(tmp_path, sitting)
    again = "You now represent your council with another key, so your earlier vote no longer counts."
    assert pending.startswith(f"{again} You can vote until ")
    assert again in state
    assert "taken over" not in state


@pytest.mark.slow
def test_a_delegate_is_not_asked_for_a_vote_that_her_council_decided(tmp_path: Path) -> None:
    sitting = FederationBallot()
    instruction = {"kind": "instruct", "parent": sitting.parent.council.id, "ballot": sitting.ballot}
    sitting.child.move(sitting.people[0], {**instruction, "split": NO, "why": "It is loud."})
    pending, state = describe_vote(tmp_path, sitting)
    assert len(pending) == 1
    assert "In Mill Lane: No answer is leading yet: at least 2 of us must give the same one." in state
    decide(sitting.child, sitting.people, {**instruction, "split": NO})
    expected = "Mill Lane has answered: No. That is your vote; you do not need to do anything."
    assert describe_vote(tmp_path, sitting) == ([], expected)
    sitting.says("yes")
    sitting.bring()
    sitting.tells()
    assert describe_vote(tmp_path, sitting) == ([], "Mill Lane decided “No”. That counts instead.")
    # The council changes its answer, and the new one is shown even before it is delivered.
    decide(sitting.child, sitting.people, {**instruction, "split": YES})
    assert describe_vote(tmp_path, sitting) == (
        [],
        "Mill Lane has answered: Yes. That is your vote; you do not need to do anything.",
    )
    sitting.answers()
    state = describe_vote(tmp_path, sitting)[1]
    assert "Mill Lane decided “No”. That counts instead. Mill Lane answered “Yes”, but that was not counted." in state


@pytest.mark.slow
def test_delegate_is_asked_until_she_picks_an_allowed_choice(tmp_path: Path) -> None:
    sitting = FederationBallot()
    sitting.instruct(allowed=["yes", "abstain"])
    pending, state = describe_vote(tmp_path, sitting)
    assert len(pending) == 1
    assert "Mill Lane lets you choose from these: yes or abstain." in state
    sitting.says("no")
    pending, state = describe_vote(tmp_path, sitting)
    assert len(pending) == 1
    assert "Your “No” does not count: Mill Lane has ruled it out." in state
    sitting.says(
        "yes", revision=1, replaces=next(iter(sitting.parent.council.ballot_box.ballots[sitting.ballot].casts))
    )
    assert describe_vote(tmp_path, sitting)[0] == []


@pytest.mark.slow
@pytest.mark.parametrize("late", [False, True])
def test_a_late_vote_is_reported_as_not_counted(tmp_path: Path, late: bool) -> None:
    sitting = FederationBallot()
    if not late:
        sitting.says("yes")
    sitting.answers()
    if late:
        sitting.says("yes")
    state = describe_vote(tmp_path, sitting)[1]
    assert ("Your “Yes” was not counted. The counting computer did not confirm it in time." in state) is late


def test_a_seat_without_a_delegate_cannot_vote(tmp_path: Path) -> None:
    sitting = FederationBallot(until=1)
    assert describe_vote(tmp_path, sitting) == (
        [],
        "No one can vote on behalf of Mill Lane here. What its members decide is its vote.",
    )
