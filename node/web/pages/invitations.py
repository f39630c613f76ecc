"""The pages on which members create and print invitations to join the council, and see the status of earlier ones."""

from typing import Final, NamedTuple

import msgspec
import trio
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody, RawBody
from litestar.response import Redirect
from markupsafe import Markup

from node.api.messages.file_errors import describe_file_error
from node.api.queries.invitations import SentInvitation, list_sent_invitations
from node.archives.people import read_names
from node.councils.minimum_size import MAX_MEMBERS
from node.errors import Refused
from node.i18n.languages import gettext_noop
from node.name_matching import normalized_name
from node.web.admin.first_council import get_expected_members
from node.web.admin.join_council import format_invitation
from node.web.auth.invitation_codes import InvitationCode, parse_digits
from node.web.components.expected_people import list_known_people, list_missing_people, load_invited_people
from node.web.components.own_invitations import format_invitation_address, is_for_chat, list_own_codes
from node.web.components.qr_codes import render_qr_code
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.errors import Malformed
from protocol.ids import format_operation_id

_MAX_SHOWN: Final = 10
_DAY: Final = 86_400
_MAX_LIST_BYTES: Final = 4_000_000
_MAX_NAMES_BYTES: Final = 1 << 16
_FILE_ERRORS: Final = {
    "people.none": gettext_noop("There are no names in this file. Write one name on each line instead.")
}


class _PrintedInvitation(NamedTuple):
    """The data for printing an invitation on paper.

    letter, digits: the stored invitation, and the code to type.
    by: the name of the member who created it.
    last: the last full day on which it is valid, in ms.
    picture: its QR code.
    """

    letter: InvitationCode
    digits: str
    by: str | None
    name: str | None
    """The member who gets new keys with it. None for other invitations."""
    last: int
    picture: Markup
    uses: int
    """The number of people who can ask to join with it."""
    address: str
    """The address that opens it."""
    until: int | None
    """The time at which the invitation expires, in ms, if it may be sent in a chat. Otherwise None."""


@get("/c/{council:str}/letters", sync_to_thread=False)
def show_invitations(visit: VisitDependency) -> Response[str]:
    """Show the form for a new invitation, and the earlier ones below it."""
    codes = {
        code.invitation or code.membership: (digits, code)
        for digits, code in visit.hall.invitation_codes.list_valid(visit.council.id)
    }
    sent = list_sent_invitations(visit.service, visit.council, visit.hall.local.clock())
    rows = [
        (invitation, format_operation_id(invitation.invitation), *_find_own_code(visit, invitation, codes))
        for invitation in sent
    ]
    missing = list_missing_people(visit, sent)
    places = _count_places(visit)
    renewals = [
        _build_sheet(visit, digits, code)
        for digits, code in codes.values()
        if code.membership in visit.council.head.members
    ]
    return render_page(
        visit,
        "invitations.html",
        "us",
        sheets=[],
        rows=rows,
        again=renewals,
        shown=_MAX_SHOWN,
        mine=len(list_own_codes(visit)),
        missing=missing,
        expired=[person.name for person in missing if not person.is_valid],
        expected=min(places, _count_expected_members(visit, sent)),
        most=min(MAX_MEMBERS, places),
        outside=visit.hall.public_address.secure,
    )


def _count_places(visit: Visit) -> int:
    """Return how many people can still join under the charter, at least 1."""
    return max(1, visit.council.charter.size.max - len(visit.council.head.members))


def _count_expected_members(visit: Visit, invitations: list[SentInvitation]) -> int:
    """Return the default number of people for a new invitation, given the earlier invitations.

    It is 1, except in a council that is still forming: there, it is the number of expected members who have neither
    joined nor been invited, and at least 1.
    """
    council = visit.council
    if not council.head.forming:
        return 1
    invited = len(council.head.members) + sum(
        invitation.uses - len(invitation.joined) for invitation in invitations if invitation.state != "withdrawn"
    )
    return max(1, max(get_expected_members(visit.service, council.id), council.charter.size.min) - invited)


def _find_own_code(
    visit: Visit, invitation: SentInvitation, codes: dict[bytes, tuple[str, InvitationCode]]
) -> tuple[str, str | None]:
    """Return the name of the invited person, and the digits of the invitation's code.

    The digits are None unless the reader created the invitation and it can still be used.

    codes: the id of each invitation -> its digits and its stored code.
    """
    digits, code = codes.get(invitation.invitation, (None, None))
    if code is None:
        invited = load_invited_people(visit).get(format_operation_id(invitation.invitation))
        return "" if invited is None else invited.name, None
    return code.whom, digits if invitation.state == "open" and invitation.by.membership == format_operation_id(
        visit.me
    ) else None


