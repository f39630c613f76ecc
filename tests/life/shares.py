"""Voting shares in simulated communes."""

from collections.abc import Iterator

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SHARES_RULES, VERSIONS
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction

__all__ = ["SharesFeature"]


def allow_shares(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes the rules of flat owners, who vote by shares"""
    old = c.council.coming().charter
    if old.ballots.classes is not None or old.shares is not None:
        raise ImpossibleAction("these rules do not allow it")
    others = [rule for rule in old.rules if rule not in {*VERSIONS, ASSEMBLY_RULES}]
    assembly = build_assembly_rules(SUGGESTED_RULES["owners-de"]._replace(notice=1, counts="shares"))
    rules = [NEWEST_RULES, *others, ASSEMBLY_RULES, SHARES_RULES]
    charter = {**old.data(), "rules": rules, "assembly": assembly, "shares": how % 2}
    return c.say(who, "motion.move", {"effect": {"kind": "charter", "charter": charter, "replaces": old.digest()}})


def set_shares(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """proposes everyone's shares: one member gets 600, 200 or none, and the others 100"""
    if c.council.charter.shares is None:
        raise ImpossibleAction("there are no shares")
    shares = [[member, (600, 200, 0)[how % 3] if member == on else 100] for member in c.council.head.members]
    return c.say(who, "motion.move", {"effect": {"kind": "shares", "shares": shares}})


class SharesFeature(Feature):
    """The simulated shares: members introduce and change them."""

    usual = (
        "Ada allow_shares; Ben agree 1; Cyd agree 1; Ada set_shares Dov; Ben agree 4; Cyd agree 4; "
        "Ben set_shares Ben; Ada agree 7; Cyd agree 7; Dov agree 7",
        "Ada allow_shares - 1; Ben agree 1; Cyd agree 1; Ada set_shares Dov 2; Ben agree 4; Cyd agree 4; "
        "Dov propose; Ada agree 7; Ada ask; Ben vote 9; Cyd vote 9; Ada a_day - 2",
    )

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if c.council.charter.shares is None:
            yield OfferedAction(allow_shares)
        else:
            yield from (OfferedAction(set_shares, member) for member in c.council.head.members)
