"""Build the replies from which a phone keeps its copy of a council's log (`static/copy/council_copy.js`).

A phone gets new operations in the order in which this node stored them, and older ones in reverse. The order is only a
shortcut: the phone notices by itself what it lacks, from the heads and from each operation's deps. Replies are CBOR.
"""

from collections.abc import Iterable, Iterator, Sequence
from hashlib import sha256
from itertools import islice
from typing import Annotated, Any, Final
from weakref import WeakKeyDictionary

import msgspec

from folkmoot.engine.councils.council_reader import CouncilReader
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope

LOST_HEADER_FACT: Final = "lost header "
PAGE_BYTES: Final = 128 * 1024
"""The size of the operations in one reply, at which a slow phone is busy for about a second."""
_MAX_ATTACHMENT_BYTES: Final = 16 * 1024
_MAX_TEXT_BYTES: Final = 24 * 1024 * 1024
"""The size of the adopted texts in one reply. Phones refuse replies of more than 32 MiB."""
_MAX_EPOCH_BYTES: Final = 4 * PAGE_BYTES
_LOADED_AT_ONCE: Final = 32
_MAX_COMPARED_EPOCHS: Final = 1000
_MAX_ERASURES: Final = 30_000
"""The erasures in one reply, about 2 MB. The others follow with the next replies."""

_Id = Annotated[str, msgspec.Meta(pattern=r"\A[0-9a-f]{64}\Z")]
_Erasure = tuple[bytes, int, bytes]
"""An operation, the index of its erased attachment, and the operation that erased it."""
_erasures: Final = WeakKeyDictionary[Council, tuple[object, list[_Erasure]]]()


class CopyRequest(msgspec.Struct, frozen=True):
    """What a phone's copy has. Ids and digests are in hex.

    epoch, digest: its latest epoch; -1 if there is no copy yet.
    after, erasures: the values of these fields in the previous reply.
    want: operations that the copy lacks, if the phone asks for older ones.
    complete: whether it lacks none.
    """

    epoch: Annotated[int, msgspec.Meta(ge=-1)] = -1
    digest: str = ""
    after: _Id | None = None
    erasures: tuple[Annotated[int, msgspec.Meta(ge=0)], str] | None = None
    want: Annotated[list[_Id], msgspec.Meta(max_length=100)] = []
    complete: bool = False


def is_copied(council: Council) -> bool:
    """Return whether phones keep a copy of a council. They keep none of groups and common councils."""
    return not council.charter.chooses and not is_common_council(council)


def build_copy_reply(reader: CouncilReader, council: Council, request: CopyRequest) -> dict[str, Any]:
    """Return the next part of the log for a phone's copy.

    erased: the attachments that were erased since the previous reply.
    chain: only if this node lacks the copy's latest epoch, its own epochs up to that number. No operations follow.
    epochs, rolls, titles: the next epochs, with what is needed to verify them and to protect adopted titles.
    envelopes: operations without large attachments, and the texts that these epochs adopt in full.
    more: whether there are more new operations. If not, `heads` has the newest.
    gap: whether operations were skipped, because this node does not know where the phone had stopped.
    """
    links = council.branch.links
    dag = council.dag
    reply = _report_erasures(council, request.erasures)
    if request.epoch >= len(links) or (request.epoch >= 0 and links[request.epoch].digest.hex() != request.digest):
        compared = links[: request.epoch + 1][-_MAX_COMPARED_EPOCHS:]
        return reply | {"chain": [[link.number, link.digest] for link in reversed(compared)]}
    if request.want:
        newest = max(dag.rows.get(bytes.fromhex(id), -1) for id in request.want)
        # The phone may have an operation that builds on ones which this log no longer keeps.
        rows = (
            row for row in range(newest, -1, -1) if dag.ids[row] in dag.rows and (row == newest or dag.is_kept(row))
        )
        return reply | {"epochs": [], "envelopes": [envelope for _, envelope in _load_page(reader, council, rows)]}
    last = None if request.after is None else dag.rows.get(bytes.fromhex(request.after))
    start = len(dag.ids) if last is None else last + 1
    page = _load_page(reader, council, filter(dag.is_kept, range(start, len(dag.ids))))
    end = page[-1][0] + 1 if page else len(dag.ids)
    # An epoch comes with the operations before it, so that a complete copy stays complete
    # if the next reply never arrives.
    due = [link for link in links[request.epoch + 1 :] if dag.rows[link.operation] < end]
    due = [link for offset, link in enumerate(due, 1) if link.number == request.epoch + offset]
    epochs = pack_epochs(reader, council, due, with_texts=True)
    if len(epochs["epochs"]) < len(due):
        return reply | epochs | {"after": request.after, "more": True}
    carriers = {dag.rows[link.operation] for link in due}
    epochs["envelopes"] += [envelope for row, envelope in page if row not in carriers]
    more = end < len(dag.ids)
    position = {"after": dag.ids[end - 1].hex(), "more": more, "gap": last is None}
    return reply | epochs | position | {"heads": [] if more else council.heads()}


