"""One press answers a question from above where those who vote decide: its plan, its outcome and its card."""

from base64 import b64decode

import pytest

from folkmoot.views.messages.federation.answer_title import ANSWER_TITLE
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.councils.real_charters import HOUR
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.leads import LEAD_RULES
from tests.support.replication.log_writing import enrol_device
from tests.unit.web.pages.test_asked import open_hall
from tests.vectors.council_histories import cast_in_ballot

pytestmark = [pytest.mark.trio, pytest.mark.slow]
NOTHING = {"opening": None, "ballots": []}


async def post(hall, who, path, **fields):
    await hall.hears()
    status, reply = await hall.press(who, path, fields)
    assert status == 200, reply
    return reply


async def plan(hall, asked, answer="yes", **fields):
    return await post(hall, asked.home.people[0], f"/asked/{asked.id}/votes", answer=answer, **fields)


async def press(hall, asked, people, choice="yes"):
    """Sign what the hall plans for each of these people."""
    world = hall.world
    for who in people:
        votes = await post(hall, who, f"/asked/{asked.id}/votes", answer=choice)
        if opening := votes["opening"]:
            id = world.say(who, "ballot.open", decode(b64decode(opening["body"]), 1000), texts=tuple(opening["texts"]))
            votes["ballots"].append(format_operation_id(id))
        for ballot in votes["ballots"]:
            draft = await post(hall, who, f"/b/{ballot}/draft", choice=choice)
            earlier = {"replaces": parse_operation_id(draft["replaces"])} if draft["replaces"] else {}
            cast_in_ballot(world, parse_operation_id(ballot), who, choice, revision=draft["revision"], **earlier)
        for id in map(parse_operation_id, (await post(hall, who, f"/asked/{asked.id}", choice=choice))["back"]):
            world.say(who, "motion.withdraw", {"assent": id}, (id,))
        world.move(who, asked.build_answer(choice))


async def read_cards(hall, who):
    await hall.hears()
    return read_part(await hall.page(who), "turns")


@pytest.mark.parametrize(("sizes", "days"), [((30, 30), 5.7), ((30, 30, 30), 7.1)], ids=["all", "one is silent"])
async def test_nine_of_thirty_press_once(tmp_path, sizes, days):
    asked = AskedCommunes(*sizes)
    valley = asked.valley
    asked.run_until(35)
    async with open_hall(tmp_path, asked.home, valley) as hall:
        for commune in valley.below[:2]:
            hall.world = commune.world
            await press(hall, asked, commune.people[:9])
            assert len(commune.world.council.ballot_box.ballots) == 1
    asked.run_until(134)
    for place in range(2):
        valley.bring(place)
        valley.tells(place, asked.question)
    assert not valley.world.council.head.is_version_in_force(asked.text)
    asked.run_until(24 * days)
    assert valley.world.council.head.is_version_in_force(asked.text)


@pytest.mark.parametrize(
    ("twins", "presses", "answer"),
    [
        (0, [(0, 1, "yes"), (1, 5, "abstain")], None),
        (0, [(0, 3, "yes"), (0, 1, "no")], "yes"),
        (0, [(0, 3, "yes"), (0, 3, "abstain")], None),
        (0, [(0, 3, "yes"), (3, 10, "abstain")], "abstain"),
        (2, [(0, 3, "yes")], "yes"),
        (2, [(0, 3, "yes"), (3, 6, "no")], None),
    ],
)
async def test_abstentions_changed_minds_and_simultaneous_openings(tmp_path, twins, presses, answer):
    asked = AskedCommunes(12)
    for _ in range(twins):
        asked.open()
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        for first, end, choice in presses:
            await press(hall, asked, asked.home.people[first:end], choice)
    asked.run_until(168)
    decided = own_instruction(asked.home.world.council, asked.valley.id, asked.question)
    assert (decided and decided.split[0][1]) == answer


@pytest.mark.parametrize("obstacle", ["quorum", "supporters", "late", "answered", "abstain"])
async def test_a_press_only_agrees_if_no_ballot_fits(tmp_path, obstacle):
    terms = {"quorum": ["at_least", 1, 2 if obstacle == "quorum" else 5], "supporters": 1 + (obstacle == "supporters")}
    asked = AskedCommunes(6, ballots=terms)
    asked.run_until(38 if obstacle == "late" else 1)
    if obstacle == "answered":
        asked.home.decide(asked.build_answer("no"))
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        assert await plan(hall, asked, "abstain" if obstacle == "abstain" else "yes") == NOTHING
        assert ("also starts a vote" in await read_cards(hall, asked.home.people[0])) == (obstacle == "abstain")


