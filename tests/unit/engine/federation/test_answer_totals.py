"""Members' answers reach their delegate as totals, fill her ballot, and stay in her record."""

import random
import re

import pytest

from folkmoot.engine.councils.passed_questions import TIER_RULE, TIER_TITLE
from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import format_choice, parse_choice
from folkmoot.formats.parsing.elections import TickedElection
from folkmoot.views.messages.federation.answer_title import compute_answer_deadline
from folkmoot.views.queries.federation.advised_choice import compute_advice, normalize_choice
from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.instructions import list_proposed_instructions
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice, tally_votes
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, AssemblyCouncil
from tests.support.councils.small_councils import World, default_rules, wire
from tests.support.federations.federations import decide
from tests.support.federations.leads import LEAD_RULES, WITHOUT_LEADS
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.pages.page_client import open_pages
from tests.support.pages.rescues import enrol_device
from tests.vectors.council_histories import open_ballot, run_tellers

OPTIONS = ["Battery", "Van", "Meters", "Roof"]
MONEY = {"budget": 9000, "costs": [4000, 6000, 1000, 3000]}
BUDGET = {"rule": "equal-shares-cost/1", "options": OPTIONS, "settings": MONEY}
APPROVAL = {"rule": "approval/1", "options": OPTIONS}
SETTINGS = {ApprovalElection: {}, RankedElection: {}, ScoreElection: {"best": 5}, BudgetElection: MONEY}


def build_question(rule):
    return BallotQuestion(rule=rule, options=OPTIONS, settings=SETTINGS.get(COUNTING_RULES[rule].takes, {}))


def advise(question, texts):
    return compute_advice(question, [normalize_choice(question, parse_choice(question, one)) for one in texts], b"x")


@pytest.mark.parametrize(
    ("rule", "answers", "advised", "totals"),
    [
        ("approval/1", "Van; Van, Roof; Roof, Meters; Van, Meters", "Van", [0, 3, 2, 2]),
        ("approval/1", "Van; Roof", "Van, Roof", [0, 1, 0, 1]),
        ("approval/1", "Van, Roof; Van, Roof; Van", "Van", [0, 3, 0, 2]),
        (
            "equal-shares-cost-add1-utilitarian/1",
            "Battery; Battery, Roof; Battery, Meters",
            "Battery, Meters",
            [3, 0, 1, 1],
        ),
        ("score/1", "Van=3, Roof=3; Van=4, Roof=3; Van=2, Roof=2", "Battery=0, Van=4, Meters=0, Roof=3", [0, 9, 0, 8]),
        (
            "irv/1",
            "Van > Meters; Van > Meters > Battery; Van > Meters > Roof; Roof > Meters",
            "Van > Meters > Roof > Battery",
            [0, 3, 0, 1],
        ),
        ("approval/1", "none; none; Roof", "none", [0, 0, 0, 1]),
        ("equal-shares-cost/1", "Battery; Van; nothing", "Battery, Van", [1, 1, 0, 0]),
        ("equal-shares-points/1", "Van=9000; Roof=1; Roof=2, Meters=2", "Van=3, Meters=2, Roof=5", [0, 10, 5, 15]),
        ("score/1", "Van=5; Van=1; Van=0, Roof=3", "Battery=0, Van=2, Meters=0, Roof=1", [0, 6, 0, 3]),
        ("majority-judgement/1", "Van=5; Van=1; Van=0, Roof=3", "Battery=0, Van=1, Meters=0, Roof=0", [0, 1, 0, 0]),
        ("irv/1", "Van; Van; Roof; Roof; Meters > Roof", "Roof > Van > Meters", [0, 2, 1, 2]),
        ("schulze-winning/1", "Van; Van > Roof; Roof", "Van > Roof > Battery = Meters", [0, 2, 0, 1]),
    ],
)
def test_answers_are_added_up_in_the_terms_of_their_rule(rule, answers, advised, totals):
    advice = advise(build_question(rule), answers.split("; "))
    assert (format_choice(build_question(rule), advice.choice), advice.totals) == (advised, totals)


