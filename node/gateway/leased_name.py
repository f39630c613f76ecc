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

from node import private_files
from node.errors import Refused
from node.gateway.acme_account import AcmeAccount
from node.gateway.dns_records import describe_wrong_records
from node.gateway.dns_records import is_pointing_here as led_here
from node.gateway.lease import NameLease
from node.gateway.phone_connection import PhoneConnection, PhoneListener
from node.transport import Host

log: Final = logging.getLogger("folkmoot.gate")
_HOUR: Final = 3600.0
_CHECK_SECONDS: Final = 600.0
"""Seconds after which the certificate's renewal date is compared with the clock again.

Trio's clock stops while the computer sleeps, and the system clock may be corrected at any time.
"""
T = TypeVar("T")


class LeasedName:
    """A host name that a gateway lends to this web server, with its TLS certificate and its incoming connections.

    loan: the lease of the name.
    folder: where the certificate is stored.
    account: the ACME account that requests the certificate.
    changed: called when there is a new certificate.
    """

    def __init__(
        self, loan: NameLease, folder: Path, account: AcmeAccount, host: Host, changed: Callable[[], None]
    ) -> None:
        self.lease = loan
        self.folder: Final = folder
        self.certificate_error = ""
        """Why there is no new certificate, as a sentence to show. Empty if there is no problem."""
        self.renewal_scope = trio.CancelScope()
        """The scope of the task that renews the certificate."""
        self._account, self._host, self._changed = account, host, changed
        self._come, self._phones = trio.open_memory_channel[PhoneConnection](0)
        self._came = 0
        self._proving: ssl.SSLContext | None = None
        self._getting = trio.Lock()
        self._asked = trio.Event()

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
        self._came += 1
        await self._come.send(phone)

    async def answer_challenge(self, phone: PhoneConnection) -> None:
        """Answer the ACME challenge of a certificate authority that has connected to validate this host name."""
        if self._proving is not None:
            safe = trio.SSLStream(phone, self._proving, server_side=True, https_compatible=True)
            await safe.do_handshake()
            await safe.aclose()

    async def ensure_certificate(self, *, by_hand: bool = False) -> None:
        """Request a TLS certificate for this host name if there is no valid one, or if its renewal is due.

        Raises `Refused` with the reason if no certificate can be obtained.

        by_hand: whether a person is waiting for it; otherwise there is a pause after each failure.
        """
        async with self._getting:
            try:
                new = await _run_in_thread(partial(self._obtain_certificate, by_hand))
            except Refused as refused:
                self.certificate_error = refused.message
                raise
        self.certificate_error = ""
        if new:
            log.info("There is a new certificate for %s.", self.lease.host)
            self._changed()
        self._asked.set()
        self._asked = trio.Event()

    async def keep_certificate_fresh(self) -> None:
        """Renew the certificate whenever it is due, until cancelled.

        If the gateway is offline then, the renewal happens as soon as it is back.
        """
        while True:
            if self.lease.peer in self._host.list_connected_peers():
                await _run_in_thread(self._update_renewal_time)
            asked, left = self._asked, await _run_in_thread(self._get_wait_seconds)
            if left > 0:
                with trio.move_on_after(min(left, _CHECK_SECONDS)):
                    await asked.wait()
                continue
            if self.lease.peer not in self._host.list_connected_peers():
                await self._host.peers_changed.wait()
                continue
            try:
                await self.ensure_certificate()
            except Refused as refused:
                log.warning("%s", refused.message)
                # Halls that failed at the same time must not all retry at the same time. The pause on disk adds an
                # hour.
                with trio.move_on_after(_HOUR * random()):
                    await asked.wait()

    async def is_pointing_here(self) -> bool:
        """Return whether, in the local network, this host name resolves to this computer and not to the gateway.

        A router can be set up that way.
        """
        return await _run_in_thread(partial(led_here, self.lease))

    async def check_responder(self, at: str) -> str:
        """Find out which server answers for this host name at the address `at`.

        Return `hall` for this web server, `copy` for another computer with the same keys, `another` for a server with
        other keys, and `nobody` if none answers.
        """
        from node.gateway.certificate_check import fetch_key_hash
        from node.gateway.tls_certificate import hash_public_key

        try:
            mine = hash_public_key((self.folder / "certificate.pem").read_bytes())
            before = self._came
            if await fetch_key_hash(self.lease.host, self.lease.phone_port, at) != mine:
                return "another"
            return "copy" if self._came == before else "hall"
        except (OSError, ValueError):
            return "nobody"

    async def describe_expiry(self) -> str:
        """Return a sentence that tells the user that the certificate has expired. Empty if it has not."""
        from node.gateway.tls_certificate import get_expiry_time

        try:
            over = await _run_in_thread(partial(get_expiry_time, self.folder))
        except (OSError, ValueError):
            return ""  # a new one is on its way
        if time.time() < over:
            return ""
        day = datetime.fromtimestamp(over, UTC)
        return f"The certificate of {self.lease.host} expired on {day:%d %B %Y}, so phones cannot open the pages."

    def _obtain_certificate(self, by_hand: bool) -> bool:
        """Request a certificate if one is due, and return whether a new one was issued.

        by_hand: whether a person is waiting for it; otherwise there is a pause after each failure.
        """
        from node.gateway.tls_certificate import (
            find_renewal_time,
            format_caa_record,
            get_wait_seconds,
            obtain_certificate,
        )

        name = self.lease.host
        private_files.create_folder(self.folder)
        if time.time() < find_renewal_time(self.folder, name):
            return False
        if self.lease.domain and (why := describe_wrong_records(self.lease, self._account)):
            raise Refused("gate-records", why)
        if (left := get_wait_seconds(self.folder, name, by_hand=by_hand)) > 0:
            if find_renewal_time(self.folder, name):
                return False
            raise Refused(
                "certificate",
                f"There is no certificate for {name} yet, because the authority was asked too often. This computer asks again automatically in {max(1, round(left / 60))} minutes. {self.certificate_error}".rstrip(),
            )
        try:
            obtain_certificate(name, self.folder, self._account, self._set_challenge_context)
        except Refused as refused:
            if refused.rule != "caa":
                raise
            if not self.lease.domain:
                raise Refused("certificate", refused.message) from refused  # the CAA record is the gateway's
            raise Refused(
                "gate-records",
                # A hall that was set up again has another account than the one in the record.
                f"{refused.message}\nReplace the name's records of type CAA with this one:\n{format_caa_record(self.folder, name)}\n"
                "Then type the line from the gate's administrator again: moot gate use INVITATION",
            ) from refused
        return True

    def _set_challenge_context(self, proving: ssl.SSLContext | None) -> None:
        self._proving = proving

    def _update_renewal_time(self) -> None:
        """Ask the certificate authority, at most once a day, whether to renew the certificate earlier than usual."""
        from node.gateway.renewal_info import update_renewal_time
        from node.gateway.tls_certificate import is_certifiable

        if is_certifiable(self.lease.host, self._account):
            update_renewal_time(self.folder, self._account.directory)

    def _get_wait_seconds(self) -> float:
        """Return how many seconds to wait before the next certificate is due and may be requested."""
        from node.gateway.tls_certificate import find_renewal_time as due
        from node.gateway.tls_certificate import get_wait_seconds as wait

        return max(due(self.folder, self.lease.host) - time.time(), wait(self.folder, self.lease.host))


async def _run_in_thread(work: Callable[[], T]) -> T:
    """Run a slow function in a thread, and return its result. The thread is abandoned if the node stops."""
    done: T = await trio.to_thread.run_sync(work, abandon_on_cancel=True)  # type: ignore[call-arg]  # trio-typing knows its older name
    return done
