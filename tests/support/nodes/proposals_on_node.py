"""A council of three on a node, and the steps with which tests decide and read its proposals."""

from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.schemas import ProposalAnswer
from folkmoot_protocol.keys import derive_public_key
from tests.support.councils.small_councils import Person, World, seed, small_charter
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, TELLERS, CouncilOnNode


@pytest.fixture
async def hall(tmp_path: Path) -> CouncilOnNode:
    """A council of Ada, Ben and Cleo, in which more than half must agree to adopt a text."""
    clock = [1_790_000_000_000]
    service = CouncilService(Store(tmp_path / "db"), lambda: clock[0], derive_public_key(seed("node", "here")))
    service.load()
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0}), tellers=TELLERS[:1])
    staged = CouncilOnNode(service, world, clock, [TELLERS[0]])
    await admit(staged, BEN, ADA)
    await admit(staged, CLEO, ADA, BEN)
    return staged


async def admit(hall: CouncilOnNode, who: Person, *by: Person) -> bytes:
    """Let the members `by` admit a person, and return the id of her membership."""
    request = hall.world.request(hall.world.invite(by[0]), who)
    motion = hall.world.move(by[0], {"kind": "admit", "request": request}, (request,))
    for other in by[1:]:
        hall.world.assent(other, motion)
    await hall.settle()
    assert request in hall.council.head.members
    return request


def membership(hall: CouncilOnNode, who: Person) -> bytes:
    """Return the id of a person's current membership."""
    return hall.council.head.persons()[who.key]


def move_adoption(hall: CouncilOnNode, who: Person, proposal: bytes, version: bytes | None = None) -> bytes:
    """Move to adopt a version of a proposal, by default the first, and return the motion's id."""
    version = version or proposal
    effect = {"kind": "adopt", "proposal": proposal, "version": version}
    return hall.world.move(who, effect, (proposal, version))


def proposal_answer(hall: CouncilOnNode, proposal: bytes, newest: int | None = None) -> ProposalAnswer:
    """Return the node's answer to a query for this proposal."""
    return proposals.build_proposal_answer(
        hall.service, hall.council, hall.council.discussion.proposals[proposal], newest
    )
