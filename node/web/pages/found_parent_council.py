"""Found a parent council (a council of councils) from a member's browser.

The computer that serves the pages counts the new council's votes until another one is chosen.
"""

from typing import Final

import msgspec
from litestar import post
from litestar.params import JSONBody, RawBody

from node.api.routes.signed_operations import raise_if_rejected
from node.errors import Refused
from node.serialization.key_offers import parse_seat_invitation
from node.web.admin.founding_draft import FoundingDraft, build_founding_draft
from node.web.components.commune_invitation import build_council_address, format_invitation, format_join_reason
from node.web.operations import submit_from_browser
from node.web.visits import AccessDenied, VisitDependency
from protocol.council.charter import FEDERATION_NOTICE, NEWEST_RULES, create_charter
from protocol.ids import format_operation_id
from protocol.log.operation import MAX_ENVELOPE, decode_envelope

_NOTICE_SECONDS: Final = 7 * 86_400
_MAX_COUNCILS: Final = 16
"""Members cannot found a council on a node that already has this many, since each needs disk space.

Groups among members do not count.
"""


class NewParentCouncil(msgspec.Struct, frozen=True):
    """The name and purpose of a new parent council."""

    name: str
    purpose: str = ""


class FoundedCouncil(msgspec.Struct, frozen=True):
    """A parent council that was founded, and what the founder needs to ask her own council to join it.

    council: its id.
    reason: the message of its invitation.
    way: that message together with its address.
    """

    council: str
    reason: str
    way: str


@post("/c/{council:str}/above/draft", status_code=200, sync_to_thread=False)
def draft_founding(visit: VisitDependency, data: JSONBody[NewParentCouncil]) -> FoundingDraft:
    """Draft the operation that founds a parent council, with the default rules for a council of communes.

    Two thirds of the communes have to agree to a decision, and they have a week for that.
    """
    charter = create_charter(
        "federation",
        " ".join(data.name.split()),
        " ".join(data.purpose.split()),
        rules=[NEWEST_RULES],
        durations={"notice": FEDERATION_NOTICE},
        endorsement={"threshold": ["at_least", 2, 3], "notice": _NOTICE_SECONDS},
    )
    return build_founding_draft(visit.hall.local, charter)


@post("/c/{council:str}/above/found", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def submit_founding(visit: VisitDependency, body: RawBody) -> FoundedCouncil:
    """Accept the operation that founds a parent council.

    It has to be signed by the member who sends it, so that no one can store someone else's council on this disk.
    """
    operation, service = decode_envelope(body).operation, visit.hall.local.service
    is_own = operation.author == visit.device and operation.body.get("person") == visit.person
    if operation.kind != "council.found" or operation.body.get("node") != service.node or not is_own:
        raise AccessDenied
    # The founder of a commune that lists this node would count as the computer's owner.
    if not isinstance(charter := operation.body.get("charter"), dict) or charter.get("template") != "federation":
        raise AccessDenied
    if (
        sum(not council.charter.chooses for council in service.councils.values()) >= _MAX_COUNCILS
        and operation.id not in service.councils
    ):
        raise Refused("councils", "This hall cannot have more councils.")
    raise_if_rejected(*await submit_from_browser(visit.hall, [body]))
    founded = format_operation_id(operation.id)
    parent_visit = visit.hall.get_visit(visit.browser, founded)
    invitation = format_invitation(parent_visit, build_council_address(parent_visit).text(), visit.names.language)
    address, message = parse_seat_invitation(invitation)
    return FoundedCouncil(founded, message, format_join_reason(address, message))


ROUTES = [draft_founding, submit_founding]
