"""Build and send emails to members: their pending items at most daily, and new messages and leads at most hourly."""

import re
from collections.abc import Callable
from email.message import EmailMessage
from functools import partial
from itertools import islice
from typing import Final

import trio
from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import ANY_READER, VisitorView
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.change_lines import format_differences
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.federation.leads import describe_lead
from folkmoot.views.messages.overview import describe_pending_item, format_inbox_headline
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import QUIET_MS, list_inbox_items
from folkmoot.views.pending.registry import load_item_kinds
from folkmoot.views.pending.tier_questions import START_REMINDER
from folkmoot.views.queries.discussion.text_changes import compare_versions, find_basis
from folkmoot.views.queries.federation.mandates import list_all_seats
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web.notifications.email_delivery import Mailbox, MailServer, UndeliveredMail, build_email
from folkmoot.web.notifications.feeds import plain_line
from folkmoot.web.notifications.reminders import format_reminder, list_lead_keys, list_new_leads
from folkmoot.web.notifications.talk_alerts import AlertLine, TalkAlert
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

_CHECK_SECONDS: Final = 600.0
_LAST_DAY_MS: Final = DAY_MS
_MAX_TITLES: Final = 5
_MAX_TOPICS: Final = 20
_TEXT_PAGE: Final = re.compile(r"[pb]/(\w+)(?:\?text=(\w+))?")


def build_verification_email(hall: Hall, sender: str, box: Mailbox, council: str) -> EmailMessage:
    """Build the first email to an address, with a code.

    Unless its owner enters the code, no other email is sent there.

    sender: the web server's own email address.
    box: the new mailbox.
    council: the name of the council.
    """
    language = hall.load_language(box.language)
    name = plain_line(council)
    body = language.gettext(
        "Someone in %(council)s would like to get emails at this address. If that is you, type this code on the page:\n\n%(digits)s\n\nIf not, do nothing: you will get no more emails.",
        council=name,
        digits=box.digits,
    )
    return build_email(sender, box.address, language.gettext("%(council)s: is this your address?", council=name), body)


def _list_memberships(hall: Hall, member: bytes, box: Mailbox) -> list[tuple[Council, Membership]]:
    """List the membership of a mailbox, and then its owner's seats. Empty if no email may be sent there."""
    council = hall.service.councils.get(box.council)
    me = Membership(member)
    if council is None or not hall.are_devices_valid(council, me, box.devices) or council.head.members[me].absent:
        return []
    view = hall.build_view(hall.service.language, [(council, me)], box.devices)
    return [(council, me), *list_all_seats(view, council, me)]


def build_digest(hall: Hall, sender: str, member: bytes, box: Mailbox) -> tuple[EmailMessage, tuple[str, ...]] | None:
    """Build the email that lists a member's pending items. Return it with their keys.

    None if all of them were in earlier emails, if the member is away or has left, or if the address was entered on a
    device that has been removed.

    sender: the web server's own email address.
    box: the member's mailbox.
    """
    if not (memberships := _list_memberships(hall, member, box)):
        return None
    council, me = memberships[0]
    now = hall.local.clock()
    language = hall.load_language(box.language)
    service = hall.build_view(language, memberships, box.devices)
    unsorted: list[TurnAnswer] = []
    for source, voter in memberships:
        recent = list_inbox_items(service, source, voter, now - QUIET_MS, zone=language.zone)
        # What has an end stays however old it is, so that its last day is announced.
        ending = [item for item in list_inbox_items(service, source, voter, zone=language.zone) if item.until]
        unsorted += recent + [item for item in ending if item not in recent]
    timely = (item for item in unsorted if not item.is_past_deadline(now))
    items = sorted(timely, key=lambda item: (item.urgency, item.until or item.time, item.id))
    keys = tuple(format_item_key(item, now) + format_reminder(service, item) for item in items)
    new_keys = set(keys) - set(box.told)
    new_leads = list_new_leads(items, box.told)
    if not new_keys and not new_leads:
        return None
    reader = Reader(now, format_operation_id(me), language)
    owner = plain_line(PeopleNames(service, council).person(me).name)

    def format_entry(item: TurnAnswer) -> str:
        changes = _list_asked_changes(service, item, me) if box.settings.words else []
        lead = (
            [] if item.lead is None else [f"  {plain_line(describe_lead(item.lead.answer, item.lead.sides, language))}"]
        )
        return "\n".join([f"- {_format_item(item, reader)}", *lead, *changes])

    # If there is no room for all, prefer those that cause this email.
    new_first = sorted(
        range(len(items)), key=lambda index: (items[index] not in new_leads, keys[index] not in new_keys)
    )
    shown = [items[index] for index in sorted(new_first[: max(_MAX_TITLES, len(new_leads))])]
    lines = service.faults.build_each("features", "a line in an email", shown, format_entry)
    headline = format_inbox_headline(owner, len(items), language)
    address = f"{hall.public_address.origin}/c/{format_operation_id(council.id)}"
    message = _build_member_email(hall, sender, box, headline, [headline, "\n".join(lines), address])
    return message, (*keys, *list_lead_keys(items, box.told))


