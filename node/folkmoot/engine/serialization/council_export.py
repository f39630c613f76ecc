"""Export a council's whole log from this node, with its attachments, as a file that can be checked without a node."""

from collections.abc import Iterator
from itertools import chain

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.serialization.bundle_packing import pack_operations
from folkmoot.engine.serialization.log_export import LogHead, pack_head
from folkmoot_protocol.council.council import Council


def pack_council(service: CouncilService, council: Council) -> Iterator[bytes]:
    """Yield the bytes of a council's export file in pieces: a header, then each operation with its attachments.

    `folkmoot.engine.serialization.log_export` describes the format.
    """
    head = LogHead(council.id, len(council), council.digest())
    ids = [council.dag.ids[row] for row in council.dag.kept_rows()]
    return chain([pack_head(head)], pack_operations(service, council, ids))
