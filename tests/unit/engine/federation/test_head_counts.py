"""The law of a federation's record: each number in it is the test's own count, and tells no more than that."""

import json
import re
from functools import cache
from typing import NamedTuple

import pytest

from folkmoot.cli.actions.ballots.ballot_output import BallotHints, show_ballot
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation import head_count_delivery
from folkmoot.engine.federation.head_count_delivery import HeadCountCarrier
from folkmoot.engine.federation.head_counts import HeadCount, compute_report_subject, read_head_count
from folkmoot.views.messages.federation.head_counts import HEAD_NOTICE, TOO_FEW_ANSWERS
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.federation import head_counts as head_queries
from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.head_counts import build_head_counts, build_tier_counts
from folkmoot.views.queries.federation.report_exchange import write_report
from folkmoot.views.queries.federation.result_reports import decode_report
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import new_tellers
from tests.support.councils.real_charters import HOUR, PLAIN
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Teller, World, wire
from tests.support.federations.answering_towers import AnsweringTower
from tests.support.federations.counted_federations import (
    count_votes,
    give_answers,
    hand_over,
    list_logs,
    open_vote,
    write_reports,
)
from tests.support.federations.lead_questions import Commune, Question
from tests.support.federations.leads import LEAD_RULES, WITHOUT_LEADS, build_answer, federate, found_commune
from tests.support.federations.passed_arguments import repeat
from tests.support.federations.towers import set_clocks
from tests.support.harness.planted_code import plant
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import build_listening_teller, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

SIZES = {"Barn": 10, "Hill": 11, "Mill": 12}
PEOPLE = sum(SIZES.values())
RULES = [name for name, rule in COUNTING_RULES.items() if rule.takes is not Pool]
APPROVAL = "an approval"
WAYS = ("lead", "decision", "delegate", "none")
CHOICES = {
    ApprovalElection: ({}, [0], [1]),
    RankedElection: ({}, [[0], [1], [2]], [[1], [0], [2]]),
    ScoreElection: ({"best": 5}, [5, 1, 0], [0, 5, 1]),
    BudgetElection: ({"budget": 900, "costs": [300, 300, 700]}, [[0, 1]], [[1, 1]]),
}
"""A type of election -> its settings, the choice that counts, and another one."""


class Note(NamedTuple):
    """What the test has seen a commune do."""

    name: str
    source: str
    behind: int | None
    people: int


def build_question(rule):
    """Return a question with this rule, the choice that is to count, and another one."""
    counting = COUNTING_RULES[rule]
    if counting.takes is QuestionElection:
        settings = {"threshold": ["at_least", 2, 3]} if "qualified" in rule else {}
        return (
            {"rule": rule, "settings": settings},
            counting.answers[0],
            counting.answers[1 + ("agree" in counting.answers)],
        )
    settings, choice, other = CHOICES[counting.takes]
    return {"rule": rule, "options": ["Oak", "Ash", "Elm"], "settings": settings}, choice, other


def answer_in_way(valley, place, ballot, way, choice, other):
    """Let a commune answer in one of the `WAYS`, and return the note on that."""
    name, size = list(SIZES.items())[place]
    behind = None
    if way == "lead":  # One of those who began the lead changes her mind.
        give_answers(valley, place, ballot, range(4), choice)
        give_answers(valley, place, ballot, [0], other)
        behind = 3
    elif way == "decision":  # All agree, but the figure must not show how each of them answered.
        give_answers(valley, place, ballot, range(size), choice)
        behind = size - 1
    else:  # Too few to bind anyone.
        give_answers(valley, place, ballot, range(2), choice)
    if way == "delegate":
        body = {"ballot": ballot, "revision": 0, "choice": choice}
        valley.world.say(valley.below[place].people[-1], "ballot.cast", body, (ballot,), device=5)
    return Note(name, way, behind, size)


@cache
def play(*rules):
    """Return Valley after an approval and a vote with each rule, and each ballot's notes. Do not change them."""
    valley = federate(*(found_commune(name, size) for name, size in SIZES.items()), name="Valley")
    _, text = valley.adopt()
    hand_over(valley)
    approval = valley.ask(text, deadline=valley.world.clock + 2 * HOUR)
    asked = {APPROVAL: (approval, ("lead", "decision", "none"), "yes", "no")}
    for number, rule in enumerate(rules):
        question, choice, other = build_question(rule)
        weights = sorted([seat, size, 1] for seat, size in zip(valley.seats, SIZES.values(), strict=True))
        terms = {"weights": weights} if number % 3 == 0 else {}
        asked[rule] = open_vote(valley, question, **terms), (WAYS * 2)[number % 4 :][:3], choice, other
    notes = {
        id: [answer_in_way(valley, place, id, way, *choices) for place, way in enumerate(ways)]
        for id, ways, *choices in asked.values()
    }
    count_votes(valley, notes)
    return valley, notes


