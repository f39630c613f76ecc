"""Read a council for a plug-in: its members, and the operations of the plug-in's kinds.

The fold ignores these operations, so they are found in the stored log. Nothing about them is written to the disk: a
plug-in that is installed later reads everything that was signed before.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta, tzinfo
from functools import cached_property, partial
from typing import Any, Final
from weakref import WeakKeyDictionary

import msgspec

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.dates import today
from folkmoot.plugins.fields import create_body
from folkmoot.plugins.interface import Entry, Kind, Member, Plugin
from folkmoot.plugins.loading import run_isolated
from folkmoot.plugins.own_kinds import decode_fields
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import ATTACHMENT, Envelope, decode_envelope

_ROWS_AT_ONCE: Final = 2000
_UNIX_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)


@dataclass(slots=True)
class _Record:
    """An operation of one of a plug-in's kinds.

    row: its position in the log.
    attachments: the indexes that an erasure names to delete it: those of its attachments, or 0 if it has none.
    is_read: whether `body` is final. It is not while an attachment is missing.
    body: an instance of the kind's class, or None if the operation does not fit it.
    """

    id: bytes
    id_text: str
    row: int
    kind: Kind
    attachments: tuple[int, ...]
    is_read: bool = False
    body: object = None


@dataclass(slots=True)
class _Index:
    """A plug-in's operations among the first `scanned` rows of a log, in log order."""

    scanned: int = 0
    records: list[_Record] = field(default_factory=list)


_INDEXES: "WeakKeyDictionary[Council, dict[Plugin, _Index]]" = WeakKeyDictionary()


class CouncilView:
    """A council as one plug-in reads it. This implements `folkmoot.plugins.interface.Council`, which has the contract.

    zone: the time zone in which days begin; None for the computer's own.
    """

    def __init__(self, service: CouncilSource, council: Council, plugin: Plugin, zone: tzinfo | None = None) -> None:
        self._service = service
        self._council = council
        self._plugin = plugin
        self._zone = zone
        self._names = PeopleNames(service, council)
        self._members: dict[bytes, Member] = {}
        self.id = format_operation_id(council.id)
        self.name = collapse_spaces(council.charter.name)

    @cached_property
    def members(self) -> Sequence[Member]:
        """The current members, sorted by name."""
        return sorted(map(self.get_member, self._council.head.members), key=lambda member: member.name.casefold())

    @property
    def today(self) -> date:
        """The present day."""
        return today(self._service.clock(), self._zone)

    def get_member(self, membership: bytes) -> Member:
        """Return a current or former member."""
        if membership not in self._members:
            name = self._names.person(membership).name
            is_current = membership in self._council.head.members
            self._members[membership] = Member(format_operation_id(membership), name, is_current)
        return self._members[membership]

    def entries(self, *kinds: type[Any]) -> list[Entry[Any]]:
        """Return the readable entries of these kinds, or of all, in log order."""
        council = self._council
        dag = self._council.dag
        if unknown := {*kinds} - {kind.body for kind in self._plugin.declarations.kinds.values()}:
            raise TypeError(f"{unknown.pop()!r} is not a class that this plug-in has registered as a kind.")
        entries = list[Entry[Any]]()
        for record in self._records:
            is_kept = dag.rows.get(record.id) == record.row and dag.is_kept(record.row)
            if not is_kept or (kinds and record.kind.body not in kinds):
                continue
            author = council.membership_of(record.id)
            if author is not None and (body := self._load_body(record)) is not None:
                time = _UNIX_EPOCH + timedelta(milliseconds=min(dag.time[record.row], LAST_CALENDAR_TIME))
                entries.append(Entry(record.id_text, self.get_member(author), time, body))
        return entries

    def list_attachments(self, entry: str) -> tuple[int, ...]:
        """Return the indexes that an erasure has to name to delete the entry with this id."""
        return self._attachments.get(entry, ())

    @cached_property
    def _attachments(self) -> dict[str, tuple[int, ...]]:
        return {record.id_text: record.attachments for record in self._records}

    @cached_property
    def _records(self) -> list[_Record]:
        """The plug-in's operations in log order. Only the rows that were added since the last time are read."""
        dag = self._council.dag
        index = _INDEXES.setdefault(self._council, {}).setdefault(self._plugin, _Index())
        kinds = {kind.name: kind for kind in self._plugin.declarations.kinds.values()}
        prefix = f"{self._plugin.domain}.".encode()
        known = len(index.records)
        while kinds and index.scanned < len(dag.ids):
            rows = range(index.scanned, min(index.scanned + _ROWS_AT_ONCE, len(dag.ids)))
            ids = [dag.ids[row] for row in rows if dag.rows.get(dag.ids[row]) == row]
            stored = self._service.load_envelopes(self._council.id, ids, with_texts=False)
            for operation in (decode_envelope(raw).operation for raw in stored if prefix in raw):
                if operation.kind in kinds:
                    id = operation.id
                    attached = tuple(n for n, content in enumerate(operation.contents) if content.sort == ATTACHMENT)
                    record = _Record(id, format_operation_id(id), dag.rows[id], kinds[operation.kind], attached or (0,))
                    index.records.append(record)
            index.scanned = rows.stop
        if len(index.records) > known:
            index.records.sort(key=lambda record: (dag.depth[record.row], record.id))
        return index.records

    def _load_body(self, record: _Record) -> object:
        council = self._council
        if council.discussion.erased(record.id) or any(
            (record.id, n) in council.head.erased for n in record.attachments
        ):
            record.body = None
            record.is_read = False
        elif not record.is_read and (envelope := self._service.find_envelope(council.id, record.id)) is not None:
            task = f"checking an operation of the kind {record.kind.name}"
            parse = partial(_parse, record.kind, envelope)
            record.body = run_isolated(self._service.faults, self._plugin, task, parse)
            record.is_read = None not in envelope.contents
        return record.body


def _parse(kind: Kind, envelope: Envelope) -> object:
    """Return an operation's body as an instance of its kind's class, or None if it does not fit."""
    try:
        return create_body(kind.body, decode_fields(envelope, kind.fields))
    except (Malformed, msgspec.ValidationError):
        return None  # Any member can sign anything, so this is no fault.
