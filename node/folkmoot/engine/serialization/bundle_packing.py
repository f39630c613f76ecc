"""Choose operations of a council's log, and pack them into a bundle.

Anyone who gets a bundle can read its content, so a node only writes one for its own users, who decide to whom they give
it.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from heapq import heappop, heappush
from typing import Final

from folkmoot.engine.councils.attachment_items import pack_large_attachments
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.stored_council import may_lack_contents
from folkmoot.errors import Refused
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.bundle import BundleHeader, pack_envelope, pack_header
from folkmoot_protocol.log.dag import NOT_ABSORBED
from folkmoot_protocol.log.operation import decode_envelope

_BATCH_SIZE: Final = 64
"""How many operations are read from the database at once."""


def list_missing(council: Council, have: Iterable[bytes]) -> list[bytes]:
    """Return the ids of the operations that another node lacks, in the log's topological `(depth, id)` order.

    have: the ids of its latest operations. It also has everything on which these build.
    """
    dag = council.dag
    stack = [row for row in map(dag.rows.get, have) if row is not None]
    known = set(stack)
    while stack:
        for dep in dag.deps(stack.pop()):
            if dep not in known:
                known.add(dep)
                stack.append(dep)
    return [dag.ids[row] for row in dag.kept_rows() if row not in known]


def add_dependencies(
    service: CouncilService, council: Council, operations: Iterable[bytes], max_bytes: int
) -> list[bytes]:
    """Return the ids of `operations`, plus as many of their dependencies as fit into a bundle file of `max_bytes`.

    Operations by the same authors are added first, then the latest ones by others that no epoch contains yet, since
    other nodes may lack them. The result is in the log's `(depth, id)` order.
    """
    dag = council.dag
    rows = {dag.rows[id] for id in operations if id in council}
    authors = {dag.standing[row] for row in rows}
    max_bytes -= len(pack_header(BundleHeader(council.id, 1 << 16, tuple(council.heads()))))
    heap = [(0, 0, row) for row in rows]
    seen = set(rows)
    chosen = []
    while heap:
        rank, _, row = heappop(heap)
        envelope = service.find_envelope(council.id, dag.ids[row])
        assert envelope is not None  # The operation is in the log.
        size = len(pack_envelope(envelope))
        if rank and size > max_bytes:
            continue
        max_bytes -= size
        chosen.append(row)
        for dep in set(dag.deps(row)) - seen:
            seen.add(dep)
            if dag.standing[dep] in authors:
                heappush(heap, (1, -dag.depth[dep], dep))
            elif dag.absorbed[dep] == NOT_ABSORBED:
                heappush(heap, (2, -dag.depth[dep], dep))
    return [dag.ids[row] for row in sorted(chosen, key=lambda row: (dag.depth[row], dag.ids[row]))]


def pack_bundle(
    service: CouncilService,
    council: Council,
    operations: list[bytes],
    attachment_authors: Container[bytes] | None = None,
) -> Iterator[bytes]:
    """Yield the bytes of a bundle, a file with these operations, in pieces.

    Raises `Refused` if the log changes meanwhile.

    operations: their ids, in the log's `(depth, id)` order.
    attachment_authors: the authors whose large attachments are included; None for all.
    """
    yield pack_header(BundleHeader(council.id, len(operations), tuple(council.heads())))
    yield from pack_operations(service, council, operations, attachment_authors)


def pack_operations(
    service: CouncilService,
    council: Council,
    operations: Sequence[bytes],
    attachment_authors: Container[bytes] | None = None,
) -> Iterator[bytes]:
    """Yield the items that follow the header of a bundle or an exported log. Otherwise as `pack_bundle`."""
    for start in range(0, len(operations), _BATCH_SIZE):
        ids = operations[start : start + _BATCH_SIZE]
        envelopes = service.load_envelopes(council.id, [id for id in ids if id in council])
        if len(envelopes) < len(ids):
            raise Refused("bundle-changed", "The log changed while the file was being written. Write it again.")
        for data in envelopes:
            yield encode(data)
            if may_lack_contents(data):
                envelope = decode_envelope(data)
                if attachment_authors is None or envelope.operation.author in attachment_authors:
                    yield from pack_large_attachments(service, council.id, envelope)
