"""Notify phones whose pages are closed that their owners are asked to answer something, in their language.

The messages do not say what it is about, since others may see the phone.
"""

import http.client
import logging
from collections.abc import Callable
from contextlib import closing
from email.utils import parsedate_to_datetime
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple
from urllib.parse import urlsplit

import msgspec
import trio

from node import features
from node.api.messages.audience_language import without_petnames
from node.api.messages.overview import format_inbox_headline
from node.api.messages.people import PeopleNames
from node.i18n.languages import Language
from node.parsing.dates import next_day_start
from node.pending.inbox import list_inbox_items
from node.pending.registry import find_next_change, list_pending_items
from node.web.notifications.email_digests import find_last_day, format_item_key
from node.web.notifications.feeds import plain_line
from node.web.notifications.push_subscriptions import PushSubscription
from node.web.static_files import get_static_path
from node.web.visits import Hall
from protocol.ids import format_operation_id

if TYPE_CHECKING:
    from node.web.notifications.web_push import PushSender

log: Final = logging.getLogger("folkmoot.hall")
Connect = Callable[[str], http.client.HTTPConnection]
_CHECK_SECONDS: Final = 300.0  # seconds
_UNDO_SECONDS: Final = 20.0
"""The time in seconds in which someone can undo a mistake before others are notified."""
_TIMEOUT_SECONDS: Final = 30.0
_connect: Final = partial(http.client.HTTPSConnection, timeout=_TIMEOUT_SECONDS)
_MESSAGE_BYTES: Final = 1024
"""The length of every message in bytes, whatever it says."""
_DAY: Final = 86_400
_REMOVAL_NOTICE_DAYS: Final = (30, 7)
"""How many days before a server deletes an unused council its members are notified."""
_TTL_RANGE: Final = 60, _DAY
"""The shortest and the longest time for which a push service keeps a message, in seconds.

Phones are off at night, and Microsoft's service does not accept 0.
"""
_GONE_STATUSES: Final = (404, 410)
_BUSY_STATUSES: Final = (406, 408, 429)
"""HTTP statuses with which a push service asks to wait, as it does with 500 and above. Microsoft's uses 406."""
_MAX_TODAY_URGENCY: Final = 2
"""The highest `TurnAnswer.urgency` of votes, questions and tasks of which a phone is notified at once. A lower number
is more urgent.
"""
_OWN_URGENCY: Final = 5
"""The urgency of questions to the phone's owner alone, the same as that of requests to join."""


class PushMessage(NamedTuple):
    """A push notification about the pending items of a phone's owner.

    words: the title and the body, empty if there is nothing new.
    names: the keys of the items, which are stored so that none is announced twice.
    today: whether a new item is too urgent to wait for the daily message.
    until: when the message expires (ms), None for never.
    changes: when its content may next change just because time passes (ms), None for never.
    """

    words: tuple[str, ...]
    path: str
    names: tuple[str, ...]
    today: bool
    until: int | None
    changes: int | None


class _NewItem(NamedTuple):
    """A vote, question or task to announce in a push message.

    urgency: the sort key; a lower number is more urgent.
    path: the page that the notification opens.
    until: when the item ends (ms), or 0.
    by: the name of the person who needs an answer today, or empty.
    """

    urgency: int
    path: str
    until: int = 0
    by: str = ""


