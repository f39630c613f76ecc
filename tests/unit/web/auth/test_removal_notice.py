"""Tests of the notice for a removed person, and of who else can get it."""

import json

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import REVOCATION_DOMAIN, SESSION_DOMAIN, sign
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person
from tests.support.federations.delegate_federations import read_part
from tests.support.pages.garden_pages import ANA, BEN, CLEO, DAN, EVA, FINN, HUGO, garden

__all__ = ["garden"]


@pytest.mark.trio
async def test_only_devices_that_were_valid_at_the_removal_are_told(garden):
    world, pages, finn = garden.world, garden.pages, membership(garden.world, FINN)

    async def ask(who, device=0, signer=None, query=""):
        await pages.hears()
        challenge = pages.hall.sessions.create_challenge()
        message = encode([pages.hall.address.origin, bytes.fromhex(challenge)])
        signature = sign((signer or who).device_seed(device), SESSION_DOMAIN, message).hex()
        proof = {"key": format_did_key(who.device(device)), "challenge": challenge, "signature": signature}
        status, body = await pages.post(None, f"//removed{query}", proof)
        return json.loads(body)["page"] if status == 200 else status

    def revoke(number):
        grant = sign(FINN.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, finn, FINN.device(number)))
        world.say(FINN, "device.revoke", {"membership": finn, "device": FINN.device(number), "grant": grant})

    for number in (1, 2, 3):
        proofs = {name: value for name, value in FINN.enrolment(finn, number).items() if name != "person"}
        world.say(FINN, "device.enrol", {"membership": finn, **proofs})
    world.epoch(world.clock)
    revoke(1)
    world.epoch(world.clock)
    revoke(2)  # in the epoch of the removal
    body = {"effect": {"kind": "remove", "membership": finn}, "reason": 0}
    motion, voters = world.say(ANA, "motion.move", body, texts=("He <b>moved</b> out.",)), (BEN, CLEO, DAN, EVA, HUGO)
    assert await ask(FINN) is None
    for who in voters:
        world.assent(who, motion)
    world.epoch(world.clock)
    page = await ask(FINN, 3)
    assert "He &lt;b&gt;moved" in page
    for words in ("Finn, you are no longer a member", "removed you on ", "Ana gave this reason", "6 of 9 agreed."):
        assert words in read_part(page)
    assert [who for who in voters if who.name in page] == []
    assert await ask(FINN, signer=BEN) == 403
    assert [await ask(FINN, 1), await ask(FINN, 2), await ask(BEN), await ask(Person("Mal"))] == [None] * 4
    assert await ask(FINN, query="?council=other") is None
