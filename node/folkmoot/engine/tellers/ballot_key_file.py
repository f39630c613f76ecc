"""The keys with which this node's teller opens secret ballots, in a file of their own that no backup contains.

A thief who steals the computer after a ballot is decided finds no key for its votes. A teller without this file counts
as lost: the others open the votes, if the council has more tellers than necessary.
"""

import secrets
from collections.abc import Iterable
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot_protocol.secret_ballots.elliptic_curve_group import RandomBelow

_FILE_NAME: Final = "ballot-keys.json"


class _FileContents(msgspec.Struct):
    """The contents of the file with a teller's keys for secret ballots, all in hex.

    keys: public key -> its secret.
    opened: the id of a ballot -> a value that identifies the only list of its votes that this teller may decrypt.
    """

    format: str = "folkmoot ballot keys"
    version: int = 1
    keys: dict[str, str] = msgspec.field(default_factory=dict)
    opened: dict[str, str] = msgspec.field(default_factory=dict)


class BallotKeyFile:
    """The file with a teller's keys for secret ballots. Every change is on disk when the call returns.

    The constructor and the methods raise `Refused` if the file cannot be read or written.
    """

    chance: RandomBelow = staticmethod(secrets.randbelow)
    """A function that returns random numbers of the operating system, since no secret may follow from a seed."""

    def __init__(self, home: Path) -> None:
        self._path = home / _FILE_NAME
        try:
            self._contents = msgspec.json.decode(private_files.read(self._path), type=_FileContents)
        except FileNotFoundError:
            self._contents = _FileContents()
        except msgspec.DecodeError as error:
            raise Refused(
                "ballot-keys-damaged",
                f"{self._path} is damaged. Move it away, and restart the node. The other tellers will then open the current secret votes.",
            ) from error

    def keep(self, key: bytes, secret: int) -> None:
        """Save a new key pair with which this node's teller can decrypt the votes of secret ballots.

        key: the public key.
        secret: the secret key.
        """
        self._contents.keys[key.hex()] = f"{secret:x}"
        self._save()

    def is_empty(self) -> bool:
        """Return whether the file contains no ballot keys."""
        return not self._contents.keys

    def secret(self, key: bytes) -> int | None:
        """Return this teller's secret key for decrypting votes, given its public `key`. None if it is not stored."""
        hex_secret = self._contents.keys.get(key.hex())
        return None if hex_secret is None else int(hex_secret, 16)

    def forget(self, key: bytes, ballots: Iterable[bytes]) -> None:
        """Delete a key for secret ballots, and the records of the ballots for which it was used.

        key: the public key.
        ballots: the ids of these ballots.
        """
        self._contents.keys.pop(key.hex(), None)
        for ballot in ballots:
            self._contents.opened.pop(ballot.hex(), None)
        self._save()

    def pledge(self, ballot: bytes, value: bytes) -> bool:
        """Commit this teller to decrypting one particular list of votes in a secret ballot, and never a second one.

        Return False if it has already committed to another list.

        value: identifies the list on which the tellers have agreed.
        """
        pledged = self._contents.opened.get(ballot.hex())
        if pledged is None:
            self._contents.opened[ballot.hex()] = value.hex()
            self._save()
        return pledged in (None, value.hex())

    def _save(self) -> None:
        private_files.write(self._path, msgspec.json.encode(self._contents))
