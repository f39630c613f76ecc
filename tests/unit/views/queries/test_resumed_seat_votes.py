"""Queries do not take a lost epoch for the later one because of its higher number."""

import pytest

from folkmoot.engine.councils.seat_applications import has_left
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from tests.support.councils.restored_councils import back_up, build_resume, carry_all
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import decide
from tests.support.nodes.homes import open_service


def resume_with(valley, effect):
    restored = back_up(valley.child)
    for split in (YES, [[1, 2, "yes"]], YES):
        valley.instruct(split=split)
    decide(restored, valley.people, build_resume(valley.parent, valley.seat))
    decide(restored, valley.people, {"parent": valley.parent.council.id, **effect})
    carry_all(valley.parent, restored, valley.seat)
    valley.parent.epoch()
    return restored


@pytest.mark.slow
@pytest.mark.parametrize("has_own_log", [False, True])
def test_new_instruction_is_shown_as_on_its_way(tmp_path, has_own_log):
    valley = FederationBallot()
    restored = resume_with(valley, {"kind": "instruct", "ballot": valley.ballot, "split": [[1, 1, "no"]]})
    with open_service(tmp_path, valley.parent, *[restored] * has_own_log) as service:
        parent = service.councils[valley.parent.council.id]
        vote = build_seat_vote(service, parent, parent.ballot_box.ballots[valley.ballot], valley.seat)
    assert (vote.told, vote.later) == ("yes", "no")


def test_leaving_after_a_resume_is_noticed():
    valley = FederationBallot()
    restored = resume_with(valley, {"kind": "part"})
    assert has_left(valley.parent.council, restored.council.id)
