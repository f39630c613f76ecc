"""Nine people work out rules of 40 paragraphs, decide them, and amend them."""

import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.editor import propose_text
from tests.pages.halls import (
    BEN,
    CLEO,
    Phones,
    RunningHall,
    admit_member,
    find_barriers,
    hide_pages,
    put_phone_away,
    run_hall,
    wait_until_idle,
)
from tests.pages.messages import suggest
from tests.pages.signatures import sign_assents, split_address
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.harness.repetitions import covered_by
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
    ("Ana", FEE, FEE.replace("30", "20")),
    ("Ana", rule("Water", 3), ""),
    ("Ana", rule("Tools", 3), rule("Tools", 3) + "\n- Whoever breaks a tool says so."),
]
WITHOUT_PHONE = [("Hugo", FEE, FEE.replace("30", "60")), ("Gül", FEE, FEE.replace("March", "May"))]
OFFLINE = [("Dan", DOGS, "- Dogs are welcome on a lead."), ("Dan", *slower("Animals", 2))]


@pytest.fixture(scope="module")
def garden(tmp_path_factory: pytest.TempPathFactory, real_time_moot: PreloadedMoot) -> Iterator[RunningHall]:
    charter = small_charter("Linden Garden", rules=[NEWEST_RULES])
    world = World(PEOPLE["Cleo"], charter, clock=time.time_ns() // 1_000_000 - 30 * 86_400_000, named=True)
    for number, name in enumerate(NAMES[1:], 1):
        admit_member(world, PEOPLE[name], [PEOPLE[other] for other in NAMES[:number]])
    with run_hall(tmp_path_factory.mktemp("garden") / "home", others=[world], warm=real_time_moot) as hall:
        yield hall


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).first.click()


def read_decided(garden: RunningHall, proposal: str) -> dict:
    council = format_operation_id(garden.others["Linden Garden"].council.id)
    answer = garden.node.ask("GET", f"/v1/councils/{council}/proposals/{proposal}")
    return next(one for one in answer["versions"] if one["version"] == answer["adopted"]["version"])


@covered_by(
    "tests/unit/web/pages/test_proposal_texts.py::test_an_agreement_stays_with_its_version_and_every_change_is_listed",
    "tests/pages/test_changed_texts.py::test_a_suggestion_survives_a_new_text",
    "tests/unit/web/pages/test_blocked_texts.py::test_the_filled_button_on_a_text_in_force_leads_to_an_amendment",
    "tests/pages/test_editor.py::test_pasted_rules_become_a_draft_that_takes_suggestions_in",
    "tests/pages/test_shown_motions.py::test_rare_honest_forms_are_signed",
    "tests/unit/web/pages/test_proposal_texts.py::test_a_conflict_is_asked_and_an_answer_never_applies_to_other_wordings",
)
def test_nine_people_revise_their_rules_and_decide_them(browser: Browser, garden: RunningHall) -> None:
    with Phones(browser, garden.url) as phones:
        phone = {name: phones.of(PEOPLE[name], council="Linden Garden") for name in ("Cleo", "Ana", "Dan")}
        cleo, ana, dan = phone["Cleo"], phone["Ana"], phone["Dan"]
        cleo.goto(f"{cleo.url}/new?what=proposal")
        propose_text(cleo, "Garden rules", RULES, rule=True)
        expect(cleo.locator("#text .pressable > p")).to_have_count(40)
        address = cleo.url
        council, proposal = split_address(address)
        for page in (ana, dan):
            page.goto(address)
        press(ana, "Yes, I agree")
        expect(ana.get_by_role("heading", name="You agree.")).to_be_visible()

        wait_until_idle(dan)
        dan.context.set_offline(True)
        with hide_pages(cleo):
            for name, paragraph, wording in (*OFFLINE, *ONLINE):
                suggest(phone[name], paragraph, wording)
            for name, paragraph, wording in WITHOUT_PHONE:
                body, text = {"on": parse_operation_id(proposal), "text": 0}, RULES.replace(paragraph, wording)
                garden.node.say(PEOPLE[name], parse_operation_id(council), "proposal.suggest", body, [text], [proposal])
        expect(dan.locator(".unsent")).to_have_count(len(OFFLINE))

        # Cleo changes the text before the suggestions that were written offline arrive.
        own = slower("Meetings", 0)
        suggest(cleo, *own, button="Suggest and preview")
        press(cleo, "Propose and agree")
        expect(cleo.locator("#text .pressable > p", has_text=own[1])).to_be_visible()
        expect(ana.get_by_text("The text has changed since you opened this page.")).to_be_visible()
        dan.context.set_offline(False)
        uses = cleo.get_by_role("link", name="Use this")
        expect(uses).to_have_count(len(ONLINE) + len(WITHOUT_PHONE) + len(OFFLINE))
        put_phone_away(ana)
        put_phone_away(dan)

        takes = [link.get_attribute("href").partition("?")[2] for link in uses.all()]
        cleo.goto(f"{address}/change?{'&'.join(takes)}")
        expect(cleo.get_by_role("radio", checked=True)).to_have_count(0)
        cleo.get_by_role("radio", name="The fee is 20 euros a year.").check()
        press(cleo, "See the new text")
        press(cleo, "Propose and agree")
        expect(cleo.locator("#text .pin")).to_have_text("Hugo suggests a change")

        ana.goto(address)
        expect(ana.locator("#answer")).to_contain_text("things changed since you agreed")
        press(ana, "I still agree")
        expect(ana.get_by_role("heading", name="You agree.")).to_be_visible()
        expect(ana.get_by_text("to an earlier text")).to_have_count(0)
        ana.close()
        dan.goto(address)
        press(dan, "Yes, I agree")
        expect(dan.get_by_role("heading", name="You agree.")).to_be_visible()
        dan.close()
        latest = garden.node.ask("GET", f"/v1/councils/{council}/proposals/{proposal}")["versions"][-1]["version"]
        sign_assents(garden.node, council, latest, [PEOPLE["Eva"], PEOPLE["Finn"]])
        expect(cleo.get_by_text("We decided this today: 5 of us agreed.")).to_be_visible()

    expected = RULES.replace(FEE, FEE.replace("30", "20").replace("March", "May")).replace(*own)
    for _, paragraph, wording in (*ONLINE[1:], *OFFLINE):
        expected = expected.replace(f"\n{paragraph}", f"\n{wording}" if wording else "")
    assert read_decided(garden, proposal)["text"] == expected


