"""The page for searching everything that was written in the reader's councils."""

from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.queries.operations import find_title
from node.archives.entry import parse_page
from node.i18n.languages import Language
from node.web.rendering import get_reader, render_page
from node.web.search_index import MAX_RESULTS, SearchResult
from node.web.visits import Visit, VisitDependency
from protocol.council.operations.annotations import EditComment
from protocol.council.operations.archives import AddToArchive
from protocol.ids import format_operation_id

_MAX_QUERY_LENGTH = 200


class _ResultRow(NamedTuple):
    """A row in the list of search results.

    found: the match, with an excerpt.
    title, address: the title and the path of the page that contains the text.
    source: the name of the text's author, or a phrase that names the archive that contains it.
    day: the text's date, formatted for display.
    """

    found: SearchResult
    title: str | None
    address: str
    source: str
    day: str


@get("/c/{council:str}/search", sync_to_thread=False)
def show_search(visit: VisitDependency, q: FromQuery[str] = "") -> Response[str]:
    """Show all texts in the reader's councils that contain the words `q`, the newest first."""
    councils = [council for council, _ in visit.hall.list_device_memberships(visit.device)]
    results = visit.hall.search_index.search(visit.service, councils, q[:_MAX_QUERY_LENGTH])
    names = {council.id: PeopleNames(visit.service, council) for council in councils}
    rows = [_build_row(visit, result, names[result.council.id]) for result in results]
    return render_page(visit, "search.html", "proposals", rows=rows, q=q, several=len(councils) > 1, most=MAX_RESULTS)


def _build_row(visit: Visit, result: SearchResult, names: PeopleNames) -> _ResultRow:
    council, reader = result.council, get_reader(visit)
    added = council.archives.said.get(result.id)
    if added is not None and isinstance(added.body, AddToArchive):
        return _build_archive_row(visit, result, added.body, reader.language)
    return _ResultRow(
        result,
        find_title(visit.service, council, result.subject),
        _get_result_path(result),
        names.person(council.membership_of(result.id)).name,
        reader.language.day(result.time, reader.now),
    )


def _build_archive_row(visit: Visit, result: SearchResult, added: AddToArchive, language: Language) -> _ResultRow:
    entry, page, _ = added.pages[added.texts.index(result.attachment)]
    text = attachment_text(visit.service, result.council, result.id, result.attachment)
    archive_body = result.council.archives.said[added.on].body
    archive = attachment_text(visit.service, result.council, added.on, getattr(archive_body, "title", None))
    address = f"/c/{format_operation_id(result.council.id)}/archive/{format_operation_id(added.on)}/{entry}"
    # Old minutes can be from before 1970, which other times in the log never are.
    day = (datetime(1970, 1, 1, tzinfo=UTC) + timedelta(milliseconds=result.time)).date().isoformat()
    return _ResultRow(
        result,
        (parse_page(text).title if text else "") or language.gettext("Untitled"),
        f"{address}?page={page}" if page else address,
        language.gettext("In the archive “%(title)s”", title=" ".join((archive or "").split())),
        language.format_calendar_day(day, get_reader(visit).now),
    )


def _get_result_path(result: SearchResult) -> str:
    """Return the path of the page on which a result is shown.

    Comments have their own pages, since a long discussion shows only the latest ones.
    """
    council = result.council
    path = f"/c/{format_operation_id(council.id)}"
    if result.id in council.talk.remarks or result.id in council.beside.said:
        edit = council.beside.said.get(result.id)
        comment = edit.body.on if edit is not None and isinstance(edit.body, EditComment) else result.id
        return f"{path}/w/{format_operation_id(comment)}"
    if result.subject in council.box.ballots:
        return f"{path}/b/{format_operation_id(result.subject)}"
    return f"{path}/p/{format_operation_id(result.subject)}?text={format_operation_id(result.id)}"


ROUTES = [show_search]
