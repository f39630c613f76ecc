"""Tests: the council's computer is destroyed, and a backup is restored on another one, with nothing but the pages."""

import re
import signal
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from node.client import Client
from node.engine.home.config import load_config
from node.engine.home.recovery_words import seed_to_words
from node.runtime.demo.village import free_ports
from node.runtime.maintenance.backup_encryption import EncryptingWriter
from node.views.schemas import Accepted, AddPeer, CouncilAnswer, CouncilLine, NodeAnswer
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    SETTINGS,
    Phones,
    admit_member,
    find_barriers,
    go_away,
    put_phone_away,
    run_hall,
    wait_until_done,
)
from tests.pages.tabs import open_settings, open_tab
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import Person
from tests.support.pages.local_browser import run_empty_node
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ANA, DAN = Person("Ana"), Person("Dan")
HAS_STORED_REMOVALS = """async () => {
  const { kept } = await import(`${STATIC}/browser_storage.js`), { path, out } = document.body.dataset;
  return (await kept(`out ${path.split("/")[2]}`))?.number === Number(out);
}"""


def create_invitation(ana: Page, url: str, uses: int) -> str:
    """Create an invitation for `uses` people as Ana, and return its code."""
    ana.goto(url)
    open_tab(ana, "Us")
    ana.get_by_role("link", name="Invite someone").click()
    ana.get_by_label("For how many people?").fill(str(uses))
    ana.get_by_role("button", name="Create an invitation").click()
    return re.sub(r"\D", "", ana.locator("#digits").inner_text())


def ask_to_join(phones: Phones, digits: str, name: str) -> tuple[Page, str]:
    """Ask to join with an invitation code, on a new phone; return its page and the person's 24 recovery words."""
    phone = phones.new()
    phone.goto(f"{phones.url}/open#{digits}")
    phone.get_by_label("Your name").fill(name)
    phone.get_by_role("button", name="Ask to join").click()
    words = phone.locator("#words li")
    expect(words).to_have_count(24)
    return phone, " ".join(words.all_inner_texts())


def lets_in(url: str, ana: Page) -> None:
    """Let Ana, the council's only member, admit everyone who has asked to join on the pages at `url`."""
    ana.goto(url)
    ana.get_by_role("button", name="Let them in").click()
    wait_until_done(ana, "Let them in")
    ana.goto(url)


def agree_to(name: str, url: str, *phones: Page) -> None:
    """Let these members agree, one after the other, that `name` may join."""
    for phone in phones:
        phone.goto(url)
        card = phone.locator("#turns .turn", has_text=f"{name} wants to join.")
        card.evaluate("(one) => { one.open = true; }")
        card.get_by_role("button", name="Yes").click()
        wait_until_done(phone, "Yes")


def download_backup(ana: Page, url: str, file: Path) -> None:
    """Download a backup on Ana's phone, and save it as `file`."""
    ana.goto(f"{url}/keeper")
    with ana.expect_download() as download:
        ana.get_by_role("button", name="Make a backup").click()
    download.value.save_as(file)


def restore_backup(phones: Phones, file: Path, passphrase: str | None = None) -> Page:
    """Restore the backup `file` on a new computer, and return the page in that computer's browser."""
    new = phones.new()
    new.goto(phones.url)
    new.get_by_role("link", name="Join or restore").click()
    new.get_by_role("link", name="I have a backup").click()
    new.get_by_label("The backup").set_input_files(file)
    if passphrase is not None:
        new.get_by_label("Passphrase").fill("oak")
        new.get_by_role("button", name="Restore it").click()
        expect(new.get_by_text("That passphrase does not open this backup.")).to_be_visible()
        assert find_barriers(new) == []
        new.get_by_label("Passphrase").fill(passphrase)
    new.get_by_role("button", name="Restore it").click()
    return new


def replace_phone(phones: Phones, words: str) -> Page:
    """Replace someone's lost phone by a new one, with the 24 recovery words; return its page."""
    phone = phones.new()
    phone.goto(f"{phones.url}/phone")
    phone.get_by_label("Your 24 recovery words").fill(words)
    phone.get_by_text("I have lost my old phone.").click()
    phone.get_by_role("button", name="It’s me").click()
    expect(phone.get_by_text("Now a member has to confirm it.")).to_be_visible()
    return phone


