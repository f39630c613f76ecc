"""Let the queries read a council that was rebuilt from a file, without a node or a data folder."""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope


class _ExportedCouncil(CouncilService):
    """A service whose only council is in memory. Its store stays empty."""

    def __init__(self, store: Store, council: Council, envelopes: Mapping[bytes, bytes], now: int) -> None:
        super().__init__(store, lambda: now, bytes(32))
        self._councils[council.id] = council
        self._envelopes = envelopes

    def find_envelope(self, council: bytes, operation: bytes) -> Envelope | None:
        data = self._envelopes.get(operation) if council in self._councils else None
        return None if data is None else decode_envelope(data)

    def find_attachment(self, council: bytes, operation: bytes, index: int) -> Content | None:
        envelope = self.find_envelope(council, operation)
        return None if envelope is None or index >= len(envelope.contents) else envelope.contents[index]


@contextmanager
def open_exported_council(council: Council, envelopes: Mapping[bytes, bytes], now: int) -> Iterator[CouncilService]:
    """Yield a service that can only be read, and has this council alone. Nothing of the council is written to disk.

    envelopes: the id of each operation -> its encoded envelope. Attachments that are too large for it count as missing.
    now: the time that its clock shows, in ms.
    """
    with TemporaryDirectory(prefix="folkmoot-check-") as folder, closing(Store(Path(folder, "empty"))) as store:
        yield _ExportedCouncil(store, council, envelopes, now)
