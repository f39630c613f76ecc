"""The page of a committee (members who may decide alone on one subject), and the forms that propose or change one."""

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.motions.committees import list_committees
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot.web.components.motions.committees import is_in_committee
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.pages.new_ballot_or_proposal import (
    can_open_ballot,
    find_appointment_deadline,
    suggest_ballot_deadlines,
)
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency


@get("/c/{council:str}/committee", sync_to_thread=False)
def show_committee(
    visit: VisitDependency,
    name: FromQuery[str] = "",
    how: FromQuery[str] = "",
    called: FromQuery[str] = "",
    remit: FromQuery[str] = "",
    who: FromQuery[list[str] | None] = None,
) -> Response[str]:
    """Show what a committee may decide, its members, its ballots and its decisions. Without a name, propose one.

    how: `change` with a name. Without one, `lot`, `board`, or `affected` for people whom a proposal affects.
    called: the name to suggest for a new committee.
    remit: the remit to suggest. With `affected` it is fixed, since it links the committee to the proposal.
    who: the memberships to tick.
    """
    if not name:
        return _render_form(visit, how if how in ("lot", "board", "affected") else "", called, remit, who or [])
    committee = next((one for one in list_committees(visit.service, visit.council) if one.committee == name), None)
    if committee is None:
        raise AccessDenied
    if how == "change" and (coming := visit.council.coming().committees.get(name)):
        members = [visit.names.person(member).membership or "" for member in coming.members]
        return _render_form(visit, how, name, coming.remit, members)
    lines = _list_ballots(visit, name)
    reader = get_reader(visit)
    is_off, is_held = get_counting_status(visit.hall.local, visit.council)
    return render_page(
        visit,
        "committee.html",
        "us",
        it=committee,
        votes=[one for one in lines if one.state in ("waiting", "open", "closed")],
        states={one.ballot: describe_ballot_status(one, reader, off=is_off, held=is_held).words for one in lines},
        is_mine=is_in_committee(visit, name),
    )


def _list_ballots(visit: Visit, name: str) -> list[BallotLine]:
    own = (one for one in visit.council.ballot_box.ballots.values() if one.body.committee == name)
    lines = (ballots.build_ballot_line(visit.service, visit.council, visit.names, one) for one in own)
    return sorted(lines, key=lambda line: (line.deadline, line.ballot))


def _render_form(visit: Visit, how: str, called: str, remit: str, ticked: list[str]) -> Response[str]:
    people: list[PersonAnswer] = list(map(visit.names.person, visit.council.head.members))
    ends, usual = suggest_ballot_deadlines(visit)
    return render_page(
        visit,
        "board_form.html" if how == "board" else "committee_form.html",
        "us",
        how=how,
        name=called,
        remit=remit,
        ticked=ticked,
        members=sorted(people, key=lambda one: one.name.casefold()),
        taken=sorted(visit.council.coming().committees),
        can_draw=can_open_ballot(visit),
        vote_ends=find_appointment_deadline(visit),
        ends=ends,
        usual=usual,
    )


ROUTES = [show_committee]
