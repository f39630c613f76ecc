"""The page on which a member leaves: what is unsettled with the others, what will be lost, and a farewell message."""

from litestar import Response, get

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.members.consequences import list_leaving_consequences
from folkmoot.views.pending.leaving import list_forfeited_votes, list_unsettled_items
from folkmoot.web.auth.key_export import find_export_command
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.delegate_roles import list_group_visits
from folkmoot.web.rendering import get_reader, render_page, render_public_page
from folkmoot.web.visits import AccessDenied, HallDependency, VisitDependency
from folkmoot_protocol.council.epoch.teller_owners import list_owned_tellers


@get("/c/{council:str}/leaving", sync_to_thread=False)
def show_leaving(visit: VisitDependency) -> Response[str]:
    """Show a member what leaving the council would mean, such as what is unsettled and which votes would be lost.

    Delegates of other councils cannot leave by themselves; their council has to recall them.
    """
    service = visit.service
    council = visit.council
    if council.head.members[visit.me].seat is not None:
        raise AccessDenied
    return render_page(
        visit,
        "leaving.html",
        None,
        between=list_unsettled_items(service, council, visit.names, visit.me, get_reader(visit).language.zone),
        voices=list_forfeited_votes(service, council, visit.me),
        out=[
            consequence.words
            for consequence in list_leaving_consequences(council, visit.names, visit.me, voluntary=True)
        ],
        counts=bool(list_owned_tellers(council.head, visit.me)),
        export=find_export_command(visit),
        groups=[collapse_spaces(group.council.charter.name) for group in list_group_visits(visit)],
        others=len(visit.hall.list_device_memberships(visit.device)) > 1,
    )


@get("/left", sync_to_thread=False)
def show_farewell(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the farewell page to a person who has just left a council. It needs no login.

    The council's name comes after a '#' in the address, so the web server does not receive it.
    """
    return render_public_page(hall, request, "farewell.html")


ROUTES = [show_leaving, show_farewell]
