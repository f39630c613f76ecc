"""Run computations that take seconds in a thread, while the node keeps answering.

Most of the time is spent in libsodium, which releases Python's global lock. Results are stored in the node's own
thread.
"""

import trio

from folkmoot_protocol.tellers.deferred_work import DeferredWork


class BackgroundWorker:
    """Runs long computations in a thread, one at a time, while the node keeps answering."""

    def __init__(self) -> None:
        self._finished_event: trio.Event | None = None  # None unless a computation is running.

    async def advance(self, work: DeferredWork) -> None:
        """Run a computation in a thread and store its result. If another one is running, only wait for that one.

        After that, the caller has to check whether it still needs a computation. If the caller is cancelled, no result
        is stored, and the computation can be requested again.

        work: the computation, and the function that stores its result.
        """
        if self._finished_event is not None:
            await self._finished_event.wait()
            return
        self._finished_event = trio.Event()
        try:
            result = await trio.to_thread.run_sync(work.find, abandon_on_cancel=True)
            work.note(result)
        finally:
            self._finished_event.set()
            self._finished_event = None
