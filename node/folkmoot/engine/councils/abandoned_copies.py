"""Delete the copies of erased attachments in a branch that this node has left, and keeps in order to return to it.

No erasure in the log can name an operation of that branch. An attachment there is deleted if the same key signed an
erased one with the same hash, or if it repeats an erased text. What a decision of that branch may need is spared.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from folkmoot.engine.councils.branch_choice import decode_rival, delete_rival_attachments
from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import ATTACHMENT, Operation, decode_envelope

_QUESTIONS: Final = frozenset({"assembly.call", "assembly.open", "ballot.open"})
_DECIDING: Final = _QUESTIONS | {"motion.move"}
_VERSIONS: Final = frozenset({"proposal.open", "proposal.amend"})
_REPEATING: Final = {"proposal.suggest": "on", "talk.edit": "on", "talk.pass": "source"}
"""The kinds whose text and title repeat another operation's, with the field that names it."""


def list_erased_operations(council: Council) -> set[bytes]:
    """Return the ids of all operations in a council's log that may have erased attachments."""
    derived = (event.operation for event in council.fold.list_derived_erasures())
    return {*council.discussion.erasures, *(id for id, _ in council.head.erased), *council.passes.operations, *derived}


def delete_abandoned_copies(stored: StoredCouncil, store: Store, operations: Iterable[bytes]) -> None:
    """Delete the copies of what is erased from `operations`, which are in the log, in the branches that were left."""
    council = stored.council
    erased = _collect_hashes(stored, operations)
    if not erased:
        return
    rivals = [decode_rival(raw) for _, raw in store.list_rivals(stored.number)]
    needed = _map_needed([one.operation for one in rivals])
    erased_texts = set[bytes]()
    for envelope in sorted(rivals, key=lambda one: one.operation.depth):
        operation = envelope.operation
        indexes = {index for index, one in enumerate(operation.contents) if (operation.author, one.hash) in erased}
        base = operation.body.get(_REPEATING[operation.kind]) if operation.kind in _REPEATING else None
        if isinstance(base, bytes) and (base in erased_texts or council.fold.edit_erasures.has_erased_text(base)):
            indexes |= _read_indexes(operation, "text", "title")
        indexes -= needed.get(operation.id, set())
        if indexes & _read_indexes(operation, "text"):
            erased_texts.add(operation.id)
        attachments = {index for index in indexes if operation.contents[index].sort == ATTACHMENT}
        if attachments:
            delete_rival_attachments(stored, envelope, attachments, store)


def _collect_hashes(stored: StoredCouncil, operations: Iterable[bytes]) -> set[tuple[bytes, bytes]]:
    """Return the signing key and the hash of each erased attachment of these operations."""
    hashes = set[tuple[bytes, bytes]]()
    for data in stored.load_envelopes(list(filter(stored.council.erased, operations)), with_texts=False):
        operation = decode_envelope(data).operation
        indexes = stored.council.erased(operation.id)
        hashes |= {(operation.author, one.hash) for index, one in enumerate(operation.contents) if index in indexes}
    return hashes


def _read_indexes(operation: Operation, *fields: str) -> set[int]:
    """Return the valid indexes in these fields of a body, which may be malformed."""
    values = [operation.body.get(field) for field in fields]
    return {index for index in range(len(operation.contents)) if index in values}


def _map_needed(operations: Sequence[Operation]) -> dict[bytes, set[int]]:
    """Map operations to the indexes of the attachments that a decision may need.

    These are all of a question, and of a version that a motion, ballot or agenda names, and the title that this version
    inherits. This node may lack the end of the branch, so it cannot tell which of them were adopted.
    """
    named = {id for one in operations if one.kind in _DECIDING for id in _list_named(one.body)}
    needed = dict[bytes, set[int]]()
    lenders = set[bytes]()
    for one in sorted(operations, key=lambda one: -one.depth):
        if one.kind in _QUESTIONS or (one.kind in _VERSIONS and one.id in named):
            needed[one.id] = set(range(len(one.contents)))
        elif one.id in lenders:
            needed[one.id] = _read_indexes(one, "title")
        earlier = one.body.get("replaces")
        if one.id in needed and one.body.get("title") is None and isinstance(earlier, bytes):
            lenders.add(earlier)
    return needed


def _list_named(value: object) -> Iterator[bytes]:
    """Yield the ids in a body, except that of a proposal as a whole, which is also that of its first version."""
    if isinstance(value, bytes):
        yield value
    elif isinstance(value, dict):
        yield from _list_named([item for field, item in value.items() if field != "proposal"])
    elif isinstance(value, list):
        for item in value:
            yield from _list_named(item)
