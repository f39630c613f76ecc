"""Every screen tells the same about how a text stands, why its last attempt ended, and what replaced it."""

import re

import pytest

from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.queries.period_report import build_period_report
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation, read_part
from tests.unit.web.pages.test_asked import DAY, address, open_hall
from tests.unit.web.pages.test_question import hear, wish
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


def adoption(proposal, version=None, **more):
    return {"kind": "adopt", "proposal": proposal, "version": version or proposal, **more}


def amend(valley, proposal, replaces, text):
    body = {"proposal": proposal, "replaces": replaces, "text": 0}
    return valley.world.say(valley.people[0], "proposal.amend", body, (replaces,), texts=(text,))


def move_as_delegate(valley, effect):
    return valley.world.move(valley.below[0].people[0], effect, (effect["version"],), device=DELEGATE_DEVICE)


async def test_a_text_says_why_its_last_attempt_ended(tmp_path):
    valley = DelegateFederation("Birch", "Quay", "Elm", "Oak")
    world, birch = valley.world, valley.below[0]
    texts = {}
    for kind, choices in (("no quorum", "y"), ("tie", "yynn"), ("rejected", "ynnn")):
        text = texts[kind] = world.proposal(valley.people[0], kind)
        terms = {"effect": adoption(text), "pins": [text], "proposal": text, "needs": (text,)}
        ballot = valley.open_vote(deadline=world.clock + 600_000, **terms)
        for place, choice in enumerate(choices):
            valley.vote(place, ballot, {"y": "yes", "n": "no"}[choice])
        world.clock += 599_000
        run_tellers(world, valley.tellers, 1200)
    for kind in ("withdrawn", "recalled"):
        texts[kind] = world.proposal(valley.people[0], kind)
        move_as_delegate(valley, adoption(texts[kind]))
    world.say(valley.people[0], "proposal.withdraw", {"proposal": texts["withdrawn"]}, (texts["withdrawn"],))
    motion = world.move(birch.people[0], valley.build_charter_change(name="Dale"), device=DELEGATE_DEVICE)
    valley.recall(0)
    valley.bring(0)
    expected = {
        "no quorum": ("delegates", "Nothing was decided|Too few took part in the vote"),
        "tie": ("refused", "Not approved|was a tie"),
        "rejected": ("refused", "Not approved|too few of us were in favour"),
        "withdrawn": ("lapsed", "This was withdrawn|withdrew this"),
        "recalled": ("delegates", "is no longer a delegate"),
    }
    async with open_hall(tmp_path, birch, valley) as hall:
        assert "is no longer a delegate" in await hall.page(valley.people[0], valley.path("/m/", motion))
        service = hall.node.service
        outcomes = QuestionOutcomes(service, service.councils[valley.id])
        for kind, (stage, words) in expected.items():
            outcome = outcomes.find(texts[kind])
            assert (outcome.stage, outcome.setback.kind) == (stage, kind)
            for who, path in (
                (birch.people[1], address(texts[kind])),
                (valley.people[0], valley.path("/p/", texts[kind])),
            ):
                page = read_part(await hall.page(who, path))
                assert re.search(words, page), page


async def test_an_amended_text_has_one_row_and_leads_to_its_successor(tmp_path):
    valley = DelegateFederation("Birch", "Quay")
    world, birch = valley.world, valley.below[0]
    member, federation = birch.people[1], f"/federation/{format_operation_id(valley.id)}"
    first = world.proposal(valley.people[0], "Statutes", "We share beans.")
    motion = move_as_delegate(valley, adoption(first))
    draft = birch.world.proposal(member, "Statutes", "We share peas.")
    birch.world.say(member, "talk.draft", {"on": draft, "draft": True}, (draft,))
    birch.world.say(member, "talk.about", {"council": first, "on": draft}, (draft,))
    suggestion = {"on": first, "text": 0}
    world.say(
        birch.people[0], "proposal.suggest", suggestion, (first,), texts=("We share peas.",), device=DELEGATE_DEVICE
    )
    second = amend(valley, first, first, "We share peas.")
    world.say(birch.people[0], "motion.withdraw", {"assent": motion}, (motion,), device=DELEGATE_DEVICE)
    valley.decide(adoption(first, second), second)
    valley.ask(second, deadline=world.clock + DAY)
    third = amend(valley, first, second, "We share peas.\n\nAnd lentils.")
    valley.decide(adoption(first, third, replaces=second), third)
    async with open_hall(tmp_path, birch, valley) as hall:
        assert "Your suggestion was used in The valley." in await hall.page(member)
        page = await hall.page(member, address(motion))
        assert ("Replaced by another wording" in page, "Ended without" in page) == (True, False)
        link = re.search(r'(/question/\w+)">Read the new text', page)[1]
        assert "lentils" in read_part(await hall.page(member, link))

        valley.endorse(third)
        await hear(hall, birch, valley)
        assert re.findall("Statutes (In force|Replaced|Ended)", read_part(await hall.page(member, federation))) == [
            "In force"
        ]
        service = hall.node.service
        report = build_period_report(service, service.councils[valley.id])
        printed = [(one.decision.kind, one.wording) for one in report.entries if "We share" in str(one.wording)]
        assert printed == [("in-force", ["We share peas.\n\nAnd lentils."])]

        page = read_part(await hall.page(member, f"/p/{format_operation_id(draft)}"))
        assert re.search("Used in a text of The valley.*In force", page)
        assert "Put it to a vote" not in page
        found = read_part(await hall.page(member, "/search?q=lentils"))
        assert (found.count("Statutes"), "In force Statutes We share peas." in found) == (1, True)


@pytest.mark.parametrize("visibility", ["seats", "members"])
async def test_a_communes_search_finds_what_its_members_may_read_above(tmp_path, visibility):
    valley = DelegateFederation("Birch", "Quay", visibility=visibility)
    world, birch = valley.world, valley.below[0]
    world.proposal(valley.people[0], "A weir", "It would stop the ferry.")
    talked = world.proposal(valley.people[0], "A toll", "Carts pay.")
    world.say(valley.people[0], "comment.write", {"on": talked, "text": 0}, (talked,), texts=("The ferry too.",))
    ballot = valley.open_vote(deadline=world.clock + 600_000)
    wish(valley, birch, ballot, "no")
    for place in (0, 1):
        valley.vote(place, ballot, "yes")
    async with open_hall(tmp_path, birch, valley) as hall:
        found = read_part(await hall.page(birch.people[1], "/search?q=ferry"))
        assert "A ferry ? The delegates vote" in found
        assert ("weir" in found, "toll" in found) == (visibility == "seats", False)

        world.clock += 599_000
        run_tellers(world, valley.tellers, 1200)
        await hear(hall, valley)
        found = read_part(await hall.page(birch.people[1], "/search?q=ferry"))
        result = re.search(r"A ferry\? (The valley: .*?)\.", read_part(await hall.page(birch.people[1], "/decided")))[1]
        assert (f"Decided A ferry ? {result}" in found, "Not decided yet" in found) == (True, False)
