"""Test of a treasurer's year on a phone: after each month, the bank and the accounts show the same balance.

It includes rents and bills from the bank's files, a deposit, shares, a payment that was assigned to the wrong
household, and a member who leaves.
"""

from collections.abc import Iterator
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.attacks.councils import membership
from tests.pages.halls import find_barriers, intercept_next
from tests.pages.valleys import DAY, Commune, found_commune, press_button, run_hall
from tests.support.councils.account_entries import lines_of
from tests.support.councils.small_councils import Person, World
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by, repetitions
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

ANA, BEN, EVA = Person("Ana"), Person("Ben"), Person("Eva")
RENTS = {"flat 1": ("N. Novak", 30000), "flat 2": ("O. Ohm", 35000), "flat 3": ("Petra Kurz", 40000)}
HEAD = "Buchungstag;Name Zahlungsbeteiligter;Verwendungszweck;Betrag;Waehrung;Saldo nach Buchung\n"
Line = tuple[int, str, str, int]
"""A payment in the bank's file: the day of the month, the other party, the purpose, and the amount in cents."""


class Bank:
    """The simulated bank account of the council.

    there: its balance in cents.
    """

    def __init__(self, there: int) -> None:
        self.there = there

    def file(self, month: date, *lines: Line) -> str:
        """Return the text of the bank's file with these payments of a month, the newest first."""
        rows = []
        for day, who, purpose, cents in sorted(lines):
            self.there += cents
            rows.append(
                f"{month.replace(day=day):%d.%m.%Y};{who};{purpose};{_format_euros(cents)};EUR;{_format_euros(self.there)}\n"
            )
        return HEAD + "".join(reversed(rows))


def _format_euros(cents: int) -> str:
    return f"{cents / 100:,.2f}".translate(str.maketrans(",.", ".,"))


class TreasurerYear:
    """A simulated year of the treasurer, Ana, who does the accounts on her phone, month after month."""

    def __init__(self, world: World, place: Commune, moot: PreloadedMoot) -> None:
        self.world = world
        self.place, self.moot = place, moot
        self.phone = place.of(ANA)
        self.phone.set_viewport_size({"width": 360, "height": 740})
        self.path = "/c/" + self.phone.url.partition("/c/")[2].partition("/")[0]
        self.bank = Bank(100_000)
        self.month = self.today().replace(day=1)

    def today(self) -> date:
        return datetime.fromtimestamp(self.moot.clock.wall() / 1e9, UTC).astimezone().date()

    def goes(self, path: str) -> Page:
        self.phone.goto(f"{self.place.hall.url}{self.path}{path}")
        return self.phone

    def claim_refund(self, who: Person, cents: int, purchase: str) -> None:
        """Let a member record that she has bought something for everyone."""
        lines = lines_of(self.world, (who, cents), (None, -cents))
        body = {"day": self.today().isoformat(), "unit": "EUR", "lines": lines, "text": 0}
        self.place.hall.say(who, self.world.council.id, "book.entry", body, [purchase])

    def leave(self, who: Person) -> None:
        """Let a member leave, and wait until that has taken effect."""
        council = self.world.council.id
        path = f"/v1/councils/{self.place.find_council()}"
        epoch = self.place.hall.ask("GET", path)["epoch"]
        grant = sign(who.seed, LEAVE_DOMAIN, leave_message(council, membership(self.world, who)))
        self.place.hall.say(who, council, "member.leave", {"grant": grant})
        self.place.until(lambda: self.place.hall.ask("GET", path)["epoch"] > epoch)

    def passes(self) -> None:
        """Let time pass until the second day of the next month."""
        self.month = (self.month + timedelta(days=32)).replace(day=1)
        self.moot.clock.pass_by((self.month - self.today()).days * DAY + DAY)

    def asks(self) -> None:
        """Charge all households this month's contributions."""
        page = self.goes("/year")
        press_button(page, "Record it")
        expect(page.get_by_role("heading", name="This month’s contributions")).to_have_count(0)

    def reads(self, *lines: Line) -> Page:
        """Preview the bank's file for the previous month, with the usual rents and `lines`; return the page."""
        before = (self.month - timedelta(days=1)).replace(day=1)
        rents = [(3, who, f"{home} rent", cents) for home, (who, cents) in RENTS.items()]
        self.last = {
            "name": f"{before:%Y-%m}.csv",
            "mimeType": "text/csv",
            "buffer": self.bank.file(before, *rents, *lines).encode(),
        }
        return self.again()

    def again(self) -> Page:
        """Import the bank's file from the last call of `reads` again; return the page."""
        page = self.goes("/year/bank")
        page.get_by_label("The file", exact=True).set_input_files(self.last)
        press_button(page, "See what is in it")
        expect(page.locator("#lines")).to_be_visible()
        return page

    def agrees(self) -> None:
        """Record the payments from the file, and check that the bank and our accounts show the same balance."""
        press_button(self.phone, "Record it")
        expect(
            self.phone.get_by_text(f"both the bank and our accounts show €{self.bank.there / 100:,.2f}.")
        ).to_be_visible()


