"""The page of a federation: its communes, our delegate, its computers and its questions.

Members of a commune and the delegates inside the federation see the same page.
"""

from collections.abc import Iterator
from typing import Any, Final

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from litestar.response import Redirect

from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.asked import fetch_asked_lines
from folkmoot.views.queries.federation.federation_margin import assess_federation
from folkmoot.views.queries.federation.federation_questions import (
    drop_amended,
    list_delegate_record,
    list_federation_questions,
)
from folkmoot.views.queries.federation.federation_warnings import describe_shortage, list_risks
from folkmoot.views.queries.federation.passed_progress import describe_weak_way
from folkmoot.views.queries.federation.passed_questions import list_passed_questions
from folkmoot.views.queries.federation.post_holders import list_posts_in
from folkmoot.views.queries.federation.seats import find_seat, is_common_council
from folkmoot.views.schemas.asked import AskedLine
from folkmoot.web import hooks
from folkmoot.web.components.federation.federation_overview import (
    TierRow,
    describe_counting,
    find_upper_tier,
    list_seat_rows,
    list_upper_tiers,
)
from folkmoot.web.components.federation.federation_picture import draw_federation
from folkmoot.web.components.federation.parent_council import (
    describe_missing_vote,
    find_sitting_delegate,
    get_mandate,
    list_waiting_proposals,
)
from folkmoot.web.components.federation.parting import build_parting
from folkmoot.web.components.federation.question_rounds import drop_earlier_rounds
from folkmoot.web.components.federation.question_rows import build_question_row, list_record, merge_helper_ballots
from folkmoot.web.components.tellers.tellers import describe_parent_silence
from folkmoot.web.delegate_roles import find_represented_council, list_parent_visits
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id

_PAGE_LENGTH: Final = 10
_MAX_DEBATED: Final = 20


@get("/c/{council:str}/federation/{parent:str}")
async def show_federation(visit: VisitDependency, parent: FromPath[str], skip: FromQuery[int] = 0) -> Response[str]:
    """Show a parent of this council, or this council itself. skip: how many questions to leave out, for paging."""
    id = parse_operation_id(parent)
    language = get_reader(visit).language
    if (upper := find_upper_tier(visit, id)) is not None:
        return await _show_upper_tier(visit, *upper, max(skip, 0))
    council = visit.service.councils.get(id)
    name = visit.names.council(id)
    is_inside = id == visit.council.id
    if is_inside and not is_common_council(visit.council):
        raise AccessDenied
    home = find_represented_council(visit) if is_inside else visit
    has_left = home is None or (is_inside and id not in home.council.head.parents)
    mandate = None if home is None or has_left else get_mandate(home, parent)
    delegate = None if mandate is None else find_sitting_delegate(mandate)
    is_seated = council is not None and (is_inside or find_seat(council, visit.council.id) is not None)
    enters = is_inside or any(one.council is council for one in list_parent_visits(visit))
    standing = None if is_inside else describe_missing_vote(visit, id, council, name)
    # Any council can decide to join any other. Without a seat, its own computer would not get the log.
    if council is not None and not (is_seated or enters or council.charter.visibility == "public"):
        council = None
    seats = [] if council is None else list_seat_rows(visit, council)
    tiers = list(list_upper_tiers(visit, council)) if council is not None and is_seated else []
    communes = [row.commune for row in seats]
    shown = delegate.name if delegate and is_seated else ""
    debated = [] if is_inside else await _fetch_other_debates(visit, id)
    tier_above = tiers[0].tier if tiers else None
    return render_page(
        visit,
        "federation.html",
        "us",
        parent=parent,
        name=name,
        is_inside=is_inside,
        is_seated=is_seated,
        enters=enters,
        home_path=None if home is None else home.path,
        mandate=mandate,
        delegate=delegate,
        mine=delegate is not None and delegate.person == format_did_key(visit.person),
        seats=seats,
        in_person=len(council.head.members) - len(council.head.seats) if council is not None and seats else 0,
        lacks_endorsement=council is not None and council.charter.endorsement is None,
        advice_only=describe_weak_way(visit.service, visit.council, council)
        if council is not None and is_seated
        else None,
        tiers=tiers,
        posts=[] if council is None else list_posts_in(visit.service, council, visit.council),
        picture=draw_federation(name, communes, language, shown, tier_above) if seats else None,
        counting=None if council is None else describe_counting(visit, council),
        trusts_all_three=council is not None and council.charter.tellers == "3-absence",
        standing=standing,
        risk=None if council is None else _find_risk(visit, council),
        stopped=describe_parent_silence(visit, id, language),
        parting=None if is_inside else build_parting(visit, id),
        waiting=[] if skip or home is None else list_waiting_proposals(home, parent),
        surveys=hooks.list_commune_questions.collect(visit.service.faults, visit) if is_inside and not skip else [],
        debated=[] if skip else debated,
        **_describe_questions(visit, council, max(skip, 0), debated),
    )


