"""A vote of the region that North's teller passes down, in a region that was founded under `folkmoot/8`."""

from folkmoot.engine.federation.answer_ballots import AnswerBallots
from tests.life.busy.phones import sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.region import build_instruction


async def pass_down(region, days):
    """Open a vote in Riverland, let North's teller open its ballots on it, and return the vote's id."""
    vote = open_vote(region.top, days)
    await open_answer_ballots(region)
    return vote


async def open_answer_ballots(region, district=None):
    """Let a district's teller, by default North's, open the ballots that are due."""
    await region.sync()
    district = district or region.top.below[0]
    service = region.hall.node.service
    copy = service.councils[district.council.id]
    task = AnswerBallots(service, district.world.teller.seed, 0)
    for errand in list(task._list_errands(copy)):
        await task._run_errand(copy, errand)
    for id in [id for id in copy.ballot_box.running if id not in district.council]:
        district.world.insert(service.find_envelope(copy.id, id))
    district.run_teller()
    await region.sync()


async def propose_no(region):
    """Let North's delegates move to answer no, and return the vote and the ballot that asks their communes."""
    vote = await pass_down(region, 14)
    north = region.top.below[0]
    sign_motion(north, north.list_acting(), build_instruction(region.top, vote, "no"))
    await region.wait()
    (asking,) = (one.id for one in north.council.ballot_box.running.values() if one.endorsing)
    return vote, asking
