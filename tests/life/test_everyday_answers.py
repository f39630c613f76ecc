"""Everyday answers and absences from two devices: no one is asked again, so pages must show which answer stands."""

from collections.abc import Callable
from typing import NamedTuple

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import Actor
from tests.life.feature_registry import DEEDS
from tests.life.page_elements import parse_page
from tests.life.page_links import serve_pages
from tests.life.stories import commune_after

STORY = (
    "Ada wonder; Ada seek; Ada suggest 2; Ada call_us - 2; Ada offer; Ada offer_places; Ada need; Ada task; "
    "Ada propose; Ben agree 9; Cyd agree 9; Ben second_phone"
)


class Question(NamedTuple):
    """Something that Ben can answer in two ways.

    step: the step of `STORY` that asks it, if any.
    has_first: tells from the council's state whether the first of `presses` stands.
    shown: for each press, what only then is on the page, in the form of `read_live_parts`.
    """

    step: int | None
    page: str
    presses: tuple[Callable, Callable]
    has_first: Callable
    shown: tuple[str, str]


def deed(name, how=0):
    return lambda c, on: DEEDS[name](c, "Ben", on, how)


def say(kind, **body):
    return lambda c, _: c.say("Ben", kind, body)


def mark(says):
    return lambda c, on: c.say(
        "Ben", "topic.mark", {"ask": on, "marks": sorted([[on, "no"], [c.made[3], says]])}, on, c.made[3]
    )


def sign_up(says):
    return lambda c, on: c.say("Ben", "signup.answer", {"on": on, "slot": 0, "says": says}, on)


def get_wishes(council, ben):
    return council.rota.wishes()[ben]


QUESTIONS = {
    "quick question": Question(
        1,
        "/quick/{}",
        (deed("reply", 0), deed("reply", 1)),
        lambda council, on, ben: council.quick.question(on).says[ben][0] == "yes",
        ("[Yes]", "[No]"),
    ),
    "idea": Question(
        2,
        "/ideas/{}",
        (mark("yes"), mark("no")),
        lambda council, on, ben: "yes" in council.ideas.question(on).marks[ben].values(),
        ("Ada’s idea. You said yes.", "Ada’s idea. You said no."),
    ),
    "meeting": Question(
        4,
        "/meet/{}",
        (deed("come", 0), deed("come", 2)),
        lambda council, on, ben: council.meetings.meeting(on).replies[0].body.says == "yes",
        ("[I’m coming]", "[I can’t]"),
    ),
    "order": Question(
        5,
        "/orders/{}",
        (deed("want", 3), deed("want", 0)),
        lambda council, on, ben: council.orders.all()[0].wants[ben].body.wants[0][1] == 4,
        ("[wants=4]", "[wants=1]"),
    ),
    "sign-up": Question(
        6,
        "/signup/{}",
        (sign_up("place"), sign_up("no")),
        lambda council, on, ben: council.signups.find(on).list_slots(council.head.members)[0].placed,
        ("You have a place.", "Places taken: 0 of 2"),
    ),
    "list": Question(
        7,
        "/list/shopping",
        (deed("tick_off"), deed("put_back")),
        lambda council, on, ben: council.lists.all()[0].who == ben,
        ("Milk 0 Bought: you", "Milk 0 Ada"),
    ),
    "task": Question(
        9,
        "/p/{}",
        (deed("take_on"), deed("give_up")),
        lambda council, on, ben: ben in council.annotations.undertaking(on).people,
        ("You are doing this.", "no one has taken it on"),
    ),
    "rota task": Question(
        None,
        "/rota/tasks",
        (say("rota.say", task="Cooking", can="yes"), say("rota.say", task="Cooking", can="no")),
        lambda council, on, ben: get_wishes(council, ben).can.get("Cooking") != "no",
        ("[I can do it]", "[I can’t do it]"),
    ),
    "rota share": Question(
        None,
        "/rota/tasks",
        (say("rota.part", quarters=1), say("rota.part", quarters=2)),
        lambda council, on, ben: get_wishes(council, ben).quarters == 1,
        ("[a quarter of that]", "[half of that]"),
    ),
    "rota weekday": Question(
        None,
        "/rota/tasks",
        (say("rota.week", never=[1]), say("rota.week", never=[2])),
        lambda council, on, ben: 1 in get_wishes(council, ben).never,
        ("[never=1]", "[never=2]"),
    ),
    "absence": Question(
        None,
        "/away",
        (say("member.absent"), say("member.return")),
        lambda council, on, ben: council.head.members[ben].absent,
        ("You are away.", "Until when are you away?"),
    ),
}


def read_live_parts(element, is_live=False):
    """Return the text of the parts that an open page updates. What is pressed, chosen or filled in is in brackets."""
    if isinstance(element, str):
        return element if is_live else ""
    attributes = element.attributes
    is_live = is_live or "data-live" in attributes
    if is_live and ("checked" in attributes or "inputmode" in attributes):
        return f"[{attributes['name']}={attributes.get('value')}]"
    text = "".join(read_live_parts(child, is_live) for child in element.children)
    return f"[{text}]" if "selected" in attributes or attributes.get("aria-pressed") == "true" else text


@pytest.mark.trio
@pytest.mark.slow
@pytest.mark.parametrize("older", [0, 1])
async def test_pages_show_an_older_answer_that_stands(older, tmp_path):
    """Ben answers three times on a device that is offline, and later differently online. Then the first connects."""
    c = commune_after(STORY)
    offline, ben = c.copy(), c.people["Ben"].person
    offline.people["Ben"] = Actor(ben, 1)
    for view, answer in ((offline, older), (offline, 1 - older), (offline, older), (c, 1 - older)):
        view.world.clock = max(c.world.clock, offline.world.clock) + 2000
        for question in QUESTIONS.values():
            question.presses[answer](view, c.made.get(question.step, c.council.id))
    c.epoch()
    c._merge(offline)
    c.pass_by(15_000)
    stands, shown = {}, {}
    async with serve_pages(tmp_path, c) as hall:
        for name, question in QUESTIONS.items():
            on = c.made.get(question.step, c.council.id)
            stands[name] = [0 if question.has_first(c.council, on, c.member("Ben")) else 1]
            page = read_live_parts(parse_page(await hall.page(ben, question.page.format(format_operation_id(on)))))
            shown[name] = [answer for answer, words in enumerate(question.shown) if words in " ".join(page.split())]
    assert shown == stands == {name: [older] for name in QUESTIONS}
