"""Browser tests of tasks that follow from decisions: who does them, by when, their progress and their review."""

import re
from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import BEN, CLEO, Phones, RunningHall, find_barriers, wait_until_done
from tests.pages.tabs import open_tab
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_proposals import HOSTILE


@covered_by(
    "tests/unit/views/queries/test_assignments.py::test_the_state_of_an_assignment_is_one_sentence",
    "tests/unit/cli/test_deed.py::test_decisions_are_assigned_to_members",
    "tests/pages/test_withdrawals.py::test_every_action_can_be_undone",
)
@pytest.mark.long
def test_decision_is_carried_out_and_reviewed(phones: Phones, hall: RunningHall) -> None:
    ben, cleo = phones.of(BEN), phones.of(CLEO)
    shelf = hall.proposes(BEN, "A shelf for the hall", "Of birch.")
    cleo.goto(shelf)
    cleo.get_by_role("button", name="Yes, I agree").click()
    expect(cleo.get_by_text("We decided this today")).to_be_visible()
    expect(cleo.get_by_text("No one has taken this on yet.")).to_be_visible()
    # Unassigned tasks are listed first. Other tests may have left some in the shared hall.
    ben.goto(f"{hall.path}/decided?todo=true")
    task = ben.locator("#tasks ~ ul li", has_text="A shelf for the hall")
    expect(task).to_have_text(re.compile("A shelf for the hall.*No one yet", re.DOTALL))
    expect(task.locator("xpath=preceding-sibling::li").filter(has_not_text="No one yet")).to_have_count(0)
    day = datetime.now(UTC).astimezone().date()
    today = day.isoformat()
    cleo.get_by_text("Deadline, and when to look at it again").click()
    cleo.get_by_label("By when?").fill(today)
    cleo.get_by_label("When should we look at it again?").fill(today)
    cleo.get_by_role("button", name="I’ll do it", exact=True).press("Enter")
    expect(cleo.get_by_text("You are doing this. How is it going?")).to_be_visible()
    assert find_barriers(cleo) == []

    # On that day the task is pending for its assignee, and for all members who have not reviewed it yet.
    cleo.goto(hall.path)
    expect(cleo.get_by_text("You took this on, and it is due. How is it going?")).to_be_visible()
    ben.goto(hall.path)
    expect(ben.get_by_text("We wanted to look at this again. Is it still right?")).to_be_visible()
    ben.goto(shelf)
    expect(ben.locator("#doing")).to_contain_text("Cleo will do this by")
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="It is still right").click()
    wait_until_done(ben, "It is still right")

    open_tab(ben, "Decided")
    expect(ben.locator("#tasks ~ ul li", has_text="A shelf for the hall")).to_contain_text("Cleo, by")
    # A review date in the past is allowed.
    on = shelf.rpartition("/")[2]
    again = {"on": parse_operation_id(on), "again": (day - timedelta(days=1)).isoformat()}
    hall.node.say(CLEO, hall.world.council.id, "talk.deed", again, needs=[on])
    cleo.goto(shelf)
    cleo.get_by_role("radio", name="It is done.").check()
    cleo.get_by_label("Anything to add?").fill(f"It holds a hundred books. {HOSTILE}")
    cleo.get_by_role("button", name="Give an update").click()
    expect(cleo.locator("#doing")).to_contain_text("Done by Cleo.")
    expect(cleo.locator("#doing .said")).to_contain_text("It holds a hundred books. <script>")
    expect(ben.locator("#tasks ~ ul li", has_text="A shelf for the hall")).to_have_count(0)
