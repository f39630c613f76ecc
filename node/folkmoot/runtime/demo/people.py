"""People of the demonstration, who sign with keys of their own and submit their operations together."""

import secrets
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from folkmoot.client import Client
from folkmoot.client.enrolment import build_founding, build_request, build_teller, get_node_proofs, submit_founding
from folkmoot.engine.home.keystore import Secrets
from folkmoot.errors import Refused
from folkmoot.views.schemas import DraftAnswer, DraftAsked, MemberAnswer
from folkmoot.views.schemas.hall import DoorAnswer, DoorAsked, KnockAnswer, KnockAsked
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.operations.kinds import EnrolDevice, enrolment_message
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from folkmoot_protocol.time_units import HOUR_MS


@dataclass(frozen=True)
class Neighbour:
    """A person in a demonstration, with a secret key and a phone."""

    name: str
    seed: bytes = field(default_factory=lambda: secrets.token_bytes(32), repr=False)
    phone: bytes = field(default_factory=lambda: secrets.token_bytes(32), repr=False)
    """The seed of the phone's own secret key."""

    @property
    def person(self) -> str:
        """The public key that identifies this person, as opposed to their phone, in the form `did:key:z6Mk...`."""
        return format_did_key(derive_public_key(self.seed))

    def grant(self, context: bytes, device: bytes) -> bytes:
        """Return this person's signature that a device may sign for them.

        device: its public key.
        context: the id of the membership or invitation for which it may sign, or the nonce of a new council.
        """
        return sign(self.seed, ENROLMENT_DOMAIN, enrolment_message(context, derive_public_key(self.seed), device))

    def request(self, council: bytes, invitation: bytes, depth: int, secret: bytes) -> Envelope:
        """Create this person's signed request to join a council with an invitation.

        invitation: the id of the operation that created the invitation.
        depth: the depth of that operation in the log, which is 1 more than that of its deepest dependency.
        secret: the secret key that came with the invitation.
        """
        body, contents = build_request(Secrets(self.seed, self.phone), self.name, invitation, None)
        now = time.time_ns() // 1_000_000
        place = (council, derive_public_key(secret), depth + 1, (invitation,), now)
        return Draft(*place, "council.request", body.data(), tuple(contents)).signed(secret)


def found_council(founder: Neighbour, charter: Charter, home: Client, hall: Client) -> bytes:
    """Found a council with an operation that the founder's phone signs, and return the council's id.

    home: the founder's own node.
    hall: the node that counts the votes, which may be the same.
    """
    nonce = secrets.token_bytes(32)
    keys = Secrets(founder.seed, founder.phone)
    tellers = [build_teller(get_node_proofs(hall, nonce))]
    founding = build_founding(keys, founder.name, charter, nonce, tellers, get_node_proofs(home, nonce))
    return parse_operation_id(submit_founding(home, keys, *founding))


def _build_content(text: str | bytes) -> Content:
    return Content(secrets.token_bytes(16), text.encode() if isinstance(text, str) else text)


