"""Communes get four weeks for a question that needs their decisions. After a week, it ends once it is settled."""

from types import SimpleNamespace

import pytest
import trio.testing

from folkmoot.client.ballots import read_draft
from folkmoot.engine.federation.endorsement_ballots import list_running_endorsements
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.endorsement_drafts import build_endorsement_draft
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import compute_duplicate_wait
from folkmoot_protocol.council.teller_tasks.early_close import EarlyCloseTasks, has_every_answer
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.settled_endorsements import find_usual_end, list_settling_reports
from tests.support.councils.real_charters import DAY, HOUR, TimedWitness
from tests.support.federations.answering_tiers import Tier, build_instruction, found_tiers, run_tower, seat_tiers
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_application
from tests.vectors.council_histories import run_tellers

JOIN = {"kind": "join", "parent": b"l" * 32}


@pytest.fixture
def clock():
    """The clock that a `Tower` needs."""
    return trio.testing.MockClock()


def found_valley(liar=None, communes=4):
    valley = Tier("Valley", liar=liar)
    valley.seat(communes=communes)
    return valley


def apply_for_seat(tier, number):
    """Let a new commune apply, and all delegates agree. Return its application."""
    form = build_application(tier._found_commune(number))
    application = tier.sign(tier.get_seed(0), "seat.apply", form["body"], contents=form["contents"])
    tier.agree({"kind": "seat", "application": application}, range(len(tier.seats)), application)
    return application


def find_question(tier, **fields):
    """Return the first accepted ballot that asks the communes about the waiting effect with these fields."""
    waiting = tier.council.head.pending.items()
    (subject,) = (id for id, one in waiting if fields.items() <= one.effect.data().items())
    return next(
        one for one in tier.council.ballot_box.ballots.values() if one.body.endorses == subject and one.accepted()
    )


