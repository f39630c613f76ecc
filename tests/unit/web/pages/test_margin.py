"""Tests of a council's margin: its numbers against the engine, its warnings, and the removal of quiet members."""

from pathlib import Path

import pytest

from folkmoot.formats.i18n.languages import load_language
from folkmoot.runtime.maintenance.margin_doctor import examine_margin
from folkmoot.views.queries.members.margin import (
    find_margin,
    list_outdated_signers,
    list_quiet_members,
    list_revived_motions,
)
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import remove
from tests.support.councils.quiet_councils import PEOPLE, found_cedar, get_membership, write_about_self
from tests.support.councils.real_charters import DAY
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages
from tests.vectors.assemblies import SHARED_RULES
from tests.vectors.council_histories import decide

OMAR, NINA, LENA, *_, INES, HUGO = PEOPLE


@pytest.mark.slow
@pytest.mark.parametrize(
    ("active", "away", "state", "spare"),
    [(10, 0, "fine", 2), (9, 0, "narrow", 1), (8, 0, "narrow", 0), (7, 0, "short", -1), (6, 0, "locked", -2),
     (7, 2, "narrow", 0), (7, 5, "narrow", 0), (6, 6, "locked", -1)],
)  # fmt: skip
def test_the_margin_says_whether_a_removal_can_pass(active: int, away: int, state: str, spare: int) -> None:
    world = found_cedar(0)
    for person in PEOPLE[active : active + away]:
        world.say(person, "member.absent", {})
    world.epoch()
    world.clock += 400 * DAY
    for person in PEOPLE[:active]:
        write_about_self(world, person, "Here.")
    margin = find_margin(world.council, world.clock)
    assert (margin.state, margin.active, margin.spare) == (state, active, spare)
    (finding,) = examine_margin("Cedar", margin)
    assert finding.state == ("ok" if state == "fine" else "note")
    assert ("new council" in (finding.advice or "")) is (spare < 0)
    remove(world, HUGO, *PEOPLE[:active])
    world.epoch()
    assert (HUGO.key in world.council.head.persons()) is (spare < 0)


def test_members_are_quiet_after_six_months_and_count_for_a_year() -> None:
    world = found_cedar(12)
    world.admit(Person("Newcomer"), *PEOPLE)  # She has only signed her request.
    margins = [find_margin(world.council, world.clock + days * DAY) for days in (182, 184, 366)]
    assert [(len(margin.quiet), margin.active) for margin in margins] == [(0, 13), (13, 13), (13, 0)]


def test_a_signature_dated_ahead_neither_hides_a_removal_nor_a_silence() -> None:
    world = found_cedar(12)
    world.clock += 3650 * DAY
    write_about_self(world, HUGO, "Back from the future.")
    world.clock -= 3650 * DAY
    motion = remove(world, HUGO, OMAR)
    assert not list_outdated_signers(world.council, world.council.pending().motions[motion], world.clock)
    assert get_membership(world, HUGO) in list_quiet_members(world.council, world.clock + 184 * DAY)


def test_removals_that_each_member_signs_in_one_visit_restore_the_margin() -> None:
    world = found_cedar(8)
    motions = [remove(world, person, OMAR) for person in PEOPLE[8:]]
    for person in PEOPLE[1:8]:
        for motion in motions:
            world.assent(person, motion)
    world.epoch()
    margin = find_margin(world.council, world.clock)
    assert (margin.state, margin.members, margin.spare) == ("fine", 8, 2)


