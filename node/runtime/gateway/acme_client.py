"""A client for certificate authorities that speak ACME (RFC 8555). It blocks, so run it in a thread. Slow to import."""

import base64
import http.client
import json
import logging
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from hashlib import sha256
from typing import Any, Final

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

from node.errors import Refused
from node.support.tls import create_verifying_context

log: Final = logging.getLogger("folkmoot.gate")
CertificateKey = ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey
"""A private key that authorities accept for certificates."""
_TIMEOUT_SECONDS: Final = 30.0
"""Time limit for one response, in seconds."""
_DECISION_SECONDS: Final = 90.0
"""Time limit for an authority to validate a name or issue a certificate, in seconds."""


class AcmeClient:
    """An account with the authority whose ACME directory is at `directory`. It is created if it does not exist.

    Every method raises `Refused`, with the authority's own reason, if the authority refuses, cannot be reached or sends
    an invalid response. The rule is `caa` if a CAA record of the name does not allow this account to get certificates.
    """

    def __init__(self, directory: str, key: ec.EllipticCurvePrivateKey) -> None:
        point = key.public_key().public_numbers()
        self._jwk = {
            "crv": "P-256",
            "kty": "EC",
            "x": _encode_base64(point.x.to_bytes(32)),
            "y": _encode_base64(point.y.to_bytes(32)),
        }
        self._key = key
        self._account = ""
        self._nonce = ""
        self._directory: dict[str, Any] = _parse_object(self._send(urllib.request.Request(directory))[0])
        self._account = self._post_signed(self._get_endpoint("newAccount"), {"termsOfServiceAgreed": True})[1]

    @property
    def caa_record(self) -> str:
        """The value of a CAA record that allows only this account to get certificates (RFC 8657).

        Empty if the authority does not publish its CAA identity.
        """
        meta = self._directory.get("meta")
        identities = meta.get("caaIdentities") if isinstance(meta, dict) else None
        return (
            f'0 issue "{identities[0]}; accounturi={self._account}"'
            if isinstance(identities, list) and identities
            else ""
        )

    def request_certificate(
        self, name: str, key: CertificateKey, prove: Callable[[str], None], replaces: str = ""
    ) -> str:
        """Request a certificate for the host name `name`, and return its chain in PEM.

        prove: called with the key authorization of a TLS-ALPN-01 challenge. From then on, the web server has to present
            it to connections that use `acme-tls/1`.
        replaces: the id of the certificate that is renewed (RFC 9773), or empty.
        """
        thumbprint = _encode_base64(
            sha256(json.dumps(self._jwk, separators=(",", ":"), sort_keys=True).encode()).digest()
        )
        order, order_url = self._place_order(name, replaces)
        for url in _parse_object(order).get("authorizations", []):
            authorization = _parse_object(self._post_signed(url)[0])
            if authorization.get("status") == "valid":
                continue
            challenge = next(
                (item for item in authorization.get("challenges", []) if item.get("type") == "tls-alpn-01"), None
            )
            if challenge is None:
                raise Refused("certificate", "the authority does not accept the kind of proof that a hall can give")
            prove(f"{challenge['token']}.{thumbprint}")
            self._post_signed(challenge["url"], {})
            self._wait_until_valid(url)
        request = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([]))
        request = request.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        der = request.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.DER)
        self._post_signed(_parse_object(order)["finalize"], {"csr": _encode_base64(der)})
        return self._post_signed(self._wait_until_valid(order_url)["certificate"])[0].decode()

    def _place_order(self, name: str, replaces: str) -> tuple[bytes, str]:
        """Order a certificate, and return the order and its URL.

        An order that names the certificate that it replaces is exempt from rate limits. The authority refuses such an
        order if that certificate has another account or name, or was replaced before. An ordinary order follows then.
        """
        url = self._get_endpoint("newOrder")
        order = {"identifiers": [{"type": "dns", "value": name}]}
        if replaces and "renewalInfo" in self._directory:
            try:
                return self._post_signed(url, {**order, "replaces": replaces})
            except Refused as refused:
                log.info("The authority does not accept the order as a renewal: %s", refused.message)
        return self._post_signed(url, order)

    def _wait_until_valid(self, url: str) -> dict[str, Any]:
        """Poll the ACME order or authorization at `url` until it is valid, and return it.

        Raises `Refused` if it becomes invalid, or if the authority takes too long.
        """
        delay = 0.25
        deadline = time.monotonic() + _DECISION_SECONDS
        while time.monotonic() < deadline:
            resource = _parse_object(self._post_signed(url)[0])
            if resource.get("status") == "valid":
                return resource
            if resource.get("status") == "invalid":
                errors = [item["error"] for item in (resource, *resource.get("challenges", [])) if item.get("error")]
                raise _build_refusal(*errors)
            time.sleep(delay)
            delay = min(2.0, 2 * delay)
        raise Refused("certificate", "the authority took too long")

    def _get_endpoint(self, name: str) -> str:
        url = self._directory.get(name)
        if not isinstance(url, str):
            raise Refused("certificate", "there is no authority at this address")
        return url

    def _post_signed(self, url: str, payload: Any = None) -> tuple[bytes, str]:
        """Send a request signed by the account's key. Return the response body and its `Location` header.

        payload: the data to send as JSON, or None to only read the object at `url`.
        """
        for _ in range(5):  # An authority may ask for a fresh nonce several times in a row.
            if not self._nonce:
                self._send(urllib.request.Request(self._get_endpoint("newNonce"), method="HEAD"))
            identity = {"kid": self._account} if self._account else {"jwk": self._jwk}
            header = _encode_base64(json.dumps({"alg": "ES256", "nonce": self._nonce, "url": url, **identity}).encode())
            body = "" if payload is None else _encode_base64(json.dumps(payload).encode())
            r, s = decode_dss_signature(self._key.sign(f"{header}.{body}".encode(), ec.ECDSA(hashes.SHA256())))
            signed = {
                "protected": header,
                "payload": body,
                "signature": _encode_base64(r.to_bytes(32) + s.to_bytes(32)),
            }
            data = json.dumps(signed).encode()
            self._nonce = ""
            try:
                return self._send(urllib.request.Request(url, data, {"Content-Type": "application/jose+json"}))
            except _AcmeProblem as problem:
                if not str(problem.said.get("type", "")).endswith(":badNonce"):
                    raise _build_refusal(problem.said) from problem
        raise Refused("certificate", "the authority is busy")

    def _send(self, request: urllib.request.Request) -> tuple[bytes, str]:
        request.add_header("User-Agent", "folkmoot")
        try:
            with urllib.request.urlopen(
                request, timeout=_TIMEOUT_SECONDS, context=create_verifying_context()
            ) as response:
                self._nonce = response.headers.get("Replay-Nonce", "")
                return response.read(), response.headers.get("Location", "")
        except urllib.error.HTTPError as error:
            with error:
                self._nonce = error.headers.get("Replay-Nonce", "")
                raise _AcmeProblem(_parse_object(error.read())) from error
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise Refused("certificate", f"the authority cannot be reached ({error})") from error


class _AcmeProblem(Exception):
    """A problem document that an authority sent with an error (RFC 7807)."""

    def __init__(self, document: dict[str, Any]) -> None:
        super().__init__(document)
        self.said = document


def _build_refusal(*problems: dict[str, Any]) -> Refused:
    """Convert a certificate authority's ACME problem documents, with their subproblems, to one `Refused` error.

    Its `rule` (error code) is `caa` if a CAA record forbids the certificate (RFC 8555, 6.7), otherwise `certificate`.
    """
    parts = [
        part
        for problem in problems
        for part in (problem, *(sub for sub in problem.get("subproblems", []) if isinstance(sub, dict)))
    ]
    details = "; ".join(str(part["detail"]).rstrip(".") for part in parts if part.get("detail"))
    is_caa = any(str(part.get("type", "")).endswith(":caa") for part in parts)
    return Refused("caa" if is_caa else "certificate", details or "the authority refused")


def _parse_object(data: bytes) -> dict[str, Any]:
    try:
        value = json.loads(data)
    except ValueError:
        value = None
    return value if isinstance(value, dict) else {}


def _encode_base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()
