"""Planning: two communes close a gap, and endorse the plan."""

from playwright.sync_api import Page, expect

from tests.pages.co_op.fixture import DOCKERS, MAJORITY, CoOp
from tests.pages.halls import find_barriers, open_pending_item, wait_until_done, wait_until_idle
from tests.pages.valleys import LEA, NIA, OTTO, UMA, follow_links, press_button
from tests.support.councils.small_councils import Person

TITLE = "Care in March"


def _open_card(co_op: CoOp, who: Person, words: str) -> Page:
    open_pending_item(phone := co_op.open(who), words)
    phone.wait_for_url("**/plans/*")
    wait_until_idle(phone)
    return phone


def _follow_card(co_op: CoOp, who: Person, target: str) -> Page:
    """Open the card whose link contains `target`. The plan and its text both have cards that contain the title."""
    link = co_op.open(who).locator("#turns .turn", has_text=TITLE).locator(f'a[href*="{target}"]').last
    return co_op.open(who, link.evaluate("(link) => link.href"))


def _answer(phone: Page, needed: str, offered: str, result: str) -> None:
    wait_until_idle(phone)
    phone.get_by_label("I need").first.fill(needed)
    phone.get_by_label("I can provide").first.fill(offered)
    press_button(phone, "Send my figures")
    expect(phone.locator("main")).to_contain_text(result)


def _send_totals(co_op: CoOp, who: Person) -> None:
    press_button(phone := _open_card(co_op, who, TITLE), "Send our totals")
    expect(phone.get_by_text("matches our totals")).to_be_visible()


def close_a_gap(co_op: CoOp) -> None:
    """Uma of Hill needs more care than Nia of Dock offers, until Nia is asked again. The others stay silent."""
    co_op.federate()
    follow_links(lea := co_op.open(LEA, "/us?show=tools", "Valley"), "Plan together", "Start a plan")
    lea.get_by_label("What is it about?").fill(TITLE)
    lea.get_by_label("What should we plan?").fill("1. Care (hours)\n2. Meals")
    press_button(lea, "Start a plan")
    lea.wait_for_url("**/plans/bafy*")
    address = lea.url
    for who in (LEA, OTTO):
        press_button(phone := _open_card(co_op, who, "Valley is making a plan"), "Ask our members")
        expect(phone.get_by_text("All members can read your figures.")).to_be_visible()

    _answer(uma := _open_card(co_op, UMA, TITLE), "1.000", "", "can be read in two ways")
    assert find_barriers(uma) == []
    _answer(uma, "30 h", "", "30 short")
    _answer(_open_card(co_op, NIA, TITLE), "", "19,5", "19.50 offered")
    for who in (LEA, OTTO):
        _send_totals(co_op, who)
    expect(co_op.open(LEA, address).locator("#plan-totals")).to_contain_text("10.50 short")
    assert find_barriers(lea) == []
    press_button(lea, "Ask again")
    expect(lea.get_by_text("Round 2")).to_be_visible()

    nia = _open_card(co_op, NIA, "You are asked again")
    expect(nia.locator("#plan-overall")).to_contain_text("10.50 short")
    _answer(nia, "", "٣٠", "differs from our present totals")
    wait_until_idle(nia)
    at_home = nia.url
    _send_totals(co_op, OTTO)
    expect(co_op.open(LEA, address).locator("#plan-totals")).to_contain_text("Enough")
    _adopt(co_op, lea)
    expect(co_op.open(NIA, at_home).get_by_text("A text is in force.")).to_be_visible()
    expect(co_op.open(LEA, address).get_by_text("A text is in force.")).not_to_contain_text("may differ")


def _adopt(co_op: CoOp, lea: Page) -> None:
    follow_links(lea, "Propose this plan")
    lea.wait_for_url("**/new?*")
    wait_until_idle(lea)
    if (subject := lea.get_by_label("Which subject is it about?")).count():
        subject.select_option(label="No subject: for all communes")
    press_button(lea, "Propose and agree")
    lea.wait_for_url("**/p/*")
    text = lea.url.rpartition("/")[2]
    otto = _follow_card(co_op, OTTO, f"/p/{text}")
    expect(otto.locator("main")).to_contain_text("Care (hours): 30 needed · 30 offered")
    press_button(otto, "Put it to the communes")
    wait_until_done(otto, "Put it to the communes")

    def list_ballots() -> list[str | None]:
        communes = (co_op.hill, co_op.dock)
        return [one.ballot for commune in communes for one in commune.asked("Valley") if one.proposal == text]

    co_op.clock.wait_for(lambda: sum(map(bool, list_ballots())) == 2 or None)
    phone = _follow_card(co_op, UMA, "/question/")
    press_button(phone, "Yes")
    wait_until_done(phone, "Yes")
    co_op.endorse([who for who in (*DOCKERS, *MAJORITY) if who is not UMA])
    expect(co_op.open(LEA, phone.url).get_by_text("2 communes say yes.")).to_be_visible()
    for question in co_op.hill.asked("Valley"):
        if question.proposal == text and question.deadline:
            co_op.clock.reach(question.deadline)
    co_op.clock.wait_for(lambda: not list_ballots() or None)