def test_candidates_need_more_yes_than_no_and_ties_are_reported():
    question = TickedElection(rule="schulze-winning/1", options=["Gus", "Ida", "No one"], settings={"status_quo": 2})
    advice = advise(question, ["Gus", "Gus, Ida", "No one", *["abstain"] * 4])
    assert (advice.choice, advice.totals) == ([[0], [2], [1]], [2, 1])
    assert advise(BallotQuestion(rule="majority-simple/1"), ["yes", "no", "abstain"]).choice is None
    for rule in ("irv/1", "stv-scottish/1", "schulze-winning/1"):
        assert advise(build_question(rule), ["Van", "Roof"]).is_tied


@pytest.mark.slow
@pytest.mark.parametrize("rule", [name for name, one in COUNTING_RULES.items() if one.takes in SETTINGS])
def test_advice_is_a_valid_vote_for_everyones_favourite_in_any_order(rule):
    question, chance, takes = build_question(rule), random.Random(rule), COUNTING_RULES[rule].takes
    assert advise(question, []).choice is None
    for members in range(1, 8):
        picks = [["Battery", *chance.sample(OPTIONS[2:], chance.randrange(3))] for _ in range(members)]
        if takes is ScoreElection or "points" in rule:
            picks = [[f"{name}={5 - place}" for place, name in enumerate(one)] for one in picks]
        texts = [(" > " if takes is RankedElection else ", ").join(one) for one in picks]
        advice = advise(question, texts)
        assert advice == advise(question, texts[::-1])
        words = format_choice(question, advice.choice)
        assert normalize_choice(question, parse_choice(question, words)) == advice.choice
        assert (words[:7], advice.totals[1]) == ("Battery", 0)


@pytest.mark.slow
@pytest.mark.parametrize("rule", [name for name in COUNTING_RULES if "add1" in name or "utilitarian" in name])
def test_leftover_money_earns_a_project_no_tick(rule):
    chance, question, leftovers = random.Random(rule), build_question(rule), 0
    for _ in range(60):
        odds = [chance.choice((0.15, 0.5, 0.9)) for _ in OPTIONS]
        votes = [[[one, 1] for one in range(4) if chance.random() < odds[one]] for _ in range(chance.randint(3, 9))]
        support, members = [sum([one, 1] in vote for vote in votes) for one in range(4)], len(votes)
        # Its supporters' shares of the budget cannot pay for it, even if they buy nothing else.
        unpaid = {one for one in range(4) if support[one] * MONEY["budget"] < MONEY["costs"][one] * members}
        unwanted = {one for one in unpaid if 2 * support[one] <= members and support[one] < max(support)}
        assert unwanted.isdisjoint(one for one, _ in compute_advice(question, votes, b"x").choice), votes
        leftovers += bool(unwanted.intersection(count_at_home(question, votes)["elected"]))
    assert leftovers > 5


def count_at_home(question, votes):
    return tally_votes(question, [(1, one) for one in votes], len(votes), len(votes), b"x")


@pytest.mark.slow
@pytest.mark.parametrize("rule", ["score/1", "majority-judgement/1", "approval/1", "election"])
def test_a_winner_at_home_is_ahead_of_every_loser(rule):
    chance, compared = random.Random(rule), 0
    for _ in range(300):
        seats, best = chance.randint(1, 2), chance.choice((1, 2, 5)) if "/" in rule and rule != "approval/1" else 1
        kinds = [[chance.randint(0, best) for _ in OPTIONS] for _ in range(chance.randint(2, 4))]
        grades = chance.choices(kinds, k=chance.randint(2, 9))
        question = BallotQuestion("score/1" if best == 1 else rule, OPTIONS, seats, {"best": best})
        result, ticks = count_at_home(question, grades), [[one for one in range(4) if vote[one]] for vote in grades]
        if rule == "approval/1":
            if 2 * ticks.count([]) > len(ticks):
                continue  # Most of them want none.
            advised = compute_advice(BallotQuestion(rule, OPTIONS, seats), ticks, b"x").choice
            given = [one in advised for one in range(4)]
        elif rule == "election":
            question = TickedElection("schulze-winning/1", [*OPTIONS, "No one"], seats, {"status_quo": 4})
            votes = [[tier for tier in (one, [4], sorted({0, 1, 2, 3}.difference(one))) if tier] for one in ticks]
            result["elected"] = count_at_home(question, votes)["elected"]
            given = [one in compute_advice(question, votes, b"x").choice[0] for one in range(4)]
        else:
            question = BallotQuestion(rule, OPTIONS, seats, {"best": best})
            result, given = count_at_home(question, grades), compute_advice(question, grades, b"x").choice
            assert check_choice(question, given) is None
        place = {one: number for number, tier in enumerate(result["ranking"]) for one in tier}
        winners = set(result["elected"]) - {4}
        losers = [one for one in range(4) if all(place[one] > place[winner] for winner in winners)]
        assert all(given[winner] > given[loser] for winner in winners for loser in losers), (grades, seats)
        compared += bool(winners and losers)
    assert compared > 150


