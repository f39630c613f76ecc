"""A federation loses one of its four computers, and gets four tellers again by following the pages."""

import re
import shutil
import signal
import time
from contextlib import ExitStack

import pytest
from msgspec.structs import replace

from folkmoot.client import Client
from folkmoot.client.invitations import create_seat_invitation
from folkmoot.engine.home.config import load_config
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.runtime.demo.village import free_ports
from folkmoot_protocol.council.charter import FEDERATION_NOTICE, NEWEST_RULES, create_charter
from folkmoot_protocol.ids import format_node_key, format_operation_id, parse_operation_id
from tests.attacks.councils import QuorumWorld, leave, new_tellers
from tests.network.councils import keys_of
from tests.pages.halls import Phones, admit_member, expect, find_barriers, open_pending_item, wait_until_done
from tests.pages.signatures import sign_answers
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.nodes.node_processes import NodeProcess

pytestmark = pytest.mark.long

NAMES = ("Alder", "Birch", "Cedar", "Dale")
"""The communes. The federation was founded on the computer of the first."""
DELEGATE = 5
"""The number of a delegate's device in the federation."""
QUIET_SECONDS = 570
"""Most of the ten minutes for which tellers wait after the last commune has agreed."""
KEEP_DELEGATE_KEY = """async ([parent, seed]) => {
  const [{ keep }, { keyOf }] = await Promise.all(['browser_storage', 'key'].map((name) => import(`${STATIC}/${name}.js`)));
  await keep(`above ${parent}`, await keyOf(Uint8Array.from(seed)));
}"""


def read_time():
    return time.time_ns() // 1_000_000


class Commune:
    """A commune of three with its computer. Its first member is the delegate."""

    def __init__(self, name, port, hall_port, moot):
        self.name, self.port, self.hall_port, self.moot = name, port, hall_port, moot
        self.people = [Person(f"{first} {name}") for first in ("Ann", "Bo", "Cy")]
        charter = create_charter("commune", name, "", rules=[NEWEST_RULES], size={"min": 3, "reason": "a test"})
        self.world = World(self.people[0], charter, (Teller(name),), read_time() - DAY, named=True)
        for count in (1, 2):
            admit_member(self.world, self.people[count], self.people[:count])
        self.id, self.url = format_operation_id(self.world.council.id), f"http://localhost:{hall_port}"
        self.path = f"{self.url}/c/{self.id}"

    @property
    def address(self):
        return f"/ip4/127.0.0.1/tcp/{self.port}"

    def start(self, stack, home, teller, *worlds):
        self.node, self.teller = NodeProcess(home, keys_of(teller), warm=self.moot), teller
        settings = f'listen = ["{self.address}"]\nmdns = false\napi_port = 0\nhall_port = {self.hall_port}\n'
        (home / "settings.toml").write_text(settings)
        self.node.hold([wire(one) for world in worlds for one in world.said])
        self.node.begin()
        stack.callback(self.node.end, signal.SIGKILL)
        self.node.ready()

    def sign_in(self, phones, valley, count):
        """Sign in the first `count` members on their phones."""
        self.browsers, self.phones = phones, []
        for who in self.people[:count]:
            self.phones.append(phone := phones.of(who, council=self.name))
            if phones.copies is None:
                phone.goto(f"{self.path}/us?show=server")
                expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
            phones.aside(phone)
        self.phones[0].evaluate(KEEP_DELEGATE_KEY, [valley, list(self.people[0].device_seed(DELEGATE))])

    def get(self, council, path):
        return self.node.ask("GET", f"/v1/councils/{council}/{path}")

    def wait(self, condition):
        """Let time pass until `condition` returns something true, and return that."""
        clock, limit = self.moot.clock, read_time() + 20 * 60_000

        def poll():
            assert read_time() < limit, self.node.words()
            return condition() or clock.pass_by(3)

        return clock.wait_for(poll)

    def open_now(self, text, member=0):
        """Open *Now* on a member's phone once it has this text."""
        phone = self.phones[member]
        self.wait(lambda: text in phone.request.get(self.path, headers={"accept": "text/html"}).text())
        phone.goto(self.path)
        return phone

    def answer(self, text, button, member=0):
        """Open the item with this text on *Now*, and press a button on its page."""
        phone = self.open_now(text, member)
        # The list is redrawn whenever another commune answers, so a click could miss a folded item.
        link = phone.locator("#turns .turn", has_text=text).locator("a").last
        phone.goto(self.url + link.get_attribute("href"))
        self.press(phone, button)

    def sign_yes(self, valley):
        """Wait until the federation asks about something other than a text, and let two members say yes
        without phones.
        """

        def list_ballots():
            questions = self.get(valley, "endorsements")["waits"]
            return [one["ballot"] for one in questions if one["proposal"] is None and one["state"] == "asked"]

        (ballot,) = self.wait(list_ballots)
        sign_answers(self.node, self.id, valley, ballot, self.people[:2])

    def press(self, phone, button):
        phone.get_by_role("button", name=button, exact=True).click()
        wait_until_done(phone, button)
        self.browsers.aside(phone)


