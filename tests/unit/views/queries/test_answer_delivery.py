"""Members and programs learn whether their commune's answer has arrived, from whichever tier the question comes."""

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.pending.unclear_assents import list_assent_notes
from folkmoot.views.queries.ballots.vote_progress import build_instruction_progress
from folkmoot.views.queries.federation.held_reports import save_report
from folkmoot.views.queries.federation.report_exchange import write_report
from folkmoot.views.queries.news import list_news
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import keys_of
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.answering_towers import FERRY, AnsweringTower
from tests.support.federations.towers import DAY, set_clocks
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def ask(folder, height):
    tower = AnsweringTower(folder, height)
    tower.open_vote()
    await tower.pass_down()
    return tower


def answer_offline(tower):
    tower.home.decide({"kind": "instruct", "parent": tower.tiers[1].id, "ballot": tower.vote, "split": [[1, 1, "no"]]})


def pass_time(tower, span):
    tower.home.world.clock = set_clocks(tower.tiers) + span


async def look(folder, tower):
    """Return the progress of the commune's last answer, and the notes that *Now* and a terminal both show."""
    set_clocks(tower.tiers)
    keys = NodeKeys(keys_of(tower.home.world.teller).host_seed, seed("teller", "elsewhere"))
    async with open_pages(folder, tower.home.world, keys=keys) as pages:
        service = pages.node.service
        await service.submit([wire(one) for tier in tower.tiers[1:] for one in tier.world.said])
        home = service.get_council(tower.home.id)
        epoch, entry = [one for one in home.settled.values() if one[1]["kind"] == "instruct"][-1]
        progress = build_instruction_progress(service, home, epoch, entry)
        notes = list_assent_notes(service, home, home.id)
        now = plain_page_text(await pages.page(tower.home.people[1], "/"))
        assert all(
            one.words in now and (one.title, one.id) == (FERRY, format_operation_id(tower.vote)) for one in notes
        )
        assert ("About your answers" in now) is bool(notes)
        return progress.rule or progress.state, [one.words for one in notes]


@pytest.mark.parametrize("height", [2, 3, 4])
async def test_an_answer_that_does_not_arrive_is_noted_while_it_waits_and_after_the_count(tmp_path, height):
    tower = await ask(tmp_path, height)
    answer_offline(tower)
    pass_time(tower, 60_000)
    state, (note,) = await look(tmp_path / "waiting", tower)
    assert state == "pending"
    assert "no confirmation that it has reached District. It can arrive until" in note
    tower.home.world.clock = tower.list_ballots(1)[0].body.deadline + 1000
    state, (note,) = await look(tmp_path / "overtime", tower)
    assert (state, "It can arrive until the count" in note) == ("pending", True)
    tower.home.world.clock += 3 * DAY
    state, (note,) = await look(tmp_path / "overdue", tower)
    assert (state, note.startswith("The time is up")) == ("pending", True)
    run_tellers(tower.tiers[1].world, tower.tiers[1].tellers, 3 * DAY // 1000)
    state, (note,) = await look(tmp_path / "counted", tower)
    assert (state, note.startswith("Our last answer was not counted")) == ("late", True)


@pytest.mark.parametrize("height", [2, 3, 4])
async def test_an_answer_that_arrives_is_done_and_needs_no_note(tmp_path, height):
    tower = await ask(tmp_path, height)
    parent = tower.tiers[1].world
    witness = PunctualWitness()
    witness.received = parent.council.time_of
    tower.tiers[1].tellers = [TellerTasks(parent.council, parent.teller.seed, witness)]
    tower.answer("no")
    run_tellers(tower.tiers[1].world, tower.tiers[1].tellers, 60)
    assert await look(tmp_path / "confirmed", tower) == ("done", [])
    tower.count(1)
    assert await look(tmp_path / "counted", tower) == ("done", [])


@pytest.mark.parametrize(("days", "count"), [(100, 1), (400, 0)])
async def test_the_note_begins_when_the_count_arrives_unless_that_takes_a_year(tmp_path, days, count):
    tower = await ask(tmp_path, 2)
    answer_offline(tower)
    await look(tmp_path / "laptop", tower)
    tower.count(1)
    pass_time(tower, days * DAY)
    assert len((await look(tmp_path / "laptop", tower))[1]) == count


async def test_an_answer_that_no_ballot_takes_fails_when_the_vote_above_ends(tmp_path):
    tower = AnsweringTower(tmp_path, 3)
    tower.open_vote()
    answer_offline(tower)
    assert (await look(tmp_path / "open", tower))[0] == "pending"
    tower.count(2)
    assert (await look(tmp_path / "counted", tower))[0] == "without-effect"


@pytest.mark.parametrize("height", [2, 3])
async def test_without_the_log_above_the_wait_ends_with_the_reported_outcome_and_claims_nothing(tmp_path, height):
    tower = await ask(tmp_path, height)
    tower.answer("no")
    for place in range(1, height):
        tower.count(place)
    set_clocks(tower.tiers)
    keys = NodeKeys(keys_of(tower.home.world.teller).host_seed, seed("teller", "elsewhere"))
    async with open_pages(tmp_path / "teller", tower.home.world, keys=keys) as pages:
        service = pages.node.service
        await service.submit([wire(one) for tier in tower.tiers[1:] for one in tier.world.said])
        report = write_report(VisitorView(service), service.get_council(tower.home.id), below=False)
    async with open_pages(tmp_path / "laptop", tower.home.world, keys=keys) as pages:
        service = pages.node.service
        home = service.get_council(tower.home.id)
        answer = [one for one in home.settled.values() if one[1]["kind"] == "instruct"][-1]
        assert build_instruction_progress(service, home, *answer).state == "pending"
        teller = tower.home.world.teller.node
        save_report(service, home, teller, write_report(VisitorView(service), home, below=False), below=False)
        for expected in ([FERRY], []):
            tower.home.world.clock += DAY
            mark = service.clock() - 1
            save_report(service, home, teller, report, below=False)
            assert [one.decided.title for one in list_news(service, home, None, mark, arrived=True)[:1]] == expected
        progress = build_instruction_progress(service, home, *answer)
        assert (progress.rule, "can tell whether" in progress.words) == ("kind", True)
