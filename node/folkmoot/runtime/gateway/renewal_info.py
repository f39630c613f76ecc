"""Ask a certificate authority when it wants a TLS certificate to be renewed (RFC 9773).

That can be earlier than usual, if it revokes certificates after a mistake of its own. Browsers then reject the
certificate, and no one is notified by mail. This module is slow to import and its calls block, so use it in a thread.
"""

import logging
import time
from datetime import datetime
from pathlib import Path
from random import uniform
from typing import Final

import msgspec
from cryptography import x509

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_client import AuthorityRefusal, fetch_object
from folkmoot.support import private_files
from folkmoot.support.base64url import encode_base64url
from folkmoot_protocol.time_units import DAY_SECONDS, HOUR_SECONDS

log: Final = logging.getLogger("folkmoot.gate")
_RENEWAL_FILE: Final = "renewal.json"
_MIN_PAUSE_SECONDS: Final = 60.0
_DEFAULT_PAUSE_SECONDS: Final = 6.0 * HOUR_SECONDS
"""The time between two requests after an error, or if the authority names none (RFC 9773, 4.3.3)."""


class _RenewalInfo(msgspec.Struct):
    """A certificate authority's latest answer about when to renew a certificate, as it is stored on disk.

    certificate: the certificate's id.
    asked: when the authority was last asked (s since 1970).
    at: when to renew (s since 1970), or 0 if the authority requests no time.
    pause: the seconds after `asked` at which the authority is asked again.
    """

    certificate: str
    asked: float
    at: float = 0.0
    pause: float = _DEFAULT_PAUSE_SECONDS


def get_requested_renewal(folder: Path, certificate: x509.Certificate) -> float:
    """Return when the certificate authority wants `certificate` to be renewed (s since 1970).

    The time is from the authority's latest answer, which is stored in `folder`. 0 if it requests no time.
    """
    info = _load_renewal_info(folder)
    return info.at if info is not None and info.certificate == get_certificate_id(certificate) else 0.0


def update_renewal_time(folder: Path, directory: str, now: float | None = None) -> None:
    """Ask the certificate authority when to renew the TLS certificate in `folder`, and store the answer there.

    The authority is asked again after the time in its `Retry-After`, from a minute to a day, and never about a
    certificate that has expired (RFC 9773, 4.3).

    directory: the URL of its ACME directory.
    """
    now = time.time() if now is None else now
    if (certificate := load_certificate(folder)) is None:
        return
    certificate_id = get_certificate_id(certificate)
    if not certificate_id or certificate.not_valid_after_utc.timestamp() < now:
        return
    info = _RenewalInfo(certificate_id, now)
    previous = _load_renewal_info(folder)
    if previous is not None and previous.certificate == certificate_id:
        if abs(now - previous.asked) < previous.pause:
            return
        info.at = previous.at
    try:
        url = fetch_object(directory)[0].get("renewalInfo")
        if isinstance(url, str):
            answer, pause = fetch_object(f"{url.rstrip('/')}/{certificate_id}")
            start, end = (
                datetime.fromisoformat(answer["suggestedWindow"][key]).timestamp() for key in ("start", "end")
            )
            if end <= start:
                raise ValueError("the authority sent an empty window")
            if not start <= info.at <= end:
                info.at = uniform(start, end)  # This spreads the halls' renewals over the window.
            info.pause = _choose_pause(pause)
    except (Refused, ValueError, KeyError, TypeError) as error:
        log.info("The authority could not be asked whether its certificate is still valid: %s", error)
        if isinstance(error, AuthorityRefusal):
            info.pause = _choose_pause(error.pause)
    private_files.write(folder / _RENEWAL_FILE, msgspec.json.encode(info))


def _choose_pause(requested: float) -> float:
    """Return the seconds until the next request, given those that the last response asked for, or 0."""
    return min(max(requested or _DEFAULT_PAUSE_SECONDS, _MIN_PAUSE_SECONDS), DAY_SECONDS)


def _load_renewal_info(folder: Path) -> _RenewalInfo | None:
    try:
        return msgspec.json.decode((folder / _RENEWAL_FILE).read_bytes(), type=_RenewalInfo)
    except (OSError, msgspec.MsgspecError):
        return None


def get_certificate_id(certificate: x509.Certificate) -> str:
    """Return the id by which the issuing authority knows a certificate (RFC 9773, 4.1).

    Empty if it is self-signed, or does not name the authority's key.
    """
    try:
        key_id = certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier
    except (x509.ExtensionNotFound, ValueError):
        return ""
    if not key_id or certificate.issuer == certificate.subject:
        return ""
    serial = certificate.serial_number
    return ".".join(encode_base64url(part) for part in (key_id, serial.to_bytes(serial.bit_length() // 8 + 1)))


def is_renewal_requested(folder: Path, directory: str) -> bool:
    """Return whether the authority wants the certificate in `folder` to be renewed now. False if there is none.

    directory: the URL of its ACME directory.
    """
    update_renewal_time(folder, directory)
    certificate = load_certificate(folder)
    return certificate is not None and 0 < get_requested_renewal(folder, certificate) <= time.time()


def load_certificate(folder: Path) -> x509.Certificate | None:
    """Return the certificate in `folder`, or None if there is no valid file."""
    try:
        return x509.load_pem_x509_certificate((folder / "certificate.pem").read_bytes())
    except (OSError, ValueError):
        return None