def pack_epochs(
    reader: CouncilReader, council: Council, links: Sequence[BranchEpoch], *, with_texts: bool = False
) -> dict[str, list[Any]]:
    """Return the fields `epochs`, `rolls`, `titles` and `envelopes` for as many consecutive epochs as fit into a reply.

    with_texts: whether to include what members wrote, which is the texts that these epochs adopt.
    """
    packed: dict[str, list[Any]] = {"epochs": [], "rolls": [], "titles": [], "envelopes": []}
    size = 0
    chain = council.branch.links
    for link in links:
        if size >= _MAX_EPOCH_BYTES:
            break
        (envelope,) = reader.load_envelopes(council.id, [link.operation], with_texts=with_texts)
        packed["epochs"].append(envelope)
        size += len(envelope)
        if any(effect.get("by") == "members" for effect in link.effects):
            packed["rolls"].append(list_roll(chain[link.number - 1]))
        for version, titled in _list_adopted(council, link) if with_texts else ():
            packed["titles"] += [[version, titled]] if titled != version else []
            for id in dict.fromkeys((version, titled)):
                text = _pack_version(reader, council, id, has_text=id == version, room=_MAX_TEXT_BYTES - size)
                packed["envelopes"].append(text)
                size += len(text)
    if links:
        before = links[0].number - 1
        last = links[len(packed["epochs"]) - 1]
        if before <= 0 or packed["rolls"] or list_roll(chain[before]) != list_roll(last):
            packed["rolls"].append(list_roll(last))
    return packed


def list_acceptance_paths(reader: CouncilReader, council: Council, ballot: Ballot) -> list[bytes]:
    """Return the headers on a shortest path to each acceptance of a ballot, from the epoch that absorbed it."""
    dag = council.dag
    links = council.branch.links
    accepts = [dag.rows[id] for id in ballot.accepts if dag.absorbed[dag.rows[id]] < len(links)]
    rows: set[int] = set()
    for number in {dag.absorbed[row] for row in accepts}:
        reached_from = _search_epoch(council, links[number])
        for row in accepts:
            while row in reached_from and row not in rows:
                rows.add(row)
                row = reached_from[row]
    envelopes = reader.load_envelopes(council.id, [dag.ids[row] for row in sorted(rows)], with_texts=False)
    return [decode_envelope(data).operation.header for data in envelopes]


def _search_epoch(council: Council, link: BranchEpoch) -> dict[int, int]:
    """Map the row of each operation that an epoch absorbed to the next row on a shortest path to that epoch."""
    dag = council.dag
    reached_from: dict[int, int] = {}
    queue = [dag.rows[link.operation]]
    for row in queue:
        for dep in dag.deps(row):
            if dep not in reached_from and dag.absorbed[dep] == link.number:
                reached_from[dep] = row
                queue.append(dep)
    return reached_from


def list_roll(link: BranchEpoch) -> list[Any]:
    """Return the roll of an epoch in the form whose digest its record states."""
    return [link.members[membership].data() for membership in sorted(link.members)]


def _list_adopted(council: Council, link: BranchEpoch) -> Iterator[tuple[bytes, bytes]]:
    """Yield each version that an epoch adopts, with the version that has its title."""
    for effect in link.effects:
        if effect["kind"] in ("adopt", "in-force") and effect["version"] in council.discussion.proposal_of:
            version = effect["version"]
            titled = council.discussion.proposals[council.discussion.proposal_of[version]].titled(version)
            yield version, version if titled is None else titled.id


