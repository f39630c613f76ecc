"""Printed invitations to an assembly, with a slip on which someone can name who votes for them."""

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.messages import build_paper_reader
from folkmoot.features.assembly.notice_queries import describe_notice_problem
from folkmoot.features.assembly.pages import build_invitation, list_agenda
from folkmoot.web import hooks
from folkmoot.web.components.qr_codes import render_address_code
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import parse_operation_id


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
        problem=describe_notice_problem(visit.council, called, visit.service.clock(), reader.language),
        members=visit.people,
        letters=[person for person in visit.people if person.membership in (who or [])],
        has_ended=queries.is_over(called, visit.service.clock()),
        poster={"address": address.host, "code": render_address_code(address.origin)} if address.secure else None,
    )


@hooks.list_current_assemblies.implement
def list_current_assemblies(visit: Visit) -> list[bytes]:
    """List the ids of the assemblies that are not over."""
    now = visit.service.clock()
    return [assembly.id for assembly in queries.list_assemblies(visit.council) if not queries.is_over(assembly, now)]


ROUTES = hooks.page_routes.provide([show_letters])
