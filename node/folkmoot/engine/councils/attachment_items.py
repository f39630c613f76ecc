"""Write attachments into bundles (files with operations) and exported logs in pieces,
without loading them as a whole.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.attachment_reader import AttachmentReader
from folkmoot_protocol.codec import encode, encode_bytes_head
from folkmoot_protocol.log.operation import ATTACHMENT, Envelope


def pack_attachment(index: int, file: AttachmentReader) -> Iterator[bytes]:
    """Yield an attachment in the format of bundles (files with operations) and exported logs, in pieces.

    The result is the same as that of `folkmoot_protocol.log.bundle.pack_content`, which needs the whole attachment in
    memory.

    index: the attachment's position in the operation's list of contents.
    """
    header = encode([index, file.salt, b""])[:-1] + encode_bytes_head(file.size)
    yield encode_bytes_head(len(header) + file.size) + header
    yield from file.read_chunks()


def pack_large_attachments(service: CouncilService, council: bytes, envelope: Envelope) -> Iterator[bytes]:
    """Yield the large attachments of an operation, encoded as items of a bundle file or an exported log.

    Large attachments are those that do not fit into the operation's envelope. Those that are missing on this node are
    left out.
    """
    id = envelope.operation.id
    for index, (reference, content) in enumerate(zip(envelope.operation.contents, envelope.contents, strict=True)):
        if reference.sort == ATTACHMENT and content is None:
            file = service.open_attachment(council, id, index)
            if file is not None:
                yield from pack_attachment(index, file)
