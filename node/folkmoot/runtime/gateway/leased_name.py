"""One host name leased from a gateway, with its TLS certificate and the phones that connect to it."""

import logging
import ssl
import time
from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from random import random
from typing import Final, TypeVar

import trio

from folkmoot.engine.transport import Host
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.dns_records import describe_wrong_records
from folkmoot.runtime.gateway.dns_records import is_pointing_here as led_here
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.phone_connection import PhoneConnection, PhoneListener
from folkmoot.support import private_files
from folkmoot_protocol.time_units import HOUR_SECONDS

log: Final = logging.getLogger("folkmoot.gate")
_CHECK_SECONDS: Final = 600.0
"""Seconds after which the certificate's renewal date is compared with the clock again.

Trio's clock stops while the computer sleeps, and the system clock may be corrected at any time.
"""
T = TypeVar("T")


class LeasedName:
    """A host name that a gateway lends to this web server, with its TLS certificate and its incoming connections.

    lease: the lease of the name.
    folder: where the certificate is stored.
    account: the ACME account that requests the certificate.
    changed: called when there is a new certificate.
    """

    def __init__(
        self, lease: NameLease, folder: Path, account: AcmeAccount, host: Host, changed: Callable[[], None]
    ) -> None:
        self.lease = lease
        self.folder: Final = folder
        self.certificate_error = ""
        """Why there is no new certificate, as a sentence to show. Empty if there is no problem."""
        self.renewal_scope = trio.CancelScope()
        """The scope of the task that renews the certificate."""
        self._account = account
        self._host = host
        self._on_change = changed
        self._phone_sender, self._phones = trio.open_memory_channel[PhoneConnection](0)
        self._phone_count = 0
        self._challenge_context: ssl.SSLContext | None = None
        self._certificate_lock = trio.Lock()
        self._certificate_ensured = trio.Event()

    @property
    def has_certificate(self) -> bool:
        """Whether a certificate file exists, valid or not."""
        return (self.folder / "certificate.pem").exists()

    def open_listener(self) -> PhoneListener:
        """Return a listener for the connections of phones that the gateway forwards to this host name from now on."""
        return PhoneListener(self._phones.clone())

    async def accept_phone(self, phone: PhoneConnection) -> None:
        """Pass a phone's connection to this node's web server.

        This blocks until the web server accepts it, which may not happen before there is a certificate.
        """
        self._phone_count += 1
        await self._phone_sender.send(phone)

    async def answer_challenge(self, phone: PhoneConnection) -> None:
        """Answer the ACME challenge of a certificate authority that has connected to validate this host name."""
        if self._challenge_context is not None:
            tls = trio.SSLStream(phone, self._challenge_context, server_side=True, https_compatible=True)
            await tls.do_handshake()
            await tls.aclose()

    async def ensure_certificate(self, *, by_hand: bool = False) -> None:
        """Request a TLS certificate for this host name if there is no valid one, or if its renewal is due.

        Raises `Refused` with the reason if no certificate can be obtained.

        by_hand: whether a person is waiting for it; otherwise there is a pause after each failure.
        """
        async with self._certificate_lock:
            try:
                is_new = await _run_in_thread(partial(self._obtain_certificate, by_hand))
            except Refused as refused:
                self.certificate_error = refused.message
                raise
        self.certificate_error = ""
        if is_new:
            log.info("There is a new certificate for %s.", self.lease.host)
            self._on_change()
        self._certificate_ensured.set()
        self._certificate_ensured = trio.Event()

    async def keep_certificate_fresh(self) -> None:
        """Renew the certificate whenever it is due, until cancelled.

        If the gateway is offline then, the renewal happens as soon as it is back.
        """
        while True:
            if self.lease.peer in self._host.list_connected_peers():
                await _run_in_thread(self._update_renewal_time)
            ensured = self._certificate_ensured
            seconds = await _run_in_thread(self._get_wait_seconds)
            if seconds > 0:
                with trio.move_on_after(min(seconds, _CHECK_SECONDS)):
                    await ensured.wait()
                continue
            if self.lease.peer not in self._host.list_connected_peers():
                await self._host.peers_changed.wait()
                continue
            try:
                await self.ensure_certificate()
            except Refused as refused:
                log.warning("%s", refused.message)
                # Halls that failed at the same time must not all retry at the same time. The retry delay that is
                # saved on disk adds at least an hour.
                with trio.move_on_after(HOUR_SECONDS * random()):
                    await ensured.wait()

    async def is_pointing_here(self) -> bool:
        """Return whether, in the local network, this host name resolves to this computer and not to the gateway.

        A router can be set up that way.
        """
        return await _run_in_thread(partial(led_here, self.lease))

    async def check_responder(self, address: str) -> str:
        """Find out which server answers for this host name at `address`.

        Return `hall` for this web server, `copy` for another computer with the same keys, `another` for a server with
        other keys, and `nobody` if none answers.
        """
        from folkmoot.runtime.gateway.certificate_check import fetch_key_hash
        from folkmoot.runtime.gateway.tls_certificate import hash_public_key

        try:
            own_hash = hash_public_key((self.folder / "certificate.pem").read_bytes())
            phone_count = self._phone_count
            if await fetch_key_hash(self.lease.host, self.lease.phone_port, address) != own_hash:
                return "another"
            return "copy" if self._phone_count == phone_count else "hall"
        except (OSError, ValueError):
            return "nobody"

    async def describe_expiry(self) -> str:
        """Return a sentence that tells the user that the certificate has expired. Empty if it has not."""
        from folkmoot.runtime.gateway.tls_certificate import get_expiry_time

        try:
            expiry = await _run_in_thread(partial(get_expiry_time, self.folder))
        except (OSError, ValueError):
            return ""  # A new certificate will be requested anyway.
        if time.time() < expiry:
            return ""
        day = datetime.fromtimestamp(expiry, UTC)
        return f"The certificate of {self.lease.host} expired on {day:%d %B %Y}, so phones cannot open the pages."

    def _obtain_certificate(self, by_hand: bool) -> bool:
        """Request a certificate if one is due, and return whether a new one was issued.

        by_hand: whether a person is waiting for it; otherwise there is a pause after each failure.
        """
        from folkmoot.runtime.gateway.tls_certificate import (
            find_renewal_time,
            format_caa_record,
            get_wait_seconds,
            obtain_certificate,
        )

        name = self.lease.host
        private_files.create_folder(self.folder)
        if time.time() < find_renewal_time(self.folder, name):
            return False
        if self.lease.domain and (reason := describe_wrong_records(self.lease, self._account)):
            raise Refused("gate-records", reason)
        if (seconds := get_wait_seconds(self.folder, name, by_hand=by_hand)) > 0:
            if find_renewal_time(self.folder, name):
                return False
            minutes = max(1, round(seconds / 60))
            raise Refused(
                "certificate",
                f"There is no certificate for {name} yet, because the authority was asked too often. This computer asks again automatically in {minutes} {'minute' if minutes == 1 else 'minutes'}. {self.certificate_error}".rstrip(),
            )
        try:
            obtain_certificate(name, self.folder, self._account, self._set_challenge_context)
        except Refused as refused:
            if refused.rule != "caa":
                raise
            if not self.lease.domain:
                raise Refused("certificate", refused.message) from refused  # The CAA record is the gateway's.
            raise Refused(
                "gate-records",
                # A hall that was set up again has another account than the one in the record.
                f"{refused.message}\nReplace the name's records of type CAA with this one:\n{format_caa_record(self.folder, name)}\n"
                "Then type the line from the gate's administrator again: moot gate use INVITATION",
            ) from refused
        return True

    def _set_challenge_context(self, context: ssl.SSLContext | None) -> None:
        self._challenge_context = context

    def _update_renewal_time(self) -> None:
        """Ask the certificate authority, as often as it wants, whether to renew the certificate earlier than usual."""
        from folkmoot.runtime.gateway.renewal_info import update_renewal_time
        from folkmoot.runtime.gateway.tls_certificate import is_certifiable

        if is_certifiable(self.lease.host, self._account):
            update_renewal_time(self.folder, self._account.directory)

    def _get_wait_seconds(self) -> float:
        """Return how many seconds to wait before the next certificate is due and may be requested."""
        from folkmoot.runtime.gateway.tls_certificate import find_renewal_time as due
        from folkmoot.runtime.gateway.tls_certificate import get_wait_seconds as wait

        return max(due(self.folder, self.lease.host) - time.time(), wait(self.folder, self.lease.host))


async def _run_in_thread(work: Callable[[], T]) -> T:
    """Run a slow function in a thread, and return its result. The thread is abandoned if the node stops."""
    result: T = await trio.to_thread.run_sync(work, abandon_on_cancel=True)
    return result
