"""Read-only API routes that return a council's brainstorming questions, with the ideas that members have added."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.ideas import queries
from folkmoot.features.ideas.schemas import IdeaQuestionAnswer
from folkmoot_protocol.ids import Membership, parse_operation_id


def _parse_reader(membership: str | None) -> Membership:
    return Membership(b"" if membership is None else parse_operation_id(membership))


@get("/v1/councils/{council:str}/ideas", sync_to_thread=False)
def idea_questions(
    local: NodeDependency,
    council: FromPath[str],
    membership: FromQuery[str | None] = None,
    most: FromQuery[int | None] = None,
) -> list[IdeaQuestionAnswer]:
    """Return the questions to which every member can add ideas, the latest first, without withdrawn ones.

    membership: the member whose own rating of each idea the response includes.
    most: the maximum number of questions.
    """
    loaded_council = local.get_council(council)
    service = local.service
    return queries.list_questions(
        service, loaded_council, _parse_reader(membership), service.clock(), most=None if most is None else max(0, most)
    )


@get("/v1/councils/{council:str}/ideas/{ask:str}", sync_to_thread=False)
def idea_question(
    local: NodeDependency, council: FromPath[str], ask: FromPath[str], membership: FromQuery[str | None] = None
) -> IdeaQuestionAnswer:
    """Return one question to which every member can add ideas, with the ideas in the order in which pages show them.

    membership: the reader, whose own answer to each idea the response contains.
    """
    loaded_council = local.get_council(council)
    service = local.service
    return queries.build_question(
        service, loaded_council, parse_operation_id(ask), _parse_reader(membership), service.clock()
    )


ROUTES = hooks.api_routes.provide([idea_question, idea_questions])
