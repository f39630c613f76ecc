"""A client for certificate authorities that speak ACME (RFC 8555). It blocks, so run it in a thread. Slow to import."""

import http.client
import json
import logging
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from hashlib import sha256
from typing import Any, Final, NamedTuple

import msgspec
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

from folkmoot.errors import Refused
from folkmoot.support.base64url import encode_base64url
from folkmoot.support.http_times import parse_http_date, parse_retry_after
from folkmoot.support.tls import create_verifying_context

log: Final = logging.getLogger("folkmoot.gate")
CertificateKey = ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey
"""A private key that authorities accept for certificates."""
_TIMEOUT_SECONDS: Final = 30.0
"""Time limit for one response, in seconds."""
_DECISION_SECONDS: Final = 90.0
"""Time limit for an authority to validate a name or issue a certificate, in seconds."""
_MAX_SHORT_PAUSE_SECONDS: Final = 20.0
"""The longest `Retry-After` of an error after which the same request is sent again, in seconds."""
_MAX_REPEATS: Final = 4
"""How often a request is sent again. An authority may ask for a fresh nonce or a pause several times in a row."""
_INVALID_ANSWER: Final = "the authority sent an invalid answer"


class _Problem(msgspec.Struct):
    """The reason for an error (RFC 8555, 6.7)."""

    type: str = ""
    detail: str | None = None
    subproblems: "list[_Problem] | None" = None


class _Challenge(msgspec.Struct):
    type: str = ""
    url: str = ""
    token: str = ""
    error: _Problem | None = None


class _Resource(msgspec.Struct):
    """An order, an authorization or a challenge (RFC 8555, 7.1). The fields of the other kinds are empty."""

    status: str = ""
    authorizations: list[str] | None = None
    finalize: str = ""
    certificate: str | None = None
    challenges: list[_Challenge] | None = None
    error: _Problem | None = None


class _Response(NamedTuple):
    """An authority's response to a request.

    pause: the seconds that its `Retry-After` asks for, or 0.
    time: the authority's time (s since 1970), or this computer's if it gave none.
    error_status: the HTTP status if it is an error, otherwise 0.
    """

    body: bytes
    location: str
    pause: float
    nonce: str
    time: float
    error_status: int

    def raise_if_refused(self) -> None:
        """Raise `AuthorityRefusal` if this is an error."""
        if self.error_status:
            raise AuthorityRefusal(_parse_problem(self.body), status=self.error_status, pause=self.pause)

    def read_resource(self) -> _Resource:
        """Return the object in the body. Raise `Refused` if it is invalid."""
        try:
            return msgspec.json.decode(self.body, type=_Resource)
        except (msgspec.MsgspecError, UnicodeDecodeError) as error:
            raise Refused("certificate", _INVALID_ANSWER) from error


