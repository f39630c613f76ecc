"""A lead is shown as a commune's yes in a relay only if it counts at the top as well."""

import pytest

from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.seat_votes import SeatVotes
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import all_envelopes, submit
from tests.support.councils.small_councils import default_rules
from tests.support.federations.leads import LEAD_RULES, answer, build_answer
from tests.support.federations.relaying_towers import AskingTower
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.mark.parametrize(("kind", "counts"), [("text", True), ("charter", False)])
@pytest.mark.parametrize("has_top", [False, True])
async def test_a_lead_is_a_yes_only_where_the_top_counts_it(tmp_path, kind, counts, has_top):
    with default_rules(LEAD_RULES):
        tower = AskingTower(tmp_path, kind, height=3, people=list("ABCDEFG"), ways=())
    await tower.pass_down(1)
    home, district, region = tower.tiers
    relay = tower.ballots[1]
    answer(home, range(3), build_answer(district, relay, "yes"))
    district.bring(0)
    district.tells(0, relay)
    async with open_pages(tmp_path / "hall", home.world) as hall:
        service = hall.node.service
        await submit(hall.node, all_envelopes(district.world) + (all_envelopes(region.world) if has_top else []))
        council = service.councils[district.id]
        running = get_endorsement(service, council, relay)
        assert running.endorsed == counts
        assert ("that is enough so far" in running.words) is counts
        votes = SeatVotes(service, council, council.ballot_box.ballots[relay], PeopleNames(service, council))
        assert votes.build(district.seats[0], []).is_lead is counts
        inside = plain_page_text(await hall.page(district.people[0], f"//c/{format_operation_id(district.id)}"))
        assert ("leading answer: Yes" in inside) is counts, inside

        world = district.world
        run_tellers(world, district.tellers, (tower.get_ballot(1).body.deadline - world.clock) // 1000 + 600)
        assert district.came_of(relay)["kind"] == "lead"
        home.world.clock = world.clock
        await submit(hall.node, all_envelopes(world))
        assert ("say yes" in get_endorsement(service, council, relay).words) is counts
        page = plain_page_text(await hall.page(home.people[0], f"/question/{format_operation_id(relay)}"))
        assert ("District said yes" in page) is counts
        assert ("“Yes” led" in page) is counts
