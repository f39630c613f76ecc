"""Tests of the page "Decided": the council's rules, what has to be done, who has which role,
and the latest decisions.
"""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


@pytest.fixture
def world() -> World:
    world = World(named=True)
    world.admit(BEN, ADA)
    return world


def adopt_text(world: World, title: str, rule: bool | None = None) -> bytes:
    """Let Ada propose a text, adopt it, and return the proposal's id.

    rule: whether Ada marks the text as a rule, or None to leave it unmarked.
    """
    proposal = world.proposal(ADA, title)
    if rule is not None:
        world.say(ADA, "talk.rule", {"on": proposal, "rule": rule}, (proposal,))
    motion = world.move(
        ADA, {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}, (proposal,)
    )
    world.assent(BEN, motion)
    world.clock += 1000
    assert world.epoch(world.clock) is not None
    return proposal


async def read_texts(hall: PageClient, path: str = "/decided", who: Person = BEN) -> list[str]:
    """Return the headings, links, paragraphs and buttons that `who` sees in a page's main part, in order."""
    main = (await hall.page(who, path)).partition('<main id="main"')[2].partition("</main>")[0]
    elements = re.findall(r"<(?:h[12]|a|p|button|summary)\b[^>]*>(.*?)</(?:h[12]|a|p|button|summary)>", main, re.DOTALL)
    return [text for element in elements if (text := re.sub(r"<[^>]+>|\s+", " ", element).strip())]


async def test_decisions_are_grouped_into_rules_tasks_and_roles(tmp_path: Path, world: World) -> None:
    for title in ("Quiet from 10 pm", "Guests stay for a week"):
        adopt_text(world, title, rule=True)
    light, stand = adopt_text(world, "Repair the light", rule=False), adopt_text(world, "A bike stand", rule=False)
    adopt_text(world, "We like trees")
    world.say(BEN, "talk.deed", {"on": light, "does": True, "by": "2099-01-20"}, (light,))
    office = {"kind": "office", "office": "treasurer", "members": [world.council.head.persons()[ADA.key]]}
    world.assent(BEN, world.move(ADA, office))
    assert world.epoch(world.clock) is not None
    async with open_pages(tmp_path / "home", world) as hall:
        decided = "Decided today: 2 of us agreed."
        texts = await read_texts(hall)
        assert texts[2:10] == [
            *("Give the role treasurer to Ada", decided),
            *("We like trees", "Buy a stove.", decided, "A bike stand", "Buy a stove.", decided),
        ]
        assert texts[10:16:2] == ["Repair the light", "Guests stay for a week", "Quiet from 10 pm"]
        assert texts[16:] == [
            *("In force", "Guests stay for a week", "Quiet from 10 pm"),
            *("To do", "A bike stand", "No one yet", "I’ll do it"),
            *("Repair the light", "You, by 20 January 2099", "Done"),
            *("Roles", "Ada", "Treasurer"),
            "A report to print",
        ]
        world.say(BEN, "talk.deed", {"on": light, "stands": "done"}, (light,))
        world.say(ADA, "talk.deed", {"on": stand, "does": True}, (stand,))
        await hall.hears()
        assert (await read_texts(hall))[19:22] == ["To do", "A bike stand", "Ada"]


async def test_a_decision_says_whether_it_is_a_rule(tmp_path: Path, world: World) -> None:
    rule, task, other = (
        adopt_text(world, "Quiet", rule=True),
        adopt_text(world, "A light", rule=False),
        adopt_text(world, "Trees"),
    )
    async with open_pages(tmp_path / "home", world) as hall:

        async def section(proposal: bytes, who: Person) -> tuple[str, set[str]]:
            """Return the heading of the part about carrying out a decision, and its buttons."""
            html = await hall.page(who, f"/p/{format_operation_id(proposal)}")
            part = html.partition('id="doing"')[2].partition("</section>")[0]
            (heading,) = re.findall(r"<h2[^>]*>(.*?)</h2>", part)
            return heading, set(re.findall(r"<button[^>]*>(.*?)</button>", part))

        ours, open_, doing = "This is one of our rules", "Is this a rule, or something to do?", "Who is doing it"
        assert await section(rule, BEN) == (ours, {"Save the date"})
        assert await section(rule, ADA) == (ours, {"Save the date"}), "Ben agreed to it as a rule"
        assert await section(task, BEN) == (doing, {"I’ll do it", "Save the dates"})
        assert await section(other, BEN) == (open_, {"I’ll do it", "Save the dates", "This is a rule"})
        world.clock -= 30 * 86_400_000  # Backdating must not hide the news.
        world.say(BEN, "talk.rule", {"on": other, "rule": True}, (other,))
        world.clock += 30 * 86_400_000
        await hall.hears()
        assert (await hall.page(ADA, "")).count("has listed this as a rule") == 1
        assert "has listed this" not in await hall.page(BEN, "")
        assert await section(other, BEN) == (ours, {"Save the date", "This is not a rule"})
        assert "Trees" in (texts := await read_texts(hall))[texts.index("In force") :][1:3]


