"""The members' sentence under `folkmoot/9`, its variants, and the answers that go with a yes."""

import pytest

from folkmoot.cli.actions.federation.answer_totals import format_totals
from folkmoot.engine.councils.passed_questions import TIER_TITLE
from folkmoot.formats.parsing.choice import normalize_choice, read_choice
from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.implied_answers import find_answer_in_vote
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import membership
from tests.life.busy.phones import sign_motion
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.passed_votes import pass_down
from tests.life.tiers.region import build_instruction, open_region
from tests.support.councils.real_charters import HOUR, PLAIN
from tests.support.federations.lead_pages import open_cedar
from tests.support.federations.leads import LEAD_RULES, Cedar
from tests.support.pages.page_client import plain_page_text
from tests.support.replication.log_writing import enrol_device

pytestmark = [pytest.mark.trio, pytest.mark.slow]

THREE = ["Battery", "Van", "Roof"]
BUDGET = {"options": THREE, "settings": {"budget": 9, "costs": [3, 4, 5]}}


@pytest.mark.parametrize(
    ("terms", "words"),
    [
        ({"question": {"rule": "consent/1"}}, "decides. A block is one answer among others. You can change yours"),
        ({"is_approval": True}, "that is our vote in Valley. Otherwise we do not approve."),
        ({"thresholds": {"adoption": ["at_least", 1, 1]}}, "and they are all of those who take a side"),
    ],
)
async def test_the_sentence_has_its_variants(tmp_path, terms, words):
    async with open_cedar(tmp_path, Cedar(6, **terms)) as pages:
        assert words in await pages.read(0)


async def test_a_member_whose_phones_disagree_is_told_that_neither_answer_helps(tmp_path):
    cedar = Cedar(6)
    member = cedar.people[2]
    enrol_device(cedar.world, member, 1)
    cedar.answer(range(2), "yes")
    deps = cedar.council.draft(()).deps
    for device, choice in enumerate(("yes", "no")):
        cedar.world.move(member, cedar.build_answer(choice), deps=deps, device=device)
    cedar.world.epoch()
    async with open_cedar(tmp_path, cedar) as pages:
        page = await pages.read(2)
        assert "No answer is leading yet" in page
        assert "Until you answer again, none of these helps an answer to lead: No, Yes." in page
        cedar.answer([2], "yes")
        assert "“Yes” is leading, with 3 of the 3" in await pages.read(2)


@pytest.mark.parametrize("is_recorded", [False, True])
async def test_a_repeated_answer_crosses_one_from_a_device_that_was_cut_off(tmp_path, is_recorded):
    cedar = Cedar(6)
    world = cedar.world
    member = cedar.people[2]
    me = membership(world, member)

    def plan(choice):
        effect = Instruct(cedar.valley.id, cedar.question, [(1, 1, choice)])
        return build_motion_plan(cedar.council, effect, me)

    cedar.answer(range(2), "yes")
    (first,) = cedar.answer([2], "no")
    assert (plan("no").assent, plan("yes").back) == ([], [format_operation_id(first)])
    enrol_device(world, member, 1)
    world.epoch()
    deps = cedar.council.draft(()).deps
    changed = plan("yes")
    assert (plan("no").assent, changed.back) == ([format_operation_id(first)], [])
    world.assent(member, first)
    if is_recorded:
        cedar.answer([3], "abstain")
    motion = parse_operation_id(changed.assent[0])
    world.assent(member, motion, deps=tuple(sorted({*deps, motion})), device=1)
    world.epoch()
    async with open_cedar(tmp_path, cedar) as pages:
        page = await pages.read(2)
        assert "No answer is leading yet" in page
        assert "Until you answer again, none of these helps an answer to lead: No, Yes." in page
        last = world.assent(member, parse_operation_id(plan("yes").assent[0]))
        world.epoch()
        assert "“Yes” is leading, with 3 of the 3" in await pages.read(2)
        cedar.withdraw(2, last)
        home, ballot = await pages.sync()
        assert me not in map_member_answers(pages.service, home, ballot, world.clock)


async def test_the_sentence_follows_a_recall_and_promises_no_time_in_the_last_minutes(tmp_path):
    cedar = Cedar(6)
    cedar.home.decide({"kind": "recall", "parent": cedar.valley.id, "person": cedar.people[-1].key})
    cedar.report()
    async with open_cedar(tmp_path, cedar) as pages:
        assert "Otherwise we do not vote." in await pages.read(0)
        cedar.world.clock = cedar.start + 169 * HOUR - 300_000
        assert "give the same answer in time, and" in await pages.read(0)


