"""Members see a yes-or-no vote from any tier as one question, sign once, and follow their answer up."""

import pytest

from folkmoot.engine.councils.passed_questions import ANSWER_MARGIN_MS, REPORT_MARGIN_MS, TIER_RULE, TIER_TITLE
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.asked import build_report, fetch_asked, fetch_asked_lines
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot.views.queries.federation.home_votes import find_end_above
from folkmoot.views.queries.federation.report_exchange import ReportExchange, write_report
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.councils.small_councils import attachment
from tests.support.federations.answering_towers import FERRY, TEXT, AnsweringTower
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.leads import WITHOUT_LEADS
from tests.support.federations.towers import set_clocks
from tests.support.pages.tier_pages import deliver, get_path, list_forms, open_hall
from tests.unit.web.pages.test_asked import address
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

COPY = "cannot compare it with the original"
HELPER = "Do we give this answer"


def list_asked(hall, tier, me):
    service = hall.node.service
    items = list_inbox_items(service, service.councils[tier.id], me, 0)
    return [one for one in items if one.kind.startswith(("instruct", "vote"))]


def get_member(tower):
    who = tower.home.people[1]
    return who, tower.home.world.council.head.persons()[who.key]


async def build_asking(folder, height, rules=NEWEST_RULES, **terms):
    tower = AnsweringTower(folder, height, rules)
    tower.open_vote(**terms)
    await tower.pass_down()
    return tower


@pytest.mark.parametrize(("height", "logs"), [(3, 2), (3, 3), (4, 3), (5, 2), (5, 5)])
async def test_one_question_one_deadline_one_instruction_and_the_result(tmp_path, height, logs):
    tower = await build_asking(tmp_path, height)
    home, district, here = tower.home, tower.tiers[1], tower.tiers[:logs]
    who, me = get_member(tower)
    top = tower.top.world.charter.name
    ballots = tower.list_ballots(1)
    federation = f"/federation/{format_operation_id(district.id)}"
    async with open_hall(tmp_path / "hall", here) as hall:
        (item,) = list_asked(hall, home, me)
        assert (item.id, item.title, item.words) == (format_operation_id(tower.vote), FERRY, top)
        assert (item.until, item.how) == (ballots[0].body.deadline - REPORT_MARGIN_MS, "yes | no | abstain")
        for path in ("", "/proposals", federation):
            words = read_part(await hall.page(who, path))
            assert (words.count(FERRY), HELPER in words) == (1, False), words
        for id in (tower.vote, *(one.id for one in ballots)):
            page = await hall.page(who, address(id))
            words = read_part(page)
            assert (TEXT in words, COPY in words, HELPER in words) == (True, logs < height, False)
            assert "If at least 2 of us give the same answer by" in words
            assert "that is our vote in District" in words
            assert [one["ballot"] for one in list_forms(page, "answerThroughTier")] == [item.id]
        assert (await hall.press(who, f"/asked/{item.id}", {"choice": "block"}))[0] != 200
        _, plan = await hall.press(who, f"/asked/{item.id}", {"choice": "no"})
        assert (plan["effect"]["parent"], plan["effect"]["ballot"]) == (district.id.hex(), tower.vote.hex())

        tower.answer("no")
        await deliver(hall, here)
        words = read_part(await hall.page(who, address(tower.vote)))
        assert "We answered: No. In District: 1 of 1 for “No”. It takes 1." in words
        assert ("cannot see how it stands further up" in words, "Insist" in words) == (logs < height, False)
        assert list_asked(hall, home, me) == []

        tower.count(1)
        await deliver(hall, here)
        for path in ("/decided", "/decided/report"):
            words = read_part(await hall.page(who, path))
            assert "District: The answer is “No”: 1 of 1 communes said no." in words
        assert ": No, its decision." in words, words

        for place in range(2, height):
            tower.count(place)
        await deliver(hall, here)
        assert (await hall.press(who, f"/asked/{item.id}", {"choice": "yes"}))[0] != 200
        page = await hall.page(who, address(tower.vote))
        assert "District answered “No”." in read_part(page)
        assert ('id="result"' in page, list_forms(page, "answerThroughTier")) == (logs == height, [])
        for path in (federation, f"{federation}/delegate", "/decided"):
            words = read_part(await hall.page(who, path))
            assert (FERRY in words, HELPER in words) == (True, False), words


