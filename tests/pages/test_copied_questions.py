"""A member answers the top of five tiers with one press, on a server that has only the lowest two logs."""

import pytest
from playwright.sync_api import expect

from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, find_barriers, run_hall
from tests.support.federations.relaying_towers import OLD_TITLE, TEXT, TITLE, AskingTower
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long


@covered_by(
    "tests/unit/web/pages/test_relayed_questions.py::test_one_card_has_the_origin_the_words_and_our_deadline_whichever_logs_are_here",
    "tests/unit/web/pages/test_relayed_questions.py::test_no_yes_is_offered_without_the_wording",
    "tests/pages/test_signed_instructions.py::test_an_instruction_is_signed_only_for_the_question_and_answer_on_the_page",
)
@pytest.mark.parametrize(("words", "answer"), [((TITLE, TEXT), "Yes"), ((OLD_TITLE,), "No")])
def test_yes_takes_one_press_but_needs_the_wording(browser, tmp_path, real_time_moot, words, answer):
    tower = AskingTower(tmp_path, now=read_clock() - 3_600_000)
    for place in (3, 2, 1):
        relay = tower.forge(place, *words)
    home, district = tower.tiers[:2]
    with (
        run_hall(tmp_path / "home", others=[home.world, district.world], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        page, place = phones.of(home.people[1], council="Mill Lane"), hall.place(home.world)
        paths = [place, f"{place}/question/{format_operation_id(relay.id)}"]
        for path in reversed(paths) if answer == "Yes" else paths:
            page.goto(path)
            expect(page.locator("main")).to_contain_text(TEXT if answer == "Yes" else "District passed this on")
            expect(page.get_by_role("button", name="Yes", exact=True)).to_have_count(int(answer == "Yes"))
        assert answer == "Yes" or find_barriers(page) == []  # The demo has a question with its wording.
        page.get_by_role("button", name=answer, exact=True).click()
        expect(page.locator("main")).to_contain_text(f"You said {answer.lower()}")
