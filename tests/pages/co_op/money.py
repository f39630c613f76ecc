"""The co-op raises money once, and overspends a budget."""

from playwright.sync_api import Page, expect

from tests.pages.co_op.fixture import MAJORITY, CoOp
from tests.pages.halls import find_barriers, wait_until_idle
from tests.pages.valleys import LEA, MAX, UMA, follow_links, press_button
from tests.pages.votes import expect_sent


def _ask_everyone(phone: Page) -> str:
    press_button(phone, "Ask everyone")
    phone.wait_for_url("**/b/*")
    return phone.url


def _pay_in(phone: Page, amount: str) -> None:
    form = phone.locator("#pay-in")
    form.get_by_label("How much?").fill(amount)
    form.get_by_role("button", name="Record it").click()


def pay_pledges(co_op: CoOp) -> None:
    """Five members promise 1,000 euros each. Max pays his, and Lea finds hers among the general income."""
    lea = co_op.open(LEA, "/needed")
    lea.get_by_label("What do we need it for?").fill("The roof")
    lea.get_by_label("How much do we need in all?").fill("5000")
    lea.get_by_label("Everyone, straight away").check()
    address = _ask_everyone(lea)
    co_op.open(LEA, address).locator(".amounts input").first.fill("1000")
    press_button(lea, "Vote")
    expect_sent(lea)
    co_op.vote_alike(lea, MAJORITY[1:])
    co_op.count(lea)

    co_op.open(LEA, "/till").get_by_text("I paid money in").click()
    _pay_in(lea, "1000 EUR")
    expect(lea.get_by_text("There is €1,000.00 in the common fund.")).to_be_visible()
    press_button(co_op.open(LEA, "/year"), "Ask for it once")
    expect(lea.locator("#sums")).to_contain_text("€5,000.00 is still to come")
    lea.locator("#loose summary").click()
    assert find_barriers(lea) == []
    press_button(lea, "Count it as this contribution")
    expect(lea.locator("#sums")).to_contain_text("€4,000.00 is still to come")
    expect(lea.locator("#sums")).to_contain_text("There is €1,000.00 now.")

    phone = co_op.open(MAX, address)
    follow_links(phone, "I paid money in")
    expect(phone.locator("#contribution :checked")).to_have_text("Max, The roof: €1,000.00 due")
    assert find_barriers(phone) == []
    _pay_in(phone, "1000")
    expect(phone.get_by_text("It counts once a treasurer confirms it.")).to_be_visible()
    co_op.open(LEA, "/till").get_by_role("button", name="Yes: ").click()
    expect(lea.get_by_text("There is €2,000.00 in the common fund.")).to_be_visible()
    uma = co_op.open(UMA, address)
    expect(uma.get_by_text("Promised €5,000.00 · received €2,000.00")).to_be_visible()
    expect(uma.get_by_text("€3,000.00 is still due.")).to_be_visible()


def overspend_budget(co_op: CoOp) -> None:
    """Members choose a ramp for 900 euros. Lea also buys the van, from the money of `pay_pledges`."""
    lea = co_op.open(LEA, "/new?what=vote")
    lea.get_by_label("What do you want to know?").fill("The budget")
    lea.get_by_label("What can people answer?").fill("Ramp = 900\nVan = 850")
    lea.get_by_label("Share out money").check()
    lea.get_by_label("How much is there to spend?").fill("1000")
    press_button(lea, "Ask everyone")
    expect(lea.get_by_text("Check the costs above.")).to_be_visible()
    address = _ask_everyone(lea)
    co_op.open(LEA, address).get_by_role("checkbox", name="Ramp").check()
    press_button(lea, "Vote")
    expect_sent(lea)
    co_op.vote_alike(lea, MAJORITY[1:])
    co_op.count(lea)

    follow_links(co_op.open(LEA, address), "Record a payment")
    form = lea.get_by_role("form", name="I bought something for us")
    for what, amount, left in (("Ramp", "900", "1,100"), ("Van", "850", "250")):
        form.get_by_label("How much?").fill(amount)
        form.get_by_label("What was it?").fill(what)
        form.get_by_label("Paid in cash from the common fund").check()
        form.get_by_role("button", name="Record it").click()
        expect(lea.get_by_text(f"There is €{left}.00 in the common fund.")).to_be_visible()
        co_op.open(LEA, "/till")  # Here, no decision is chosen.
    follow_links(lea, "Name the decision")
    lea.get_by_label("Did we decide on this?").select_option(label="The budget (EUR)")
    assert find_barriers(lea) == []
    press_button(lea, "Name the decision")
    expect(lea.get_by_role("link", name="The budget")).to_be_visible()

    uma = co_op.open(UMA)
    news = uma.locator("#news li", has_text="€850.00 more was paid than allocated.")
    news.get_by_role("link").click()
    expect(uma.get_by_text("Allocated €900.00 · paid €1,750.00")).to_be_visible()
    wait_until_idle(uma)
    co_op.open(UMA)
    expect(news).to_have_count(0)
