"""Provide the home page with news from apps (HTML files that members share), and link to the entries posted in them."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.app.proposal_apps_queries import App, list_used_apps
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.news_times import get_arrival
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import PastEvent
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.ids import format_operation_id

_MAX_TITLE_LENGTH: Final = 90


@hooks.list_latest_events.implement
def list_latest_events(visit: Visit, since: int) -> Iterator[PastEvent]:
    """Yield news for the home page: for each app in use, the post by another member that arrived last.

    An app is an HTML file that a member has attached to a proposal, and in which members can post data.

    since: older posts are left out (ms).
    """
    for app in list_used_apps(visit.service, visit.council, visit.names, since):
        if entries := _list_new_entries(visit, app, since):
            last, title = max(reversed(entries), key=lambda one: get_arrival(visit.service, visit.council, one[0].id))
            shown = title if len(title) <= _MAX_TITLE_LENGTH else f"{title[: _MAX_TITLE_LENGTH - 1]}…"
            summary = f"{visit.names.person(last.author).name}: {shown}"
            yield PastEvent(last.time, app.title, summary, f"{visit.path}/{app.page}")


def _list_new_entries(visit: Visit, app: App, after: int) -> list[tuple[Annotation, str]]:
    """List what other members have posted in an app (an HTML file that members share), each post with its title.

    Posts that are hidden, or whose title is not available, are left out.

    after: only later posts are listed (ms).
    """
    entries = []
    for annotation, body in visit.council.annotations.entries(app.proposal, after):
        title = title_text(visit.service, visit.council, annotation.id, body.title)
        if annotation.author != visit.me and title is not None and not is_hidden(visit.council, annotation.id):
            entries.append((annotation, collapse_spaces(title)))
    return entries


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the URL path of the post `id` in an app (an HTML file that members share), relative to the council's.

    None if the operation `id` is not such a post.
    """
    annotation = council.annotations.operations.get(id)
    if annotation is None or not isinstance(annotation.body, SayInApp):
        return None
    return f"a/{format_operation_id(annotation.body.on)}#{format_operation_id(id)}"


@hooks.find_comment_template.implement
def find_comment_template(council: Council, id: bytes) -> str | None:
    """Give what members posted in an app the page of a comment."""
    annotation = council.annotations.operations.get(id)
    return "app_comment.html" if annotation is not None and isinstance(annotation.body, SayInApp) else None
