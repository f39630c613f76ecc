"""The survey page: a parent council asks its member councils about statements, and everyone sees where they agree."""

from collections.abc import Iterator, Mapping
from functools import partial
from math import ceil
from typing import Any, Final, NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Redirect
from msgspec import Struct

from folkmoot.features.survey import queries
from folkmoot.features.survey.messages import describe_sums
from folkmoot.features.survey.schemas import LocalSurveyVote, SurveyAnswer
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.web import hooks
from folkmoot.web.delegate_roles import is_closed_to_reader
from folkmoot.web.hooks import CommuneQuestion, Link, LinkPlace, SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.survey_sums import SumProof, build_survey_question
from folkmoot_protocol.time_units import DAY_MS

_DURATION_CHOICES: Final = (7 * DAY_MS, 14 * DAY_MS, 28 * DAY_MS)
"""The form's choices for how long communes can answer a survey, in ms."""
_VOTING_DAYS: Final = 3
"""How long a commune votes, unless its charter's notice and a day for reaching the tellers take longer."""


class _SurveyView(NamedTuple):
    """A survey that a parent council sent to its member councils (`it`), with what the page shows this reader about it.

    is_own: whether this council started the survey.
    vote: the progress of the reader's own council in answering; None if the reader is not in a council that answers.
    question: the ballot question with which the reader can put the survey to their own council, or None.
    """

    it: SurveyAnswer
    is_own: bool
    vote: LocalSurveyVote | None
    question: Mapping[str, Any] | None = None


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the link to the surveys for the council's overview page, which is called "Us".

    It appears if this council consists of other councils, or if it or a parent council has had a survey.
    """
    councils = visit.service.councils
    parents = [councils[parent] for parent in visit.council.head.parents if parent in councils]
    is_used = any(not survey.back for council in (visit.council, *parents) for survey in council.surveys.all())
    if is_used or is_common_council(visit.council):
        name = get_reader(visit).language.gettext("What all communes think")
        purpose = get_reader(visit).language.gettext("Ask the people in every commune the same question")
        yield SharedItem(8, "surveys", name, is_used=is_used, purpose=purpose)


@hooks.list_commune_questions.implement
def list_commune_questions(visit: Visit) -> Iterator[CommuneQuestion]:
    """Yield the open surveys of this council, with the number of communes that have sent their answers."""
    council = visit.council
    reader = get_reader(visit)
    for survey in council.surveys.all():
        is_open = not survey.back and reader.now < survey.until
        statements = queries.read_statements(visit.service, council, survey) if is_open else None
        if statements is not None:
            summary = reader.language.gettext(
                "A survey. Communes that have sent their answers: %(number)s of %(communes)s.",
                number=reader.language.number(len(queries.list_sums(visit.service, council, survey))),
                communes=reader.language.number(len(council.head.seats)),
            )
            yield CommuneQuestion(survey.until, statements.title, summary, f"surveys#s{format_operation_id(survey.id)}")


@get("/c/{council:str}/surveys", sync_to_thread=False)
def show_surveys(visit: VisitDependency) -> Response[str]:
    """Show the surveys of this council and of its parent councils."""
    reader = get_reader(visit)
    return render_page(
        visit,
        "surveys.html",
        "us",
        surveys=[*_list_parent_surveys(visit), *_list_own_surveys(visit)],
        days=max(_VOTING_DAYS, ceil(1000 * compute_shortest_vote(visit.council) / DAY_MS) + 1),
        sums=partial(describe_sums, language=reader.language),
        can_ask=is_common_council(visit.council),
    )


@get("/c/{council:str}/surveys/new", sync_to_thread=False)
def show_survey_form(visit: VisitDependency) -> Response[str] | Redirect:
    """Show the form for a new survey. A council without communes has no one to ask, and gets the list."""
    if not is_common_council(visit.council):
        return Redirect(f"{visit.path}/surveys", status_code=303)
    now = get_reader(visit).now
    return render_page(visit, "new_survey.html", "us", ends=[now + span for span in _DURATION_CHOICES])


def _list_parent_surveys(visit: Visit) -> Iterator[_SurveyView]:
    """Yield the surveys of the parent councils, which the reader's council can answer."""
    council = visit.council
    service = visit.service
    may_open = not council.head.forming and visit.me in list_allowed_openers(council)
    for parent_id in sorted(council.head.parents & service.councils.keys()):
        parent = service.councils[parent_id]
        if is_closed_to_reader(visit, parent):
            continue
        seat = next((seat for seat, link in parent.head.seats.items() if link.council == council.id), None)
        for details in queries.list_surveys(service, parent):
            survey = queries.get_survey(parent, parse_operation_id(details.survey))
            statements = queries.read_statements(service, parent, survey)
            vote = None if seat is None else queries.find_local_vote(service, parent, survey, seat)
            can_open = (
                may_open
                and not details.over
                and statements is not None
                and vote is not None
                and vote.state in ("unasked", "few")
            )
            yield _SurveyView(
                details, False, vote, build_survey_question(statements) if can_open and statements else None
            )


def _list_own_surveys(visit: Visit) -> Iterator[_SurveyView]:
    """Yield the surveys that this council sent to its member councils.

    If the reader is the delegate of a member council, each survey includes that council's progress.
    """
    for details in queries.list_surveys(visit.service, visit.council):
        survey = queries.get_survey(visit.council, parse_operation_id(details.survey))
        is_delegate = visit.me in visit.council.head.seats
        vote = queries.find_local_vote(visit.service, visit.council, survey, visit.me) if is_delegate else None
        yield _SurveyView(details, True, vote)


class _Proof(Struct, frozen=True):
    """The attachments, in order and in hex, of the `survey.sum` operation that publishes a council's survey result."""

    parts: list[str]


@get("/c/{council:str}/surveys/{survey:str}/proof", sync_to_thread=False)
def get_proof(visit: VisitDependency, survey: FromPath[str]) -> _Proof:
    """Return the survey result of the council that the reader represents, as signed by that council's tellers.

    Only its delegate can fetch it.
    """
    loaded = queries.get_survey(visit.council, parse_operation_id(survey))
    proof: SumProof | None = None
    if visit.me in visit.council.head.seats:
        proof = queries.find_local_proof(visit.service, visit.council, loaded, visit.me)
    if proof is None:
        raise AccessDenied
    return _Proof([part.hex() for part in proof])


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Offer a survey beside the form for a common council's vote."""
    if place == "new vote" and is_common_council(visit.council):
        yield Link("surveys/new", get_reader(visit).language.gettext("Ask all communes"))


ROUTES = hooks.page_routes.provide([get_proof, show_survey_form, show_surveys])
