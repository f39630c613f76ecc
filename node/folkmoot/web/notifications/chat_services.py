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
import json
import re
from collections.abc import Callable, Iterator
from typing import Any, Final, Literal, NamedTuple
from urllib.parse import quote, urlsplit

import msgspec

from folkmoot.errors import Refused
from folkmoot.support.http_times import parse_retry_after
from folkmoot.support.system import read_wall_clock
from folkmoot.web.notifications.chat_connection import ChatConnector, ChatRequest, ChatResponse, parse_origin
from folkmoot.web.notifications.feeds import plain_line
from folkmoot_protocol.time_units import DAY_SECONDS

Service = Literal["matrix", "telegram", "webhook"]
_SLACK_ORIGIN: Final = "https://hooks.slack.com"
MATRIX_API: Final = "/_matrix/client/v3"
_MAX_TITLE: Final = 150
_TITLE_STEP: Final = 10
"""The number of characters by which titles are shortened at a time, until their message fits."""
_MAX_SIZES: Final[dict[Service, int]] = {"telegram": 4096, "matrix": 60_000, "webhook": 16_383}
"""The largest message of each service, as `_measure_request` counts.

Matrix allows 65,536 bytes for an event, to which its server adds ids and signatures. For webhooks it is Mattermost's.
"""
_MAX_PAUSE: Final = DAY_SECONDS
_TEMPORARY_STATUSES: Final = (408, 425, 429)
"""The HTTP statuses below 500 after which the same request may succeed later."""
_WEBHOOK_PATH: Final = re.compile(r"[\x21-\x7e]{2,1000}")
_MARKDOWN_SPECIALS: Final = re.compile(r"([\\`*_{}\[\]()#+!|~<>:&-])")
"""These include `&`, because Mattermost decodes references such as `&commat;` before it looks for mentions."""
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
    title: the room's name, to show to members. Empty if it is not known.
    topic, topic_name: the id and the name of a topic in a Telegram group, or 0 and empty for the main one.
    is_own_session: whether the hall has signed in to get `token`, so that nothing else uses it.
    """

    service: Service
    origin: str
    room: str
    token: str = ""
    title: str = ""
    topic: int = 0
    topic_name: str = ""
    is_own_session: bool = False

    @property
    def host(self) -> str:
        """The name of the server, to show to members."""
        return urlsplit(self.origin).netloc


class ChatRefusal(Refused):
    """Raised if a chat server rejects a message.

    is_lasting: whether further attempts will fail too until someone acts, as after a token has expired.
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
        rule = "chat-telegram-topic" if "TOPIC_CLOSED" in str(reason) else "chat-refused"
        super().__init__(rule, f"{response.status} {plain_line(str(reason))[:200]}".strip())
        self.is_lasting: Final = response.status < 500 and response.status not in _TEMPORARY_STATUSES
        self.pause: Final = min(_parse_retry_delay(response, body), _MAX_PAUSE)


def _parse_retry_delay(response: ChatResponse, body: dict[str, Any]) -> float:
    """Return the seconds that a chat server asks to wait before a retry, or 0.

    body: the JSON body of `response`.
    """
    parameters = body.get("parameters")
    seconds = parameters.get("retry_after") if isinstance(parameters, dict) else None
    if seconds is None and isinstance(body.get("retry_after_ms"), int):
        seconds = body["retry_after_ms"] / 1000
    if seconds is None:
        seconds = parse_retry_after(response.headers.get("retry-after", ""), read_wall_clock() / 1000)
    return float(seconds) if isinstance(seconds, int | float) and seconds > 0 else 0.0


# --- connecting -------------------------------------------------------------------------------


def parse_webhook(address: str, connector: ChatConnector) -> ChatAddress:
    """Parse the URL of an incoming webhook (an address that posts to a chat room) into a `ChatAddress`.

    Raise `Refused` if it has no path, if its path has spaces or characters outside ASCII, or if that is longer than
    1,000 characters. It also has to use https on the usual port, unless the setting `chat_servers` lists its server.
    """
    origin = parse_origin(address.strip(), connector.listed)
    parts = urlsplit(address.strip())
    path = parts.path + (f"?{parts.query}" if parts.query else "")
    if len(parts.path) < 2 or not _WEBHOOK_PATH.fullmatch(path):
        raise Refused("chat-webhook", "This is not the address of a webhook.")
    return ChatAddress("webhook", origin, path)


def clean_name(text: str) -> str:
    """Return the name of a room, a topic or a person in a chat on one line, and shortened."""
    return plain_line(text).replace("\u200b", "")[:_MAX_TITLE]


