"""Tests of members who replace or reappoint a teller that is online, through the pages of a real node."""

from contextlib import asynccontextmanager
from dataclasses import replace
from types import SimpleNamespace

import pytest
from msgspec import structs

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.queries.tellers.teller_replacements import list_replacements
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES, VERSIONS
from folkmoot_protocol.council.epoch.effects import compose_replacement
from folkmoot_protocol.council.epoch.record import seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import TELLER_DOMAIN, sign
from folkmoot_protocol.log.operation import MAX_DEPS, Content
from tests.attacks.councils import new_tellers
from tests.support.councils.real_charters import (
    DAY,
    FOUR_TELLERS,
    PLAIN,
    Street,
    build_hosted_charter,
    build_setup_charter,
)
from tests.support.councils.small_councils import Person, Teller, build_epoch_operation, seed, wire
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import decide
from tests.vectors.door_cases import SIX, found_with_four_voters

pytestmark = pytest.mark.trio
BARN = Teller("barn")
FOLLOW = 'data-act="followOffer"'


class Dispute:
    """A council of seven. Ada runs the teller, and one of the others has offered to replace it with the barn."""

    def __init__(self, street, pages):
        self.street, self.pages, self.world, self.council = street, pages, street.world, street.council
        self.ada, *self.others = street.people
        self.make_offer(self.council.compose_replacement(new_tellers(self.council, BARN)))

    @property
    def followed(self):
        return self.pages.node.service.get_council(self.council.id)

    def make_offer(self, record):
        seed, contents = self.others[0].device_seed(), (Content(b"", record.data),)
        envelope = self.world.draft(seed, "replacement.offer", {"record": 0}, contents=contents)
        self.world.insert(envelope)
        self.record, self.offer, self.signatures = record, envelope.operation.id, {}

    def ask_to_hand_over(self):
        decide(self.world, self.others, {"kind": "tellers", **new_tellers(self.council, BARN).data()})

    def sign(self, people):
        for who in people:
            signature = self.signatures[who.device()] = sign_replacement(who.device_seed(), self.record.digest)
            self.world.say(who, "replacement.sign", {"offer": self.offer, "signature": signature}, (self.offer,))

    def overtake(self):
        """Let Ada go away or return, and her teller sign an epoch with only that."""
        kind = "member.return" if self.council.head.members[self.street.id(self.ada)].absent else "member.absent"
        act = self.world.say(self.ada, kind, {}, deps=(self.council.branch.links[-1].operation,))
        self.world.insert(self.world.teller.seal(self.council, self.council.compose((act,))))

    def build_epoch(self):
        return build_epoch_operation(
            self.council, self.record, list(self.signatures.items()), self.others[0].device_seed()
        )

    async def ask_step(self, who, what):
        await self.pages.hears()
        status, step = await self.pages.press(who, "/computers/replace", {"what": what})
        assert status == 200, step
        return step

    async def follow(self):
        """Ask the node to follow the offer, whether or not its page has that button. Return whether it did."""
        await self.pages.hears()
        before, page = self.followed.head.digest, await self.pages.page(self.others[0], "/computers")
        status, _ = await self.pages.post(self.others[0], "/computers/follow", wire(self.build_epoch()))
        assert status == (200 if FOLLOW in page else 403)
        assert self.followed.head.digest == (self.record.digest if status == 200 else before)
        assert not self.pages.node.service.count_new_rivals(self.council.id)
        return status == 200


@asynccontextmanager
async def open_dispute(home, keys=None, **charter):
    street = Street(build_setup_charter(**charter), 7)
    async with open_pages(home, street.world, keys=keys) as pages:
        yield Dispute(street, pages)


@pytest.mark.parametrize(
    "rules", [pytest.param(one, marks=() if one == NEWEST_RULES else pytest.mark.long) for one in sorted(VERSIONS)]
)
async def test_teller_cannot_void_the_signatures_that_replace_it(tmp_path, rules):
    async with open_dispute(tmp_path, rules=[rules]) as dispute:
        dispute.ask_to_hand_over()
        offer = format_operation_id(dispute.offer)
        for who in dispute.others[:4]:
            assert (await dispute.ask_step(who, offer))["digest"] == dispute.record.digest.hex()
            dispute.sign([who])
            dispute.overtake()
        assert not await dispute.follow()
        assert "have signed a change" in await dispute.pages.page(dispute.others[4])
        dispute.sign(dispute.others[4:5])
        assert not (await dispute.ask_step(dispute.others[4], offer))["number"], "signing publishes no rival"
        assert "Ada is away" in await dispute.pages.page(dispute.others[5], "/computers")
        assert await dispute.follow()
        assert [teller.key for teller in dispute.followed.head.tellers] == [BARN.key]
        assert "have signed a change" not in await dispute.pages.page(dispute.others[4])


