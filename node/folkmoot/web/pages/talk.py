"""The page of a talk."""

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.reader_context import join_names
from folkmoot.views.queries.discussion.discussions import get_writer
from folkmoot.views.queries.discussion.talks import list_talk_proposals
from folkmoot.web.components.discussion.discussion import build_discussion, list_message_ids
from folkmoot.web.components.discussion.talks import build_talk_heading, get_talk
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.discussion.talks import Talk


@get("/c/{council:str}/t/{talk:str}", sync_to_thread=False)
def show_talk(visit: VisitDependency, talk: FromPath[str]) -> Response[str]:
    """Show a talk with its discussion."""
    record = get_talk(visit, talk)
    return render_page(
        visit,
        "talk.html",
        "proposals",
        heading=build_talk_heading(visit, record),
        speakers=_name_speakers(visit, record),
        made=_list_proposal_links(visit, record),
        discussion=build_discussion(visit, record.id, record.id),
    )


def _name_speakers(visit: Visit, talk: Talk) -> str:
    """Name the members who have written in a talk."""
    members = dict.fromkeys(get_writer(visit.council, id) for id in list_message_ids(visit.council, talk.id))
    return join_names([visit.names.person(member).name for member in members], visit.names.language)


def _list_proposal_links(visit: Visit, talk: Talk) -> list[tuple[str, str | None, str]]:
    """List the proposals that were made from a talk as `(proposer's name, title, address)`."""
    service = visit.service
    council = visit.council
    return [
        (visit.names.person(one.author).name, proposal_title(service, council, one), visit.get_page_path(one.id))
        for one in list_talk_proposals(service, council, talk.id)
    ]


ROUTES = [show_talk]
