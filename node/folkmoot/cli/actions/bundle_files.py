"""Files that carry operations from one computer to another.

A bundle is a file with operations. A slip is a short one as a text, for a QR code or to be read out.
"""

import io
import os
import sys
from codecs import BOM_UTF8
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, BinaryIO

import click

from folkmoot.cli.terminal.context import OFFLINE
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.output_files import check_new_file, replace_file
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.bundle_detection import is_bundle
from folkmoot.support.system.shell import quote_argument
from folkmoot.support.text_decoding import decode_loosely
from folkmoot.support.travelled_text import MAX_MESSAGE_BYTES
from folkmoot.views.schemas import Accepted, Outcome
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from folkmoot_protocol.log.bundle import BundleHeader, LargeAttachment
    from folkmoot_protocol.log.operation import Envelope

_PICTURE_SUFFIXES = (".svg", ".png")
_PICTURE_SIGNATURES = (b"\x89PNG", b"<?xml", b"<svg")
"""The first bytes of the picture formats that are recognised."""
_CHUNK_BYTES = 1 << 20
_SIGNED_KEY = "folkmoot.offline.said"


@dataclass(slots=True)
class BundleOutcome:
    """The outcome of submitting a bundle (a file with operations of the council with the id `council`) to the node.

    operations: how many operations the file has.
    accepted, known, waiting: how many of them the node added to its log, had already, or cannot check yet because they
        build on missing ones.
    attachments: how many large attachments the node accepted separately.
    refused: the operations that the node rejected.
    """

    council: str
    operations: int
    accepted: int = 0
    known: int = 0
    waiting: int = 0
    attachments: int = 0
    refused: list[Outcome] = field(default_factory=list)
    in_vain: list[Outcome] = field(default_factory=list)
    """The operations that had no effect, among the last ones in the file."""


def get_offline_operations() -> dict[str, list[str]]:
    """Return council id -> the ids of what this command has saved for `--offline`.

    Call this before `separate_command`, so that its blocks add to the same files.
    """
    signed: dict[str, list[str]] = click.get_current_context().meta.setdefault(_SIGNED_KEY, {})
    return signed


def save_offline_copy(
    client: Client, council: str, operation: str, where: str = "a member's computer that has a connection"
) -> None:
    """Write everything that this command has signed in a council to the file that `--offline` names, if any.

    A bundle is of one council, so each further council gets a file with a number in its name.

    operation: the id of what was signed last.
    where: the computer on which to submit that file, in words.
    """
    ctx = click.get_current_context(silent=True)
    file = None if ctx is None else ctx.meta.get(OFFLINE)
    if ctx is None or file is None:
        return
    from folkmoot.engine.serialization.bundles import MAX_SLIP_BYTES, MAX_SLIP_FILE_BYTES

    signed = get_offline_operations()
    signed_ids = signed.setdefault(council, [])
    signed_ids.append(operation)
    number = list(signed).index(council) + 1
    if number > 1:
        file = str(Path(file).with_stem(f"{Path(file).stem}-{number}"))
    path = f"/v1/councils/{council}/slip"
    id_list = ",".join(signed_ids)
    bundle = b"".join(
        client.read(path, of=id_list, room=str(MAX_SLIP_BYTES if _is_slip_file(file) else MAX_SLIP_FILE_BYTES))
    )
    data = _encode_bundle(bundle, file)
    try:
        if number > 1 and len(signed_ids) == 1:
            check_new_file(file, force="move it away", replace_bundle=True)
        replace_file(file, data)
    except Refused as refused:
        message = f"This was saved on this computer, but {refused.message} Do not repeat the command. Instead, save it to a file with: moot bundle write FILE"
        raise Refused("offline", message) from refused
    if Path(file).suffix.lower() in _PICTURE_SUFFIXES:
        hint = f"Scan the QR code with a phone, and type its text on {where}: moot submit TEXT"
    else:
        hint = f"On {where}, type: moot submit {quote_argument(file)}"
    print_notes(f"Also saved in {file}. {hint}")


def _is_slip_file(file: str) -> bool:
    return Path(file).suffix.lower() in (*_PICTURE_SUFFIXES, ".txt")


def _encode_bundle(bundle: bytes, file: str) -> bytes:

    from folkmoot.engine.serialization.bundles import MAX_SLIP_BYTES as MAX_SLIP
    from folkmoot.engine.serialization.bundles import format_slip

    if not _is_slip_file(file):
        return bundle
    suffix = Path(file).suffix.lower()
    if len(bundle) > MAX_SLIP:
        raise Refused(
            "offline-size",
            f"This was saved on this computer, but with its attachments it is too large for a QR code or its text form ({len(bundle)} bytes; the limit is {MAX_SLIP}). Instead, save it to a file with: moot bundle write FILE",
        )
    text = format_slip(bundle)
    if suffix == ".txt":
        return f"{text}\n".encode()
    import segno

    out = io.BytesIO()
    segno.make_qr(text, error="l", boost_error=True).save(out, kind=suffix[1:], scale=4)
    return out.getvalue()


