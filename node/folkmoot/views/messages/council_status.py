"""Choose the warning about a whole council that its members have to read first."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import StatusText
from folkmoot.views.messages.tellers.tellers import describe_abandoned_tellers
from folkmoot.views.schemas import CouncilAnswer, CouncilLine


def describe_council_status(answer: CouncilAnswer | CouncilLine, language: Language) -> StatusText | None:
    """Return a warning about the whole council that members have to read first, or None if none applies.

    It is the first of these that applies: the tellers have contradicted themselves (`divided`), no current member
    administers one of the tellers (`stray`), or the council has too few members to decide (`forming`).
    """
    if isinstance(answer, CouncilAnswer) and (answer.rivals or answer.baseless is not None):
        text = language.ngettext(
            "The counting computer has contradicted itself. Nothing here is final until we have talked about it.",
            "The counting computers have contradicted themselves. Nothing here is final until we have talked about it.",
            len(answer.tellers),
        )
        return StatusText("divided", text)
    if (
        isinstance(answer, CouncilAnswer)
        and (warning := describe_abandoned_tellers(answer.tellers, language)) is not None
    ):
        return StatusText("stray", warning)
    if not answer.forming:
        return None
    if isinstance(answer, CouncilLine):
        return StatusText("forming", language.gettext("There are too few of us to decide yet."), ("invite",))
    text = language.ngettext(
        "You are the only member so far. We can decide once there are %(smallest)s of us.",
        "There are %(people)s of us. We can decide once there are %(smallest)s.",
        answer.members,
        people=answer.members,
        smallest=answer.smallest,
    )
    return StatusText("forming", text, ("invite",))
