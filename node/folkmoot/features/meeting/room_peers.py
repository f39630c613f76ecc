"""Sync the live state of a meeting between the nodes on which people follow it.

Each node relays its gestures (actions such as raising a hand) to the others. The protocol /folkmoot/room/1 is a one-way
stream of frames `room [council, gestures, leads]`. For each meeting, `leads` has the most recent chair, and how many ms
ago they last had the page open. None of this is stored.
"""

import logging
from collections.abc import Callable, Iterator
from math import inf
from typing import Annotated, Any, Final, Literal

import msgspec
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p import hooks
from folkmoot.engine.transport import Host, HostError, Stream
from folkmoot.engine.transport.errors import ProtocolUnsupported
from folkmoot.engine.transport.events import Connected, Disconnected
from folkmoot.features.meeting.gestures import RelayedGesture, decode_relayed_gesture
from folkmoot.features.meeting.room import MeetingRoom, ReceivedGesture
from folkmoot.features.meeting.room_registry import RoomRegistry, get_rooms
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.base import Bytes32
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_node_key
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot.room")

ROOM_PROTOCOL: Final = "/folkmoot/room/1"
_MAX_FRAME_BYTES: Final = 256 * 1024
_MAX_GESTURES: Final = 100
"""The maximum number of members' gestures, such as raised hands, in one message between nodes."""
_GATHER_TIME: Final = 0.02  # seconds
_HEARTBEAT: Final = 10.0
"""The interval in seconds at which a computer tells others who the chair is.

If the others receive no such message for three times as long, they treat the meeting as having no chair.
"""
_AUTHOR_WAIT_SECONDS: Final = 10.0
"""The time to wait for operations that were signed just before a gesture in a meeting, in seconds.

An example is the operation that starts the meeting.
"""

Milliseconds = Annotated[int, msgspec.Meta(ge=0, le=DAY_MS)]


