"""Export the log of a council that is on this node."""

from collections.abc import Iterator

from node.councils.attachment_items import pack_large_attachments
from node.councils.council_service import CouncilService
from node.serialization.log_export import LogHead, pack_log
from protocol.council.council import Council


def pack_council(service: CouncilService, council: Council) -> Iterator[bytes]:
    """Yield the whole log of a council in pieces, in the format of `node.serialization.log_export`."""
    head = LogHead(council.id, len(council), council.digest())
    envelopes = service.list_envelopes(council.id)
    return pack_log(head, ((envelope, pack_large_attachments(service, council.id, envelope)) for envelope in envelopes))
