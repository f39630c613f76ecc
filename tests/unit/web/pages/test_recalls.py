"""Tests of the choice between a vote and a motion when a member recalls her delegate."""

import re
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.recall_drafts import plan_recall
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot.views.schemas.ballot_drafts import RecallPlan
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.operations.seats import Recall
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE
from tests.support.councils.small_councils import Person, small_charter, wire
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.federations.endorsing_federations import found_federation
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import PageClient, open_pages
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]
BALLOTS = small_charter().data()["ballots"]
LOW_QUORUM = {**BALLOTS, "quorum": ["at_least", 1, 3]}


class Barn:
    """A commune of five whose first member is its delegate. A motion needs three of them."""

    def __init__(self, **charter: Any) -> None:
        self.valley = DelegateFederation("Barn", named=True)
        self.home = self.valley.below[0]
        self.world = self.home.world
        assert self.home.decide(self.home.build_charter_change(**charter))["kind"] == "charter"
        self.people = list(self.home.people)
        for number in (3, 4, 5):
            self.people.append(Person(f"Barn {number}"))
            self.world.admit(self.people[-1], *self.people[: (number + 1) // 2], named=True)
        self.recall = Recall(self.valley.id, self.people[0].key)
        self.page = f"/federation/{format_operation_id(self.valley.id)}/delegate"

    def decide(self, effect: dict[str, Any]) -> None:
        motion = self.world.move(self.people[0], effect)
        for who in self.people[1:3]:
            self.world.assent(who, motion)
        self.world.epoch()
        assert self.world.council.settled[motion][1]["kind"] == effect["kind"]

    async def plan(self, hall: PageClient, who: Person) -> RecallPlan:
        await hall.hears()
        council = hall.node.service.councils[self.home.id]
        me = next(id for id, one in council.head.members.items() if one.person == who.key)
        return plan_recall(hall.node.build_context(0), VisitorView(hall.node.service), council, me, self.recall)

    async def draft(self, hall: PageClient, who: Person) -> dict[str, Any]:
        await hall.hears()
        path = f"/recall/{format_operation_id(self.valley.id)}/{format_did_key(self.recall.person)}/vote"
        return (await hall.press(who, path, {}))[1]

    def open(self, who: Person, draft: dict[str, Any], **terms: Any) -> bytes:
        body = decode(bytes.fromhex(draft["body"]), MAX_ENVELOPE) | terms
        return self.world.say(who, "ballot.open", body, texts=tuple(draft["texts"]))


async def test_members_who_opened_votes_while_apart_are_led_to_one(tmp_path: Path) -> None:
    barn = Barn(ballots=LOW_QUORUM)
    _, first, second, third, _ = barn.people
    async with open_pages(tmp_path, barn.world) as hall:
        page = read_part(await hall.page(first, barn.page), "choose")
        assert "If at least 2 of us take part" in page
        assert "Start a vote At once, if 3 agree" in page
        drafts = [await barn.draft(hall, who) for who in (first, second)]
        barn.open(third, drafts[0], weights=[[next(iter(barn.world.council.head.members)), 9, 1]])
        assert (await barn.plan(hall, first)).running is None, "its opener chose the weights"
        ballots = [barn.open(who, draft) for who, draft in zip((first, second), drafts, strict=True)]
        run_tellers(barn.world, barn.home.tellers, 0)
        chosen = min(ballots)
        barn.world.say(third, "ballot.cast", {"ballot": chosen, "revision": 0, "choice": "yes"}, (chosen,))
        for who in (first, second, third):
            plan = await barn.plan(hall, who)
            assert (plan.running, plan.opening, plan.has_voted) == (format_operation_id(chosen), None, who is third)
            assert ("Vote yes" in await hall.page(who, barn.page)) == (who is not third)


async def test_motion_comes_first_if_it_needs_no_more_people(tmp_path: Path) -> None:
    barn = Barn(ballots={**BALLOTS, "quorum": ["more_than", 1, 2]})
    async with open_pages(tmp_path, barn.world) as hall:
        choose = read_part(await hall.page(barn.people[1], barn.page), "choose")
        assert re.search(r"Recall at once, if \d+ agree Or we vote on it", choose)


async def test_last_agreement_that_a_motion_needs_starts_no_vote(tmp_path: Path) -> None:
    barn = Barn(ballots=LOW_QUORUM)
    async with open_pages(tmp_path, barn.world) as hall:
        motion = barn.world.move(barn.people[1], barn.recall.data())
        assert (await barn.plan(hall, barn.people[3])).by_vote
        assert "Start a vote" in await hall.page(barn.people[3], f"/m/{format_operation_id(motion)}")
        barn.world.assent(barn.people[2], motion)
        assert [(await barn.plan(hall, who)).by_vote for who in barn.people[2:4]] == [True, False]


async def test_member_who_may_not_open_votes_gets_the_motion_until_one_runs(tmp_path: Path) -> None:
    barn = Barn(ballots={**LOW_QUORUM, "openers": "chair"})
    chair, member = barn.people[1:3]
    membership = next(id for id, one in barn.world.council.head.members.items() if one.person == chair.key)
    barn.decide({"kind": "office", "office": "chair", "members": [membership]})
    async with open_pages(tmp_path, barn.world) as hall:
        assert "Start a vote" not in await hall.page(member, barn.page)
        barn.open(chair, await barn.draft(hall, chair))
        assert (await barn.plan(hall, member)).by_vote


async def test_petition_is_a_motion_until_its_last_supporter_starts_the_vote(tmp_path: Path) -> None:
    limits = {"term": 400 * 86_400, "terms": 3, "petition": ["at_least", 2, 5], "notice": 3600}
    barn = Barn(ballots=LOW_QUORUM, mandates=limits)
    first, second = barn.people[1:3]
    async with open_pages(tmp_path, barn.world) as hall:
        assert not (await barn.plan(hall, first)).by_vote
        barn.world.move(first, barn.recall.data())
        assert [(await barn.plan(hall, who)).by_vote for who in (first, second)] == [False, True]


async def test_vote_on_an_earlier_mandate_is_warned_of_and_not_joined(tmp_path: Path) -> None:
    barn = Barn(ballots=LOW_QUORUM)
    delegate, member = barn.people[:2]
    warning = "A vote on recalling Barn 1 has not ended yet."
    async with open_pages(tmp_path, barn.world) as hall:
        barn.open(member, await barn.draft(hall, member))
        run_tellers(barn.world, barn.home.tellers, 0)
        barn.decide(barn.recall.data())
        await hall.hears()
        assert warning in await hall.page(delegate, barn.page)
        service = hall.node.service
        council = service.councils[barn.home.id]
        for who in (member, delegate):
            mandate = build_mandate(barn.world, barn.valley.world, who, device=6)
            names = PeopleNames(service, council)
            related = list_related_items(service, council, names, effect_data(mandate), by_vote=False)
            assert any(warning in one.words for one in related) == (who is delegate)
        barn.decide(mandate)
        plan = await barn.plan(hall, member)
        assert (plan.by_vote, plan.running) == (True, None)


async def test_proposed_successor_is_offered_beside_the_recall(tmp_path: Path) -> None:
    barn = Barn(ballots=LOW_QUORUM)
    successor, member = barn.people[2:4]
    mandate = build_mandate(barn.world, barn.valley.world, successor)
    motion = format_operation_id(barn.world.move(successor, mandate))
    async with open_pages(tmp_path, barn.world) as hall:
        page = await hall.page(member, barn.page)
        assert page.index("Propose to recall Barn 1") < page.index("Replace Barn 1 by Barn 3")
        _, draft = await hall.press(member, f"/successor/{motion}/vote", {})
        assert decode(bytes.fromhex(draft["body"]), MAX_ENVELOPE)["effect"] == mandate
        ballot = format_operation_id(barn.open(member, draft))
        await hall.hears()
        assert f'/b/{ballot}">Replace Barn 1 by Barn 3' in await hall.page(member, barn.page)
        assert (await hall.press(member, f"/successor/{ballot}/vote", {}))[0] == 400


async def test_delegates_of_a_middle_tier_get_the_same_choice(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", named=True, ballots=LOW_QUORUM)
    top = found_federation(name="Riverland")
    barn, dock = valley.below
    top.seats = [top.seat(valley)]
    top.below = [valley]
    valley.enact(build_mandate(valley.world, top.world, dock.people[0], device=7))
    top.bring(0)
    barn.world.clock = max(barn.world.clock, valley.world.clock)
    async with open_pages(tmp_path, barn.world) as hall:
        for council in (valley, top, dock):
            await hall.node.service.submit([wire(one) for one in council.world.said])
        parent = format_operation_id(top.id)
        page = await hall.page(barn.people[0], valley.path(f"/federation/{parent}/delegate"))
        assert "Start a vote At once, if 3 agree" in read_part(page, "choose")
        path = valley.path(f"/recall/{parent}/{format_did_key(dock.people[0].key)}/vote")
        (title,) = (await hall.press(barn.people[0], path, {}))[1]["texts"]
        assert title.startswith("Recall ")
        assert "Dock 1" not in title, "only her commune knows that name"