@pytest.mark.parametrize(("above", "opens"), [(LEAD_RULES, False), ("folkmoot/8", True)])
async def test_a_press_opens_a_ballot_only_where_no_lead_counts(tmp_path, above, opens):
    asked = AskedCommunes(7, above=above)
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        assert (await plan(hall, asked) != NOTHING) == opens
        assert ("also starts a vote" in await read_cards(hall, asked.home.people[0])) == opens


async def test_one_press_settles_votes_that_crossed(tmp_path):
    asked = AskedCommunes(6)
    ballot, world, who = asked.open(), asked.home.world, asked.home.people[0]
    asked.run_until(1)
    for choice in ("no", "yes"):
        world.clock += 1000
        world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice}, deps=(ballot,))
    world.move(who, asked.build_answer("yes"))
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        assert "Your devices voted differently." in await read_cards(hall, who)
        await press(hall, asked, [who])
        assert "Your devices voted differently." not in await read_cards(hall, who)
        assert await plan(hall, asked) == NOTHING
        enrol_device(world, who, 1)  # Its vote may not have arrived, so she has to be able to repeat hers.
        assert (await plan(hall, asked))["ballots"] == [format_operation_id(ballot)]


async def test_one_member_cannot_block_the_ballot_or_hide_another(tmp_path):
    asked = AskedCommunes(6)
    withdrawn = asked.open()
    asked.run_until(1)
    asked.home.world.say(asked.home.people[-1], "ballot.withdraw", {"ballot": withdrawn}, (withdrawn,))
    asked.open("Hidden?", hidden=True)
    asked.open("Refuse?", effect=asked.build_answer("no"))
    late = format_operation_id(asked.open(deadline=asked.deadline + 40 * HOUR))
    worded = [format_operation_id(asked.open(*texts)) for texts in (["Sell the house?"], [ANSWER_TITLE, "A file"])]
    asked.run_until(2)
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        votes = await plan(hall, asked)
        assert (votes["opening"], set(votes["ballots"])) == (None, {late, *worded})
        assert (await plan(hall, asked, skipped=worded))["opening"]
        cards = await read_cards(hall, asked.home.people[0])
        assert all(title in cards for title in ("Hidden?", "Refuse?", "Sell the house?", ANSWER_TITLE))


async def test_question_names_a_vote_that_its_sleeping_teller_has_not_counted(tmp_path):
    asked = AskedCommunes(6)
    asked.open()
    asked.run_until(1)
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        for offset, is_waiting in ((-HOUR, False), (HOUR, True)):
            hall.world.clock = asked.deadline + offset
            page = await hall.page(asked.home.people[0], f"/question/{asked.id}")
            assert ("Our vote on this is past its deadline" in page) == is_waiting


async def test_one_card_asks_until_the_answer_is_also_a_vote(tmp_path):
    asked = AskedCommunes(12)
    people = asked.home.people
    asked.home.world.move(people[0], asked.build_answer("no"))
    asked.home.world.move(people[1], asked.build_answer("abstain"))
    async with open_hall(tmp_path, asked.home, asked.valley) as hall:
        await press(hall, asked, people[2:4])
        assert "If 7 of us give the same answer in time, or our own vote ends in a yes" in await read_cards(
            hall, people[4]
        )
        asked.run_until(1)
        cards = await read_cards(hall, people[0])
        assert "Please give it again. Yes No Abstain Votes so far: 2. It takes 3 to count." in cards
        assert cards.count("Valley asks us") == 1
        await press(hall, asked, people[:1], "no")
        for who in people[:3]:
            assert "Valley asks us" not in await read_cards(hall, who)
        assert await plan(hall, asked, "no") == NOTHING
        assert "3, enough to count" in await hall.page(people[0], f"/question/{asked.id}")

        asked.home.decide(asked.build_answer("no"))
        reversal = format_operation_id(asked.open())
        asked.run_until(2)
        await hall.hears()
        assert f'id="i{reversal[-16:]}' in await hall.page(people[0])
