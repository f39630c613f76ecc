"""Test helpers for a council of councils on real nodes: one for its teller, and one for each member council."""

from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any

from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import settled
from folkmoot_protocol.council.council import Council
from tests.support.councils.small_councils import Teller
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY

from .councils import HURRIED, all_envelopes, connect_pairs, council_at, run_node_of, submit, write_operation

__all__ = ["decide", "decide_answer", "list_answered_seats", "open_endorsement", "run_federation_nodes"]

OPEN_FOR = 60_000
"""The time in ms that the communes have to decide and to deliver their decision to the federation."""


@asynccontextmanager
async def run_federation_nodes(folder: Path, above: TieredWorld) -> AsyncIterator[tuple[Node, list[Node]]]:
    """Run the node of the federation's teller and one node for each commune, with all operations; yield them.

    above: the federation.
    """
    async with AsyncExitStack() as stack:
        hall = await stack.enter_async_context(run_node_of(folder, Teller("valley 0"), pace=HURRIED))
        await submit(hall, all_envelopes(above.world))
        nodes = []
        for child in above.below:
            node = await stack.enter_async_context(run_node_of(folder, child.world.teller, pace=HURRIED))
            await submit(node, [*all_envelopes(child.world), *all_envelopes(above.world)])
            nodes.append(node)
        await connect_pairs(*((node, hall) for node in nodes))
        yield hall, nodes


async def open_endorsement(hall: Node, above: TieredWorld, subject: bytes) -> bytes:
    """Open a ballot in the federation that asks the communes to endorse a text; return its id.

    hall: the node of the federation's teller.
    above: the federation.
    subject: the id of the text's version.
    """
    question = above.question()
    terms: dict[str, Any] = {"question": {"rule": question.rule, "settings": dict(question.settings)}, "title": 0}
    terms |= {"epoch": council_at(hall, above.id).head.digest, "deadline": read_clock() + OPEN_FOR, "endorses": subject}
    return await write_operation(hall, VALLEY[1], above.id, "ballot.open", terms, texts=("Do we endorse it?",))


async def decide_answer(
    node: Node, child: TieredWorld, above: TieredWorld, ballot: bytes, said: str, why: str = ""
) -> None:
    """Let a commune decide its answer to a ballot of the federation, once its node has received the ballot.

    child: the commune.
    above: the federation.
    said: the answer.
    why: a reason to publish, if any.
    """
    await settled(node, lambda: ballot in council_at(node, above.id).ballot_box.ballots)
    effect = {"kind": "instruct", "parent": above.id, "ballot": ballot, "split": [[1, 1, said]]}
    await decide(node, child, effect | ({"why": why} if why else {}))


def list_answered_seats(parent: Council, ballot: bytes) -> set[bytes]:
    """Return the member councils whose answers to a ballot have reached the federation, as the ids of their seats."""
    standpoints = parent.ballot_box.ballots[ballot].standpoints
    return {standpoints.point(id).seat for id in standpoints.told.values()}


async def decide(node: Node, council: TieredWorld, effect: dict[str, Any]) -> None:
    """Let all people in a council agree to a change, through this node. effect: the change."""
    motion = await write_operation(node, council.people[0], council.id, "motion.move", {"effect": effect})
    for person in council.people[1:]:
        await write_operation(node, person, council.id, "motion.assent", {"motion": motion}, (motion,))
