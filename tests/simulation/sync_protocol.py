"""Simulate how two nodes compare their logs: the messages of the protocol /folkmoot/sync/1, without its streams.

The asking side is a generator of its next steps; the other side answers one question at a time. The frames, the
comparison and their order are those of real nodes.
"""

from collections.abc import Callable, Generator, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from node.engine.p2p.sync_messages import (
    BATCH_BYTES,
    MAX_FRAME,
    MAX_IDS,
    Acknowledgement,
    Comparison,
    EndOfOperations,
    EpochsRequest,
    Frame,
    Hello,
    OperationRangeRequest,
    Operations,
    OperationsRequest,
    RefusalFrame,
)
from protocol.council.council import Council
from protocol.log.reconciliation import Reconciliation
from protocol.log.sorted_items import SortedItems, decode_item_key

if TYPE_CHECKING:
    from .node import Node

__all__ = ["RequestStep", "SaveStep", "SyncReport", "SyncResponder", "initiate_sync"]

_MAX_COMPARISON_BYTES: Final = 256 * 1024
_MAX_EPOCHS: Final = 64
_CLOSED: Final = RefusalFrame("closed", "This node does not speak with you about that council.")


@dataclass(frozen=True, slots=True)
class RequestStep:
    """A step of the simulated node that asks: send these frames, and wait for the answer."""

    frames: tuple[Frame, ...]


@dataclass(frozen=True, slots=True)
class SaveStep:
    """A step of the simulated node that asks: insert these encoded operations, and wait until they are on disk."""

    envelopes: tuple[bytes, ...]


@dataclass(slots=True)
class SyncReport:
    """What happened when two nodes compared their logs.

    rounds: how many messages that took. got, gave: the number of operations received and sent. complete: whether both
    nodes have the same operations now.
    """

    rounds: int = 0
    got: int = 0
    gave: int = 0
    complete: bool = False


Asking = Generator[RequestStep | SaveStep, tuple[Frame, ...], None]


def build_hello(council: bytes, replica: Council | None) -> Hello:
    """Return the first message about a council to another node: its number of operations and its latest epochs.

    replica: this node's copy of the council, if it has one.
    """
    if replica is None:
        return Hello(council, 0, 0, ())
    links = replica.branch.links
    first = max(0, len(links) - _MAX_EPOCHS)
    return Hello(council, len(replica), first, tuple([bytes(link.digest) for link in links[first:]]))


def initiate_sync(node: "Node", peer: bytes, report: SyncReport) -> Asking:
    """Yield the steps in which a node compares its log with that of a peer, and fetches and sends what is missing."""
    theirs = yield from _greet(node, peer)
    if theirs is None:
        return
    council = node.council
    if council is None:
        if theirs.operations:
            yield from _fetch(node, peer, OperationRangeRequest(0, b""), report)
    elif not theirs.operations:
        yield from _send_operations(node, peer, [id for _, id in council.items], report)
    else:
        have, need = yield from _compare(node, peer, council, report)
        for begin in range(0, len(need), MAX_IDS):
            yield from _fetch(node, peer, OperationsRequest(tuple(need[begin : begin + MAX_IDS])), report)
        yield from _send_operations(node, peer, have, report)
    report.complete = node.may(peer)


def _greet(node: "Node", peer: bytes) -> Generator[RequestStep | SaveStep, tuple[Frame, ...], Hello | None]:
    while node.may(peer):
        answers = yield RequestStep((build_hello(node.id, node.council),))
        match answers:
            case (Hello() as theirs,):
                return theirs
            case (EpochsRequest(after),):
                yield RequestStep((*_split_into_batches(node, _list_operations_since(node, after)), EndOfOperations()))
            case _:
                return None
    return None


def _list_operations_since(node: "Node", after: int) -> list[bytes]:
    """Return the ids of the operations since the council's signed state number `after`, in `(depth, id)` order."""
    assert node.council is not None
    dag, links = node.council.dag, node.council.branch.links
    pasts: list[set[int]] = []
    for link in (links[after], links[-1]):
        seen = {dag.rows[link.operation]}
        todo = list(seen)
        while todo:
            for dep in dag.deps(todo.pop()):
                if dep not in seen:
                    seen.add(dep)
                    todo.append(dep)
        pasts.append(seen)
    rows = sorted(pasts[1] - pasts[0], key=lambda row: (dag.depth[row], dag.ids[row]))
    return [dag.ids[row] for row in rows]