class Vote:
    """A vote at the top of a tower, whose commune has twelve members. The first is its delegate."""

    def __init__(self, question, height=2, charter=None, rules=NEWEST_RULES, **terms):
        with default_rules(rules):
            self.tiers = build_tower(height, *"ABCDEFGHIJKL", **(charter or {}))
        self.home, self.top = self.tiers[0], self.tiers[-1]
        self.world, self.people = self.home.world, self.home.people
        self.end = self.top.world.clock + 30 * DAY
        self.id = open_ballot(self.top.world, self.top.tellers, question, deadline=self.end, **terms)
        self.page = f"/question/{format_operation_id(self.id)}"
        self.record = f"/federation/{format_operation_id(self.tiers[1].id)}/delegate"

    def answer(self, place, choice, **more):
        set_clocks(self.tiers)
        return self.world.move(self.people[place], Instruct(self.tiers[1].id, self.id, [(1, 1, choice)]).data(), **more)

    def withdraw(self, place, assent):
        self.world.say(self.people[place], "motion.withdraw", {"assent": assent}, (assent,))

    def seal(self):
        """Sign the commune's next epoch with today's date."""
        assert World.epoch(self.world, self.world.clock)

    def leave(self, place):
        person = self.people[place]
        message = leave_message(self.home.id, self.world.council.head.persons()[person.key])
        self.world.say(person, "member.leave", {"grant": sign(person.seed, LEAVE_DOMAIN, message)})

    def cast(self, choice):
        set_clocks(self.tiers)
        body = {"ballot": self.id, "revision": 0, "choice": choice}
        self.top.world.say(self.people[0], "ballot.cast", body, (self.id,), device=3 + len(self.tiers))

    def finish(self):
        self.top.world.clock = self.end - 600_000
        self.top.count(self.id)
        set_clocks(self.tiers)

    async def total(self, hall):
        """Bring the hall up to date, and return the commune's totals."""
        service = hall.node.service
        set_clocks(self.tiers)
        for tier in self.tiers:
            await service.submit([wire(one) for one in tier.world.said])
        return get_answer_totals(service, service.councils[self.home.id], self.id)


def read(page):
    return " ".join(re.sub("<[^>]*>", " ", page).split())


def list_ticks(page):
    return sorted(map(int, re.findall(r'name="choice" value="(\d)" checked', page)))


def map_totals(totals):
    return {one.name: one.total for one in totals.options if one.total}


