"""Each kind of notice is told once under "Now", whether or not the reader marked all as read while it was on its way.

A story prepares its councils and yields a `Setting`. It then signs what is delayed, and yields words of the notice.
"""

from contextlib import contextmanager
from typing import NamedTuple

import pytest

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from tests.life.account_entries import _entry
from tests.life.decision_money import pay_as_decided
from tests.life.stories import commune_after
from tests.pages.halls import request_to_join
from tests.support.assemblies.assembly_pages import ROOF
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World, wire
from tests.support.federations.federation_ballots import SIMPLE, FederationBallot
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.support.harness.repetitions import repetitions
from tests.support.pages.late_arrivals import HOUR, Mill, Pages, offline
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_app_html import PAGE, propose_files
from tests.unit.features.test_decision_money import TEXT
from tests.unit.views.queries.test_upward_proposals import Scene
from tests.vectors.council_histories import cast_in_ballot, charter_change, open_ballot, run_tellers


class Setting(NamedTuple):
    home: World
    reader: Person = CYD
    parent: World | None = None
    delay: int = HOUR


@contextmanager
def signing_at(world: World, date: int):
    now = world.clock
    world.clock = date
    yield
    world.clock = now


def count_a_ballot():
    mill = Mill()
    ballot = open_ballot(mill.world, mill.tellers, SIMPLE, title="A stove?", deadline=mill.world.clock + 4 * DAY)
    for who in (ADA, BEN, CYD):
        cast_in_ballot(mill.world, ballot, who, "yes")
    yield Setting(mill.world)
    mill.wait(4 * DAY)
    yield "A stove?"


def admit_a_member():
    world = Mill().world
    yield Setting(world)
    request = request_to_join(world, Person("Eve"))
    motion = world.move(ADA, {"kind": "admit", "request": request}, (request,))
    for who in (BEN, DOV):
        world.assent(who, motion)
    world.epoch(world.clock)
    yield "Eve"


def ask_to_hide():
    mill = Mill()
    comment = mill.world.say(CYD, "comment.write", {"on": mill.talk, "text": 0}, (mill.talk,), texts=("Salt!",))
    yield Setting(mill.world)
    mill.world.say(BEN, "talk.hide", {"on": comment, "hidden": True, "reason": 0}, (comment,), texts=("Cruel",))
    yield "Cruel"


def label_a_decision():
    mill = Mill()
    mill.decision()
    yield Setting(mill.world)
    mill.world.say(BEN, "talk.rule", {"on": mill.text, "rule": True}, (mill.text,))
    yield "listed this as a rule"


def amend_a_decision():
    mill = Mill()
    mill.decision()
    yield Setting(mill.world)
    body = {"proposal": mill.text, "replaces": mill.text, "text": 0}
    mill.world.say(BEN, "proposal.amend", body, (mill.text,), texts=("Of oak.",))
    yield "proposes a change"


def post_in_an_app():
    mill = Mill()
    world = mill.world
    app = propose_files(world, ADA, PAGE)
    mill.text = app
    mill.decision()
    body = {"on": app, "version": app, "word": "bring", "title": 0}
    before = (app, *world.council.heads())
    start = world.clock
    with signing_at(world, start + DAY):
        for title in ("Plums", "Pears"):
            world.say(ADA, "app.say", body, (app,), texts=(title,))
    yield Setting(world)
    with signing_at(world, start + HOUR):
        world.say(BEN, "app.say", body, texts=("Quinces",), deps=before)
    yield "Quinces"


