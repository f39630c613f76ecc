"""Browser tests of hiding a comment for a public reason, appealing, muting a person, and deleting a comment."""

import pytest
from playwright.sync_api import expect

from protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers
from tests.pages.messages import open_more, send_message
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.test_main_pages import HOSTILE


@pytest.mark.long
def test_comment_is_hidden_for_a_reason_and_shown_again(phones: Phones, hall: RunningHall) -> None:
    ada, ben, cleo = phones.of(ADA), phones.of(BEN), phones.of(CLEO)
    address = hall.proposes(ADA, "A noticeboard", "Of cork.")
    cleo.goto(address)
    send_message(cleo, "Whoever wants this is a fool.")
    ben.goto(address)
    open_more(ben, "is a fool")
    ben.get_by_text("Hide this for everyone").click()
    ben.get_by_label("Why?").fill(f"It calls names. {HOSTILE[:200]}")
    ben.get_by_role("button", name="Hide it", exact=True).click()
    expect(ben.get_by_role("heading", name="This is hidden")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_role("link", name="Back", exact=True).click()
    expect(ben.get_by_text("Whoever wants this is a fool.")).to_be_hidden()
    expect(ben.locator("#talk")).to_contain_text("Hidden: “It calls names. <script>".replace("“", ""))
    ben.get_by_text("It calls names").click()
    expect(ben.get_by_text("Whoever wants this is a fool.")).to_be_visible()

    # Authors learn that their comment is hidden, and can ask all others to decide.
    cleo.goto(hall.path)
    cleo.get_by_role("link", name="Ben would like to hide your comment.").click()
    cleo.get_by_role("button", name="Ask to show it").click()
    expect(cleo.get_by_text("You have asked the others")).to_be_visible()
    ada.goto(hall.path)
    expect(ada.locator("#turns")).to_contain_text("Cleo asks for their hidden comment to be shown again.")
    ada.goto(cleo.url)
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="Show it again").click()
    expect(ada.get_by_role("heading", name="Someone wants this hidden")).to_be_visible()

    # She can also delete the comment herself.
    cleo.get_by_role("button", name="Delete what I wrote").click()
    expect(cleo.get_by_text("This was deleted.")).to_be_visible()
    ada.goto(address)
    expect(ada.locator("#talk")).to_contain_text("This was deleted.")


@pytest.mark.long
def test_person_is_muted_on_one_phone_only(phones: Phones, hall: RunningHall) -> None:
    ada, ben = phones.of(ADA), phones.of(BEN)
    ada.goto(hall.proposes(ADA, "A choir", "On Mondays."))
    send_message(ada, "I sing loudest of all.")
    ben.goto(ada.url)
    open_more(ben, "I sing loudest")
    ben.get_by_text("for a while?").click()
    ben.get_by_role("button", name="Mute").click()
    expect(ben.get_by_role("button", name="Unmute")).to_be_visible()
    ben.goto(ada.url)
    expect(ben.get_by_text("I sing loudest of all.")).to_be_hidden()
    ada.reload()
    expect(ada.get_by_text("I sing loudest of all.")).to_be_visible()
    ben.goto(f"{hall.path}/me?show=muted")
    ben.get_by_role("button", name="Unmute").click()
    expect(ben.locator("#unread")).to_have_text("No one")
    ben.goto(ada.url)
    expect(ben.get_by_text("I sing loudest of all.")).to_be_visible()


@pytest.mark.long
def test_summary_of_reasons_keeps_its_earlier_versions(phones: Phones, hall: RunningHall) -> None:
    ada, ben = phones.of(ADA), phones.of(BEN)
    ada.goto(hall.proposes(ADA, "A goat", "For the meadow."))
    send_message(ada, "It eats the grass.")
    for phone, words in ((ada, "For it: no mower."), (ben, "For it: no mower. Against it: the smell.")):
        phone.goto(ada.url)
        phone.locator("#rarely > summary").click()
        phone.get_by_label("What are the reasons for and against?").fill(words)
        phone.get_by_role("button", name="Save the summary").click()
        expect(phone.locator("#reasons .sheet")).to_contain_text(words)
    assert find_barriers(ben) == []
    ben.get_by_text("Earlier summaries", exact=True).click()
    expect(ben.locator("#reasons .talk")).to_contain_text("For it: no mower.")


def test_only_members_can_be_muted(hall: RunningHall) -> None:
    path = hall.path.removeprefix(hall.url)
    headers = sign_in_headers(hall, BEN)
    (proposal, *_) = hall.world.council.talk.proposals
    for member in (format_operation_id(proposal), "", "nobody"):
        assert post_json(hall, f"{path}/unread", {"member": member, "muted": True}, **headers).status in (400, 403), (
            member
        )
    response = send_request(
        hall, "GET", f"{path}/w/{format_operation_id(hall.world.council.id)}", cookie=headers["cookie"]
    )
    assert response.status == 403, "the founding is no word in the talk"
