"""A council that applies for a seat, and the services of the nodes on both sides."""

from pathlib import Path

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.storage.store import Store
from tests.support.councils.small_councils import Person, Teller, World, seed, wire
from tests.support.federations.federations import decide, found_parent, found_test_commune

ABOVE = Teller("valley 0")
ELSEWHERE = seed("node", "elsewhere")


async def create_service(path: Path, teller: Teller, *worlds: World) -> CouncilService:
    """Return the service of a teller's node that has the logs of these councils."""
    service = CouncilService(Store(path), lambda: max(world.clock for world in worlds), teller.node, teller.key)
    await submit_logs(service, *worlds)
    return service


async def submit_logs(service: CouncilService, *worlds: World) -> None:
    """Give the service the operations of these councils that it lacks."""
    for world in worlds:
        held = service.councils.get(world.council.id, ())
        await service.submit([wire(one) for one in world.said if one.operation.id not in held])


async def fail_to_send(peer: bytes, council: bytes, paper: bytes) -> bool:
    """Act as a connection that delivers no application."""
    return False


def build_applicant() -> tuple[World, World, list[Person]]:
    """Return a federation, and a council with its members that has decided to join it and knows its address."""
    parent, (child, people) = found_parent(), found_test_commune("mill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    parent_address = CouncilAddress(parent.council.id, "The valley", ((ABOVE.node, ()),)).text()
    child.say(
        people[0],
        "comment.write",
        {"on": child.council.id, "text": 0},
        (child.council.id,),
        texts=(f"Come!\n{parent_address}",),
    )
    return parent, child, people
