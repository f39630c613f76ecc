"""Post messages to chats through the APIs of Matrix, Telegram, and incoming webhooks as in Mattermost and Slack.

The documentation of these APIs:
- https://spec.matrix.org/latest/client-server-api/#put_matrixclientv3roomsroomidsendeventtypetxnid
- https://core.telegram.org/bots/api#sendmessage
- https://developers.mattermost.com/integrate/webhooks/incoming/
- https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks

A message has titles that members wrote. In each format they stay text: they cannot become links, formatting, or
mentions that ring everyone's phone.
"""

import html
import re
from collections.abc import Callable, Iterator
from typing import Any, Final, Literal, NamedTuple
from urllib.parse import quote, urlsplit

import msgspec

from node.errors import Refused
from node.web.notifications.chat_connection import ChatConnector, ChatRequest, ChatResponse, parse_origin
from node.web.notifications.feeds import plain_line

Service = Literal["matrix", "telegram", "webhook"]
_TELEGRAM_ORIGIN: Final = "https://api.telegram.org"
_SLACK_ORIGIN: Final = "https://hooks.slack.com"
_MATRIX_API: Final = "/_matrix/client/v3"
_MAX_TITLE: Final = 150
_MAX_PAUSE: Final = 86_400
_TELEGRAM_TOKEN: Final = re.compile(r"\d{1,20}:[\w-]{10,100}", re.ASCII)
_MATRIX_ROOM: Final = re.compile(r"[#!][^\s/?#]{1,250}")
_MARKDOWN_SPECIALS: Final = re.compile(r"([\\`*_{}\[\]()#+!|~<>:-])")
_SLACK_SPECIALS: Final = re.compile(r"([*_~`])")


class MessageLine(NamedTuple):
    """A line of a chat message: a title that links to the council's page at the URL `address`.

    words: the text after the title, such as `until 8 pm on 24 December`, or empty.
    """

    title: str
    words: str
    address: str


class Message(NamedTuple):
    """A message to post to a group chat.

    name: the council's name, with which the message begins.
    parts: the paragraphs, each either a text or a pair of a heading and its lines.
    """

    name: str
    parts: tuple[str | tuple[str, tuple[MessageLine, ...]], ...]


class ChatAddress(msgspec.Struct, frozen=True):
    """A room in a chat, and what is needed to post there.

    origin: the server.
    room: the room's id; for a webhook, the path of its address.
    token: the bot's secret.
    """

    service: Service
    origin: str
    room: str
    token: str = ""

    @property
    def host(self) -> str:
        """The name of the server, to show to members."""
        return urlsplit(self.origin).netloc


class ChatRefusal(Refused):
    """Raised if a chat server rejects a message.

    status: the HTTP status of its response.
    pause: how long to wait before the next attempt, in seconds.
    """

    def __init__(self, response: ChatResponse) -> None:
        body = response.read_json()
        reason = (
            body.get("description")
            or body.get("error")
            or body.get("message")
            or response.body.decode(errors="replace")
        )
        super().__init__("chat-refused", f"{response.status} {plain_line(str(reason))[:200]}".strip())
        self.status: Final = response.status
        self.pause: Final = min(_parse_retry_delay(response, body), _MAX_PAUSE)


def _parse_retry_delay(response: ChatResponse, body: dict[str, Any]) -> float:
    """Return the seconds that a chat server asks to wait before a retry, or 0.

    body: the JSON body of `response`.
    """
    parameters = body.get("parameters")
    seconds = parameters.get("retry_after") if isinstance(parameters, dict) else None
    if seconds is None and isinstance(body.get("retry_after_ms"), int):
        seconds = body["retry_after_ms"] / 1000
    if seconds is None and re.fullmatch(r"\d{1,9}", header := response.headers.get("retry-after", ""), re.ASCII):
        seconds = int(header)
    return float(seconds) if isinstance(seconds, int | float) and seconds > 0 else 0.0


# --- connecting -------------------------------------------------------------------------------


