"""Test of a federation with communes whose councils are hosted on servers, where they run only on demand."""

import contextlib
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import trio
from playwright.sync_api import Browser, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import PhonePool, Phones, open_pending_item, put_phone_away, wait_until_done, wait_until_idle
from tests.pages.signatures import split_address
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
from tests.support.councils.small_councils import Person, World
from tests.support.harness.clocks import Clock, use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.hosts import HostHome, host_council
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow, pytest.mark.xdist_group("names")]


class HostedCommune(Commune):
    """A commune whose council runs on a server, since its people only have phones."""

    world: World
    host: HostHome
    label: str
    clock: Clock

    def find_council(self, name: str = "") -> str:
        """Return the id of the commune. A hosted council has no API that could name the others."""
        assert name in ("", self.name)
        return format_operation_id(self.world.council.id)

    def agree(self, who: Person, motion: str) -> None:
        """Let a member agree to a motion, without a browser."""
        phone = self.host.phone(self.label, who)
        assert phone.sign_in() == 200
        phone.say(self.world.council.id, "motion.assent", {"motion": parse_operation_id(motion)}, [motion])

    def keeps(self, count: int) -> None:
        """Wait until the hosted council's process has stored this many councils."""

        def has_enough() -> bool | None:
            with closing(Store(self.host.path / "rooms" / self.label / "folkmoot.db")) as store:
                return store.count()[0] >= count or None

        self.clock.wait_for(has_enough)


@contextlib.contextmanager
def open_hosted_commune(
    host: HostHome, browser: Browser, label: str, world: World, clock: Clock
) -> Iterator[HostedCommune]:
    with Phones(browser, f"https://{label}.{host.domain}:{host.port}", PhonePool()) as phones:
        result = HostedCommune(world.charter.name, None, phones)
        result.world, result.host, result.label, result.clock = world, host, label, clock
        yield result


HILL, DOCK = "hjkhjkhjkh", "dcfdcfdcfd"
FORGET_LEAVING = """async () => {
  const { forget } = await import(`${STATIC}/browser_storage.js`);
  await forget(`leave ${location.pathname.split("/")[2]}`);
}"""


def host_communes(
    stack: contextlib.ExitStack, browser: Browser, tmp_path: Path, moot: PreloadedMoot, *people: Person
) -> tuple[HostedCommune, HostedCommune]:
    """Run Hill, a commune of these people, and Dock on two servers."""
    one, other = HostHome(tmp_path / "one"), HostHome(tmp_path / "other", domain="lake.test")
    hill_world, dock_world = found_commune("Hill", *people), found_commune("Dock", OTTO, NIA, TOM)
    trio.run(host_council, one, HILL, hill_world, 2)
    trio.run(host_council, other, DOCK, dock_world, 2)
    for host in (one, other):
        stack.enter_context(host.running(moot))
    hill = stack.enter_context(open_hosted_commune(one, browser, HILL, hill_world, moot.clock))
    dock = stack.enter_context(open_hosted_commune(other, browser, DOCK, dock_world, moot.clock))
    return hill, dock


def join_with_substitute(dock: Commune, invitation: str) -> None:
    put_phone_away(propose_joining(dock, invitation))
    nia = dock.of(NIA)
    open_pending_item(nia)
    nia.get_by_text("I’d stand in if Otto leaves or is recalled").click()
    expect(nia.get_by_text("Your offer also counts as your yes to joining")).to_be_visible()
    nia.get_by_label("Your 24 recovery words").fill(seed_to_words(NIA.seed))
    press_button(nia, "Ask the others")
    expect(nia.get_by_text("Otto would represent us, or Nia if Otto leaves or is recalled.")).to_be_visible()
    wait_until_idle(nia)
    nia.close()
    says_yes(dock, TOM)


def start_with_words(lea: Page) -> None:
    """Start the federation on a phone that has lost the signature for leaving, so that it asks for her words."""
    expect(lea.get_by_text("2 communes join")).to_be_visible()
    expect(lea.get_by_text("Only this server counts")).to_be_visible()
    lea.evaluate(FORGET_LEAVING)
    press_button(lea, "Start with these communes")
    lea.get_by_label("Your 24 recovery words").fill(seed_to_words(LEA.seed))
    press_button(lea, "Start with these communes")
    expect(lea.get_by_role("heading", name="We now decide in Valley too.")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
)
def test_communes_on_two_hosts_start_a_federation(
    browser: Browser, tmp_path: Path, resolving_moot: PreloadedMoot
) -> None:
    with use_clock(resolving_moot.clock), contextlib.ExitStack() as stack:
        hill, dock = host_communes(stack, browser, tmp_path, resolving_moot, LEA)
        hill.phones.copies = 0
        dock.phones.copies = 0
        lea, invitation = found_on_phone(hill)
        put_phone_away(lea)
        join_with_substitute(dock, invitation)
        lea.reload()
        start_with_words(lea)
        put_phone_away(lea)
        dock.keeps(2)


