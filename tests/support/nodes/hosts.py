"""A server that hosts councils, in a process of its own, and people's phones that open its pages. Tests use both."""

import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.support import private_files
from folkmoot.support.tls import create_unverified_context
from folkmoot.testing import node_at
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.keys import SESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, World, attachment, small_charter, wire
from tests.support.nodes.homes import SETTINGS, Home
from tests.warm_moot import PreloadedMoot

__all__ = ["DOMAIN", "HostHome", "Phone", "host_council", "load_ballot", "make_voting_council"]

DOMAIN = "valley.test"


class HostHome(Home):
    """The data folder of a server that hosts councils, and the commands that its administrator types there."""

    def __init__(self, path: Path, rooms: int = 20, domain: str = DOMAIN) -> None:
        super().__init__(path)
        self.domain = domain
        (self.port,) = free_ports(1)
        self.set_up(rooms)

    def set_up(self, rooms: int = 20) -> None:
        """Write the settings of the server that hosts councils, and create its certificate.

        rooms: how many councils it may host.
        """
        lines = [
            f'gate = "{self.domain}"',
            f'gate_listen = ["/ip4/127.0.0.1/tcp/{self.port}"]',
            f"rooms = {rooms}",
            'host_name = "Valley Federation"',
            'host_mail = "ana@valley.test"',
        ]
        (self.path / "settings.toml").write_text(SETTINGS + "\n".join([*lines, ""]))
        folder = self.path / "gate" / "wildcard"
        private_files.create_folder(folder)
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "60", "-subj", f"/CN={self.domain}",
             "-addext", f"subjectAltName=DNS:{self.domain},DNS:*.{self.domain}", "-keyout", folder / "certificate.key", "-out", folder / "certificate.pem"],
            check=True, capture_output=True,
        )  # fmt: skip

    @contextmanager
    def running(self, warm: PreloadedMoot | None = None) -> Iterator[int]:
        """Run the server that hosts councils until the block ends, and yield its process id.

        warm: a `moot` that starts at once, to use instead.
        """
        program = [sys.executable, "-m", "cli"] if warm is None else [warm.moot]
        with (self.path / "stderr.txt").open("w") as stderr:
            node = subprocess.Popen(
                [*program, "node", "run"],
                env={**os.environ, "MOOT_HOME": str(self.path)},
                stdout=subprocess.PIPE,
                stderr=stderr,
            )
        try:
            assert node.stdout is not None
            assert node.stdout.readline(), (self.path / "stderr.txt").read_text()
            yield node.pid
        finally:
            node.terminate()
            node.wait()
            node.stdout.close()

    def phone(self, label: str = "", who: Person | None = None, ip: str = "127.0.0.1") -> "Phone":
        """Return a phone that opens the pages of the hosted council `label`, or the server's own pages if it is empty.

        who: the owner of the phone.
        ip: its network address.
        """
        return Phone(self.port, f"{label}.{self.domain}" if label else self.domain, who, ip)


async def host_council(host: HostHome, label: str, world: World, people: int = 0) -> None:
    """Let a server host this council under the name `label`. The server must not be running.

    people: the number of members to record for it, as in `RegisteredRoom`.
    """
    home = host.path / "rooms" / label
    async with node_at(home, keys=keys_of(world.teller)) as node:
        await node.service.submit([wire(one) for one in world.said])
    with closing(Store(host.config.database_path)) as store:
        rooms = RoomRegistry(host.path / "gate" / "rooms.json", store)
        rooms.add_room(label, 0)
        rooms.record_use(label, people, 0)


