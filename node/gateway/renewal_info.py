"""Ask a certificate authority when it wants a TLS certificate to be renewed (RFC 9773).

That can be earlier than usual, if it revokes certificates after a mistake of its own. Browsers then reject the
certificate, and no one is notified by mail. This module is slow to import and its calls block, so use it in a thread.
"""

import base64
import json
import logging
import time
import urllib.error
import urllib.request
from datetime import datetime
from http.client import HTTPException
from pathlib import Path
from random import uniform
from typing import Any, Final

import msgspec
from cryptography import x509

from node import private_files

log: Final = logging.getLogger("folkmoot.gate")
_RENEWAL_FILE: Final = "renewal.json"
_DAY: Final = 24 * 3600.0
_TIMEOUT_SECONDS: Final = 30.0


class _RenewalInfo(msgspec.Struct):
    """A certificate authority's latest answer about when to renew a certificate, as it is stored on disk.

    certificate: the certificate's id.
    asked: when the authority was last asked (s since 1970).
    at: when to renew (s since 1970), or 0 if the authority requests no time.
    """

    certificate: str
    asked: float
    at: float = 0.0


def get_requested_renewal(folder: Path, made: x509.Certificate) -> float:
    """Return when the certificate authority wants the certificate `made` to be renewed (s since 1970).

    The time is from the authority's latest answer, which is stored in `folder`. 0 if it requests no time.
    """
    wish = _load_renewal_info(folder)
    return wish.at if wish is not None and wish.certificate == _get_certificate_id(made) else 0.0


def update_renewal_time(folder: Path, directory: str, now: float | None = None) -> None:
    """Ask the certificate authority when to renew the TLS certificate in `folder`, and store the answer there.

    The authority is asked at most once a day.

    directory: the URL of its ACME directory.
    """
    now = time.time() if now is None else now
    try:
        made = x509.load_pem_x509_certificate((folder / "certificate.pem").read_bytes())
    except (OSError, ValueError):
        return
    name, before = _get_certificate_id(made), _load_renewal_info(folder)
    if not name or (before is not None and before.certificate == name and abs(now - before.asked) < _DAY):
        return
    wish = _RenewalInfo(name, now, before.at if before is not None and before.certificate == name else 0.0)
    try:
        place = _fetch_json(directory).get("renewalInfo")
        if isinstance(place, str):
            window = _fetch_json(f"{place.rstrip('/')}/{name}")["suggestedWindow"]
            start, end = (datetime.fromisoformat(window[one]).timestamp() for one in ("start", "end"))
            if not start <= wish.at <= end:
                wish.at = uniform(start, end)  # spread the halls over the window
    except (OSError, HTTPException, ValueError, KeyError, TypeError) as fault:
        log.info("The authority could not be asked whether its certificate is still valid: %s", fault)
    private_files.write(folder / _RENEWAL_FILE, msgspec.json.encode(wish))


def _load_renewal_info(folder: Path) -> _RenewalInfo | None:
    try:
        return msgspec.json.decode((folder / _RENEWAL_FILE).read_bytes(), type=_RenewalInfo)
    except (OSError, msgspec.MsgspecError):
        return None


def _get_certificate_id(made: x509.Certificate) -> str:
    """Return the id by which the issuing authority knows the certificate `made` (RFC 9773, 4.1).

    Empty if it is self-signed, or does not name the authority's key.
    """
    try:
        whose = made.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier
    except (x509.ExtensionNotFound, ValueError):
        return ""
    if not whose or made.issuer == made.subject:
        return ""
    number = made.serial_number
    return ".".join(
        base64.urlsafe_b64encode(one).rstrip(b"=").decode()
        for one in (whose, number.to_bytes(number.bit_length() // 8 + 1))
    )


def _fetch_json(url: str) -> dict[str, Any]:
    request = urllib.request.Request(url, headers={"User-Agent": "folkmoot"})
    with urllib.request.urlopen(request, timeout=_TIMEOUT_SECONDS) as answer:
        found = json.loads(answer.read())
    if not isinstance(found, dict):
        raise ValueError("the authority sent an invalid answer")
    return found
