"""Show an app, an HTML file that members share, in a frame, and provide the data that it may read.

The page around the frame asks members before anything is signed in their name.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import msgspec
import trio
from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.features.app.app_html import build_app_headers, decode_app_html, insert_first_script
from folkmoot.features.app.changes_queries import get_app_changes
from folkmoot.features.app.proposal_apps_queries import App, find_app, list_used_apps, load_app_html
from folkmoot.support.own_files import list_own_files, read_own_bytes
from folkmoot.views.pending.feature import PendingItem
from folkmoot.views.pending.registry import list_pending_items, load_item_kinds
from folkmoot.views.queries.councils import list_members
from folkmoot.web import hooks
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.hooks import SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.server.input_lock import INPUT_LOCK
from folkmoot.web.server.request_guard import CONTENT_SECURITY_POLICY
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_BASE: Final = "/c/{council:str}/a/{proposal:str}"
_SANDBOX_PATH: Final = Path(__file__).parent / "sandbox"
_FILES: Final = {
    one.name: read_own_bytes(one) for one in list_own_files(_SANDBOX_PATH, "*") if one.suffix in (".js", ".css")
}
_CROSS_ORIGIN_HEADERS: Final = {"access-control-allow-origin": "*", "cross-origin-resource-policy": "cross-origin"}
"""Headers with which an app can load `moot.js` and `moot.css`.

An app runs in a frame without an origin, so even files of the same web server are cross-origin for it.
"""
_FIRST_SCRIPT: Final = INPUT_LOCK + _FILES.pop("before.js").decode()
_TRIAL_LINK: Final = "trying.html"
"""The name of a symbolic link in the web server's data folder, which exists while `moot app try` runs.