@dataclass
class Phone:
    """Someone's phone, which opens the pages of a hosted council and keeps its cookies.

    name: the domain of these pages.
    clock: the time that it reports, if any.
    """

    port: int
    name: str
    who: Person | None = None
    ip: str = "127.0.0.1"
    cookies: dict[str, str] = field(default_factory=dict, repr=False)
    clock: str | None = None

    @property
    def origin(self) -> str:
        """The address of the council's pages as the phone's browser sees it."""
        return f"https://{self.name}:{self.port}"

    def sign_in(self) -> int:
        """Sign in to the council's pages with the key of the phone; return the HTTP status."""
        assert self.who is not None
        challenge = self.ask("/challenge", {})[1]["challenge"]
        message = encode([self.origin, bytes.fromhex(challenge)])
        signature = sign(self.who.device_seed(), SESSION_DOMAIN, message).hex()
        key = format_did_key(self.who.device())
        return self.ask("/session", {"key": key, "challenge": challenge, "signature": signature})[0]

    @property
    def cookie(self) -> str:
        """All cookies of the phone, as an HTTP header."""
        return "; ".join(f"{name}={value}" for name, value in self.cookies.items())

    def connect(self, protocols: Sequence[str] = ("http/1.1",)) -> ssl.SSLSocket:
        """Open a TLS connection to the council's pages.

        protocols: those that the browser offers with ALPN.
        """
        trust = create_unverified_context()
        trust.set_alpn_protocols(list(protocols))
        sock = socket.create_connection(("127.0.0.1", self.port), 60, (self.ip, 0))
        return trust.wrap_socket(sock, server_hostname=self.name)

    def say(
        self,
        council: bytes,
        kind: str,
        body: dict[str, Any],
        needs: Sequence[str] = (),
        texts: Sequence[str] = (),
        parts: Sequence[bytes] = (),
        at: dict[str, Any] | None = None,
    ) -> str:
        """Sign an operation on the phone and send it to the council's web server, which must accept it; return its id.

        needs: the ids of operations to which it refers.
        texts, parts: its attachments.
        at: its `deps` and `depth`, if they are not those of the end of the log.
        """
        assert self.who is not None
        position = self.ask(f"/c/{format_operation_id(council)}/draft", {"needs": needs})[1] | (at or {})
        deps = tuple(map(parse_operation_id, position["deps"]))
        contents = (*map(attachment, texts), *(Content(b"", part) for part in parts))
        draft = Draft(council, self.who.device(), position["depth"], deps, position["now"], kind, body, contents)
        answer = self.ask("/operations", draft.signed(self.who.device_seed()).encode())[1]
        assert answer.get("state") == "accepted", answer
        return str(answer["id"])

    def ask(self, path: str, data: Any = None) -> tuple[int, Any]:
        """Request a page with the phone, or post `data`; return the status, and the page as bytes or the decoded JSON
        response.
        """
        connection = http.client.HTTPConnection(self.name, self.port, timeout=60)
        connection.sock = self.connect()
        headers = {"cookie": self.cookie, "accept": "text/html" if data is None else "application/json"}
        if self.clock is not None:
            headers["clock"] = self.clock
        if data is None:
            connection.request("GET", path, headers=headers)
        else:
            body = data if isinstance(data, bytes) else json.dumps(data).encode()
            content_type = "application/cbor" if isinstance(data, bytes) else "application/json"
            connection.request("POST", path, body, {**headers, "content-type": content_type, "origin": self.origin})
        response = connection.getresponse()
        for header in response.headers.get_all("set-cookie", []):
            name, _, value = header.partition(";")[0].partition("=")
            self.cookies[name] = value
        body, status = response.read(), response.status
        connection.close()
        return status, body if data is None else json.loads(body)


def make_voting_council(founder: Person, ends: int, **durations: int) -> tuple[World, str]:
    """Return a council with an open ballot, for tests of hosted councils, and the ballot's id.

    ends: the ballot's deadline in ms.
    durations: further ones of the charter.
    """
    charter = small_charter(durations={"notice": 0, "discussion": 0, "grace": 1, **durations})
    world = World(founder=founder, charter=charter)
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": ends}
    return world, format_operation_id(world.say(founder, "ballot.open", {"title": 0, **terms}, texts=("A bench?",)))


def load_ballot(home: Path, world: World, ballot: str) -> Ballot:
    """Read a ballot from the database of a hosted council, whose node may be running.

    home: its data folder.
    """
    with closing(Store(home / "folkmoot.db", read_only=True)) as store:
        service = CouncilService(store, lambda: 0, bytes(32))
        service.load()
        return service.get_council(world.council.id).ballot_box.ballots[parse_operation_id(ballot)]
