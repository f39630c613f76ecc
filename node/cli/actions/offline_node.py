"""Let a command use the log while the node is stopped.

The command runs the node's API in a thread of its own. That node neither connects to others nor counts votes, and no
other program can find it.
"""

import json
import tempfile
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, closing, contextmanager
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue
from threading import Event, Thread
from typing import TypeVar

import trio

from node.api.app import build_application
from node.api.server import open_listener, serve
from node.api.token_auth import ensure_token
from node.client import Client
from node.councils import state_cache
from node.errors import Refused
from node.home.config import Config
from node.home.snapshot import create_snapshot_folder, write_snapshot
from node.run import open_node
from node.support import private_files

_T = TypeVar("_T")


class _OfflineClient(Client):
    """A client that does not wait, since nothing can arrive."""

    def wait(self, council: str | None, look: Callable[[], _T | None], seconds: float | None) -> _T:
        if (result := look()) is None:
            raise Refused(
                "no-node",
                "This command cannot wait for the council, because Folkmoot is not running here. Anything that it has signed is saved. To start Folkmoot: moot node start",
            )
        return result


@contextmanager
def open_offline_node(config: Config, *, snapshot: bool = False) -> Iterator[Client]:
    """Lock the data folder, and yield a client for it. Raise `Refused` if a node could not start there either.

    snapshot: whether to open a temporary copy instead, which leaves the folder unlocked and unchanged.
    """
    outcomes, stop = SimpleQueue[int | BaseException](), Event()
    with create_snapshot_folder(config) if snapshot else tempfile.TemporaryDirectory(prefix="moot-") as folder:
        private = replace(config, home=Path(folder))
        token = ensure_token(private.token_path)

        async def run_until_stopped() -> None:
            if snapshot:
                write_snapshot(config, private, state_cache.FOLDER)
            async with _serve_api(config, private if snapshot else config, token) as port:
                outcomes.put(port)
                await trio.to_thread.run_sync(stop.wait)

        def run() -> None:
            try:
                trio.run(run_until_stopped)
            except BaseException as fault:  # noqa: BLE001  # raised again in the command's thread
                outcomes.put(fault)

        thread = Thread(target=run)
        thread.start()
        try:
            if isinstance(port := outcomes.get(), Refused):  # It has to name the original files.
                raise Refused(port.rule, port.message.replace(folder, str(config.home))) from port
            if isinstance(port, BaseException):
                raise port
            private_files.write(private.run_path, json.dumps({"port": port}).encode())
            yield _OfflineClient(private)
        finally:
            stop.set()
            thread.join()
    if not outcomes.empty() and isinstance(fault := outcomes.get(), BaseException):
        raise fault


@asynccontextmanager
async def _serve_api(config: Config, opened: Config, token: str) -> AsyncIterator[int]:
    async with open_node(opened, passive=True) as node, trio.open_nursery() as nursery:
        with closing(open_listener(0)) as listener:
            port: int = listener.getsockname()[1]
            context = replace(node.build_context(port), config=config)  # Answers name the original files.
            await nursery.start(serve, build_application(context, token), listener, node.arrival_counts.faults)
            yield port
            nursery.cancel_scope.cancel()
