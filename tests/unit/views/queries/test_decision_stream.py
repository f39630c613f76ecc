"""A program hears each outcome of its council and of those above it once, whenever and however it arrives."""

import json
from contextlib import ExitStack, aclosing, closing
from functools import partial

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.storage.store import Store
from folkmoot.views.queries.event_stream import LIVE_EVENTS, EventPosition, stream_events
from folkmoot.views.queries.federation.events_above import EventsAbove
from folkmoot.views.queries.federation.held_reports import save_report
from folkmoot.views.queries.federation.report_exchange import write_report
from folkmoot.views.queries.outcomes import decision_stream
from folkmoot.views.queries.outcomes.decision_stream import build_decision_page, map_final_outcomes
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import DAY, HOUR, PLAIN
from tests.support.councils.small_councils import World, wire
from tests.support.federations.aged_federations import AgedFederation
from tests.support.federations.counted_federations import (
    count_votes,
    give_answers,
    hand_over,
    list_tiers,
    open_vote,
    set_clocks,
    write_reports,
)
from tests.support.federations.endorsing_federations import WINDOW, TieredWorld, found_federation, found_named_commune
from tests.support.federations.leads import federate, found_commune
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import open_ballot, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


class Listener:
    """A node with a program that follows the decisions of the council `home`, one page for each."""

    def __init__(self, store, home, cursor):
        self.service = CouncilService(store, lambda: self.now, home.world.teller.node)
        self.now = 0
        self.taken = set()
        self.home = home
        self.cursor = cursor

    @property
    def council(self):
        return self.service.councils[self.home.id]

    async def take(self, *tiers):
        self.now = max([self.now, *(tier.world.clock for tier in tiers)])
        new = [one for tier in tiers for one in tier.world.said if one.operation.id not in self.taken]
        self.taken.update(one.operation.id for one in new)
        await self.service.submit(list(map(wire, new)))

    async def hear(self, *tiers):
        await self.take(*tiers)
        heard = []
        while (page := build_decision_page(self.service, self.council, self.cursor, 1)).decisions:
            heard += page.decisions
            self.cursor = page.decisions[0].cursor
        self.cursor = page.cursor
        assert not self.service.faults.counts.total()
        self.check_cache()
        return heard

    def check_cache(self):
        """Check that the outcomes which were kept and added equal those of the whole history."""
        kept = decision_stream._LISTINGS.pop(self.council)
        assert list(map_final_outcomes(self.service, self.council)) == list(kept.outcomes)
        decision_stream._LISTINGS[self.council] = kept


@pytest.fixture
def listen(tmp_path_factory):
    with ExitStack() as stack:

        def listen(home, cursor="now"):
            store = stack.enter_context(closing(Store(tmp_path_factory.mktemp("node") / "moot.db")))
            return Listener(store, home, cursor)

        yield listen


def found_valley():
    return found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), name="Valley")


@pytest.mark.parametrize(("answer", "words"), [("yes", "in force since"), ("no", "did not come into force")])
async def test_a_text_comes_once_in_each_tier_after_all_its_stages(listen, answer, words):
    valley = found_valley()
    region = found_federation(valley, name="Region")
    tiers = list_tiers(region)
    listeners = [listen(one) for one in tiers[:3]]

    async def hear_all():
        return [await one.hear(*tiers) for one in listeners]

    await hear_all()
    proposal, version = region.adopt()
    ballot = region.ask(version)
    assert await hear_all() == [[], [], []]
    relay = valley.ask(version, effect={"kind": "instruct", "parent": region.id, "ballot": ballot})
    valley.answer(0, relay, answer)
    assert await hear_all() == [[], [], []]
    valley.hear(relay, {1: answer})
    assert await hear_all() == [[], [], []]
    region.bring(0)
    region.tells(0, ballot)
    region.count(ballot)
    heard = await hear_all()
    assert [[(one.title, one.council_name, one.changed) for one in tier] for tier in heard] == [
        [("Heat the hall", "Region", False)]
    ] * 3
    assert words in heard[2][0].sentence
    region.adopt(proposal)
    assert await hear_all() == [[], [], []]


