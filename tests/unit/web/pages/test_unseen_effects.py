"""Merges, motions, assemblies, meetings and paper show everything that a yes would decide."""

import re

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id as name
from tests.support.assemblies import small_assemblies
from tests.support.councils.small_councils import small_charter
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federations import VALLEY
from tests.support.pages.discussions import ADA, BEN, CLEO, DAY, RULES, Phone, Street
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, decide, run_tellers

pytestmark = pytest.mark.trio
CHEAP, DOGS = RULES.replace("30", "10"), RULES.replace("outside", "inside")
NEW_RULES = "Elm</ins>", "sell up", "<ins>17</ins>", "<ins>3</ins>"


@pytest.fixture
def street():
    return Street(ADA, small_charter(durations={"discussion": 0, "notice": 0}))


@pytest.fixture
async def phone(tmp_path, street):
    async with open_pages(tmp_path, street) as pages:
        yield Phone(pages, BEN)


@pytest.fixture
def valley():
    valley = DelegateFederation("Barn", "Dock")
    valley.hand_up(0, "roads")
    return valley


@pytest.fixture
async def founder(tmp_path, valley):
    async with valley.pages(tmp_path) as pages:
        yield Phone(pages, VALLEY[1])


def amend(world, who, first, text):
    return world.say(who, "proposal.amend", {"proposal": first, "replaces": first, "text": 0}, (first,), texts=(text,))


def adoption(proposal, version, replaces=None, **more):
    return {"kind": "adopt", "proposal": proposal, "version": version, "replaces": replaces, **more}


def start_vote(street, effect):
    """Let Cleo open a vote with a harmless title, a text and a file, and return its page."""
    body = {"epoch": street.council.head.digest, "question": {"rule": "consent/1"}, "title": 0, "text": 1}
    body |= {"deadline": street.clock + 20 * DAY, "effect": effect}
    vote = street.say(CLEO, "ballot.open", body, texts=("A pond?", "It costs 9000.", "The offer"))
    run_tellers(street, [TellerTasks(street.council, street.teller.seed, PunctualWitness())], 1)
    return f"/b/{name(vote)}"


async def open_paper(phone):
    """Return the forms and the printed papers of the phone's owner."""
    member = next(id for id, one in phone.house.world.council.head.members.items() if one.person == phone.who.key)
    return (await phone.open(f"/paper/{name(member)}")).split('<section class="board poster', 1)


