"""Tests of the codes on letters: a helper's phone needs the voter's PIN for them, and revokes them
when they are stale.
"""

import json
import re
import time
from collections.abc import Iterator
from hashlib import pbkdf2_hmac

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.attacks.councils import membership
from tests.pages.halls import (
    ADA,
    BEN,
    BROKEN,
    CLEO,
    Phones,
    RunningHall,
    drop_response,
    find_barriers,
    intercept_next,
    run_hall,
    wait_until_idle,
)
from tests.support.councils.small_councils import World
from tests.vectors.council_histories import charter_change, decide

pytestmark = pytest.mark.long

PIN, CODE = "1618", re.compile(r"^(\d{4} ){3}\d{4}$")
MODULES = """Object.assign({}, ...await Promise.all(
  ["browser_storage", "helped_voters", "ids", "key", "letter_keys", "person_key", "pin_lock", "proofs", "sealing",
    "submit_operation"]
    .map((name) => import(`${STATIC}/${name}.js`))))"""
READ_STORAGE = """const entries = await Promise.all((await m.names()).map(async (name) => [name, await m.kept(name)]));
return JSON.stringify([entries, { ...localStorage }, { ...sessionStorage }], (_, value) => value instanceof Uint8Array ? m.hex(value) : value);"""
COPY_ENROLMENTS = """const { lock } = await m.open((await m.keyFor(council, voter)).name, argument);
return Promise.all((await m.lettersOf(voter)).map(async (letter) => {
  const { enrolment } = letter.sealed ? await m.unseal(lock, letter) : letter;
  return Object.fromEntries(Object.entries(enrolment).map(([name, value]) => [name, m.hex(value)]));
}));"""
STORE_AS_5C5C4252 = """const [words, pin, letters] = argument, person = await m.person(words), helper = await m.kept("device");
const [councilId, membership] = [council, voter].map(m.parseOperation);
const enrolmentOf = async (key) => ({ membership, device: key.publicKey, ...(await m.proofs(person, key, membership)) });
for (let added = 0; added < 2; added += 1) {
  const key = await m.keyOf((await m.shut("paper ", pin, { called: "Ben", council, membership: voter })).seed);
  await m.prepareEnd(person, key, councilId, membership);
  await m.say(helper, council, "device.enrol", await enrolmentOf(key));
}
for (const [index, [digits, of]] of letters.entries()) {
  const key = await m.keyOfCode(digits, membership), enrolment = await enrolmentOf(key);
  await m.keep(`letter ${voter} ${index}`, { digits, enrolment, end: await m.ending(person, councilId, membership, key.publicKey), of });
  if (of) await m.say(helper, council, "device.enrol", enrolment);
}"""
"""Stores what release 5c5c4252 did for a voter who was added twice: two locked keys, and letters without a lock."""
REVOKE_VOTERS_KEY = """const key = await m.keyFor(council, voter), [{ membership, grant }] = await m.preparedEnds(key);
await m.say(await m.kept("device"), council, "device.revoke", { membership, device: key.publicKey, grant });"""


