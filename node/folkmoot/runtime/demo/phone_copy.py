"""The copy that a simulated phone keeps, and its part in a rescue. Unlike a real phone, it verifies nothing."""

import time
from dataclasses import dataclass, field
from typing import Any, Final
from urllib.parse import urlencode

from folkmoot.errors import Refused
from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.keys import SESSION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import MAX_PARTS, Content, Draft, Envelope, decode_envelope

_RESCUE_DOMAIN: Final = b"folkmoot rescue 1\n"
_SENT_AT_ONCE: Final = 30


@dataclass(slots=True)
class PhoneCopy:
    """The operations of a council on a simulated phone, by id."""

    phone: HostedPhone
    envelopes: dict[bytes, Envelope] = field(default_factory=dict)

    def update(self) -> None:
        """Fetch the whole log, from the newest operations backwards."""
        path = f"{self.phone.path}/copy"
        missing = set(self.phone.exchange(path, {})["heads"]) - self.envelopes.keys()
        while missing:
            for data in self.phone.exchange(path, {"want": [id.hex() for id in missing][:100]})["envelopes"]:
                envelope = decode_envelope(data)
                self.envelopes[envelope.operation.id] = envelope
            missing = {dep for one in self.envelopes.values() for dep in one.operation.deps} - self.envelopes.keys()

    def request_room(self, start_link: str) -> str:
        """Ask a host for a place for the council, and return its address."""
        host, _, secret = start_link.partition("/start/")
        return str(self._post(host, "start", {"secret": secret, "council": self.phone.council})["address"])

    def agree(self, address: str) -> int | None:
        """Deliver the copy and sign the replacement. Return how many have signed, or None if that completed it."""
        self._send_all(address, "envelopes", [envelope.bare() for envelope in self._sort()])
        record = self._ask(address, heads=[])["record"]
        reply = self._ask(address, agreement=sign_replacement(self.phone.who.phone, digest(record)))
        if reply["signatures"] is None:
            return int(reply["signed"])
        fields = decode(record, MAX_PARTS)
        parts = (Content(b"", record), Content(b"", reply["signatures"]))
        body = {"number": fields["number"], "record": 0, "signatures": 1}
        key = derive_public_key(self.phone.who.phone)
        position = (reply["depth"], tuple(fields["basis"]), time.time_ns() // 1_000_000)
        epoch = Draft(self.phone.council, key, *position, "council.epoch", body, parts)
        self._ask(address, envelopes=[epoch.signed(self.phone.who.phone).encode()])
        return None

    def sign_link(self, address: str) -> str:
        """Return the link with which this computer's browser, which uses http, moves to the new address."""
        old, new = (text.replace("https://", "http://") for text in (self.phone.address, address))
        seed = self.phone.who.phone
        council = self.phone.council
        now = time.time_ns() // 1_000_000
        signature = sign(seed, _RESCUE_DOMAIN, encode([council, new, now])).hex()
        fields = {"to": new, "council": format_operation_id(council), "by": derive_public_key(seed).hex(), "at": now}
        return f"{old}/rescue#{urlencode(fields | {'signature': signature})}"

    def move(self, address: str) -> None:
        """Send the texts that the new server asks for, and sign in there."""
        wanted = dict.fromkeys(id for id, _ in self._ask(address, before=0)["wanted"])
        self._send_all(address, "texts", [self.envelopes[id] for id in wanted if id in self.envelopes])
        self.phone.address = address
        self.phone.sign_in()

    def _sort(self) -> list[Envelope]:
        return sorted(self.envelopes.values(), key=lambda one: (one.operation.depth, one.operation.id))

    def _send_all(self, address: str, name: str, envelopes: list[Envelope]) -> None:
        for start in range(0, len(envelopes), _SENT_AT_ONCE):
            self._ask(address, **{name: [one.encode() for one in envelopes[start : start + _SENT_AT_ONCE]]})

    def _ask(self, address: str, **fields: Any) -> Any:
        seed = self.phone.who.phone
        council = self.phone.council
        challenge = self._post(address, "challenge", {})["challenge"]
        signature = sign(seed, SESSION_DOMAIN, encode([address, bytes.fromhex(challenge)])).hex()
        proof = {"key": derive_public_key(seed), "challenge": challenge, "signature": signature}
        return self._post(address, "exchange", {"council": council, "epoch": 0, "digest": council} | proof | fields)

    def _post(self, address: str, route: str, request: dict[str, Any]) -> Any:
        there = HostedPhone(self.phone.who, address, self.phone.ip)
        reply = there.exchange(f"/rescue/api/{route}", encode(request), self.phone.address)
        if "refused" in reply:
            raise Refused(reply["refused"], f"The server refused {self.phone.who.name}'s phone: {reply['refused']}.")
        return reply