async def report_all(folder, federation):
    return [one for child in federation.below for one in await write_reports(folder, child, federation)]


def list_shares(text):
    """List the pairs of numbers in the sentences that give a head count."""
    return [(int(a), int(b)) for a, b in re.findall(r"At least (\d+) of (?:the )?(\d+) members", text)]


def count_voting(notes):
    return sum(one.source != "none" for one in notes)


def check_words(text, notes):
    """Assert that a page or a command has the notes' figures and no others, and no weight as a number of votes."""
    rows = [(one.behind, one.people) for one in notes if one.behind]
    assert set(list_shares(text)) == {(sum(behind for behind, _ in rows), PEOPLE), *rows}, text
    text = text.replace(TOO_FEW_ANSWERS, "No answer was counted.")  # A node with the commune's log knows why.
    labels = re.findall(r"(its leading answer|its decision|by its delegate alone|No answer was counted)\.", text)
    words = {"lead": "its leading answer", "decision": "its decision", "delegate": "by its delegate alone"}
    assert labels == [words.get(one.source, "No answer was counted") for one in notes], text
    assert set(re.findall(r"(\d+) of (\d+) communes (?:said|voted)", text)) <= {(str(count_voting(notes)), "3")}, text
    assert not re.search(r"Approved, \d|\d\d for, \d|\d\d of \d\d did|\d\d votes cast|\d members can vote", text), text


def check_answer(answer, notes):
    heads = answer.result.heads
    assert [Note(one.name, one.source, one.behind, one.people) for one in heads.councils] == notes
    total = heads.total
    assert answer.brief.heads == total
    assert (total.councils, total.asked, total.people, total.unknown) == (count_voting(notes), 3, PEOPLE, 0)
    assert total.behind == sum(one.behind or 0 for one in notes)
    assert total.by_delegates == sum(one.source == "delegate" for one in notes)


async def check_law(folder, capsys, rules):
    valley, ballots = play(*rules)
    reports = await report_all(folder, valley)
    assert len(reports) == sum(one.behind is not None for notes in ballots.values() for one in notes)
    assert all(json.loads(one.contents[0].data).keys() == {"behind", "unknown"} for one in reports)
    barn = valley.below[0]
    barn.world.clock = valley.world.clock
    async with open_pages(folder / "hall", barn.world) as hall:
        service = hall.node.service
        await service.submit([*list_logs(valley), *map(wire, reports)])
        council = service.councils[valley.id]
        reported = decode_report(write_report(VisitorView(service), service.councils[barn.id], below=False)).results
        answers = {id: build_ballot_answer(service, council, council.ballot_box.ballots[id]) for id in ballots}
        pages = {
            id: [
                await hall.page(barn.people[0], f"/question/{answer.ballot}"),
                await hall.page(barn.people[-1], f"//c/{answer.council}/b/{answer.ballot}", device=5),
            ]
            for id, answer in answers.items()
        }
        listed = list_shares(plain_page_text(await hall.page(barn.people[0], "/decided")))
    for id, notes in ballots.items():
        check_answer(answers[id], notes)
        assert (reported[id].vote or reported[id].outcome).heads == answers[id].brief.heads
        show_ballot(answers[id], Reader(valley.world.clock), BallotHints())
        for text in (" ".join(capsys.readouterr().out.split()), *map(plain_page_text, pages[id])):
            check_words(text, notes)
    assert listed
    assert set(listed) <= {(sum(one.behind or 0 for one in notes), PEOPLE) for notes in ballots.values()}


async def test_every_number_is_the_tests_own_count_for_each_rule(tmp_path, capsys):
    await check_law(tmp_path, capsys, RULES)


FAULTS = {
    "no cap": plant(head_count_delivery._add_up, "return HeadCount(behind,", "return HeadCount(supporters,"),
    "a lead keeps those who left it": plant(HeadCountCarrier._count_heads, "if not point.is_lead:", "if True:"),
    "dissent counts": plant(HeadCountCarrier._count_heads, " if choice in whole}", "}"),
    "a lead counts all people": plant(head_queries._add_up, "sum(one.behind for one in reported)", "sum(count_seat_people(ballot, seat) for seat in counts)"),
    "a lead is called a decision": plant(head_queries._find_source, "point.is_lead", "False"),
    "silent communes are left out": plant(head_queries._add_up, "for seat in ballot.roll),\n        unknown", "for seat in counts),\n        unknown"),
}  # fmt: skip


