"""Tests of a federation of three communes on real nodes: its decisions are in force once enough communes
endorse them.
"""

from functools import partial
from pathlib import Path

import pytest
import trio

from folkmoot.runtime.run import read_clock
from folkmoot.testing import settled
from folkmoot.views.queries.federation.endorsements import find_proposal_endorsement
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, found_parent
from tests.support.harness.clocks import HASTE, Clock

from .councils import GUARD, council_at
from .federations import decide_answer, list_answered_seats, open_endorsement, run_federation_nodes

pytestmark = [pytest.mark.trio, pytest.mark.long]


def build_valley() -> TieredWorld:
    """Return a federation of three communes. All of its operations are an hour old."""
    below = [found_commune("mill"), found_commune("barn", 4), found_commune("lake")]
    parent = found_parent(endorsement=MORE_THAN_HALF)
    for world in (parent, *(child.world for child in below)):
        world.clock = read_clock() - 3_600_000
    return TieredWorld(parent, VALLEY, below)


async def test_endorsed_text_is_in_force_and_refused_text_is_returned(tmp_path: Path, clock: Clock) -> None:
    above = build_valley()
    (heat, heated), (sold, sale) = above.adopt(), above.adopt()
    with trio.fail_after(HASTE * GUARD):
        async with run_federation_nodes(tmp_path, above) as (hall, nodes), trio.open_nursery() as nursery:
            council = council_at(hall, above.id)
            assert council.head.in_force(heat) is None
            ballots = await open_endorsement(hall, above, heated), await open_endorsement(hall, above, sale)
            yes, no = {"said": "yes"}, {"said": "no", "why": "It is ours."}
            # The lake does not answer about the stove.
            for index, ballot, choice in ((0, 0, yes), (1, 0, yes), (0, 1, no), (1, 1, yes), (2, 1, no)):
                nursery.start_soon(
                    partial(decide_answer, nodes[index], above.below[index], above, ballots[ballot], **choice)
                )
            await settled(hall, lambda: [len(list_answered_seats(council, ballot)) for ballot in ballots] == [2, 3])
            with clock.hurrying():
                await settled(hall, lambda: heat not in council.head.referred and council.head.referred[sold].returned)
            adopted = council.head.in_force(heat)
            assert adopted is not None
            assert adopted.version == heated
            assert council.head.in_force(sold) is None
            # Every commune receives the result, and sees each answer with its reason.
            for node in nodes:
                here = council_at(node, above.id)
                await settled(node, lambda here=here: here.head.number == council.head.number)  # type: ignore[misc]  # mypy rejects lambda defaults
                shown = [find_proposal_endorsement(node.service, here, proposal) for proposal in (heat, sold)]
                good, bad = (one for one in shown if one is not None)
                assert (good.state, good.endorsed, good.people_endorsed) == ("in force", 2, 7)
                assert sorted(one.state for one in good.councils) == ["silent", "yes", "yes"]
                assert (bad.state, bad.endorsed) == ("returned", 1)
                assert bad.words.count("disagreed (It is ours.)") == 2
