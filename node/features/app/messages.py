"""The wording for the operation `app.say`, a member's post in an app, such as "You posted something in this app"."""

from typing import Final

from node.formats.i18n.languages import gettext_noop
from node.views.messages import hooks
from node.views.messages.hooks import OperationTexts

SIGNED: Final = hooks.operation_texts.provide({
    "app.say": OperationTexts("posted something in an app", gettext_noop("You posted something in this app"), action_on_title="posted something in the app of %s", text_fields=("title", "text")),
})  # fmt: skip
