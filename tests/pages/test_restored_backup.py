"""Tests: the council's computer is destroyed, and a backup is restored on another one, with nothing but the pages."""

import re
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.runtime.demo.village import free_ports
from folkmoot.views.schemas import Accepted, AddPeer, CouncilAnswer, NodeAnswer
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import keys_of
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    SETTINGS,
    Phones,
    RunningHall,
    admit_member,
    find_barriers,
    go_away,
    put_phone_away,
    run_hall,
    unfold,
    wait_until_done,
)
from tests.pages.tabs import open_settings, open_tab
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import Person, Teller, World, small_charter, wire
from tests.support.nodes.node_processes import NodeProcess
from tests.support.pages.local_browser import run_empty_node
from tests.support.pages.rescues import replace_teller
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ANA, DAN = Person("Ana"), Person("Dan")
KEPT = "(name) => import(STATIC + '/browser_storage.js').then(({ kept }) => kept(name))"
OPEN_COPY = "(await import(STATIC + '/copy_requests.js')).openCopy(location.pathname.split('/')[2])"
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


def pay(phone, hall, euros):
    phone.goto(f"{hall.path}/money")
    noted = f"((await ({KEPT})('signed {hall.path.rpartition('/')[2]}')) ?? []).length"
    before = phone.evaluate(f"async () => {noted}")
    bill = phone.locator("form[data-act=paid]")
    bill.get_by_label("How much?").fill(f"{euros} EUR")
    bill.get_by_label("What was it?").fill("supper")
    bill.get_by_role("button", name="Record it").click()
    expect(phone.get_by_text(f"You paid €{euros}.00.")).to_be_visible()
    wait_until(phone, f"async () => {noted} > {before}")  # The page can be updated before that.


def download_backup(ana: Page, url: str, file: Path, passphrase: str = "") -> None:
    """Download a backup on Ana's phone, and save it as `file`."""
    ana.goto(f"{url}/keeper")
    if passphrase:
        ana.get_by_label("Passphrase (recommended)").fill(passphrase)
        ana.get_by_role("button", name="Make a backup").click()
        expect(ana.get_by_text("The two passphrases are different")).to_have_class("wrong")
        ana.get_by_label("The same again").fill(passphrase)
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
    with Phones(browser, url, copies=0) as phones:
        with run_hall(
            tmp_path / "burnt", build_settings(port), past=lambda world: admit_member(world, DAN, [ADA, BEN])
        ) as hall:
            ben, cleo = phones.of(BEN), phones.of(CLEO)
            put_phone_away(ben)
            unused = {"key": Person("letter").key, "uses": 1, "expires": None}
            hall.node.say(ADA, hall.world.council.id, "council.invite", unused)
            swing = hall.proposes(ADA, "A porch swing", "Of oak.")
            download_backup(cleo, url, copy, "Lärche")

            # Changes that the backup does not include: Ben's phone was lost, and Dan has left.
            bens_new = replace_phone(phones, seed_to_words(BEN.seed))
            cleo.goto(url)
            unfold(cleo.locator("#turns .turn", has_text="Ben has a new phone."))
            cleo.get_by_role("button", name="Yes, confirm it").click()
            expect(bens_new.get_by_role("navigation", name="Mill Lane")).to_be_visible()
            phones.aside(bens_new)
            put_phone_away(cleo)
            dan = phones.of(DAN)
            leave_council(dan, seed_to_words(DAN.seed), "Mill Lane")
            path = f"/v1/councils/{format_operation_id(hall.world.council.id)}"
            client = Client(load_config(hall.node.home))
            client.wait(None, lambda: client.get(path, CouncilAnswer).members == 3 or None, 100)
            # Ada's payment and its confirmation build on those changes.
            money = f"{hall.path}/money"
            ada = phones.of(ADA)
            pay(ada, hall, 30)
            phones.aside(ada)
            cleo.goto(money)
            wait_until(cleo, HAS_STORED_REMOVALS)
            cleo.get_by_role("button", name="paid €30.00. Your share is €10.00.").first.click()
            debt = cleo.get_by_text(re.compile(r"You owe .* €10\.00\."))
            expect(debt).to_be_visible()
            ben.goto(url)
            expect(ben.get_by_role("heading", name="This device can no longer act for you.")).to_be_visible()

        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            new = restore_backup(phones, copy, "La\u0308rche")
            expect(new.get_by_role("heading", name="What you decided together has been restored.")).to_be_visible()
            expect(new.get_by_role("heading", name="Mill Lane has been restored.")).to_be_visible()
            expect(new.get_by_text("It has 4 members.")).to_be_visible()
            expect(new.get_by_text("Does anyone else’s computer have a copy?")).to_be_visible()
            assert find_barriers(new) == []
            cleo.goto(url)
            expect(cleo.get_by_text("The server is waiting for its administrator.")).to_be_visible()
            cleo.goto(swing)
            with cleo.expect_response(f"{url}/operations") as refused:
                cleo.get_by_label("Your comment").fill("In the shade, please")
                cleo.get_by_role("button", name="Send").click()
            assert not refused.value.ok  # Its body is gone once the page has reloaded.
            expect(cleo.locator(".unsent")).to_contain_text("Saved on this phone")
            start_counting(new)
            cleo.reload()
            expect(cleo.locator(".msg .said")).to_have_text(["In the shade, please"])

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
            for phone in (ben, dan, new):
                phones.aside(phone)

            cleo.goto(money)  # She confirmed an entry that is not here yet.
            expect(debt).to_have_count(0)
            ada.goto(money)
            expect(ada.get_by_text("You paid €30.00.")).to_have_count(1)
            expect(debt).to_be_visible()
            expect(ada.get_by_text("Cleo owes you €10.00.")).to_be_visible()


