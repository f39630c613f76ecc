"""Find the Telegram groups to which a bot can post.

Telegram does not list a bot's groups. It only reports what the bot has heard of in the last 24 hours
(https://core.telegram.org/bots/api#getupdates), and anyone can add a bot to a group of their own.
"""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.web.notifications.chat_connection import ChatConnector, ChatResponse, parse_origin
from folkmoot.web.notifications.chat_services import ChatAddress, ChatRefusal, build_telegram_request, clean_name

_ORIGIN: Final = "https://api.telegram.org"
_TOKEN: Final = re.compile(r"\d{1,20}:[\w-]{10,100}", re.ASCII)
_CHOICE: Final = re.compile(r"(-\d{1,20}) (\d{1,10})(?: (.*))?", re.ASCII)
_PAGE_SIZE: Final = 100
"""The number of updates that Telegram returns at a time, the oldest first."""
_MAX_PAGES: Final = 20


class _User(msgspec.Struct):
    id: int = 0
    first_name: str = ""


class _Chat(msgspec.Struct):
    id: int
    type: str = ""
    title: str = ""


class _Membership(msgspec.Struct):
    status: str = "member"
    is_member: bool = True

    @property
    def is_present(self) -> bool:
        return self.is_member and self.status not in ("left", "kicked")


class _Topic(msgspec.Struct):
    name: str = ""


class _Reply(msgspec.Struct):
    forum_topic_created: _Topic | None = None


class _Event(msgspec.Struct):
    """The fields that are needed of a `Message` or a `ChatMemberUpdated`."""

    chat: _Chat
    sender: _User = msgspec.field(default_factory=_User, name="from")
    old_chat_member: _Membership | None = None
    new_chat_member: _Membership = msgspec.field(default_factory=_Membership)
    left_chat_member: _User | None = None
    migrate_to_chat_id: int = 0
    migrate_from_chat_id: int = 0
    is_topic_message: bool = False
    message_thread_id: int = 0
    reply_to_message: _Reply = msgspec.field(default_factory=_Reply)
    forum_topic_created: _Topic | None = None


class Update(msgspec.Struct):
    """One thing that a bot has heard of."""

    update_id: int
    my_chat_member: _Event | None = None
    message: _Event | None = None
    channel_post: _Event | None = None


class TelegramGroup(NamedTuple):
    """A group or channel to which a bot can post, or a topic in a group.

    added_by: the first name of the person who added the bot. Empty if it is not known.
    is_new: whether this is the group to which the bot was last added.
    """

    address: ChatAddress
    added_by: str = ""
    is_new: bool = False

    @property
    def choice(self) -> str:
        """The text that `parse_choice` turns into the address again. It does not contain the token."""
        return f"{self.address.room} {self.address.topic} {self.address.topic_name}"


def parse_bot(token: str, server: str, connector: ChatConnector) -> ChatAddress:
    """Return the address of a bot, without a group. Raise `Refused` if the token or the server is malformed.

    server: the address of a server for bots that the council runs itself; empty for Telegram's own.
    """
    if not _TOKEN.fullmatch(token.strip()):
        raise Refused("chat-token", "This is not the token of a Telegram bot.")
    return ChatAddress("telegram", parse_origin(server.strip() or _ORIGIN, connector.listed), "", token.strip())


def parse_choice(bot: ChatAddress, choice: str) -> ChatAddress:
    """Return the address of the group that a member has chosen. Its title is set when Telegram accepts a message."""
    match = _CHOICE.fullmatch(choice)
    if match is None:
        raise Refused("chat-telegram-group", "This is not a group on Telegram.")
    return replace(bot, room=match[1], topic=int(match[2]), topic_name=clean_name(match[3] or ""))


async def fetch_groups(bot: ChatAddress, connector: ChatConnector) -> list[TelegramGroup]:
    """Return the groups that a bot is in, as far as it has heard of them in the last 24 hours.

    Raise `Refused` if there are none, if the token is wrong, or if another program receives the bot's updates.
    """
    updates = list[Update]()
    payload = {"timeout": 0}
    for _ in range(_MAX_PAGES):
        page = parse_updates(await connector.send(build_telegram_request(bot, "getUpdates", payload)))
        updates += page
        if len(page) < _PAGE_SIZE:
            break
        payload = {"timeout": 0, "offset": page[-1].update_id + 1}  # Telegram then deletes the earlier updates.
    else:
        raise Refused("chat-telegram-used", "The bot has too many unread messages.")
    if not (groups := list_groups(bot, updates)):
        raise Refused("chat-telegram-group", "The bot is not in any group yet. Add it to your Telegram group.")
    return groups


def parse_updates(response: ChatResponse) -> list[Update]:
    """Return the updates in a response to `getUpdates`. Raise `Refused` if it is an error, or malformed."""
    if response.status != 200:
        rules = {401: "chat-token", 404: "chat-token", 409: "chat-telegram-used"}
        raise Refused(rules.get(response.status, "chat-unreachable"), ChatRefusal(response).message)
    try:
        return msgspec.convert(response.read_json().get("result"), list[Update])
    except msgspec.ValidationError as error:
        raise Refused("chat-unreachable", "This server does not answer as Telegram does.") from error


def list_groups(bot: ChatAddress, updates: Iterable[Update]) -> list[TelegramGroup]:
    """Return the groups that a bot is in after these updates, the oldest first.

    A group in whose topics the bot got messages is listed once for each of these topics.
    """
    titles = dict[int, str]()
    added_by = dict[int, str]()
    topics = dict[int, dict[int, str]]()
    gone = set[int]()
    newest = 0
    bot_id = int(bot.token.partition(":")[0])
    for update in updates:
        event = update.my_chat_member or update.message or update.channel_post
        if event is None or event.chat.type == "private":
            continue
        id = event.migrate_to_chat_id or event.chat.id
        titles[id] = clean_name(event.chat.title)
        if old_id := (event.chat.id if event.migrate_to_chat_id else event.migrate_from_chat_id):
            gone.add(old_id)
            added_by.setdefault(id, added_by.get(old_id, ""))
            newest = id if newest == old_id else newest
        if not event.new_chat_member.is_present or (event.left_chat_member or _User()).id == bot_id:
            gone.add(id)
        elif update.my_chat_member is not None:
            gone.discard(id)
            if event.old_chat_member is None or not event.old_chat_member.is_present:
                added_by[id] = clean_name(event.sender.first_name)
                newest = id
        elif event.is_topic_message and event.forum_topic_created is None:
            names = topics.setdefault(id, {})
            topic = event.message_thread_id
            created = event.reply_to_message.forum_topic_created
            names[topic] = names.get(topic, "") if created is None else clean_name(created.name)
    return [
        TelegramGroup(
            replace(bot, room=str(id), title=title, topic=topic, topic_name=name), added_by.get(id, ""), id == newest
        )
        for id, title in titles.items()
        if id not in gone
        for topic, name in topics.get(id, {0: ""}).items()
    ]
