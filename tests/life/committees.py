"""Committees in simulated communes, which decide for all, and ballots on admitting or removing someone."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.views.queries.ballots.ballot_results import is_decision_in_force
from tests.life.ballots import open_vote
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction, PlannedMember
from tests.life.motions import disagree

__all__ = ["CommitteesFeature"]

_GARDEN = "Garden"


def some_decide(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes a committee for the garden with someone else"""
    members = [c.member(who), on]
    effect = {"kind": "form", "committee": _GARDEN, "remit": "What grows there.", "members": members}
    return c.say(who, "motion.move", {"effect": effect})


def others_decide(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """proposes someone else for the garden committee"""
    return c.say(who, "motion.move", {"effect": {"kind": "reform", "committee": _GARDEN, "members": [on]}})


def all_decide(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """proposes that everyone decides about the garden again"""
    return c.say(who, "motion.move", {"effect": {"kind": "dissolve", "committee": _GARDEN}})


def ask_some(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """asks the garden committee"""
    if c.member(who) not in _list_gardeners(c):
        raise ImpossibleAction("she is none of them")
    return open_vote(c, who, {"rule": "majority-simple/1"}, "Roses?", committee=_GARDEN)


def elect_some(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """lets the garden committee elect its member of the board"""
    if c.member(who) not in _list_gardeners(c):
        raise ImpossibleAction("she is none of them")
    question = {"rule": "schulze-winning/1", "options": ["Ada", "Ben", "No one"], "settings": {"status_quo": 2}}
    return open_vote(c, who, question, "Election: Board", committee=_GARDEN)


def set_aside(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """asks to overrule a decision of the committee"""
    return c.say(who, "motion.move", {"effect": {"kind": "overrule", "ballot": on}}, on)


def ask_out(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """starts a vote on removing someone"""
    return open_vote(c, who, {"rule": "majority-absolute/1"}, "To go?", effect={"kind": "remove", "membership": on})


def ask_in(c: Commune, who: str, on: bytes, _: int) -> bytes:
    """starts a vote on admitting someone"""
    return open_vote(c, who, {"rule": "majority-absolute/1"}, "To join?", on, effect={"kind": "admit", "request": on})


def nobody_keeps(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """proposes to have no treasurer"""
    return c.say(who, "motion.move", {"effect": {"kind": "office", "office": "treasurer", "members": []}})


def _list_gardeners(c: Commune) -> tuple[bytes, ...]:
    committee = c.council.head.committees.get(_GARDEN)
    return () if committee is None else committee.members


class CommitteesFeature(Feature):
    """The simulated committees, and ballots on admitting or removing people."""

    usual = (
        "Ada some_decide Ben; Cyd agree 1; Dov agree 1; Ada ask_some; Ada vote 4; Ben vote 4; Ada a_day - 2; Cyd set_aside 4; Dov agree 8; Ben agree 8",
        "Ada some_decide Ben; Cyd agree 1; Dov agree 1; Cyd others_decide Dov; Ada agree 4; Dov agree 4; Cyd all_decide; Ada agree 7; Ben agree 7",
        "Ada ask_out Dov; Ada vote 1; Ben vote 1; Cyd vote 1; Dov vote 1 1; Ada a_day - 2",
        "Ada invite; Ben ask_in 1; Ada vote 2; Ben vote 2; Cyd vote 2; Ada a_day - 2",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {some_decide: disagree, set_aside: disagree, all_decide: disagree}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        me, committee = c.member(who), _list_gardeners(c)
        for member in c.council.head.members:
            if member != me:
                yield OfferedAction(others_decide if committee else some_decide, member)
                yield OfferedAction(ask_out, member)
        for request in c.council.pending().requests:
            yield OfferedAction(ask_in, request)
        yield OfferedAction(nobody_keeps)
        if committee:
            yield OfferedAction(all_decide)
        if me in committee:
            yield OfferedAction(ask_some, often=5)
            yield OfferedAction(elect_some, often=5)
        for ballot in c.council.ballot_box.ballots.values():
            if ballot.body.committee is not None and is_decision_in_force(c.council, ballot):
                yield OfferedAction(set_aside, ballot.id, 5)

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for name, committee in c.council.head.committees.items():
            for member in committee.members:
                yield PlannedMember(member, f"they decide about this for all: {name}")
