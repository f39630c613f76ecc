"""Routes with which members turn email, push messages and a secret calendar address on or off.

They also serve the calendar, the Atom feeds of decisions, and the data for notifications from an open page.
"""

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.federation.binding_decisions import get_text_outcome
from folkmoot.views.messages.overview import describe_decision, format_inbox_headline
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot.views.pending.inbox import QUIET_MS
from folkmoot.views.queries.impersonal_items import list_impersonal_decisions
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.delegate_roles import list_all_pending
from folkmoot.web.notifications.alert_choices import AlertChoices, Channel
from folkmoot.web.notifications.calendar_dates import list_calendar_events
from folkmoot.web.notifications.calendar_links import CalendarOwner
from folkmoot.web.notifications.email_digests import build_verification_email
from folkmoot.web.notifications.feeds import FeedEntry, build_atom_feed, build_calendar
from folkmoot.web.notifications.push_messages import build_push_message as waits_for
from folkmoot.web.notifications.push_messages import get_push_contact
from folkmoot.web.rendering import get_reader, render_public_page
from folkmoot.web.visits import AccessDenied, Hall, HallDependency, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_MAX_FEED_ENTRIES: Final = 30
_APPLE_PUSH_HOST: Final = ".push.apple.com/"
"""The only push service that refuses messages without a contact, or with one at `localhost`.

See web-push-libs/web-push#947.
"""


class MailAddress(msgspec.Struct, frozen=True):
    """The address at which a member wants to get email. Empty for none."""

    address: str


class MailVerificationCode(msgspec.Struct, frozen=True):
    """The code from the first email, with which a member verifies their address."""

    digits: str


class PushAddress(msgspec.Struct, frozen=True):
    """A browser's Web Push subscription, as it sends it to the server.

    address: the endpoint URL at the push service. An empty one ends the subscription.
    point, secret: the browser's public key and authentication secret (RFC 8291), in base64.
    """

    address: str = ""
    point: str = ""
    secret: str = ""


class PushKey(msgspec.Struct, frozen=True):
    """The web server's public key for push messages, and this browser's current subscription.

    address: the URL at which the browser gets push messages, empty if it has not subscribed.
    """

    key: str
    address: str


class TopicChoice(msgspec.Struct, frozen=True):
    """A request to follow or to silence the topic of the operation `on`."""

    on: str
    followed: bool


class WordsChoice(msgspec.Struct, frozen=True):
    """Whether this phone's notifications, or the member's emails, contain what people wrote."""

    channel: Channel
    words: bool


class CalendarLinkRequest(msgspec.Struct, frozen=True):
    """A request to create (`open` is true) or remove the secret URL at which a member's calendar can be read."""

    open: bool


@post("/c/{council:str}/calendar", status_code=200, sync_to_thread=False)
def set_calendar(visit: VisitDependency, data: JSONBody[CalendarLinkRequest]) -> Accepted:
    """Create a new secret address for the member's calendar, or remove it."""
    if data.open:
        visit.hall.calendar_links.create_link(
            visit.council.id, visit.me, get_reader(visit).language.code, [visit.device]
        )
    else:
        visit.hall.calendar_links.remove_link(visit.me)
    return Accepted()


@post("/c/{council:str}/mail", status_code=200)
async def set_mail(visit: VisitDependency, data: JSONBody[MailAddress]) -> Accepted:
    """Store a member's email address, and send a verification code to it. An empty address removes the stored one."""
    server = visit.hall.mail_server
    if server is None:
        raise AccessDenied
    if not data.address:
        visit.hall.mailboxes.remove_address(visit.me)
        return Accepted()
    box = visit.hall.mailboxes.start_verification(
        visit.me, visit.council.id, data.address.strip(), get_reader(visit).language.code, (visit.device,)
    )
    await server.send(build_verification_email(visit.hall, server.sender, box, visit.council.charter.name))
    return Accepted()


@post("/c/{council:str}/mail/digits", status_code=200, sync_to_thread=False)
def verify_mail(visit: VisitDependency, data: JSONBody[MailVerificationCode]) -> Accepted:
    """Verify the member's email address with the code that was sent to it."""
    visit.hall.mailboxes.verify_digits(visit.me, data.digits.strip())
    AlertChoices(visit).save("mail", muted=tuple(visit.hall.cookies.list_muted_suffixes(visit.browser)))
    return Accepted()


