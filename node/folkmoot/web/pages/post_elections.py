"""Plan the election to a post that a delegate has entered in the form for a new vote."""

from typing import Annotated, Any

import msgspec
from litestar import Response, post
from litestar.params import JSONBody

from folkmoot.errors import Refused
from folkmoot.formats.parsing.post_marks import PostCandidate, PostElection
from folkmoot.views.queries.ballots.post_drafts import plan_post_election
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


class PostInput(msgspec.Struct, frozen=True):
    """The form's values. candidates: each one's name, and the id of her commune."""

    post: str
    candidates: Annotated[list[tuple[str, str]], msgspec.Meta(max_length=500)]
    seats: int
    is_ranked: bool


@post("/c/{council:str}/post-election", status_code=200, sync_to_thread=False)
def draft_post_election(visit: VisitDependency, data: JSONBody[PostInput]) -> Response[Any]:
    """Return the ballot's question, and its mark in hex. Respond with 400 if the form has to be corrected."""
    candidates = tuple(PostCandidate(name, parse_operation_id(commune)) for name, commune in data.candidates)
    typed = PostElection(data.post, candidates)
    language = get_reader(visit).language
    try:
        draft = plan_post_election(visit.service, visit.council, typed, data.seats, language, is_ranked=data.is_ranked)
    except Refused as refused:
        return Response({"rule": refused.rule, "message": refused.message}, status_code=400)
    return Response({"question": draft.question, "mark": draft.mark.hex()})


ROUTES = [draft_post_election]
