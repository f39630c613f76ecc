"""The communes' controls: a limit on terms, a text on a subject, and a reviewer."""

from playwright.sync_api import Page, expect

from tests.pages.co_op.fixture import MAJORITY, CoOp
from tests.pages.editor import sign_text
from tests.pages.halls import find_barriers, open_pending_item, wait_until_done
from tests.pages.valleys import LEA, MAX, NIA, OTTO, follow_links, press_button
from tests.support.councils.small_councils import Person


def _check_page(phone: Page, words: str) -> None:
    expect(phone.locator("main")).to_contain_text(words)
    assert "bafyrei" not in phone.locator("main").inner_text()


def limit_terms(co_op: CoOp) -> None:
    """Dock limits a term to 30 days. Otto keeps his."""
    co_op.federate()
    nia = co_op.open(NIA, "/rules/change?rule=mandates.term")
    nia.get_by_label("A term lasts up to").fill("30")
    _check_page(nia, "30 days")
    press_button(nia, "Propose and agree")
    nia.wait_for_url("**/m/*")
    _check_page(nia, "Sitting delegates keep their present term.")
    co_op.agree(nia, [OTTO])
    expect(co_op.open(NIA, "/rules").locator("main")).to_contain_text("A term lasts up to 30 days.")


def propose_on_roads(co_op: CoOp) -> None:
    """Only Dock hands over roads. So Max's text on roads asks Dock, and not his own commune."""
    co_op.federate()
    nia = co_op.open(NIA, "/matters")
    nia.get_by_text("Hand a subject over to").click()
    nia.get_by_label("Which subject?").fill("roads")
    press_button(nia, "Ask the others")
    co_op.agree(nia, [OTTO], on_phone=False)
    phone = co_op.open(MAX, "/us")
    follow_links(phone, "Valley", "Propose to Valley")
    phone.get_by_label("What should happen?").fill("Grit the roads")
    sign_text(phone, "Propose to Valley", kind="A rule")
    phone.wait_for_url("**/p/*")
    open_pending_item(lea := co_op.open(LEA), "Grit the roads")
    _check_page(lea, "Which subject is it about?")
    press_button(lea, "Take it up")
    expect(lea.locator("select:invalid")).to_be_focused()
    assert find_barriers(lea) == []
    lea.get_by_label("Which subject is it about?").select_option("roads")
    press_button(lea, "Take it up")
    expect(lea.get_by_role("heading", name="Taken up to Valley")).to_be_visible()
    open_pending_item(otto := co_op.open(OTTO), "Grit the roads")
    _check_page(otto, "only for the communes that have handed it over: Dock.")
    press_button(otto, "Put it to the communes")
    wait_until_done(otto, "Put it to the communes")
    co_op.clock.wait_for(lambda: any(one.ballot for one in co_op.dock.asked("Valley")) or None)
    expect(co_op.open(NIA).locator(".turn", has_text="Grit the roads")).to_be_visible()
    expect(co_op.open(MAX).locator(".turn", has_text="Grit the roads")).to_have_count(0)
    _endorse(co_op, NIA, "Grit the roads", [OTTO])


def _endorse(co_op: CoOp, who: Person, title: str, others: list[Person]) -> str:
    """Let a member say yes to a question of Valley on her phone, and others directly. Return its address."""
    open_pending_item(phone := co_op.open(who), title)
    phone.wait_for_url("**/question/*")
    press_button(phone, "Yes")
    wait_until_done(phone, "Yes")
    co_op.endorse(others)
    return phone.url


def choose_reviewer(co_op: CoOp) -> None:
    """Valley makes Dock its reviewer. Dock loses its vote, so this step comes last."""
    co_op.federate()
    lea = co_op.open(LEA, "/rules/change?rule=check.council", "Valley")
    lea.get_by_role("radio", name="Dock").check()
    _check_page(lea, "A text waits until")
    assert find_barriers(lea) == []
    press_button(lea, "Propose and agree")
    lea.wait_for_url("**/m/*")
    _check_page(lea, "“Dock” reviews our texts")
    otto = co_op.open(OTTO, lea.url[lea.url.index("/m/") :], "Valley")
    press_button(otto, "Put it to the communes")
    wait_until_done(otto, "Put it to the communes")
    address = _endorse(co_op, LEA, "review", [NIA, OTTO, *MAJORITY[1:]])
    path = f"/v1/councils/{co_op.find_council('Valley')}/charter"
    expect(co_op.open(LEA, address).get_by_text("2 communes say yes.")).to_be_visible()
    _check_page(lea, "It has no vote.")
    co_op.clock.reach(max(one.end or 0 for one in co_op.hill.asked("Valley")))
    co_op.clock.wait_for(lambda: co_op.hill.hall.ask("GET", path)["charter"].get("check"))
    _check_page(co_op.open(LEA, "/rules", "Valley"), "“Dock” reviews our texts")
