"""Run the protocol's `TellerTasks` on a simulated node."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.small_councils import Teller

_POLL_SECONDS: Final = 20
_POLL_SECONDS_AMONG_SEVERAL: Final = 0.5


@dataclass(frozen=True, slots=True)
class _TellerSurroundings:
    """A simulated teller's view of its node."""

    arrivals: Mapping[bytes, int]

    def received(self, operation: bytes) -> int | None:
        return self.arrivals.get(operation)

    def in_contact(self) -> int:
        return 0

    def opening(self, cast: bytes) -> None:
        return None


async def run_teller(teller: Teller, service: CouncilService, council: Council, arrivals: Mapping[bytes, int]) -> None:
    """Sign whatever is due, until cancelled.

    arrivals: operation -> when the node saved it, in ms.
    """
    tasks = TellerTasks(council, teller.seed, _TellerSurroundings(arrivals))
    while True:
        await trio.sleep(_POLL_SECONDS if len(council.head.tellers) == 1 else _POLL_SECONDS_AMONG_SEVERAL)
        while (action := tasks.poll(service.clock())) is not None:
            (outcome,) = service.submit_at_once([_sign(teller, council, action, service.clock())])
            assert isinstance(outcome, Accepted), outcome
            await trio.sleep(0.01)


def _sign(teller: Teller, council: Council, action: TellerAction, now: int) -> Envelope:
    dag = council.dag
    deps = action.needs if action.alone else council.draft(action.needs).deps
    depth = 1 + max(dag.depth[dag.rows[operation]] for operation in deps)
    contents = tuple(Content(b"", part) for part in action.parts)
    return Draft(council.id, teller.key, depth, deps, now, action.kind, action.body, contents).signed(teller.seed)