class AuthorityRefusal(Refused):
    """Raised if an authority reports problems. The rule is `caa` if a CAA record forbids the certificate.

    status: the HTTP status, or 0 if the problems are part of an order or authorization.
    pause: the seconds for which the authority does not want to be asked again (RFC 8555, 6.6), or 0.
    """

    def __init__(self, *problems: _Problem, status: int = 0, pause: float = 0.0) -> None:
        parts = [part for problem in problems for part in (problem, *(problem.subproblems or ()))]
        types = {part.type.rpartition(":")[2] for part in parts}
        details = "; ".join(part.detail.rstrip(".") for part in parts if part.detail)
        super().__init__("caa" if "caa" in types else "certificate", details or "the authority refused")
        self.pause: Final = pause
        self.is_bad_nonce: Final = "badNonce" in types
        self.is_temporary: Final = (
            pause > 0 or status == 429 or status >= 500 or bool(types & {"badNonce", "rateLimited"})
        )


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
            "x": encode_base64url(point.x.to_bytes(32)),
            "y": encode_base64url(point.y.to_bytes(32)),
        }
        self._key = key
        self._account = ""
        self._nonce = ""
        self.time = time.time()
        """The authority's time at its latest response (s since 1970), or this computer's if it gave none."""
        self._directory = _parse_object(_repeat_if_asked(lambda: self._send("GET", directory)).body)
        self._account = self._post_signed(self._get_endpoint("newAccount"), {"termsOfServiceAgreed": True}).location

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
    ) -> bytes:
        """Request a certificate for the host name `name`, and return its chain in PEM, unchecked.

        prove: called with the key authorization of a TLS-ALPN-01 challenge. From then on, the web server has to present
            it to connections that use `acme-tls/1`.
        replaces: the id of the certificate that is renewed (RFC 9773), or empty.
        """
        thumbprint = encode_base64url(
            sha256(json.dumps(self._jwk, separators=(",", ":"), sort_keys=True).encode()).digest()
        )
        placed = self._place_order(name, replaces)
        order = placed.read_resource()
        for url in order.authorizations or ():
            authorization = self._post_signed(url).read_resource()
            if authorization.status == "valid":
                continue
            challenge = next((item for item in authorization.challenges or () if item.type == "tls-alpn-01"), None)
            if challenge is None:
                raise Refused("certificate", "the authority does not accept the kind of proof that a hall can give")
            prove(f"{challenge.token}.{thumbprint}")
            self._wait_until_valid(url, self._post_signed(challenge.url, {}))
        request = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([]))
        request = request.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        der = request.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.DER)
        finalized = self._post_signed(order.finalize, {"csr": encode_base64url(der)})
        return self._post_signed(self._wait_until_valid(placed.location, finalized).certificate or "").body

    def _place_order(self, name: str, replaces: str) -> _Response:
        """Order a certificate.

        An order that names the certificate that it replaces is exempt from rate limits. The authority refuses such an
        order if that certificate has another account or name, or was replaced before. An ordinary order follows then.
        """
        url = self._get_endpoint("newOrder")
        order = {"identifiers": [{"type": "dns", "value": name}]}
        if replaces and "renewalInfo" in self._directory:
            try:
                return self._post_signed(url, {**order, "replaces": replaces})
            except AuthorityRefusal as refused:
                if refused.is_temporary:
                    raise
                log.info("The authority does not accept the order as a renewal: %s", refused.message)
        return self._post_signed(url, order)

    def _wait_until_valid(self, url: str, response: _Response) -> _Resource:
        """Poll the ACME order or authorization at `url` until it is valid, and return it.

        Each poll waits for the `Retry-After` of the response before it (RFC 8555, 7.4 and 7.5.1), but not beyond the
        time limit. Raises `Refused` if it becomes invalid, or if the authority takes too long.

        response: the response to the request that has started the authority's work.
        """
        deadline = time.monotonic() + _DECISION_SECONDS
        pause = 0.0 if response.read_resource().status in ("valid", "invalid") else response.pause
        delay = 0.25
        while (remaining := deadline - time.monotonic()) > 0:
            time.sleep(min(pause, remaining))
            response = self._post_signed(url)
            resource = response.read_resource()
            if resource.status == "valid":
                return resource
            if resource.status == "invalid":
                errors = [resource.error, *(challenge.error for challenge in resource.challenges or ())]
                raise AuthorityRefusal(*filter(None, errors))
            pause = response.pause or delay
            delay = min(2.0, 2 * delay)
        raise AuthorityRefusal(_Problem(detail="the authority took too long"), pause=response.pause)

    def _get_endpoint(self, name: str) -> str:
        url = self._directory.get(name)
        if not isinstance(url, str):
            raise Refused("certificate", "there is no authority at this address")
        return url

    def _post_signed(self, url: str, payload: Any = None) -> _Response:
        """Send a request signed by the account's key.

        payload: the data to send as JSON, or None to only read the object at `url`.
        """
        return _repeat_if_asked(lambda: self._send("POST", url, self._sign(url, payload)))

    def _sign(self, url: str, payload: Any) -> bytes:
        """Return the body of a signed request, which uses up a nonce."""
        if not self._nonce:
            self._send("HEAD", self._get_endpoint("newNonce"))
        identity = {"kid": self._account} if self._account else {"jwk": self._jwk}
        header = encode_base64url(json.dumps({"alg": "ES256", "nonce": self._nonce, "url": url, **identity}).encode())
        self._nonce = ""
        body = "" if payload is None else encode_base64url(json.dumps(payload).encode())
        r, s = decode_dss_signature(self._key.sign(f"{header}.{body}".encode(), ec.ECDSA(hashes.SHA256())))
        signature = encode_base64url(r.to_bytes(32) + s.to_bytes(32))
        return json.dumps({"protected": header, "payload": body, "signature": signature}).encode()

    def _send(self, method: str, url: str, data: bytes | None = None) -> _Response:
        response = _request(method, url, data)
        self._nonce = response.nonce
        self.time = response.time
        response.raise_if_refused()
        return response


def fetch_object(url: str) -> tuple[dict[str, Any], float]:
    """Fetch a JSON object from an authority without an account. Raise `Refused` as `AcmeClient` does.

    Return the object, which is empty if the body is something else, and the seconds that `Retry-After` asks for, or 0.
    """
    response = _request("GET", url)
    response.raise_if_refused()
    return _parse_object(response.body), response.pause


def _request(method: str, url: str, data: bytes | None = None) -> _Response:
    """Send a request to an authority. Raise `Refused` if no response arrives."""
    if not url.startswith(("https://", "http://")):
        raise Refused("certificate", _INVALID_ANSWER)
    headers = {"User-Agent": "folkmoot"}
    if data is not None:
        headers["Content-Type"] = "application/jose+json"
    try:
        with _open(urllib.request.Request(url, data, headers, method=method)) as response:
            body = response.read()
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise Refused("certificate", f"the authority cannot be reached ({error})") from error
    now = parse_http_date(response.headers.get("Date", "")) or time.time()
    return _Response(
        body=body,
        location=response.headers.get("Location", ""),
        pause=parse_retry_after(response.headers.get("Retry-After", ""), now),
        nonce=response.headers.get("Replay-Nonce", ""),
        time=now,
        error_status=response.code if isinstance(response, urllib.error.HTTPError) else 0,
    )


def _open(request: urllib.request.Request) -> http.client.HTTPResponse | urllib.error.HTTPError:
    """Send a request, and return its response whatever the status."""
    try:
        response: http.client.HTTPResponse = urllib.request.urlopen(
            request, timeout=_TIMEOUT_SECONDS, context=create_verifying_context()
        )
    except urllib.error.HTTPError as error:
        return error
    return response


def _repeat_if_asked(send: Callable[[], _Response]) -> _Response:
    """Send a request, and again if the authority asks for a fresh nonce (RFC 8555, 6.5) or a short pause."""
    for _ in range(_MAX_REPEATS):
        try:
            return send()
        except AuthorityRefusal as refused:
            if refused.pause > _MAX_SHORT_PAUSE_SECONDS or not (refused.pause or refused.is_bad_nonce):
                raise
            time.sleep(refused.pause)
    return send()


def _parse_problem(data: bytes) -> _Problem:
    """Return the problem in the body of an error. It is empty if the body is something else, such as a web page."""
    try:
        return msgspec.json.decode(data, type=_Problem)
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return _Problem()


def _parse_object(data: bytes) -> dict[str, Any]:
    try:
        value = json.loads(data)
    except ValueError:
        value = None
    return value if isinstance(value, dict) else {}
