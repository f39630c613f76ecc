"""Read and write `room.json`, which marks a data folder as that of a council that a server hosts.

The file has the council's web address, who runs the server, and whether the council was closed. Hosting is for groups
without a computer of their own. The code calls such a folder a *room*.
"""

from hashlib import sha256
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.support import private_files

ROOM_FILE: Final = "room.json"
"""The name of the file that marks a data folder as that of a hosted council."""


class HostNotice(msgspec.Struct, frozen=True):
    """The people who run a server for councils, as its pages name them: their name, postal and email address."""

    name: str
    address: str = ""
    mail: str = ""


class HostedRoom(msgspec.Struct, frozen=True):
    """A council that a server hosts, as described in the file `room.json` of the council's data folder.

    address: the web address of its pages, such as `https://k7fqm2xw9d.valley.example`.
    closed: the administrator's reason for closing the council, empty while it is open.
    closed_until: the time until which members of a closed council can download everything (s since 1970).
    move: the invitation to the host's gateway with which the council can move to a computer of its own; empty unless
        the administrator allows it.
    rescue: the council that phones may bring here, by `hash_council`, or empty.
    rescue_megabytes: how large its log may be.
    """

    address: str
    host: HostNotice
    closed: str = ""
    closed_until: int = 0
    move: str = ""
    rescue: str = ""
    rescue_megabytes: int = 0


def hash_council(council: bytes) -> str:
    """Return the text by which a host recognises a council without storing its id."""
    return sha256(b"folkmoot hosted council\n" + council).hexdigest()


def load_hosted_room(home: Path) -> HostedRoom | None:
    """Return the hosted council to which the data folder `home` belongs, or None if it is that of an ordinary node."""
    try:
        return msgspec.json.decode((home / ROOM_FILE).read_bytes(), type=HostedRoom)
    except FileNotFoundError:
        return None


def save_hosted_room(home: Path, room: HostedRoom) -> None:
    """Save the description of a hosted council in its data folder.

    The host writes the file again whenever it starts the council's process, because the people who run the server can
    change.
    """
    private_files.write(home / ROOM_FILE, msgspec.json.encode(room))
