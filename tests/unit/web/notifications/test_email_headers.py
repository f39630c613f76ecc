"""Titles and addresses stay text in the headers of an email."""

from email import message_from_bytes

import pytest

from folkmoot.errors import Refused
from folkmoot.web.notifications.email_delivery import Mailboxes
from folkmoot.web.notifications.email_digests import send_emails
from tests.attacks.councils import membership
from tests.support.pages.phone_requests import ADA, BEN, DAY, found_council, open_hall

pytestmark = pytest.mark.trio


class Outbox(list):
    sender = "hall@hall.test"
    is_paused = False

    async def send(self, message):
        self.append(message_from_bytes(message.as_bytes()))


async def collect_emails(folder, title):
    """Return the emails that Ada gets after Ben has shared a draft with this title."""
    world = found_council(clock=(found_council().clock // DAY + 2) * DAY + DAY // 2)
    outbox = Outbox()
    async with open_hall(folder, world) as pages:
        pages.hall.save_time_zone("UTC")
        ada = membership(world, ADA)
        boxes = pages.hall.mailboxes
        boxes.verify_digits(ada, boxes.start_verification(ada, world.council.id, "ada@a.test", "en").digits)
        await send_emails(pages.hall, outbox)
        draft = world.proposal(BEN, title)
        world.say(BEN, "talk.draft", {"on": draft, "draft": True}, (draft,))
        await pages.hears()
        world.clock += 7_200_000
        await send_emails(pages.hall, outbox)
    assert outbox
    return outbox


async def test_a_title_adds_no_header_and_no_link(tmp_path):
    title = "=?utf-8?q?x=0AReply-To=3Ab=40b=2Etest=0A=0Ahttps=3A//b=2Etest?="
    for email in await collect_emails(tmp_path, title):
        assert (email["Reply-To"], b"https://b.test" in email.get_payload(decode=True)) == (None, False)


async def test_an_address_cannot_encode_several_recipients(tmp_path):
    address = "=?utf-8?q?x=40b.test=2Cy=40b.test=2Cz?=@a.test"
    with pytest.raises(Refused, match="not an email address"):
        Mailboxes(tmp_path / "mail.json").start_verification(bytes(32), bytes(32), address, "en")
