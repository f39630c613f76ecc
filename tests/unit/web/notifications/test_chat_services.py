"""Tests of each chat service's message format, in which titles stay plain text, and of the allowed servers."""

import html
import json
import random
import re
import socket
from contextlib import closing
from html.parser import HTMLParser

import pytest

from folkmoot.errors import Refused
from folkmoot.web.notifications import chat_connection
from folkmoot.web.notifications.chat_connection import ChatConnector, ChatRequest, ChatResponse, parse_origin
from folkmoot.web.notifications.chat_services import ChatAddress, ChatRefusal, Message, MessageLine, build_request
from folkmoot.web.notifications.feeds import plain_line

VOTE_URL = "https://hall.example/c/mill/b/boat"
ROOMS = {
    "matrix": ChatAddress("matrix", "https://matrix.example", "!mill:example", "secret"),
    "telegram": ChatAddress("telegram", "https://api.telegram.org", "-7", "secret"),
    "mattermost": ChatAddress("webhook", "https://chat.example", "/hooks/x"),
    "slack": ChatAddress("webhook", "https://hooks.slack.com", "/services/x"),
}
SPECIAL_TEXTS = [
    *"<>&|*_~`[]()!#@\\\"'\n\0:/.-",
    "<!channel>",
    "@all",
    "@room",
    "&commat;all",
    "https://evil.example",
    "</a>",
    "](",
    "é",
    "水",
]


class LinkCollector(HTMLParser):
    """A parser that collects the tags, link addresses and text of an HTML message."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags, self.links, self.text = set[str](), list[str | None](), ""
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.add(tag)
        self.links += [value for name, value in attrs if name == "href"]

    def handle_data(self, data: str) -> None:
        self.text += data


def render_message(service: str, title: str) -> str:
    message = Message(
        "Mill Lane", (("Open votes", (MessageLine(title, "until noon", VOTE_URL),)), "Answers do not count.")
    )
    body = build_request(ROOMS[service], message, "1").body
    return str(body.get("formatted_body") or body["text"])


@pytest.mark.slow
def test_titles_never_become_links_mentions_or_formatting() -> None:
    rng = random.Random(7)
    for _ in range(2000):
        title = "".join(rng.choices(SPECIAL_TEXTS, k=rng.randint(1, 12)))
        for service in ("matrix", "telegram"):
            shown = LinkCollector(render_message(service, title))
            assert shown.tags <= {"a", "b", "br"}
            assert shown.links == [VOTE_URL]
            assert re.search("@(?!\u200b)", shown.text) is None
        slack = render_message("slack", title)
        assert re.findall("<([^|>]*)", slack) == [VOTE_URL]
        assert re.search(r"@(?!\u200b)|<!", slack) is None
        (line,) = (one for one in render_message("mattermost", title).split("\n") if one.startswith("•"))
        text = line.removeprefix("• [").removesuffix(f"]({VOTE_URL}) (until noon)")
        assert re.search(r"(?<!\\)(?:\\\\)*[\[\]()<>*_`~&]", text) is None, "every sign is escaped"


@pytest.mark.parametrize("letters", ["Repair the roof ", "🌻", "<&>"])
def test_the_fullest_message_fits_into_each_chat_with_all_its_links(letters: str) -> None:
    url = f"https://mill-street.moot.example/c/{'a' * 52}/b/{'b' * 52}"
    line = MessageLine(letters * 200, letters * 200, url)
    message = Message("Mill Lane", (("Open votes", (line,) * 6),) * 5)
    bodies = {service: build_request(room, message, "1").body for service, room in ROOMS.items()}
    assert len(LinkCollector(bodies["telegram"]["text"]).text.encode("utf-16-le")) <= 2 * 4096
    assert len(json.dumps(bodies["matrix"], ensure_ascii=False).encode()) < 64_000
    assert len(bodies["mattermost"]["text"]) <= 16_383
    assert [body.get("formatted_body", body.get("text")).count(url) for body in bodies.values()] == [30] * 4


def test_a_long_title_stays_whole_if_the_message_fits() -> None:
    assert all("a" * 150 in render_message(service, "a" * 150) for service in ROOMS)


def test_an_ordinary_title_stays_readable() -> None:
    title = "Do we buy a boat, for 300 €?"
    assert {service: title in html.unescape(render_message(service, title)) for service in ROOMS} == dict.fromkeys(
        ROOMS, True
    )
    assert plain_line(title) == title


@pytest.mark.parametrize(
    "address",
    [
        "http://chat.example/hooks/x",
        "https://chat.example:8065/hooks/x",
        "https://ana:secret@chat.example/hooks/x",
        "ftp://chat.example",
        "https://",
        "https://[::1",
        "https://chat example/hooks/x",
        "https://chat\0.example/hooks/x",
        "https://<chat.example>/hooks/x",
        "https://chat.example:port/",
        "file:///etc/passwd",
        "chat.example",
        "",
    ],
)
def test_only_https_on_the_usual_port_is_accepted(address: str) -> None:
    with pytest.raises(Refused):
        parse_origin(address, ["http://chat.home.arpa:8065"])


def test_the_administrator_can_allow_a_server_on_the_local_network() -> None:
    assert parse_origin("https://Chat.Example:443/hooks/x", []) == "https://chat.example"
    assert parse_origin("http://[::1]:8065/hooks/x", ["http://[::1]:8065"]) == "http://[::1]:8065"
    listed = ["http://chat.home.arpa:8065"]
    assert parse_origin("http://chat.home.arpa:8065/hooks/x", listed) == listed[0]
    with pytest.raises(Refused):
        parse_origin("http://chat.home.arpa/hooks/x", listed)


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize("host", ["127.0.0.1", "127.1", "2130706433", "[::ffff:127.0.0.1]"])
async def test_nothing_is_sent_to_this_computer_or_its_network(host: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with closing(socket.create_server(("127.0.0.1", 0))) as listener:
        listener.setblocking(False)
        # All of these lead to the listener, so that no other program gets a request if the check fails.
        monkeypatch.setattr(chat_connection, "_HTTPS_PORT", listener.getsockname()[1])
        with pytest.raises(OSError, match="not public"):
            await ChatConnector([]).send(ChatRequest("POST", f"https://{host}", "/", {}))
        with pytest.raises(BlockingIOError):
            listener.accept()


@pytest.mark.parametrize(
    ("headers", "body", "pause"),
    [
        ({"retry-after": "30"}, b"", 30),
        ({}, b'{"ok": false, "parameters": {"retry_after": 17}}', 17),
        ({}, b'{"errcode": "M_LIMIT_EXCEEDED", "retry_after_ms": 2500}', 2.5),
        ({"retry-after": "9" * 40}, b"[" * 5000, 86_400),
        ({"retry-after": "Fri, 31 Dec 9999 23:59:59 GMT"}, b"", 86_400),
        ({"retry-after": "Fri, 31 Dec 1999 23:59:59 GMT"}, b"", 0),
        ({"retry-after": "999999999"}, b'{"parameters": 3, "retry_after_ms": "x"}', 86_400),
    ],
)
def test_retry_delay_is_read_from_the_chats_response(headers: dict[str, str], body: bytes, pause: float) -> None:
    assert ChatRefusal(ChatResponse(429, headers, body)).pause == pause
