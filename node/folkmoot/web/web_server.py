"""Serve the web pages for members, in the process of the running node.

This module opens the web server's ports, loads its TLS certificate, and builds the web application at the first
request.
"""

import logging
import socket
import ssl
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, Protocol

import trio
from msgspec import UNSET

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.server import open_listener
from folkmoot.api.server import serve as serve_http
from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.engine.context import NodeContext
from folkmoot.engine.home.phone_access import find_certificate_times
from folkmoot.errors import Refused
from folkmoot.support.gc_pause import paused_gc
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.program_copy import finish_copy
from folkmoot.web.auth import local_pass, pass_port
from folkmoot.web.auth.sign_in_links import SignInLinks
from folkmoot.web.notifications import chat_rooms, push_subscriptions
from folkmoot.web.server.address import HallAddress, apply_certificate, load_certificate
from folkmoot.web.server.default_port import build_redirect_app, list_default_sockets
from folkmoot.web.server.local_certificates import CertificateSelector

if TYPE_CHECKING:
    from folkmoot.web.visits import Hall

__all__ = ["GatewayAccess", "load_certificate", "serve_hall_pages"]

log: Final = logging.getLogger("folkmoot.hall")
_CHECK_SECONDS: Final = 600.0
_HTTP: Final = 80
_HTTPS: Final = 443
_MAX_CONNECTIONS: Final = 256
"""The maximum number of simultaneous connections."""
_MAX_PER_ADDRESS: Final = 64
"""The maximum number of simultaneous connections from one IP address, which may be a router with many phones behind it.
"""
_MEMBER_CONNECTIONS: Final = 512
"""The number of additional connections for signed-in members, from any address.

A meeting of 150 people may share one router.
"""
_SPARE_CONNECTIONS: Final = 16
"""The number of connections that are accepted beyond the limit, only to answer that the web server is too busy."""
_MAX_PER_CLIENT_TOKEN: Final = 192
"""The maximum number of simultaneous connections with one client token.

A gateway sends these tokens in place of IP addresses. All phones in the local Wi-Fi share one.
"""
_PORT_RETRY_SECONDS: Final = 5.0
"""The time in seconds between two attempts to open a port that another program is using."""


class GatewayAccess(Protocol):
    """Accepts the connections of phones that gateways (public servers) forward to this computer.

    `folkmoot.runtime.gateway.client.GatewayClient` implements it.
    """

    @property
    def certificate_folders(self) -> Mapping[str, Path]:
        """The host names at which phones find the web server, each with the folder of its certificate.

        The current name comes last. Names without a certificate are left out.
        """

    @property
    def changed(self) -> trio.Event:
        """An event that is set when the host names that gateways lend, or their TLS certificates, next change."""

    def open_listener(self, name: str) -> trio.abc.Listener[Any]:
        """Return a listener for the phones that connect to the host name `name` from now on.

        In place of an IP address, each connection's `socket` reports the anonymous token that the gateway assigned.
        """


async def _reload_renewed_certificate(context: "ssl.SSLContext", folder: Path) -> None:
    """Load the certificate in `folder` again each time it is renewed, while the node runs.

    context: the TLS context that uses it.
    """
    mtimes = find_certificate_times(folder)
    while True:
        await trio.sleep(_CHECK_SECONDS)
        if mtimes != (mtimes := find_certificate_times(folder)):
            apply_certificate(context, folder)
            log.info("The hall has a new certificate.")


async def _reload_gateway_certificate(gateways: GatewayAccess, name: str, context: "ssl.SSLContext") -> None:
    """Reload the certificate of a host name from a gateway into its TLS context, whenever it is renewed."""
    while True:
        await gateways.changed.wait()
        if name in gateways.certificate_folders:
            apply_certificate(context, gateways.certificate_folders[name])


def _find_usable_certificate(folder: Path) -> "ssl.SSLContext | None":
    """Return a TLS context with the certificate in `folder`, or None if the certificate is missing or invalid.

    An invalid one is only logged: for a host name from a gateway, the node requests a new certificate automatically.
    """
    try:
        return load_certificate(folder)
    except Refused as error:
        log.warning("%s", error.message)
        return None


def _open_local_sockets(open_sockets: Callable[[], list[socket.socket]], links: SignInLinks) -> list[socket.socket]:
    """Call `open_sockets` to get the listening sockets for the browser on this computer.

    If another program is using the port, return an empty list, and store the reason in `links.why`.
    """
    try:
        return open_sockets()
    except Refused as error:
        if error.rule != "hall-taken":
            raise
        if links.why != error.message:
            log.error("%s", error.message)
            links.why = error.message
        return []


