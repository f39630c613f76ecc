"""The use of apps in simulated communes: HTML files that came with a proposal, in which members write entries."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.app.queries import list_app_entries
from tests.life.commune import Commune
from tests.life.feature import Deed, Feature, OfferedAction
from tests.life.proposal_model import find_text, get_proposal

__all__ = ["AppsFeature"]


def bring_cake(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """says in the app that they bring a cake"""
    body = {"on": on, "version": find_text(c, get_proposal(c, on)).id, "word": "bring", "title": 0}
    return c.say(who, "app.say", body, on, body["version"], texts=(f"Cake {how}",))


def erase_cake(c: Commune, who: str, on: bytes, _: int) -> None:
    """deletes their entry in the app"""
    c.say(who, "talk.erase", {"operation": on, "attachments": [0]}, on)


class AppsFeature(Feature):
    """The simulated use of apps that are attached to proposals: members write and delete entries in them."""

    of = ("folkmoot.features.app",)
    usual = (
        "Ada propose; Ben bring_cake 1; Cyd bring_cake 1; Ben erase_cake 2",
        "Ada propose; Ben agree 1; Cyd agree 1; Ben bring_cake 1; Ada change 1; Dov bring_cake 1; Ben agree 5; Cyd agree 5; Dov bring_cake 1",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {bring_cake: erase_cake}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        for proposal in c.council.discussion.proposals.values():
            if not c.council.withdrawn(proposal.id):
                yield OfferedAction(bring_cake, proposal.id)

    def shows(self, c: Commune) -> Iterator[str]:
        for proposal in c.council.discussion.proposals:
            for entry in list_app_entries(c.shelf, c.council, proposal):
                if not entry.erased:
                    yield f"{entry.author}: {entry.title}"