def found_valley(communes):
    """Return a federation with the usual waiting times, whose invitation names only its founder's computer."""
    first = communes[0]
    endorsement = {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400}
    terms = {"rules": [NEWEST_RULES], "durations": {"notice": FEDERATION_NOTICE}, "endorsement": endorsement}
    charter = create_charter("federation", "Valley", "", size={"min": 2}, **terms)
    valley = QuorumWorld(Person("Founder"), charter, first.world.tellers, read_time() - DAY)
    way = CouncilAddress(valley.council.id, "Valley", ((first.world.teller.node, (first.address,)),)).text()
    change = new_tellers(valley.council, *(one.world.teller for one in communes), profile="4")
    tellers = [replace(keys, addresses=[one.address]) for keys, one in zip(change.tellers, communes, strict=True)]
    valley.move(valley.founder, replace(change, tellers=tellers).data())
    for commune in communes:
        child, id = commune.world, commune.world.council.id
        child.say(child.founder, "comment.write", {"on": id, "text": 0}, (id,), texts=(way,))
        decide(child, commune.people, {"kind": "join", "parent": valley.council.id})
        term = {"since": child.clock, "until": child.clock + 180 * DAY}
        decide(child, commune.people, build_mandate(child, valley, child.founder, **term))
        seat = submit_application(valley, valley.founder, child)
        valley.move(valley.founder, {"kind": "seat", "application": seat}, (seat,))
    leave(valley, valley.founder)
    valley.epoch()
    assert len(valley.council.head.members) == len(valley.council.head.tellers) == 4
    return valley


def put_question(communes, valley, title):
    """Let the delegates put a text to the communes, wait until they are asked, and return its id."""
    first, id = communes[0], parse_operation_id(valley)
    body = {"title": 0, "text": 1}
    text = first.node.say(first.people[0], id, "proposal.open", body, [title, "Of larch."], device=DELEGATE)
    for commune in communes:
        body, needs = {"effect": build_adoption(text)}, [format_operation_id(text)]
        first.node.say(commune.people[0], id, "motion.move", body, needs=needs, device=DELEGATE)
    first.wait(lambda: any(title in one["title"] and one["state"] == "open" for one in first.get(valley, "ballots")))
    return format_operation_id(text)


def endorse(communes, valley, text):
    """Check that a question has not had to be repeated, and answer it with yes, without the pages."""
    (question,) = (one for one in communes[0].get(valley, "endorsements")["waits"] if one["proposal"] == text)
    assert (question["state"], question["again"]) == ("asked", None)
    for commune in communes:
        sign_answers(commune.node, commune.id, valley, question["ballot"], commune.people[:2])


def rescue(commune):
    """Bring a commune back from its phones, and offer the new computer for counting."""
    screen = commune.browsers.new()
    screen.goto(commune.url)
    screen.get_by_role("link", name="Join or restore").click()
    screen.get_by_role("link", name="Bring our council back").click()
    screen.get_by_role("button", name="Begin").click()
    links = screen.locator("#rescue-link").get_attribute("href"), commune.path
    for phone, link in zip(commune.phones, links, strict=True):
        phone.goto(link)
        phone.get_by_role("button", name="I agree").click()
    for phone in commune.phones:
        expect(phone.get_by_role("navigation", name=commune.name)).to_be_visible()
        commune.browsers.aside(phone)
    commune.press(screen, "This computer stays on")


