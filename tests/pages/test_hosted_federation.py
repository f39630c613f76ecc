"""Test of a federation with communes whose councils are hosted on servers, where they run only on demand."""

import contextlib
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import trio
from playwright.sync_api import Browser, expect

from node.home.recovery_words import seed_to_words
from node.storage.store import Store
from tests.pages.editor import propose_text, sign_text
from tests.pages.gateways import start_warm_moot
from tests.pages.halls import PhonePool, Phones, open_pending_item, wait_until_done
from tests.pages.valleys import (
    EVA,
    JON,
    KIM,
    LEA,
    MAX,
    NIA,
    OTTO,
    TOM,
    UMA,
    Commune,
    follow_links,
    found_commune,
    found_on_phone,
    press_button,
    propose_joining,
    run_commune,
    says_yes,
)
from tests.support.harness.clocks import Clock, use_clock
from tests.support.nodes.hosts import HostHome, host_council

pytestmark = [pytest.mark.long, pytest.mark.slow]


class HostedCommune(Commune):
    """A commune whose council runs on a server, since its people only have phones."""

    home: Path
    clock: Clock

    def keeps(self, count: int) -> None:
        """Wait until the hosted council's process has stored this many councils."""

        def has_enough() -> bool | None:
            with closing(Store(self.home / "folkmoot.db")) as store:
                return store.count()[0] >= count or None

        self.clock.wait_for(has_enough)


@contextlib.contextmanager
def open_hosted_commune(
    host: HostHome, browser: Browser, label: str, name: str, clock: Clock
) -> Iterator[HostedCommune]:
    with Phones(browser, f"https://{label}.{host.domain}:{host.port}", PhonePool()) as phones:
        result = HostedCommune(name, None, phones)
        result.home, result.clock = host.path / "rooms" / label, clock
        yield result


HILL, DOCK = "hjkhjkhjkh", "dcfdcfdcfd"
FORGET_LEAVING = """async () => {
  const { forget } = await import(`${STATIC}/browser_storage.js`);
  await forget(`leave ${location.pathname.split("/")[2]}`);
}"""


def test_hosted_communes_decide_with_others(browser: Browser, tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        moot = stack.enter_context(start_warm_moot(tmp_path, stack.enter_context(pytest.MonkeyPatch.context())))
        stack.enter_context(use_clock(moot.clock))
        one, other = HostHome(tmp_path / "one"), HostHome(tmp_path / "other", domain="lake.test")
        trio.run(host_council, one, HILL, found_commune("Hill", LEA, MAX, UMA), 2)
        trio.run(host_council, other, DOCK, found_commune("Dock", OTTO, NIA, TOM), 2)
        for host in (one, other):
            stack.enter_context(host.running(moot))
        hill = stack.enter_context(open_hosted_commune(one, browser, HILL, "Hill", moot.clock))
        dock = stack.enter_context(open_hosted_commune(other, browser, DOCK, "Dock", moot.clock))
        elder = stack.enter_context(run_commune(tmp_path, moot, browser, "Elder", KIM, JON, EVA))
        lea, invitation = found_on_phone(hill)
        says_yes(hill, MAX)
        propose_joining(dock, invitation)
        nia = dock.of(NIA)
        open_pending_item(nia)
        nia.get_by_text("I’d stand in if Otto leaves or is recalled").click()
        expect(nia.get_by_text("Your offer also counts as your yes to joining")).to_be_visible()
        nia.get_by_label("Your 24 recovery words").fill(seed_to_words(NIA.seed))
        press_button(nia, "Ask the others")
        expect(nia.get_by_text("Otto would represent us, or Nia if Otto leaves or is recalled.")).to_be_visible()
        says_yes(dock, TOM, seen=True)
        propose_joining(elder, invitation)
        says_yes(elder, JON, seen=True)

        # Lea starts without Elder. Her phone has lost the signature for leaving, so it asks for her words.
        expect(lea.get_by_text("3 communes join")).to_be_visible()
        follow_links(lea, "Leave Elder out")
        expect(lea.get_by_text("2 communes join")).to_be_visible()
        expect(lea.get_by_text("Only this server counts")).to_be_visible()
        lea.evaluate(FORGET_LEAVING)
        press_button(lea, "Start with these communes")
        lea.get_by_label("Your 24 recovery words").fill(seed_to_words(LEA.seed))
        press_button(lea, "Start with these communes")
        expect(lea.get_by_role("heading", name="We now decide in Valley too.")).to_be_visible()

        # A later seat needs both delegates, and then the communes are asked.
        lea = hill.of(LEA)
        open_pending_item(lea, "Elder")
        press_button(lea, "Yes, Elder may decide with us")
        wait_until_done(lea, "Yes, Elder may decide with us")
        dock.keeps(2)
        otto = dock.of(OTTO)
        open_pending_item(otto, "Elder")
        press_button(otto, "Put it to the communes")
        tom = dock.of(TOM)
        open_pending_item(tom, "Let Elder join Valley")
        expect(tom.get_by_text("Elder gets a vote in Valley")).to_be_visible()
        propose_on_subject(hill, dock)


def propose_on_subject(hill: Commune, dock: Commune) -> None:
    """Let both communes hand a subject to the federation, whose delegates then put a text about it to them."""
    for commune, who, other in ((hill, MAX, LEA), (dock, NIA, TOM)):
        phone = commune.of(who)
        phone.goto(f"{phone.url}/matters")
        phone.get_by_text("Hand a subject over to").click()
        phone.get_by_label("Which subject?").fill("meadows")
        press_button(phone, "Ask the others")
        expect(phone.get_by_role("heading", name="Let Valley decide “meadows”?")).to_be_visible()
        phone = commune.of(other)
        open_pending_item(phone, "meadows")
        press_button(phone, "I agree")
        wait_until_done(phone, "I agree")
    otto = dock.of(OTTO, "Valley")
    valley = otto.url
    otto.goto(f"{valley}/matters")
    expect(otto.get_by_text("Handed over by Dock and Hill.")).to_be_visible()
    otto.goto(f"{valley}/new?what=proposal")
    otto.get_by_label("What should happen?").fill("A mower for all")
    otto.get_by_label("The text", exact=True).fill("40 a month from each commune.")
    sign_text(otto)
    expect(otto.get_by_text("Choose which subject this text is about.")).to_be_visible()
    otto.get_by_label("Which subject is it about?").select_option("meadows")
    propose_text(otto)
    lea = hill.of(LEA)
    open_pending_item(lea, "A mower for all")
    press_button(lea, "Put it to the communes")
    tom = dock.of(TOM)
    open_pending_item(tom, "A mower for all")
    expect(tom.get_by_text("Subject: “meadows”.")).to_be_visible()