@pytest.mark.parametrize("fault", repetitions(FAULTS, quick=2, long=0))
async def test_law_finds_a_planted_fault(tmp_path, capsys, fault):
    with FAULTS[fault](), pytest.raises(AssertionError) as failure:
        await check_law(tmp_path, capsys, [])
    assert failure.traceback[-1].name == "check_answer"


async def test_report_is_written_once_and_never_for_a_question_from_before_the_upgrade(tmp_path):
    valley, ballots = play()
    barn = valley.below[0]
    (ballot,) = ballots
    opened = valley.world.council.time_of(ballot)
    (report,) = await write_reports(tmp_path, barn, valley, start=min(opened, barn.world.council.time_of(barn.id)))
    assert await write_reports(tmp_path, barn, valley, known=[report]) == []
    assert await write_reports(tmp_path, barn, valley, start=opened + 1) == []
    assert await write_reports(tmp_path, barn, valley, start=None) == []


async def test_answers_that_counted_are_reported_if_the_parents_clock_is_behind(tmp_path):
    commune = Commune(10)
    question = Question(commune)
    commune.world.clock = question.top.world.clock + HOUR // 2
    for person in commune.people[:3]:
        commune.world.move(person, question.build_answer("yes"))
    World.epoch(commune.world, commune.world.clock)
    assert question.count() == "yes"
    (report,) = await write_reports(tmp_path, commune.tier, question.top)
    assert json.loads(report.contents[0].data) == {"behind": 3, "unknown": 0}


async def test_answer_in_overtime_is_in_the_head_count(tmp_path):
    commune = Commune(12)
    question = Question(commune)
    top = question.top
    question.answer(range(3), "yes")
    question.report()
    commune.world.clock = top.world.council.ballot_box.ballots[question.id].body.deadline + HOUR
    commune.world.move(commune.people[3], question.build_answer("yes"))
    top.world.clock = commune.world.clock + HOUR
    run_tellers(top.world, [build_listening_teller(top.world)], 60)
    (report,) = await write_reports(tmp_path, commune.tier, top)
    assert json.loads(report.contents[0].data) == {"behind": 4, "unknown": 0}


async def test_teller_reports_although_another_has_given_the_same_figure(tmp_path):
    commune = Commune(10, tellers=4)
    question = Question(commune)
    question.answer(range(3), "yes")
    set_clocks(question.tiers)
    question.count()
    top = question.top
    subject = compute_report_subject(question.id)
    body = {"council": top.id, "on": subject, "source": subject, "seat": top.seats[0]}
    repeat(top.world, commune.world.tellers[-1].name, body, '{"behind":3,"unknown":0}')
    reports = await write_reports(tmp_path, commune.tier, top)
    repeat(top.world, commune.world.tellers[-1].name, body, '{"behind":7,"unknown":0}')
    async with open_pages(tmp_path / "hall", top.world) as hall:
        service = hall.node.service
        await service.submit(list(map(wire, reports)))
        council = service.councils[top.id]
        assert read_head_count(service, council, council.ballot_box.ballots[question.id], top.seats[0]) == HeadCount(
            3, 0
        )


@pytest.mark.parametrize("is_earlier", [True, False])
async def test_new_teller_reports_only_on_questions_from_its_own_term(tmp_path, is_earlier):
    barn = found_commune("Barn", 10)
    valley = federate(barn, name="Valley")
    hand_over(valley)

    def move_to_host():
        set_clocks([barn, valley])
        host = Teller("Host")
        motion = barn.world.move(barn.people[0], {"kind": "tellers", **new_tellers(barn.world.council, host).data()})
        for person in barn.people[1:]:
            barn.world.assent(person, motion)
        World.epoch(barn.world, barn.world.clock)
        barn.world.tellers = (host,)
        carry_all(valley.world, barn.world, valley.seats[0])
        valley.world.epoch()

    if is_earlier:
        move_to_host()
    ballot = open_vote(valley, PLAIN)
    give_answers(valley, 0, ballot, range(3), "yes")
    count_votes(valley, [ballot])
    if not is_earlier:
        move_to_host()
    assert len(await write_reports(tmp_path, barn, valley)) == is_earlier


