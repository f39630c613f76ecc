"""Read the file with the secret key with which a script signs for a member. `moot device program` writes it."""

import os
from typing import Annotated

import msgspec

from folkmoot.errors import Refused
from folkmoot.support.text_decoding import decode_loosely
from folkmoot.support.user_paths import expand_path
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import derive_public_key


class ProgramKeyFile(msgspec.Struct):
    """A file with the secret key with which a script signs for a member, as `moot device program` writes it.

    seed: the secret key, in hex.
    kinds: the kinds of operations that the program may sign, or None for all.
    """

    name: str
    council: str
    seed: Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{64}$")]
    kinds: list[str] | None


def read_program_key(file: str | os.PathLike[str]) -> str:
    """Return the public key of the program whose key is in this file, as `did:key`. Raise `Refused` for other files."""
    return format_did_key(derive_public_key(bytes.fromhex(read_key_file(file).seed)))


def read_key_file(file: str | os.PathLike[str]) -> ProgramKeyFile:
    """Return the contents of a program's key file. Raise `Refused` if it cannot be read, or is another file."""
    try:
        data = expand_path(file).read_bytes()
        return msgspec.json.decode(decode_loosely(data), type=ProgramKeyFile)
    except OSError as fault:
        message = f"{file} cannot be read ({fault.strerror}). To make a key for a program: moot device program NAME --may ACTION"
        raise Refused("program-key", message) from fault
    except (msgspec.DecodeError, ValueError) as fault:
        raise Refused(
            "program-key", f"{file} is not the key of a program. Make one: moot device program NAME --may ACTION"
        ) from fault
