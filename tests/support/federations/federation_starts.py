"""A new federation on a real node that is its teller, with a founder and applicants who can sign anything."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

from folkmoot.api.routes.federation_start import submit_start
from folkmoot.engine.federation.seat_applications import verify_application
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot.views.queries.federation.federation_start import plan_start
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.federation.epochs_to_carry import build_seat_application
from tests.attacks.councils import copy_council, leave, new_tellers
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter, wire
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.pages.page_client import PageClient, open_pages

ADA = Person("Ada")
ENDORSEMENT = {"threshold": ["at_least", 2, 3], "notice": 86_400}


def found_valley(**changes) -> World:
    """Return a federation whose only member is Ada."""
    changes = {"rules": [NEWEST_RULES], "endorsement": ENDORSEMENT, **changes}
    return World(ADA, create_charter("federation", "Valley", "", **changes))


def found_commune(name: str) -> World:
    """Return a commune of one person, with a teller of its own."""
    return World(Person(f"{name}'s founder"), small_charter(name=name), (Teller(name),))


def decide(world: World, effect: dict) -> None:
    """Let a council's only member decide something, in an epoch of its own."""
    world.move(world.founder, effect)
    world.epoch()


def join(commune: World, valley: World, rescues: int = 0) -> World:
    """Let a commune replace its teller `rescues` times, join, and choose a delegate. Return it."""
    for number in range(rescues):
        replace_teller(commune, [commune.founder], f"{commune.teller.name} {number}")
    decide(commune, {"kind": "join", "parent": valley.council.id})
    decide(commune, build_mandate(commune, valley, commune.founder))
    return commune


def _build_parts(commune: World):
    said = {one.operation.id: one for one in commune.said}
    return build_seat_application(commune.council, commune.said[0], lambda id: tuple(said[id].parts()))


def enter(valley: World, commune: World) -> bytes:
    """Enter a commune's application in the federation's log, and return its id."""
    return submit_application(valley, ADA, commune, epochs=_build_parts(commune).epochs[0])


def receive_application(service, council, commune: World, offer: Teller | None) -> None:
    """Give a node a commune's application to `council` as a file, with the offer of a teller if one is given."""
    offers = {council.id: new_tellers(council, offer).tellers[0]} if offer else {}
    data = pack_application(_build_parts(commune), offers)
    service.seat_applications.add(council.id, verify_application(service, council, data))


def sign_steps(valley: World, steps: Sequence[dict | None]) -> None:
    """Let Ada move each effect in turn. None stands for her departure."""
    for step in steps:
        if step is None:
            leave(valley, ADA)
        else:
            valley.move(ADA, step, tuple(step[key] for key in ("application", "version", "request") if key in step))


@dataclass
class FoundersNode:
    """The node on which Ada has founded the federation."""

    pages: PageClient

    @property
    def council(self):
        return self.pages.node.service.councils[self.pages.world.council.id]

    def receive(self, commune: World, offer: Teller | None = None) -> None:
        """Take in a commune's application as a file, with the offer of a teller if one is given."""
        receive_application(self.pages.node.service, self.council, commune, offer)

    def plan(self, *communes: World):
        return plan_start(self.pages.hall.local, self.council, [one.council.id for one in communes] or None)

    async def prepare(self, *communes: World) -> list[dict | None]:
        """Enter these communes' applications, and return the planned steps, for `sign_steps`."""
        for commune in communes:
            enter(self.pages.world, commune)
        await self.pages.hears()
        return [*(decode(bytes.fromhex(one), 1 << 20) for one in self.plan(*communes).effects), None]

    def sign(self, steps: Sequence[dict | None]) -> list[bytes]:
        """Return the signed steps, and leave the test's copy of the council as it was."""
        valley = self.pages.world
        before = len(valley.said)
        sign_steps(valley, steps)
        valley.said, batch = valley.said[:before], valley.said[before:]
        valley.council = copy_council(valley)
        return list(map(wire, batch))

    async def start(self, batch: Sequence[bytes]):
        """Submit a batch, and return the council's state once the teller has signed an epoch."""
        submit_start(self.pages.hall.local, self.council, batch)
        while self.council.head.number == 0:
            await self.pages.node.service.changed.wait()
        return self.council.head


@asynccontextmanager
async def run_founders_node(home: Path, valley: World) -> AsyncIterator[FoundersNode]:
    """Run the node that is the federation's only teller."""
    async with open_pages(home, valley, keys=NodeKeys(seed("node", valley.teller.name), valley.teller.seed)) as pages:
        yield FoundersNode(pages)
