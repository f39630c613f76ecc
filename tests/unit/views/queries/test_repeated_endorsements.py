"""Members learn why an endorsement is repeated, and are not asked by duplicates."""

import pytest

from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.federation.repeated_endorsements import describe_repetition
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.federation.endorsements import build_endorsements, get_endorsement
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.tellers.teller_waits import list_teller_waits
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import TimedWitness
from tests.support.councils.small_councils import Person, wire
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import found_commune, found_federation, found_named_commune
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

WEEK = 7 * 86_400_000


def decide(valley, kind):
    if kind == "text":
        return valley.adopt()[1]
    request = valley.world.request(valley.world.invite(valley.world.founder), Person("Zoe"))
    return valley.decide({"kind": "admit", "request": request}, request)["subject"]


async def load(service, valley):
    await service.submit([wire(one) for one in valley.world.said])
    return service.get_council(valley.id), service.get_council(valley.below[0].id)


@pytest.mark.parametrize("kind", ["text", "effect"])
async def test_a_result_that_a_new_seat_outdates_is_explained_and_never_promised(tmp_path, kind):
    communes = [found_commune(name, 1) for name in ("alder", "birch", "cedar", "dale")]
    valley = found_federation(*communes, endorsement={"threshold": ["at_least", 2, 3], "notice": 0})
    valley.endorse(valley.adopt()[1])
    subject = decide(valley, kind)
    ballot = valley.ask(subject, deadline=valley.world.clock + WEEK)
    valley.seat(found_commune("elm", 1))
    assert valley.hear(ballot, {0: "yes", 1: "yes", 2: "abstain", 3: "yes"})["kind"] == "lapse"
    valley.ask(subject, deadline=valley.world.clock + WEEK)
    communes[0].world.clock = valley.world.clock
    async with open_pages(tmp_path, communes[0].world) as pages:
        service = pages.node.service
        parent, home = await load(service, valley)
        told = {one.id: one.above.state for one in list_decisions(service, home, above=True) if one.above}
        assert told[format_operation_id(ballot)] == "lapsed"
        assert "how many must agree has changed" in get_endorsement(service, parent, ballot).words
        (asked,) = build_endorsements(service, home).asked
        assert sorted(one.earlier or "" for one in asked.endorsement.councils) == ["", "abstain", "yes", "yes", "yes"]
        words = describe_repetition(asked.endorsement, asked.answer, audience_language(service))
        assert "has changed. Last time, we said yes." in words
        assert "has to ask again" in str(list_inbox_items(service, home, home.id, 0))


async def test_a_text_with_enough_agreement_says_who_can_still_answer(tmp_path):
    communes = [found_named_commune(name, 1) for name in ("Alder", "Birch", "Cedar")]
    valley = found_federation(*communes, endorsement={"threshold": ["at_least", 2, 3], "notice": 0})
    ballot = valley.ask(decide(valley, "text"), deadline=valley.world.clock + WEEK)
    communes[0].world.clock = valley.world.clock
    async with open_pages(tmp_path, communes[0].world) as pages:
        service = pages.node.service
        for place, ending in enumerate(("are needed", "that is enough so far, but Cedar can still answer")):
            valley.answer(place, ballot, "yes")
            await service.submit([wire(one) for one in communes[0].world.said])
            parent, _ = await load(service, valley)
            assert get_endorsement(service, parent, ballot).words.endswith(ending)


@pytest.mark.parametrize("kind", ["text", "effect"])
@pytest.mark.parametrize("is_counted", [False, True])
async def test_a_duplicate_neither_asks_nor_reports_a_refusal_once_the_councils_agreed(tmp_path, kind, is_counted):
    valley = found_federation(mill := found_commune("mill", 1))
    subject = decide(valley, kind)
    ballot, duplicate = valley.ask(subject), valley.ask(subject, deadline=valley.world.clock + WEEK)
    valley.hear(ballot)
    run_tellers(valley.world, valley.tellers, WEEK // 1000 if is_counted else 1)
    mill.world.clock = valley.world.clock
    async with open_pages(tmp_path, mill.world) as pages:
        service = pages.node.service
        parent, home = await load(service, valley)
        assert parent.ballot_box.ballots[duplicate].accepted()
        assert bool(parent.ballot_box.ballots[duplicate].certified) is is_counted
        assert build_endorsements(service, home).asked == []
        assert get_endorsement(service, parent, subject).ballot == format_operation_id(ballot)
        assert [one.above.state for one in list_decisions(service, home, above=True) if one.above] == ["holds"]


@pytest.mark.parametrize("stage", ["open", "extended", "repeated"])
async def test_a_commune_that_approved_in_a_duplicate_is_asked_again_and_no_teller_is_blamed(tmp_path, stage):
    communes = [found_named_commune(name, 1) for name in ("Alder", "Birch", "Cedar")]
    valley = found_federation(*communes, endorsement={"threshold": ["at_least", 2, 3], "notice": 86_400})
    world = valley.world
    valley.tellers = [TellerTasks(world.council, world.teller.seed, TimedWitness(world))]
    subject = decide(valley, "text")
    ballot = valley.ask(subject, deadline=world.clock + WEEK)
    duplicate = valley.ask(subject, deadline=world.clock + WEEK, who=world.founder.device_seed(0))
    valley.answer(0, duplicate, "yes")
    valley.answer(1, ballot, "yes")
    run_tellers(world, valley.tellers, {"open": 1, "extended": WEEK // 1000 + 3600, "repeated": WEEK // 500}[stage])
    if stage == "repeated":
        valley.ask(subject, deadline=world.clock + WEEK)
    communes[0].world.clock = world.clock
    async with open_pages(tmp_path, communes[0].world) as pages:
        service = pages.node.service
        parent, home = await load(service, valley)
        language = audience_language(service)
        (asked,) = build_endorsements(service, home).asked
        assert "has to answer again here. Last time, we said yes." in describe_repetition(
            asked.endorsement, asked.answer, language
        )
        assert "asked again because the question was opened twice" in asked.endorsement.words
        assert "Please answer again" in str(list_inbox_items(service, home, home.id, 0))
        answer = build_ballot_answer(service, parent, parent.ballot_box.ballots[ballot])
        status = describe_ballot_status(answer, Reader(world.clock, None, language)).words
        assert ("opened twice" in status) is (stage != "open")
        assert "counting computer" not in status
        assert ("opened twice" in answer.words) is (stage != "open")
        assert not answer.cut_off


async def test_four_punctual_tellers_extend_a_split_approval_and_are_not_named_as_absent(tmp_path):
    valley = DelegateFederation("mill", "barn", "quay", halls=4)
    world = valley.world
    valley.tellers = [TellerTasks(world.council, one.seed, PunctualWitness()) for one in world.tellers]
    subject = valley.decide({"kind": "join", "parent": b"l" * 32})["subject"]
    end = world.clock + 600_000
    ballots = [valley.ask(subject, deadline=end + later) for later in (0, 20_000)]
    run_tellers(world, valley.tellers, 1)
    for place, ballot in enumerate(ballots):
        valley.answer(place, ballot, "yes")
    run_tellers(world, valley.tellers, 3600)
    assert [world.council.ballot_box.ballots[id].current.number for id in ballots] == [1, 1]
    async with open_pages(tmp_path, world) as pages:
        service = pages.node.service
        assert list_teller_waits(pages.hall.local, service, service.get_council(valley.id)) == []
