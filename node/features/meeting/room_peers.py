"""Sync the live state of a meeting between the nodes on which people follow it.

Each node relays its gestures (actions such as raising a hand) to the others. The protocol /folkmoot/room/1 is a one-way
stream of frames `room [council, gestures, leads]`. For each meeting, `leads` has the most recent chair, and how many ms
ago they last had the page open. None of this is stored.
"""

import logging
from collections.abc import Callable, Iterator
from math import inf
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal

import msgspec
import trio

from node.councils.council_service import CouncilService
from node.features.meeting.gestures import RelayedGesture, decode_relayed_gesture
from node.features.meeting.room import ReceivedGesture, Room
from node.features.meeting.room_registry import RoomRegistry, get_rooms
from node.isolated_tasks import FaultCounter, IsolatedNursery
from node.transport import Host, HostError, Stream
from node.transport.errors import ProtocolUnsupported
from node.transport.events import Connected, Disconnected
from protocol.codec import decode, encode
from protocol.council.council import Council
from protocol.council.operations.base import Bytes32
from protocol.errors import Malformed
from protocol.ids import Membership, format_node_key

if TYPE_CHECKING:
    from trio_typing import TaskStatus

log = logging.getLogger("folkmoot.room")

ROOM_PROTOCOL: Final = "/folkmoot/room/1"
_MAX_FRAME_BYTES: Final = 256 * 1024  # bytes
_MAX_GESTURES: Final = 100
"""The maximum number of members' gestures, such as raised hands, in one message between nodes."""
_GATHER_TIME: Final = 0.02  # seconds
_HEARTBEAT: Final = 10.0
"""The interval in seconds at which a computer tells others who the chair is.

Without this message, they wait three times as long before the meeting has no chair.
"""
_AUTHOR_WAIT_SECONDS: Final = 10.0
"""The time to wait for operations that were signed just before a gesture in a meeting, in seconds.

An example is the operation that starts the meeting.
"""

Milliseconds = Annotated[int, msgspec.Meta(ge=0, le=86_400_000)]


