"""The episodes of which a history consists. Each is just large enough to cross the history's caps."""

from copy import copy

import trio

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Teller, World, wire
from tests.support.replication.log_writing import (
    ADA,
    BEN,
    CLEO,
    DAN,
    EVE,
    add_epochs,
    add_lost_files,
    comment,
    decide,
    enrol_device,
    invent_request,
    list_requests,
    replace_teller,
    revoke_device,
    write_chain,
)
from tests.support.replication.memory_network import MINUTE
from tests.support.replication.scripted_peers import keep_asking
from tests.support.replication.small_caps import BYTES_BEFORE_GREETING, GREETING_EPOCHS, LIMBO

from .history import PATIENCE, History
from .violation import BrokenLaw


def _write_text(history: History, size: int, *files: Content) -> None:
    text = history.chance.randbytes(size // 2).hex()
    comment(history.world, history.chance.choice(history.members), text, *files)


def _draw_epoch_count(history: History) -> int:
    return history.chance.randint(1, history.caps[GREETING_EPOCHS] + 2)


def _enrol_phone(history: History) -> int:
    history.devices += 1
    enrol_device(history.world, BEN, history.devices)
    return history.devices


async def share_file(history: History) -> None:
    writer = await history.choose_writer()
    _write_text(history, 40, Content(history.chance.randbytes(16), history.chance.randbytes(66_000)))
    await history.publish(writer)


async def lose_files(history: History) -> None:
    """Share a file, and then name newer ones that no node has."""
    await share_file(history)
    writer = await history.choose_writer()
    count = history.chance.randint(1, 3)
    add_lost_files(history.world, ADA, count)
    history.lost_files += count
    await history.publish(writer)


async def crash_node(history: History) -> None:
    running = [who for who in history.readers if who.name in history.nodes]
    await history.restart(history.chance.choice(running))


async def switch_laptop(history: History) -> None:
    if BEN.name in history.nodes:
        await history.stop(BEN)
    else:
        await history.start(BEN)


async def keep_revoked_chains(history: History) -> None:
    """Let Ben build on chains that his revoked phone wrote on an old copy. Together they overfill the limbo."""
    writer = await history.choose_writer()
    world = history.world
    phone = _enrol_phone(history)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, phone)
    for _ in range(history.chance.randint(2, 3)):
        tip = write_chain(world, BEN, phone, old_head, history.caps[LIMBO])
        world.say(BEN, "merge", {}, (tip,))
    await history.publish(writer)


async def delete_keeper(history: History) -> None:
    """Restart the hall after it deleted an operation that kept a revoked phone's chain for a while."""
    world = history.world
    hall = await history.wait_for(world.teller)
    hall.host.cut_all()
    first_phone = _enrol_phone(history)
    second_phone = _enrol_phone(history)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, first_phone)
    first = write_chain(world, BEN, first_phone, old_head, history.caps[LIMBO])
    # Operations that are only appended reach the hall, but no one builds on them.
    world.said.append(world.draft(BEN.device_seed(second_phone), "merge", {}, deps=(first,)))
    second = write_chain(world, BEN, first_phone, old_head, history.caps[LIMBO])
    world.say(BEN, "merge", {}, (first, second))
    revoke_device(world, BEN, second_phone)
    for _ in range(history.caps[LIMBO]):
        world.said.append(world.draft(BEN.device_seed(first_phone), "merge", {}, deps=(old_head,)))
    await history.publish(hall)
    await trio.sleep(3 * MINUTE)
    if len(hall.service.councils[history.id].dag.limbo) > history.caps[LIMBO]:
        raise BrokenLaw("limbo", "the hall did not trim its limbo")
    await history.restart(world.teller)


