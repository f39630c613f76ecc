"""Let the tellers count the members' answers again, and tally their lists once the closing time has come."""

from folkmoot.engine.federation.recounts import list_due_recounts
from tests.life.tiers.region import Region


async def recount_answers(region: Region) -> None:
    """Sign the recounts that are due, from the communes up, and deliver them."""
    await region.sync()
    councils = {tier.council.id: tier.council for tier in region.tiers}
    for tier in [one for one in region.tiers if one.above]:
        world = tier.world
        for due in list(list_due_recounts(councils, tier.council, world.teller.key, region.now)):
            if due.start <= region.now:
                world.insert(world.draft(world.teller.seed, "teller.recount", due.body.data(), ()))
                tier.run_teller()
                tier.above.carry()
    await region.sync()
