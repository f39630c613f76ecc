"""Nodes notice that they are on different branches, and can change branch, however long ago they split."""

import pytest
import trio

from tests.support.councils.small_councils import wire
from tests.support.replication.log_writing import ADA, BEN, HALL, add_epochs, comment, council_of
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.small_caps import GREETING_EPOCHS, lower_caps


def test_a_peer_on_an_old_branch_is_not_taken_to_be_in_sync(tmp_path):
    ours = council_of(ADA, BEN)
    theirs = council_of(ADA, BEN)
    id = ours.council.id
    comment(theirs, BEN, "Only on this branch")
    add_epochs(theirs, BEN, 1)
    add_epochs(ours, ADA, 10)

    async def story(net):
        ada = await net.start(ADA, ours.said)
        hall = await net.start(HALL, theirs.said)
        ada.host.connect(hall.host)
        await trio.sleep(MINUTE)
        for node, peer in ((ada, hall), (hall, ada)):
            report = await node.syncer.sync_now(peer.key, id)
            assert not report.complete
        assert ada.service.peer_branches.get_branches(id)[hall.key] is not None
        assert hall.service.peer_branches.get_branches(id)[ada.key] is not None

    with lower_caps({GREETING_EPOCHS: 4}):
        play(tmp_path, story)


@pytest.mark.parametrize(("our_epochs", "their_epochs"), [(3, 9), (14, 10)])
def test_a_node_can_rejoin_a_branch_that_is_longer_than_a_greeting(tmp_path, our_epochs, their_epochs):
    ours = council_of(ADA, BEN)
    theirs = council_of(ADA, BEN)
    id = ours.council.id
    add_epochs(ours, ADA, our_epochs)
    add_epochs(theirs, BEN, their_epochs)

    async def story(net):
        ada = await net.start(ADA, ours.said)
        hall = await net.start(HALL, theirs.said)
        ada.host.connect(hall.host)
        await trio.sleep(5 * MINUTE)
        # This is what `moot council branch --rejoin` does.
        ada.service.switch_branch(id, ada.service.peer_branches.get_branches(id)[HALL.node].digest)
        ada.syncer.resync(id, None)
        await trio.sleep(5 * MINUTE)
        assert ada.service.councils[id].head.digest == theirs.council.head.digest

    with lower_caps({GREETING_EPOCHS: 8}):
        play(tmp_path, story)


def test_an_erased_text_leaves_the_disk_of_a_node_that_was_on_another_branch(tmp_path):
    text = "Words written in anger"
    ours = council_of(ADA, BEN)
    theirs = council_of(ADA, BEN)
    id = ours.council.id
    add_epochs(theirs, BEN, 1)
    add_epochs(ours, ADA, 1)
    written = comment(ours, BEN, text)

    def is_on_disk():
        return any(text.encode() in file.read_bytes() for file in tmp_path.rglob("*") if file.is_file())

    async def story(net):
        ada = await net.start(ADA, ours.said)
        await ada.service.submit([wire(envelope) for envelope in theirs.said])
        for world in (theirs, ours):
            ada.service.switch_branch(id, world.council.head.digest)
        assert is_on_disk()
        ours.say(BEN, "talk.erase", {"operation": written, "attachments": [0]}, (written,))
        await ada.submit(ours.said[-1:])
        assert ada.service.find_attachment(id, written, 0) is None

    play(tmp_path, story)
    assert not is_on_disk()
