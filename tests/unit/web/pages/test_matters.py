"""Tests of the pages on which communes hand subjects (matters) up and take them back, and of texts that name one."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from folkmoot.cli.actions.discussion.version_output import format_for_signing, format_version_changes
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.federation.matters import list_matter_periods
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, wire
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.federations.federations import VALLEY
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio
ADA, BEN = VALLEY[:2]
DAY = 86_400_000


@asynccontextmanager
async def open_commune_pages(home: Path, valley: DelegateFederation) -> AsyncIterator[PageClient]:
    """Serve the pages of the federation's first commune, from a node that has both logs."""
    async with open_pages(home, valley.below[0].world) as hall:
        await sync_logs(hall, valley)
        yield hall


async def sync_logs(hall: PageClient, valley: DelegateFederation) -> None:
    await hall.hears()
    await hall.node.service.submit([wire(one) for one in valley.world.said])


def hand_up(valley: DelegateFederation, matter: str, *, handed: bool = True) -> dict[str, Any]:
    return {"kind": "hand-up", "parent": valley.id, "matter": matter, "handed": handed}


def enact_text(valley: DelegateFederation, matter: str) -> bytes:
    """Adopt a text on `matter`, let the first commune endorse it, and return the id of the endorsement ballot."""
    ballot = valley.ask(valley.adopt(matter=matter)[1])
    valley.answer(0, ballot, "yes")
    valley.count(ballot)
    return ballot


