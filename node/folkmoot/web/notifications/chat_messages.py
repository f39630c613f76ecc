"""Tell a council's chat what there is to decide, and what was decided: titles and links, in the evening.

There is at most one message a day. Only votes that would end before the next one are announced earlier. Answers in the
chat are not signed, so they never count.
"""

import logging
import math
import secrets
from collections.abc import Iterator
from datetime import timedelta
from hashlib import sha256
from typing import Final, NamedTuple

import trio
from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.calendar_time import to_datetime
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.registry import list_pending_items, load_item_kinds
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.impersonal_items import (
    list_impersonal_ballots,
    list_impersonal_decisions,
    list_impersonal_proposals,
)
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot.web.notifications.chat_connection import DeliveryUnconfirmed
from folkmoot.web.notifications.chat_rooms import ChatRoom
from folkmoot.web.notifications.chat_services import ChatRefusal, Message, MessageLine, format_plain, post_message
from folkmoot.web.notifications.email_delivery import UndeliveredMail, build_email
from folkmoot.web.notifications.feeds import plain_line
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS, HOUR_MS

log: Final = logging.getLogger("folkmoot.hall")
_EVENING_HOUR: Final = 18
"""The hour of the daily message, in the hall's time zone."""
_WAKING_HOURS: Final = range(8, 22)
"""The hours in which a daily message can be sent late, if the computer was off in the evening."""
_SHORTEST_GAP_MS: Final = 16 * HOUR_MS
"""The shortest time between two daily messages."""
_URGENT_GAP_MS: Final = 3 * HOUR_MS
"""The shortest time between two messages about votes that end soon. Those that begin meanwhile share the next one."""
_NOTICE_MS: Final = 2 * HOUR_MS
"""A vote that ends less than this after the next daily message is mentioned in the one before, as its last reminder."""
_MAX_NEWS_AGE_MS: Final = 7 * DAY_MS
"""How long a decision is news. If the chat could not be reached for longer, older ones are left out."""
_MAX_LINES: Final = 5
_CHECK_SECONDS: Final = 600.0
_UNCLEAR_PAUSE: Final = float(DAY_SECONDS)
"""The time in seconds after which a message is sent again that the chat may have received without answering."""


class _Item(NamedTuple):
    """An item to announce in a chat, such as an open vote.

    part: the section of the message that lists it.
    until: when a vote ends (ms), 0 for other items.
    key: identifies the item, so that it is announced only once.
    """

    key: str
    part: str
    line: MessageLine
    until: int = 0

    @property
    def reminder(self) -> str:
        """The key to store once the chat has been reminded that this vote ends soon, so that it is reminded once."""
        return f"soon {self.key}"


class ChatNews(NamedTuple):
    """A message to post to a chat.

    told: the keys of all items that have been announced once it is posted.
    is_urgent: True for an extra message about votes that end soon, False for the daily message.
    """

    message: Message
    told: tuple[str, ...]
    is_urgent: bool = False


async def connect_chat_room(hall: Hall, council: Council, room: ChatRoom) -> None:
    """Post a first message to a chat and, if that succeeds, save the chat as the one that gets the council's news.

    The first daily message then follows on the next evening. The errors are those of `deliver_message`.
    """
    news = _build_first_message(hall, council, room)
    room = await deliver_message(hall, council, room, news.message)
    evening = _find_next_evening(hall.local.clock(), hall.load_language(room.language))
    hall.storage.chat_rooms.connect(council.id, replace(room, told=news.told, sent=(evening - DAY_MS) / 1000))


def _build_first_message(hall: Hall, council: Council, room: ChatRoom) -> ChatNews:
    """Build the first message to a newly connected chat: what will be posted there, and what is open now."""
    language = hall.load_language(room.language)
    items = _list_items(hall, council, room)
    text = language.gettext(
        "From now on, our server posts here what there is to decide: once a day at most, except for votes that end soon."
    )
    return _build_news(hall, council, room, items, [item for item in items if item.part != "decided"], text)


