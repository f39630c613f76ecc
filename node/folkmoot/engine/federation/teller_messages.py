"""Schedule and write the operations that a council needs from just one of its tellers.

Such an operation opens a ballot, or proves a parent council's decision. An *errand* is one that still has to be
written. Each teller waits for a different time, so that usually one writes it, and the others find it in the log.
"""

import math
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from hashlib import sha256
from secrets import token_bytes
from typing import ClassVar, Final, Generic, Protocol, TypeVar

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import EventSubject
from folkmoot.engine.councils.submission_result import Accepted, Outcome
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.seats import Bring
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope, select_inline_contents

_RETRY_DELAY: Final = 20.0
"""The time, in seconds, before checking again whether a log is complete, so that messages can be written into it."""


class _Errand(Protocol):
    """An operation that one of a council's tellers still has to write, such as the proof of a parent's decision.

    council: the id of the council whose log lacks it.
    subject: the id of what it is about, such as the parent council's ballot.
    """

    @property
    def council(self) -> bytes: ...

    @property
    def subject(self) -> bytes: ...


E = TypeVar("E", bound=_Errand)


def compute_turn(key: bytes, tellers: list[bytes], subject: bytes) -> int:
    """Return how many tellers come before the one with this key. The order differs from one subject to the next."""
    own = sha256(key + subject).digest()
    return sum(sha256(other + subject).digest() < own for other in tellers)


class TellerTask(ABC, Generic[E]):
    """The base class for background tasks that write an operation which is needed from just one of a council's tellers.

    Examples are the opening of an endorsement ballot and the proof of a parent council's decision. Each subclass writes
    one type of operation, in the councils in which this node is a teller.

    teller_seed: the teller's secret key.
    patience: seconds to wait for each other teller, which may write the same operation.
    waits: called with a council's id. Returns whether the teller must not sign there yet, because what it signed before
        a restart may still have to arrive from other nodes.
    """

    triggers: ClassVar[frozenset[EventSubject]]
    """Events after which there may be messages to write into a council's log."""

    def __init__(
        self,
        service: CouncilService,
        teller_seed: bytes,
        patience: float,
        faults: FaultCounter | None = None,
        *,
        waits: Callable[[bytes], bool] = lambda council: False,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._service = service
        self._seed = teller_seed
        self._key = derive_public_key(teller_seed)
        self._patience = patience
        self._is_waiting = waits
        self._due_times: dict[E, float] = {}
        """Errand -> the time at which it is due, on trio's clock."""
        self._attempt_times: dict[E, float] = {}
        """Errands that are not to be repeated, or not soon, with the time of the last try."""

    async def run(self) -> None:
        """Write the operations that councils need from one of their tellers, until the node stops.

        An example is the proof of a parent council's decision. Each is written after a delay, unless another teller has
        written it by then. Raises `StoreFailed` if the disk fails.
        """
        with self._service.subscribe(subjects=self.triggers) as feed:
            self._update_errands()
            while (events := await feed.wait_for_events(self._compute_sleep())) is not None:
                if events:
                    self._update_errands()
                await self._run_due_errands()

    @abstractmethod
    def _list_errands(self, council: Council) -> Iterator[E]:
        """Yield an errand for each operation that this subclass writes and that a council's log still lacks.

        An example is the proof of a decision that the parent council has just made.
        """

    @abstractmethod
    async def _run_errand(self, council: Council, errand: E) -> None:
        """Write the operation that `errand` describes into the council's log, unless another teller has done so.

        It may open an endorsement ballot, for example. If this fails, it is scheduled again after the next event.
        """

    def _build_draft(
        self, council: Council, heads: Heads, kind: str, body: Body, contents: tuple[Content, ...]
    ) -> Draft:
        return Draft(
            council=council.id,
            author=self._key,
            depth=heads.depth,
            deps=heads.deps,
            time=self._service.clock(),
            kind=kind,
            body=body.data(),
            contents=contents,
        )

    async def _sign_bring(self, council: Council, subject: bytes, data: bytes) -> Outcome:
        """Sign and submit a `trace.bring` that carries `data` about a parent council or one of its ballots."""
        heads = self._service.get_heads(council.id, ())
        draft = self._build_draft(council, heads, "trace.bring", Bring(subject, 0), (Content(b"", data),))
        (outcome,) = await self._service.submit([draft.signed(self._seed).encode()])
        return outcome

    async def _sign_opening(
        self, council: Council, heads: Heads, body: OpenBallot, texts: Sequence[str], marks: Sequence[Content] = ()
    ) -> Outcome:
        """Sign and submit a `ballot.open`, and then those of its attachments that do not fit into it.

        marks: the attachments that follow `texts`, and keep their own salt.
        """
        contents = (*(Content(token_bytes(16), text.encode()) for text in texts), *marks)
        draft = self._build_draft(council, heads, "ballot.open", body, contents)
        operation = draft.signed(self._seed).operation
        inline = select_inline_contents(contents)
        (outcome,) = await self._service.submit([Envelope(operation, inline).encode()])
        for index, content in enumerate(contents):
            if isinstance(outcome, Accepted) and inline[index] is None:
                await self._service.add_attachment(council.id, operation.id, index, content)
        return outcome

    def _compute_due_time(self, council: Council, errand: E) -> float:
        """Return when this teller should write an operation that any one teller could write, on trio's clock.

        Tellers take turns, so that usually only one writes it. A council's only teller does not wait.
        """
        return trio.current_time() + self._find_turn(council, errand) * self._patience

    def _find_turn(self, council: Council, errand: E) -> int:
        return compute_turn(self._key, [teller.key for teller in council.head.tellers], errand.subject)

    def _compute_sleep(self) -> float:
        return max(0.0, min(self._due_times.values(), default=math.inf) - trio.current_time())

    def _is_teller_of(self, council: Council) -> bool:
        return any(teller.key == self._key for teller in council.head.tellers)

    def _update_errands(self) -> None:
        """Set a time for writing each operation that a council newly needs from one of its tellers (an errand).

        Also drop the errands that are no longer needed, for example because another teller was quicker.
        """
        for id, council in sorted(self._service.councils.items()):
            with self._faults.isolate("carrying", f"what is to be told to {format_operation_id(id)}"):
                needed = dict.fromkeys(self._list_errands(council) if self._is_teller_of(council) else ())
                for errand in [one for one in self._due_times if one.council == id and one not in needed]:
                    del self._due_times[errand]
                self._due_times |= {
                    one: self._compute_due_time(council, one) for one in needed if one not in self._due_times
                }

    async def _run_due_errands(self) -> None:
        """Write the scheduled operations (errands) whose delay is over into their councils' logs.

        Postpone those for a council in which this teller must not sign yet after a restart.
        """
        now = trio.current_time()
        for errand in [errand for errand, due in self._due_times.items() if due <= now]:
            del self._due_times[errand]
            if self._is_waiting(errand.council):
                # Writing now could duplicate what this teller wrote before the restart.
                self._due_times[errand] = now + _RETRY_DELAY
                continue
            council = self._service.councils[errand.council]
            with self._faults.isolate("carrying", f"what is to be told to {format_operation_id(council.id)}"):
                if self._is_teller_of(council):
                    await self._run_errand(council, errand)
            await trio.lowlevel.checkpoint()  # There may be years of ballots to check.
