"""Tests of bringing a council back from phones, in real browsers."""

import re
import shutil
import signal
import time
from contextlib import closing

import pytest
import trio

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot.runtime.demo.people import Neighbour
from folkmoot.runtime.demo.village import free_ports
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    KEEP,
    SETTINGS,
    SIGN_IN,
    Phones,
    admit_member,
    expect,
    find_barriers,
    launch_chromium,
    run_hall,
)
from tests.pages.other_councils import found_council_of_three
from tests.pages.tabs import open_tab, open_us_row
from tests.pages.test_phone_copies import adopt_long_text
from tests.pages.test_restored_backup import OPEN_COPY, pay
from tests.pages.votes import expect_sent
from tests.pages.waiting import wait_until
from tests.pages.webkit import Page as WebKitPage
from tests.support.councils.small_councils import Person, World, seed, small_charter
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.nodes.hosts import HostHome, host_council
from tests.support.nodes.node_processes import NodeProcess
from tests.support.pages.rescues import enrol_device
from tests.support.pages.stored_words import STORE_UNUSED_KEY

pytestmark = pytest.mark.long

PEOPLE = [ADA, BEN, CLEO, *map(Person, ("Dan", "Eve"))]
READ_KEY = """() => new Promise((resolve) => {
  indexedDB.open('folkmoot').onsuccess = ({ target }) => {
    const request = target.result.transaction('kept').objectStore('kept').get('device');
    request.onsuccess = () => resolve(request.result ? { extractable: request.result.secret.extractable } : null);
  };
})"""
TRY_MOVING = """() => import(STATIC + '/rescue_move.js')
  .then(({ listBelongings }) => listBelongings(location.pathname.split('/')[2])).then(() => 'moves', ({ message }) => message)"""
HOLD_TIME_LIMIT = """{
  const later = self.setTimeout;
  self.setTimeout = (then, span, ...more) => (span === 15000 ? void (self.expire = () => then(...more)) : later(then, span, ...more));
}"""


