"""Tests of votes on paper: a helper enters the vote of a member without a phone, and everyone can see that."""

import pytest
from playwright.sync_api import Route, expect

from folkmoot.engine.home.recovery_words import seed_to_words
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
    wait_until_idle,
)
from tests.pages.tabs import open_tab
from tests.pages.votes import expect_sent
from tests.support.pages.phone_votes import cast_of


@pytest.mark.long
def test_helper_enters_a_paper_vote_with_the_voters_pin(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Which soup on Friday?", "approval/1", ["Lentil", "Leek"])
    tray = hall.proposes(ADA, "A tray for the cups", "Of beech.")
    cleo = phones.of(CLEO)  # Ben has no phone; Cleo helps him
    cleo.goto(f"{hall.path}/paper")
    cleo.get_by_text("Someone with 24 recovery words").click()
    cleo.get_by_label("Their 24 recovery words").fill(seed_to_words(BEN.seed))
    cleo.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
    intercept_next(cleo, "**/operations", drop_response)
    cleo.get_by_role("button", name="Help them vote").click()
    expect(cleo.get_by_text(BROKEN)).to_be_visible()
    cleo.get_by_role("button", name="Help them vote").click()
    expect(cleo.get_by_role("heading", name="Ben votes on paper.")).to_be_visible()
    wait_until_idle(cleo)
    cleo.emulate_media(media="print")
    expect(cleo.locator(".ticked").filter(has_text="Which soup on Friday?")).to_contain_text(
        "Tick every answer that suits you."
    )
    cleo.emulate_media(media="screen")
    # The vote also waits on the helper's phone, and on no other.
    cleo.goto(hall.path)
    pending = cleo.get_by_role("region", name="Paper votes to type in")
    expect(pending.get_by_role("link")).to_contain_text("Enter Ben’s vote")
    assert find_barriers(cleo) == []
    cleo.go_back()
    cleo.get_by_role("link", name="Which soup on Friday?").click()
    expect(cleo.get_by_text("Beside this vote, everyone can read: On paper, with Cleo.")).to_be_visible()
    cleo.get_by_role("checkbox", name="Leek").check()
    assert find_barriers(cleo) == []
    cleo.get_by_label("Ben reads this and types their PIN.").fill("2222")
    cleo.get_by_role("button", name="Vote", exact=True).click()
    expect(cleo.get_by_text("That PIN is wrong.")).to_be_visible()
    cleo.get_by_label("Ben reads this and types their PIN.").fill("1618")
    intercept_next(cleo, "**/operations", drop_response)
    cleo.get_by_role("button", name="Vote", exact=True).click()
    expect(cleo.get_by_text(BROKEN)).to_be_visible()
    cleo.get_by_role("button", name="Vote", exact=True).click()
    soup = cleo.get_by_role("main").get_by_role("link", name="Which soup on Friday?")
    expect(soup).to_contain_text("Ben has voted, and can still change it.")
    cast = cast_of(hall, address, "Ben")
    assert (cast["choice"], cast["paper"]["name"]) == ([1], "Cleo")
    path = f"/v1/councils/{hall.path.rpartition('/')[2]}/ballots/{address.rpartition('/')[2]}"
    assert hall.node.ask("GET", path)["equivocations"] == [], "the first press had arrived, and nobody lied"
    # An agreement is entered in the same way.
    yes = cleo.locator("#yeses details").filter(has_text="A tray for the cups")
    yes.locator("summary").click()
    yes.get_by_label("Ben reads this and types their PIN.").fill("1618")
    yes.get_by_role("button", name="Ben agrees").click()
    expect(yes).to_have_count(0)
    # So is the confirmation of what others have recorded.
    lines = sorted([["member", membership(hall.world, who), minutes] for who, minutes in ((ADA, 60), (BEN, -60))])
    hall.node.say(ADA, hall.world.council.id, "book.entry", {"day": "2026-12-01", "unit": "min", "lines": lines})
    hour = cleo.locator("#asked details").filter(has_text="1 hour")
    hour.locator("summary").click()
    assert find_barriers(cleo) == []
    hour.get_by_label("Ben reads this and types their PIN.").fill("1618")
    form = hour.locator("form").element_handle()
    form.evaluate("form => form.addEventListener('submit', () => (form.wasSent = true))")
    hour.get_by_label("Ben reads this and types their PIN.").press("Enter")
    assert not form.evaluate("form => form.wasSent"), "Enter chooses no answer for him"
    hour.get_by_role("button", name="Yes, it’s correct").click()
    expect(hour).to_have_count(0)
    cleo.goto(tray)
    expect(cleo.get_by_text("2 of us agreed.").first).to_be_visible()
    # Cleo still has her own vote, which no one else can cast.
    cleo.goto(address)
    cleo.get_by_role("checkbox", name="Lentil").check()
    cleo.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(cleo)
    assert cast_of(hall, address, "Cleo")["paper"] is None
    cleo.goto(f"{hall.path}/paper")
    cleo.get_by_role("link", name="Ben", exact=True).click()
    cleo.locator("#rarely > summary").click()
    cleo.get_by_role("button", name="Stop helping").click()
    expect(cleo.get_by_text("No one yet.")).to_be_visible()


COUNT_LETTERS = """async (path) => {
  const [{ tidyLetters }, { kept, names }] = await Promise.all(["paper_votes", "browser_storage"].map((name) => import(`${STATIC}/${name}.js`)));
  await tidyLetters({ council: path.split("/")[2], path, device: await kept("device") });
  return (await names()).filter((name) => name.startsWith("letter ")).length;
}"""
REMIND = """async (path) => {
  const { remind } = await import(STATIC + "/paper_votes.js");
  await remind({ council: path.split("/")[2], path }, document.querySelector("[data-papers]"));
}"""


@pytest.mark.long
def test_person_without_a_phone_requests_to_join(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/paper")
    ada.get_by_text("Someone new").click()
    ada.get_by_label("Their name").fill("Grace")
    ada.get_by_label("A 4-digit PIN that only they know").last.fill("1618")
    sent: list[Route] = []

    def lose_second_response(route: Route) -> None:
        sent.append(route)
        (drop_response if len(sent) == 2 else Route.continue_)(route)

    ada.route("**/operations", lose_second_response)  # the invitation, then the request that uses it
    ada.get_by_role("button", name="Ask to let them join").click()
    expect(ada.get_by_text(BROKEN)).to_be_visible()
    ada.get_by_role("button", name="Ask to let them join").click()
    expect(ada.locator("#theirs > ol > li")).to_have_count(24)
    assert find_barriers(ada) == []
    expect(ada.get_by_role("link", name="They have the words")).to_be_visible()
    # The back button must show neither the words nor the PIN.
    ada.evaluate("() => dispatchEvent(new Event('pagehide'))")
    expect(ada.locator("#theirs li")).to_have_count(0)
    expect(ada.get_by_label("A 4-digit PIN that only they know").last).to_have_value("")
    ada.reload()
    expect(ada.locator("#helped")).to_contain_text("GraceHas asked to join.")
    # Until she is admitted, each change triggers a failing request for her votes; that must not start a new session.
    ada.goto(hall.path)
    sent.clear()
    ada.route("**/session", lose_second_response)
    ada.evaluate(REMIND, hall.path.removeprefix(hall.url))
    assert sent == []
    assert ada.evaluate(COUNT_LETTERS, hall.path.removeprefix(hall.url)) == 4
    ben = phones.of(BEN)
    open_tab(ben, "Us")
    expect(ben.locator("#guests li").filter(has_text="Grace")).to_have_count(1)
