"""Browser test of withdrawing a proposal, a vote, a task, a request to hide a comment, and a calendar address."""

from datetime import datetime, timedelta

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away, wait_until_done
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.support.harness.repetitions import covered_by


@pytest.mark.long
def test_every_action_can_be_undone(phones: Phones, hall: RunningHall) -> None:
    ben, council = sign_in_phone(phones, BEN), hall.world.council.id
    proposal = hall.proposes(BEN, "A kite", "For the meadow, in October.").rpartition("/")[2]
    comment = hall.node.say(
        CLEO,
        council,
        "comment.write",
        {"on": parse_operation_id(proposal), "text": 0},
        ["Kites are for fools."],
        [proposal],
    )
    comment_id = format_operation_id(comment)
    hall.node.say(
        ADA, council, "talk.hide", {"on": comment, "hidden": True, "reason": 0}, ["It calls names."], [comment_id]
    )
    hall.node.say(CLEO, council, "talk.hide", {"on": comment, "hidden": False}, needs=[comment_id])
    ben.goto(f"{hall.path}/w/{comment_id}")
    expect(ben.get_by_role("heading", name="Cleo asks for this to be shown again.")).to_be_visible()
    ben.get_by_label("Why?").fill("It does.")
    ben.get_by_role("button", name="Keep it hidden").click()
    ben.get_by_role("button", name="Show it after all").click()
    wait_until_done(ben, "Show it after all")
    ben.get_by_role("link", name="Back", exact=True).click()
    ben.locator("#rarely > summary").click()
    ben.get_by_role("button", name="Withdraw my proposal").click()
    expect(ben.get_by_text("Ben withdrew this")).to_be_visible()
    assert find_barriers(ben) == []
    put_phone_away(ben)

    ada = open_phone(phones, ADA, hall.asks("Do we paint the goor?"))
    ada.get_by_label("More about this vote").click()
    ada.get_by_role("button", name="Cancel this vote for everyone").click()
    expect(ada.get_by_text("This vote was cancelled, so it has no result.")).to_be_visible()
    put_phone_away(ada)

    decision = format_operation_id(next(iter(hall.world.council.ballot_box.ballots)))
    ben.goto(f"{hall.path}/b/{decision}")
    day = datetime.now().astimezone().date() + timedelta(days=400)
    ben.get_by_text("Deadline, and when to look at it again").click()
    ben.get_by_label("By when?").fill(day.isoformat())
    ben.get_by_role("button", name="Save the dates").click()
    expect(ben.locator("#doing")).to_contain_text(str(day.year))
    ben.get_by_role("button", name="I’ll do it", exact=True).click()
    expect(ben.get_by_text("You are doing this. How is it going?")).to_be_visible()
    assert find_barriers(ben) == []
    ben.context.clear_cookies()  # his session has expired meanwhile, which he need not notice
    ben.get_by_role("button", name="I can’t do it any more").click()
    expect(ben.get_by_role("button", name="I’ll do it", exact=True)).to_be_visible()
    ben.evaluate("self.print = () => (document.body.dataset.printed = 'yes')")
    ben.get_by_label("More about this vote").click()
    ben.get_by_role("button", name="Print").click()
    expect(ben.locator("body")).to_have_attribute("data-printed", "yes")

    ben.goto(f"{hall.path}/me?show=notifications")
    ben.get_by_text("In your calendar").click()
    ben.get_by_role("button", name="Create an address").click()
    expect(ben.locator("samp", has_text=".ics")).to_be_visible()
    ben.get_by_role("button", name="Turn off these addresses").click()
    expect(ben.get_by_role("button", name="Create an address")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_cancellations.py::test_everyone_sees_that_the_opener_asks_to_cancel",
    "tests/pages/test_withdrawals.py::test_every_action_can_be_undone",
)
@pytest.mark.long
def test_a_member_asks_to_cancel_a_lot(phones: Phones, hall: RunningHall) -> None:
    ben = open_phone(phones, BEN, hall.asks("Which tree do we fell?", "sortition/1", ["Oak", "Elm"]))
    ben.get_by_label("More about this vote").click()
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="Ask to cancel it").click()
    expect(ben.get_by_text("Ben asks to cancel this vote")).to_be_visible()
    expect(ben.locator("#signed")).to_contain_text("You asked to cancel: Which tree do we fell?")
    expect(ben.get_by_role("button", name="Ask to cancel it")).to_have_count(0)
