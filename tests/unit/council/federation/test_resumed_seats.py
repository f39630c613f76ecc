"""A council that has lost epochs keeps its seat by the effect `resume`."""

import pytest

from protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from protocol.council.operations.ballot_effects import read_effect
from tests.federation_ballots import YES, FederationBallot
from tests.federations import decide
from tests.restored_councils import back_up, build_resume, carry_all

NO = [[1, 1, "no"]]


def follow(parent, child, seat):
    """Carry the child's epochs, let the parent sign, and return whether it is at the child's latest."""
    carry_all(parent, child, seat)
    parent.epoch()
    return parent.council.head.seats[seat].digest == child.council.head.digest


def is_unreported(valley):
    return bool(list(list_unreported_standpoints(valley.parent.council, valley.parent.clock)))


@pytest.mark.parametrize("lost_count", [1, 2, 4])
def test_new_instruction_overrides_the_delegate_and_the_lost_one_whatever_its_number(lost_count):
    valley = FederationBallot()
    parent, seat, restored = valley.parent, valley.seat, back_up(valley.child)
    for split in [NO, YES, NO, YES][-lost_count:]:
        valley.instruct(split=split)
    valley.says("yes")
    decide(
        restored, valley.people, {"kind": "instruct", "parent": parent.council.id, "ballot": valley.ballot, "split": NO}
    )
    assert not follow(parent, restored, seat)
    decide(restored, valley.people, build_resume(parent, seat))
    assert follow(parent, restored, seat)
    assert is_unreported(valley)
    valley.tells()
    assert not is_unreported(valley)
    assert valley.answers() == {"voted": 5, "no": 5}


def test_recalled_delegate_does_not_return_with_the_backup():
    valley = FederationBallot()
    parent, seat, restored = valley.parent, valley.seat, back_up(valley.child)
    valley.says("yes")
    decide(valley.child, valley.people, {"kind": "recall", "parent": parent.council.id, "person": valley.ben.key})
    valley.bring()
    decide(restored, valley.people, build_resume(parent, seat))
    assert follow(parent, restored, seat)
    assert is_unreported(valley)
    valley.tells()
    assert not is_unreported(valley)
    assert valley.answers() == {"voted": 4, "no": 4}


def test_ballots_do_not_know_the_effect():
    assert read_effect({"kind": "resume", "after": bytes(32)}) is None
