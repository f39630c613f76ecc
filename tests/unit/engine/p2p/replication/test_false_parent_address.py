"""A node that one member announces as the federation's neither gets that log, nor keeps it from her commune."""

from functools import partial

import trio

from folkmoot.engine.federation.parent_councils import ParentFollower
from folkmoot.engine.p2p.sync_messages import MAX_FRAME, EndOfOperations, Hello, OperationsRequest, encode_frame
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.serialization.key_offers import CouncilAddress
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import found_parent, found_test_commune, seat_council
from tests.support.replication.log_writing import comment
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.scripted_peers import ask, keep_asking


def assert_parent_arrives(folder, run_false_node):
    """Check that the commune's teller gets the federation's log, although it meets the false node first."""
    parent = found_parent()
    child, people = found_test_commune("mill")
    seat_council(parent, child, people)
    id = parent.council.id
    for who, node in ((people[0], parent.teller.node), (people[2], Person("outsider").node)):
        comment(child, who, CouncilAddress(id, "The valley", ((node, ()),)).text())

    async def story(net):
        above = await net.start(parent.teller, parent.said)
        teller = await net.start(child.teller, child.said)
        net.nursery.start_soon(ParentFollower(teller.service).run)
        await trio.sleep(1)
        net.nursery.start_soon(run_false_node, net.add_peer("outsider"), teller, id)
        await trio.sleep(5 * MINUTE)
        teller.host.connect(above.host)
        await trio.sleep(15 * MINUTE)
        assert teller.count(id) == above.count(id)

    play(folder, story)


def test_it_does_not_get_the_log(tmp_path):
    received = []
    assert_parent_arrives(tmp_path, partial(keep_asking, received=received))
    assert received == []


def test_an_empty_answer_does_not_end_the_search(tmp_path):
    async def answer_with_nothing(host, teller, id):
        async def answer(stream):
            for frame in (Hello(id, 1, 0, (id,)), EndOfOperations()):
                await stream.receive(MAX_FRAME)
                await stream.send(encode_frame(frame))

        host.handle(SYNC_PROTOCOL, answer)
        host.connect(teller.host)
        await trio.sleep(MINUTE)
        host.cut(teller.host)

    assert_parent_arrives(tmp_path, answer_with_nothing)


def test_requests_do_not_count_as_a_download(tmp_path):
    async def send_large_requests(host, teller, id):
        host.connect(teller.host)
        stream = await host.open(teller.key, SYNC_PROTOCOL)
        await ask(stream, Hello(id, 0, 0, ()))
        while True:
            await ask(stream, OperationsRequest((id,) * 600))
            await trio.sleep(30)

    assert_parent_arrives(tmp_path, send_large_requests)