def pack_record(reader: CouncilReader, council: Council, id: bytes) -> bytes:
    """Return the envelope of an operation with its whole title and text, or no bytes if this node lacks it.

    Of an operation that was lost and signed again, only `[header]` is left.
    """
    if id not in council or reader.find_envelope(council.id, id) is None:
        return reader.load_fact(LOST_HEADER_FACT + (council.id + id).hex()) or b""
    return _pack_version(reader, council, id, has_text=True, room=_MAX_TEXT_BYTES)


def _pack_version(reader: CouncilReader, council: Council, id: bytes, *, has_text: bool, room: int) -> bytes:
    """Return the envelope of a proposal's version with its whole title, and its whole text if `has_text`.

    room: the bytes that these may take.
    """
    envelope = reader.find_envelope(council.id, id)
    assert envelope is not None, "an adopted version is kept"
    operation = envelope.operation
    contents = _list_small_contents(envelope)
    for index in (operation.body.get("title"), operation.body.get("text") if has_text else None):
        if not isinstance(index, int) or index not in range(len(contents)):
            continue
        if contents[index] is None and operation.contents[index].size <= room:
            contents[index] = reader.find_attachment(council.id, id, index)
            room -= operation.contents[index].size
    places = [None if content is None else [content.salt, content.data] for content in contents]
    return encode([operation.header, operation.signature, places])


def _list_small_contents(envelope: Envelope) -> list[Content | None]:
    return [
        None if content is not None and content.salt and len(content.data) > _MAX_ATTACHMENT_BYTES else content
        for content in envelope.contents
    ]


def _load_page(reader: CouncilReader, council: Council, rows: Iterable[int]) -> list[tuple[int, bytes]]:
    """Return `(row, envelope)` for as many of these operations as fit into a reply, without large attachments."""
    page = list[tuple[int, bytes]]()
    size = 0
    remaining = iter(rows)
    while chunk := list(islice(remaining, _LOADED_AT_ONCE)):
        envelopes = reader.load_envelopes(council.id, [council.dag.ids[row] for row in chunk])
        for row, data in zip(chunk, envelopes, strict=True):
            if len(data) > _MAX_ATTACHMENT_BYTES:
                envelope = decode_envelope(data)
                data = Envelope(envelope.operation, tuple(_list_small_contents(envelope))).encode()
            page.append((row, data))
            size += len(data)
            if size >= PAGE_BYTES:
                return page
    return page


def _report_erasures(council: Council, reported: tuple[int, str] | None) -> dict[str, Any]:
    """Return the fields `erased` and `erasures`. All erasures are reported again if the earlier ones have changed.

    reported: the number and the digest of those that the phone has.
    """
    erasures = _list_erasures(council)
    count = reported[0] if reported is not None and _digest(erasures[: reported[0]]) == reported[1] else 0
    erasures = erasures[: count + _MAX_ERASURES]
    return {"erased": [list(erasure) for erasure in erasures[count:]], "erasures": [len(erasures), _digest(erasures)]}


def _digest(erasures: Sequence[_Erasure]) -> str:
    return sha256(b"".join([id + bytes([index % 256]) for id, index, _ in erasures])).hexdigest()[:32]


def _list_erasures(council: Council) -> list[_Erasure]:
    """Return the attachments that their authors have erased, in the order in which this node learned of it.

    Phones read the council's own erasures from its epochs. The words of passes that have ended are included, and
    so is all else that is erased with something: edits, suggestions, the names of files, and copies in the accounts.
    """
    requests = council.discussion.erasures
    in_bulk = sum(subject.count_operations() for subject in council.fold.bulk_subjects)
    counts = (len(council.passes.operations), len(council.annotations.operations), in_bulk)
    key = (council.head.digest, sum(map(len, requests.values())), *counts)
    cached = _erasures.get(council)
    if cached is None or cached[0] != key:
        found = list[_Erasure]()
        for id, by_erasure in requests.items():
            erased = council.erased(id)
            for by, indexes in by_erasure.items():
                found += [(id, index, by) for index in indexes if index in erased]
        found += [(id, index, id) for id in council.passes.operations for index in sorted(council.passes.erased(id))]
        for edit in council.fold.list_derived_erasures():
            unreported = edit.indices - council.discussion.erased(edit.operation)
            found += [(edit.operation, index, edit.operation) for index in unreported]
        cached = _erasures[council] = (key, sorted(found, key=lambda erasure: council.dag.rows[erasure[2]]))
    return cached[1]
