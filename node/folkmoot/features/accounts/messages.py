"""The texts that describe accounting entries and the treasurer's office to members."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot_protocol.council.accounting.permissions import is_treasurer_office

SIGNED: Final = hooks.operation_texts.provide(
    {
        "book.entry": OperationTexts(
            "recorded who gave what to whom", gettext_noop("You recorded who gave what to whom")
        ),
        "book.sign": OperationTexts(
            "said whether an entry was correct", gettext_noop("You said whether an entry was correct")
        ),
        "teller.entries": OperationTexts("received entries of the accounts"),
    }
)


@hooks.describe_office_duty.implement
def describe_office_duty(office: str, holders: int) -> str | None:
    """Return the sentence that tells treasurers about their office."""
    if not is_treasurer_office(office):
        return None
    return (
        gettext_noop("You are our only treasurer.") if holders == 1 else gettext_noop("You are one of our treasurers.")
    )
