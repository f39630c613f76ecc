"""Texts about groups (small councils that members found among themselves): their operations and error messages."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts

SIGNED: Final = hooks.operation_texts.provide(
    {
        "council.choose": OperationTexts("asked someone to join", gettext_noop("You asked someone to join")),
        "council.accept": OperationTexts("accepted an invitation", gettext_noop("You accepted an invitation")),
    }
)
REFUSED: Final = hooks.refusal_messages.provide({
    "group-people": gettext_noop("Choose at least one other person."),
    "group-name": gettext_noop("The group needs a name."),
    "group-many": gettext_noop("You have started many groups already. Leave one that is no longer needed."),
    "group-full": gettext_noop("The server cannot store more groups."),
    "group-left": gettext_noop("This phone was in the group before, and cannot join again. Join on another phone or computer of yours."),
    "group-computer": gettext_noop("The new computer does not answer. Ask for it to be switched on, and try again."),
    "group-alone": gettext_noop("A group can only move together with its council."),
    "group-moving": gettext_noop("Some groups have not said yet whether they move along, or are still being copied."),
    "group-uncounted": gettext_noop("No computer counts this group’s votes at the moment. Choose the server first, under “Now”."),
    "group-unasked": gettext_noop("Some of us have a group of their own, which would be lost. Use “Move to a computer of our own”, so that they are asked."),
    "group-phone": gettext_noop("This phone cannot join by itself. Ask someone in the group for an invitation."),
})  # fmt: skip
