"""Found a parent council (a council of councils) from a member's browser.

The computer that serves the pages counts the new council's votes until another one is chosen.
"""

from typing import Final, Literal

import msgspec
from litestar import post
from litestar.params import FromQuery, JSONBody, RawBody

from folkmoot.api.routes.signed_operations import raise_if_rejected
from folkmoot.engine.councils.continuation import copy_charter, format_predecessor_fact
from folkmoot.engine.serialization.key_offers import parse_seat_invitation
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.admin.founding_draft import FoundingDraft, build_founding_draft
from folkmoot.web.components.federation.commune_invitation import (
    build_council_address,
    format_invitation,
    format_join_reason,
)
from folkmoot.web.components.successors import find_own_federation
from folkmoot.web.operations import submit_from_browser
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency, get_visit
from folkmoot_protocol.council.charter import FEDERATION_NOTICE, create_charter, parse_charter
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, decode_envelope
from folkmoot_protocol.time_units import DAY_SECONDS

ENDORSEMENT_THRESHOLD: Final = ["at_least", 2, 3]
"""The share of the communes that has to approve a decision of a parent council that is founded on the pages."""
_MAX_COUNCILS: Final = 16
"""Members cannot found a council on a node that already has this many, since each needs disk space.

Groups among members do not count.
"""


class NewParentCouncil(msgspec.Struct, frozen=True):
    """The name and purpose of a new parent council.

    old: the id of a parent council that it continues.
    days: how long the communes have to answer.
    """

    name: str
    purpose: str = ""
    old: str = ""
    days: Literal[7, 14, 21, 28] = 7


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
    """Draft the operation that founds a parent council, with the default rules for a council of communes."""
    if data.old and (old := find_own_federation(visit, parse_operation_id(data.old))) is not None:
        reason = visit.names.language.gettext("Continues %(council)s", council=old.charter.name)
        copied = copy_charter(old.charter, collapse_spaces(data.name), 2, reason, "federation")
        return build_founding_draft(visit.hall.local, copied)
    charter = create_charter(
        "federation",
        collapse_spaces(data.name),
        collapse_spaces(data.purpose),
        durations={"notice": FEDERATION_NOTICE},
        endorsement={"threshold": ENDORSEMENT_THRESHOLD, "notice": data.days * DAY_SECONDS},
    )
    return build_founding_draft(visit.hall.local, charter)


@post("/c/{council:str}/above/found", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def submit_founding(visit: VisitDependency, body: RawBody, old: FromQuery[str] = "") -> FoundedCouncil:
    """Accept the operation that founds a parent council.

    old: the id of a parent council that it continues.
    """
    operation = decode_envelope(body).operation
    predecessor = parse_operation_id(old) if old else None
    if operation.body.get("node") != visit.service.node or predecessor not in {None, *visit.council.head.parents}:
        raise AccessDenied
    # The founder of a commune that lists this node would count as the computer's owner.
    if not isinstance(charter := operation.body.get("charter"), dict) or charter.get("template") != "federation":
        raise AccessDenied
    await store_founding(visit, body, predecessor)
    founded = format_operation_id(operation.id)
    parent_visit = get_visit(visit.hall, visit.browser, founded)
    invitation = format_invitation(parent_visit, build_council_address(parent_visit).text(), visit.names.language)
    address, message = parse_seat_invitation(invitation)
    return FoundedCouncil(founded, message, format_join_reason(address, message))


async def store_founding(visit: Visit, body: bytes, predecessor: bytes | None) -> None:
    """Store the founding of a further council, and which council it continues. Sending it again changes nothing.

    It has to be signed by the member who sends it, so that no one can store someone else's council on this disk.
    """
    operation = decode_envelope(body).operation
    service = visit.hall.local.service
    is_own = operation.author == visit.device and operation.body.get("person") == visit.person
    if operation.kind != "council.found" or not is_own or parse_charter(operation.body.get("charter")).chooses:
        raise AccessDenied
    if operation.id in service.councils:
        return
    if sum(not council.charters[0].chooses for council in service.councils.values()) >= _MAX_COUNCILS:
        raise Refused("councils", "This hall cannot have more councils.")
    raise_if_rejected(*await submit_from_browser(visit.hall, [body]))
    if predecessor is not None:
        service.save_fact(format_predecessor_fact(operation.id), predecessor)


ROUTES = [draft_founding, submit_founding]
