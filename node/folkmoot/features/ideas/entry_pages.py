"""The page on which to reword, delete or hide one idea that a member suggested in answer to a question."""

from typing import NamedTuple

from litestar import Response

from folkmoot.features.ideas.queries import build_question
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit
from folkmoot_protocol.ids import format_operation_id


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
    is_erased: bool


@hooks.show_entry.implement
def show_entry(visit: Visit, id: bytes) -> Response[str] | None:
    """Show the page for rewording, deleting or hiding one idea that a member suggested in answer to a question.

    Return None if `id` is not that of an idea.
    """
    stored = visit.council.ideas.idea(id)
    if stored is None:
        return None
    question = build_question(visit.service, visit.council, stored.body.ask, visit.me, get_reader(visit).now)
    if question.back:
        raise AccessDenied
    idea = next(other for other in (*question.ideas, *question.others) if other.idea == format_operation_id(id))
    attached = [
        stored.body.title,
        *(() if stored.body.text is None else (stored.body.text,)),
        *(stored.body.files or ()),
    ]
    remaining = [index for index in dict.fromkeys(attached) if index not in visit.council.erased(id)]
    text = "\n\n".join(filter(None, (idea.title, idea.text))) or None
    return render_page(
        visit,
        "ideas_comment.html",
        "proposals",
        it=_IdeaText(idea.idea, "topic.idea", idea.by, idea.time, text, " ".join(map(str, remaining)), not remaining),
        folding=idea.folding,
        asked=False,
        edit=None,
        edits="",
        before=[],
        unread=visit.hall.cookies.list_muted_suffixes(visit.browser),
        address=f"{visit.path}/ideas/{question.ask}#{idea.idea}",
        ask=question.ask,
        title=idea.title if idea.state in ("shown", "more") else None,
    )
