"""Tests of connecting a chat: which room gets the messages, and what members learn when it stops accepting them."""

import json
from collections.abc import Iterator
from email.message import EmailMessage
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.web.notifications.chat_connection import ChatResponse
from folkmoot.web.notifications.chat_messages import deliver_message, list_unreachable_chats
from folkmoot.web.notifications.chat_rooms import ChatRooms
from folkmoot.web.notifications.chat_services import ChatAddress, Message
from folkmoot.web.notifications.chat_telegram import parse_updates
from folkmoot.web.notifications.email_delivery import MailServer, build_email
from tests.support.pages.page_client import PageClient
from tests.support.services.chat_server import (
    GROUP,
    HOOK,
    PASSWORD,
    ROOM,
    TOKEN,
    ChatServer,
    change_status,
    run_chat_server,
    write_in,
)
from tests.unit.web.notifications.test_chat_messages import (
    ADA,
    BEN,
    HOUR,
    NOON,
    connect_chat,
    open_hall,
    open_vote,
    post_due_news,
)

pytestmark = pytest.mark.trio

TEAM = -20
CONNECTED = (200, {"done": True})
HARMLESS = "You do not have to do anything."


@pytest.fixture
def server() -> Iterator[ChatServer]:
    with run_chat_server() as made:
        yield made


def add_to(chat: int) -> dict[str, Any]:
    return change_status(chat, "left", "member")


def write_in_topic(id: int, name: str) -> dict[str, Any]:
    created = {"forum_topic_created": {"name": name}}
    return write_in(
        GROUP, text="/start@mill_bot", is_topic_message=True, message_thread_id=id, reply_to_message=created
    )


async def disconnect(house: PageClient) -> None:
    assert (await house.press(BEN, "/chat/end", {}))[0] == 200


async def test_telegram_connects_at_once_to_the_only_group_that_has_just_added_the_bot(
    tmp_path: Path, server: ChatServer
) -> None:
    histories = [
        [add_to(TEAM), add_to(GROUP), change_status(TEAM, "member", "kicked"), write_in(TEAM, text="late")],
        [add_to(TEAM), add_to(GROUP), change_status(TEAM, "member", "restricted", is_member=False)],
        [add_to(TEAM), add_to(GROUP), write_in(TEAM, left_chat_member={"id": 4711})],
        [change_status(GROUP, "member", "left"), add_to(GROUP), write_in(GROUP, left_chat_member={"id": 7})],
        [add_to(GROUP - 1), write_in(GROUP - 1, migrate_to_chat_id=GROUP)],
        [add_to(GROUP - 1), write_in(GROUP, migrate_from_chat_id=GROUP - 1)],
        [*[write_in(7, text="Hello")] * 230, add_to(GROUP)],
    ]
    async with open_hall(tmp_path, server) as house:
        for server.updates in histories:
            assert await connect_chat(house, server, "telegram") == CONNECTED
            assert 'dir="auto">Mill Lane</b>' in await house.page(BEN, "/chat")
            await disconnect(house)
        assert [body["chat_id"] for body in server.posted] == [str(GROUP)] * len(histories)


async def test_telegram_posts_nothing_until_the_member_has_chosen_if_there_is_any_doubt(
    tmp_path: Path, server: ChatServer
) -> None:
    histories = [
        ([write_in(GROUP, text="Hello")], ["Mill Lane"]),
        ([change_status(GROUP, "member", "administrator")], ["Mill Lane"]),
        ([add_to(GROUP), add_to(TEAM), change_status(TEAM, "member", "left")], ["Mill Lane"]),
        (
            [add_to(GROUP), write_in_topic(4, "Jokes"), write_in_topic(9, "Votes")],
            ["Mill Lane / Votes", "Mill Lane / Jokes"],
        ),
        ([add_to(GROUP), add_to(TEAM), write_in(GROUP, text="Hello")], ["Kitchen team", "Mill Lane"]),
    ]
    async with open_hall(tmp_path, server) as house:
        for server.updates, titles in histories:
            _, question = await connect_chat(house, server, "telegram")
            assert [group["title"] for group in question["groups"]] == titles
        assert (server.posted, house.hall.storage.chat_rooms.list_all()) == ([], [])
        team = question["groups"][0]
        assert team["note"].endswith(" added the bot")
        server.updates = []
        assert await connect_chat(house, server, "telegram", room=team["choice"]) == CONNECTED
        assert [body["chat_id"] for body in server.posted] == [str(TEAM)]
        assert "Kitchen team" in await house.page(BEN, "/chat")


