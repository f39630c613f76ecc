"""On a member's node, with no teller in reach, people learn in time that their lists may be lost."""

import re

import pytest
import trio

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.testing import node_at, settled
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.unclear_assents import list_assent_notes
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.network.councils import keys_of
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.tallies import DELEGATE, Tree, found_commune, found_federation
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = [pytest.mark.trio, pytest.mark.slow]

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
MINUTE = 60_000
MISSING = "Enough of us answered, but we have no confirmation that our answers have reached "


class Scene:
    """Mill in Region, or in District there. Its sole teller is the computer of the member `owner`."""

    def __init__(self, *, has_district=False):
        self.region = found_federation("Region")
        parent = found_federation("District", self.region) if has_district else self.region
        self.mill = found_commune("Mill", parent, 7)
        found_commune("Barn", self.region, 3)
        self.delegate = self.mill.people[0]
        self.member = self.mill.people[1]
        self.owner = Person(self.mill.world.teller.name)
        self.mill.world.admit(self.owner, *self.mill.people)
        self.tree = Tree(self.region)
        self.ballot = self.tree.ask(ROOFERS)
        self.pages = None

    def open(self, folder):
        return open_pages(folder, self.mill.world, keys=NodeKeys(self.member.node_seed, seed("teller", "elsewhere")))

    def answer(self, *places):
        for place in places:
            self.mill.answer(place, self.ballot, [place % 4])

    def fetch(self, node):
        for tier in self.tree.tiers:
            node.service.submit_at_once(tier.world.said)

    def look(self, time=0):
        """Move the clock on, and return the kind and urgency of what the owner, the delegate and a member are told."""
        self.tree.go_to(max(time, self.tree.now))
        self.fetch(self.pages.node)
        return [self._find_item(one) for one in (self.owner, self.delegate, self.member)]

    def _find_item(self, person):
        service = self.pages.node.service
        items = list_inbox_items(service, service.councils[self.mill.id], membership(self.mill.world, person))
        return next(((one.kind, one.urgency) for one in items if one.kind.startswith("tally-")), None)

    async def read_now(self, person):
        return plain_page_text(await self.pages.page(person, "/"))

    async def read_linked_page(self):
        """Follow the delegate's link from *Now* to the question in the parent."""
        now = await self.pages.page(self.delegate, "/")
        parent = format_operation_id(self.mill.parent.id)
        (link,) = set(re.findall(f'href="(/c/{parent}/[a-z]+/{format_operation_id(self.ballot)})"', now))
        return plain_page_text(await self.pages.page(self.delegate, f"/{link}", device=DELEGATE))

    def list_notes(self):
        service = self.pages.node.service
        me = membership(self.mill.world, self.member)
        return [one.words for one in list_assent_notes(service, service.councils[self.mill.id], me)]

    def is_pushed_at_once(self, person):
        hall = self.pages.hall
        message = build_push_message(hall, person.device(), (), 0, hall.load_language("en"))
        return message.today and any(name.startswith("tally-") for name in message.names)


NOTHING = [None, None, None]
WARNED = [("tally-waits", 2), ("tally-waits", 2), ("tally-waits", 6)]


async def test_the_owner_is_reminded_and_everyone_is_warned_until_the_tally_has_arrived(tmp_path):
    scene = Scene()
    mill = scene.mill
    closing = scene.tree.closing
    scene.answer(1, 2)
    async with scene.open(tmp_path / "member") as scene.pages:
        assert scene.look(closing - DAY - MINUTE) == NOTHING
        assert scene.look(closing - DAY) == [("tally-ahead", 2), None, None]
        assert "Your computer counts the answers after that" in await scene.read_now(scene.owner)
        assert scene.is_pushed_at_once(scene.owner)
        assert scene.look(closing + HOUR) == NOTHING  # Too few have answered.
        scene.answer(3)
        assert scene.look(closing + HOUR + 10 * MINUTE) == NOTHING
        assert scene.look(closing + 2 * HOUR) == WARNED
        assert f"{MISSING}Region. They can arrive until" in await scene.read_now(scene.member)
        assert "Make sure that you have voted there for us" in await scene.read_now(scene.delegate)
        assert scene.is_pushed_at_once(scene.delegate)

        # The teller's own node starts just before the deadline, and records the tally, but cannot deliver it.
        scene.tree.go_to(scene.tree.ballot.body.deadline - 4000)
        async with node_at(tmp_path / "hall", keys=keys_of(mill.world.teller), clock=lambda: mill.world.clock) as hall:
            scene.fetch(hall)
            hall.teller.resume_signing(mill.id)
            with trio.fail_after(60):
                await settled(hall, lambda: bool(hall.service.councils[mill.id].head.tallies))
            for id in list(hall.service.councils[mill.id].dag.ids):
                mill.world.insert(hall.service.find_envelope(mill.id, id))
        assert scene.look(scene.tree.now + HOUR) == WARNED  # Region is in overtime.
        page = await scene.read_linked_page()
        assert "Tick everything that suits you" in page
        assert "only counts if the answers in Mill do not" in page
        scene.tree.work()
        assert scene.look() == NOTHING
        scene.tree.count()
        assert (scene.look(), scene.list_notes()) == (NOTHING, [])


async def test_lists_are_followed_through_a_middle_tier_and_their_loss_is_told(tmp_path):
    scene = Scene(has_district=True)
    mill = scene.mill
    district = mill.parent
    scene.answer(1, 2, 3)
    scene.tree.go_to(scene.tree.closing)
    mill.recount(scene.ballot)
    mill.world.epoch()
    async with scene.open(tmp_path) as scene.pages:
        assert scene.look(scene.tree.closing + HOUR) == WARNED
        assert f"{MISSING}District." in await scene.read_now(scene.member)
        assert "Tick everything that suits you" in await scene.read_linked_page()
        carry_all(district.world, mill.world, mill.seat)
        district.world.epoch()
        district.is_off = True
        assert scene.look()[2] == WARNED[2]
        assert f"{MISSING}Region." in await scene.read_now(scene.member)
        scene.tree.count()
        assert scene.look() == NOTHING
        assert scene.list_notes() == [
            "Enough of us answered, but our answers were not counted: they did not reach Region before voting ended."
        ]