# --- sending ----------------------------------------------------------------------------------


async def post_message(room: ChatAddress, message: Message, key: str, connector: ChatConnector) -> ChatAddress:
    """Post a message, and return the address of the room, whose id or title may have changed.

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
    match response.read_json():
        case {"result": {"chat": {"title": str(title)}}} if room.service == "telegram":
            return msgspec.structs.replace(room, title=clean_name(title))
    return room


def build_request(room: ChatAddress, message: Message, key: str) -> ChatRequest:
    """Return the HTTP request that posts `message` to a chat room, with titles that are short enough for it to fit.

    key: identifies the message, so that Matrix shows it only once if it is sent again.
    """
    for length in range(_MAX_TITLE, _TITLE_STEP, -_TITLE_STEP):
        request = _format_request(room, _shorten_lines(message, length), key)
        if _measure_request(room.service, request) <= _MAX_SIZES[room.service]:
            return request
    return _format_request(room, _shorten_lines(message, _TITLE_STEP), key)


def _shorten_lines(message: Message, length: int) -> Message:
    """Return a message in which no title, and no text after one, has more than `length` characters."""

    def shorten(line: MessageLine) -> MessageLine:
        return MessageLine(_clean_title(line.title, length), _clean_title(line.words, length), line.address)

    parts = (part if isinstance(part, str) else (part[0], tuple(map(shorten, part[1]))) for part in message.parts)
    return Message(message.name, tuple(parts))


def _measure_request(service: Service, request: ChatRequest) -> int:
    """Return the size of a message: bytes of JSON for Matrix, and otherwise UTF-16 units, of which an emoji has two."""
    if service == "matrix":
        return len(json.dumps(request.body))
    text: str = request.body["text"]
    if service == "telegram":  # Its limit is for the text without markup.
        text = html.unescape(re.sub("<[^>]*>", "", text))
    return len(text.encode("utf-16-le")) // 2


def _format_request(room: ChatAddress, message: Message, key: str) -> ChatRequest:
    if room.service == "matrix":
        path = f"rooms/{quote(room.room, safe='')}/send/m.room.message/{quote(key, safe='')}"
        body = {
            "msgtype": "m.text",  # By default, an `m.notice` notifies no one.
            "body": format_plain(message),
            "format": "org.matrix.custom.html",
            "formatted_body": "<br>".join(_format_lines(message, _link_html, _bold_html, html.escape)),
            "m.mentions": {},
        }
        return build_matrix_request(room, "PUT", path, body)
    if room.service == "telegram":
        text = "\n".join(_format_lines(message, _link_html, _bold_html, html.escape))
        payload = {
            "chat_id": room.room,
            "text": text,
            "parse_mode": "HTML",
            "link_preview_options": {"is_disabled": True},
            **({"message_thread_id": room.topic} if room.topic else {}),
        }
        return build_telegram_request(room, "sendMessage", payload)
    if room.origin == _SLACK_ORIGIN:
        text = "\n".join(_format_lines(message, _link_slack, lambda content: f"*{content}*", _escape_slack))
        return _build_webhook_request(room, {"text": text, "unfurl_links": False})
    text = "\n".join(_format_lines(message, _link_markdown, lambda content: f"**{content}**", _escape_markdown))
    return _build_webhook_request(room, {"text": text})


def _build_webhook_request(room: ChatAddress, body: dict[str, Any]) -> ChatRequest:
    secret = max(re.split("[/?&=]", room.room), key=len)  # The other parts of the address are words and ids.
    return ChatRequest("POST", room.origin, room.room, body, secret=secret)


def build_telegram_request(room: ChatAddress, method: str, payload: dict[str, Any]) -> ChatRequest:
    """Return the request that calls a method of Telegram's API as the bot of `room`."""
    secret = room.token.rpartition(":")[2]  # The part before the colon is the bot's public id.
    return ChatRequest("POST", room.origin, f"/bot{room.token}/{method}", payload, secret=secret)


def build_matrix_request(room: ChatAddress, method: str, path: str, body: dict[str, Any]) -> ChatRequest:
    """Return a request to `path` below Matrix's API, with the token of `room`."""
    headers = {"Authorization": f"Bearer {room.token}"}
    return ChatRequest(method, room.origin, f"{MATRIX_API}/{path}", body, headers, secret=room.token)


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


def _clean_title(text: str, length: int = _MAX_TITLE) -> str:
    """Return what a member wrote on one line, at most `length` characters, without links and mentions."""
    line = _defang(text)
    return line if len(line) <= length else f"{line[: length - 1]}…"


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
