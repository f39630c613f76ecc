"""A node that sends false operations, as a separate process: `python -m tests.network.lying_node`.

Its stdin receives canonical CBOR: the seed of its key, the addresses of other nodes, the council, and the envelopes to
send to each of them. It prints a line for each envelope: `taken`, or `no` and the rule that it broke.
"""

import sys

import trio

from folkmoot.engine.p2p.sync_messages import (
    Acknowledgement,
    Hello,
    Operations,
    RefusalFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import HostSettings, Stream, open_host
from folkmoot.runtime.run import Node
from folkmoot.testing import address
from folkmoot_protocol.codec import decode, encode
from tests.support.councils.small_councils import seed
from tests.support.nodes.node_processes import ROOT

__all__ = ["send_envelopes"]

_LIMIT = 1 << 20


async def send_envelopes(who: str, council: bytes, envelopes: list[bytes], *nodes: Node) -> list[str]:
    """Let the node of `who` send these envelopes to each of the other nodes.

    Return a line for each envelope: `taken`, or `no` and the rule that it broke.
    """
    request = encode([seed("node", who), [address(node) for node in nodes], council, envelopes])
    command = [sys.executable, "-m", "tests.network.lying_node"]
    done = await trio.run_process(command, stdin=request, capture_stdout=True, cwd=ROOT)
    return done.stdout.decode().splitlines()


async def _send_envelopes(stream: Stream, council: bytes, envelopes: list[bytes]) -> None:
    await stream.send(encode_frame(Hello(council, 1, 0, (council,))))
    await stream.receive(_LIMIT)
    for envelope in envelopes:
        await stream.send(encode_frame(Operations((envelope,))))
        data = await stream.receive(_LIMIT)
        answer = None if data is None else decode_frame(data)
        sys.stdout.write(f"no {answer.rule}\n" if isinstance(answer, RefusalFrame) else "taken\n")
        if not isinstance(answer, Acknowledgement):
            return


async def _main() -> None:
    key, addresses, council, envelopes = decode(sys.stdin.buffer.read(), _LIMIT)
    async with open_host(HostSettings(key)) as host:
        for target in addresses:
            async with await host.open(await host.dial(target), SYNC_PROTOCOL) as stream:
                await _send_envelopes(stream, council, envelopes)


if __name__ == "__main__":
    trio.run(_main)
