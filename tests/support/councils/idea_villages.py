"""Villages that answer a question with ideas: what each neighbour thinks of them, and why someone objects."""

from collections.abc import Mapping, Sequence
from random import Random
from typing import Any

from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft
from tests.property.idea_groups import random_answers
from tests.support.councils.small_councils import Person, World, attachment, template_charter

__all__ = ["add_idea", "ask_for_ideas", "found_village", "hold_discussion", "mark_ideas"]

_HOUR = 3_600_000  # ms
_MAX_MOTIONS_PER_EPOCH = 48
"""The highest number of motions that take effect with one signed state of the council."""
_MAX_MARKS = 20
"""The highest number of ideas about which one operation can say what its author thinks."""
_REASONS = (
    "I come home at eleven, and then I still have to cook.",
    "We tried that two years ago, and no one kept to it.",
    "That costs more than we have, and someone has to look after it.",
)


def found_village(number: int, clock: int = 1_790_000_000_000, **charter: Any) -> tuple[World, list[Person]]:
    """Return a council with this many members, up to 50, and its members; the first one is the founder.

    clock: when it was founded, in ms.
    charter: fields of its charter.
    """
    people = [Person(f"Neighbour {index}") for index in range(number)]
    village_charter = template_charter("commune", "Long Lane", "A quiet lane.", **charter)
    world = World(people[0], village_charter, clock=clock, named=True)
    invitation = world.invite(people[0], uses=number)
    for index, who in enumerate(people[1:], start=1):
        request = Draft(
            world.council.id, derive_public_key(invitation.seed), invitation.depth + 1, (invitation.id,), world.clock,
            "council.request", {**who.enrolment(invitation.id), "name": 0}, (attachment(who.name),),
        ).signed(invitation.seed)  # fmt: skip
        world.insert(request)
        motion = world.move(people[0], {"kind": "admit", "request": request.operation.id}, (request.operation.id,))
        if index > _MAX_MOTIONS_PER_EPOCH:
            for other in people[1 : _MAX_MOTIONS_PER_EPOCH + 1]:
                world.assent(other, motion)
        if index == _MAX_MOTIONS_PER_EPOCH:
            world.epoch()
    world.epoch()
    assert len(world.council.head.members) == number
    return world, people


def ask_for_ideas(world: World, who: Person, title: str, hours: int = 30) -> bytes:
    """Ask a question to which everyone can add ideas; return its id."""
    return world.say(who, "topic.ask", {"title": 0, "until": world.clock + hours * _HOUR}, texts=(title,))


def add_idea(world: World, who: Person, ask: bytes, title: str, *sources: bytes) -> bytes:
    """Add an idea; return its id.

    sources: the ideas from which it was made.
    """
    body = {"ask": ask, "title": 0, **({"from": sorted(sources)} if sources else {})}
    return world.say(who, "topic.idea", body, (ask, *sources), texts=(title,))


def mark_ideas(world: World, who: Person, ask: bytes, says: Mapping[bytes, str]) -> None:
    """Record what someone thinks of ideas.

    ask: the id of the question to which they belong.
    says: the id of an idea -> `yes`, `if need be` or `no`.
    """
    rows = sorted(says.items())
    for begin in range(0, len(rows), _MAX_MARKS):
        batch = rows[begin : begin + _MAX_MARKS]
        needs = (ask, *(idea for idea, _ in batch if idea != ask))
        world.say(who, "topic.mark", {"ask": ask, "marks": [list(row) for row in batch]}, needs)


def hold_discussion(world: World, people: Sequence[Person], titles: Sequence[str], seed: int = 1) -> bytes:
    """Let the members ask for ideas, and add ideas with these titles.

    Then let them say what they think of each idea, as a random group does, and why they object. Return the id of the
    question. The last member has not answered yet.
    """
    ask = ask_for_ideas(world, people[0], "What do we do about the noise?")
    ideas = [add_idea(world, people[index % (len(people) - 1)], ask, title) for index, title in enumerate(titles)]
    marks = list(random_answers(len(people), len(titles), Random(seed)).values())
    for index, who in enumerate(people[:-1]):
        me = Membership(bytes([index]))
        own_marks = {idea: by_member[me] for idea, by_member in zip(ideas, marks, strict=True) if me in by_member}
        mark_ideas(world, who, ask, own_marks)
        for idea in [idea for idea, mark in own_marks.items() if mark == "no"][-2:]:
            world.say(who, "comment.write", {"on": idea, "text": 0}, (idea,), texts=(_REASONS[index % len(_REASONS)],))
    return ask
