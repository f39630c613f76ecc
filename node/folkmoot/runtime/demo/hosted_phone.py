"""A simulated phone for the demonstrations, which uses the web pages of a council that a server hosts."""

import http.client
import json
import re
import secrets
import socket
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from html import unescape
from typing import Any, Final
from urllib.parse import urlsplit

from folkmoot.errors import Refused
from folkmoot.runtime.demo.people import Neighbour
from folkmoot.support.tls import create_unverified_context
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import Admit
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.keys import SESSION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import MAX_ENVELOPE, Content, Draft
from folkmoot_protocol.time_units import DAY_MS

_CBOR: Final = "application/cbor"
_MAX_REPLY_BYTES: Final = 1 << 25
_PAUSE: Final = 0.2  # seconds


@dataclass(slots=True)
class HostedPhone:
    """A simulated member's phone in a demonstration, which sends a browser's requests to a council's web pages.

    address: the URL of the pages, of the form `https://LABEL.DOMAIN:PORT`.
    ip: the address of the server for hosted councils, which runs on this computer.
    """

    who: Neighbour
    address: str
    ip: str = "127.0.0.1"
    council: bytes = b""
    _cookies: dict[str, str] = field(default_factory=dict)

    @property
    def path(self) -> str:
        """The URL path under which the council's pages are served, `/c/<council id>`."""
        return f"/c/{format_operation_id(self.council)}"

    def open_page(self, path: str) -> str:
        """Fetch the page at `path` from the council's web server, with this phone's cookies, and return its HTML."""
        return self._request("GET", path, None, "").decode()

    def send(self, path: str, data: Any) -> Any:
        """Send data to a path of the pages, as their scripts do, and return the answer.

        Bytes are sent unchanged, as CBOR, and everything else as JSON.
        """
        body, kind = (data, _CBOR) if isinstance(data, bytes) else (json.dumps(data).encode(), "application/json")
        return json.loads(self._request("POST", path, body, kind))

    def exchange(self, path: str, data: Any, origin: str = "") -> Any:
        """Post data to a path whose reply is CBOR, and return that. Bytes are sent unchanged, anything else as JSON.

        origin: the address of the page that sends it, if that is not this server's.
        """
        body, kind = (data, _CBOR) if isinstance(data, bytes) else (json.dumps(data).encode(), "application/json")
        return decode(self._request("POST", path, body, kind, origin), _MAX_REPLY_BYTES)

    def _request(self, method: str, path: str, body: bytes | None, content_type: str, origin: str = "") -> bytes:
        name = urlsplit(self.address).hostname or ""
        port = urlsplit(self.address).port or 443
        tls_context = create_unverified_context()  # The demonstration's certificate is self-signed.
        connection = http.client.HTTPSConnection(name, port, context=tls_context)
        connection.sock = tls_context.wrap_socket(socket.create_connection((self.ip, port)), server_hostname=name)
        headers = {
            "cookie": "; ".join(f"{cookie_name}={value}" for cookie_name, value in self._cookies.items()),
            "accept": "text/html",
        }
        if body is not None:
            headers |= {"accept": "application/json", "content-type": content_type, "origin": origin or self.address}
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            for cookie in response.headers.get_all("set-cookie") or ():
                cookie_name, _, value = cookie.partition(";")[0].partition("=")
                self._cookies[cookie_name] = value
            data = response.read()
        finally:
            connection.close()
        if response.status >= 400:
            rule = (
                json.loads(data).get("rule", "demo-phone")
                if "json" in response.headers["content-type"]
                else "demo-phone"
            )
            raise Refused(rule, f"{self.who.name}'s phone got {response.status} for {path}: {data[:200].decode()}")
        return data

    def sign_in(self) -> None:
        """Sign in to the council's web pages: sign the server's challenge with the phone's key, and keep the cookie."""
        challenge = self.send("/challenge", {})["challenge"]
        signature = sign(self.who.phone, SESSION_DOMAIN, encode([self.address, bytes.fromhex(challenge)]))
        key = format_did_key(derive_public_key(self.who.phone))
        self.send("/session", {"key": key, "challenge": challenge, "signature": signature.hex()})

    def wait_until_admitted(self, seconds: float) -> None:
        """Wait until the members have admitted this phone's owner, and sign in.

        Raise `Refused` if that takes longer than `seconds`.
        """
        deadline = time.monotonic() + seconds
        while True:
            try:
                return self.sign_in()
            except Refused as refused:
                if refused.rule != "asked" or time.monotonic() > deadline:
                    raise
            time.sleep(_PAUSE)

    def found(self, group: str) -> None:
        """Found a council with the name `group`. The server has already created an empty data folder for it."""
        drafted = self.send("/begin/draft", {"name": group})
        nonce = bytes.fromhex(drafted["nonce"])
        device = derive_public_key(self.who.phone)
        body = {
            **decode(bytes.fromhex(drafted["body"]), MAX_ENVELOPE),
            "person": derive_public_key(self.who.seed),
            "grant": self.who.grant(nonce, device),
            "name": 0,
        }
        name = (_build_text(self.who.name),)
        founding = Draft(b"", device, 0, (), _read_clock(), "council.found", body, name).signed(self.who.phone)
        self.send("/begin", founding.encode())
        self.council = founding.operation.id
        self.sign_in()

    def invite(self, people: int) -> str:
        """Create an invitation for this number of people, and return its code, which they type to join."""
        seed = secrets.token_bytes(32)
        body = {"key": derive_public_key(seed), "uses": people, "expires": _read_clock() + DAY_MS}
        invitation = self.say("council.invite", body)
        payload = {"invitation": format_operation_id(invitation), "seed": seed.hex()}
        return str(self.send(f"{self.path}/letters", payload)["digits"])

    def join(self, digits: str) -> None:
        """Ask to join the council with the code of an invitation.

        digits: that code.
        """
        self.send("/open", {"text": digits})
        form = re.search(r'<form[^>]* id="join"([^>]*)>', self.open_page("/hello"))
        assert form is not None
        fields = {name: unescape(value) for name, value in re.findall(r'data-([a-z]+)="([^"]*)"', form[1])}
        self.council = parse_operation_id(fields["council"])
        request = self.who.request(
            self.council, parse_operation_id(fields["invitation"]), int(fields["depth"]), bytes.fromhex(fields["seed"])
        )
        self.send("/operations", request.encode())

    def say(self, kind: str, body: Mapping[str, Any], *texts: str, needs: Sequence[bytes] = ()) -> bytes:
        """Sign an operation and submit it. Return its id.

        texts: its attachments.
        needs: the ids of the operations to which the body refers.
        """
        position = self.send(f"{self.path}/draft", {"needs": [format_operation_id(need) for need in needs]})
        draft = Draft(
            self.council,
            derive_public_key(self.who.phone),
            position["depth"],
            tuple(parse_operation_id(dep) for dep in position["deps"]),
            position["now"],
            kind,
            dict(body),
            tuple(map(_build_text, texts)),
        )
        signed = draft.signed(self.who.phone)
        outcome = self.send("/operations", signed.encode())
        if outcome["state"] != "accepted" or outcome["without_effect"]:
            raise Refused("demo-phone", f"{self.who.name}: {outcome['message'] or outcome['without_effect']}")
        return signed.operation.id

    def admit_applicants(self) -> int:
        """Sign a motion to admit each applicant whom the council's home page lists, and return their number."""
        match = re.search(r'data-requests="([^"]+)"', self.open_page(self.path))
        requests = [] if match is None else [parse_operation_id(id) for id in match[1].split()]
        for request in requests:
            self.say("motion.move", {"effect": Admit(request).data()}, needs=[request])
        return len(requests)


def _build_text(text: str) -> Content:
    return Content(secrets.token_bytes(16), text.encode())


def _read_clock() -> int:
    return time.time_ns() // 1_000_000
