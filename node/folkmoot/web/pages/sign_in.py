"""Pages for people who are not signed in.

They cover signing in, the first visit with an invitation, recovery words, and new phones.
"""

import re
from typing import Final

import msgspec
from litestar import Response, get
from litestar.params import FromQuery
from litestar.response import Redirect

from folkmoot.engine.councils.founding_rules import is_founding_charter
from folkmoot.engine.councils.minimum_size import MAX_MEMBERS, MIN_MEMBERS, compute_minimum_size
from folkmoot.views.messages.motions.lone_quorum import describe_quorum_of_one
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.queries.members.own_nodes import list_personal_nodes
from folkmoot.web.admin.first_council import can_begin_council, describe_founding_prices, has_join_request
from folkmoot.web.admin.founding_choices import find_founding_kinds, list_founding_sentences
from folkmoot.web.admin.start_over import is_founder_alone
from folkmoot.web.components.first_evening import find_rules_vote
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import build_reader_values, render_public_page
from folkmoot.web.static_files import get_static_path
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Rekey
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope

_COUNCIL_PATH: Final = re.compile(r"(\w+)(?:/\w+)*", re.ASCII)
"""The id of a council, and optionally a page in it."""


@get("/", sync_to_thread=False)
def open_start_page(
    hall: HallDependency, request: BrowserRequest, existing: FromQuery[bool] = False
) -> Response[str] | Redirect:
    """Redirect to the reader's council, or to the page with which they can start.

    The icon on the home screen opens this address.

    existing: on a computer without a council, whether to show the ways to join or restore one.
    """
    council_ids = [
        format_operation_id(council.id) for council, _ in hall.list_device_memberships(hall.find_device(request))
    ]
    if council_ids:
        # 'moot hall -c NAME' sets a council, and 'moot app try' an app in it. A browser that is not a member there goes
        # to its own council.
        match = _COUNCIL_PATH.fullmatch(request.query_params.get("c", ""))
        return Redirect(f"/c/{match[0] if match is not None and match[1] in council_ids else council_ids[0]}")
    if hall.find_browser_invitation(request) is not None:
        return Redirect("/hello")  # An iPhone copies only the invitation's cookie to the home screen.
    if can_begin_council(hall, request):
        if hall.room is not None:
            return render_public_page(hall, request, "new_group.html")
        minimum_sizes = [compute_minimum_size(people) for people in range(MIN_MEMBERS, MAX_MEMBERS + 1)]
        if has_join_request(hall):
            sent = [decode_envelope(join.raw).operation.kind for join in hall.service.list_pending_joins() if join.raw]
            return render_public_page(hall, request, "join_pending.html", is_member="node.enrol" in sent)
        if existing:
            return render_public_page(hall, request, "existing_council.html")
        language = hall.get_language(request)
        return render_public_page(
            hall,
            request,
            "new_council.html",
            fewest=MIN_MEMBERS,
            most=MAX_MEMBERS,
            least=minimum_sizes,
            prices=describe_founding_prices(language),
            offer=find_founding_kinds(),
            sentences=list_founding_sentences(language),
        )
    raise AccessDenied


@get("/manifest.webmanifest", sync_to_thread=False)
def serve_manifest(hall: HallDependency, request: BrowserRequest) -> Response[bytes]:
    """Return the web app manifest, with which browsers add an icon to the home screen.

    The icon then opens a separate window, whose storage is not cleared after a week.
    """
    name = hall.get_language(request).gettext("Our pages")
    icons = [
        {"src": f"{get_static_path()}/icon.png", "type": "image/png", "sizes": "512x512"},
        {"src": f"{get_static_path()}/icon.svg", "type": "image/svg+xml", "sizes": "any"},
    ]
    manifest = {"name": name, "short_name": name, "id": "/", "start_url": "/", "display": "standalone", "icons": icons}
    return Response(msgspec.json.encode(manifest), media_type="application/manifest+json")


@get("/open", sync_to_thread=False)
def show_sign_in(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the sign-in page. An invitation's QR code links here, with the invitation's digits in the URL fragment."""
    return render_public_page(
        hall, request, "sign_in.html", signed=False, empty=not hall.service.councils, anew=False, returned=[]
    )


@get("/hello", sync_to_thread=False)
def show_join_page(hall: HallDependency, request: BrowserRequest) -> Response[str] | Redirect:
    """Show the page on which an invited person asks to join the council."""
    code = hall.find_browser_invitation(request)
    if code is None or hall.check_uses_left(code):
        raise AccessDenied
    council = hall.service.councils[code.council]
    me = hall.find_membership(council, hall.find_device(request))
    if me is not None and me != code.membership:
        # The code is for someone else. Its cookie would make this the member's first page after the session has ended.
        home = f"/c/{format_operation_id(council.id)}?invited=true"
        return Redirect(home, cookies=[hall.cookies.build_invitation_cookie("", 0)])
    if code.membership:
        return _render_key_renewal(hall, request, council, code.membership)
    envelope = hall.service.find_envelope(council.id, code.invitation)
    invitation = council.pending().invitations.get(code.invitation)
    if envelope is None or invitation is None:
        raise AccessDenied
    summary = next(
        entry
        for entry in councils.list_invitations(hall.service, council)
        if entry.invitation == format_operation_id(code.invitation)
    )
    charter = council.coming().charter
    vote = find_rules_vote(hall.service, council, charter) if is_founding_charter(charter) else None
    return render_public_page(
        hall,
        request,
        "join.html",
        invitation_code=hall.cookies.get_entered_code(request),
        founding=is_founding_charter(charter),
        rules_vote=None if vote is None else find_standing(hall.service, council, vote).end,
        line=councils.build_council_line(hall.service, council),
        letter=code,
        quorum_of_one=describe_quorum_of_one(charter, hall.get_language(request)),
        invitation=summary,
        communes=is_common_council(council),
        depth=envelope.operation.depth,
        **build_reader_values(hall, request, council),
    )


def _render_key_renewal(hall: Hall, request: BrowserRequest, council: Council, membership: bytes) -> Response[str]:
    """Render the page on which a member who has lost their phone and recovery words asks for new keys.

    It says how many other members have to confirm their identity. Raise `AccessDenied` if they are not a member now.
    """
    if membership not in council.head.members:
        raise AccessDenied
    return render_public_page(
        hall,
        request,
        "key_renewal.html",
        invitation_code=hall.cookies.get_entered_code(request),
        line=councils.build_council_line(hall.service, council),
        member=PeopleNames(hall.service, council).person(membership),
        has_nodes=bool(list_personal_nodes(council, membership, hall.service.node, council.head.number)),
        needed=preview_assent_count(council, Rekey(membership, b"", b"", b"", b"", b"")).needed,
    )


@get("/off", sync_to_thread=False)
def show_offline_page(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page that a phone displays while the web server is offline.

    The phone stores it, and shows it in place of pages that it has never loaded.
    """
    return render_public_page(hall, request, "offline.html")


@get(["/phone", "/words"], sync_to_thread=False)
def show_phone_page(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page for adding a new phone (`/phone`), or the one about recovery words (`/words`).

    The server sends no personal data. The browser fills that in.
    """
    return render_public_page(hall, request, f"{request.url.path[1:]}.html", alone=is_founder_alone(hall))


@get("/host", sync_to_thread=False)
def show_host(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show who runs the server that hosts this council, and what they can see."""
    if hall.room is None:
        raise AccessDenied
    return render_public_page(hall, request, "host.html")


ROUTES = [show_host, show_sign_in, show_join_page, open_start_page, serve_manifest, show_offline_page, show_phone_page]
