"""Obtain and renew the TLS certificate for a host name leased from a gateway.

This module is slow to import and its calls block, so use it in a thread.

Certificate authorities issue at most five certificates a week for one name. A valid one is therefore kept, each new
one is followed by a pause of two days, whatever the clock says, and each request is logged on disk before it is sent.
"""

import ssl
import tempfile
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Final

import msgspec
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import NameOID

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.acme_client import AcmeClient, AuthorityRefusal, CertificateKey
from folkmoot.runtime.gateway.certificate_chain import check_chain
from folkmoot.runtime.gateway.renewal_info import get_certificate_id, get_requested_renewal, load_certificate
from folkmoot.runtime.gateway.tls_client_hello import ACME_PROTOCOL
from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_SECONDS, HOUR_SECONDS

_CAA_RECORD_FILE: Final = "certificate.caa"
_ACME_EXTENSION_ID: Final = x509.ObjectIdentifier("1.3.6.1.5.5.7.1.31")
_RENEWAL_PAUSE_SECONDS: Final = 48 * HOUR_SECONDS
"""The pause after each new certificate, in seconds, while the current one can still be used."""
_WEEK: Final = 7 * float(DAY_SECONDS)
_MAX_CERTIFICATES_PER_WEEK: Final = 4
"""The maximum number of certificates to request in a week if the current one cannot be used."""
_MAX_REQUESTS_PER_HOUR: Final = 4
"""The maximum number of requests in an hour. Authorities accept five failed ones."""
_RESERVED_BYTES: Final = 32 * 1024
"""Bytes of disk space that are reserved before a request.

On a full disk the certificate would be lost, and requested again.
"""
_PRIVATE_DOMAINS: Final = ("test", "example", "invalid", "localhost", "local", "internal")
"""Top-level domains for which public authorities issue no certificates (RFC 6761)."""


class _RequestLog(msgspec.Struct):
    """The recent certificate requests for one host name, kept to stay within the authority's rate limits.

    asked: the times of the requests in the last week (s since 1970).
    came: the times at which certificates were issued.
    failures: the number of requests in a row that have brought no usable certificate.
    paused_until: the time before which the authority does not want to be asked again.
    """

    asked: list[float] = []
    came: list[float] = []
    failures: int = 0
    paused_until: float = 0.0


def find_renewal_time(folder: Path, name: str) -> float:
    """Return when the certificate in `folder` has to be renewed (s since 1970).

    That is after two thirds of its lifetime, or earlier if its authority wants that. 0 if there is no usable
    certificate for `name`.
    """
    try:
        certificate = x509.load_pem_x509_certificate((folder / "certificate.pem").read_bytes())
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        key = serialization.load_pem_private_key((folder / "certificate.key").read_bytes(), None)
    except (OSError, ValueError, TypeError, x509.ExtensionNotFound):
        return 0.0
    if name not in names.get_values_for_type(x509.DNSName) or key.public_key() != certificate.public_key():
        return 0.0
    start = certificate.not_valid_before_utc.timestamp()
    end = certificate.not_valid_after_utc.timestamp()
    default = start + (end - start) * 2 / 3
    return min(default, get_requested_renewal(folder, certificate) or default)


def get_expiry_time(folder: Path) -> float:
    """Return when the certificate in `folder` expires (s since 1970).

    Raises `ValueError` or `OSError` if there is no valid file.
    """
    certificate = x509.load_pem_x509_certificate((folder / "certificate.pem").read_bytes())
    return certificate.not_valid_after_utc.timestamp()


def get_wait_seconds(folder: Path, name: str, *, by_hand: bool = False, now: float | None = None) -> float:
    """Return how many seconds to wait before the authority may be asked for a certificate for `name`. 0 means now.

    by_hand: whether a person is waiting for the certificate. Otherwise a failure is followed by a pause of an hour,
        which doubles up to a day, since authorities block a name whose validation fails too often in a row.
    now: s since 1970, or None for the current time.
    """
    now = time.time() if now is None else now
    requests = _load_request_log(folder, now)
    usable = find_renewal_time(folder, name) > 0
    until = [now, requests.paused_until]
    if usable and requests.came:
        until.append(requests.came[-1] + _RENEWAL_PAUSE_SECONDS)
    if len(requests.came) >= _MAX_CERTIFICATES_PER_WEEK:
        until.append(requests.came[-_MAX_CERTIFICATES_PER_WEEK] + _WEEK)
    if not by_hand and requests.asked and requests.failures:
        until.append(requests.asked[-1] + min(HOUR_SECONDS * 2 ** (requests.failures - 1), DAY_SECONDS))
    if len(requests.asked) >= _MAX_REQUESTS_PER_HOUR:
        until.append(requests.asked[-_MAX_REQUESTS_PER_HOUR] + HOUR_SECONDS)
    return max(until) - now


