"""Tests of the page that follows a federation's question, and of its card on the home page."""

import re

import pytest

from folkmoot.cli.actions.federation.delegate_assents import show_delegate_assents
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.delegate_assents import list_delegate_assents
from folkmoot.views.queries.federation.federation_questions import list_federation_questions
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import all_envelopes, submit
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation, read_part
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.reviewed_federations import ReviewedFederation
from tests.unit.web.pages.test_asked import DAY, Region, address, open_hall

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def hear(hall, *tiers):
    await submit(hall.node, [one for tier in tiers for one in all_envelopes(tier.world)])


def move_text(valley, words="A toll"):
    """Propose a text, with the assents of one founder and of the first commune's delegate."""
    proposal = valley.world.proposal(valley.people[0], words)
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
    motion = valley.world.move(valley.people[0], effect, (proposal,))
    valley.world.assent(valley.below[0].people[0], motion, device=DELEGATE_DEVICE)
    return proposal, motion


def put_to_communes(valley, proposal, motion):
    for who in valley.people[1:]:
        valley.world.assent(who, motion)
    valley.world.epoch()
    return valley.ask(proposal, deadline=valley.world.clock + 3 * DAY)


def wish(valley, commune, ballot, choice):
    effect = {"kind": "instruct", "parent": valley.id, "ballot": ballot, "split": [[1, 1, choice]]}
    return commune.world.move(commune.people[1], effect)


@pytest.mark.parametrize(
    ("answer", "stage", "words"), [("yes", "in force", "in force since"), ("no", "refused", "did not come")]
)
async def test_one_page_follows_a_text_and_names_the_delegate_who_agreed(tmp_path, capsys, answer, stage, words):
    valley = DelegateFederation("Birch", "Quay")
    birch, (proposal, motion) = valley.below[0], move_text(valley)
    member = birch.people[1]
    async with open_hall(tmp_path, birch, valley) as hall:
        service, page = hall.node.service, await hall.page(member, address(motion))
        name = PeopleNames(service, service.councils[birch.id]).key_holder(birch.people[0].key)[-4:]
        assert re.search(f"2 delegates agree.*{name} agreed to ask us", read_part(page))
        assert 'class="lamp' not in page
        for who, is_asked in ((valley.people[0], False), (valley.people[1], True)):
            assert ('data-act="agree"' in await hall.page(who, valley.path(address(motion)))) == is_asked

        ballot = put_to_communes(valley, proposal, motion)
        valley.answer(1, ballot, answer, why="Our <b>orchard</b>.")
        valley.recall(0)
        await hear(hall, birch, valley)
        (text,) = {read_part(await hall.page(member, address(id))) for id in (proposal, motion, ballot)}
        assert re.search(
            f"Quay {answer}.*{name} agreed to ask us.*If at least 2 of us give the same.*Yes No Abstain", text
        )
        assert text.count("Our <b>orchard</b>.") == 1
        for old in ("asked", "below", "delegates"):
            assert (await hall.asks(member, f"/{old}/{format_operation_id(ballot)}"))[0] == 302
        show_delegate_assents(list_delegate_assents(service, service.councils[birch.id]))
        assert re.search(rf"A toll\s+.*{name} agreed. With the communes", capsys.readouterr().out)

        wished = wish(valley, birch, ballot, "yes")
        await hear(hall, birch)
        page = await hall.page(member, address(ballot))
        assert ("You said yes" in page, 'class="lamp' in page) == (True, False)
        assert "You said yes No answer is leading yet" in read_part(page)
        assert "Yes 1" in read_part(page, "wishes")
        assert ("No commune says yes so far." in page) is (answer != "yes")
        assert "No answer is leading yet" in read_part(await hall.page(birch.people[0], address(ballot)))

        birch.world.assent(birch.people[0], wished)
        birch.world.epoch()
        valley.deliver(0, ballot)
        await hear(hall, birch, valley)
        assert "You said yes We answered: Yes." in read_part(await hall.page(member, address(ballot)))

        valley.hear(ballot, {})
        await hear(hall, birch, valley)
        page = await hall.page(member, address(proposal))
        assert re.search(f"{words}.*of 2 communes said yes.*{name} agreed.*We answered: Yes", read_part(page))
        assert 'data-act="tell"' not in page
        questions = list_federation_questions(service, service.councils[valley.id], None)
        assert [one.stage for one in questions if one.proposal] == [stage]
        assert ("Ask the communes" in await hall.page(valley.people[0], valley.path(address(ballot)))) == (
            answer == "no"
        )