def build_news(hall: Hall, council: Council, room: ChatRoom) -> ChatNews | None:
    """Build the message about a council's votes, questions, proposals and decisions that its chat should get now.

    This is the daily summary if it is time for that, or else a notice of unannounced votes that end before the next
    summary. None if there is nothing new, or if it is too early for either message.
    """
    now = hall.local.clock()
    announced = set(room.told)
    items = _list_items(hall, council, room)
    language = hall.load_language(room.language)
    evening = _find_next_evening(now, language)
    if _is_daily_due(now, round(1000 * room.sent), language):
        new = [
            item
            for item in items
            if item.key not in announced or (0 < item.until <= evening + _NOTICE_MS and item.reminder not in announced)
        ]
        return _build_news(hall, council, room, items, new) if new else None
    if abs(now - round(1000 * room.urgent)) < _URGENT_GAP_MS:
        return None
    new = [item for item in items if 0 < item.until <= evening and item.key not in announced]
    return _build_news(hall, council, room, items, new, is_urgent=True) if new else None


def list_unreachable_chats(hall: Hall) -> list[str]:
    """Return a line `council name: last error` for each chat that needs someone to act (`is_unreachable`)."""
    now = hall.local.clock() / 1000
    return [
        f"{collapse_spaces(hall.service.councils[id].charter.name)}: {room.error}"
        for id, room in hall.storage.chat_rooms.list_all()
        if id in hall.service.councils and room.is_unreachable(now)
    ]


def find_next_chat_time(hall: Hall) -> int | None:
    """Return when this node may next have to post to a council's chat, even if members do nothing more (ms).

    That is the earliest time for a daily summary, a notice of a vote that ends soon, or a retry after a failure. It is
    the current time if a message is due already, and None if there is nothing to announce.
    """
    times = list[int]()
    for id, room in hall.storage.chat_rooms.list_all():
        council = hall.service.councils.get(id)
        now = hall.local.clock()
        if council is None or room.is_orphaned or _is_closed(hall):
            continue
        with hall.service.faults.isolate("features", "the time of a message to a chat"):
            items = _list_items(hall, council, room)
            if room.is_paused(now / 1000):
                times.append(round(1000 * (room.tried + room.pause)))
            elif room.member not in council.head.members or build_news(hall, council, room) is not None:
                times.append(now)
            elif any(item.until or item.key not in room.told for item in items):
                evening = _find_next_evening(now, hall.load_language(room.language))
                times.append(evening)
                if any(0 < item.until <= evening and item.key not in room.told for item in items):
                    times.append(round(1000 * room.urgent) + _URGENT_GAP_MS)
    return min(times, default=None)


def _is_closed(hall: Hall) -> bool:
    """Return whether the server that hosts the council has closed it. Links would then lead nowhere."""
    return hall.room is not None and bool(hall.room.closed)


def _skip_quiet_evening(hall: Hall, id: bytes, room: ChatRoom) -> None:
    """Mark the daily chat message as sent although there was nothing to post, so that news waits for the next evening.

    Otherwise it would look as if the computer had been off, and the news would be posted at once.

    id: the council's id.
    """
    now = hall.local.clock()
    language = hall.load_language(room.language)
    if _is_daily_due(now, round(1000 * room.sent), language):
        hall.storage.chat_rooms.update(id, room, sent=(_find_next_evening(now, language) - DAY_MS) / 1000)


def _is_daily_due(now: int, sent: int, language: Language) -> bool:
    """Return whether it is time to post the daily summary to a council's chat.

    now: the current time, in ms.
    sent: when the last summary was posted, in ms.
    language: supplies the time zone.
    """
    local = to_datetime(now).astimezone(language.zone)
    if local.hour not in _WAKING_HOURS or abs(now - sent) < _SHORTEST_GAP_MS:
        return False
    return sent > now or sent < _find_next_evening(now, language) - DAY_MS


def _find_next_evening(now: int, language: Language) -> int:
    """Return when the next daily chat message is scheduled (ms): this evening or the next, in `language.zone`."""
    local = to_datetime(now).astimezone(language.zone)
    evening = local.replace(hour=_EVENING_HOUR, minute=0, second=0, microsecond=0)
    return round(1000 * (evening if local < evening else evening + timedelta(days=1)).timestamp())


