"""Faults that are planted in the real code, to show that the laws find them. Each lasts for a `with` block."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from math import inf
from unittest.mock import patch

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p import sync_session
from folkmoot.engine.p2p.sync import Syncer
from folkmoot.engine.p2p.sync_session import SyncSession
from folkmoot_protocol.council.core import CoreCouncil
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.errors import Malformed
from tests.support.councils.small_councils import World
from tests.support.replication.small_caps import LIMBO


@contextmanager
def _trim_in_insert() -> Iterator[None]:
    build_outcome = CoreCouncil._build_outcome

    def build_and_trim(council, row, *events):
        outcome = build_outcome(council, row, *events)
        all_events = (*outcome.events, *council.trim_limbo())
        return InsertedOperation(row, outcome.epoch, council.dag.is_kept(row), all_events)

    # The nodes are compared with the world, so it must not have the fault.
    insert_untrimmed = patch(LIMBO, inf)(World.insert)
    with patch.object(CoreCouncil, "_build_outcome", build_and_trim), patch.object(World, "insert", insert_untrimmed):
        yield


def _never_trim() -> AbstractContextManager:
    return patch.object(CouncilService, "trim_limbo", lambda *_: None)


def _let_sources_read() -> AbstractContextManager:
    return patch.object(SyncSession, "_is_allowed", SyncSession._is_reader_or_source)


def _let_former_members_read() -> AbstractContextManager:
    def list_all_readers(service, council):
        return frozenset(node for number in range(council.head.number + 1) for node in council.entitled_at(number))

    return patch.object(CouncilService, "list_readers", list_all_readers)


def _greet_with_latest_epochs_only() -> AbstractContextManager:
    build_hello = SyncSession._build_hello
    return patch.object(SyncSession, "_build_hello", lambda session, since=0, until=None: build_hello(session, since))


def _count_useful_bytes() -> AbstractContextManager:
    take_to_end = SyncSession._take_to_end

    async def take_with_limit(session, frame):
        take_operations = session._take_operations
        bytes_left = sync_session._MAX_EPOCH_BYTES

        async def count_and_take(operations):
            nonlocal bytes_left
            bytes_left -= sum(map(len, operations.envelopes))
            if bytes_left < 0:
                raise Malformed("sync-bring", "the peer sent too many bytes.")
            return await take_operations(operations)

        with patch.object(session, "_take_operations", count_and_take):
            return await take_to_end(session, frame)

    return patch.object(SyncSession, "_take_to_end", take_with_limit)


def _hurry_for_lost_files() -> AbstractContextManager:
    choose_round = Syncer._choose_round

    def choose_eagerly(syncer, council):
        if syncer._service.list_missing_attachments(council, 1):
            return syncer._sample_peers(council)
        return choose_round(syncer, council)

    return patch.object(Syncer, "_choose_round", choose_eagerly)


FAULTS = {
    "insert trims": _trim_in_insert,
    "nothing trims": _never_trim,
    "sources read": _let_sources_read,
    "former members read": _let_former_members_read,
    "latest epochs only": _greet_with_latest_epochs_only,
    "useful bytes count": _count_useful_bytes,
    "lost files hurry": _hurry_for_lost_files,
}