async def test_a_report_comes_late_and_the_log_does_not_repeat_it(listen):
    valley = found_valley()
    mill = valley.below[0]
    listener = listen(mill)
    await listener.hear(mill)
    valley.endorse(valley.adopt()[1])
    mill.world.clock = valley.world.clock + 1000
    mill.count(open_ballot(mill.world, mill.tellers, PLAIN, deadline=mill.world.clock + 60_000))
    (own,) = await listener.hear(mill)
    teller = listen(mill)
    await teller.take(mill, valley)
    report = write_report(VisitorView(teller.service), teller.council, below=False)
    save_report(listener.service, listener.council, mill.world.teller.node, report, below=False)
    reported = (await listener.hear())[-1]
    assert reported.entry.decision.reported_by is not None
    assert reported.time < own.time
    assert "Nothing was decided" in own.sentence
    assert reported.id not in [one.id for one in await listener.hear(valley)]


async def test_a_late_figure_is_a_change_and_a_comment_costs_no_rebuild(listen, tmp_path):
    mill = found_commune("Mill", 12)
    valley = federate(mill, name="Valley")
    hand_over(valley)
    listener = listen(mill)
    await listener.hear(mill, valley)
    ballot = open_vote(valley, PLAIN)
    give_answers(valley, 0, ballot, range(7), "yes")
    count_votes(valley, [ballot])
    (first,) = await listener.hear(mill, valley)
    assert first.entry.heads.total.behind is None
    reports = await write_reports(tmp_path, mill, valley)
    mill.world.clock = listener.now + 30 * DAY
    mill.adopt()
    assert len(await listener.hear(mill)) == 1
    await listener.service.submit(list(map(wire, reports)))
    (second,) = await listener.hear()
    assert (second.id, second.changed, first.changed) == (format_operation_id(ballot), True, False)
    assert second.sentence == "Valley: Approved: 1 of 1 communes said yes."
    assert "least 7 " in second.counts
    outcomes = map_final_outcomes(listener.service, listener.council)
    topic = mill.world.proposal(mill.people[0])
    mill.world.say(mill.people[1], "comment.write", {"on": topic, "text": 0}, (topic,), texts=("Yes.",))
    assert await listener.hear(mill) == []
    assert map_final_outcomes(listener.service, listener.council) is outcomes


async def test_an_epoch_costs_no_more_after_many_outcomes(listen):
    valley = AgedFederation(2, 1)
    tiers = valley.below[0], valley, valley.region
    listener = listen(tiers[0])
    costs = []
    await listener.hear(*tiers)
    for weeks in (3, 11):
        while valley.weeks < weeks:
            valley.pass_week()
            assert len(await listener.hear(*tiers)) == 1
        valley.pass_week()
        await listener.take(*tiers)
        with count_instructions() as counter:
            map_final_outcomes(listener.service, listener.council)
        costs.append(counter.steps)
        assert len(await listener.hear()) == 1
    assert costs[1] < 1.5 * costs[0]


async def test_a_cursor_outlasts_another_branch_and_another_database(listen):
    ours = World()
    theirs = World()
    sides = [TieredWorld(world, [world.founder]) for world in (ours, theirs)]
    for side in sides:
        side.adopt()
    sides[0].adopt()
    sides[1].decide(sides[1].build_charter_change(name="Other"))
    before = listen(sides[0], "start")
    assert len(await before.hear(sides[0])) == 2
    after = listen(sides[1], before.cursor)
    assert [one.entry.decision.kind for one in await after.hear(sides[1])] == ["charter"]
    assert await listen(sides[0], after.cursor).hear(sides[0]) == []


@pytest.mark.parametrize(("visibility", "count"), [("seats", 2), ("members", 0)])
async def test_what_delegates_agree_two_tiers_up_is_heard_only_if_members_may_read_it(listen, visibility, count):
    mill = found_commune("Mill", 3)
    valley = federate(mill, name="Valley", endorsement=None)
    region = federate(valley, name="Region", endorsement=None, visibility=visibility)
    listener = listen(mill)
    await listener.hear(mill, valley, region)
    events = EventsAbove(listener.service, mill.id)
    proposal, _ = region.adopt()
    region.adopt(proposal)
    assert [one.council_name for one in await listener.hear(region)] == ["Region"] * count
    assert [one.what for one in events.read_events()] == ["decided"] * count


