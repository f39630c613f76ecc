"""Ask a gateway one question."""

from typing import Final

from folkmoot.engine.transport import Host
from folkmoot.runtime.gateway.byte_relay import GATEWAY_PROTOCOL
from folkmoot_protocol.codec import decode, encode

ANSWER_SECONDS: Final = 20.0


async def ask_gateway(host: Host, gateway: bytes, request: list[object]) -> object:
    """Return the answer of a connected gateway, or None if it gives none. Raise `HostError` or `Malformed`."""
    async with await host.open(gateway, GATEWAY_PROTOCOL) as stream:
        await stream.send(encode(request))
        await stream.finish()
        data = await stream.receive(1024, timeout=ANSWER_SECONDS)
        if data is None:
            return None
        await stream.receive(1024)  # Wait for the end, or the gateway logs a broken stream.
    return decode(data, 1024)
