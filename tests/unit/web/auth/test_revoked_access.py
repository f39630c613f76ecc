"""Tests of revocations that phones remember and report to a hall that was restored from a backup."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from types import SimpleNamespace

import pytest

from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.web.auth.revoked_access import Revocation, list_reminders, list_revocations, submit_revocations
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.members import program_message, revocation_message
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_did_key, format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World, wire
from tests.support.federations.federations import decide
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio
ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")


@asynccontextmanager
async def open_hall(folder: Path, *, is_restored: bool = True) -> AsyncIterator[PageClient]:
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    async with open_pages(folder / "home", world) as house:
        await house.hears()
        if is_restored:
            house.node.store.save_fact(RESTORE_FACT, b"%d %d" % (world.clock - 1000, world.clock))
        yield house


def make_visit(house: PageClient, who: Person) -> Visit:
    browser = SimpleNamespace(cookies={}, headers={}, scope={"state": {}})
    me = Membership(membership(house.world, who))
    return Visit(house.hall, browser, house.node.service.councils[house.world.council.id], me, who.device())


def sign_revocation(house: PageClient, who: Person, signer: Person) -> Revocation:
    """Return the signed report that a device of `who` was revoked, as a phone sends it."""
    member = membership(house.world, who)
    grant = sign(signer.seed, REVOCATION_DOMAIN, revocation_message(house.world.council.id, member, who.device()))
    return Revocation("phone", format_operation_id(member), format_did_key(who.device()), grant.hex())


async def test_only_revocations_signed_by_the_owner_are_submitted_again(tmp_path: Path) -> None:
    async with open_hall(tmp_path) as house:
        ben = make_visit(house, BEN)
        own, forged = sign_revocation(house, CLEO, CLEO), sign_revocation(house, CLEO, BEN)
        assert submit_revocations.fn(ben, [own, forged]) == [own]
        assert (
            submit_revocations.fn(ben, [Revocation("phone", own.membership, format_did_key(BEN.device()), own.grant)])
            == []
        )
        with pytest.raises(Malformed):
            submit_revocations.fn(ben, [Revocation("phone", own.membership, own.device, "no grant")])
        assert list_reminders(ben) == []


async def test_members_are_reminded_of_the_other_revocations(tmp_path: Path) -> None:
    async with open_hall(tmp_path) as house:
        ben = make_visit(house, BEN)
        gone = format_operation_id(membership(house.world, CLEO))
        assert (
            submit_revocations.fn(ben, [Revocation("left", gone), Revocation("left", format_operation_id(bytes(32)))])
            == []
        )
        assert [(one.kind, one.who.membership) for one in list_reminders(make_visit(house, ADA))] == [("left", gone)]
        house.world.clock += 8 * 86_400_000
        assert list_reminders(ben) == [], "for a week"


async def test_a_hall_that_was_not_restored_does_not_rely_on_phones(tmp_path: Path) -> None:
    async with open_hall(tmp_path, is_restored=False) as house:
        ben = make_visit(house, BEN)
        assert (
            submit_revocations.fn(
                ben,
                [
                    sign_revocation(house, CLEO, CLEO),
                    Revocation("left", format_operation_id(membership(house.world, CLEO))),
                ],
            )
            == []
        )
        assert list_reminders(ben) == []


async def test_a_phone_gets_the_revocations_to_remember(tmp_path: Path) -> None:
    async with open_hall(tmp_path) as house:
        assert list_revocations.fn(make_visit(house, BEN)) == []
        member, revocation = membership(house.world, CLEO), sign_revocation(house, CLEO, CLEO)
        body = {"membership": member, "device": CLEO.device(), "grant": bytes.fromhex(revocation.grant)}
        house.world.say(CLEO, "device.revoke", body)
        assert house.world.epoch() is not None
        await house.hears()
        assert list_revocations.fn(make_visit(house, BEN)) == [revocation]


def replace_keys(world: World, member: bytes, number: int) -> None:
    old, new = world.council.head.members[member].person, Person("Cleo", number)
    decide(world, [ADA, BEN], {"kind": "rekey", "membership": member, "replaces": old, **new.enrolment(member)})


@pytest.mark.slow
@pytest.mark.parametrize("is_old_phone", [False, True])
async def test_a_restore_names_the_keys_nodes_and_programs_that_it_brings_back(
    tmp_path: Path, is_old_phone: bool
) -> None:
    async with open_hall(tmp_path) as house:
        world = house.world
        ben, cleo, kinds = membership(world, BEN), membership(world, CLEO), ["comment.write"]
        program, message = (
            {"membership": ben, "device": BEN.device(1)},
            program_message(ben, BEN.key, BEN.device(1), kinds),
        )
        proofs = {
            "grant": sign(BEN.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(BEN.device_seed(1), POSSESSION_DOMAIN, message),
        }
        world.say(BEN, "program.enrol", {**program, **proofs, "kinds": kinds})
        replace_keys(world, cleo, 1)
        backup = [wire(one) for one in world.said]
        world.say(BEN, "node.revoke", {"node": BEN.node})
        grant = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, ben, BEN.device(1)))
        world.say(BEN, "device.revoke", {**program, "grant": grant})
        replace_keys(world, cleo, 2)
        await house.hears()
        assert 'data-out="4"' in await house.page(ADA)
        remembered = list_revocations.fn(visit := make_visit(house, ADA))
        if is_old_phone:
            remembered = [Revocation("keys", one.membership) if one.kind == "keys" else one for one in remembered]
        assert submit_revocations.fn(visit, remembered) == list_reminders(visit) == []
    async with open_pages(tmp_path / "restored", world, is_empty=True) as house:
        await house.node.service.submit(backup)
        house.node.store.save_fact(RESTORE_FACT, b"%d %d" % (world.clock - 1000, world.clock))
        assert [one.grant for one in submit_revocations.fn(make_visit(house, ADA), remembered)] == [grant.hex()]
        page = await house.page(BEN, "/restored")
        assert f"/us/{format_operation_id(cleo)}" in page
        assert "/me#copies" in page
        await house.hears()
        assert list_reminders(make_visit(house, ADA)) == []