@covered_by(
    "tests/unit/web/test_rescue.py::test_empty_hall_gets_the_council_back_from_eight_phones",
    "tests/unit/web/test_rescue.py::test_only_a_member_with_the_link_uploads_first_and_only_members_later",
    "tests/pages/test_rescue.py::test_phones_carry_a_council_from_a_deleted_host_to_another",
)
def test_members_carry_on_at_the_same_address_after_their_computer_is_deleted(browser, tmp_path, real_time_moot):
    settings = SETTINGS.replace("hall_port = 0", f"hall_port = {free_ports(1)[0]}")
    with (
        run_hall(tmp_path / "old", settings, past=adopt_long_text) as hall,
        Phones(browser, hall.url, copies=None) as phones,
    ):
        vote, members = hall.asks("Paint the door?"), []
        for who in PEOPLE[:3]:
            members.append(phone := phones.of(who, fresh=True, service_workers="allow" if who is ADA else "block"))
            if who is BEN:
                phone.goto(vote)
                phone.get_by_role("radio", name="Yes", exact=True).check()
                phone.get_by_role("button", name="Vote", exact=True).click()
                expect_sent(phone)
            phone.goto(f"{hall.path}/us?show=server")
            expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
            phones.aside(phone)
        ada, ben, cleo = members
        # Cleo comes last. Her copy has the first payment, and has had no time for the second.
        pay(cleo, hall, 30)
        wait_until(cleo, f"async () => (await {OPEN_COPY}.readAll()).some(({{ kind }}) => kind === 'book.entry')")
        cleo.route("**/copy", lambda route: route.abort())
        pay(cleo, hall, 7)
        phones.aside(cleo)
        cleo.unroute_all(behavior="ignoreErrors")
        hall.node.end(signal.SIGKILL)
        old_node = hall.node
        (tmp_path / "old").rename(tmp_path / "lost")

        node = NodeProcess(tmp_path / "new", NodeKeys(seed("node", "new"), seed("teller", "new")), warm=real_time_moot)
        (tmp_path / "new" / "settings.toml").write_text(settings)
        node.begin()
        try:
            node.ready()
            screen = phones.new()
            screen.goto(hall.url)
            screen.get_by_role("link", name="Join or restore").click()
            screen.get_by_role("link", name="Bring our council back").click()
            screen.get_by_role("button", name="Begin").click()
            link = screen.locator("#rescue-link").get_attribute("href")
            assert find_barriers(screen) == []
            ada.goto(hall.path)
            expect(ada.get_by_text("The first phone has to open the link")).to_be_visible()
            open_rescue(ada, link)
            expect_summary(ada)
            assert find_barriers(ada) == []
            ada.get_by_role("button", name="I agree").click()
            expect(ada.get_by_text("You have agreed. So far: 1 of the 2")).to_be_visible()
            meet_refusals(phones, ben, hall)
            ben.goto(hall.path)
            expect_summary(ben)
            ben.get_by_role("button", name="I agree").click()
            for phone in (ben, ada):  # Ada's page was waiting.
                expect(phone.get_by_role("navigation", name="Mill Lane")).to_be_visible()
            phones.aside(ben)
            expect(screen.get_by_role("heading", name="This computer", exact=True)).to_be_visible()
            phones.aside(screen)
            cleo.goto(f"{hall.path}/money")
            for euros in (30, 7):
                expect(cleo.get_by_text(f"You paid €{euros}.00.")).to_have_count(1)
            phones.aside(cleo)
            lost = ada.get_by_text("“Paint the door?” was cut short")
            expect(lost).to_be_visible()

            lost.get_by_role("link").click()
            ada.get_by_role("button", name="Ask again").click()
            ada.wait_for_url(lambda url: "/b/" in url and url != vote)
            ada.goto(hall.path)
            expect(ada.get_by_text("was brought back from our phones")).to_be_visible()
            expect(lost).to_have_count(0)
            phones.aside(ada)
            cleo.goto(f"{hall.path}/decided")
            cleo.get_by_role("link", name="A ferry").first.click()
            expect(cleo.get_by_text("Of larch. Of larch.").first).to_be_visible()
            hall.node = node
            assert hall.asks("Paint the door, again?") != vote  # It waits until the teller has accepted the ballot.
            wait_until(cleo, f"async () => (await {OPEN_COPY}.listReplacements()).length")
            phones.aside(cleo)
        finally:
            node.end(signal.SIGTERM)

        # The old computer turns up again, and a phone tells it.
        (tmp_path / "lost").rename(tmp_path / "old")
        hall.node = old_node
        old_node.begin()
        old_node.ready()
        with cleo.expect_response("**/rescue/api/replaced*"):
            cleo.goto(f"{hall.path}/us")
        cleo.goto(hall.path)
        expect(cleo.get_by_text("This is our old computer")).to_be_visible()
        expect(cleo.get_by_role("link", name="Choose another computer")).to_have_count(0)


def expect_summary(phone):
    expect(phone.get_by_role("listitem")).to_have_text("Paint the door?")
    expect(phone.get_by_text("The newest decision that it has is “A ferry”")).to_be_visible()


def meet_refusals(phones, phone, hall):
    """Let a phone find the new computer busy, and then refuse to agree because it has agreed to another server."""
    held, council = [], format_operation_id(hall.world.council.id)
    phone.evaluate(KEEP, [f"rescue {council}", {"origin": "https://hill.test", "at": 4 * 10**12, "number": 99, "digest": "00", "isSettled": True}])  # fmt: skip
    phone.add_init_script(HOLD_TIME_LIMIT)
    phone.route("**/rescue/api/exchange", lambda route: held.append(route))
    with phone.expect_request("**/rescue/api/exchange"):
        phone.goto(f"{hall.url}/rescue")
    phone.evaluate("self.expire()")
    expect(phone.get_by_text("A computer answers at our usual address, but it is busy.")).to_be_visible()
    phone.unroute_all(behavior="ignoreErrors")
    phone.get_by_role("button", name="Try again").click()
    phone.get_by_role("button", name="I agree").click()
    expect(phone.get_by_text(re.compile(r"It can agree to this one from .*2096"))).to_be_visible()
    phones.aside(phone)
    phone.evaluate(KEEP, [f"rescue {council}", None])