It leads to the HTML file that a developer is trying out. The pages then show this file in place of every app.
"""


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> list[SharedItem]:
    """Return a row for the council's overview page ("Us") for each app (a member's HTML file) that it has adopted."""
    language = get_reader(visit).language
    return [
        SharedItem(9, used_app.page, used_app.title, language.gettext("An app by %(name)s", name=used_app.author.name))
        for used_app in list_used_apps(visit.service, visit.council, visit.names)
    ]


@hooks.list_openable_files.implement
def list_openable_files(visit: Visit, version: bytes) -> Iterator[tuple[int, str]]:
    """Yield `(attachment index, URL path)` of the app (an HTML file) attached to a version of a proposal, if any."""
    proposal = visit.council.discussion.proposals[visit.council.discussion.proposal_of[version]]
    app = find_app(visit.service, visit.council, visit.names, proposal, version)
    if app is not None:
        yield app.file, f"{visit.path}/{app.page}?text={format_operation_id(version)}"


def _find_trial_file(visit: Visit) -> Path | None:
    file = visit.hall.local.config.hall_path / _TRIAL_LINK
    return file if file.is_symlink() else None


def _load_trial_html(file: Path) -> str | None:
    """Return the current HTML of an app that its author tries out from a local file.

    None if the file is not an HTML page, or cannot be read, for example because an editor is just writing it.
    """
    try:
        return decode_app_html(file.read_bytes())
    except OSError:
        return None


def _find_requested_app(visit: Visit, proposal: str, text: str | None) -> App | None:
    """Return the app (an HTML file) that came with a proposal.

    None if the proposal has none, or if it has not arrived yet.

    Raises `AccessDenied` if the proposal, or its version `text`, is not in this council.
    """
    stored = visit.council.discussion.proposals.get(parse_operation_id(proposal))
    version = None if text is None else parse_operation_id(text)
    if stored is None or (version is not None and version not in stored.versions):
        raise AccessDenied
    return find_app(visit.service, visit.council, visit.names, stored, version)


@get(_BASE, sync_to_thread=False)
def app(visit: VisitDependency, proposal: FromPath[str], text: FromQuery[str | None] = None) -> Response[str]:
    """Show the page with the frame in which an app, a member's HTML file, runs.

    text: the version of the proposal that it was attached to; by default the proposal's text.
    """
    requested_app = _find_requested_app(visit, proposal, text)
    trial_file = _find_trial_file(visit)
    path = f"{visit.path}/a/{proposal}"
    response = render_page(
        visit,
        "app.html",
        "us",
        app=requested_app,
        proposal=proposal,
        version=None if requested_app is None else format_operation_id(requested_app.version),
        src=None if requested_app is None else f"{path}/page?text={format_operation_id(requested_app.version)}",
        told=requested_app is not None
        and (trial_file is not None or requested_app.author.membership == format_operation_id(visit.me)),
        broken=trial_file is not None and _load_trial_html(trial_file) is None,
    )
    # The policy contains the whole path, so that an app cannot replace itself with another one or with a page
    # elsewhere.
    origin = visit.hall.address.origin
    response.headers["content-security-policy"] = (
        f"{CONTENT_SECURITY_POLICY.format(origin=origin)}; frame-src {origin}{path}/page"
    )
    return response


@get(f"{_BASE}/page")
async def serve_app_frame(
    visit: VisitDependency, request: BrowserRequest, proposal: FromPath[str], text: FromQuery[str | None] = None
) -> Response[str]:
    """Serve the HTML of an app (a member's own web page), but only to an iframe.

    Opened directly, the app would appear under the address of the council's own pages.

    text: the id of the proposal's version to which the app is attached; by default the proposal's text.
    """
    requested_app = _find_requested_app(visit, proposal, text)
    trial_file = _find_trial_file(visit)
    if requested_app is None or request.headers.get("sec-fetch-dest") != "iframe":
        raise AccessDenied
    html = (
        load_app_html(visit.service, visit.council, requested_app)
        if trial_file is None
        else _load_trial_html(trial_file)
    )
    if html is None:
        raise AccessDenied
    html = insert_first_script(html, _FIRST_SCRIPT)
    # Parsing a large page takes a second or two, so it is done in a thread.
    headers = await trio.to_thread.run_sync(build_app_headers, visit.hall.address.origin, html)
    return Response(html, media_type="text/html; charset=utf-8", headers=headers)


@get(f"{_BASE}/entries", sync_to_thread=False)
def serve_app_entries(visit: VisitDependency, proposal: FromPath[str], have: FromQuery[str] = "") -> Response[bytes]:
    """Return, as JSON, the entries that members saved in an app (an HTML file attached to `proposal`).

    Each entry has its author, time, title, text and the app's own data.

    have: the `mark` from the page's previous response, to get only the changes since then. Empty for all entries.
    """
    return _build_json_response(get_app_changes(visit.service, visit.council, parse_operation_id(proposal), have))


@get("/c/{council:str}/people", sync_to_thread=False)
def serve_people(visit: VisitDependency) -> Response[bytes]:
    """Return the names and membership ids of all members as JSON, for apps (HTML files that members share)."""
    return _build_json_response(
        [{"member": member.membership, "name": member.name} for member in list_members(visit.service, visit.council)]
    )


@get("/c/{council:str}/open", sync_to_thread=False)
def serve_open_items(visit: VisitDependency) -> Response[bytes]:
    """Return the council's open votes, questions and tasks as JSON, with what the signed-in member can do about each.

    The scripts of apps (HTML files that members share) use this.
    """
    items = list_pending_items(visit.service, visit.council, get_reader(visit).language.zone)
    return _build_json_response([_build_open_item(visit, item) for item in items])


def _build_open_item(visit: Visit, item: PendingItem) -> dict[str, Any]:
    request = next((request for request in item.requests if visit.me in request.members), None)
    page = "" if request is None else load_item_kinds()[request.kind].page.format(id=item.id)
    return {
        "id": item.id,
        "title": item.title,
        "until": item.until,
        "asked": request is not None,
        "can": sorted(action for action, members in item.can.items() if visit.me in members),
        "address": f"{visit.path}/{page}" if page else visit.get_page_path(parse_operation_id(item.id)),
    }


@get(["/moot.js", "/moot.css"], sync_to_thread=False)
def serve_app_module(request: BrowserRequest) -> Response[bytes]:
    """Serve `/moot.js` or `/moot.css`, the library that apps (HTML files that members share) import.

    The addresses never change, and always serve this server's current version.
    """
    name = request.url.path.lstrip("/")
    media_type = "text/javascript" if name.endswith(".js") else "text/css"
    return Response(_FILES[name], media_type=f"{media_type}; charset=utf-8", headers=_CROSS_ORIGIN_HEADERS)


def _build_json_response(value: Any) -> Response[bytes]:
    return Response(msgspec.json.encode(value), media_type="application/json")


ROUTES = hooks.page_routes.provide(
    [app, serve_app_frame, serve_app_module, serve_open_items, serve_people, serve_app_entries]
)