def test_a_late_phone_delivers_its_copy_before_it_resends_anything(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    copy, (port,) = tmp_path / "folkmoot.backup", free_ports(1)
    with Phones(browser, f"http://localhost:{port}") as phones:
        with run_hall(tmp_path / "burnt", build_settings(port)) as hall:
            council = format_operation_id(hall.world.council.id)
            ada = phones.of(ADA)
            download_backup(ada, hall.url, copy)
            cleo = phones.of(CLEO)
            leave_council(cleo, seed_to_words(CLEO.seed), "Mill Lane")
            phones.aside(cleo)
            client = Client(load_config(hall.node.home))
            client.wait(None, lambda: client.get(f"/v1/councils/{council}", CouncilAnswer).members == 2 or None, 100)
            pay(ada, hall, 30)
            wait_until(ada, f"async () => (await {OPEN_COPY}.readAll()).some(({{ kind }}) => kind === 'book.entry')")
            ada.goto("about:blank")
            phones.aside(ada)

        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            start_counting(restore_backup(phones, copy))
            requests = list[str]()
            ada.on("request", lambda request: requests.append(request.url))
            ada.goto(f"{hall.path}/money")
            wait_until(ada, f"async () => (await ({KEPT})('signed {council}')).every(({{ done }}) => done)")
            assert f"{hall.path}/again/signed" not in requests
            assert Client(load_config(tmp_path / "new")).get(f"/v1/councils/{council}", CouncilAnswer).members == 2
            expect(ada.get_by_text("You paid €30.00.")).to_have_count(1)


def connect_nodes(home: Path, other: Path) -> None:
    """Tell the node in `home` the address of the one in `other`, whose port changes with each start in tests."""
    node = Client(load_config(other)).get("/v1/node", NodeAnswer)
    address = f"{node.addresses[0].partition('/p2p/')[0]}/p2p/{node.peer}"
    Client(load_config(home)).post("/v1/peers", AddPeer(address=address), Accepted)


@contextmanager
def run_node(home: Path, world: World, owner: Person, settings: str, warm: PreloadedMoot) -> Iterator[RunningHall]:
    """Run a member's own node, with all that has been said in `world`."""
    node = NodeProcess(home, keys_of(Teller(owner.name)), warm=warm)
    (home / "settings.toml").write_text(settings)
    node.hold([wire(one) for one in world.said])
    node.begin()
    try:
        node.ready()
        yield RunningHall(world, node, node.ask("GET", "/v1/hall")["url"])
    finally:
        node.end(signal.SIGTERM)


def deliver_copy(ana: Page, screen: Page, hall: RunningHall) -> None:
    """Let Ana's phone bring a vote and her payment to the restored computer, and let that start counting."""
    expect(screen.get_by_text("The phones of 0 members have done so.")).to_be_visible()
    ana.goto(hall.path)
    expect(ana.get_by_text("Paint the door?").first).to_be_visible()
    replacement = wire(replace_teller(hall.world.council, [ANA, CLEO]))
    screen.request.post(f"{hall.url}/rescue/api/replaced", data=replacement)
    screen.reload()
    expect(screen.get_by_text("A phone reports that your members have replaced this computer.")).to_be_visible()
    expect(screen.get_by_text("One member’s phone has done so.")).to_be_visible()
    assert find_barriers(screen) == []
    ana.goto("about:blank")
    screen.get_by_role("button", name="No: start counting").click()
    wait_until_done(screen, "No: start counting")
    ana.goto(f"{hall.path}/money")
    signed = f"signed {format_operation_id(hall.world.council.id)}"
    wait_until(ana, f"async () => (await ({KEPT})('{signed}')).every(({{ done }}) => done)")
    ana.reload()
    expect(ana.get_by_text("You paid €30.00.")).to_have_count(1)


def test_newer_copy_that_appears_later_is_adopted(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    """Ana's phone has more than the backup. So has the computer of Ben, whom neither of them lists as a member."""
    copy = tmp_path / "folkmoot.backup"
    (port,) = free_ports(1)
    yesterday = time.time_ns() // 1_000_000 - 86_400_000
    world = World(ANA, small_charter(rules=[NEWEST_RULES]), (Teller(ANA.name),), yesterday, named=True)
    admit_member(world, CLEO, [ANA])
    path = f"/v1/councils/{format_operation_id(world.council.id)}"
    with Phones(browser, f"http://localhost:{port}") as phones:
        with run_node(tmp_path / "burnt", world, ANA, build_settings(port), real_time_moot) as hall:
            ana = phones.of(ANA)
            download_backup(ana, hall.url, copy)
            hall.asks("Paint the door?")
            pay(ana, hall, 30)
            ana.goto(f"{hall.path}/us?show=server")
            wait_until(ana, f"async () => (await {OPEN_COPY}.readAll()).some(({{ kind }}) => kind === 'book.entry')")
            expect(ana.get_by_text("This phone’s copy is from")).to_be_visible()
            phones.aside(ana)

        with run_empty_node(tmp_path / "new", port, warm=real_time_moot):
            screen = restore_backup(phones, copy)
            deliver_copy(ana, screen, hall)
            client = Client(load_config(tmp_path / "new"))

            def wait_for_roll(members: int) -> None:
                """Wait for an epoch with this many members, one of whom is away."""

                def has_roll() -> bool | None:
                    absences = [one["absent"] for one in client.get(f"{path}/roll", list[dict])]
                    return (len(absences) == members and any(absences)) or None

                client.wait(None, has_roll, 100)

            go_away(ana)  # Only this side has that.
            wait_for_roll(2)
            phones.aside(ana)
            world.admit(BEN, ANA, CLEO)
            with run_node(tmp_path / "mill", world, BEN, SETTINGS, real_time_moot):
                connect_nodes(tmp_path / "mill", tmp_path / "new")
                client.wait(None, lambda: client.get(path, CouncilAnswer).rivals or None, 100)
                screen.goto(f"{hall.url}/keeper")
                heading = screen.get_by_role("heading", name="Another computer has more recent records of Mill Lane.")
                expect(heading).to_be_visible()
                assert find_barriers(screen) == []
                screen.get_by_role("button", name="Use the other computer’s records").click()
                expect(heading).to_have_count(0)
                # Ben is a member there. The restored computer counts again, so Ana's absence takes effect there too.
                wait_for_roll(3)
