"""A ballot gives rescued communes their seats back. With honest tellers, delegates cannot use it to take a seat."""

from random import Random

import pytest

from folkmoot.views.messages.federation.referrals import ballot_needs_endorsement
from folkmoot.views.queries.federation.unasked_votes import is_endorsed_later
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.federation.epochs_to_carry import build_seat_application
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import new_tellers
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.arrival_orders import check_arrival_orders, check_moved_copies
from tests.support.councils.real_charters import DAY, HOUR, PLAIN
from tests.support.councils.restored_councils import back_up, carry_all, replace_teller, sign_effects
from tests.support.councils.small_councils import (
    Person,
    Teller,
    World,
    attachment,
    build_epoch_operation,
    small_charter,
)
from tests.support.federations.federations import decide, deliver_epochs, epochs_from, roll_bytes, submit_application
from tests.vectors.council_histories import accept_anyway, charter_change
from tests.vectors.share_rules import build_owners_charter, build_shares

pytestmark = pytest.mark.versions(NEWEST_RULES)  # Those of the communes.

NOTICE = 7 * DAY + HOUR


def found_valley(size):
    return Valley(size, NEWEST_RULES)


def enact(valley, effect, *needs):
    """Let all delegates and all communes agree."""
    everyone = range(len(valley.communes))
    valley.move(effect, everyone, *needs)
    if valley.council.head.waiting():
        valley.endorse(everyone)


def found_quay(parent):
    """Return a history of the commune Quay in which its founder admits one person, and both decide to join."""
    founder = Person("Quay founder")
    quay = World(founder, small_charter("Quay", rules=[NEWEST_RULES]), (Teller("Quay"),))
    quay.people = [founder, Person("Pia")]
    quay.admit(quay.people[1], founder)
    decide(quay, quay.people, {"kind": "join", "parent": parent})
    return quay


def apply_for_seat(valley, child):
    said = {one.operation.id: one for one in child.said}
    parts = build_seat_application(child.council, child.said[0], lambda id: tuple(said[id].parts()))
    contents = (Content(b"", parts.founding), Content(b"", parts.epochs[0]))
    author = valley.communes[0].founder.device_seed(DELEGATE)
    envelope = valley.world.draft(author, "seat.apply", {"founding": 0, "epochs": 1}, contents=contents)
    assert isinstance(valley.world.insert(envelope), InsertedOperation)
    return envelope.operation.id


def found_applicant(valley):
    """Return Quay after it has replaced the founder's computer."""
    quay = found_quay(valley.council.id)
    decide(quay, quay.people, new_tellers(quay.council, Teller("Pia")).data())
    quay.tellers = (Teller("Pia"),)
    return quay


def is_seated(valley, child):
    return any(link.digest == child.council.head.digest for link in valley.council.head.seats.values())


def start_vote(valley, effect, by, lasts=NOTICE):
    """Let these delegates open a ballot and say yes."""
    world = valley.world
    people = [valley.communes[number].founder for number in by]
    body = {"title": 0, "epoch": valley.council.head.digest, "question": PLAIN, "effect": effect}
    ballot = world.say(
        people[0], "ballot.open", {**body, "deadline": world.clock + lasts}, texts=("?",), device=DELEGATE
    )
    valley.wait()
    for who in people:
        world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=DELEGATE)
    return ballot


def propose(valley, way, effect, by):
    if way == "motion":
        valley.move(effect, by)
    else:
        start_vote(valley, effect, by, NOTICE if way == "ballot" else 3 * DAY + HOUR)
    valley.wait()


def grow(commune, people, number):
    people = list(people)
    for _ in range(number):
        commune.admit(newcomer := Person(f"{commune.founder.name}'s neighbour {len(people)}"), *people)
        people.append(newcomer)
    return people


def sign_false_rescue(valley, seat, commune, people):
    """Deliver a change of tellers that these people have signed, and return the effect that believes it."""
    record = commune.council.compose_replacement(new_tellers(commune.council, Teller("impostor")))
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    parts = build_epoch_operation(commune.council, record, signed, people[0].device_seed()).parts()
    author = valley.communes[1].founder.device_seed(DELEGATE)
    after = None if seat in valley.council.head.seats else seat
    carried = deliver_epochs(valley.world, author, seat, [(*parts, roll_bytes(commune.council))], after=after)
    assert carried not in valley.council.without_effect
    return {"kind": "believe", "seat": seat, "epoch": record.digest}


