"""Collect what the pages, the poster and the notifications tell one member about one question."""

import re
from collections.abc import Collection
from datetime import datetime
from typing import Final

from folkmoot.formats.i18n.languages import Language
from folkmoot.web.notifications.chat_messages import _build_first_message
from folkmoot.web.notifications.chat_rooms import ChatRoom
from folkmoot.web.notifications.chat_services import format_plain
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.ids import format_operation_id
from tests.life.page_elements import Element, parse_page
from tests.life.predictions.claims import Claim, mark_end, mark_ends
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient

_ANSWER_ACTIONS: Final = frozenset({"vote", "tell", "endorse", "answerThroughTier"})
_LISTS: Final = re.compile(r"(/proposals|/decided|/decided/all|/us|/federation/\w+(/delegate)?)$")
_OWN_PAGES: Final = re.compile(r"/(b|p|question|asked)/\w+$")
_DEEPEST: Final = 4


async def read_pages(
    node: PageClient, who: Person, council: bytes, title: str, device: int = 0, also: Collection[str] = ()
) -> list[Claim]:
    """Start on a council's "Now", and follow the links to lists and to everything that has this title.

    also: the paths of further pages to start on, such as one that she has left open.
    """
    home = f"/c/{format_operation_id(council)}"
    presses = {home: 0}
    claims = list[Claim]()
    queue = [home, f"{home}/search?q={title.split()[-1]}"]
    presses |= {home + path: 1 for path in also}
    queue += [home + path for path in also]
    for address in queue:  # The list grows meanwhile.
        page = await fetch_page(node, who, address, device)
        if page is None:
            continue
        depth = presses.get(address, 1)
        parts = find_parts(page, address, title)
        claims += build_claims(parts, address, depth)
        if parts:
            claims += [
                Claim("poster", read_text(Element("", {}, children=one.children))) for one in page.select(".poster")
            ]
        wanted = [one for part in parts for one in _list_links(part) if _OWN_PAGES.search(one)]
        for link in (*wanted, *filter(_LISTS.search, _list_links(page))):
            if link.startswith(home) and link not in presses and depth < _DEEPEST:
                presses[link] = depth + 1
                queue.append(link)
    return claims


async def fetch_page(node: PageClient, who: Person, address: str, device: int = 0, **cookies: str) -> Element | None:
    """Return a page with the exact time of each deadline, or None if the node refuses it or leads elsewhere."""
    with mark_ends():
        status, html = await node.asks(who, f"/{address}", device=device, **cookies)
    assert status < 500, address
    return parse_page(html[html.index("<body") :]) if status == 200 else None


def build_claims(parts: list[Element], address: str, presses: int = 0) -> list[Claim]:
    kind = re.sub(r"^/c|/baf\w+|\?.*", "", address) or "/now"
    return [Claim(kind, read_text(part), presses, _has_form(part), part.parent) for part in parts]


def read_text(element: Element) -> str:
    """Return the words on the screen on one line, without menus, dialogues and stage names such as "In force"."""
    is_menu = element.tag == "details" and element.closest("#bar") is not None
    if (
        is_menu
        or {"stages", "poster"} & {*element.classes}
        or element.tag in ("script", "template", "dialog", "noscript")
    ):
        return ""
    return " ".join(" ".join(one if isinstance(one, str) else read_text(one) for one in element.children).split())


def _list_links(element: Element) -> list[str]:
    return [re.split("[#?]", one.attributes.get("href", ""))[0] for one in element.select("a")]


def _has_form(part: Element) -> bool:
    return any(one.attributes.get("data-act") in _ANSWER_ACTIONS for one in part.select("form"))


def find_parts(page: Element, address: str, title: str) -> list[Element]:
    """Return the whole page if it is the question's own, and otherwise the smallest rows and cards with its title."""
    if _OWN_PAGES.search(address):
        shown = Element("", {}, children=[*page.select("#bar"), *page.select("main")])
        return [shown] if title in read_text(shown) else []
    rows = [one for kind in ("li", "tr", ".turn") for one in page.select(kind) if title in read_text(one)]
    rows = [one for one in dict.fromkeys(rows) if one.closest(".turn") is None]
    return [one for one in rows if "turn" in one.classes or not set(one.select("li")) & set(rows)]


async def read_notifications(
    node: PageClient, who: Person, council: bytes, title: str, ballots: Collection[bytes], device: int = 0
) -> list[Claim]:
    """Return what a member's calendar shows, and what a first email, chat message and push message would say now.

    ballots: the ids of the question's ballots, since a push message has no titles.
    """
    hall = node.hall
    key = who.device(device)
    state = hall.service.councils[council]
    me = state.head.persons()[who.key]
    with mark_ends():
        digest = build_digest(hall, "hall@example.org", me, Mailbox(council, "me@example.org", "en"))
        chat = _build_first_message(hall, state, ChatRoom(None, "en", me, 0))
    texts = {"email": digest[0].get_body().get_content() if digest else "", "chat": format_plain(chat.message)}
    claims = [Claim(name, line) for name, text in texts.items() for line in text.splitlines() if title in line]

    calendar = await node.page(None, f"//calendar/{hall.calendar_links.create_link(council, me, 'en')}.ics")
    for start, words in re.findall(rf"DTSTART:(\w+)\r\nSUMMARY:(.*{title}.*)\r", calendar):
        claims.append(Claim("calendar", words + mark_end(1000 * int(datetime.fromisoformat(start).timestamp()))))

    own = {format_operation_id(one)[-12:] for one in ballots}
    others = [one for one in build_push_message(hall, key, (), 0, Language()).names if own.isdisjoint(one.split())]
    push = build_push_message(hall, key, tuple(others), 0, Language())
    if push.until:
        claims.append(Claim("push", " ".join(push.words) + mark_end(push.until)))
    return claims
