"""Tests of joint planning: the page on which a council answers its federation shows its own members' pledges."""

import re
from pathlib import Path

import pytest
from msgspec import to_builtins

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.farm_councils import build_classes
from tests.support.councils.small_councils import wire
from tests.support.federations.endorsing_federations import TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, build_mandate, decide, found_parent
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio

TITLE = "The season"


@pytest.mark.slow
async def test_members_pledges_are_shown_to_their_delegate(tmp_path: Path) -> None:
    mill = found_commune("Mill")
    farm = TieredWorld(found_parent(name="The farm"), VALLEY, [mill])
    decide(mill.world, mill.people, {"kind": "join", "parent": farm.id})
    decide(mill.world, mill.people, build_mandate(mill.world, farm.world, mill.people[0]))
    farm.bring(0)
    people, above = mill.people, farm.world
    above.clock = mill.world.clock = max(above.clock, mill.world.clock)
    question = to_builtins(build_pledge_question([("Euros", 500), ("Hours", 40)], 5, secret=False))
    asked = open_ballot(above, farm.tellers, question, title=TITLE, deadline=above.clock + 86_400_000)
    page = f"/question/{format_operation_id(asked)}"
    fields = re.compile(r'id="amount\d"[^>]*value="(\d*)"')
    async with open_pages(tmp_path, mill.world) as hall:
        await hall.node.service.submit([wire(one) for one in above.said])
        shown = await hall.page(people[1], page)
        assert "How much can we easily give together?" in shown
        assert fields.findall(shown) == [""] * 6
        link = re.search(r'href="[^"]*(/needed\?above=[^"]+)"', shown)
        assert link is not None
        # The form suggests an equal share of the 500 euros and 40 hours among the federation's five voters.
        assert "Euros = 100\nHours = 8</textarea>" in await hall.page(people[1], link[1])

        # The delegate sees the same question, which asks for the council's answer and not her own.
        as_delegate = {"path": f"//c/{format_operation_id(farm.id)}/b/{format_operation_id(asked)}", "device": 5}
        for words in ("How much can we easily give together?", "Ask our members first"):
            assert words in await hall.page(people[0], **as_delegate)

        plain = mill.world.council.charter.data()
        decide(mill.world, people, build_classes(mill.world, people[0]))
        await hall.hears()
        for shown in (await hall.page(people[1], page), await hall.page(people[0], **as_delegate)):
            assert ("Our answer here is" in shown, "Ask our members first" in shown) == (True, False)
        decide(
            mill.world, people, {"kind": "charter", "charter": plain, "replaces": mill.world.council.charter.digest()}
        )

        own = to_builtins(build_pledge_question([("Euros", 100), ("Hours", 8)], 3, secret=False))
        ours = open_ballot(mill.world, mill.tellers, own, title="the season")
        await hall.hears()
        assert "Our members are being asked" in await hall.page(people[1], page)
        for who, amounts in zip(
            people, ([30, 10, 0, 2, 0, 0], [40, 0, 10, 3, 1, 0], [20, 0, 0, 50, 0, 0]), strict=True
        ):
            cast_in_ballot(mill.world, ours, who, amounts)
        mill.world.clock += 600_000
        run_tellers(mill.world, mill.tellers, 60)
        mill.world.epoch()
        await hall.hears()
        assert fields.findall(await hall.page(people[0], **as_delegate)) == ["90", "100", "110", "40", "40", "40"]
        # The amounts are capped at what the federation needs.
        assert fields.findall(await hall.page(people[1], page)) == ["90", "100", "110", "40", "40", "40"]
        result = await hall.page(people[1], f"/b/{format_operation_id(ours)}")
        assert page in result
        assert "Tell the federation" in plain_page_text(result)
        assert "Propose that we go ahead" not in plain_page_text(result), "which amount counts is decided there"

        # The federation needs everyone's highest offer, so the commune owes more than its own result suggested.
        for who in VALLEY:
            cast_in_ballot(above, asked, who, [100, 10, 20, 10, 0, 0])
        above.clock = above.council.ballot_box.ballots[asked].current.deadline - 1000
        run_tellers(above, farm.tellers, 300)
        await hall.node.service.submit([wire(one) for one in above.said])
        result = plain_page_text(await hall.page(people[1], f"/b/{format_operation_id(ours)}"))
        assert "We need 110. Everyone gives the most they offered." in plain_page_text(
            await hall.page(people[1], f"/new?what=proposal&after={format_operation_id(ours)}&given=0")
        )
        assert "Propose that we go ahead" in result