@get("/mail/{secret:str}", sync_to_thread=False)
def show_stop_emails(hall: HallDependency, request: BrowserRequest, secret: FromPath[str]) -> Response[str]:
    """Show the page to which each email links for unsubscribing, on any device.

    Opening it changes nothing, since mail scanners open all links.
    """
    match = hall.mailboxes.find_by_secret(secret)
    if match is None:
        raise AccessDenied
    return render_public_page(hall, request, "stop_emails.html", address=match[1].address)


@post("/mail/{secret:str}", status_code=200, sync_to_thread=False)
def stop_emails(hall: HallDependency, secret: FromPath[str]) -> Accepted:
    """Stop sending email to the member whose emails contain this secret."""
    match = hall.mailboxes.find_by_secret(secret)
    if match is None:
        raise AccessDenied
    hall.mailboxes.remove_address(match[0])
    return Accepted()


@get("/c/{council:str}/bell", sync_to_thread=False)
def get_push_key(visit: VisitDependency) -> PushKey:
    """Return the web server's public key for push messages, and the browser's current subscription.

    With this key, only this server can send messages to the browser. Browsers ask daily, which keeps the stored
    list of muted members equal to their own.
    """
    from folkmoot.web.notifications.web_push import PushSender

    AlertChoices(visit).save_muted(visit.hall.cookies.list_muted_suffixes(visit.browser))
    subscription = visit.hall.push_subscriptions.find_subscription(visit.device)
    return PushKey(
        PushSender(visit.hall.local.keys.host_seed).public_key, "" if subscription is None else subscription.address
    )


@post("/c/{council:str}/bell", status_code=200, sync_to_thread=False)
def set_push_subscription(visit: VisitDependency, data: JSONBody[PushAddress]) -> Accepted:
    """Send push messages to this phone from now on, or none if the address is empty."""
    subscriptions = visit.hall.push_subscriptions
    language = get_reader(visit).language
    if not data.address:
        subscriptions.unsubscribe(visit.device)
    elif not visit.hall.can_store_pages(visit.browser):
        raise AccessDenied  # Other people use this computer too.
    elif _APPLE_PUSH_HOST in data.address and not get_push_contact(visit.hall):
        raise Refused(
            "bell-contact", "Apple only accepts notifications from a hall that has an https or email address."
        )
    else:
        subscriptions.subscribe(visit.device, data.address, data.point, data.secret, language.code)
        message = waits_for(visit.hall, visit.device, (), get_reader(visit).now, language)
        subscriptions.record_known_items(visit.device, message.names)  # The member has just seen these items.
        AlertChoices(visit).save("phone", muted=tuple(visit.hall.cookies.list_muted_suffixes(visit.browser)))
    return Accepted()


@post("/c/{council:str}/bell/topic", status_code=200, sync_to_thread=False)
def set_topic(visit: VisitDependency, data: JSONBody[TopicChoice]) -> Accepted:
    """Follow or silence a topic, on this phone and by email."""
    if parse_operation_id(data.on) not in visit.council.dag.rows:
        raise AccessDenied
    AlertChoices(visit).save_topic(data.on, data.followed)
    return Accepted()


@post("/c/{council:str}/bell/words", status_code=200, sync_to_thread=False)
def set_words(visit: VisitDependency, data: JSONBody[WordsChoice]) -> Accepted:
    """Include people's words in notifications or emails, or leave them out."""
    AlertChoices(visit).save(data.channel, words=data.words)
    return Accepted()


@get("/c/{council:str}/waits", sync_to_thread=False)
def list_pending_notices(visit: VisitDependency) -> dict[str, Any]:
    """Return the data for a browser notification from an open page.

    `words` says how many pending items the member has. `ids` identifies these items, so that none is announced twice.
    """
    reader = get_reader(visit)
    items = [item for _, item in list_all_pending(visit, reader.now - QUIET_MS)]
    return {
        "words": format_inbox_headline(visit.names.person(visit.me).name, len(items), reader.language),
        "ids": [f"{item.kind} {item.id}" for item in items],
    }


