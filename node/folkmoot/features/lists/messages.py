"""The titles and labels of the built-in shared lists, such as the shopping list."""

from collections.abc import Mapping
from typing import Final, NamedTuple

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts


class ListTexts(NamedTuple):
    """The title and labels of one shared list, such as the shopping list, marked with `gettext_noop`.

    prompt, example: the label of the field for a new item, and a sample item such as "Milk".
    taken: the label of an item that someone has taken, such as "Borrowed: %(name)s".
    take, give_back: the labels of the buttons that take and return an item. The shopping list has ticks instead.
    """

    title: str
    prompt: str
    example: str
    taken: str
    take: str = ""
    give_back: str = ""


LISTS: Final[Mapping[str, ListTexts]] = {
    "shopping": ListTexts(
        gettext_noop("Shopping list"),
        gettext_noop("What do we need?"),
        gettext_noop("Milk"),
        gettext_noop("Bought: %(name)s"),
    ),
    "lending": ListTexts(
        gettext_noop("Things to borrow"),
        gettext_noop("What can others borrow from you?"),
        gettext_noop("Drill"),
        gettext_noop("Borrowed: %(name)s"),
        gettext_noop("I’ll borrow it"),
        gettext_noop("It’s back"),
    ),
    "watering": ListTexts(
        gettext_noop("Who waters the plants"),
        gettext_noop("What needs watering, and when?"),
        gettext_noop("Tomatoes, 3 to 17 August"),
        gettext_noop("Waters them: %(name)s"),
        gettext_noop("I’ll do it"),
        gettext_noop("I can’t make it"),
    ),
    "bringing": ListTexts(
        gettext_noop("Who brings what"),
        gettext_noop("What should someone bring?"),
        gettext_noop("Salad"),
        gettext_noop("Brings it: %(name)s"),
        gettext_noop("I’ll bring it"),
        gettext_noop("I can’t make it"),
    ),
}
"""The texts of each ready-made list, by the list's name in the log."""

SIGNED: Final = hooks.operation_texts.provide(
    {
        "list.add": OperationTexts("added something to a list", gettext_noop("You added something to a list")),
        "list.mark": OperationTexts("marked something on a list", gettext_noop("You marked something on a list")),
    }
)