async def test_tellers_report_the_tiers_and_the_result_whose_logs_are_not_here(tmp_path):
    tower = await build_asking(tmp_path, 4)
    home, district = tower.tiers[:2]
    tower.answer("yes")
    async with open_hall(tmp_path / "all", tower.tiers) as hall, open_hall(tmp_path / "two", tower.tiers[:2]) as laptop:
        full, service = hall.node.service, laptop.node.service

        async def ask(council, id):
            return district.world.teller.node, await build_report(VisitorView(full), full.councils[council.id], id)

        item = await fetch_asked(service, ask, service.councils[home.id], tower.vote)
        assert [(one.council_name, one.state) for one in item.passed.tiers] == [
            ("District", "voting"),
            ("Region", "voting"),
            ("Province", "asks"),
        ]
        assert item.reported_by is not None
        lines = await fetch_asked_lines(service, ask, service.councils[home.id])
        assert [one.title for one in lines if one.open] == [FERRY]
        for place in (1, 2, 3):
            tower.count(place)
        await deliver(hall, tower.tiers)
        await deliver(laptop, tower.tiers[:2])
        report = write_report(VisitorView(full), full.councils[district.id], below=True)
        ReportExchange(service).save(service.councils[district.id], district.world.teller.node, report, below=True)
        result = (await fetch_asked(service, None, service.councils[home.id], tower.vote)).result
        assert (result.council_name, result.brief.adopted, result.reported_by is None) == ("Province", True, False)


async def test_a_delegate_is_asked_only_while_her_commune_has_no_answer_and_no_rival_is_a_question(tmp_path):
    tower = await build_asking(tmp_path, 4, rule="consent/1")
    home, district, region = tower.tiers[:3]
    delegate, seat, id = home.people[0], district.seats[0], format_operation_id(tower.vote)
    theirs = {format_operation_id(one.id): one.body.effect["split"][0][2] for one in tower.list_ballots(1)}
    rival = {"epoch": district.world.council.head.digest, "question": {"rule": "majority-absolute/1"}, "title": 0}
    rival["deadline"] = tower.list_ballots(1)[0].body.deadline
    rival["effect"] = {"kind": "instruct", "parent": region.id, "ballot": tower.vote, "allowed": ["agree", "block"]}
    district.world.say(delegate, "ballot.open", rival, texts=("Routine",), device=5)
    run_tellers(district.world, district.tellers, 0, "teller.accept")
    who, me = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:2]) as hall:
        assert [one.id for one in list_asked(hall, home, me)] == [id]
        assert [(one.id, one.kind) for one in list_asked(hall, district, seat)] == [(id, "instruct-by-vote")]
        for path in ("", "/proposals", f"/federation/{format_operation_id(district.id)}"):
            assert "Routine" not in await hall.page(who, path)
        page = await hall.page(delegate, get_path(district) + address(tower.vote))
        assert list_forms(page, "answerThroughTier")[0]["passed"].split() == sorted(theirs, key=page.index)
        _, plan = await hall.press(delegate, f"{get_path(district)}/asked/{id}/tier", {"choice": "block"})
        assert plan["openings"] == []
        assert plan["votes"] == {one: "yes" if choice == "block" else "no" for one, choice in theirs.items()}
        tower.answer("agree")
        await deliver(hall, tower.tiers[:2])
        assert list_asked(hall, district, seat) == []
        assert (
            list_forms(await hall.page(delegate, get_path(district) + address(tower.vote)), "answerThroughTier") == []
        )


async def test_a_vote_that_comes_back_for_endorsement_needs_no_answer_and_a_copy_says_what_it_does(tmp_path):
    tower = AnsweringTower(tmp_path, 4)
    tower.open_vote(effect=tower.top.build_charter_change(purpose="To share a ferry"))
    await tower.pass_down()
    who, me = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:2]) as hall:
        assert "To share a ferry" in read_part(await hall.page(who, address(tower.vote)))
        await deliver(hall, tower.tiers)
        assert list_asked(hall, tower.home, me) == []
        assert read_part(await hall.page(who)).count("The delegates of Province are voting on this") == 1
        page = await hall.page(who, address(tower.vote))
        assert ("To share a ferry" in read_part(page), len(list_forms(page, "answerThroughTier"))) == (True, 1)


async def test_a_copy_has_the_text_that_a_vote_would_adopt(tmp_path):
    tower = AnsweringTower(tmp_path, 4)
    text = tower.top.world.say(
        tower.top.world.founder, "proposal.open", {"title": 0, "text": 1}, texts=("Fares", "Two euros.")
    )
    tower.open_vote(needs=(text,), effect={"kind": "adopt", "proposal": text, "version": text, "matter": "boats"})
    await tower.pass_down()
    who, _ = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:2]) as hall:
        words = read_part(await hall.page(who, address(tower.vote)))
        assert ("Two euros." in words, "boats" in words) == (True, True), words