def _compare(
    node: "Node", peer: bytes, council: Council, report: SyncReport
) -> Generator[RequestStep | SaveStep, tuple[Frame, ...], tuple[list[bytes], list[bytes]]]:
    reconciliation = Reconciliation(council.items.snapshot(), True, _MAX_COMPARISON_BYTES, MAX_FRAME)
    message: bytes | None = reconciliation.initiate()
    have: dict[bytes, None] = {}
    need: dict[bytes, None] = {}
    while message is not None and node.may(peer):
        report.rounds += 1
        answers = yield RequestStep((Comparison(message),))
        match answers:
            case (Comparison(answer),):
                result = reconciliation.receive(answer)
                have.update(dict.fromkeys(result.have))
                need.update(dict.fromkeys(result.need))
                message = result.reply
            case _:
                return [], []
    return list(have), list(need)


def _fetch(
    node: "Node", peer: bytes, question: OperationsRequest | OperationRangeRequest, report: SyncReport
) -> Asking:
    if node.may(peer):
        for frame in (yield RequestStep((question,))):
            if isinstance(frame, Operations):
                report.got += len(frame.envelopes)
                yield SaveStep(frame.envelopes)


def _send_operations(node: "Node", peer: bytes, operations: list[bytes], report: SyncReport) -> Asking:
    for batch in _split_into_batches(node, sendable_operations(node, operations)):
        if node.may(peer):
            report.gave += len(batch.envelopes)
            yield RequestStep((batch,))


def sendable_operations(node: "Node", operations: list[bytes] | tuple[bytes, ...]) -> list[bytes]:
    """Return those of these operations that the node's log keeps, in `(depth, id)` order."""
    if node.council is None:
        return []
    dag = node.council.dag
    rows = [row for row in map(dag.rows.get, operations) if row is not None and dag.is_kept(row)]
    rows.sort(key=lambda row: (dag.depth[row], dag.ids[row]))
    return [dag.ids[row] for row in rows]


def _split_into_batches(node: "Node", operations: list[bytes]) -> Iterator[Operations]:
    batch: list[bytes] = []
    size = 0
    for operation in operations:
        envelope = node.envelopes[operation]
        batch.append(envelope)
        size += len(envelope)
        if size >= BATCH_BYTES:
            yield Operations(tuple(batch))
            batch, size = [], 0
    if batch:
        yield Operations(tuple(batch))


class SyncResponder:
    """The simulated node that answers when another one compares logs with it."""

    def __init__(self, node: "Node", peer: bytes) -> None:
        self._node, self._peer = node, peer
        self._reconciliation = Reconciliation(SortedItems(), False)

    def answer(self, frames: tuple[Frame, ...], reply: Callable[[tuple[Frame, ...]], None]) -> None:
        """Answer the frames of one message from another node.

        reply: called with the answer, once the operations that arrived are on disk.
        """
        node = self._node
        received = [e for frame in frames if isinstance(frame, Operations) for e in frame.envelopes]
        match frames:
            case (Hello(),) if node.may(self._peer):
                council = node.council
                items = SortedItems() if council is None else council.items.snapshot()
                self._reconciliation = Reconciliation(items, False, _MAX_COMPARISON_BYTES, MAX_FRAME)
                reply((build_hello(node.id, council),))
            case (Hello() as theirs,):
                after = self._find_epoch_if_behind(theirs)
                reply((_CLOSED if after is None else EpochsRequest(after),))
            case (*_, EndOfOperations()):
                node.take(received, self._peer, lambda: reply(()))
            case _ if not node.may(self._peer):
                reply((_CLOSED,))
            case (Comparison(message),):
                answer = self._reconciliation.receive(message).reply
                assert answer is not None
                reply((Comparison(answer),))
            case (OperationsRequest(ids),):
                reply((*_split_into_batches(node, sendable_operations(node, ids)), EndOfOperations()))
            case (OperationRangeRequest(depth, id),):
                assert node.council is not None
                bound = depth.to_bytes(8, "big") + id
                everything = [decode_item_key(key)[1] for key in node.council.items.iter_from(bound)]
                reply((*_split_into_batches(node, everything), EndOfOperations()))
            case (Operations(envelopes),):
                node.take(envelopes, self._peer, lambda: reply((Acknowledgement(len(envelopes)),)))
            case _:
                raise AssertionError(frames)

    def _find_epoch_if_behind(self, theirs: Hello) -> int | None:
        """Return the number of this node's latest epoch if the other node shows that it has later ones; otherwise None.

        theirs: the other node's first message.
        """
        council = self._node.council
        if council is None:
            return None
        index = council.head.number - theirs.first
        if 0 <= index < len(theirs.epochs) - 1 and theirs.epochs[index] == council.head.digest:
            return council.head.number
        return None