async def test_an_empty_page_suggests_a_first_rule(tmp_path: Path, world: World) -> None:
    async with open_pages(tmp_path / "home", world) as hall:
        first = ["Quiet at night", "Guests", "Something else"]
        assert await read_texts(hall) == ["Decided", "No rules yet. What should the first one be about?", *first]
        assert ">Guests</textarea>" in await hall.page(BEN, "/new?what=proposal&rule=guests")


async def test_adopted_rota_links_to_the_page_on_which_it_applies(tmp_path: Path, world: World) -> None:
    text, ada = world.proposal(ADA, "Who cooks"), world.council.head.persons()[ADA.key]
    plan = {
        "day": "2027-03-01",
        "days": 1,
        "tasks": [["Cooking", "plain"]],
        "people": [[ada, 100]],
        "shifts": [[0, 0, 0]],
    }
    world.say(ADA, "rota.list", {"on": text, **plan}, (text,))
    world.assent(BEN, world.move(ADA, {"kind": "adopt", "proposal": text, "version": text, "replaces": None}, (text,)))
    assert world.epoch(world.clock) is not None
    assert list(world.council.without_effect) == []
    async with open_pages(tmp_path / "home", world) as hall:
        texts = await read_texts(hall, f"/p/{format_operation_id(text)}")
        assert texts[texts.index("Rota") + 1] == "A rule, or something to do?"
        assert "To do" not in await read_texts(hall)


async def test_latest_decisions_include_votes_and_show_the_adopted_version(tmp_path: Path) -> None:
    world = World(named=True, charter=small_charter(durations={"notice": 0, "discussion": 0}))
    admit_member(world, BEN, [ADA])
    teller, yes_or_no = [TellerTasks(world.council, world.teller.seed, PunctualWitness())], "majority-simple/1"
    adopt_text(world, "Too early")
    dogs = adopt_text(world, "Dogs")
    body = {"proposal": dogs, "replaces": dogs, "text": 0, "title": 0}
    world.say(BEN, "proposal.amend", body, (dogs,), texts=("No one decided this",))
    hold_vote(world, "Who takes the chair?", "approval/1", ("Ada", "Ben"), [(ADA, [0]), (BEN, [0])])
    fee = world.proposal(ADA, "The fee", "40 euros.")
    other = world.say(
        BEN,
        "proposal.amend",
        {**body, "proposal": fee, "replaces": fee, "title": 1},
        (fee,),
        texts=("400 euros.", "A high fee"),
    )
    effect = {"kind": "adopt", "proposal": fee, "version": other}
    vote = open_ballot(world, teller, {"rule": yes_or_no}, (fee, other), proposal=fee, pins=[other], effect=effect)
    for who in (ADA, BEN):
        cast_in_ballot(world, vote, who, "yes")
    run_tellers(world, teller, 700)
    for number in range(3):
        hold_vote(world, f"No one voted {number}", yes_or_no, (), [])
    async with open_pages(tmp_path / "home", world) as hall:
        texts = await read_texts(hall)
        assert texts[8:-4] == [
            *("A high fee", "400 euros.", "Approved, 2 to 0."),
            *("Who takes the chair?", "Ada is elected."),
            *("Dogs", "Buy a stove."),
        ]
        assert {"Too early", "No one voted 0", "A high fee"} <= set(texts)


async def test_pages_of_all_decisions_have_each_old_question_once(tmp_path: Path, world: World) -> None:
    for number in range(55):
        world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 60_000}, texts=(f"Question {number}",))
        world.clock += 10 * 86_400_000
    async with open_pages(tmp_path / "home", world) as hall:
        texts = [*await read_texts(hall, "/decided"), *await read_texts(hall, "/decided?after=8")]
        assert [text for text in texts if text.startswith("Question")] == [f"Question {n}" for n in range(54, -1, -1)]
        assert texts.count("Show older ones") == 1
        for old, new in (
            ("/decided/all", "/decided"),
            ("/decided/all?after=50", "/decided?after=50"),
            ("/decided/all?q=a+b", "/decided?q=a+b"),
            ("/decided?q=a+b", "/search?q=a+b"),
        ):
            await hall.asks(BEN, old)
            assert hall.headers["location"] == f"/c/{format_operation_id(world.council.id)}{new}"
        assert (await hall.page(BEN, "/search?q=question+13")).count("Not binding.") == 1


async def test_a_rule_change_is_listed_by_its_first_new_sentence(tmp_path: Path, world: World) -> None:
    old = world.council.charter
    new = {**old.data(), "rules": [*old.rules, SECRET_RULES], "name": "Elm", "purpose": "Shade"}
    world.assent(BEN, world.move(ADA, {"kind": "charter", "charter": new, "replaces": old.digest()}))
    assert world.epoch(world.clock) is not None
    async with open_pages(tmp_path, world) as hall:
        assert "Votes can be secret, and 2 more changes" in await read_texts(hall)
