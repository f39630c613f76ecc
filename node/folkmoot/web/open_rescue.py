"""The rescue that a computer without the council is carrying out: collect copies, then signatures, then take over."""

import secrets
import time
from collections.abc import Container, Generator, Iterable, Sequence
from contextlib import closing
from itertools import islice
from math import inf
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec
import trio

from folkmoot.api.routes.signed_operations import submit_history
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.web.json_file import JsonFile
from folkmoot.web.log_copies import is_copied
from folkmoot.web.rescue_uploads import is_on_roll, is_replacement, submit_upload
from folkmoot.web.staged_log import StagedLog
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effects import compose_replacement
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import REPLACEMENT_DOMAIN, verify
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.time_units import DAY_MS

RESCUE_MS: Final = 7 * DAY_MS
"""The time after which an unfinished rescue is deleted."""
_STATE: Final = "rescue"
_FACT_PREFIX: Final = "rescued "
_STEP_SECONDS: Final = 0.05
_IMPORTED_AT_ONCE: Final = 2000


class RescueLimits(NamedTuple):
    """The size of the log that a rescue may collect, and the processor time that checking it may take."""

    max_bytes: int = 256_000_000
    max_seconds: float = inf


class RescueState(msgspec.Struct, frozen=True):
    """What is stored about an unfinished rescue, apart from its log.

    began: in ms.
    secret: that of the link for the first upload.
    starter, origin: the device that makes the first upload, and the address of the page from which it does.
        If a log was the first copy, there is no starter, and the first phone sets the origin.
    is_started: whether a complete copy has arrived. The secret is of no use once there is an origin too.
    record: the replacement that members sign, and `signatures` theirs, by device in hex.
    outdated: the devices (hex) that signed an earlier record, and `newer_from` the one whose copy last outdated any.
    seconds: the processor time used so far.
    is_decided: whether the signed replacement has arrived, and the log is being moved into the database.
    """

    began: int
    secret: str
    council: bytes = b""
    starter: bytes = b""
    origin: str = ""
    is_started: bool = False
    record: bytes = b""
    signatures: dict[str, bytes] = {}
    outdated: list[str] = []
    newer_from: bytes = b""
    seconds: float = 0.0
    is_decided: bool = False