class _RoomFrame(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    sort: Literal["room"]
    council: Bytes32
    gestures: Annotated[list[Any], msgspec.Meta(max_length=_MAX_GESTURES)]
    leads: Annotated[list[tuple[Bytes32, Bytes32, Milliseconds]], msgspec.Meta(max_length=64)]


async def exchange_with_peers(
    host: Host,
    service: CouncilService,
    broke: Callable[[bytes, Malformed], None],
    faults: FaultCounter,
    task_status: "TaskStatus[None]" = trio.TASK_STATUS_IGNORED,
) -> None:
    """Exchange gestures in live meetings, such as raised hands, with other nodes, until cancelled.

    broke: a callback for protocol violations, which gets the peer and the error.
    """
    async with trio.open_nursery() as nursery:
        ward, lines = IsolatedNursery(nursery, "push", faults), dict[bytes, trio.CancelScope]()
        host.handle(ROOM_PROTOCOL, _Listener(service, broke).listen)
        task_status.started()
        async for event in host.events():
            match event:
                case Connected(peer, _) if peer not in lines:
                    lines[peer] = trio.CancelScope()
                    ward.keep_running(_send_to_peer, host, service, peer, within=lines[peer])
                case Disconnected(peer) if peer in lines:
                    lines.pop(peer).cancel()
                case _:
                    pass


def _can_receive(service: CouncilService, council: bytes, peer: bytes) -> bool:
    """Return whether a node belongs to members of a council.

    Strangers can read a public council, but do not take part in its meetings.
    """
    held = service.councils.get(council)
    return held is not None and peer in held.head.listed() and service.can_read_texts(council, peer)


async def _send_to_peer(host: Host, service: CouncilService, peer: bytes) -> None:
    """Send one peer the gestures in meeting rooms, such as raised hands, that it may receive, until it disconnects.

    Peers with an earlier version of the program receive nothing.
    """
    here = get_rooms(service)
    while True:
        changed = here.changed
        if not any(_can_receive(service, council, peer) for council, _ in here.open):
            await changed.wait()
            continue
        try:
            async with await host.open(peer, ROOM_PROTOCOL) as stream:
                await _send_news(stream, service, here)
        except ProtocolUnsupported:
            return
        except HostError as error:
            log.debug("What happens in a room did not reach %s: %s", format_node_key(peer), error)
            await trio.sleep(_HEARTBEAT / 10)


async def _send_news(stream: Stream, service: CouncilService, here: RoomRegistry) -> None:
    told: dict[tuple[bytes, bytes], int] = {}
    while True:
        changed = here.changed
        for council in {council for council, _ in here.open}:
            if _can_receive(service, council, stream.peer):
                for said in _encode_news(here, council, told):
                    await stream.send(said)
        leads = any(room.leader is not None for room in here.open.values())
        with trio.move_on_after(_HEARTBEAT if leads else inf):
            await changed.wait()
            await trio.sleep(_GATHER_TIME)


def _encode_news(rooms: RoomRegistry, council: bytes, sent_counts: dict[tuple[bytes, bytes], int]) -> Iterator[bytes]:
    """Yield frames with the gestures in a council's meeting rooms that a peer has not received yet.

    sent_counts: for each room, how many gestures the peer has received. This function updates it.
    """
    news: list[Any] = []
    leads = []
    for place, room in rooms.open.items():
        if place[0] != council:
            continue
        news += [_build_relayed_gesture(room, one).data() for one in room.signed_gestures[sent_counts.get(place, 0) :]]
        sent_counts[place] = len(room.signed_gestures)
        if (seen := room.get_leader_presence()) is not None:
            leads.append([place[1], seen[0], round(1000 * seen[1])])
    for begin in range(0, max(1, len(news)), _MAX_GESTURES):
        yield encode(["room", council, news[begin : begin + _MAX_GESTURES], leads])


def _build_relayed_gesture(room: Room, one: ReceivedGesture) -> RelayedGesture:
    return RelayedGesture(
        one.gesture, one.device, one.signature, one.count, max(0, round(1000 * (room.now() - one.at)))
    )


class _Listener:
    """Receives gestures in meeting rooms, such as raised hands, from other nodes."""

    def __init__(self, service: CouncilService, broke: Callable[[bytes, Malformed], None]) -> None:
        self._service, self._broke = service, broke

    async def listen(self, stream: Stream) -> None:
        """Receive gestures in live meetings, such as raised hands, from one peer.

        Returns when the peer disconnects or violates the protocol.
        """
        try:
            while (data := await stream.receive(_MAX_FRAME_BYTES, timeout=inf)) is not None:
                await self._handle_frame(stream.peer, data)
        except Malformed as error:
            self._broke(stream.peer, error)

    async def _handle_frame(self, peer: bytes, data: bytes) -> None:
        try:
            said = msgspec.convert(decode(data, _MAX_FRAME_BYTES), _RoomFrame, strict=True, builtin_types=(bytes,))
        except msgspec.ValidationError as error:
            raise Malformed("room", f"the peer sent something that is not about a meeting: {error}") from None
        if not _can_receive(self._service, said.council, peer):
            return
        here, new = get_rooms(self._service), False
        for one in map(decode_relayed_gesture, said.gestures):
            author = await self._find_author(said.council, one)
            if author is not None:
                room = here.get_room(said.council, one.said.on)
                at = room.now() - one.age / 1000
                new |= room.add_gesture(ReceivedGesture(author, one.said, at, one.count, one.device, one.signature))
        for meeting, who, ago in said.leads:
            if (said.council, meeting) in here.open:
                here.open[said.council, meeting].update_leader_presence(Membership(who), ago / 1000)
        if new:
            here.notify()

    async def _find_author(self, council: bytes, gesture: RelayedGesture) -> Membership | None:
        """Return the author of a gesture, such as a raised hand, as soon as this node knows the meeting and author.

        None if that does not happen in time, or if the author is not a member.
        """
        if not gesture.said.is_by(gesture.device, council, gesture.signature):
            raise Malformed("signature", "an event of a meeting is not signed by the person whom it names.")
        waits = trio.current_time() + _AUTHOR_WAIT_SECONDS
        while True:
            changed, held = self._service.changed, self._service.councils[council]
            if gesture.said.on in held.meetings.said:
                found = _find_gesture_author(held, gesture, self._service.clock() - gesture.age)
                if found is not None:
                    return found[0]
            with trio.move_on_at(waits) as late:
                await changed.wait()
            if late.cancelled_caught:
                return None


def _find_gesture_author(council: Council, gesture: RelayedGesture, made_at: int) -> tuple[Membership | None] | None:
    """Look up the member whose device signed a gesture, such as a raised hand.

    Returns `(member,)`, or `(None,)` if the device had been removed by then, or None if the device is not known yet.
    Gestures from a lost phone are thus valid up to its removal.

    made_at: when the gesture was made, in ms.
    """
    gone = None  # when the device stopped belonging to a member
    called = council.dag.epoch[council.dag.rows[gesture.said.on]]
    for link in reversed(council.branch.links[called:]):
        for id, member in link.members.items():
            if gesture.device in member.devices:
                return (id if gone is None or made_at < gone else None,)
        gone = council.dag.time[council.dag.rows[link.operation]]
    return None
