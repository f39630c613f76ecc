"""Routes for signing in to the members' pages and out again, by signing a challenge or typing a code.

`ROUTES` also has those for new phones, invitation codes and new keys, which have modules of their own.
"""

from collections.abc import Mapping
from functools import partial
from typing import Any

import msgspec
from litestar import Response, post
from litestar.params import FromQuery, JSONBody

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.serialization.effect_code import format_effect_code
from folkmoot.engine.serialization.invitation_ticket import parse_ticket
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.members.removals import find_removal
from folkmoot.views.schemas import Accepted
from folkmoot.web.auth.due_removals import list_due_removals, list_early_removals, report_lost_device
from folkmoot.web.auth.invitation_codes import VALID_DAYS, parse_digits
from folkmoot.web.auth.invitation_routes import (
    InvitationCodeRequest,
    NameRequest,
    check_requested_name,
    create_invitation_code,
)
from folkmoot.web.auth.phone_routes import (
    OwnMembership,
    PhoneProofs,
    PhoneReference,
    RevocationProof,
    SigningDevice,
    add_new_phone,
    doubt_new_phone,
    hand_out_passes,
    list_own_memberships,
)
from folkmoot.web.auth.renewal_routes import KeyRenewalProofs, MemberReference, add_new_keys, create_renewal_code
from folkmoot.web.auth.request_bodies import AdmissionStatus, CreatedCode, SignedChallenge, parse_hex
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.error_messages import build_refusal_response, describe_refusal
from folkmoot.web.log_copies import is_copied
from folkmoot.web.phone_clocks import report_phone_clock
from folkmoot.web.rendering import render_public_page
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.keys import POSSESSION_DOMAIN, verify
from folkmoot_protocol.time_units import DAY_SECONDS

__all__ = [
    "ROUTES",
    "AdmissionStatus",
    "BrowserProofs",
    "Challenge",
    "CodeInput",
    "CodeResult",
    "CreatedCode",
    "InvitationCodeRequest",
    "KeyRenewalProofs",
    "MemberReference",
    "NameRequest",
    "OwnMembership",
    "PhoneProofs",
    "PhoneReference",
    "RevocationProof",
    "SignedChallenge",
    "SigningDevice",
    "add_new_keys",
    "add_new_phone",
    "check_requested_name",
    "create_challenge",
    "create_invitation_code",
    "create_renewal_code",
    "doubt_new_phone",
    "hand_out_passes",
    "list_own_memberships",
    "open_code",
    "prove_browser",
    "sign_in",
    "sign_out",
    "tell_of_removal",
]


class Challenge(msgspec.Struct, frozen=True):
    """A random value that a browser has to sign to prove that it holds its key, in hex."""

    challenge: str


class CodeInput(msgspec.Struct, frozen=True):
    """A code that someone typed on the sign-in page."""

    text: str


class CodeResult(msgspec.Struct, frozen=True):
    """The response to a code typed on the sign-in page, which belongs to either a sign-in link or an invitation.

    All fields are None or empty for an invitation.

    person: the `did:key` of the user whom the link signs in.
    memberships: the ids of that user's memberships.
    """

    name: str | None = None
    """The person for whom a sign-in link was created. None for an invitation."""
    person: str | None = None
    memberships: list[str] = []


class BrowserProofs(msgspec.Struct, frozen=True):
    """The request in which a browser that has opened a sign-in link proves that it holds its key.

    digits: the code in the link.
    device: the browser's key, as `did:key`.
    proofs: the id of each of the user's memberships -> the browser's signature for it, in hex.
    """

    digits: str
    device: str
    proofs: Mapping[str, str]


@post("/challenge", status_code=200)
async def create_challenge(hall: HallDependency, request: BrowserRequest) -> Challenge:
    """Return a random value for a browser to sign, which proves that it holds its key. It is valid for a minute."""
    await request.body()  # A response that overtakes the request ends the connection, which signing in needs next.
    return Challenge(hall.sessions.create_challenge())


@post("/session", status_code=200)
async def sign_in(hall: HallDependency, request: BrowserRequest, data: JSONBody[SignedChallenge]) -> Response[Any]:
    """Verify a challenge that a member's device has signed, and respond with a session cookie.

    The reply's `councils` are the ordinary ones in which the device acts, which matters in a rescue. Its `memberships`
    and `called` tell a form whether the key is that of the person who fills it in.

    Unknown and locked-out devices get a refusal instead, as do people who are still waiting to be admitted.
    """
    device = parse_did_key(data.key)
    status = 200 if data.waits else 403
    language = hall.get_language(request)
    is_locked_out = hall.is_device_locked_out(device)
    name = None
    is_returning = False
    if not is_locked_out and not hall.list_device_memberships(device):
        name = hall.find_applicant_name(device)
        if is_returning := name is None:
            name = hall.find_returning_member(device)
        if name is None:
            return build_refusal_response(status, "stranger", language)
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(device, data.challenge, data.signature))
    if name is not None:
        reply = {
            "rule": "asked",
            "message": language.gettext("Thank you, %(name)s.", name=name),
            "called": name,
            "returns": is_returning,
            "code": _find_check_code(hall, device),
        }
        return Response(reply, status_code=status)
    if is_locked_out:
        message = describe_refusal("standing", language)
        refusal = {"rule": "standing", "message": message, "is_member": _is_owner_still_member(hall, device)}
        return Response(refusal, status_code=status)
    report_phone_clock(hall, request, device)
    uses = hall.list_device_memberships(device)
    councils = [format_operation_id(one.id) for one, _ in uses if is_copied(one)]
    memberships = [format_operation_id(me) for _, me in uses]
    first_council, first_membership = uses[0]
    called = PeopleNames(hall.service, first_council).person(first_membership).name
    cookie = hall.cookies.build_session_cookie(hall.sessions.create_session(device, brief=data.brief))
    answer = {"done": True, "councils": councils, "memberships": memberships, "called": called}
    return Response(answer, cookies=[cookie])


