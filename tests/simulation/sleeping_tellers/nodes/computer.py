"""A simulated computer that runs a teller's node."""

from collections.abc import Iterable
from random import Random

from folkmoot.engine.tellers.clock import Clock
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.council_replicas import Computer, Computers
from tests.support.councils.small_councils import Teller

from .disk import Disk
from .process import Process
from .stand_ins import KeyFile, Service

_SOME_PEER = bytes(32)


class NodeComputer(Computer):
    """Its `duty` is a `Process`, which never sees the simulation's record of arrivals in `times`."""

    def __init__(self, net: Computers, name: str, teller: Teller) -> None:
        keys = KeyFile(Random(name).randrange) if net.secret else None
        super().__init__(name, teller.seed, keys=keys, node=teller.node)
        self.has_time_server = True
        self.reaches_gate = True
        self.is_hosted = False
        self.backed_up_at = 0
        self._net = net
        self._disk = Disk()

    @property
    def ahead(self) -> int:
        return self._ahead

    @ahead.setter
    def ahead(self, ahead: int) -> None:
        if self.duty is not None and self.name not in self._net.stalled:
            self.duty.skip_ticks()  # The skipped ticks came before this step of the clock, and must not hide it.
        self._ahead = ahead

    def start(self, **last_stop: bool) -> None:
        """Start a new `Process`. last_stop: as there."""
        self._stop()
        store = self._disk.store
        clock = Clock(store, lambda: self._net.now + self.ahead, lambda: self._net.now, lambda: self.has_time_server)
        service = Service(self.council, self.node, clock, self._publish)
        self.duty = Process(
            service, store, clock, self.seed, self.keys, lambda: self._net.now, is_hosted=self.is_hosted, **last_stop
        )

    def _stop(self) -> None:
        if self.duty is not None:
            self.duty.stop()
        self.duty = None

    def _publish(self, envelope: Envelope) -> bytes:
        self._net.trace.append((self._net.now, self.name, envelope.operation.kind))
        return self._net.enter(self.name, envelope)

    def take(self, operations: Iterable[tuple[bytes, bytes]], now: int, source: bytes | None = _SOME_PEER) -> None:
        known = len(self.log)
        super().take(operations, now)
        if self.duty is not None and len(self.log) > known:
            self.duty.handle_stored(list(zip(list(self.times)[known:], self.log[known:], strict=True)), source)

    def write(self, operation: tuple[bytes, bytes], now: int) -> None:
        self.take([operation], now, source=None)

    def back_up(self) -> None:
        self.backed_up_at = self._net.now
        self._image = self._disk.read_image()
        self._saved_log = list(zip(self.times, self.log, strict=True))

    def restore(self) -> None:
        """Go back to the backup, without starting. The keys for secret ballots stay."""
        self.close()
        self._disk = Disk(self._image)
        self.council = None
        self.log = []
        self.times = {}
        self.take(self._saved_log, self._net.now)

    def close(self) -> None:
        self._stop()
        self._disk.close()
