"""A member founds a council that continues hers, without gaining any power over the old one or its computer."""

import pytest

from folkmoot.engine.councils.continuation import copy_charter, find_predecessor, format_predecessor_fact
from folkmoot.engine.councils.founding_rules import create_founding_charter, is_founding_charter
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.runtime.hosting.counting_duty import CountingDuty
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.attacks.councils import leave, membership
from tests.pages.halls import admit_member
from tests.support.councils.real_charters import build_adoption
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import Person, Teller, World, attachment, small_charter, wire
from tests.support.federations.federations import decide, found_test_commune
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow


async def sign_founding(hall, who, route="/continue/draft", name="") -> World:
    """Return a new council, founded as the hall drafts it."""
    _, draft = await hall.press(who, route, {"name": "Hill 2", "people": 1})
    enrolment = who.enrolment(bytes.fromhex(draft["nonce"]))
    body = decode(bytes.fromhex(draft["body"]), 1 << 16) | {key: enrolment[key] for key in ("person", "grant")}
    unsigned = Draft(
        b"", who.device(), 0, (), draft["now"], "council.found", body | {"name": 0}, (attachment(name or who.name),)
    )
    world, founding = World(who, tellers=(Teller("elsewhere"),), clock=draft["now"]), unsigned.signed(who.device_seed())
    world.council, world.said = Council.found(founding), [founding]
    return world


@pytest.mark.trio
async def test_hosted_council_continues_and_keeps_its_pages_if_the_new_one_moves(tmp_path):
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    world, people = found_test_commune("Hill")
    ada, ben = people[:2]
    for title in ("Never adopted", "Quiet <b>hours"):
        text = world.say(ada, "proposal.open", {"title": 0, "text": 1}, texts=(title, "From ten."))
    decide(world, people, build_adoption(text), text)
    async with open_pages(tmp_path, world) as hall:
        assert "Both councils share this address" in await hall.page(ada, "/continue")
        new, service = await sign_founding(hall, ada), hall.node.service
        for _ in range(2):
            assert (await hall.post(ada, "/continue/found", wire(new.said[0])))[0] == 200
        assert new.council.charter.thresholds == world.council.charter.thresholds
        assert new.council.charter.rules == [NEWEST_RULES]
        assert "invites us to continue" not in await hall.page(ben)
        for_all, personal = new.invite(ada), new.invite(ada)
        await service.submit([wire(one) for one in new.said])
        hall.hall.invitation_codes.add_invitation(new.council.id, personal.id, personal.seed)
        assert "ask one of its members" in await hall.page(ben, "/continue")
        hall.hall.invitation_codes.add_invitation(new.council.id, for_all.id, for_all.seed)
        assert "invites us to continue" in await hall.page(ben)
        assert for_all.seed.hex() in await hall.page(ben, "/continue")

        old_id, new_id = (format_operation_id(one.council.id) for one in (world, new))
        assert "has no texts yet" in await hall.page(ada, f"//c/{new_id}")
        editor = await hall.page(ada, f"//c/{new_id}/new?old={old_id}")
        assert "# Quiet &lt;b&gt;hours\n\nFrom ten." in editor
        assert "Never adopted" not in editor
        assert "The texts of" not in (await hall.asks(ben, f"/new?old={new_id}"))[1]
        assert "cannot take it along" in await hall.page(ada, f"//c/{new_id}/move")

        moving = await sign_founding(hall, ben)
        await hall.post(ben, "/continue/found", wire(moving.said[0]))
        replace_teller(moving, [ben], "Ben's own")
        await service.submit([wire(one) for one in moving.said])
        assert service.councils[moving.council.id].head.tellers[0].node != service.node
        assert CountingDuty(hall.node, None).is_counting


@pytest.mark.trio
async def test_only_an_own_founding_that_claims_no_computer_is_stored(tmp_path):
    world, (ada, ben, *_) = found_test_commune("Hill")
    async with open_pages(tmp_path, world) as hall:
        as_owner, by_ben = await sign_founding(hall, ada, "/above/draft"), await sign_founding(hall, ben)
        for refused in (as_owner, by_ben, World(Person("Stranger")), world):
            assert (await hall.post(ada, "/continue/found", wire(refused.said[0])))[0] == 403
        assert list(hall.node.service.councils) == [world.council.id]
        assert find_predecessor(hall.node.service, world.council) is None