def _open_http_socket() -> socket.socket | None:
    """Listen on port 80, which browsers try if someone types the host name without `https://`.

    Return None if the port is in use, or if this process lacks the permission to open it.
    """
    try:
        return open_listener(_HTTP, "hall_port", "0.0.0.0")
    except Refused as error:
        log.info("People who open the hall with http:// are not redirected to https: %s", error.message)
        return None


def _list_hosts(scope: Scope) -> list[str]:
    return [value.decode("latin-1").lower() for name, value in scope.get("headers", ()) if name == b"host"]


async def serve_hall_pages(
    local: NodeContext,
    links: SignInLinks,
    open_sockets: Callable[[], list[socket.socket]],
    local_port: int,
    listener: socket.socket | None,
    tls_context: "ssl.SSLContext | None",
    gateways: GatewayAccess | None = None,
    *,
    task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED,
) -> None:
    """Serve the web pages until cancelled.

    The browser on this computer connects to `localhost`. All others use the web server's host name.

    The task counts as started as soon as `links` has the address of the pages, or the reason why there is none. Raises
    `Refused` if the port in the settings is taken.

    open_sockets: opens the sockets for `localhost`, if their port is free.
    local_port: the number of that port.
    listener: the socket for the host name, which this function takes over, None if there is no certificate.
    gateways: the public servers that forward phones' connections, and that may lend a new host name at run time.
    """
    sockets = _open_local_sockets(open_sockets, links)
    local_address = HallAddress.for_localhost(sockets[0].getsockname()[1] if sockets else local_port)
    public_address = HallAddress.from_config(local.config, local_address, listener)
    async with trio.open_nursery() as nursery:
        server = _PageServer(nursery, local, links, open_sockets, local_address, public_address, listener, tls_context)
        await server.start(sockets, gateways)
        task_status.started()


