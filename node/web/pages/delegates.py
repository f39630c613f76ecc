"""A parent council's pages about its questions to its member councils, and how their delegates voted.

They also show the voting instructions that each council gave its delegate.
"""

from typing import Final

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from node.api.queries.ballots import get_ballot
from node.api.queries.delegate_votes import asks_member_councils
from node.web.components.commune_questions import describe_question, is_running, list_open_questions
from node.web.rendering import render_page
from node.web.visits import AccessDenied, VisitDependency
from protocol.ids import parse_operation_id

_PAGE_LENGTH: Final = 10
"""The number of earlier questions on one page."""


@get("/c/{council:str}/delegates", sync_to_thread=False)
def show_questions(visit: VisitDependency, skip: FromQuery[int] = 0) -> Response[str]:
    """Show the open and the earlier questions that this council has put to its member communes.

    skip: how many of the earlier questions to skip, for paging.
    """
    skip = max(skip, 0)
    ended = [ballot for ballot in visit.council.box.ballots.values() if asks_member_councils(ballot)]
    ended = [ballot for ballot in ended if not ballot.refused() and not is_running(visit, ballot)]
    ended.sort(key=lambda ballot: (-ballot.current.deadline, ballot.id))
    return render_page(
        visit,
        "delegates.html",
        "now",
        asked=None if skip else list_open_questions(visit, short=False).shown,
        earlier=visit.service.faults.build_each(
            "features",
            "an earlier question to the communes",
            ended[skip : skip + _PAGE_LENGTH],
            lambda ballot: describe_question(visit, ballot, most=0),
        ),
        older=skip + _PAGE_LENGTH if len(ended) > skip + _PAGE_LENGTH else None,
    )


@get("/c/{council:str}/delegates/{ballot:str}", sync_to_thread=False)
def show_delegate_votes(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show for one ballot how each member council told its delegate to vote, and how the delegate voted."""
    ballot_state = get_ballot(visit.council, parse_operation_id(ballot))
    if not asks_member_councils(ballot_state):
        raise AccessDenied
    return render_page(visit, "delegate_votes.html", "now", it=describe_question(visit, ballot_state))


ROUTES = [show_questions, show_delegate_votes]
