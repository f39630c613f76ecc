"""Notify phones whose pages are closed of pending items and of messages, in their owners' language.

Others may see the phone, so a notification has titles and people's words only if its owner asked for them.
"""

import http.client
import logging
from collections.abc import Callable
from contextlib import closing
from functools import partial
from itertools import islice, product
from typing import TYPE_CHECKING, Final, NamedTuple
from urllib.parse import urlsplit

import msgspec
import trio

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import next_day_start
from folkmoot.support.http_times import parse_retry_after
from folkmoot.support.tls import create_verifying_context
from folkmoot.views.messages.overview import format_inbox_headline
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import find_next_change, list_pending_items
from folkmoot.views.queries import hooks
from folkmoot.views.schemas.leads import LeadNotice
from folkmoot.web.notifications.email_digests import find_last_day, format_item_key
from folkmoot.web.notifications.feeds import plain_line
from folkmoot.web.notifications.push_subscriptions import PushSubscription
from folkmoot.web.notifications.reminders import format_lead_key, format_reminder, list_lead_keys, list_new_leads
from folkmoot.web.notifications.talk_alerts import TalkAlert
from folkmoot.web.static_files import get_static_path
from folkmoot.web.visits import Hall
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS

if TYPE_CHECKING:
    from folkmoot.web.notifications.web_push import PushSender

log: Final = logging.getLogger("folkmoot.hall")
Connect = Callable[[str], http.client.HTTPConnection]
_CHECK_MS: Final = 300_000
_CLOCK_SECONDS: Final = 20.0
"""How often the clock is read while waiting. Timers stand still while a computer sleeps."""
_MAX_LINES: Final = 3
_UNDO_SECONDS: Final = 20.0
"""The time in seconds in which someone can undo a mistake before others are notified."""
_TIMEOUT_SECONDS: Final = 30.0
_MESSAGE_BYTES: Final = 1024
"""The length of every message in bytes, whatever it says."""
_REMOVAL_NOTICE_DAYS: Final = (30, 7)
"""How many days before a server deletes an unused council its members are notified."""
_TTL_RANGE: Final = 60, DAY_SECONDS
"""The shortest and the longest time for which a push service keeps a message, in seconds.

Phones are off at night, and Microsoft's service does not accept 0.
"""
_GONE_STATUSES: Final = (404, 410)
_BUSY_STATUSES: Final = (406, 408, 429)
"""HTTP statuses with which a push service asks to wait, as it does with 500 and above. Microsoft's uses 406."""
_MAX_TODAY_URGENCY: Final = 2
"""The highest `TurnAnswer.urgency` for which a phone is notified at once. A lower number is more urgent."""
_OWN_URGENCY: Final = 5
"""The urgency of questions to the phone's owner alone, the same as that of requests to join."""


class PushMessage(NamedTuple):
    """A push notification about pending items or messages.

    words: the title and the body, empty if there is nothing new.
    names: the keys of the items, which are stored so that none is announced twice.
    today: whether a new item is too urgent to wait for the daily message.
    until: when the message expires (ms), None for never.
    changes: when its content may next change just because time passes (ms), None for never.
    tag: a notification replaces an earlier one with the same tag. Empty for pending items.
    """

    words: tuple[str, ...]
    path: str
    names: tuple[str, ...]
    today: bool
    until: int | None
    changes: int | None
    tag: str = ""


class _NewItem(NamedTuple):
    """A vote, question or task to announce in a push message.

    urgency: the sort key; a lower number is more urgent.
    path: the page that the notification opens.
    until: when the item ends (ms), or 0.
    by: the name of the person who needs an answer today, or empty.
    undoes: whether it is a vote that would undo a decision.
    """

    urgency: int
    path: str
    until: int = 0
    by: str = ""
    undoes: bool = False


