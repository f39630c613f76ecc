"""Admit other councils to a council of councils.

The page has the invitation for them, the councils that want to join, and a form for uploading an application.
"""

from typing import Final, NamedTuple
from urllib.parse import urlencode

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, RawBody

from node.api.queries.councils import list_invitation_addresses
from node.api.queries.seats import list_applications, list_missing_rules
from node.api.schemas import Accepted
from node.federation.seat_applications import build_application, verify_application
from node.i18n.languages import Language
from node.serialization.key_offers import CouncilAddress
from node.serialization.seat_application import pack_application, read_application
from node.web.components.parent_membership import can_leave_to_communes
from node.web.components.qr_codes import render_qr_code
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.ids import format_operation_id, parse_operation_id

_MAX_APPLICATION_BYTES: Final = 16 << 20
"""The largest application that can be uploaded, in bytes."""


class SeatGrant(msgspec.Struct, frozen=True):
    """The data that a member signs in order to admit another council to this one.

    application: the id of the council's application, if it is in the log.
    motions: the ids of the motions to agree to.
    founding, epochs: if the application is not in the log, the council's founding operation and signed states, in hex,
        which prove its identity.
    """

    application: str | None
    motions: list[str]
    founding: str = ""
    epochs: list[str] = []


class _Applicant(NamedTuple):
    """A council that applies to become a member of this one.

    old: whether all its known nodes run a version that is too old for our rules.
    mine: whether the reader has agreed.
    """

    council: str
    name: str
    people: int | None
    old: bool
    motion: str | None
    mine: bool = False


@get("/c/{council:str}/communes", sync_to_thread=False)
def show_seat_applications(visit: VisitDependency) -> Response[str]:
    """Show which councils want to belong to this one, and the invitation for others."""
    language = get_reader(visit).language
    way = _build_council_address(visit).text()
    letter = _format_invitation(visit, way, language)
    return render_page(
        visit,
        "seat_applications.html",
        "us",
        letter=letter,
        ours=_list_own_councils(visit, letter),
        done=can_leave_to_communes(visit),
        picture=render_qr_code(way, "l"),
        applicants=_list_applicants(visit),
        rules=", ".join(visit.council.charter.rules),
    )


def _list_own_councils(visit: Visit, letter: str) -> list[tuple[str, str]]:
    """List the reader's other councils that could apply to join the visited council, each as `(path, name)`.

    The path opens that council's form for asking its members whether to join, with the invitation filled in.

    letter: the text of the invitation.
    """
    mine = [council for council, _ in visit.hall.list_device_memberships(visit.device) if council is not visit.council]
    return [
        (f"/c/{format_operation_id(one.id)}/together?{urlencode({'text': letter})}", " ".join(one.charter.name.split()))
        for one in mine
        if visit.council.id not in one.head.parents
        and one.id not in visit.council.head.parents
        and not any(
            getattr(motion.effect, "parent", None) == visit.council.id for motion in one.pending().motions.values()
        )
    ]


def _build_council_address(visit: Visit) -> CouncilAddress:
    """Return this council's name and the addresses of its nodes, with which another council can find and join it."""
    council = visit.council
    called = " ".join(council.charter.name.split())
    return CouncilAddress(
        council.id, called, list_invitation_addresses(visit.service, council, visit.hall.local.network)
    )


def _format_invitation(visit: Visit, way: str, language: Language) -> str:
    """Return the text that invites another council to join this one, with instructions and the address.

    way: this council's address, in the form that the other council's pages parse.
    """
    council, names = visit.council, visit.names
    name = " ".join(council.charter.name.split())
    there = sorted(names.council(link.council) for link in council.head.seats.values())
    if there:
        invites = language.ngettext(
            "%(communes)s is a member of %(council)s. Will you join us there, to decide together what affects us all?",
            "%(communes)s decide together in %(council)s. Will you join us there, to decide with us what affects us all?",
            len(there),
            communes=language.format_list(there),
            council=name,
        )
    else:
        invites = language.gettext(
            "Will you join us in %(council)s, to decide together what affects us all?", council=name
        )
    holds = language.gettext("What is decided there only comes into force once enough of the communes agree.")
    how = language.gettext(
        "On your pages, open “Us”, “All voting rules” and “Decide with other communes”, and paste this whole invitation there."
    )
    about = " ".join(council.charter.purpose.split())
    # The text before the address is shown to everyone who is asked there. The instructions after it are only for the
    # recipient.
    parts = [invites, about, holds if council.charter.endorsement is not None else "", way, how]
    return "\n\n".join(filter(None, parts))


def _list_applicants(visit: Visit) -> list[_Applicant]:
    """List the councils that have applied to become members of this one.

    Those whose applications are in the log come first, then those whose applications are only stored on this node.
    """
    service, council, network = visit.service, visit.council, visit.hall.local.network
    moved = council.pending().motions
    here = [
        _Applicant(
            format_operation_id(one.link.council),
            one.name,
            one.link.people,
            bool(list_missing_rules(service, council, one.link, network)),
            None,
        )
        for one in service.seat_applications.list_waiting(council)
    ]
    said = [
        _Applicant(
            one.council,
            one.name,
            one.people,
            bool(one.lacks),
            next(iter(one.motions), None),
            any(visit.me in council.count(moved[parse_operation_id(motion)]).yes for motion in one.motions),
        )
        for one in list_applications(service, council, visit.names, network)
        if one.belongs
    ]
    return [*said, *here]


@post("/c/{council:str}/communes/{child:str}", status_code=200, sync_to_thread=False)
def draft_seat_grant(visit: VisitDependency, child: FromPath[str]) -> SeatGrant:
    """Return the data that a member's browser needs to sign for admitting the council `child` (its id) to this one.

    If the application is in the log, these are its id and the motions to agree to. Otherwise they are the proofs of the
    council's identity, with which to add it. Raises `AccessDenied` if that council has not applied.
    """
    for one in list_applications(visit.service, visit.council, visit.names):
        if one.council == child and one.belongs:
            return SeatGrant(one.application, one.motions)
    id = parse_operation_id(child)
    found = next(
        (one for one in visit.service.seat_applications.list_waiting(visit.council) if one.link.council == id), None
    )
    if found is None:
        raise AccessDenied
    paper = read_application(found.file_data)
    return SeatGrant(None, [], paper.founding.hex(), [part.hex() for part in paper.epochs])


@post("/c/{council:str}/communes", status_code=200, request_max_body_size=_MAX_APPLICATION_BYTES, sync_to_thread=False)
def upload_application(visit: VisitDependency, body: RawBody) -> Accepted:
    """Verify and store another council's application to join this one, which a member uploads as a file or as text."""
    visit.service.seat_applications.add(visit.council.id, verify_application(visit.service, visit.council, body))
    return Accepted()


@get("/c/{council:str}/application", media_type="application/cbor", sync_to_thread=False)
def download_application(visit: VisitDependency) -> Response[bytes]:
    """Serve the `.seat` file with which this council applies to become a member of another council.

    It proves this council's founding and its decisions.
    """
    name = format_operation_id(visit.council.id)[-8:]
    return Response(
        pack_application(build_application(visit.service, visit.council)),
        media_type="application/cbor",
        headers={"content-disposition": f'attachment; filename="{name}.seat"'},
    )


ROUTES = [download_application, upload_application, show_seat_applications, draft_seat_grant]
