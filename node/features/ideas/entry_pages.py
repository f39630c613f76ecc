"""The page on which to reword, delete or hide one idea that a member suggested in answer to a question."""

from typing import NamedTuple

from litestar import Response

from node.api.schemas import PersonAnswer
from node.features.ideas.queries import build_question
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit
from protocol.ids import format_operation_id


class _IdeaText(NamedTuple):
    """An idea that a member added to a question, with the fields that the template `comment.html` expects.

    attachments: the indexes of the idea's texts and files that can still be erased.
    """

    id: str
    kind: str
    author: PersonAnswer
    time: int
    text: str | None
    attachments: str


def show_entry(visit: Visit, id: bytes) -> Response[str] | None:
    """Show a page with everything that can be done with one idea. Return None if the id belongs to something else."""
    found = visit.council.ideas.idea(id)
    if found is None:
        return None
    it = build_question(visit.service, visit.council, found.body.ask, visit.me, get_reader(visit).now)
    if it.back:
        raise AccessDenied
    one = next(one for one in (*it.ideas, *it.others) if one.idea == format_operation_id(id))
    written = [found.body.title, *(() if found.body.text is None else (found.body.text,)), *(found.body.files or ())]
    left = [index for index in dict.fromkeys(written) if index not in visit.council.erased(id)]
    text = "\n\n".join(filter(None, (one.title, one.text))) or None
    return render_page(
        visit,
        "comment.html",
        "proposals",
        it=_IdeaText(one.idea, "topic.idea", one.by, one.time, text, " ".join(map(str, left))),
        folding=one.folding,
        asked=False,
        edit=None,
        edits="",
        before=[],
        unread=visit.hall.list_muted_suffixes(visit.browser),
        address=f"{visit.path}/ideas/{it.ask}#{one.idea}",
        anew=None,
        ask=it.ask,
        title=one.title if one.state in ("shown", "more") else None,
    )