def press_with_late_response(button: Locator, result: Locator) -> None:
    """Press a button, and check that its result waits for the response, although the page is fetched before that.

    Otherwise, people begin their next entry, and lose it when the form is emptied.
    """
    page, held = button.page, []
    intercept_next(page, "**/operations", held.append)
    button.click()
    while not held:
        expect(page.get_by_role("button", name="Sending…")).to_be_visible()
    response = held[0].fetch()
    page.evaluate("async () => (await import(STATIC + '/live_update.js')).renew()")
    assert result.count() == 0
    held[0].fulfill(response=response)
    expect(result).to_be_visible()


def buy_and_repay_shares(page: Page) -> None:
    """As Ana, pay 100 euros in cash for shares, and pay back as much of Ben's 250."""
    page.get_by_text("Members’ shares").click()
    page.locator("#amount-shares").fill("100")
    press_button(page, "I paid this for shares")
    expect(page.get_by_text("Ana has €100.00 in shares.")).to_be_visible()
    page.get_by_label("Whose shares did we pay back?").select_option("Ben")
    page.locator("#amount-repaid").fill("251")
    press_button(page, "Record the repayment")
    expect(page.get_by_text("That is more than their shares, which come to €250.00.")).to_be_visible()
    assert find_barriers(page) == []
    page.locator("#amount-repaid").fill("100")
    press_button(page, "Record the repayment")
    expect(page.get_by_text("Ben has €150.00 in shares.")).to_be_visible()


@pytest.fixture
def house(tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot) -> Iterator[TreasurerYear]:
    world = found_commune("Mill House", ANA, BEN, EVA)
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as place:
        place.phones.copies = 0
        yield TreasurerYear(world, place, warm_moot)


