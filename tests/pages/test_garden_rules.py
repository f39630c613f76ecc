"""Nine people work out rules of 40 paragraphs on their phones, and decide them."""

import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from protocol.council.charter import NEWEST_RULES
from protocol.ids import format_operation_id
from tests.pages.halls import Phones, RunningHall, admit_member, find_barriers, run_hall, wait_until_interactive
from tests.small_councils import Person, World, small_charter
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long

NAMES = ("Cleo", "Ana", "Bo", "Dan", "Eva", "Finn", "Gül", "Hugo", "Ines")
PEOPLE = {name: Person(name, 1) for name in NAMES}  # other keys than those of their namesakes in Mill Lane
SUBJECTS = ("Plots", "Water", "Tools", "Compost", "Guests", "Animals", "Money", "Meetings")
WORDS = ("north", "east", "south", "west")


def rule(subject: str, number: int) -> str:
    return f"- {subject} on the {WORDS[number]} side are checked every {number + 2} weeks."


FEE, DOGS = "The fee is 30 euros a year. It is due on the first of March.", "- Dogs stay outside."
SECTIONS = [[f"# {subject}", *(rule(subject, number) for number in range(4))] for subject in SUBJECTS]
SECTIONS[6][1], SECTIONS[5][1] = FEE, DOGS
RULES = "\n\n".join("\n".join(section) for section in SECTIONS)


def slower(subject: str, number: int) -> tuple[str, str]:
    return rule(subject, number), rule(subject, number).replace(f"every {number + 2} weeks", "once a season")


ONLINE = [
    ("Eva", FEE, FEE.replace("30", "20")),
    ("Hugo", FEE, FEE.replace("30", "60")),
    ("Gül", FEE, FEE.replace("March", "May")),
    ("Ana", *slower("Plots", 0)),
    ("Ana", *slower("Plots", 1)),
    ("Bo", *slower("Water", 2)),
    ("Bo", rule("Water", 3), ""),
    ("Finn", *slower("Tools", 0)),
    ("Finn", rule("Tools", 3), rule("Tools", 3) + "\n- Whoever breaks a tool says so."),
    ("Hugo", *slower("Meetings", 3)),
    ("Eva", *slower("Guests", 1)),
]
OFFLINE = [
    ("Dan", DOGS, "- Dogs are welcome on a lead."),
    ("Dan", *slower("Animals", 2)),
    ("Ines", *slower("Compost", 0)),
    ("Ines", *slower("Compost", 3)),
]


