"""A member's settings: notifications, devices, and what was signed in their name."""

from collections.abc import Callable
from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.engine.councils.node_listings import get_node_listings
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.views.messages.members.contact_details import find_contact_details
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.operations import own_action_text
from folkmoot.views.queries.councils import build_council_line
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.members.signed_operations import build_signed_operations
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.news import DeedAnswer
from folkmoot.web.auth.key_export import find_export_command
from folkmoot.web.components.members.waiting_phone import describe_unconfirmed
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.rendering import render_page
from folkmoot.web.stays_on import is_at_added_computer
from folkmoot.web.visits import MEMBER_SUFFIX_LENGTH, Visit, VisitDependency
from folkmoot_protocol.council.epoch.teller_owners import list_owned_tellers
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_node_key, parse_operation_id

_MAX_OPERATIONS: Final = 20


class _SignedOperation(NamedTuple):
    """A row in the list of operations that were signed in a member's name.

    did: what the member did, such as voting or commenting, in the reader's language.
    time: when, in ms since 1970.
    address: the path of the page that the operation is about, or None if there is none.
    """

    did: str
    time: int
    here: bool
    """True if the operation was signed by the browser that shows the page."""
    what: str | None
    """What the operation is about: the title of a text, or the question that a vote or motion asks."""
    address: str | None


class _Channels(NamedTuple):
    """How the reader is notified.

    keeps, rings: whether this browser can get notifications, and whether it does.
    mail, mails: whether this node can send emails, and whether it sends them to the reader.
    dead: whether the reader's address has stopped accepting them.
    """

    keeps: bool
    rings: bool
    mail: bool
    mails: bool
    dead: bool
    box: Mailbox | None


@get("/c/{council:str}/me", sync_to_thread=False)
def show_account(visit: VisitDependency, show: FromQuery[str] = "", id: FromQuery[str] = "") -> Response[str]:
    """Show the reader's settings, or the screen behind one of their rows.

    Delegates see what was signed in the name of their council instead.

    show: the name of a screen. Anything else stands for the settings themselves.
    id: the device or the computer that the screen is about.
    """
    if visit.council.head.members[visit.me].seat is not None:
        return _render_delegate_account(visit)
    screens: dict[str, Callable[[], Response[str]]] = {
        "activity": lambda: _render_activity(visit),
        "add": lambda: render_page(
            visit, "settings_add.html", export=find_export_command(visit), outside=visit.hall.public_address.secure
        ),
        "computer": lambda: _render_computer(visit, id),
        "device": lambda: _render_device(visit, id),
        "language": lambda: render_page(visit, "language.html"),
        "muted": lambda: render_page(visit, "settings_muted.html", muted=_list_muted(visit)),
        "notifications": lambda: render_page(
            visit, "notifications.html", told=_find_channels(visit), calendar=_reveal_calendar(visit)
        ),
        "reach": lambda: render_page(
            visit, "settings_reach.html", reach=find_contact_details(visit.service, visit.council, visit.me)
        ),
        "sign-out": lambda: _render_sign_out(visit),
        "words": lambda: render_page(visit, "settings_words.html", can_renew_here=_can_renew_here(visit)),
    }
    response = screens[show]() if show in screens else _render_settings(visit)
    # Browsers must not store these screens: one has the calendar's secret address.
    response.headers.pop("whose", None)
    return response


def _render_settings(visit: Visit) -> Response[str]:
    signed = build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS)
    return render_page(
        visit,
        "my_account.html",
        unconfirmed=[]
        if visit.is_for_download
        else describe_unconfirmed(visit.hall, visit.device, visit.names.language),
        devices=signed.devices,
        nodes=[one for one in signed.nodes if parse_node_key(one.peer) != visit.service.node],
        here=format_did_key(visit.device),
        last_time=max((one.time for device in signed.devices for one in device.deeds), default=None),
        absent=visit.me in list_absent_members(visit.council),
        reach=find_contact_details(visit.service, visit.council, visit.me),
        told=_find_channels(visit),
        muted=_list_muted(visit),
    )


def _render_sign_out(visit: Visit) -> Response[str]:
    """Render the screen for signing out. It offers to remove this device only if someone could confirm a new one."""
    this_device = format_did_key(visit.device)
    only_in = []
    for council, membership in visit.hall.list_device_memberships(visit.device):
        if council.charter.chooses:
            continue
        devices = build_signed_operations(visit.hall.service, council, membership, most=1).devices
        if not any(one.until is None and not one.kinds and one.device != this_device for one in devices):
            only_in.append(council)
    return render_page(
        visit,
        "settings_sign_out.html",
        export=find_export_command(visit),
        only_device=[build_council_line(visit.hall.service, council).name for council in only_in],
        can_remove=all(len(council.head.members) > 1 for council in only_in),
    )


def _render_activity(visit: Visit) -> Response[str]:
    devices = build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS).devices
    this_device = format_did_key(visit.device)
    operations = [(operation, device.device == this_device) for device in devices for operation in device.deeds]
    operations.sort(key=lambda entry: -entry[0].time)
    return render_page(
        visit,
        "settings_activity.html",
        deeds=[_build_signed_operation(visit, *entry) for entry in operations[:_MAX_OPERATIONS]],
        removed=[device for device in devices if device.until][:_MAX_OPERATIONS],
    )


