"""Tests of the notifications and emails about messages, through a local push service and mail server."""

import json
import threading
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from datetime import datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import trio
import trio.testing

from folkmoot.web.notifications import push_messages
from folkmoot.web.notifications.email_delivery import MailServer
from folkmoot.web.notifications.email_digests import send_emails
from folkmoot.web.notifications.push_messages import (
    find_next_message_time,
    keep_sending_push_messages,
    send_push_messages,
)
from folkmoot.web.notifications.web_push import PushSender
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id as text_id
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages
from tests.support.services.notification_services import (
    FakeMailServer,
    FakePushService,
    Phone,
    encode_base64,
    encode_point,
)
from tests.vectors.council_histories import PunctualWitness, open_ballot

pytestmark = pytest.mark.trio
ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
MINUTE, ZONE = 60_000, "Europe/Berlin"
MENTIONED = "Cleo has mentioned you."


def in_march(day: int, hour: int) -> int:
    return 1000 * round(datetime(2027, 3, day, hour, tzinfo=ZoneInfo(ZONE)).timestamp())


class Street:
    """A council with one talk by Ben, whose hall notifies Ada."""

    def __init__(self, home: Path, push: FakePushService, mail: FakeMailServer) -> None:
        self.home, self.push, self.mail, self.phone, self.world = home, push, mail, Phone(), World(named=True)
        admit_member(self.world, BEN, [ADA])
        admit_member(self.world, CLEO, [ADA, BEN])
        self.world.clock = in_march(27, 8)
        self.talk = self.world.say(BEN, "talk.open", {"title": 0}, texts=("Slugs",))
        self.members = self.world.council.head.persons()

    @asynccontextmanager
    async def run(self, *, subscribe: bool = True) -> AsyncIterator[World]:
        async with open_pages(self.home, self.world) as self.pages:
            self.hall = hall = self.pages.hall
            hall.storage.zone = ZONE
            hall.push_subscriptions._now = hall.mailboxes._now = lambda: self.world.clock / 1000
            hall.mail_server = MailServer(f"smtp://127.0.0.1:{self.mail.server_address[1]}", "hall@mill.example")
            if subscribe:
                await self.subscribe()
            yield self.world

    async def press(self, path: str, **data: Any) -> None:
        await self.pages.hears()
        assert (await self.pages.press(ADA, path, data))[0] == 200

    async def subscribe(self) -> None:
        keys = {"point": encode_base64(encode_point(self.phone.key)), "secret": encode_base64(self.phone.secret)}
        await self.press("/bell", address="https://fcm.googleapis.com/fcm/send/ada", **keys)

    async def give_address(self) -> None:
        await self.press("/mail", address="ada@home.example")
        await self.press("/mail/digits", digits=next(filter(str.isdigit, self.mail.came.get().get_content().split())))

    def write(self, who: Person, text: str, on: bytes = b"", **more: Any) -> bytes:
        on = on or self.talk
        return self.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,), **more)

    async def hear(self, minutes: int = 0) -> str:
        """Let time pass, and return the text of the phone's alert to messages, if it gets one."""
        self.world.clock += minutes * MINUTE
        await self.pages.hears()
        self.push.came.clear()
        await send_push_messages(self.hall, PushSender(b"seed"), self.push.connect)
        self.alerts = [one for *_, body in self.push.came if (one := json.loads(self.phone.opens(body)))["tag"]]
        return " | ".join(f"{one['title']} {one['body']}".strip() for one in self.alerts)

    async def read_mail(self, minutes: int = 0) -> str:
        self.world.clock += minutes * MINUTE
        await self.pages.hears()
        await send_emails(self.hall, self.hall.mail_server)
        return "" if self.mail.came.empty() else self.mail.came.get().get_content().replace("\u200b", "")


@pytest.fixture
def street(tmp_path: Path) -> Iterator[Street]:
    with FakePushService() as push, FakeMailServer() as mail:
        for server in (push, mail):
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield Street(tmp_path, push, mail)
        push.shutdown()
        mail.shutdown()


async def test_what_is_addressed_to_a_member_is_notified_at_once_without_words(street: Street) -> None:
    async with street.run() as world:
        own, text = street.write(ADA, "Ducks."), world.proposal(ADA)
        tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
        ballot = open_ballot(world, tellers, {"rule": "consent/1"}, deadline=world.clock + 3000 * MINUTE)
        for kind, body, words, expected in [
            ("comment.write", {"on": own, "text": 0}, "Geese.", "Cleo has replied to you."),
            ("comment.write", {"on": text, "text": 0}, "✗ Too dear.", "Cleo has replied to you."),
            ("proposal.suggest", {"on": text, "text": 0}, "Two stoves.", "Cleo suggests a change to your text."),
            (
                "ballot.cast",
                {"ballot": ballot, "revision": 0, "choice": "block", "reason": 0},
                "Smoke.",
                "Cleo cannot live with it",
            ),
            ("talk.touch", {"on": world.proposal(BEN), "touched": True, "text": 0}, "@Ada knows why.", MENTIONED),
            ("talk.open", {"title": 0}, "Bins", "Cleo wants to talk."),
            ("comment.write", {"on": street.talk, "text": 0}, "Beer, @ada?", MENTIONED),
        ]:
            assert await street.hear(10) == ""
            id = world.say(CLEO, kind, body, tuple(v for v in body.values() if isinstance(v, bytes)), texts=(words,))
            assert await street.hear() == expected, words
        assert street.alerts[0]["path"] == f"/c/{text_id(world.council.id)}/t/{text_id(street.talk)}#{text_id(id)}"