@pytest.fixture
def garden(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[RunningHall]:
    charter = small_charter("Linden Garden", rules=[NEWEST_RULES])
    world = World(PEOPLE["Cleo"], charter, clock=time.time_ns() // 1_000_000 - 30 * 86_400_000, named=True)
    for number, name in enumerate(NAMES[1:], 1):
        admit_member(world, PEOPLE[name], [PEOPLE[other] for other in NAMES[:number]])
    with run_hall(tmp_path / "home", others=[world], warm=warm_moot) as hall:
        yield hall


class Presses:
    """Presses things on the pages, and counts the presses of each step."""

    def __init__(self) -> None:
        self.step, self.counts = "", Counter[str]()

    def __call__(self, target: Locator) -> None:
        wait_until_interactive(target.page)
        target.click()
        self.counts[self.step] += 1


def button(page: Page | Locator, name: str) -> Locator:
    return page.get_by_role("button", name=name, exact=True)


def open_paragraph(press: Presses, page: Page, paragraph: str, action: str) -> None:
    press(page.locator("#text .pressable > p", has_text=paragraph))
    press(button(page.get_by_role("dialog"), action))


def suggest(press: Presses, page: Page, paragraph: str, wording: str) -> None:
    open_paragraph(press, page, paragraph, "Suggest a change")
    expect(page.get_by_label("Write it your way")).to_have_value(paragraph)
    page.get_by_label("Write it your way").fill(wording)
    press(button(page, "Suggest it"))
    expect(page.get_by_role("dialog")).to_be_hidden()


def test_nine_people_revise_their_rules_and_decide_them(browser: Browser, garden: RunningHall) -> None:
    council = garden.others["Linden Garden"].council.id
    home, press = f"{garden.url}/c/{format_operation_id(council)}", Presses()
    with Phones(browser, garden.url) as phones:
        phone = {name: phones.of(who, council="Linden Garden") for name, who in PEOPLE.items()}
        cleo = phone["Cleo"]

        press.step = "propose"
        cleo.goto(f"{home}/new?what=proposal")
        cleo.locator("[name=title]").fill("Garden rules")
        cleo.locator("[name=text]").fill(RULES)
        press(button(cleo, "Propose a rule"))
        expect(cleo.locator("#text .pressable > p")).to_have_count(40)
        address = cleo.url
        for page in phone.values():
            page.goto(address)

        press.step = "agree"
        press(button(phone["Ana"], "Yes, I agree"))
        expect(phone["Ana"].get_by_role("heading", name="You agree.")).to_be_visible()

        press.step = "suggest"
        for name, paragraph, wording in OFFLINE:
            wait_until_interactive(phone[name])
            phone[name].context.set_offline(True)
            suggest(press, phone[name], paragraph, wording)
            expect(phone[name].locator("#text .unsent", has_text=wording)).to_be_visible()
        for name, paragraph, wording in ONLINE:
            suggest(press, phone[name], paragraph, wording)
        expect(cleo.get_by_role("heading", name="11 suggestions")).to_be_visible()

        press.step = "comment on a paragraph"
        open_paragraph(press, phone["Bo"], FEE, "Comment")
        phone["Bo"].get_by_label("What do you want to say about it?").fill("Does that include water?")
        press(button(phone["Bo"].get_by_role("dialog"), "Send"))
        expect(cleo.get_by_role("link", name="3 suggestions · 1 comment")).to_be_visible()

        # Cleo changes the text before the suggestions that were written offline arrive.
        press.step = "change a paragraph"
        own = slower("Meetings", 0)
        open_paragraph(press, cleo, own[0], "Change it")
        cleo.get_by_label("Write it your way").fill(own[1])
        press(button(cleo, "Propose and agree"))
        expect(cleo.locator("#text .pressable > p", has_text=own[1])).to_be_visible()
        # An open page keeps the text that its reader has read.
        expect(phone["Bo"].get_by_text("The text has changed since you opened this page.")).to_be_visible()
        for name in ("Dan", "Ines"):
            phone[name].context.set_offline(False)
        expect(cleo.get_by_role("heading", name="15 suggestions")).to_be_visible()
        assert find_barriers(cleo) == []

        press.step = "take in"
        for box in cleo.get_by_label("Use this").all():
            press(box)
        expect(cleo.get_by_text("Chosen: 15. Nothing has changed yet.")).to_be_visible()
        press(button(cleo, "See the new text"))
        expect(cleo.get_by_role("heading", name="Which wording do you want?")).to_be_visible()
        expect(cleo.get_by_role("group")).to_have_count(1)
        expect(cleo.get_by_role("radio", checked=True)).to_have_count(0)
        assert find_barriers(cleo) == []
        press(cleo.get_by_role("radio", name="The fee is 20 euros a year."))
        press(button(cleo, "See the new text"))
        expect(cleo.get_by_role("heading", name="Check your new text")).to_be_visible()
        assert find_barriers(cleo) == []
        press(button(cleo, "Propose and agree"))
        expect(cleo.get_by_role("heading", name="1 suggestion")).to_be_visible()
        expect(cleo.locator("#suggestions .card")).to_contain_text("Hugo suggests")

        press.step = "agree again"
        ana = phone["Ana"]
        ana.goto(address)
        expect(ana.get_by_role("heading", name="things changed since you agreed")).to_be_visible()
        assert find_barriers(ana) == []
        press(button(ana, "I still agree"))
        expect(ana.get_by_role("heading", name="You agree.")).to_be_visible()
        expect(ana.get_by_text("to an earlier text")).to_have_count(0)

        press.step = "agree"
        for name in ("Dan", "Eva", "Ines"):
            phone[name].goto(address)
            press(button(phone[name], "Yes, I agree"))
            expect(phone[name].get_by_role("heading", name="You agree")).to_be_visible()
        expect(cleo.get_by_text("We decided this today: 5 of us agreed.")).to_be_visible()

    expected = RULES.replace(FEE, FEE.replace("30", "20").replace("March", "May")).replace(*own)
    for _, paragraph, wording in (*ONLINE[3:], *OFFLINE):
        expected = expected.replace(f"\n{paragraph}", f"\n{wording}" if wording else "")
    decided = garden.node.ask(
        "GET", f"/v1/councils/{format_operation_id(council)}/proposals/{address.rpartition('/')[2]}"
    )
    assert [one["text"] for one in decided["versions"] if one["version"] == decided["adopted"]["version"]] == [expected]
    assert press.counts == {
        "propose": 1,
        "agree": 4,
        "suggest": 3 * 15,
        "comment on a paragraph": 3,
        "change a paragraph": 3,
        "take in": 15 + 4,
        "agree again": 1,
    }
