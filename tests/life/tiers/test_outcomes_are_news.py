"""An outcome above is news when it happens, stays when the commune leaves, and is not overruled by a false report."""

import pytest
from msgspec.structs import replace

from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.report_exchange import ReportExchange
from folkmoot.views.queries.federation.result_reports import encode_report
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.news import TextOutcome
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import sign, sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.region import build_instruction, open_region
from tests.life.tiers.test_results_come_down import TEXT, VOTE, list_node, read, show
from tests.network.councils import all_envelopes, submit
from tests.support.councils.real_charters import DAY, HOUR, build_adoption
from tests.support.federations.sample_reports import SAMPLE_RESULTS

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def ask(region, title, agreeing):
    """Put a text of the region to the communes, of which some agree. Return the id of North's relay."""
    top = region.top
    text = sign(top, top.list_acting()[0], "proposal.open", {"title": 0, "text": 1}, texts=(title, "It is 12 cents."))
    sign_motion(top, top.list_acting(), build_adoption(text), text)
    await region.wait()
    (asking,) = top.below[0].council.ballot_box.running
    for commune in agreeing:
        (relay,) = commune.above.council.ballot_box.running
        sign_motion(commune, commune.people, build_instruction(commune.above, relay, "yes"))
    return asking


def list_news(region, node, since):
    service = node.node.service
    home = service.councils[region.communes[0].council.id]
    return [one.title for one in list_decisions(service, home, since, above=True)]


async def test_a_refusal_is_news_after_the_districts_count_and_is_the_last_outcome_of_a_commune_that_leaves(tmp_path):
    async with open_region(tmp_path) as region:
        mill = region.communes[0]
        nodes = region.hall, region.laptop
        list_node(region, region.top.name)
        refused = await ask(region, TEXT, [mill])
        await region.wait(11 * DAY)
        waiting = f"{TEXT} Not enough communes agreed in North."
        assert f"{waiting} Riverland is due to count by" in await read(region, region.hall, "/decided")
        assert f"{waiting} The outcome further up is not known" in await read(region, region.laptop, "/decided")
        assert "Riverland is due to count by" in await show(region, TEXT)
        last_visit = region.now
        await region.wait(5 * DAY)
        for node in nodes:
            assert list_news(region, node, last_visit) == [TEXT]
            assert await read(region, node, "", "#news-decided") == ["Decided"]

        pending = await ask(region, "A ferry", mill.above.below)
        open_vote(region.top, 7, title=VOTE)
        await region.wait(DAY)
        await region.wait(HOUR)
        await region.enact(mill, {"kind": "part", "parent": mill.above.council.id})
        departure = region.now
        await region.wait(15 * DAY)
        assert not region.top.council.ballot_box.running
        kept = "Riverland: This did not come into force."
        unknown = "North said yes. The outcome further up is not known here."
        for node in nodes:
            assert list_news(region, node, departure) == []
            decided = await read(region, node, "/decided")
            assert (decided.count(TEXT), decided.count("A ferry"), decided.count(VOTE)) == (1, 1, 0)
            for id, words in ((refused, kept), (pending, unknown)):
                assert words in decided
                assert words in await read(region, node, f"/question/{format_operation_id(id)}")
        assert kept in await show(region, TEXT)


async def test_an_outcome_comes_down_without_the_districts_count_and_no_report_overrules_a_log(tmp_path):
    async with open_region(tmp_path) as region:
        mill = region.communes[0]
        service = region.laptop.node.service
        list_node(region, "hall")
        await region.wait()
        relay = await ask(region, TEXT, [])

        def lie():
            home = service.councils[mill.council.id]
            claim = {"id": format_operation_id(relay), "council": region.top.id, "time": region.now, "vote": None}
            result = replace(SAMPLE_RESULTS[0], outcome=TextOutcome("holds", region.now), **claim)
            ReportExchange(service).save(home, mill.world.teller.node, encode_report([result], []), below=False)
            return OutcomesAbove(service, home).find(relay)

        assert lie() is None, "the members can still answer"
        last_visit = region.now
        region.top.run_teller(15 * DAY)  # The districts' tellers are off.
        await region.sync()
        assert list_news(region, region.hall, last_visit) == [TEXT]
        assert f"{TEXT} Not accepted" in await read(region, region.hall, f"/federation/{mill.above.id}")
        assert lie().reported_by is not None, "the logs here end below the region"
        await submit(region.laptop.node, all_envelopes(region.top.world))
        row = lie()
        assert (row.above.state, row.reported_by) == ("refused", None), "a refusal is final, even in an old copy"


async def test_a_second_reading_in_the_region_is_the_same_question_in_the_district(tmp_path):
    async with open_region(tmp_path, reviewed="Riverland") as region:
        north = region.communes[0].above
        first = await ask(region, TEXT, [])
        stay = {"kind": "stay", "subject": north.council.ballot_box.ballots[first].body.endorses, "text": "Too early."}
        await region.enact(region.top.reviewer, {**stay, "parent": region.top.council.id})
        await region.wait(HOUR)
        await region.wait(HOUR)
        assert "The reviewer sent this back" in await read(region, region.hall, "")
        await region.wait(25 * DAY)
        for node in (region.hall, region.laptop):
            for path in ("/decided", f"/federation/{north.id}"):
                assert (await read(region, node, path)).count(TEXT) == 1
            assert "did not come into force" in await read(region, node, f"/question/{format_operation_id(first)}")


async def test_a_report_completes_an_old_log_that_ends_between_the_count_and_its_epoch(tmp_path):
    async with open_region(tmp_path) as region:
        await ask(region, TEXT, region.communes)
        (asking,) = region.top.council.ballot_box.running.values()
        await region.wait(4 * DAY)
        said = region.top.world.said
        count = [one.operation.id for one in said].index(asking.final.operation)
        await submit(region.laptop.node, all_envelopes(region.top.world)[: count + 1])
        assert f"{TEXT} Riverland: This has been in force" in await read(region, region.laptop, "/decided")