async def test_a_communes_events_announce_what_its_federation_asks_and_decides(listen):
    valley = found_valley()
    mill = valley.below[0]
    listener = listen(mill)
    await listener.take(mill, valley)
    service = listener.service
    stream = stream_events(service, service.subscribe(mill.id, LIVE_EVENTS), EventPosition(service, mill.id, "now"))

    async def read_after_news_from_above():
        await listener.take(valley)
        with trio.fail_after(60):
            message = await anext(stream)
        assert (message.event, message.id) == ("above", None)
        return json.loads(message.data)

    async with aclosing(stream):
        await anext(stream)
        ballot = valley.ask(valley.adopt()[1])
        event = {"council": format_operation_id(mill.id), "id": format_operation_id(ballot), "title": "Heat the hall"}
        assert await read_after_news_from_above() == {**event, "what": "asked"}
        valley.hear(ballot)
        assert await read_after_news_from_above() == {**event, "what": "decided"}


async def test_a_program_that_was_off_hears_what_was_agreed_until_its_commune_left(listen):
    mill = found_commune("Mill", 3)
    valley = federate(mill, found_commune("Barn", 3), name="Valley", endorsement=None)
    listener = listen(mill)
    await listener.hear(mill, valley)
    proposal, version = valley.adopt()
    set_clocks(list_tiers(valley))
    mill.decide({"kind": "part", "parent": valley.id})
    valley.world.epoch = partial(World.epoch, valley.world, mill.world.clock + HOUR)  # Otherwise it has no date.
    valley.adopt(proposal)
    text, departure = await listener.hear(mill, valley)
    assert (text.id, departure.entry.decision.kind) == (format_operation_id(version), "part")
    assert text.entry.decision.ended is None, "it was replaced after they left"


async def test_a_commune_with_two_ways_to_a_region_hears_each_outcome_once(listen):
    mill = found_commune("Mill", 3)
    barn = found_commune("Barn", 3)
    valley = federate(mill, name="Valley", endorsement=None)
    region = federate(valley, mill, barn, name="Region", endorsement=None)
    tiers = [mill, barn, valley, region]
    listener = listen(mill)
    await listener.hear(*tiers)
    barn.decide({"kind": "part", "parent": region.id})
    region.bring(2)
    assert [one.title for one in await listener.hear(*tiers)] == ["Barn left Region"]
    set_clocks(tiers)
    mill.decide({"kind": "part", "parent": region.id})
    await listener.hear(*tiers)
    set_clocks(tiers)
    region.adopt()
    assert [one.council_name for one in await listener.hear(*tiers)] == ["Region"], "Mill is still in Valley"


async def test_a_refusal_that_is_recorded_a_week_after_its_count_comes_once(listen):
    valley = found_valley()
    mill = valley.below[0]
    listener = listen(mill)
    ballot = valley.ask(valley.adopt()[1])
    await listener.hear(mill, valley)
    for place in 0, 1:
        valley.answer(place, ballot, "no")
    run_tellers(valley.world, valley.tellers, 2 * WINDOW, "teller.certify")
    (refusal,) = await listener.hear(mill, valley)
    valley.world.clock += 7 * DAY
    mill.world.clock = valley.world.clock
    mill.count(open_ballot(mill.world, mill.tellers, PLAIN, deadline=mill.world.clock + 60_000))
    assert len(await listener.hear(mill)) == 1
    run_tellers(valley.world, valley.tellers, WINDOW)
    assert valley.came_of(ballot)["kind"] == "returned"
    assert await listener.hear(valley) == []
    assert refusal.id == format_operation_id(ballot)


async def test_an_outcome_comes_if_its_question_is_passed_down_a_week_after_it(listen):
    valley = found_valley()
    region = found_federation(valley, found_named_commune("Quay", 3), name="Region")
    tiers = list_tiers(region)
    listener = listen(valley.below[0])
    version = region.adopt()[1]
    ballot = region.ask(version)
    region.hear(ballot, {1: "no"})
    valley.world.clock = region.world.clock + 7 * DAY
    await listener.hear(*tiers)
    relay = valley.ask(version, effect={"kind": "instruct", "parent": region.id, "ballot": ballot})
    await listener.take(valley)
    listener.now += HOUR
    assert [one.id for one in await listener.hear()] == [format_operation_id(relay)]
