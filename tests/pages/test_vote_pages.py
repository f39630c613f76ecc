"""The pages of a vote stay short and plain, and fold nothing that a member has to see."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN, Phones, RunningHall

pytestmark = pytest.mark.long
SHOW_RESULT = """async (found) => {
  document.querySelector("main").replaceChildren(Object.assign(document.createElement("p"), { id: "result-check" }));
  (await import(`${STATIC}/copy_notices.js`)).showResult({ title: "A pump?", outcome: "Approved.", isChecked: true, ...found });
  return document.getElementById("result-check").innerText;
}"""


def test_form_and_result_show_few_words(phones: Phones, hall: RunningHall) -> None:
    phone, ballot = phones.of(BEN), format_operation_id(next(iter(hall.world.council.ballot_box.ballots)))
    for path, heading in (("/new?what=vote", "Vote or elect"), (f"/b/{ballot}", "Approved, 2 to 1.")):
        phone.goto(hall.path + path)
        expect(phone.get_by_role("heading", level=1)).to_have_text(heading)
        deadlines = " ".join(phone.locator("#until option").all_inner_texts())
        assert len(phone.inner_text("main").split()) - len(deadlines.split()) < 110


def test_check_of_a_result_is_folded_but_no_doubt_is(phones: Phones) -> None:
    phone = phones.of(BEN)
    assert phone.evaluate(SHOW_RESULT, {"own": "counted"}) == "What this phone checked"
    assert "has not been able to check" in phone.evaluate(SHOW_RESULT, {"isChecked": False})
    notice = phone.locator("body > .copy-notice")
    for own, warning in (
        ("other", "The result includes a vote in your name that was not cast on this phone."),
        ("uncounted", "The last vote that you cast on this phone is not in this result."),
    ):
        assert phone.evaluate(SHOW_RESULT, {"own": own}) == "What this phone checked"
        expect(notice).to_have_text(warning)
        expect(notice).to_be_in_viewport()
    phone.evaluate(SHOW_RESULT, {"own": "counted"})
    expect(notice).to_have_count(0)
