from dataclasses import replace

import pytest

from folkmoot_protocol.council.epoch.record import BallotAcceptance, Decision, GoverningOperation, absorb_operations
from folkmoot_protocol.council.operations.kinds import Absent, Assent, Invite, Move, Remove, Request, Uninvite, Withdraw
from folkmoot_protocol.errors import Misuse
from folkmoot_protocol.ids import Membership
from tests.support.councils.small_councils import World, seed

ANN, BEN = Membership(seed("ann")), Membership(seed("ben"))
DEVICE = seed("device")


def governing_operation(name: str, body: object, who: Membership | None = ANN, epoch: int = 0) -> GoverningOperation:
    return GoverningOperation(seed(name), epoch, 0, DEVICE, who, body)  # type: ignore[arg-type]  # bodies of all kinds


STATE = World().council.head
MOVE = governing_operation("move", Move(Remove(seed("member"))), epoch=3)


def test_absorbing_operations_only_changes_the_pending_state() -> None:
    after = absorb_operations(STATE, [MOVE, governing_operation("absent", Absent())])
    assert (after.members, after.number, after.charter) == (STATE.members, STATE.number, STATE.charter)
    assert STATE.motions == {}
    assert after.motions[MOVE.id].moved == 3
    assert after.motions[MOVE.id].assents == {MOVE.id: (ANN, DEVICE)}
    assert [act.id for act in after.acts] == [seed("absent")]


def test_absorbing_in_batches_gives_the_same_state() -> None:
    """If the tellers sign operations in two batches, they lead to the same state of the council as in one."""
    facts = [
        MOVE,
        governing_operation("assent", Assent(MOVE.id), BEN),
        governing_operation("again", Assent(MOVE.id), BEN),
        governing_operation("back", Withdraw(seed("assent")), BEN),
        governing_operation("invite", Invite(seed("key"), 1)),
        governing_operation("uninvite", Uninvite(seed("invite"))),
    ]
    whole = absorb_operations(STATE, facts)
    for cut in range(len(facts) + 1):
        assert absorb_operations(absorb_operations(STATE, facts[:cut]), facts[cut:]) == whole
    motion = whole.motions[MOVE.id]
    assert motion.assents.keys() == {MOVE.id, seed("assent"), seed("again")}
    assert motion.withdrawn == {seed("assent")}
    assert whole.invitations[seed("invite")].withdrawn


def test_operations_without_a_pending_subject_change_nothing() -> None:
    facts = [
        governing_operation("assent", Assent(MOVE.id), BEN),
        governing_operation("back", Withdraw(seed("assent")), BEN),
        governing_operation("uninvite", Uninvite(seed("invite"))),
    ]
    assert absorb_operations(STATE, facts) == STATE


def test_no_one_withdraws_for_another_member() -> None:
    after = absorb_operations(STATE, [MOVE, governing_operation("back", Withdraw(MOVE.id), BEN)])
    assert after.motions[MOVE.id].withdrawn == frozenset()


def make_decision(name: str, ballot: str = "ballot") -> GoverningOperation:
    return governing_operation(name, Decision(seed(ballot), 0, seed("record")), None)


def test_the_certificate_with_the_lowest_id_is_kept() -> None:
    low, high = sorted([make_decision("one"), make_decision("other")], key=lambda fact: fact.id)
    for order in ([low, high], [high, low]):
        after = absorb_operations(STATE, order)
        assert after.decisions == {seed("ballot"): (low.id, low.body)}
    assert absorb_operations(replace(STATE, decided=frozenset({seed("ballot")})), [low]).decisions == {}


def test_accepting_tellers_are_kept_until_the_ballot_is_decided() -> None:
    ann, ben = (
        replace(governing_operation(name, BallotAcceptance(seed("ballot"), 0, 2), None), author=seed(name))
        for name in ("a", "b")
    )
    assert absorb_operations(STATE, [ann, ben]).accepted == {seed("ballot"): (0, 2, frozenset({seed("a"), seed("b")}))}
    assert absorb_operations(replace(STATE, decided=frozenset({seed("ballot")})), [ann]).accepted == {}


def test_a_request_that_is_not_proven_is_not_pending() -> None:
    body = Request(seed("person"), DEVICE, bytes(64), bytes(64))
    assert absorb_operations(STATE, [governing_operation("request", body, None)]).requests == {}
    proven = replace(governing_operation("request", body, None), subject=Membership(seed("invitation")))
    assert absorb_operations(STATE, [proven]).requests == {seed("request"): (seed("invitation"), 0, body)}


def test_operation_by_a_teller_cannot_be_absorbed_as_an_act() -> None:
    with pytest.raises(Misuse, match="cannot act as a member"):
        absorb_operations(STATE, [governing_operation("absent", Absent(), None)])
