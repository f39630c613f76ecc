"""Tests of the route that gives a member's new computer its passes."""

import json
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.serialization.key_offers import DevicePass
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, SESSION_DOMAIN, derive_public_key, sign
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]
ADA, EVE = Person("Ada"), Person("Eve")
REFUSED = 403


async def ask(pages: PageClient, seed: bytes, key: bytes = b"", origin: str = "") -> Any:
    """Sign with `seed`, and return the council and device of each pass, or the status of a refusal."""
    await pages.hears()
    challenge = pages.hall.sessions.create_challenge()
    message = encode([origin or f"http://{pages.hall.address.host}", bytes.fromhex(challenge)])
    proof = {"challenge": challenge, "signature": sign(seed, SESSION_DOMAIN, message).hex()}
    status, body = await pages.post(None, "//passes", {"key": format_did_key(key or derive_public_key(seed)), **proof})
    return [(one.council, one.device) for one in map(DevicePass.parse, json.loads(body))] if status == 200 else status


async def test_a_device_gets_a_pass_only_between_confirmation_and_removal(tmp_path: Path) -> None:
    world, seed, device = World(ADA), ADA.device_seed(1), ADA.device(1)
    membership = world.council.head.persons()[ADA.key]
    proofs = {name: ADA.enrolment(membership, 1)[name] for name in ("grant", "possession")}
    async with open_pages(tmp_path, world) as pages:
        assert await ask(pages, seed) == REFUSED
        offer = {"membership": format_operation_id(membership), "device": format_did_key(device), "is_computer": True}
        await pages.post(None, "//phones", offer | {name: proof.hex() for name, proof in proofs.items()})
        assert [one.is_computer for one in pages.hall.list_new_phones(world.council)] == [True]
        assert await ask(pages, seed) == []
        world.say(ADA, "device.enrol", {"membership": membership, "device": device, **proofs})
        assert await ask(pages, seed) == [], "it goes on waiting while the teller is off"
        world.epoch()
        assert await ask(pages, seed) == [(world.council.id, device)]
        grant = sign(ADA.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, membership, device))
        world.say(ADA, "device.revoke", {"membership": membership, "device": device, "grant": grant})
        assert await ask(pages, seed) == REFUSED, "even before the teller has recorded it"
        world.epoch()
        assert await ask(pages, seed) == REFUSED


async def test_a_pass_needs_the_proof_of_a_device_of_that_council(tmp_path: Path) -> None:
    world, other = World(ADA), World(EVE, small_charter("Kiln Lane"))
    async with open_pages(tmp_path, world) as pages:
        await pages.node.service.submit([wire(one) for one in other.said])
        assert await ask(pages, ADA.device_seed()) == [(world.council.id, ADA.device())]
        assert await ask(pages, EVE.device_seed()) == [(other.council.id, EVE.device())]
        assert await ask(pages, EVE.device_seed(), key=ADA.device()) == REFUSED
        assert await ask(pages, ADA.device_seed(), origin="https://other.test") == REFUSED
        assert await ask(pages, ADA.seed) == REFUSED, "the recovery words alone are not enough"
