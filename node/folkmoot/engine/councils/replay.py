"""Load the saved operations into the councils when a node starts."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from itertools import groupby, islice
from operator import attrgetter
from typing import Final

from folkmoot.engine.councils import branch_choice
from folkmoot.engine.councils.replay_cache import CachedChunk, ReplayCache
from folkmoot.engine.councils.state_cache import load_states
from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.storage.store import SavedOperation, Store
from folkmoot.errors import NeedsUpdate, Refused
from folkmoot.support.gc_pause import paused_gc
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.replay_summary import restore_discussion
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import OperationId, format_operation_id
from folkmoot_protocol.log.batch_decoding import restore_operations
from folkmoot_protocol.log.operation import Operation, decode_envelope

AddCouncil = Callable[[Council, int], StoredCouncil]
"""A function that adds a loaded council to the node, given the council and its number in the store."""
ReportProgress = Callable[[int, int], None]
"""A function that is told how many operations have been read, and how many have to be read in all."""

_CHUNK_SIZE: Final = 500
_get_council_number = attrgetter("council")


def replay(
    store: Store,
    councils: Mapping[bytes, StoredCouncil],
    add_council: AddCouncil,
    only: Collection[bytes] | None = None,
    report: ReportProgress | None = None,
) -> dict[bytes, list[SavedOperation]]:
    """Load saved operations into the councils.

    Returns the operations of each council that belong to branches (conflicting histories of the council) which the user
    chose to leave.

    Raises `Refused` if the saved data is inconsistent, and `NeedsUpdate` if a council has rules that are unknown here.

    councils: those that are loaded already.
    add_council: adds a council to them.
    only: load just the councils with these ids, and read all of their operations; otherwise cached states are used.
    report: called after each chunk of operations. Those that a cached state covers do not count.
    """
    numbers = {number: council for council, number in store.load_council_numbers().items()}
    abandoned_operations: dict[bytes, list[SavedOperation]] = {}
    read_count = 0
    cache = ReplayCache(store)
    # Nothing here becomes garbage, and the collector would take a third of the time.
    with paused_gc():
        last_rows = dict.fromkeys(numbers, 0)
        total = store.count()[1]
        for number, state in load_states(store) if only is None else ():
            state.fill(add_council(state.council, number))
            last_rows[number] = state.rows[-1]
            total -= len(state.rows)
        for chunk in store.load_operation_chunks(_CHUNK_SIZE, min(last_rows.values(), default=0)):
            # Operations never depend on other councils, so consecutive ones of a council can be inserted together.
            for number, group in groupby(sorted(chunk, key=_get_council_number), key=_get_council_number):
                council = numbers.get(number, b"")
                if only is not None and council not in only:
                    continue
                last_row = last_rows.get(number, 0)
                unread = [saved for saved in group if saved.row > last_row]
                # The last chunk is not cached, since more operations will be added to it.
                cached = (
                    cache.open_chunk(council, unread) if len(chunk) == _CHUNK_SIZE and not last_row else CachedChunk()
                )
                for saved in _replay_chunk(store, councils, add_council, council, unread, cached):
                    abandoned_operations.setdefault(council, []).append(saved)
                read_count += len(unread)
            if report is not None:
                report(read_count, total)
        cache.save()
    return abandoned_operations


def _replay_chunk(
    store: Store,
    councils: Mapping[bytes, StoredCouncil],
    add_council: AddCouncil,
    council: bytes,
    chunk: Sequence[SavedOperation],
    cached_chunk: CachedChunk,
) -> Iterator[SavedOperation]:
    """Load a chunk of consecutive saved operations into the in-memory state of their council.

    Yields the operations that were not kept because they belong to a branch that the user chose to leave.

    cached_chunk: summaries of the chunk's comments and accounting entries, which save decoding them again.
    """
    operations: list[Operation | None] | None = None
    done = 0
    while done < len(chunk):
        stored = councils.get(council)
        if stored is not None:
            summary = cached_chunk.take_summary()
            if summary is not None:
                count = len(summary)
                restore_discussion(
                    stored.council, [OperationId(saved.id) for saved in chunk[done : done + count]], summary
                )
            else:
                if operations is None:
                    operations = restore_operations([(saved.id, saved.raw) for saved in chunk])
                count = insert_simple_operations(stored.council, _take_undamaged(operations, done, council))
                cached_chunk.add_summary(stored.council, count)
            stored.add_loaded(len(stored.council.dag.ids) - count, chunk[done : done + count])
            done += count
            if done == len(chunk):
                return
        saved = chunk[done]
        done += 1
        try:
            is_kept = _replay_operation(store, stored, add_council, saved)
        except UnknownRules as rules:
            raise NeedsUpdate(
                "store",
                f"A council in {store.path} uses rules that this version of Folkmoot does not know ({rules}). "
                "Update Folkmoot, and start it again.",
            ) from rules
        except Malformed as error:
            raise Refused(
                "store",
                f"{store.path} is inconsistent at operation {format_operation_id(saved.id)}, so it was "
                f"changed or damaged. To repair it: moot repair ({error})",
            ) from error
        if not is_kept:
            yield saved


def _take_undamaged(operations: Sequence[Operation | None], start: int, council: bytes) -> Iterator[Operation]:
    """Yield the operations from position `start` on, up to the first that is damaged or belongs to another council."""
    for operation in islice(operations, start, None):
        if operation is None or operation.council != council:
            return
        yield operation


def _replay_operation(
    store: Store, stored: StoredCouncil | None, add_council: AddCouncil, saved_operation: SavedOperation
) -> bool:
    """Insert a saved operation with all checks.

    Returns False if it belongs to a branch that the user chose to leave.

    stored: its council, or None if this operation founds it.
    add_council: adds a new council to the node.
    """
    envelope = decode_envelope(saved_operation.raw)
    operation = envelope.operation
    if operation.id != saved_operation.id:
        raise Malformed("store", "an operation has a different hash than when it was saved.")
    if stored is None:
        founded = Council.found(envelope, verified=True, choices=branch_choice.load_choices(store, operation.id))
        if not isinstance(founded, Council):
            raise Malformed(founded.rule, founded.message)
        add_council(founded, saved_operation.council).add_loaded(0, [saved_operation])
        return True
    outcome = stored.council.insert(envelope, verified=True)
    if isinstance(outcome, operation_outcomes.WaitingOperation) and outcome.rules:
        raise UnknownRules(outcome.rules)
    if not isinstance(outcome, operation_outcomes.InsertedOperation):
        if stored.council.choices:
            return False
        raise Malformed("store", f"an operation that was accepted before is now {type(outcome).__name__}.")
    stored.add_loaded(outcome.row, [saved_operation])
    return True