class OpenRescue:
    """The one rescue that a node can have, stored in `folder`. Hold `lock` from `load` until the last use
    of the log.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._log_file = folder / "rescue.log"
        self._saved = JsonFile(folder / "rescue.json", RescueState)
        self._log: StagedLog | None = None
        self.lock: Final = trio.Lock()
        self.limits = RescueLimits()
        self.later_devices: Final[dict[tuple[bytes, bytes], int]] = {}
        """(council, device) -> the number of an epoch that lists the device, and that has not arrived yet."""
        self.delivered: Final[dict[bytes, set[bytes]]] = {}
        """Restored council -> the devices whose copies have been added since the node started."""
        self.replaced: Final[set[bytes]] = set()
        """The restored councils for which a phone has offered a replacement of the waiting teller."""

    def find_state(self, now: int) -> RescueState | None:
        """Return the state of the rescue, or None if there is none. One that has expired is deleted.

        now: a time that has certainly passed (ms since 1970), so that a wrong date deletes nothing.
        """
        state = self._saved.get(_STATE)
        if state is not None and now - state.began >= RESCUE_MS and not state.is_decided and not self.lock.locked():
            self.delete()
        return self._saved.get(_STATE)

    @property
    def state(self) -> RescueState:
        """The state of the rescue, which must exist."""
        return self._saved[_STATE]

    def begin(self, now: int) -> None:
        """Begin a new rescue at `now` (ms), which waits for its first upload."""
        self.delete()
        private_files.create_folder(self._folder)
        self._saved.put(_STATE, RescueState(now, secrets.token_hex(16)))

    def delete(self) -> None:
        """Delete the rescue with its log and its signatures."""
        self._drop_log()
        self._saved.drop(_STATE)
        self.later_devices.clear()

    def claim(self, council: bytes, starter: bytes, origin: str) -> None:
        """Let a device make the first upload. What another one has left unfinished is deleted."""
        if (self.state.council, self.state.starter, self.state.origin) != (council, starter, origin):
            self._drop_log()
            self._change(council=council, starter=starter, origin=origin)

    def set_origin(self, origin: str) -> None:
        """Record the council's old address, after a log was the first copy. The record depends on it."""
        self._change(origin=origin, record=b"", signatures={})

    async def load(self) -> StagedLog:
        """Return the log, after reading it from the disk if necessary."""
        if self._log is None:
            log = StagedLog(self._log_file)
            await self._work(log.load(), is_limited=False)
            self._log = log
        return self._log

    async def add(self, envelopes: Sequence[Envelope]) -> None:
        """Add verified operations to the log. Raises `Refused` if it is too large, or takes too long to check.

        No limit applies to the replacement itself, or one member could use up the limits after the others have signed.
        """
        log = await self.load()
        is_limited = len(envelopes) != 1 or not self._carries_record(envelopes[0])
        if is_limited and self.state.seconds >= self.limits.max_seconds:
            raise _refuse_slow_log()
        try:
            await self._work(log.add(envelopes, self.limits.max_bytes if is_limited else inf), is_limited=is_limited)
        except Refused:
            raise
        except BaseException:
            self._log = None  # The council in memory may be ahead of the file.
            raise

    def _carries_record(self, envelope: Envelope) -> bool:
        return is_replacement(envelope) and envelope.get_content("record") == self.state.record

    def charge(self, seconds: float) -> None:
        """Count processor time against the limit."""
        self._change(seconds=self.state.seconds + seconds)

    async def _work(self, steps: Generator[None, None, None], *, is_limited: bool) -> None:
        """Run `steps` while other tasks get their turns. If `is_limited`, their processor time counts."""
        began = paused = time.process_time()
        try:
            with closing(steps):
                for _ in steps:
                    now = time.process_time()
                    if is_limited and self.state.seconds + now - began > self.limits.max_seconds:
                        raise _refuse_slow_log()
                    if now - paused > _STEP_SECONDS:
                        await trio.lowlevel.checkpoint()
                        paused = now
        finally:
            if is_limited:
                self.charge(time.process_time() - began)

    def confirm_start(self, council: Council, teller: bytes | None) -> None:
        """End the first upload. Raises `Refused` if this council cannot be rescued here, or not by the starter.

        teller: this node's teller key.
        """
        if not is_copied(council) or len(council.head.tellers) != 1:
            raise Refused("rescue-kind", "Only an ordinary council with one teller can be rescued.")
        if _has_counted(council, teller):
            raise Refused("rescue-own", "This computer has counted for the council before. Restore its backup instead.")
        if self.state.starter and not is_on_roll(council, self.state.starter):
            raise Refused("rescue-stranger", "This phone does not belong to a member.")
        self._change(is_started=True)

    def offer(self, council: Council, teller: TellerKeys, basis: bytes, device: bytes) -> bytes:
        """Return the record that makes `teller` the only one. With another basis, the signing begins again.

        basis: an operation that carries the latest epoch.
        device: the phone that asks, which has delivered that epoch if it is new.
        """
        offered = council.follows(self.state.record) if self.state.record else None
        if offered is None or list(offered.basis) != [basis]:
            change = TellersChange("1", [teller], council.head.tellers_digest())
            # With only the latest epoch as its basis, every node that has that epoch can insert the replacement.
            record = compose_replacement(council.head, change, [basis])
            if isinstance(record, Refusal):
                raise Refused("rescue-kind", record.message)
            if self.state.signatures:
                self._change(outdated=sorted({*self.state.outdated, *self.state.signatures}), newer_from=device)
            self._change(record=record.data, signatures={})
        return self.state.record

    def agree(self, device: bytes, signature: bytes) -> None:
        """Store a member's signature of the record. One of an earlier record is ignored."""
        if verify(device, REPLACEMENT_DOMAIN, digest(self.state.record), signature):
            self._change(signatures={**self.state.signatures, device.hex(): signature})

    def withdraw(self, device: bytes) -> None:
        """Delete a device's signature, if there is one."""
        if device.hex() in self.state.signatures:
            self._change(signatures={key: one for key, one in self.state.signatures.items() if key != device.hex()})

    def list_signers(self, council: Council) -> set[bytes]:
        """Return the memberships of those who have signed the record."""
        return _list_owners(council, self.state.signatures)

    def list_outdated_signers(self, council: Council) -> set[bytes]:
        """Return the memberships of those who have only signed an earlier record."""
        return _list_owners(council, self.state.outdated) - self.list_signers(council)

    async def take_over(self, service: CouncilService) -> None:
        """Move the log into the node's database, and end the rescue. After a crash, calling this again finishes it."""
        self._change(is_decided=True)
        state = self.state
        envelopes = StagedLog(self._log_file).list_envelopes()
        self._log = None  # The database builds the council again, and memory may be short.
        with trio.CancelScope(shield=True):
            await submit_history(service, [next(envelopes)], None)
            while part := list(islice(envelopes, _IMPORTED_AT_ONCE)):
                await submit_upload(service, state.council, part, state.starter or service.node)
        service.save_fact(_FACT_PREFIX + state.council.hex(), msgspec.json.encode([state.began, state.origin]))
        self.delete()

    async def begin_with_log(
        self, now: int, council: Council, envelopes: Iterable[Envelope], teller: bytes | None
    ) -> None:
        """Begin a rescue whose first copy is a log that this node already has. `envelopes` must be in its order."""
        self.begin(now)
        try:
            self.claim(council.id, b"", "")
            await self.add([envelope.bare() for envelope in envelopes])
            self.confirm_start(council, teller)
        except BaseException:
            self.delete()
            raise

    def _drop_log(self) -> None:
        self._log = None
        self._log_file.unlink(missing_ok=True)

    def _change(self, **fields: Any) -> None:
        self._saved.put(_STATE, msgspec.structs.replace(self.state, **fields))


def find_past_rescue(service: CouncilService, council: bytes) -> tuple[int, str] | None:
    """Return when the rescue began that brought a council here (ms), and the origin of its first upload, or None."""
    fact = service.load_fact(_FACT_PREFIX + council.hex())
    return None if fact is None else msgspec.json.decode(fact, type=tuple[int, str])


def _list_owners(council: Council, devices: Container[str]) -> set[bytes]:
    return {id for id, member in council.head.members.items() if any(key.hex() in devices for key in member.devices)}


def _has_counted(council: Council, teller: bytes | None) -> bool:
    return any(one.key == teller for link in council.branch.links for one in link.tellers)


def _refuse_slow_log() -> Refused:
    return Refused("rescue-slow", "Checking the council's log takes longer than this server allows.")
