"""A council that has lost epochs keeps its seat by the effect `resume`."""

from dataclasses import replace

import pytest

from folkmoot_protocol.council.federation.carried_epochs import MAX_CARRIED, CarriedEpochPool
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs
from folkmoot_protocol.light_client.trace import verify_leg
from tests.attacks.councils import new_tellers
from tests.support.councils.restored_councils import back_up, build_resume, carry_all, sign_effects
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import decide, deliver_epochs, synced_light_client
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.vectors.rule_cases import office_effect
from tests.vectors.waiting_cases import WaitingCases

NO = [[1, 1, "no"]]


def follow(parent, child, seat):
    """Carry the child's epochs, let the parent sign, and return whether it is at the child's latest."""
    carry_all(parent, child, seat)
    parent.epoch()
    return parent.council.head.seats[seat].digest == child.council.head.digest


def is_unreported(valley):
    return bool(list(list_unreported_standpoints(valley.parent.council, valley.parent.clock)))


@pytest.mark.slow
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
    assert (
        parent.council.ballot_box.ballots[valley.ballot]
        .obedience()[seat]
        .point.is_read_from(parent.council.head.seats[seat])
    )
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


def test_older_rules_know_no_resume_and_the_epoch_is_carried_again_after_the_upgrade():
    parent = WaitingCases.found(rules=["folkmoot/6"])
    parent.enact(parent.apply_for_seat("mill"))
    mill, seat = parent.communes["mill"], parent.seats["mill"]
    assert parent.council.without_effect[parent.move(parent.founder, build_resume(parent, seat))].rule == "body"
    restored = back_up(mill)
    parent.bring("mill", "hand-up", matter="water", handed=True)
    parent.epoch()
    sign_effects(restored, build_resume(parent, seat))
    assert not follow(parent, restored, seat)
    parent.enact(parent.amend(rules=["folkmoot/7"]))
    assert follow(parent, restored, seat)


def test_epochs_that_were_dropped_before_the_lost_one_arrived_are_all_carried_again():
    parent = WaitingCases.federate("mill")
    mill, seat = parent.communes["mill"], parent.seats["mill"]
    restored, hand_up = back_up(mill), {"kind": "hand-up", "parent": parent.council.id, "handed": True}
    sign_effects(mill, hand_up | {"matter": "water"})
    assert follow(parent, mill, seat)
    parent.bring("mill", "hand-up", matter="roads", handed=True)
    sign_effects(restored, {"kind": "resume", "after": sign_effects(mill, hand_up | {"matter": "bees"})})
    for number in range(MAX_CARRIED):
        sign_effects(restored, office_effect("Cook", *[mill.council.id][number % 2 :]))
    assert not follow(parent, restored, seat)
    assert follow(parent, mill, seat)
    assert follow(parent, restored, seat)


def test_resuming_epoch_brings_its_roll_and_a_light_client_follows_it():
    valley = FederationBallot()
    parent, seat, restored = valley.parent, valley.seat, back_up(valley.child)
    valley.child.admit(Person("Lost"), *valley.people)
    assert follow(parent, valley.child, seat)
    assert parent.council.head.seats[seat].people == 4
    decide(restored, valley.people, build_resume(parent, seat))
    assert follow(parent, restored, seat)
    link = parent.council.head.seats[seat]
    assert (link.people, Person("Lost").node in link.nodes) == (3, False)
    assert synced_light_client(restored.council, restored.said).tip.bare() == link.bare()


def test_same_tellers_with_another_profile_have_to_be_believed():
    parent = WaitingCases.federate("mill")
    tip = parent.council.head.seats[parent.seats["mill"]]
    link = replace(tip, digest=bytes(32), profile="4", resumes=frozenset({tip.digest}))
    pool = CarriedEpochPool({link.digest: (link, b"")})
    assert [len(pool.onwards(tip, believed)) for believed in (None, link.digest)] == [0, 1]


def test_malformed_effects_and_records_resume_nothing():
    assert not read_resumed_epochs([{"kind": "resume", "after": after} for after in (None, [], b"short", "x" * 32)])
    parent = WaitingCases.federate("mill")
    id = deliver_epochs(parent, parent.teller.seed, parent.seats["mill"], [(b"\x00", b"", None)])
    assert parent.council.without_effect[id].rule == "seat-record"


def test_trace_crosses_a_resumed_seat_but_proves_no_lost_instruction():
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("mill"))
    valley, mill = chain.floors
    restored = back_up(mill.world)
    lost = valley.world.council.ballot_box.ballots[chain.decide()[0]]
    mill.world = restored
    decide(restored, mill.people, build_resume(valley.world, valley.seat))
    assert follow(valley.world, restored, valley.seat)
    assert len(require_valid_trace(chain.trace(chain.decide()[0])).steps) == 2
    above = verify_leg(None, build_first_leg(valley.world.council, valley.load, lost))
    assert build_next_leg(restored.council, mill.load, above, valley.heard(above)).rule == "trace-seat"


def test_a_commune_that_answers_keeps_its_seat_from_a_former_teller_whom_the_others_believe():
    parent = WaitingCases.federate("mill", "oak")
    mill, seat, barn = parent.communes["mill"], parent.seats["mill"], Teller("barn")
    thief = back_up(mill)
    sign_effects(mill, new_tellers(mill.council, barn).data())
    mill.tellers = (barn,)
    assert follow(parent, mill, seat)
    stolen = sign_effects(thief, build_resume(parent, seat))
    assert not follow(parent, thief, seat)
    parent.answer(parent.refer({"kind": "believe", "seat": seat, "epoch": stolen}), oak="yes", mill="no")
    parent.epoch()
    assert not follow(parent, thief, seat)
    assert parent.council.head.seats[seat].digest == mill.council.head.digest
