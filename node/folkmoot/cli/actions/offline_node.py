"""Let a command use the log while the node is stopped.

The command runs the node's API in a thread of its own. That node neither connects to others nor counts votes, and no
other program can find it.
"""

import secrets
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, closing, contextmanager
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue
from threading import Event, Thread
from typing import TypeVar

import trio

from folkmoot.api.app import build_application
from folkmoot.api.server import open_listener, serve
from folkmoot.cli.actions.node_start import show_log_check
from folkmoot.client import Client
from folkmoot.client.connection import NodeAccess
from folkmoot.engine.councils import state_cache
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.snapshot import create_snapshot_folder, write_snapshot
from folkmoot.errors import NeedsWriting, Refused
from folkmoot.runtime.startup.passive_node import open_passive_node

_T = TypeVar("_T")


class OfflineClient(Client):
    """A client that does not wait, since nothing can arrive.

    check_unchanged: raises `Refused` if a node has changed the database, so that the last answer may be wrong.
    """

    def __init__(self, config: Config, port: int, token: str, check_unchanged: Callable[[], None]) -> None:
        self._address = NodeAccess(port, token)
        self.check_unchanged = check_unchanged
        super().__init__(config)

    def _find_node(self) -> None:
        self._access = self._address

    def wait(self, council: str | None, look: Callable[[], _T | None], seconds: float | None) -> _T:
        if (result := look()) is None:
            raise Refused(
                "no-node",
                "This command cannot wait for the council, because Folkmoot is not running here. Anything that it has signed is saved. To start Folkmoot: moot node start",
            )
        return result


@contextmanager
def open_offline_node(config: Config, *, snapshot: bool = False) -> Iterator[OfflineClient]:
    """Lock the data folder, and yield a client for it. Raise `Refused` if a node could not start there either.

    snapshot: whether to only read, which leaves the folder unlocked and the database unchanged.
    """
    with ExitStack() as stack:
        try:
            client = stack.enter_context(_run_in_thread(config, config, snapshot=snapshot))
        except NeedsWriting:
            folder = stack.enter_context(create_snapshot_folder(config))
            copy = replace(config, home=Path(folder))
            try:
                write_snapshot(config, copy, state_cache.FOLDER)
                client = stack.enter_context(_run_in_thread(config, copy, snapshot=False))
            except Refused as refused:  # It has to name the original files.
                raise Refused(refused.rule, refused.message.replace(folder, str(config.home))) from refused
        yield client


@contextmanager
def _run_in_thread(config: Config, opened: Config, *, snapshot: bool) -> Iterator[OfflineClient]:
    outcomes = SimpleQueue[OfflineClient | BaseException]()
    stop = Event()

    async def run_until_stopped() -> None:
        async with _serve_api(config, opened, snapshot=snapshot) as client:
            outcomes.put(client)
            await trio.to_thread.run_sync(stop.wait)

    def run() -> None:
        try:
            trio.run(run_until_stopped)
        except BaseException as fault:  # noqa: BLE001  # raised again in the command's thread
            outcomes.put(fault)

    thread = Thread(target=run)
    thread.start()
    try:
        if isinstance(outcome := outcomes.get(), BaseException):
            raise outcome
        yield outcome
    finally:
        stop.set()
        thread.join()
    if not outcomes.empty() and isinstance(fault := outcomes.get(), BaseException):
        raise fault


@asynccontextmanager
async def _serve_api(config: Config, opened: Config, *, snapshot: bool) -> AsyncIterator[OfflineClient]:
    token = secrets.token_urlsafe(32)
    async with AsyncExitStack() as stack:
        with show_log_check() as show:
            node = stack.enter_context(open_passive_node(opened, show, snapshot=snapshot))
        nursery = await stack.enter_async_context(trio.open_nursery())
        with closing(open_listener(0)) as listener:
            port: int = listener.getsockname()[1]
            context = replace(node.context, config=config, port=port)  # Answers name the original files.
            application = build_application(context, token, for_command=True)
            await nursery.start(serve, application, listener, context.arrival_counts.faults)
            yield OfflineClient(config, port, token, node.store.check_unchanged)
            nursery.cancel_scope.cancel()
