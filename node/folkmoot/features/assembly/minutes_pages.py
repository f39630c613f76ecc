"""The minutes of an assembly: the invitation, the result of each item, who took part, and the proof of all this."""

from urllib.parse import urlencode

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.messages import ResultText, build_paper_reader
from folkmoot.features.assembly.minutes_queries import MinutesSource, build_minutes, describe_vote, find_text
from folkmoot.features.assembly.queries import ItemStatus
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.web import hooks
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id


def _build_source(visit: Visit, reader: Reader | None = None) -> MinutesSource:
    off, held = get_counting_status(visit.hall.local, visit.council)
    return MinutesSource(visit.service, visit.council, visit.names, reader or get_reader(visit), off, held)


def build_result_text(visit: Visit, status: ItemStatus) -> ResultText:
    """Describe the result of the vote on an assembly's agenda item, or the vote's state if it has no valid result."""
    assert status.shown is not None, "there was a vote on this item"
    return describe_vote(_build_source(visit), status.shown)


def find_voted_text(visit: Visit, status: ItemStatus) -> PinnedText | None:
    """Return the version that the result of an agenda item is about. None if it has had no vote on a text."""
    return find_text(_build_source(visit), None if status.shown is None else status.shown.adopts)


def render_minutes(
    visit: Visit,
    assembly: Assembly,
    template: str = "assembly_minutes.html",
    without: frozenset[bytes] = frozenset(),
    item: int | None = None,
    reader: Reader | None = None,
) -> Response[str]:
    """Render the minutes of an assembly.

    without, item: as in `build_minutes`.
    reader: the reader for a printed sheet; by default, the reader of the page.
    """
    source = _build_source(visit, reader)
    minutes = build_minutes(source, assembly, without, item)
    return render_page(
        visit,
        template,
        "decided",
        assembly=format_operation_id(assembly.id),
        minutes=minutes,
        when=minutes.when,
        read_at=source.reader.now,
        excluded={format_operation_id(member) for member in without},
        chosen=item,
        query=urlencode({"item": item, "without": sorted(map(format_operation_id, without))}, doseq=True)
        if without and item is not None
        else "",
        seals=minutes.seals,
        keys=sorted({format_did_key(key) for vote in assembly.votes.values() if vote.final for key in vote.tellers}),
    )


@get("/c/{council:str}/assembly/{assembly:str}/minutes", sync_to_thread=False)
def show_minutes(
    visit: VisitDependency,
    assembly: FromPath[str],
    item: FromQuery[int | None] = None,
    without: FromQuery[list[str] | None] = None,
) -> Response[str]:
    """Show the minutes of an assembly, even while it is in progress.

    item: the position of an agenda item whose result is also given without the votes of some members.
    without: the ids of these members, such as the board in the vote on approving its own work.
    """
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    return render_minutes(visit, called, without=frozenset(map(parse_operation_id, without or ())), item=item)


@get("/c/{council:str}/assembly/{assembly:str}/sheet", sync_to_thread=False)
def show_minutes_sheet(
    visit: VisitDependency,
    assembly: FromPath[str],
    item: FromQuery[int | None] = None,
    without: FromQuery[list[str] | None] = None,
) -> Response[str]:
    """Show the minutes on a sheet for printing, with lines for signatures.

    item, without: as in `show_minutes`.
    """
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = build_paper_reader(called.body.begins, get_reader(visit).language)
    return render_minutes(
        visit, called, "paper_assembly.html", frozenset(map(parse_operation_id, without or ())), item, reader
    )


ROUTES = hooks.page_routes.provide([show_minutes, show_minutes_sheet])
