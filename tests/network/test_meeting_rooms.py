"""Tests of a meeting on several nodes: a hand raised at home appears on the screen in the meeting room.

No one can raise another person's hand.
"""

from collections.abc import Callable
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.features.meeting.gestures import Gesture, GestureKind
from folkmoot.features.meeting.room import MeetingRoom
from folkmoot.features.meeting.room_peers import ROOM_PROTOCOL, exchange_with_peers
from folkmoot.features.meeting.room_registry import get_rooms
from folkmoot.runtime.run import Node
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import ROOM_DOMAIN as DOMAIN
from folkmoot_protocol.keys import sign
from tests.attacks.councils import revoke
from tests.support.councils.small_councils import Person, World, small_charter

from .councils import GUARD, all_envelopes, connect_pairs, make_people, run_node_of, submit
from .scripted_peer import run_scripted_peer

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = make_people(3)


def sign_gesture(who: Person, council: bytes, gesture: Gesture) -> bytes:
    return sign(who.device_seed(), DOMAIN, encode([council, gesture.data()]))


class LiveMeeting:
    """A council's meeting in progress, on several nodes."""

    def __init__(self, world: World) -> None:
        self.world, self.id = world, world.council.id
        self.meeting = world.say(ADA, "meet.call", {"at": world.clock})
        self.nonce = 0

    def member(self, who: Person) -> Membership:
        head = self.world.council.head
        return next(id for id, member in head.members.items() if who.device() in member.devices)

    def does(self, node: Node, who: Person, deed: GestureKind, whom: Person | None = None, words: str = "") -> None:
        """Make a gesture in the meeting as `who`, such as raising a hand, on the page of this node.

        deed: the kind of gesture.
        whom: the member whom it concerns.
        words: its text.
        """
        self.nonce += 1
        gesture = Gesture(self.meeting, deed, self.nonce.to_bytes(16), whom and self.member(whom), words)
        self.room(node).perform_gesture(self.member(who), gesture, who.device(), sign_gesture(who, self.id, gesture))
        get_rooms(node.service).notify()

    def room(self, node: Node) -> MeetingRoom:
        return get_rooms(node.service).get_room(self.id, self.meeting)

    async def until(self, node: Node, condition: Callable[[MeetingRoom], bool]) -> None:
        room = self.room(node)
        while not condition(room):
            await room.changed.wait()


@pytest.mark.slow
async def test_raised_hand_appears_on_the_other_nodes(tmp_path: Path) -> None:
    world = World(founder=ADA, charter=small_charter())
    for who in (BEN, CLEO):
        world.admit(who, *[ADA, BEN][: len(world.council.head.members)])
    evening = LiveMeeting(world)
    with trio.fail_after(GUARD):
        async with AsyncExitStack() as stack:
            nodes = [await stack.enter_async_context(run_node_of(tmp_path, who)) for who in (ADA, BEN, CLEO)]
            ada, ben, cleo = nodes
            nursery = await stack.enter_async_context(trio.open_nursery())
            for node in nodes:
                await submit(node, all_envelopes(world))
                await nursery.start(
                    exchange_with_peers,
                    node.host,
                    node.service,
                    node.peer_connections.handle_violation,
                    node.arrival_counts.faults,
                )
            await connect_pairs((ada, ben), (ben, cleo))
            evening.does(ada, ADA, "lead")
            evening.does(ada, BEN, "hand")
            await evening.until(
                cleo, lambda room: room.leader == evening.member(ADA) and len(room.list_raised_hands()) == 1
            )
            evening.does(cleo, CLEO, "hand", words="Of oak, please.")
            await evening.until(
                ada, lambda room: [one.words for one in room.list_raised_hands()] == ["", "Of oak, please."]
            )
            evening.does(ada, ADA, "next", CLEO)
            await evening.until(cleo, lambda room: room.speaker is not None and room.speaker.words == "Of oak, please.")
            # A hall that restarts gets everything back from the others.
            get_rooms(ben.service).open.clear()
            await ada.peer_connections.disconnect(ben.host.peer)
            await connect_pairs((ada, ben))
            await evening.until(ben, lambda room: room.speaker is not None and room.leader == evening.member(ADA))
            nursery.cancel_scope.cancel()


async def test_no_computer_can_raise_another_persons_hand(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as setup, trio.open_nursery() as nursery:
        evening = LiveMeeting(setup.world)
        await submit(setup.ada, all_envelopes(setup.world))
        ada, ben = setup.ada, evening.member(BEN)
        await nursery.start(
            exchange_with_peers, ada.host, ada.service, ada.peer_connections.handle_violation, ada.arrival_counts.faults
        )
        gesture = Gesture(evening.meeting, "hand", b"once", words="I pay for the roof")

        def wrap(gesture: Gesture, who: Person, device: bytes, age: int = 0) -> dict[str, Any]:
            return {
                "said": gesture.data(),
                "device": device,
                "signature": sign_gesture(who, setup.id, gesture),
                "count": 1,
                "age": age,
            }

        def frame(*gestures: dict[str, Any]) -> bytes:
            return encode(["room", setup.id, [*gestures], []])

        async with await setup.open(ROOM_PROTOCOL) as stream:
            await stream.send(frame(wrap(gesture, BEN, BEN.device())))
            await evening.until(ada, lambda room: [one.who for one in room.list_raised_hands()] == [ben])
            # The chair's phone is revoked. Gestures from before that stay valid, and later ones have no effect.
            setup.world.clock = ada.service.clock() - 60_000
            revoke(setup.world, BEN)
            setup.world.epoch(setup.world.clock)
            await ada.service.submit(all_envelopes(setup.world))
            arrival, leading = (Gesture(evening.meeting, kind, b"lost") for kind in ("come", "lead"))
            await stream.send(frame(wrap(arrival, BEN, BEN.device()), wrap(leading, BEN, BEN.device(), 3_600_000)))
            await evening.until(ada, lambda room: room.leader == ben)
            assert evening.room(ada).places == {}
            await stream.send(frame(wrap(gesture, BEN, ADA.device())))
            assert await stream.receive(1024) is None
        assert [one.who for one in evening.room(ada).list_raised_hands()] == [ben]
        assert [one.peer for one in ada.peer_connections.list_blocked_peers()] == [setup.ben.peer]
        nursery.cancel_scope.cancel()
