"""Let the tellers' own task tell each federation how many members stand behind the answers that it counted."""

from functools import partial
from unittest.mock import patch

from folkmoot.engine.federation import head_count_delivery
from folkmoot.engine.federation.head_count_delivery import START_FACT, HeadCountCarrier
from folkmoot.views.queries.federation.member_answers import map_answers_to
from tests.life.tiers.region import Region
from tests.support.councils.small_councils import seed

_MIN_COUNTED_PEOPLE = 5
"""These communes are scaled down. With this limit, some of them send a figure, and others are too small."""


async def report_head_counts(region: Region) -> None:
    """Write the head counts that are due, from the communes up. The hall acts as each teller's node in turn."""
    service = region.hall.node.service
    service.save_fact(START_FACT, b"0")
    for tier in [one for one in region.tiers if one.above]:
        teller = tier.world.teller
        copy = service.councils[tier.council.id]
        task = HeadCountCarrier(service, seed("node", teller.name), teller.seed, partial(map_answers_to, service), 0)
        with (
            patch.object(service, "node", teller.node),
            patch.object(head_count_delivery, "MIN_COUNTED_PEOPLE", _MIN_COUNTED_PEOPLE),
        ):
            for errand in list(task._list_errands(copy)):
                await task._run_errand(copy, errand)
        above = tier.above
        for id in [id for id in service.councils[above.council.id].passes.operations if id not in above.council]:
            above.world.insert(service.find_envelope(above.council.id, id))
    await region.sync()
