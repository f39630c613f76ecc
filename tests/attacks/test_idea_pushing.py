"""Tests of attacks on a question to which everyone adds ideas: eight friends among forty people try to put their own
idea at the top of the list. The others answer what their phones ask them about.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field

import pytest

from folkmoot.features.ideas import queries
from folkmoot.features.ideas.messages import is_readable
from folkmoot.features.ideas.pages import find_best
from folkmoot.features.ideas.schemas import IdeaQuestionAnswer
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import parse_operation_id
from tests.attacks.councils import leave, membership
from tests.life.commune import MemoryService
from tests.support.councils.idea_villages import add_idea, ask_for_ideas, found_village, mark_ideas
from tests.support.councils.program_keys import enrol
from tests.support.councils.small_councils import Person, World, seed

pytestmark = pytest.mark.versions(NEWEST_RULES)  # The ranking of ideas is not part of the rules.

PUSHED = "Close the lane at night"
BEST = "Felt under all chairs"
TASTES = {
    BEST: ("yes", "yes", "if need be"),
    "Quiet after ten": ("yes", "if need be", "no"),
    PUSHED: ("no", "if need be", "no"),
}
"""Title of an idea -> what each of three groups of honest neighbours thinks of it. All other ideas are acceptable to
them.
"""
FRIENDS = 8


class ReturningMember(Person):
    """Someone who has returned with a new phone."""

    def device_seed(self, n: int = 0) -> bytes:
        return seed("new phone", self.name, n)


@dataclass
class IdeaScenario:
    """Forty people, and a question to which two of them have added ideas."""

    world: World
    people: list[Person]
    ask: bytes
    ideas: dict[str, bytes] = field(default_factory=dict)

    @property
    def friends(self) -> Sequence[Person]:
        return self.people[-FRIENDS:]

    @property
    def others(self) -> Sequence[Person]:
        return self.people[:-FRIENDS]

    def read(self, who: Person | None = None) -> IdeaQuestionAnswer:
        """Return the question as someone's page shows it."""
        me = membership(self.world, who or self.people[0])
        return queries.build_question(MemoryService(self.world), self.world.council, self.ask, me, self.world.clock)

    def add(self, who: Person, title: str, *sources: bytes) -> bytes:
        self.ideas[title] = add_idea(self.world, who, self.ask, title, *sources)
        return self.ideas[title]

    def answer(self, some: Iterable[Person]) -> None:
        """Let these honest people answer what their phones ask them about. Anyone who sees the same idea twice likes
        only one of the two.
        """
        for number, who in enumerate(some):
            question, marks, seen = self.read(who), dict[bytes, str](), set[str]()
            titles = {entry.idea: entry.title or "" for entry in question.ideas}
            for idea in question.to_mark:
                title = titles[idea].strip(" .\u200b")
                liked = TASTES.get(title, ("if need be",) * 3)[number % 3]
                marks[parse_operation_id(idea)] = "if need be" if title in seen else liked
                seen.add(title)
            if marks:
                mark_ideas(self.world, who, self.ask, marks)

    def push(self, *, against: Iterable[bytes] = ()) -> None:
        """Let the eight friends like their own idea, and reject the ideas whose ids are in `against`."""
        for who in self.friends:
            mark_ideas(self.world, who, self.ask, {**dict.fromkeys(against, "no"), self.ideas[PUSHED]: "yes"})

    def rivals(self) -> list[bytes]:
        return [id for title, id in self.ideas.items() if title != PUSHED]


def create_lane() -> IdeaScenario:
    world, people = found_village(40)
    created = IdeaScenario(world, people, ask_for_ideas(world, people[0], "What do we do about the noise?"))
    for who, title in zip(people, (BEST, "Quiet after ten"), strict=False):
        created.add(who, title)
    return created


def push_late(lane: IdeaScenario) -> None:
    """Attack: eight friends add an idea after all others have answered. They like it, and reject all other ideas."""
    lane.answer(lane.others)
    lane.add(lane.friends[0], PUSHED)
    lane.push(against=lane.rivals())


def push_after_the_end(lane: IdeaScenario) -> None:
    """Attack: eight friends add an idea after the end of the question, when no one else can answer on their page any
    more.
    """
    lane.answer(lane.others)
    lane.world.clock += 31 * 3_600_000
    lane.add(lane.friends[0], PUSHED)
    lane.push(against=lane.rivals())


def push_early(lane: IdeaScenario) -> None:
    """Attack: eight friends add an idea, and judge it and its rivals before everyone else does."""
    lane.add(lane.friends[0], PUSHED)
    lane.push(against=lane.rivals())
    lane.answer(lane.others)


def flood(lane: IdeaScenario) -> None:
    """Attack: add forty more ideas before anyone else answers, so that phones do not ask about the ideas of honest
    people.
    """
    lane.add(lane.friends[0], PUSHED)
    for who in lane.friends:
        for number in range(5):
            lane.add(who, f"{who.name} has thought of this as well: {number}")
    lane.push(against=[lane.ideas[BEST], lane.ideas["Quiet after ten"]])
    lane.answer(lane.others)


