"""Say in a few words what came of a question that a federation passed on from further up."""

from typing import Final

from node.formats.i18n.languages import gettext_noop
from node.views.messages.federation.binding_decisions import get_decision_outcome
from node.views.messages.outcomes import STAGE_TEXTS
from node.views.messages.overview import describe_decision, describe_reporter
from node.views.queries.federation.outcomes_above import OutcomesAbove
from node.views.schemas.news import TextOutcome
from node.web.rendering import get_reader
from node.web.visits import Visit

_OUTCOME_STAGES: Final = {"holds": "in force", "soon": "agreed"}
"""The values of `TextOutcome.state` that differ from the stage."""


def describe_stage_above(visit: Visit, outcomes: OutcomesAbove, question: bytes) -> str | None:
    """Return the stage of the ballot `question` in the council that decides it. None if the reader cannot know it."""
    language = visit.names.language
    result = outcomes.find_final(question)
    outcome = None if result is None else get_decision_outcome(result)
    if result is None or (outcome is not None and outcome.state == "answered"):
        if (decider := outcomes.find_decider(question)) is None:
            return None
        return language.gettext("To be decided in %(name)s", name=visit.names.council(decider.id))
    if outcome is None:
        return describe_decision(result, get_reader(visit)).words
    words = language.gettext(_choose_stage_text(outcome))
    return words if result.reported_by is None else f"{words} · {describe_reporter(result.reported_by, language)}"


def _choose_stage_text(outcome: TextOutcome) -> str:
    if outcome.sent_back:
        return gettext_noop("Sent back by the reviewer")
    if outcome.state == "holds" and outcome.ending:
        return gettext_noop("Ended")
    if outcome.state == "holds" and (outcome.has_left or outcome.taken_back is not None):
        return gettext_noop("In force, but not for us")
    if outcome.state == "replaced" and not outcome.is_text:
        return STAGE_TEXTS["in force"]  # Most of a charter that has been changed since still applies.
    return STAGE_TEXTS[_OUTCOME_STAGES.get(outcome.state, outcome.state)]
