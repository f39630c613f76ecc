"""A lost phone is removed from its owner's groups too, from a phone or from a terminal."""

import pytest
from playwright.sync_api import expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.ids import format_did_key, format_operation_id
from tests.attacks.councils import revoke
from tests.pages.halls import put_phone_away, store_keys
from tests.pages.valleys import LEA, MAX, UMA, found_commune, press_button, run_hall
from tests.support.councils.small_councils import World, small_charter
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home

pytestmark = pytest.mark.long

LOST = format_did_key(LEA.device(1))


def add_lost_phone(world):
    member = world.council.head.persons()[LEA.key]
    proofs = {name: value for name, value in LEA.enrolment(member, 1).items() if name != "person"}
    world.say(LEA, "device.enrol", {"membership": member, **proofs})
    world.epoch()


def found():
    """Return a commune and a group of Lea and Max, which both list her second phone."""
    world = found_commune("Hill", LEA, MAX, UMA)
    group = World(MAX, small_charter("Care", rules=[NEWEST_RULES, GROUP_RULES]), world.tellers, world.clock)
    group.admit(LEA, MAX)
    for one in (world, group):
        add_lost_phone(one)
    return world, group


def is_listed(hill, world):
    roll = hill.hall.ask("GET", f"/v1/councils/{format_operation_id(world.council.id)}/roll")
    return any(LOST in one["devices"] for one in roll)


def test_another_members_phone_removes_it_where_its_owner_cannot_sign(browser, tmp_path, real_time_moot):
    world, group = found()
    revoke(group, LEA, carrier=MAX)  # Only the lost phone is left there.
    group.epoch()
    with run_hall(tmp_path, real_time_moot, browser, world, group) as hill:
        lea = hill.of(LEA)
        lea.goto(f"{hill.phones.url}/c/{format_operation_id(world.council.id)}/me?show=device&id={LOST}")
        lea.get_by_label("recovery words").fill(seed_to_words(LEA.seed))
        press_button(lea, "Remove")
        expect(lea.get_by_text("It is still listed in: Care.")).to_be_visible()
        put_phone_away(lea)
        assert is_listed(hill, group)
        hill.of(MAX).goto(f"{hill.phones.url}/c/{format_operation_id(group.council.id)}")
        Home(hill.hall.home).client().wait(None, lambda: not is_listed(hill, group) or None, float(PATIENCE))


def test_the_command_removes_it_from_her_groups_and_can_be_repeated_there(browser, tmp_path, real_time_moot):
    world, group = found()
    with run_hall(tmp_path, real_time_moot, browser, world, group) as hill:
        store_keys(hill.hall.home, LEA, PASSPHRASE)
        home = Home(hill.hall.home)
        revoked = home.sign("device", "revoke", LOST, "-c", "Hill", "--wait", "--seconds", PATIENCE)
        assert "removed from your group Care too" in revoked.out
        assert (is_listed(hill, world), is_listed(hill, group)) == (False, False)
        assert home.sign("device", "revoke", LOST, "-c", "Care", "--json").json["device"] == LOST