async def find_webhook(address: str, connector: ChatConnector) -> ChatAddress:
    """Parse the URL of an incoming webhook (an address that posts to a chat room) into a `ChatAddress`.

    Raise `Refused` if it has no path or more than 1,000 characters. It also has to use https on the usual port, unless
    the setting `chat_servers` lists its server.
    """
    parts = urlsplit(address.strip())
    origin = parse_origin(address.strip(), connector.listed)
    if len(parts.path) < 2 or len(address) > 1000:
        raise Refused("chat-address", "This is not the address of a webhook.")
    return ChatAddress("webhook", origin, parts.path + (f"?{parts.query}" if parts.query else ""))


async def find_telegram_group(token: str, connector: ChatConnector, server: str = "") -> ChatAddress:
    """Return the Telegram group to which the bot with this token was most recently added.

    Raise `Refused` if the token is wrong, or if the bot is in no group that it knows of.

    server: the address of a server for bots that the council runs itself; empty for Telegram's own.
    """
    if not _TELEGRAM_TOKEN.fullmatch(token.strip()):
        raise Refused("chat-token", "This is not the token of a Telegram bot.")
    bot = ChatAddress("telegram", parse_origin(server.strip() or _TELEGRAM_ORIGIN, connector.listed), "", token.strip())
    response = await connector.send(_build_telegram_request(bot, "getUpdates", {"timeout": 0}))
    if response.status != 200:
        raise Refused("chat-token", str(ChatRefusal(response)))
    updates = response.read_json().get("result")
    groups = [chat for update in updates for chat in _list_groups(update)] if isinstance(updates, list) else []
    if not groups:
        raise Refused("chat-telegram-group", "The bot is not in any group yet. Add it to your Telegram group.")
    return msgspec.structs.replace(bot, room=str(groups[-1]))


def _list_groups(update: Any) -> Iterator[int]:
    """Yield the ids of the groups and channels in one update from Telegram's `getUpdates`."""
    for part in update.values() if isinstance(update, dict) else ():
        chat = part.get("chat") if isinstance(part, dict) else None
        if isinstance(chat, dict) and chat.get("type") != "private" and isinstance(chat.get("id"), int):
            yield chat["id"]


async def find_matrix_room(server: str, room: str, token: str, connector: ChatConnector) -> ChatAddress:
    """Join a room on Matrix with an account's access token, and return it.

    room: its address or id.
    """
    address = server.strip() if "://" in server else f"https://{server.strip()}"
    origin = parse_origin(address, connector.listed)
    if not _MATRIX_ROOM.fullmatch(room.strip()) or not re.fullmatch(r"[\x21-\x7e]{1,1000}", token.strip()):
        raise Refused("chat-matrix-room", "This is not the address of a room on Matrix.")
    target = ChatAddress("matrix", origin, room.strip(), token.strip())
    path = f"{_MATRIX_API}/join/{quote(target.room, safe='')}"
    response = await connector.send(ChatRequest("POST", origin, path, {}, _build_matrix_headers(target)))
    id = response.read_json().get("room_id")
    if response.status != 200 or not isinstance(id, str):
        raise ChatRefusal(response)
    return msgspec.structs.replace(target, room=id)


# --- sending ----------------------------------------------------------------------------------


async def post_message(room: ChatAddress, message: Message, key: str, connector: ChatConnector) -> ChatAddress:
    """Post a message, and return the address of the room, which may have changed.

    Raise `ChatRefusal` if the chat does not accept it. The errors of `ChatConnector.send` are passed on.

    key: identifies the message, so that Matrix shows it only once if it is sent again.
    """
    response = await connector.send(build_request(room, message, key))
    parameters = response.read_json().get("parameters")
    new_id = (
        parameters.get("migrate_to_chat_id") if isinstance(parameters, dict) and room.service == "telegram" else None
    )
    if isinstance(new_id, int):  # Telegram gives a group a new id when it grows.
        room = msgspec.structs.replace(room, room=str(new_id))
        response = await connector.send(build_request(room, message, key))
    if not 200 <= response.status < 300:
        raise ChatRefusal(response)
    return room


