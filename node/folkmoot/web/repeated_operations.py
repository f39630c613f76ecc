"""Recover the operations that were lost when the web server was restored from a backup, or by a rescue.

Phones keep the operations that they signed in the last two weeks, and resubmit them. Most of these depend on operations
that no phone has, such as the teller's. The phone then signs the same content as a new operation. The web server stores
which operation replaces which, so that a reply still refers to the right comment.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from typing import Any, Final, Literal

import msgspec
from litestar import post
from litestar.params import RawBody

from folkmoot import kind_hooks
from folkmoot.api.routes.signed_operations import check_signed, is_text_held, raise_if_rejected
from folkmoot.engine.councils import submission_result
from folkmoot.engine.councils.signed_again import SIGNED_AGAIN_FACT, load_signed_again
from folkmoot.plugins.own_kinds import is_own_kind
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.restored_backup import find_backup_time
from folkmoot.web.log_copies import LOST_HEADER_FACT
from folkmoot.web.open_rescue import find_past_rescue
from folkmoot.web.operations import submit_from_browser
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope, Operation, decode_envelope

_MAX_BYTES: Final = 1 << 20
_REPEATABLE_GROUPS: Final = frozenset({"comment", "motion", "proposal", "talk"})
"""Groups of operations that can be submitted again after a restore. Features add their own.

