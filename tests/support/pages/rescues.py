"""Members who bring their council back to a node, with the pages' own scripts in Node.js instead of a browser."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from types import SimpleNamespace
from typing import Any

import trio

from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot.runtime.demo.people import Neighbour
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import SESSION_DOMAIN, sign
from tests.attacks.councils import found_with_members, new_tellers
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation
from tests.support.pages.page_client import PageClient, open_pages
from tests.support.pages.phone_copies import LogInMemory, Phone, serve

NAMES = ("Ben", "Cleo", "Dan", "Eve", "Finn", "Gita", "Hugo")

Tamper = Callable[[dict[str, Any]], dict[str, Any] | bytes | None]
"""Returns what arrives of a message: other fields, raw bytes, or None if the connection breaks."""


@dataclass
class Member:
    """A member of the council `world` with a phone."""

    world: World
    who: Person
    phone: Phone
    device: int = 0

    def visit(self) -> dict[str, Any]:
        """Update the phone's copy from the council's original server, and return its state."""
        return self.phone.update(serve(LogInMemory(self.world.council, self.world.said), self.world.council))

    async def deliver(
        self, pages: PageClient, sent: Tamper | None = None, received: Tamper | None = None, **options: Any
    ) -> dict[str, Any]:
        """Deliver the phone's copy, and return how things are.

        sent, received: change each exchange on its way.
        options: those of `RescueClient`.
        """
        values = (self.who.device_seed(self.device).hex(), pages.hall.address.origin, self.world.clock, options)
        return await self._call(pages, "deliver", *values, sent=sent, received=received)

    async def agree(self, pages: PageClient, **options: Any) -> dict[str, Any]:
        """Deliver the phone's copy, sign the replacement, and return how things are."""
        state = await self.deliver(pages, **options)
        return await self.then(pages, "agree") if state["stage"] == "signing" else state

    async def ask_old_server(self, pages: PageClient) -> bool:
        """Return whether the phone takes this server for the council's old one, which has come back."""

        def answer(request: dict[str, Any]) -> bytes:
            return trio.from_thread.run(pages.post, None, f"/{request['route']}", request["body"].encode())[1]

        values = (self.who.device_seed().hex(), pages.hall.address.origin)
        return await trio.to_thread.run_sync(partial(self.phone.call, "askOldServer", *values, server=answer))

    async def then(self, pages: PageClient, method: str) -> Any:
        """Call a method of the `RescueClient` that has delivered the copy."""
        return await self._call(pages, "rescue", method)

    async def _call(
        self, pages: PageClient, name: str, *values: Any, sent: Tamper | None = None, received: Tamper | None = None
    ) -> Any:
        def answer(request: dict[str, Any]) -> bytes | None:
            route, is_exchange = request["route"], request["route"] == "exchange"
            body = _tamper(bytes.fromhex(request["body"]), sent if is_exchange else None)
            if body is None:
                return None
            status, reply = trio.from_thread.run(pages.post, None, f"//rescue/api/{route}", body)
            assert status == 200, reply
            return _tamper(reply, received if is_exchange else None)

        return await trio.to_thread.run_sync(partial(self.phone.call, name, *values, server=answer))


class RemotePages:
    """The pages of a node at an https address on this computer, with what a `Member` needs of a `PageClient`.

    old_origin: the address of the page that sends the requests, if it is another.
    """

    def __init__(self, origin: str, old_origin: str = "") -> None:
        self.hall = SimpleNamespace(address=SimpleNamespace(origin=origin))
        self._exchange = partial(HostedPhone(Neighbour("Anyone"), origin).exchange, origin=old_origin)

    async def post(self, _: None, path: str, body: bytes) -> tuple[int, bytes]:
        """Post to a path that begins with two slashes, and return the status and the reply."""
        return 200, encode(await trio.to_thread.run_sync(self._exchange, path[1:], body))


def _tamper(data: bytes, change: Tamper | None) -> bytes | None:
    changed = data if change is None else change(decode(data, 1 << 24))
    return encode(changed) if isinstance(changed, dict) else changed


def begin_rescue(pages: PageClient) -> str:
    """Begin a rescue as the computer's user does, and return the secret of the link for the first upload."""
    pages.hall.storage.rescue.begin(pages.world.clock)
    return pages.hall.storage.rescue.state.secret


async def ask_directly(pages: PageClient, who: Person, **fields: Any) -> dict[str, Any]:
    """Send one signed request, as someone whose script checks nothing, and return the reply."""
    challenge, head = pages.hall.sessions.create_challenge(), pages.world.council.head
    signature = sign(who.device_seed(), SESSION_DOMAIN, encode([pages.hall.address.origin, bytes.fromhex(challenge)]))
    request = {"council": head.council, "key": who.device(), "epoch": head.number, "digest": head.digest}
    body = encode(request | {"challenge": challenge, "signature": signature.hex()} | fields)
    status, reply = await pages.post(None, "//rescue/api/exchange", body)
    assert status == 200, (format_operation_id(head.council), reply)
    return decode(reply, 1 << 24)


def found(new_member, size):
    """Found a council of this size, and return it with its members."""
    world, people = found_with_members(
        *NAMES[: size - 1], rules=[NEWEST_RULES], durations={"discussion": 0, "notice": 0}
    )
    return world, [new_member(world, who) for who in people]


def visit(*members):
    """Update the copies of these members."""
    for member in members:
        member.visit()


def adopt(world, members, title, text="Of larch."):
    """Let these members adopt a text, and return its id."""
    proposal = world.proposal(members[0].who, title, text)
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
    motion = world.move(members[0].who, effect, (proposal,))
    for member in members[1:]:
        world.assent(member.who, motion)
    assert world.epoch() is not None
    return proposal


def enrol_device(world, who):
    """Publish a member's second device, which the next epoch puts on the roll."""
    membership = world.council.head.persons()[who.key]
    proofs = {name: value for name, value in who.enrolment(membership, 1).items() if name != "person"}
    world.say(who, "device.enrol", {"membership": membership, **proofs})


def comment(world, member, on, text):
    """Write a comment, and return its id."""
    return world.say(member.who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))


def replace_teller(council, people):
    """Return the epoch by which these people make another computer the teller."""
    record = council.compose_replacement(new_tellers(council, Teller("hill")))
    signatures = sorted((who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people)
    return build_epoch_operation(council, record, signatures, people[0].device_seed())


def open_empty(tmp_path, world, name="new", port=1):
    """Open the pages of a new computer."""
    return open_pages(tmp_path / name, world, keys=keys_of(Teller(name)), is_empty=True, port=port)


def get_council(pages):
    """Return the node's state of the test's council."""
    return pages.node.service.councils[pages.world.council.id]


def is_teller(pages):
    """Return whether the node counts for the test's council."""
    return pages.node.teller.list_councils() == [pages.world.council.id]