async def renew_requests(history: History) -> None:
    """Let an outsider with a ticket for two renew both requests before each of several comments."""
    writer = await history.choose_writer()
    world = history.world
    requests = list_requests(world, world.invite(ADA, uses=2), 2 * (history.caps[LIMBO] // 2 + 2))
    for number, request in enumerate(requests, 1):
        world.insert(request)
        if not number % 2:
            _write_text(history, 40)
    await history.publish(writer)


async def move_hall(history: History) -> None:
    """Appoint a new computer, at which a stranger waits for the log, while Ben's laptop is off."""
    world = history.world
    old = world.teller
    new = Teller(f"hall of epoch {world.council.head.number}")
    await history.stop(BEN)
    ada = await history.wait_for(ADA)
    node = await history.start(new)
    await node.service.fetch_council(history.id, [])
    if history.chance.random() < 0.6:
        history.network.nursery.start_soon(keep_asking, history.network.add_peer("stranger"), node, history.id, [])
    node.host.connect(ada.host)
    await trio.sleep(1)
    for _ in range(history.chance.randint(0, 3)):
        _write_text(history, history.caps[BYTES_BEFORE_GREETING] // 2)
    replace_teller(world, new, *history.members)
    add_epochs(world, ADA, _draw_epoch_count(history))
    history.privacy.admit(new)
    await history.publish(ada)
    await trio.sleep(history.chance.choice((0, 1, 10)))
    await history.stop(old)
    await history.wait_for(new)
    await trio.sleep(40)  # The stranger asks once more.


async def name_false_source(history: History) -> None:
    """Try an invented ticket, which names an outsider's node, on a computer that has the log."""
    node = await history.choose_writer()
    outsider = await history.network.start(EVE)
    await outsider.service.fetch_council(history.id, [(node.key, ())])
    await node.service.request_join(invent_request(history.id), [(EVE.node, ())])
    node.host.connect(outsider.host)
    await trio.sleep(1)
    _write_text(history, 40)
    await history.publish(node)
    await trio.sleep(3)
    await outsider.stop()


async def admit_newcomer(history: History) -> None:
    world = history.world
    ada = await history.wait_for(ADA)
    ticket = world.invite(ADA)
    await history.publish(ada)
    request = world.request(ticket, CLEO)
    cleo = await history.start(CLEO)
    await cleo.service.request_join(wire(world.said[-1]), [(ada.key, ()), (history.hall.key, ())])
    history.connect()
    await history.wait_for(ADA)
    motion = world.move(ADA, {"kind": "admit", "request": request}, (request,))
    for member in history.members[1:]:
        world.assent(member, motion)
    world.epoch()
    history.members.append(CLEO)
    history.privacy.admit(CLEO)
    await history.publish(ada)


async def remove_member(history: History) -> None:
    """Remove Dan, whose node stays connected, and share a file without him."""
    world = history.world
    writer = await history.choose_writer()
    history.members.remove(DAN)
    decide(world, {"kind": "remove", "membership": world.council.head.persons()[DAN.key]}, *history.members)
    assert DAN.key not in world.council.head.persons()
    history.privacy.remove(DAN, world.said[-1].operation.id)
    await history.publish(writer)
    await share_file(history)


async def split_council(history: History) -> None:
    """Let the teller sign two branches. Ada's node follows the other one, and then rejoins the hall's."""
    world = history.world
    hall = await history.wait_for(world.teller)
    ada = await history.wait_for(ADA)
    ada.host.cut_all()
    rival = _fork_world(world)
    add_epochs(rival, BEN, _draw_epoch_count(history))
    await ada.submit(rival.said)
    add_epochs(world, ADA, _draw_epoch_count(history))
    world.insert(rival.said[0])  # It comes before the rival epoch, so it is valid on both branches.
    world.epoch()
    await history.publish(hall)
    ada.host.connect(hall.host)
    with trio.move_on_after(PATIENCE):
        while not ada.service.count_new_rivals(history.id):
            await ada.service.changed.wait()
    await trio.sleep(MINUTE)
    branch = ada.service.peer_branches.get_branches(history.id).get(hall.key)
    if branch is None:
        raise BrokenLaw("convergence", "Ada does not see that the hall is on another branch")
    ada.service.switch_branch(history.id, branch.digest)
    ada.syncer.resync(history.id, None)


def _fork_world(world: World) -> World:
    """Return an independent copy of a world, whose `said` is empty."""
    rival = copy(world)
    rival.said = []
    rival.council = Council.found(world.said[0])
    for envelope in world.said:
        if envelope.operation.id in world.council:
            rival.council.insert(envelope)
    return rival


EPISODES = {
    "file": share_file,
    "lost files": lose_files,
    "crash": crash_node,
    "laptop": switch_laptop,
    "revoked chains": keep_revoked_chains,
    "deleted keeper": delete_keeper,
    "group ticket": renew_requests,
    "moved hall": move_hall,
    "false source": name_false_source,
    "newcomer": admit_newcomer,
    "removal": remove_member,
    "split": split_council,
}
