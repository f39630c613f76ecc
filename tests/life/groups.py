"""Groups among neighbours: a member chooses someone, who joins without an invitation."""

from collections.abc import Iterator

from folkmoot_protocol.council.operations.kinds import Choose
from tests.life.commune import NAMES, Commune, ImpossibleAction
from tests.life.feature import Feature, OfferedAction

__all__ = ["GroupsFeature"]


def choose(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks a neighbour to join the group"""
    free = [name for name in NAMES if c.member(name) is None and name not in c.asking]
    if not c.council.charter.chooses or not free:
        raise ImpossibleAction("there is nobody to ask")
    return c.chooses(who, free[how % len(free)])


def accept(c: Commune, _: str, on: bytes, __: int) -> bytes:
    """(a neighbour who was asked accepts)"""
    return c.accepts(on)


def ask_no_more(c: Commune, who: str, on: bytes, _: int) -> None:
    """no longer asks the neighbour"""
    c.say(who, "council.uninvite", {"invitation": on}, on)


class GroupsFeature(Feature):
    """A simulated group whose members choose neighbours. Those who accept join once enough members agree."""

    of = ("folkmoot.features.group.pages",)
    usual = (
        "Ada choose; Ben accept 1; Ada agree 2; Ben agree 2; Cyd agree 2",
        "Ada choose; Ben ask_no_more 1; Ben accept 1",
    )
    outside = (accept,)

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        if not c.council.charter.chooses:
            return
        yield OfferedAction(choose, often=2)
        for id, invitation in c.council.pending().invitations.items():
            if isinstance(c.council.invitations.invites[id], Choose) and not (invitation.used or invitation.withdrawn):
                yield OfferedAction(accept, id, 2)
                yield OfferedAction(ask_no_more, id)
