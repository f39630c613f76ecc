"""Property test of idea questions: all nodes show the same page, and no answer counts for an unseen text."""

from random import Random
from types import SimpleNamespace

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.ideas.queries import list_questions
from folkmoot.features.ideas.schemas import IdeaQuestionAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import parse_operation_id
from tests.attacks.councils import found_with_members, leave, membership
from tests.life.commune import MemoryService
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.small_councils import World
from tests.support.harness.strategies import limit_examples, orders

_ACTS = (*["idea"] * 4, *["merge"] * 3, *["mark"] * 5, "erase", "erase", "hide", "ask", "end", "leave")
_number = st.integers(0, 30)
acts = st.lists(st.tuples(st.sampled_from(_ACTS), _number, _number, _number), min_size=4, max_size=30)


class IdeasScenario:
    """Four people who answer questions with ideas, while some of them have not received the latest operations."""

    def __init__(self) -> None:
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})
        self.ids = [membership(self.world, one) for one in self.people]
        self.heads = [tuple(self.world.council.heads())]
        self.asked = [self.world.say(self.people[0], "topic.ask", {"title": 0, "until": 10**13}, texts=("Noise?",))]
        self.ideas: dict[bytes, list[bytes]] = {self.asked[0]: []}
        self.said: set[tuple[bytes, bytes, str]] = set()
        """Every mark that was ever signed: member, idea and what they said."""

    def act(self, action: str, who: int, which: int, lag: int) -> None:
        person, world, ask = self.people[who % 4], self.world, self.asked[which % len(self.asked)]
        if person.key not in world.council.head.persons():
            return
        ideas, known = self.ideas[ask], self.heads[-1 - lag % min(3, len(self.heads))]

        def say(kind: str, body: dict[str, object], *needs: bytes, text: str = "") -> bytes:
            deps = tuple(sorted({*known, *needs}))
            return world.say(person, kind, body, deps=deps, texts=(text,) if text else ())

        if action == "ask":
            self.asked.append(say("topic.ask", {"title": 0, "until": 10**13 - lag}, text=f"And {lag}?"))
            self.ideas[self.asked[-1]] = []
        elif action == "idea" or not ideas:
            ideas.append(say("topic.idea", {"ask": ask, "title": 0}, ask, text=f"Idea {lag}"))
        elif action == "merge":
            sources = sorted({ideas[which % len(ideas)], ideas[lag % len(ideas)]})
            ideas.append(say("topic.idea", {"ask": ask, "title": 0, "from": sources}, ask, *sources, text="Both"))
        elif action == "mark":
            marks = {
                ideas[(which + offset) % len(ideas)]: ("yes", "if need be", "no")[(lag + offset) % 3]
                for offset in range(3)
            }
            self.said |= {(self.ids[who % 4], idea, mark) for idea, mark in marks.items()}
            say("topic.mark", {"ask": ask, "marks": [list(one) for one in sorted(marks.items())]}, ask, *marks)
        elif action == "erase":
            idea = ideas[lag % len(ideas)]
            say("talk.erase", {"operation": idea, "attachments": [0]}, idea)
        elif action == "hide":
            idea = ideas[lag % len(ideas)]
            say("topic.hide", {"on": idea, "hidden": True, "reason": 0}, idea, text="Rude")
        elif action == "end":
            say("topic.end", {"ask": ask, **({"back": True} if lag % 5 == 0 else {})}, ask)
        else:
            leave(world, person)
            world.epoch()
        self.heads.append(tuple(world.council.heads()))


def list_shown_questions(council: Council, world: World) -> list[IdeaQuestionAnswer]:
    """Return the idea questions as a node with this council shows them to one of its members."""
    shelf = MemoryService(SimpleNamespace(council=council, said=world.said, clock=world.clock))
    reader = min(council.head.members, default=council.id)
    return list_questions(shelf, council, reader, world.clock)


@pytest.mark.slow
@limit_examples(40)
@given(acts, orders)
def test_any_order_of_arrival_gives_the_same_page(some: list[tuple[str, int, int, int]], order: Random) -> None:
    house = IdeasScenario()
    for act in some:
        house.act(*act)
    world = house.world
    node, envelopes = build_replica(world.said[0]), list(world.said[1:])
    order.shuffle(envelopes)
    deliver(node, envelopes)
    shown = list_shown_questions(world.council, world)
    assert comparable_state(node) == comparable_state(world.council)
    assert msgspec.json.encode(list_shown_questions(node, world)) == msgspec.json.encode(shown)
    for question in shown:
        for idea in question.ideas:
            copies = [one for one in question.others if one.state == "copy" and one.title == idea.title]
            for what, people in (("yes", idea.marks.yes), ("if need be", idea.marks.if_need_be), ("no", idea.marks.no)):
                for one in people:
                    who = parse_operation_id(one.membership or "")
                    assert any(
                        (who, parse_operation_id(text.idea), what) in house.said or (what == "yes" and one == text.by)
                        for text in (idea, *copies)
                    ), "no one's mark is shown beside words that they did not read"
        assert all(not (idea.marks.yes or idea.marks.if_need_be or idea.marks.no) for idea in question.others)
