"""Browser test of sharing a surplus: rating how hard each task is, adopting the split, and paying it out."""

from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import membership
from tests.pages.counted_ballots import hold_vote
from tests.pages.editor import propose_text
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, run_hall
from tests.pages.shortcuts import open_phone
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long


@pytest.fixture
def hall(tmp_path: Path) -> Iterator[RunningHall]:
    """A separate council and node, since this test would change everyone's hours in the shared one."""
    with run_hall(tmp_path / "home") as made:
        yield made


@pytest.fixture
def phones(browser: Browser, hall: RunningHall) -> Iterator[Phones]:
    """Phones that open the pages of the separate council."""
    with Phones(browser, hall.url, copies=0) as made:
        yield made


def record_work(hall: RunningHall, who: Person, task: str) -> None:
    """Record that `who` has spent two hours on a task for everyone, and let Cleo confirm it."""
    council = hall.world.council.id
    lines = sorted([[MEMBER_ACCOUNT, membership(hall.world, who), 120], [COMMON_ACCOUNT, b"", -120]])
    body = {"day": datetime.now().astimezone().date().isoformat(), "unit": "min", "lines": lines, "text": 0}
    entry = hall.node.say(who, council, "book.entry", body, [task])
    hall.node.say(CLEO, council, "book.sign", {"entries": [entry]}, needs=[format_operation_id(entry)])


def test_shares_come_first_and_a_changed_text_is_not_folded_away(browser: Browser, tmp_path: Path) -> None:
    def rate_tasks(world: World) -> None:
        marks = [(who, [3, 1]) for who in (ADA, BEN, CLEO)]
        hold_vote(world, "How hard?", "majority-judgement/1", ("stove", "roof"), marks, best=5)

    with run_hall(tmp_path / "home", past=rate_tasks) as hall, Phones(browser, hall.url, copies=0) as phones:
        record_work(hall, ADA, "stove")
        record_work(hall, BEN, "roof")
        ben = open_phone(phones, BEN, f"{hall.path}/effort")
        ben.get_by_label("How much?").fill("160 EUR")
        ben.get_by_role("button", name="Work out the shares").click()
        expect(ben.locator("#shares .value")).to_have_text(["€120.00", "€40.00"])
        text = ben.get_by_label("The text we agree on")
        expect(text).to_be_hidden()
        ben.get_by_text("Read or change the text").click()
        text.fill("Ben gets it all.")
        ben.reload()
        expect(text).to_have_value("Ben gets it all.")
        expect(text).to_be_visible()


@covered_by(
    "tests/unit/features/test_till_surplus.py::test_shares_follow_from_the_hours_and_the_rating_of_each_task",
    "tests/unit/features/test_till_surplus.py::test_an_agreed_surplus_is_paid_out_and_each_member_confirms_their_share",
    "tests/pages/test_surplus_sharing.py::test_shares_come_first_and_a_changed_text_is_not_folded_away",
    "tests/pages/test_money.py::test_shared_bill_is_settled_and_a_receipt_is_refunded",
)
def test_tasks_are_rated_and_an_adopted_surplus_is_paid_out(phones: Phones, hall: RunningHall) -> None:
    record_work(hall, ADA, "stove")
    record_work(hall, BEN, "roof")
    ada = open_phone(phones, ADA, f"{hall.path}/effort")
    ada.get_by_label("Which tasks?").fill("stove\nroof")
    ada.get_by_role("button", name="Ask everyone").click()
    expect(ada.get_by_role("heading", name="How hard is each task?")).to_be_visible()
    vote = ada.url.rpartition("/")[2]
    council = format_operation_id(hall.world.council.id)
    asked = hall.node.ask("GET", f"/v1/councils/{council}/ballots/{vote}")["question"]
    assert asked["seats"] == len(asked["options"]), "people want to know the marks of all, and choose none"

    # The log has no name for Ada, so her membership identifies her.
    called = format_operation_id(membership(hall.world, ADA))[-6:]
    # The payments follow from the text that people read.
    ada.goto(f"{hall.path}/new?what=proposal")
    ada.get_by_label("What should happen?").fill("The surplus of May")
    ada.get_by_label("The text").fill(
        f"By {vote}:\n- {called}: 20.00 EUR (2 hours)\n- Ben: 10.50 EUR (2 hours)\n= 30.50 EUR"
    )
    propose_text(ada)
    expect(ada.get_by_role("heading", name="The surplus of May")).to_be_visible()
    expect(ada.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
    proposal = hall.node.ask("GET", f"/v1/councils/{council}/proposals/{ada.url.rpartition('/')[2]}")
    motion = proposal["motions"][0]["motion"]
    hall.node.say(CLEO, hall.world.council.id, "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion])
    expect(ada.get_by_text("We decided this today")).to_be_visible()
    ada.goto(f"{hall.path}/effort")
    pay = ada.get_by_role("button", name="I’ve paid it out")
    expect(pay).to_be_visible()
    pay.click()
    expect(ada.get_by_text("€10.50. Paid. Waiting for them to confirm.")).to_be_visible()
    expect(ada.get_by_text("€20.00. Another treasurer has to confirm this.")).to_be_visible()
    ben = open_phone(phones, BEN, f"{hall.path}/till")
    ben.get_by_role("button", name="Yes: The common fund paid you €10.50.").click()
    expect(ada.get_by_text("€10.50. Received.")).to_be_visible()
