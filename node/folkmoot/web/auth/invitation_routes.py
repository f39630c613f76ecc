"""Routes that create the numeric code of an invitation, and check the name that the invited person chooses."""

from typing import Annotated

import msgspec
from litestar import post
from litestar.params import JSONBody

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.members.join_requests import check_name
from folkmoot.views.schemas.joining import NameAnswer
from folkmoot.web.auth.request_bodies import CreatedCode, parse_hex
from folkmoot.web.components.members.expected_people import remember_invited_person
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import AccessDenied, HallDependency, VisitDependency
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id


class InvitationCodeRequest(msgspec.Struct, frozen=True):
    """A member's request for a numeric code that people can type to use an invitation to the council.

    invitation: the invitation's id.
    seed: its secret key, in hex.
    whom: the name of the invited person, or empty.
    """

    invitation: str
    seed: Annotated[str, msgspec.Meta(max_length=64)]
    whom: Annotated[str, msgspec.Meta(max_length=200)] = ""


class NameRequest(msgspec.Struct, frozen=True):
    """The name that someone with an invitation wants to use.

    apart: words that distinguish them from others with that name, if they were asked for some.
    """

    name: str
    apart: str = ""


@post("/c/{council:str}/letters", status_code=200, sync_to_thread=False)
def create_invitation_code(visit: VisitDependency, data: JSONBody[InvitationCodeRequest]) -> CreatedCode:
    """Store the secret key of a member's invitation, and return a numeric code that the invitee types to use it."""
    invitation = parse_operation_id(data.invitation)
    envelope = visit.service.find_envelope(visit.council.id, invitation)
    if envelope is None or envelope.operation.kind != "council.invite":
        raise Malformed("invitation", "That is not an invitation to this council.")
    invitee = collapse_spaces(data.whom)
    expires = envelope.operation.body.get("expires")
    if invitee and envelope.operation.body["uses"] == 1:
        remember_invited_person(visit, invitation, invitee)
    return CreatedCode(
        visit.hall.invitation_codes.add_invitation(
            visit.council.id, invitation, parse_hex(data.seed), invitee, visit.me, expires
        )
    )


@post("/called", status_code=200, sync_to_thread=False)
def check_requested_name(hall: HallDependency, request: BrowserRequest, data: JSONBody[NameRequest]) -> NameAnswer:
    """Check whether a name is free in the council to which this browser is invited."""
    code = hall.find_browser_invitation(request)
    if code is None:
        raise AccessDenied
    return check_name(
        hall.service, hall.service.councils[code.council], data.name, data.apart, hall.get_language(request)
    )