def answer(tier, ballot, communes, choice="yes"):
    for number in communes:
        tier.decide_in_commune(number, build_instruction(tier, ballot.id, choice))


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("liar", [None, "silent"], ids=["one teller", "four tellers"])
async def test_an_admission_ends_after_a_week_or_as_soon_as_a_late_majority_is_there(tmp_path, clock, liar):
    valley = found_valley(liar)
    async with run_tower(tmp_path, [valley]) as tower:
        prompt = apply_for_seat(valley, 4)
        await tower.wait()
        question = find_question(valley, application=prompt)
        standing = find_standing(valley.service, valley.council, question)
        assert 27 * DAY < standing.end - tower.now < 28 * DAY
        answer(valley, question, range(3))
        await tower.wait(6 * DAY)
        assert prompt not in valley.council.head.seats, "the silent commune still has its week"
        standing = find_standing(valley.service, valley.council, question)
        assert standing.is_settled
        assert not standing.all_answered
        await tower.wait(standing.end - tower.now - HOUR)
        assert prompt not in valley.council.head.seats
        await tower.wait(2 * HOUR)
        assert prompt in valley.council.head.seats

        slow = apply_for_seat(valley, 5)
        await tower.wait()
        question = find_question(valley, application=slow)
        answer(valley, question, range(3))
        await tower.wait(20 * DAY)
        assert not find_standing(valley.service, valley.council, question).is_settled
        answer(valley, question, [3])
        await tower.wait(HOUR // 12)
        assert find_standing(valley.service, valley.council, question).all_answered
        await tower.wait(HOUR)
        assert slow in valley.council.head.seats


@pytest.mark.slow
@pytest.mark.trio
async def test_an_early_end_does_not_throw_away_the_answers_about_a_second_applicant(tmp_path, clock):
    """Three of four are enough until the first has a seat. An end after that would lapse."""
    valley = found_valley()
    async with run_tower(tmp_path, [valley]) as tower:
        first = apply_for_seat(valley, 4)
        second = apply_for_seat(valley, 5)
        await tower.wait()
        question = find_question(valley, application=second)
        answer(valley, find_question(valley, application=first), range(4))
        answer(valley, question, range(3))
        await tower.wait(12 * DAY)
        assert first in valley.council.head.seats
        answer(valley, question, [3])
        await tower.wait(HOUR)
        assert second in valley.council.head.seats


@pytest.mark.slow
@pytest.mark.trio
async def test_a_third_applicant_is_not_refused_because_the_others_got_their_seats(tmp_path, clock):
    """All three communes that were asked are too few of five. Only a lapse may end their ballot early."""
    valley = found_valley(communes=3)
    async with run_tower(tmp_path, [valley]) as tower:
        *prompt, slow = (apply_for_seat(valley, number) for number in (3, 4, 5))
        await tower.wait()
        question = find_question(valley, application=slow)
        for one in [find_question(valley, application=one) for one in prompt]:
            answer(valley, one, range(3))
        answer(valley, question, [0])
        await tower.wait(9 * DAY)
        assert valley.council.head.seats.keys() >= set(prompt)
        assert not question.certified
        answer(valley, question, [1])
        await tower.wait(2 * HOUR)
        (again,) = list_running_endorsements(valley.council)
        assert (again.body.endorses, len(again.roll)) == (question.body.endorses, 5)


@pytest.mark.slow
@pytest.mark.trio
async def test_one_delegate_cannot_cut_four_weeks_to_one(tmp_path, clock):
    valley = found_valley()
    async with run_tower(tmp_path, [valley]) as tower:
        apply_for_seat(valley, 4)
        valley._run_tellers()
        (subject,) = valley.council.head.pending
        terms = {"rule": "majority-qualified/1", "settings": {"base": "roll", "threshold": ["at_least", 2, 3]}}
        short = valley.open(0, tower.now + 7 * DAY + HOUR, "Do we?", question=terms, endorses=subject)
        await tower.wait(9 * DAY)
        assert list(valley.council.ballot_box.ballots[short].declines.values()) == ["asked"]
        (running,) = list_running_endorsements(valley.council)
        assert running.body.deadline > tower.now + 18 * DAY


@pytest.mark.slow
@pytest.mark.trio
async def test_a_program_that_asks_for_a_week_before_the_tellers_gets_what_they_would_give(tmp_path, clock):
    valley = found_valley()
    async with run_tower(tmp_path, [valley]) as tower:
        application = apply_for_seat(valley, 4)
        valley._run_tellers()
        (subject,) = valley.council.head.pending
        local = SimpleNamespace(service=valley.service, clock=lambda: tower.now)
        asked = BallotAsked(membership="", endorses=subject.hex(), lasts=7 * DAY // 1000)
        body, _ = read_draft(build_endorsement_draft(local, valley.council, valley.seats[0], asked))
        own = valley.open(0, body.deadline, "Do we?", question=body.data()["question"], endorses=subject)
        await tower.wait()
        question = find_question(valley, application=application)
        assert question.id == own
        answer(valley, question, range(3))
        await tower.wait(7 * DAY + HOUR)
        assert application in valley.council.head.seats


@pytest.mark.slow
@pytest.mark.trio
async def test_neither_a_refusal_nor_the_suspension_of_a_silent_commune_waits_for_weeks(tmp_path, clock):
    valley = found_valley()
    async with run_tower(tmp_path, [valley]) as tower:
        refused = apply_for_seat(valley, 4)
        valley.agree({"kind": "suspend", "seat": valley.seats[3], "suspended": True}, range(3))
        await tower.wait()
        answer(valley, find_question(valley, application=refused), [0], "no")
        answer(valley, find_question(valley, application=refused), [1], "abstain")
        answer(valley, find_question(valley, kind="suspend"), range(3))
        await tower.wait(7 * DAY + HOUR)
        assert not valley.council.head.pending
        assert refused not in valley.council.head.seats
        assert valley.council.head.members[valley.seats[3]].seat.suspended


@pytest.mark.slow
@pytest.mark.trio
async def test_one_silent_commune_in_a_district_delays_no_admission_in_the_region(tmp_path, clock):
    """A relay lasts two thirds of the question above, however long that is. The district's notice does not apply."""
    rule = {"threshold": ["at_least", 2, 3], "notice": 14 * DAY // 1000}
    district, region = seat_tiers(found_tiers({"endorsement": rule}, {}))
    async with run_tower(tmp_path, [district, region]) as tower:
        application = apply_for_seat(region, 4)
        await tower.wait(HOUR)
        relay = next(one for one in district.council.ballot_box.running.values() if one.endorsing and one.accepted())
        answer(region, find_question(region, application=application), [0])
        answer(district, relay, [0, 1])
        await tower.wait(7 * DAY + HOUR)
        assert application in region.council.head.seats


def found_three(halls=1):
    """Return a federation of three communes, and the subject of a decision that waits for their majorities."""
    valley = DelegateFederation("mill", "barn", "quay", halls=halls)
    world = valley.world
    valley.tellers = [TellerTasks(world.council, one.seed, TimedWitness(world)) for one in world.tellers]
    return valley, valley.decide(JOIN)["subject"]


def ask_and_agree(valley, subject, days=28, **more):
    """Open an endorsement in which two communes say yes, and return it."""
    ballot = valley.ask(subject, deadline=valley.world.clock + days * DAY, **more)
    run_tellers(valley.world, valley.tellers, 1)
    for place in (0, 1):
        valley.answer(place, ballot, "yes")
    return valley.world.council.ballot_box.ballots[ballot]


def test_a_changed_answer_unsettles_it_even_before_that_is_reported():
    valley, subject = found_three()
    council = valley.world.council
    ballot = ask_and_agree(valley, subject)
    usual_end = find_usual_end(council, ballot)
    assert [has_every_answer(council, ballot, set(), now) for now in (usual_end - 1, usual_end)] == [False, True]
    valley.instruct(1, ballot.id, split=[[1, 1, "no"]])
    valley.bring(1)
    assert list_settling_reports(council, ballot) is None
    valley.tells(1, ballot.id)
    run_tellers(valley.world, valley.tellers, 27 * DAY // 1000)
    assert not ballot.certified


def test_after_a_refusal_a_delegate_chooses_the_time_for_a_charter():
    valley = found_federation(found_commune("mill"), endorsement={**MORE_THAN_HALF, "notice": DAY // 1000})
    world = valley.world
    valley.tellers = [TellerTasks(world.council, world.teller.seed, TimedWitness(world))]
    charter = world.council.charter
    valley.decide({"kind": "charter", "charter": {**charter.data(), "name": "Vale"}, "replaces": charter.digest()})
    subject = world.council.head.amendment.charter.digest()

    def ask_as_delegate():
        ballot = valley.ask(subject, who=VALLEY[0].device_seed(), deadline=world.clock + 7 * DAY)
        return world.council.ballot_box.ballots[ballot]

    assert not ask_as_delegate().accepted()
    valley.ask(subject, deadline=world.clock + 2 * DAY)
    run_tellers(world, valley.tellers, 3 * DAY // 1000)
    assert world.council.head.amendment.returned
    assert ask_as_delegate().accepted()


@pytest.mark.parametrize("terms", [{"days": 8}, {"who": VALLEY[0].device_seed(0)}], ids=["short", "a member's"])
def test_other_endorsements_keep_their_deadline(terms):
    valley, subject = found_three()
    ballot = ask_and_agree(valley, subject, **terms)
    assert ballot.accepted()
    run_tellers(valley.world, valley.tellers, (8 * DAY - HOUR) // 1000)
    assert not ballot.certified


@pytest.mark.slow
@pytest.mark.parametrize("older", [1, 2])
def test_tellers_that_wait_for_the_deadline_only_delay_the_result(older, monkeypatch):
    valley, subject = found_three(halls=4)
    keys = {one.key for one in valley.world.tellers[:older]}
    find_end = EarlyCloseTasks._find_settled_end
    monkeypatch.setattr(
        EarlyCloseTasks, "_find_settled_end", lambda self, one: None if self.key in keys else find_end(self, one)
    )
    ballot = ask_and_agree(valley, subject)
    run_tellers(valley.world, valley.tellers, 9 * DAY // 1000)
    assert bool(ballot.certified) is (older == 1)
    run_tellers(valley.world, valley.tellers, 20 * DAY // 1000)
    assert valley.came_of(ballot.id)["kind"] == "join"


@pytest.mark.slow
@pytest.mark.parametrize("closed", [1, 2])
def test_after_a_no_has_crossed_the_early_end_the_others_follow_two_tellers_but_not_one(closed):
    valley, subject = found_three(halls=4)
    world = valley.world
    ballot = ask_and_agree(valley, subject)
    run_tellers(world, valley.tellers, 7 * DAY // 1000)
    for teller in valley.tellers[:closed]:
        run_tellers(world, [teller], 2 * DAY // 1000, "teller.close")
    assert len(ballot.current.closes) == closed
    world.clock = ballot.body.deadline - 20 * DAY + HOUR
    valley.answer(1, ballot.id, "no")
    run_tellers(world, valley.tellers, DAY // 1000)
    assert bool(ballot.certified) is (closed == 2)
    assert len(ballot.current.closes) == (4 if closed == 2 else 1)


def test_silence_in_an_older_tellers_short_duplicate_waits_for_the_long_one():
    valley, subject = found_three(halls=4)
    council = valley.world.council
    tellers = valley.tellers
    valley.tellers = []  # Neither is accepted before the other is opened.
    short = valley.ask(subject, deadline=valley.world.clock + 8 * DAY)
    valley.tellers = tellers
    long = ask_and_agree(valley, subject)
    assert compute_duplicate_wait(council, council.ballot_box.ballots[short]) > long.body.deadline
