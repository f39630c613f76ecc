"""A member's last answer to a motion or a federation counts, or he is asked or told."""

import re
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import pytest

from folkmoot.views.pending.registry import list_answer_notes
from folkmoot.views.queries.progress import build_progress
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import MAX_DEPS
from tests.life.commune import DAY
from tests.life.last_assents import KINDS, TwoDevices, play
from tests.support.federations.delegate_federations import read_part
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages, wire


def cross(kind: str) -> TwoDevices:
    """Ben says yes on device 1, which stays offline. Later he says yes and then no on device 0."""
    story = TwoDevices(kind)
    story.switch(1)
    story.press(1, "yes")
    story.press(0, "yes")
    story.press(0, "no")
    return story


def read_line(story: TwoDevices) -> tuple[str, str]:
    progress = build_progress(story.c.shelf, story.c.council, story.on, story.me)
    return progress.fate, progress.answer.words


@pytest.mark.slow
@pytest.mark.parametrize("seeds", repetitions([(*range(6), 9, 12), range(13)], quick=1, long=0))
def test_law_holds_in_random_stories(seeds: Sequence[int]) -> None:
    assert sum(map(play, (*seeds, 27, 62, 920442)), Counter()).keys() >= {"clear", "asked", "noted"}


@pytest.mark.trio
@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
async def test_now_and_the_page_ask_until_he_answers_once(tmp_path: Path, kind: str) -> None:
    story = cross(kind)
    c, ben = story.c, story.c.people["Ben"].person
    path = f"/{'question' if story.is_above else 'p' if kind == 'propose' else 'm'}/{format_operation_id(story.on)}"
    async with open_pages(tmp_path, c.world) as hall:
        await hall.node.service.submit([wire(one) for one in (c.valley.world.said if c.valley else ())])

        async def read_requests() -> list[str]:
            await hall.hears()
            pages = read_part(await hall.page(ben)) + read_part(await hall.page(ben, path))
            return re.findall(r"You also answered on another device\. ([^.]*)", pages)

        assert await read_requests() == []
        story.switch(1)
        above = "Until you answer again, none of these helps an answer to lead: No, Yes"
        assert await read_requests() == [above if story.is_above else "For now, your agreement counts"] * 2
        story.press(0, "yes")
        assert await read_requests() == []


@pytest.mark.parametrize(
    ("kind", "words"),
    [
        ("office", "This was decided with your agreement. Your withdrawal did not stop it."),
        ("endorse", "We decided 'Yes', and your 'Yes' helped to decide it. Your 'No' does not count."),
    ],
)  # fmt: skip
def test_old_yes_that_decides_on_arrival_is_reported_for_months_while_she_is_away(kind: str, words: str) -> None:
    story = cross(kind)
    for who in ("Ada", "Cyd") if story.is_above else ("Cyd",):
        story.answer(who, "yes")
    story.switch(1)
    assert story.check() == "told"
    assert read_line(story) == ("crossed", f"You also answered on another device. {words}")
    for days, notes in ((89, 1), (91, 0)):
        with story.c.at(story.c.world.clock + days * DAY):
            assert len(list_answer_notes(story.c.shelf, story.c.council, story.me)) == notes


def test_answer_that_did_not_decide_has_its_fate() -> None:
    story = TwoDevices("instruct")
    story.press(0, "no")
    assert read_line(story) == ("confirmed", "Your 'No' stands.")
    with story.c.at(story.c.world.clock + 4 * DAY):
        assert read_line(story) == ("confirmed", "Your 'No' stands."), "the vote above is in overtime"
    with story.c.at(story.c.world.clock + 7 * DAY):
        assert read_line(story) == ("lapsed", "You said 'No', but we did not agree on an answer in time.")
    for who in ("Ada", "Cyd", "Dov"):
        story.answer(who, "yes")
    assert read_line(story) == ("instructed", f"{story.c.council.charter.name} decided 'Yes'. That counts instead.")


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["office", "endorse"])
def test_parallel_operations_of_others_cannot_renew_the_request(kind: str) -> None:
    story = cross(kind)
    story.switch(1)
    world, eve, tip = story.c.world, story.c.people["Eve"].person, story.c.council.branch.links[-1].operation
    for number in range(30 + MAX_DEPS):  # A long chain beside his answers, and then more heads than he can name.
        made = world.say(eve, "proposal.open", {"title": 0, "text": 1}, texts=("A", str(number)), deps=(tip,))
        tip = made if number < 30 else tip
    assert story.check() == "asked"
    for device, answer in ((0, "yes"), (1, "no"), (0, "yes")):
        story.press(device, answer)
        assert story.check() == "clear"


def test_withdrawal_from_a_removed_phone_does_not_cross_a_later_answer() -> None:
    story = TwoDevices("office")
    story.press(1, "yes")
    story.switch(1)
    story.press(1, "no")
    story.do("Ben", "new_phone")
    assert read_line(story) == ("void", "Your agreement does not count.")
    story.press(0, "yes")
    story.offline[1].say("Eve", "comment.write", {"on": story.on, "text": 0}, story.on, texts=("Keep it.",))
    story.switch(1)
    assert any(story.c.council.fold.withdrawals.values())
    assert read_line(story) == ("confirmed", "You agree.")
