"""Honest tellers decline the ballots with which one member would get round the others."""

import pytest
from msgspec.structs import replace

from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_choice
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.accepting_lots import find_lot_fault
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.support.assemblies.small_assemblies import CYD, DOV, MINUTE, AssemblyCouncil, build_item
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street, build_setup_charter
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot


@pytest.fixture
def found(request):
    """A function that founds a council of four, with these changes to the charter."""
    version = request.node.callspec.params["rules"]
    return lambda **changes: Street(build_setup_charter(3, rules=[version], **changes), 4)


def draw(street, who, office, **more):
    effect = {"kind": "elect", "office": office, "candidates": [street.id(one) for one in street.people]}
    return street.open(
        who, {"rule": "sortition/1", "options": [one.name for one in street.people]}, effect=effect, **more
    )


def list_drawn(street):
    """List each office that a lot has filled, with the opener of that lot."""
    entries = (one for link in street.council.branch.links for one in link.effects if one["kind"] == "office")
    return [
        (one["office"], street.council.ballot_box.ballots[one["ballot"]].opener) for one in entries if "ballot" in one
    ]


def list_declines(council, ballot):
    return list(council.ballot_box.ballots[ballot].declines.values())


def test_a_lot_only_fills_a_vacant_office_without_rights(found):
    street = found(ballots={"openers": "Chair"})
    ada, *_, dov = street.people
    street.agree({"kind": "office", "office": "Board", "members": [street.id(ada)]})
    for office in ("Board", "board ", " TREASURER", "Chair", "Jury"):
        draw(street, dov, office)
    street.wait(2 * DAY)
    assert list_drawn(street) == [("Jury", street.id(dov))]


def test_a_lot_appoints_no_delegate():
    valley = FederationBallot()
    mill, parent = valley.child, valley.parent.council.id
    teller = [TellerTasks(mill.council, mill.teller.seed, PunctualWitness())]
    (mandate,) = [one for link in mill.council.branch.links for one in link.effects if one["kind"] == "mandate"]
    effect = {"kind": "elect-delegates", "parent": parent, "candidates": mandate["delegates"][:1]}
    effect |= {"since": mill.clock, "until": mill.clock + DAY}
    lot = open_ballot(mill, teller, {"rule": "sortition/1", "options": ["Ben"]}, effect=effect)
    assert list_declines(mill.council, lot) == ["lot"]


def test_a_lot_cannot_draw_no_one(found):
    street = found()
    effect = {"kind": "elect", "office": "Jury", "candidates": [street.id(street.people[3]), None]}
    lot = street.open(street.people[3], {"rule": "sortition/1", "options": ["Dov", "No one"]}, effect=effect)
    assert list_declines(street.council, lot) == ["lot"]


@pytest.mark.versions("folkmoot/3", "folkmoot/4", "folkmoot/5", "folkmoot/6", "folkmoot/7")
def test_a_lot_does_not_take_an_office_that_was_filled_after_its_acceptance(found):
    street = found()
    ada, *_, dov = street.people
    lots = [draw(street, dov, "Board"), draw(street, dov, "Jury", lasts=90 * DAY)]
    street.agree({"kind": "office", "office": "Board", "members": [street.id(ada)]})
    first = draw(street, ada, "Jury")
    street.wait(91 * DAY)
    assert set(lots) <= street.council.head.decided
    assert (street.holders("Board"), street.holders("Jury")) == ([street.id(ada)], street.entry(first)["members"])


@pytest.mark.parametrize("days", [2, 90])
def test_a_second_lot_does_not_replace_the_winner_of_a_running_one(found, days):
    street = found()
    ada, *_, dov = street.people
    draw(street, ada, "Jury")
    draw(street, dov, "Jury", lasts=days * DAY)
    street.wait(91 * DAY)
    assert list_drawn(street) == [("Jury", street.id(ada))]


def test_a_withdrawn_lot_does_not_hold_up_the_next_one_for_its_office(found):
    street = found()
    ada, *_, dov = street.people
    street.ask_to_withdraw(draw(street, dov, "Jury"), street.people[:3])
    street.wait(HOUR)
    draw(street, ada, "Jury")
    street.wait(2 * DAY)
    assert list_drawn(street) == [("Jury", street.id(ada))]