def accept_new_computer(lost, others, valley):
    """Compare the code, and let the other delegates and their communes agree."""
    phone = lost.open_now("has to accept our new counting computers")
    open_pending_item(phone, "has to accept")
    delegate = others[0].open_now("Do you accept them?")
    expect(delegate.get_by_role("link", name="Change the counting computers")).to_have_count(0)
    open_pending_item(delegate, "Do you accept them?")
    expect(phone.get_by_text("Our report has arrived there")).to_be_visible()
    code = phone.get_by_text("Check code: ").inner_text()
    for page in (phone, delegate):
        expect(page.get_by_text(code.split()[-1])).to_be_visible()
        expect(page.get_by_text(re.compile("a week.*impostor"))).to_be_visible()
        assert find_barriers(page) == []
    lost.browsers.aside(phone)
    others[0].press(delegate, "I agree")
    for commune in others[1:]:
        commune.answer("Accept the new counting computers", "Put it to the communes")
    for member in (0, 1):
        others[0].answer("Accept the new counting computers", "Yes", member)
    for commune in others[1:]:
        commune.sign_yes(valley)


def exchange_teller(lost, others, valley):
    delegate = others[0].open_now("Change the counting computers")
    delegate.get_by_role("link", name="Change the counting computers").click()
    others[0].press(delegate, "Propose this change")
    for commune in (lost, others[1]):
        commune.answer("Change the counting computers", "Put it to the communes")
    for member in (0, 1):
        lost.answer("In Valley: Change the counting computers", "Yes", member)
    for commune in others:
        commune.sign_yes(valley)


@covered_by(
    "tests/unit/web/test_offer_computer.py::test_four_tellers_need_reachable_computers_of_different_members",
    "tests/unit/web/test_offer_computer.py::test_a_delegate_is_told_that_the_communes_have_to_approve_her_server",
    "tests/pages/test_teller_replacement.py::test_delegates_replace_a_silent_teller_and_are_warned_before_leaving",
    "tests/unit/web/test_rescue.py::test_empty_hall_gets_the_council_back_from_eight_phones",
    "tests/unit/web/test_rescue.py::test_only_a_member_with_the_link_uploads_first_and_only_members_later",
    "tests/pages/test_rescue.py::test_phones_carry_a_council_from_a_deleted_host_to_another",
    "tests/pages/test_split_seat.py::test_delegates_tell_the_new_teller_from_an_impostor_by_its_code",
    "tests/network/test_rescue_servers.py::test_rescued_council_reaches_its_common_council_again",
    "tests/network/test_teller_exchange.py::test_a_rescued_computer_is_proposed_only_after_the_belief",
    "tests/unit/engine/federation/test_rescue_reports.py::test_commune_records_new_tellers_at_once_and_new_addresses_daily",
    "tests/unit/engine/federation/test_rescue_reports.py::test_new_invitation_lets_a_rescued_commune_report",
    "tests/unit/web/pages/test_federation_margin.py::test_belief_is_offered_exactly_if_it_can_pass",
    "tests/unit/council/federation/test_recovery.py::test_rules_allow_four_tellers_again_within_eight_days",
    "tests/unit/web/pages/test_belief_wait.py::test_both_sides_learn_that_the_wait_exposes_an_impostor",
    "tests/unit/web/pages/test_belief_wait.py::test_another_commune_is_asked_about_the_rescued_computer",
)
@pytest.mark.parametrize("name", repetitions(["Alder", "Dale"], quick=0, long=1))
def test_four_tellers_again_within_eight_days(browser, tmp_path, warm_moot, village_clock, name):
    ports = iter(free_ports(9))
    communes = [Commune(one, next(ports), next(ports), warm_moot) for one in NAMES]
    world, lost = found_valley(communes), communes[NAMES.index(name)]
    valley, others = format_operation_id(world.council.id), [one for one in communes if one is not lost]
    witness = others[0]

    def list_entries(kind):
        return [one for epoch in witness.get(valley, "epochs") for one in epoch["effects"] if one["kind"] == kind]

    def wait_for_yeses(*counts):
        witness.wait(
            lambda: sorted(one["endorsed"] for one in witness.get(valley, "endorsements")["waits"]) == list(counts)
        )

    with ExitStack() as stack:
        for commune in communes:
            commune.start(stack, tmp_path / commune.name, commune.world.teller, commune.world, world)
        ferry = put_question(others, valley, "A ferry")
        lost.wait(lambda: lost.get(lost.id, "operations?kind=trace.bring"))  # It has recorded the other tellers.
        for commune in communes:
            phones = Phones(browser, commune.url, copies=None if commune is lost else 0)
            commune.sign_in(stack.enter_context(phones), valley, 2 if commune in (lost, witness) else 1)

        lost.node.end(signal.SIGKILL)
        shutil.rmtree(lost.node.home)
        destroyed_at, lost.port = read_time(), next(ports)
        lost.start(stack, tmp_path / "new", Teller("new"))
        rescue(lost)
        endorse(others, valley, ferry)
        accept_new_computer(lost, others, valley)

        wait_for_yeses(3, 3)
        assert not list_entries("believe")
        # The tellers have to be connected again when the first ballot ends.
        village_clock.reach(min(one["limit"] or one["deadline"] for one in witness.get(valley, "ballots")) - 120_000)
        witness.wait(lambda: list_entries("believe"))

        bridge = put_question(others, valley, "A bridge")
        exchange_teller(lost, others, valley)
        wait_for_yeses(0, 4)
        village_clock.pass_by(QUIET_SECONDS)
        nodes = {format_node_key(one.teller.node) for one in communes}
        lost.wait(lambda: {one["peer"] for one in lost.get(valley, "nodes") if one["teller"]} == nodes)
        assert 8 * DAY < read_time() - destroyed_at < 9 * DAY
        invitation = CouncilAddress.parse(create_seat_invitation(Client(load_config(lost.node.home)), valley, "Valley"))
        assert {format_node_key(node) for node, _ in invitation.nodes} >= nodes

        endorse(communes, valley, bridge)
        wait_for_yeses(4)
        village_clock.pass_by(QUIET_SECONDS)
        witness.wait(lambda: len(list_entries("in-force")) == 2)


