"""A phone that the council has removed reads nothing more in a group, even through a computer that it added."""

import pytest
import trio

from folkmoot.api.routes.signed_operations import check_signed
from folkmoot.engine.p2p.join_requests import process_join_request
from folkmoot.engine.p2p.sync_messages import Acknowledgement
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL
from folkmoot.web.auth.new_phones import LostPhone, NewPhone
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.council.operations.members import program_message, revocation_message
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, sign
from tests.support.councils.roll_changes import rekey
from tests.support.councils.small_councils import Person, World, public_key, wire
from tests.support.pages.group_scenes import ADA, BEN, CYD, DOV, open_street, path, text
from tests.support.replication.memory_network import HOUR, play


def build_listing(group, who, node_seed):
    node = public_key(node_seed)
    proof = sign(node_seed, NODE_DOMAIN, node_message(group.head.persons()[who.key], node))
    return {"node": node, "possession": proof, "addresses": []}


async def add_computer(scene, group, who, node_seed):
    listing = await scene.say(who, group, "node.enrol", build_listing(group, who, node_seed))
    await scene.until(lambda: listing in group.settled)


@pytest.mark.trio
async def test_only_personal_computers_of_a_lost_phone_stop_reading_and_it_adds_no_more(tmp_path):
    async with open_street(tmp_path) as scene:
        service = scene.service
        group = await scene.start_group("Mediation", ADA, BEN, CYD)
        for node_seed in (BEN.node_seed, CYD.node_seed, scene.pages.node.keys.host_seed):
            await add_computer(scene, group, BEN, node_seed)
        await add_computer(scene, group, CYD, CYD.node_seed)
        assert service.list_readers(group) == {service.node, BEN.node, CYD.node}
        await scene.lose_phone(BEN, carrier=ADA)
        assert service.list_readers(group) == {service.node, CYD.node}
        for who, answer in ((BEN, CLOSED_REFUSAL), (ADA, Acknowledgement(1))):
            request = scene.sign(who, group, "node.enrol", build_listing(group, who, DOV.node_seed))
            assert await process_join_request(service, request.encode(), DOV.node) == answer


async def record_loss(home):
    """Return a group's id, the council's log after Ben's loss, and three stages of the group's log."""
    async with open_street(home) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD, DOV)
        for who in (ADA, BEN, CYD):
            await add_computer(scene, group, who, who.node_seed)
        logs = [list(scene.service.list_envelopes(group.id))]
        await scene.say(ADA, group, "talk.open", {"title": 0}, "What Cyd told us")
        await scene.decide(group, {"kind": "office", "office": "lawyer", "members": [group.id]}, ADA, CYD, DOV)
        logs.append(list(scene.service.list_envelopes(group.id)))
        await scene.say(BEN, group, "node.revoke", {"node": BEN.node})
        await scene.until(lambda: BEN.node not in group.head.listed())
        logs.append(list(scene.service.list_envelopes(group.id)))
        await scene.lose_phone(BEN, carrier=ADA)
        return group.id, list(scene.service.list_envelopes(scene.street.id)), logs


def test_the_computer_of_a_lost_phone_gets_nothing_by_gossip_or_sync_not_even_its_removal(tmp_path):
    group, council_log, (first, *later) = trio.run(record_loss, tmp_path / "server")

    async def story(network):
        ada = await network.start(ADA, [*council_log, *first])
        ben = await network.start(BEN, first)
        cyd = await network.start(CYD, first)
        for other in (ben, cyd):
            ada.host.connect(other.host)
        for log in later:
            await trio.sleep(1)
            await ada.submit(log)
            await trio.sleep(1)
            ben.syncer.sync_soon(group, ada.key)
            await trio.sleep(HOUR)
            assert (ben.count(group), cyd.count(group)) == (len(first), len(log))
            assert not ben.service.is_waiting(log[-1].operation.id)

    play(tmp_path, story)


@pytest.mark.trio
async def test_lost_it_names_the_groups_in_which_this_phone_cannot_sign(tmp_path):
    async with open_street(tmp_path) as scene:
        member = scene.street.head.persons()[BEN.key]
        keys = BEN.enrolment(member, 1)
        del keys["person"]
        scene.world.say(BEN, "device.enrol", {"membership": member, **keys})
        scene.world.epoch()
        await scene.pages.hears()
        address = f"/me?show=device&id={format_did_key(BEN.device())}"
        assert "still open will be cancelled" in await scene.pages.page(BEN, address, device=1)
        group = await scene.start_group("Mediation", ADA, BEN)
        await add_computer(scene, group, BEN, BEN.node_seed)
        before = await scene.pages.page(BEN, address, device=1)
        await scene.lose_phone(BEN, carrier=ADA)
        after = await scene.pages.page(BEN, address, device=1)
        assert "is not confirmed in: Mediation." in before
        assert "still listed in: Mediation." in after
        for page in (before, after):
            assert "no more updates of these groups: Mediation." in page
            assert "still open will be cancelled" not in page