@pytest.mark.trio
async def test_invitation_discloses_other_rules_and_strangers_and_ends_with_the_membership(tmp_path):
    world, (ada, ben, *_) = found_test_commune("Hill")
    warnings = ("Its rules differ", "cannot recognise from Mill Lane: 1")
    async with open_pages(tmp_path, world) as hall:
        new, service = await sign_founding(hall, ben), hall.node.service
        await hall.post(ben, "/continue/found", wire(new.said[0]))
        invitation = new.invite(ben)
        await service.submit([wire(one) for one in new.said])
        hall.hall.invitation_codes.add_invitation(new.council.id, invitation.id, invitation.seed)
        page = await hall.page(ada, "/continue")
        assert not any(words in page for words in warnings)

        rigged = World(ben, small_charter("Hill 3", ballots={"quorum": ["at_least", 1, 50]}))
        admit_member(rigged, Person("Invented"), [ben])
        await service.submit([wire(one) for one in rigged.said])
        service.save_fact(format_predecessor_fact(rigged.council.id), world.council.id)
        page = await hall.page(ada, "/continue")
        assert all(words in page for words in warnings)

        assert "invites us to continue" in await hall.page(ada)
        leave(world, ben)
        world.epoch()
        await service.submit([wire(one) for one in world.said])
        assert "invites us to continue" not in await hall.page(ada)


@pytest.mark.trio
@pytest.mark.parametrize("is_rigged", [True, False])
async def test_what_the_founder_took_is_shown_before_and_after_joining(tmp_path, is_rigged):
    ada, ben, cleo, dan = people = [Person(name) for name in ("Ada", "Ben", "Cleo", "Dan")]
    world = World(ada, named=True)
    for number in (1, 2, 3):
        admit_member(world, people[number], people[:number])
    async with open_pages(tmp_path / "hall", world) as hall:
        new, service = await sign_founding(hall, ben, name="Ada" if is_rigged else "Ben"), hall.node.service
        await hall.post(ben, "/continue/found", wire(new.said[0]))
        office = {"kind": "office", "office": "treasurer", "members": [new.council.id]}
        if is_rigged:
            decide(new, [ben], office)
        await service.submit([wire(one) for one in new.said])
        assert "treasurer" not in await hall.page(cleo, "/continue") + await hall.page(cleo), "she is not invited"
        invitation = new.invite(ben)
        await service.submit([wire(one) for one in new.said])
        hall.hall.invitation_codes.add_invitation(new.council.id, invitation.id, invitation.seed)
        pages = [await hall.page(cleo), await hall.page(cleo, "/continue")]
        assert "Ben invites us" in pages[0]
        admit_member(new, cleo, [ben])
        admit_member(new, dan, [ben, cleo])
        decide(new, [ben, cleo, dan], office | {"office": "gardener"})
        await service.submit([wire(one) for one in new.said])
        pages += [
            await hall.page(cleo, f"//c/{format_operation_id(new.council.id)}/early"),
            await hall.page(ada, "/continue"),
        ]
        for page in pages:
            assert ("treasurer" in page) == ("Ben uses the name “Ada”" in page) == is_rigged
            assert "gardener" not in page, "most of the old members had joined"

    async with open_pages(tmp_path / "laptop", world) as laptop:  # It has no record of what continues what.
        service = laptop.node.service
        await service.submit([wire(one) for one in new.said])
        asked = (service, service.councils[new.council.id], membership(new, cleo))
        assert any("treasurer" in item.words for item in list_inbox_items(*asked, only=["early"])) == is_rigged
        world.clock = new.clock + 31 * 86_400_000
        assert list_inbox_items(*asked, only=["early"]) == []


def test_rules_of_a_first_day_are_not_copied():
    assert not is_founding_charter(copy_charter(create_founding_charter("Hill", "friends"), "Hill 2", 3, "", "commune"))


@pytest.mark.trio
async def test_hosted_council_keeps_its_pages_if_a_member_moves_a_federation_of_his_own(tmp_path):
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    world, (_, ben, *_) = found_test_commune("Hill")
    async with open_pages(tmp_path, world) as hall:
        moving, service = await sign_founding(hall, ben, "/above/draft"), hall.node.service
        assert (await hall.post(ben, "/above/found", wire(moving.said[0])))[0] == 200
        replace_teller(moving, [ben], "Ben's own")
        await service.submit([wire(one) for one in moving.said])
        assert service.councils[moving.council.id].head.tellers[0].node != service.node
        assert CountingDuty(hall.node, None).is_counting


@pytest.mark.trio
async def test_a_council_that_becomes_a_group_still_counts_against_the_limit(tmp_path, monkeypatch):
    monkeypatch.setattr("folkmoot.web.pages.found_parent_council._MAX_COUNCILS", 3)
    world, (_, ben, *_) = found_test_commune("Hill")
    own = World(Person("Eve"), small_charter(rules=[NEWEST_RULES], durations={"notice": 0, "discussion": 0}))
    as_group = {**own.charter.data(), "rules": [NEWEST_RULES, GROUP_RULES]}
    decide(own, [Person("Eve")], {"kind": "charter", "charter": as_group, "replaces": own.charter.digest()})
    async with open_pages(tmp_path, world) as hall:
        await hall.node.service.submit([wire(one) for one in own.said])
        assert hall.node.service.councils[own.council.id].charter.chooses
        for expected in ((200, None), (400, "councils")):
            new = await sign_founding(hall, ben, "/above/draft")
            status, reply = await hall.press(ben, "/above/found", wire(new.said[0]))
            assert (status, reply.get("rule")) == expected
