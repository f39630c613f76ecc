"""Pages and commands agree on who can answer a question of the region, and until when."""

import os
import re

import pytest

from folkmoot.views.messages.federation.answer_title import ANSWER_TITLE
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import list_forms, open_planned_ballot, sign, sign_motion
from tests.life.predictions.claims import mark_ends
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers.district_answers import FERRY, answer_as_delegate, open_vote
from tests.life.tiers.region import DELEGATES_PASS_ON, build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, build_adoption
from tests.support.nodes.homes import PASSPHRASE
from tests.vectors.council_histories import charter_change

pytestmark = [pytest.mark.trio, pytest.mark.slow]

TEXT = "Boat licences"


async def read(region, who, path="", tier=None, node=None):
    with mark_ends():
        return " ".join(" ".join((await region.read(who, path, tier, node)).read()).split())


def get_path(id):
    return f"/question/{format_operation_id(id)}"


def list_ends(words):
    return sorted({int(end) for end in re.findall(r"⟦(\d+)⟧", words)})


async def list_page_ends(region, who, id, tier):
    """List the deadlines on a question's page, including its bar."""
    with mark_ends():
        return list_ends(await region.hall.page(who, f"//c/{tier.id}{get_path(id)}"))


async def answer_in_terminal(region, who, title, tier):
    reading, writing = os.pipe()
    os.write(writing, f"{PASSPHRASE}\n".encode())
    os.close(writing)
    words = ("mandate", "instruct", title, "no", "--passphrase-fd", str(reading), "-c", tier.id)
    return " ".join(one.words for one in await read_commands(region.hall, who, title, [words]))


def list_hall(region, who):
    home = region.get_home(who)
    sign(home, who, "node.enrol", build_listing(home.council.head.persons()[who.key], region.top.name))


async def ask_about_text(region):
    top = region.top
    text = sign(top, top.list_acting()[0], "proposal.open", {"title": 0, "text": 1}, texts=(TEXT, "20 euros."))
    sign_motion(top, top.list_acting(), build_adoption(text), text)
    await region.wait()
    (relay,) = top.below[0].council.ballot_box.running
    return relay


async def test_each_reader_gets_one_deadline_for_a_vote(tmp_path):
    async with open_region(tmp_path, rules=DELEGATES_PASS_ON) as region:
        barn = region.communes[1]
        delegate, member, _ = barn.people
        list_hall(region, member)
        vote = open_vote(region.top, 9)
        await answer_as_delegate(region, region.communes[2].people[0], vote, "yes")
        await region.wait(HOUR)
        (own_end,) = await list_page_ends(region, member, vote, barn)
        (delegates_end,) = await list_page_ends(region, delegate, vote, barn.above)
        assert own_end < delegates_end == region.top.council.ballot_box.ballots[vote].body.deadline - 36 * HOUR
        assert list_ends(await read(region, member)) == [own_end]
        assert list_ends(await answer_in_terminal(region, member, FERRY, barn)) == [own_end]


async def test_a_text_has_the_communes_deadline_and_its_tallies_follow_the_answers(tmp_path):
    async with open_region(tmp_path, rules=DELEGATES_PASS_ON) as region:
        mill, barn, _, _ = region.communes
        north = barn.above
        member = barn.people[1]
        list_hall(region, member)
        ballots = {**barn.council.charter.data()["ballots"], "quorum": ["at_least", 1, 4]}
        await region.enact(barn, charter_change(barn.world, ballots=ballots))
        relay = await ask_about_text(region)
        end = region.now + 4 * DAY
        body = {"title": 0, "question": PLAIN, "deadline": end, "effect": build_instruction(north, relay, "yes")}
        open_planned_ballot(barn, member, body, {"needs": [], "texts": [ANSWER_TITLE]})
        await region.wait()
        assert await list_page_ends(region, member, relay, barn) == [end]
        for path in ("", f"/federation/{north.id}", f"/federation/{region.top.id}"):
            ends = list_ends(await read(region, member, path))
            assert {*ends} - {barn.term.until, north.term.until} == {end}, path
        (listed,) = await read_commands(region.hall, member, TEXT, [("endorse", "list", "-c", barn.id)])
        assert listed.ends == [end]

        reader = mill.people[1]
        for node in (region.hall, region.laptop):
            assert "It takes" not in await read(region, reader, get_path(relay), node=node)
        sign_motion(mill, [reader], build_instruction(north, relay, "yes"))
        page = await read(region, reader, get_path(relay))
        assert "No commune says yes so far" in page
        assert "member federation" not in page
        assert "If enough of the others say yes, it can come into force" in page

        for commune in north.below:
            sign_motion(commune, commune.people, build_instruction(north, relay, "yes"))
        await region.wait()
        for span, words in ((2 * DAY, "waiting for the others"), (9 * DAY, "waiting for the count")):
            await region.wait(span)
            page = await read(region, reader, get_path(relay))
            assert f"Communes {words}" in page
            assert "1 member federation says yes" in page


async def test_those_without_a_vote_are_not_asked(tmp_path):
    async with open_region(tmp_path, reviewed="North", rules=DELEGATES_PASS_ON) as region:
        barn = region.communes[1]
        reviewer = barn.above.reviewer
        _, voter, shareless = barn.people
        majority = {"base": "decided", "threshold": ["more_than", 1, 2], "of": "shares"}
        assembly = {"notice": 0, "vote": 60, "quorum": ["at_least", 1, 2], "of": "shares", "proxies": 0}
        assembly["majorities"] = [["simple", majority]]
        rules = sorted([*barn.council.charter.rules, ASSEMBLY_RULES, SHARES_RULES])
        await region.enact(barn, charter_change(barn.world, rules=rules, assembly=assembly, shares=1))
        await region.enact(barn, {"kind": "shares", "shares": [[barn.council.head.persons()[shareless.key], 0]]})
        list_hall(region, shareless)
        relay = await ask_about_text(region)
        vote = open_vote(region.top, 9)
        for who in (voter, shareless, reviewer.people[1]):
            assert (FERRY in await read(region, who)) is (who is voter)
            assert ("Your turn" in await read(region, who, f"/federation/{barn.above.id}")) is (who is voter)
            for id in (vote, relay):
                forms = list_forms(await region.read(who, get_path(id)), "answerThroughTier", "tell")
                assert bool(forms) is (who is voter)
            path = f"//c/{region.get_home(who).id}/asked/{format_operation_id(vote)}/tier"
            assert ("no vote" not in str(await region.hall.press(who, path, {"choice": "no"}))) is (who is voter)
        assert "You have no shares" in await read(region, shareless, get_path(vote))
        assert "we have no vote on this in North" in await read(region, reviewer.people[1], get_path(vote))
        assert FERRY not in await read(region, reviewer.people[0])
        (shown,) = await read_commands(region.hall, shareless, TEXT, [("show", TEXT, "-c", barn.id)])
        assert "To answer" not in shown.words


async def test_no_sentence_relies_on_a_missing_delegate(tmp_path):
    async with open_region(tmp_path, days=(2, 90, 90, 90)) as region:
        mill, barn, _, _ = region.communes
        await region.wait(4 * DAY)
        path = get_path(open_vote(region.top, 7))
        assert "No one represents us in North" in await read(region, mill.people[1], path)
        assert "North only has a vote in Riverland if" in await read(region, barn.people[0], path, barn.above)
        await region.wait(3 * DAY)
        page = await read(region, barn.people[1], path)
        assert "too little time left for North" in page
        assert "delegate decides" not in page
