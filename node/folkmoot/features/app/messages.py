"""The wording for the operation `app.say`, a member's post in an app, such as "You posted something in this app"."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts

SIGNED: Final = hooks.operation_texts.provide({
    "app.say": OperationTexts("posted something in an app", gettext_noop("You posted something in this app"), action_on_title="posted something in the app of %s", text_fields=("title", "text")),
})  # fmt: skip