class HelpersPhone:
    """Cleo's phone, with which she helps Ben."""

    def __init__(self, hall: RunningHall, phone: Page) -> None:
        self.hall, self.phone = hall, phone
        self.council, self.ben = hall.world.council.id, membership(hall.world, BEN)
        self.api, self.voter = f"/v1/councils/{format_operation_id(self.council)}", format_operation_id(self.ben)
        self.earlier_devices = set()
        self.earlier_devices = self.list_devices()

    def run(self, script: str, argument: object = None):
        """Run the body of a function on the phone. `m` has the exports of the pages' scripts."""
        function = f"async ([council, voter, argument]) => {{ const m = {MODULES}; {script} }}"
        return self.phone.evaluate(function, [format_operation_id(self.council), self.voter, argument])

    def list_devices(self) -> set[bytes]:
        """Return the devices that Ben has got during this test, by the latest epoch."""
        (ben,) = (one for one in self.hall.node.ask("GET", f"{self.api}/roll") if one["name"] == "Ben")
        return set(map(parse_did_key, ben["devices"])) - self.earlier_devices

    def wait_until(self, condition) -> None:
        Client(load_config(self.hall.node.home)).wait(None, lambda: condition() or None, 120)

    def wait_for_devices(self, count: int) -> set[bytes]:
        self.wait_until(lambda: len(self.list_devices()) == count)
        return self.list_devices()

    def derive_key(self, code: str) -> bytes:
        return derive_public_key(pbkdf2_hmac("sha256", code.replace(" ", "").encode(), self.ben, 100_000))

    def try_enrolments(self, enrolments: list[dict[str, str]]) -> set[bytes]:
        """Publish copied enrolments, and return Ben's devices once an epoch has processed them."""
        for enrolment in enrolments:
            body = {name: bytes.fromhex(value) for name, value in enrolment.items()}
            self.hall.node.say(CLEO, self.council, "device.enrol", body)
        # Enrolments without effect cause no epoch, but an absence does.
        for kind, is_absent in (("member.absent", True), ("member.return", False)):
            self.hall.node.say(ADA, self.council, kind, {})
            self.wait_until(
                lambda is_absent=is_absent: (
                    any(one["absent"] for one in self.hall.node.ask("GET", f"{self.api}/roll")) is is_absent
                )
            )
        return self.list_devices()

    def call_assembly(self) -> str:
        body = {
            "epoch": bytes.fromhex(self.hall.node.ask("POST", f"{self.api}/draft", b"{}")["epoch_digest"]),
            "begins": time.time_ns() // 1_000_000 + 30 * 86_400_000,
            "chairs": [self.council],
            "titles": [0],
            "items": [{"how": "ordinary"}],
        }
        return format_operation_id(self.hall.node.say(ADA, self.council, "assembly.convene", body, ["A new roof"]))

    def cancel(self, assembly: str) -> None:
        self.hall.node.say(
            ADA, self.council, "ballot.withdraw", {"ballot": parse_operation_id(assembly)}, needs=[assembly]
        )

    def add_ben(self, pin: str = PIN, answer: str = "Ben votes on paper.") -> None:
        self.phone.goto(f"{self.hall.path}/paper")
        self.phone.get_by_text("Someone with 24 recovery words").click()
        self.phone.get_by_label("Their 24 recovery words").fill(seed_to_words(BEN.seed))
        self.phone.get_by_label("A 4-digit PIN that only they know").first.fill(pin)
        self.phone.get_by_role("button", name="Help them vote").click()
        expect(self.phone.get_by_text(answer)).to_be_visible()
        wait_until_idle(self.phone)

    def open_letter(self, assembly: str) -> None:
        self.phone.goto(f"{self.hall.path}/assembly/{assembly}/letters?who={self.voter}")

    def type_pin(self, pin: str) -> None:
        self.phone.get_by_label("Ben reads this and types their PIN.").fill(pin)
        self.phone.get_by_role("button", name="Show the code").click()

    def show_code(self, assembly: str) -> str:
        self.open_letter(assembly)
        self.type_pin(PIN)
        expect(self.phone.locator(".digits")).to_have_text(CODE)
        return self.phone.locator(".digits").inner_text().replace(" ", "")

    def stop_helping(self) -> None:
        self.phone.goto(f"{self.hall.path}/paper/{self.voter}")
        self.phone.locator("#rarely > summary").click()
        self.phone.get_by_role("button", name="Stop helping").click()
        expect(self.phone.get_by_text("No one yet.")).to_be_visible()


@pytest.fixture(scope="module")
def assembly_hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningHall]:
    def allow_assemblies(world: World) -> None:
        rules = build_assembly_rules(SUGGESTED_RULES["coop-de"])
        decide(world, [ADA, BEN, CLEO], charter_change(world, rules=[NEWEST_RULES, ASSEMBLY_RULES], assembly=rules))
        world.epoch()

    with run_hall(tmp_path_factory.mktemp("letters") / "home", past=allow_assemblies) as hall:
        yield hall


@pytest.fixture
def cleo(browser: Browser, assembly_hall: RunningHall) -> Iterator[HelpersPhone]:
    with Phones(browser, assembly_hall.url, copies=0) as phones:
        yield HelpersPhone(assembly_hall, phones.of(CLEO))