@covered_by(
    "tests/unit/web/test_offer_computer.py::test_four_tellers_need_reachable_computers_of_different_members",
    "tests/unit/web/test_offer_computer.py::test_a_delegate_is_told_that_the_communes_have_to_approve_her_server",
    "tests/pages/test_teller_replacement.py::test_delegates_replace_a_silent_teller_and_are_warned_before_leaving",
)
def test_phone_proposes_the_tellers_that_remain(browser, tmp_path, warm_moot, village_clock):
    ports = iter(free_ports(8))
    communes = [Commune(one, next(ports), next(ports), warm_moot) for one in NAMES]
    world = found_valley(communes)
    valley = format_operation_id(world.council.id)
    others = communes[1:]
    birch = others[0]
    with ExitStack() as stack:
        for commune in others:
            commune.start(stack, tmp_path / commune.name, commune.world.teller, commune.world, world)
        birch.wait(lambda: birch.get(birch.id, "operations?kind=trace.bring"))  # It has recorded the other tellers.
        birch.sign_in(stack.enter_context(Phones(browser, birch.url, copies=0)), valley, 1)
        (phone,) = birch.phones
        phone.goto(f"{birch.url}/keeper")
        birch.press(phone, "This computer stays on")

        page = f"{birch.url}/c/{valley}/computers"
        birch.wait(lambda: "Propose this change" in phone.request.get(page, headers={"accept": "text/html"}).text())
        phone.goto(page)
        birch.press(phone, "Propose this change")
        (motion,) = (one["motion"] for one in birch.get(valley, "motions") if one["state"] == "open")
        nodes = {one.teller.node for one in others}
        invitation = create_seat_invitation(Client(load_config(birch.node.home)), valley, "Valley")
        assert {node for node, _ in CouncilAddress.parse(invitation).nodes} >= nodes

        for commune in (communes[0], others[1]):
            body = {"motion": parse_operation_id(motion)}
            birch.node.say(commune.people[0], world.council.id, "motion.assent", body, needs=[motion], device=DELEGATE)
        birch.answer("In Valley: Change the counting computers", "Yes")
        assert [one["kind"] for one in birch.get(birch.id, "motions") if one["state"] == "open"] == ["instruct"]