@covered_by(
    "tests/unit/web/pages/test_proposal_texts.py::test_an_agreement_stays_with_its_version_and_every_change_is_listed",
    "tests/pages/test_changed_texts.py::test_a_suggestion_survives_a_new_text",
    "tests/unit/web/pages/test_blocked_texts.py::test_the_filled_button_on_a_text_in_force_leads_to_an_amendment",
    "tests/pages/test_editor.py::test_pasted_rules_become_a_draft_that_takes_suggestions_in",
    "tests/pages/test_shown_motions.py::test_rare_honest_forms_are_signed",
)
def test_offline_suggestions_and_an_agreement_move_to_a_newer_text(phones: Phones, hall: RunningHall) -> None:
    council = hall.world.council.id
    proposal = hall.node.say(BEN, council, "proposal.open", {"title": 0, "text": 1}, ["Plot rules", RULES])
    needs = [format_operation_id(proposal)]
    address = f"{hall.path}/p/{needs[0]}"
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
    hall.node.say(CLEO, council, "motion.move", {"effect": effect}, needs=needs)
    cleo = phones.of(CLEO, fresh=True)
    cleo.goto(address)
    expect(cleo.locator("#text .pressable > p")).to_have_count(40)
    cleo.context.set_offline(True)
    suggest(cleo, DOGS, f"{DOGS}\n- Cats too.")
    suggest(cleo, rule("Water", 3), "")
    expect(cleo.locator(".unsent")).to_have_count(2)
    newer = RULES.replace(*slower("Meetings", 0))
    hall.node.say(
        BEN, council, "proposal.amend", {"proposal": proposal, "replaces": proposal, "text": 0}, [newer], needs
    )
    cleo.context.set_offline(False)
    expect(cleo.locator(".unsent")).to_have_count(0)

    cleo.goto(address)
    expect(cleo.locator("#answer")).to_contain_text("changed since you agreed")
    press(cleo, "I still agree")
    expect(cleo.get_by_role("heading", name="You agree.")).to_be_visible()
    wait_until_idle(cleo)
    versions = hall.node.ask("GET", "/v1/councils/{}/proposals/{}".format(*split_address(address)))["versions"]
    assert [len(one["agree"]) for one in versions] == [0, 1]

    uses = cleo.get_by_role("link", name="Use this")
    expect(uses).to_have_count(2)
    takes = [link.get_attribute("href").partition("?")[2] for link in uses.all()]
    cleo.goto(f"{address}/change?{'&'.join(takes)}")
    merged = newer.replace(DOGS, f"{DOGS}\n- Cats too.").replace(f"\n{rule('Water', 3)}", "")
    expect(cleo.locator("textarea[name=text]")).to_have_value(merged)


