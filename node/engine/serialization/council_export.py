"""Export a council's whole log from this node, with its attachments, as a file that can be checked without a node."""

from collections.abc import Iterator

from node.engine.councils.attachment_items import pack_large_attachments
from node.engine.councils.council_service import CouncilService
from node.engine.serialization.log_export import LogHead, pack_log
from protocol.council.council import Council


def pack_council(service: CouncilService, council: Council) -> Iterator[bytes]:
    """Yield the bytes of a council's export file in pieces: a header, then each operation with its attachments.

    `node.engine.serialization.log_export` describes the format.
    """
    head = LogHead(council.id, len(council), council.digest())
    envelopes = service.list_envelopes(council.id)
    return pack_log(head, ((envelope, pack_large_attachments(service, council.id, envelope)) for envelope in envelopes))
