"""In a browser, a member proposes a text to the federation, and the delegate takes it up."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import Phones, find_barriers, intercept_next, open_pending_item, run_hall
from tests.pages.other_councils import FAY, GUS, found_valley
from tests.pages.shortcuts import sign_in_phone
from tests.pages.signatures import split_address
from tests.support.councils.small_councils import default_rules
from tests.support.federations.federations import VALLEY
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_keys import KEEP

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    with default_rules("folkmoot/8"):  # Newer rules give no effect to a closing on the text of another.
        councils = found_valley()
    with run_hall(tmp_path_factory.mktemp("hall") / "home", others=councils) as running:
        yield running


@pytest.fixture(scope="module")
def phones(browser, hall):
    with Phones(browser, hall.url) as opened:
        yield opened


@pytest.fixture(scope="module")
def fay(phones):
    return sign_in_phone(phones, FAY)


@pytest.fixture(scope="module")
def gus(phones, hall):
    """The delegate's phone, which has his key for the federation."""
    phone = sign_in_phone(phones, GUS)
    phone.evaluate(
        KEEP, [f"above {format_operation_id(hall.others['The Valley'].council.id)}", list(GUS.device_seed(5))]
    )
    return phone


def test_the_delegates_phone_copies_only_the_signed_bytes(hall, fay, gus):
    valley = format_operation_id(hall.others["The Valley"].council.id)
    fay.goto(f"{hall.place(hall.others['Mill Row'])}/new?what=proposal")
    fay.locator("#title").fill("A seed library")
    fay.locator("#text").fill("Each commune saves seeds for the others.")
    fay.locator("#files").set_input_files({"name": "seeds.txt", "mimeType": "text/plain", "buffer": b"a" * 70_000})
    fay.get_by_role("button", name="Preview").last.click()
    fay.get_by_role("button", name="Propose to The Valley").click()
    expect(fay.locator("#upward")).to_contain_text("Not yet taken up")

    gus.goto(hall.place(hall.others["Mill Row"]))
    open_pending_item(gus, "A seed library")
    assert find_barriers(gus) == []
    intercept_next(gus, "**/contents/2", lambda route: route.fulfill(body=b"b" * 70_000))
    gus.get_by_role("button", name="Take it up").click()
    expect(gus.locator("#upward [role=status]")).to_contain_text("does not match")

    def attach_closing(upload):
        _, copy = split_address(upload.request.url)
        closing = {"on": parse_operation_id(copy), "balances": bytes(32)}
        hall.node.say(VALLEY[1], parse_operation_id(valley), "book.close", closing, needs=[copy])
        upload.continue_()

    intercept_next(gus, f"**/c/{valley}/operations/*/contents/2", attach_closing)
    gus.get_by_role("button", name="Take it up").click()
    expect(gus.locator("#upward [role=status]")).to_contain_text("closes our accounts")
    expect(fay.locator("#upward")).to_contain_text("Not yet taken up")
    gus.get_by_role("button", name="Take it up").click()
    for phone in (gus, fay):
        expect(phone.locator("#upward")).to_contain_text("Taken up to The Valley, word for word")


@covered_by(
    "tests/life/test_middle_tier.py::test_a_suggestion_for_the_regions_text_passes_through_the_district",
    "tests/pages/test_upward_proposals.py::test_the_delegates_phone_copies_only_the_signed_bytes",
)
def test_a_members_suggestion_for_the_federations_text_reaches_it(hall, fay, gus):
    valley = hall.others["The Valley"].council.id
    text = hall.node.say(VALLEY[1], valley, "proposal.open", {"title": 0, "text": 1}, ("Dues", "Ten a month."))
    fay.goto(f"{hall.place(hall.others['Mill Row'])}/question/{format_operation_id(text)}")
    fay.get_by_role("link", name="Suggest a change").click()
    expect(fay.locator("#text")).to_have_value("Ten a month.")
    fay.get_by_role("button", name="Preview").last.click()
    fay.get_by_role("button", name="Suggest it").click()
    expect(fay.locator("#buttons [role=status]")).to_contain_text("would not change anything")
    fay.get_by_role("button", name="Write").click()
    fay.locator("#text").fill("Eight a month.")
    fay.locator("#note").fill("Rents have risen.")
    fay.get_by_role("button", name="Preview").last.click()
    fay.get_by_role("button", name="Suggest it").click()
    expect(fay.locator("#upward")).to_contain_text("Not yet taken up")

    gus.goto(hall.place(hall.others["Mill Row"]))
    open_pending_item(gus, "suggests a change")
    expect(gus.locator("#upward")).to_contain_text("Old wording: “Ten a month.”")
    expect(gus.locator("#upward")).to_contain_text("Rents have risen.")
    assert find_barriers(gus) == []
    gus.get_by_role("button", name="Take it up").click()
    expect(fay.locator("#upward")).to_contain_text("It is a suggestion there.")
    fay.get_by_role("link", name="Read the text of The Valley").click()
    expect(fay.locator("#debate")).to_contain_text("New wording: “Eight a month.”")
    expect(fay.locator("#debate")).to_contain_text("Rents have risen.")