def test_key_that_has_signed_in_to_a_second_council_stays(browser, tmp_path):
    second = found_council_of_three("Ash Lane", CLEO, *PEOPLE[3:5])
    with run_hall(tmp_path / "home", others=[second]) as hall, Phones(browser, hall.url, copies=None) as phones:
        outcomes = []
        for who in (BEN, CLEO):
            phones.aside(phone := phones.new())
            phone.evaluate(SIGN_IN, list(who.device_seed()))
            phone.goto(f"{hall.path}/us?show=server")
            expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
            outcomes.append(phone.evaluate(TRY_MOVING))
        assert outcomes == ["moves", "rescue-several"]


def test_server_that_does_not_know_a_phone_leaves_it_the_rescue_page(browser, tmp_path):
    settings, dan = SETTINGS.replace("hall_port = 0", f"hall_port = {free_ports(1)[0]}"), PEOPLE[3]
    old = run_hall(tmp_path / "old", settings, past=lambda world: admit_member(world, dan, PEOPLE[:3]))
    with old as hall, Phones(browser, hall.url, copies=None) as phones:
        phone = phones.of(dan, fresh=True, service_workers="allow")
        phone.goto(f"{hall.path}/us?show=server")
        expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
        wait_until(phone, "async () => (await caches.match('/rescue')) && caches.match(location.href)")
        phones.aside(phone)
        hall.node.end(signal.SIGKILL)
        with run_hall(tmp_path / "other", settings):
            phone.goto(hall.path)
            wait_until(phone, f"async () => !(await caches.match('{hall.path}/us?show=server'))")
            phones.aside(phone)
        phone.goto(f"{hall.url}/rescue")
        expect(phone.get_by_text("This phone has a copy of Mill Lane")).to_be_visible()


def find_start_link(host):
    return f"https://{host.domain}:{host.port}" + re.findall(r"/start/\w+", host.moot("gate", "link").out)[0]


def open_rescue(phone, link):
    phone.goto("about:blank")
    phone.goto(link)


def paste(phone, link):
    phone.get_by_label("The link").fill(link)
    phone.get_by_role("button", name="Continue").click()
    phone.get_by_role("button", name="Yes, send this phone’s copy").click()


