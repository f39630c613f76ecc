"""The key of a former teller, with an old copy of the log, cannot change who decides."""

import pytest

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.withheld_epochs import is_next_epoch_withheld, list_ballots_out_of_term
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import copy_council, new_tellers, revoke
from tests.support.councils.former_tellers import LAST_WITHOUT_DOOR, GrownStreet, copy_world
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.real_charters import DAY, FOUR_TELLERS, HOUR, PLAIN
from tests.support.councils.small_councils import Person, Teller
from tests.vectors.council_histories import charter_change, decide, replace_tellers, run_tellers

ONE_OF_FOUR = (None, *FOUR_TELLERS[1:])
before_door = pytest.mark.versions(LAST_WITHOUT_DOOR)
both = pytest.mark.versions(LAST_WITHOUT_DOOR, NEWEST_RULES)


def read_power(street):
    head = street.council.head
    return head.members, head.charter, head.tellers


def read_alarm(council):
    return [ballot.id for ballot in list_ballots_out_of_term(council)], is_next_epoch_withheld(council)


def reappoint(street):
    tellers = street.world.tellers
    replace_tellers(street.world, street.people[2:], *tellers, profile=str(len(tellers)))


def assert_takeover_fails(street, effect, *needs):
    """Two of six hand in a certificate. The other four choose a cook, and reappoint the tellers if there is no door."""
    before, ballot = read_power(street), street.forge(effect, *needs)
    decide(street.world, street.people[2:], {"kind": "office", "office": "Cook", "members": [street.council.id]})
    for _ in range(2):
        written = len(street.council)
        street.wait(DAY)
        assert read_power(street) == before
        street.start_tellers()
    assert len(street.council) == written
    if not street.council.charter.behaviour.one_door:
        assert read_alarm(copy_council(street.world)) == ([ballot], True)
        reappoint(street)
        street.wait(HOUR)
    assert read_power(street) == before
    assert ballot in street.council.head.decided
    assert street.holders("Cook") == [street.council.id]
    assert read_alarm(street.council) == ([], False)


@pytest.mark.slow
def test_a_former_teller_and_two_of_six_cannot_remove_a_member(rules):
    street = GrownStreet(rules=rules.version)
    assert_takeover_fails(street, street.build_removal())
    assert comparable_state(copy_council(street.world)) == comparable_state(street.council)


@pytest.mark.parametrize("tellers", [FOUR_TELLERS, ONE_OF_FOUR], ids=["replaced", "one of four"])
def test_four_tellers_do_not_sign_a_charter_that_the_first_teller_certified(tellers, request):
    street = GrownStreet(tellers, request.getfixturevalue("rules").version)
    assert_takeover_fails(street, charter_change(street.world, name="Ada's Street"))


@both
def test_a_former_teller_cannot_appoint_itself(rules):
    street = GrownStreet(rules=rules.version)
    assert_takeover_fails(street, new_tellers(street.council, street.first_teller).data())


@both
def test_a_former_teller_cannot_admit_an_invented_person(rules):
    street = GrownStreet(rules=rules.version)
    request = street.old.request(street.old.invite(street.people[0]), Person("Invented"))
    assert_takeover_fails(street, {"kind": "admit", "request": request}, request)


@before_door
def test_a_forged_charter_with_unknown_rules_raises_the_alarm_and_can_be_voided(rules):
    street = GrownStreet()
    ballot = street.forge(charter_change(street.world, rules=["folkmoot/999"]))
    assert read_alarm(street.council) == ([ballot], True)
    reappoint(street)
    street.wait(HOUR)
    assert ballot in street.council.head.decided
    assert list(street.council.charter.rules) == [LAST_WITHOUT_DOOR]


def collect_prevotes(street, record):
    """Let the first round's proposer propose `record`, and return for what the three other tellers vote."""
    world, agreed = street.world, street.council.ballot_box.epoch(street.council.head.number)
    (liar,) = (one for one in world.tellers if one.key == agreed.agreement.proposer(0))
    body = {"of": agreed.of, "instance": 0, "round": 0, "valid_round": -1, "record": 0}
    world.insert(world.draft(liar.seed, "teller.propose", body, record.basis, contents=(Content(b"", record.data),)))
    assert record.digest in agreed.agreement.proposals[0]
    run_tellers(world, [one for one in street.tellers if one.key != liar.key], 60)
    return set(agreed.agreement.prevotes[0])


