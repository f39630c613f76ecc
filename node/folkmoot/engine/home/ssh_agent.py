"""Sign with a key in `ssh-agent`, which never hands out the secret.

The agent's protocol (draft-miller-ssh-agent) has one request that lists keys and one that signs. For the type
`ssh-ed25519`, the agent signs exactly the bytes that it is sent, so the result is an ordinary Folkmoot signature.

Those bytes begin with `folkmoot `. What SSH signs with a user's key begins with `SSHSIG`, or with the length of a
string, and `folk` would be a length of 1.7 GB. So no signature is valid for both programs.
"""

import base64
import hashlib
import os
import socket
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final, NamedTuple

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.user_paths import expand_path
from folkmoot_protocol.ids import parse_did_key

ED25519: Final = "ssh-ed25519"
_LIST = b"\x0b"
_LISTED = b"\x0c"
_SIGN = b"\x0d"
_SIGNED = b"\x0e"
_MAX_ANSWER_BYTES: Final = 256 * 1024
"""OpenSSH's own limit for a message."""
_LIST_SECONDS: Final = 15.0
_SIGN_SECONDS: Final = 120.0  # The agent may ask for a confirmation, a PIN or a touch.
_SHORT_BYTES: Final = 256
"""The lowest known limit of a card, that of Gnuk. Ed25519 gives the card the whole message, not a hash."""
_TEST_BYTES: Final = 1024  # About twice as much as opening a ballot with six options.
_TEST_DOMAIN: Final = b"folkmoot length test\n"  # Nothing accepts such a signature.


class Identity(NamedTuple):
    """A public key that the agent lists.

    kind: its type, such as `ssh-ed25519`.
    blob: the key in SSH's format.
    """

    kind: str
    blob: bytes
    comment: str


@dataclass(frozen=True, slots=True)
class AgentKey:
    """An Ed25519 key in the agent that `SSH_AUTH_SOCK` names.

    public: its public key, 32 bytes.
    """

    public: bytes

    @property
    def blob(self) -> bytes:
        """The public key in SSH's format."""
        return _pack(ED25519.encode()) + _pack(self.public)

    def check_available(self) -> None:
        """Raise `Refused` unless the agent lists this key."""
        if all(identity.blob != self.blob for identity in list_identities()):
            raise Refused(
                "agent-key",
                f"ssh-agent does not have your key {format_fingerprint(self.blob)}. Add it with ssh-add, or plug in your token.",
            )

    def check_long_messages(self) -> None:
        """Raise `Refused` unless this key, which has just signed a short message, also signs a long one."""
        try:
            self.sign(_TEST_DOMAIN, bytes(_TEST_BYTES - len(_TEST_DOMAIN)))
        except Refused as refused:
            if refused.rule != "agent-refused":
                raise
            raise Refused(
                "agent-refused",
                f"ssh-agent signed a short message, but refused a test of {_TEST_BYTES} bytes, so nothing was changed. If it asked you a second time, try again and confirm both times. Otherwise your card probably cannot sign long messages, which votes need. Use another key.",
            ) from refused

    def sign(self, domain: bytes, message: bytes) -> bytes:
        """Return the 64-byte signature over `domain + message`. Raise `Refused` if the agent gives no valid one."""
        from folkmoot_protocol.keys import verify

        answer = _ask_agent(_SIGN + _pack(self.blob) + _pack(domain + message) + bytes(4), _SIGN_SECONDS)
        if not answer.startswith(_SIGNED):
            raise Refused("agent-refused", _explain_refusal(len(domain + message)))
        signature = parse_signature(answer)
        if not verify(self.public, domain, message, signature):
            raise _build_answer_error()
        return signature


def list_identities() -> list[Identity]:
    """Return the keys in the agent. Raise `Refused` if it cannot be reached, or lists none."""
    identities = parse_identities(_ask_agent(_LIST, _LIST_SECONDS))
    if not identities:
        # A locked agent answers exactly like an empty one.
        raise Refused(
            "agent-empty",
            "ssh-agent is locked, or has no keys. Unlock it with 'ssh-add -X', add your key with ssh-add, or plug in your token.",
        )
    return identities


def convert_identity(identity: Identity) -> AgentKey:
    """Return the key with which to sign. Raise `Refused` with the reason if its type cannot work."""
    if identity.kind == ED25519:
        key = AgentKey(identity.blob[-32:])
        if key.blob != identity.blob:
            raise _build_answer_error()
        return key
    if identity.kind.endswith("-cert-v01@openssh.com"):
        reason = "It is a certificate, not a key"
    elif identity.kind.startswith("sk-"):
        reason = "A FIDO key adds data of its own to what it signs, so other members could not verify its signatures"
    else:
        reason = "Councils accept only Ed25519 signatures, not RSA or ECDSA"
    raise Refused(
        "agent-key-type",
        f"A key of the type {identity.kind[:60]} cannot work. {reason}. Use a key of the type {ED25519}. To create one: ssh-keygen -t ed25519",
    )


