"""Test: four communes start a federation and reach their first common decision, on real nodes and pages alone."""

import contextlib
import re
import time
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

import pytest
from playwright.sync_api import Browser, Locator, expect

from node.api.schemas import CouncilAnswer, CouncilLine
from protocol.council.charter import NEWEST_RULES
from tests.pages.editor import sign_text
from tests.pages.halls import find_barriers, open_pending_item, wait_until_done
from tests.pages.valleys import (
    KIM,
    LEA,
    NIA,
    OTTO,
    PEOPLE,
    SAM,
    Commune,
    follow_links,
    found_on_phone,
    gather_applications,
    press_button,
    run_commune,
)
from tests.support.harness.clocks import Clock, use_clock
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

TITLE, TEXT = "A mower for all", "40 a month from each commune."
QUESTIONS = "#turns [data-item]"


def get_valley(commune: Commune) -> CouncilAnswer:
    client = commune.hall.client
    (id,) = (one.council for one in client.get("/v1/councils", list[CouncilLine]) if one.name == "Valley")
    return client.get(f"/v1/councils/{id}", CouncilAnswer)


def start_valley(communes: Sequence[Commune]) -> None:
    """Found and start the federation, and count what people press and type for that, from the page "Now" onwards."""
    with (
        mock.patch.object(Locator, "click", autospec=Locator.click, side_effect=Locator.click) as presses,
        mock.patch.object(Locator, "fill", autospec=Locator.fill, side_effect=Locator.fill) as typing,
    ):
        lea = gather_applications(communes)
        assert find_barriers(lea) == []
        lea.evaluate("self.READS_SHEETS = true")
        press_button(lea, "Start with these communes")
        expect(lea.get_by_role("dialog")).to_contain_text(re.compile(r"Counting computersHill, \w+, \w+, \w+"))
        expect(lea.get_by_role("dialog")).not_to_contain_text(re.compile("Check code|not ours"))
        press_button(lea, "I agree")  # A phone asks before it signs any change of tellers.
        expect(lea.get_by_role("heading", name="We now decide in Valley too.")).to_be_visible()
    copying, owners = 1, len(communes)  # The test reads the invitation without the clipboard.
    assert presses.call_count + copying - owners <= 30
    assert sum(len(call.args[1].split()) == 24 for call in typing.call_args_list) == len(communes)
    for commune in communes:
        commune.keeps(2)
        commune.until(lambda commune=commune: len(get_valley(commune).tellers) == 4)
        assert get_valley(commune).members == 4, "the founder has left"


def put_to_communes(hill: Commune, dock: Commune, elder: Commune) -> None:
    """Let a member of Dock write a text, and three delegates put it to the communes."""
    nia = dock.of(NIA)
    follow_links(nia, "Us", "Valley", "Propose to Valley")
    nia.get_by_label("What should happen?").fill(TITLE)
    nia.get_by_label("The text", exact=True).fill(TEXT)
    sign_text(nia, "Propose to Valley", kind="Something to do")
    nia.wait_for_url("**/p/*")
    put = "Put it to the communes"
    for commune, delegate, label in ((dock, OTTO, "Take it up"), (hill, LEA, put), (elder, KIM, put)):
        phone = commune.of(delegate)
        open_pending_item(phone, TITLE)
        questions = commune.of(PEOPLE[commune.name][1]).locator(QUESTIONS)
        expect(questions).to_have_count(0)
        press_button(phone, label)
        wait_until_done(phone, label)
    expect(questions.get_by_role("button", name="Yes", exact=True), "it arrives unfolded").to_be_visible()


def answer_once(commune: Commune, answer: str) -> None:
    """Let a majority of a commune answer their one question, with one press each."""
    for who in PEOPLE[commune.name][:2]:
        phone = commune.of(who)
        expect(phone.locator(QUESTIONS).get_by_role("button", name="Abstain")).to_be_visible()
        expect(phone.locator(QUESTIONS)).to_have_count(1)
        expect(phone.locator(QUESTIONS)).to_contain_text(TEXT)
        press_button(phone, answer)
        expect(phone.locator(QUESTIONS)).to_have_count(0)


def wait_until_counted(communes: Sequence[Commune], clock: Clock) -> None:
    """Let the nodes' time pass until no question is open, and fail if that takes them 20 minutes."""
    limit = time.time() + 20 * 60
    for commune in communes:
        commune.until(lambda commune=commune: count_answers(commune) == [4])
    clock.pass_by(590)  # Nothing happens for ten minutes after the last answer.
    clock.wait_for(lambda: time.time() > limit or not any(one.asked("Valley") for one in communes) or None)
    assert not any(one.asked("Valley") for one in communes)


def count_answers(commune: Commune) -> list[int]:
    return [sum(one.state in ("yes", "abstain") for one in question.councils) for question in commune.asked("Valley")]


def test_four_communes_start_in_one_step_and_are_asked_once(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    with use_clock(warm_moot.clock), contextlib.ExitStack() as stack:
        hill, dock, elder, fern = communes = [
            stack.enter_context(run_commune(tmp_path, warm_moot, browser, name, *people, rules=[NEWEST_RULES]))
            for name, people in PEOPLE.items()
        ]
        for commune in communes[1:]:
            commune.phones.copies = 0
        start_valley(communes)
        put_to_communes(hill, dock, elder)
        for commune in communes:
            answer_once(commune, "Abstain" if commune is fern else "Yes")
        wait_until_counted(communes, warm_moot.clock)
        sam = fern.of(SAM)
        expect(sam.locator(QUESTIONS)).to_have_count(0)
        follow_links(sam, "Us", "Valley")
        expect(sam.get_by_role("link", name=TITLE)).to_contain_text("In force")


SEAT_SINGLY = """(child) => {
  const button = Object.assign(document.createElement("button"), { textContent: "Yes" });
  const form = document.createElement("form"), status = Object.assign(document.createElement("p"), { role: "status" });
  Object.assign(form.dataset, { act: "letIn", child });
  form.append(button, status);
  document.body.append(form);
}"""
"""A script that adds the button with which earlier releases let a founder seat one commune."""


def test_a_half_founded_federation_is_handed_over(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    with use_clock(warm_moot.clock), run_commune(tmp_path, warm_moot, browser, "Hill", LEA) as hill:
        (commune,) = hill.hall.client.get("/v1/councils", list[CouncilLine])
        lea, _ = found_on_phone(hill)
        expect(lea.get_by_text("1 commune wants to join")).to_be_visible()
        lea.evaluate(SEAT_SINGLY, commune.council)
        press_button(lea, "Yes")
        press_button(lea, "Hand over to them")
        expect(lea.get_by_text("You represent Hill here.")).to_be_visible()