def build_push_message(
    hall: Hall, device: bytes, announced: tuple[str, ...], since: int, language: Language
) -> PushMessage:
    """Build the push message about the pending items in all councils of a phone's owner.

    Its `words` are empty if there is no new item.

    announced: the keys of the items that the phone was notified of already.
    since: notices that only inform are left out if they are older than this (ms). After some years, they would
        outnumber everything else.
    """
    now, service, number, owner = hall.local.clock(), without_petnames(hall.service, language), 0, ""
    found: dict[str, _NewItem] = {}
    changes: list[int] = []
    own = dict[str, _NewItem]()  # the same in each council of the phone's owner
    for council, me in hall.list_device_memberships(device):
        if council.head.members[me].absent:
            continue
        path, names = f"/c/{format_operation_id(council.id)}", PeopleNames(service, council)
        owner = owner or names.person(me).name
        person = council.head.members[me].person
        choices = features.collect_from_features(service.faults, "queries", "list_own_requests", service, person)
        own |= {f"own {id}": _NewItem(_OWN_URGENCY, path) for id in choices}
        due = list_inbox_items(service, council, me, since, zone=language.zone)
        number += len(due)
        urgent = [one for one in list_pending_items(service, council, language.zone) if one.urgent_asker is not None]
        due = [one for one in due if one.id not in {other.id for other in urgent}]  # these are announced by name
        changes.append(find_next_change(service, council, language.zone))
        changes += [at for one in due if (at := find_last_day(one)) is not None and at > now]
        found |= {format_item_key(one, now): _NewItem(one.urgency, path, one.until or 0) for one in due}
        for one in urgent:
            asked = one.urgent_asker != me and me not in one.answered
            if asked and any(me in who for who in one.can.values()):
                found[f"today {one.id[-12:]}"] = _NewItem(0, path, one.until or 0, names.person(one.urgent_asker).name)
    found, number = {**found, **own}, number + len(own)
    new = sorted(one for name, one in found.items() if name not in announced)
    asks = [one for one in new if one.by]
    words = [format_inbox_headline(plain_line(owner), number, language)] if len(new) > len(asks) else []
    if (removal := hall.find_removal_time()) is not None:
        days = [removal - days * _DAY * 1000 for days in _REMOVAL_NOTICE_DAYS]
        changes += [at for at in days if at > now]
        notice = f"removal {sum(at <= now for at in days)} {removal // (_DAY * 1000)}"
        if days[0] <= now:
            found[notice] = _NewItem(0, "/", removal)
        if days[0] <= now and notice not in announced:
            new.insert(0, found[notice])
            words.insert(0, _format_removal_notice(removal, now, language))
    if len(asks) == 1:
        (one_asks,) = asks
        # A phone that is off all night shows the message tomorrow.
        until = (language.until if one_asks.until <= next_day_start(now, language.zone) else language.until_date)(
            one_asks.until, now
        )
        words.append(
            language.gettext("%(name)s has a question, open %(until)s.", name=plain_line(one_asks.by), until=until)
        )
    elif asks:
        only = language.gettext("Quick questions")
        words.append(f"{only}: {language.number(len(asks))}")
    pressing = any(one.urgency <= _MAX_TODAY_URGENCY for one in new)
    ends = None if any(not one.until for one in new) else max((one.until for one in new), default=None)
    path = new[0].path if new else "/"
    return PushMessage(tuple(words), path, tuple(found), pressing, ends, min(changes, default=None))


def _format_removal_notice(removal: int, now: int, language: Language) -> str:
    return language.gettext(
        "The pages of your group will be deleted on %(date)s. Open them if you need them.",
        date=language.date(removal, now),
    )


def find_next_message_time(hall: Hall) -> int | None:
    """Return the earliest time (ms) at which a push message may become due without any new activity, or None."""
    times: list[int] = []
    for device, bell in hall.push_subscriptions.list_all():
        with hall.service.faults.isolate("features", "the time of a notification"):
            language = hall.load_language(bell.language)
            message = build_push_message(hall, device, bell.told, round(1000 * bell.since), language)
            if message.words:
                times.append(round(1000 * hall.push_subscriptions.get_next_attempt(bell, today=message.today)))
            if message.changes is not None:
                times.append(message.changes)
    return min(times, default=None)


def get_push_contact(hall: Hall) -> str:
    """Return the contact address that the web server gives to push services: its own, or that of its emails.

    Empty if it has neither.
    """
    if (origin := hall.public_address.origin).startswith("https://"):
        return origin
    return "" if hall.mail_server is None else f"mailto:{hall.mail_server.sender}"


