"""Find nodes on the local network with multicast DNS, in the format of libp2p.

libp2p's own version dials every node that answers, and blocks other tasks. This one only reports them.
"""

import logging
import re
import secrets
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import partial
from typing import TypeVar, cast

import trio
from zeroconf import Error as ZeroconfError
from zeroconf import InterfaceChoice, IPVersion, ServiceBrowser, ServiceInfo, ServiceStateChange, Zeroconf

from folkmoot.support.forks import withhold_descriptor
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.peer_addresses import PeerKey, parse_address
from folkmoot_protocol.errors import Malformed

from .listeners import list_ip_addresses

log = logging.getLogger("folkmoot.host")

T = TypeVar("T")

_SERVICE = "_folkmoot._udp.local."
_NODE_NAME = re.compile(r"[0-9a-z]{1,63}\." + re.escape(_SERVICE), re.ASCII | re.IGNORECASE)  # libp2p's format
_MAX_ADDRESSES = 16
_MAX_QUEUED = 64
_TIMEOUT_MS = 3000


async def announce_and_listen(
    addresses: Sequence[str],
    interfaces: Sequence[str],
    on_found: Callable[[PeerKey, tuple[str, ...]], None],
    faults: FaultCounter,
) -> None:
    """Announce this node on the local network, and call `on_found` for each other node there, until cancelled.

    If multicast is not available, log a warning and return, since discovery is only a convenience.

    addresses: multiaddrs that end in this node's PeerId.
    interfaces: the IP addresses of this machine's network interfaces to use, empty for all.
    """
    # Zeroconf leaves a socket open if it gets an address that this machine does not have.
    missing = set(interfaces) - set(list_ip_addresses(version=4))
    if missing:
        log.warning("No search on the local network: this machine is not %s.", ", ".join(sorted(missing)))
        return
    try:
        # Give Zeroconf its own thread. An app's asyncio event loop in this thread would not run while Trio does.
        zeroconf = Zeroconf(list(interfaces) or InterfaceChoice.All, ip_version=IPVersion.V4Only, use_asyncio=False)
    except OSError as error:
        log.warning("No search on the local network: %s", error)
        return
    send, receive = trio.open_memory_channel[str](_MAX_QUEUED)
    token = trio.lowlevel.current_trio_token()
    # The name reveals nothing about us: it is new at each start, as libp2p's specification requires.
    own_name = f"{secrets.token_hex(16)}.{_SERVICE}"

    def enqueue(name: str) -> None:
        try:
            send.send_nowait(name)
        except (trio.WouldBlock, trio.BrokenResourceError):
            log.debug("Too many answers on the local network, or none wanted: %s left out.", name)

    def on_change(*, name: str, state_change: ServiceStateChange, **_: object) -> None:  # in zeroconf's thread
        # Any program on the network can answer with any name, and Zeroconf raises errors for invalid names.
        if state_change is not ServiceStateChange.Removed and name != own_name and _NODE_NAME.fullmatch(name):
            try:
                token.run_sync_soon(enqueue, name)
            except trio.RunFinishedError:
                log.debug("An answer after the end: %s", name)

    info = ServiceInfo(
        _SERVICE,
        own_name,
        port=_get_first_port(addresses),
        properties=_texts(addresses),
        server=f"{own_name[:32]}.local.",
        # Our nodes do not read these, but an answer without them counts as incomplete.
        parsed_addresses=list(interfaces) or list_ip_addresses(version=4),
    )
    browser: ServiceBrowser | None = None
    withheld = ExitStack()
    try:
        for reader in zeroconf.engine.readers:
            withheld.enter_context(withhold_descriptor(reader.fileno))
        try:
            await _run_in_thread(zeroconf.register_service, info)
        except (OSError, ZeroconfError) as error:
            log.warning("This node is not announced on the local network: %s", error)
        browser = ServiceBrowser(zeroconf, _SERVICE, handlers=[on_change])
        async with receive:
            async for name in receive:
                with faults.isolate("search", f"the answer of {name}"):
                    await _ask(zeroconf, name, on_found)
    finally:
        withheld.close()  # This comes first, since another file can get the number of a closed socket.
        with trio.CancelScope(shield=True), faults.isolate("search", "its end"):
            try:
                if browser is not None:
                    await trio.to_thread.run_sync(browser.cancel)  # `close` would leave its thread running.
            finally:
                await trio.to_thread.run_sync(zeroconf.close)


async def _ask(zeroconf: Zeroconf, name: str, on_found: Callable[[PeerKey, tuple[str, ...]], None]) -> None:
    """Ask a discovered node for its addresses, and pass them to `on_found`.

    name: the node's mDNS service name.
    """
    try:
        info = await _run_in_thread(zeroconf.get_service_info, _SERVICE, name, _TIMEOUT_MS)
    except (OSError, ZeroconfError) as error:  # such as EventLoopBlocked, on a busy computer
        log.info("A node on the local network could not be asked for its address: %r", error)
        return
    if info is not None:
        _tell(info.text or b"", on_found)


async def _run_in_thread(function: Callable[..., T], *args: object) -> T:
    """Run a slow function of zeroconf in a thread. A cancelled caller does not wait for it."""
    # libp2p installs outdated type stubs for Trio, which lack this argument.
    call = partial(trio.to_thread.run_sync, abandon_on_cancel=True)
    return cast(T, await call(function, *args))


def _tell(record: bytes, on_found: Callable[[PeerKey, tuple[str, ...]], None]) -> None:
    by_peer: dict[PeerKey, list[str]] = {}
    for entry in _parse_txt_record(record):
        try:
            address = parse_address(entry)
        except Malformed as error:
            log.debug("Ignored on the local network: %s", error)
            continue
        if address.peer is not None:
            by_peer.setdefault(address.peer, []).append(str(address))
    for peer, addresses in by_peer.items():
        on_found(peer, tuple(addresses[:_MAX_ADDRESSES]))


def _texts(addresses: Sequence[str]) -> bytes:
    """Build a TXT record of `dnsaddr=` entries, one for each address."""
    entries = [f"dnsaddr={address}".encode() for address in addresses[:_MAX_ADDRESSES]]
    return b"".join(bytes([len(entry)]) + entry for entry in entries if len(entry) < 256)


def _parse_txt_record(record: bytes) -> list[str]:
    addresses = []
    offset = 0
    while offset < len(record):
        entry = record[offset + 1 : offset + 1 + record[offset]]
        offset += 1 + record[offset]
        if entry.startswith(b"dnsaddr=") and entry.isascii():
            addresses.append(entry[8:].decode())
    return addresses


def _get_first_port(addresses: Sequence[str]) -> int:
    return next((parse_address(address).port for address in addresses), 0)