def is_stolen(valley):
    return any(link.tellers[0][0] == Teller("impostor").key for link in valley.council.head.seats.values())


def carry_and_record(valley, number):
    """Carry a commune's epochs, and let the valley decide something, so that it records them."""
    valley.carry(number)
    valley.move({"kind": "office", "office": "host", "members": [valley.seats[number]]}, range(len(valley.seats)))
    assert valley.council.head.seats[valley.seats[number]].digest == valley.communes[number].council.head.digest


def add_people_without_votes(valley, number=0):
    """Let a commune have one member with a vote, and return two others who have none."""
    commune = valley.communes[number]
    people = grow(commune, [commune.founder], 2)
    decide(commune, people, {**charter_change(commune), "charter": build_owners_charter("Owners", NEWEST_RULES).data()})
    decide(commune, people, build_shares(commune, (people[1], 0), (people[2], 0)))
    assert len(commune.council.head.list_voters()) == 1
    carry_and_record(valley, number)
    return people[1:]


def replace_lost_teller(valley):
    teller = Teller("the valley's new one")
    people = [commune.founder for commune in valley.communes]
    record = valley.council.compose_replacement(new_tellers(valley.council, teller))
    signed = [(who.device(DELEGATE), sign_replacement(who.device_seed(DELEGATE), record.digest)) for who in people]
    valley.world.insert(build_epoch_operation(valley.council, record, signed, people[0].device_seed(DELEGATE)))
    valley.world.tellers = (teller,)
    valley.start_tellers(teller)


@pytest.mark.parametrize(("size", "lost"), [(3, 2), (2, 2), (3, 1), (3, 3), (4, 2), (5, 3)])
def test_rescued_communes_are_heard_after_one_vote_each(size, lost):
    valley = found_valley(size)
    for effect in [valley.rescue(number) for number in range(lost)]:
        start_vote(valley, effect, range(size))
    valley.wait(8 * DAY)
    assert all(map(valley.is_heard, range(size)))
    enact(valley, charter_change(valley.world, name="Dale"))
    assert valley.council.charter.name == "Dale"


def test_a_vote_helps_after_a_motion_has_waited_in_vain():
    valley = found_valley(3)
    effects = [valley.rescue(number) for number in (0, 1)]
    for number, effect in enumerate(effects):
        valley.move(effect, {0, 1, 2} - {number})
    for subject in list(valley.council.head.waiting()):
        valley.ask(subject)
    for effect in effects:
        start_vote(valley, effect, range(3))
    valley.wait(9 * DAY)
    assert all(map(valley.is_heard, range(3)))
    assert not valley.council.head.waiting()


@pytest.mark.long
def test_the_federations_own_teller_can_be_lost_too_in_any_order_of_arrival():
    valley = found_valley(3)
    for number in (0, 1):
        replace_teller(valley.communes[number], [valley.communes[number].founder], f"new {number}")
    replace_lost_teller(valley)
    for number in (0, 1):
        valley.carry(number)
        effect = {"kind": "believe", "seat": valley.seats[number], "epoch": valley.communes[number].council.head.digest}
        start_vote(valley, effect, range(3))
    valley.wait(8 * DAY)
    assert all(map(valley.is_heard, range(3)))
    assert not check_arrival_orders(valley.world.said) | check_moved_copies(valley.world.said, Random(1), 30)


@pytest.mark.parametrize("way", ["motion", "ballot", "short ballot"])
def test_a_commune_has_six_days_to_defeat_its_members_without_votes(way):
    valley = found_valley(3)
    commune = valley.communes[0]
    people = add_people_without_votes(valley)
    propose(valley, way, sign_false_rescue(valley, valley.seats[0], commune, people), [1, 2])
    valley.wait(6 * DAY)
    commune.say(commune.founder, "member.absent", {})
    commune.epoch()
    valley.carry(0)
    valley.wait(9 * DAY)
    assert not is_stolen(valley)


@pytest.mark.parametrize("way", ["motion", "ballot"])
def test_the_other_communes_can_refuse(way):
    valley = found_valley(3)
    effect = sign_false_rescue(valley, valley.seats[0], valley.communes[0], add_people_without_votes(valley))
    if way == "motion":
        valley.move(effect, [1, 2])
    else:
        valley.answer(start_vote(valley, effect, range(3)), [1, 2], "no")
    valley.wait(9 * DAY)
    assert not is_stolen(valley)


