"""Tests: after a restore, whoever was removed since the backup reads nothing new, and late copies double nothing."""

from contextlib import asynccontextmanager

import pytest

from folkmoot.api.routes.signed_operations import submit_signed
from folkmoot.engine.councils.lost_removals import LostRemovals
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.errors import Refused
from folkmoot.web.hosted_restore import settle_hosted_restore
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content, Draft
from tests.attacks.councils import found_with_members, leave, membership, remove
from tests.network.councils import keys_of
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages
from tests.support.pages.rescues import adopt, ask_directly, found, get_council, visit
from tests.unit.web.test_rescue import mark_restored, new_member  # noqa: F401  # It is a fixture.
from tests.vectors.council_histories import list_node

pytestmark = pytest.mark.trio
SECRET = "What we tell our lawyer"


@pytest.fixture
def expulsion(new_member):  # noqa: F811  # See the import.
    """Return a council that expelled Cleo, its backup from before, and its members. Only Ben's copy knows of it."""
    lost, (ada, ben, cleo) = found(new_member, 3)
    backup = copy_world(lost)
    remove(lost, cleo.who, ada.who, ben.who)
    lost.epoch()
    visit(ben)
    return lost, backup, ada, ben, cleo


@asynccontextmanager
async def open_restored(tmp_path, backup):
    async with open_pages(tmp_path / "hall", backup, keys=keys_of(backup.teller)) as pages:
        mark_restored(pages)
        yield pages


async def propose(pages, author):
    """Hand in a new proposal, and return its page's path and the server's answer."""
    proposal = pages.world.proposal(author.who, SECRET)
    _, answer = await pages.press(author.who, "//operations", wire(pages.world.said[-1]))
    return f"/p/{format_operation_id(proposal)}", answer


async def can_read(pages, reader, path):
    return SECRET in (await pages.asks(reader.who, path))[1]


async def test_a_waiting_server_takes_a_text_only_once_it_is_confirmed(tmp_path, expulsion):
    _, backup, ada, _, cleo = expulsion
    async with open_restored(tmp_path, backup) as pages:
        path, answer = await propose(pages, ada)
        proposal = wire(backup.said[-1])
        assert answer["rule"] == "restored"
        with pytest.raises(Refused, match="takes no new texts"):
            await submit_signed(pages.hall.local, [proposal])
        assert (await pages.press(ada.who, "/again", encode([proposal])))[1][0]["state"] == "later"
        assert not await can_read(pages, cleo, path)
        pages.node.teller.confirm_no_newer_copy(backup.council.id)
        assert (await pages.press(ada.who, "//operations", proposal))[1]["state"] == "accepted"
        assert await can_read(pages, ada, path)


async def test_a_copied_folder_takes_a_text_from_a_command_but_not_from_a_phone(tmp_path, expulsion):
    _, backup, ada, _, _ = expulsion
    async with open_pages(tmp_path / "hall", backup, keys=keys_of(backup.teller)) as pages:
        pages.node.teller.recovery.begin(backup.council.id, restored=True)
        path, answer = await propose(pages, ada)
        assert answer["rule"] == "restored"
        await submit_signed(pages.hall.local, [wire(backup.said[-1])])
        assert await can_read(pages, ada, path)


async def test_a_late_copy_brings_a_removal_back_if_nothing_was_signed_since(tmp_path, expulsion):
    lost, backup, ada, ben, cleo = expulsion
    bench = adopt(lost, [ada, ben], "A bench")
    visit(ben)
    async with open_restored(tmp_path, backup) as pages:
        pages.node.teller.confirm_no_newer_copy(backup.council.id)
        assert await ben.deliver(pages) == {"stage": "here"}
        assert bench in get_council(pages).head.adopted
        assert get_council(pages).head.digest == lost.council.head.digest
        assert not await can_read(pages, cleo, (await propose(pages, ada))[0])
        assert pages.node.teller.find_silence_reason(backup.council.id) is None


@pytest.mark.parametrize("ending", ["repeated", "dismissed"])
async def test_a_conflicting_copy_withholds_texts_from_the_keys_that_it_removes(tmp_path, expulsion, ending):
    _, backup, ada, ben, cleo = expulsion
    id = backup.council.id
    adopt(backup, [ada, ben], "A fence")
    async with open_restored(tmp_path, backup) as pages:
        service = pages.node.service
        pages.node.teller.confirm_no_newer_copy(id)
        path, _ = await propose(pages, ada)
        nodes = get_council(pages).head.members[membership(backup, cleo.who)].nodes
        assert await can_read(pages, cleo, path)
        assert await ben.deliver(pages) == {"stage": "conflict"}
        assert [await can_read(pages, one, path) for one in (ben, cleo)] == [True, False]
        assert [service.can_read_texts(id, node) for node in nodes] == [False]
        assert not pages.hall.is_device_locked_out(cleo.who.device()), "her phone must keep its key"
        assert "is no longer a member. For now" in await pages.page(ada.who, "/restored")
        assert (pages.node.teller.find_silence_reason(id), service.list_rivals(id)) == (None, [])
        after_restart = LostRemovals(pages.node.store, service.signal_change)
        assert after_restart.is_withheld(get_council(pages), cleo.who.device())
        if ending == "repeated":
            remove(backup, cleo.who, ada.who, ben.who)
            backup.epoch()
            await pages.hears()
        else:
            settle_hosted_restore(service, pages.node.teller, "dismiss")
        await ben.deliver(pages)
        assert list(service.lost_removals.list_withheld(get_council(pages))) == []
        assert await can_read(pages, cleo, path) == (ending == "dismissed")