@covered_by(
    "tests/unit/features/test_year_command.py::test_only_new_payers_are_asked_about_and_each_line_is_written_once",
    "tests/unit/features/test_year_deposits.py::test_a_deposit_is_listed_apart_and_pays_no_contribution",
    "tests/unit/features/test_member_shares.py::test_a_repayment_above_the_stake_is_refused_by_the_form_and_flagged_by_the_page",
    "tests/unit/features/test_year_pages.py::test_the_treasurer_can_ask_for_contributions_again_next_month",
    "tests/pages/test_bank_import.py::test_bank_file_is_recorded_once",
    "tests/pages/test_year_report.py::test_treasurer_charges_households_and_submits_the_yearly_report",
    "tests/pages/test_money.py::test_shared_bill_is_settled_and_a_receipt_is_refunded",
)
@pytest.mark.parametrize("months", repetitions([3, 12], quick=0, long=1))
def test_treasurer_manages_the_accounts_for_a_year(house: TreasurerYear, months: int) -> None:
    page = house.goes("/year")
    for home, (_, cents) in RENTS.items():
        page.get_by_label("Which household?").fill(home)
        page.get_by_label("How much a month?").fill(f"{cents // 100}")
        if page.get_by_label("Which currency?").is_visible():
            page.get_by_label("Which currency?").select_option("EUR")
        press_button(page, "Record it")
        expect(page.get_by_text(f"{home}: €{cents / 100:.2f}")).to_be_visible()

    # The first file: a payer who names a home and pays the expected amount is recognized at once.
    house.passes()
    page = house.reads((12, "City Power", "power", -9050))
    expect(page.get_by_label("How much was there before these payments?")).to_have_value("1000.00")
    page.get_by_label("City Power power").select_option("Something of ours that is not listed yet")
    page.get_by_label("What is it called?").and_(page.locator(":visible")).fill("power")
    assert find_barriers(page) == []
    house.agrees()
    house.asks()

    # Ben bought paint for everyone, and the bank will refund him.
    house.claim_refund(BEN, 4000, "paint")
    page = house.goes("/till")
    page.get_by_role("button", name="Yes, pay back later").click()
    expect(page.get_by_role("heading", name="To be paid back")).to_be_visible()

    # This month N. Novak paid for flat 2, and O. Ohm for both; a deposit and Ben's shares have also arrived.
    house.passes()
    page = house.reads(
        (12, "City Power", "power", -9050),
        (14, "Ben", "paint", -4000),
        (20, "N. Novak", "for my neighbour", 5000),
        (21, "Yara Lund", "deposit", 90000),
        (22, "B. Roth", "shares", 25000),
        (23, "Glass & Sons", "window of flat 3", -12000),
    )
    page.get_by_label("Glass & Sons").select_option("flat 3")
    page.get_by_label("B. Roth shares").select_option("Shares of Ben")
    page.get_by_text("N. Novak: flat 1").nth(0).click()
    page.get_by_label("Whose is it this time?").and_(page.locator(":visible")).select_option("flat 2")
    page.get_by_label("Yara Lund deposit").select_option("A deposit that is not listed yet")
    page.get_by_label("What is it called?").and_(page.locator(":visible")).fill("Yara")
    house.agrees()
    page = house.goes("/till")
    expect(page.get_by_role("heading", name="To be paid back")).to_have_count(0)
    expect(page.get_by_text("We are holding €900.00 for Yara. It is not ours to spend.")).to_be_visible()
    page.get_by_text("A deposit, or other money that is not ours").click()
    deposit = page.locator("form", has_text="We hold it for someone and give it back.")
    for amount, button, left in (("12", "We received it", "12.00"), ("7.50", "We gave it back", "4.50")):
        deposit.get_by_label("How much?").fill(amount)
        deposit.get_by_label("Whose is it?").fill("bottles")
        form = deposit.element_handle()
        form.evaluate("form => { form.wasSent = false; form.addEventListener('submit', () => (form.wasSent = true)); }")
        deposit.get_by_label("How much?").press("Enter")
        assert not form.evaluate("form => form.wasSent"), "Enter chooses no direction"
        result = page.get_by_text(f"We are holding €{left} for bottles.")
        press_with_late_response(deposit.get_by_role("button", name=button), result)
        assert deposit.get_by_label("How much?").input_value() == ""

    # One payment was recorded for the wrong home: the entry is undone, and the same file offers it again.
    page.get_by_role("button", name="Undo: €120.00").click()
    expect(page.get_by_text("Undone. Now record the right details.")).to_be_visible()
    page = house.again()
    expect(page.get_by_text("that is €120.00 too much")).to_be_hidden()
    page.get_by_label("Glass & Sons").select_option("General")
    house.agrees()
    house.asks()

    # Ben moves away before he has confirmed that his money has arrived: then the bank's file confirms it.
    house.leave(BEN)
    page = house.goes("/till")
    expect(page.get_by_text("on its way")).to_have_count(0)
    buy_and_repay_shares(page)

    for _ in range(months - 3):
        house.passes()
        house.reads((12, "City Power", "power", -9050))
        house.agrees()
        house.asks()
    house.passes()
    page = house.reads(
        (12, "City Power", "power", -9050), (28, "Yara Lund", "deposit back", -90000), (28, "B. Roth", "shares", -15000)
    )
    page.get_by_label("B. Roth shares").select_option("Shares of Ben")
    page.get_by_label("Yara Lund deposit back").select_option("Yara")
    house.agrees()

    page = house.goes("/year")
    balance = f"€{(house.bank.there + 450) / 100:,.2f}"
    expect(page.locator("#sums").get_by_text(f"There is {balance} now.")).to_be_visible()
    expect(page.locator("#sums")).to_contain_text("Capital from members’ shares: €100.00.")
    expect(page.get_by_text(f"power: €{months * 90.5:,.2f}", exact=True)).to_be_visible()
    expect(page.get_by_text("overspent")).to_have_count(0)  # nothing was ever set aside for it
    expect(page.get_by_role("link", name="A summary of each month, to print")).to_be_visible()
