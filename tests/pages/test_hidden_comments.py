"""Browser tests of hiding a comment for a public reason, appealing, muting a person, and deleting a comment."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.shortcuts import fetch_text, open_phone, sign_text_on
from tests.support.pages.phone_proposals import HOSTILE


@pytest.mark.long
def test_comment_is_hidden_for_a_reason_and_shown_again(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A noticeboard", "Of cork.")
    comment = sign_text_on(hall, CLEO, address, "Whoever wants this is a fool.")
    ben = open_phone(phones, BEN, f"{hall.path}/w/{comment}")
    ben.get_by_text("Hide this for everyone").click()
    ben.get_by_label("Why?").fill(f"It calls names. {HOSTILE[:200]}")
    ben.get_by_role("button", name="Hide it", exact=True).click()
    expect(ben.get_by_role("heading", name="This is hidden")).to_be_visible()
    ben.get_by_role("link", name="Back", exact=True).click()
    expect(ben.get_by_text("Whoever wants this is a fool.")).to_be_hidden()
    expect(ben.locator("#talk")).to_contain_text("Hidden: “It calls names. <script>".replace("“", ""))
    ben.get_by_text("It calls names").click()
    expect(ben.get_by_text("Whoever wants this is a fool.")).to_be_visible()
    put_phone_away(ben)

    # Authors learn that their comment is hidden, and can ask all others to decide.
    cleo = phones.of(CLEO)
    cleo.get_by_role("link", name="Ben would like to hide your comment.").click()
    cleo.get_by_role("button", name="Ask to show it").click()
    expect(cleo.get_by_text("You have asked the others")).to_be_visible()
    assert "Cleo asks for their hidden comment to be shown again." in fetch_text(hall, ADA, hall.path)
    ada = open_phone(phones, ADA, cleo.url)
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="Show it again").click()
    expect(ada.get_by_role("heading", name="Someone wants this hidden")).to_be_visible()
    put_phone_away(ada)

    # She can also delete the comment herself.
    cleo.get_by_role("button", name="Delete what I wrote").click()
    expect(cleo.get_by_text("This was deleted.")).to_be_visible()
    assert "This was deleted." in fetch_text(hall, ADA, address)


@pytest.mark.long
def test_person_is_muted_on_one_phone_only(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A choir", "On Mondays.")
    comment = sign_text_on(hall, ADA, address, "I sing loudest of all.")
    ben = open_phone(phones, BEN, f"{hall.path}/w/{comment}")
    ben.get_by_text("for a while?").click()
    ben.get_by_role("button", name="Mute").click()
    expect(ben.get_by_role("button", name="Unmute")).to_be_visible()
    ben.goto(address)
    expect(ben.get_by_text("I sing loudest of all.")).to_be_hidden()
    other = open_phone(phones, ADA, address)
    expect(other.get_by_text("I sing loudest of all.")).to_be_visible()
    ben.goto(f"{hall.path}/me?show=muted")
    ben.get_by_role("button", name="Unmute").click()
    expect(ben.locator("#unread")).to_have_text("No one")
    ben.goto(address)
    expect(ben.get_by_text("I sing loudest of all.")).to_be_visible()


@pytest.mark.long
def test_summary_of_reasons_keeps_its_earlier_versions(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A goat", "For the meadow.")
    sign_text_on(hall, ADA, address, "It eats the grass.")
    sign_text_on(hall, ADA, address, "For it: no mower.", "talk.summary")
    ben = open_phone(phones, BEN, address)
    ben.locator("#rarely > summary").click()
    ben.get_by_label("What are the reasons for and against?").fill("Against it: the smell.")
    ben.get_by_role("button", name="Save the summary").click()
    expect(ben.locator("#reasons .sheet")).to_contain_text("Against it: the smell.")
    expect(ben.locator("#reasons .sheet")).to_contain_text("Summary by Ben")
    assert find_barriers(ben) == []
    ben.get_by_text("Earlier summaries", exact=True).click()
    expect(ben.locator("#reasons .talk")).to_contain_text("For it: no mower.")


def test_only_members_can_be_muted(hall: RunningHall) -> None:
    path = hall.path.removeprefix(hall.url)
    headers = sign_in_headers(hall, BEN)
    (proposal, *_) = hall.world.council.discussion.proposals
    for member in (format_operation_id(proposal), "", "nobody"):
        assert post_json(hall, f"{path}/unread", {"member": member, "muted": True}, **headers).status in (400, 403), (
            member
        )
    response = send_request(
        hall, "GET", f"{path}/w/{format_operation_id(hall.world.council.id)}", cookie=headers["cookie"]
    )
    assert response.status == 403, "the founding is no word in the talk"
