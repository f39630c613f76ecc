"""Tests in every browser engine: a member's typical visit to the council's pages, and differences between
the engines.
"""

import pytest

from node.engine.home.recovery_words import seed_to_words
from protocol.keys import derive_public_key
from tests.pages.halls import ADA, CLEO, Phones, RunningHall, expect
from tests.pages.secret_councils import UMA
from tests.pages.test_keyboard import tab_to
from tests.pages.test_phone_copies import COUNT_COPIES
from tests.pages.test_voting import send_vote

pytestmark = pytest.mark.engines

_USE_STORAGE_UNTIL_LEFT = """async () => {
    const store = new (await import(STATIC + "/copy_store.js")).CopyStore("other");
    addEventListener("pagehide", () => store.get(["state"]).catch(() => null));  // a browser may refuse by then
    await store.write(0, [["state", {}]]);
    const { change } = await import(STATIC + "/browser_storage.js"), { commit } = IDBTransaction.prototype;
    await new Promise((begun) => change("count", () => {
        // Further requests hold this transaction open, as a slow disk would.
        IDBTransaction.prototype.commit = function () {
            IDBTransaction.prototype.commit = commit;
            const hold = () => void (this.objectStore("kept").count().onsuccess = hold);
            begun(hold());
        };
    }, 1));
}"""


@pytest.mark.long
def test_member_signs_in_votes_and_comments(phones: Phones, hall: RunningHall) -> None:
    """The member signs in on a new phone by keyboard alone, votes, comments while another is typing, and signs out."""
    cleo = phones.new()
    cleo.goto(hall.url)
    tab_to(cleo, "Set up this phone").press("Enter")
    expect(cleo.get_by_role("button", name="It’s me")).to_be_enabled()
    tab_to(cleo, "Your 24 recovery words").type(seed_to_words(CLEO.seed))
    tab_to(cleo, "It’s me").press("Enter")
    expect(cleo.get_by_text("Now a member has to confirm it.")).to_be_visible()
    ada = phones.of(ADA)
    yes = ada.get_by_role("button", name="Yes, confirm it")
    expect(yes).to_be_enabled()
    tab_to(ada, "Yes, confirm it").press("Enter")
    expect(cleo.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    cleo.wait_for_load_state()  # Firefox fails a navigation that begins while the one before is not complete

    # Safari keeps a page in memory after it is left, together with any storage transaction that it has begun.
    address = hall.asks("Do we fix the fence?")
    for _ in range(4):
        cleo.goto(hall.path)
        cleo.evaluate(
            "(href) => document.body.prepend(Object.assign(document.createElement('a'), { href, text: 'Leave now' }))",
            address,
        )
        cleo.get_by_role("link", name="Leave now").click()
        expect(cleo.get_by_role("radio", name="Yes")).to_be_visible()
        cleo.wait_for_load_state()
    cleo.get_by_role("radio", name="Yes").check()
    send_vote(cleo, "Yes")

    title = f"Firewood {address[-6:]}"  # Each engine has its own, at the top of the shared list.
    hall.proposes(ADA, title, "Ash or oak.")
    cleo.wait_for_load_state()
    cleo.goto(hall.path)  # On a phone, a vote's page has no tabs.
    for phone in (ada, cleo):
        phone.get_by_role("link", name="Topics").click()
        phone.get_by_role("link", name=title).click()
    ada.get_by_label("Your comment").fill("Half a sent")
    cleo.get_by_label("Your comment").fill("Ash.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(ada.locator("#talk")).to_contain_text("Ash.")
    expect(ada.get_by_label("Your comment")).to_have_value("Half a sent")

    # Neither an unfinished change nor a connection that such a page was just opening may hold up signing out.
    expect(cleo.get_by_label("Your comment")).to_have_value("")  # Otherwise she is warned of an unsent comment.
    expect(cleo.locator("#main .unsent")).to_have_count(0)
    cleo.wait_for_load_state()
    cleo.evaluate(_USE_STORAGE_UNTIL_LEFT)
    cleo.goto(f"{hall.url}/off")
    assert cleo.evaluate(COUNT_COPIES) > 0
    cleo.get_by_role("button", name="Sign out").click()
    expect(cleo.get_by_role("heading", name="You are signed out.")).to_be_visible()
    assert cleo.evaluate(COUNT_COPIES) == 0


@pytest.mark.long
def test_secret_vote_is_encrypted_on_the_phone(phones: Phones, hall: RunningHall) -> None:
    uma = phones.of(UMA, council="Birch Close")
    uma.goto(hall.asks("Do we ask Tom to leave?", world=hall.others["Birch Close"], secret=True))
    uma.get_by_role("radio", name="Yes").check()
    send_vote(uma, "Yes")
    expect(uma.get_by_text("You cannot look up your answer later.")).to_be_visible()
    # WebKitGTK itself rejects keys whose seed begins with a zero byte, which affects one person in 256.
    seed = bytes(32)
    derive_key = "(seed) => import(STATIC + '/key.js').then(({ keyOf }) => keyOf(Uint8Array.from(seed))).then((key) => [...key.publicKey])"
    assert bytes(uma.evaluate(derive_key, list(seed))) == derive_public_key(seed)
