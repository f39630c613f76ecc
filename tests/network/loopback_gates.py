"""Run a gateway on loopback, with names that lead to it."""

import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import Host
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.gateway.server import GatewayServer
from folkmoot.support.isolated_tasks import FaultCounter


def lead_names_here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    tmp_path.chmod(0o700)
    real_getaddrinfo = socket.getaddrinfo

    def resolve_locally(host: Any, *args: Any, **kwargs: Any) -> Any:
        name = host.decode() if isinstance(host, bytes) else host
        return real_getaddrinfo("127.0.0.1" if str(name).endswith(".test") else host, *args, **kwargs)

    monkeypatch.setattr(socket, "getaddrinfo", resolve_locally)


@asynccontextmanager
async def run_gateway(folder: Path, host: Host) -> AsyncIterator[GatewayServer]:
    """Run a gateway, which gives councils' web servers names below `run_gateway.test` and forwards phones to them."""
    with closing(Store(folder / "gate.db")) as store:
        (port,) = free_ports(1)
        server = GatewayServer(
            host,
            NameRegistry(folder / "names.json", store),
            "gate.test",
            (f"/ip4/127.0.0.1/tcp/{port}",),
            FaultCounter(),
        )
        async with trio.open_nursery() as nursery:
            await nursery.start(server.run)
            yield server
            nursery.cancel_scope.cancel()
