"""What members read about a district whose communes are silent, or too few."""

import re
from pathlib import Path

import pytest

from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import sign, sign_motion
from tests.life.tiers.passed_votes import open_answer_ballots
from tests.life.tiers.region import Region, build_instruction, open_region
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.councils.small_councils import Person

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def read(region: Region, who: Person, path: str = "") -> str:
    """Return the words of a page of her commune, including its menu."""
    home = region.get_home(who)
    await region.sync()
    html = await region.hall.page(who, f"//c/{home.id}{path}", device=home.get_device(who))
    return " ".join(re.sub("<[^>]*>|[\u2068\u2069]", " ", html).split())


async def test_silence_in_a_district_is_not_shown_as_opposition(tmp_path: Path) -> None:
    async with open_region(tmp_path) as region:
        top, (mill, _, _, hill) = region.top, region.communes
        text = sign(top, top.list_acting()[0], "proposal.open", {"title": 0, "text": 1}, texts=("A tariff", "Half."))
        sign_motion(top, top.list_acting(), build_adoption(text), text)
        await region.wait()
        for commune in mill, hill:  # North's other two communes do not answer.
            (relay,) = commune.above.council.ballot_box.running
            sign_motion(commune, commune.people, build_instruction(commune.above, relay, "yes"))
        await region.wait(15 * DAY)
        assert "into force. Not enough communes agreed in North." in await read(region, mill.people[1])
        page = await read(region, mill.people[1], f"/question/{format_operation_id(text)}")
        assert "North too few agreed" in page
        page = await read(region, mill.people[1], f"/federation/{top.id}")
        assert ("A tariff Not accepted" in page, "A tariff too few agreed" in page) == (True, True)


async def test_those_who_leave_are_warned_and_a_district_below_its_minimum_asks_nothing(tmp_path: Path) -> None:
    async with open_region(tmp_path) as region:
        top, north, (mill, _, dock, _) = region.top, region.top.below[0], region.communes
        service, leaving = region.hall.node.service, {"kind": "part", "parent": north.council.id}
        warning = (
            "Without us, North has fewer than the 3 members that its rules require. It cannot decide anything new until "
            "others join. We also leave Riverland, where we take part through North."
        )
        assert warning in await read(region, dock.people[1], f"/federation/{north.id}")
        motion = sign(dock, dock.people[0], "motion.move", {"effect": leaving})
        assert warning in await read(region, dock.people[1], f"/m/{format_operation_id(motion)}")

        question = {"rule": "majority-simple/1"}
        body = {"epoch": top.council.head.digest, "question": question, "title": 0, "deadline": region.now + 14 * DAY}
        vote = sign(top, top.list_acting()[0], "ballot.open", body, texts=("A ferry?",))
        await region.wait()
        await open_answer_ballots(region)

        def list_askers() -> list[str]:
            councils = [service.councils[tier.council.id] for tier in (mill, north)]
            return [
                one.charter.name
                for one in councils
                if any(item.title == "A ferry?" for item in list_inbox_items(service, one, None))
            ]

        assert list_askers() == ["Mill", "North"]
        sign_motion(dock, dock.people, leaving)
        await region.wait()
        await region.wait()
        assert list_askers() == []
        page = await read(region, mill.people[1], f"/question/{format_operation_id(vote)}")
        assert "North has too few members to vote on an answer." in page

        region.hall.hall.local.network.list_connected_peers = lambda: {one.world.teller.node for one in region.tiers}
        page = await read(region, mill.people[1], f"/federation/{north.id}/margin")
        assert "Not now too few members" in page
        assert "North has too few members to decide. Its rules require at least 3." in page
        (margin,) = build_federation_margins(region.hall.hall.local, service.councils[mill.council.id])
        assert (margin.obstacle.kind, margin.obstacle.missing_members) == ("seats", 1)
