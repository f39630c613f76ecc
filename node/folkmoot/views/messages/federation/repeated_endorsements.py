"""Tell members why they are asked about the same decision again."""

from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.schemas.endorsements import EndorsementAnswer, EndorserAnswer

_REASONS: Final = {
    "seats": gettext_noop("The communes are asked again, because who takes part or how many must agree has changed."),
    "tellers": gettext_noop("The communes are asked again, because the counting computers were replaced."),
    "uncounted": gettext_noop("The communes are asked again, because their answers could not be counted."),
    "split": gettext_noop(
        "This question was opened twice, and approvals are not added up. A commune that answered in another vote has to answer again here."
    ),
}
_EARLIER_ANSWERS: Final = {
    "yes": gettext_noop("Last time, we said yes. That does not count this time."),
    "no": gettext_noop("Last time, we said no. That does not count this time."),
    "abstain": gettext_noop("Last time, we abstained. That does not count this time."),
}


def describe_repetition(endorsement: EndorsementAnswer, ours: EndorserAnswer | None, language: Language) -> str:
    """Say why an open question is repeated, and what the reader's council answered before. Otherwise return ""."""
    if endorsement.again is None or endorsement.state != "asked":
        return ""
    earlier = [] if ours is None or ours.earlier is None else [_EARLIER_ANSWERS[ours.earlier]]
    return " ".join(map(language.gettext, [_REASONS[endorsement.again], *earlier]))
