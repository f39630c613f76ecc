"""The composer in a browser: collecting photos, keeping them readable, and growing with its text."""

import shutil
from contextlib import closing

import pytest
from playwright.sync_api import Page, Playwright, expect

from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers, intercept_next, launch_firefox
from tests.pages.messages import send_message
from tests.pages.shortcuts import sign_in_phone
from tests.pages.test_search import build_png
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long

PASTE_PICTURE = """(field, [bytes, words]) => {
  const clipboardData = new DataTransfer();
  clipboardData.items.add(new File([Uint8Array.from(bytes)], "image.png", { type: "image/png" }));
  clipboardData.setData("text/plain", words);
  field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""
MEASURE_PICTURES = """(all) => Promise.all(all.map(async ({ src }) => {
  const { width, height } = await createImageBitmap(await (await fetch(src)).blob());
  return [width, height];
}))"""
WITHOUT_FIELD_SIZING = """{
  const sheet = new CSSStyleSheet(), { supports } = CSS;
  sheet.replaceSync("* { field-sizing: fixed !important }");
  document.adoptedStyleSheets = [sheet];
  CSS.supports = (...words) => words[0] !== "field-sizing" && supports(...words);
}"""
WITH_BLANK_CANVAS = """() => {
  CanvasRenderingContext2D.prototype.getImageData = (x, y, width, height) => new ImageData(width, height);
}"""
"""A script that imitates a browser which resists fingerprinting."""


def choose_picture(page: Page, width: int, height: int) -> None:
    picture = {"name": "image.png", "mimeType": "image/png", "buffer": build_png(width, height)}
    page.get_by_label("Add a photo or file").set_input_files(picture)


def check_sizes(page: Page, sizes: list[list[int]]) -> None:
    expect(page.locator(".msg img")).to_have_count(len(sizes))
    assert page.locator(".msg img").evaluate_all(MEASURE_PICTURES) == sizes


def open_composer(page: Page, hall: RunningHall, title: str) -> Page:
    page.goto(hall.proposes(ADA, title, "Before the winter."))
    expect(page.locator("#composer button.do")).to_be_enabled()
    return page


def test_every_chosen_or_pasted_photo_is_sent_once(phones: Phones, hall: RunningHall) -> None:
    ben = open_composer(sign_in_phone(phones, BEN), hall, "Paint the coop")
    for width in (10, 11, 12):
        choose_picture(ben, width, 9)
    ben.get_by_label("image.png").nth(1).uncheck()
    for width, words in ((13, ""), (14, "Cells of a spreadsheet")):
        ben.get_by_label("Your comment").evaluate(PASTE_PICTURE, [list(build_png(width, 9)), words])
    assert find_barriers(ben) == []
    intercept_next(ben, "**/operations", lambda route: (choose_picture(ben, 15, 9), route.continue_()))
    send_message(ben, "From all sides.")
    expect(ben.get_by_label("image.png")).to_be_checked()
    send_message(ben, "")
    check_sizes(ben, [[width, 9] for width in (10, 12, 13, 15)])
    expect(ben.locator("#attaching")).to_be_hidden()


def test_pictures_stay_readable_or_are_refused(phones: Phones, hall: RunningHall) -> None:
    ben = open_composer(sign_in_phone(phones, BEN), hall, "Gutters for the coop")
    for size in ((1080, 12_000), (6000, 500), (1080, 2400)):
        choose_picture(ben, *size)
    send_message(ben, "The offer.")
    check_sizes(ben, [[1080, 12_000], [6000, 500], [720, 1600]])
    choose_picture(ben, 20, 65_000)
    ben.locator("#composer button.do").click()
    expect(ben.locator("#composer")).to_contain_text("too long to stay readable")
    ben.get_by_label("image.png").uncheck()
    ben.evaluate(WITH_BLANK_CANVAS)
    choose_picture(ben, 90, 60)
    ben.locator("#composer button.do").click()
    expect(ben.locator("#composer")).to_contain_text("privacy settings would spoil the picture")
    expect(ben.locator(".msg")).to_have_count(1)


def test_composer_grows_and_shrinks_without_field_sizing(phones: Phones, hall: RunningHall) -> None:
    ben = sign_in_phone(phones, BEN)
    ben.add_init_script(WITHOUT_FIELD_SIZING)
    field = open_composer(ben, hall, "A perch for the coop").get_by_label("Your comment")
    one_line = field.evaluate("(field) => field.clientHeight")
    field.fill("One\ntwo\nthree\nfour")
    visible, written = field.evaluate("(field) => [field.clientHeight, field.scrollHeight]")
    assert visible == written > 2 * one_line
    ben.locator("#composer button.do").click()
    expect(field).to_have_js_property("clientHeight", one_line)


@covered_by("tests/pages/test_composer.py::test_pictures_stay_readable_or_are_refused")
@pytest.mark.xdist_group("engines")
@pytest.mark.skipif(not shutil.which("firefox-esr"), reason="firefox-esr is not installed")
def test_firefox_that_makes_up_pixels_refuses_the_photo(playwright: Playwright, hall: RunningHall) -> None:
    firefox = launch_firefox(playwright, **{"privacy.resistFingerprinting": True})
    with closing(firefox), Phones(firefox, hall.url, copies=0) as phones:
        ben = open_composer(sign_in_phone(phones, BEN), hall, "A door for the coop")
        choose_picture(ben, 90, 60)
        ben.locator("#composer button.do").click()
        expect(ben.locator("#composer")).to_contain_text("privacy settings would spoil the picture")
        expect(ben.locator(".msg")).to_have_count(0)