def move_without_a_second_window(ada):
    """Let Ada's old key confirm a new one, while no one else is at the new address. Return its page for that."""
    ada.evaluate("() => void (self.open = () => null)")
    ada.get_by_role("button", name="Move this phone over").click()
    ada.get_by_role("button", name="Confirm my phone there").click()
    expect(ada.get_by_text("No phone of yours is waiting")).to_be_visible()

    with ada.context.expect_page() as opened:
        ada.get_by_role("link", name="Set up this phone at the new address").click()
    there = opened.value
    there.get_by_label("Your 24 recovery words").fill(seed_to_words(ADA.seed))
    address = there.url
    with there.expect_response("**/phones"):
        there.get_by_role("button", name="It’s me").click()
    ada.get_by_role("button", name="Confirm my phone there").click()
    expect(there.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    there.close()
    return address


@pytest.fixture
def trusting_browser(playwright, installed_chromium):
    """Chromium, which installs service workers although the hosts' certificates are self-signed."""
    no_optimising = "--js-flags=--max-lazy --no-opt --no-maglev --single-threaded"
    with closing(launch_chromium(playwright, "--ignore-certificate-errors", no_optimising)) as browser:
        yield browser


def test_phones_carry_a_council_from_a_deleted_host_to_another(trusting_browser, tmp_path, real_time_moot):
    world = World(charter=small_charter(rules=[NEWEST_RULES]), clock=time.time_ns() // 1_000_000 - 60 * 86_400_000)
    for who in (BEN, CLEO):
        admit_member(world, who, [ADA, BEN][: len(world.council.head.members)])
    proposal = world.proposal(ADA, "A ferry", "Of larch.")
    world.assent(
        BEN,
        world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}, (proposal,)),
    )
    world.epoch()
    old, new = HostHome(tmp_path / "old"), HostHome(tmp_path / "new", domain="hill.test")
    trio.run(host_council, old, "aaaaaaaaaa", world, 2)
    origin, path = f"https://aaaaaaaaaa.{old.domain}:{old.port}", f"/c/{format_operation_id(world.council.id)}"
    with Phones(trusting_browser, origin, copies=None) as phones, new.running(real_time_moot):
        start_link = find_start_link(new)
        with old.running(real_time_moot):
            ada, ben, cleo = members = [phones.of(who, service_workers="allow") for who in (ADA, BEN, CLEO)]
            for phone in members:
                phone.context.add_init_script("navigator.share = async ({ url }) => void (self.shared = url)")
                phone.goto(f"{origin}{path}/us?show=server")
                expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
                wait_until(phone, "async () => (await caches.match('/rescue')) && caches.match(location.href)")
                phones.aside(phone)

        ben.goto(f"{origin}{path}/us?show=server")
        ben.get_by_role("link", name="Bring our council back").click()
        expect(ben.get_by_text("No computer at our usual address")).to_be_visible()
        assert find_barriers(ben) == []
        paste(ben, start_link)
        ben.get_by_role("button", name="I agree").click()
        ben.get_by_role("button", name="Ask the others in our chat").click()
        link = ben.wait_for_function("() => self.shared").json_value()
        phones.aside(ben)
        with old.running(real_time_moot):  # It comes back for a moment, and Ben's phone withdraws by itself.
            ben.goto(f"{origin}{path}/us?show=server")
            expect(ben.get_by_text("Our usual server answers")).to_be_visible()
        shutil.rmtree(old.path)
        open_rescue(ben, link)
        ben.get_by_role("button", name="Yes, send this phone’s copy").click()
        expect(ben.get_by_text("So far: 0.")).to_be_visible()
        ben.get_by_role("button", name="I agree").click()
        expect(ben.get_by_text("You have agreed.")).to_be_visible()

        requests = []
        ada.context.on("request", lambda request: requests.append(request.url))
        open_rescue(ada, link.replace("hill.test", "evil.test"))
        expect(ada.get_by_text("No member that this phone knows has signed this link")).to_be_visible()
        open_rescue(ada, link)
        expect(ada.get_by_text("Ben suggests that we carry on at")).to_be_visible()
        assert (find_barriers(ada), [url for url in requests if not url.startswith(origin)]) == ([], [])
        ada.get_by_role("button", name="Yes, send this phone’s copy").click()
        ada.get_by_role("button", name="I agree").click()
        expect(ada.get_by_text("Two thirds of us have agreed.")).to_be_visible()
        open_rescue(cleo, f"{origin}/rescue#to=")
        expect(cleo.get_by_text("This link is incomplete.")).to_be_visible()
        paste(cleo, link)  # as on an iPhone's home screen, which links do not open
        set_up_address = move_without_a_second_window(ada)
        cleo.context.add_init_script("self.opener = null")
        with cleo.context.new_page() as visitor:
            visitor.goto(set_up_address)
            visitor.evaluate(STORE_UNUSED_KEY)
        for phone in (ben, cleo):
            with phone.expect_popup() as opened:
                phone.get_by_role("button", name="Move this phone over").click()
            expect(opened.value.get_by_role("navigation", name="Mill Lane")).to_be_visible()
            expect(phone.get_by_text("add them again from there")).to_be_visible()
        there = opened.value
        assert (cleo.evaluate(READ_KEY), there.evaluate(READ_KEY)) == (None, {"extractable": False})
        open_us_row(there, "Server and copies")
        expect(there.get_by_text("This phone’s copy is from")).to_be_visible()
        there.get_by_role("link", name="Help someone to move their phone").click()
        expect(there.get_by_role("button", name="Send the link")).to_be_enabled()
        assert find_barriers(there) == []
        there.get_by_role("link", name="Go to our pages").click()
        open_tab(there, "Decided")
        expect(there.get_by_text("A ferry").first).to_be_visible()

        room = there.url.partition("/c/")[0]
        new.moot("gate", "block", room, "--reason", "A court ordered it.")
        request = {"secret": start_link.rpartition("/")[2], "council": world.council.id}
        stranger = HostedPhone(Neighbour("Zed"), start_link.partition("/start/")[0])
        assert stranger.exchange("/rescue/api/start", encode(request), origin) == {"refused": "host-refused"}
        request |= {"secret": "guess", "council": bytes(32)}
        assert stranger.exchange("/rescue/api/start", encode(request), origin) == {"refused": "host-link"}


