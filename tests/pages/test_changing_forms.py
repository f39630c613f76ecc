"""A yes does what the screen said, also if the council changes between loading a page, typing and pressing."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, Request, Route, expect

from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Operation, decode_envelope
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import membership
from tests.life.predictions.law import Fault
from tests.life.predictions.signing_law import Press, judge_presses
from tests.pages.changing_forms import SCENES, Scene, Stage, prepare_short_term, read_time
from tests.pages.halls import ADA, BEN, CLEO, Phones, admit_member, intercept_next, run_hall, unfold, wait_until_idle
from tests.pages.shortcuts import sign_in_phone, sign_text_on
from tests.pages.signatures import sign_votes, split_address
from tests.pages.votes import expect_sent
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by, repetitions
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long

_NOTE_UPDATES = """document.addEventListener("renewed", ({ detail }) => (self.shownAt = Number(detail.getElementById("hours").dataset.now)))"""
_GONE = "can no longer be done here"
_READ_FIELD = "(field) => field.selectedOptions?.[0].text ?? (field.type === 'checkbox' ? field.checked : field.value)"


@dataclass
class Play:
    """Ada's phone in a scene, and the operations that it has sent."""

    us: Stage
    scene: Scene
    phone: Page
    sent: list[Operation] = field(default_factory=list)

    def note_request(self, request: Request) -> None:
        if request.method == "POST" and request.url.endswith("/operations"):
            data = request.post_data_buffer
            envelopes = decode(data, len(data)) if "/c/" in request.url else [data]
            self.sent += [decode_envelope(one).operation for one in envelopes]

    def list_fields(self):
        form = self.phone.locator(self.scene.beside or self.scene.form)
        return [(form.locator(selector), value) for selector, value in self.scene.typed.items()]

    def focus(self) -> None:
        for control, _ in self.list_fields()[:1]:
            unfold(control)
            control.focus()

    def type(self) -> None:
        for control, value in self.list_fields():
            unfold(control)
            if isinstance(value, bool):
                control.set_checked(value)
            elif control.evaluate("(field) => field.matches('select')"):
                control.select_option(label=value)
            else:
                control.fill(value)

    def chatter(self) -> None:
        """Let Cleo write something that concerns no form, and wait until the page has been updated."""
        before = read_time()
        self.us.say(CLEO, "proposal.open", {"title": 0, "text": 0}, texts=(f"A party at {before}",))
        self.phone.wait_for_function("(at) => self.shownAt >= at", arg=before)

    def change(self) -> None:
        self.scene.change()
        self.chatter()

    def press(self) -> Press:
        form = self.phone.locator(self.scene.form)
        unfold(form)
        screen = self.phone.inner_text("main")
        form.locator("button:not([type])").first.click()
        wait_until_idle(self.phone)
        signed = [self.scene.read(one.body) for one in self.sent if one.kind in self.scene.kind.split()]
        if signed:
            return Press(screen, signed[self.scene.place], "", is_kept=True)
        message = " ".join(self.phone.locator("main [role=status]").all_inner_texts())
        is_kept = all(control.evaluate(_READ_FIELD) == value for control, value in self.list_fields())
        return Press(screen, None, message, is_kept)

    def press_until_signed(self) -> list[Press]:
        """Press at most twice. In between, something unrelated happens."""
        presses = [self.press()]
        if presses[0].signed is None:
            self.chatter()
            presses.append(self.press())
        return presses


@contextmanager
def open_scene(browser: Browser, home: Path, moot: PreloadedMoot, prepare, fault=None) -> Iterator[Play]:
    """fault: a piece of the page's script, and what replaces it."""

    def plant(route: Route) -> None:
        response = route.fetch()
        route.fulfill(response=response, body=response.text().replace(*fault))

    with ExitStack() as stack:
        us = Stage(stack.enter_context(use_clock(moot.clock)))
        scene = prepare(us)
        us.hall = stack.enter_context(run_hall(home, others=[us.world, *us.others], warm=moot))
        phone = sign_in_phone(stack.enter_context(Phones(browser, us.hall.url, copies=0)), ADA)
        phone.add_init_script(_NOTE_UPDATES)
        if fault:
            phone.route("**/page*.js", plant)
            phone.route("**/stale_forms.part.js", plant)
        phone.goto(us.hall.place(us.world) + scene.path)
        play = Play(us, scene, phone)
        phone.on("request", play.note_request)
        yield play


def check_story(play: Play, order: str) -> list[Fault]:
    """Take the steps in this order, press, and judge the presses."""
    form = play.phone.locator(play.scene.form)
    for step in order.split(", "):
        getattr(play, step)()
        if play.scene.after is None and not form.count():
            return []  # There is nothing left to sign, and the page offers nothing.
    is_changed = "change" in order
    scene = play.scene
    expected = scene.after if is_changed else scene.before
    return list(judge_presses(scene.path, play.press_until_signed(), expected, scene.words, may_ask=is_changed))