def build_push_message(
    hall: Hall, device: bytes, announced: tuple[str, ...], since: int, language: Language
) -> PushMessage:
    """Build the push message about the pending items in all councils of a phone's owner.

    Its `texts` are empty if there is no new item.

    announced: the keys of the items that the phone was notified of already.
    since: notices that only inform are left out if they are older than this (ms). After some years, they would
        outnumber everything else.
    """
    memberships = hall.list_device_memberships(device)
    now = hall.local.clock()
    service = hall.build_view(language, memberships, [device])
    count = 0
    owner = ""
    items: dict[str, _NewItem] = {}
    changes: list[int] = []
    lead_keys: list[str] = []
    leads: list[LeadNotice] = []
    own_items = dict[str, _NewItem]()  # These items are the same in all councils of the phone's owner.
    for council, me in memberships:
        path = f"/c/{format_operation_id(council.id)}"
        names = PeopleNames(service, council)
        if council.head.members[me].absent:
            continue
        owner = owner or names.person(me).name
        person = council.head.members[me].person
        own_requests = hooks.list_own_requests.collect(service.faults, service, person)
        own_items |= {f"own {id}": _NewItem(_OWN_URGENCY, path) for id in own_requests}
        due = list_inbox_items(service, council, me, since, zone=language.zone)
        due = [item for item in due if not item.is_past_deadline(now)]
        count += len(due)
        urgent = [item for item in list_pending_items(service, council, language.zone) if item.urgent_asker is not None]
        # Urgent items are announced separately, with the name of the person who asks.
        due = [item for item in due if item.id not in {other.id for other in urgent}]
        changes.append(find_next_change(service, council, language.zone))
        changes += [at for item in due if (at := find_last_day(item)) is not None and at > now]
        items |= {
            format_item_key(item, now) + format_reminder(service, item): _NewItem(
                item.urgency, path, item.until or 0, undoes=bool(item.warning)
            )
            for item in due
        }
        lead_keys += list_lead_keys(due, announced)
        led = list_new_leads(due, announced)
        items |= {format_lead_key(item): _NewItem(_MAX_TODAY_URGENCY, path, item.until or 0) for item in led}
        leads += [item.lead for item in led if item.lead is not None]
        for item in urgent:
            is_asked = item.urgent_asker != me and me not in item.answered
            if is_asked and any(me in members for members in item.can.values()):
                items[f"today {item.id[-12:]}"] = _NewItem(
                    0, path, item.until or 0, names.person(item.urgent_asker).name
                )
    items = {**items, **own_items}
    count += len(own_items)
    new = sorted(item for name, item in items.items() if name not in announced)
    questions = [item for item in new if item.by]
    texts = [format_inbox_headline(plain_line(owner), count, language)] if len(new) > len(questions) else []
    if any(item.undoes for item in new):
        texts.append(language.gettext("A vote could undo one of our decisions."))
    texts += [_format_lead(lead, language) for lead in leads]
    if (removal := hall.find_removal_time()) is not None:
        days = [removal - days * DAY_MS for days in _REMOVAL_NOTICE_DAYS]
        changes += [at for at in days if at > now]
        notice = f"removal {sum(at <= now for at in days)} {removal // DAY_MS}"
        if days[0] <= now:
            items[notice] = _NewItem(0, "/", removal)
        if days[0] <= now and notice not in announced:
            new.insert(0, items[notice])
            texts.insert(0, _format_removal_notice(removal, now, language))
    if len(questions) == 1:
        (question,) = questions
        # A phone that is off all night shows the message tomorrow.
        until = (language.until if question.until <= next_day_start(now, language.zone) else language.until_date)(
            question.until, now
        )
        texts.append(
            language.gettext("%(name)s has a question, open %(until)s.", name=plain_line(question.by), until=until)
        )
    elif questions:
        label = language.gettext("Quick questions")
        texts.append(f"{label}: {language.number(len(questions))}")
    is_urgent = any(item.urgency <= _MAX_TODAY_URGENCY for item in new)
    is_lasting = any(not item.until for item in new)
    expires = None if is_lasting else max((item.until for item in new), default=None)
    path = new[0].path if new else "/"
    keys = tuple(dict.fromkeys([*items, *lead_keys]))
    return PushMessage(tuple(texts), path, keys, is_urgent, expires, min(changes, default=None))


