"""Find the question above that a commune's text or suggestion has become. This takes too long for pending items."""

from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.relayed_words import is_relay, read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.current_text import find_base_version, find_current_text
from folkmoot.views.queries.discussion.used_suggestions import find_taking_version
from folkmoot.views.queries.federation.councils_above import list_questions
from folkmoot.views.queries.federation.federation_questions import find_version_above
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.schemas.upward_proposals import UpwardProposalAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_RIVALS: Final = 3
"""The number of the best supported open versions in which a suggestion is looked for."""


def add_question_above(service: CouncilSource, home: Council, text: UpwardProposalAnswer) -> UpwardProposalAnswer:
    """Fill in `LatestCopy.used_in` and `LatestCopy.same_title`."""
    if text.last_copy is not None and (version := _find_using_version(service, home, text)):
        return replace(text, last_copy=replace(text.last_copy, used_in=format_operation_id(version)))
    return _add_same_title(service, home, text)


def _find_using_version(service: CouncilSource, home: Council, text: UpwardProposalAnswer) -> bytes | None:
    """Return the text above if it has a suggestion's changes, or else a decided or open version that has them."""
    council = service.councils.get(parse_operation_id(text.destination))
    if council is None or text.amends is None or text.arrived is None or text.has_left:
        return None
    id = parse_operation_id(text.arrived)
    if (body := council.annotations.suggestion(id)) is None:
        return None
    proposal = council.discussion.proposals[council.discussion.proposal_of[body.on]]
    rivals = QuestionOutcomes(service, council).statuses.list_open(proposal)[:_MAX_RIVALS]
    versions = [find_current_text(council, proposal).version, find_base_version(council, proposal)]
    for version in (*versions, *(one.version for one in rivals)):
        is_used = find_taking_version(service, council, council.annotations.operations[id], body, version)
        if is_used and find_version_above(service, home, version.id):
            return version.id
    return None


def _add_same_title(service: CouncilSource, home: Council, text: UpwardProposalAnswer) -> UpwardProposalAnswer:
    parent = service.councils.get(parse_operation_id(text.parent))
    if (
        parent is None
        or text.last_copy is None
        or not text.last_copy.is_passing
        or parent.head.parents <= service.councils.keys()
    ):
        return text
    relays = (one for council, one in list_questions(service, home) if council is parent and is_relay(one))
    later = [one for one in relays if parent.time_of(one.id) >= text.time]
    same = next((one for one in reversed(later) if read_relayed_words(service, one).title == text.title), None)
    return (
        text
        if same is None
        else replace(text, last_copy=replace(text.last_copy, same_title=format_operation_id(same.id)))
    )
