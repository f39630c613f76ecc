"""Tests of which foundings a node takes from a peer when they carry its teller's consent."""

from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.councils.teller_consent import create_local_nonce
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot.web.admin.founding_draft import build_founding_draft
from folkmoot_protocol.codec import decode
from folkmoot_protocol.log.operation import Draft
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter, wire
from tests.support.federations.federations import decide, found_test_commune
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADA = Person("Ada")
EVE = Person("Eve")
HALL = Teller("hall")


def sign_founding(founder: Person, nonce: bytes, tellers: object = None) -> bytes:
    body = {"nonce": nonce, "charter": small_charter().data(), "tellers": tellers or [HALL.keys(nonce)]}
    body |= {key: founder.enrolment(nonce)[key] for key in ("person", "grant")}
    return wire(Draft(b"", founder.device(), 0, (), 0, "council.found", body).signed(founder.device_seed()))


async def is_taken(service: CouncilService, founding: bytes) -> bool:
    return isinstance((await service.submit([founding], EVE.node))[0], Accepted)


async def test_a_consent_for_something_else_founds_no_council(tmp_path: Path) -> None:
    world = World()
    invitation = world.invite(ADA)
    awaited = seed("awaited")
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: world.clock, HALL.node, HALL.key)
        await service.submit([wire(one) for one in world.said])
        await service.fetch_council(awaited, [])
        for nonce in (world.council.founded.nonce, world.council.id, invitation.id, awaited):
            assert not await is_taken(service, sign_founding(EVE, nonce))
        for number in range(101):
            assert await is_taken(service, sign_founding(EVE, seed(f"offer {number}")))


async def test_a_draft_from_the_pages_is_not_taken_from_a_peer(tmp_path: Path) -> None:
    async with open_pages(tmp_path, World()) as pages:
        draft = build_founding_draft(pages.hall.local, small_charter())
        body = decode(bytes.fromhex(draft.body), len(draft.body))
        founding = sign_founding(ADA, body["nonce"], body["tellers"])
        assert not await is_taken(pages.node.service, founding)
        assert isinstance((await pages.node.service.submit([founding]))[0], Accepted)


async def test_a_restored_teller_takes_back_what_members_founded_for_a_month(tmp_path: Path) -> None:
    world = World()
    nonce = world.council.founded.nonce
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: world.clock, HALL.node, HALL.key)
        await service.submit([wire(one) for one in world.said])
        assert not await is_taken(service, sign_founding(ADA, nonce))
        NodeTeller(service, store, HALL.seed, restored=True)
        assert not await is_taken(service, sign_founding(EVE, nonce))
        assert await is_taken(service, sign_founding(ADA, nonce))
        world.clock += 31 * DAY_MS
        assert not await is_taken(service, sign_founding(ADA, world.council.id))


async def test_a_restored_teller_takes_back_what_a_former_member_founded(tmp_path: Path) -> None:
    world = World()
    world.admit(EVE, ADA)
    leave(world, ADA)
    world.epoch()
    assert len(world.council.head.members) == 1
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: world.clock, HALL.node, HALL.key)
        await service.submit([wire(one) for one in world.said])
        NodeTeller(service, store, HALL.seed, restored=True)
        assert await is_taken(service, sign_founding(ADA, world.council.founded.nonce))


async def test_an_emptied_teller_takes_back_all_councils_of_its_pages(tmp_path: Path) -> None:
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: DAY_MS, HALL.node, HALL.key)
        NodeTeller(service, store, HALL.seed, restored=True)
        for founder in (ADA, Person("Ben")):
            nonce = create_local_nonce()
            assert await is_taken(service, sign_founding(founder, nonce))
            assert not await is_taken(service, sign_founding(EVE, nonce))


async def test_an_offer_to_a_parent_council_founds_no_other(tmp_path: Path) -> None:
    world, people = found_test_commune("Hill")
    parent = seed("parent")
    decide(world, people, {"kind": "join", "parent": parent})
    with closing(Store(tmp_path / "db")) as store:
        service = CouncilService(store, lambda: world.clock, HALL.node, HALL.key)
        await service.submit([wire(one) for one in world.said])
        assert not await is_taken(service, sign_founding(EVE, parent))
        assert await is_taken(service, sign_founding(EVE, seed("offer")))
