"""Admit other councils to a council of councils.

The page has the invitation for them, the councils that want to join, and a form for uploading an application.
"""

from collections.abc import Iterator
from functools import partial
from typing import Final, NamedTuple
from urllib.parse import urlencode

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody, RawBody

from folkmoot.engine.councils.continuation import find_predecessor
from folkmoot.engine.federation.seat_applications import keep_application, verify_application
from folkmoot.engine.serialization.seat_application import read_application
from folkmoot.support.peer_addresses import is_local_only
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.admission_terms import list_admission_terms
from folkmoot.views.messages.federation.applicant_codes import compute_pool_code, find_application_code
from folkmoot.views.messages.federation.majorities import describe_newcomer
from folkmoot.views.messages.reach import has_failed_check
from folkmoot.views.queries.federation.federation_start import ask_for_offered_keys, can_start
from folkmoot.views.queries.federation.seats import list_applications, list_missing_rules
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot.views.queries.node_key_proofs import build_application_file
from folkmoot.views.queries.peers import build_reach
from folkmoot.views.schemas.seats import ApplicationReceipt
from folkmoot.web.components.federation.commune_invitation import build_council_address, format_invitation, quotes_texts
from folkmoot.web.components.federation.parent_membership import can_leave_to_communes, find_unused_seat
from folkmoot.web.components.federation.start_overview import build_start_overview, is_joining
from folkmoot.web.components.qr_codes import render_qr_code
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.seen_terms import build_outdated_refusal, describe_new_code, is_seen
from folkmoot.web.upload_limits import check_value_count
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id

_MAX_APPLICATION_BYTES: Final = 16 << 20
"""The largest application that can be uploaded, in bytes."""


class SeatGrant(msgspec.Struct, frozen=True):
    """The data that a member signs in order to admit another council to this one.

    application: the id of the council's application, if it is in the log.
    motions: the ids of the motions to agree to.
    founding, epochs: if the application is not in the log, the council's founding operation and signed states, in hex,
        which prove its identity.
    moves: whether a new motion is needed.
    unseen: as in `AgreeingAnswer`. If the check code has changed, there is nothing to sign.
    """

    application: str | None
    motions: list[str]
    founding: str = ""
    epochs: list[str] = []
    moves: bool = True
    unseen: dict[str, str] = {}


class SeatRequest(msgspec.Struct, frozen=True):
    """A request for a `SeatGrant`. seen: the key of the check code that the form showed
    (node/folkmoot/web/seen_terms.py).
    """

    seen: str | None = None


class _Applicant(NamedTuple):
    """A council that applies to become a member of this one.

    old: whether all its known nodes run a version that is too old for our rules.
    mine: whether the reader has agreed.
    waits: the subject under which the member councils are asked about its seat.
    """

    council: str
    name: str
    people: int | None
    old: bool
    motion: str | None
    code: str
    mine: bool = False
    letter: str | None = None
    waits: str | None = None
    history_warning: str | None = None


@get("/c/{council:str}/communes")
async def show_seat_applications(visit: VisitDependency, out: FromQuery[str] = "") -> Response[str]:
    """Show which councils want to belong to this one, and the invitation for others.

    A founder who is still alone admits them all at once, by starting the federation.

    out: the ids of the applicants that she leaves out, separated by commas.
    """
    await ask_for_offered_keys(visit.hall.local, visit.council)
    language = get_reader(visit).language
    way = build_council_address(visit)
    head = visit.council.head
    address = way.text()
    invitation = format_invitation(visit, address, language)
    failed = visit.service.node if has_failed_check(build_reach(visit.hall.local)) else None
    is_founding = can_start(visit.service, visit.council)
    represents = find_unused_seat(visit)
    template = "start_federation.html" if is_founding else "seat_applications.html"
    left_out = out.split(",") if out else []
    return render_page(
        visit,
        template,
        "us",
        letter=invitation,
        has_texts=quotes_texts(visit),
        describe_newcomer=partial(describe_newcomer, visit.council, visit.names),
        admission_terms=list_admission_terms(visit.council, visit.names),
        indoors=is_local_only(text for key, addresses in way.nodes if key != failed for text in addresses),
        ours=_list_own_councils(visit, invitation),
        done=can_leave_to_communes(visit),
        start=build_start_overview(visit, left_out) if is_founding else None,
        person=format_did_key(visit.person),
        represents=represents,
        waits_for_herself=represents is not None and len(head.members) == len(head.seats) + 1,
        picture=render_qr_code(address, "l"),
        applicants=_list_applicants(visit),
        rules=", ".join(visit.council.charter.rules),
    )