class NameList(msgspec.Struct, frozen=True):
    """The names that a member typed, one on each line."""

    text: str


class PeopleToInvite(msgspec.Struct, frozen=True):
    """A list of people to invite, split by whether they still need an invitation.

    names: those who need one.
    others: those who are members, or already have a valid invitation.
    """

    names: list[str]
    others: list[str]


@get("/c/{council:str}/letters/list", sync_to_thread=False)
def show_list_form(visit: VisitDependency) -> Response[str]:
    """Show the form for inviting many people at once from a list of names."""
    return render_page(visit, "invite_list.html", "us", most=_count_places(visit))


@post("/c/{council:str}/letters/names", status_code=200, request_max_body_size=_MAX_LIST_BYTES)
async def read_name_file(visit: VisitDependency, body: RawBody) -> Response[NameList] | Response[dict[str, str]]:
    """Extract people's names from an uploaded file, to fill in the form that invites everyone on a list."""
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            return Response(NameList("\n".join(await trio.to_thread.run_sync(read_names, body))))
        except Malformed as error:
            message = describe_file_error(error, get_reader(visit).language, _FILE_ERRORS)
            return Response({"rule": error.rule, "message": message}, status_code=400)


@post("/c/{council:str}/letters/list", status_code=200, request_max_body_size=_MAX_NAMES_BYTES, sync_to_thread=False)
def plan_invitations(visit: VisitDependency, data: JSONBody[NameList]) -> PeopleToInvite:
    """Split a typed list of names into people to invite, and those who are members or invited already.

    Raise `Refused` if there is no one to invite, or if there are more than can still join.
    """
    try:
        names = read_names(data.text.encode())
    except Malformed as error:
        raise Refused("invite-none", "There are no names on the list.") from error
    sent = list_sent_invitations(visit.service, visit.council, visit.hall.local.clock())
    known = list_known_people(visit, sent)
    wanted = [name for name in names if normalized_name(name) not in known]
    if not wanted:
        raise Refused("invite-known", "Everyone on the list is a member, or has an invitation.")
    if len(wanted) > _count_places(visit):
        raise Refused("invite-many", "There are more people on the list than can join.")
    return PeopleToInvite(wanted, [name for name in names if name not in wanted])


@get("/c/{council:str}/letters/mine", sync_to_thread=False)
def show_own_invitations(visit: VisitDependency) -> Response[str]:
    """Show all open invitations that the reader created. Two fit on a sheet of paper."""
    return _render_sheets(visit, list_own_codes(visit))


@get("/c/{council:str}/letters/{digits:str}", sync_to_thread=False)
def show_invitation(visit: VisitDependency, digits: FromPath[str]) -> Response[str] | Redirect:
    """Show one invitation for printing. Redirect to the home page once its code is no longer valid."""
    code = visit.hall.find_invitation(parse_digits(digits))
    if code is None:
        return Redirect(visit.path)
    if code.council != visit.council.id:
        raise AccessDenied
    return _render_sheets(visit, [(digits, code)])


def _render_sheets(visit: Visit, codes: list[tuple[str, InvitationCode]]) -> Response[str]:
    if not codes:
        raise AccessDenied
    sheets = [_build_sheet(visit, digits, code) for digits, code in codes]
    invitation = format_invitation(visit, codes[0][1]) if len(codes) == 1 else None
    return render_page(
        visit, "invitations.html", "us", sheets=sheets, invitation=invitation, outside=visit.hall.public_address.secure
    )


def _build_sheet(visit: Visit, digits: str, code: InvitationCode) -> _PrintedInvitation:
    envelope = visit.service.find_envelope(visit.council.id, code.invitation) if code.invitation else None
    author_id = code.by or (None if envelope is None else visit.council.membership_of(code.invitation))
    author = visit.names.person(author_id) if author_id else None
    invitation = visit.council.pending().invitations.get(code.invitation)
    address = format_invitation_address(visit, digits)
    return _PrintedInvitation(
        code,
        digits,
        None if author is None else author.own_name or author.name,
        visit.names.person(code.membership).name if code.membership else None,
        round((code.until - _DAY) * 1000),  # valid until the evening of that day
        render_qr_code(address, "q"),
        1 if invitation is None else invitation.uses,
        address,
        round(code.until * 1000) if is_for_chat(visit, code) and not code.membership else None,
    )


ROUTES = [plan_invitations, read_name_file, show_invitation, show_invitations, show_list_form, show_own_invitations]