def _has_new_lead(hall: Hall, memberships: list[tuple[Council, Membership]], box: Mailbox) -> bool:
    """Return whether a member has yet to hear of a lead. The daily email could come too late for her to object."""
    council, me = memberships[0]
    if not council.head.leads:
        return False
    language = hall.load_language(box.language)
    service = hall.build_view(language, memberships, box.devices)
    return bool(list_new_leads(list_inbox_items(service, council, me, zone=language.zone), box.told))


def _list_asked_changes(service: VisitorView, item: TurnAnswer, me: bytes) -> list[str]:
    """List the lines that show what a pending proposal or vote would change in a text."""
    match = _TEXT_PAGE.fullmatch(item.page)
    council = service.councils[parse_operation_id(item.council)]
    # An amendment that outlived another may have no version yet that says what it would change.
    if match is None or item.kind in ("carried", "overlap"):
        return []
    id = parse_operation_id(match[2] or match[1])
    if (ballot := council.ballot_box.ballots.get(id)) is not None:
        version = ballot.adopts
    else:
        version = id if match[2] else find_current_text(council, council.discussion.proposals[id]).version.id
    if version not in council.discussion.proposal_of or (basis := find_basis(service, council, version, me)) is None:
        return []
    return [] if basis.why == "lookalike" else _list_changes(service, council, basis.id, version)


def _list_changes(service: VisitorView, council: Council, old: bytes, new: bytes) -> list[str]:
    lines = format_differences(compare_versions(service, council, old, new, quick=True), service.language)
    return [f"> {plain_line(line)}" for line in lines]


def _format_alert_line(hall: Hall, box: Mailbox, line: AlertLine) -> str:
    quoted = [f"> {line.words}"] if line.words else []
    if box.settings.words and (suggestion := line.council.annotations.suggestion(line.id)) is not None:
        service = VisitorView(hall.local.service, hall.load_language(box.language), reader=ANY_READER)
        quoted = [*_list_changes(service, line.council, suggestion.on, line.id), *quoted]
    return "\n".join([line.headline, *quoted, hall.public_address.origin + line.path])


def _build_member_email(hall: Hall, sender: str, box: Mailbox, headline: str, paragraphs: list[str]) -> EmailMessage:
    stop_url = f"{hall.public_address.origin}/mail/{box.secret}"
    footer = hall.load_language(box.language).gettext(
        "You get this email once an hour at most, and only when something is new. To stop it: %(address)s",
        address=stop_url,
    )
    name = plain_line(hall.service.councils[box.council].charter.name)
    message = build_email(sender, box.address, f"{name}: {headline}", "\n\n".join([*paragraphs, footer]))
    message["List-Unsubscribe"] = f"<{stop_url}>"  # Mail programs show this as a button (RFC 2369).
    return message


def find_mail_alert(hall: Hall, member: bytes, box: Mailbox) -> TalkAlert:
    """Return the messages that have not been announced to an email address."""
    memberships = _list_memberships(hall, member, box)
    service = hall.build_view(hall.load_language(box.language), memberships, box.devices)
    since = round(1000 * max((box.sent, *box.asked)))
    return TalkAlert(service, memberships, box.settings, box.progress, since)