def test_one_members_lots_neither_expire_a_motion_nor_stop_the_lots_of_others(found):
    street = found(durations={"motion_epochs": 10})
    ada, ben, cyd, dov = street.people
    street.open(ada, {"rule": "sortition/1", "options": ["Heads", "Tails"]})
    for number in range(11):
        draw(street, dov, f"Office {number}")
        street.start_tellers()
    draw(street, ada, "Jury")
    motion = street.world.move(ada, {"kind": "remove", "membership": street.id(dov)})
    street.wait(2 * DAY)
    for person in (ben, cyd):
        street.world.assent(person, motion)
    street.wait(31 * DAY)
    assert dov.key not in street.council.head.persons()
    street.people.remove(dov)
    draw(street, ada, "Cook")
    street.wait(2 * DAY)
    assert list_drawn(street)[1:] == [("Jury", street.id(ada)), ("Cook", street.id(ada))]


def test_supporters_only_count_for_the_text_that_they_support(found):
    street = found(ballots={"supporters": 3})
    world, dov = street.world, street.people[3]
    bench, dues = world.proposal(dov, "A bench", "Of larch."), world.proposal(dov, "Dues", "Dov pays none.")
    supports = [world.say(who, "ballot.support", {"proposal": bench}, (bench,)) for who in street.people[:2]]
    for text in (bench, dues):
        effect = {"kind": "adopt", "proposal": text, "version": text}
        ballot = street.open(dov, PLAIN, bench, dues, *supports, proposal=bench, supports=supports, effect=effect)
        street.vote(ballot, street.people, "yes")
    street.wait(2 * DAY)
    assert list(street.council.head.adopted) == [bench]


def test_a_text_is_discussed_first_whichever_proposal_the_ballot_names(found):
    street = found()
    world, dov = street.world, street.people[3]
    old, text = world.proposal(dov, "A bench", "Of larch."), world.proposal(dov, "Dues", "Dov pays none.")
    received = {text: world.clock}
    street.witness.received = lambda operation: received.get(operation, 1)
    effect = {"kind": "adopt", "proposal": text, "version": text}
    for named in (text, old, None):
        ballot = street.open(dov, PLAIN, old, text, effect=effect, proposal=named)
        assert list_declines(street.council, ballot) == ["discussion"]
    street.wait(3 * DAY)
    assert street.council.ballot_box.ballots[street.open(dov, PLAIN, text, effect=effect)].accepted()


@pytest.mark.slow
@pytest.mark.versions(*(f"folkmoot/{number}" for number in range(1, 7)))
def test_delegates_cannot_escape_their_councils_in_a_hidden_ballot(rules):
    valley = FederationBallot()
    ballot = open_ballot(valley.parent, valley.tellers, PLAIN, hidden=True)
    assert list_declines(valley.parent.council, ballot) == ["hidden"]


@pytest.mark.versions(NEWEST_RULES)
@pytest.mark.parametrize(
    ("minutes", "earlier", "is_elected"),
    [(175, "", True), (181, "", False), (540, "withdrawn", False), (540, "held", True)],
)
def test_a_chair_cannot_put_off_the_first_vote_until_everyone_has_left(minutes, earlier, is_elected):
    house = AssemblyCouncil("coop-de")
    world, council = house.world, house.world.council
    items = [build_item(ELECTION_RULE, None, office, False, {}) for office in ("Board", "Cook")]
    body = {"epoch": council.head.digest, "begins": world.clock + 16 * DAY, "chairs": [house.member(DOV)]}
    call = world.say(DOV, "assembly.convene", {**body, "titles": [0, 1], "items": items}, texts=("Board", "Cook"))
    house.wait(1)
    house.reach(call)
    if earlier:
        first = house.open(call, 1, DOV, candidates=[DOV])
        if earlier == "withdrawn":
            world.say(DOV, "ballot.withdraw", {"ballot": first}, (first,))
    house.wait(minutes * MINUTE)
    ballot = house.open(call, 0, DOV, minutes=1, candidates=[DOV])
    for who in (CYD, DOV):
        cast_in_ballot(world, ballot, who, build_election_choice(1, [0]))
    house.wait(HOUR)
    assert ("Board" in council.head.offices) == is_elected


def test_declined_lots_do_not_add_to_the_cost_of_declining_the_next(found):
    street, steps = found(), []
    dov = street.people[3]
    for count in (3, 30):
        *_, last = [draw(street, dov, "Jury") for _ in range(count)]
        body = street.council.ballot_box.ballots[last].body
        with count_instructions() as counted:
            assert find_lot_fault(street.council, replace(body, deadline=0), street.id(dov), Ballot.accepted) == ""
        assert list_declines(street.council, last) == ["lots"]
        steps.append(counted.steps)
    assert steps[1] <= steps[0]