def obtain_certificate(
    name: str,
    folder: Path,
    account: AcmeAccount,
    set_challenge: Callable[[ssl.SSLContext | None], None],
    now: float | None = None,
) -> None:
    """Request a certificate for the host name `name`, and store it in `folder`.

    The certificate's key stays the same, so that others can verify that no one else answers for the name. Raises
    `Refused` with the reason if no usable certificate is issued, with the rule `caa` if a CAA record forbids it. The
    stored certificate then stays.

    set_challenge: called with the TLS context that answers the authority's challenge, and with None afterwards.
    """
    now = time.time() if now is None else now
    if not is_certifiable(name, account):
        raise Refused(
            "certificate",
            f"No public authority issues certificates for {name}. In settings.toml, set hall_authority to an authority of your own.",
        )
    reserve = folder / "certificate.new"
    try:
        key = _load_or_create_key(folder / "certificate.key")
        private_files.write(reserve, bytes(_RESERVED_BYTES))
        requests = _load_request_log(folder, now)
        requests.asked.append(now)
        requests.failures += 1  # A request that is interrupted has failed too.
        _save_request_log(folder, requests)
        try:
            authority = AcmeClient(account.directory, account.derive_key())
            private_files.write(folder / _CAA_RECORD_FILE, authority.caa_record.encode())
            previous = load_certificate(folder)
            chain = authority.request_certificate(
                name,
                key,
                lambda proof: set_challenge(_build_challenge_context(name, proof)),
                replaces="" if previous is None else get_certificate_id(previous),
            )
            requests.came.append(now)  # An unusable certificate counts towards the authority's limits too.
            check_chain(chain, name, key, authority.time, folder / "certificate.pem")
            requests.failures = 0
        except Refused as refused:
            if isinstance(refused, AuthorityRefusal) and refused.pause:
                requests.paused_until = now + min(refused.pause, _WEEK)
            message = f"There is no certificate for {name} yet. The authority's reason: {refused.message}."
            raise Refused(refused.rule, message) from refused
        finally:
            reserve.unlink()
            _save_request_log(folder, requests)
        private_files.write(folder / "certificate.pem", chain)
    except OSError as error:
        raise Refused(
            "certificate",
            f"There is no certificate for {name} yet: {folder} cannot be written ({error.strerror}). Free some space.",
        ) from error
    finally:
        set_challenge(None)
        reserve.unlink(missing_ok=True)


def is_certifiable(name: str, account: AcmeAccount) -> bool:
    """Return whether the account's certificate authority can issue certificates for a name.

    Public authorities issue none for names that cannot be registered, such as those below `.local`.
    """
    return name.rpartition(".")[2] not in _PRIVATE_DOMAINS or "letsencrypt" not in account.directory


def format_caa_record(folder: Path, name: str) -> str:
    """Return the DNS CAA record that allows only this web server to get certificates for `name`.

    Empty if the certificate authority supports none.
    """
    path = folder / _CAA_RECORD_FILE
    record = path.read_text() if path.exists() else ""
    return f"{name}. CAA {record}" if record else ""


def hash_public_key(certificate: bytes) -> str:
    """Return the hex SHA-256 of the public key in a DER or PEM certificate. Raises `ValueError` if it is invalid."""
    load = x509.load_pem_x509_certificate if certificate.startswith(b"-----") else x509.load_der_x509_certificate
    key = load(certificate).public_key()
    return sha256(
        key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    ).hexdigest()


def _load_request_log(folder: Path, now: float) -> _RequestLog:
    """Load the log of certificate requests, without those that are older than a week.

    Times in the future are set to now, since a clock that was once ahead must not block requests for years.
    """
    try:
        requests = msgspec.json.decode((folder / "asked.json").read_bytes(), type=_RequestLog)
    except (OSError, msgspec.MsgspecError):
        return _RequestLog()
    recent = _RequestLog(
        asked=[min(at, now) for at in requests.asked if at > now - _WEEK],
        came=[min(at, now) for at in requests.came if at > now - _WEEK],
        failures=requests.failures,
        paused_until=min(requests.paused_until, now + _WEEK),
    )
    if recent != requests:
        _save_request_log(folder, recent)
    return recent


def _save_request_log(folder: Path, requests: _RequestLog) -> None:
    private_files.write(folder / "asked.json", msgspec.json.encode(requests))


def _load_or_create_key(path: Path) -> CertificateKey:
    """Load the key at `path`, or create one if there is no usable key."""
    try:
        key = serialization.load_pem_private_key(path.read_bytes(), None)
        if isinstance(key, ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey):
            return key
    except (FileNotFoundError, ValueError, TypeError):
        pass
    new_key = ec.generate_private_key(ec.SECP256R1())
    private_files.write(path, _encode_key(new_key))
    return new_key


def _encode_key(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )


def _build_challenge_context(name: str, proof: str) -> ssl.SSLContext:
    """Return the TLS context that answers a certificate authority's ACME challenge for the host name `name`.

    proof: the key authorization that the authority expects (RFC 8737).
    """
    key = ec.generate_private_key(ec.SECP256R1())
    now = datetime.now(UTC)
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "acme")])
    certificate = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        .add_extension(
            x509.UnrecognizedExtension(_ACME_EXTENSION_ID, b"\x04\x20" + sha256(proof.encode()).digest()), critical=True
        )
        .sign(key, hashes.SHA256())
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.set_alpn_protocols([ACME_PROTOCOL])
    with tempfile.TemporaryDirectory() as folder:  # `ssl` reads certificates only from files.
        pem_file = Path(folder, "challenge.pem")
        pem_file.write_bytes(_encode_key(key) + certificate.public_bytes(serialization.Encoding.PEM))
        context.load_cert_chain(pem_file)
    return context