ORDERS = ["type, change", "type, chatter", "change, type", "focus, change, type"]
IN_CI = ["order / type, change", "substitute / type, change", "absence / focus, change, type"]
ALL = dict.fromkeys([*IN_CI, *(f"{name} / {order}" for order in ORDERS for name in SCENES)])


@pytest.mark.parametrize("story", repetitions([*ALL], quick=0, long=len(IN_CI)))
def test_what_is_signed_is_what_the_page_shows(browser, tmp_path, warm_moot, story):
    name, order = story.split(" / ")
    with open_scene(browser, tmp_path / "home", warm_moot, SCENES[name]) as play:
        faults = check_story(play, order)
    assert not faults, "\n".join(map(str, faults))


PLANTED = [
    ("stale", "order / type, change", "if (staleForms?.isStale(form, button))", "if (false)"),
    (
        "needless",
        "order / type, chatter",
        "if (staleForms?.isStale(form, button))",
        "if (!form.querySelector('[role=status]').textContent)",
    ),
    ("unexplained", "order / type, change", "...changes,", ""),
    ("input", "order / type, change", "restoreChoices();", "part.reset();"),
]
"""The clause that has to notice, the story, and what is replaced by what in the page's script."""


@covered_by("tests/pages/test_changing_forms.py::test_what_is_signed_is_what_the_page_shows")
@pytest.mark.parametrize("planted", repetitions(PLANTED, quick=0, long=1), ids=lambda one: one[0])
def test_the_law_notices_a_planted_fault(browser, tmp_path, warm_moot, planted):
    clause, story, *fault = planted
    name, order = story.split(" / ")
    with open_scene(browser, tmp_path / "home", warm_moot, SCENES[name], fault) as play:
        assert clause in {one.clause for one in check_story(play, order)}


def test_a_change_during_a_press_does_not_slip_in(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, SCENES["order"]) as play:
        held = []
        intercept_next(play.phone, "**/orders/amount", held.append)
        play.type()
        with play.phone.expect_request("**/orders/amount"):
            play.phone.get_by_role("button", name="Yes, I’ve ordered").click()
        with play.phone.expect_request_finished(lambda request: request.url == play.phone.url):
            play.scene.change()
        expect(play.phone.locator("#table")).to_contain_text("Total: €20.00")
        held[0].continue_()
        expect(play.phone.locator("#table")).to_contain_text("Total: €23.00")


def test_a_phone_that_missed_midnight_does_not_sign_yesterday(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, SCENES["count"]) as play:
        play.type()
        play.us.pass_midnight()
        play.phone.evaluate("(now) => { Date.now = () => now }", read_time())
        play.phone.get_by_role("button", name="I’ve counted it").click()
        expect(play.phone.get_by_text("a new day has begun")).to_be_visible()
        assert play.sent == []
        assert play.press().signed == play.scene.after


def test_a_note_stays_with_the_topic_that_its_form_names(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, SCENES["note"]) as play:
        play.focus()
        play.change()
        play.type()
        play.scene.change(play.us.say(BEN, "meet.point", {"title": 0}, texts=("The bins",)))
        expect(play.phone.get_by_role("heading", name="The bins", level=1)).to_be_visible()
        expect(play.phone.locator("#sentences")).to_contain_text("About: The roof")
        assert play.press().signed == play.scene.after


def test_a_term_that_moves_with_the_clock_costs_no_press(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, prepare_short_term) as play:
        play.type()
        play.change()
        assert play.press().signed


def prepare_other_spelling(us: Stage) -> Scene:
    """The page of a motion leads to one in another spelling, once that has more support."""
    dov = Person("Dov")
    admit_member(us.world, dov, [ADA, BEN, CLEO])
    admit_member(us.world, Person("Eva"), [ADA, BEN, CLEO, dov])
    effect = {"kind": "office", "office": "cook", "members": [membership(us.world, BEN)]}
    motion = us.write(BEN, "motion.move", {"effect": effect})

    def change() -> None:
        other = us.say(CLEO, "motion.move", {"effect": {**effect, "office": "Cook"}})
        us.say(dov, "motion.assent", {"motion": other}, other)

    path = f"/m/{format_operation_id(motion)}"
    return Scene(
        path, "[data-act=refuse]", {"[name=text]": "Too salty"}, change, "comment.write", bool, True, None, _GONE
    )


