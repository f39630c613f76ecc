"""The first evening of a simulated group on a server, while any one member can let people in."""

from collections.abc import Iterator

from folkmoot.engine.councils.founding_rules import VOTE_HOURS, build_usual_charter, is_founding_charter
from tests.life.ballots import open_vote, vote
from tests.life.commune import DAY, Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction

__all__ = ["FirstEveningFeature"]


def ask_usual_rules(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks everyone to let people in together from tomorrow, and votes for it"""
    charter = c.council.coming().charter
    if not is_founding_charter(charter):
        raise ImpossibleAction("they do so already")
    effect = {"kind": "charter", "charter": build_usual_charter(charter), "replaces": charter.digest()}
    end = c.world.clock + VOTE_HOURS * DAY // 24
    ballot = open_vote(c, who, {"rule": "majority-simple/1"}, "From tomorrow", effect=effect, deadline=end)
    c.epoch()  # if the counting computer is off, the vote waits for it
    vote(c, who, ballot, 0)
    return ballot


class FirstEveningFeature(Feature):
    """The simulated first evening of a group on a server: a vote replaces the rules with which it began."""

    usual = ("Ada ask_usual_rules; Ben vote 1; Cyd vote 1; Ada a_day - 1; Dov invite",)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if is_founding_charter(c.council.coming().charter):
            yield OfferedAction(ask_usual_rules, often=3)
