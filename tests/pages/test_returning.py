"""Test: a member who was away learns on one screen what was decided."""

import time

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, expect, find_barriers, run_hall
from tests.pages.tabs import open_tab
from tests.support.harness.repetitions import covered_by
from tests.support.pages.discussions import DAY, Street

RULES = """# 1. Quiet

It is quiet from 22:00 to 07:00, and on Sundays until 10:00.

# 2. Money

The treasurer may spend up to 2000 euros without asking."""
HAS_YELLOW = """() => {
  const probe = document.body.appendChild(document.createElement("i"));
  probe.style.color = "var(--lamp)";
  const shown = [...document.querySelectorAll("main *")].filter((one) => one.checkVisibility());
  return shown.some((one) => getComputedStyle(one).backgroundColor === getComputedStyle(probe).color);
}"""


def write_history(world):
    rules = world.proposal(ADA, "House rules", RULES)
    Street.adopt(world, rules)
    world.clock += 42 * DAY
    talk, text = Street.talk(world, CLEO, "Spring work day"), RULES
    for who, old, new in ((BEN, "2000", "200"), (ADA, "22:00", "23:00")):
        world.clock += 2 * DAY
        text = text.replace(old, new)
        Street.adopt(world, Street.propose_change(world, who, rules, text))
    Street.comment(world, BEN, talk, "@Cleo do you still have the key to the shed?")
    Street.comment(
        world, BEN, Street.talk(world, ADA, "The washing machine"), "Fixed. It was a sock, a red woollen one."
    )


@covered_by(
    "tests/unit/web/pages/test_home_news.py::test_returning_member_learns_what_changed_until_it_is_opened",
    "tests/unit/web/pages/test_home_news.py::test_marking_all_as_read_spares_what_arrived_after_the_page",
)
@pytest.mark.long
def test_decisions_of_18_days_take_no_press_and_one_screen(tmp_path, browser):
    with run_hall(tmp_path / "hall", past=write_history) as hall, Phones(browser, hall.url, copies=0) as phones:
        cleo = phones.of(CLEO, viewport={"width": 360, "height": 740})
        open_tab(cleo, "Topics")
        expect(cleo.get_by_role("link", name="Heat the hall")).to_contain_text("Your turn")
        assert cleo.evaluate(HAS_YELLOW)
        phones.aside(cleo)
        asked, council = hall.world.said[-1].operation.id, hall.world.council.id
        hall.node.say(ADA, council, "proposal.withdraw", {"proposal": asked}, needs=[format_operation_id(asked)])
        (visits,) = (one for one in cleo.context.cookies() if one["name"].rstrip("0123456789") == "seen")
        cleo.context.add_cookies([{**visits, "value": f"0.{time.time_ns() // 1_000_000 - 18 * DAY}"}])

        cleo.goto(hall.path)
        expect(cleo.locator("#day")).to_have_text("Since you were last here 18 days ago. Nothing is waiting for you.")
        expect(cleo.locator("#news ins")).to_have_text(["23:00", "200"])
        box = cleo.locator("#news-decided + ul").bounding_box()
        assert box["y"] + box["height"] < cleo.locator(".places").bounding_box()["y"]
        assert not cleo.evaluate(HAS_YELLOW)
        assert find_barriers(cleo) == []
        cleo.get_by_role("button", name="Mark all as read").click()
        expect(cleo.locator("#news")).to_be_hidden()
        cleo.goto(f"{hall.path}/proposals")
        expect(cleo.locator(".topics > li")).to_have_count(2)
        expect(cleo.locator(".count")).to_have_count(0)
        assert not cleo.evaluate(HAS_YELLOW)
