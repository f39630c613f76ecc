"""Ballots during which a simulated commune grows, or moves to the newest rules; elections of several, and lots."""

from collections.abc import Iterator
from contextlib import suppress

from folkmoot_protocol.council.charter import NEWEST_RULES, VERSIONS
from tests.life.ballots import open_vote, vote
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction
from tests.life.motions import agree, invite

__all__ = ["LongBallotsFeature"]


def upgrade(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """proposes the newest rules, and the others agree"""
    old = c.council.coming().charter
    if NEWEST_RULES in old.rules:
        raise ImpossibleAction("they have them already")
    charter = {**old.data(), "rules": [NEWEST_RULES, *(rule for rule in old.rules if rule not in VERSIONS)]}
    effect = {"kind": "charter", "charter": charter, "replaces": old.digest()}
    return _agree_all(c, c.say(who, "motion.move", {"effect": effect}))


def welcome(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """invites someone, and the others agree"""
    return _agree_all(c, invite(c, who, b"", how))


def _agree_all(c: Commune, what: bytes) -> bytes:
    for name in _list_online(c):
        with suppress(ImpossibleAction):
            agree(c, name, what, 0)
    return what


def most_vote(c: Commune, _: str, on: bytes, how: int) -> None:
    """(most members vote yes, or for one of the first candidates)"""
    names, ballot, length = _list_online(c), c.council.ballot_box.running.get(on), len(c.world.said)
    for number, name in enumerate(names[: len(names) // 2 + 1 + how % 3] if ballot else ()):
        with suppress(ImpossibleAction):
            vote(c, name, on, number % (1 + how % 4) if ballot.body.question.options else 0)
    if len(c.world.said) == length:
        raise ImpossibleAction("nobody can vote")


def _list_online(c: Commune) -> list[str]:
    return [name for name in c.here() if name not in c.apart]


def elect_two(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """opens an election of two, in which the most ticks win"""
    question = {"rule": "approval/1", "options": [*c.here(), "None of them"], "seats": 2}
    effect = {
        "kind": "elect",
        "office": ("board", "treasurer")[how % 2],
        "candidates": [*map(c.member, c.here()), None],
    }
    return open_vote(c, who, question, "Which two?", effect=effect)


def draw_jury(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """has a juror drawn by lot among all members"""
    effect = {"kind": "elect", "office": "jury", "candidates": [*map(c.member, c.here())]}
    return open_vote(c, who, {"rule": "sortition/1", "options": c.here()}, "Our jury", effect=effect)


def appoint_juror(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """offers to be the juror, and the others agree"""
    effect = {"kind": "office", "office": "jury", "members": [c.member(who)]}
    return _agree_all(c, c.say(who, "motion.move", {"effect": effect}))


class LongBallotsFeature(Feature):
    """The simulated decisions that the door of `folkmoot/7` may refuse, and the changes that lead to that."""

    usual = (
        "Ada ask_out Dov; Ada most_vote 1; Ben welcome; Cyd welcome; Ada a_day - 2",
        "Ada elect_two - 1; Ada most_vote 1 9; Ada a_day - 2",
        "Ada draw_jury; Ben welcome; Ada a_day - 2",
        "Ada ask_whom; Ada most_vote 1; Ben upgrade; Ada a_day - 2",
    )
    outside = (upgrade, welcome, most_vote, appoint_juror)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(elect_two)
        yield OfferedAction(welcome)
        if not c.council.head.offices.get("jury"):
            yield OfferedAction(draw_jury)
            yield OfferedAction(appoint_juror)
        if NEWEST_RULES not in c.council.charter.rules:
            yield OfferedAction(upgrade, often=2)
        yield from (OfferedAction(most_vote, ballot, 6) for ballot in c.council.ballot_box.running)