@pytest.mark.slow
@pytest.mark.trio
async def test_totals_fill_the_ballot_and_stay_in_the_record_after_the_motions_expire(tmp_path):
    vote = Vote(BUDGET, rules=WITHOUT_LEADS)
    for place, ticks in enumerate([[0], [0, 3], [0, 3], [0, 2], [0, 2], [0], [0, 3]], 1):
        vote.answer(place, [[one, 1] for one in ticks])
    async with open_pages(tmp_path, vote.world) as hall:
        assert map_totals(await vote.total(hall)) == {"Battery": 7, "Roof": 3, "Meters": 2}
        asked = await hall.page(vote.people[9], vote.page)
        assert list_ticks(asked) == []
        for words in (
            "Battery 7 Roof 3 Meters 2 Van 0",
            "Our answers are advice for",
            "unless 7 of us give exactly the same one in time",
            "not secret",
        ):
            assert words in read(asked)
        ballot = f"//c/{format_operation_id(vote.top.id)}/b/{format_operation_id(vote.id)}"
        assert list_ticks(await hall.page(vote.people[0], ballot)) == [0, 2]
        vote.cast([[1, 1]])
        totals = await vote.total(hall)
        assert totals.differs
        assert totals.summary == f"7 of us answered. Our advice: Battery and Meters. {totals.delegate} voted for Van."
        assert list_ticks(await hall.page(vote.people[0], ballot)) == [1]
        note = f"{totals.delegate} did not follow our advice. {totals.summary}"
        now = await hall.page(vote.people[2])
        assert (now.count(note), f'{vote.record}#record">What {totals.delegate} did' in now) == (1, True)
        assert note not in await hall.page(vote.people[0])

        vote.finish()
        vote.answer(1, [[1, 1]])
        vote.leave(7)
        vote.seal()
        while list_proposed_instructions(vote.world.council, vote.id):
            text = vote.world.proposal(vote.people[0])
            motion = vote.world.move(vote.people[0], {"kind": "adopt", "proposal": text, "version": text}, (text,))
            for person in vote.people[1:6]:
                vote.world.assent(person, motion)
            vote.seal()
        vote.world.clock = vote.end - DAY
        vote.world.move(vote.people[9], Instruct(vote.top.id, vote.id, [(1, 1, [[1, 1]])]).data())
        assert await vote.total(hall) == totals
        assert f"<b>{totals.summary}</b>" in await hall.page(vote.people[1], vote.record)
        ended = read(await hall.page(vote.people[2], vote.page))
        assert totals.summary in ended
        assert "You said “Battery, Roof”" in ended
        vote.world.clock = vote.end + 5 * DAY
        await vote.total(hall)
        assert [note in await hall.page(vote.people[place]) for place in (2, 6)] == [False, True]  # 6 has been away.


@pytest.mark.trio
async def test_each_member_counts_once_with_her_latest_valid_answer(tmp_path):
    vote = Vote(APPROVAL, rules=LEAD_RULES)
    first, _, _ = (vote.answer(1, [one]) for one in (1, 2, 0))
    vote.withdraw(1, first)
    vote.withdraw(2, vote.answer(2, [1]))
    for place, invalid in ((3, [99]), (4, "yes"), (5, {"a": None})):
        vote.answer(place, invalid)
    vote.world.move(vote.people[6], Instruct(vote.top.id, vote.id, [(1, 2, [1]), (1, 2, [2])]).data())
    vote.answer(7, [1])
    vote.leave(7)
    enrol_device(vote.world, vote.people[8])
    vote.seal()
    heads = vote.world.council.draft(()).deps
    vote.answer(8, [2], deps=heads)
    vote.answer(8, [3], deps=heads, device=1)
    async with open_pages(tmp_path, vote.world) as hall:
        assert map_totals(await vote.total(hall)) == {"Battery": 1, "Roof": 1}
        assert "2 of us answered." in read(await hall.page(vote.people[3], vote.page))
        owner = vote.people[8]
        lost = {"membership": vote.world.council.head.persons()[owner.key], "device": owner.device(1)}
        grant = sign(owner.seed, REVOCATION_DOMAIN, revocation_message(vote.home.id, *lost.values()))
        vote.world.say(owner, "device.revoke", {**lost, "grant": grant})
        vote.seal()
        assert map_totals(await vote.total(hall)) == {"Battery": 1, "Meters": 1}


@pytest.mark.trio
async def test_later_answers_are_not_held_against_the_delegate_and_a_majority_still_binds(tmp_path):
    vote = Vote(APPROVAL, rules=WITHOUT_LEADS)
    vote.answer(1, [1])
    vote.cast([1])
    motion = vote.answer(2, [0])
    vote.world.assent(vote.people[3], motion)
    async with open_pages(tmp_path, vote.world) as hall:
        totals = await vote.total(hall)
        assert (totals.words, totals.differs) == ("Battery", False)
        assert totals.summary.endswith(
            "2 answers were given or changed after that vote. Until then, our advice was: Van."
        )
        for person in vote.people[4:9]:
            vote.world.assent(person, motion)
        vote.seal()
        totals = await vote.total(hall)
        assert (totals.bound, totals.answered, totals.summary) == (True, 8, "")


@pytest.mark.trio
async def test_a_vote_that_came_first_is_not_called_disobedient(tmp_path):
    vote, words = Vote(APPROVAL, rules=WITHOUT_LEADS), "voted before our answers, and has not changed it."
    vote.cast([1])
    motion = vote.answer(1, [0])
    async with open_pages(tmp_path, vote.world) as hall:
        totals = await vote.total(hall)
        assert (totals.differs, totals.voted_first, totals.summary.endswith(words)) == (False, True, True)
        now = await hall.page(vote.people[1])
        assert (words in now, "did not follow" in now) == (True, False)
        for person in vote.people[2:8]:
            vote.world.assent(person, motion)
        vote.seal()
        await vote.total(hall)
        assert words not in await hall.page(vote.people[1])


