"""The operations signed in a member's name, by device, so that members notice any that they did not sign."""

from array import array
from collections.abc import Iterator, Sequence
from typing import Any, Final
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import proposal_title, signed_at
from folkmoot.views.messages.json_data import to_json_value
from folkmoot.views.messages.operations import describe_operation
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.members.own_nodes import (
    list_own_nodes,
    list_personal_nodes,
    map_latest_rekeys,
    map_node_removals,
)
from folkmoot.views.schemas.news import DeedAnswer, DeviceAnswer, OwnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_FIRST_USE_MS: Final = 7 * DAY_MS


def build_signed_operations(service: CouncilSource, council: Council, me: bytes, most: int = 20) -> OwnAnswer:
    """Return the devices of the membership `me`, each with the `most` latest operations that it signed."""
    standings = [
        standing
        for standing in council.standings.all
        if standing.role in ("device", "program") and standing.membership == me
    ]
    signed = {standing.number: _list_signed_rows(council, standing.number) for standing in standings}
    ids = council.dag.ids
    links = council.branch.links
    names = PeopleNames(service, council)
    devices = [
        DeviceAnswer(
            device=format_did_key(standing.key),
            since=signed_at(service, council, links[standing.since].operation),
            until=None if standing.until is None else signed_at(service, council, links[standing.until].operation),
            signed=len(signed[standing.number]),
            deeds=[_build_deed(service, council, names, ids[row]) for row in reversed(signed[standing.number][-most:])],
            kinds=list(standing.kinds) if standing.role == "program" else None,
        )
        for standing in standings
    ]
    devices.sort(key=lambda row: (row.until is not None, -row.since, row.device))
    old = {format_node_key(node): format_did_key(by) for node, by in map_old_nodes(service, council, me).items()}
    nodes = tuple(replace(one, removed_by=old.get(one.peer)) for one in list_own_nodes(council, me, service.node))
    return OwnAnswer(
        membership=format_operation_id(me), devices=devices, nodes=nodes, node_removals=map_node_removals(council, me)
    )


def map_old_nodes(service: CouncilSource, council: Council, me: bytes) -> dict[bytes, bytes]:
    """Map each personal node that a member listed before she got new keys to the new device, which is to remove it.

    Empty once that device has been in use for a week: what is left then, she has chosen to keep.
    """
    rekey = map_latest_rekeys(council).get(me)
    if rekey is None or not (nodes := list_personal_nodes(council, me, service.node, rekey.epoch)):
        return {}
    standing = council.standings.at(rekey.device, council.head.number)
    if standing is None:
        return {}
    week_ago = service.clock() - _FIRST_USE_MS
    for row in _list_signed_rows(council, standing.number):
        envelope = service.find_envelope(council.id, council.dag.ids[row])
        kind = None if envelope is None else envelope.operation.kind
        # A new computer lists its own node before it has the log, which may arrive much later.
        if kind != "node.enrol" and council.dag.time[row] < week_ago:
            return {}
        if envelope is not None and kind == "node.revoke":  # No epoch may have recorded it yet.
            nodes = [node for node in nodes if node != envelope.operation.body["node"]]
    return dict.fromkeys(nodes, rekey.device)


def find_first_signature(council: Council, me: bytes) -> int | None:
    """Return when one of a member's devices first signed anything, by its own clock, in ms. None if none has."""
    devices = (one for one in council.standings.all if one.role == "device" and one.membership == me)
    return next((council.dag.time[row] for one in devices for row in _list_signed_rows(council, one.number)), None)


class _DeviceRows:
    """The positions in the log of the operations that one device signed.

    until: how many positions have been searched.
    """

    def __init__(self) -> None:
        self.until = 0
        self.rows = array("I")


_ROW_CACHE: "WeakKeyDictionary[Council, dict[int, _DeviceRows]]" = WeakKeyDictionary()
"""The operations that each device signed. The second key is the number of the device's right to sign for a membership.

The cache is only extended, since operations never move to another position in the log.
"""


def _list_signed_rows(council: Council, standing: int) -> Sequence[int]:
    """Return the positions in the log of the operations that a device signed, in the order in which they arrived.

    Dropped operations are left out.

    standing: identifies the device by its `Standing.number`. A standing is the right of one key to sign for one
        membership, and the log stores this number with each operation.
    """
    dag = council.dag
    cached = _ROW_CACHE.setdefault(council, {}).setdefault(standing, _DeviceRows())
    cached.rows.extend(cached.until + index for index in _find_positions(dag.standing[cached.until :], standing))
    cached.until = len(dag.standing)
    if len(dag.rows) == len(dag.ids):
        return cached.rows
    return [row for row in cached.rows if dag.rows.get(dag.ids[row]) == row]


def _find_positions(values: "array[int]", number: int) -> Iterator[int]:
    """Yield the indexes at which `number` occurs in an array. Searching the raw bytes is much faster than a loop."""
    data = values.tobytes()
    width = values.itemsize
    needle = array(values.typecode, [number]).tobytes()
    offset = data.find(needle)
    while offset >= 0:
        if offset % width:
            offset = data.find(needle, offset + 1)  # The match is misaligned: it spans two numbers.
            continue
        yield offset // width
        offset = data.find(needle, offset + width)


def _build_deed(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> DeedAnswer:
    envelope = service.find_envelope(council.id, id)
    assert envelope is not None, "what is in the log is here"
    operation = envelope.operation
    subject, title = _find_subject(service, council, id, operation.body)
    return DeedAnswer(
        operation=format_operation_id(id),
        kind=operation.kind,
        time=operation.time,
        about=None if subject is None else format_operation_id(subject),
        title=title,
        choice=to_json_value(operation.body.get("choice")) if operation.kind == "ballot.cast" else None,
        words=describe_operation(service, council, id, operation.kind, names),
    )


def _find_subject(service: CouncilSource, council: Council, id: bytes, body: Any) -> tuple[bytes | None, str | None]:
    """Return the id and the title of the proposal or ballot that an operation is about, or two Nones."""
    discussion = council.discussion
    effect = body.get("effect")
    # In a malformed body, these fields can have other types.
    ids = {field: value for field, value in body.items() if isinstance(value, bytes)}
    candidates = [id, *(ids.get(field) for field in ("ballot", "proposal", "on"))]
    if isinstance(effect, dict) and isinstance(adopted := effect.get("proposal"), bytes):
        candidates.append(adopted)
    motion = council.motions.get(ids.get("motion") or ids.get("on") or b"")
    candidates += [getattr(getattr(motion.body, "effect", None), "proposal", None)] if motion is not None else []
    while (remark := discussion.remarks.get(candidates[-1] or b"")) is not None:
        candidates.append(remark.on)  # A reply has the same subject as the comment that it answers.
    for candidate in candidates:
        if (ballot := council.ballot_box.ballots.get(candidate or b"")) is not None:
            return ballot.id, find_ballot_title(service, council, ballot)
        if (proposal := discussion.proposals.get(discussion.proposal_of.get(candidate or b"", b""))) is not None:
            return proposal.id, proposal_title(service, council, proposal)
    return None, None
