"""Tests in which the data folder of a teller, a computer that counts votes, is restored from a copy.

Whatever the copy contained, the council continues with one history.
"""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import trio

from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.run import Node
from folkmoot.testing import address, settled
from folkmoot.views.queries.councils import list_rival_epochs
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation
from tests.support.nodes.homes import PATIENCE, Home, MemberPair, found_together, run_in_thread

from .councils import (
    GUARD,
    HALL,
    all_envelopes,
    connect_pairs,
    make_people,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)

ADA, BEN = make_people(2)
ASKING = replace(QUICK, recall=1e6, recall_most=1e6)
"""Intervals between a restored teller's attempts to reach other nodes. It never stops waiting for them.

It therefore signs nothing before it has heard them.
"""


def restore_copy(copy: Path, folder: Path) -> None:
    """Restore a copy of a data folder as `cp -a copy/. home/` does, which keeps the inodes of files that exist."""
    shutil.copytree(copy, folder, dirs_exist_ok=True)


def disguise_as_disk_image(folder: Path) -> None:
    """Make a copied folder look as if the image of a whole disk had been restored, which a node cannot detect.

    The node compares its database file with a note that it wrote when it stopped, so that note is adapted.
    """
    note, database = folder / "left", folder / "folkmoot.db"
    stat = database.stat()
    note.write_bytes(b"%d %d" % (stat.st_ino, stat.st_ctime_ns))


async def copy_teller_then_sign(folder: Path, world: World) -> None:
    """Store the council on the teller's node and Ben's, copy the teller's folder, and let it sign one more epoch."""
    async with run_node_of(folder, HALL) as hall, run_node_of(folder, BEN) as ben:
        await submit(hall, all_envelopes(world))
        await submit(ben, all_envelopes(world))
    shutil.copytree(folder / HALL.name, folder / "copy")
    async with run_node_of(folder, HALL) as hall, run_node_of(folder, BEN) as ben:
        await connect_pairs((ben, hall))
        await write_operation(ben, BEN, world.council.id, "member.absent", {})
        await settled(ben, lambda: get_epoch_number(ben, world) == 2)


def get_epoch_number(node: Node, world: World) -> int:
    return node.service.get_council(world.council.id).head.number


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("disk", [False, True])
async def test_restored_teller_signs_nothing_before_it_has_its_latest_epochs(tmp_path: Path, disk: bool) -> None:
    world = World(founder=ADA, tellers=(HALL,))
    world.admit(BEN, ADA)
    council = world.council.id
    with trio.fail_after(GUARD):
        await copy_teller_then_sign(tmp_path, world)
        restore_copy(tmp_path / "copy", tmp_path / HALL.name)
        if disk:
            disguise_as_disk_image(tmp_path / HALL.name)
        async with run_node_of(tmp_path, HALL, pace=ASKING) as hall:
            assert get_epoch_number(hall, world) == 1
            await write_operation(hall, ADA, council, "member.absent", {})
            await hall.teller.sign_due_operations(council)
            assert get_epoch_number(hall, world) == 1
            why = hall.teller.find_silence_reason(council, lambda node: "Ben" if node == BEN.node else "Ada")
            assert why is None if disk else "waits to hear from Ada or Ben" in (why or "")
            async with run_node_of(tmp_path, BEN) as ben:
                await connect_pairs((hall, ben))
                await settled(ben, lambda: get_epoch_number(ben, world) == 3)
                await wait_until_in_sync(council, hall, ben)
            assert hall.teller.find_silence_reason(council) is None


def create_homes(folder: Path) -> MemberPair:
    return MemberPair(Home(folder / "ana"), Home(folder / "ben"))


@pytest.mark.long
def test_split_council_returns_to_one_branch(tmp_path: Path) -> None:
    """The teller has signed two histories of the council. It abandons the longer one, and continues with the other."""
    ana, ben = create_homes(tmp_path)
    with run_in_thread(ana.path), run_in_thread(ben.path):
        ana.person("ana")
        ben.person("ben")
        found_together(MemberPair(ana, ben), "--min", "2")
    shutil.copytree(ana.path, tmp_path / "copy")
    with run_in_thread(ana.path) as one, run_in_thread(ben.path):
        ben.moot("node", "peers", "add", address(one.node))
        ben.sign("absent", "--wait", "--seconds", PATIENCE)
    restore_copy(tmp_path / "copy", ana.path)
    disguise_as_disk_image(ana.path)
    with run_in_thread(ana.path) as one:
        # An older program keeps signing, and so does one whose members were offline for longer than it waits.
        ana.sign("absent", "--wait", "--seconds", PATIENCE)
        ana.sign("propose", "A song", "--text", "For everybody.")
        ana.sign("absent", "--back", "--wait", "--seconds", PATIENCE)
        assert ana.moot("council", "branch", "--rejoin").code == 1  # no other node has been reached yet
        with run_in_thread(ben.path) as other:
            ben.moot("node", "peers", "add", address(one.node))
            council = next(iter(one.node.service.councils))

            def split() -> bool | None:
                both = [running.node.service for running in (one, other)]
                return (
                    all(
                        each.list_rivals(council) and any(each.peer_branches.get_branches(council).values())
                        for each in both
                    )
                    or None
                )

            ana.client().wait(None, split, float(PATIENCE))
            assert "moot council branch --rejoin" in ana.moot("council", "show").out
            assert (
                "Type this on the counting computer instead, which ana looks after"
                in ben.moot("council", "branch", "--rejoin").err
            )

            done = ana.moot("council", "branch", "--rejoin")
            assert done.code == 0, done.err
            assert "This branch: signed 2 times" in done.out
            assert "followed by ben." in done.out
            assert "2 entries that ana has made since then" in done.out
            # The members' new operations take effect without any further step.
            # Ana's absence dates from before the split.
            ben.sign("absent", "--back", "--wait", "--seconds", PATIENCE)
            ana.sign("absent", "--back", "--wait", "--seconds", PATIENCE)
            shown = [node.node.service.get_council(council).branch.links for node in (one, other)]
            assert len(shown[0]) > 4
            assert [link.digest for link in shown[0][:4]] == [link.digest for link in shown[1][:4]]
            assert ana.moot("council", "branch", "--rejoin").code == 1  # all nodes follow the same branch