async def test_a_removal_without_the_tellers_signature_withholds_nothing(tmp_path, expulsion):
    lost, backup, ada, ben, cleo = expulsion
    epoch = lost.said[-1].operation
    parts = (lost.said[-1].get_content("record"), pack_signatures(0, [(lost.teller.key, bytes(64))]))
    contents = tuple(Content(b"", part) for part in parts)
    draft = Draft(
        epoch.council, ben.who.device(), epoch.depth, epoch.deps, epoch.time, epoch.kind, epoch.body, contents
    )
    async with open_restored(tmp_path, backup) as pages:
        pages.node.teller.confirm_no_newer_copy(backup.council.id)
        path, _ = await propose(pages, ada)
        await ask_directly(pages, ben.who, removals=[b"junk", wire(draft.signed(ben.who.device_seed()))])
        assert await can_read(pages, cleo, path)
        await ask_directly(pages, ben.who, removals=[wire(lost.said[-1])])
        assert not await can_read(pages, cleo, path)


async def test_a_late_copy_doubles_no_debt_under_rules_without_twin_entries(tmp_path, new_member):  # noqa: F811  # As above.
    world, people = found_with_members("Ben", "Cleo", rules=["folkmoot/8"], durations={"discussion": 0, "notice": 0})
    ada, ben, cleo = members = [new_member(world, who) for who in people]
    async with open_restored(tmp_path, world) as pages:
        adopt(world, members, "A bench")
        persons = world.council.head.persons()
        lines = [["member", persons[ada.who.key], 500], ["member", persons[ben.who.key], -500]]
        world.say(ben.who, "book.entry", {"day": "2026-01-05", "unit": "EUR", "lines": sorted(lines)})
        debt = world.said[-1]
        visit(cleo)
        pages.node.teller.confirm_no_newer_copy(world.council.id)
        await pages.press(ben.who, "/again", encode([wire(debt)]))
        heads = pages.node.service.get_heads(world.council.id)
        old = debt.operation
        again = Draft(old.council, old.author, heads.depth, heads.deps, old.time, old.kind, old.body)
        await pages.post(ben.who, "/again/signed", encode([wire(debt), wire(again.signed(ben.who.device_seed()))]))
        await cleo.deliver(pages)
        assert max(get_council(pages).book.balances("EUR").values()) == 500


async def test_a_hosted_council_waits_for_two_members_who_were_not_removed(tmp_path, expulsion):
    _, backup, ada, ben, cleo = expulsion
    (tmp_path / "hall").mkdir(mode=0o700)
    save_hosted_room(tmp_path / "hall", HostedRoom("https://hall.test", HostNotice("A host")))
    async with open_restored(tmp_path, backup) as pages:
        teller = pages.node.teller

        def is_waiting_after_start():
            settle_hosted_restore(pages.node.service, teller)
            return teller.find_possible_sources(backup.council.id) is not None

        assert 'data-act="confirmRestore"' in await pages.page(cleo.who, "/restored")
        for _ in range(2):
            await pages.press(cleo.who, "/restored", {})
        assert is_waiting_after_start()
        await ben.deliver(pages)
        await pages.press(ben.who, "/restored", {})
        assert is_waiting_after_start()
        await pages.press(ada.who, "/restored", {})
        assert teller.find_possible_sources(backup.council.id) is None
        teller.recovery.begin(backup.council.id, restored=True)
        assert not is_waiting_after_start(), "files that the host has only touched need no confirmation"


async def test_a_member_whose_copy_leaves_her_alone_can_end_a_hosted_wait(tmp_path, new_member):  # noqa: F811  # As above.
    world, (ada, ben) = found(new_member, 2)
    (tmp_path / "hall").mkdir(mode=0o700)
    save_hosted_room(tmp_path / "hall", HostedRoom("https://hall.test", HostNotice("A host")))
    async with open_restored(tmp_path, world) as pages:
        await pages.press(ada.who, "/restored", {})
        leave(world, ben.who)
        world.epoch()
        visit(ada)
        await ada.deliver(pages)
        assert 'data-act="confirmRestore"' in await pages.page(ada.who, "/restored")
        await pages.press(ada.who, "/restored", {})
        assert pages.node.teller.find_possible_sources(world.council.id) is None


async def test_a_node_that_is_listed_anew_after_its_lost_removal_gets_texts(tmp_path, new_member):  # noqa: F811  # As above.
    world, (_, ben, _) = found(new_member, 3)
    async with open_restored(tmp_path, world) as pages:
        pages.node.teller.confirm_no_newer_copy(world.council.id)
        world.say(ben.who, "node.revoke", {"node": ben.who.node})
        world.epoch()
        list_node(world, ben.who)
        world.epoch()
        visit(ben)
        assert await ben.deliver(pages) == {"stage": "here"}
        assert pages.node.service.can_read_texts(world.council.id, ben.who.node)
