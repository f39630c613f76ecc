"""The words for how a question stands, and for why its last attempt ended. Pages and commands have no others."""

from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.schemas.news import TextOutcome
from folkmoot.views.schemas.outcomes import Setback, SetbackKind

STAGE_TEXTS: Final = {
    "delegates": gettext_noop("With the delegates"),
    "voting": gettext_noop("The delegates vote"),
    "communes": gettext_noop("With the communes"),
    "agreed": gettext_noop("Agreed, but not yet in force"),
    "in force": gettext_noop("In force"),
    "replaced": gettext_noop("Replaced by another text"),
    "decided": gettext_noop("Decided"),
    "answered": gettext_noop("The outcome further up is not known here"),
    "refused": gettext_noop("Not accepted"),
    "lapsed": gettext_noop("Ended without a decision"),
}
_ENDING_TEXTS: Final[dict[SetbackKind, str]] = {
    "amended": gettext_noop("Replaced by another wording"),
    "withdrawn": gettext_noop("Withdrawn"),
    "deleted": gettext_noop("Deleted"),
}
"""The setbacks that take the place of the stage."""
_SETBACK_TEXTS: Final[dict[SetbackKind, str]] = {
    "rejected": gettext_noop("We voted on this text, and too few of us were in favour."),
    "tie": gettext_noop("The vote on this was a tie, so it was not approved."),
    "no quorum": gettext_noop("Too few took part in the vote on this, so it decided nothing."),
    "uncounted": gettext_noop("The vote on this has no result, because it could not be counted."),
    "cancelled": gettext_noop("The vote on this was cancelled."),
    "no effect": gettext_noop("The vote on this had no effect: %(why)s."),
    "expired": gettext_noop("Too few people agreed in time."),
    "recalled": gettext_noop("The earlier agreements no longer count: %(why)s."),
    "dropped": gettext_noop("The earlier agreements no longer count."),
    "obsolete": gettext_noop("This did not go ahead: %(why)s."),
    "withdrawn": gettext_noop("This was withdrawn."),
    "deleted": gettext_noop("This was deleted."),
    "amended": gettext_noop("Another wording has taken the place of this one."),
}


def label_stage(stage: str, setback: Setback | None, language: Language) -> str:
    """Say in a few words where a federation's question stands, such as `With the communes`."""
    ending = None if setback is None else _ENDING_TEXTS.get(setback.kind)
    return language.gettext(ending or STAGE_TEXTS[stage])


def label_text_outcome(outcome: TextOutcome, language: Language) -> str:
    """Return `label_stage` for a text above, as it concerns the reader's council."""
    if outcome.sent_back:
        return language.gettext("Sent back by the reviewer")
    if outcome.state == "holds" and outcome.ending:
        return language.gettext("Ended")
    if outcome.state == "holds" and (outcome.has_left or outcome.taken_back is not None):
        return language.gettext("In force, but not for us")
    # Most of a charter that has been changed since still applies.
    if outcome.state == "holds" or (outcome.state == "replaced" and not outcome.is_text):
        return label_stage("in force", None, language)
    return label_stage("agreed" if outcome.state == "soon" else outcome.state, None, language)


def describe_setback(setback: Setback, language: Language) -> str:
    """Say in a sentence why an attempt ended."""
    why = describe_failure(setback.why, language) or language.gettext("it no longer applies")
    return language.gettext(_SETBACK_TEXTS[setback.kind], why=why)