@covered_by(
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
    "tests/unit/web/pages/test_matters.py::test_requests_are_asked_as_questions_with_their_consequences",
    "tests/unit/web/pages/test_matters.py::test_common_council_sees_which_communes_handed_up_what",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
    "tests/pages/test_federation_forms.py::test_a_later_commune_gets_the_delegates_agreement",
    "tests/unit/web/pages/test_growing_federation.py::test_the_communes_read_what_a_later_seat_means",
    "tests/unit/api/test_federation_start.py::test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum",
    "tests/unit/web/pages/test_start_federation.py::test_the_page_says_who_will_count",
    "tests/pages/test_existing_member.py::test_a_member_adds_and_offers_her_laptop_without_sending_her_words",
    "tests/network/test_hosted_federation.py::test_sleeping_councils_exchange_their_decisions",
    "tests/unit/web/pages/test_matters.py::test_text_keeps_its_subject_when_it_is_changed_or_put_to_a_vote",
)
def test_hosted_communes_decide_with_others(browser: Browser, tmp_path: Path, resolving_moot: PreloadedMoot) -> None:
    with use_clock(resolving_moot.clock), contextlib.ExitStack() as stack:
        hill, dock = host_communes(stack, browser, tmp_path, resolving_moot, LEA, MAX, UMA)
        elder = stack.enter_context(run_commune(tmp_path, resolving_moot, browser, "Elder", KIM, JON, EVA))
        dock.phones.copies = elder.phones.copies = 0
        lea, invitation = found_on_phone(hill)
        put_phone_away(lea)
        says_yes(hill, MAX)
        join_with_substitute(dock, invitation)
        propose_joining(elder, invitation).close()
        elder.agree_to_join(JON)

        # Lea starts without Elder.
        lea.reload()
        expect(lea.get_by_text("3 communes join")).to_be_visible()
        follow_links(lea, "Leave Elder out")
        start_with_words(lea)

        # A later seat needs both delegates, and then the communes are asked.
        lea = hill.open(LEA)
        open_pending_item(lea, "Elder")
        press_button(lea, "Yes, Elder may decide with us")
        wait_until_done(lea, "Yes, Elder may decide with us")
        put_phone_away(lea)
        dock.keeps(2)
        otto = dock.open(OTTO)
        open_pending_item(otto, "Elder")
        press_button(otto, "Put it to the communes")
        tom = dock.open(TOM)
        open_pending_item(tom, "Let Elder join Valley")
        expect(tom.get_by_text("Elder gets a vote in Valley")).to_be_visible()
        put_phone_away(tom)
        propose_on_subject(hill, dock)


def propose_handover(commune: Commune, who: Person) -> str:
    """Let a member propose that the federation decides about meadows, and return the id of the motion."""
    phone = commune.open(who, "/matters")
    phone.get_by_text("Hand a subject over to").click()
    phone.get_by_label("Which subject?").fill("meadows")
    press_button(phone, "Ask the others")
    expect(phone.get_by_role("heading", name="Let Valley decide “meadows”?")).to_be_visible()
    put_phone_away(phone)
    return split_address(phone.url)[1]


def propose_on_subject(hill: Commune, dock: Commune) -> None:
    """Let both communes hand a subject to the federation, whose delegates then put a text about it to them."""
    propose_handover(hill, MAX)
    lea = hill.open(LEA)
    open_pending_item(lea, "meadows")
    press_button(lea, "I agree")
    wait_until_done(lea, "I agree")
    put_phone_away(lea)
    dock.agree(NIA, propose_handover(dock, TOM))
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
    put_phone_away(otto)
    lea = hill.open(LEA)
    open_pending_item(lea, "A mower for all")
    press_button(lea, "Put it to the communes")
    tom = dock.open(TOM)
    open_pending_item(tom, "A mower for all")
    expect(tom.get_by_text("Subject: “meadows”.")).to_be_visible()
