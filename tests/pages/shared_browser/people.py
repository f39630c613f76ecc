"""What truthful people do in the browser. Each visit has its own tab, which they close unless a form stays open."""

from dataclasses import dataclass

from tests.pages.signing_out import choose_pin

from . import laws
from .claims import CLAIMING_PATHS, ClaimListener
from .record import SECOND_PINS, derive_person_key
from .screens import press_form, read_screen
from .storage import read_holdings, store_hidden_answer

_PAUSE = "{ const now = Date.now; Date.now = () => now() + 11 * 60000; }"
_HAS_ENDED = """() => {
  const form = document.querySelector("form[data-act=done]");
  return !form || form.querySelector("[role=status]").textContent;
}"""


@dataclass
class OpenForm:
    """A form that someone has filled in. name: its id."""

    tab: object
    name: str
    listener: ClaimListener


class People:
    """The users of one browser. Each public method that takes a step is an action of an order.

    page: a tab without scripts, through which the test reads the storage.
    accepted: the warnings after which the present step's person has pressed again.
    """

    def __init__(self, page, url, councils, record, write_diary):
        self.forms = {}
        self.accepted = set()
        self._page = page
        self._url = url
        self._councils = councils
        self._record = record
        self._write_diary = write_diary

    def read_holdings(self, who):
        """Return what the browser holds, and record any new key as made by `who`."""
        holdings = read_holdings(self._page)
        for key in holdings.keys:
            self._record.makers.setdefault(key, who)
        return holdings

    def find_paper(self, who, state):
        """Return a person's latest written words that belong to a claim in this state, or None."""
        keys = [one.person for one in self._record.list_claims(who, state) if one.person in self._record.papers]
        return self._record.papers[keys[-1]] if keys else None

    def apply(self, step):
        tab = self._open(f"/open#{self._councils.invite(step.council)}")
        if not self._shows_form(tab):
            return
        tab.locator("#name").fill(self._councils.get_full_name(step.who))
        paper = self.find_paper(step.who, "outdated")
        if paper and "return" in step.options:
            _fill_folded(tab.locator("#words"), paper)
        self._begin_form(step, tab, "join")

    def renew(self, step):
        membership = self._record.find_membership(step.who, step.council)
        tab = self._open(f"/open#{self._councils.invite_to_renew(membership)}")
        if self._shows_form(tab):
            self._begin_form(step, tab, "join")

    def type_words(self, step):
        tab = self._open("/phone")
        if self._shows_form(tab):
            tab.locator("#words").fill(self.find_paper(step.who, "granted"))
            self._begin_form(step, tab, "mine")

    def press(self, step):
        """Press the form that the person has left open. It stays open if the response is lost."""
        form = self.forms.pop(step.who)
        form.listener.is_losing = "lose" in step.options
        screen = self._press_and_answer(step.who, form.tab, form.name)
        laws.check_keys_apart(self._record)
        laws.check_own_pages(self._record, step.who, screen)
        if screen.kind == "words":
            self._read_words(step.who, screen, form.listener.latest)
        if screen.warning == "away":
            self.forms[step.who] = form
        else:
            form.tab.close()

    def look_around(self, step):
        """Press "Show what to type", and leave."""
        tab = self._open("/phone")
        if self._shows_form(tab):
            tab.locator("details:has(#owned) > summary").click()
            tab.locator("#owned button").click()
            tab.locator("#digits:visible, #owned > [role=status]:not(:empty)").first.wait_for()
            tab.close()

    def sign_in(self, step):
        tab, screen = self._enter(step.who)
        if self._is_own(step.who, screen):
            store_hidden_answer(self._page, step.who)
        tab.close()

    def write_down(self, step):
        """Write down the words that her own pages offer, or that the browser holds for her."""
        tab, screen = self._enter(step.who)
        tab.close()
        words = self.read_holdings(step.who).open_words
        if words and (self._is_own(step.who, screen) or self._record.find_owner(words) == step.who):
            self._open_and_copy_words(step.who)

    def sign_out(self, step):
        tab, screen = self._enter(step.who)
        if self._is_own(step.who, screen):
            store_hidden_answer(self._page, step.who)
            before = self.read_holdings(step.who)
            tab.goto(f"{self._url}{tab.locator('body').get_attribute('data-path')}/me?show=sign-out")
            _press_sign_out(
                tab, self._record.pins[step.who], before.open_device in before.locked, "off" in step.options
            )
            self._write_diary("signs out")
            after = self.read_holdings(step.who)
            tab.close()
            tab = self._open("/")
            laws.check_signed_out(self._record, step.who, after, read_screen(tab))
            laws.check_keys_stay(step.who, before, after)
        tab.close()

    def leave(self, step):
        """Leave a council, if she gets to its pages and has her words."""
        claim = self._record.find_membership(step.who, step.council)
        tab, screen = self._enter(step.who)
        holdings = self.read_holdings(step.who)
        devices = [one.device for one in self._record.list_claims(step.who, "granted") if one.council == step.council]
        paper = None if holdings.open_words else self._record.papers.get(claim.person)  # Stored words hide the field.
        has_words = paper or holdings.open_words == claim.person
        if self._is_own(step.who, screen) and holdings.open_device in devices and has_words:
            store_hidden_answer(self._page, step.who)
            _submit_action(tab, f"{self._url}{self._councils.get_path(step.council)}/leaving", "leave", paper)
            self._councils.wait_until_left(claim)
            self._write_diary("leaves")
        tab.close()

    def forget(self, step):
        """Forget her PIN, and with it any form in which she has typed it."""
        if form := self.forms.pop(step.who, None):
            form.tab.close()
        locked = self.read_holdings(step.who).locked
        self._record.forgotten |= {key for key in locked if self._record.find_owner(key) == step.who}
        self._record.pins[step.who] = SECOND_PINS[step.who]

    def pause(self, step):
        """Let so much time pass that every session ends."""
        context = self._page.context
        for cookie in context.cookies():
            if cookie["expires"] == -1:  # An invitation's cookie lasts for days.
                context.clear_cookies(name=cookie["name"])
        context.add_init_script(_PAUSE)
        for form in self.forms.values():
            form.tab.evaluate(f"() => {_PAUSE}")

    def _open(self, path):
        tab = self._page.context.new_page()
        tab.goto(f"{self._url}{path}", wait_until="commit")
        return tab

    def _shows_form(self, tab):
        """Return whether a tab offers its form. Close it otherwise."""
        screen = read_screen(tab)
        if screen.kind != "form":
            self._write_diary(f"gets no form: {screen.kind}")
            tab.close()
        return screen.kind == "form"

    def _begin_form(self, step, tab, name):
        if earlier := self.forms.get(step.who):
            earlier.tab.close()
        if "pin" in step.options:
            self._type_new_pin(tab, step.who)
        listener = ClaimListener(self._record, step.who, step.council)
        tab.route(CLAIMING_PATHS, lambda route: listener.forward(route))  # Playwright needs a function.
        self.forms[step.who] = OpenForm(tab, name, listener)
        if "open" not in step.options:
            self.press(step)

    def _type_new_pin(self, tab, who):
        for field in ("#figures", "#same-figures"):
            _fill_folded(tab.locator(field), self._record.pins[who])

    def _press_and_answer(self, who, tab, name):
        """Press a form, and again after each warning that the person can answer. Return the last screen."""
        seen = set()
        while True:
            screen = press_form(tab, name)
            self._write_diary(f"presses #{name}: {screen.kind} {screen.warning or screen.text[:60]}")
            if screen.warning in seen or not self._answer(who, tab, screen.warning):
                return screen
            seen.add(screen.warning)
            self.accepted.add(screen.warning)

    def _answer(self, who, tab, warning):
        """Do what a warning asks of this person, and return whether she then presses again."""
        if warning in ("four", "working"):
            self._type_new_pin(tab, who)
            return True
        if warning == "member":
            return self._record.find_owner(self.read_holdings(who).open_device) == who
        if warning == "occupied" and self._record.find_owner(self.read_holdings(who).open_words) == who:
            self._open_and_copy_words(who)
            return True
        return warning == "applicant"

    def _enter(self, who):
        """Open the address, and try each entry with the person's name under "Who are you?". Return tab and screen."""
        holdings = self.read_holdings(who)
        tab = self._open("/")
        screen = _find_door(tab)
        entries = tab.locator("#shared:visible option", has_text=who)
        for index in range(entries.count()):
            if index:
                tab.goto(self._url)
                screen = _find_door(tab)
            if screen.kind != "door":
                break
            tab.locator("#who").select_option(entries.nth(index).get_attribute("value"))
            tab.locator("#mine").fill(self._record.pins[who])
            screen = self._press_and_answer(who, tab, "shared")
            laws.check_own_pages(self._record, who, screen)
            if screen.kind == "member":
                break
        self._write_diary(f"sees: {screen.kind} {self._record.find_member(screen.membership) or ''}")
        laws.check_reachable(self._record, who, holdings, screen)
        return tab, screen

    def _is_own(self, who, screen):
        return screen.kind == "member" and self._record.find_member(screen.membership) == who

    def _read_words(self, who, screen, claim=None):
        key = derive_person_key(screen.text)
        laws.check_shown_words(self._record, who, key, claim)
        self._record.readers.setdefault(key, who)
        return key

    def _open_and_copy_words(self, who):
        tab = self._open("/words")
        screen = read_screen(tab)
        if screen.kind == "words":  # Otherwise they were those of a session that has ended.
            self._copy_words(who, tab, screen)
        tab.close()

    def _copy_words(self, who, tab, screen):
        self._record.papers[self._read_words(who, screen)] = screen.text
        number = int("".join(filter(str.isdigit, tab.locator("label[for=word]").inner_text())))
        tab.locator("#word").fill(screen.text.split()[number - 1])
        with tab.expect_navigation(wait_until="commit"):
            tab.locator("#paper .do").click()
        read_screen(tab)
        self._write_diary("writes her words down")


