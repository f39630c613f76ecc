"""Test helpers for a federation in which every commune has a delegate, and for reading its pages."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from html import unescape
from pathlib import Path
from typing import Any

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, found_parent, submit_application
from tests.support.pages.page_client import PageClient, open_pages
from tests.vectors.council_histories import accept_anyway, open_ballot

__all__ = ["DelegateFederation", "read_part"]

DELEGATE_DEVICE = 5


class _DatedWorld(World):
    """A council whose teller signs with the time of the test's clock."""

    def epoch(self, time: int = 0) -> ComposedEpoch | None:
        return super().epoch(time or self.clock)


def _found_commune(name: str, now: int, named: bool) -> TieredWorld:
    first, second = Person(f"{name} 1"), Person(f"{name} 2")
    world = _DatedWorld(first, small_charter(name), (Teller(name),), now, named=named)
    world.admit(second, first, named=named)
    return TieredWorld(world, [first, second])


class DelegateFederation(TieredWorld):
    """A federation of communes with these names. In each, the first person is the delegate, the second a substitute.

    named: whether their names, such as `Barn 1`, are in their commune's log.
    """

    def __init__(self, *names: str, rules: str = NEWEST_RULES, named: bool = False, **charter: Any) -> None:
        super().__init__(found_parent(rules=[rules], **{"endorsement": MORE_THAN_HALF, **charter}), VALLEY)
        self.below = []
        for name in names:
            child = _found_commune(name, self.world.clock, named)
            child.decide({"kind": "join", "parent": self.id})
            child.decide(build_mandate(child.world, self.world, *child.people))
            application = submit_application(self.world, self.world.founder, child.world)
            assert self.decide({"kind": "seat", "application": application}, application)["kind"] == "seat"
            self.below.append(child)
            self.seats.append(application)

    def decide(self, effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
        """Let the founders and the first delegates agree to a change; return it as the teller records it."""
        world, council = self.world, self.world.council
        motion = world.move(VALLEY[0], effect, needs)
        voters = [(who, 0) for who in VALLEY[1:]] + [(child.people[0], DELEGATE_DEVICE) for child in self.below]
        for who, device in voters:
            if not council.count(council.pending().motions[motion]).met:
                world.assent(who, motion, device=device)
        world.epoch()
        return council.settled[motion][1]

    def open_vote(self, title: str = "A ferry?", **more: Any) -> bytes:
        """Open a vote for yes or no; return its id.

        more: other fields of `ballot.open`.
        """
        ballot = open_ballot(self.world, self.tellers, {"rule": "majority-simple/1"}, title=title, **more)
        if more.get("hidden"):
            accept_anyway(self.world, self.tellers, ballot)
        return ballot

    def vote(self, place: int, ballot: bytes, choice: str, who: int = 0) -> None:
        """Vote as the person number `who` of the commune `below[place]`, who is its delegate."""
        body: dict[str, Any] = {"ballot": ballot, "revision": 0, "choice": choice}
        state, contents = self.world.council.ballot_box.ballots[ballot], ()
        needs = [ballot]
        for earlier in state.latest(self.seats[place]):
            body |= {"revision": earlier.revision + 1, "replaces": earlier.id}
            needs.append(earlier.id)
        if state.body.hidden:
            salt = seed("salt", f"{place} {who}")[:16]
            body |= {"choice": None, "commitment": compute_commitment(salt, choice), "boxes": 0}
            contents = (Content(b"", seal_boxes((self.world.teller.key,), salt, choice)),)
        author = self.below[place].people[who].device_seed(DELEGATE_DEVICE)
        envelope = self.world.draft(author, "ballot.cast", body, tuple(needs), contents=contents)
        self.world.insert(envelope)
        assert envelope.operation.id in state.casts

    def instruct(self, index: int, ballot: bytes, **instruction: Any) -> None:
        """Let a commune decide how it votes, without delivering that.

        instruction: `split` or `allowed`, and `why`.
        """
        self.below[index].decide({"kind": "instruct", "parent": self.id, "ballot": ballot, **instruction})

    def recall(self, index: int, who: int = 0) -> None:
        """Let a commune recall its person number `who`, without delivering that."""
        child = self.below[index]
        child.decide({"kind": "recall", "parent": self.id, "person": child.people[who].key})

    def deliver(self, index: int, ballot: bytes) -> None:
        """Deliver a commune's latest decisions to the federation, and report them to a ballot."""
        self.bring(index)
        self.tells(index, ballot)

    def hand_up(self, index: int, matter: str, *, handed: bool = True) -> None:
        """Let a commune hand a subject up, or take it back, and deliver that."""
        self.below[index].decide({"kind": "hand-up", "parent": self.id, "matter": matter, "handed": handed})
        self.bring(index)

    @asynccontextmanager
    async def pages(self, home: Path) -> AsyncIterator[PageClient]:
        """Serve the federation's pages from a node that has no commune's log."""
        async with open_pages(home, self.world) as hall:
            yield hall

    def path(self, page: str, id: bytes | None = None) -> str:
        """Return the address of one of the federation's pages, as `PageClient.page` takes it on any node."""
        return f"//c/{format_operation_id(self.id)}{page}{'' if id is None else format_operation_id(id)}"


def read_part(page: str, id: str = "") -> str:
    """Return the text of a page's section with this HTML id, or of all its main part, on one line."""
    match = re.search(rf'<section[^>]* id="{id}".*?</section>' if id else r"<main.*</main>", page, re.DOTALL)
    assert match is not None, id
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", match[0])).split())
