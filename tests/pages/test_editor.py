"""The editor in a browser: pasting, drafts, and signing only what the preview shows."""

import re

import pytest
from playwright.sync_api import Locator, Page, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.clipboards import SAMPLES, WITH_PLAIN_TEXT, WORD, WORD_TEXT, generate_document
from tests.pages.editor import open_preview, sign_text
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    drop_response,
    find_barriers,
    intercept_next,
    wait_until_idle,
)
from tests.pages.shortcuts import sign_in_phone
from tests.pages.signatures import sign_assents, split_address
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long

PASTE = """(field, html) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/html", html);
  field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""
CONVERT = """async (all) => {
  const { convertHtml } = await import(STATIC + '/pasted_html.js');
  return all.map((clipboard) => convertHtml(...[clipboard].flat()));
}"""


def button(page: Page, name: str) -> Locator:
    return page.get_by_role("button", name=name, exact=True).last


def press(presses: list[Locator], *controls: Locator) -> None:
    """Press controls that are on the screen without scrolling, and record them."""
    for control in controls:
        expect(control).to_be_in_viewport()
        control.click()
        presses.append(control)


def load_versions(hall: RunningHall, address: str) -> list[dict]:
    council = format_operation_id(hall.world.council.id)
    return hall.node.ask("GET", f"/v1/councils/{council}/proposals/{address.rpartition('/')[2]}")["versions"]


def test_pasting_keeps_all_visible_words_in_order_and_lists_the_others(phones: Phones) -> None:
    ada = phones.of(ADA)
    assert [one["text"] for one in ada.evaluate(CONVERT, list(SAMPLES))] == list(SAMPLES.values())
    results = ada.evaluate(CONVERT, [[html, plain] for html, plain, _, _ in WITH_PLAIN_TEXT])
    found = [(one["text"], {note["kind"] for note in one["notes"]}) for one in results]
    assert found == [(text, kinds) for _, _, text, kinds in WITH_PLAIN_TEXT]
    documents = [generate_document(seed) for seed in range(200)]
    results = ada.evaluate(CONVERT, [html for html, _, _ in documents])
    for (html, shown, omitted), result in zip(documents, results, strict=True):
        assert re.findall(r"w\d+", result["text"]) == shown, html
        assert re.findall(r"w\d+", str(result["notes"])) == omitted, html


def test_every_field_leaves_struck_out_words_out_and_says_so(phones: Phones, hall: RunningHall) -> None:
    def check(selector: str, html: str, text: str) -> None:
        field = ben.locator(selector)
        field.clear()
        field.evaluate(PASTE, html)
        expect(field).to_have_value(text)
        expect(ben.get_by_text("Check what you pasted.")).to_be_visible()
        expect(ben.locator("#pasted li").last).to_have_text("Struck out: not")
        field.clear()

    ben, html = sign_in_phone(phones, BEN), "<p>Dogs are <s>not </s><b>allowed</b>.</p>"
    ben.goto(hall.proposes(ADA, "Dogs in the yard", "Cats are welcome.\n\nDogs are not allowed."))
    check("#word", html, "Dogs are **allowed**.")
    ben.locator(".pressable > p", has_text="Dogs").click()
    button(ben, "Change").click()
    check("#wording", html, "Dogs are **allowed**.")
    check("#because", html, "Dogs are allowed.")
    assert find_barriers(ben) == []
    ben.goto(f"{hall.path}/new?what=proposal")
    check("#title", "<h1>Dogs</h1><table><tr><td>are<td><s>not</s><td>allowed</table>", "Dogs\nare\t\tallowed")


def test_pasted_rules_become_a_draft_that_takes_suggestions_in(phones: Phones, hall: RunningHall) -> None:
    ada, presses, requests = phones.of(ADA), [], []
    ada.on("request", lambda request: requests.append(f"{request.url} {request.post_data_buffer}"))
    press(presses, ada.get_by_role("link", name="New", exact=True), ada.get_by_role("link", name="Propose a text").last)
    ada.get_by_label("What should happen?").fill("Guest room rules")
    ada.wait_for_load_state()
    ada.get_by_label("The text").evaluate(PASTE, WORD)
    left_out = ["Struck out: ten", "Struck out: the attic", "Hidden: Except for Hugo.", "A picture Floor plan"]
    expect(ada.locator("#pasted li")).to_have_text(left_out)
    expect(button(ada, "Share as draft")).to_be_hidden()
    press(presses, button(ada, "Preview"))
    expect(ada.get_by_role("heading", name="2. Price", exact=True)).to_be_visible()
    assert find_barriers(ada) == []
    assert ada.evaluate("self.ran") is None
    # Browsers fill fields in again when someone goes back, and not all of them send an event.
    ada.locator("#text").evaluate("(field) => { field.value = 'No guests.'; }")
    press(presses, button(ada, "Share as draft"))
    ada.wait_for_url("**/p/*")
    address, id = ada.url, ada.url.rpartition("/")[2]
    assert len(presses) == 4
    assert not [one for one in requests if "plan.png" in one or "Except for Hugo" in one]
    assert [(one["text"], one["agree"]) for one in load_versions(hall, address)] == [(WORD_TEXT, [])]

    council, first = hall.world.council.id, parse_operation_id(id)
    for who, nights in ((BEN, "21"), (CLEO, "28")):
        texts = [WORD_TEXT.replace("14", nights), f"I need {nights}."]
        last = hall.node.say(who, council, "proposal.suggest", {"on": first, "text": 0, "note": 1}, texts, [id])
    ada.goto(f"{address}/change?take={format_operation_id(last)}")
    expect(ada.get_by_label("Why?")).to_have_value("Cleo: I need 28.")
    button(ada, "Use this").click()
    ada.get_by_role("radio", name="As Ben has it").check()
    assert find_barriers(ada) == []
    button(ada, "See the new text").click()
    expect(ada.locator("#preview ins").first).to_contain_text("21")

    # Files that are chosen one by one survive a newer text from another phone.
    button(ada, "Write").click()
    for name in ("keys.txt", "rota.txt"):
        ada.get_by_label("Pictures or other files").set_input_files({"name": name, "mimeType": "", "buffer": b"1"})
    ada.get_by_label("The text").press("Control+End")
    ada.keyboard.type("\nNo smoking")
    button(ada, "List").click()
    open_preview(ada)
    newer = WORD_TEXT.replace("free", "cheap")
    hall.node.say(ADA, council, "proposal.amend", {"proposal": first, "replaces": first, "text": 0}, [newer], [id])
    sign_text(ada, "Share as draft")
    expect(ada.get_by_text("The text changed while you were writing.")).to_be_visible()
    wait_until_idle(ada)
    sign_text(ada, "Share as draft")
    ada.wait_for_url(address)
    version = load_versions(hall, address)[-1]
    assert (version["text"], version["agree"]) == (newer.replace("14", "21") + "\n• No smoking", [])
    assert [file["name"] for file in version["files"]] == ["keys.txt", "rota.txt"]
    assert version["note"] == "Ben: I need 21."

    ada.goto(f"{address}/change")
    sign_text(ada)
    ada.wait_for_url(address)
    assert [len(one["agree"]) for one in load_versions(hall, address)] == [0, 0, 1]


@covered_by(
    "tests/unit/web/pages/test_blocked_texts.py::test_the_filled_button_on_a_text_in_force_leads_to_an_amendment",
    "tests/pages/test_editor.py::test_pasted_rules_become_a_draft_that_takes_suggestions_in",
)
def test_a_paragraph_in_force_is_amended_in_six_presses(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "Drilling hours", "# Noise\nDrilling ends at 18:00.\n\nSundays are quiet.", rule=True)
    ben, presses, screens = sign_in_phone(phones, BEN), [], set()
    sign_assents(hall.node, *split_address(address), [BEN])
    ben.goto(address)
    expect(ben.get_by_text("We decided this today")).to_be_visible()
    ben.on("framenavigated", lambda frame: screens.add(frame.url.partition("#")[0]))
    ben.goto(hall.path)
    press(presses, ben.get_by_role("link", name="Decided", exact=True))
    ben.wait_for_url("**/decided")
    rule = ben.get_by_role("link", name="Drilling hours").first
    rule.scroll_into_view_if_needed()  # other tests have decided things too
    press(presses, rule, ben.locator(".pressable > p", has_text="Drilling ends"), button(ben, "Change"))
    ben.get_by_label("Write it your way").fill("Drilling ends at 19:00.")
    ben.locator("#because").fill("I work late.")
    press(presses, button(ben, "Suggest and preview"))
    expect(ben.locator("#preview ins")).to_contain_text("19")
    assert len(screens) == 4
    press(presses, button(ben, "Propose and agree"))
    ben.wait_for_url(re.compile(r"\?text="))
    version = load_versions(hall, address)[-1]
    assert (len(presses), version["note"], len(version["agree"])) == (6, "I work late.", 1)

    # A suggestion needs no preview, so it can be written without a connection.
    ben.goto(f"{address}/change")
    ben.get_by_label("The text").fill("No drilling.")
    ben.context.set_offline(True)
    try:
        button(ben, "Suggest it").click()
        expect(ben.locator(".unsent")).to_contain_text("No drilling.")
    finally:
        ben.context.set_offline(False)
    expect(ben.locator(".unsent")).to_have_count(0)
    ben.goto(address)
    expect(ben.locator("#talk")).to_contain_text("No drilling.")


def test_proposal_whose_reply_was_lost_opens_once_it_is_sent(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA, fresh=True)
    ada.goto(f"{hall.path}/new?what=proposal")
    ada.get_by_label("What should happen?").fill("A second rain barrel")
    open_preview(ada)
    expect(ada.locator("#bar")).to_have_text("Propose a text")
    intercept_next(ada, "**/operations", drop_response)
    sign_text(ada)
    expect(ada.get_by_role("heading", level=1)).to_have_text("A second rain barrel")
    assert [len(one["agree"]) for one in load_versions(hall, ada.url)] == [1]