async def test_there_is_no_yes_if_the_tellers_had_no_words_to_pass_on(tmp_path):
    tower = AnsweringTower(tmp_path, 3)
    tower.open_vote()
    district, world = tower.tiers[1], tower.tiers[1].world
    terms = {"epoch": world.council.head.digest, "question": {"rule": TIER_RULE}, "title": 0}
    terms["deadline"] = tower.list_ballots(2)[0].body.deadline - ANSWER_MARGIN_MS
    for choice in ("yes", "no"):
        terms["effect"] = {"kind": "instruct", "parent": tower.top.id, "ballot": tower.vote, "split": [[1, 1, choice]]}
        world.insert(world.draft(world.teller.seed, "ballot.open", terms, contents=(attachment(TIER_TITLE),)))
        run_tellers(world, district.tellers, 0, "teller.accept")
    who, _ = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:2]) as hall:
        page = await hall.page(who, address(tower.vote))
        assert ('value="yes"' in page, 'value="no"' in page, TEXT in page) == (False, True, False)
        assert "You cannot say yes, because the wording" in read_part(page)


async def test_members_are_told_of_a_vote_that_was_too_short_for_their_district(tmp_path):
    tower = await build_asking(tmp_path, 4, days=2)
    who, me = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:3]) as hall:
        assert list_asked(hall, tower.home, me) == []
        for path in ("", address(tower.vote)):
            page = await hall.page(who, path)
            assert read_part(page).count("There was too little time for District to ask us") == 1
            assert list_forms(page, "answerThroughTier") == []


@pytest.mark.parametrize(
    ("terms", "words"),
    [
        ({"rules": "folkmoot/7"}, "District has older rules"),
        ({"endorsement": None}, "In District the delegates decide alone"),
    ],
)
async def test_members_are_told_of_a_tier_that_their_answer_does_not_bind(tmp_path, terms, words):
    tower = AnsweringTower(tmp_path, 3, **terms)
    tower.open_vote()
    who, _ = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers) as hall:
        for path in (address(tower.vote), f"/federation/{format_operation_id(tower.tiers[1].id)}"):
            assert words in read_part(await hall.page(who, path))
        (margin,) = build_federation_margins(hall.hall.local, hall.node.service.councils[tower.home.id])
        assert margin.advice_only.startswith(words)


def give_advice(tower, choice):
    """Let one member answer, which is too few to decide."""
    effect = {"kind": "instruct", "parent": tower.tiers[1].id, "ballot": tower.vote, "split": [[1, 1, choice]]}
    tower.home.world.move(tower.home.people[1], effect)


@pytest.mark.parametrize("logs", [2, 3])
async def test_answers_below_a_majority_advise_the_delegate_and_fill_in_her_form(tmp_path, logs):
    tower = await build_asking(tmp_path, 3, WITHOUT_LEADS)
    district, delegate = tower.tiers[1], tower.home.people[0]
    give_advice(tower, "no")
    async with open_hall(tmp_path / "hall", tower.tiers[:logs]) as hall:
        page = await hall.page(delegate, get_path(district) + address(tower.vote))
        assert read_part(page).index("One of us answered. Our advice: No.") < read_part(page).index("How should we")
        assert 'value="no" required checked' in page
        service = hall.node.service
        assert get_answer_totals(service, service.councils[tower.home.id], tower.vote).choice == "no"


async def test_a_member_hears_that_her_delegate_answered_against_the_advice(tmp_path):
    tower = await build_asking(tmp_path, 3, WITHOUT_LEADS)
    district, delegate = tower.tiers[1], tower.home.people[0]
    give_advice(tower, "no")
    district.world.clock = set_clocks(tower.tiers) + 60_000
    for ballot in tower.list_ballots(1):
        vote = "yes" if ballot.body.effect["split"][0][2] == "yes" else "no"
        body = {"ballot": ballot.id, "revision": 0, "choice": vote}
        district.world.say(delegate, "ballot.cast", body, (ballot.id,), device=5)
    who, _ = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers) as hall:
        assert "did not follow our advice" in read_part(await hall.page(who))


@pytest.mark.parametrize("logs", [2, 4])
async def test_a_commune_is_warned_of_an_own_vote_that_ends_after_its_federations(tmp_path, logs):
    tower = await build_asking(tmp_path, 4)
    effect = {"kind": "instruct", "parent": tower.tiers[1].id, "ballot": tower.vote, "split": [[1, 1, "no"]]}
    end = tower.list_ballots(1)[0].body.deadline
    terms = OpenBallot(tower.home.world.council.head.digest, BallotQuestion(TIER_RULE), 0, end, effect=effect)
    async with open_hall(tmp_path / "hall", tower.tiers[:logs]) as hall:
        assert [find_end_above(hall.node.service, terms, end + shift) for shift in (-1, 1)] == [None, end]


@pytest.mark.parametrize("logs", [2, 3])
async def test_members_are_told_if_their_copy_of_a_long_text_was_cut(tmp_path, logs):
    tower = await build_asking(tmp_path, 3, text="A long story. " * 3000 + "The end.")
    who, _ = get_member(tower)
    async with open_hall(tmp_path / "hall", tower.tiers[:logs]) as hall:
        words = read_part(await hall.page(who, address(tower.vote)))
    assert ("Part of the wording is missing" in words, "The end." in words) == (logs == 2, logs == 3)
