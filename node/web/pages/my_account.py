"""A member's own page: the phones that sign for them, and what was signed in their name."""

from typing import Final, NamedTuple

from litestar import Response, get

from node.api.messages.contact_details import find_contact_details
from node.api.messages.motions import describe_motion
from node.api.messages.operations import own_action_text
from node.api.messages.reader_context import capitalize
from node.api.queries.mandates import get_delegate_name, list_seat_delegates
from node.api.queries.redundant_actions import list_absent_members
from node.api.queries.signed_operations import build_signed_operations
from node.api.schemas.news import DeedAnswer
from node.web.auth.key_export import find_export_command
from node.web.rendering import render_page
from node.web.visits import MEMBER_SUFFIX_LENGTH, Visit, VisitDependency
from protocol.council.epoch.teller_owners import list_owned_tellers
from protocol.council.operations.kinds import Move
from protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id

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


@get("/c/{council:str}/me", sync_to_thread=False)
def show_account(visit: VisitDependency) -> Response[str]:
    """Show the reader's own page. Delegates see what was signed in the name of their council."""
    if visit.council.head.members[visit.me].seat is not None:
        return _render_delegate_account(visit)
    mine = build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS)
    here, ends = format_did_key(visit.device), visit.hall.list_muted_suffixes(visit.browser)
    deeds = [(deed, device.device == here) for device in mine.devices for deed in device.deeds]
    deeds.sort(key=lambda one: -one[0].time)
    return render_page(
        visit,
        "my_account.html",
        devices=mine.devices,
        here=here,
        deeds=[_build_signed_operation(visit, deed, this) for deed, this in deeds[:_MAX_OPERATIONS]],
        absent=visit.me in list_absent_members(visit.council),
        reach=find_contact_details(visit.service, visit.council, visit.me),
        visibility=visit.council.charter.visibility,
        told={
            "calendar": visit.hall.calendar_links.find_secret(visit.me),
            "mail": visit.hall.mail_server is not None,
            "box": visit.hall.mailboxes.find_mailbox(visit.me),
            "dead": visit.hall.mailboxes.is_given_up(visit.me),
            "rings": visit.hall.push_subscriptions.find_subscription(visit.device) is not None,
            "keeps": visit.hall.can_store_pages(visit.browser),
        },
        unread=[
            visit.names.person(one)
            for one in visit.council.head.members
            if format_operation_id(one)[-MEMBER_SUFFIX_LENGTH:] in ends
        ],
        alone=len(visit.council.head.members) == 1,
        leaves=visit.council.head.members[visit.me].seat is None,
        export=find_export_command(visit),
        counts=bool(list_owned_tellers(visit.council.head, visit.me)),
    )


def _render_delegate_account(visit: Visit) -> Response[str]:
    """Render a delegate's account page, which lists the latest operations signed for the council that they represent.

    Each operation is shown with the name of the delegate who signed it.
    """
    child = visit.council.head.seats[visit.me].council
    spoke = list_seat_delegates(visit.council, visit.me)
    deeds = [
        (get_delegate_name(visit.service, visit.council, child, spoke[key][0]) if key in spoke else "", deed)
        for device in build_signed_operations(visit.service, visit.council, visit.me, most=_MAX_OPERATIONS).devices
        for key in [parse_did_key(device.device)]
        for deed in device.deeds
    ]
    deeds.sort(key=lambda one: -one[1].time)
    return render_page(
        visit,
        "delegate_account.html",
        deeds=[(who, _build_signed_operation(visit, deed, here=True)) for who, deed in deeds[:_MAX_OPERATIONS]],
    )


def _build_signed_operation(visit: Visit, deed: DeedAnswer, here: bool) -> _SignedOperation:
    did = own_action_text(deed.kind, visit.names.language)
    if deed.about is not None:
        return _SignedOperation(did, deed.time, here, deed.title, visit.get_page_path(parse_operation_id(deed.about)))
    said = visit.service.find_envelope(visit.council.id, parse_operation_id(deed.operation))
    assert said is not None, "what was signed is here"
    named = said.operation.body.get("motion") or said.operation.body.get("on") or said.operation.id
    asked = visit.council.motions.get(named) if isinstance(named, bytes) else None
    if asked is None or not isinstance(asked.body, Move):
        return _SignedOperation(did, deed.time, here, None, None)
    what = capitalize(
        describe_motion(visit.service, visit.council, visit.names, asked.body.effect), visit.names.language
    )
    return _SignedOperation(did, deed.time, here, what, visit.get_page_path(asked.id))


ROUTES = [show_account]
