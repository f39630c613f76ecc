"""Questions in simulated communes to which everyone adds ideas, up to the proposal or the vote that follows."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.ideas.queries import build_question, list_questions, read_state
from folkmoot.features.ideas.schemas import IdeaQuestionAnswer
from folkmoot_protocol.council.household.idea_questions import IdeaQuestion
from folkmoot_protocol.ids import parse_operation_id
from tests.life.ballots import open_vote
from tests.life.comments import erase_words
from tests.life.commune import DAY, Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, PlannedMember

__all__ = ["IdeasFeature"]


def seek(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks for everyone's ideas until tomorrow"""
    title = prefix_with_markup("What do we do about the noise?", how)
    return c.say(who, "topic.ask", {"title": 0, "until": c.world.clock + DAY}, texts=(title,))


def seek_no_more(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the question"""
    c.say(who, "topic.end", {"ask": on, "back": True}, on)


def suggest(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """adds an idea"""
    return c.say(who, "topic.idea", {"ask": on, "title": 0}, on, texts=(prefix_with_markup(f"Idea {how}", how),))


def merge(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """makes one idea from all the others"""
    ideas = sorted(parse_operation_id(idea.idea) for idea in _load_question(c, who, on).ideas)[:8]
    if len(ideas) < 2:
        raise ImpossibleAction("there are not enough ideas")
    return c.say(who, "topic.idea", {"ask": on, "title": 0, "from": ideas}, on, *ideas, texts=("All of it",))


def judge_ideas(c: Commune, who: str, on: bytes, how: int) -> None:
    """says which of the new ideas they could accept"""
    ideas = sorted(parse_operation_id(one) for one in _load_question(c, who, on).to_mark)
    if not ideas:
        raise ImpossibleAction("there is nothing new")
    marks = [[idea, ("yes", "no", "if need be")[(index + how) % 3]] for index, idea in enumerate(ideas)]
    c.say(who, "topic.mark", {"ask": on, "marks": marks}, on, *ideas)


def fold_idea(c: Commune, who: str, on: bytes, _: int) -> None:
    """asks to hide this idea"""
    c.say(who, "topic.hide", {"on": on, "hidden": True, "reason": 0}, on, texts=("This hurts someone.",))


def unfold_idea(c: Commune, who: str, on: bytes, _: int) -> None:
    """asks to show this idea again"""
    c.say(who, "topic.hide", {"on": on, "hidden": False}, on)


def found_enough(c: Commune, who: str, on: bytes, _: int) -> None:
    """has enough ideas, and ends the question"""
    c.say(who, "topic.end", {"ask": on}, on)


def propose_idea(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes the idea that meets the least resistance"""
    first = next((one for one in _load_question(c, who, on).ideas if one.title), None)
    if first is None:
        raise ImpossibleAction("there are no ideas")
    reasons = f"{len(first.marks.no)} said no."
    sources = on, parse_operation_id(first.idea)
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, *sources, texts=(first.title or "", reasons))
    c.agree(who, proposal)
    return proposal


def vote_on_ideas(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """puts the ideas to a vote"""
    options = list(dict.fromkeys(one.title for one in _load_question(c, who, on).ideas if one.title))
    if len(options) < 2:
        raise ImpossibleAction("there are not enough ideas")
    return open_vote(c, who, {"rule": "approval/1", "options": options}, "Which one?")


def _load_question(c: Commune, who: str, on: bytes) -> IdeaQuestionAnswer:
    me = c.member(who)
    if me is None or c.council.ideas.question(on) is None:
        raise ImpossibleAction("there is no such question")
    question = build_question(c.shelf, c.council, on, me, c.world.clock)
    if question.back:
        raise ImpossibleAction("it was withdrawn")
    return question


class IdeasFeature(Feature):
    """The simulated idea questions: members add, judge, merge and hide ideas, and propose the best one."""

    of = ("folkmoot.features.ideas.pending",)
    usual = (
        "Ada seek; Ben suggest 1 1; Cyd suggest 1 2; Dov judge_ideas 1; Ada judge_ideas 1 1; Cyd merge 1; Dov judge_ideas 1; Ada propose_idea 1; Ben agree 8",
        "Ada seek; Ben suggest 1 1; Cyd suggest 1 2; Dov judge_ideas 1; Cyd merge 1; Ben leave; Ada judge_ideas 1; Dov vote_on_ideas 1; Cyd vote 8",
        "Ada seek; Ben suggest 1; Cyd suggest 1 1; Dov fold_idea 2; Ben erase_words 2; Ada judge_ideas 1; Ada found_enough 1; Dov suggest 1 2; Cyd vote_on_ideas 1; Ben vote 9",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {seek: seek_no_more, suggest: erase_words, fold_idea: unfold_idea}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(seek)
        for question in self._list_open_questions(c):
            yield OfferedAction(suggest, question.id, 3)
            yield OfferedAction(judge_ideas, question.id, 4)
            yield OfferedAction(merge, question.id)
            yield OfferedAction(propose_idea, question.id)
            yield OfferedAction(vote_on_ideas, question.id)
            for idea in question.ideas.values():
                yield OfferedAction(erase_words if idea.by == c.member(who) else fold_idea, idea.id)
            if question.by == c.member(who):
                yield OfferedAction(found_enough, question.id)
                yield OfferedAction(seek_no_more, question.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        present = {who for who, member in c.council.head.members.items() if not member.absent}
        for question in self._list_open_questions(c):
            others = {
                who: [idea for idea in read_state(c.shelf, c.council, question).entered.values() if idea.by != who]
                for who in present
            }
            if any(others[who] and who not in question.marks for who in present):
                yield ExpectedItem(frozenset({question.id}), f"a question of {c.called(question.by)} for ideas")

    def _list_open_questions(self, c: Commune) -> Iterator[IdeaQuestion]:
        return (one for one in c.council.ideas.all() if not one.back and one.until > c.world.clock)

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for question in self._list_shown_questions(c):
            for who in question.missing:
                yield PlannedMember(parse_operation_id(who.membership or ""), "a question for ideas waits for them")
            for marks in (question.unchanged, *(idea.marks for idea in question.ideas)):
                for who in (*marks.yes, *marks.if_need_be, *marks.no):
                    yield PlannedMember(
                        parse_operation_id(who.membership or ""), "what they think of an idea is counted"
                    )

    def shows(self, c: Commune) -> Iterator[str]:
        for question in self._list_shown_questions(c):
            yield f"{question.title} {len(question.missing)} are missing{', and it is over' if question.over else ''}"
            for idea in question.ideas:
                yield f"an idea: {idea.title}, {len(idea.marks.yes)} like it{', folded' if idea.folding and idea.folding.folded else ''}"

    def _list_shown_questions(self, c: Commune) -> list[IdeaQuestionAnswer]:
        me = next((c.member(name) for name in c.here()), None)
        if me is None:
            raise ImpossibleAction("nobody is here")
        return list_questions(c.shelf, c.council, me, c.world.clock)