@get("/calendar/{secret:str}", sync_to_thread=False)
def serve_calendar(hall: HallDependency, secret: FromPath[str]) -> Response[bytes]:
    """Serve a member's meetings, shifts, voting deadlines and other dates as an iCalendar file.

    secret: identifies the member, since calendar programs cannot sign in.
    """
    owner, council = _get_owner(hall, secret.removesuffix(".ics"))
    me = Membership(owner.member)
    language = hall.load_language(owner.language)
    view = hall.build_view(hall.service.language, [(council, me)], owner.devices)
    events = list_calendar_events(view, council, me, language)
    data = build_calendar(council.charter.name, events, _get_council_address(hall, council), hall.local.clock())
    return Response(data, media_type="text/calendar; charset=utf-8")


@get("/feed/{secret:str}", sync_to_thread=False)
def serve_feed(hall: HallDependency, secret: FromPath[str]) -> Response[bytes]:
    """Return a feed with the titles of what a member's council has decided."""
    owner, council = _get_owner(hall, secret.removesuffix(".xml"))
    return _build_feed_response(hall, council, hall.load_language(owner.language), owner, f"/feed/{secret}")


@get("/public/{council:str}", sync_to_thread=False)
def serve_public_feed(hall: HallDependency, request: BrowserRequest, council: FromPath[str]) -> Response[bytes]:
    """Serve an Atom feed of a public council's latest decisions, which anyone can read without signing in.

    Decisions about individual members are left out. Raises `AccessDenied` if the council is unknown or not public.
    """
    public_council = hall.service.councils.get(parse_operation_id(council.removesuffix(".xml")))
    if public_council is None or public_council.charter.visibility != "public":
        raise AccessDenied
    return _build_feed_response(hall, public_council, hall.get_language(request), None, f"/public/{council}")


def _get_owner(hall: Hall, secret: str) -> tuple[CalendarOwner, Council]:
    """Return the member whose calendar or feed has this secret address, and their council.

    Raises `AccessDenied` if there is none, if they are no longer a member, or if a removed device knows the address.
    """
    owner = hall.calendar_links.find(secret)
    council = None if owner is None else hall.service.councils.get(owner.council)
    if owner is None or council is None or not hall.are_devices_valid(council, owner.member, owner.devices):
        raise AccessDenied
    return owner, council


def _get_council_address(hall: Hall, council: Council) -> str:
    return f"{hall.public_address.origin}/c/{format_operation_id(council.id)}"


def _build_feed_response(
    hall: Hall, council: Council, language: Language, owner: CalendarOwner | None, path: str
) -> Response[bytes]:
    """Build the HTTP response with an Atom feed of a council's latest decisions.

    owner: its reader. None lists only the decisions whose pages visitors can open without signing in.
    path: that of the feed's address.
    """
    memberships = [] if owner is None else [(council, Membership(owner.member))]
    service = hall.build_view(language, memberships, () if owner is None else owner.devices)
    decisions = (
        islice(list_impersonal_decisions(service, council), _MAX_FEED_ENTRIES)
        if owner is None
        else list_decisions(service, council, most=_MAX_FEED_ENTRIES, above=True)
    )
    entries = _list_feed_entries(
        decisions, _get_council_address(hall, council), Reader(hall.local.clock(), None, language)
    )
    feed_id = f"urn:folkmoot:{format_operation_id(council.id)}"
    data = build_atom_feed(
        council.charter.name,
        entries,
        _get_council_address(hall, council),
        feed_id,
        hall.local.clock(),
        hall.public_address.origin + path,
    )
    return Response(data, media_type="application/atom+xml; charset=utf-8")


def _hide_answers(decision: DecidedAnswer) -> DecidedAnswer:
    """Return a decision that does not say how single councils answered, since other services read feeds."""
    if decision.above is None or decision.outcome is not None:
        return decision
    return msgspec.structs.replace(decision, outcome=get_text_outcome(decision.above))


def _list_feed_entries(decisions: Iterable[DecidedAnswer], address: str, reader: Reader) -> Iterator[FeedEntry]:
    for decision in map(_hide_answers, decisions):
        title = decision.title or capitalize(decision.words)
        # By its title alone, a vote that failed would read as a decision.
        result = describe_decision(decision, reader).words if decision.brief or decision.outcome else ""
        yield FeedEntry(f"urn:folkmoot:{decision.id}", title, f"{address}/{decision.page}", decision.time, result)


ROUTES = [
    get_push_key,
    serve_calendar,
    serve_feed,
    verify_mail,
    serve_public_feed,
    set_push_subscription,
    set_calendar,
    set_mail,
    set_topic,
    set_words,
    list_pending_notices,
    show_stop_emails,
    stop_emails,
]