async def test_flood_causes_one_alert_in_ten_minutes_even_across_a_restart(street: Street) -> None:
    async with street.run() as world:
        street.write(CLEO, "@Ada!")
        assert await street.hear() == MENTIONED
        street.write(CLEO, "@Ada!", world.say(CLEO, "talk.open", {"title": 0}, texts=("More",)))
        assert await street.hear(1) == ""
        street.write(BEN, "@Ada, the gate is open.")
        assert await street.hear() == f"Ben has mentioned you. {MENTIONED}"
        street.write(CLEO, "@Ada!!")
    async with street.run(subscribe=False):
        assert [await street.hear(minutes) for minutes in (8, 1, 60)] == ["", MENTIONED, ""]


async def test_edits_quotations_and_hidden_or_erased_messages_alert_no_one(street: Street) -> None:
    async with street.run() as world:
        plain, rude, slip = (street.write(CLEO, text) for text in ("Hello.", "Go away, @Ada.", "@Ada, oops."))
        world.say(CLEO, "talk.edit", {"on": plain, "text": 0}, (plain,), texts=("Hello, @Ada.",))
        world.say(BEN, "talk.hide", {"on": rude, "hidden": True, "reason": 0}, (rude,), texts=("Rude.",))
        world.say(CLEO, "talk.erase", {"operation": slip, "attachments": [0]}, (slip,))
        street.write(CLEO, "> @Ada has the key.\n\nWhich key?")
        assert await street.hear() == ""


async def test_other_messages_are_notified_hourly_in_followed_topics(street: Street) -> None:
    written = "Cleo has written in the discussion."
    async with street.run() as world:
        street.write(CLEO, "Before.")
        assert await street.hear() == ""
        await street.press("/bell/topic", on=text_id(street.talk), followed=True)
        assert await street.hear() == ""
        street.write(CLEO, "After.")
        assert await street.hear() == written
        street.write(CLEO, "Mondays.", world.say(ADA, "talk.open", {"title": 0}, texts=("Bins",)))
        assert [await street.hear(minutes) for minutes in (59, 1, 60)] == ["", written, ""]


async def test_silenced_topics_and_muted_members_are_stored_only_while_a_phone_is_notified(street: Street) -> None:
    async with street.run() as world:
        await street.press("/bell/topic", on=text_id(street.talk), followed=False)
        world.say(BEN, "talk.open", {"title": 0}, texts=("Bins",))
        street.push.status = 410  # The address has expired, and the browser gets another.
        await street.hear()
        street.push.status = 201
        await street.subscribe()
        await street.press("/unread", member=text_id(street.members[CLEO.key]), muted=True)
        street.write(BEN, "@Ada?")
        world.say(CLEO, "talk.open", {"title": 0}, texts=("@Ada!",))
        assert await street.hear() == "Ben wants to talk."
        assert "the server stores whom you mute" in await street.pages.page(ADA, "/me?show=notifications")
        await street.press("/bell")
        await street.press("/bell/topic", on=text_id(street.talk), followed=True)
        assert (street.hall.local.config.hall_path / "bells.json").read_text() == "{}"


async def test_messages_wait_at_night_and_wake_a_hosted_council_in_the_morning(street: Street) -> None:
    async with street.run() as world:
        world.clock = in_march(27, 22)  # Summer time begins in this night.
        street.write(CLEO, "@Ada?")
        assert await street.hear() == ""
        assert await street.hear(180) == ""
        assert find_next_message_time(street.hall) == in_march(28, 7)
    world.clock = in_march(28, 7)
    async with street.run(subscribe=False):
        assert await street.hear() == MENTIONED
        assert find_next_message_time(street.hall) > world.clock