def test_one_silent_member_with_half_of_the_shares_locks_the_council() -> None:
    world = found_cedar(12, shares=1, assembly=SHARED_RULES, rules=[NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES])
    decide(world, PEOPLE, {"kind": "shares", "shares": [[get_membership(world, HUGO), 11]]})
    world.epoch()
    world.clock += 400 * DAY
    remove(world, HUGO, *PEOPLE[:11])
    world.epoch()
    margin = find_margin(world.council, world.clock)
    assert (margin.state, margin.members, margin.active) == ("locked", 12, 11)


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(("target", "days"), [(11, [0, 3, 10, 40]), (2, [0])], ids=["quiet", "active"])
async def test_reminders_only_seek_the_removal_of_quiet_members(tmp_path: Path, target: int, days: list[int]) -> None:
    world = found_cedar(9)
    remove(world, PEOPLE[target], OMAR)
    start, told, notified = world.clock, (), []
    async with open_pages(tmp_path, world) as pages:
        for day in (0, 2, 3, 9, 10, 39, 40):
            world.clock = start + day * DAY
            message = build_push_message(pages.hall, NINA.device(), told, start, load_language("en"))
            told = message.names
            notified += [day] if message.words else []
    assert notified == days


def test_old_motions_are_listed_only_if_a_smaller_roll_could_pass_them() -> None:
    world = found_cedar(8)
    old = remove(world, PEOPLE[7], *PEOPLE[:6])
    remove(world, PEOPLE[6], *PEOPLE[:5])
    quiet = list_quiet_members(world.council, world.clock)
    assert [motion.id for motion in list_revived_motions(world.council, quiet, world.clock)] == [old]
    assert list_revived_motions(world.council, list(quiet)[:1], world.clock) == []


@pytest.mark.slow
@pytest.mark.trio
async def test_pages_suggest_removals_only_once_enough_have_come_back(tmp_path: Path) -> None:
    world = found_cedar(7)
    hugo = f"/us/{format_operation_id(get_membership(world, HUGO))}"
    async with open_pages(tmp_path, world) as pages:
        assert "7 of 12 took part in the last year. That is too few" in await pages.page(OMAR)
        assert "8 are needed." in await pages.page(OMAR, "/us")
        assert "unless others come back" in await pages.page(OMAR, "/rules")
        assert "unless others come back" not in await pages.page(OMAR, "/letters")
        assert 'data-act="remove"' in await pages.page(OMAR, hugo)
        assert "unless others come back" in await pages.page(OMAR, hugo)
        page = await pages.page(INES, "/margin")
        assert "we are 1 short" in page
        assert "/continue" in page
        assert "stayMember" in page
        assert "tidyRoll" not in page
        write_about_self(world, INES, "I am still here")
        await pages.hears()
        page = await pages.page(OMAR, "/margin")
        assert page.count('name="left"') == 4
        assert " checked" not in page
        assert 'href="tel:5550142"' in page
        assert "few to spare" in await pages.page(OMAR)
        assert "unless others come back" not in await pages.page(OMAR, hugo)


@pytest.mark.slow
@pytest.mark.trio
async def test_any_signature_of_a_quiet_member_stops_the_search_for_assents(tmp_path: Path) -> None:
    world = found_cedar(9)
    motion, other = remove(world, HUGO, OMAR), remove(world, INES, OMAR, LENA)
    link, answered = f"/m/{format_operation_id(motion)}", f"/m/{format_operation_id(other)}"
    async with open_pages(tmp_path, world) as pages:
        assert (await pages.page(NINA)).count('name="left"') == 2
        assert link in await pages.page(LENA, answered)
        write_about_self(world, HUGO, "Back.")
        await pages.hears()
        assert "Are you staying, Hugo?" in await pages.page(HUGO)
        assert "Hugo is still here" in await pages.page(OMAR)
        assert "Nothing else is waiting" in await pages.page(LENA, answered)
        assert "has taken part since" in await pages.page(NINA, link)
        # A later assent makes it an ordinary removal, to which no answer leads.
        world.assent(NINA, motion)
        await pages.hears()
        assert "Hugo is still here" not in await pages.page(NINA)
        assert "Remove Hugo from Cedar?" in await pages.page(LENA)
        assert link not in await pages.page(LENA, answered)
    pending = world.council.pending().motions[motion]
    assert not list_outdated_signers(world.council, pending, world.clock + 184 * DAY)
