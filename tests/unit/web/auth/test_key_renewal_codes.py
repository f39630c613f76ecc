"""A code for new keys replaces no key that another member or another council still needs."""

import json

import pytest

from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.support.councils.small_councils import Person, World, wire
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADA = Person("Ada")
NEW_ADA = Person("Ada", 1)
BEN = Person("Ben")


@pytest.fixture
async def pages(tmp_path):
    world = World(named=True)
    world.admit(BEN, ADA)
    async with open_pages(tmp_path / "home", world) as client:
        yield client


async def enter_adas_code(pages):
    """Return the cookies of a browser that has entered the code for the founder's new keys."""
    _, created = await pages.press(BEN, "/letters/again", {"membership": format_operation_id(pages.world.council.id)})
    await pages.post(None, "//open", {"text": created["digits"]})
    return pages.given


async def test_another_member_is_not_offered_the_new_keys(pages):
    cookies = await enter_adas_code(pages)
    assert ['id="join"' in await pages.page(who, "//hello", **cookies) for who in (None, ADA, BEN)] == [
        True,
        True,
        False,
    ]


async def ask_for_adas_keys(pages, who, person=NEW_ADA):
    """Send the request from the phone of `who`. Return the status, and whether that phone has to replace its key.

    person: who has the recovery words that are to be Ada's.
    """
    cookies = await enter_adas_code(pages)
    founder = pages.world.council.id
    message = enrolment_message(founder, person.key, who.device())
    keys = {"person": format_did_key(person.key), "device": format_did_key(who.device())}
    signatures = {
        "grant": sign(person.seed, ENROLMENT_DOMAIN, message).hex(),
        "possession": sign(who.device_seed(), POSSESSION_DOMAIN, message).hex(),
    }
    body = {"membership": format_operation_id(founder), **keys, **signatures}
    status, reply = await pages.post(None, "//keys", body, cookies=cookies)
    return status, json.loads(reply).get("ended")


async def test_another_members_phone_is_not_told_to_replace_its_key(pages):
    assert await ask_for_adas_keys(pages, ADA) == (200, True)
    assert await ask_for_adas_keys(pages, BEN) == (409, None)


async def test_unchanged_words_are_refused_before_the_phone_replaces_its_key(pages):
    assert await ask_for_adas_keys(pages, ADA, person=ADA) == (409, None)


async def test_phone_keeps_the_key_with_which_it_signs_in_another_council(pages):
    other = World(BEN, named=True)
    other.admit(ADA, BEN)
    await pages.node.service.submit([wire(envelope) for envelope in other.said])
    assert len(pages.hall.list_device_memberships(ADA.device())) == 2
    assert await ask_for_adas_keys(pages, ADA) == (409, None)