@pytest.mark.trio
async def test_a_removed_phone_gets_no_later_decisions_of_the_group(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)
        await scene.lose_phone(BEN, carrier=ADA)
        await scene.decide(group, {"kind": "office", "office": "talks to the lawyer", "members": [group.id]}, ADA, CYD)
        request = {**await scene.prove(BEN.device_seed()), "epoch": 0}
        _, reply = await scene.pages.post(None, f"{path(group)}/copy/end", request)
        assert b"talks to the lawyer" not in reply


@pytest.mark.trio
@pytest.mark.parametrize("is_limited", [True, False])
async def test_new_keys_in_the_council_stop_a_program_in_a_group(tmp_path, is_limited):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN)
        member = group.head.persons()[BEN.key]
        key = BEN.device(1)
        body = {"membership": member, **BEN.enrolment(member, 1)}
        del body["person"]
        if is_limited:
            body["kinds"] = ["comment.write"]
            message = program_message(member, BEN.key, key, body["kinds"])
            body["grant"] = sign(BEN.seed, ENROLMENT_DOMAIN, message)
            body["possession"] = sign(BEN.device_seed(1), POSSESSION_DOMAIN, message)
        await scene.say(BEN, group, "program.enrol" if is_limited else "device.enrol", body)
        await scene.until(lambda: key in group.head.devices_ever)
        comment = scene.sign(BEN, group, "comment.write", {"on": group.id, "text": 0}, "It rains.", device=1)
        other = World(CYD)
        other.admit(BEN, CYD)
        other.admit(DOV, CYD, BEN)
        other.assent(DOV, other.move(CYD, rekey(other, BEN, Person("Ben", 2))))
        other.epoch()
        await scene.service.submit([wire(one) for one in other.said])
        assert BEN.key not in scene.service.councils[other.council.id].head.persons()
        assert check_signed(scene.service, comment) is None  # Another council cannot lock him out.
        motion = scene.world.move(ADA, rekey(scene.world, BEN, Person("Ben", 1)))
        for who in (CYD, DOV, BEN):
            scene.world.assent(who, motion)
        scene.world.epoch()
        await scene.pages.hears()
        assert BEN.key not in scene.street.head.persons()
        assert check_signed(scene.service, comment) is not None
        await scene.say(ADA, group, "talk.open", {"title": 0}, "Others still write")


@pytest.mark.trio
@pytest.mark.parametrize("way", ["lost it", "new phone"])
async def test_any_phone_of_a_group_is_given_the_revocation_of_a_lost_one(tmp_path, way):
    async with open_street(tmp_path) as scene:
        pages = scene.pages
        group = await scene.start_group("Mediation", ADA, BEN)
        member = group.head.persons()[BEN.key]
        grant = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(group.id, member, BEN.device()))

        async def list_due():
            return (await pages.press(ADA, f"{path(group)}/removals", {}))[1]["devices"]

        if way == "lost it":
            report = {"council": text(group.id), "device": format_did_key(BEN.device()), "grant": grant.hex()}
            assert (await pages.press(BEN, "/lost", report | {"grant": "00" * 64}))[0] == 403
            assert (await pages.press(CYD, "/lost", report))[0] == 403
            assert await list_due() == []
            for _ in range(2):
                assert (await pages.press(BEN, "/lost", report))[0] == 200
        else:
            keys = {name: key for name, key in BEN.enrolment(member, 1).items() if name != "person"}
            pages.hall.new_phones.add_phone(NewPhone(member, **keys, lost=(LostPhone(BEN.device(), grant),)))
        assert await list_due() == [], "the recovery words alone remove nothing"
        await scene.lose_phone(BEN, carrier=ADA)
        assert "data-removals" in await pages.page(ADA, path(group))
        assert await list_due() == [[member.hex(), BEN.device().hex(), grant.hex()]]
        await scene.say(ADA, group, "device.revoke", {"membership": member, "device": BEN.device(), "grant": grant})
        assert await list_due() == []
