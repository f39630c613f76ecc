"""Tests of `moot join WEB-ADDRESS`: a member who has only used a phone adds a laptop."""

import re
from contextlib import ExitStack
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import trio
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.recovery_words import seed_to_words, words_to_seed
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.views.schemas import CouncilLine
from tests.pages.halls import Phones
from tests.pages.laptops import open_laptop
from tests.pages.valleys import (
    LEA,
    PEOPLE,
    Commune,
    follow_links,
    found_commune,
    found_valley,
    press_button,
    run_commune,
    says_yes,
)
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.hosts import HostHome, host_council
from tests.support.pages.local_browser import run_empty_node
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
WAIT = ("--wait", "--seconds", "60")


class PhoneOwner(NamedTuple):
    """A member whose key was created by the pages."""

    phone: Page
    seed: bytes


class BrowserCommune(Commune):
    """A commune whose members are `PhoneOwner`s."""

    def keeps(self, count: int) -> None:
        client = Client(Config(self.hall.home, LOOPBACK))
        client.wait(None, lambda: len(client.get("/v1/councils", list[CouncilLine])) >= count or None, 100)

    def of(self, who: Any, council: str = "") -> Page:
        who.phone.goto(self.phones.url)
        return who.phone

    def open(self, who: Any, path: str = "", council: str = "") -> Page:
        who.phone.goto(f"{self.phones.url}/c/{self.find_council(council)}{path}")
        return who.phone

    def agree_to_join(self, *people: Any) -> None:
        """Let these members agree on their phones, which alone have their keys."""
        for who in people:
            says_yes(self, who)


def write_down_words(phone: Page) -> PhoneOwner:
    expect(phone.locator("#words li")).to_have_count(24)
    words = phone.locator("#words li").all_inner_texts()
    (number,) = re.findall(r"what is word (\d+)\?", phone.locator("#paper").inner_text())
    phone.get_by_label("what is word").fill(words[int(number) - 1])
    phone.get_by_role("button", name="Yes, I have").click()
    return PhoneOwner(phone, words_to_seed(" ".join(words)))


def found_in_browser(phones: Phones) -> list[PhoneOwner]:
    lea = phones.new()
    lea.goto(phones.url)
    lea.get_by_label("Council’s name").fill("Hill")
    lea.get_by_label("How many people?").fill("3")
    lea.locator("#begin").get_by_label("Your name").fill("Lea")
    press_button(lea, "Start")
    members = [write_down_words(lea)]
    follow_links(lea, "Create an invitation")
    press_button(lea, "Create an invitation")
    digits = re.sub(r"\D", "", lea.locator("#digits").inner_text())
    for name in ("Max", "Uma"):
        phone = phones.new()
        phone.goto(f"{phones.url}/open#{digits}")
        phone.get_by_label("Your name").fill(name)
        press_button(phone, "Ask to join")
        members.append(write_down_words(phone))
    follow_links(lea, "Us")
    press_button(lea, "Let them all in")
    expect(lea.locator(".people li")).to_have_count(3)
    members.pop().phone.close()  # Two of the three decide everything from here on.
    return members