async def test_commune_sees_what_it_handed_up_and_took_back(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock")
    barn = valley.below[0]
    valley.hand_up(0, "heat")
    valley.hand_up(1, "ferries")
    ballot_path = f"/question/{format_operation_id(enact_text(valley, 'heat'))}"
    barn.decide(hand_up(valley, "<i>roads</i>"))
    barn.decide(hand_up(valley, "schools", handed=False))  # This was never handed up, so nothing changes.
    async with open_commune_pages(tmp_path, valley) as hall:
        who = barn.people[1]
        page = read_part(await hall.page(who, "/matters"))
        today = page.partition("heat Since ")[2].partition(".")[0]
        assert f"<i>roads</i> Since {today}. The valley has not recorded this yet." in page
        assert f"heat Since {today}. In force on this subject: “Heat the hall”." in page
        assert "Other communes have handed over: ferries." in page
        assert "schools" not in page
        assert "here too" in await hall.page(who, ballot_path)
        barn.world.clock += 3 * DAY
        barn.decide(hand_up(valley, "heat", handed=False))
        await hall.hears()
        page = await hall.page(who, "/matters")
        assert "heat" not in read_part(page, "above1")
        back = read_part(page, "above1-back")
        assert f"heat Handed over on {today}, taken back on " in back
        assert back.count(today) == 1
        assert "has not recorded this yet" in back
        valley.bring(0)
        await sync_logs(hall, valley)
        assert "has not recorded" not in await hall.page(who, "/matters")
        page = read_part(await hall.page(who, ballot_path))
        assert "This does not apply here: the subject “heat” was taken back from The valley." in page
        assert "here too" not in page
        assert "In force, but not for us" in await hall.page(who, f"/federation/{format_operation_id(valley.id)}")


async def test_leaving_ends_the_subjects_of_that_parent_only() -> None:
    valley, other = DelegateFederation("Barn"), bytes(32)
    barn = valley.below[0]
    barn.decide({"kind": "join", "parent": other})
    barn.decide({**hand_up(valley, "roads"), "parent": other})
    barn.decide(hand_up(valley, "roads"))
    barn.decide({"kind": "part", "parent": valley.id})
    barn.decide({"kind": "join", "parent": valley.id})
    barn.decide(hand_up(valley, "roads"))
    periods = [(one.parent, one.until is None) for one in list_matter_periods(barn.world.council)]
    assert periods == [(other, True), (valley.id, False), (valley.id, True)]


async def test_requests_are_asked_as_questions_with_their_consequences(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn")
    barn = valley.below[0]
    valley.hand_up(0, "heat")
    enact_text(valley, "heat")
    first, second = barn.people
    back = barn.world.move(first, hand_up(valley, "heat", handed=False))
    barn.world.move(first, hand_up(valley, "roads"))
    async with open_commune_pages(tmp_path, valley) as hall:
        for path, part in (("", "turns"), ("/matters", "above1-requests")):
            page = read_part(await hall.page(second, path), part)
            assert "Let The valley decide “roads”?" in page
            assert "Take “heat” back from The valley?" in page
        assert "Take this subject back" not in await hall.page(second, "/matters")
        page = read_part(await hall.page(second, f"/m/{format_operation_id(back)}"))
        assert "will no longer apply to us" in page
        assert "In force on this subject: “Heat the hall”." in page
        barn.world.assent(second, back)  # the counting computer is off
        await hall.hears()
        assert "It takes effect once the counting computer has recorded it." in await hall.page(second, "/matters")


async def test_request_uses_known_spellings_and_refuses_what_changes_nothing(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock")
    barn = valley.below[0]
    valley.hand_up(0, "heat")
    valley.hand_up(1, "Country roads")
    moved = format_operation_id(barn.world.move(barn.people[0], hand_up(valley, "Wells")))
    async with open_commune_pages(tmp_path, valley) as hall:

        async def draft(matter: str, handed: bool = True, parent: bytes = valley.id) -> Any:
            path = f"/matters/{format_operation_id(parent)}"
            status, answer = await hall.press(barn.people[1], path, {"matter": matter, "handed": handed})
            return (answer["matter"], answer["motion"]) if status == 200 else answer["rule"]

        assert await draft(" country   ROADS ") == ("Country roads", None)
        assert await draft("wells") == ("Wells", moved)
        assert await draft(" night\nbus ") == ("night bus", None)
        assert await draft("heat", False) == ("heat", None)
        assert await draft("HEAT") == "matter-up"
        assert await draft("wells", False) == "matter-kept"
        assert [await draft(name) for name in (" ", "\u200b", "x" * 81)] == ["matter"] * 3
        assert await draft("roads", parent=barn.id) == "matter-parent"


async def test_common_council_sees_which_communes_handed_up_what(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", "Hill")
    async with valley.pages(tmp_path) as hall:
        assert 'name="matter"' not in await hall.page(ADA, "/new?what=proposal")
        for place, matter in ((0, "heat"), (0, "roads"), (1, "roads"), (2, "roads")):
            valley.hand_up(place, matter)
        enact_text(valley, "heat")
        valley.hand_up(0, "heat", handed=False)
        valley.below[2].decide({"kind": "part", "parent": valley.id})
        valley.bring(2)
        await hall.hears()
        page = read_part(await hall.page(ADA, "/matters"), "below")
        assert "roads Handed over by Barn and Dock." in page
        assert "heat No commune lets us decide on this at the moment. In force on this subject" in page
        assert "for all communes roads (2 communes) " in read_part(await hall.page(ADA, "/new?what=proposal"))


async def test_text_keeps_its_subject_when_it_is_changed_or_put_to_a_vote(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock")
    valley.hand_up(0, "roads")
    world, scope = valley.world, "Subject: “roads”. This is only for the communes that have handed it over: Barn."
    text = world.proposal(ADA, "Gravel", "Ten tonnes.")
    adopt = {"kind": "adopt", "proposal": text, "version": text, "matter": "roads"}
    async with valley.pages(tmp_path) as hall:

        async def agree(version: bytes, **more: Any) -> Any:
            await hall.hears()
            return (await hall.press(BEN, f"/agree/{format_operation_id(version)}", more))[1]

        assert (await agree(text, matter="roads"))["effect"]["matter"] == "roads"
        world.move(ADA, adopt, (text,))
        assert (await agree(text, matter=""))["rule"] == "motion-version"
        assert (await hall.press(ADA, f"/agree/{format_operation_id(text)}", {"matter": ""}))[1][
            "rule"
        ] == "matter-other"
        assert 'data-act="agree"' not in await hall.page(BEN), "no one agrees without seeing the subject"
        version = world.say(
            BEN, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("Five.",)
        )
        assert (await agree(version))["effect"]["matter"] == "roads"
        assert not (await agree(version, matter=""))["effect"].get("matter")
        text_id = format_operation_id(text)
        assert scope in read_part(await hall.page(BEN, f"/p/{text_id}"))
        assert '<option value="roads" selected>' in await hall.page(BEN, f"/p/{text_id}/change")
        assert 'data-matter="roads"' in await hall.page(BEN, f"/new?about={text_id}")
        ballot = valley.open_vote(
            needs=(text, version), proposal=text, pins=[version], effect={**adopt, "version": version}
        )
        await hall.hears()
        assert scope in read_part(await hall.page(BEN, f"/b/{format_operation_id(ballot)}"))
    dock = valley.below[1]
    async with open_pages(tmp_path / "dock", dock.world) as hall:
        await sync_logs(hall, valley)
        page = await hall.page(dock.people[1], f"/question/{format_operation_id(ballot)}")
        assert "We decide on it ourselves, so this text does not apply to us." in page


async def test_a_changed_subject_is_listed_and_a_rivals_subject_is_not_inherited(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", "Mill", "Well")
    world = valley.world
    text = world.proposal(ADA, "Gravel", "Ten tonnes.")
    page = f"/p/{format_operation_id(text)}"

    def amend(who: Person) -> bytes:
        body = {"proposal": text, "replaces": text, "text": 0}
        return world.say(who, "proposal.amend", body, (text,), texts=("Five tonnes.",))

    def move(who: Person, version: bytes, matter: str) -> None:
        world.move(who, {"kind": "adopt", "proposal": text, "version": version, "matter": matter}, (version,))

    move(BEN, text, "roads")
    move(BEN, amend(BEN), "schools")
    second = amend(ADA)
    async with valley.pages(tmp_path) as hall:
        await hall.hears()
        assert 'data-matter="roads"' in await hall.page(BEN, page)
        move(ADA, second, "heat")
        await hall.hears()
        answer = (await hall.page(BEN, page)).partition('id="answer"')[2].partition('id="text"')[0]
        assert "2 things changed since you agreed" in answer
        assert answer.index("<del>roads<") < answer.index("<ins>heat<")
        assert 'data-matter="heat"' in answer
        council = hall.node.service.councils[valley.id]
        proposal = build_proposal_answer(hall.node.service, council, council.discussion.proposals[text])
        first, changed = proposal.versions[0], proposal.get_text()
        assert format_for_signing(proposal, changed)[-1] == "Subject: heat"
        assert format_version_changes(proposal, first, changed)[-1].strip() == "Subject: [-roads-] {+heat+}"


async def test_other_motions_cost_no_more_for_a_text_with_many_versions(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn")
    world = valley.world
    short, long, other = (world.proposal(ADA, title) for title in ("Short", "Long", "Other"))
    version = long
    world.move(ADA, {"kind": "adopt", "proposal": long, "version": long, "matter": "roads"}, (long,))
    for _ in range(20):
        body = {"proposal": long, "replaces": version, "text": 0}
        version = world.say(ADA, "proposal.amend", body, (long, version), texts=("Five.",))
    async with valley.pages(tmp_path) as hall:

        async def count_steps(text: bytes, matters: list[str | None]) -> int:
            await hall.hears()
            council = hall.node.service.councils[valley.id]
            build = partial(build_proposal_answer, hall.node.service, council, council.discussion.proposals[text])
            assert [one.matter for one in build().versions] == matters
            with count_instructions() as taken:
                build()
            return taken.steps

        before = await count_steps(short, [None]), await count_steps(long, ["roads"] * 21)
        for number in range(5):
            world.move(ADA, {"kind": "adopt", "proposal": other, "version": other, "matter": f"m{number}"}, (other,))
        after = await count_steps(short, [None]), await count_steps(long, ["roads"] * 21)
    assert after[1] - before[1] < 2 * (after[0] - before[0]), (before, after)
