"""Words that a member has not sent stay on the phone, with what they were written for."""

from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import ADA, BEN, Phones, RunningHall, expect, find_barriers
from tests.pages.shortcuts import sign_in_phone

pytestmark = pytest.mark.long

TEXT = "The gate is lokced at night.\n\nTools go into the shed.\n\nHens stay outside."
CORRECTED, ADDED = TEXT.replace("lokced", "locked"), "\n\nWater comes from the barrel."
KEEP = "async ([key, draft]) => (await import(STATIC + '/browser_storage.js')).keep(key, draft)"
COUNT = """async () =>
  (await (await import(STATIC + '/browser_storage.js')).names()).filter((key) => key.startsWith('draft ')).length"""


@pytest.fixture
def ben(phones: Phones) -> Page:
    """A phone whose drafts no other test meets."""
    return sign_in_phone(phones, BEN)


def amend(hall: RunningHall, address: str, text: str) -> None:
    id = address.rpartition("/")[2]
    body = {"proposal": parse_operation_id(id), "replaces": parse_operation_id(id), "text": 0}
    hall.node.say(ADA, hall.world.council.id, "proposal.amend", body, [text], [id])


def open_paragraph(phone: Page, words: str, step: str) -> None:
    if phone.locator("#paragraph").is_visible():
        phone.locator("#paragraph [data-unquote]").click()
    phone.locator(".pressable > p", has_text=words).click()
    phone.locator("#paragraph").get_by_role("button", name=step, exact=True).click()


def test_a_draft_is_merged_with_a_newer_text(ben: Page, hall: RunningHall) -> None:
    address, disputed = hall.proposes(ADA, "Allotment", TEXT), hall.proposes(ADA, "Orchard gate", TEXT)
    for one, text in ((address, TEXT + ADDED), (disputed, TEXT.replace("lokced", "open"))):
        ben.goto(f"{one}/change")
        ben.locator("#text").fill(text)
        amend(hall, one, CORRECTED)
    ben.goto(f"{address}/change")
    expect(ben.locator("#text")).to_have_value(CORRECTED + ADDED)
    sign_text(ben)
    ben.wait_for_url("**/p/*?text=*")
    expect(ben.locator("main")).to_contain_text(ADDED.strip())

    ben.goto(f"{disputed}/change")
    expect(ben.locator(".wordings .said")).to_contain_text(["is locked", "is open"])
    assert ben.evaluate(COUNT) == 1


def test_drafts_stay_with_their_paragraphs_or_are_offered(ben: Page, hall: RunningHall) -> None:
    address, wording, offered = (
        hall.proposes(ADA, "Hen run", TEXT),
        ben.locator("#wording"),
        ben.locator(".earlier-draft"),
    )
    ben.goto(address)
    for paragraph, words in (("gate", "The gate stays open."), ("Tools", "Tools go home.")):
        open_paragraph(ben, paragraph, "Change")
        wording.fill(words)
    open_paragraph(ben, "Hens", "Comment")
    ben.locator("#on-paragraph").fill("In winter too?")
    amend(hall, address, f"Welcome.\n\n{CORRECTED}")

    ben.goto(address)
    open_paragraph(ben, "Hens", "Comment")
    expect(ben.locator("#on-paragraph")).to_have_value("In winter too?")
    open_paragraph(ben, "Tools", "Change")
    expect(wording).to_have_value("Tools go home.")
    open_paragraph(ben, "gate", "Change")
    expect(offered.locator("blockquote")).to_have_text(["The gate stays open."])
    expect(wording).to_have_value("The gate is locked at night.")
    assert find_barriers(ben) == []
    offered.get_by_role("button", name="Keep writing").click()
    expect(offered).to_have_count(0)
    ben.get_by_role("button", name="Suggest it").click()
    expect(ben.locator("#talk")).to_contain_text("stays open")
    assert ben.evaluate(COUNT) == 2


def test_new_proposals_do_not_share_a_draft(ben: Page, hall: RunningHall) -> None:
    address, title, text = f"{hall.path}/new?what=proposal", ben.locator("#title"), ben.locator("#text")
    ben.goto(address)
    title.fill("A bike shed")
    text.fill("By the north wall.")
    for rule in ("quiet", "guests"):
        ben.goto(f"{address}&rule={rule}")
        text.press_sequentially(rule)
    ben.goto(f"{address}&rule=quiet")
    expect(text).to_have_value("quiet")
    propose_text(ben, "Silence after ten")
    ben.goto(address)
    expect(title).to_have_value("A bike shed")
    expect(text).to_have_value("By the north wall.")
    assert ben.evaluate(COUNT) == 2


def test_an_offered_draft_outlasts_an_update_of_the_page(ben: Page, hall: RunningHall) -> None:
    ben.goto(f"{hall.path}/me?show=reach")
    act = ben.locator("#call").evaluate("(field) => field.form.dataset.act")
    key = f"draft {BEN.device().hex()} {urlsplit(ben.url).path} {act} call"
    ben.evaluate(KEEP, [key, {"texts": [["reach", "Ring twice", "Knock"]]}])
    ben.goto(ben.url)
    first = ben.locator(".earlier-draft").element_handle()
    hall.proposes(ADA, "Doorbell signs", "Each bell gets a name.")
    ben.wait_for_function("(box) => !box.isConnected", arg=first)
    expect(ben.locator(".earlier-draft")).to_contain_text("Ring twice")


def test_drafts_of_earlier_releases_appear(ben: Page, hall: RunningHall) -> None:
    """They have one key for each form, only the changed fields, and at first had no originals."""
    address = hall.proposes(ADA, "Tool shed", CORRECTED)
    for page, form, texts in (
        (address, "comment word", [["text", "I have a key."]]),
        (f"{hall.path}/new", "propose title", [["title", "A pond", ""]]),
        (f"{address}/change", "amend title", [["text", TEXT + ADDED, TEXT]]),
    ):
        ben.evaluate(KEEP, [f"draft {BEN.device().hex()} {urlsplit(page).path} {form}", {"texts": texts, "picked": []}])
    ben.goto(address)
    expect(ben.locator("#word")).to_have_value("I have a key.")
    ben.goto(f"{hall.path}/new?what=proposal")
    expect(ben.locator("#title")).to_have_value("A pond")
    ben.goto(f"{address}/change")
    expect(ben.locator(".earlier-draft")).to_contain_text(ADDED.strip())
    expect(ben.locator("#text")).to_have_value(CORRECTED)
    ben.get_by_role("button", name="Discard").click()
    expect(ben.locator(".earlier-draft")).to_have_count(0)
    assert ben.evaluate(COUNT) == 2