def _format_lead(lead: LeadNotice, language: Language) -> str:
    """Return the numbers of a lead without its answer, which can be people's words."""
    number = language.number(lead.answer.count)
    if lead.sides is None:
        return language.gettext("An answer to a federation took the lead, with %(number)s of us.", number=number)
    return language.gettext(
        "An answer to a federation is leading, with %(number)s of the %(total)s who take a side.",
        number=number,
        total=language.number(lead.sides),
    )


def _format_removal_notice(removal: int, now: int, language: Language) -> str:
    return language.gettext(
        "The pages of your council will be deleted on %(date)s. Open them if you need them.",
        date=language.date(removal, now),
    )


def find_push_alert(hall: Hall, device: bytes, subscription: PushSubscription) -> TalkAlert:
    """Return the messages that have not been announced to a phone."""
    memberships = hall.list_device_memberships(device)
    since = round(1000 * subscription.since)
    service = hall.build_view(hall.load_language(subscription.language), memberships, [device])
    return TalkAlert(service, memberships, subscription.settings, subscription.progress, since)


def _list_alert_times(hall: Hall) -> list[int]:
    """List when each phone that has messages waiting may be alerted (ms)."""
    times = list[int]()
    for device, subscription in hall.push_subscriptions.list_all():
        with hall.service.faults.isolate("features", "the time of a notification"):
            if (due := find_push_alert(hall, device, subscription).find_time()) is not None:
                # A time that has come is given as 0, so that it is not after a time that the caller read earlier.
                retry = round(1000 * hall.push_subscriptions.get_next_attempt(subscription))
                times.append(max(due if due > hall.service.clock() else 0, retry))
    return times