async def _show_upper_tier(visit: Visit, middle: Council, row: TierRow, skip: int) -> Response[str]:
    """Show members the council above their federation `middle`, with the record of that federation's delegate."""
    service = visit.service
    id = parse_operation_id(row.id)
    end = skip + _PAGE_LENGTH
    top = None if row.tier is None else service.councils[id]
    below = list_federation_questions(service, middle, visit.council)
    relays = [one for one in below if one.relays is not None and one.relays.parent == id]
    above = [] if top is None else list_delegate_record(service, top, middle)
    return render_page(
        visit,
        "upper_tier.html",
        "us",
        parent=row.id,
        name=row.name,
        row=row,
        middle=format_operation_id(middle.id),
        middle_name=visit.names.council(middle.id),
        seats=[] if top is None else list_seat_rows(visit, top, middle),
        questions=[build_question_row(visit, middle, one) for one in relays[skip:end]],
        debated=[] if skip else [one for one in await _fetch_other_debates(visit, middle.id) if one.council == row.id],
        record=None if top is None else list(list_record(visit, top, middle, above[skip:end], row.delegate, {})),
        older=end if max(len(relays), len(above)) > end else None,
    )


def _find_risk(visit: Visit, parent: Council) -> str | None:
    """Return the most serious warning about a federation's ability to decide, or None."""
    if (margin := assess_federation(visit.service, parent, visit.me)) is None:
        return None
    names = PeopleNames(visit.service, parent)
    warning = describe_shortage(names, margin) or next(list_risks(visit.hall.local, names, margin), None)
    return None if warning is None else warning.message


def _describe_questions(visit: Visit, parent: Council | None, skip: int, debated: list[AskedLine]) -> dict[str, Any]:
    """Return one page of the federation's questions, and the value of `skip` for the next page, if there is one.

    debated: the questions further up that the page lists too.
    """
    if parent is None:
        return {"questions": [], "older": None}
    questions = list_federation_questions(visit.service, parent, None if parent is visit.council else visit.council)
    listed = {parse_operation_id(one.id) for one in debated}
    questions = merge_helper_ballots(visit, parent, drop_amended(questions), listed)
    questions = drop_earlier_rounds(visit, parent, questions, listed)
    end = max(skip + _PAGE_LENGTH, min(sum(one.is_open for one in questions), _MAX_DEBATED))
    rows = visit.service.faults.build_each(
        "features", "a federation's question", questions[skip:end], lambda one: build_question_row(visit, parent, one)
    )
    return {"questions": rows, "older": end if len(questions) > end else None}


async def _fetch_other_debates(visit: Visit, parent: bytes) -> list[AskedLine]:
    """List what is being discussed a tier above the federation, or in the federation itself if its log is not here."""
    council = visit.service.councils.get(parent)
    wanted = set(map(format_operation_id, [parent] if council is None else council.head.parents))
    if visit.is_for_download or not wanted:
        return []
    lines = await fetch_asked_lines(visit.service, visit.hall.local.ask_teller, visit.council)
    listed = set() if council is None else set(map(format_operation_id, _list_own_questions(council)))
    listed |= {
        format_operation_id(one.id) for one in list_passed_questions(visit.service, visit.council) if one.has_vote
    }
    return [one for one in lines if one.open and one.council in wanted and one.id not in listed][:_MAX_DEBATED]


def _list_own_questions(council: Council) -> Iterator[bytes]:
    """Yield the ids of a federation's ballots, and of those above that it has passed on to its communes."""
    for ballot in council.ballot_box.ballots.values():
        yield ballot.id
        if ballot.endorsing and isinstance(effect := read_effect(ballot.body.effect), Instruct):
            yield effect.ballot


@get("/c/{council:str}/above/{parent:str}", sync_to_thread=False)
def redirect_to_parent(visit: VisitDependency, parent: FromPath[str]) -> Redirect:
    """Lead bookmarks and sent notifications to a parent's page."""
    return Redirect(f"{visit.path}/federation/{get_mandate(visit, parent).parent}")


@get("/c/{council:str}/delegates", sync_to_thread=False)
def redirect_to_federation(visit: VisitDependency) -> Redirect:
    """Lead bookmarks to a common council's own page."""
    page = f"federation/{format_operation_id(visit.council.id)}" if is_common_council(visit.council) else "us"
    return Redirect(f"{visit.path}/{page}")


ROUTES = [show_federation, redirect_to_parent, redirect_to_federation]
