"""Assignments in simulated communes: people take on tasks that were decided, until a certain day."""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import ClassVar

from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.queries.motions.assignments import get_assignment, list_assigned_decisions
from folkmoot.views.queries.motions.rules_and_tasks import find_subject, is_rule
from folkmoot_protocol.council.operations.annotations import Undertake
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction

__all__ = ["AssignmentsFeature"]


def _get_decision(c: Commune, on: bytes) -> bytes:
    """Return the id of the version that is in force if `on` is a proposal, and `on` itself if it is a ballot. Raise
    `ImpossibleAction` if nothing is decided.
    """
    in_force = c.council.head.in_force(on) if on in c.council.discussion.proposals else None
    if in_force is None and on not in c.council.ballot_box.ballots:
        raise ImpossibleAction("nothing is decided there")
    return on if in_force is None else in_force.version


def take_on(c: Commune, who: str, on: bytes, how: int) -> None:
    """takes on what was decided, within three days"""
    decision, day = _get_decision(c, on), (c.day + timedelta(days=3)).isoformat()
    c.say(who, "talk.deed", {"on": decision, "does": True, "by": day}, decision)


def give_up(c: Commune, who: str, on: bytes, how: int) -> None:
    """gives up a task that they had taken on"""
    decision = _get_decision(c, on)
    c.say(who, "talk.deed", {"on": decision, "does": False}, decision)


def look_again(c: Commune, who: str, on: bytes, how: int) -> None:
    """asks for a review of the decision in three days"""
    decision, day = _get_decision(c, on), (c.day + timedelta(days=3)).isoformat()
    c.say(who, "talk.deed", {"on": decision, "again": day}, decision)


def done(c: Commune, who: str, on: bytes, how: int) -> None:
    """reports that the decided task is done"""
    decision = _get_decision(c, on)
    c.say(who, "talk.deed", {"on": decision, "stands": "done"}, decision)


def call_rule(c: Commune, who: str, on: bytes, how: int) -> None:
    """says that the adopted text is a rule, and not a task"""
    c.say(who, "talk.rule", {"on": on, "rule": True}, on)


def call_task(c: Commune, who: str, on: bytes, how: int) -> None:
    """says that the adopted text is a task, and not a rule"""
    c.say(who, "talk.rule", {"on": on, "rule": False}, on)


class AssignmentsFeature(Feature):
    """The simulated assignments: members take on decided tasks, give them up, or report that they are done."""

    of = ("folkmoot.views.pending.assignments",)
    usual = (
        "Ada propose; Ada call_task 1; Ben agree 1; Cyd agree 1; Cyd take_on 1; Ada look_again 1; Ada a_day - 4; Cyd done 1",
        "Ada propose; Ben agree 1; Cyd agree 1; Cyd take_on 1; Ben call_rule 1; Ada a_day - 4",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {take_on: give_up}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        for subject in [*c.council.discussion.proposals, *c.council.ballot_box.ballots]:
            yield OfferedAction(call_rule, subject)
            yield OfferedAction(call_task, subject)
        for decision in list_assigned_decisions(c.council):
            on = c.council.discussion.proposal_of.get(decision, decision)
            assignment = get_assignment(c.council, decision)
            yield OfferedAction(done if c.member(who) in assignment.people else take_on, on, 2)
            yield OfferedAction(give_up if c.member(who) in assignment.people else look_again, on)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for decision in list_assigned_decisions(c.council):
            word = get_assignment(c.council, decision).word
            if word is None or not isinstance(word.body, Undertake) or word.body.by is None:
                continue
            if is_rule(c.council, find_subject(c.council, decision)):
                continue
            if word.body.stands != "done" and day_start(word.body.by, None) <= c.world.clock:
                on = c.council.discussion.proposal_of.get(decision, decision)
                yield ExpectedItem(frozenset({on}), f"what {c.called(word.author)} took on")