@pytest.mark.trio
async def test_newer_copy_is_detected_although_its_existence_was_denied(tmp_path: Path) -> None:
    """The administrator claims that there is no newer copy. The restored one does not list Ben, who joined later.

    The epochs from his node still prove that a newer copy exists.
    """
    keeper = Person(HALL.name)  # this member's only node is the hall
    world = World(founder=keeper, tellers=(HALL,))
    world.invite(keeper)
    council = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall:
            await submit(hall, all_envelopes(world))
        shutil.copytree(tmp_path / HALL.name, tmp_path / "copy")
        world.admit(BEN, keeper)
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, BEN) as ben:
            await submit(hall, all_envelopes(world))
            await submit(ben, all_envelopes(world))
        restore_copy(tmp_path / "copy", tmp_path / HALL.name)
        async with run_node_of(tmp_path, HALL) as hall:
            assert hall.teller.find_possible_sources(council) == frozenset()
            hall.teller.confirm_no_newer_copy(council)
            await write_operation(hall, keeper, council, "member.absent", {})
            await settled(hall, lambda: get_epoch_number(hall, world) == 1)
            assert not hall.teller.has_running_copy(council)
            async with run_node_of(tmp_path, BEN) as ben:
                await connect_pairs((ben, hall))
                await settled(hall, lambda: hall.teller.has_running_copy(council))
                assert hall.teller.is_waiting_for_administrator(council)
                (rival,) = {
                    one.number: one for one in list_rival_epochs(hall.service, hall.service.get_council(council))
                }.values()
                hall.service.switch_branch(council, bytes.fromhex(rival.digest))
                hall.teller.restart_on_branch(council)
                await wait_until_in_sync(council, hall, ben)
                await settled(hall, lambda: not hall.teller.is_waiting_for_administrator(council))


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("hasty", [False, True])
async def test_copy_made_before_a_change_of_tellers_joins_the_council(tmp_path: Path, hasty: bool) -> None:
    """The administrator can confirm at once that there is no newer copy, or wait. Both lead to a single council.

    hasty: whether she confirms it at once.
    """
    keeper = Person(HALL.name)
    world = World(founder=keeper, tellers=(HALL,))
    world.invite(keeper)
    council, mill = world.council.id, Teller(BEN.name)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall:
            await submit(hall, all_envelopes(world))
        shutil.copytree(tmp_path / HALL.name, tmp_path / "copy")
        world.admit(BEN, keeper)
        record = world.council.compose_replacement(new_tellers(world.council, mill))
        assert isinstance(record, ComposedEpoch)
        signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in (keeper, BEN)]
        world.insert(build_epoch_operation(world.council, record, signed, keeper.device_seed()))
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, mill) as ben:
            await submit(hall, all_envelopes(world))
            await submit(ben, all_envelopes(world))
        restore_copy(tmp_path / "copy", tmp_path / HALL.name)
        async with run_node_of(tmp_path, HALL) as hall:
            if hasty:
                hall.teller.confirm_no_newer_copy(council)
                await write_operation(hall, keeper, council, "member.absent", {})
                await settled(hall, lambda: get_epoch_number(hall, world) == 1)
            async with run_node_of(tmp_path, mill) as ben:
                await connect_pairs((ben, hall))
                if hasty:
                    await settled(hall, lambda: hall.teller.has_running_copy(council))
                    hall.service.switch_branch(
                        council,
                        bytes.fromhex(list_rival_epochs(hall.service, hall.service.get_council(council))[0].digest),
                    )
                    hall.teller.restart_on_branch(council)
                await wait_until_in_sync(council, hall, ben)
                assert get_epoch_number(hall, world) >= 2
                assert hall.teller.list_councils() == []
                assert hall.teller.find_possible_sources(council) is None
