"""Run a node inside another Trio program."""

import os
import sys
import traceback
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

import trio

from folkmoot.client import HOST
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.run_files import read_run_files
from folkmoot.errors import Refused
from folkmoot.runtime.run import serve
from folkmoot.support.isolated_tasks import flatten_exceptions


@dataclass(frozen=True, slots=True)
class EmbeddedNode:
    """A node that runs in this process.

    home: its data folder.
    api: the address of its API, such as `http://127.0.0.1:4748`.
    headers: what each request to the API needs. They are valid only until this node stops.
    """

    home: Path
    api: str
    headers: dict[str, str]


@asynccontextmanager
async def run_node(home: str | os.PathLike[str]) -> AsyncIterator[EmbeddedNode]:
    """Run a node with its API and its pages until the context ends.

    The node shares your event loop, so call `Program` and other code that blocks with `trio.to_thread.run_sync`.
    Raise `Refused` if the node cannot start, for example because another node uses the folder. A process that is
    forked inside the context does not get the node, and exits when it leaves the context.

    home: the node's data folder, which is created if it does not exist.
    """
    config = load_config(Path(home))
    node = None
    own_error = None
    owner = os.getpid()
    try:
        async with trio.open_nursery() as nursery:
            await nursery.start(serve, config)
            port, run_secrets = read_run_files(config)
            assert run_secrets is not None  # The node has just written them.
            headers = {"authorization": f"Bearer {run_secrets.token}"}
            node = EmbeddedNode(config.home, f"http://{HOST}:{port}", headers)
            try:
                yield node
            except Exception as error:  # noqa: BLE001  # raised below, where the nursery does not wrap it in a group
                own_error = error
            finally:
                if os.getpid() != owner:
                    _exit_forked_process(own_error or sys.exception())
            nursery.cancel_scope.cancel()
    except ExceptionGroup as group:  # The nursery wraps a refusal to start, which callers catch as `Refused`.
        causes = flatten_exceptions(group)
        if node is None and all(isinstance(cause, Refused) for cause in causes):
            raise causes[0] from None
        raise group from own_error
    if own_error is not None:
        raise own_error


def _exit_forked_process(error: BaseException | None) -> NoReturn:
    """Exit without the node's cleanup, which would close the database and delete the files of the parent's node."""
    code = error.code if isinstance(error, SystemExit) else error
    try:
        if not isinstance(code, int | None):
            traceback.print_exception(error)
        sys.stdout.flush()
    finally:
        os._exit((code or 0) if isinstance(code, int | None) else 1)
