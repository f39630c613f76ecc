"""Say in a few words what came of a question that a federation passed on from further up."""

from folkmoot.views.messages.federation.binding_decisions import get_decision_outcome
from folkmoot.views.messages.outcomes import label_text_outcome
from folkmoot.views.messages.overview import describe_decision, describe_reporter
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit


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
    words = label_text_outcome(outcome, language)
    return words if result.reported_by is None else f"{words} · {describe_reporter(result.reported_by, language)}"
