"""Test helpers that send raw requests to a council's web server, including ones that its pages never send."""

import http.client
import json
import socket
from contextlib import closing
from dataclasses import dataclass
from hashlib import sha256
from typing import Any

from folkmoot.errors import Refused
from folkmoot.support.tls import create_unverified_context
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_did_key, parse_operation_id
from folkmoot_protocol.keys import OPERATION_DOMAIN, SESSION_DOMAIN, sign
from tests.pages.halls import RunningHall
from tests.support.councils.small_councils import Person, attachment

SALT = bytes(16)
_TLS_CONTEXT = create_unverified_context()  # halls of tests use self-signed certificates


@dataclass
class RawResponse:
    """The response of a council's web server to a request."""

    status: int
    headers: http.client.HTTPMessage
    said: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.said)


def send_request(
    hall: RunningHall, method: str, path: str, body: str | bytes = b"", source: str = "127.0.0.1", **headers: str
) -> RawResponse:
    """Send one request to a council's web server, from the address `source` of this computer.

    headers: replace the usual ones, or are added to them.
    """
    host = hall.url.partition("://")[2]
    data = body.encode() if isinstance(body, str) else body
    with closing(open_connection(hall, source)) as connection:
        connection.putrequest(method, path, skip_host=True)
        for name, value in {"host": host, "content_length": str(len(data)), **headers}.items():
            connection.putheader(name.replace("_", "-"), value)
        connection.endheaders(data)
        answer = connection.getresponse()
        return RawResponse(answer.status, answer.headers, answer.read())


def open_connection(hall: RunningHall, source: str = "127.0.0.1", to: str = "127.0.0.1") -> http.client.HTTPConnection:
    """Return a connection to a council's web server.

    source: the local address to connect from.
    to: the server's address, for HTTPS.
    """
    port = int(hall.url.rpartition(":")[2])
    if hall.url.startswith("http:"):
        return http.client.HTTPConnection("127.0.0.1", port, timeout=60, source_address=(source, 0))
    return HallConnection(port, source, hall.url.removeprefix("https://").partition(":")[0], to)


class HallConnection(http.client.HTTPSConnection):
    """An HTTPS connection to a port of this computer, which asks for the domain name of a council's web server."""

    def __init__(self, port: int, source: str, name: str, to: str = "127.0.0.1") -> None:
        super().__init__(name, port, timeout=120)
        self._source, self._to = source, to

    def connect(self) -> None:
        sock = socket.socket()
        sock.bind((self._source, 0))
        sock.settimeout(120)
        sock.connect((self._to, self.port))
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sock = _TLS_CONTEXT.wrap_socket(sock, server_hostname=self.host)


def post_json(hall: RunningHall, path: str, what: Any, **headers: str) -> RawResponse:
    """Post `what` as JSON to a council's web server, as the script of a page does, and return the response."""
    return send_request(
        hall, "POST", path, json.dumps(what), **{"origin": hall.url, "content_type": "application/json", **headers}
    )


def sign_in_headers(hall: RunningHall, who: Person) -> dict[str, str]:
    """Sign a member in to the council's pages, and return the headers with which her browser sends its requests."""
    challenge = post_json(hall, "/challenge", {}).json["challenge"]
    signature = sign(who.device_seed(), SESSION_DOMAIN, encode([hall.url, bytes.fromhex(challenge)])).hex()
    answer = post_json(
        hall, "/session", {"key": format_did_key(who.device()), "challenge": challenge, "signature": signature}
    )
    assert answer.status == 200, answer.said
    return {"origin": hall.url, "cookie": answer.headers["set-cookie"].partition(";")[0]}


def propose_with_files(hall: RunningHall, who: Person, headers: dict[str, str], *files: bytes | int) -> str:
    """Submit a proposal whose files are not uploaded yet, and return the base path for uploading them.

    File number N is uploaded to that path followed by `/N`.

    headers: the headers of the signed-in browser.
    files: the content of each file, or only the size of one that will never be uploaded.
    """
    path = f"{hall.path.removeprefix(hall.url)}"
    draft = post_json(hall, f"{path}/draft", {"needs": []}, **headers).json
    deps = [parse_operation_id(dep) for dep in draft["deps"]]
    texts = [attachment("A stove"), attachment("Buy one.")]
    references = [[0, one.reference().hash, one.reference().size] for one in texts]
    references += [
        [0, bytes(32), file] if isinstance(file, int) else [0, sha256(SALT + file).digest(), len(file)]
        for file in files
    ]
    body = {"title": 0, "text": 1, "files": [*range(2, 2 + len(files))]}
    header = encode(
        [
            1,
            hall.world.council.id,
            who.device(),
            draft["depth"],
            sorted(deps),
            draft["now"],
            "proposal.open",
            body,
            references,
        ]
    )
    contents = [[text.salt, text.data] for text in texts] + [None] * len(files)
    envelope = encode([header, sign(who.device_seed(), OPERATION_DOMAIN, header), contents])
    outcome = send_request(
        hall, "POST", "/operations", envelope, **{**headers, "content_type": "application/cbor"}
    ).json
    if outcome["state"] != "accepted":
        raise Refused(outcome["rule"], outcome["message"])
    return f"{path}/operations/{outcome['id']}/contents"


def encode_upload(data: bytes) -> bytes:
    """Encode a file as pages upload it."""
    return encode([SALT, data])
