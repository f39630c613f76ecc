"""Build the data with which pages list open requests to join, and how many members have agreed to each."""

from typing import NamedTuple

from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.motions.motion_status import describe_progress
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries import councils
from folkmoot.views.schemas import RequestAnswer
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.kinds import Admit
from folkmoot_protocol.ids import parse_operation_id


class Applicant(NamedTuple):
    """Someone who wants to join the council, with the support for admitting them.

    mine: whether the reader has agreed.
    refused: whether the reader has refused.
    yes, needed: how many members have agreed, and how many have to.
    """

    request: RequestAnswer
    mine: bool
    yes: int
    needed: int
    refused: bool
    idle: bool
    """Whether enough members agree, but one more signature is needed to admit the person.

    Any member can give it by agreeing again.
    """
    progress: str
    """A sentence that says how many members agree, and what is still needed."""


def list_applicants(visit: Visit) -> list[Applicant]:
    """List the open requests to join, the earliest first, each with the members' support and the reader's answer."""
    return [_build_applicant(visit, request) for request in councils.list_join_requests(visit.service, visit.council)]


def _build_applicant(visit: Visit, request: RequestAnswer) -> Applicant:
    council = visit.council
    id = parse_operation_id(request.request)
    motions = council.pending().motions
    counts = [council.count(motions[parse_operation_id(motion)]) for motion in request.motions]
    best = max(counts, key=lambda count: len(count.yes), default=None) or preview_assent_count(council, Admit(id))
    return Applicant(
        request,
        "motion.assent" in visit.get_actions(request.request).undoable,
        len(best.yes),
        best.needed,
        visit.me in list_objections(visit.service, council, [id]),
        best.idle,
        visit.names.language.gettext("This is decided here, and comes into force once enough of our communes agree.")
        if request.waits
        else describe_progress(best, visit.names.language),
    )