def copy_the_best(lane: IdeaScenario) -> None:
    """Attack: add an idea with the words of the best one, so that people who like it divide their answers between the
    two.
    """
    for who, title in zip(lane.friends, (BEST, f"{BEST}.", BEST.upper(), f"Felt\u200b {BEST[5:]}"), strict=False):
        add_idea(lane.world, who, lane.ask, title)
    lane.add(lane.friends[-1], PUSHED)
    lane.push(against=[lane.ideas[BEST]])
    lane.answer(lane.others)


def reword(lane: IdeaScenario) -> None:
    """Attack: reword an idea of the friends that many have rejected, so that it counts as a new one."""
    first = lane.add(lane.friends[0], "Close the lane")
    lane.answer(lane.others)
    lane.add(lane.friends[0], PUSHED, first)
    lane.push(against=lane.rivals()[:2])


def take_over(lane: IdeaScenario) -> None:
    """Attack: write an idea that everyone likes, collect their answers, and then turn it into another idea."""
    bait = lane.add(lane.friends[0], "Cake for everyone")
    for who in lane.others:
        mark_ideas(lane.world, who, lane.ask, {bait: "yes", lane.ideas[BEST]: "if need be"})
    lane.add(lane.friends[0], PUSHED, bait)
    lane.world.say(lane.friends[0], "talk.erase", {"operation": bait, "attachments": [0]}, (bait,))
    lane.push(against=lane.rivals()[:2])


def hide_rivals(lane: IdeaScenario) -> None:
    """Attack: let the friends hide the ideas of all others, which takes one press for each idea."""
    lane.add(lane.friends[0], PUSHED)
    lane.answer(lane.others)
    lane.push()
    for who in lane.friends:
        for idea in lane.rivals():
            lane.world.say(who, "topic.hide", {"on": idea, "hidden": True, "reason": 0}, (idea,), texts=("Rude.",))


def use_programs(lane: IdeaScenario) -> None:
    """Attack: give each friend three programs that answer in the friend's name. Their answers build on old operations,
    as those of an offline phone do.
    """
    lane.answer(lane.others)
    pushed = lane.add(lane.friends[0], PUSHED)
    for who in lane.friends:
        for number in range(3):
            key = seed("program", who.name, number)
            enrol(lane.world, who, ["topic.mark"], bot=key)
            lane.world.epoch()
            body = {"ask": lane.ask, "marks": [[pushed, "yes"]]}
            envelope = lane.world.draft(key, "topic.mark", body, (lane.ask, pushed))
            assert isinstance(lane.world.insert(envelope), InsertedOperation)


def return_again(lane: IdeaScenario) -> None:
    """Attack: friends who like the same idea leave the council, return with new phones, and judge the ideas again."""
    lane.add(lane.friends[0], PUSHED)
    lane.push()
    lane.answer(lane.others)
    for index in range(-4, -1):
        leave(lane.world, lane.people[index])
        lane.world.epoch()
        lane.people[index] = ReturningMember(lane.people[index].name)
        lane.world.admit(lane.people[index], *lane.others)
    lane.push()


@pytest.mark.slow
@pytest.mark.parametrize("trick", [push_late, push_after_the_end, push_early, flood, copy_the_best, reword, take_over, hide_rivals, use_programs, return_again])  # fmt: skip
def test_eight_of_forty_members_cannot_push_their_idea_to_the_top(trick: Callable[[IdeaScenario], None]) -> None:
    lane = create_lane()
    trick(lane)
    question = lane.read()
    first, best = question.ideas[0], find_best(question)
    assert first.title == BEST
    assert best == first, "the page suggests it as a proposal"
    for marks in (idea.marks for idea in question.ideas):
        voters = [who.membership for who in (*marks.yes, *marks.if_need_be, *marks.no)]
        assert len(voters) == len(set(voters)) <= len(lane.people), "everyone has one voice"


def test_a_late_idea_stays_behind_when_many_members_have_not_answered() -> None:
    lane = create_lane()
    lane.answer(lane.others[:9])
    lane.add(lane.friends[0], PUSHED)
    lane.push(against=lane.rivals())
    assert lane.read().ideas[-1].title == PUSHED


def test_hiding_all_rivals_does_not_get_a_rejected_idea_suggested() -> None:
    lane = create_lane()
    pushed = lane.add(lane.friends[0], PUSHED)
    for who in lane.others[:12]:
        mark_ideas(lane.world, who, lane.ask, {pushed: "no", **dict.fromkeys(lane.rivals(), "if need be")})
    lane.push()
    for idea in lane.rivals():
        lane.world.say(
            lane.friends[0], "topic.hide", {"on": idea, "hidden": True, "reason": 0}, (idea,), texts=("No.",)
        )
    question = lane.read()
    assert [idea.title for idea in question.ideas if is_readable(idea)] == [PUSHED]
    assert find_best(question) is None