def _find_door(tab):
    """Return the screen at the hall's address. If that is an invitation's form, follow any link to "Who are you?"."""
    screen = read_screen(tab)
    link = tab.locator("a[data-pin-sign-in]:visible, [data-pin-sign-in]:visible a")
    if screen.kind != "form" or not link.count():
        return screen
    with tab.expect_navigation(wait_until="commit"):
        link.click()
    return read_screen(tab)


def _fill_folded(field, text):
    field.evaluate("(field) => { field.closest('details').open = true; }")
    field.fill(text)


def _press_sign_out(tab, pin, has_pin, is_off):
    """Press "Sign out", choose a PIN if the key has none, and wait until the page leaves or says why it stays."""
    button = tab.locator("form[data-act=done] button.do:enabled:not([aria-disabled])")
    button.wait_for()
    tab.context.set_offline(is_off)
    button.click()
    if not has_pin:
        choose_pin(tab, pin)
    tab.wait_for_function(_HAS_ENDED, polling=20)
    tab.context.set_offline(False)


def _submit_action(tab, address, action, words=None):
    """Submit the form with this action on one of a member's pages, and return the screen to which it leads."""
    tab.goto(address)
    form = tab.locator(f"form[data-act={action}]")
    if words:
        form.locator("[name=words]").fill(words)
    with tab.expect_navigation(wait_until="commit"):
        form.locator("button.do").click()
    return read_screen(tab)