def _list_items(hall: Hall, council: Council, room: ChatRoom) -> list[_Item]:
    """List what a council's chat could be told: announcements, what is open, and the last week's decisions."""
    language = hall.load_language(room.language)
    service = VisitorView(hall.local.service, language, home=council.id)
    now = hall.local.clock()
    names = PeopleNames(service, council)
    base_url = _get_council_url(hall, council)

    def list_votes() -> Iterator[_Item]:
        for ballot in list_impersonal_ballots(council, names):
            summary = ballots.build_ballot_line(service, council, names, ballot)
            is_due = summary.phase == "open" and not summary.all_answered and now < summary.end
            if is_due and summary.title is not None:
                line = MessageLine(
                    summary.title, language.until_date(summary.end, now), f"{base_url}/b/{summary.ballot}"
                )
                yield _Item(f"vote {summary.ballot[-12:]}", "votes", line, summary.end)

    def list_questions() -> Iterator[_Item]:
        for item in list_pending_items(service, council, language.zone):
            kinds = [load_item_kinds()[request.kind] for request in item.requests[:1]]
            if kinds and kinds[0].is_question and item.title is not None and item.until is not None:
                address = f"{base_url}/{kinds[0].page.format(id=item.id)}"
                line = MessageLine(item.title, language.until_date(item.until, now), address)
                yield _Item(f"question {item.id[-12:]}", "questions", line)

    def list_announcements() -> Iterator[_Item]:
        for item in list_pending_items(service, council, language.zone):
            for request in item.requests[:1]:
                kind = load_item_kinds()[request.kind]
                if kind.announcement and request.members and item.title is not None:
                    words = language.gettext(kind.announcement, words=request.words).rstrip(".")
                    line = MessageLine(item.title, words, f"{base_url}/{kind.page.format(id=item.id)}")
                    yield _Item(f"{request.kind} {item.id[-12:]}", "announcements", line)

    def list_proposals() -> Iterator[_Item]:
        for proposal in list_impersonal_proposals(council):
            title = proposal_title(service, council, proposal)
            id = format_operation_id(proposal.id)
            if title is not None:
                yield _Item(f"proposal {id[-12:]}", "proposals", MessageLine(title, "", f"{base_url}/p/{id}"))

    def list_decided() -> Iterator[_Item]:
        times = NewsTimes(service, now - _MAX_NEWS_AGE_MS)
        for decision in list_impersonal_decisions(service, council, times.start):
            if not times.is_new(decision.time):
                continue
            if decision.brief is not None and not decision.brief.final:
                continue  # A result is announced only once, so it has to be confirmed.
            outcome = describe_decision(decision, Reader(now, None, language)).words.rstrip(".")
            line = MessageLine(decision.title or "", outcome, f"{base_url}/{decision.page}")
            yield _Item(f"decided {decision.id[-12:]}", "decided", line)

    items = list[_Item]()
    for list_items in (list_announcements, list_votes, list_questions, list_proposals, list_decided):
        with service.faults.isolate("features", "a part of a message to a chat"):
            items += list_items()
    return items


def _get_council_url(hall: Hall, council: Council) -> str:
    return f"{hall.public_address.origin}/c/{format_operation_id(council.id)}"


def _build_news(
    hall: Hall,
    council: Council,
    room: ChatRoom,
    items: list[_Item],
    new: list[_Item],
    *intro: str,
    is_urgent: bool = False,
) -> ChatNews:
    """Build a chat message with links to a council's votes, questions, proposals and decisions, grouped by kind.

    items: all items that could be announced.
    new: those that this message lists.
    intro: its opening paragraphs.
    """
    language = hall.load_language(room.language)
    base_url = _get_council_url(hall, council)
    headings = {
        "announcements": language.gettext("Announcements"),
        "votes": language.gettext("Open votes"),
        "questions": language.gettext("Questions"),
        "proposals": language.gettext("New proposals"),
        "decided": language.gettext("Decided"),
    }
    parts: list[str | tuple[str, tuple[MessageLine, ...]]] = [*intro]
    for part, heading in headings.items():
        lines = [item.line for item in new if item.part == part]
        if rest := len(lines[_MAX_LINES:]):
            more = language.gettext("%(number)s more", number=language.number(rest))
            lines = [
                *lines[:_MAX_LINES],
                MessageLine(more, "", f"{base_url}/{'decided' if part == 'decided' else 'proposals'}"),
            ]
        if lines:
            parts.append((heading, tuple(lines)))
    parts.append(language.gettext("Open a link to answer. Answers in this chat do not count."))
    evening = _find_next_evening(hall.local.clock(), language)
    keys = {*room.told, *(item.key for item in (new if is_urgent else items))}
    keys |= {item.reminder for item in new if 0 < item.until <= evening + _NOTICE_MS}
    announced = tuple(key for item in items for key in (item.key, item.reminder) if key in keys)
    return ChatNews(Message(collapse_spaces(council.charter.name), tuple(parts)), announced, is_urgent)


