"""The law of undoing: an operation that the log drops leaves no trace in the fold, and comes back as it was.

The law compares every attribute of every object that the fold can reach, so it need not be told of a new table.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence, Set
from functools import cache

from sortedcontainers import SortedList

from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import Branch, BranchEpoch
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.membership.write_access import Standings
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.voting.all_ballots import REQUESTS_TO_TELLERS
from folkmoot_protocol.log.dag import Dag
from folkmoot_protocol.log.operation import Envelope, Operation

from .operation_delivery import build_replica

__all__ = ["find_undoing_faults"]

_INPUTS = (Dag, Standings, Branch, BranchEpoch, Charter, Member)
"""The fold only reads these."""
_CATEGORIES = {
    "plain": (bytes, int, str, type(None)),
    "mapping": Mapping,
    "set": Set,
    "sequence": (Sequence, SortedList),
    "opaque": (Callable, *_INPUTS),
}
_EMPTY = ((), frozenset())
_NEVER_UNDONE = {"council.found", "council.epoch"}
_BOOKKEEPING = {
    # These tell readers that something has changed.
    "object.changes",
    "CoreFold.news",
    "BallotBox.changed",
    "BallotBox.results",
    "BallotResult._discarded",
    "Ledger._outdated",
    "Signups._unchecked",
    "UnabsorbedOperations.ordered_count",
    # These are caches, which checking an operation can fill.
    "AccountingRights._change_epochs",
    "AccountingRights._has_elected",
    "AccountingRights._joined",
    "AccountingRights._seen",
    "AccountingRights._treasurers",
    "BallotBox.checked",
    "BallotCount._counted",
    "BallotCount._records",
    "BallotRoll._terms",
    "BallotVotes._answers",
    "Book._is_sorted",
    "CloseAttempt._outcomes",
    "Electorate._memberships_by_person",
    "SecretVotes._opened",
    "SecretVotes.checked",
    "Standpoints._accepted",
    "UnabsorbedOperations._tally",
    # These also get an entry each time that an operation returns. Their readers skip dropped ones.
    "BallotKeyRegister._used",
    "RepeatedEntries._index",
    "RepeatedEntries._unindexed",
    "Standpoints._reports",
}
"""The attributes that are never compared, each named after a class of its owner."""
_OUTLIVING = {
    # The operation may return, and the node still has its attachments.
    "CoreFold._limbo",
    "CoreFold.without_effect",
    "Passes._attachments",
    # A teller's close can still refer to a dropped vote, instruction or appointment.
    "BallotVotes._all_casts",
    "BallotVotes.enrolments",
    "ItemBallot._all_proxy_votes",
    "Proxies._revisions",
    "Proxies.all",
    "SecretVotes.sealed",
    "Standpoints._standpoint_by_operation",
    "Standpoints._standpoints",
    # These only list candidates, which their readers check.
    "BallotBox.promised",
    "Signups._confirmations",
    # A teller's message is only dropped after its term, when the epoch that it was about is agreed.
    "BallotBox.epochs",
}
"""The attributes that may keep a dropped operation."""

_State = Counter[tuple[type, str, Hashable]]


@cache
def _list_slots(cls: type) -> list[str]:
    return [name for base in cls.__mro__ for name in vars(base).get("__slots__", ())]


@cache
def _list_names(cls: type, attribute: str) -> set[str]:
    return {f"{base.__name__}.{attribute}" for base in cls.__mro__}


@cache
def _classify_type(cls: type) -> str:
    """Return how values of a class are compared. Checks against abstract classes are too slow for each value."""
    for category, classes in _CATEGORIES.items():
        if issubclass(cls, classes):
            return category
    return "own" if cls.__module__.startswith("folkmoot_protocol.") else "foreign"


def _describe(council: Council, skipped: Set[str]) -> _State:
    """Count `(class, attribute, value)` over all objects in the fold. An empty entry counts as no entry."""
    objects, seen = [council.fold], {id(council.fold)}

    def freeze(value: object) -> Hashable:
        match _classify_type(type(value)):
            case "plain":
                return value
            case "sequence":
                return tuple(map(freeze, value))
            case "mapping":
                entries = [(key, freeze(entry)) for key, entry in value.items()]
                return frozenset([(freeze(key), entry) for key, entry in entries if entry not in _EMPTY])
            case "set":
                return frozenset(map(freeze, value))
            case "foreign":
                return repr(value)
            case "own" if id(value) not in seen:
                seen.add(id(value))
                objects.append(value)
        return type(value)

    return Counter(
        (type(owner), name, freeze(getattr(owner, name)))
        for owner in objects  # `freeze` appends to this list.
        for name in (*getattr(owner, "__dict__", ()), *_list_slots(type(owner)))
        if skipped.isdisjoint(_list_names(type(owner), name))
    )


def _list_differences(one: _State, other: _State) -> list[str]:
    if one.items() == other.items():
        return []
    return sorted({f"{cls.__name__}.{name}" for cls, name, _ in (one - other) + (other - one)})


def _check_operation(council: Council, envelope: Envelope) -> Iterator[str]:
    """Insert an operation, let the log drop it and keep it again, and yield what is wrong after each step."""
    kind, dag = envelope.operation.kind, council.dag
    before = _describe(council, _BOOKKEEPING | _OUTLIVING)
    row = council.insert(envelope, verified=True).row
    after = _describe(council, _BOOKKEEPING)
    dag.set_root(row, False)
    council.fold.settle()
    for table in _list_differences(before, _describe(council, _BOOKKEEPING | _OUTLIVING)):
        yield f"{kind} is not undone in {table}"
    dag.set_root(row, True)
    council.fold.settle()
    for table in _list_differences(after, _describe(council, _BOOKKEEPING)):
        yield f"{kind} does not return to {table}"


def _find_shape(council: Council, operation: Operation, operations: Mapping[bytes, Operation]) -> Hashable:
    """Return what decides which tables an operation fills: its kind, verdict and fields, and what these refer to."""
    if operation.id in council.without_effect:
        return operation.kind, council.without_effect[operation.id] in REQUESTS_TO_TELLERS

    def classify(value: object) -> Hashable:
        if isinstance(value, bytes) and value in operations:
            named = operations[value]
            return named.kind, classify(named.body.get("effect")), bool(named.body.get("secret"))
        return value.get("kind") if isinstance(value, Mapping) else bool(value)

    fields = frozenset((name, classify(value)) for name, value in operation.body.items())
    # Undoing one teller's receipt or signature rebuilds a table from those of the others.
    teller = operation.author if operation.kind in ("teller.seen", "teller.count") else None
    return operation.kind, fields, teller


def find_undoing_faults(logs: Iterable[Sequence[Envelope]]) -> Iterator[str]:
    """Yield each table that breaks the law, and each kind of which the logs have no operation with an effect.

    Of similar operations, only the first is checked.

    logs: each in a causal order.
    """
    unchecked, shapes = OPERATION_KINDS.keys() - _NEVER_UNDONE, set()
    for founding, *rest in logs:
        whole, council = build_replica(founding, rest), build_replica(founding)
        council.book.units()  # Until the accounts are read, their operations wait in a queue.
        operations = {envelope.operation.id: envelope.operation for envelope in rest}
        for envelope in rest:
            operation = envelope.operation
            shape = _find_shape(whole, operation, operations)
            is_kept = whole.dag.is_kept(whole.dag.rows[operation.id])
            if shape in shapes or operation.kind in _NEVER_UNDONE or not is_kept:
                council.insert(envelope, verified=True)
                continue
            shapes.add(shape)
            if operation.id not in whole.without_effect:
                unchecked.discard(operation.kind)
            yield from _check_operation(council, envelope)
    yield from (f"no log has a valid {kind}" for kind in sorted(unchecked))
