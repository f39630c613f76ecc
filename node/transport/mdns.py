"""Find nodes on the local network with multicast DNS, in the format of libp2p.

libp2p's own version dials every node that answers, and blocks other tasks. This one only reports them.
"""

import logging
import re
import secrets
from collections.abc import Callable, Sequence
from functools import partial
from typing import TypeVar, cast

import trio
from zeroconf import Error as ZeroconfError
from zeroconf import InterfaceChoice, IPVersion, ServiceBrowser, ServiceInfo, ServiceStateChange, Zeroconf

from node.isolated_tasks import FaultCounter
from node.peer_addresses import PeerKey, parse_address
from protocol.errors import Malformed

from .listeners import list_ip_addresses

log = logging.getLogger("folkmoot.host")

T = TypeVar("T")

_SERVICE = "_folkmoot._udp.local."
_NODE = re.compile(r"[0-9a-z]{1,63}\." + re.escape(_SERVICE), re.ASCII | re.IGNORECASE)  # as libp2p names them
_MOST_ADDRESSES = 16
_MOST_WAITING = 64
_PATIENCE_MS = 3000


async def announce_and_listen(
    addresses: Sequence[str],
    interfaces: Sequence[str],
    found: Callable[[PeerKey, tuple[str, ...]], None],
    faults: FaultCounter,
) -> None:
    """Announce this node on the local network, and call `found` for each other node there, until cancelled.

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
        # Use a thread of its own: an app may have an asyncio event loop in this one, which does not run while trio
        # does.
        zeroconf = Zeroconf(list(interfaces) or InterfaceChoice.All, ip_version=IPVersion.V4Only, use_asyncio=False)
    except OSError as error:
        log.warning("No search on the local network: %s", error)
        return
    send, receive = trio.open_memory_channel[str](_MOST_WAITING)
    loop = trio.lowlevel.current_trio_token()
    # The name reveals nothing about us: it is new at each start, as libp2p's specification requires.
    mine = f"{secrets.token_hex(16)}.{_SERVICE}"

    def hand_over(name: str) -> None:
        try:
            send.send_nowait(name)
        except (trio.WouldBlock, trio.BrokenResourceError):
            log.debug("Too many answers on the local network, or none wanted: %s left out.", name)

    def heard(*, name: str, state_change: ServiceStateChange, **_: object) -> None:  # in zeroconf's thread
        # Any program there can answer with any name, and zeroconf raises errors for names that it would not use itself.
        if state_change is not ServiceStateChange.Removed and name != mine and _NODE.fullmatch(name):
            try:
                loop.run_sync_soon(hand_over, name)
            except trio.RunFinishedError:
                log.debug("An answer after the end: %s", name)

    info = ServiceInfo(
        _SERVICE,
        mine,
        port=_port(addresses),
        properties=_texts(addresses),
        server=f"{mine[:32]}.local.",
        # Our nodes do not read these, but an answer without them counts as incomplete.
        parsed_addresses=list(interfaces) or list_ip_addresses(version=4),
    )
    browser: ServiceBrowser | None = None
    try:
        try:
            await _in_thread(zeroconf.register_service, info)
        except (OSError, ZeroconfError) as error:
            log.warning("This node is not announced on the local network: %s", error)
        browser = ServiceBrowser(zeroconf, _SERVICE, handlers=[heard])
        async with receive:
            async for name in receive:
                with faults.isolate("search", f"the answer of {name}"):
                    await _ask(zeroconf, name, found)
    finally:
        with trio.CancelScope(shield=True), faults.isolate("search", "its end"):
            try:
                if browser is not None:
                    await trio.to_thread.run_sync(browser.cancel)  # closing alone leaves its thread
            finally:
                await trio.to_thread.run_sync(zeroconf.close)


async def _ask(zeroconf: Zeroconf, name: str, found: Callable[[PeerKey, tuple[str, ...]], None]) -> None:
    """Ask a discovered node for its addresses, and pass them to `found`.

    name: the node's mDNS service name.
    """
    try:
        answer = await _in_thread(zeroconf.get_service_info, _SERVICE, name, _PATIENCE_MS)
    except (OSError, ZeroconfError) as error:  # such as EventLoopBlocked, on a busy computer
        log.info("A node on the local network could not be asked for its address: %r", error)
        return
    if answer is not None:
        _tell(answer.text or b"", found)


async def _in_thread(function: Callable[..., T], *args: object) -> T:
    """Run a slow function of zeroconf in a thread. A cancelled caller does not wait for it."""
    # libp2p installs type stubs that are older than trio, and than this argument.
    call = partial(trio.to_thread.run_sync, abandon_on_cancel=True)  # type: ignore[call-arg]
    return cast(T, await call(function, *args))


def _tell(text: bytes, found: Callable[[PeerKey, tuple[str, ...]], None]) -> None:
    by_peer: dict[PeerKey, list[str]] = {}
    for entry in _entries(text):
        try:
            address = parse_address(entry)
        except Malformed as error:
            log.debug("Ignored on the local network: %s", error)
            continue
        if address.peer is not None:
            by_peer.setdefault(address.peer, []).append(str(address))
    for peer, addresses in by_peer.items():
        found(peer, tuple(addresses[:_MOST_ADDRESSES]))


def _texts(addresses: Sequence[str]) -> bytes:
    """Build a TXT record of `dnsaddr=` entries, one for each address."""
    entries = [f"dnsaddr={address}".encode() for address in addresses[:_MOST_ADDRESSES]]
    return b"".join(bytes([len(entry)]) + entry for entry in entries if len(entry) < 256)


def _entries(text: bytes) -> list[str]:
    found, at = [], 0
    while at < len(text):
        entry = text[at + 1 : at + 1 + text[at]]
        at += 1 + text[at]
        if entry.startswith(b"dnsaddr=") and entry.isascii():
            found.append(entry[8:].decode())
    return found


def _port(addresses: Sequence[str]) -> int:
    return next((parse_address(address).port for address in addresses), 0)