async def test_telegram_asks_if_the_bot_already_serves_another_council(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, "telegram")
        ((_, room),) = house.hall.storage.chat_rooms.list_all()
        house.hall.storage.chat_rooms.connect(b"another council", room)
        await disconnect(house)
        assert len((await connect_chat(house, server, "telegram"))[1]["groups"]) == 1
        assert len(server.posted) == 1


async def test_telegram_posts_to_the_topic_in_which_the_bot_was_addressed(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        server.answers = [(400, {"ok": False, "description": "Bad Request: TOPIC_CLOSED"})]
        assert (await connect_chat(house, server, "telegram"))[1]["rule"] == "chat-telegram-topic"
        created = write_in(GROUP, is_topic_message=True, message_thread_id=4, forum_topic_created={"name": "Jokes"})
        server.updates += [created, write_in_topic(9, "Votes")]
        assert await connect_chat(house, server, "telegram") == CONNECTED
        open_vote(house.world, "Soup at two?", 2)
        await post_due_news(house)
        assert [body["message_thread_id"] for body in server.posted] == [9, 9]
        assert "Mill Lane / Votes" in await house.page(BEN, "/chat")


@pytest.mark.parametrize(
    ("status", "body", "rule"),
    [
        (401, b"", "chat-token"),
        (409, b'{"description": "Conflict"}', "chat-telegram-used"),
        (502, b"<html>", "chat-unreachable"),
        (200, b'{"result": [{"update_id": 1, "message": {"chat": 5}}]}', "chat-unreachable"),
    ],
)
async def test_telegrams_errors_are_told_apart(status: int, body: bytes, rule: str) -> None:
    with pytest.raises(Refused) as refusal:
        parse_updates(ChatResponse(status, {}, body))
    assert refusal.value.rule == rule


async def test_matrix_signs_in_with_a_password_and_stores_only_the_token(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        for user in ("@hall:chat.test", "hall:chat.test", " @hall", "hall"):
            assert await connect_chat(house, server, "matrix", token="", user=user, password=PASSWORD) == CONNECTED
        (token,) = server.sessions - {TOKEN}
        stored = (house.hall.local.config.hall_path / "chat.json").read_text()
        assert (token in stored, PASSWORD.strip() in stored) == (True, False)
        assert "#mill:chat.test" in await house.page(BEN, "/chat")
        assert {body["msgtype"] for body in server.posted} == {"m.text"}, "a notice would notify no one"
        await disconnect(house)
        await connect_chat(house, server, "matrix")
        await disconnect(house)
        assert server.sessions == {TOKEN}, "only the hall's own sessions are ended"


async def test_a_matrix_session_that_ends_within_a_year_is_refused(tmp_path: Path, server: ChatServer) -> None:
    account = {"token": "", "user": "hall", "password": PASSWORD}
    async with open_hall(tmp_path, server) as house:
        for server.session_ms in (8 * 3_600_000, 90 * 86_400_000):
            assert (await connect_chat(house, server, "matrix", **account))[1]["rule"] == "chat-matrix-login"
        assert (server.posted, server.sessions) == ([], {TOKEN})
        server.session_ms = 3650 * 86_400_000
        assert await connect_chat(house, server, "matrix", **account) == CONNECTED


@pytest.mark.parametrize(("service", "secret"), [("matrix", TOKEN), ("telegram", TOKEN), ("webhook", HOOK)])
async def test_a_secret_that_the_chat_quotes_is_hidden(
    tmp_path: Path, server: ChatServer, service: str, secret: str
) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, service)
        server.answers = [(404, {"error": f"Cannot post with {secret}"})]
        open_vote(house.world, "Soup at two?", 2)
        await post_due_news(house)
        (problem,) = list_unreachable_chats(house.hall)
        assert (problem.endswith("***"), secret[-6:] in problem) == (True, False)


async def test_mistakes_in_the_form_are_explained_and_leave_nothing_behind(tmp_path: Path, server: ChatServer) -> None:
    account = {"token": "", "user": "hall", "password": PASSWORD}
    mistakes = [
        ("matrix", {**account, "password": "wrong"}, "chat-matrix-account"),
        ("matrix", {**account, "password": ""}, "chat-matrix-account"),
        ("matrix", {**account, "room": "#hill:chat.test"}, "chat-refused"),
        ("matrix", {"token": "mat_0123456789abcdefghij_klmnop"}, "chat-matrix-expires"),
        ("matrix", {"address": "chat test"}, "chat-address"),
        ("telegram", {"room": "@someone"}, "chat-telegram-group"),
        ("webhook", {"address": f"{server.origin}/hooks/…"}, "chat-webhook"),
        ("webhook", {"address": f"{server.origin}{HOOK} (our channel)"}, "chat-webhook"),
        ("webhook", {"address": f"{server.origin}{HOOK}?channel=küche"}, "chat-webhook"),
        ("webhook", {"address": "https://[chat.test/hooks/x"}, "chat-address"),
    ]
    async with open_hall(tmp_path, server) as house:
        replies = [await connect_chat(house, server, service, **fields) for service, fields, _ in mistakes]
        assert [(status, reply["rule"]) for status, reply in replies] == [(400, rule) for *_, rule in mistakes]
        assert (server.posted, server.sessions) == ([], {TOKEN})


@pytest.mark.slow
@pytest.mark.parametrize(("service", "status"), [("matrix", 401), ("telegram", 403), ("webhook", 404)])
async def test_a_rejected_message_is_reported_at_once(
    tmp_path: Path, server: ChatServer, service: str, status: int
) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, service)
        server.answers = [(429, {"error": "Slow down"}), (status, {"error": "No more"}), (502, {"error": "Down"})]
        open_vote(house.world, "A bonfire at five?", 5)
        await post_due_news(house)
        assert HARMLESS in await house.page(BEN, "/chat")
        for hours, error in ((1, f"{status} No more"), (2, "502 Down")):
            house.world.clock = NOON + hours * (HOUR + 60_000)
            await post_due_news(house)
            assert list_unreachable_chats(house.hall) == [f"Mill Lane: {error}"]
            assert "Disconnect it, and connect it again." in await house.page(BEN, "/chat")
        assert "It no longer accepts our messages." in await house.page(BEN, "/us")
        house.world.clock = NOON + 4 * HOUR + HOUR // 2
        await post_due_news(house)
        assert (len(server.posted), list_unreachable_chats(house.hall)) == (2, [])
        assert "It no longer accepts our messages." not in await house.page(BEN, "/us")