@pytest.mark.parametrize(
    ("question", "signed", "others"),
    [
        ({"rule": "approval/1", "options": THREE}, [0, 2], ["Roof, Battery", ["Roof", "Battery"]]),
        ({"rule": "score/1", "options": THREE, "settings": {"best": 5}}, [0, 5, 0], ["Van=5", {"Van": 5, "Roof": 0}]),
        ({"rule": "irv/1", "options": THREE}, [[1], [2], [0]], ["Van > Roof", ["Van", "Roof"]]),
        ({"rule": "equal-shares-cost/1", **BUDGET}, [[1, 1]], ["Van=2", "Roof=0, Van"]),
        ({"rule": "equal-shares-points/1", **BUDGET}, [[1, 2]], ["Van=2, Battery=0", {"Roof": 0, "Van": 2}]),
        (
            {"rule": "schulze-winning/1", "options": THREE},
            [[1], [0, 2]],
            ["Van > Roof = Battery", "Van", [[1], [2, 0]]],
        ),
    ],
)
async def test_a_typed_list_leads_together_with_the_same_list_from_a_form(tmp_path, question, signed, others):
    cedar = Cedar(8, question=question)
    cedar.answer([0], signed)
    asked = cedar.ballot.body.question
    for place, typed in enumerate(others, 1):
        cedar.answer([place], normalize_choice(asked, read_choice(asked, typed)))
    async with open_cedar(tmp_path, cedar) as pages:
        page = await pages.read(0)
    assert f"is leading, with {len(others) + 1} of the {len(others) + 1}" in page
    assert "advice" not in page.replace("answers that differ are only advice", "")
    assert cedar.count(read_choice(asked, others[0])) == signed
    assert cedar.ballot.obedience()[cedar.valley.seats[0]].verdict == "as told"


@pytest.mark.parametrize(
    ("above", "terms", "is_signed"),
    [(LEAD_RULES, {}, True), (LEAD_RULES, {"hidden": True}, False), ("folkmoot/8", {}, False)],
)
async def test_a_yes_is_an_answer_only_in_an_open_ballot_where_a_lead_counts(tmp_path, above, terms, is_signed):
    cedar = Cedar(6, above)
    body = {"title": 0, "epoch": cedar.council.head.digest, "question": PLAIN, "effect": cedar.build_answer("no")}
    body |= {"deadline": cedar.start + 26 * HOUR, **terms}
    own = cedar.world.say(cedar.people[0], "ballot.open", body, texts=("?",))
    async with open_cedar(tmp_path, cedar) as pages:
        home, _ = await pages.sync()
        answer = find_answer_in_vote(pages.service, home.ballot_box.ballots[own], "yes")
    assert (answer and answer.split) == ([(1, 1, "no")] if is_signed else None)


async def test_a_question_from_two_tiers_up_has_the_sentence_and_the_lead(tmp_path):
    async with open_region(tmp_path, sizes=(7, 3, 3, 3)) as region:
        mill = region.communes[0]
        vote = await pass_down(region, 14)
        sign_motion(mill, mill.people[1:4], build_instruction(mill.above, vote, "yes"))
        await region.wait()

        async def read(path):
            return plain_page_text(await region.hall.page(mill.people[5], path))

        page = await read(f"/question/{format_operation_id(vote)}")
        assert "that is our vote in North. Otherwise" in page
        assert "“Yes” is leading, with 3 of the 3 who take a side." in page
        assert "In North: 1 of 3 for “Yes”" in page
        service = region.hall.node.service
        totals = get_answer_totals(service, service.councils[mill.above.world.council.id], vote)
        assert format_totals(totals)[0] == (
            "Answers: One of our communes answered. Added up, our answers give: Yes."
            " If enough of our communes give the same answer in time, that is our vote."
        )
        assert "Riverland asks us" in await read("")
        record = await read(f"/federation/{mill.above.id}/delegate")
        assert "“Yes” is leading, with 3 of the 3" in record
        assert not any(word in page + record for word in ("advice", "We answered", "instruction prevails"))
        check = [("mandate", "check", "-c", mill.id)]
        piped = await read_commands(region.hall, mill.people[5], "Mill in North", check, is_piped=True)
        said = " ".join(one.words for one in piped)
        assert said.count("is leading, with 3 of the 3") == 1, said
        assert "leading answer: Yes" in said
        assert TIER_TITLE not in said
        assert "advice" not in said.lower()