@pytest.mark.parametrize("rules", [WITHOUT_LEADS, LEAD_RULES])
@pytest.mark.parametrize(("is_secret", "figures"), [(False, [{"behind": 6, "unknown": 0}]), (True, [])])
async def test_communes_own_vote_is_reported_without_its_noes_unless_it_is_secret(tmp_path, rules, is_secret, figures):
    commune = Commune(10, version=rules)
    question = Question(commune, (rules,))
    own = commune.open_ballot(question.build_answer("yes"), is_secret=is_secret)
    for person, vote in zip(commune.people, ["yes"] * 6 + ["no"] * 2, strict=False):
        commune.cast(own, person, vote)
    assert commune.end(own)["kind"] == "instruct"
    assert question.count() == "yes"
    reports = await write_reports(tmp_path, commune.tier, question.parent)
    assert [json.loads(one.contents[0].data) for one in reports] == figures


@pytest.mark.parametrize(
    ("texts", "figure"),
    [
        (['{"behind":7,"unknown":0}', '{"behind":2,"unknown":0}'], HeadCount(2, 0)),
        (['{"behind":7,"unknown":0}'] * 3, HeadCount(7, 0)),
        (['{"behind":7,"unknown":0}', '{"behind":2,"unknown":0}'] * 2, None),
        (['{"behind":10,"unknown":0}'], None),
        (['{"behind":5,"unknown":6}'], None),
        (['{"behind":-1,"unknown":0}'], None),
        (["seven"], None),
        (['{"behind":2,"unknown":0}', None], None),
    ],
)
async def test_impossible_unreadable_and_ended_reports_give_no_figure(tmp_path, texts, figure):
    commune = Commune(10)
    question = Question(commune)
    question.answer(range(3), "yes")
    question.count()
    top = question.top
    subject = compute_report_subject(question.id)
    for text in texts:
        body = {"council": top.id, "on": subject, "source": subject, "seat": top.seats[0]}
        repeat(top.world, commune.world.teller.name, body, *filter(None, [text]))
    async with open_pages(tmp_path, top.world) as hall:
        service = hall.node.service
        council = service.councils[top.id]
        assert read_head_count(service, council, council.ballot_box.ballots[question.id], top.seats[0]) == figure


@pytest.mark.parametrize("agreeing", [(0, 2), (0, 1)])
async def test_small_commune_sends_no_figure_and_the_tier_above_does_not_tell_its_answer(tmp_path, capsys, agreeing):
    sizes = {"Barn": 4, "Hill": 9, "Mill": 10}
    valley = federate(*(found_commune(name, size) for name, size in sizes.items()), name="Valley")
    region = federate(valley, found_commune("Quay", 4), name="Region")
    hand_over(valley)
    hand_over(region)
    top = open_vote(region, PLAIN, place=1, hours=20)
    valley.world.clock = region.world.clock
    ballot = open_vote(valley, {"rule": "majority-absolute/1"}, effect=build_answer(region, top, "yes"))
    for place, size in enumerate(sizes.values()):
        give_answers(valley, place, top, range(size), "yes" if place in agreeing else "no")
    give_answers(region, 1, top, range(4), "yes")
    count_votes(valley, [ballot])
    count_votes(region, [top], hours=21)
    barn, hill, mill = [await write_reports(tmp_path, one, valley) for one in valley.below]
    assert barn == hill == []
    (report,) = await write_reports(tmp_path, valley, region, known=mill)
    assert json.loads(report.contents[0].data) == {"behind": 9 if 2 in agreeing else 0, "unknown": 13}
    async with open_pages(tmp_path / "hall", region.world) as hall:
        service = hall.node.service
        await service.submit([wire(report)])
        council = service.councils[region.id]
        show_ballot(build_ballot_answer(service, council, council.ballot_box.ballots[top]), Reader(0), BallotHints())
    assert "Yes, its decision. With fewer than ten members, it does not" in " ".join(capsys.readouterr().out.split())


def list_tree(rows):
    return [(one.name, one.answer, one.source, one.behind, one.unknown, *list_tree(one.councils)) for one in rows]


