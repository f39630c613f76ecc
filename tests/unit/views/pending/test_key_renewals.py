"""Tests of a member with a new phone, who is locked out until someone admits it: everyone is asked, in each list of
open tasks.
"""

from html import unescape
from pathlib import Path

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import get_member_actions
from folkmoot.web.auth.new_phones import NewPhone
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.attacks.councils import membership, revoke
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CYD = map(Person, ("Ada", "Ben", "Cyd"))


async def test_all_members_are_asked_about_a_new_phone_until_one_admits_it(tmp_path: Path) -> None:
    world = World(ADA, named=True)
    admit_member(world, BEN, [ADA])
    admit_member(world, CYD, [ADA, BEN])
    ben, cyd = (membership(world, who) for who in (BEN, CYD))
    message = enrolment_message(ben, BEN.key, BEN.device(1))
    grant, possession = sign(BEN.seed, ENROLMENT_DOMAIN, message), sign(BEN.device_seed(1), POSSESSION_DOMAIN, message)
    async with open_pages(tmp_path, world) as hall:
        hall.hall.new_phones.add_phone(NewPhone(ben, BEN.device(1), grant, possession))
        hall.node.service.signal_change()
        page = unescape(await hall.page(CYD))
        assert page.count("Ben has a new phone.") == 1
        assert "Nothing is waiting for you." not in page
        assert "There is a new phone in your name. Is it yours?" in await hall.page(BEN)
        mail = build_digest(hall.hall, "hall@example.org", cyd, Mailbox(world.council.id, "cyd@example.org", "en"))
        assert mail is not None
        assert "Ben has a new phone." in mail[0].get_content()
        push = build_push_message(hall.hall, CYD.device(), (), world.clock, Language())
        assert push.today, "it cannot wait for tomorrow"
        (turn,) = list_inbox_items(hall.node.service, world.council, cyd)
        assert (turn.kind, turn.page, turn.command) == ("phone", "#today", "moot hall")
        world.say(
            ADA, "device.enrol", {"membership": ben, "device": BEN.device(1), "grant": grant, "possession": possession}
        )
        await hall.hears()
        assert list_inbox_items(hall.node.service, world.council, cyd) == []
        assert not get_member_actions(hall.node.service, world.council, format_operation_id(BEN.device(1)), cyd).allowed
        assert "new phone" not in await hall.page(CYD)


async def test_new_phone_that_one_council_has_removed_no_longer_waits_in_another(tmp_path: Path) -> None:
    street, garden = World(ADA, named=True), World(BEN, small_charter("Garden"), named=True)
    admit_member(street, BEN, [ADA])
    in_garden, in_street = (BEN.enrolment(membership(world, BEN), 1) for world in (garden, street))
    del in_garden["person"], in_street["person"]
    street.say(ADA, "device.enrol", {"membership": membership(street, BEN), **in_street})
    street.epoch()
    async with open_pages(tmp_path, street) as hall:
        await hall.node.service.submit([wire(one) for one in garden.said])
        council = hall.node.service.councils[garden.council.id]
        hall.hall.new_phones.add_phone(NewPhone(membership(garden, BEN), **in_garden))
        assert [one.device for one in hall.hall.list_new_phones(council)] == [BEN.device(1)]
        revoke(street, BEN, 1)
        street.epoch()
        await hall.node.service.submit([wire(one) for one in street.said])
        assert hall.hall.list_new_phones(council) == []
        assert hall.hall.is_device_locked_out(BEN.device(1))