@pytest.mark.parametrize("is_long", [False, True])
async def test_card_has_buttons_only_if_it_shows_the_whole_text(tmp_path, is_long):
    valley = DelegateFederation("Birch")
    proposal = valley.world.proposal(valley.people[0], "A toll", "Carts pay a penny. " * (60 if is_long else 1))
    valley.decide({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    valley.ask(proposal, deadline=valley.world.clock + DAY)
    async with open_hall(tmp_path, valley.below[0], valley) as hall:
        card = read_part(await hall.page(valley.below[0].people[1]), "turns")
    assert re.search(
        "A toll The valley asks us.*If at least 2 of us give the same.*Needs a yes from enough communes", card
    )
    assert ["Carts pay" in card, "Abstain" in card, "Read and answer" not in card] == [not is_long] * 3


async def test_shared_host_shows_no_more_of_other_communes_than_a_separate_computer(tmp_path):
    valley = DelegateFederation("Birch", "Quay")
    (birch, quay), farm = valley.below, found_named_commune("Farm", 2)
    hills = found_federation(farm, name="Hills")
    valley.seat(hills)
    proposal, motion = move_text(valley)
    ballot, vote = put_to_communes(valley, proposal, motion), valley.open_vote(deadline=valley.world.clock + DAY)
    draft, motion = move_text(valley, "A weir")
    valley.world.assent(quay.people[0], motion, device=DELEGATE_DEVICE)
    valley.vote(1, vote, "yes")
    valley.instruct(1, vote, split=[[1, 1, "no"]], why="Not sent yet.")
    wish(valley, quay, ballot, "no")
    hills.answer(0, hills.ask(proposal, effect={"kind": "instruct", "parent": valley.id, "ballot": ballot}), "no")
    paths = [address(id) for id in (ballot, vote, draft)]
    readers = [(birch.people[1], one) for one in paths] + [(valley.people[1], valley.path(one)) for one in paths]
    async with open_hall(tmp_path, birch, valley) as hall:

        async def read():
            card = read_part(await hall.page(birch.people[1]), "turns")
            return [card, *[read_part(await hall.page(*one)) for one in readers]]

        separate = await read()
        await hear(hall, quay, farm, hills)
        assert {quay.id, hills.id} <= hall.node.service.councils.keys()
        assert await read() == separate
    assert all("Quay" in one for one in separate[1:])


async def test_closed_debate_hides_a_text_until_the_communes_are_asked(tmp_path):
    valley = DelegateFederation("Birch", visibility="members")
    birch, (proposal, motion) = valley.below[0], move_text(valley)
    async with open_hall(tmp_path, birch, valley) as hall:
        assert (await hall.asks(birch.people[1], address(motion)))[0] == 403
        assert list_delegate_assents(hall.node.service, hall.node.service.councils[birch.id]) == []
        put_to_communes(valley, proposal, motion)
        await hear(hall, valley)
        assert "agreed to ask us" in await hall.page(birch.people[1], address(motion))


async def test_each_version_keeps_its_own_history(tmp_path):
    region = Region()
    top, who = region.top, region.mill.people[0]
    first, second = top.world.council.ballot_box.ballots
    async with open_hall(tmp_path, region.mill, region.valley, top) as hall:
        assert "The region asks us" in await hall.page(who, address(second))
        region.valley.hear(region.relay)
        top.bring(0)
        top.tells(0, second)
        top.hear(second, {})
        await hear(hall, region.mill, region.valley, top)
        assert "Replaced by another text" in await hall.page(who, address(first))
        assert re.search("In force.*<ins>Another", await hall.page(who, address(second)), re.DOTALL)


async def test_old_address_leads_to_the_repeated_question_with_our_earlier_answer(tmp_path):
    alder = found_named_commune("Alder", 2)
    valley = found_federation(alder)
    valley.endorse(valley.adopt()[1])
    _, version = valley.adopt()
    first = valley.ask(version, deadline=valley.world.clock + DAY)
    valley.seat(found_named_commune("Elm", 2))
    assert valley.hear(first)["kind"] == "lapse"
    second = valley.ask(version, deadline=valley.world.clock + DAY)
    async with open_hall(tmp_path, alder, valley) as hall:
        for path in ("", address(first)):
            page = await hall.page(alder.people[1], path)
            assert re.search(f'Last time, we said yes.*data-ballot="{format_operation_id(second)}"', page, re.DOTALL)


async def test_members_can_instruct_in_each_vote_on_one_text(tmp_path):
    valley = DelegateFederation("Birch")
    birch, (proposal, _) = valley.below[0], move_text(valley)
    terms = {
        "effect": {"kind": "adopt", "proposal": proposal, "version": proposal},
        "pins": [proposal],
        "proposal": proposal,
        "needs": (proposal,),
    }
    votes = [valley.open_vote(deadline=valley.world.clock + days * DAY, **terms) for days in (1, 2)]
    async with open_hall(tmp_path, birch, valley) as hall:
        for vote in votes:
            assert f'data-ballot="{format_operation_id(vote)}"' in await hall.page(birch.people[1], address(vote))


async def test_members_see_their_delegates_motions_even_if_these_make_no_sense(tmp_path):
    valley = DelegateFederation("Birch", "Quay")
    birch, change = valley.below[0], valley.build_charter_change(name="Dale")
    effects = [
        change,
        {**change, "charter": {"name": 7, "thresholds": []}},
        {"kind": "suspend", "seat": valley.seats[1], "suspended": True},
        {"kind": "remove", "membership": bytes(32)},
        {"kind": "adopt", "proposal": bytes(32), "version": bytes(32)},
        {"kind": "office", "office": "clerk", "holders": [valley.seats[0]]},
    ]
    motions = [valley.world.move(birch.people[0], effect, device=DELEGATE_DEVICE) for effect in effects]
    async with open_hall(tmp_path, birch, valley) as hall:
        for motion in valley.world.council.motions.keys() & motions:
            assert "As our delegate" in await hall.page(birch.people[1], address(motion))
        assents = list_delegate_assents(hall.node.service, hall.node.service.councils[birch.id])
        assert "Stop Quay from voting in The valley for now" in [one.title for one in assents]


async def test_only_the_delegate_can_take_up_a_text_of_her_commune(tmp_path):
    valley = DelegateFederation("Birch")
    birch = valley.below[0]
    text = birch.world.proposal(birch.people[1])
    birch.world.say(birch.people[1], "talk.about", {"council": valley.id, "on": text}, (text,))
    async with open_hall(tmp_path, birch, valley) as hall:
        pages = [read_part(await hall.page(who, address(text))) for who in birch.people]
    assert all("Buy a stove. Not yet taken up" in page for page in pages)
    assert ["Take it up" in page for page in pages] == [True, False]


async def test_text_under_review_shows_what_delays_it(tmp_path):
    federation = ReviewedFederation()
    top = federation.top
    _, version = top.adopt()
    coalition, reviewer = federation.coalition, federation.coalition.people[0]
    async with open_hall(tmp_path / "reviewer", coalition, top) as hall:
        assert "We review this for The valley." in await hall.page(reviewer)
        assert "What we review" in await hall.page(reviewer, "/us")
        assert "Ask a question" in await hall.page(reviewer, "/reviews")
        assert re.search(
            "Ask a question.*Ask for a second reading", read_part(await hall.page(reviewer, address(version)), "review")
        )
        federation.says("ask", version, "Who pays?")
        await hear(hall, coalition, top)
        assert "We review this for" not in await hall.page(reviewer)
        _, other = top.adopt()
        federation.says("ask", other, "Who opens the sluice?")
        federation.answer(other, "Who opens the sluice?")
        await hear(hall, coalition, top)
        assert "“We looked into it.” Until this is in force, we can still send it back." in await hall.page(reviewer)
        federation.endorse(other)
        await hear(hall, coalition, top)
        assert "send it back" not in await hall.page(reviewer)
        # These tellers date their epochs at 0, which is too old for the page's news.
        items = list_inbox_items(hall.node.service, hall.node.service.councils[coalition.id], None, seen=-1)
        assert ("news", "We looked into it.") in [(item.section, item.words) for item in items]
    top.endorse(version)
    async with open_hall(tmp_path, top) as hall:
        page = await hall.page(top.people[0], address(version))
    assert "Agreed, but not yet in force" in page
    assert "Ask a question" not in page
    assert "Who pays? It cannot come into force" in read_part(page, "review")


async def test_title_of_a_similar_text_is_quoted(tmp_path):
    valley = DelegateFederation("Birch")
    valley.hear(put_to_communes(valley, *move_text(valley, "A <i>toll")))
    ballot = put_to_communes(valley, *move_text(valley, "A <i>toll"))
    async with open_hall(tmp_path, valley.below[0], valley) as hall:
        assert "This resembles “A &lt;i&gt;toll”," in await hall.page(valley.below[0].people[1], address(ballot))