@pytest.mark.parametrize("is_approval", [True, False])
async def test_figures_add_up_through_a_middle_tier_also_if_one_comes_late(tmp_path, is_approval):
    communes = [found_commune(name, SIZES[name]) for name in SIZES]
    valley = federate(*communes, name="Valley", visibility="seats")
    region = federate(valley, found_commune("Quay", 11), name="Region", visibility="seats")
    text = region.adopt()[1] if is_approval else None
    hand_over(valley)
    hand_over(region)
    if is_approval:
        top = region.ask(text, deadline=region.world.clock + 20 * HOUR)
        effect = {"kind": "instruct", "parent": region.id, "ballot": top}
        asked = valley.ask(text, effect=effect, deadline=valley.world.clock + 2 * HOUR)
        ballots = [asked]
    else:
        asked = top = open_vote(region, PLAIN, place=1, hours=20)
        valley.world.clock = region.world.clock
        rule = {"rule": "majority-absolute/1"}
        ballots = [open_vote(valley, rule, effect=build_answer(region, top, word)) for word in ("yes", "no")]
    for place, (number, choice) in enumerate([(6, "yes"), (3, "no"), (7, "yes")]):
        give_answers(valley, place, asked, range(number), choice)
    give_answers(region, 1, top, range(4), "yes")
    count_votes(valley, ballots)
    count_votes(region, [top], hours=21)
    early, hill, late = [await write_reports(tmp_path, one, valley) for one in communes]
    first = await write_reports(tmp_path, valley, region, known=early + hill)
    second = await write_reports(tmp_path, valley, region, known=early + hill + first + late)
    quay = await write_reports(tmp_path, region.below[1], region)
    async with open_pages(tmp_path / "hall", region.world) as hall:
        service = hall.node.service
        council = service.councils[region.id]
        await service.submit(list(map(wire, first + quay)))
        heads = build_head_counts(service, council, council.ballot_box.ballots[top])
        assert list_tree(heads.councils) == [("Quay", "Yes", "lead", 4, 0), ("Valley", "Yes", "decision", 6, 12)]
        assert (heads.total.behind, heads.total.unknown) == (10, 12)
        await service.submit([*list_logs(valley), *map(wire, early + hill + late + second)])
        heads = build_head_counts(service, council, council.ballot_box.ballots[top])
        below = [("Barn", "Yes", "decision", 6, 0), ("Hill", "No", "lead", 3, 0), ("Mill", "Yes", "decision", 7, 0)]
        assert list_tree(heads.councils)[1] == ("Valley", "Yes", "decision", 13, 0, *below)
        assert (heads.total.behind, heads.total.unknown, heads.total.people) == (17, 0, PEOPLE + 11)
        if not is_approval:
            tier = build_tier_counts(service, service.councils[valley.id], top, is_consent=False)
            assert list_tree(tier.councils) == below
            assert (tier.total.answer, tier.total.councils, tier.total.behind) == ("yes", 2, 13)
        # One server has all logs, but Valley shares its debate only with its own communes.
        await service.submit(list_logs(communes[0], region.below[1]))
        for commune, is_shown in ((communes[0], True), (region.below[1], False)):
            address = f"//c/{format_operation_id(commune.id)}/question/{format_operation_id(top)}"
            shares = list_shares(plain_page_text(await hall.page(commune.people[0], address)))
            assert (13, PEOPLE) in shares
            assert ((3, SIZES["Hill"]) in shares) == is_shown


@pytest.mark.parametrize("is_approval", [True, False])
async def test_members_are_told_before_they_answer(tmp_path, is_approval):
    commune = Commune(10)
    question = Question(commune, is_approval=is_approval)
    commune.world.clock = question.top.world.clock
    async with open_pages(tmp_path, commune.world) as hall:
        await hall.node.service.submit(list_logs(question.top))
        page = await hall.page(commune.people[1], f"/question/{format_operation_id(question.id)}")
        assert HEAD_NOTICE in page


@pytest.mark.parametrize("rules", [WITHOUT_LEADS, LEAD_RULES])
async def test_middle_tiers_answers_are_not_called_advice_and_the_result_has_its_rows(tmp_path, rules):
    tower = AnsweringTower(tmp_path, 3, rules)
    home, middle, _ = tower.tiers
    tower.open_vote()
    await tower.pass_down()
    tower.answer("no")
    async with open_pages(tmp_path / "hall", home.world) as hall:
        service = hall.node.service
        await service.submit(list_logs(*tower.tiers))
        summary = get_answer_totals(service, service.councils[middle.id], tower.vote).summary
        assert summary.startswith("One of our communes answered. Added up, our answers give: No.")
        assert "that is our vote" in summary
        tower.count(1)
        tower.count(2)
        home.world.clock = tower.top.world.clock
        await service.submit(list_logs(*tower.tiers))
        page = plain_page_text(await hall.page(home.people[0], f"/question/{format_operation_id(tower.vote)}"))
        assert "1 of 1 communes said no." in page
        assert "No, its decision." in page