@covered_by(
    "tests/pages/test_gateway.py::test_phones_find_the_hall_after_moves_of_gateway_and_hall",
    "tests/pages/test_joining_by_address.py::test_a_member_of_a_hosted_council_joins",
    "tests/unit/web/admin/test_first_council.py::test_a_person_at_the_computer_founds_its_only_council",
    "tests/unit/web/admin/test_first_council.py::test_the_founder_signs_the_rules_that_the_page_shows",
    "tests/unit/web/admin/test_first_council.py::test_a_newcomer_is_told_of_a_quorum_of_one",
    "tests/unit/web/admin/test_start_over.py::test_starting_over_keeps_the_old_home_and_creates_new_node_keys",
    "tests/pages/test_first_council.py::test_a_founders_browser_sends_no_secret_key",
    "tests/pages/test_first_council.py::test_second_computer_joins_with_an_invitation",
    "tests/pages/test_sign_in.py::test_new_member_joins_with_an_invitation",
    "tests/unit/api/test_federation_start.py::test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum",
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_page_says_who_will_count",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
    "tests/pages/test_existing_member.py::test_a_member_adds_and_offers_her_laptop_without_sending_her_words",
    "tests/unit/web/pages/test_federation.py::test_communes_instruct_in_a_vote_that_fills_a_role_or_committee",
    "tests/unit/web/pages/test_federation.py::test_ballot_renews_or_recalls_and_the_seat_keeps_a_voice",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
)
def test_a_delegate_joins_in_four_steps_and_votes_above(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch
) -> None:
    with ExitStack() as stack:
        node, here = stack.enter_context(run_empty_node(tmp_path / "hill", warm=real_time_moot))
        url = f"http://localhost:{here.port}"
        hill = BrowserCommune("Hill", node, stack.enter_context(Phones(browser, url, copies=0)))
        lea, *_ = members = found_in_browser(hill.phones)
        monkeypatch.setitem(PEOPLE, "Hill", members)
        dock = stack.enter_context(run_commune(tmp_path, real_time_moot, browser, "Dock", *PEOPLE["Dock"]))
        dock.phones.copies = 0
        found_valley([dock, hill])

        laptop = stack.enter_context(open_laptop(tmp_path / "laptop", real_time_moot))
        home, address = laptop.home, hill.of(lea).url
        assert "can now sign for you in Hill" in laptop.join(address, lea.seed, lea.phone)
        client = home.client()
        client.wait(None, lambda: "Hill" in home.moot("council", "roll", "-c", "Valley").out or None, 60)
        lea.phone.close()
        home.sign("ballot", "open", "A ferry?", "-c", "Valley", "--in", "30d", *WAIT)
        home.sign("ballot", "cast", "A ferry?", "yes", *WAIT)
        votes = home.moot("ballot", "show", "A ferry?", "--json").json["votes"]
        confirmed = {one["voter"]["name"]: one["cast"]["seen"] for one in votes if one["cast"]}
        assert confirmed == {"Hill": 1}


@pytest.mark.xdist_group("names")
def test_a_member_of_a_hosted_council_joins(
    browser: Browser, tmp_path: Path, resolving_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch
) -> None:
    host, label = HostHome(tmp_path / "host"), "hjkhjkhjkh"
    trio.run(host_council, host, label, found_commune("Hill", *PEOPLE["Hill"]), 3)
    address = f"{label}.{host.domain}:{host.port}"
    monkeypatch.setenv("SSL_CERT_FILE", str(host.path / "gate" / "wildcard" / "certificate.pem"))
    with (
        host.running(resolving_moot),
        Phones(browser, f"https://{address}", copies=0) as phones,
        open_laptop(tmp_path / "laptop", resolving_moot) as laptop,
    ):
        lea = phones.of(LEA, council="Hill")
        assert "can now sign for you in Hill" in laptop.join(address, LEA.seed, lea)
        laptop.home.sign("propose", "A ferry", "--text", "One boat.")
        follow_links(lea, "Topics")
        expect(lea.get_by_text("A ferry").first).to_be_visible()

        lea.goto(f"https://{address}{lea.locator('body').get_attribute('data-path')}/me")
        peer = laptop.home.moot("node", "status", "--json").json["peer"]
        copy, settings = lea.locator(f"#copies a[href$='{peer}']"), lea.url
        expect(copy).to_be_visible()
        for device in lea.get_by_role("link", name="Lost it?").evaluate_all("(all) => all.map(({ href }) => href)"):
            lea.goto(device)
            if lea.locator("[name=keep]").count():
                break
        lea.get_by_label("Your 24 recovery words").fill(seed_to_words(LEA.seed))
        lea.get_by_role("button", name="Remove").click()
        expect(lea.get_by_text("Removed on")).to_be_visible()
        lea.goto(settings)
        expect(copy).to_have_count(0)