def _is_owner_still_member(hall: Hall, device: bytes) -> bool:
    """Return whether any membership that a removed device has acted for still exists."""
    return any(
        standing.key == device and standing.membership in council.head.members
        for council in hall.service.councils.values()
        for standing in council.standings.all
    )


def _find_check_code(hall: Hall, device: bytes) -> str | None:
    """Return the code that members compare with the owner of `device` before they accept her new keys, or None."""
    changes = (one for council in hall.service.councils.values() for one in hall.key_renewals.list_undecided(council))
    return next((format_effect_code(one.data()) for one in changes if one.device == device), None)


@post("/removed", status_code=200)
async def tell_of_removal(
    hall: HallDependency, request: BrowserRequest, data: JSONBody[SignedChallenge], council: FromQuery[str] = ""
) -> dict[str, str | None]:
    """Return as `page` the notice that the owner of a device was removed, or null if this device gets none.

    council: the id of the council whose page was opened; empty for the latest removal from any.
    """
    device = parse_did_key(data.key)
    service = VisitorView(hall.local.service, hall.get_language(request))
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(device, data.challenge, data.signature))
    known = [one for one in hall.service.councils.values() if one.charter.chooses or one.id in service.councils]
    asked = [one for one in known if council in ("", format_operation_id(one.id))]
    if not (removals := [found for one in asked if (found := find_removal(service, one, device))]):
        return {"page": None}
    latest = max(removals, key=lambda one: one.time)
    has_others = bool(hall.list_device_memberships(device))
    page = render_public_page(hall, request, "removed.html", it=latest, has_others=has_others)
    return {"page": await page.finish()}


@post("/done", status_code=200, sync_to_thread=False)
def sign_out(hall: HallDependency, request: BrowserRequest) -> Response[dict[str, Any]]:
    """Sign out. If only one person uses this browser, it also gets no more notifications.

    The reply's `councils` are those in which the session's device acts, so no rescue needs its copies of them.
    """
    device = hall.find_device(request)
    if device is not None and hall.can_store_pages(request):
        hall.push_subscriptions.unsubscribe(device)
    councils = [format_operation_id(council.id) for council, _ in hall.list_device_memberships(device)]
    hall.end_session(request)
    return Response({"done": True, "councils": councils}, cookies=[hall.cookies.build_session_cookie("")])


@post("/open", status_code=200, sync_to_thread=False)
def open_code(hall: HallDependency, request: BrowserRequest, data: JSONBody[CodeInput]) -> Response[Any]:
    """Return which invitation or sign-in link a typed code belongs to. An invitation as text is accepted as well."""
    address = "" if request.client is None else request.client.host
    digits = parse_digits(data.text)
    hall.attempt_limit.check(address, digits)
    if data.text.strip().lower().startswith("moot1"):
        ticket = parse_ticket(data.text)
        envelope = hall.service.find_envelope(ticket.council, ticket.invitation)
        if (
            envelope is None
            or envelope.operation.kind != "council.invite"
            or envelope.operation.body["key"] != ticket.author
        ):
            raise AccessDenied
        expires = envelope.operation.body.get("expires")
        if expires is not None and expires <= hall.local.clock():
            raise AccessDenied
        digits = hall.invitation_codes.add_invitation(ticket.council, ticket.invitation, ticket.seed, expires=expires)
    if (link := hall.sign_in_links.find(digits)) is not None:
        memberships = [format_operation_id(membership) for _, membership in hall.list_person_memberships(link.person)]
        return Response(CodeResult(link.name, format_did_key(link.person), memberships))
    code = hall.find_invitation(digits)
    if code is None:
        hall.attempt_limit.record_failure(address, digits)
        raise AccessDenied
    if (rule := hall.check_uses_left(code)) is not None:
        return build_refusal_response(403, rule, hall.get_language(request))
    cookie = hall.cookies.build_invitation_cookie(digits, VALID_DAYS * DAY_SECONDS, code.receipt)
    return Response(CodeResult(), cookies=[cookie])


@post("/knock", status_code=200)
async def prove_browser(hall: HallDependency, request: BrowserRequest, data: JSONBody[BrowserProofs]) -> Accepted:
    """Verify and store the key of a browser that has opened a sign-in link from the command `moot hall`."""
    address = "" if request.client is None else request.client.host
    hall.attempt_limit.check(address, data.digits)
    link = hall.sign_in_links.find(data.digits)
    if link is None:
        hall.attempt_limit.record_failure(address, data.digits)
        raise AccessDenied
    device = parse_did_key(data.device)
    proofs: dict[bytes, bytes] = {
        parse_operation_id(membership): parse_hex(proof) for membership, proof in data.proofs.items()
    }
    for membership, proof in proofs.items():
        message = enrolment_message(membership, link.person, device)
        await hall.check_proof(partial(verify, device, POSSESSION_DOMAIN, message, proof))
    hall.sign_in_links.register_browser(link, device, proofs)
    return Accepted()


ROUTES = [
    check_requested_name,
    create_challenge,
    tell_of_removal,
    sign_out,
    add_new_keys,
    prove_browser,
    create_invitation_code,
    create_renewal_code,
    list_due_removals,
    list_early_removals,
    report_lost_device,
    open_code,
    add_new_phone,
    doubt_new_phone,
    sign_in,
    list_own_memberships,
    hand_out_passes,
]