def test_a_form_signs_nothing_once_its_page_leads_elsewhere(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, prepare_other_spelling) as play:
        play.type()
        with play.phone.expect_request_finished(lambda request: request.redirected_from is not None):
            play.scene.change()
        with play.phone.expect_request(play.phone.url):  # An update only begins once the last one has ended.
            play.us.say(CLEO, "proposal.open", {"title": 0, "text": 0}, texts=("A party",))
        press = play.press()
        assert play.sent == []
        assert _GONE in press.message
        assert "no longer says" not in press.message
        assert press.is_kept


def prepare_ideas(us: Stage) -> Scene:
    """The home page has the form for a question with one idea. With more than four, it only has a link."""
    noise = us.write(BEN, "topic.ask", {"title": 0, "until": read_time() + DAY_MS}, texts=("The noise?",))
    us.write(BEN, "topic.idea", {"ask": noise, "title": 0}, noise, texts=("Carpets",))

    def change() -> None:
        for title in ("Slippers", "Curtains", "Quiet hours", "Moving out"):
            us.say(CLEO, "topic.idea", {"ask": noise, "title": 0}, noise, texts=(title,))

    typed = {"[name=idea]": "Earplugs"}
    return Scene("", "[data-act=markIdeas]", typed, change, "topic.idea", bool, True, True, "")


def prepare_first_idea(us: Stage) -> Scene:
    """The page of a question has another form once there is an idea to answer."""
    noise = us.write(BEN, "topic.ask", {"title": 0, "until": read_time() + DAY_MS}, texts=("The noise?",))

    def change() -> None:
        us.say(CLEO, "topic.idea", {"ask": noise, "title": 0}, noise, texts=("Carpets",))

    path = f"/ideas/{format_operation_id(noise)}"
    return Scene(path, "[data-act=suggest]", {"[name=idea]": "Earplugs"}, change, "topic.idea", bool, True, True, "")


@covered_by(
    "tests/pages/test_changing_forms.py::test_a_vote_takes_one_press_while_others_vote_and_comment",
    "tests/pages/test_changing_forms.py::test_input_does_not_move_to_another_question",
)
@pytest.mark.parametrize("prepare", repetitions([prepare_first_idea, prepare_ideas], quick=0, long=1))
def test_other_members_ideas_do_not_block_an_answer(browser, tmp_path, warm_moot, prepare):
    with open_scene(browser, tmp_path / "home", warm_moot, prepare) as play:
        play.type()
        play.change()
        assert play.press().signed


def test_input_does_not_move_to_another_question(browser, tmp_path, warm_moot):
    with open_scene(browser, tmp_path / "home", warm_moot, prepare_ideas) as play:
        body = {"title": 0, "until": read_time() + DAY_MS}
        tea = play.us.say(BEN, "quick.ask", body, texts=("Tea?",))
        play.chatter()
        play.type()
        noise = parse_operation_id(play.phone.locator(play.scene.form).get_attribute("data-ask"))
        play.us.say(BEN, "topic.end", {"ask": noise, "back": True}, noise)
        play.us.say(BEN, "quick.end", {"ask": tea, "back": True}, tea)
        garden = play.us.say(BEN, "topic.ask", body, texts=("The garden?",))
        play.us.say(BEN, "topic.idea", {"ask": garden, "title": 0}, garden, texts=("Beans",))
        play.chatter()
        stale = play.phone.locator("[data-act=quickly] button").first
        unfold(stale)
        stale.click()
        for question, text in ((garden, ""), (noise, "Earplugs")):
            expect(play.phone.locator(f"[data-ask={format_operation_id(question)}] [name=idea]")).to_have_value(text)


def test_a_discussion_keeps_no_copy_of_the_page_for_each_message(phones, hall):
    address = hall.asks("Do we paint the shed?")
    ben = phones.of(BEN)
    ben.goto(address)
    session = ben.context.new_cdp_session(ben)

    def count_documents_after(numbers: range) -> int:
        for number in numbers:
            sign_text_on(hall, CLEO, address, f"Colour {number}.")
            expect(ben.locator("#talk").get_by_text(f"Colour {number}.")).to_be_attached()
        session.send("HeapProfiler.collectGarbage")
        return session.send("Memory.getDOMCounters")["documents"]

    before = count_documents_after(range(2))
    assert count_documents_after(range(2, 10)) - before < 4


def test_a_vote_takes_one_press_while_others_vote_and_comment(phones, hall):
    address = hall.asks("Do we paint the gate?")
    ben = phones.of(BEN)
    ben.goto(address)
    ben.get_by_role("radio", name="Yes", exact=True).check()
    sign_votes(hall.node, *split_address(address), [(CLEO, "no")])
    sign_text_on(hall, CLEO, address, "Green, please.")
    expect(ben.locator("#talk").get_by_text("Green, please.")).to_be_attached()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(ben)