def find_next_message_time(hall: Hall) -> int | None:
    """Return the earliest time (ms) at which a push message may become due without any new activity, or None."""
    times = _list_alert_times(hall)
    for device, subscription in hall.push_subscriptions.list_all():
        with hall.service.faults.isolate("features", "the time of a notification"):
            language = hall.load_language(subscription.language)
            message = build_push_message(hall, device, subscription.told, round(1000 * subscription.since), language)
            if message.words:
                times.append(round(1000 * hall.push_subscriptions.get_next_attempt(subscription, today=message.today)))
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

    Alerts to talk go first. Pending items that matter today are sent at once, and all others once a day at most.

    sender: signs the messages with the web server's key.
    connect: opens a connection to a push service.
    """
    subscriptions = hall.push_subscriptions
    unreachable = set[str]()
    subscriptions.keep_only(hall.list_device_memberships)  # The other phones are lost, or their owners have left.
    for prepare, (device, _) in product((_prepare_alert, _prepare_reminder), subscriptions.list_all()):
        await trio.lowlevel.checkpoint()  # Let the node serve requests between two phones.
        subscription = subscriptions.find_subscription(device)
        prepared = None
        if subscription is None or (service := urlsplit(subscription.address).netloc) in unreachable:
            continue
        with hall.service.faults.isolate("features", "a notification"):
            prepared = None if subscriptions.get_next_attempt(subscription) else prepare(hall, device, subscription)
        if prepared is None:
            continue
        message, record_sent = prepared
        send = partial(_send_message, hall, sender, connect, subscription, message)
        try:
            # A node that stops does not wait for push services.
            status, pause = await trio.to_thread.run_sync(send, abandon_on_cancel=True)
        except (OSError, http.client.HTTPException) as error:
            log.info("%s could not be reached, so phones are notified later: %s", service, error)
            unreachable.add(service)  # Other services may still be reachable.
            continue
        if status < 300:
            record_sent()
        elif status in _GONE_STATUSES:
            subscriptions.update(device, address="")  # The browser subscribes again when a page is opened.
        elif status >= 500 or status in _BUSY_STATUSES:
            subscriptions.record_failure(device, pause)
        else:
            # Keep the subscription, since the cause may be here: a wrong clock gives 403, for example.
            log.warning("%s refuses a notification (%d). The next attempt is tomorrow.", service, status)
            subscriptions.record_failure(device, DAY_SECONDS)


_Prepared = tuple[PushMessage, Callable[[], None]] | None
"""A message that is due, and the function that records that it was sent."""


def _prepare_alert(hall: Hall, device: bytes, subscription: PushSubscription) -> _Prepared:
    alert = find_push_alert(hall, device, subscription)
    if alert.is_behind:
        hall.push_subscriptions.update(device, progress=alert.build_progress())
    if not alert.is_due:
        return None
    first, *others = islice(alert.list_lines(titles=False), _MAX_LINES)
    texts = dict.fromkeys(filter(None, (first.headline, first.words, *(line.headline for line in others))))
    tag = first.path.partition("#")[0][-12:] if first.is_prompt else "talk"
    message = PushMessage(tuple(texts), first.path, (), first.is_prompt, None, None, tag)
    return message, partial(hall.push_subscriptions.update, device, progress=alert.build_progress())


def _prepare_reminder(hall: Hall, device: bytes, subscription: PushSubscription) -> _Prepared:
    subscriptions = hall.push_subscriptions
    language = hall.load_language(subscription.language)
    if subscriptions.get_next_attempt(subscription, today=True):
        return None
    message = build_push_message(hall, device, subscription.told, round(1000 * subscription.since), language)
    if not message.words or subscriptions.get_next_attempt(subscription, today=message.today):
        return None
    return message, partial(subscriptions.record_known_items, device, message.names, sent=True)


def _encode_payload(message: PushMessage) -> bytes:
    """Return the JSON for `worker.js`, with its texts cut so that it is shorter than `_MESSAGE_BYTES`."""
    texts = {"title": message.words[0], "body": "\n".join(message.words[1:])}
    fixed = {"path": message.path, "icon": f"{get_static_path()}/icon.png", "tag": message.tag}
    while len(payload := msgspec.json.encode(texts | fixed)) >= _MESSAGE_BYTES:
        name, text = max(texts.items(), key=lambda item: len(item[1]))
        texts[name] = f"{text[: len(text) * 3 // 4]}…"
    return payload


def _send_message(
    hall: Hall, sender: "PushSender", connect: Connect, subscription: PushSubscription, message: PushMessage
) -> tuple[int, float]:
    """Send a push message. Return the HTTP status, and how many seconds the push service asks to wait.

    sender: signs the message with the web server's key.
    connect: opens a connection to a push service.
    """
    from folkmoot.web.notifications.web_push import encrypt_message

    url = urlsplit(subscription.address)
    now = hall.local.clock() / 1000
    min_ttl, max_ttl = _TTL_RANGE
    headers = {
        "Authorization": sender.sign_header(subscription.address, get_push_contact(hall), now),
        "Content-Encoding": "aes128gcm",
        "TTL": str(max_ttl if message.until is None else min(max(round(message.until / 1000 - now), min_ttl), max_ttl)),
        "Urgency": "high" if message.today else "normal",
    }
    if not message.tag:
        headers["Topic"] = "folkmoot"  # replaces an earlier reminder that is still waiting
    with closing(connect(url.netloc)) as connection:
        connection.request(
            "POST",
            f"{url.path}{'?' if url.query else ''}{url.query}",
            encrypt_message(_encode_payload(message), subscription.point, subscription.secret, length=_MESSAGE_BYTES),
            headers,
        )
        response = connection.getresponse()
        return response.status, min(parse_retry_after(response.getheader("retry-after", ""), now), DAY_SECONDS)


def _connect(host: str) -> http.client.HTTPConnection:
    return http.client.HTTPSConnection(host, timeout=_TIMEOUT_SECONDS, context=create_verifying_context())


async def keep_sending_push_messages(hall: Hall, connect: Connect = _connect) -> None:
    """Send push messages to subscribed phones, as long as the node runs."""
    from folkmoot.web.notifications.web_push import PushSender as Sender

    sender = Sender(hall.local.keys.host_seed)
    while True:
        changed = hall.service.changed
        subscribed = hall.push_subscriptions.changed
        await send_push_messages(hall, sender, connect)
        if not hall.push_subscriptions.has_subscriptions:
            await subscribed.wait()
            continue
        now = hall.service.clock()
        due = min([now + _CHECK_MS, *_list_alert_times(hall)])
        while not changed.is_set() and now <= hall.service.clock() < due:
            with trio.move_on_after(_CLOCK_SECONDS):
                await changed.wait()
        await trio.sleep(_UNDO_SECONDS)
