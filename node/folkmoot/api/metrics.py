"""Prometheus metrics, collected when they are requested.

Nothing is measured in between, so monitoring costs nothing. The names are listed in docs/reference/files.md, and do not
change.
"""

import shutil
from collections.abc import Iterator
from typing import TYPE_CHECKING

from prometheus_client import CollectorRegistry, ProcessCollector
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily
from prometheus_client.exposition import CONTENT_TYPE_PLAIN_0_0_4, generate_latest

from folkmoot.engine.councils.join_requests import OPEN_STATES
from folkmoot.engine.home.backup_reminder import find_last_backup_time, find_last_copy_time
from folkmoot.engine.p2p.sync_messages import PROTOCOL_VERSION
from folkmoot.support.build import COMMIT, get_version
from folkmoot.support.isolated_tasks import PART_DESCRIPTIONS
from folkmoot_protocol.ids import format_operation_id

if TYPE_CHECKING:
    from prometheus_client.core import Metric

    from folkmoot.engine.context import NodeContext

CONTENT_TYPE = CONTENT_TYPE_PLAIN_0_0_4


def format_metrics(local: "NodeContext") -> bytes:
    """Return the node's metrics, such as peers, disk space and CPU time, in the Prometheus text format."""
    registry = CollectorRegistry(auto_describe=False)
    registry.register(_NodeCollector(local))
    ProcessCollector(registry=registry)
    return generate_latest(registry)


class _NodeCollector:
    def __init__(self, local: "NodeContext") -> None:
        self._local = local

    def collect(self) -> "Iterator[Metric]":
        """Yield the node's current Prometheus metrics, such as connected peers, disk usage and each council's size."""
        local = self._local
        yield _build_gauge(
            "folkmoot_info", "Always 1.", 1, version=get_version(), protocol=str(PROTOCOL_VERSION), commit=COMMIT or ""
        )
        yield _build_gauge(
            "folkmoot_start_time_seconds", "When the node started, since 1970.", local.corrected_start / 1000
        )
        yield _build_gauge(
            "folkmoot_peers_connected", "Peers that are connected.", len(local.network.list_connected_peers())
        )
        yield _build_gauge(
            "folkmoot_peers_known", "Peers whose addresses are known.", len(local.network.list_known_peers())
        )
        yield _build_gauge(
            "folkmoot_peers_kept_away", "Peers that are blocked.", len(local.network.list_blocked_peers())
        )
        yield _build_gauge("folkmoot_storage_bytes", "Bytes of the database.", local.service.disk_bytes())
        yield _build_gauge(
            "folkmoot_disk_free_bytes", "Free bytes on its disk.", shutil.disk_usage(local.config.home).free
        )
        yield _build_gauge(
            "folkmoot_clock_doubtful", "1 while the clock is wrong.", local.clock.find_doubt() is not None
        )
        backup = find_last_backup_time(local.config) or 0
        copy = find_last_copy_time(local.config) or 0
        yield _build_gauge("folkmoot_backup_time_seconds", "When the last backup was made, or 0.", backup / 1000)
        yield _build_gauge("folkmoot_backup_copy_time_seconds", "The same, for another disk.", copy / 1000)
        joining = sum(pending.state in OPEN_STATES for pending in local.service.list_pending_joins())
        yield _build_gauge("folkmoot_joining", "Requests to join that are not settled.", joining)
        saved = CounterMetricFamily("folkmoot_operations_saved", "Operations saved since the start.", labels=["source"])
        for source in ("here", "peer"):
            saved.add_metric([source], local.arrival_counts.saved_from[source])
        yield saved
        yield CounterMetricFamily(
            "folkmoot_lacking",
            "How often something came that builds on what is not here.",
            local.arrival_counts.missing_count,
        )
        faults = CounterMetricFamily("folkmoot_faults", "Faults that ended alone since the start.", labels=["part"])
        for part in PART_DESCRIPTIONS:
            faults.add_metric([part], local.arrival_counts.faults.counts[part])
        yield faults
        yield from self._collect_councils()

    def _collect_councils(self) -> "Iterator[Metric]":
        descriptions = {
            "operations": "Operations in the logs.",
            "epoch": "The number of the epoch.",
            "members": "Members on the roll.",
            "rivals": "Operations of other branches, kept as proof.",
            "teller_waiting": "1 while this node is a teller and signs nothing.",
            "sync_time_seconds": "When the last complete sync since the start ended, or 0.",
        }
        families = {
            name: GaugeMetricFamily(f"folkmoot_council_{name}", description, labels=["council"])
            for name, description in descriptions.items()
        }
        service = self._local.service
        for id, council in sorted(service.councils.items()):
            is_teller = any(teller.key == service.teller for teller in council.head.tellers)
            is_waiting = is_teller and self._local.teller.find_silence_reason(id) is not None
            values = {
                "operations": len(council),
                "epoch": council.head.number,
                "members": len(council.head.members),
                "rivals": len(service.list_rivals(id)),
                "teller_waiting": int(is_waiting),
                "sync_time_seconds": self._local.arrival_counts.synced_at.get(id, 0) / 1000,
            }
            for name, value in values.items():
                families[name].add_metric([format_operation_id(id)], value)
        yield from families.values()


def _build_gauge(name: str, description: str, value: float, **labels: str) -> GaugeMetricFamily:
    family = GaugeMetricFamily(name, description, labels=list(labels))
    family.add_metric(list(labels.values()), value)
    return family
