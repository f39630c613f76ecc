"""Store secret keys on the disk.

A person's keys are in `people/NAME.key`: a JSON object whose `box` is encrypted (libsodium's secretbox) under a key
that argon2id derives from their passphrase, with the parameters beside it. Several people can use one data folder, and
none can open another's keys. The node's own keys are not encrypted, in `node.key`, because a node must start
unattended.

Files are replaced completely or not at all. Only their owner can read them, and they are refused if others could.
"""

import contextlib
import hashlib
import hmac
import os
import secrets
import unicodedata
from codecs import BOM_UTF8
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Literal

import msgspec
from nacl.exceptions import CryptoError
from nacl.pwhash import argon2id
from nacl.secret import SecretBox

from folkmoot.engine.home import kernel_keyring
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.name_matching import is_vowel_sign
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import derive_public_key

Entropy = Callable[[int], bytes]
"""A function that returns the given number of random bytes."""


@dataclass(frozen=True, slots=True)
class HashingCost:
    """The cost of checking one passphrase with argon2id: the number of passes, and the memory in bytes."""

    passes: int
    memory: int


FIRST_KEY_ADVICE: Final = "If you are a member in a browser, enter your 24 recovery words: moot key import NAME. Otherwise create a key: moot key new NAME"
INTERACTIVE_COST: Final = HashingCost(argon2id.OPSLIMIT_INTERACTIVE, argon2id.MEMLIMIT_INTERACTIVE)
"""libsodium's cost for interactive use: 2 passes over 64 MiB, about 0.1 s on a small computer."""
_MAX_COST: Final = HashingCost(16, 1 << 31)
"""The highest cost that is accepted from a key file.

A file with a higher one is damaged, and must not use up the computer's memory.
"""
_MAX_NAME_LENGTH: Final = 32
"""The longest name of a person, in characters."""


@dataclass(frozen=True, slots=True)
class Secrets:
    """The secret keys of a person who has entered their passphrase: Ed25519 seeds of 32 bytes each.

    They are never printed, and never sent.
    """

    person_seed: bytes = field(repr=False)
    device_seed: bytes = field(repr=False)

    @property
    def person(self) -> bytes:
        """The public key that identifies the person."""
        return derive_public_key(self.person_seed)

    @property
    def device(self) -> bytes:
        """The public key with which they sign on this computer."""
        return derive_public_key(self.device_seed)

    def delegate_seed(self, child: bytes, parent: bytes, number: int) -> bytes:
        """Return the seed of the device key with which this person represents one council in another.

        The seed is derived from the person's own key, so all their computers have it, and backups contain it with the
        other keys.

        child: the id of the council that is represented.
        parent: the id of the council in which the key is used, and nowhere else.
        number: 0 for the first such key, 1 for the next and so on, since a key that the parent removed cannot be
            reused.
        """
        return hmac.digest(self.person_seed, b"folkmoot delegate 1\n" + child + parent + bytes([number]), "sha256")


@dataclass(frozen=True, slots=True)
class Person:
    """The part of a person's key file that can be read without the passphrase.

    person: the public key that identifies the person, as `did:key`.
    device: the public key with which they sign on this computer, as `did:key`.
    """

    name: str
    person: str
    device: str