def _prepare_email(
    hall: Hall, sender: str, member: bytes, box: Mailbox
) -> tuple[EmailMessage, Callable[[], None]] | None:
    """Return the email that is due, if any, and the function that records that it was sent."""
    now = hall.service.clock()
    memberships = _list_memberships(hall, member, box)
    if not memberships or abs(now - box.progress.sent) < HOUR_MS:
        return None
    alert = find_mail_alert(hall, member, box)
    update = partial(hall.mailboxes.update, member, box.address)
    council, me = memberships[0]
    phones = filter(None, map(hall.push_subscriptions.find_subscription, council.head.members[me].devices))
    has_phone = any(not hall.push_subscriptions.get_next_attempt(phone) for phone in phones)
    if alert.is_behind or (has_phone and alert.is_due):
        update(progress=replace(alert.build_progress(), sent=box.progress.sent))
    is_due = abs(now - 1000 * box.sent) >= DAY_MS or _has_new_lead(hall, memberships, box)
    if is_due and (digest := build_digest(hall, sender, member, box)) is not None:
        return digest[0], partial(hall.mailboxes.record_sent, member, box.address, digest[1])
    if has_phone or not alert.is_due:
        return None
    lines = list(islice(alert.list_lines(titles=True), _MAX_TOPICS))
    paragraphs = [_format_alert_line(hall, box, line) for line in lines]
    message = _build_member_email(hall, sender, box, lines[0].headline, paragraphs)
    return message, partial(update, progress=alert.build_progress(), pause=0, dead=0)


def format_item_key(item: TurnAnswer, now: int) -> str:
    """Return the key under which the web server stores that it has notified a member of a vote, question or task.

    It changes on a vote's last day and when it gets a warning or a reminder, so that it is mentioned once more.
    """
    last_day = find_last_day(item)
    is_last_day = last_day is not None and last_day < now
    is_pressing = is_last_day or item.says == START_REMINDER
    return f"{item.kind} {item.id[-12:]}{' undoes' if item.warning else ''}{' soon' if is_pressing else ''}"


def find_last_day(item: TurnAnswer) -> int | None:
    """Return when the last day of a vote, question or task begins (ms), or None if it does not end by itself."""
    return None if item.until is None else item.until - _LAST_DAY_MS


def _format_item(item: TurnAnswer, reader: Reader) -> str:
    """Return the title and deadline of a pending item, or a sentence that describes it if it has no title.

    Longer texts are never included.
    """
    if item.title is None:
        return plain_line(describe_pending_item(item, reader).words)
    if announcement := load_item_kinds()[item.kind].announcement:
        sentence = reader.language.gettext(announcement, words=item.words)
        return plain_line(f"{item.title}. {sentence}")
    until = "" if item.until is None else f" ({reader.language.until_date(item.until, reader.now)})"
    if item.kind == "endorse":
        asker = reader.language.gettext("%(name)s asks us", name=item.words)
        return plain_line(f"{asker}: {item.title}") + until
    return f"{plain_line(item.title)}{until}{item.warning and '. '}{item.warning}"


async def send_emails(hall: Hall, server: MailServer) -> None:
    """Send each member the email that is due. Those whose phone is notified get none about messages."""
    for member, box in hall.mailboxes.list_due(HOUR_MS / 1000):
        await trio.lowlevel.checkpoint()  # Let the node serve requests between two members.
        prepared = None
        with hall.service.faults.isolate("features", "an email"):
            if not server.is_paused and box == hall.mailboxes.find_mailbox(member):
                prepared = _prepare_email(hall, server.sender, member, box)
        if prepared is None:
            continue
        message, record_sent = prepared
        try:
            await server.send(message)
        except UndeliveredMail as error:
            hall.mailboxes.record_failure(member, box.address, for_good=error.for_good, dead=error.dead)
            continue
        except Refused:
            break  # The server accepts no email at all, and the reason was logged.
        record_sent()


async def keep_sending_digests(hall: Hall, server: MailServer) -> None:
    """Send emails to members for whom something is new, as long as the node runs."""
    while True:
        hall.mailboxes.changed = trio.Event()
        await send_emails(hall, server)
        with trio.move_on_after(_CHECK_SECONDS):
            await hall.mailboxes.changed.wait()