@pytest.mark.parametrize("way", ["motion", "ballot"])
def test_two_founders_of_eight_members_cannot_take_a_new_seat_by_an_old_application(way):
    valley = found_valley(3)
    real = found_quay(valley.council.id)
    early = back_up(real)
    grow(real, real.people, 6)
    application = apply_for_seat(valley, early)
    valley.move({"kind": "seat", "application": application}, range(3), application)
    effect = sign_false_rescue(valley, application, early, early.people)
    (subject,) = valley.council.head.waiting()
    question = valley.ask(subject)
    if way == "ballot":  # It ends a moment after the seat is given.
        start_vote(valley, effect, range(3))
    valley.wait(NOTICE - HOUR)
    valley.answer(question, range(3))
    valley.wait(HOUR // 2)
    assert application in valley.council.head.seats
    if way == "motion":
        valley.move(effect, range(3))
    valley.wait(HOUR)
    assert not is_stolen(valley)


def test_communes_are_asked_during_a_vote_unless_they_are_asked_after_it():
    valley = found_valley(3)
    commune = valley.communes[0]
    replace_teller(commune, [commune.founder], "new")
    effect = {"kind": "believe", "seat": valley.seats[0], "epoch": commune.council.head.digest}
    ballot = valley.council.ballot_box.ballots[start_vote(valley, effect, range(3))]
    is_put_off = is_endorsed_later(valley.communes[1].council, valley.council, ballot)
    valley.wait(6 * DAY)
    valley.carry(0)
    valley.wait(2 * DAY)
    assert is_put_off == bool(valley.council.head.waiting())


def test_a_vote_does_not_accept_a_founders_old_roll():
    valley = found_valley(3)
    commune = valley.communes[0]
    effect = sign_false_rescue(valley, valley.seats[0], commune, [commune.founder])
    grow(commune, [commune.founder], 3)
    valley.carry(0)
    start_vote(valley, effect, range(3))
    valley.wait(8 * DAY)
    assert not is_stolen(valley)


@pytest.mark.parametrize("way", ["motion", "ballot"])
def test_delegates_alone_do_not_accept_the_tellers_of_a_council_with_seats(way):
    valley = found_valley(3)
    middle = valley.communes[0]
    people = grow(middle, [middle.founder], 2)
    seat = submit_application(middle, middle.founder, found_quay(middle.council.id))
    assert decide(middle, people, {"kind": "seat", "application": seat}, seat)["kind"] == "seat"
    carry_and_record(valley, 0)
    propose(valley, way, sign_false_rescue(valley, valley.seats[0], middle, people), range(3))
    valley.wait(8 * DAY)
    assert valley.council.head.waiting()
    assert not is_stolen(valley)


def test_a_seat_that_all_have_endorsed_survives_an_upgrade_in_the_same_week():
    valley = Valley(3)
    real = found_applicant(valley)
    application = apply_for_seat(valley, real)
    valley.move({"kind": "seat", "application": application}, range(3), application)
    (seat,) = valley.council.head.waiting()
    valley.move(charter_change(valley.world, rules=[NEWEST_RULES], purpose="to go on"), range(3))
    (upgrade,) = valley.council.head.waiting().keys() - {seat}
    for ballot in [valley.ask(upgrade), valley.ask(seat)]:
        valley.answer(ballot, range(3))
        valley.wait(HOUR)
    valley.wait(8 * DAY)
    assert valley.council.charter.rules == [NEWEST_RULES]
    assert is_seated(valley, real)


def test_an_applicant_can_go_on_deciding_while_the_communes_are_asked():
    valley = found_valley(3)
    real = found_applicant(valley)
    application = apply_for_seat(valley, real)
    valley.move({"kind": "seat", "application": application}, range(3), application)
    start = real.council.head.number + 1
    decide(real, real.people, new_tellers(real.council, Teller("Raf")).data())
    deliver_epochs(valley.world, valley.world.teller.seed, application, epochs_from(real, start), after=application)
    valley.endorse(range(3))
    assert is_seated(valley, real)


@pytest.mark.parametrize("is_fresh", [True, False])
def test_a_commune_that_returns_does_not_go_back_to_an_earlier_epoch(is_fresh):
    valley = found_valley(4)
    commune = valley.communes[3]
    old = apply_for_seat(valley, commune)
    valley.decide_below(3, kind="recall", person=commune.founder.key)
    valley.move({"kind": "remove", "membership": valley.seats[3]}, range(3))
    valley.endorse(range(3))
    application = apply_for_seat(valley, commune) if is_fresh else old
    valley.move({"kind": "seat", "application": application}, range(3), application)
    valley.endorse(range(3))
    assert is_seated(valley, commune) or (not is_fresh and application not in valley.council.head.seats)


@pytest.mark.parametrize("resumes", [False, True])
@pytest.mark.parametrize("is_absorbed", [False, True])
def test_a_founder_cannot_use_the_roll_on_which_she_was_alone(resumes, is_absorbed):
    valley = found_valley(3)
    seat = valley.seats[0]
    start = valley.council.head.seats[seat].number
    early = back_up(valley.communes[0])
    grow(valley.communes[0], [early.founder], 3)
    replace_teller(early, [early.founder], "impostor")
    if resumes:
        sign_effects(early, {"kind": "resume", "after": valley.communes[0].council.head.digest})
    deliver_epochs(valley.world, valley.world.teller.seed, seat, epochs_from(early, start + 1))
    carry_all(valley.world, valley.communes[0], seat)
    if is_absorbed:
        valley.wait()
    valley.move({"kind": "believe", "seat": seat, "epoch": early.council.head.digest}, [1, 2])
    valley.wait(DAY)
    assert valley.is_heard(0)


def open_relay(valley, days):
    enact(valley, {"kind": "join", "parent": b"r" * 32})
    world = valley.world
    question = build_endorsement_question(valley.council.charter.endorsement)
    body = {
        "title": 0,
        "text": 1,
        "epoch": valley.council.head.digest,
        "question": {"rule": question.rule, "settings": dict(question.settings)},
        "deadline": world.clock + days * DAY,
        "endorses": b"s" * 32,
        "effect": {"kind": "instruct", "parent": b"r" * 32, "ballot": b"q" * 32},
    }
    envelope = world.draft(world.teller.seed, "ballot.open", body, contents=(attachment("?"), attachment("An address")))
    world.insert(envelope)
    accept_anyway(world, valley.tasks, envelope.operation.id)
    valley.wait()
    assert valley.council.ballot_box.ballots[envelope.operation.id].accepted()
    return envelope.operation.id


@pytest.mark.parametrize(("days", "is_teller_lost"), [(4, True), (36_500, False)])
def test_neither_a_lost_teller_nor_a_late_deadline_protects_a_relays_words(days, is_teller_lost):
    valley = found_valley(3)
    relay = open_relay(valley, days)
    if is_teller_lost:
        replace_lost_teller(valley)
    valley.move({"kind": "erase", "operation": relay, "attachment": 1}, range(3), relay)
    assert valley.council.erased(relay) == {1}


def test_a_short_ballot_from_before_the_upgrade_takes_no_seat_and_is_shown_as_one_that_waits():
    valley = Valley(5, "folkmoot/7")
    people = add_people_without_votes(valley)
    valley.move(charter_change(valley.world, rules=[NEWEST_RULES]), range(5))
    (subject,) = valley.council.head.waiting()
    valley.answer(valley.ask(subject), range(4))
    valley.wait(4 * DAY + 12 * HOUR)
    effect = sign_false_rescue(valley, valley.seats[0], valley.communes[0], people)
    ballot = valley.council.ballot_box.ballots[start_vote(valley, effect, range(1, 5), 3 * DAY + HOUR)]
    assert ballot.charter.rules == ["folkmoot/7"]
    valley.wait(2 * DAY + 18 * HOUR)
    assert valley.council.charter.rules == [NEWEST_RULES]
    assert ballot.id in valley.council.ballot_box.running
    assert is_endorsed_later(valley.communes[0].council, valley.council, ballot)
    assert ballot_needs_endorsement(valley.council, read_effect(effect), ballot)
    assert not ballot_needs_endorsement(valley.council, read_effect(effect))
    valley.wait(DAY)
    assert not is_stolen(valley)
    assert [one.effect for one in valley.council.head.pending.values()] == [read_effect(effect)]
