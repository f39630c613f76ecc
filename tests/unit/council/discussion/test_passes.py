"""Tests: which passes count, which arguments stand, and whose words are erased."""

import pytest

from folkmoot_protocol.council.discussion.passes import MAX_ARGUMENTS
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased
from tests.attacks.councils import found_with_members, leave, new_tellers
from tests.support.councils.restored_councils import back_up, carry_all
from tests.support.councils.small_councils import Teller, seed
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federations import (
    VALLEY,
    decide,
    found_parent,
    found_test_commune,
    seat_council,
    submit_application,
)
from tests.support.federations.passed_arguments import argue, erase_text, repeat

ABOUT = {"council": seed("region"), "on": seed("ferry")}


def list_standing(world):
    return [one.id for one in world.council.passes.about(*ABOUT.values())]


def found_valley(**charter):
    valley = found_parent(**charter)
    return valley, {**ABOUT, "source": seed("comment"), "seat": seat_council(valley, *found_test_commune("mill"))}


def test_under_older_rules_carriers_have_no_standing_and_passes_no_effect():
    valley, body = found_valley(rules=["folkmoot/6"])
    assert valley.insert(valley.draft(seed("node", "mill 0"), "talk.pass", body)).refusal.rule == "standing"
    _, passed = argue(valley, VALLEY[0], ABOUT, "The weir")
    assert valley.council.without_effect[passed].rule == "pass-rules"


def test_member_passes_on_only_her_own_comment_and_her_last_argument_stands():
    world, (ada, ben) = found_with_members("Ben")
    comment, first = argue(world, ada, ABOUT, "The weir")
    stolen = world.draft(ben.device_seed(), "talk.pass", {**ABOUT, "source": comment}, (comment,))
    assert world.council.foresee(stolen).rule == "pass-source"
    world.insert(stolen)
    assert list_standing(world) == [first]
    comment, second = argue(world, ada, ABOUT, "The herons")
    assert (list_standing(world), world.council.erased(second)) == ([second], set())
    assert world.council.passes.operations[second].onward_source == comment
    erase_text(world, ada, comment)
    assert (list_standing(world), world.council.erased(second)) == ([], {0})


def test_words_of_a_pass_that_does_not_count_are_not_kept():
    valley, body = found_valley()
    barn = seat_council(valley, *found_test_commune("barn"))
    for rule, id in (
        ("pass-seat", repeat(valley, "mill Ada", body, "By a member's node")),
        ("pass-seat", repeat(valley, "mill 0", {**body, "seat": barn}, "For another commune")),
        ("pass-size", repeat(valley, "mill 0", body, "w" * 8001)),
    ):
        assert (valley.council.without_effect[id].rule, valley.council.erased(id)) == (rule, {0})
    assert list_standing(valley) == []


@pytest.mark.parametrize("by_motion", [False, True])
def test_copies_are_shown_once_and_end_together_for_good(by_motion):
    valley, body = found_valley()
    copies = [repeat(valley, "mill 0", body, "The weir") for _ in range(2)]
    assert list_standing(valley) == copies[:1]
    if by_motion:
        decide(valley, VALLEY, {"kind": "erase", "operation": copies[1], "attachment": 0}, copies[1])
    else:
        repeat(valley, "mill 0", body)
    assert list_standing(valley) == []
    repeat(valley, "mill 0", body)
    copies.append(repeat(valley, "mill 0", body, "The weir"))
    assert (list_standing(valley), [valley.council.erased(id) for id in copies]) == ([], [{0}] * 3)


def test_seat_can_neither_end_nor_crowd_out_the_argument_of_another():
    valley, body = found_valley()
    barn = seat_council(valley, *found_test_commune("barn"))
    flood = [repeat(valley, "barn 0", {**body, "seat": barn, "source": seed("n", n)}, "No") for n in range(22)]
    ours, ending = repeat(valley, "mill 0", body, "The weir"), repeat(valley, "barn 0", {**body, "seat": barn})
    assert list_standing(valley) == [*flood[:MAX_ARGUMENTS], ours]
    assert (
        valley.council.passes.operations[ours].onward_source != valley.council.passes.operations[ending].onward_source
    )


def test_anchors_and_passes_that_the_log_no_longer_keeps_are_forgotten():
    world, (_, ben, _) = found_with_members("Ben", "Cyd")
    leave(world, ben)
    basis = tuple(world.council.heads())
    argue(world, ben, ABOUT, "The weir")
    assert len(list_standing(world)) == len(world.council.anchors.about(*ABOUT.values())) == 1
    world.insert(world.teller.seal(world.council, world.council.compose(basis)))
    assert list_standing(world) == world.council.anchors.about(*ABOUT.values()) == []


@pytest.mark.parametrize("arrives_first", [False, True])
def test_former_teller_can_neither_end_nor_replace_an_argument_by_backdating(arrives_first):
    valley, (mill, people) = found_parent(), found_test_commune("mill")

    def appoint(name):
        decide(mill, people, new_tellers(mill.council, Teller(name)).data())
        mill.tellers = (Teller(name),)

    appoint("mill Ben")  # As a member's node, it stays a carrier after its term.
    seat = seat_council(valley, mill, people)
    early, later = ({**ABOUT, "seat": seat, "source": seed(name)} for name in ("early", "later"))
    past = back_up(valley)
    in_term = repeat(valley, "mill Ben", early, "The weir")
    forged = repeat(past, "mill Ben", later, "Forged")
    repeat(past, "mill Ben", early)
    appoint("shed")
    carry_all(valley, mill, seat)
    epoch, backdated = valley.teller.seal(valley.council, valley.council.compose()), past.said[-2:]
    arrivals = [*backdated, epoch] if arrives_first else [epoch, *backdated]
    events = [event for envelope in arrivals for event in valley.insert(envelope).events]
    genuine = repeat(valley, "shed", later, "The herons")
    assert list_standing(valley) == [in_term, genuine]
    assert AttachmentsErased(forged, frozenset({0})) in events
    assert [valley.council.erased(id) for id in (in_term, genuine, forged)] == [set(), set(), {0}]


def test_pass_of_a_serving_teller_stands_although_an_epoch_misses_it():
    valley, body = found_valley()
    elsewhere = back_up(valley)
    decide(elsewhere, VALLEY, {"kind": "join", "parent": ABOUT["council"]})
    missed = repeat(valley, "mill 0", body, "The weir")
    for envelope in elsewhere.said[1:]:
        valley.insert(envelope)
    assert (valley.council.head.digest, list_standing(valley)) == (elsewhere.council.head.digest, [missed])


def test_council_that_has_joined_again_ends_the_argument_of_its_earlier_seat():
    mill = found_commune("mill")
    valley = found_federation(mill)
    body = {**ABOUT, "source": seed("comment")}
    node = mill.world.teller.name
    copy = repeat(valley.world, node, {**body, "seat": valley.seats[0]}, "The weir")
    mill.enact({"kind": "part", "parent": valley.id})
    valley.bring(0)
    mill.enact({"kind": "join", "parent": valley.id})
    application = submit_application(valley.world, valley.world.founder, mill.world)
    valley.decide({"kind": "seat", "application": application}, application)
    assert list_standing(valley.world) == [copy]
    outcome = valley.world.insert(valley.world.draft(seed("node", node), "talk.pass", {**body, "seat": application}))
    assert AttachmentsErased(copy, frozenset({0})) in outcome.events
    assert list_standing(valley.world) == []
