"""What phones sign when people answer a vote of the region (tier_answers.js)."""

from base64 import b64decode
from typing import Any

from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.busy.phones import open_planned_ballot, sign
from tests.life.tiers.councils import Tier
from tests.life.tiers.region import Region, build_instruction
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.councils.small_councils import Person

FERRY = "A ferry?"


def open_vote(top: Tier, days: float, question: dict[str, Any] | None = None, title: str = FERRY) -> bytes:
    """Open a vote among the region's delegates, by default for yes or no."""
    deadline = top.world.clock + round(days * DAY)
    body = {"title": 0, "question": question or {"rule": "majority-simple/1"}, "deadline": deadline}
    return open_planned_ballot(top, top.list_acting()[-1], body, {"needs": [], "texts": [title]})


def open_rival(
    region: Region,
    vote: bytes,
    choice: Any,
    title: str = "Routine",
    rule: str = "majority-simple/1",
    hours: int = 20,
    *,
    is_supported: bool = True,
) -> bytes:
    """Let North's delegates open a ballot on an instruction, which ends `hours` before Riverland's vote."""
    north = region.top.below[0]
    end = region.top.council.ballot_box.ballots[vote].body.deadline - hours * HOUR
    effect = build_instruction(region.top, vote, choice)
    body = {"title": 0, "question": {"rule": rule}, "deadline": end, "effect": effect}
    ballot = open_planned_ballot(north, north.list_acting()[0], body, {"needs": [], "texts": [title]})
    for who in north.list_acting() if is_supported else ():
        sign(north, who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, ballot)
    return ballot


async def answer_as_delegate(region: Region, who: Person, vote: bytes, choice: Any) -> None:
    home = region.get_home(who)
    district = home.above
    plan = await region.plan(who, f"/asked/{format_operation_id(vote)}/tier", district, choice=choice)
    votes = {parse_operation_id(id): side for id, side in plan["votes"].items()}
    for answer, draft in plan["openings"]:
        ballot = open_planned_ballot(district, who, decode(b64decode(draft["body"]), 4096), draft)
        votes[ballot] = "yes" if answer == choice else "no"
    for ballot, side in votes.items():
        body, earlier = {"ballot": ballot, "revision": 0, "choice": side}, []
        for cast in district.council.ballot_box.ballots[ballot].latest(home.seat):
            body, earlier = body | {"revision": cast.revision + 1, "replaces": cast.id}, [cast.id]
        sign(district, who, "ballot.cast", body, ballot, *earlier)


async def answer_as_member(region: Region, who: Person, vote: bytes, choice: Any) -> None:
    id = format_operation_id(vote)
    votes = (await region.plan(who, f"/asked/{id}/tier", choice=choice))["votes"]
    for ballot, answer in {**votes, id: choice}.items():
        await answer_in_commune(region, who, parse_operation_id(ballot), answer)


async def answer_in_commune(region: Region, who: Person, ballot: bytes, choice: Any) -> None:
    """Sign what the node plans for a member's answer to one ballot above her commune."""
    home = region.get_home(who)
    plan = await region.plan(who, f"/asked/{format_operation_id(ballot)}", choice=choice)
    for assent in map(parse_operation_id, plan["back"]):
        sign(home, who, "motion.withdraw", {"assent": assent}, assent)
    for motion in map(parse_operation_id, plan["assent"]):
        sign(home, who, "motion.assent", {"motion": motion}, motion)
    if plan["effect"]:
        assert plan["effect"]["parent"] == home.above.council.id.hex()
        sign(home, who, "motion.move", {"effect": build_instruction(home.above, ballot, choice)})