def collect_ideas():
    world = Mill().world
    yield Setting(world)
    world.say(BEN, "topic.ask", {"title": 0, "until": world.clock + HOUR // 2}, texts=("Where to?",))
    yield "Where to?"


def cancel_a_meeting():
    world = Mill().world
    meeting = world.say(ADA, "meet.call", {"at": world.clock + 9 * DAY})
    yield Setting(world)
    world.say(ADA, "meet.call", {"on": meeting}, (meeting,))
    yield "is cancelled"


def miss_a_meeting():
    world = Mill().world
    yield Setting(world, delay=3 * DAY)
    world.say(ADA, "meet.call", {"at": world.clock - 4 * HOUR})
    yield "Did we meet?"


def leave_a_meeting_running():
    world = Mill().world
    begun = world.clock
    meeting = world.say(ADA, "meet.call", {"at": begun})
    yield Setting(world)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": begun}, (meeting,))
    yield "Minutes"


def sign_minutes_days_later():
    world = Mill().world
    begun = world.clock
    meeting = world.say(ADA, "meet.call", {"at": begun})
    yield Setting(world)
    world.say(ADA, "meet.hold", {"on": meeting, "begun": begun, "ended": begun + HOUR, "people": [2, 1]}, (meeting,))
    yield "Minutes"


def offer_an_order():
    world = Mill().world
    yield Setting(world)
    body = {"title": 0, "until": world.clock + 9 * DAY, "money": "EUR", "articles": [["Jam", "", 400, 1, 0]]}
    world.say(ADA, "order.open", body, texts=("Jam",))
    yield "Jam"


def leave_an_assembly_unconfirmed():
    mill = Mill()
    mill.tellers.clear()
    yield Setting(mill.world, delay=3 * DAY)
    mill.call(ROOF, after=16 * DAY)
    yield "is unconfirmed"


def void_an_assembly():
    mill = Mill()
    mill.invitation()
    yield Setting(mill.world)
    rules = build_assembly_rules(SUGGESTED_RULES["coop-de"]) | {"proxies": 0}
    decide(mill.world, [ADA, BEN, CYD, DOV], charter_change(mill.world, assembly=rules))
    yield "can decide nothing:"


def share_an_expense():
    commune = commune_after(TEXT)
    yield Setting(commune.world, commune.people["Dov"].person)
    _entry(commune, "Ben", "EUR", ["member", commune.member("Ben")], ["member", commune.member("Dov")], 300)
    yield "You can object"


def ask_for_contributions():
    commune = commune_after(TEXT)
    yield Setting(commune.world, commune.people["Dov"].person)
    lines = (("home", "Dov"), -800), (None, 800)
    write_entry(commune.world, commune.people["Ada"].person, *lines, unit="EUR", heading="contributions")
    yield "You owe the common fund"


def ask_for_an_earlier_contribution():
    commune = commune_after(TEXT)
    world = commune.world
    start = world.clock

    def ask(date: int, amount: int) -> None:
        lines = (("home", "Dov"), -amount), (None, amount)
        with signing_at(world, date):
            write_entry(world, commune.people["Ada"].person, *lines, unit="EUR", heading="contributions")

    ask(start + DAY, 800)
    yield Setting(world, commune.people["Dov"].person)
    ask(start + HOUR, 300)
    yield "You owe the common fund"


def overspend_with_an_earlier_payment():
    commune = commune_after(TEXT)
    world = commune.world
    start = world.clock
    with signing_at(world, start + DAY):
        pay_as_decided(commune, "Ada", b"", 0)
    yield Setting(world, commune.people["Dov"].person)
    with signing_at(world, start + HOUR):
        pay_as_decided(commune, "Ada", b"", 0)
    yield "more was paid than allocated"


def get_a_seat():
    parent = found_parent()
    child, people = found_test_commune("mill")
    yield Setting(child, people[2], parent, 9 * DAY)
    seat_council(parent, child, people)
    yield "We now decide in"


def decide_in_the_federation():
    vote = FederationBallot(title="A bridge?", deadline=World.clock + 3 * DAY)
    vote.tells()
    vote.says("yes")
    for who in VALLEY:
        cast_in_ballot(vote.parent, vote.ballot, who, "yes")
    yield Setting(vote.child, vote.people[0], vote.parent)
    run_tellers(vote.parent, vote.tellers, DAY // 1000)
    yield "A bridge?"


def near_the_end_of_a_term():
    vote = FederationBallot()
    yield Setting(vote.child, vote.people[0], vote.parent, 10 * DAY)
    mandate = build_mandate(vote.child, vote.parent, vote.ben, device=7, until=vote.child.clock + 20 * DAY)
    decide(vote.child, vote.people, mandate)
    vote.bring()
    yield "Who would like to do it"


def withdraw_the_copy():
    scene = Scene()
    copy, motion = scene.take_up()
    yield Setting(scene.mill, scene.member, scene.valley.world, 31 * DAY)
    scene.say_above("proposal.withdraw", {"proposal": copy}, copy, motion)
    yield "and withdrawn there"


def withdraw_the_original():
    scene = Scene()
    scene.take_up()
    yield Setting(scene.mill, scene.delegate, scene.valley.world, 31 * DAY)
    scene.mill.say(scene.member, "proposal.withdraw", {"proposal": scene.draft}, (scene.draft,))
    yield "is not withdrawn"


_QUICK = (count_a_ballot, miss_a_meeting, leave_a_meeting_running, ask_for_an_earlier_contribution)
_STORIES = (
    *_QUICK,
    admit_a_member,
    ask_to_hide,
    label_a_decision,
    amend_a_decision,
    post_in_an_app,
    collect_ideas,
    cancel_a_meeting,
    sign_minutes_days_later,
    offer_an_order,
    leave_an_assembly_unconfirmed,
    void_an_assembly,
    share_an_expense,
    ask_for_contributions,
    overspend_with_an_earlier_payment,
    get_a_seat,
    decide_in_the_federation,
    near_the_end_of_a_term,
    withdraw_the_copy,
    withdraw_the_original,
)


@pytest.mark.trio
@pytest.mark.parametrize("delivery", repetitions(["delayed", "prompt"], quick=1, long=0))
@pytest.mark.parametrize("story", repetitions(_STORIES, quick=len(_QUICK), long=0))
async def test_a_notice_is_told_once(tmp_path, story, delivery):
    steps = story()
    setting = next(steps)
    worlds = [world for world in (setting.home, setting.parent) if world is not None]

    def wait(span: int) -> None:
        now = max(world.clock for world in worlds) + span
        for world in worlds:
            world.clock = now

    async def sync() -> None:
        await house.node.service.submit([wire(one) for world in worlds for one in world.said])

    async def look() -> str:
        """Read the news, and mark all as read even if there is none."""
        with offline(house):
            news = await reader.read()
            mark = {"row": house.node.service.get_rows(setting.home.council.id)[-1], "time": setting.home.clock}
            await house.post(setting.reader, "/news/read", mark, cookies=reader.cookies)
        assert house.given
        reader.cookies |= house.given
        wait(HOUR)
        return news

    wait(0)
    async with open_pages(tmp_path, setting.home) as house:
        reader = Pages(house)
        reader.who = setting.reader
        await sync()
        wait(2 * DAY + HOUR)
        await look()
        words = next(steps)
        wait(0)
        if delivery == "prompt":
            await sync()
        first = await look()
        wait(setting.delay)
        looks = [first, await look()]
        await sync()
        looks += [await look(), await look()]
    told = [words in news for news in looks]
    assert told.count(True) == 1, looks
    assert told[2] == (delivery == "delayed"), looks
