"""Tests of matters, the subjects that a council hands up to its federation, and of whom a text on them binds."""

from typing import Any

from folkmoot_protocol.council.federation.matters import MAX_MATTERS, apply_hand_up, list_bound_seats
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.light_client.matters import MAX_REMEMBERED_MATTERS, apply_matter_change
from tests.support.councils.small_councils import seed
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import epochs_of

ROADS = "Roads and bridges"


def hand_up_effect(top: TieredWorld, matter: str = ROADS, *, handed: bool = True) -> dict[str, Any]:
    return {"kind": "hand-up", "parent": top.id, "matter": matter, "handed": handed}


def test_a_text_binds_and_asks_only_councils_that_handed_its_matter_up() -> None:
    top = found_federation(found_commune("mill"), found_commune("barn"))
    assert top.below[0].decide(hand_up_effect(top))["kind"] == "hand-up"
    top.bring(0)
    head = top.world.council.head
    assert list_bound_seats(head, ROADS) == {top.seats[0]}
    assert list_bound_seats(head, "") == set(top.seats)
    proposal, version = top.adopt(matter=ROADS)
    assert top.world.council.data()["adopted"] == [[proposal, version, head.number + 1, ROADS]]
    ballot = top.ask(version)
    assert top.world.council.ballot_box.ballots[ballot].roll.keys() == {top.seats[0]}
    top.answer(0, ballot, "yes")
    top.count(ballot)
    assert top.world.council.head.in_force(proposal) is not None
    # Without a matter, the text would also bind the barn, so it needs a new endorsement.
    more = {"kind": "adopt", "proposal": proposal, "version": version, "replaces": version}
    assert top.decide(more, version)["referred"] is True
    held = top.world.council.head.in_force(proposal)
    assert held is not None
    assert held.matter == ROADS


def test_a_matter_that_no_council_handed_up_has_no_voters() -> None:
    top = found_federation(found_commune("mill"))
    _, version = top.adopt(matter=ROADS)
    assert top.world.council.without_effect[top.ask(version)].rule == "ballot-voters"


def test_a_council_takes_back_a_matter_and_certifies_one_that_it_never_handed_up() -> None:
    top = found_federation(found_commune("mill"))
    mill = top.below[0]
    state = mill.world.council
    outcome = mill.decide(hand_up_effect(top, "Schools", handed=False))
    assert (outcome["kind"], outcome["handed"]) == ("hand-up", False)
    assert "matters" not in state.data()
    mill.decide(hand_up_effect(top))
    assert state.data()["matters"] == [[top.id, [ROADS]]]
    assert mill.decide(hand_up_effect(top))["why"] == "the matter was handed up already"
    top.bring(0)
    assert top.world.council.head.seats[top.seats[0]].matters == {(top.id, ROADS)}
    mill.decide(hand_up_effect(top, handed=False))
    top.bring(0)
    assert top.world.council.head.seats[top.seats[0]].matters == frozenset()
    assert len(epochs_of(state, mill.world.said)) == state.head.number


def test_handing_up_needs_more_assents_than_taking_back() -> None:
    top = found_federation(found_commune("mill", 5))
    mill = top.below[0]
    three = mill.people[:3]

    def moved(handed: bool) -> bool:
        motion = mill.world.move(three[0], hand_up_effect(top, handed=handed))
        for other in three[1:]:
            mill.world.assent(other, motion)
        return mill.world.epoch() is not None

    assert not moved(True)
    assert moved(False)


def test_leaving_takes_back_all_matters() -> None:
    top = found_federation(found_commune("mill"))
    mill = top.below[0]
    mill.decide(hand_up_effect(top))
    top.bring(0)
    mill.decide({"kind": "part", "parent": top.id})
    assert mill.world.council.head.matters == frozenset()
    assert mill.decide(hand_up_effect(top))["why"] == "the council does not belong to that one"


def test_the_number_of_handed_up_matters_is_limited() -> None:
    top = found_federation(found_commune("mill"))
    state = top.below[0].world.council.head
    for number in range(MAX_MATTERS):
        state, _ = apply_hand_up(state, 1, HandUp(top.id, str(number), True))
    assert len(state.matters) == MAX_MATTERS
    whole = top.below[0].world
    whole.council.branch.head = state
    assert top.below[0].decide(hand_up_effect(top))["why"] == "the council handed up as many matters as it can"


def test_a_blank_matter_name_is_refused() -> None:
    top = found_federation(found_commune("mill"))
    mill = top.below[0]
    text = mill.world.proposal(mill.people[0])
    adoption = {"kind": "adopt", "proposal": text, "version": text, "matter": " "}
    for made in (hand_up_effect(top, " \t"), adoption):
        motion = mill.world.move(mill.people[0], made, (text,))
        assert mill.world.council.without_effect[motion].rule == "motion-matter"


def test_followers_ignore_invalid_and_excess_matters() -> None:
    parent = seed("parent")
    good = {"parent": parent, "matter": ROADS, "handed": True}
    nothing = frozenset[tuple[bytes, str]]()
    for wrong in ({"parent": "p"}, {"matter": 7}, {"matter": "x" * 81}, {"handed": 1}, {"handed": None}):
        assert apply_matter_change(nothing, {**good, **wrong}) == nothing
    full = nothing
    for number in range(MAX_REMEMBERED_MATTERS + 3):
        full = apply_matter_change(full, {**good, "matter": str(number)})
    assert len(full) == MAX_REMEMBERED_MATTERS
    assert apply_matter_change(full, {**good, "matter": "0", "handed": False}) == full - {(parent, "0")}
