"""Choose a key in `ssh-agent`, and remember which of the agent's keys a person signs with.

`people/NAME.agent` lists their public keys, one on each line. A key is followed by the ids of the councils in which it
was revoked from here. Without that file, the agent is never contacted.
"""

import base64
import binascii

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import one_line
from folkmoot.engine.home.ssh_agent import (
    AgentKey,
    Identity,
    convert_identity,
    format_fingerprint,
    list_identities,
    read_agent_devices,
    write_agent_devices,
)
from folkmoot.errors import Refused
from folkmoot_protocol.ids import format_did_key

_MAX_FILE_BYTES = 1 << 14


def pick_agent_key(query: str) -> AgentKey:
    """Return the agent's key that `query` names: a file with the public key, a fingerprint or a comment.

    Raise `Refused` if the agent does not have exactly one such key, or if its type cannot work.
    """
    if (identity := _read_public_key(query)) is not None:
        key = convert_identity(identity)
        key.check_available()
        return key
    identities = list_identities()
    matches = [one for one in identities if query in (one.comment, format_fingerprint(one.blob))]
    if len(matches) != 1:
        listed = "; ".join(
            f"{format_fingerprint(one.blob)} {one_line(one.comment, 40)} ({one_line(one.kind, 40)})"
            for one in matches or identities
        )
        raise Refused(
            "agent-key",
            f"{query!r} is not a file with a public key, nor the fingerprint or comment of exactly one key in ssh-agent. It has: {listed}",
        )
    return convert_identity(matches[0])


def _read_public_key(name: str) -> Identity | None:
    """Return the public key in the file `name`.pub or `name`, or None if neither can be read."""
    for path in (f"{name}.pub", name):
        try:
            with open(path, "rb") as file:
                text = file.read(_MAX_FILE_BYTES).decode("utf-8-sig", "replace")
        except OSError:
            continue
        try:
            kind, data, *_ = text.split()
            blob = base64.b64decode(data, validate=True)
        except (ValueError, binascii.Error):
            kind = ""
            blob = b""
        if not kind or not blob[4:].startswith(kind.encode()):
            raise Refused("agent-key-file", f"{path} is not a public SSH key. Name the file that ends in .pub.")
        return Identity(kind, blob, "")
    return None


def list_agent_devices(caller: CommandContext, name: str, council: str | None = None) -> list[str]:
    """Return the keys (`did:key`) that the person `name` keeps in the agent, the latest first.

    council: leave out the keys that were revoked from here in the council with this id.
    """
    return [device for device, revoked_in in _read_devices(caller, name).items() if council not in revoked_in]


def remember_agent_key(caller: CommandContext, name: str, key: AgentKey) -> None:
    """Record that the person `name` keeps `key` in the agent. A dry run records nothing."""
    _write_devices(caller, name, {format_did_key(key.public): [], **_read_devices(caller, name)})


def retire_agent_key(caller: CommandContext, name: str, device: str, council: str) -> None:
    """Stop signing with a revoked key in one council. A dry run records nothing.

    The council lists the key until its next epoch, which cancels the votes that the key has signed in between.
    """
    devices = _read_devices(caller, name)
    _write_devices(caller, name, {**devices, device: [*devices[device], council]})


def _read_devices(caller: CommandContext, name: str) -> dict[str, list[str]]:
    return read_agent_devices(caller.config().keys_dir, name)


def _write_devices(caller: CommandContext, name: str, devices: dict[str, list[str]]) -> None:
    if not is_dry_run():
        write_agent_devices(caller.config().keys_dir, name, devices)
