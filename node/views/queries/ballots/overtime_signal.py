"""Tell open pages and waiting commands about overtime, which begins and can end without any new operation."""

from typing import Final

import trio

from node.engine.councils.council_service import CouncilService
from node.engine.councils.count_wait import CountWait
from node.views.queries.ballots.ballot_states import find_standing
from node.views.queries.ballots.voting_time import get_voting_end

_INTERVAL_SECONDS: Final = 2


async def signal_overtime(service: CouncilService) -> None:
    """Signal a change whenever a ballot enters or leaves overtime, or its count waits for something else."""
    shown: dict[bytes, CountWait | None] = {}
    while True:
        await trio.sleep(_INTERVAL_SECONDS)
        waits = _map_waits(service)
        if waits != shown:
            shown = waits
            service.signal_change()


def _map_waits(service: CouncilService) -> dict[bytes, CountWait | None]:
    """Return the id of each ballot in overtime -> what this node's teller waits for."""
    now = service.earliest_clock()
    standings = {
        ballot.id: find_standing(service, council, ballot)
        for council in service.councils.values()
        for ballot in council.box.running.values()
        if (end := get_voting_end(ballot, now)).deadline <= now < end.latest_end
    }
    return {id: standing.wait for id, standing in standings.items() if standing.is_overtime}
