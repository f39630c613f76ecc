"""The messages between the processes of a server that hosts councils, on sockets that keep each message whole.

The gateway accepts the connections of phones, the launcher starts processes, and each hosted council (room) has a
process of its own. A client token stands for a phone's IP address.

gateway                         launcher
StartRoom, and a socket     ->  forks the room's process, which gets the socket
CreateRoom, RemoveRoom ...  ->
                            <-  RoomFound, RoomEnded ...

gateway                         room
a connection                ->  with the client token and the bytes that were read already
`HostListening`             ->  every second, so that the room also notices a stall of the gateway
`REST`                      ->  end if there is nothing to do
`GIVE_WAY`                  ->  ask to be deleted if there is at most one member
                            <-  RoomState, WitnessRequest, RestRequest, RemovalRequest
closes its side             ->  ends
"""

import socket
from typing import Final

import msgspec

from folkmoot.engine.home.hosted_room import HostedRoom
from folkmoot.engine.tellers.host_listening import HostListening
from folkmoot.runtime.hosting.outgoing_connections import LocalHostAddress
from folkmoot.runtime.hosting.wake_record import WakeRecord

MAX_MESSAGE_BYTES: Final = 1 << 16
REST: Final = b"rest"
"""The message that asks the process of a hosted council to end if it has nothing to do, since memory is short."""
GIVE_WAY: Final = b"give way"
"""The message that asks a hosted council to request its own deletion if it has at most one member."""


class Message(msgspec.Struct, frozen=True, tag=True):
    """Base class of the messages between the processes of a server that hosts councils."""


class StartRoom(Message, frozen=True):
    """Request to start the process of a hosted council.

    label: the council's subdomain.
    about: the description that is written to its data folder.
    created, used: when that folder was created, and when a member last used the council (s since 1970).
    is_clock_right: whether the server trusts its clock. Only its administrator can confirm the clock, and not the
        members of a council.
    entrance: the address through which the council connects to this server's other councils, and others connect to it;
        None if it connects to no one.
    time_without_jump: what the clock would show without an unconfirmed jump ahead (ms since 1970), if there is one.
    was_founded, council: as in the host's list, with which the process finds out whether the council is lost.
    is_clock_confirmed: whether the administrator has recently confirmed the clock, which overrules members' clocks.
    listening: how the host has listened for the council so far.
    restore_answer: what the administrator has just said about a restore, as for `settle_hosted_restore`.
    """

    label: str
    about: HostedRoom
    created: int
    used: int
    is_clock_right: bool = True
    entrance: LocalHostAddress | None = None
    time_without_jump: int | None = None
    was_founded: bool = False
    council: str = ""
    is_clock_confirmed: bool = False
    listening: HostListening | None = None
    restore_answer: str = ""


class CreateRoom(Message, frozen=True):
    """Request to create the data folder of a new hosted council."""

    label: str


class RemoveRoom(Message, frozen=True):
    """Request to delete the data folder of a hosted council whose process is not running.

    purge: false to rename the folder, and true to delete the renamed one. In between, the council leaves the host's
        list, so that an interrupted deletion never looks like a loss.
    """

    label: str
    purge: bool = False


class KillRoom(Message, frozen=True):
    """Request to kill the process of a hosted council that did not end by itself."""

    label: str


class ListRooms(Message, frozen=True):
    """Request a `RoomFound` for each hosted council, and then `AllFound`."""


class RoomFound(Message, frozen=True):
    """Report that the data folder of a hosted council exists.

    wake: when the host has to start its process next, None if that is unknown.
    user: the id of its Unix user, 0 if it has none of its own.
    """

    label: str
    wake: WakeRecord | None
    user: int


class AllFound(Message, frozen=True):
    """The end of the reply to `ListRooms`: a `RoomFound` has been sent for each usable hosted council.

    problem: why the hosted councils do not each have a Unix user of their own; empty if they do.
    half_deleted: the labels of the councils whose deletion was interrupted.
    """

    problem: str
    half_deleted: tuple[str, ...] = ()


class RoomCreated(Message, frozen=True):
    """Report that the data folder of a new hosted council was created, or why it was not.

    user: the id of its Unix user, 0 if it has none of its own.
    error: the reason; empty if it was created.
    """

    label: str
    user: int = 0
    error: str = ""


class RoomRemoved(Message, frozen=True):
    """The answer to `RemoveRoom`.

    error: why the data folder could not be deleted; empty if it was.
    """

    label: str
    error: str = ""


class RoomEnded(Message, frozen=True):
    """Report that the process of a hosted council has ended.

    wake: when the host has to start it next, None if that is unknown.
    is_lost: whether it could not start because its data is missing.
    """

    label: str
    wake: WakeRecord | None
    is_lost: bool = False


class RoomState(Message, frozen=True):
    """Report the state of a hosted council.

    people: how many members it has.
    used: when one of them last used it (s since 1970).
    moved: whether another computer counts its votes now, and has everything that this one had.
    council: the hash of its id, or empty if there is none yet.
    tellers: the nodes that count its votes in place of this server.
    is_clock_disputed: whether its members' clocks contradict the server's, or it waits to hear the date.
    """

    people: int
    used: int
    moved: bool = False
    council: str = ""
    tellers: tuple[bytes, ...] = ()
    is_clock_disputed: bool = False


class WitnessRequest(Message, frozen=True):
    """Request that the host ask its witnesses whether they answer, since a vote is ending.

    since: the time from which an earlier question is good enough (ms since 1970).
    """

    since: int


class RestRequest(Message, frozen=True):
    """A hosted council's request to the host for permission to exit its process, because it is idle.

    phones: how many phone connections the process has received. If the host has sent more, one is still on its way, and
        the process has to keep running.
    """

    phones: int


class RemovalRequest(Message, frozen=True):
    """Request by a hosted council to be deleted.

    The reason is that no one founded the council in time, that it was closed or unused for too long, or that the host
    asked for it with `GIVE_WAY`.
    """


LauncherRequest = StartRoom | CreateRoom | RemoveRoom | KillRoom | ListRooms
LauncherReport = RoomFound | AllFound | RoomCreated | RoomRemoved | RoomEnded
RoomReport = RoomState | WitnessRequest | RestRequest | RemovalRequest


def create_socket_pair() -> tuple[socket.socket, socket.socket]:
    """Return two connected Unix sockets that preserve message boundaries and can transfer open files."""
    return socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