Votes cannot, since their ballot and its keys may be gone.
"""
_ID_SIZE: Final = 32
_StoredOperations = Mapping[Hashable, list[bytes]]


class RepeatedOperation(msgspec.Struct, frozen=True):
    """The state of an operation that a phone has resubmitted after a restore from backup.

    state: `here` if the web server has it; `sign` if the phone has to sign its content again; `later` if something that
        it refers to is still missing; `ended` if it cannot be repeated.
    named: for `sign`, the ids to replace in its body (old -> new).
    """

    state: Literal["here", "sign", "later", "ended"]
    named: dict[str, str] = {}


@post("/c/{council:str}/again", status_code=200, request_max_body_size=_MAX_BYTES)
async def repeat_operations(visit: VisitDependency, body: RawBody) -> list[RepeatedOperation]:
    """Accept operations that a phone resubmits because a restore from backup may have lost them.

    The body is a CBOR list of envelopes (operations with their attachments). The response says for each whether it is
    stored now, has to be signed again, has to wait, or cannot be recovered.
    """
    envelopes = decode(body, _MAX_BYTES)
    if not isinstance(envelopes, list) or not all(isinstance(envelope, bytes) for envelope in envelopes):
        raise Malformed("operations", "The body must be a list of envelopes.")
    offered = [_decode_own(visit, envelope).operation for envelope in envelopes]
    _note_survivors(visit, offered)
    stored = _index_stored_operations(visit, offered)
    return [await _repeat_operation(visit, envelope, stored) for envelope in envelopes]


async def _repeat_operation(visit: Visit, data: bytes, stored: _StoredOperations) -> RepeatedOperation:
    envelope = _decode_own(visit, data)
    operation = envelope.operation
    replaced = load_signed_again(visit.service, visit.council.id)
    if operation.id in visit.council.dag.rows or operation.id.hex() in replaced:
        return RepeatedOperation("here")
    if not _has_lost_data(visit) or not _is_repeatable(visit, envelope):
        return RepeatedOperation("ended")
    if (twin := _find_stored_twin(operation, replaced, stored)) is not None:
        _note_replacement(visit, operation, twin)
        return RepeatedOperation("here")
    outcome = check_signed(visit.service, envelope) or visit.service.predict_outcome(data)
    if outcome is None and is_text_held(visit.hall.local, operation):
        return RepeatedOperation("later")
    if outcome is None:
        await submit_from_browser(visit.hall, [data])
        return RepeatedOperation("here")
    if not isinstance(outcome, submission_result.WaitingForDependencies):
        return RepeatedOperation("ended")
    new_ids = {id: replaced.get(id.hex(), id.hex()) for id in _list_referenced_ids(operation, replaced)}
    if visit.hall.local.teller.find_possible_sources(visit.council.id) is not None or any(
        bytes.fromhex(new_id) not in visit.council.dag.rows for new_id in new_ids.values()
    ):
        return RepeatedOperation("later")  # Another computer or phone may still have it.
    return RepeatedOperation(
        "sign", {format_operation_id(id): format_operation_id(bytes.fromhex(new_id)) for id, new_id in new_ids.items()}
    )


@post("/c/{council:str}/again/signed", status_code=200, request_max_body_size=_MAX_BYTES)
async def replace_operation(visit: VisitDependency, body: RawBody) -> Accepted:
    """Accept a re-signed copy of an operation that was lost in a restore from backup.

    The body is the CBOR list `[old envelope, new envelope]`. Raises `AccessDenied` if their contents differ.
    """
    async with visit.hall.storage.signing_again_lock:
        return await _replace_once(visit, body)


async def _replace_once(visit: Visit, body: bytes) -> Accepted:
    """Submit the new operation in place of the lost one, unless that is back or was replaced already."""
    envelopes = decode(body, _MAX_BYTES)
    if not isinstance(envelopes, list) or [type(envelope) for envelope in envelopes] != [bytes, bytes]:
        raise Malformed("operations", "The body must be a list of two envelopes.")
    old, new = (_decode_own(visit, envelope) for envelope in envelopes)
    replaced = load_signed_again(visit.service, visit.council.id)
    if old.operation.id.hex() in replaced:
        return Accepted()  # Another window of this browser has already replaced it.
    if old.operation.id in visit.council:
        return Accepted()  # A phone's copy has brought the original.
    if visit.hall.local.teller.find_possible_sources(visit.council.id) is not None:
        raise AccessDenied  # The original may still arrive.
    predicted = visit.service.predict_outcome(envelopes[1])
    if isinstance(predicted, submission_result.AlreadyStored | submission_result.WaitingForDependencies):
        raise AccessDenied  # Only a new operation counts against its author's quota, which has to limit the facts too.
    if not old.operation.signed() or _normalize_content(old, replaced) != _normalize_content(new, {}):
        raise AccessDenied
    _save_replacements(visit, {})  # From now on no late copy is taken, even after a crash.
    raise_if_rejected(*await submit_from_browser(visit.hall, envelopes[1:]))
    _note_replacement(visit, old.operation, new.operation.id)
    return Accepted()


def _note_replacement(visit: Visit, old: Operation, new: bytes) -> None:
    # Other phones compare the two headers before they agree again (`repeated_decisions.js`).
    header = encode([old.header])
    visit.hall.local.service.save_fact(LOST_HEADER_FACT + (visit.council.id + old.id).hex(), header)
    _save_replacements(visit, {old.id.hex(): new.hex()})


def _save_replacements(visit: Visit, more: dict[str, str]) -> None:
    updated = load_signed_again(visit.service, visit.council.id) | more
    visit.hall.local.service.save_fact(SIGNED_AGAIN_FACT + visit.council.id.hex(), msgspec.json.encode(updated))


def _note_survivors(visit: Visit, offered: Sequence[Operation]) -> None:
    """Note that the stored operations which equal a lost one stand for themselves, and so are no copies of it.

    A phone that has to wait only offers the lost ones the next time.
    """
    dag = visit.council.dag
    lost = {_describe_signing(one, {}) for one in offered if one.id not in dag}
    ids = [one.id.hex() for one in offered if one.id in dag and _describe_signing(one, {}) in lost]
    if ids and _has_lost_data(visit):
        _save_replacements(visit, {id: id for id in ids})


def _has_lost_data(visit: Visit) -> bool:
    return bool(find_backup_time(visit.hall) or find_past_rescue(visit.hall.local.service, visit.council.id))


def _index_stored_operations(visit: Visit, offered: Sequence[Operation]) -> _StoredOperations:
    """Return the ids of the stored operations that could be copies of those offered, by what they say.

    offered: all that the phone resubmits. They are signings of their own, so they are left out.
    """
    dag = visit.council.dag
    times = {operation.time for operation in offered if operation.id not in dag}
    if not times or not _has_lost_data(visit):
        return {}
    own = {operation.id for operation in offered}
    ids = [dag.ids[row] for row, time in enumerate(dag.time) if time in times and dag.is_kept(row)]
    stored = defaultdict[Hashable, list[bytes]](list)
    for data in visit.service.load_envelopes(visit.council.id, ids, with_texts=False):
        operation = decode_envelope(data).operation
        if operation.id not in own:
            stored[_describe_signing(operation, {})].append(operation.id)
    return stored


def _find_stored_twin(lost: Operation, replaced: Mapping[str, str], stored: _StoredOperations) -> bytes | None:
    """Return the id of a stored operation that is the same signing as `lost`, or None.

    The web server's note of a replacement is missing after a crash, a repair or a further restore. Each stored
    operation stands for one lost operation at most, since a press can sign equal ones in one millisecond.
    """
    candidates = stored.get(_describe_signing(lost, replaced))
    if not candidates or not lost.signed():
        return None
    taken = {*map(bytes.fromhex, replaced.values()), *lost.deps}
    return next((id for id in candidates if id not in taken), None)


def _describe_signing(operation: Operation, replaced: Mapping[str, str]) -> Hashable:
    body = encode(_replace_ids(operation.body, replaced))
    return operation.author, operation.time, operation.kind, body, operation.contents


def _decode_own(visit: Visit, data: bytes) -> Envelope:
    """Decode a signed operation with its attachments.

    Raises `AccessDenied` unless its author is the reader's device and it belongs to the visited council.
    """
    envelope = decode_envelope(data)
    if (envelope.operation.council, envelope.operation.author) != (visit.council.id, visit.device):
        raise AccessDenied
    return envelope


def _is_repeatable(visit: Visit, envelope: Envelope) -> bool:
    """Return whether an operation that was lost in a restore from backup may be submitted again.

    Its kind has to allow that, its deadline (`until`), if any, must not have passed, and no attachment may be missing.
    """
    operation = envelope.operation
    if is_own_kind(operation.kind):
        return None not in envelope.contents
    until = operation.body.get("until")
    groups = _REPEATABLE_GROUPS.union(*(rules.repeatable_groups for rules in kind_hooks.kind_rules.values))
    return (
        operation.kind.partition(".")[0] in groups
        and not any(operation.kind in rules.unrepeatable for rules in kind_hooks.kind_rules.values)
        and not (isinstance(until, int) and until <= visit.hall.local.clock())
        and None not in envelope.contents
    )


def _list_referenced_ids(operation: Operation, replaced: Mapping[str, str]) -> Iterator[bytes]:
    """Yield the ids of the other operations that the body of `operation` refers to, such as a comment that it answers.

    replaced: old id -> new id of the operations that were signed again after a restore from backup.
    """
    return (id for id in _list_ids(operation.body) if id in operation.deps or id.hex() in replaced)


def _list_ids(value: Any) -> Iterator[bytes]:
    if isinstance(value, bytes) and len(value) == _ID_SIZE:
        yield value
    elif isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _list_ids(item)


def _normalize_content(envelope: Envelope, replaced: Mapping[str, str]) -> tuple[object, ...]:
    """Return an operation's time, kind, body and attachments, for checking that a re-signed copy says the same.

    replaced: old id -> new id of the operations that were signed again earlier. These ids are substituted in the body.
    """
    operation = envelope.operation
    contents = [None if content is None else (bool(content.salt), content.data) for content in envelope.contents]
    body = _replace_ids(operation.body, replaced)
    if any(operation.kind.partition(".")[0] in rules.sorted_groups for rules in kind_hooks.kind_rules.values):
        # The new ids sort differently.
        body = {name: sorted(value) if isinstance(value, list) else value for name, value in body.items()}
    return operation.time, operation.kind, body, contents


def _replace_ids(value: Any, replaced: Mapping[str, str]) -> Any:
    if isinstance(value, bytes):
        return bytes.fromhex(replaced.get(value.hex(), value.hex()))
    if isinstance(value, dict):
        return {name: _replace_ids(item, replaced) for name, item in value.items()}
    return [_replace_ids(item, replaced) for item in value] if isinstance(value, list) else value


ROUTES = [repeat_operations, replace_operation]
