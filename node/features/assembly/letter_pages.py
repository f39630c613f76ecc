"""Printed invitations to an assembly, with a slip on which someone can name who votes for them."""

import msgspec
import segno
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody
from markupsafe import Markup

from node import hooks
from node.features.assembly import queries
from node.features.assembly.messages import build_paper_reader
from node.features.assembly.pages import build_invitation, list_agenda
from node.web.rendering import render_page
from node.web.visits import VisitDependency
from protocol.council.epoch.own_acts import apply_own_act
from protocol.ids import Membership, format_operation_id, parse_operation_id


class LetterKeysRequest(msgspec.Struct, frozen=True):
    """The membership ids of the people whose letters a helper's phone has."""

    voters: list[str]


class LetterKeysStatus(msgspec.Struct, frozen=True):
    """The facts from which a helper's phone decides which keys of letters to enrol or revoke.

    devices: the keys, in hex, of each voter who is a member, with the changes that wait for an epoch.
    assemblies: the ids of those that are not over.
    """

    devices: dict[str, list[str]]
    assemblies: list[str]


@get("/c/{council:str}/assembly/{assembly:str}/letters", sync_to_thread=False)
def show_letters(
    visit: VisitDependency, assembly: FromPath[str], who: FromQuery[list[str] | None] = None
) -> Response[str]:
    """Show printable invitations to an assembly, or the form for choosing their recipients.

    who: the membership ids of the recipients.
    """
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = build_paper_reader(called.body.begins, visit.hall.get_language(visit.browser))
    items = queries.list_items(visit.service, visit.council, called)
    address = visit.hall.public_address
    return render_page(
        visit,
        "assembly_letters.html",
        "us",
        **build_invitation(visit, called, reader),
        agenda=list_agenda(visit, called, items, reader),
        members=visit.people,
        letters=[person for person in visit.people if person.membership in (who or [])],
        has_ended=queries.is_over(called, visit.service.clock()),
        poster={
            "address": address.host,
            "code": Markup(
                segno.make_qr(address.origin, error="m").svg_inline(border=0, omitsize=True)
            ),  # no user text
        }
        if address.secure
        else None,
    )


@post("/c/{council:str}/letter-keys", status_code=200, sync_to_thread=False)
def get_letter_keys_status(visit: VisitDependency, data: JSONBody[LetterKeysRequest]) -> LetterKeysStatus:
    """Return the devices of some voters on paper, and the assemblies for which their letters are still needed."""
    state = visit.council.head
    for act in visit.council.pending().acts:
        state, _ = apply_own_act(state, act)
    return LetterKeysStatus(
        devices={
            voter: sorted(device.hex() for device in member.devices)
            for voter in data.voters
            if (member := state.members.get(Membership(parse_operation_id(voter))))
        },
        assemblies=[
            format_operation_id(assembly.id)
            for assembly in queries.list_assemblies(visit.council)
            if not queries.is_over(assembly, visit.service.clock())
        ],
    )


ROUTES = hooks.page_routes.provide([show_letters, get_letter_keys_status])