@covered_by(
    "tests/unit/web/test_rescue_elsewhere.py::test_older_copy_counts_a_signer_with_a_new_phone_but_not_a_revoked_one",
    "tests/unit/web/test_rescue_elsewhere.py::test_late_signatures_let_older_copies_move_after_someone_has_joined",
    "tests/pages/test_rescue.py::test_phones_carry_a_council_from_a_deleted_host_to_another",
)
@pytest.mark.xdist_group("engines")
@pytest.mark.skipif(not shutil.which("firefox-esr"), reason="firefox-esr is not installed")
@pytest.mark.skipif(not shutil.which("WebKitWebDriver"), reason="WebKitWebDriver is not installed")
@pytest.mark.parametrize("phones", repetitions(["webkit", "firefox", "browser"], quick=0, long=1), indirect=True)
def test_older_copy_moves_to_a_host_with_its_key(phones, tmp_path, real_time_moot):
    """Ben's copy is older than the phone with which Ada signs. In Chromium, the previous test moves keys too."""
    host = HostHome(tmp_path / "host", domain="hill.localhost")
    with (
        run_hall(tmp_path / "old") as hall,
        Phones(phones.browser, hall.url, copies=None) as own,
        host.running(real_time_moot),
    ):

        def leave_on_rescue_page(phone):
            phone.goto(f"{hall.path}/us?show=server")
            expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
            # With a broken link, the page stays open although the server answers, so no service worker is needed.
            phone.goto(f"{hall.url}/rescue#to=")
            expect(phone.get_by_text("This link is incomplete.")).to_be_visible()

        leave_on_rescue_page(ben := own.of(BEN, fresh=True))
        ada = own.of(ADA, fresh=True)
        enrol_device(hall.world, ADA)
        hall.node.say(ADA, hall.world.council.id, "device.enrol", hall.world.said[-1].operation.body)
        ada.goto(f"{hall.path}/us")
        wait_until(ada, f"async () => (await {OPEN_COPY}.getState()).roll?.some(([, , , keys]) => keys.length > 1)")
        own.aside(ada)
        ada.evaluate(SIGN_IN, list(ADA.device_seed(1)))
        leave_on_rescue_page(ada)
        ada.evaluate("() => import(STATIC + '/browser_storage.js').then(({ kept }) => void (self.kept = kept))")
        hall.node.end(signal.SIGKILL)
        paste(ada, find_start_link(host))
        ada.get_by_role("button", name="I agree").click()
        expect(ada.get_by_text("You have agreed.")).to_be_visible()
        room = ada.evaluate("(name) => self.kept(name)", f"rescue to {format_operation_id(hall.world.council.id)}")
        paste(ben, f"{room['origin']}/rescue#first=0")  # Ben's copy lacks the key that would sign a link from Ada.
        ben.get_by_role("button", name="I agree").click()
        move = ben.get_by_role("button", name="Move this phone over")
        if isinstance(ben, WebKitPage):
            move.click()
            expect(ben.get_by_text("add them again from there")).to_be_visible()
            there = ben.switch_to_popup()
        else:
            with ben.context.expect_page() as opened:
                move.click()
            expect(ben.get_by_text("add them again from there")).to_be_visible()
            there = opened.value
        expect(there.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        open_us_row(there, "Server and copies")
        expect(there.get_by_text("This phone’s copy is from")).to_be_visible()
