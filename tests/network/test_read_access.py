"""Tests: who can read which data of a council. Nodes run in separate processes, and only what they send counts."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from signal import SIGKILL

import pytest
import trio

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL
from folkmoot.engine.p2p.push_queue import PUSH_PROTOCOL
from folkmoot.engine.p2p.sync_messages import (
    AttachmentRequest,
    Comparison,
    Frame,
    Hello,
    JoinFrame,
    NewOperations,
    Operations,
    OperationsRequest,
    RefusalFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_messages import OperationRangeRequest as Everything
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import Host, HostSettings, ProtocolUnsupported, Stream, StreamReset, open_host
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope
from folkmoot_protocol.log.reconciliation import Reconciliation
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter, wire
from tests.support.federations.federations import decide
from tests.support.nodes.node_processes import NodeProcess
from tests.warm_moot import PreloadedMoot

from .councils import GUARD, HALL, all_envelopes, connect_pairs, council_at, keys_of, make_people, run_node_of, submit

ADA, BEN, CLEO = make_people(3)
LIMIT = 1 << 20


@contextmanager
def run_teller_node(folder: Path, world: World, warm: PreloadedMoot) -> Iterator[NodeProcess]:
    """Run the node of the teller of this council, which holds all of its operations."""
    node = NodeProcess(folder / "hall", keys_of(HALL), warm=warm)
    node.settle("/ip4/127.0.0.1/tcp/0")
    node.hold(all_envelopes(world))
    node.begin()
    try:
        node.ready()
        yield node
    finally:
        node.end(SIGKILL)


def get_address(node: NodeProcess) -> str:
    answer = node.ask("GET", "/v1/node")
    return f"{answer['addresses'][0]}/p2p/{answer['peer']}"


async def exchange_frames(host: Host, peer: bytes, protocol: str, *frames: Frame) -> list[bytes] | str:
    """Send these frames to a peer, one after the other.

    Return everything that comes back, as bytes, or a text that says how the stream ended.
    """
    replies: list[bytes] = []
    try:
        async with await host.open(peer, protocol) as stream:
            for frame in frames:
                await stream.send(encode_frame(frame))
                data = await stream.receive(LIMIT)
                if data is None:
                    break
                replies.append(data)
    except StreamReset:
        return "reset"
    except ProtocolUnsupported:
        return "unsupported"
    return replies


@pytest.mark.slow
def test_a_stranger_only_learns_that_a_node_exists(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    """A stranger who knows a council's id and its founding operation gets the same answers as
    for an unknown council.
    """
    world, elsewhere = World(founder=ADA), World(founder=CLEO, tellers=(Teller("barn"),))
    # The id of a council is the digest of its first epoch: from here on, a peer must know more than that.
    world.admit(BEN, ADA)
    elsewhere.admit(BEN, CLEO)
    with run_teller_node(tmp_path, world, warm_moot) as node:
        trio.run(_ask_as_stranger, node, world, elsewhere)
        assert [known["council"] for known in node.ask("GET", "/v1/councils")] == [
            format_operation_id(world.council.id)
        ]


async def _ask_as_stranger(node: NodeProcess, world: World, elsewhere: World) -> None:
    with trio.fail_after(GUARD):
        async with open_host(HostSettings(seed("stranger"))) as stranger:
            peer = await stranger.dial(get_address(node))

            async def answers(about: World) -> list[list[bytes] | str]:
                id = about.council.id
                hellos = [Hello(id, 0, 0, ()), Hello(id, 9, 0, (id,)), Hello(id, 9, 0, (id, seed("an epoch")))]
                comparison = Comparison(Reconciliation(about.council.items.snapshot(), True).initiate())
                more: list[Frame] = [comparison, OperationsRequest((id,)), Everything(0, b""), AttachmentRequest(id, 0)]
                operation = about.draft(CLEO.device_seed(), "merge", {}).encode()
                invented = Draft(id, CLEO.device(), 3, (seed("a dep"),), 0, "council.request", {}).signed(
                    CLEO.device_seed()
                )
                return [
                    *[await exchange_frames(stranger, peer, SYNC_PROTOCOL, hello, *more) for hello in hellos],
                    await exchange_frames(stranger, peer, PUSH_PROTOCOL, NewOperations(id, (operation,))),
                    await exchange_frames(stranger, peer, JOIN_PROTOCOL, JoinFrame(about.said[0].encode())),
                    await exchange_frames(stranger, peer, JOIN_PROTOCOL, JoinFrame(invented.encode())),
                    await exchange_frames(stranger, peer, "/meshsub/1.1.0", NewOperations(id, (operation,))),
                ]

            known, unknown = await answers(world), await answers(elsewhere)
            assert known == unknown
            closed = encode_frame(
                RefusalFrame("closed", "This node does not exchange data about that council with you.")
            )
            assert known[:3] == [[closed]] * 3
            assert known[3] == "reset"
            assert known[6] == "unsupported"


@pytest.mark.long
def test_removed_member_gets_no_later_operations(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    # Under the first rules, one of two members can remove the other.
    world = World(founder=ADA, charter=small_charter(rules=["folkmoot/1"]))
    world.admit(BEN, ADA)
    with run_teller_node(tmp_path, world, warm_moot) as node:
        trio.run(_ask_as_removed, node, world)


async def _ask_as_removed(node: NodeProcess, world: World) -> None:
    id = world.council.id
    path = f"/v1/councils/{format_operation_id(id)}"
    with trio.fail_after(GUARD):

        def submit_envelope(envelope: Envelope) -> None:
            data = wire(envelope)
            assert node.ask("POST", "/v1/operations", data, "application/cbor")["state"] == "accepted"

        async with open_host(HostSettings(BEN.node_seed)) as ben:
            peer = await ben.dial(get_address(node))
            pushed: list[bytes] = []

            async def hear(stream: Stream) -> None:
                while (data := await stream.receive(LIMIT)) is not None:
                    frame = decode_frame(data)
                    assert isinstance(frame, NewOperations)
                    pushed.extend(frame.envelopes)
                    heard.set()

            heard = trio.Event()
            ben.handle(PUSH_PROTOCOL, hear)
            open_before = await ben.open(peer, SYNC_PROTOCOL)
            await open_before.send(encode_frame(Hello(id, 0, 0, ())))
            first = await open_before.receive(LIMIT)
            assert first is not None
            assert isinstance(decode_frame(first), Hello), "as long as she is a member she may read"

            membership = world.council.head.persons()[BEN.key]
            world.move(ADA, {"kind": "remove", "membership": membership})
            submit_envelope(world.said[-1])
            client = Client(load_config(node.home))
            signed = partial(client.wait, None, lambda: node.ask("GET", path)["epoch"] > 1 or None, GUARD)
            await trio.to_thread.run_sync(signed)  # a restarted teller first asks others for its epochs
            epoch = node.ask("GET", path)["epoch_digest"]
            # A stream that was opened before the removal is refused in the middle of the conversation.
            await open_before.send(encode_frame(Everything(0, b"")))
            data = await open_before.receive(LIMIT)
            assert data is not None
            assert decode_frame(data) == RefusalFrame(
                "closed", "This node does not exchange data about that council with you."
            )
            # An operation written after her removal is neither pushed nor sent on request.
            while not any(b"council.epoch" in envelope for envelope in pushed):
                heard = trio.Event()
                await heard.wait()
            before = len(pushed)
            after = _sign_next_operation(world, node, path)
            submit_envelope(after)
            again = await exchange_frames(ben, peer, SYNC_PROTOCOL, Hello(id, 9, 0, (id,)))
            for hello in (Hello(id, 9, 0, ()), Hello(id, 9, 0, (id, bytes.fromhex("00" * 32)))):
                answer = await exchange_frames(ben, peer, SYNC_PROTOCOL, hello)
                assert answer == [
                    encode_frame(
                        RefusalFrame("closed", "This node does not exchange data about that council with you.")
                    )
                ]
            # A hello that names the founding gets the epoch that removed her, and nothing that came later.
            assert isinstance(again, list)
            received = [
                envelope
                for data in again
                if isinstance(frame := decode_frame(data), Operations)
                for envelope in frame.envelopes
            ]
            assert after.encode() not in received
            assert after.encode() not in pushed
            assert len(pushed) == before
            assert node.ask("GET", path)["epoch_digest"] == epoch


def _sign_next_operation(world: World, node: NodeProcess, path: str) -> Envelope:
    """Return Ada's next operation, signed but not submitted. It builds on the latest operations that the node has.

    path: that of the council in the API.
    """
    draft = node.ask("POST", f"{path}/draft", json.dumps({"needs": []}).encode())
    deps = tuple(sorted(parse_operation_id(dep) for dep in draft["deps"]))
    return Draft(world.council.id, ADA.device(), draft["depth"], deps, 5, "merge", {}).signed(ADA.device_seed())


@pytest.mark.trio
async def test_open_invitation_gives_a_removed_inviter_no_later_epochs(tmp_path: Path) -> None:
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    id, before = world.council.id, all_envelopes(world)
    decide(world, [ADA, CLEO], {"kind": "remove", "membership": world.council.head.persons()[BEN.key]})
    removal = world.council.head.number
    world.say(ADA, "member.absent", {})
    world.epoch()
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben, run_node_of(tmp_path, Person("Dora")) as newcomer:
            await submit(ben, before)
            # Her download has passed Ben's removal, but has not reached her own admission.
            await newcomer.service.fetch_council(id, [(ben.host.peer, ())])
            await submit(newcomer, all_envelopes(world))
            await connect_pairs((newcomer, ben))
            await newcomer.syncer.sync_now(ben.host.peer, id)
            assert council_at(ben, id).head.number <= removal