def format_fingerprint(blob: bytes) -> str:
    """Return a key's fingerprint as `ssh-add -l` prints it."""
    return "SHA256:" + base64.b64encode(hashlib.sha256(blob).digest()).decode().rstrip("=")


def parse_identities(answer: bytes) -> list[Identity]:
    """Parse the agent's list of keys. Raise `Refused` if it is not one."""
    if not answer.startswith(_LISTED) or len(answer) < 5:
        raise _build_answer_error()
    identities = []
    offset = 5
    for _ in range(int.from_bytes(answer[1:5])):
        blob, offset = _unpack(answer, offset)
        comment, offset = _unpack(answer, offset)
        identities.append(
            Identity(_unpack(blob, 0)[0].decode(errors="replace"), blob, comment.decode(errors="replace"))
        )
    return identities


def parse_signature(answer: bytes) -> bytes:
    """Return the 64-byte Ed25519 signature in the agent's answer. Raise `Refused` if it has none."""
    blob, _ = _unpack(answer, 1)
    kind, offset = _unpack(blob, 0)
    signature, _ = _unpack(blob, offset)
    if kind != ED25519.encode() or len(signature) != 64:
        raise _build_answer_error()
    return signature


def _pack(data: bytes) -> bytes:
    return len(data).to_bytes(4) + data


def _unpack(data: bytes, offset: int) -> tuple[bytes, int]:
    """Return the string at `offset`, and the offset after it."""
    start = offset + 4
    end = start + int.from_bytes(data[offset:start])
    if end > len(data):
        raise _build_answer_error()
    return data[start:end], end


def _ask_agent(request: bytes, seconds: float) -> bytes:
    if sys.platform == "win32":
        raise Refused("agent-missing", "On Windows, Folkmoot cannot use ssh-agent, so use a key with a passphrase.")
    path = os.environ.get("SSH_AUTH_SOCK")
    if not path:
        raise Refused(
            "agent-missing",
            'No ssh-agent is set up in this terminal (SSH_AUTH_SOCK is empty). Start one with eval "$(ssh-agent)", and add your key with ssh-add.',
        )
    try:
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as stream:
            connection.settimeout(seconds)
            connection.connect(str(expand_path(path)))
            connection.sendall(_pack(request))
            size = int.from_bytes(stream.read(4))
            if not 0 < size <= _MAX_ANSWER_BYTES:
                raise _build_answer_error()
            return stream.read(size)
    except TimeoutError as fault:
        raise Refused(
            "agent-silent", "ssh-agent did not answer in time. It may be waiting for a confirmation, a PIN or a touch."
        ) from fault
    except OSError as fault:
        raise Refused(
            "agent-missing",
            f"ssh-agent cannot be reached at {path} ({fault.strerror or fault}). Start it again, and add your key with ssh-add.",
        ) from fault


def _explain_refusal(size: int) -> str:
    """List the possible reasons why a message of `size` bytes was not signed. The agent's answer names none."""
    text = (
        "ssh-agent refused to sign. If it asked for a confirmation, a PIN or a touch, try again and give it. "
        "If you used 'ssh-add -c' and were not asked, the agent needs a desktop with the program ssh-askpass: "
        "install that, or add the key again without -c. A key that was added with 'ssh-add -h' can only sign in to servers."
    )
    if size > _SHORT_BYTES:
        text += f" If the key is on a card, this message of {size} bytes may be too long for it."
    return text


def _build_answer_error() -> Refused:
    return Refused("agent-answer", "ssh-agent gave an invalid answer. Check that SSH_AUTH_SOCK names a running agent.")


def pick_available_key(devices: Sequence[str]) -> AgentKey:
    """Return the first of one or more keys (`did:key`) that the agent has, or raise `Refused`
    with the first problem.
    """
    problems = []
    for device in devices:
        key = AgentKey(parse_did_key(device))
        try:
            key.check_available()
        except Refused as refused:
            problems.append(refused)
        else:
            return key
    raise problems[0]


def read_agent_devices(keys_dir: Path, name: str) -> dict[str, list[str]]:
    """Return the keys that a person keeps in the agent, each with the ids of the councils in which it was revoked."""
    path = keys_dir / f"{name}.agent"
    lines = private_files.read(path).decode(errors="replace").splitlines() if path.exists() else []
    return {words[0]: words[1:] for words in map(str.split, lines) if words}


def write_agent_devices(keys_dir: Path, name: str, devices: dict[str, list[str]]) -> None:
    """Save what `read_agent_devices` returns."""
    lines = (" ".join([device, *revoked_in]) + "\n" for device, revoked_in in devices.items())
    private_files.write(keys_dir / f"{name}.agent", "".join(lines).encode())
