"""The big screen in the room of an assembly: the open votes, how many have answered, and the time that is left."""

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.evening_pages import list_open_votes
from folkmoot.features.assembly.minutes_pages import build_result_text, find_voted_text
from folkmoot.features.assembly.notice_queries import describe_notice_problem
from folkmoot.features.assembly.pages import list_agenda
from folkmoot.web import hooks
from folkmoot.web.components.ballots.voted_texts import make_impersonal
from folkmoot.web.components.discussion.change import build_quick_change
from folkmoot.web.components.qr_codes import render_address_code
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


@get("/c/{council:str}/assembly/{assembly:str}/wall", sync_to_thread=False)
def show_assembly_wall(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show the page for the big screen at an assembly: the open vote that ends first, or else the latest results."""
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = get_reader(visit)
    items = queries.list_items(visit.service, visit.council, called)
    votes = list_open_votes(visit, called, items)
    address = visit.hall.public_address
    ended = queries.list_last_ended(visit.council, items)
    text = votes[0].text if votes else None
    return render_page(
        visit,
        "assembly_wall.html",
        events=f"{visit.path}/assembly/{assembly}/events?wall=true",
        agenda=list_agenda(visit, called, items, reader),
        vote=votes[0] if votes else None,
        changed=text and make_impersonal(build_quick_change(visit, parse_operation_id(text.version))),
        others=votes[1:],
        ended=[(item, build_result_text(visit, item)) for item in ended],
        problem=describe_notice_problem(visit.council, called, reader.now, reader.language),
        voted=find_voted_text(visit, ended[0]) if ended else None,
        poster={"address": address.host, "code": render_address_code(address.origin)} if address.secure else None,
    )


ROUTES = hooks.page_routes.provide([show_assembly_wall])
