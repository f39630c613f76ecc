"""Open a data folder, and create the parts of a node that need no network."""

import contextlib
import gc
import logging
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.intake_metrics import ArrivalCounts
from folkmoot.engine.councils.rules_offer import record_rules_offer
from folkmoot.engine.councils.signature_pool import SignaturePool, get_default_pool_size
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.home.start_progress import StartProgress
from folkmoot.engine.home.start_record import (
    ShutdownKind,
    ShutdownRecord,
    check_database_present,
    load_node_keys,
    record_start,
    record_teller_key,
)
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.storage.snapshot_store import SnapshotStore
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.ballot_key_file import BallotKeyFile
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.restored_teller import RecoveryTimeouts
from folkmoot.engine.tellers.teller import Teller
from folkmoot.errors import NeedsWriting, Refused, StoreFailed
from folkmoot.runtime.startup.home_lock import lock_home
from folkmoot.runtime.startup.protocol_version import check_protocol_version
from folkmoot.support.isolated_tasks import flatten_exceptions
from folkmoot.support.library_check import check_libsodium
from folkmoot.support.system import read_steady_clock, read_wall_clock
from folkmoot_protocol.keys import derive_public_key

log = logging.getLogger("folkmoot")


@dataclass(frozen=True, slots=True)
class StoredState:
    """What a node has loaded from its data folder: its keys, its councils, and the teller that counts their votes."""

    keys: NodeKeys
    store: Store
    clock: Clock
    arrival_counts: ArrivalCounts
    signature_pool: SignaturePool
    service: CouncilService
    teller: Teller


@contextmanager
def open_stored_state(
    config: Config,
    clock: Callable[[], int],
    intervals: RetryIntervals,
    report: Callable[[StartProgress], None],
    *,
    rests: bool,
    passive: bool,
) -> Iterator[StoredState]:
    """Lock a data folder and load its councils. When the context ends, close the database and record the shutdown.

    After a clean stop, the councils' states are cached too.

    Raise `Refused` if the folder is in use, or its database or a library is unusable. `folkmoot.runtime.run.open_node`
    explains the arguments, and `passive_node.py` what `passive` means.
    """
    check_protocol_version()
    check_libsodium()
    config.prepare()
    with lock_home(config) as killed_pid, contextlib.ExitStack() as after_shutdown:
        report(StartProgress(0, 0))
        with contextlib.suppress(OSError):  # If the disk is full, the database reports that more clearly.
            config.lock_path.write_bytes(b"%d" % os.getpid())
        if killed_pid is not None:
            log.warning(
                "The node that ran here before (process %d) did not stop by itself: it was killed, the computer ran out of "
                "memory or lost power, or the lines above give the cause. Nothing that it had accepted was lost.",
                killed_pid,
            )
        if (refusal := check_database_present(config)) is not None:
            raise refusal
        shutdown_record = ShutdownRecord(config)
        try:
            store = Store(config.database_path)
        except Refused:
            shutdown_record.record_shutdown()
            raise
        try:
            keys = load_node_keys(config, store)
            node_key = derive_public_key(keys.host_seed)
            teller_key = derive_public_key(keys.teller_seed)
            node_clock = _create_clock(config, store, clock, saves=not passive)
            arrival_counts = ArrivalCounts()
            faults = arrival_counts.faults
            pool_size = 0 if passive else config.settings.examiners
            signature_pool = SignaturePool(
                pool_size if isinstance(pool_size, int) else get_default_pool_size(), faults=faults
            )
            service = CouncilService(store, clock, node_key, teller_key, signature_pool=signature_pool, faults=faults)
            _load_councils(service, report)
            shutdown_kind = shutdown_record.classify(config, store)
            teller = Teller(
                service,
                store,
                keys.teller_seed,
                restored=shutdown_kind is ShutdownKind.COPIED,
                cut_off=shutdown_kind is ShutdownKind.CUT_OFF,
                clock=node_clock,
                ballot_keys=BallotKeyFile(config.home),
                faults=faults,
                patience=RecoveryTimeouts(intervals.recall, intervals.recall_most),
                asks_parents=not rests,
                rests=rests,
            )
            if not passive:
                record_start(config, store, node_key)
                record_teller_key(store, node_key, teller_key, service.councils.values())
                record_rules_offer(store, clock())
                shutdown_record.mark_handled()
            after_shutdown.enter_context(_saving_states(service))  # A kill during that must not look like a crash.
            yield StoredState(keys, store, node_clock, arrival_counts, signature_pool, service, teller)
        finally:
            store.close()
            shutdown_record.record_shutdown()


@contextmanager
def open_snapshot_state(
    config: Config, clock: Callable[[], int], report: Callable[[StartProgress], None]
) -> Iterator[StoredState]:
    """Load the councils of a data folder without locking it, or changing anything but the cache of their states.

    Raise `NeedsWriting` if only a copy can be loaded, and `Refused` if the database or libsodium is unusable.
    """
    check_protocol_version()
    check_libsodium()
    if not config.node_key_path.exists():
        raise NeedsWriting("node-key-lost", f"{config.node_key_path} is missing.")
    with contextlib.closing(SnapshotStore(config.database_path)) as store:
        keys = load_node_keys(config, store)
        counts = ArrivalCounts()
        node_key = derive_public_key(keys.host_seed)
        teller_key = derive_public_key(keys.teller_seed)
        node_clock = _create_clock(config, store, clock, saves=False)
        pool = SignaturePool(0, faults=counts.faults)
        service = CouncilService(store, clock, node_key, teller_key, signature_pool=pool, faults=counts.faults)
        try:
            _load_councils(service, report)
        finally:
            store.check_unchanged()  # A change can look like a damaged log.
        teller = Teller(service, store, keys.teller_seed, clock=node_clock, faults=counts.faults)
        yield StoredState(keys, store, node_clock, counts, pool, service, teller)


@contextmanager
def _saving_states(service: CouncilService) -> Iterator[None]:
    """Cache the councils' states if the block ends normally or is cancelled, which is how a node is stopped."""
    try:
        yield
    except BaseException as error:
        if all(isinstance(cause, trio.Cancelled) for cause in flatten_exceptions(error)):
            service.save_states()
        raise
    service.save_states()


def _load_councils(service: CouncilService, report: Callable[[StartProgress], None]) -> None:
    load_start = time.monotonic()
    try:
        count = service.load(lambda checked, total: report(StartProgress(checked, total)))
        # The loaded logs are never freed. Scanning them would pause the node for about 30 ms per collection.
        gc.freeze()
    except StoreFailed as error:
        raise Refused("store", str(error)) from error
    log.info("%d operations of %d councils in %.1f s", count, len(service.councils), time.monotonic() - load_start)


def _create_clock(config: Config, store: Store, now: Callable[[], int], *, saves: bool) -> Clock:
    is_simulated = now is not read_wall_clock
    steady_clock = now if is_simulated else read_steady_clock
    return Clock(store, now, steady_clock, saves=saves, is_host=config.settings.rooms > 0, is_simulated=is_simulated)