def _list_own_councils(visit: Visit, invitation: str) -> list[tuple[str, str]]:
    """List the reader's other councils that could apply to join the visited council, each as `(path, name)`.

    The path opens that council's form for asking its members whether to join, with the invitation filled in.

    invitation: the text of the invitation.
    """
    others = [
        council for council, _ in visit.hall.list_device_memberships(visit.device) if council is not visit.council
    ]
    covered = {other.id for other in others if is_joining(other, visit.council.id)}
    # A commune takes part through its federation. With a seat of its own, its people would count twice.
    while below := {other.id for other in others if other.head.parents & covered} - covered:
        covered |= below
    return [
        (
            f"/c/{format_operation_id(other.id)}/together?{urlencode({'text': invitation})}",
            collapse_spaces(other.charter.name),
        )
        for other in others
        if not other.charter.chooses
        and other.id != find_predecessor(visit.service, visit.council)
        and other.id not in covered
        and other.id not in visit.council.head.parents
        and not any(
            getattr(motion.effect, "parent", None) == visit.council.id for motion in other.pending().motions.values()
        )
    ]


def _list_applicants(visit: Visit) -> list[_Applicant]:
    """List the councils that have applied to become members of this one.

    Those whose applications are in the log come first, then those whose applications are only stored on this node.
    """
    service = visit.service
    council = visit.council
    network = visit.hall.local.network
    motions = council.pending().motions
    stored = [
        _Applicant(
            format_operation_id(application.link.council),
            application.name,
            application.link.people,
            bool(list_missing_rules(service, council, application.link, network)),
            None,
            compute_pool_code(application.epochs, application.link, council.id),
        )
        for application in service.seat_applications.list_waiting(council)
    ]
    logged = [
        _Applicant(
            application.council,
            application.name,
            application.people,
            bool(application.lacks),
            next(iter(application.motions), None),
            find_application_code(council, parse_operation_id(application.application)) or "",
            any(visit.me in council.count(motions[parse_operation_id(motion)]).yes for motion in application.motions),
            application.letter,
            application.waits,
            application.history_warning,
        )
        for application in list_applications(service, council, visit.names, network)
        if application.belongs
    ]
    return [*logged, *stored]


@post("/c/{council:str}/communes/{child:str}", status_code=200, sync_to_thread=False)
def draft_seat_grant(visit: VisitDependency, child: FromPath[str], data: JSONBody[SeatRequest]) -> SeatGrant:
    """Return the data that a member's browser needs to sign for admitting the council `child` (its id) to this one.

    If the application is in the log, these are its id and the motions to agree to. Otherwise they are the proofs of the
    council's identity, with which to add it. Raises `AccessDenied` if that council has not applied.
    """
    grants = list(_list_grants(visit, child))
    if not grants:
        raise AccessDenied
    first_code, first = grants[0]
    if data.seen is None:
        # A page has this button only until there is a motion, so that motion may be for another application.
        if first.motions and _has_several_codes(visit, child):
            raise build_outdated_refusal()
        return first
    changed = SeatGrant(None, [], moves=False, unseen=describe_new_code(visit, first_code))
    return next((grant for code, grant in grants if is_seen(code, data.seen)), changed)


def _list_grants(visit: Visit, child: str) -> Iterator[tuple[str, SeatGrant]]:
    """Yield the check code and the data to sign for each application of `child` that the page lists."""
    council = visit.council
    for application in list_applications(visit.service, council, visit.names):
        if application.council == child and application.belongs:
            id = parse_operation_id(application.application)
            plan = build_motion_plan(council, SeatChild(id), visit.me)
            grant = SeatGrant(application.application, plan.assent, moves=plan.effect is not None)
            yield find_application_code(council, id) or "", grant
    for stored in visit.service.seat_applications.list_waiting(council):
        if stored.link.council == parse_operation_id(child):
            proof = read_application(stored.file_data)
            grant = SeatGrant(None, [], proof.founding.hex(), [part.hex() for part in proof.epochs])
            yield compute_pool_code(stored.epochs, stored.link, council.id), grant


def _has_several_codes(visit: Visit, child: str) -> bool:
    """Return whether the log has applications of the council `child` with different check codes."""
    pools = visit.council.pending().carried.items()
    own = (id for id, pool in pools if (first := pool.begin()) and first.council == parse_operation_id(child))
    return len({find_application_code(visit.council, id) for id in own}) > 1


@post("/c/{council:str}/communes", status_code=200, request_max_body_size=_MAX_APPLICATION_BYTES, sync_to_thread=False)
def upload_application(visit: VisitDependency, body: RawBody) -> ApplicationReceipt:
    """Verify and store another council's application to join this one, which a member uploads as a file or as text."""
    service = visit.hall.local.service
    check_value_count(body)
    received = verify_application(service, visit.council, body)
    state = keep_application(service, visit.council, received)
    return ApplicationReceipt(council=format_operation_id(received.link.council), name=received.name, state=state)


@get("/c/{council:str}/application", media_type="application/cbor", sync_to_thread=False)
def download_application(visit: VisitDependency) -> Response[bytes]:
    """Serve the `.seat` file with which this council applies to become a member of another council.

    It proves this council's founding and its decisions.
    """
    name = format_operation_id(visit.council.id)[-8:]
    return Response(
        build_application_file(visit.hall.local, visit.council),
        media_type="application/cbor",
        headers={"content-disposition": f'attachment; filename="{name}.seat"'},
    )


ROUTES = [download_application, upload_application, show_seat_applications, draft_seat_grant]
