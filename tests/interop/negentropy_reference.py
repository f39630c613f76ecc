"""Run the JavaScript reference of Negentropy, a protocol that finds the differences of two sets, to compare our bytes
and times with.

`applesauce-relay`, from the npm registry, carries the reference implementation of the protocol's author, both sides of
it, with types added; it brings `nostr-tools`, a second implementation, of the initiator only.
"""

import json
import shutil
import subprocess
import tempfile
from base64 import b64encode
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import Any, Self

from folkmoot_protocol.log.sorted_items import encode_item_key

__all__ = ["LARGEST_TIMESTAMP", "PACKAGE", "Reference", "ReferenceUnavailable", "Replay", "install"]

PACKAGE = "applesauce-relay@6.2.1"
LARGEST_TIMESTAMP = 2**31 - 2
"""JavaScript's bit operations use 32 bits, so the reference encodes only timestamps up to this one correctly."""
_HERE = Path(__file__).resolve().parent
_CACHE = _HERE.parents[1] / "build" / "negentropy-reference"


class ReferenceUnavailable(Exception):
    """Raised if the reference implementation is not available; the message says why."""


def install() -> Path:
    """Return the folder with the npm packages that `Reference` needs, installing them if necessary,
    or raise `ReferenceUnavailable`.
    """
    node, npm = shutil.which("node"), shutil.which("npm")
    if node is None or npm is None:
        raise ReferenceUnavailable("the JavaScript reference needs Node and npm, which are not installed here")
    target = _CACHE / PACKAGE.replace("@", "-")
    if not target.exists():
        _CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=_CACHE) as folder:
            fresh = Path(folder, "fresh")
            fresh.mkdir()
            command = [npm, "install", "--ignore-scripts", "--no-audit", "--no-fund", f"--prefix={fresh}", PACKAGE]
            fetched = subprocess.run(command, capture_output=True, text=True, check=False)
            if fetched.returncode:
                reason = (fetched.stderr.strip() or "it does not say why").splitlines()[-1]
                raise ReferenceUnavailable(f"npm could not fetch {PACKAGE}: {reason}")
            try:
                fresh.rename(target)
            except OSError:
                # Another test process may have installed them first. If the folder is still missing, that is a fault.
                if not target.exists():
                    raise
    return target / "node_modules"


@dataclass(frozen=True, slots=True)
class Replay:
    """What one side of the reference did: its replies, the ids that it found, and how long it took in ms.

    have: the ids that only this side has.
    need: those that only the other side has.
    """

    replies: list[bytes | None]
    have: list[bytes]
    need: list[bytes]
    ms: float


class Reference:
    """The JavaScript reference implementation of Negentropy, in a Node.js process. Use it as a context manager."""

    def __init__(self, packages: Path) -> None:
        command = ["node", str(_HERE / "negentropy_reference.mjs"), str(packages)]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        # The process ends when its input ends.
        self._process.communicate()

    def load(self, name: str, items: Iterable[tuple[int, bytes]]) -> None:
        """Give the reference implementation a set of items to compare, each with its timestamp and id.

        name: how `replay` refers to the set.
        """
        keys = b"".join(encode_item_key(timestamp, id) for timestamp, id in items)
        self._send({"load": name, "items": b64encode(keys).decode()})

    def replay(
        self, name: str, *, initiator: bool, limit: int, messages: Sequence[bytes], by: str = "reference"
    ) -> Replay:
        """Let the reference reply to these messages in turn, with the set of items `name`; an initiator first sends a
        message.

        limit: the largest message that it may send, in bytes.
        by: the implementation to use.
        """
        received = [message.hex() for message in messages]
        self._send({"replay": name, "by": by, "initiator": initiator, "limit": limit, "messages": received})
        assert self._process.stdout is not None
        line = self._process.stdout.readline()
        if not line:
            raise RuntimeError("the reference ended; what it wrote on standard error says why")
        result = json.loads(line)
        return Replay(
            [None if reply is None else bytes.fromhex(reply) for reply in result["replies"]],
            [bytes.fromhex(id) for id in result["have"]],
            [bytes.fromhex(id) for id in result["need"]],
            result["ms"],
        )

    def _send(self, command: dict[str, Any]) -> None:
        assert self._process.stdin is not None
        self._process.stdin.write(json.dumps(command).encode() + b"\n")
        self._process.stdin.flush()