async def test_running_hall_sends_what_became_due_while_its_computer_slept(
    street: Street, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert push_messages._CLOCK_SECONDS + push_messages._UNDO_SECONDS < 60
    monkeypatch.setattr(push_messages, "_CLOCK_SECONDS", 0.05)
    monkeypatch.setattr(push_messages, "_UNDO_SECONDS", 0)
    async with street.run() as world, trio.open_nursery() as nursery:
        world.clock = in_march(27, 23)
        street.write(CLEO, "@Ada?")
        await street.pages.hears()
        nursery.start_soon(keep_sending_push_messages, street.hall, street.push.connect)
        await trio.testing.wait_all_tasks_blocked()
        world.clock = in_march(28, 9)
        assert await trio.to_thread.run_sync(street.push.first.wait, 60)
        nursery.cancel_scope.cancel()
    assert json.loads(street.phone.opens(street.push.came[0][2]))["title"] == MENTIONED


async def test_backdated_message_is_notified_when_it_arrives(street: Street) -> None:
    async with street.run() as world:
        written_at = world.clock
        street.write(BEN, "@Ada?")
        assert await street.hear(30 * 24 * 60) == "Ben has mentioned you."
        now, world.clock = world.clock, written_at
        street.write(CLEO, "From the hills, @Ada.", deps=(street.talk,))
        world.clock = now
        assert [await street.hear(), await street.hear(60)] == [MENTIONED, ""]


async def test_message_whose_words_arrive_later_is_notified_then(street: Street) -> None:
    async with street.run() as world:
        late, service = street.write(CLEO, "@Ada?"), street.pages.node.service
        whole = world.said[-1]
        await service.submit([whole.bare().encode()])
        street.write(BEN, "@Ada?")
        assert await street.hear() == "Ben has mentioned you."
        await service.add_attachment(world.council.id, late, 0, whole.contents[0])
        assert [await street.hear(), await street.hear(60)] == [MENTIONED, ""]


async def test_subscription_without_settings_hears_only_what_came_after_its_last_message(street: Street) -> None:
    street.write(BEN, "Old news, @Ada.")
    async with street.run():
        file = street.hall.local.config.hall_path / "bells.json"
    ((device, stored),) = json.loads(file.read_text()).items()
    del stored["settings"], stored["progress"]
    file.write_text(json.dumps({device: stored | {"told": [f"discussed {text_id(street.talk)}"]}}))
    street.write(CLEO, "@Ada?")
    async with street.run(subscribe=False):
        assert [await street.hear(), await street.hear(60)] == [MENTIONED, ""]


async def test_words_are_included_on_request_and_do_not_change_the_size(street: Street) -> None:
    async with street.run():
        await street.press("/bell/words", channel="phone", words=True)
        street.write(CLEO, "> Traps.\n\n> ¶ 4\n\nBeer, @Ada?")
        assert (await street.hear()).replace("\u200b", "") == "Cleo has mentioned you in “Slugs”. Beer, @Ada?"
        size = len(street.push.came[0][2])
        street.write(BEN, "@Ada " + '🦆"' * 500)
        assert (await street.hear()).endswith("…")
        assert len(street.push.came[0][2]) == size


@pytest.mark.slow
async def test_email_brings_messages_hourly_unless_a_phone_is_notified(street: Street) -> None:
    async with street.run(subscribe=False):
        await street.give_address()
        assert await street.read_mail() == ""
        street.write(CLEO, "Pellets, @Ada?")
        body = await street.read_mail()
        assert "Cleo has mentioned you in “Slugs”." in body
        assert f"/t/{text_id(street.talk)}" in body
        assert "Pellets" not in body
        await street.press("/bell/words", channel="mail", words=True)
        street.write(BEN, "Ducks, @Ada?")
        assert await street.read_mail(59) == ""
        assert "> Ducks, @Ada?" in await street.read_mail(1)
        await street.subscribe()
        street.write(BEN, "Geese, @Ada?")
        assert await street.read_mail(60) == ""
        assert await street.hear() == "Ben has mentioned you."
        await street.press("/bell")
        assert await street.read_mail(60) == ""


async def test_draft_is_notified_once_however_often_it_is_labelled(street: Street) -> None:
    async with street.run() as world:
        draft, heard = world.proposal(CLEO), []
        for is_draft in (True, False, True):
            world.say(CLEO, "talk.draft", {"on": draft, "draft": is_draft}, (draft,))
            heard.append(await street.hear(10))
        assert heard == ["Cleo has shared a draft.", "", ""]


@pytest.mark.slow
@pytest.mark.parametrize(("words", "is_vote"), [(True, False), (True, True), (False, False)])
async def test_emails_show_changes_only_with_the_words(street: Street, words: bool, is_vote: bool) -> None:
    async with street.run(subscribe=False) as world:
        rules = world.proposal(ADA, "Rules", "Pay 200 euros.")
        effect = {"kind": "adopt", "proposal": rules, "version": rules, "replaces": None}
        motion = world.move(ADA, effect, (rules,))
        for who in (BEN, CLEO):
            world.assent(who, motion)
        world.epoch()
        await street.give_address()
        await street.press("/bell/words", channel="mail", words=words)
        world.say(CLEO, "proposal.suggest", {"on": rules, "text": 0}, (rules,), texts=("Pay 2000 euros.",))
        body = {"proposal": rules, "replaces": rules, "text": 0}
        version = world.say(BEN, "proposal.amend", body, (rules,), texts=("Pay 2000 euros.",))
        effect |= {"version": version, "replaces": rules}
        if is_vote:
            tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
            terms = {"deadline": world.clock + 30_000 * MINUTE, "effect": effect}
            open_ballot(world, tellers, {"rule": "majority-simple/1"}, **terms)
        else:
            world.move(BEN, effect, (version,))
        reminder, too_soon, alert = [await street.read_mail(minutes) for minutes in (0, 59, 1)]
        assert too_soon == ""
        assert "Cleo suggests a change" in alert
        for text in (reminder, alert):
            assert ("Before: Pay 200 euros" in text, "After: Pay 2000 euros" in text, "euros" in text) == (words,) * 3