async def open_meeting(phone, point):
    """Return what precedes the yes in a meeting that discusses `point`."""
    world = phone.house.world
    meeting = world.say(phone.who, "meet.call", {"at": world.clock, "title": 0}, texts=("Here",))
    world.say(phone.who, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    await phone.open(path := f"/meet/{name(meeting)}")
    for gesture in ({"does": "lead"}, {"does": "come", "what": "room"}, {"does": "point", "what": name(point)}):
        assert (await press_gesture(phone.house, phone.who, f"{path}/live", gesture))[0] == 200
    page = await phone.open(path)
    return page[: page.index("Yes, I agree")]


async def test_a_vote_on_the_charter_lists_the_rules_that_change(street, phone):
    page = await phone.open(start_vote(street, change_charter(street)))
    for part in (page[: page.index('name="choice"')], (await open_paper(phone))[1]):
        assert all(words in part for words in NEW_RULES)


def change_charter(street):
    old = street.council.charter
    new = {**old.data(), "name": "Elm Lane", "purpose": "to sell up", "size": {**old.data()["size"], "max": 17}}
    new["limits"] = {**new["limits"], "devices": 3}
    return {"kind": "charter", "charter": new, "replaces": old.digest()}


@pytest.mark.parametrize("place", ["meeting", "paper"])
async def test_meetings_and_paper_list_every_rule_that_a_motion_changes(street, phone, place):
    motion = street.move(CLEO, change_charter(street))
    for part in await open_paper(phone) if place == "paper" else [await open_meeting(phone, motion)]:
        assert all(words in part for words in NEW_RULES)


async def test_a_voting_paper_has_more_than_the_title_that_the_opener_chose(street, phone):
    start_vote(street, {"kind": "remove", "membership": street.member(ADA)})
    _, paper = await open_paper(phone)
    assert [words in paper for words in ("Remove Ada from", "It costs 9000.", "A file belongs")] == [True] * 3


@pytest.mark.slow
@pytest.mark.parametrize("place", ["meeting", "paper", "voting paper"])
async def test_meetings_and_paper_show_the_subject_and_sign_no_other(valley, founder, place):
    text = valley.world.proposal(VALLEY[0], "Gravel", "Ten tonnes.")
    effect = adoption(text, text, matter="roads")
    if place == "voting paper":
        valley.open_vote(needs=(text,), effect=effect)
        parts = (await open_paper(founder))[1:]
    else:
        valley.world.move(VALLEY[0], effect, (text,))
        parts = await open_paper(founder) if place == "paper" else [await open_meeting(founder, text)]
        assert 'data-matter="roads"' in parts[0]
    assert all("Subject: “roads”" in part for part in parts)


def overtake(valley, matter="roads"):
    """Decide `CHEAP` while the second founder agrees to `DOGS`, and return the three versions.
    It is not yet endorsed.
    """
    world = valley.world
    first = world.proposal(VALLEY[0], "Rules", RULES)
    valley.decide(adoption(first, first, matter="roads"), first)
    valley.endorse(first)
    cheap, dogs = amend(world, VALLEY[0], first, CHEAP), amend(world, VALLEY[1], first, DOGS)
    world.move(VALLEY[1], adoption(first, dogs, first, matter=matter), (dogs,))
    valley.decide(adoption(first, cheap, first, matter="roads"), cheap)
    return first, cheap, dogs


async def test_an_amendment_shows_what_it_undoes_of_a_text_that_waits_for_endorsement(valley, founder):
    first, cheap, dogs = overtake(valley)
    assert "<ins>30</ins>" not in (merge := await founder.open(f"/p/{name(first)}?text={name(dogs)}"))
    assert "The words are the same" not in merge
    cats = amend(valley.world, VALLEY[0], first, RULES.replace("Dogs", "Cats"))
    valley.world.move(VALLEY[0], adoption(first, cats, cheap, matter="roads"), (cats,))
    page = await founder.open(f"/p/{name(first)}?text={name(cats)}")
    assert "<ins>30</ins>" in page[: page.index('data-act="agree"')]
    valley.open_vote(needs=(cats,), effect=adoption(first, cats, cheap, matter="roads"))
    assert "<ins>30</ins>" in (await open_paper(founder))[1]


@pytest.mark.slow
@pytest.mark.parametrize("dropped_by", ["merge", "amendment"])
async def test_no_one_can_give_a_merge_another_subject(valley, founder, dropped_by):
    first, cheap, dogs = overtake(valley, "roads" if dropped_by == "merge" else "")
    valley.endorse(cheap)
    if dropped_by == "merge":
        merge = amend(valley.world, VALLEY[0], first, CHEAP.replace("outside", "inside"))
        valley.world.move(VALLEY[0], adoption(first, merge, cheap), (merge,))
    page = await founder.open(f"/p/{name(first)}?text={name(dogs)}")
    assert re.findall(r'data-matter="(\w*)">\s*<button[^>]*>I still agree', page) == ["roads"]
    assert "Subject: “roads”" in page


async def test_an_assembly_is_shown_that_its_vote_drops_the_subject(tmp_path):
    us, people = small_assemblies.AssemblyCouncil("coop-at"), [ADA, BEN, small_assemblies.CYD, small_assemblies.DOV]
    first = us.world.proposal(BEN, "Rules", RULES)
    decide(us.world, people, adoption(first, first, matter="Pets"), (first,))
    us.world.epoch()
    us.reach(call := us.call(("Dogs", "ordinary", amend(us.world, BEN, first, DOGS), None, False)))
    us.open(call, 0)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(BEN, f"/assembly/{name(call)}")
        assert "<del>Pets</del>" in page[: page.index("<fieldset")]