@dataclass(slots=True)
class OperationBatch:
    """Collects operations that the fictional people of a demonstration sign, to send them to one node together."""

    client: Client
    council: bytes
    epoch: bytes = b""
    """The digest of the epoch on which the next operations build."""
    _last: tuple[bytes, ...] = ()
    depth: int = 0
    """The depth of the next operation: 1 more than that of the latest operation on which it builds."""
    _signed: list[bytes] = field(default_factory=list)

    @property
    def path(self) -> str:
        """The URL path under which the node's API serves this batch's council: `/v1/councils/ID`."""
        return f"/v1/councils/{format_operation_id(self.council)}"

    def load_draft(self, *needs: bytes) -> None:
        """Fetch the current end of the council's log from the node, so that the next operations depend on it.

        needs: the ids of earlier operations to which the next ones will refer.
        """
        request = DraftAsked(needs=[format_operation_id(need) for need in needs])
        draft = self.client.post(f"{self.path}/draft", request, DraftAnswer)
        self._last = tuple(parse_operation_id(dep) for dep in draft.deps)
        self.depth = draft.depth
        self.epoch = bytes.fromhex(draft.epoch_digest)

    def sign_operation(
        self,
        author: Neighbour,
        kind: str,
        body: Mapping[str, Any],
        *texts: str | bytes,
        needs: Sequence[bytes] = (),
        ago: float = 0,
    ) -> bytes:
        """Sign an operation as `author`, add it to the batch, and return its id.

        texts: its attachments.
        needs: the ids of the operations to which the body refers.
        ago: by how many hours to backdate it.
        """
        time_ms = time.time_ns() // 1_000_000 - round(ago * HOUR_MS)
        deps = tuple(sorted({*self._last, *needs}))
        contents = tuple(_build_content(text) for text in texts)
        draft = Draft(
            self.council, derive_public_key(author.phone), self.depth, deps, time_ms, kind, dict(body), contents
        )
        self.add(draft.signed(author.phone))
        return self._last[0]

    def add(self, envelope: Envelope) -> None:
        """Add a signed operation to those to submit, and let the next one build on it."""
        self._signed.append(envelope.encode())
        self._last = (envelope.operation.id,)
        self.depth = envelope.operation.depth + 1

    def submit(self) -> None:
        """Send all operations that were signed since the last call.

        They are sent at once, so that the node accepts them before its teller acts on the first one.
        """
        signed = self._signed
        self._signed = []
        result = self.client.send(f"{self.path}/operations", encode(signed), BundleTaken)
        if result.accepted != len(signed):
            reason = next(
                (refusal.message for refusal in result.refused if refusal.message),
                "some of them depend on others that are missing",
            )
            raise Refused("demo-said", f"The hall's node did not accept what the neighbours signed: {reason}")

    def memberships(self) -> dict[str, bytes]:
        """Return the membership id of each member, by the member's name."""
        return {member.name: parse_operation_id(member.membership) for member in self._roll()}

    def devices(self, name: str) -> list[bytes]:
        """Return the public keys of a member's devices."""
        return [parse_did_key(device) for member in self._roll() if member.name == name for device in member.devices]

    def _roll(self) -> list[MemberAnswer]:
        return self.client.get(f"{self.path}/roll", list[MemberAnswer])


@dataclass(frozen=True, slots=True)
class BrowserSignIn:
    """Lets browsers sign for a neighbour in a demonstration, by adding them to the neighbour's devices.

    Call `enrol_browser` for each browser.
    """

    client: Client
    council: bytes
    who: Neighbour

    def address(self, previous_url: str | None = None) -> str:
        """Return the sign-in URL that a browser has to open to become a device of the neighbour.

        previous_url: a URL from an earlier call, to renew it. A URL has to be renewed for each further browser, and to
            last longer than a quarter of an hour.
        """
        request = DoorAsked(person=self.who.person, name=self.who.name, again=previous_url)
        return self.client.post("/v1/hall/doors", request, DoorAnswer).url

    def enrol_browser(self, address: str) -> bool:
        """Wait some seconds for a browser to open a sign-in address, and add that browser to the neighbour's devices.

        Return whether a browser has opened it.

        address: what `BrowserSignIn.address` returned.
        """
        knock = self.client.post("/v1/hall/knocks", KnockAsked(url=address), KnockAnswer)
        if knock.device is None:
            return False
        batch = OperationBatch(self.client, self.council)
        name = self.who.name
        membership = batch.memberships()[name]
        device = parse_did_key(knock.device)
        possession = knock.proofs.get(format_operation_id(membership))
        if possession is not None and device not in batch.devices(name):
            body = EnrolDevice(membership, device, self.who.grant(membership, device), bytes.fromhex(possession))
            batch.load_draft()
            batch.sign_operation(self.who, "device.enrol", body.data())
            batch.submit()
        return True