def _render_device(visit: Visit, id: str) -> Response[str]:
    """Render the form that removes another device of the reader. id: its `did:key`."""
    signed = build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS)
    device = next((one for one in signed.devices if one.device == id), None)
    if device is None or id == format_did_key(visit.device):
        return _render_settings(visit)
    mailbox = _find_channels(visit).box
    return render_page(
        visit,
        "settings_device.html",
        one=device,
        nodes=[one for one in signed.nodes if parse_node_key(one.peer) != visit.service.node],
        has_subscriptions=bool(visit.hall.calendar_links.find_secret(visit.me) or (mailbox and mailbox.address)),
        export=find_export_command(visit),
        counts=bool(list_owned_tellers(visit.council.head, visit.me)),
        skipped=_list_skipped_councils(visit, parse_did_key(id)),
        locked_out=_list_groups_with_computers(visit, parse_did_key(id)),
    )


def _list_skipped_councils(visit: Visit, lost: bytes) -> list[str]:
    """Name the reader's groups and councils that list a lost device, and in which this one cannot sign its removal."""
    names = []
    for council, me in visit.hall.list_person_memberships(visit.person):
        devices = council.head.members[me].devices
        if lost in devices and visit.device not in devices:
            names.append(visit.names.council(council.id))
    return sorted(names, key=str.casefold)


def _list_groups_with_computers(visit: Visit, lost: bytes) -> list[str]:
    """Name the reader's groups that list a personal computer which a lost device added."""
    names = []
    for council, me in visit.hall.list_person_memberships(visit.person):
        nodes = set(council.head.members[me].nodes) - {visit.service.node}
        if council.charter.chooses and any(lost in get_node_listings(council).personal.get(one, ()) for one in nodes):
            names.append(visit.names.council(council.id))
    return sorted(names, key=str.casefold)


def _render_computer(visit: Visit, peer: str) -> Response[str]:
    """Render the form that removes a node of the reader other than this one, or say that it is not listed."""
    nodes = build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS).nodes
    node = next((one for one in nodes if one.peer == peer and parse_node_key(peer) != visit.service.node), None)
    return render_page(visit, "settings_computer.html", one=node, key=parse_node_key(peer).hex() if node else "")


def _list_muted(visit: Visit) -> list[PersonAnswer]:
    suffixes = visit.hall.cookies.list_muted_suffixes(visit.browser)
    return [
        visit.names.person(member)
        for member in visit.council.head.members
        if format_operation_id(member)[-MEMBER_SUFFIX_LENGTH:] in suffixes
    ]


def _find_channels(visit: Visit) -> _Channels:
    hall = visit.hall
    box = hall.mailboxes.find_mailbox(visit.me)
    if box is not None and not hall.are_devices_valid(visit.council, visit.me, box.devices):
        box = None
    can_mail = hall.mail_server is not None
    is_dead = box is not None and hall.mailboxes.is_given_up(visit.me)
    return _Channels(
        keeps=hall.can_offer_push(visit.browser),
        rings=hall.push_subscriptions.find_subscription(visit.device) is not None,
        mail=can_mail,
        mails=bool(can_mail and box and box.address and not box.digits and not is_dead),
        dead=is_dead,
        box=box,
    )


def _reveal_calendar(visit: Visit) -> str | None:
    """Return the secret of the reader's calendar address, and record that this device knows it. None if none works."""
    links = visit.hall.calendar_links
    secret = links.find_secret(visit.me)
    owner = None if secret is None else links.find(secret)
    if secret is None or owner is None or not visit.hall.are_devices_valid(visit.council, visit.me, owner.devices):
        return None
    links.set_devices(secret, {*(owner.devices or visit.council.head.members[visit.me].devices), visit.device})
    return secret


def _can_renew_here(visit: Visit) -> bool:
    """Return whether the reader sits at a computer that they have added, and enough others can accept a new key."""
    others = visit.council.head.members.keys() - {visit.me}
    return is_at_added_computer(visit) and len(others) > 1 and not visit.council.charter.chooses


def _render_delegate_account(visit: Visit) -> Response[str]:
    """Render a delegate's account page, which lists the latest operations signed for the council that they represent.

    Each operation is shown with the name of the delegate who signed it.
    """
    child = visit.council.head.seats[visit.me].council
    delegates = list_seat_delegates(visit.council, visit.me)
    operations = []
    for device in build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS).devices:
        key = parse_did_key(device.device)
        for operation in device.deeds:
            name = get_delegate_name(visit.service, visit.council, child, delegates[key][0]) if key in delegates else ""
            operations.append((name, operation))
    operations.sort(key=lambda entry: -entry[1].time)
    return render_page(
        visit,
        "delegate_account.html",
        deeds=[
            (name, _build_signed_operation(visit, operation, is_here=True))
            for name, operation in operations[:_MAX_OPERATIONS]
        ],
    )


def _build_signed_operation(visit: Visit, operation: DeedAnswer, is_here: bool) -> _SignedOperation:
    action = own_action_text(operation.kind, visit.names.language)
    if operation.about is not None:
        return _SignedOperation(
            action, operation.time, is_here, operation.title, visit.get_page_path(parse_operation_id(operation.about))
        )
    envelope = visit.service.find_envelope(visit.council.id, parse_operation_id(operation.operation))
    assert envelope is not None, "what was signed is here"
    subject = envelope.operation.body.get("motion") or envelope.operation.body.get("on") or envelope.operation.id
    motion = visit.council.motions.get(subject) if isinstance(subject, bytes) else None
    if motion is None or not isinstance(motion.body, Move):
        return _SignedOperation(action, operation.time, is_here, None, None)
    description = word_line(visit.service, visit.council, visit.names, motion.body.effect, motion.id)
    return _SignedOperation(action, operation.time, is_here, description, visit.get_page_path(motion.id))


ROUTES = [show_account]