def leave_council(phone: Page, words: str, council: str = "Mill Street") -> None:
    """Leave a council on a phone, whose owner has the 24 recovery words `words`."""
    open_settings(phone)
    phone.get_by_role("link", name=f"Leave {council}").click()
    button = phone.get_by_role("button", name=f"Leave {council}")
    expect(button).to_be_enabled()
    # A phone that still stores the recovery words hides the field for them.
    has_words = phone.evaluate(
        "() => import(STATIC + '/browser_storage.js').then(({ kept }) => kept('words')).then(Boolean)"
    )
    expect(phone.get_by_label("Your 24 recovery words")).to_be_visible(visible=not has_words)
    if not has_words:
        phone.get_by_label("Your 24 recovery words").fill(words)
    button.click()
    expect(phone.get_by_role("heading", name=f"You have left {council}.")).to_be_visible()


def expect_signed_out(phone: Page) -> None:
    """Check that the phone shows the page for people who are not members."""
    expect(phone.get_by_role("heading", name="Do you have an invitation?")).to_be_visible()


def build_settings(port: int) -> str:
    """Return the settings of a hall with its pages at `port`, where a new computer can take its place."""
    return SETTINGS.replace("hall_port = 0", f"hall_port = {port}")


def start_counting(screen: Page) -> None:
    """Let the restored computer count without waiting for the copy on Ada's own computer."""
    screen.get_by_role("button", name="It is gone for good: start counting").click()
    wait_until_done(screen, "It is gone for good: start counting")