def test_helper_gets_no_key_of_the_voter_without_the_pin(cleo: HelpersPhone) -> None:
    assembly, phone = cleo.call_assembly(), cleo.phone
    cleo.add_ben()
    voting_key, enrolments = cleo.wait_for_devices(1), cleo.run(COPY_ENROLMENTS, PIN)
    cleo.open_letter(assembly)
    cleo.type_pin("2222")
    expect(phone.get_by_text("That PIN is wrong.")).to_be_visible()
    assert find_barriers(phone) == []
    assert cleo.try_enrolments([]) == voting_key

    intercept_next(phone, "**/operations", drop_response)
    cleo.type_pin(PIN)
    expect(phone.get_by_text(BROKEN)).to_be_visible()
    phone.unroute_all()  # intercepted requests would stall while this test waits for the node
    code = cleo.show_code(assembly)
    assert cleo.try_enrolments([]) == voting_key | {cleo.derive_key(code)}
    phone.emulate_media(media="print")
    expect(phone.get_by_text("Whoever has this code can sign anything in your name")).to_be_visible()
    expect(phone.locator(".digits")).to_have_text(CODE)
    phone.emulate_media(media="screen")
    phone.evaluate("() => dispatchEvent(new Event('pagehide'))")
    expect(phone.locator(".digits")).not_to_have_text(CODE)
    expect(phone.get_by_label("Ben reads this and types their PIN.")).to_have_value("")
    storage = cleo.run(READ_STORAGE)
    assert [one["device"] in storage for one in enrolments] == [True] * 4
    assert [secret for secret in (code, *(one["grant"] for one in enrolments)) if secret in storage] == []

    cleo.cancel(assembly)
    phone.goto(f"{cleo.hall.path}/us")
    assert cleo.wait_for_devices(1) == voting_key
    cleo.stop_helping()
    assert cleo.try_enrolments(enrolments) == set()


def test_letters_are_revoked_once_the_voters_key_is(cleo: HelpersPhone) -> None:
    cleo.add_ben()
    enrolments = cleo.run(COPY_ENROLMENTS, PIN)
    cleo.show_code(cleo.call_assembly())
    cleo.wait_for_devices(2)
    cleo.run(REVOKE_VOTERS_KEY)
    cleo.phone.goto(cleo.hall.path)
    cleo.wait_for_devices(0)
    assert cleo.try_enrolments(enrolments) == set()
    cleo.stop_helping()


def test_unlocked_letters_of_an_earlier_release_are_revoked_and_renewed(cleo: HelpersPhone) -> None:
    past, coming, later = (cleo.call_assembly() for _ in range(3))
    cleo.cancel(past)
    codes = [digit * 16 for digit in "1234"]
    cleo.phone.goto(cleo.hall.url + cleo.phone.evaluate("() => STATIC") + "/icon.svg")  # it runs no script
    cleo.run(STORE_AS_5C5C4252, [seed_to_words(BEN.seed), PIN, list(zip(codes, [past, coming, "", ""], strict=True))])
    spared = cleo.wait_for_devices(4) - {cleo.derive_key(codes[0])}
    enrolments = cleo.run(COPY_ENROLMENTS, PIN)

    cleo.open_letter(later)
    expect(cleo.phone.get_by_role("link", name="For new codes, add them again")).to_be_visible()
    cleo.wait_for_devices(3)
    assert cleo.try_enrolments(enrolments) == spared
    assert codes[1] in cleo.run(READ_STORAGE)
    assert cleo.show_code(coming) == codes[1]
    storage = cleo.run(READ_STORAGE)
    assert [code for code in codes if code in storage] == []

    cleo.add_ben("2222", "You already help this person, with another PIN.")
    cleo.add_ben()
    new_key = cleo.derive_key(cleo.show_code(later))
    assert cleo.wait_for_devices(4) == spared | {new_key}
    cleo.stop_helping()
    cleo.wait_for_devices(0)
    entries, *_ = json.loads(cleo.run(READ_STORAGE))
    assert [name for name, _ in entries if name.startswith(("letter ", "paper "))] == []
