"""Query whether a comment is hidden, which members asked for that and why, and which authors have appealed."""

from collections.abc import Iterator, Sequence

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.hooks import HideRequest
from folkmoot.views.schemas.annotations import FoldingAnswer, HideAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import Hide
from folkmoot_protocol.ids import Membership


def build_hiding_answer(
    service: CouncilSource, council: Council, names: PeopleNames, comment: bytes
) -> FoldingAnswer | None:
    """Return whether a comment or an idea is hidden, with each member's latest request to hide or show it.

    None if there are no such requests.

    comment: the id of the comment or idea.
    """
    latest, folded = find_hide_requests(council, comment)
    if not latest:
        return None
    author = council.membership_of(comment)
    return FoldingAnswer(
        folded=folded,
        appeal=any(request.author == author and not request.hidden for request in latest),
        words=[
            HideAnswer(
                member=names.person(request.author),
                hidden=request.hidden,
                reason=attachment_text(service, council, request.id, request.reason),
                time=request.time,
            )
            for request in latest
        ],
    )


def find_hide_requests(council: Council, id: bytes) -> tuple[Sequence[HideRequest], bool]:
    """Return each member's latest request to hide or show a comment or a feature's text, and whether it is hidden."""
    if (found := hooks.find_hide_requests.ask(council, id)) is not None:
        return found
    latest, folded = council.annotations.folding(id, council.membership_of(id), council.head.members)
    return [
        HideRequest(one.id, one.author, one.time, one.body.hidden, one.body.reason)
        for one in latest
        if isinstance(one.body, Hide)
    ], folded


def is_hidden(council: Council, comment: bytes) -> bool:
    """Return whether the comment with this id is hidden, so that readers have to expand it to see its text."""
    return council.annotations.folding(comment, council.membership_of(comment), council.head.members)[1]


def list_appeals(council: Council) -> Iterator[tuple[Annotation, frozenset[Membership]]]:
    """Yield the appeals of authors who want their hidden comments shown.

    Each comes with a set of members: the author, and those who have answered the appeal.
    """
    comments = {annotation.body.on for annotation in council.annotations.hides.values()}
    for comment in sorted(comments):
        author = council.membership_of(comment)
        latest, folded = council.annotations.folding(comment, author, council.head.members)
        appeal_index = next((index for index, annotation in enumerate(latest) if _is_appeal(annotation, author)), None)
        if folded and appeal_index is not None:
            yield latest[appeal_index], frozenset(annotation.author for annotation in latest[appeal_index:])


def _is_appeal(annotation: Annotation, author: bytes | None) -> bool:
    return annotation.author == author and isinstance(annotation.body, Hide) and not annotation.body.hidden