class _RoomFrame(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    sort: Literal["room"]
    council: Bytes32
    gestures: Annotated[list[Any], msgspec.Meta(max_length=_MAX_GESTURES)]
    leads: Annotated[list[tuple[Bytes32, Bytes32, Milliseconds]], msgspec.Meta(max_length=64)]


@hooks.exchange_with_peers.implement
async def exchange_with_peers(
    host: Host,
    service: CouncilService,
    on_violation: Callable[[bytes, Malformed], None],
    faults: FaultCounter,
    task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED,
) -> None:
    """Exchange gestures in live meetings, such as raised hands, with other nodes, until cancelled.

    on_violation: a callback for protocol violations, which gets the peer and the error.
    """
    async with trio.open_nursery() as nursery:
        tasks = IsolatedNursery(nursery, "push", faults)
        scopes = dict[bytes, trio.CancelScope]()
        host.handle(ROOM_PROTOCOL, _Listener(service, on_violation).listen)
        task_status.started()
        async for event in host.events():
            match event:
                case Connected(peer, _) if peer not in scopes:
                    scopes[peer] = trio.CancelScope()
                    tasks.keep_running(_send_to_peer, host, service, peer, within=scopes[peer])
                case Disconnected(peer) if peer in scopes:
                    scopes.pop(peer).cancel()
                case _:
                    pass


def _can_receive(service: CouncilService, council: bytes, peer: bytes) -> bool:
    """Return whether a node belongs to members of a council.

    Strangers can read a public council, but do not take part in its meetings.
    """
    loaded = service.councils.get(council)
    return loaded is not None and peer in loaded.head.listed() and service.can_read_texts(council, peer)


async def _send_to_peer(host: Host, service: CouncilService, peer: bytes) -> None:
    """Send one peer the gestures in meeting rooms, such as raised hands, that it may receive, until it disconnects.

    Peers with an earlier version of the program receive nothing.
    """
    rooms = get_rooms(service)
    while True:
        changed = rooms.changed
        if not any(_can_receive(service, council, peer) for council, _ in rooms.open):
            await changed.wait()
            continue
        try:
            async with await host.open(peer, ROOM_PROTOCOL) as stream:
                await _send_updates(stream, service, rooms)
        except ProtocolUnsupported:
            return
        except HostError as error:
            log.debug("What happens in a room did not reach %s: %s", format_node_key(peer), error)
            await trio.sleep(_HEARTBEAT / 10)


async def _send_updates(stream: Stream, service: CouncilService, rooms: RoomRegistry) -> None:
    sent_counts: dict[tuple[bytes, bytes], int] = {}
    while True:
        changed = rooms.changed
        for council in {council for council, _ in rooms.open}:
            if _can_receive(service, council, stream.peer):
                for frame in _encode_updates(rooms, council, sent_counts):
                    await stream.send(frame)
        has_leader = any(room.leader is not None for room in rooms.open.values())
        with trio.move_on_after(_HEARTBEAT if has_leader else inf):
            await changed.wait()
            await trio.sleep(_GATHER_TIME)


def _encode_updates(
    rooms: RoomRegistry, council: bytes, sent_counts: dict[tuple[bytes, bytes], int]
) -> Iterator[bytes]:
    """Yield CBOR frames with the gestures, such as raised hands, in a council's live meetings that a peer still lacks.

    sent_counts: (council, meeting) -> how many gestures the peer has received. This function updates it.
    """
    gestures: list[Any] = []
    leads = []
    for key, room in rooms.open.items():
        if key[0] != council:
            continue
        gestures += [
            _build_relayed_gesture(room, received).data()
            for received in room.signed_gestures[sent_counts.get(key, 0) :]
        ]
        sent_counts[key] = len(room.signed_gestures)
        if (presence := room.get_leader_presence()) is not None:
            leads.append([key[1], presence[0], round(1000 * presence[1])])
    for start in range(0, max(1, len(gestures)), _MAX_GESTURES):
        yield encode(["room", council, gestures[start : start + _MAX_GESTURES], leads])


def _build_relayed_gesture(room: MeetingRoom, received: ReceivedGesture) -> RelayedGesture:
    return RelayedGesture(
        received.gesture,
        received.device,
        received.signature,
        received.count,
        max(0, round(1000 * (room.now() - received.at))),
    )


class _Listener:
    """Receives gestures in meeting rooms, such as raised hands, from other nodes."""

    def __init__(self, service: CouncilService, on_violation: Callable[[bytes, Malformed], None]) -> None:
        self._service = service
        self._on_violation = on_violation

    async def listen(self, stream: Stream) -> None:
        """Receive gestures in live meetings, such as raised hands, from one peer.

        Returns when the peer disconnects or violates the protocol.
        """
        try:
            while (data := await stream.receive(_MAX_FRAME_BYTES, timeout=inf)) is not None:
                await self._handle_frame(stream.peer, data)
        except Malformed as error:
            self._on_violation(stream.peer, error)

    async def _handle_frame(self, peer: bytes, data: bytes) -> None:
        try:
            frame = msgspec.convert(decode(data, _MAX_FRAME_BYTES), _RoomFrame, strict=True, builtin_types=(bytes,))
        except msgspec.ValidationError as error:
            raise Malformed("room", f"the peer sent something that is not about a meeting: {error}") from None
        if not _can_receive(self._service, frame.council, peer):
            return
        rooms = get_rooms(self._service)
        has_new = False
        for relayed in map(decode_relayed_gesture, frame.gestures):
            author = await self._find_author(frame.council, relayed)
            if author is not None:
                room = rooms.get_room(frame.council, relayed.said.on)
                at = room.now() - relayed.age / 1000
                has_new |= room.add_gesture(
                    ReceivedGesture(author, relayed.said, at, relayed.count, relayed.device, relayed.signature)
                )
        for meeting, leader, ago in frame.leads:
            if (frame.council, meeting) in rooms.open:
                rooms.open[frame.council, meeting].update_leader_presence(Membership(leader), ago / 1000)
        if has_new:
            rooms.notify()

    async def _find_author(self, council: bytes, gesture: RelayedGesture) -> Membership | None:
        """Return the author of a gesture, such as a raised hand, as soon as this node knows the meeting and author.

        None if that does not happen in time, or if the author is not a member.
        """
        if not gesture.said.is_by(gesture.device, council, gesture.signature):
            raise Malformed("signature", "an event of a meeting is not signed by the person whom it names.")
        deadline = trio.current_time() + _AUTHOR_WAIT_SECONDS
        while True:
            changed = self._service.changed
            loaded = self._service.councils[council]
            if gesture.said.on in loaded.meetings.operations:
                result = _find_gesture_author(loaded, gesture, self._service.clock() - gesture.age)
                if result is not None:
                    return result[0]
            with trio.move_on_at(deadline) as scope:
                await changed.wait()
            if scope.cancelled_caught:
                return None


def _find_gesture_author(council: Council, gesture: RelayedGesture, made_at: int) -> tuple[Membership | None] | None:
    """Look up the member whose device signed a gesture, such as a raised hand.

    Returns `(member,)`, or `(None,)` if the device had been removed by then, or None if the device is not known yet.
    Gestures from a lost phone are thus valid up to its removal.

    made_at: when the gesture was made, in ms.
    """
    removed_at = None  # when the device stopped belonging to a member
    call_epoch = council.dag.epoch[council.dag.rows[gesture.said.on]]
    for link in reversed(council.branch.links[call_epoch:]):
        for id, member in link.members.items():
            if gesture.device in member.devices:
                return (id if removed_at is None or made_at < removed_at else None,)
        removed_at = council.dag.time[council.dag.rows[link.operation]]
    return None
