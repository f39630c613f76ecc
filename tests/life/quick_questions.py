"""Quick questions in simulated communes, which someone wants answered today."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.quick.queries import list_questions
from folkmoot_protocol.council.household.quick_questions import QuickQuestion
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import DAY, Commune, ImpossibleAction
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction, PlannedMember

__all__ = ["QuickQuestionsFeature"]


def wonder(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks a quick question until tonight"""
    answers = ({}, {"answers": ["Pizza", "Soup"]}, {"answers": [c.day.isoformat()], "days": True})[how % 3]
    return c.say(who, "quick.ask", {"title": 0, "until": c.world.clock + DAY // 4, **answers}, texts=("Tonight?",))


def wonder_again(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the question"""
    c.say(who, "quick.end", {"ask": on, "back": True}, on)


def reply(c: Commune, who: str, on: bytes, how: int) -> None:
    """answers a quick question"""
    c.say(who, "quick.say", {"ask": on, "says": [[0, ("yes", "no", "if need be")[how % 3]]]}, on)


def know_enough(c: Commune, who: str, on: bytes, _: int) -> None:
    """has enough answers, and ends the question"""
    c.say(who, "quick.end", {"ask": on}, on)


class QuickQuestionsFeature(Feature):
    """The simulated quick questions: members ask, answer, end and withdraw them."""

    of = ("folkmoot.features.quick.pending",)
    usual = (
        "Ada wonder; Ben reply 1; Cyd reply 1; Ada know_enough 1",
        "Ada wonder - 1; Ben reply 1; Cyd reply 1 1; Dov reply 1; Ada reply 1",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {wonder: wonder_again}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(wonder)
        for question in self._list_unanswered(c):
            yield OfferedAction(reply, question.id, 4)
            if question.by == c.member(who):
                yield OfferedAction(know_enough, question.id)
                yield OfferedAction(wonder_again, question.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for one in self._list_unanswered(c):
            yield ExpectedItem(frozenset({one.id}), f"a quick question of {c.called(one.by)}")

    def _list_unanswered(self, c: Commune) -> Iterator[QuickQuestion]:
        """Yield the open questions that at least one present member has not answered."""
        present = {who for who, member in c.council.head.members.items() if not member.absent}
        for question in c.council.quick.all():
            if not question.back and question.until > c.world.clock and present - set(question.says):
                yield question

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for question in self._list_shown_questions(c):
            for who in question.missing:
                yield PlannedMember(parse_operation_id(who.membership or ""), "a quick question waits for them")
            for choice in question.choices:
                for who in (*choice.yes, *choice.if_need_be, *choice.no):
                    yield PlannedMember(
                        parse_operation_id(who.membership or ""), "what they said to a quick question is counted"
                    )

    def shows(self, c: Commune) -> Iterator[str]:
        for one in self._list_shown_questions(c):
            yield f"{one.title} {len(one.missing)} are missing{', and it is over' if one.over else ''}"

    def _list_shown_questions(self, c: Commune) -> list[object]:
        me = next((c.member(name) for name in c.here()), None)
        if me is None:
            raise ImpossibleAction("nobody is here")
        return list_questions(c.shelf, c.council, me, c.world.clock)
