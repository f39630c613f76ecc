"""The contents of a bundle in readable form, for `moot bundle show`.

A bundle is a file with operations.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import BinaryIO

from folkmoot.cli.actions.bundle_files import read_bundle_items
from folkmoot.cli.actions.bundle_votes import VoteDescriber
from folkmoot.cli.actions.signing import connect_to_node, is_node_stopped
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_size,
    format_time,
    indent,
    pluralize,
    print_lines,
    short_id,
)
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.ids import format_operation_id as operation_text
from folkmoot_protocol.log.operation import ATTACHMENT, Content, Envelope, Operation

_MAX_LINES = 12
"""The number of lines that are shown of a longer text."""


@dataclass(frozen=True, slots=True)
class BundledOperation:
    """One operation in a bundle, as `moot bundle show` prints it.

    operation: its id.
    name: its author's name, or None if this node does not know it.
    signed: whether the signature of `device` is valid.
    attachments: the size, in bytes, of each attachment that is not text or not in the file.
    ballot, question: for a vote, the ballot's id, and its title if that is known here.
    choice: for an open vote, the choice in words. Options are numbered if the ballot is not known here.
    """

    operation: str
    time: int
    device: str
    name: str | None
    kind: str
    signed: bool
    texts: list[str]
    attachments: list[int]
    ballot: str | None = None
    question: str | None = None
    choice: str | None = None


@dataclass(frozen=True, slots=True)
class BundleContents:
    """The operations in a bundle file, in the file's order.

    council: the id of their council.
    name: the council's name, or None if the node on this computer does not know it.
    """

    council: str
    name: str | None
    operations: list[BundledOperation]


def read_bundle(caller: CommandContext, stream: BinaryIO) -> BundleContents:
    """Read an open bundle for display, without submitting anything to the node.

    Return its council, and the author, time, kind and texts of each operation.
    """
    from folkmoot_protocol.log.bundle import BundleHeader, LargeAttachment

    council = b""
    entries: dict[bytes, tuple[Operation, dict[int, str | int]]] = {}
    for item in read_bundle_items(stream):
        if isinstance(item, BundleHeader):
            council = item.council
        elif isinstance(item, LargeAttachment):
            entries[item.operation][1][item.index] = _read_attachment(item.content, 0)
        else:
            entries[item.operation.id] = item.operation, _read_attachments(item)
    client, name, device_names = _load_names(caller, format_operation_id(council))
    describe_vote = VoteDescriber(client, format_operation_id(council), entries).describe
    operations = [
        replace(_describe_operation(operation, attached.values(), device_names), **describe_vote(operation))
        for operation, attached in entries.values()
    ]
    return BundleContents(format_operation_id(council), name, operations)


def _read_attachments(envelope: "Envelope") -> dict[int, str | int]:
    """Return index -> text for the attachments of an operation, with the size in bytes for any missing or binary one.

    Parts that only programs read, such as an encrypted vote, are left out.
    """
    pairs = enumerate(zip(envelope.operation.contents, envelope.contents, strict=True))
    return {
        index: _read_attachment(content, descriptor.size)
        for index, (descriptor, content) in pairs
        if descriptor.sort == ATTACHMENT
    }


def _read_attachment(content: "Content | None", size: int) -> str | int:
    """Return an attachment's text, or its size in bytes if it is not text.

    size: the size that the operation states, which is returned if the attachment is missing.
    """
    if content is None:
        return size
    try:
        text = content.data.decode()
    except UnicodeDecodeError:
        return len(content.data)
    return len(content.data) if "\0" in text else text


def _load_names(caller: CommandContext, council: str) -> tuple[Client | None, str | None, dict[str, str]]:
    """Return the node's client, the name of a council, and those of its members by the keys of their devices.

    All are empty unless this computer has the council.
    """

    try:
        client = connect_to_node(caller)
        lines = client.get("/v1/councils", list[CouncilLine])
    except Refused as refused:
        if refused.rule not in ("no-node", "node-starting") and not is_node_stopped():
            raise
        return None, None, {}
    for line in lines:
        if line.council == council:
            roll = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
            return client, line.name, {device: member.name for member in roll for device in member.devices}
    return None, None, {}


def _describe_operation(
    operation: "Operation", attached: Iterable[str | int], device_names: dict[str, str]
) -> BundledOperation:
    attachments = list(attached)
    device = format_did_key(operation.author)
    return BundledOperation(
        operation_text(operation.id),
        operation.time,
        device,
        device_names.get(device),
        operation.kind,
        operation.signed(),
        [text for text in attachments if isinstance(text, str)],
        [size for size in attachments if isinstance(size, int)],
    )


def show_bundle(contents: BundleContents, details: bool) -> None:
    """Print the author, time and texts of each operation in a bundle.

    contents: the contents of the bundle.
    details: whether to also print each operation's kind, and the device that signed it.
    """
    from folkmoot.views.messages.operations import action_text

    print_lines(
        f"{pluralize(len(contents.operations), 'entry', 'entries')} of {clean_text(contents.name or short_id(contents.council))}"
    )
    for operation in contents.operations:
        author = clean_text(operation.name) if operation.name else "someone"
        print_lines(
            f"\n{format_time(operation.time)}  {author} {action_text(operation.kind)}"
            + ("" if operation.signed else "  (The signature is WRONG.)")
        )
        if operation.ballot is not None:
            title = short_id(operation.ballot) if operation.question is None else f"'{clean_text(operation.question)}'"
            print_lines(f"    in {title}: {clean_text(operation.choice or '(the answer is not open)')}")
        if details:
            print_lines(f"    {operation.kind}, {operation.device}")
        for text in operation.texts:
            lines = text.splitlines()
            print_lines(indent("\n".join(lines[:_MAX_LINES])), hang=0)
            if len(lines) > _MAX_LINES:
                print_lines(f"    ({pluralize(len(lines) - _MAX_LINES, 'more line')}, shown with --json)")
        for size in operation.attachments:
            print_lines(f"    (an attached file, {format_size(size)})")
