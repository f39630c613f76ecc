"""Routes with which a member who lost their phone and recovery words registers new keys."""

from typing import Any

import msgspec
from litestar import Response, post
from litestar.params import JSONBody

from folkmoot.web.auth.key_renewals import KeyRenewal
from folkmoot.web.auth.request_bodies import AdmissionStatus, CreatedCode, parse_hex
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.log_copies import is_copied
from folkmoot.web.visits import AccessDenied, HallDependency, VisitDependency
from folkmoot_protocol.ids import Membership, parse_did_key, parse_operation_id


class KeyRenewalProofs(msgspec.Struct, frozen=True):
    """New keys of a member who lost their phone and recovery words. Ids are text, signatures are hex.

    person, device: the new public keys of the member and of their phone.
    grant: the signature by `person` that the phone may sign for the member.
    possession: the phone's signature, which proves that it holds its key.
    """

    membership: str
    person: str
    device: str
    grant: str
    possession: str


class MemberReference(msgspec.Struct, frozen=True):
    """A request body with the membership id of a member who needs a code for registering new keys."""

    membership: str


@post("/c/{council:str}/letters/again", status_code=200, sync_to_thread=False)
def create_renewal_code(visit: VisitDependency, data: JSONBody[MemberReference]) -> CreatedCode:
    """Create a code with which a member who lost their phone and recovery words can register new keys."""
    membership = parse_operation_id(data.membership)
    member = visit.council.head.members.get(Membership(membership))
    if member is None or member.seat is not None:
        raise AccessDenied
    return CreatedCode(visit.hall.invitation_codes.add_key_renewal(visit.council.id, membership, visit.me))


@post("/keys", status_code=200)
async def add_new_keys(
    hall: HallDependency, request: BrowserRequest, data: JSONBody[KeyRenewalProofs]
) -> Response[Any]:
    """Store new keys for a member who lost their phone and recovery words.

    The browser must have entered the code that another member created for this (`create_renewal_code`). A member then
    has to propose the keys, and enough others have to agree.
    """
    code = hall.find_browser_invitation(request)
    membership = parse_operation_id(data.membership)
    renewal = KeyRenewal(
        membership,
        parse_did_key(data.person),
        parse_did_key(data.device),
        parse_hex(data.grant),
        parse_hex(data.possession),
    )
    is_retry = hall.key_renewals.has_renewal(renewal)
    if not is_retry and (code is None or code.membership != membership):
        raise AccessDenied
    await hall.check_proof(renewal.build_effect(bytes(32)).proven)
    stored = Response(AdmissionStatus(), cookies=[hall.cookies.build_invitation_cookie("", 0)])
    if code is None or code.membership != membership:  # This is a retry after a lost response, and the code is used up.
        return stored
    council = hall.service.councils[code.council]
    if any(one.id == council.id for one, _ in hall.list_person_memberships(renewal.person)):
        message = hall.get_language(request).gettext(
            "Your present recovery words are not on paper yet. Write them down first: "
            "you need them until the others have confirmed the new ones."
        )
        return Response({"rule": "same-words", "message": message}, status_code=409)
    if is_retry:
        return stored
    if renewal.device in council.head.devices_ever:
        # After `ended`, the browser deletes its key, which another member or another council may still need.
        uses = hall.list_device_memberships(renewal.device)
        if any(bytes(me) != membership for one, me in uses if one.id == council.id or is_copied(one)):
            language = hall.get_language(request)
            message = language.gettext("This browser’s key is still needed. Open the invitation in another browser.")
            return Response({"rule": "key-needed", "message": message}, status_code=409)
        return Response(AdmissionStatus(ended=True))
    hall.key_renewals.add_renewal(renewal)
    hall.service.signal_change()
    hall.invitation_codes.remove_key_renewal(membership)
    return stored