class _PageServer:
    """The listeners and background tasks of the pages, with one `Hall` for each address at which they are requested.

    All tasks run in `nursery`. `serve_hall_pages` explains the other arguments.
    """

    def __init__(
        self,
        nursery: trio.Nursery,
        local: NodeContext,
        links: SignInLinks,
        open_sockets: Callable[[], list[socket.socket]],
        local_address: HallAddress,
        public_address: HallAddress,
        listener: socket.socket | None,
        tls_context: "ssl.SSLContext | None",
    ) -> None:
        self._nursery = nursery
        self._local = local
        self._links = links
        self._open_sockets = open_sockets
        self._local_address = local_address
        self._public_address = public_address
        self._listener = listener
        self._tls_context = tls_context
        self._faults = local.arrival_counts.faults
        self._tasks = IsolatedNursery(nursery, "hall", self._faults)
        # All these visitors come from this computer, or through a local proxy that has its own limits.
        self._local_limits = ConnectionLimits(
            _MAX_CONNECTIONS, _MAX_CONNECTIONS, _MEMBER_CONNECTIONS, _SPARE_CONNECTIONS
        )
        self._halls: dict[HallAddress, Hall] = {}
        self._applications: dict[HallAddress, Application] = {}
        self._visited = trio.Event()
        passes = local_pass.LocalPass(local_address.port, local.config.pass_secret_path)
        self._local_scope = {
            local_pass.SCOPE_KEY: passes,
            pass_port.SCOPE_KEY: pass_port.PassPort(self._tasks, local_address, passes, self._faults),
        }
        self._initial_address = public_address
        self._gateway_addresses: dict[str, HallAddress] = {}
        self._certificates = CertificateSelector(tls_context)
        self._is_listening = listener is not None

    async def start(self, sockets: list[socket.socket], gateways: GatewayAccess | None) -> None:
        """Start serving at all addresses, and start the tasks that notify members.

        sockets: those for `localhost`. If there are none, keep trying to open them.
        """
        self._tasks.keep_running(self._warm_caches)
        if self._listener is not None:
            assert self._tls_context is not None
            self._tasks.keep_running(_reload_renewed_certificate, self._tls_context, self._local.config.hall_path)
            await self._serve_direct(self._listener)
            self._publish_address()
            self._links.indoors = self._listener.getsockname()[1]
        for sock in list_default_sockets(self._local_address):
            await self._nursery.start(
                partial(
                    serve_http, build_redirect_app(self._local_address), sock, self._faults, limits=self._local_limits
                )
            )
        if sockets:
            await self._serve_local(sockets)
        else:
            self._tasks.keep_running(self._regain_local_port)
        if gateways is not None:
            self._tasks.keep_running(self._serve_gateway_names, gateways)
        if (
            self._local.config.settings.mail_server
            and (server := self._get_hall(self._local_address).mail_server) is not None
        ):
            from folkmoot.web.notifications.email_digests import keep_sending_digests

            self._links.unsent = lambda: server.error
            self._tasks.keep_running(keep_sending_digests, self._get_hall(self._local_address), server)
        self._tasks.keep_running(self._notify_phones)
        self._tasks.keep_running(self._post_to_chats)

    def _publish_address(self) -> None:
        """Give the pages and the API the same address for phones. The API gets none while no port is open."""
        has_certificate = self._listener is not None or bool(self._gateway_addresses)
        is_served = has_certificate or bool(self._links.origin)
        self._links.outside = self._public_address.origin if is_served else ""
        self._links.needs_proxy = self._public_address.secure and not has_certificate
        for hall in self._halls.values():
            hall.public_address = self._public_address

    def _get_hall(self, address: HallAddress) -> "Hall":
        if address not in self._halls:
            # Most nodes have no visitors for days, so the modules of the pages are imported at the first request.
            with paused_gc():
                from folkmoot.web.visits import Hall

                storage = next((other.storage for other in self._halls.values()), None)
                self._halls[address] = Hall(self._local, address, self._links, self._public_address, storage)
                self._visited.set()
        return self._halls[address]

    def _get_application(self, address: HallAddress) -> Application:
        if address not in self._applications:
            finish_copy()  # Loading the pages takes so long that it would hold up the copy's steps for seconds.
            with paused_gc():
                from folkmoot.web.app import build_application

                self._applications[address] = build_application(self._get_hall(address))
        return self._applications[address]

    async def _handle_local(self, scope: Scope, receive: Receive, send: Send) -> None:
        # A reverse proxy on this computer may hold the certificate and forward requests for the public host name.
        # Once a gateway lends another name, phones still need the first one to move their keys.
        known = (self._public_address, self._initial_address)
        address = next((one for one in known if _list_hosts(scope) == [one.host]), self._local_address)
        await self._handle_request(address, scope if address.secure else {**scope, **self._local_scope}, receive, send)

    async def _handle_request(self, address: HallAddress, scope: Scope, receive: Receive, send: Send) -> None:
        await self._get_application(address)(scope, receive, send)

    async def _route_by_host(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Route a direct connection to the pages for its `Host` header.

        In the local network, phones also connect directly under the host names that gateways lend.
        """
        default = self._initial_address if self._listener else self._public_address
        await self._handle_request(
            self._gateway_addresses.get("".join(_list_hosts(scope)), default), scope, receive, send
        )

    def _build_notice(self, request: bytes) -> bytes:
        from folkmoot.web.server.https_redirect import build_https_notice

        return build_https_notice(self._public_address.origin, request)

    def _build_redirect(self, request: bytes) -> bytes:
        from folkmoot.web.server.https_redirect import build_https_redirect

        return build_https_redirect(self._public_address.origin, request)

    async def _serve_gateway_names(self, gateways: GatewayAccess) -> None:
        """Serve phones at each host name that a gateway has assigned to this computer.

        Listeners are started and stopped as the names change. The last name is the current one, and pages at former
        names link to it.
        """
        own_addresses = [self._initial_address] if self._initial_address.secure else []
        scopes = dict[str, trio.CancelScope]()
        async with trio.open_nursery() as gateway_nursery:
            isolated = IsolatedNursery(gateway_nursery, "hall", self._faults)
            while True:
                changed = gateways.changed
                names = gateways.certificate_folders
                for name in scopes.keys() - names.keys():
                    scopes.pop(name).cancel()
                for name in names.keys() - scopes.keys():
                    scopes[name] = trio.CancelScope()
                    isolated.keep_running(self._serve_gateway_name, gateways, name, within=scopes[name])
                addresses = list(dict.fromkeys([*own_addresses, *map(HallAddress, names)]))
                self._gateway_addresses.clear()
                self._gateway_addresses.update({address.host: address for address in map(HallAddress, names)})
                self._public_address = addresses[-1] if names else self._initial_address
                self._publish_address()
                self._links.former_url = addresses[0].origin if names and len(addresses) > 1 else ""
                await changed.wait()

    async def _serve_gateway_name(self, gateways: GatewayAccess, name: str) -> None:
        """Serve the pages at `name`, a host name that a gateway has assigned to this computer.

        Phones connect through the gateway, or directly in the local network.
        """
        context = None
        limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_PER_CLIENT_TOKEN, _MEMBER_CONNECTIONS, _SPARE_CONNECTIONS)
        while context is None:
            changed = gateways.changed
            context = _find_usable_certificate(gateways.certificate_folders[name])
            if context is None:
                await changed.wait()
        with self._certificates.use_certificate(name, context):
            if not self._is_listening:
                self._is_listening = True
                self._tasks.keep_running(self._serve_local_network, name)
            async with trio.open_nursery() as name_nursery:
                app = partial(self._handle_request, HallAddress(name))
                IsolatedNursery(name_nursery, "hall", self._faults).keep_running(
                    _reload_gateway_certificate, gateways, name, context
                )
                await serve_http(app, gateways.open_listener(name), self._faults, certificate=context, limits=limits)

    async def _serve_direct(self, sock: socket.socket) -> None:
        """Answer phones that connect directly to this computer, and not through a gateway."""
        serve = partial(
            serve_http,
            self._route_by_host,
            faults=self._faults,
            certificate=self._certificates.default_context,
            limits=ConnectionLimits(_MAX_CONNECTIONS, _MAX_PER_ADDRESS, _MEMBER_CONNECTIONS, _SPARE_CONNECTIONS),
        )
        await self._nursery.start(partial(serve, sock, unprotected=self._build_notice))
        if ":" not in self._public_address.host and (http_socket := _open_http_socket()) is not None:
            await self._nursery.start(partial(serve, http_socket, unprotected=self._build_redirect))

    async def _serve_local_network(self, name: str) -> None:
        """Listen for phones in the local network that connect directly, bypassing the gateway.

        They do so if the router resolves the host name `name` to this computer. Retry until the port can be opened.
        """
        setting = self._local.config.settings.hall_indoors
        sock = None
        port = int(name.partition(":")[2] or _HTTPS) if setting is UNSET else setting
        while sock is None:
            try:
                sock = open_listener(port, "hall_indoors", "0.0.0.0")
            except Refused as error:
                self._links.shut = error.message
                await trio.sleep(_CHECK_SECONDS)
        await self._serve_direct(sock)
        self._links.indoors = sock.getsockname()[1]
        self._links.shut = ""

    async def _serve_local(self, sockets: Iterable[socket.socket]) -> None:
        for sock in sockets:
            await self._nursery.start(
                partial(serve_http, self._handle_local, sock, self._faults, limits=self._local_limits)
            )
        self._links.origin = self._local_address.origin
        self._publish_address()

    async def _notify_phones(self) -> None:
        """Keep sending push messages that tell members on their phones when they are asked to answer something.

        If no phone ever subscribed, start only at the first page request, to avoid loading the pages' modules.
        """
        if not (self._local.config.hall_path / push_subscriptions.FILE_NAME).exists():
            await self._visited.wait()
        from folkmoot.web.notifications.push_messages import keep_sending_push_messages

        await keep_sending_push_messages(self._get_hall(self._local_address))

    async def _post_to_chats(self) -> None:
        """Keep announcing open votes and results in the councils' group chats.

        If no chat was ever connected, start only at the first page request, to avoid loading the pages' modules.
        """
        if not (self._local.config.hall_path / chat_rooms.FILE_NAME).exists():
            await self._visited.wait()
        from folkmoot.web.notifications.chat_messages import keep_posting, list_unreachable_chats

        self._links.unreachable_chats = partial(list_unreachable_chats, self._get_hall(self._local_address))
        await keep_posting(self._get_hall(self._local_address))

    async def _warm_caches(self) -> None:
        """Keep computing the data that pages cache, such as the search index, before a request needs it.

        This starts at once if the pages were used before, and otherwise with the first visitor.
        """
        if not self._local.config.hall_path.exists():
            await self._visited.wait()
        from folkmoot.web.server.cache_warmup import keep_caches_warm

        await keep_caches_warm(self._local.service, self._get_hall(self._local_address).search_index)

    async def _regain_local_port(self) -> None:
        """Wait until another program has released the port for `localhost`, and then serve the pages there."""
        while True:
            await trio.sleep(_PORT_RETRY_SECONDS)
            if sockets := _open_local_sockets(self._open_sockets, self._links):
                return await self._serve_local(sockets)