class _Argon2id(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    passes: int
    memory: int
    salt: bytes
    name: Literal["argon2id"] = "argon2id"


class _PersonFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    person: str
    device: str
    kdf: _Argon2id
    box: bytes
    format: Literal["folkmoot person key"] = "folkmoot person key"
    version: Literal[1] = 1


class _NodeFile(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    host_seed: bytes
    teller_seed: bytes
    format: Literal["folkmoot node key"] = "folkmoot node key"
    version: Literal[1] = 1


class Keystore:
    """The secret keys of the people who use a node, in a folder with one encrypted file for each person.

    `cost` is the cost of checking a passphrase for new files. Passphrases are bytes, and not empty. All methods raise
    `Refused` if a request is impossible.
    """

    def __init__(
        self, directory: Path, *, cost: HashingCost = INTERACTIVE_COST, entropy: Entropy = secrets.token_bytes
    ) -> None:
        self.directory: Final = directory
        self._cost = cost
        self._entropy = entropy

    def files(self) -> list[Path]:
        """Return the key files, sorted.

        Raises `Refused` if the folder cannot be read, which does not mean that there are none.
        """
        if self.directory.exists() and not os.access(self.directory, os.R_OK | os.X_OK):
            raise private_files.build_access_error(self.directory)
        return sorted(self.directory.glob("[!.]*.key"))

    def names(self) -> list[str]:
        """Return the names of the people who have a key file here, sorted."""
        return sorted(unicodedata.normalize("NFC", path.stem) for path in self.files())

    def people(self) -> list[Person]:
        """Return the people who have a key file here, with their public keys, sorted by name.

        Those whose file cannot be read are left out.
        """
        return self._load_people()[0]

    def list_problems(self) -> list[Refused]:
        """Return an error for each key file that cannot be read. The other files can still be used."""
        return self._load_people()[1]

    def _load_people(self) -> tuple[list[Person], list[Refused]]:
        people = []
        problems = []
        for name in self.names():
            try:
                people.append(self.person(name))
            except Refused as refused:
                problems.append(refused)
        return people, problems

    def pick_name(self, name: str | None = None) -> str:
        """Return `name` if that person has a key file here. If it is None, return the name of the only person.

        Raises `Refused` if there is no such person, or if several could be meant.
        """
        names = self.names()
        if not names:
            raise Refused("key-none", f"No one has a key here yet. {FIRST_KEY_ADVICE}")
        if name is None:
            if len(names) > 1:
                raise Refused(
                    "key-several",
                    f"This computer has keys of {' and '.join([', '.join(names[:-1]), names[-1]])}. Say who you are: moot --as NAME ...",
                )
            return names[0]
        name = unicodedata.normalize("NFC", name)
        # No two names differ only in case.
        match = next((known for known in names if known.casefold() == name.casefold()), None)
        if match is None:
            raise Refused("key-unknown", f"There is no key called {name!r} here. There are: {', '.join(names)}.")
        return match

    def person(self, name: str) -> Person:
        """Return the public part of a person's key file."""
        file = self._load_file(name)
        return Person(name, file.person, file.device)

    def create(self, name: str, passphrase: bytes, person_seed: bytes | None = None) -> Secrets:
        """Create a person's key file with a new device key, and return the secrets. They are then encrypted on disk.

        person_seed: the 32-byte secret of an existing person (from `folkmoot.engine.home.recovery_words`); None for a
        new
            person.
        """
        name = self.check_new(name)
        keys = Secrets(person_seed or self._entropy(32), self._entropy(32))
        try:
            private_files.create(self._get_path(name), self._seal_secrets(keys, passphrase))
        except FileExistsError as error:
            raise _build_name_error(name) from error
        return keys

    def unlock(self, name: str, passphrase: bytes) -> Secrets:
        """Return the secrets of the person `name`. Raises `Refused` if the passphrase is wrong."""
        return self._open_with_passphrase(name, passphrase)[1]

    def keep_unlocked(self, name: str, passphrase: bytes, seconds: int) -> bool:
        """Keep a person's keys usable without the passphrase for some seconds.

        The system's keyring stores the key that decrypts them, but not the passphrase. Returns False if there is no
        keyring.
        """
        return kernel_keyring.store_secret(
            self._get_keyring_name(name), self._open_with_passphrase(name, passphrase)[0], seconds
        )

    def find_unlocked(self, name: str) -> Secrets | None:
        """Return the secrets of a person for whom `keep_unlocked` was called, or None if the time is over.

        Also return None if the passphrase was changed since.
        """
        key = kernel_keyring.find_secret(self._get_keyring_name(name))
        if key is None:
            return None
        try:
            return self._open_box(name, self._load_file(name), key)
        except CryptoError:
            return None

    def lock(self, name: str) -> bool:
        """Require a person's passphrase again, undoing `keep_unlocked`. Returns False if the keys were not unlocked."""
        return kernel_keyring.delete_secret(self._get_keyring_name(name))

    def _get_keyring_name(self, name: str) -> str:
        """Return the name of a person's entry in the system's keyring.

        It contains a hash of the key file's path, since another node may have a person with the same name.
        """
        path = os.fsencode(self._get_path(self.pick_name(name)).resolve())
        return f"folkmoot:{hashlib.sha256(path).hexdigest()}"

    def _open_with_passphrase(self, name: str, passphrase: bytes) -> tuple[bytes, Secrets]:
        """Decrypt the key file of the person `name`, and return `(key derived from the passphrase, secret keys)`.

        Raises `Refused` if the passphrase is wrong.
        """
        file = self._load_file(name)
        for form in list_passphrase_forms(passphrase):
            key = _derive_key(form, file.kdf)
            with contextlib.suppress(CryptoError):
                return key, self._open_box(name, file, key)
        raise Refused(
            "wrong-passphrase",
            f"Wrong passphrase for {name}. Try again, or restore the key from its 24 recovery words: moot key import NEWNAME",
        )

    def _open_box(self, name: str, file: _PersonFile, key: bytes) -> Secrets:
        """Decrypt the secrets in a person's file with `key`. Raises `CryptoError` if the key is wrong."""
        seeds = SecretBox(key).decrypt(file.box)
        keys = Secrets(seeds[:32], seeds[32:])
        if len(seeds) != 64 or (file.person, file.device) != _get_public_keys(keys):
            raise self._build_damage_error(name)
        return keys

    def change_passphrase(self, name: str, old: bytes, new: bytes) -> None:
        """Encrypt a person's keys with a new passphrase. The old file stays until the new one is on disk."""
        private_files.write(self._get_path(name), self._seal_secrets(self.unlock(name, old), new))

    def _get_path(self, name: str) -> Path:
        return self.directory / f"{name}.key"

    def check_new(self, name: str) -> str:
        """Return `name` in NFC. Raise `Refused` if a new person cannot use it: check before asking for a passphrase."""
        name = unicodedata.normalize("NFC", name)
        if not _is_valid_name(name):
            raise Refused(
                "key-name",
                f"{name!r} cannot be used as a name here. Use 1 to 32 letters, digits, '-', '_' or '.', starting with a letter or digit.",
            )
        # Some file systems ignore case.
        for other in self.names():
            if other.casefold() == name.casefold():
                raise _build_name_error(other)
        return name

    def _seal_secrets(self, keys: Secrets, passphrase: bytes) -> bytes:
        person, device = _get_public_keys(keys)
        kdf = _Argon2id(self._cost.passes, self._cost.memory, self._entropy(argon2id.SALTBYTES))
        nonce = self._entropy(SecretBox.NONCE_SIZE)
        box = SecretBox(_derive_key(passphrase, kdf)).encrypt(keys.person_seed + keys.device_seed, nonce)
        return msgspec.json.format(msgspec.json.encode(_PersonFile(person, device, kdf, bytes(box)))) + b"\n"

    def _load_file(self, name: str) -> _PersonFile:
        name = self.pick_name(name)
        try:
            file = msgspec.json.decode(private_files.read(self._get_path(name)), type=_PersonFile)
        except msgspec.MsgspecError as error:
            raise self._build_damage_error(name) from error
        kdf = file.kdf
        if not (1 <= kdf.passes <= _MAX_COST.passes and argon2id.MEMLIMIT_MIN <= kdf.memory <= _MAX_COST.memory):
            raise self._build_damage_error(name)
        if len(kdf.salt) != argon2id.SALTBYTES or len(file.box) != SecretBox.NONCE_SIZE + SecretBox.MACBYTES + 64:
            raise self._build_damage_error(name)
        return file

    def _build_damage_error(self, name: str) -> Refused:
        return Refused(
            "key-damaged",
            f"{self._get_path(name)} is damaged or from a newer version. Restore it from a backup with 'moot restore FILE', or from the recovery words with: moot key import NEWNAME",
        )


@dataclass(frozen=True, slots=True)
class NodeKeys:
    """A node's own Ed25519 seeds, 32 bytes each: one for its PeerId, and one for its signatures as a teller."""

    host_seed: bytes = field(repr=False)
    teller_seed: bytes = field(repr=False)

    @classmethod
    def load_or_create(cls, path: Path, *, entropy: Entropy = secrets.token_bytes) -> "NodeKeys":
        """Return the keys in the file `path`. Create the file with new keys if it does not exist.

        entropy: returns random bytes for new keys.
        """
        if not path.exists():
            new_file = _NodeFile(entropy(32), entropy(32))
            # If two processes start at the same time, the second one reads the first one's keys.
            with contextlib.suppress(FileExistsError):
                private_files.create(path, msgspec.json.format(msgspec.json.encode(new_file)) + b"\n")
        try:
            file = msgspec.json.decode(private_files.read(path), type=_NodeFile)
        except msgspec.MsgspecError as error:
            raise _build_node_key_error(path) from error
        if len(file.host_seed) != 32 or len(file.teller_seed) != 32:
            raise _build_node_key_error(path)
        return cls(file.host_seed, file.teller_seed)


def find_key_owner(data: bytes) -> str | None:
    """Return the `did:key` of the person whose key file has these bytes. None if it is damaged or of a newer format."""
    try:
        return msgspec.json.decode(data, type=_PersonFile).person
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return None


def has_same_keys(first: bytes, second: bytes) -> bool:
    """Return whether two of a person's key files are equal, or differ only as a new passphrase makes them differ."""
    try:
        one = msgspec.json.decode(first, type=_PersonFile)
        other = msgspec.json.decode(second, type=_PersonFile)
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return False
    is_sealed_again = one.kdf.salt != other.kdf.salt and one.box != other.box
    return one == other or (is_sealed_again and (one.person, one.device) == (other.person, other.device))


def shares_node_seed(first: bytes, second: bytes) -> bool:
    """Return whether two key files of nodes have a secret in common, as a damaged file and its original do."""
    try:
        one = msgspec.json.decode(first, type=_NodeFile)
        other = msgspec.json.decode(second, type=_NodeFile)
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return False
    return one.host_seed == other.host_seed or one.teller_seed == other.teller_seed


def _derive_key(passphrase: bytes, kdf: _Argon2id) -> bytes:
    return argon2id.kdf(SecretBox.KEY_SIZE, passphrase, kdf.salt, opslimit=kdf.passes, memlimit=kdf.memory)


def _get_public_keys(keys: Secrets) -> tuple[str, str]:
    return format_did_key(keys.person), format_did_key(keys.device)


def _is_valid_name(name: str) -> bool:
    """Return whether a text can be the name of a person's key file.

    It begins with a letter, a digit or `_`, and has only characters for file names.
    """
    return (
        0 < len(name) <= _MAX_NAME_LENGTH
        and (name[0].isalnum() or name[0] == "_")
        and all(char.isalnum() or char in "_.-" or is_vowel_sign(char) for char in name)
    )


def _build_name_error(name: str) -> Refused:
    return Refused("key-exists", f"There is already a key called {name!r} here. Choose another name.")


def _build_node_key_error(path: Path) -> Refused:
    return Refused(
        "node-key-damaged",
        f"{path} is damaged or from a newer version. Restore it from a backup with 'moot restore FILE'. Without one, 'moot repair --anew' turns this into a new node, which your councils have to add again.",
    )


def list_passphrase_forms(passphrase: bytes) -> tuple[bytes, bytes]:
    """Return the forms to try when opening a key or a backup. Earlier releases kept a file's byte order mark."""
    return passphrase, BOM_UTF8 + passphrase


def encode_passphrase(text: str, *, is_new: bool = False) -> bytes:
    """Return the bytes of a passphrase, without a byte order mark. Raise `Refused` if it is empty.

    is_new: whether it will lock something. Otherwise a mark alone is kept, since earlier releases locked keys with it.
    """
    if is_new or text != "\ufeff":
        text = text.removeprefix("\ufeff")
    # Keyboards compose letters in different ways, but the same passphrase has to give the same bytes.
    passphrase = unicodedata.normalize("NFC", text).encode()
    if not passphrase:
        raise Refused("passphrase-empty", "The passphrase is empty. Choose a few words that you will remember.")
    return passphrase