def build_request(room: ChatAddress, message: Message, key: str) -> ChatRequest:
    """Return the HTTP request that posts `message` to a chat room.

    key: identifies the message, so that Matrix shows it only once if it is sent again.
    """
    if room.service == "matrix":
        path = f"{_MATRIX_API}/rooms/{quote(room.room, safe='')}/send/m.room.message/{quote(key, safe='')}"
        body = {
            "msgtype": "m.notice",  # Other bots do not reply to notices.
            "body": format_plain(message),
            "format": "org.matrix.custom.html",
            "formatted_body": "<br>".join(_format_lines(message, _link_html, _bold_html, html.escape)),
            "m.mentions": {},
        }
        return ChatRequest("PUT", room.origin, path, body, _build_matrix_headers(room))
    if room.service == "telegram":
        text = "\n".join(_format_lines(message, _link_html, _bold_html, html.escape))
        payload = {
            "chat_id": room.room,
            "text": text,
            "parse_mode": "HTML",
            "link_preview_options": {"is_disabled": True},
        }
        return _build_telegram_request(room, "sendMessage", payload)
    if room.origin == _SLACK_ORIGIN:
        text = "\n".join(_format_lines(message, _link_slack, lambda content: f"*{content}*", _escape_slack))
        return ChatRequest("POST", room.origin, room.room, {"text": text, "unfurl_links": False})
    text = "\n".join(_format_lines(message, _link_markdown, lambda content: f"**{content}**", _escape_markdown))
    return ChatRequest("POST", room.origin, room.room, {"text": text})


def _build_telegram_request(room: ChatAddress, method: str, payload: dict[str, Any]) -> ChatRequest:
    return ChatRequest("POST", room.origin, f"/bot{room.token}/{method}", payload)


def _build_matrix_headers(room: ChatAddress) -> dict[str, str]:
    return {"Authorization": f"Bearer {room.token}"}


def format_plain(message: Message) -> str:
    """Return a message as plain text, with each address on a line of its own."""
    lines = [_clean_title(message.name)]
    for part in message.parts:
        lines += ["", _defang(part) if isinstance(part, str) else part[0]]
        for line in () if isinstance(part, str) else part[1]:
            lines += [
                f"- {_clean_title(line.title)}{f' ({_clean_title(line.words)})' if line.words else ''}",
                f"  {line.address}",
            ]
    return "\n".join(lines)


def _format_lines(
    message: Message, link: Callable[[str, str], str], bold: Callable[[str], str], escape: Callable[[str], str]
) -> Iterator[str]:
    """Yield the lines of a chat message, in the markup that the three given functions produce.

    link: takes a text and a URL, and returns the markup for a link.
    bold: returns the markup for a text in bold.
    escape: escapes a text, so that the chat does not read it as markup.
    """
    yield bold(escape(_clean_title(message.name)))
    for part in message.parts:
        yield ""
        if isinstance(part, str):
            yield escape(_defang(part))
            continue
        yield escape(part[0])
        for line in part[1]:
            suffix = f" ({escape(_clean_title(line.words))})" if line.words else ""
            yield f"• {link(escape(_clean_title(line.title)), line.address)}{suffix}"


def _clean_title(text: str) -> str:
    """Return what a member wrote on one line, at most `_MAX_TITLE` characters, without links and mentions."""
    line = _defang(text)
    return line if len(line) <= _MAX_TITLE else f"{line[: _MAX_TITLE - 1]}…"


def _defang(text: str) -> str:
    """Return a text on one line in which nothing looks like a link or a mention."""
    return re.sub("@(?!\u200b)", "@\u200b", plain_line(text))


def _link_html(text: str, address: str) -> str:
    return f'<a href="{html.escape(address)}">{text}</a>'


def _bold_html(text: str) -> str:
    return f"<b>{text}</b>"


def _link_markdown(text: str, address: str) -> str:
    return f"[{text}]({address})"


def _escape_markdown(text: str) -> str:
    return _MARKDOWN_SPECIALS.sub(r"\\\1", text)


def _link_slack(text: str, address: str) -> str:
    return f"<{address}|{text}>"


def _escape_slack(text: str) -> str:
    escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("|", "¦")
    return _SLACK_SPECIALS.sub("\u200b\\1\u200b", escaped)