async def test_signatures_from_before_a_teller_came_back_have_to_be_repeated(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        dispute.sign(dispute.others[:4])
        dispute.overtake()
        dispute.sign(dispute.others[4:])
        assert not await dispute.follow()
        for who in dispute.others[:3]:
            dispute.sign([who])
            dispute.overtake()
        assert await dispute.follow()


def hand_over(dispute):
    dispute.ask_to_hand_over()
    dispute.world.epoch()


def pass_motion(dispute):
    dispute.street.agree({"kind": "office", "office": "Cook", "members": [dispute.street.id(dispute.ada)]})


def vote(dispute, voters=3):
    ballot = dispute.street.open(dispute.others[0], PLAIN)
    dispute.street.vote(ballot, dispute.others[:voters], "yes")
    for _ in range(3):
        dispute.street.wait(2 * DAY)
    assert ballot in dispute.council.head.decided


def let_two_weeks_pass(dispute):
    dispute.world.clock += 14 * DAY


@pytest.mark.slow
@pytest.mark.parametrize("event", [hand_over, pass_motion, vote, let_two_weeks_pass])
async def test_kept_signatures_undo_no_later_decision(tmp_path, event):
    async with open_dispute(tmp_path) as dispute:
        dispute.overtake()
        dispute.sign(dispute.others)
        event(dispute)
        dispute.sign(dispute.others)
        assert not await dispute.follow()
        assert [one.state for one in list_replacements(dispute.pages.node.service, dispute.followed)] == ["lapsed"]


async def test_vote_of_a_few_does_not_end_an_offer(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        vote(dispute, voters=2)
        dispute.sign(dispute.others)
        assert await dispute.follow()


async def test_offer_dated_ahead_does_not_keep_signatures_alive(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        dispute.world.clock += 300 * DAY
        dispute.make_offer(dispute.record)
        dispute.world.clock -= 300 * DAY
        dispute.overtake()
        dispute.sign(dispute.others[:4])
        dispute.world.clock += 300 * DAY
        dispute.sign(dispute.others[4:])
        assert not await dispute.follow()


async def test_two_thirds_of_an_old_roll_are_not_followed(tmp_path):
    """Any member can admit here, so the roll grows without a decision that would end the offer."""
    thresholds = {
        **build_setup_charter().data()["thresholds"],
        "admission": build_hosted_charter().data()["thresholds"]["admission"],
    }
    async with open_dispute(tmp_path, thresholds=thresholds) as dispute:
        request = dispute.world.request(dispute.world.invite(dispute.ada), Person("Newcomer"))
        decide(dispute.world, [dispute.ada], {"kind": "admit", "request": request}, (request,))
        dispute.world.epoch()
        assert len(dispute.council.head.members) == 8
        dispute.sign(dispute.others[:5])
        assert not await dispute.follow()
        dispute.sign(dispute.others[5:])
        assert await dispute.follow()


async def test_record_that_nodes_would_refuse_is_not_followed(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        record = dispute.record
        dispute.make_offer(
            seal_epoch(dispute.council.head, record.basis, list(record.effects), replace(record.state, members={}))
        )
        dispute.overtake()
        dispute.sign(dispute.others)
        assert not await dispute.follow()


async def test_node_that_missed_the_signatures_finds_them_in_the_rival_epoch(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        dispute.ask_to_hand_over()
        dispute.overtake()
        await dispute.pages.hears()
        dispute.signatures = {
            who.device(): sign_replacement(who.device_seed(), dispute.record.digest) for who in dispute.others
        }
        await dispute.pages.node.service.submit([wire(dispute.build_epoch())])
        assert await dispute.follow()


async def test_members_reappoint_four_tellers_with_one_offer(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        dispute.street.choose_four_tellers()
        tellers, ben = dispute.council.head.tellers, dispute.others[0]
        dispute.make_offer(dispute.council.follows(bytes.fromhex((await dispute.ask_step(ben, "same"))["record"])))
        for who in dispute.others[:5]:
            assert parse_operation_id((await dispute.ask_step(who, "same"))["offer"]) == dispute.offer
            dispute.sign([who])
        number = (await dispute.ask_step(ben, "same"))["number"]
        assert "the same counting computers again" in await dispute.pages.page(ben, "/computers")
        await dispute.pages.post(ben, "//operations", wire(dispute.build_epoch()))
        assert (dispute.followed.head.tellers, dispute.followed.head.replaced) == (tellers, number)


@pytest.mark.slow
@pytest.mark.parametrize("is_overtaken", [False, True])
async def test_no_one_is_led_to_an_offer_whose_epoch_no_operation_could_publish(tmp_path, is_overtaken):
    async with open_dispute(tmp_path) as dispute:
        hand_over(dispute)
        dispute.world.tellers = (BARN,)
        basis = [dispute.world.say(dispute.ada, "merge", {}) for _ in range(MAX_DEPS + 1)]
        dispute.make_offer(compose_replacement(dispute.council.head, new_tellers(dispute.council, BARN), basis))
        if is_overtaken:
            dispute.overtake()
        dispute.sign(dispute.others[:3])
        assert (await dispute.ask_step(dispute.others[3], "same"))["record"]


async def test_no_one_is_led_to_an_offer_with_other_addresses(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        hand_over(dispute)
        change = new_tellers(dispute.council, BARN)
        change.tellers[0] = structs.replace(change.tellers[0], addresses=["/ip4/127.0.0.1/tcp/9"])
        dispute.make_offer(dispute.council.compose_replacement(change))
        assert (await dispute.ask_step(dispute.others[1], "same"))["record"]


def claim_node(council, node):
    """Return a change of tellers to an impostor's key, under the name of someone else's node."""
    impostor = Teller("impostor")
    possession = sign(impostor.seed, TELLER_DOMAIN, encode([council.id, impostor.key, node]))
    return TellersChange("1", [TellerKeys(impostor.key, node, possession)], council.head.tellers_digest())


async def test_agreeing_to_a_motion_signs_no_offer_with_another_key_for_its_computer(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        hand_over(dispute)
        change, ben = new_tellers(dispute.council, Teller("mill")), dispute.others[1]
        dispute.world.clock += 2 * DAY
        motion = dispute.world.move(ben, change.data())
        dispute.make_offer(dispute.council.compose_replacement(claim_node(dispute.council, change.tellers[0].node)))
        await dispute.pages.hears()
        _, step = await dispute.pages.press(ben, "/computers/sign", {"motion": format_operation_id(motion)})
        assert not step["digest"]
        assert change.tellers[0].key.hex() in step["record"]


async def test_pages_give_the_signatures_for_a_replacement_as_a_minimum(tmp_path):
    async with open_dispute(tmp_path, visibility="public") as dispute:
        hand_over(dispute)
        ben = dispute.others[1]
        dispute.world.clock += 2 * DAY
        motion = dispute.world.move(ben, new_tellers(dispute.council, Teller("mill")).data())
        await dispute.pages.hears()
        for path in "/computers", f"/m/{format_operation_id(motion)}":
            assert "once at least 5 of 7 agree" in await dispute.pages.page(ben, path)


async def test_choosing_this_computer_agrees_to_no_motion_that_also_names_others(tmp_path):
    async with open_dispute(tmp_path, visibility="public") as dispute:
        ben, council = dispute.others[0], dispute.council
        await dispute.pages.hears()
        _, offer = await dispute.pages.press(ben, "/computers", {})
        own = TellerKeys(*(bytes.fromhex(offer[name]) for name in ("key", "node", "possession")))
        others, old = new_tellers(council, *FOUR_TELLERS[:3]).tellers, council.head.tellers_digest()
        dispute.world.move(dispute.ada, TellersChange("4", [own, *others], old).data())
        motion = dispute.world.move(dispute.ada, TellersChange("1", [own], old).data())
        await dispute.pages.hears()
        _, offer = await dispute.pages.press(ben, "/computers", {})
        assert len(council.pending().motions) == 2
        assert offer["motion"] == format_operation_id(motion)


async def test_offer_of_another_key_in_the_name_of_this_computer_cannot_be_signed(tmp_path):
    async with open_dispute(tmp_path, NodeKeys(seed("node", "attic"), seed("teller", "attic"))) as dispute:
        hand_over(dispute)
        change = claim_node(dispute.council, dispute.pages.node.service.node)
        dispute.make_offer(dispute.council.compose_replacement(change))
        await dispute.pages.hears()
        page = await dispute.pages.page(dispute.others[1], "/computers")
        assert "Do not sign this change" in page
        assert "collects signatures" not in page
        assert 'data-act="signOffer"' not in page


async def test_one_member_keeps_only_a_few_overtaken_offers_open_and_cannot_end_one_that_others_signed(tmp_path):
    async with open_dispute(tmp_path) as dispute:
        dispute.sign(dispute.others[1:2])
        for _ in range(7):
            dispute.make_offer(dispute.council.compose_replacement(new_tellers(dispute.council, BARN)))
            dispute.overtake()
        await dispute.pages.hears()
        states = [one.state for one in list_replacements(dispute.pages.node.service, dispute.followed)]
        assert states == ["open", *["lapsed"] * 3, *["open"] * 4]


async def test_an_offer_is_incomplete_until_most_members_with_a_vote_have_signed(tmp_path):
    world = found_with_four_voters()
    async with open_pages(tmp_path, world) as pages:
        dispute = Dispute(SimpleNamespace(world=world, council=world.council, people=SIX), pages)
        for people, count in ((SIX[:4], (4, 5)), (SIX[4:5], (5, 4))):
            dispute.sign(people)
            await pages.hears()
            (offer,) = list_replacements(pages.node.service, dispute.followed)
            assert (offer.signed, offer.needed) == count
