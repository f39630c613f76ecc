"""The pages on which members create and print invitations to join the council, and see the status of earlier ones."""

from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Redirect
from markupsafe import Markup

from folkmoot.engine.councils.minimum_size import MAX_MEMBERS
from folkmoot.views.queries.members.invitations import SentInvitation, list_sent_invitations
from folkmoot.web.admin.first_council import get_expected_members
from folkmoot.web.admin.join_council import format_invitation
from folkmoot.web.auth.invitation_codes import InvitationCode, parse_digits
from folkmoot.web.components.members.expected_people import count_places, list_missing_people, load_invited_people
from folkmoot.web.components.members.own_invitations import format_invitation_address, is_for_chat, list_own_codes
from folkmoot.web.components.qr_codes import render_qr_code
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS

_MAX_SHOWN: Final = 10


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
    places = count_places(visit)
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


@get("/c/{council:str}/letters/mine", sync_to_thread=False)
def show_own_invitations(visit: VisitDependency) -> Response[str]:
    """Show all open invitations that the reader created. Two fit on a sheet of paper."""
    return _render_sheets(visit, list_own_codes(visit))


@get("/c/{council:str}/letters/{digits:str}", sync_to_thread=False)
def show_invitation(visit: VisitDependency, digits: FromPath[str]) -> Response[str] | Redirect:
    """Show one invitation for printing. Redirect to the home page once its code is no longer valid."""
    code = visit.hall.find_invitation(parse_digits(digits))
    # Guesses are not counted here, so another council's code must look like a wrong one.
    if code is None or code.council != visit.council.id:
        return Redirect(visit.path)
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
        letter=code,
        digits=digits,
        by=None if author is None else author.own_name or author.name,
        name=visit.names.person(code.membership).name if code.membership else None,
        last=round((code.until - DAY_SECONDS) * 1000),  # valid until the evening of that day
        picture=render_qr_code(address, "q"),
        uses=1 if invitation is None else invitation.uses,
        address=address,
        until=round(code.until * 1000) if is_for_chat(visit, code) and not code.membership else None,
    )


ROUTES = [show_invitation, show_invitations, show_own_invitations]