def press_on_first_screen(page: Page, name: str, *changes: str) -> None:
    """Press a button that is in sight, uncovered, together with these changes."""
    wait_until_idle(page)
    marks, button = page.locator(".lamp ins"), page.get_by_role("button", name=name, exact=True)
    expect(marks).to_contain_text(list(changes))
    box, cover = button.bounding_box(), page.locator(".places:visible, #composer").bounding_box()
    assert 0 < marks.first.bounding_box()["y"] < box["y"] + box["height"] <= cover["y"] < 740
    assert page.evaluate("scrollY") == 0
    press(page, name)
    expect(page.get_by_text("You agree.").first).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_proposal_answers.py::test_an_amendment_opens_with_change_reason_objection_count_and_buttons",
    "tests/unit/web/pages/test_proposal_answers.py::test_an_overtaken_amendment_is_asked_again_as_a_merge_without_any_yes",
    "tests/pages/test_shown_motions.py::test_rare_honest_forms_are_signed",
    "tests/pages/test_shown_texts.py::test_agreement_is_signed_only_for_the_text_on_the_page",
)
def test_agreeing_to_an_amendment_and_agreeing_again_take_one_press_each(browser: Browser, garden: RunningHall) -> None:
    council = garden.others["Linden Garden"].council.id

    def say(name: str, kind: str, *texts: str, needs: bytes = council, **body) -> bytes:
        return garden.node.say(PEOPLE[name], council, kind, body, texts, [format_operation_id(needs)])

    def agree(version: bytes, replaces: bytes | None, first: str, *others: str) -> None:
        effect = {"kind": "adopt", "proposal": rules, "version": version, "replaces": replaces}
        motion = say(first, "motion.move", needs=version, effect=effect)
        for name in others:
            say(name, "motion.assent", needs=motion, motion=motion)

    def write(name: str, kind: str, *texts: str, **body) -> bytes:
        version = say(name, kind, *texts, "North is up.", text=0, files=[2], **body)
        say(name, "talk.names", "map.txt", needs=version, on=version, names=0)
        return version

    rules = write("Cleo", "proposal.open", RULES, "Shed rules", title=1)
    agree(rules, None, *NAMES[:5])
    with Phones(browser, garden.url, copies=0) as phones:
        size = {"width": 360, "height": 740}
        ines, dan = (phones.of(PEOPLE[name], council="Linden Garden", viewport=size) for name in ("Ines", "Dan"))
        address = f"{dan.url}/p/{format_operation_id(rules)}"
        dan.goto(address)
        expect(dan.get_by_text("We decided this today")).to_be_visible()
        amendment = {"proposal": rules, "replaces": rules, "note": 1, "needs": rules}
        dogs = write(
            "Dan", "proposal.amend", RULES.replace("outside", "leashed"), "Mine howls at the gate.", **amendment
        )
        plots = write("Bo", "proposal.amend", RULES.replace("2 weeks", "20 weeks", 1), "Too often.", **amendment)
        agree(dogs, rules, "Dan", "Ana")
        say("Eva", "comment.write", "✗ My children are afraid of them.", needs=dogs, on=dogs, text=0)
        ines.reload()
        press_on_first_screen(ines, "I agree", "leashed")

        agree(plots, rules, *NAMES[:5])
        expect(dan.get_by_text("The text has changed since you opened this page.")).to_be_visible()
        ines.reload()
        assert find_barriers(ines) == []
        press_on_first_screen(ines, "I still agree", "leashed", "20")
        dan.goto(f"{address}?text={format_operation_id(dogs)}")
        expect(dan.locator("#answer")).to_contain_text("1 agrees.")
        press_on_first_screen(dan, "I still agree", "leashed", "20")
        expect(dan.locator("#head")).to_contain_text("You and 1 other agree.")
        dan.get_by_role("link", name="Read the whole text").click()
        expect(dan.get_by_role("link", name="map.txt")).to_be_visible()