@before_door
@pytest.mark.parametrize("is_overtaken", [False, True])
def test_tellers_do_not_vote_for_a_takeover_that_another_teller_proposes(rules, is_overtaken):
    """If the charter has changed meanwhile, the certificate lapses in the honest tellers' own record."""
    street = GrownStreet(FOUR_TELLERS)
    before, heads = street.council.charter, street.council.heads()
    effect = charter_change(street.world, name="Ada's Street")
    if is_overtaken:
        decide(street.world, street.people, charter_change(street.world, purpose="to stay as we are"))
        for person in street.people:
            street.world.say(person, "merge", {})
    ballot = street.forge(effect)
    record = street.council.compose([*heads, *street.council.ballot_box.ballots[ballot].certificates])
    assert is_next_epoch_withheld(street.council) is not is_overtaken
    assert collect_prevotes(street, record) == {NIL_VALUE}
    assert street.council.charter.name == before.name


@before_door
@pytest.mark.parametrize("is_forged", [False, True])
def test_one_teller_cannot_void_the_members_signatures_with_epochs_that_omit_the_certificate(rules, is_forged):
    street = GrownStreet(FOUR_TELLERS)
    street.world.say(street.people[0], "member.absent", {})
    record = street.council.compose()
    if is_forged:
        street.forge(street.build_removal())
    assert collect_prevotes(street, record) == {NIL_VALUE if is_forged else record.digest}


@pytest.mark.slow
def test_a_former_tellers_lot_raises_the_alarm_but_does_not_stop_the_council(rules):
    street = GrownStreet(rules=rules.version)
    effect = {"kind": "elect", "office": "Jester", "candidates": [street.council.id]}
    ballot = street.forge(effect, voters=0, question={"rule": "sortition/1", "options": ["Ada"]})
    street.wait(HOUR)
    assert street.holders("Jester") == ([] if rules.one_door else [street.council.id])
    assert read_alarm(street.council) == ([] if rules.one_door else [ballot], False)
    reappoint(street)
    assert read_alarm(street.council) == ([], False)


@before_door
def test_a_forged_certificate_that_lapses_anyway_does_not_stop_the_council():
    street = GrownStreet()
    ballot = street.forge({**charter_change(street.world, name="Ada's Street"), "replaces": bytes(32)})
    street.wait(HOUR)
    assert ballot in street.council.head.decided
    assert read_alarm(street.council) == ([ballot], False)


@before_door
@pytest.mark.parametrize("is_revoked", [False, True])
def test_a_phone_that_was_revoked_before_the_ballot_does_not_complete_the_majority(is_revoked):
    street = GrownStreet(early=6)
    if is_revoked:
        revoke(street.world, street.people[3])
        street.wait(HOUR)
    street.forge(street.build_removal(), voters=4)
    street.wait(HOUR)
    assert len(street.council.head.members) == (6 if is_revoked else 5)


@before_door
@pytest.mark.parametrize("is_slow", [False, True])
def test_an_honest_ballot_outlasts_a_change_of_tellers_and_a_revoked_phone(is_slow):
    """A slow line keeps the acceptances from the epoch that replaces the fourth teller. Four of six vote yes."""
    street = GrownStreet(FOUR_TELLERS)
    street.tellers = []
    ballot = street.open(street.people[0], PLAIN, effect=street.build_removal())
    accepting = copy_world(street.world) if is_slow else street.world
    run_tellers(accepting, [TellerTasks(accepting.council, one.seed, street.witness) for one in FOUR_TELLERS[:3]], 20)
    street.choose_tellers(*FOUR_TELLERS[:3], Teller("inn"))
    street.take_in(accepting)
    street.vote(ballot, street.people[:4], "yes")
    run_tellers(street.world, street.tellers, 2 * DAY // 1000, "teller.propose")
    revoke(street.world, street.people[3])
    street.world.epoch()
    street.wait(2 * DAY)
    assert len(street.council.head.members) == 5
    assert read_alarm(street.council) == ([ballot] if is_slow else [], False)
