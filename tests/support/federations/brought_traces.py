"""Let real tellers bring the traces of decisions down through a chain of councils."""

from itertools import pairwise

from folkmoot.engine.federation.decision_delivery import DecisionCarrier
from tests.support.federations.false_reports import on_a_node

__all__ = ["bring_traces_down"]


def bring_traces_down(folder, chain):
    """Run the teller of each council of a `CouncilChain` but the first, with only its own log and its parent's."""
    for above, below in pairwise(chain.floors):
        _bring_traces(folder / below.name, above, below)


def _bring_traces(folder, above, below):
    async def run(service):
        carrier = DecisionCarrier(service, below.world.teller.seed, 0.0)
        for _ in range(2):
            carrier._update_errands()
            await carrier._run_due_errands()
        return [service.find_envelope(below.id, id) for id in service.councils[below.id].fold.brought]

    for envelope in on_a_node(folder, [above.world, below.world], run):
        below.world.insert(envelope)