def test_restored_council_counts_again_after_one_press(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    copy, (port,) = tmp_path / "folkmoot.backup", free_ports(1)
    url = f"http://localhost:{port}"
    with Phones(browser, url, copies=None) as phones:
        with run_hall(
            tmp_path / "burnt", build_settings(port), past=lambda world: admit_member(world, DAN, [ADA, BEN])
        ) as hall:
            ben, cleo = phones.of(BEN), phones.of(CLEO)
            put_phone_away(ben)
            unused = {"key": Person("letter").key, "uses": 1, "expires": None}
            hall.node.say(ADA, hall.world.council.id, "council.invite", unused)
            download_backup(cleo, url, copy)

            # Changes that the backup does not include: Ben's phone was lost, and Dan has left.
            bens_new = replace_phone(phones, seed_to_words(BEN.seed))
            cleo.goto(url)
            cleo.locator("#turns .turn", has_text="Ben has a new phone.").evaluate("(one) => { one.open = true; }")
            cleo.get_by_role("button", name="Yes, confirm it").click()
            expect(bens_new.get_by_role("navigation", name="Mill Lane")).to_be_visible()
            dan = phones.of(DAN)
            leave_council(dan, seed_to_words(DAN.seed), "Mill Lane")
            cleo.goto(url)
            wait_until(cleo, HAS_STORED_REMOVALS)
            ben.goto(url)
            expect(ben.get_by_role("heading", name="This page is for members.")).to_be_visible()

        with (tmp_path / "encrypted.backup").open("wb") as out:
            writer = EncryptingWriter(out, "Lärche".encode())
            writer.write(copy.read_bytes())
            writer.finish()
        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            new = restore_backup(phones, tmp_path / "encrypted.backup", "La\u0308rche")
            expect(new.get_by_role("heading", name="What you decided together has been restored.")).to_be_visible()
            expect(new.get_by_role("heading", name="Mill Lane has been restored.")).to_be_visible()
            expect(new.get_by_text("It has 4 members.")).to_be_visible()
            expect(new.get_by_text("Does anyone else’s computer have a copy?")).to_be_visible()
            assert find_barriers(new) == []
            cleo.goto(url)
            expect(cleo.get_by_text("The server is waiting for its administrator.")).to_be_visible()
            start_counting(new)

            # Cleo's phone has confirmed again that Ben's old one is lost.
            ben.goto(url)
            expect_signed_out(ben)
            cleo.goto(url)
            cleo.get_by_role("link", name="This server was restored from a backup").click()
            expect(cleo.get_by_text("A member’s phone shows that Dan has left since then.")).to_be_visible()
            assert find_barriers(cleo) == []
            # Dan's own phone knows that he has left.
            dan.goto(url)
            expect_signed_out(dan)
            cleo.reload()
            expect(cleo.get_by_role("heading", name="This server was restored")).to_be_visible()
            expect(cleo.get_by_text("A member’s phone shows that Dan")).to_have_count(0)


def connect_nodes(home: Path, other: Path) -> None:
    """Tell the node in `home` the address of the one in `other`, whose port changes with each start in tests."""
    node = Client(load_config(other)).get("/v1/node", NodeAnswer)
    address = f"{node.addresses[0].partition('/p2p/')[0]}/p2p/{node.peer}"
    Client(load_config(home)).post("/v1/peers", AddPeer(address=address), Accepted)


def test_newer_copy_that_appears_later_is_adopted(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    """Ben's own computer has a newer copy of the council.

    He joined after the backup, so the backup does not list him.
    """
    copy, (port,) = tmp_path / "folkmoot.backup", free_ports(1)
    url = f"http://localhost:{port}"
    with (
        Phones(browser, url, copies=None) as phones,
        run_empty_node(tmp_path / "mill", warm=real_time_moot) as (mill, bens),
    ):
        with run_empty_node(tmp_path / "burnt", port, warm=real_time_moot) as (_, here):
            assert here.begins(ANA, people=3).status == 200
            ana = phones.of(ANA, council="Mill Street")
            cleo, _ = ask_to_join(phones, create_invitation(ana, url, 1), "Cleo")
            lets_in(url, ana)
            download_backup(ana, url, copy)
            create_invitation(ana, url, 1)
            ana.get_by_text("For a computer that will keep a copy").click()
            invitation = ana.locator("#invitation").inner_text()
            ben = phones.new()
            ben.goto(f"http://localhost:{bens.port}")
            ben.get_by_role("link", name="Join or restore").click()
            ben.get_by_text("I have an invitation").click()
            form = ben.locator("#join")
            form.get_by_label("Your name").fill("Ben")
            form.get_by_label("The invitation").fill(invitation)
            form.get_by_role("button", name="Ask to join").click()
            expect(ben.locator("#words li")).to_have_count(24)
            ben.goto(f"http://localhost:{bens.port}")
            agree_to("Ben", url, ana, cleo)
            expect(ben.get_by_role("navigation", name="Mill Street")).to_be_visible()
        mill.end(signal.SIGTERM)  # switched off for the night

        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            restored = restore_backup(phones, copy)
            restored.get_by_role("button", name="No: start counting").click()
            wait_until_done(restored, "No: start counting")
            # An operation that only this side has.
            ask_to_join(phones, create_invitation(ana, url, 1), "Dan")
            agree_to("Dan", url, ana, cleo)
            open_tab(ana, "Us")
            expect(ana.locator(".people li")).to_have_count(3)

            mill.begin()
            mill.ready()
            connect_nodes(tmp_path / "mill", tmp_path / "new")
            client = Client(load_config(tmp_path / "new"))
            council = client.get("/v1/councils", list[CouncilLine])[0].council
            client.wait(None, lambda: client.get(f"/v1/councils/{council}", CouncilAnswer).rivals or None, 100)
            restored.goto(f"{url}/keeper")
            expect(
                restored.get_by_role("heading", name="Another computer has more recent records of Mill Street.")
            ).to_be_visible()
            assert find_barriers(restored) == []
            restored.get_by_role("button", name="Use the other computer’s records").click()
            expect(restored.get_by_role("heading", name="Another computer has more recent records")).to_have_count(0)
            ana.goto(url)
            open_tab(ana, "Us")
            # Ben is a member there, and so is Dan again, since the decision that all had agreed to is valid there too.
            expect(ana.locator(".people li")).to_have_count(4)
            # The restored computer acts as the teller again once it has synced with the other one.
            go_away(ana)
            expect(ana.get_by_role("heading", name="You are away.")).to_be_visible()


def test_phones_resubmit_operations_made_after_the_backup(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    """Since the backup, the computer that counts the votes had signed a change of the council, which no phone has."""
    copy, (port,) = tmp_path / "folkmoot.backup", free_ports(1)
    url = f"http://localhost:{port}"
    with Phones(browser, url, copies=None) as phones:
        with run_hall(tmp_path / "burnt", build_settings(port)) as hall:
            cleo = phones.of(CLEO)
            download_backup(cleo, url, copy)

            cleo.goto(url)
            go_away(cleo)
            cleo.get_by_role("button", name="I’m back").click()
            expect(cleo.get_by_role("group", name="Until when are you away?")).to_be_visible()
            money = f"{hall.path}/money"
            ben = phones.of(BEN)
            ben.goto(money)
            bill = ben.locator("form[data-act=paid]")
            bill.get_by_label("How much?").fill("30 EUR")
            bill.get_by_label("What was it?").fill("supper")
            bill.get_by_role("button", name="Record it").click()
            expect(ben.get_by_text("You paid €30.00.")).to_be_visible()
            cleo.goto(money)
            cleo.get_by_role("button", name="Yes: Ben paid €30.00. Your share is €10.00.").click()
            expect(cleo.get_by_text("You owe Ben €10.00.")).to_be_visible()

        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            new = restore_backup(phones, copy)
            start_counting(new)
            cleo.goto(money)  # she confirmed an entry that is not here yet
            expect(cleo.get_by_text("You owe Ben €10.00.")).to_have_count(0)
            ben.goto(money)
            expect(ben.get_by_text("You paid €30.00.")).to_have_count(1)
            expect(cleo.get_by_text("You owe Ben €10.00.")).to_be_visible()
            expect(ben.get_by_text("Cleo owes you €10.00.")).to_be_visible()