@pytest.mark.trio
async def test_nothing_is_claimed_about_hidden_votes(tmp_path):
    vote = Vote(APPROVAL, charter={"rules": ["folkmoot/6"]}, hidden=True)
    vote.answer(1, [1])
    async with open_pages(tmp_path, vote.world) as hall:
        with pytest.raises(Refused, match="no totals"):
            await vote.total(hall)
        for address in (vote.page, vote.record):
            assert "of us answered" not in await hall.page(vote.people[1], address)


@pytest.mark.trio
async def test_a_member_without_a_vote_is_not_counted(tmp_path):
    vote, us = Vote(APPROVAL), AssemblyCouncil(counts="shares")
    for who in (ADA, BEN):
        us.world.move(who, Instruct(vote.top.id, vote.id, [(1, 1, [1])]).data())
    decide(us.world, (ADA, BEN, CYD, DOV), {"kind": "shares", "shares": [[us.member(BEN), 0]]})
    async with open_pages(tmp_path, us.world) as hall:
        ballot = vote.top.world.council.ballot_box.ballots[vote.id]
        assert map_member_answers(hall.node.service, us.world.council, ballot, vote.end) == {us.member(ADA): [1]}


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("height", [3, 4])
async def test_a_vote_above_the_third_tier_says_that_it_stays_with_the_delegates(tmp_path, height):
    vote = Vote(APPROVAL, height)
    top = f"//c/{format_operation_id(vote.top.id)}"
    async with open_pages(tmp_path, vote.world) as hall:
        await hall.node.service.submit([wire(one) for tier in vote.tiers for one in tier.world.said])
        for page in (f"/b/{format_operation_id(vote.id)}", vote.page):
            assert ("stays with the delegates" in await hall.page(vote.people[0], top + page)) == (height == 4)
        assert 'value="approval/1" checked' in await hall.page(vote.people[0], f"{top}/new?what=vote")


@pytest.mark.slow
@pytest.mark.trio
async def test_advice_rises_through_a_middle_tier_and_each_record_shows_its_own_step(tmp_path):
    vote = Vote(APPROVAL, 3, rules=LEAD_RULES)
    _, district, region = vote.tiers
    vote.answer(1, [0])
    vote.answer(2, [0, 2])
    set_clocks(vote.tiers)
    terms = {
        "epoch": district.world.council.head.digest,
        "question": {"rule": TIER_RULE},
        "deadline": compute_answer_deadline(region.world.council.ballot_box.ballots[vote.id]),
        "effect": Instruct(region.id, vote.id, [(1, 1, [3])]).data(),
    }
    roof = district.world.say(vote.people[0], "ballot.open", {"title": 0, **terms}, texts=(TIER_TITLE,), device=5)
    run_tellers(district.world, district.tellers, 0, "teller.accept")
    district.world.say(
        vote.people[0], "ballot.cast", {"ballot": roof, "revision": 0, "choice": "yes"}, (roof,), device=5
    )
    middle, top = format_operation_id(district.id), format_operation_id(region.id)
    async with open_pages(tmp_path, vote.world) as hall:
        totals = await vote.total(hall)
        assert totals.summary == f"2 of us answered. Our advice: Battery. {totals.delegate} voted for Roof."
        assert list_ticks(await hall.page(vote.people[0], f"//c/{top}/b/{format_operation_id(vote.id)}")) == [3]
        vote.cast([1])
        district.world.clock = terms["deadline"] - 600_000
        district.count(roof)
        vote.finish()
        assert await vote.total(hall) == totals
        for who, page in ((0, f"//c/{middle}/federation/{top}/delegate"), (1, f"/federation/{top}")):
            record = await hall.page(vote.people[who], page)
            assert re.search(
                r"<b>One of our communes answered\. Their advice: Roof\. [^<]+ voted for Van\.</b>", record
            )
        assert f"<b>{totals.summary}</b>" in await hall.page(vote.people[1], vote.record)
