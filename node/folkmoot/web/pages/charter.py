"""The page of a council's office holders, and the signed charters with which phones compare a change."""

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery

from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.phrases import EARLIER_TASK_NAMES, TASKS
from folkmoot.views.messages.phrases import format_task as called
from folkmoot.views.queries import councils
from folkmoot.views.schemas.councils import OfficeAnswer
from folkmoot.web.components.motions.offices import list_candidates
from folkmoot.web.pages.new_ballot_or_proposal import find_appointment_deadline
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import CharterChange, Office
from folkmoot_protocol.ids import digest as compute_digest


@get("/c/{council:str}/tasks", sync_to_thread=False)
def show_tasks(
    visit: VisitDependency, task: FromQuery[str] = "", who: FromQuery[list[str] | None] = None
) -> Response[str]:
    """Show who holds which office, such as treasurer, and the form for changing that.

    task: the preselected office, by its name in the log.
    who: the ids of the members who are preselected for it.
    """
    offices = councils.list_offices(visit.service, visit.council, visit.council.coming())
    language = get_reader(visit).language
    count = preview_assent_count(visit.council, Office("", []))
    return render_page(
        visit,
        "offices.html",
        "us",
        held=offices,
        known={
            name: called(name, language) for name in dict.fromkeys([*(office.office for office in offices), *TASKS])
        },
        earlier=EARLIER_TASK_NAMES,
        # The common fund's page links to the office even if it is vacant.
        chosen=next(
            (office for office in offices if office.office == task), OfficeAnswer(task, []) if task in TASKS else None
        ),
        members=list_candidates(visit),
        has_communes=bool(visit.council.head.seats),
        vote_ends=find_appointment_deadline(visit),
        task=task,
        ticked=who or [],
        needed=count.needed,
        of=count.of,
    )


@post("/c/{council:str}/rules/signed/{digest:str}", status_code=200, sync_to_thread=False)
def get_charter(visit: VisitDependency, digest: FromPath[str]) -> dict[str, str | None]:
    """Return the charter with this digest as CBOR in hex, or None. A phone compares a proposed charter with it."""
    council = visit.council
    effects = [motion.effect for motion in council.pending().motions.values()]
    charters = [
        *(charter.encode() for charter in {one.digest(): one for one in council.charters}.values()),
        *(encode(effect.charter) for effect in effects if isinstance(effect, CharterChange)),
    ]
    return {"charter": next((data.hex() for data in charters if compute_digest(data).hex() == digest), None)}


ROUTES = [get_charter, show_tasks]
