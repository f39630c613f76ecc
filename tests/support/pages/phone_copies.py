"""Phones that keep copies of a council's log with the pages' own scripts, in Node.js instead of a browser."""

import json
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from uuid import uuid4

import msgspec

from folkmoot.formats.i18n.languages import load_language
from folkmoot.formats.i18n.script_texts import build_words_script, list_script_texts
from folkmoot.web import static_files
from folkmoot.web.log_copies import CopyRequest, build_copy_reply
from folkmoot.web.server.script_bundle import bundle_script
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content, Envelope, select_inline_contents

__all__ = ["LogInMemory", "Phone", "PhoneFailure", "Server", "run_phones", "serve"]

Server = Callable[[dict[str, Any]], bytes | None]
"""Returns the reply to a phone's request, or None if the connection breaks."""


class PhoneFailure(Exception):
    """A phone's script has thrown an error. The first argument is its message, the second the stack of its cause."""


@dataclass
class Phone:
    """A phone with the key `device`, and its copy of a council.

    received: the sizes of the replies that it got.
    """

    process: "subprocess.Popen[str]"
    name: str
    council: bytes
    device: bytes
    language: str = "en"
    received: list[int] = field(default_factory=list)

    def call(self, name: str, *values: Any, server: Server | None = None) -> Any:
        """Call a function of `CALLS` in `phone_copies.mjs`, and return its result, with bytes in hex."""
        message = self._exchange([self.name, format_operation_id(self.council), name, *values])
        while "request" in message:
            reply = server(message["request"])
            self.received.append(len(reply or b""))
            message = self._exchange(False if reply is None else reply.hex())
        if "error" in message:
            raise PhoneFailure(message["error"], message["cause"])
        return message["result"]

    def update(self, server: Server, *, wants_all: bool = False) -> dict[str, Any]:
        """Update the copy, and return its state."""
        return self.call("update", self.device.hex(), wants_all, server=server)

    def save(self) -> bytes:
        """Return the file that the phone saves."""
        return bytes.fromhex(self.call("file"))

    def _exchange(self, message: Any) -> dict[str, Any]:
        print(json.dumps(message), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())


@cache
def _bundle_scripts() -> str:
    scripts = {path.name: static_files.read_script(path) for path in static_files.list_scripts()}
    # The bundler only knows the pages' scripts, so the import of Node's own module stays outside.
    source = Path(__file__).with_suffix(".mjs").read_text()
    own_import, rest = source.split('from "node:readline";\n')
    return f'{own_import}from "node:readline";\n' + bundle_script("phones.js", {**scripts, "phones.js": rest})


@contextmanager
def run_phones(language: str = "en") -> Iterator[Callable[[bytes, bytes], Phone]]:
    """Start Node.js, and provide a function that returns a new phone for a council's id and a device's key."""
    words = build_words_script(list_script_texts(_bundle_scripts()), load_language(language))
    with TemporaryDirectory() as folder:
        (script := Path(folder, "phones.mjs")).write_text(words + _bundle_scripts())
        with subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            yield lambda council, device: Phone(process, uuid4().hex, council, device, language)


def serve(reader: Any, council: Council) -> Server:
    """Return a server that answers as the route `copy` does.

    reader: a node's `CouncilService`, or a `LogInMemory`.
    """
    return lambda request: encode(build_copy_reply(reader, council, msgspec.convert(request, CopyRequest)))


class LogInMemory:
    """The envelopes of a simulated council, which has no node, with the methods of `CouncilReader` that copies need."""

    def __init__(self, council: Council, envelopes: Sequence[Envelope]) -> None:
        self._council = council
        self._envelopes = {envelope.operation.id: envelope for envelope in envelopes}

    def find_attachment(self, _: bytes, operation: bytes, index: int) -> Content | None:
        content = self._envelopes[operation].contents[index]
        return None if content is None or (content.salt and index in self._council.erased(operation)) else content

    def find_envelope(self, council: bytes, operation: bytes) -> Envelope:
        envelope = self._envelopes[operation]
        contents = [self.find_attachment(council, operation, index) for index in range(len(envelope.contents))]
        return Envelope(envelope.operation, select_inline_contents(contents))

    def load_envelopes(self, council: bytes, operations: Sequence[bytes], *, with_texts: bool = True) -> list[bytes]:
        return [self.find_envelope(council, operation).encode() for operation in operations]
