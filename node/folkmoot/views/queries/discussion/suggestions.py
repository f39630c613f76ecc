"""The changes that members suggest to a proposal, and what became of them."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, load_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer, is_hidden
from folkmoot.views.schemas.proposals import SuggestionAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.annotations import Suggest
from folkmoot_protocol.ids import format_operation_id


def list_suggestions(council: Council, proposal: Proposal) -> Iterator[tuple[Annotation, Suggest]]:
    """Yield the suggestions for a proposal that were not withdrawn by erasing their text, in the order of the log."""
    for annotation, body in council.annotations.suggestions(*proposal.versions):
        if not is_withdrawn(council, annotation.id, body):
            yield annotation, body


def is_withdrawn(council: Council, id: bytes, suggestion: Suggest) -> bool:
    """Return whether a suggestion's text was erased by its author or the council, and not just with its base."""
    return suggestion.text in council.discussion.erased(id) or (id, suggestion.text) in council.head.erased


def is_base_erased(council: Council, suggestion: Suggest) -> bool:
    """Return whether the text that a suggestion copies was erased.

    Nothing of the suggestion's own text may then be shown, searched or merged.
    """
    return council.fold.edit_erasures.has_erased_text(suggestion.on)


def read_suggested_text(service: CouncilSource, council: Council, suggestion: bytes) -> str | None:
    """Return the whole text of a suggestion. None if it has not arrived, or if it or its base was erased."""
    body = council.annotations.suggestion(suggestion)
    if body is None or is_base_erased(council, body):
        return None
    return attachment_text(service, council, suggestion, body.text)


def build_suggestion_answer(
    service: CouncilSource, council: Council, names: PeopleNames, annotation: Annotation, body: Suggest
) -> SuggestionAnswer:
    """Build the API's answer about one suggestion."""
    erased = body.text in council.erased(annotation.id)
    return SuggestionAnswer(
        suggestion=format_operation_id(annotation.id),
        on=format_operation_id(body.on),
        author=names.person(annotation.author),
        time=annotation.time,
        title=None if erased else load_title(service, council, annotation.id, body.title),
        text=None if erased else attachment_text(service, council, annotation.id, body.text),
        erased=erased,
        note=attachment_text(service, council, annotation.id, body.note),
        likes=[
            format_operation_id(member) for member in council.annotations.likers(annotation.id, council.head.members)
        ],
        folding=build_hiding_answer(service, council, names, annotation.id),
    )


def list_unanswered_suggestions(council: Council, proposal: Proposal) -> list[Annotation]:
    """List the suggestions by others to which the proposer has neither replied, nor reacted with a later version."""
    discussion = council.discussion
    dag = council.dag
    waiting = [
        annotation
        for annotation, body in list_suggestions(council, proposal)
        if annotation.author != proposal.author
        and all(discussion.remarks[id].author != proposal.author for id in discussion.thread.get(annotation.id, ()))
        and not is_base_erased(council, body)
        and not is_hidden(council, annotation.id)
    ]
    own = [dag.rows[version.id] for version in proposal.versions.values() if version.author == proposal.author]
    deepest = max(dag.depth[row] for row in own)
    known = dag.past_among(own, {dag.rows[annotation.id] for annotation in waiting if annotation.depth < deepest})
    return [annotation for annotation in waiting if dag.rows[annotation.id] not in known]
