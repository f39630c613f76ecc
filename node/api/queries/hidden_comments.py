"""Query whether a comment is hidden, which members asked for that and why, and which authors have appealed."""

from collections.abc import Iterator

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.schemas.annotations import FoldingAnswer, HideAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.annotations import Annotation
from protocol.council.household.idea_questions import TopicOperation
from protocol.council.operations.annotations import Hide
from protocol.council.operations.idea_questions import TopicHide
from protocol.ids import Membership


def build_hiding_answer(
    service: CouncilService, council: Council, names: PeopleNames, comment: bytes
) -> FoldingAnswer | None:
    """Return whether a comment or an idea is hidden, with each member's latest request to hide or show it.

    None if there are no such requests.

    comment: the id of the comment or idea.
    """
    author = council.membership_of(comment)
    annotations = council.ideas if comment in council.ideas.said else council.beside
    latest, folded = annotations.folding(comment, author, council.head.members)
    if not latest:
        return None
    return FoldingAnswer(
        folded=folded,
        appeal=any(_is_appeal(annotation, author) for annotation in latest),
        words=[
            HideAnswer(
                member=names.person(annotation.author),
                hidden=annotation.body.hidden,
                reason=attachment_text(service, council, annotation.id, annotation.body.reason),
                time=annotation.time,
            )
            for annotation in latest
            if isinstance(annotation.body, Hide | TopicHide)
        ],
    )


def is_hidden(council: Council, comment: bytes) -> bool:
    """Return whether the comment with this id is hidden, so that readers have to expand it to see its text."""
    return council.beside.folding(comment, council.membership_of(comment), council.head.members)[1]


def list_appeals(council: Council) -> Iterator[tuple[Annotation, frozenset[Membership]]]:
    """Yield the appeals of authors who want their hidden comments shown.

    Each comes with a set of members: the author, and those who have answered the appeal.
    """
    comments = {annotation.body.on for annotation in council.beside.hides.values()}
    for comment in sorted(comments):
        author = council.membership_of(comment)
        latest, folded = council.beside.folding(comment, author, council.head.members)
        appeal_index = next((index for index, annotation in enumerate(latest) if _is_appeal(annotation, author)), None)
        if folded and appeal_index is not None:
            yield latest[appeal_index], frozenset(annotation.author for annotation in latest[appeal_index:])


def _is_appeal(annotation: Annotation | TopicOperation, author: bytes | None) -> bool:
    return annotation.author == author and isinstance(annotation.body, Hide | TopicHide) and not annotation.body.hidden
