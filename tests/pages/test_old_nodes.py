"""After new keys, a member's new phone removes the node of her stolen laptop, unless she asked to keep it."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_node_key, format_operation_id
from tests.pages.halls import find_barriers, put_phone_away
from tests.pages.signatures import sign_assents, split_address
from tests.pages.tabs import open_tab
from tests.pages.valleys import LEA, MAX, UMA, found_commune, press_button, run_hall
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.long

_CLAIM_REMOVALS = (
    "document.addEventListener('readystatechange', () => (document.body.dataset.removals = ''), { once: true })"
)


@pytest.mark.parametrize("is_kept", repetitions([False, True], quick=0, long=1))
def test_the_new_phone_removes_the_old_laptop(browser, tmp_path, real_time_moot, is_kept):
    world = found_commune("Hill", LEA, MAX, UMA)
    uma = world.council.head.persons()[UMA.key]
    world.say(UMA, "node.enrol", {"node": UMA.node, "possession": UMA.listing(uma)["node_possession"], "addresses": []})
    world.epoch()
    path = f"/c/{format_operation_id(world.council.id)}"
    with run_hall(tmp_path, real_time_moot, browser, world) as hill:
        lea = hill.of(LEA)
        open_tab(lea, "Us")
        lea.get_by_role("link", name="Uma").click()
        lea.get_by_text("New recovery words").click()
        press_button(lea, "Create an invitation for Uma")
        digits = lea.locator("#digits").inner_text().replace(" ", "")
        new = hill.phones.new()
        new.goto(f"{hill.phones.url}/open#{digits}")
        new.get_by_label("I still have all my computers").set_checked(is_kept)
        assert find_barriers(new) == []
        press_button(new, "Yes, it’s me")
        new.get_by_role("link", name="Remind me tomorrow").click()
        expect(new.get_by_text("Your neighbours have been asked.")).to_be_visible()
        new.goto("about:blank")  # The others confirm it long after she has left.
        lea.goto(hill.phones.url + path)
        press_button(lea, "Yes, it’s Uma")
        lea.wait_for_url("**/m/*")
        sign_assents(hill.hall, *split_address(lea.url), [MAX])
        put_phone_away(lea)

        new.goto(hill.phones.url)
        expect(new.get_by_role("link", name="Uma", exact=True)).to_be_visible()
        new.goto(f"{hill.phones.url}{path}/me?show=reach")
        new.get_by_label("Phone number, address or doorbell").fill("The blue door")
        new.locator("#reach").get_by_role("button", name="Save").click()
        expect(new.get_by_text("Saved.")).to_be_visible()
        if not is_kept:
            new.goto(f"{hill.phones.url}{path}/me?show=computer&id={format_node_key(UMA.node)}")
            expect(new.get_by_text("That computer is not listed under your name.")).to_be_visible()
        removals = hill.hall.ask("GET", f"/v1/councils/{path[3:]}/operations?kind=node.revoke")
        assert [one["body"]["node"] for one in removals] == ([] if is_kept else [UMA.node.hex()])


def test_a_hall_cannot_make_another_phone_remove_a_node(browser, tmp_path, real_time_moot):
    world = found_commune("Hill", LEA, MAX, UMA)
    uma = world.council.head.persons()[UMA.key]
    world.say(UMA, "node.enrol", {"node": UMA.node, "possession": UMA.listing(uma)["node_possession"], "addresses": []})
    world.epoch()
    council = format_operation_id(world.council.id)
    with run_hall(tmp_path, real_time_moot, browser, world) as hill:
        phone = hill.of(UMA)
        phone.route("**/removals", lambda route: route.fulfill(json={"nodes": [UMA.node.hex()], "devices": []}))
        phone.add_init_script(_CLAIM_REMOVALS)
        with phone.expect_request("**/removals"):
            phone.goto(f"{hill.phones.url}/c/{council}")
        expect(phone.locator("body[data-removals]")).to_have_count(0)
        assert hill.hall.ask("GET", f"/v1/councils/{council}/operations?kind=node.revoke") == []