def open_bundle(file: str) -> BinaryIO:
    """Open a bundle for reading: a file, stdin for `-`, or a message with a slip, in a file or as such.

    A bundle is a file with operations. A slip is a text that contains a few operations.
    """
    from folkmoot.engine.serialization.bundles import SLIP_PREFIX, parse_slip
    from folkmoot.engine.serialization.checksummed_text import has_checksummed

    if has_checksummed(SLIP_PREFIX, file) and not os.path.exists(file):
        return io.BytesIO(parse_slip(file))
    if "".join(file.split()).startswith("moot1"):
        raise Refused("slip-ticket", "This is an invitation. To join a council with it: moot join TICKET")
    try:
        if file == "-":
            stream: BinaryIO = io.BytesIO(sys.stdin.buffer.read())
        else:
            stream = Path(file).open("rb")  # noqa: SIM115  # the caller closes it
        start = stream.read(MAX_MESSAGE_BYTES)
        if start.removeprefix(BOM_UTF8).startswith(_PICTURE_SIGNATURES):
            stream.close()
            raise Refused(
                "slip-picture",
                f"{file} is a picture. If it shows a QR code, scan it with a phone, and type its text here, which starts with {SLIP_PREFIX}.",
            )
        # A comment in a bundle can quote a slip.
        message = "" if is_bundle(start) else decode_loosely(start)
        if not has_checksummed(SLIP_PREFIX, message):
            stream.seek(0)
            return stream
        stream.close()
        return io.BytesIO(parse_slip(message))
    except OSError as fault:
        raise Refused("file", f"{file} cannot be read ({fault.strerror}).") from fault


def submit_bundle(client: Client, stream: BinaryIO) -> BundleOutcome:
    """Check a whole bundle, then submit it to the node on this computer.

    Return how many of its operations were accepted, already known or waiting for others, and which were refused.
    """
    from folkmoot.engine.serialization.bundles import MAX_BATCH_BYTES
    from folkmoot_protocol.ids import format_operation_id
    from folkmoot_protocol.log.bundle import BundleHeader as BundleHead
    from folkmoot_protocol.log.bundle import LargeAttachment as Larger

    header = _check_bundle(stream)
    stream.seek(0)
    outcome = BundleOutcome(format_operation_id(header.council), header.operations)
    batch: list[bytes] = []
    size = 0
    for item in read_bundle_items(stream):
        if isinstance(item, BundleHead):
            continue
        if isinstance(item, Larger):
            # The node needs the operation before its attachment.
            batch = _submit_batch(client, outcome, batch)
            size = 0
            outcome.attachments += _submit_attachment(client, outcome.council, item)
            continue
        batch.append(item.encode())
        size += len(batch[-1])
        if size >= MAX_BATCH_BYTES:
            batch = _submit_batch(client, outcome, batch)
            size = 0
    _submit_batch(client, outcome, batch)
    return outcome


def _check_bundle(stream: BinaryIO) -> "BundleHeader":
    from folkmoot_protocol.log.bundle import BundleHeader as BundleHead

    header = None
    for item in read_bundle_items(stream):
        if isinstance(item, BundleHead):
            header = item
    assert header is not None  # a bundle without a header was refused as cut off
    return header


def read_bundle_items(stream: BinaryIO) -> "Iterator[BundleHeader | Envelope | LargeAttachment]":
    """Yield the header, operations and large attachments in an open bundle file, in order.

    Raise `Malformed` if the file is damaged or cut off.
    """
    from folkmoot_protocol.log.bundle import Bundle

    bundle = Bundle()
    try:
        while chunk := stream.read(_CHUNK_BYTES):
            yield from bundle.feed(chunk)
        bundle.finish()
    except Malformed as fault:
        if fault.rule.partition("-")[0] == "bundle":
            raise
        # A USB stick that was removed too early has zeros or older data at the end of the file.
        raise Malformed("bundle-damaged", f"The file is damaged: {fault.message} Copy it again.") from fault


def _submit_batch(client: Client, outcome: BundleOutcome, batch: list[bytes]) -> list[bytes]:
    from folkmoot_protocol.codec import encode

    if batch:
        reply = client.send(f"/v1/councils/{outcome.council}/operations?carried=true", encode(batch), BundleTaken)
        outcome.accepted += reply.accepted
        outcome.known += reply.known
        outcome.waiting += reply.waiting
        outcome.refused += reply.refused
        outcome.in_vain = reply.in_vain
    return []


def _submit_attachment(client: Client, council: str, attachment: "LargeAttachment") -> bool:
    """Submit an attachment that is too large for its operation's envelope to the node.

    Return False if it has been erased, if its author has no room for it, or if the node does not have its operation.
    """
    from folkmoot_protocol.codec import encode
    from folkmoot_protocol.ids import format_operation_id as operation_text

    path = f"/v1/councils/{council}/operations/{operation_text(attachment.operation)}/contents/{attachment.index}"
    try:
        client.send(path, encode([attachment.content.salt, attachment.content.data]), Accepted, method="PUT")
    except Refused as refused:
        if refused.rule in ("erased", "storage", "unknown-operation"):
            return False
        raise
    return True
