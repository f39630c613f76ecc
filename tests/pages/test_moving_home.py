"""Test: a group moves its council from the server that hosts it to a computer of its own, on pages alone."""

from contextlib import closing
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from tests.network.test_moving_group import GardenGroup
from tests.network.test_moving_home import ADA, BEN, CLEO, MoveScenario
from tests.pages.halls import Phones, admit_member, find_barriers, put_phone_away, unfold
from tests.pages.tabs import open_us_row
from tests.pages.test_groups import start_group
from tests.support.councils.small_councils import Teller, World, small_charter
from tests.support.harness.clocks import use_clock
from tests.support.nodes.hosted_rooms import MILL
from tests.support.nodes.hosts import DOMAIN
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("names")]
NARROW = {"width": 360, "height": 740}


def open_move_page(phone: Page) -> str:
    """Follow the links to the page for moving the council to another computer, and return its address."""
    open_us_row(phone, "Server and copies", "The counting computer")
    phone.get_by_role("link", name="Move to a computer of our own").click()
    expect(phone.get_by_role("heading", name="Move to a computer of our own")).to_be_visible()
    return phone.url


def open_group_question(phone: Page, url: str, name: str) -> Locator:
    """On the home page at `url`, open and return the question whether the group `name` should move along."""
    phone.goto(url)
    card = phone.locator(".turn", has_text=f"Should the group “{name}” move along")
    unfold(card)
    expect(card).to_contain_text("Ada looks after that computer, and could read everything")
    return card


def answer_for_group(card: Locator, button: str) -> None:
    card.get_by_role("button", name=button).click()
    expect(card).to_have_count(0)
    put_phone_away(card.page)


def test_hosted_council_moves_to_its_own_computer(
    browser: Browser, tmp_path: Path, resolving_moot: PreloadedMoot
) -> None:
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0}), named=True)
    admit_member(world, BEN, [ADA])
    admit_member(world, CLEO, [ADA, BEN])
    with use_clock(resolving_moot.clock), closing(MoveScenario(tmp_path, resolving_moot, world)) as move:
        move.start()
        url = f"https://{MILL}.{DOMAIN}:{move.host.port}"
        with Phones(browser, url, copies=0) as phones:
            gardeners = GardenGroup(move, world)
            group = gardeners.id
            garden = url + gardeners.page
            ben = phones.of(BEN, viewport=NARROW)
            quarrel = start_group(ben, "Quarrel", "Cleo")
            put_phone_away(ben)
            cleo = phones.of(CLEO, viewport=NARROW)
            cleo.get_by_role("button", name="Yes, I’ll join").click()
            cleo.wait_for_url(quarrel)
            put_phone_away(cleo)
            beans = move.phone(BEN).say(group, "proposal.open", {"title": 0, "text": 1}, texts=("Beans", "Sow in May"))
            ada = phones.of(ADA, viewport=NARROW)
            assert move.host.moot("gate", "move", MILL).code == 0
            move_page = open_move_page(ada)
            assert find_barriers(ada) == []
            link = ada.get_by_role("link", name="Move to this computer")
            link.evaluate("(link, port) => { link.href = link.href.replace('4749', port); }", str(move.browser.port))
            link.click()
            expect(ada.get_by_role("heading", name="Should Mill Lane move to this computer?")).to_be_visible()
            assert find_barriers(ada) == []
            ada.get_by_role("button", name="Yes").click()
            other = Teller("elsewhere").keys(move.council)
            unasked = {"kind": "tellers", "profile": "1", "tellers": [other], "replaces": bytes(32)}
            with pytest.raises(AssertionError, match="group-unasked"):
                move.phone(ADA).say(move.council, "motion.move", {"effect": unasked})
            ada.get_by_role("button", name="Let it copy everything").click()
            expect(ada.get_by_text("The computer is copying").or_(ada.get_by_text("We can move once"))).to_be_visible()
            put_phone_away(ada)

            # The move waits for the groups. Ada is in neither, and does not learn their names.
            move.until(lambda: "asked whether it should move along. We can move once" in move.see(ADA))
            assert not any(name in move.see(ADA, path) for name in ("Garden", "Quarrel") for path in ("", "/move"))
            move.until(lambda: move.phone(ADA).ask(f"{move.page}/move", {})[0] == 200)
            with pytest.raises(AssertionError, match="group-moving"):
                move.ask_everyone()
            question = open_group_question(ben, url, "Garden")
            assert find_barriers(ben) == []
            answer_for_group(question, "Take it along")
            for phone in (ben, cleo):
                assert "The computer has a copy of everything" not in move.see(ADA)
                answer_for_group(open_group_question(phone, url, "Quarrel"), "Leave it behind")
            move.until(lambda: "The computer has a copy of everything" in move.see(ADA))
            ada.goto(move_page)
            assert find_barriers(ada) == []
            ada.get_by_role("button", name="Ask the others").click()
            expect(ada.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
            ada.wait_for_url("**/m/*")
            put_phone_away(ada)
            ben.goto(ada.url)
            ben.get_by_role("button", name="I agree", exact=True).click()
            move.until(lambda: "Hosted by" not in move.see(CLEO, "/computers"))
            put_phone_away(ben)

            # Phones keep working at the same address, and the group that moved along has its content.
            assert {one["name"] for one in move.home.ask("GET", "/v1/councils")} == {"Mill Lane", "Garden"}
            cleo.goto(f"{garden}/p/{beans}")
            expect(cleo.get_by_text("Sow in May")).to_be_visible()
            cleo.goto(url)
            card = cleo.locator(".turn", has_text="“Garden” needs a new counting computer")
            expect(card).to_be_visible()
            expect(cleo.get_by_text("Hosted by")).to_have_count(0)
            assert find_barriers(cleo) == []
            card.get_by_role("link").click()
            cleo.get_by_role("button", name="Use it for counting").click()
            cleo.wait_for_url("**/m/*")
            put_phone_away(cleo)
            motion = cleo.url.rpartition("/")[2]
            move.agree(BEN, motion, group)
            for _ in range(2):  # He signs, and then publishes.
                assert gardeners.sign_next(BEN, motion)
            move.until(lambda: "It is on." in gardeners.see(CLEO, "/computers"))
            assert "which Ada looks after" in gardeners.see(CLEO, "/us")
