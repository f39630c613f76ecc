"""Fuzz targets that are whole nodes: one that is a council's teller, and one that searches the local network for other
nodes.
"""

import socket
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, closing, contextmanager, suppress
from pathlib import Path
from typing import Any
from unittest.mock import patch

import h2.config
import h2.connection
import trio
from trio.testing import wait_all_tasks_blocked

from folkmoot.engine.home.config import Config
from folkmoot.engine.transport.events import Discovered
from folkmoot.engine.transport.mdns import _tell, _texts
from folkmoot.loopback_nodes import LOOPBACK, QUICK, give_keys
from folkmoot.runtime.run import Node, serve
from folkmoot.testing import node_at
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.errors import Misuse, Refusal
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.keys import NODE_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import Content, Draft
from tests.network.councils import HALL, keys_of
from tests.support.councils.small_councils import Person, World, seed

from . import samples
from .signed_operations import _signed, _value
from .target import Target, Try

__all__ = ["WHOLE"]

_ADDRESSES = (
    "/ip4/192.0.2.7/tcp/4001", "/dns4/hall.example.org/tcp/4747", "/dns4/hall.example.org../tcp/4747", "/dns/my_hall/tcp/1",
    "/dns6/xn--zz/tcp/0", "/ip6/fe80::1%eth0/tcp/4001", "/ip6/::ffff:192.0.2.7/tcp/65535", "/dns4/" + "a." * 126 + "a/tcp/1",
)  # fmt: skip
"""Valid and invalid network addresses for the fuzzer's inputs. The tests never connect to them:
see `_refuse_connections`.
"""


@contextmanager
def _refuse_connections() -> Iterator[None]:
    """Resolve names as the system does, but refuse every connection, since a random address may belong to someone."""

    async def refuse(host: str, port: int, **_: object) -> trio.SocketStream:
        await trio.lowlevel.checkpoint()
        host.encode("idna")  # like socket.getaddrinfo, which can raise UnicodeError
        if "\0" in host:
            raise ValueError("embedded null character")
        raise ConnectionRefusedError(f"{host}:{port}")

    with patch("folkmoot.engine.transport.connections.trio.open_tcp_stream", refuse):
        yield


def _check(node: Node) -> None:
    """Raise an exception if one of the node's background tasks failed."""
    faults = node.arrival_counts.faults
    if faults.counts:
        raise AssertionError(f"faults that ended alone: {faults.latest}")
    assert node.service.disk.failure_reason is None, node.service.disk.failure_reason


def _build_node_enrolment(addresses: list[str], who: Person, world: World) -> dict[str, Any]:
    membership = world.council.head.persons()[who.key]
    possession = sign(who.node_seed, NODE_DOMAIN, node_message(membership, who.node))
    return {"node": who.node, "possession": possession, "addresses": addresses}


# Operations that a member signs


def _sample_operations() -> list[bytes]:
    world = samples.sample_council()
    enrolled = [_build_node_enrolment([address], samples.ADA, world) for address in _ADDRESSES]
    enrolled.append(_build_node_enrolment(list(_ADDRESSES), samples.ADA, world))
    return [*(encode([0, "node.enrol", body, []]) for body in enrolled), *_signed()]


def _sign_input(node: Node, council: bytes, value: Any) -> bytes | None:
    """Build an operation from `value`, which lists its author, kind, body, attachments and the operations to which it
    refers; return it encoded.

    The author is Ada or Ben. Return None if the value does not have this form.
    """
    if not isinstance(value, list) or len(value) < 4 or not isinstance(value[1], str):
        return None
    who, kind, body, attached, *needs = value
    authors = (samples.ADA.device_seed(), samples.BEN.device_seed())
    author = authors[who % 2 if isinstance(who, int) else 0]
    state = node.service.get_council(council)
    heads = state.draft(tuple([need for need in needs if isinstance(need, bytes) and need in state][:8]))
    if isinstance(heads, Refusal):
        return None
    texts = (
        [item[1] for item in attached if isinstance(item, list) and len(item) == 2]
        if isinstance(attached, list)
        else []
    )
    contents = tuple(Content(bytes(16), text) for text in texts if isinstance(text, bytes))
    try:
        draft = Draft(
            council, derive_public_key(author), heads.depth, heads.deps, node.service.clock(), kind, body, contents
        )
        return draft.signed(author).encode()
    except (Misuse, TypeError, AttributeError, ValueError):
        return None