async def test_matrix_shows_the_same_words_again_but_a_retry_only_once(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, "matrix")
        await disconnect(house)
        await connect_chat(house, server, "matrix")
        assert len(server.posted) == 2
        ((id, before),) = house.hall.storage.chat_rooms.list_all()
        council, message = house.hall.service.councils[id], Message("Mill Lane", ("Hello",))
        await deliver_message(house.hall, council, before, message)
        after = await deliver_message(house.hall, council, before, message)
        assert len(server.posted) == 3
        await deliver_message(house.hall, council, after, message)
        assert len(server.posted) == 4
        open_vote(house.world, "Soup at two?", 2)
        await post_due_news(house)
        assert house.hall.storage.chat_rooms.find(id).nonce != before.nonce


async def test_a_chat_that_an_earlier_version_connected_still_gets_messages(tmp_path: Path, server: ChatServer) -> None:
    address = {"service": "matrix", "origin": server.origin, "room": ROOM, "token": TOKEN}
    stored = {"address": address, "language": "en", "member": "", "since": 1.0, "sent": NOON / 1000}
    (tmp_path / "chat.json").write_text(json.dumps({"00": stored}))
    (tmp_path / "chat.json").chmod(0o600)
    room = ChatRooms(tmp_path / "chat.json").find(b"\0")
    assert room.address == ChatAddress("matrix", server.origin, ROOM, TOKEN)
    async with open_hall(tmp_path, server) as house:
        council = house.world.council
        house.hall.storage.chat_rooms.connect(council.id, replace(room, member=council.head.persons()[ADA.key]))
        open_vote(house.world, "Soup at two?", 2)
        await post_due_news(house)
        assert "Soup at two?" in server.posted[0]["body"]


class Outbox(MailServer):
    """A mail server that keeps the emails."""

    def __init__(self) -> None:
        super().__init__("smtp://localhost", "hall@mill.test")
        self.sent = list[EmailMessage]()

    def _send(self, message: EmailMessage) -> None:
        self.sent.append(message)


async def test_only_emails_to_people_are_marked_as_automatic(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        house.hall.mail_server = outbox = Outbox()
        assert "hall@mill.test" in await house.page(ADA, "/chat")
        await house.press(ADA, "/chat", {"service": "mail", "language": "en", "address": "all@lists.test"})
        digits = house.hall.storage.mailing_lists.find_mailbox(house.world.council.id).digits
        assert await house.press(ADA, "/chat/digits", {"digits": digits}) == CONNECTED
        await outbox.send(build_email(outbox.sender, "ben@home.test", "One thing", "A vote"))
        assert [mail["Auto-Submitted"] for mail in outbox.sent] == [None, None, "auto-generated"]