async def send_push_messages(hall: Hall, sender: "PushSender", connect: Connect) -> None:
    """Notify each phone once of what is new.

    Messages about something that matters today are sent at once, and all others once a day at most.

    sender: signs the messages with the web server's key.
    connect: opens a connection to a push service.
    """
    silent = set[str]()
    for device, bell in hall.push_subscriptions.list_due():
        if not hall.list_device_memberships(device):
            hall.push_subscriptions.unsubscribe(device)  # the phone is lost, or its owner has left
            continue
        service = urlsplit(bell.address).netloc
        with hall.service.faults.isolate("features", "a notification") as trial:
            found = build_push_message(
                hall, device, bell.told, round(1000 * bell.since), hall.load_language(bell.language)
            )
        if trial.fault is not None:
            continue  # the others still get theirs
        if (
            service in silent
            or not found.words
            or not (found.today or hall.push_subscriptions.is_daily_message_due(bell))
        ):
            continue
        send = partial(_send_message, hall, sender, connect, bell, found)
        try:
            # A node that stops does not wait for push services.
            status, pause = await trio.to_thread.run_sync(send, abandon_on_cancel=True)  # type: ignore[call-arg]  # trio-typing knows its older name
        except (OSError, http.client.HTTPException) as fault:
            log.info("%s could not be reached, so phones are notified later: %s", service, fault)
            silent.add(service)  # other services may still answer
            continue
        if status < 300:
            hall.push_subscriptions.record_known_items(device, found.names, sent=True)
        elif status in _GONE_STATUSES:
            hall.push_subscriptions.unsubscribe(device)  # its browser subscribes again when a page is opened
        elif status >= 500 or status in _BUSY_STATUSES:
            hall.push_subscriptions.record_failure(device, pause)
        else:
            # Such as 403 if this computer's clock is wrong, which is not the phone's fault.
            log.warning("%s refuses a notification (%d). The next attempt is tomorrow.", service, status)
            hall.push_subscriptions.record_failure(device, _DAY)


def _send_message(
    hall: Hall, sender: "PushSender", connect: Connect, subscription: PushSubscription, message: PushMessage
) -> tuple[int, float]:
    """Send a push message. Return the HTTP status, and how many seconds the push service asks to wait.

    sender: signs the message with the web server's key.
    connect: opens a connection to a push service.
    """
    from node.web.notifications.web_push import encrypt_message

    to, now = urlsplit(subscription.address), hall.local.clock() / 1000
    title, *more = message.words
    said = {"title": title, "body": " ".join(more), "path": message.path, "icon": f"{get_static_path()}/icon.png"}
    least, most = _TTL_RANGE
    headers = {
        "Authorization": sender.sign_header(subscription.address, get_push_contact(hall), now),
        "Content-Encoding": "aes128gcm",
        "TTL": str(most if message.until is None else min(max(round(message.until / 1000 - now), least), most)),
        "Topic": "folkmoot",  # replaces an earlier message that is still waiting
        "Urgency": "high" if message.today else "normal",
    }
    with closing(connect(to.netloc)) as line:
        line.request(
            "POST",
            f"{to.path}{'?' if to.query else ''}{to.query}",
            encrypt_message(msgspec.json.encode(said), subscription.point, subscription.secret, length=_MESSAGE_BYTES),
            headers,
        )
        answer = line.getresponse()
        return answer.status, _parse_retry_after(answer.getheader("retry-after", ""), now)


def _parse_retry_after(after: str, now: float) -> float:
    """Return the seconds that a `Retry-After` header asks for, as a number or a date. 0 if it is neither."""
    if after.isascii() and after.isdigit():
        return min(float(after), _DAY)
    try:
        return min(max(parsedate_to_datetime(after).timestamp() - now, 0.0), _DAY)
    except (ValueError, OverflowError):
        return 0.0


async def keep_sending_push_messages(hall: Hall, connect: Connect = _connect) -> None:
    """Send push messages about new votes, questions and tasks to subscribed phones, as long as the node runs."""
    from node.web.notifications.web_push import PushSender as Sender

    sender = Sender(hall.local.keys.host_seed)
    while True:
        changed, wanted = hall.service.changed, hall.push_subscriptions.changed
        if not hall.push_subscriptions.has_subscriptions:
            await wanted.wait()
            continue
        await send_push_messages(hall, sender, connect)
        with trio.move_on_after(_CHECK_SECONDS):
            await changed.wait()
        await trio.sleep(_UNDO_SECONDS)