@asynccontextmanager
async def _open_member_target(folder: Path) -> AsyncIterator[Try]:
    """Prepare a node that is the council's teller. Each input is an operation, whose consequences the teller then
    signs.
    """
    world = samples.sample_council()
    with _refuse_connections():
        async with node_at(folder, keys=keys_of(HALL)) as node:
            await node.service.submit(samples.encode_operations(world))

            async def try_input(data: bytes) -> str:
                encoded = _sign_input(node, world.council.id, _value(data))
                if encoded is None:
                    return "no value"
                (outcome,) = await node.service.submit([encoded], samples.BEN.node)
                await wait_all_tasks_blocked()
                _check(node)
                refusal = getattr(outcome, "refusal", None)
                return type(outcome).__name__ + (f" {refusal.rule}" if refusal is not None else "")

            yield try_input


# Answers from the local network


def _answers() -> list[bytes]:
    peers = [format_node_key(samples.BEN.node), format_node_key(samples.ADA.node), format_node_key(seed("stranger"))]
    return [_texts([f"{address}/p2p/{peer}" for address in _ADDRESSES]) for peer in peers]


@asynccontextmanager
async def _search(folder: Path) -> AsyncIterator[Try]:
    """Prepare a node that looks for Ben's node on the local network; each input is the text record of an answer by
    multicast DNS.
    """
    world = samples.sample_council()
    with _refuse_connections():
        async with node_at(folder, keys=keys_of(HALL)) as node:
            await node.service.submit(samples.encode_operations(world))

            async def try_input(data: bytes) -> str:
                discovered: list[Discovered] = []
                _tell(data, lambda peer, addresses: discovered.append(Discovered(peer, addresses)))
                for event in discovered:
                    node.host._connections._notices.publish(event)
                await wait_all_tasks_blocked()
                _check(node)
                return f"{len(discovered)} found"

            yield try_input


# Raw requests to the port of the local API, without its token


def _sample_http_requests() -> list[bytes]:
    host = b"Host: 127.0.0.1\r\n"
    upgrade = (
        b"Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nUpgrade: "
    )
    http2 = h2.connection.H2Connection(h2.config.H2Configuration())
    http2.initiate_connection()
    for number in (1, 3):
        headers = [(":method", "POST"), (":path", "/v1/operations"), (":scheme", "http"), (":authority", "127.0.0.1")]
        http2.send_headers(number, headers)
        http2.send_data(number, bytes(600))
    http2.reset_stream(1)
    http2.ping(b"12345678")
    return [
        b"GET /health HTTP/1.1\r\n" + host + b"\r\n",
        b"GET /v1/node HTTP/1.1\r\n" + host + upgrade + b"websocket\r\n\r\n\x81\x05hello",
        b"GET /v1/node HTTP/1.1\r\n" + host + upgrade + b"h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__\r\n\r\n",
        b"POST /v1/operations HTTP/1.1\r\n" + host + b"Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n",
        b"POST /v1/operations HTTP/1.1\r\n" + host + b"Content-Length: 5\r\nExpect: 100-continue\r\n\r\nhello",
        b"GET /\xff HTTP/1.1\r\n" + host + b"Authorization: Bearer \xff\r\n\r\n",
        http2.data_to_send(),
    ]


@asynccontextmanager
async def _open_port_target(folder: Path) -> AsyncIterator[Try]:
    config = Config(folder, LOOPBACK)
    give_keys(config, keys_of(HALL))
    async with trio.open_nursery() as nursery:
        node, port = await nursery.start(lambda **started: serve(config, retry_intervals=QUICK, **started))

        async def ask(data: bytes) -> bytes:
            with closing(socket.create_connection(("127.0.0.1", port))) as program:
                program.setblocking(False)
                with suppress(OSError):  # the node may stop reading, or may have closed the connection
                    program.send(data)
                await wait_all_tasks_blocked()
                with suppress(OSError):
                    return program.recv(1 << 16)
            return b""

        async def try_input(data: bytes) -> str:
            answer = await ask(data)
            _check(node)
            return answer[:12].decode("latin-1")

        yield try_input
        assert b"200" in (await ask(_sample_http_requests()[0]))[:12]
        nursery.cancel_scope.cancel()


WHOLE = (
    Target("member", 60, _sample_operations, _open_member_target),
    Target("search", 60, _answers, _search),
    Target("port", 60, _sample_http_requests, _open_port_target),
)
