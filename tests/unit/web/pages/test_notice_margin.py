"""With several tellers, pages give a ballot a day to reach them. Shorter deadlines stay, and get a warning."""

import re

import pytest

from folkmoot.testing import node_at
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.schemas.ballot_drafts import SHORT_NOTICE, BallotAsked
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members
from tests.network.councils import all_envelopes, connect_pairs, keys_of, submit
from tests.support.assemblies.small_assemblies import AssemblyCouncil
from tests.support.councils.four_tellers import DAY, HALLS, HOUR
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def read_default(page, field):
    return int(re.search(rf'name="{field}">.*?value="(\d+)" selected', page, re.DOTALL)[1])


async def test_forms_preselect_a_day_more_only_with_several_tellers(tmp_path):
    model, spare, assembly_days = AssemblyCouncil().world.council.charter.data(), {1: [], 4: []}, {}
    charter = {"durations": {"notice": 3 * 86_400}, "rules": model["rules"], "assembly": model["assembly"]}
    for number in spare:
        world, (ada,) = found_with_members(halls=HALLS[:number], **charter)
        async with open_pages(tmp_path / str(number), world) as pages:
            for _ in range(7):
                world.clock += DAY
                vote = await pages.page(ada, "/new?what=vote")
                spare[number].append(read_default(vote, "deadline") - world.clock - 3 * DAY)
            call = await pages.page(ada, "/assembly/new")
            assembly_days[number] = read_default(call, "day")
            assert [SHORT_NOTICE in page for page in (vote, call)] == [number > 1] * 2
    assert min(spare[1]) < DAY <= min(spare[4])
    assert abs(assembly_days[4] - assembly_days[1] - DAY) <= HOUR


async def test_short_deadline_is_kept_with_a_warning_until_a_second_teller_is_connected(tmp_path):
    world, (ada,) = found_with_members(halls=HALLS, durations={"notice": 3 * 86_400})
    async with open_pages(tmp_path / "hall", world, keys=keys_of(HALLS[0])) as pages:

        def plan(days):
            asked = BallotAsked(format_operation_id(world.council.id), "A bell?", lasts=days * 86_400)
            return build_ballot_draft(pages.hall.local, pages.node.service.get_council(world.council.id), asked)

        assert decode(plan(3).body, 1000)["deadline"] == world.clock + 3 * DAY + 300_000
        assert plan(3).warnings[0].startswith(SHORT_NOTICE)
        assert plan(4).warnings == []
        async with node_at(tmp_path / "barn", keys=keys_of(HALLS[1]), clock=lambda: world.clock) as barn:
            await submit(barn, all_envelopes(world))
            await connect_pairs((pages.node, barn))
            assert plan(3).warnings == []
            assert SHORT_NOTICE not in await pages.page(ada, "/new?what=vote")