def _build_farewell(hall: Hall, council: Council, room: ChatRoom) -> Message:
    """Build the message saying that posting has stopped, because the member who connected the chat has left.

    It links to the page on which another member can resume posting.
    """
    language = hall.load_language(room.language)
    service = VisitorView(hall.local.service, language, home=council.id)
    name = PeopleNames(service, council).person(Membership(room.member)).name
    text = language.gettext(
        "%(name)s connected this chat, and is no longer a member. So our server posts nothing more here until another member continues.",
        name=name,
    )
    line = MessageLine(language.gettext("Continue"), "", f"{_get_council_url(hall, council)}/chat")
    return Message(collapse_spaces(council.charter.name), (plain_line(text), ("", (line,))))


async def deliver_message(hall: Hall, council: Council, room: ChatRoom, message: Message) -> ChatRoom:
    """Send a message to a council's chat or mailing list, and return `room` as it is afterwards.

    Raise `Refused` if it is not accepted. The errors of `ChatConnector.send` are passed on.

    room: the stored settings of the chat. Its nonce changes when a message is posted, and its address may.
    """
    if room.address is not None:
        key = sha256(repr((room.nonce, message)).encode()).hexdigest()[:32]
        address = await post_message(room.address, message, key, hall.chat_connector)
        return replace(room, address=address, nonce=secrets.token_hex())
    mailbox = hall.storage.mailing_lists.find_mailbox(council.id)
    server = hall.mail_server
    if server is None or mailbox is None or not mailbox.address or mailbox.digits:
        raise Refused("mail-server", "The hall cannot send email.")
    title = hall.load_language(room.language).gettext("What there is to decide")
    subject = f"{plain_line(message.name)}: {title}"
    await server.send(build_email(server.sender, mailbox.address, subject, format_plain(message)), to_list=True)
    return room


async def post_news(hall: Hall, id: bytes, room: ChatRoom) -> None:
    """Post the daily summary, or a notice of votes that end soon, to a council's chat if one is due (`build_news`).

    If the member who connected the chat has left, post instead that the messages stop. If posting fails, record the
    error, and try again at a later call.

    id: the council's id.
    """
    rooms = hall.storage.chat_rooms
    council = hall.service.councils.get(id)
    now = hall.local.clock() / 1000
    if council is None or room.is_orphaned or room.is_paused(now) or _is_closed(hall):
        return
    is_orphaned = room.member not in council.head.members
    news = None if is_orphaned else build_news(hall, council, room)
    if news is None and not is_orphaned:
        _skip_quiet_evening(hall, id, room)
        return
    message = _build_farewell(hall, council, room) if news is None else news.message
    try:
        updated = await deliver_message(hall, council, room, message)
    except ChatRefusal as refusal:
        rooms.record_failure(id, room, now, refusal.message, refusal.pause, is_lasting=refusal.is_lasting)
    except UndeliveredMail as refusal:
        rooms.record_failure(id, room, now, refusal.message, is_lasting=refusal.for_good)
    except Refused as refusal:
        rooms.record_failure(id, room, now, refusal.message)
    except DeliveryUnconfirmed:
        is_repeatable = room.address is not None and room.address.service == "matrix"
        rooms.record_failure(id, room, now, "no answer", 0.0 if is_repeatable else _UNCLEAR_PAUSE)
    except OSError as error:
        rooms.record_failure(id, room, now, str(error) or type(error).__name__)
    else:
        times = dict[str, float]()
        if news is not None:
            times["urgent" if news.is_urgent else "sent"] = now
        announced = room.told if news is None else news.told
        fields = {
            "address": updated.address,
            "nonce": updated.nonce,
            "told": announced,
            "is_orphaned": is_orphaned,
            **times,
        }
        rooms.update(id, room, failing=0.0, pause=0.0, error="", is_rejected=False, **fields)
        return
    log.info("Could not post to a council's chat. Trying again later.")


async def keep_posting(hall: Hall) -> None:
    """Post open votes, questions, proposals and decisions to each council's chat, as long as the node runs.

    Check for due messages every ten minutes, and whenever a chat is connected.
    """
    rooms = hall.storage.chat_rooms
    while True:
        rooms.changed = trio.Event()
        connected = rooms.list_all()
        for id, room in connected:
            await trio.lowlevel.checkpoint()
            with hall.service.faults.isolate("features", "a message to a chat"):
                await post_news(hall, id, room)
        with trio.move_on_after(_CHECK_SECONDS if connected else math.inf):
            await rooms.changed.wait()
