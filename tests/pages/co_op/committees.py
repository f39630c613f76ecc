"""Two workers among eight seat their candidate on the board, and affected neighbours decide a question alone."""

from collections.abc import Sequence

from playwright.sync_api import Locator, Page, expect

from tests.pages.co_op.fixture import FUNDERS, USERS, WORKERS, CoOp
from tests.pages.editor import propose_text
from tests.pages.halls import find_barriers
from tests.pages.tabs import press_row
from tests.pages.valleys import EVA, IDA, LEA, MAX, UMA, press_button
from tests.support.councils.small_councils import Person

ROLES = "/us?show=roles"
GROUPS = {"Workers": WORKERS, "Users": USERS, "Funders": FUNDERS}


def tick(part: Page | Locator, people: Sequence[Person]) -> None:
    for who in people:
        part.locator(".chips").get_by_text(who.name, exact=True).click()


def form_groups(co_op: CoOp) -> None:
    lea = co_op.open(LEA, "/us")
    press_row(lea, "Roles and groups", "Let some of us decide", "A board elected by groups")
    expect(lea.get_by_text("The seats are not guaranteed.")).to_be_visible()
    for name, people in GROUPS.items():
        tick(lea.get_by_role("group", name=name), people)
    press_button(lea, "Ask the others")
    expect(lea.get_by_text("Proposed, not yet decided")).to_have_count(3)
    for name in GROUPS:
        co_op.open(LEA, ROLES).get_by_role("link", name=name).click()
        co_op.agree(lea, on_phone=False)


def seat_a_worker(co_op: CoOp) -> None:
    """Form the three groups. The workers elect Max, and the council makes a committee of those who were elected."""
    form_groups(co_op)
    lea = co_op.open(LEA, "/committee?name=Workers")
    lea.get_by_role("link", name="Vote or elect").click()
    expect(lea.get_by_role("button", name="Ask Workers")).to_be_enabled()
    expect(lea.get_by_label("Which role?")).to_have_value("Board")
    tick(lea, WORKERS)
    press_button(lea, "Ask Workers")
    lea.wait_for_url("**/b/*")
    ballot = lea.url
    expect(co_op.open(UMA, ballot).get_by_text("Lea and Max decide this.")).to_be_visible()
    phone = co_op.open(MAX, ballot)
    phone.get_by_role("checkbox", name=MAX.name).check()
    press_button(phone, "Vote")
    expect(phone.locator("#head")).to_have_attribute("data-stage", "ask voted")
    co_op.vote_alike(phone, [LEA])
    co_op.count(phone)
    expect(co_op.open(LEA, ballot).get_by_role("heading", name="Max is elected.")).to_be_visible()
    expect(lea.get_by_text("Make it official")).to_have_count(0)

    expect(co_op.open(LEA, ROLES).get_by_role("link", name="Board: Max, chosen by Workers")).to_contain_text("Seats: 1")
    assert find_barriers(lea) == []
    press_button(lea, "Propose them as a committee")
    co_op.agree(lea, on_phone=False)
    expect(co_op.open(LEA, ROLES).locator("#committees").get_by_role("link", name="Board")).to_contain_text("Max")


def let_the_affected_decide(co_op: CoOp) -> None:
    """Eva and Ida say that a proposal strongly affects them, and then decide it alone."""
    question = "Move the ramp?"
    lea = co_op.open(LEA, "/new?what=proposal")
    lea.get_by_label("What should happen?").fill(question)
    lea.get_by_label("The text").fill("To the north gate.")
    propose_text(lea)
    lea.wait_for_url("**/p/*")
    original = lea.url
    for who in (EVA, IDA):
        phone = co_op.open(who, original)
        phone.get_by_label("Your comment").fill("I use it every day.")
        phone.get_by_label("Strongly affects me").check()
        press_button(phone, "Send")
        expect(phone.get_by_text("This strongly affects you.")).to_be_visible()
    co_op.open(LEA, original).get_by_role("link", name="Let them decide this").click()
    expect(lea.locator(".chips label:has(:checked)")).to_have_text([EVA.name, IDA.name])
    press_button(lea, "Ask the others")
    co_op.agree(lea, on_phone=False)

    eva = co_op.open(EVA, original)
    eva.get_by_role("link", name="See the committee").click()
    eva.get_by_role("link", name="Vote or elect").click()
    expect(eva.get_by_label("What do you want to know?")).to_have_value(question)
    press_button(eva, "Ask the committee")
    eva.wait_for_url("**/b/*")
    co_op.open(EVA, eva.url).get_by_role("radio", name="Yes").check()
    expect(eva.get_by_text("Ida is strongly affected")).to_have_count(1)
    press_button(eva, "Vote")
    expect(eva.locator("#head")).to_have_attribute("data-stage", "ask voted")
    co_op.vote_alike(eva, [IDA])
    result = co_op.count(eva)
    assert (result.people, result.brief.adopted) == (2, True)
    assert [(one.role, one.text) for one in result.texts] == [("named", "To the north gate.")]
    expect(co_op.open(LEA, original).locator("#notices")).to_contain_text("Approved")
